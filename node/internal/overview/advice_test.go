package overview

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/report"
)

func TestPageAdvice(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		others []report.Member
		want   []string
	}{
		{[]report.Member{{Name: "b"}}, []string{"with only two"}},
		{[]report.Member{{Name: "b", State: "away", Since: fax.At(now)}}, []string{"if server b is restarting", "with only two"}},
		{[]report.Member{{Name: "b", State: "away", Since: fax.At(now.Add(-rebootTime))}}, []string{"node b is away", "with only two"}},
		{[]report.Member{{Name: "b"}, {Name: "c"}}, []string{"only one node", "the quorum depends"}},
	} {
		r := report.Report{At: fax.At(now), Members: append(c.others, report.Member{Name: "a", Site: "A", Role: members.Leader})}
		r.Warnings = r.Advice()
		if got := pageAdvice(r); !slices.EqualFunc(got, c.want, strings.HasPrefix) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
