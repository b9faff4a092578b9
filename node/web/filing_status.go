package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// addFilings adds the pending filings of fax id to its holders, and a failed one that has not been repeated.
func (r *request) addFilings(v *workView, id string) {
	filings, _ := r.visit.Filings(r.Context(), id) // after an error, the fax is shown without them
	for _, f := range filings {
		if f.State != fax.DeliveryPending {
			continue
		}
		b := r.filingBadge(f)
		if v.Can(fax.ActionCancelFiling) {
			b.Button = string(fax.ActionCancelFiling)
		}
		v.Holders = append(v.Holders, b)
	}
	v.Failed = unrepeatedFailure(filings)
	if !slices.ContainsFunc(v.Tasks, func(t fax.Task) bool { return t.Destination == "" }) {
		return
	}
	if v.Failed.ID != "" {
		v.Holders = append(v.Holders, r.filingBadge(v.Failed))
	}
	v.Holders = append(v.Holders, r.surplusBadges(filings)...)
	if !v.MayBeFiled {
		return
	}
	if usable, _ := r.visit.UsableDestinations(r.Context()); len(usable) > 0 { // after an error, filing still asks
		head, more := r.T("May have been filed already"), r.T("Check the records system: a restore or rollback may have undone the entry here.")
		v.Holders = append(v.Holders, badge{Colour: "warn", Sign: "alarm", Head: head, More: more})
	}
}

// surplusBadges names the copies that somebody should remove from their destinations.
func (r *request) surplusBadges(filings []fax.Filing) (badges []badge) {
	for _, f := range filings {
		if !f.Surplus {
			continue
		}
		places := cmp.Or(strings.Join(f.SurplusIn, ", "), f.Destination)
		b := badge{Colour: "bad", Sign: "alarm", Head: r.T("Remove the earlier copy from %s", places)}
		b.More = r.valuesText(f.Destination, f.SurplusFields)
		b.Text = strings.TrimSuffix(b.Head+" · "+b.More, " · ")
		if !slices.ContainsFunc(badges, func(other badge) bool { return other.Text == b.Text }) {
			badges = append(badges, b)
		}
	}
	return badges
}

// valuesText lists the values of a filing. Those who may use its destination see the labels of choices.
func (r *request) valuesText(destination string, values []fax.FieldValue) string {
	usable, _ := r.visit.UsableDestinations(r.Context()) // after an error, the codes are shown
	fields := map[string]fax.FilingField{}
	for _, f := range destinationNamed(usable, destination).Fields {
		fields[f.Name] = f
	}
	var texts []string
	for _, v := range values {
		if v.Value != "" {
			texts = append(texts, v.Name+" "+fields[v.Name].Label(v.Value))
		}
	}
	return strings.Join(texts, " · ")
}

// unrepeatedFailure returns the newest failed filing that no later one has repeated or corrected, or the zero value.
func unrepeatedFailure(filings []fax.Filing) fax.Filing {
	repeated := map[string]bool{}
	for _, f := range slices.Backward(filings) {
		if undelivered(f) && !repeated[f.Destination] {
			return f
		}
		for _, name := range append([]string{f.Destination}, f.SurplusIn...) {
			repeated[name] = true
		}
	}
	return fax.Filing{}
}

func withDestination(t fax.Task) bool { return t.Destination != "" }

func fromDestination(t fax.Task) bool { return t.Turn.Reason == fax.TurnReturned && t.Turn.By == "" }

func undelivered(f fax.Filing) bool {
	return f.State == fax.DeliveryFailed || f.State == fax.DeliveryCancelled
}

// filingBadge describes the state of a filing, with the reason for a delay or a failure.
func (r *request) filingBadge(f fax.Filing) badge {
	b := badge{Sign: "clock", Head: r.T("Being delivered to %s", f.Destination), More: r.Phrase(f.Reason)}
	switch {
	case f.Unsure && f.State == fax.DeliveryFailed: // the reason says that there may be a copy
		b.Colour, b.Sign, b.Head = "bad", "alarm", r.T("Not confirmed by %s", f.Destination)
	case f.Unsure && f.State == fax.DeliveryCancelled:
		b.Colour, b.Sign, b.Head = "bad", "alarm", r.T("Not confirmed by %s, which may have a copy", f.Destination)
	case undelivered(f):
		b.Colour, b.Sign, b.Head = "bad", "alarm", r.T("Not delivered to %s", f.Destination)
	case f.State == fax.DeliveryDone:
		b = badge{Colour: "good", Sign: "done", Head: r.T("Delivered to %s", f.Destination), More: f.Warning}
	case f.Reason != "":
		b.Colour = "warn"
	}
	b.Text = strings.TrimSuffix(b.Head+" · "+b.More, " · ")
	return b
}

// filingRowBadge returns the state of a fax's filing, unless a person has moved the fax since.
func (r *request) filingRowBadge(id string, tasks []fax.Task) badge {
	waits := slices.ContainsFunc(tasks, withDestination)
	returned := slices.ContainsFunc(tasks, fromDestination)
	if len(tasks) > 0 && !waits && !returned {
		return badge{}
	}
	filings, _ := r.visit.Filings(r.Context(), id) // after an error, the row is shown without them
	pending := slices.IndexFunc(filings, func(f fax.Filing) bool { return f.State == fax.DeliveryPending })
	switch failed, surplus := unrepeatedFailure(filings), r.surplusBadges(filings); {
	case returned && !waits && failed.ID != "":
		return r.filingBadge(failed)
	case returned && !waits && len(surplus) > 0:
		return surplus[0]
	case pending >= 0:
		return r.filingBadge(filings[pending])
	case len(filings) > 0:
		return r.filingBadge(filings[len(filings)-1])
	}
	return badge{}
}

func destinationNames(filings []fax.Filing) string {
	var names []string
	for _, f := range filings {
		if !slices.Contains(names, f.Destination) {
			names = append(names, f.Destination)
		}
	}
	return strings.Join(names, ", ")
}

// filingDetail returns the values or the reason that belong to a timeline entry, or the states of the parts that it made.
func (r *request) filingDetail(e fax.TimelineEntry) string {
	var details []string
	for _, f := range e.Filings {
		switch {
		case len(e.Parts) > 0:
			details = append(details, r.filingBadge(f).Head)
			slices.Sort(details)
		case e.Action == fax.ActionFiled:
			details = append(details, f.Warning)
		case e.Action == fax.ActionFilingFailed:
			details = append(details, r.Phrase(f.Reason))
		case e.Action == fax.ActionFile:
			details = append(details, r.valuesText(f.Destination, f.Fields))
		}
	}
	return strings.Join(slices.Compact(details), " · ")
}
