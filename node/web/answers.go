package web

import (
	"net/http"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	awaitingPath    = "/awaiting"
	awaitingPerPage = 100
)

// awaitingPage is the data of the page "Unanswered".
type awaitingPage struct {
	Rows  []row
	Older *fax.Place
}

func (r *request) awaiting() error {
	filter := fax.JobFilter{Awaiting: true, Limit: awaitingPerPage}
	if at, err := strconv.ParseInt(r.FormValue("at"), 10, 64); err == nil {
		filter.After = &fax.Place{At: fax.Millis(at), ID: r.FormValue("id")}
	}
	jobs, err := r.visit.FindJobs(r.Context(), filter, "")
	if err != nil {
		return err
	}
	var p awaitingPage
	var ids []string
	for _, j := range jobs {
		x := r.jobRow(j)
		x.Address, x.Time = "/fax/"+j.ID, r.ShortTime(j.Submitted.Time())
		p.Rows, ids = append(p.Rows, x), append(ids, j.ID)
	}
	_ = r.visit.Listed(r.Context(), ids) // one entry; after an error, each thumbnail is recorded when it is served
	p.Rows = r.withNames(p.Rows)
	if len(jobs) == awaitingPerPage {
		p.Older = jobs[awaitingPerPage-1].Place()
	}
	return r.render(http.StatusOK, "awaiting", r.T("Unanswered"), awaitingPath, p)
}

// answerLink leads from a sent fax to its answer, or back.
type answerLink struct{ Address, Text string }

// answerLinks returns the links of the fax id for the template "answer-links".
func (r *request) answerLinks(id string) (links []answerLink, err error) {
	answers, err := r.visit.Answers(r.Context(), id)
	for _, a := range answers {
		if to := r.InlinePhone(a.To); a.Fax == id {
			links = append(links, answerLink{"/fax/" + a.Job, r.T("This answers the fax to %s (%s).", to, r.ShortTime(a.Submitted.Time()))})
		} else {
			links = append(links, answerLink{"/fax/" + a.Fax, r.T("The fax to %s was answered (%s).", to, r.ShortTime(a.Received.Time()))})
		}
	}
	return links, err
}
