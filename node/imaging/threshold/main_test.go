package threshold_test

import (
	"os"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	ground.Roomy()
	os.Exit(m.Run())
}
