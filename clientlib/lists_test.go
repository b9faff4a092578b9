package clientlib_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Long lists of accounts and sessions are complete, ordered and free of duplicates.
func TestLongLists(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	cluster := start(t, "north")
	const many = wire.MaxList + 2500
	want := []string{"admin"}
	for i := range many {
		name := fmt.Sprintf("clerk%06d", i)
		cluster.Desk.AddPerson(name, "correct horse", fax.Individual)
		want = append(want, name)
	}
	admin := login(t, cluster, "admin", clientlib.Options{})
	accounts, err := admin.Accounts(testContext(t))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, a := range accounts {
		if a.Name != "reception" && a.Name != "other" {
			got = append(got, a.Name)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%d accounts are listed, want %d", len(got), len(want))
	}
}

// EachJob pages through the faxes until the end or the limit.
func TestEachJob(t *testing.T) {
	cluster := start(t, "north")
	const many = 2500
	for i := range many {
		cluster.Desk.PutJob(fax.Job{ID: fmt.Sprintf("job%06d", i), Owner: "reception", Number: "1", Submitted: fax.Millis(1 + i/10)}, nil)
	}
	clerk := login(t, cluster, "reception", clientlib.Options{})
	for limit, want := range map[int]int{0: many, 7: 7, 1000: 1000, 1001: 1001, many + 1: many} {
		seen := map[string]bool{}
		err := clerk.EachJob(testContext(t), fax.JobFilter{Limit: limit}, func(j fax.Job) error {
			if seen[j.ID] {
				return fmt.Errorf("%s comes twice", j.ID)
			}
			seen[j.ID] = true
			return nil
		})
		if err != nil || len(seen) != want {
			t.Errorf("with a limit of %d %d faxes are listed, want %d: %v", limit, len(seen), want, err)
		}
	}
}
