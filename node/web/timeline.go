package web

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// latestEntries is the number of timeline entries that are never folded.
const latestEntries = 3

// workView is the shared state of a fax, which stands above its first page.
type workView struct {
	fax.Work
	Seen          string // the value of seenField
	Holders       []badge
	Older, Latest []timelineRow
	ReturnName    string // of Work.ReturnsTo
	Answerer      string // the name of Work.ReplyTo, if the user's task has come back from that colleague
	HandedOver    bool   // to the user
	Question      bool   // the user holds one; unlike Work.Asked, this ignores an unsent reply
	Choices       []holderChoice
	Failed        fax.Filing // the newest failed filing that has not been repeated
}

type timelineRow struct {
	By, At, What, Text string
	Detail             string // of a filing
	Own, New           bool
	Retract            string // the ID of a comment that the user may withdraw
}

// viewWork loads the holders and the timeline of a fax. The URL's parameter "since" may hold an earlier version.
func (r *request) viewWork(list fax.List, id string) (workView, error) {
	work, err := r.visit.Work(r.Context(), list, id, r.URL.Query().Get("since"))
	if err != nil {
		return workView{}, err
	}
	v := workView{Work: work, Seen: versions{id: work.Version}.String(), ReturnName: r.partyNames(work.ReturnsTo)}
	v.Choices = r.holderChoices(work.TakesFrom, work.Tasks)
	r.addFilings(&v, id)
	for _, task := range work.Tasks {
		if task.Destination != "" {
			continue
		}
		v.HandedOver = v.HandedOver || task.Mine && (task.HandedOver || work.Asked)
		v.Question = v.Question || task.Mine && work.Asked && len(task.Askers) > 0
		back := task.Turn.Reason == fax.TurnAnswered || task.Turn.Reason == fax.TurnReturned
		if task.Mine && back && work.ReplyTo != "" && task.Turn.By == work.ReplyTo {
			v.Answerer = r.personName(work.ReplyTo)
		}
		if len(work.Timeline) > 0 || len(work.Tasks) > 1 || !task.Mine || task.Deputy+task.For != "" { // a new fax needs no bar
			v.Holders = append(v.Holders, r.describeHolder(task))
		}
	}
	v.HandedOver = v.HandedOver && !v.Question
	rows := r.timelineRows(work.Timeline)
	fold := max(len(rows)-latestEntries, 0)
	for i, row := range slices.Backward(rows) { // the newest comment stays in sight, as do all new entries
		if i < fold && (row.New || row.hasText() && !slices.ContainsFunc(rows[fold:], timelineRow.hasText)) {
			fold = i
		}
	}
	v.Older, v.Latest = rows[:fold], rows[fold:]
	return v, nil
}

// EnterReturns reports whether Enter in the comment field returns the fax.
func (v workView) EnterReturns() bool { return v.Asked && !v.HandedOver }

func (row timelineRow) hasText() bool { return row.Text != "" }

// Comments returns the entries that have a comment, for reading only.
func (v workView) Comments() (rows []timelineRow) {
	for _, row := range slices.Concat(v.Older, v.Latest) {
		if row.hasText() {
			row.Retract = ""
			rows = append(rows, row)
		}
	}
	return rows
}

func (r *request) describeHolder(task fax.Task) badge {
	b := badge{Sign: "people", Head: r.T("Unclaimed")}
	if fax.Fold(task.Holder) == fax.Fold(r.session().Account) {
		b = badge{Sign: "me", Head: r.T("With you")}
	} else if task.Holder != "" {
		b = badge{Sign: "me", Head: r.T("With %s", r.personName(task.Holder))}
	}
	facts := slices.Clone(task.Homes)
	if task.Deputy != "" {
		facts = append(facts, r.T("deputy: %s", r.personName(task.Deputy)))
	}
	if task.HandedOver {
		facts = append(facts, r.T("handed over#holder"))
	} else if len(task.Askers) > 0 {
		facts = append(facts, r.T("asked by %s", r.partyNames(task.Askers)))
	}
	if task.For != "" {
		facts = append(facts, r.T("for %s#colleague", r.personName(task.For)))
	}
	if task.Until != 0 {
		facts = append(facts, r.T("Put aside until %s", r.Date(task.Until.Time())))
	}
	b.More = strings.Join(facts, " · ")
	return b
}

