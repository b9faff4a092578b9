package outgoing

import (
	"context"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/queue"
)

// methodDials asks a node which digits one of its lines would dial. Only that node knows
// its location and line prefixes.
const methodDials rpc.Method[dialsRequest, dialsResponse] = "dials"

// dialsRequest and dialsResponse ask a node which digits it would dial for a job.
type (
	dialsRequest struct {
		Line string  `json:"line"`
		Job  fax.Job `json:"job"`
	}
	dialsResponse struct {
		Digits  string `json:"digits,omitempty"`
		Refused string `json:"refused,omitempty"`
	}
)

func (q *Queue) dials(r dialsRequest) dialsResponse {
	digits, err := q.Dialling.DialString(r.Line, &r.Job)
	if err != nil {
		return dialsResponse{Refused: err.Error()}
	}
	return dialsResponse{Digits: phone.Mask(digits)}
}

// Planned returns all rules of the dial plan.
func (q *Queue) Planned() ([]fax.PlanRule, error) {
	plan, err := q.DialPlan()
	if err != nil {
		return nil, err
	}
	rules := make([]fax.PlanRule, len(plan.Rules()))
	for i, r := range plan.Rules() {
		rules[i] = plan.Sites().Named(r.PlanRule)
	}
	return rules, nil
}

// TestNumber simulates the routing of a fax submitted at this node, without calling.
func (q *Queue) TestNumber(ctx context.Context, typed string) (fax.NumberTest, error) {
	return q.TestNumberFrom(ctx, "", typed)
}

// TestNumberFrom simulates the routing of a fax, without calling. The number is parsed as if
// typed at the site of originNode.
func (q *Queue) TestNumberFrom(ctx context.Context, originNode, typed string) (fax.NumberTest, error) {
	t := fax.NumberTest{Typed: phone.Redact(typed)}
	n, err := phone.Read(typed)
	if err != nil {
		t.Refused = err.Error()
		return t, nil
	}
	numbers, place, known := q.Dialling.At(originNode)
	if _, err := numbers.Read(typed); err != nil {
		t.Refused = err.Error()
	}
	if !known && !n.International() {
		return t, nil
	}
	number, after := place.Canonical(n), n.MarkedAfter()
	job := fax.Job{Number: t.Typed, To: number + after, Site: numbers.SiteOf(number)}
	job.Home = q.Cluster.Name()
	t.Number, t.Site = phone.Mask(job.To), q.Cluster.Ledger().SiteName(job.Site)
	if t.Refused == "" {
		if t.Inside, err = q.Dialling.Recipients(job); err != nil || t.Inside != "" {
			return t, err
		}
	}
	plan, err := q.DialPlan()
	if err != nil {
		return t, err
	}
	now, lines := fax.At(time.Now()), q.Lines()
	test := func(lines []fax.LineState) queue.Test {
		return queue.TestNumber(now, plan, q.afterTakeover(lines), number, job.Site, q.Cluster.Name(), q.Cluster.IsIsland())
	}
	call := test(lines)
	t.Rules = call.Rules
	if t.Refused != "" {
		return t, nil
	}
	t.Now = q.callTest(ctx, call, job, after)
	if t.Now.Line == "" {
		if t.Now.Ahead, err = q.countAhead(now, plan, job.Site, call.Way); err != nil {
			return t, err
		}
	}
	if call.Lines == (dialplan.Lines{}) { // any line would do
		return t, nil
	}
	other := q.callTest(ctx, test(queue.Without(lines, call.Lines)), job, after)
	if other.Line != "" || other.Waits != t.Now.Waits { // otherwise those lines are already down
		t.Else = &other
	}
	return t, nil
}

// callTest completes t.Call, the call simulated by a dial plan test, with the digits that would
// be dialled. It requests them from the node that has the chosen line.
func (q *Queue) callTest(ctx context.Context, t queue.Test, j fax.Job, postDial string) fax.CallTest {
	call := t.Call
	if call.Line == "" {
		return call
	}
	j.Last = &fax.Attempt{Node: call.Node, Line: call.Line, To: t.Number + postDial}
	r, answer := dialsRequest{call.Line, j}, dialsResponse{}
	var err error
	if call.Node == q.Cluster.Name() {
		answer = q.dials(r)
	} else if answer, err = methodDials.Call(ctx, q.Cluster.Call, call.Node, r); err != nil {
		answer.Refused = fmt.Sprintf("cannot ask node %s which digits it would dial: %v", call.Node, err)
	}
	call.Dials, call.Refused = answer.Digits, answer.Refused
	return call
}

// maxAhead limits the jobs scanned by countAhead.
const maxAhead = 10_000

// countAhead counts the due jobs that would compete with a new fax for telephone lines: those
// with the given site and dial plan route (dialplan.Path.Way).
func (q *Queue) countAhead(now fax.Millis, plan *dialplan.Plan, site, planWay string) (count int, err error) {
	var after ledger.Place
	for seen := 0; seen < maxAhead; {
		page, err := q.Waiting(after, ledger.MaxList)
		if err != nil {
			return count, err
		}
		for i := range page {
			j := &page[i]
			if path := plan.Path(queue.Telephone(j.Called()), j.Site); j.NotBefore <= now && j.Site == site && path.Way == planWay {
				count++
			}
			after = ledger.PlaceOf(*j)
		}
		seen += len(page)
		if len(page) < ledger.MaxList {
			break
		}
	}
	return count, nil
}
