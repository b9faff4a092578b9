package sending

import (
	"cmp"
	"context"
	"crypto/rand"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// newAnswerCode returns a random answer code, or "" if none is wanted.
func newAnswerCode(wanted bool) string {
	if !wanted {
		return ""
	}
	return fax.AnswerCode(rand.Text(), 0)
}

// Answers returns the answers to a sent fax or order, or the sent faxes that a received fax
// answers. The caller must see both faxes of a link.
func (s Sending) Answers(ctx context.Context, id string) ([]fax.Answer, error) {
	a, err := s.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return nil, err
	}
	return access.Found(ctx, s.Office, func() ([]fax.Answer, error) { return sight.Of(s.Office, a).Answers(id) })
}

// awaitingJobs is searchJobs for the jobs whose answer the account has yet to see.
func (s Sending) awaitingJobs(ctx context.Context, a fax.Account, words string, f ledger.JobFilter) (found []fax.Job, err error) {
	limit := min(cmp.Or(f.Limit, ledger.MaxList), ledger.MaxList)
	for f.Limit = ledger.MaxList; ctx.Err() == nil; {
		var jobs []fax.Job
		if words == "" {
			jobs, err = s.Ledger.JobsExpectingAnswer(f)
		} else {
			jobs, err = s.searchJobs(ctx, a, words, f)
		}
		if err != nil || len(jobs) == 0 {
			return found, err
		}
		for _, j := range jobs {
			if awaits, err := sight.Of(s.Office, a).Awaits(j); err != nil {
				return nil, err
			} else if awaits {
				found = append(found, j)
			}
			f.After = ledger.PlaceOf(j)
			if len(found) == limit {
				return found, nil
			}
		}
	}
	return nil, ctx.Err()
}
