package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
)

func TestPageWarnings(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		others []Member
		want   []string
	}{
		{[]Member{{Name: "b"}}, []string{"with only two"}},
		{[]Member{{Name: "b", State: "away", Since: fax.At(now)}}, []string{"if server b is restarting", "with only two"}},
		{[]Member{{Name: "b", State: "away", Since: fax.At(now.Add(-rebootTime))}}, []string{"node b is away", "with only two"}},
		{[]Member{{Name: "b"}, {Name: "c"}}, []string{"only one node", "the quorum depends"}},
	} {
		r := Report{At: fax.At(now), Members: append(c.others, Member{Name: "a", Site: "A", Role: members.Leader})}
		r.Warnings = r.Advice()
		if got := r.PageWarnings(); !slices.EqualFunc(got, c.want, strings.HasPrefix) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
