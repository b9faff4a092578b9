package desk

import (
	"cmp"
	"errors"

	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
)

func newLookups(cfg Config) *lookup.Service {
	unseal := func([]byte, string) (string, error) { return "", errors.ErrUnsupported }
	if store, ok := cfg.Settings.(rules.Unsealer); ok {
		unseal = store.Unseal
	}
	return lookup.New(lookup.Config{
		Node:       cfg.Node,
		Lookups:    cfg.Ledger.FilingLookups,
		Unseal:     unseal,
		Conditions: cmp.Or(cfg.Tasks.Conditions, new(alarm.Conditions)),
	})
}
