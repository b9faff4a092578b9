package sight

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Answers returns the links of the received fax, job or order id, oldest answer first. It omits
// a link unless the account sees both of its faxes.
func (v Sight) Answers(id string) ([]fax.Answer, error) {
	f, err := v.ReceivedNotJob(id)
	if err == nil {
		return v.answered(f.ID)
	} else if fax.KindOf(err) != fax.NotFound {
		return nil, err
	}
	j, err := v.Job(id)
	jobs := []fax.Job{j}
	if err == nil && j.Tally != nil {
		jobs, err = v.JobsOf(j.ID)
	}
	if fax.KindOf(err) == fax.NotFound {
		return nil, NotThere("fax", id)
	} else if err != nil {
		return nil, err
	}
	var all []fax.Answer
	for _, j := range jobs {
		answers, err := v.answersTo(j)
		if err != nil {
			return nil, err
		}
		all = append(all, answers...)
	}
	slices.SortStableFunc(all, func(a, b fax.Answer) int { return cmp.Compare(a.Received, b.Received) })
	return all[:min(len(all), fax.MaxAnswers)], nil
}

// answered returns the links of a received fax to the jobs that it answers and that the account sees.
func (v Sight) answered(id string) ([]fax.Answer, error) {
	links, _, err := v.ledger.Answered(id)
	if err != nil {
		return nil, err
	}
	return visible(links, func(a fax.Answer) error { _, err := v.jobByID(a.Job); return err })
}

// prepared reports whether the account prepared a job as the reply to a fax that it still sees.
func (v Sight) prepared(job string) bool {
	preparers, original, err := v.ledger.Preparers(job)
	if err != nil || !slices.Contains(preparers, fax.Preparer{Account: v.account.Name, Born: v.account.Born}) {
		return false
	}
	_, err = v.receivedByID(original)
	return err == nil
}

func (v Sight) answersTo(j fax.Job) ([]fax.Answer, error) {
	if j.AnswerCode == "" {
		return nil, nil
	}
	links, err := v.ledger.AnswersTo(j.ID)
	if err != nil {
		return nil, err
	}
	return visible(links, func(a fax.Answer) error { _, err := v.receivedByID(a.Fax); return err })
}

// Awaits reports whether j was sent with an answer code, is not put away, and has no answer that
// the account sees. A hidden answer must not change the result.
func (v Sight) Awaits(j fax.Job) (bool, error) {
	if j.AnswerCode == "" || j.State != fax.Done || j.Tray != fax.TrayOpen {
		return false, nil
	}
	answers, err := v.answersTo(j)
	return len(answers) == 0, err
}

// visible returns the links whose other fax lookUp finds.
func visible(links []fax.Answer, lookUp func(fax.Answer) error) (kept []fax.Answer, err error) {
	for _, a := range links {
		if err := lookUp(a); err == nil {
			kept = append(kept, a)
		} else if fax.KindOf(err) != fax.NotFound {
			return nil, err
		}
	}
	return kept, nil
}
