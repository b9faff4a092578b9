package web

import "github.com/faxmesh/faxmesh/clientlib/fax"

// unansweredRows is like rows, for the sent faxes that await an answer.
func (r *request) unansweredRows(q fax.Query) (rows []row, err error) {
	filter := fax.JobFilter{Awaiting: true, Department: q.Department, All: q.All, After: q.After, Since: q.Since, Limit: q.Limit}
	jobs, err := r.visit.FindJobs(r.Context(), filter, q.Words)
	var ids []string
	for _, item := range fax.Items(nil, jobs) {
		rows, ids = append(rows, r.itemRow(item, q)), append(ids, item.Job.ID)
	}
	_ = r.visit.Listed(r.Context(), ids) // one entry; after an error, each thumbnail is recorded when it is served
	return r.withNames(rows), err
}

// answerLink leads from a sent fax to its answer, or back.
type answerLink struct{ Address, Text string }

// answerLinks returns the links of the fax id for the template "answer-links".
func (r *request) answerLinks(id string, answers []fax.Answer) (links []answerLink) {
	for _, a := range answers {
		if to := r.InlinePhone(a.To); a.Fax == id {
			links = append(links, answerLink{"/fax/" + a.Job, r.T("This answers the fax to %s (%s).", to, r.ShortTime(a.Submitted.Time()))})
		} else {
			links = append(links, answerLink{"/fax/" + a.Fax, r.T("The fax to %s was answered (%s).", to, r.ShortTime(a.Received.Time()))})
		}
	}
	return links
}
