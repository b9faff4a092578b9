package node

import (
	"os"
	"testing"

	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	if worker.Called(os.Args) {
		os.Exit(worker.Main())
	}
	passwords.Cost.Memory, passwords.Cost.Time = 64, 1 // test passwords need no protection
	ground.Most(17)
	ground.Roomy()
	ground.InMemory()
	os.Exit(ground.WithoutPeers(m.Run))
}
