package desk

import (
	"log"
	"testing"

	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/desk/reports"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestMain makes password hashing cheap and splits reports into many parts.
func TestMain(m *testing.M) {
	passwords.Cost.Memory, passwords.Cost.Time = 64, 1
	reports.Most.Faxes, reports.Most.Rows, reports.Most.AtOnce = 4, 3, 2
	ground.Roomy()
	ground.InMemory()
	m.Run()
	if err := writeRecordedLogs(); err != nil {
		log.Fatal(err)
	}
}
