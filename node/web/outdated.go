package web

import (
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// seenField is the form field with the versions of the faxes that the user saw, as "ID:VERSION ID:VERSION".
const seenField = "seen"

// versions holds fax.Work.Version by fax ID.
type versions map[string]string

func parseVersions(field string) versions {
	all := versions{}
	for pair := range strings.FieldsSeq(field) {
		id, version, _ := strings.Cut(pair, ":")
		if version != "" {
			all[id] = version
		}
	}
	return all
}

func (v versions) String() string {
	var pairs []string
	for id, version := range v {
		pairs = append(pairs, id+":"+version)
	}
	return strings.Join(pairs, " ")
}

func (r *request) seenVersions() versions { return parseVersions(r.PostFormValue(seenField)) }

// checkVersions fails if a colleague has acted on one of the faxes. The action itself reports other errors.
func (r *request) checkVersions(seen versions) error {
	for id, version := range seen {
		if err := r.visit.CheckVersion(r.Context(), id, version); fax.KindOf(err) == fax.Outdated {
			return err
		}
	}
	return nil
}

// seenByDraft returns the version of the fax id for the form of a reply. If a colleague has replied since d was
// saved, the form is outdated from the start, unless the page already warns of that.
func (r *request) seenByDraft(d draft, id string, work fax.Work) versions {
	overtook := func(e fax.TimelineEntry) bool {
		return e.Action == fax.ActionFaxReply && e.At >= d.Version && !r.isUser(e.By)
	}
	if d.Version != 0 && !r.URL.Query().Has("since") && slices.ContainsFunc(work.Timeline, overtook) {
		return versions{id: "unseen"}
	}
	return versions{id: work.Version}
}

// faxChange lists the entries of a timeline that a question concerns.
type faxChange struct {
	Subject string
	Entries []timelineRow
}

// changesSince returns what colleagues have done since the versions in seen, and the present versions.
func (r *request) changesSince(seen versions) (changes []faxChange, present versions) {
	present = maps.Clone(seen)
	for _, id := range slices.Sorted(maps.Keys(seen)) {
		work, err := r.visit.Work(r.Context(), "", id, seen[id])
		if err != nil { // the action reports it
			continue
		}
		added := slices.DeleteFunc(work.Timeline, func(e fax.TimelineEntry) bool { return !e.New })
		if len(added) > 0 {
			changes = append(changes, faxChange{r.subjectOf(id), r.timelineRows(added)})
		}
		present[id] = work.Version
	}
	return changes, present
}

// askOutdated shows the changes since the posted form was loaded, and offers to post it again.
func (r *request) askOutdated() error {
	changes, present := r.changesSince(r.seenVersions())
	r.PostForm.Set(seenField, present.String())
	r.PostForm.Del("duplicate") // that consent was for the earlier state
	page := confirmPage{Changes: changes, Proceed: r.T("Continue anyway")}
	if r.field("do") == string(fax.ActionAnswer) {
		work, _ := r.visit.Work(r.Context(), fax.List(r.field("list")), r.PathValue("id"), "") // the action reports the error
		if work.Asked && !work.Can(fax.ActionDone) {
			askers := r.partyNames(work.ReturnsTo)
			page.Duplicate = r.T("You no longer have this fax. A late answer brings it into the inbox of %s again.", askers)
			page.Proceed = r.T("Return to %s", askers)
		}
	}
	return r.confirmation(r.T("A colleague has acted in the meantime"), page)
}

// subjectOf returns the heading of a fax, or "" if the user cannot see it.
func (r *request) subjectOf(id string) string {
	f, err := r.viewFax(id, false)
	if err != nil {
		return ""
	}
	return f.Subject()
}
