package ledger

import (
	"os"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	ground.Roomy()
	ground.InMemory()
	ground.Cases(25)
	os.Exit(m.Run())
}