func (r *request) timelineRows(entries []fax.TimelineEntry) (rows []timelineRow) {
	for _, e := range entries {
		row := timelineRow{
			By:     r.personName(e.By),
			At:     r.ShortTime(e.At.Time()),
			What:   r.describeEntry(e),
			Detail: r.filingDetail(e),
			Own:    e.By == r.session().Account,
			New:    e.New,
		}
		switch {
		case e.Action == fax.ActionUndo && !e.New: // the entry before it says so
			continue
		case e.Undone:
			row.What = r.T("%s (undone)", row.What)
		case e.Comment == nil:
		case e.Comment.Withdrawn:
			row.What = r.T("%s (comment withdrawn)", row.What)
		case row.Own:
			row.Text, row.Retract = e.Comment.Text, e.Comment.ID
		default:
			row.Text = e.Comment.Text
		}
		rows = append(rows, row)
	}
	return rows
}

// entryTexts names each action, without and with its object.
var entryTexts = map[fax.Action][2]string{
	fax.ActionTake:        {msg("Taken#timeline"), msg("Taken over from %s")},
	fax.ActionDone:        {msg("Done#tray"), msg("Returned to %s")},
	fax.ActionAnswer:      {msg("Returned#timeline"), msg("Returned to %s")},
	fax.ActionAsk:         {msg("Asked#timeline"), msg("Asked %s")},
	fax.ActionHandOver:    {msg("Handed over#timeline"), msg("Handed over to %s")},
	fax.ActionRelease:     {msg("Given back"), msg("Given back to %s")},
	fax.ActionReopen:      {msg("Reopened")},
	fax.ActionJunk:        {msg("Marked as junk"), msg("Given back to %s")},
	fax.ActionTrash:       {msg("Moved to the trash"), msg("Given back to %s")},
	fax.ActionRestore:     {msg("Restored")},
	fax.ActionRecall:      {msg("Taken back")},
	fax.ActionWithdraw:    {msg("Taken back"), msg("Taken back from %s")},
	fax.ActionSend:        {msg("Sent#timeline"), msg("Sent to %s#colleague")},
	fax.ActionPassOn:      {msg("Passed on#timeline"), msg("Passed on to %s")},
	fax.ActionReply:       {msg("Replied"), msg("Replied to %s")},
	fax.ActionNote:        {msg("Note#handover")},
	fax.ActionRetract:     {msg("Comment withdrawn")},
	fax.ActionPutAside:    {msg("Put aside"), msg("Put aside until %s")},
	fax.ActionResume:      {msg("Back in the inbox")},
	fax.ActionUrgent:      {msg("Marked as urgent")},
	fax.ActionNotUrgent:   {msg("No longer urgent")},
	fax.ActionSplit:       {msg("Split into separate faxes")},
	fax.ActionCopyPages:   {msg("Pages copied to a separate fax")},
	fax.ActionUndo:        {msg("Undone#timeline")},
	fax.ActionFaxOn:       {msg("Faxed#timeline"), msg("Faxed to %s")},
	fax.ActionFaxReply:    {msg("Replied by fax")},
	fax.ActionClaimReply:  {msg("Took over the prepared reply")},
	fax.ActionReplyFailed: {msg("The reply failed")},

	fax.ActionFile:         {msg("File#action"), msg("Filed in %s")},
	fax.ActionFiled:        {msg("Delivered"), msg("Delivered to %s")},
	fax.ActionFilingFailed: {msg("Failed"), msg("Not delivered to %s")},
	fax.ActionCancelFiling: {msg("Filing cancelled")},
}

func (r *request) describeEntry(e fax.TimelineEntry) string {
	texts, object := entryTexts[e.Action], r.partyNames(e.To)
	if e.Until != 0 {
		object = r.Date(e.Until.Time())
	} else if e.Number != "" {
		object = r.InlinePhone(e.Number)
	} else if len(e.Filings) > 0 {
		object = destinationNames(e.Filings)
	}
	if e.Action == fax.ActionFilingFailed && len(e.Filings) > 0 && e.Filings[0].Unsure {
		return r.T("Not confirmed by %s", object)
	}
	if object == "" || texts[1] == "" {
		return r.T(texts[0])
	}
	if len(e.From) > 0 {
		return r.T("%s (taken over from %s)", r.T(texts[1], object), r.partyNames(e.From))
	}
	return r.T(texts[1], object)
}
