package web

import (
	"cmp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// Status texts give the state first, then the reason, then the most useful action.

// badge is the presentation of a state: colour, icon and text.
type badge struct {
	Colour string // "good", "warn", "bad", "work", or "" for waiting
	Sign   string // a name in icons.svg
	Text   string // short form, for lists
	Head   string // headline sentence
	More   string // reason and next step; may be empty
	// Button is the most useful action, if any, and Label its caption.
	Button, Label string
	Resend        string // URL of the fax that resends this one
}

// jobBadge describes the state of an outgoing fax, including any resend.
func jobBadge(j fax.Job, l *locale.Locale) badge {
	b, r := stateBadge(j, l), j.Resent
	if r == nil || j.State.Drawer() != fax.Failed {
		return b
	}
	switch {
	case r.State == fax.Done:
		b = badge{Colour: "good", Sign: "done", Text: l.T("Sent at a later attempt"), Head: l.T("Sent to %s at a later attempt.", l.InlinePhone(r.Number)), More: l.T("First attempt: %s.", b.Text)}
	case r.Active():
		b = badge{Sign: "clock", Text: l.T("Being sent again"), Head: l.T("Being sent again to %s.", l.InlinePhone(r.Number)), More: l.T("First attempt: %s.", b.Text)}
	default:
		b.More = l.Join(b.More, l.T("The fax was sent again to %s, and did not arrive.", l.InlinePhone(r.Number)))
	}
	b.Resend = "/fax/" + r.ID
	return b
}

// stateBadge describes the state of an outgoing fax, ignoring any resend.
func stateBadge(j fax.Job, l *locale.Locale) badge {
	if j.CutOff != "" {
		return badge{Colour: "warn", Sign: "cut", Text: l.T("May be sent by another site"), Head: l.T("This server is disconnected and will not dial this fax."),
			More: l.T("Other sites may send it, or may have sent it. Ask the recipient before you send it again.")}
	}
	if j.State.Running() && j.Waits != "" && j.Last != nil && j.Tally == nil {
		return badge{Colour: "warn", Sign: "clock", Text: l.T("Call interrupted"), Head: l.T("Server %s stopped responding during the call.", j.Last.Node),
			More: l.Join(describeConfirmed(j, l), l.T("It may still be sending, so this fax waits for its result. If the fax cannot wait, ask the recipient, then stop it and send it again."))}
	}
	switch j.State {
	case fax.Done:
		return sentBadge(j, l)
	case fax.Undone:
		return failedBadge(j, l)
	case fax.Cancelled:
		b := badge{Colour: "warn", Sign: "stop", Text: l.T("Stopped"), Head: l.T("Stopped."), More: l.Message(j.ReasonCode, j.Reason), Button: "resend", Label: l.T("Send anyway")}
		if j.Confirmed > 0 {
			b.More = l.T("%d page had arrived.|%d pages had arrived.", j.Confirmed)
		}
		if j.Last != nil && status.Code(j.Last.Status) == status.MayHaveArrived {
			b.More = l.T("Delivery is unconfirmed. Ask the recipient before you send it again.")
		}
		return b
	case fax.Held:
		if s := j.Stranger; s != nil {
			return badge{
				Colour: "warn",
				Sign:   "ask",
				Text:   l.T("Check who answered"),
				Head:   l.T("An unexpected fax machine answered. Please check the number."),
				More:   describeUnexpectedStation(s, l),
				Button: "resume",
				Label:  l.T("Confirm and send"),
			}
		}
		if j.NeedsArea() {
			return badge{
				Colour: "warn",
				Sign:   "ask",
				Text:   l.T("On hold"),
				Head:   l.Message(j.ReasonCode, j.Reason),
				Button: "number",
				Label:  l.T("Correct the number"),
			}
		}
		return badge{
			Colour: "warn",
			Sign:   "stop",
			Text:   l.T("On hold"),
			Head:   l.T("This fax is on hold. It will not be sent until someone releases it."),
			More:   l.Message(j.ReasonCode, j.Reason),
			Button: "resume",
			Label:  l.T("Release and send"),
		}
	case fax.Assigned, fax.Dialing:
		text := l.T("Dialling")
		if j.Tries > 1 {
			text = l.T("Dialling, attempt %d", j.Tries)
		}
		return badge{Colour: "work", Sign: "call", Text: text, Head: l.Stop(text)}
	case fax.Sending:
		text := l.T("Sending page %d of %d", nextPage(j), j.Fax.Pages)
		return badge{Colour: "work", Sign: "out", Text: text, Head: l.Stop(text), More: describeConfirmed(j, l)}
	}
	return waitingBadge(j, l)
}

// describeUnexpectedStation names the fax machine that answered and the machines that were
// expected at the number.
func describeUnexpectedStation(s *fax.Stranger, l *locale.Locale) string {
	who := l.T("The machine sent no station ID.")
	if s.Name != "" {
		who = l.T("The machine identified itself as %s.", s.Name)
	}
	if len(s.Known) == 0 {
		return who
	}
	if s.Repeat > 0 {
		return l.Join(
			who,
			l.T("Another machine has already received %d page.|Another machine has already received %d pages.", s.Repeat),
			l.T("Nothing was sent to the new machine; if you accept it, all pages are sent to it."),
		)
	}
	known := s.Known[0]
	for _, name := range s.Known[1:] {
		known = l.T("%s or %s", known, name)
	}
	return l.Join(who, l.T("Previously, %s answered at this number. Nothing was sent to the new machine.", known))
}

func nextPage(j fax.Job) int {
	if todo := j.RemainingPages(); len(todo) > 0 {
		return todo[0] + 1
	}
	return j.Fax.Pages
}

func describeConfirmed(j fax.Job, l *locale.Locale) string {
	if pages := rejectedPages(j, l); pages != "" {
		return l.T("The receiving machine confirmed %d page and rejected %s.|The receiving machine confirmed %d pages and rejected %s.", j.Confirmed, pages)
	}
	if j.Confirmed == 0 {
		return ""
	}
	return l.T("The receiving machine has confirmed %d page.|The receiving machine has confirmed %d pages.", j.Confirmed)
}

func waitingBadge(j fax.Job, l *locale.Locale) badge {
	b := badge{Sign: "clock", Text: l.T("Waiting for a free line"), Head: l.T("Waiting for a free line."), More: l.Sentence(j.Waits)}
	at := j.NotBefore.Time()
	switch {
	case queue.AwaitsPages(&j):
		b.Text, b.Head = l.T("Waiting for a server"), l.Sentence(j.Reason)
	case j.Last != nil && j.Last.Ended > 0 && at.After(l.Now):
		b.Text = l.T("%s, next attempt %s", l.T(shortCause(j.Last.Status)), l.Time(at))
		b.Head = l.T("%s at %s. Next attempt %s.", l.T(cause(j.Last.Status)), l.ShortTime(j.Last.Ended.Time()), l.Time(at))
		b.More = l.Join(describeConfirmed(j, l), b.More)
	case at.After(l.Now):
		b.Text = l.T("Will be sent %s", l.Time(at))
		b.Head = l.Stop(b.Text)
	case j.Alone != "" && j.Waits == "":
		b.More = l.T("Server %s is disconnected from the other servers and will send this fax on its own.", j.Alone)
	}
	return b
}

func sentBadge(j fax.Job, l *locale.Locale) badge {
	at := j.Updated
	if j.Last != nil && j.Last.Ended > 0 {
		at = j.Last.Ended
	}
	b := badge{Colour: "good", Sign: "done", Text: l.T("Sent#state"), Head: l.T("Sent %s.", l.Time(at.Time())), More: l.T("The receiving machine confirmed the page.")}
	if n := j.Fax.Pages; n > 1 {
		b.More = l.T("The receiving machine confirmed all %d pages.", n)
	}
	if j.ReceivedAs != "" {
		b.More = l.T("No call was needed: the number belongs to this fax system.")
	} else if j.ReasonCode.Is(fax.MarkedArrived) {
		b.Head, b.More = l.Stop(l.T("Marked as sent")), l.Message(j.ReasonCode, j.Reason)
	} else if j.Imported != "" {
		b.More = l.Join(l.T("Imported from another fax server."), l.Message(j.ReasonCode, j.Reason))
	}
	return b
}

func failedBadge(j fax.Job, l *locale.Locale) badge {
	b := badge{Colour: "bad", Sign: "alarm", Button: "resend", Label: l.T("Try again")}
	if j.Unmade() {
		b.Text, b.Head, b.More = l.T("Conversion failed"), l.T("Not sent: the file could not be converted to fax pages."), l.Message(j.ReasonCode, j.Reason)
		b.Button, b.Label = "resume", l.T("Try again")
		return b
	}
	if j.Imported != "" {
		b.Text, b.Head, b.More = l.T("Failed#history"), l.Stop(l.T("Failed#history")), l.Join(l.T("Imported from another fax server."), l.Message(j.ReasonCode, j.Reason))
		return b
	}
	code := status.Code(0)
	if j.Last != nil {
		code = status.Code(j.Last.Status)
	}
	left := j.Fax.Pages - j.Confirmed
	switch code {
	case status.UnknownNo, status.NoCarrier, status.NoIdentification, status.Forbidden:
		b.Button, b.Label = "number", l.T("Correct the number")
	case status.Unseen, status.MayHaveArrived:
		b.Label = l.T("Send again")
	}
	b.Text, b.Head = l.T(shortCause(int(code))), l.T("Not sent: %s.", l.Continue(l.T(cause(int(code)))))
	if before := j.Effort.Deadline(); before != 0 && j.Updated >= before && code != status.Unseen && code != status.MayHaveArrived {
		b.Text, b.Head, b.More = l.T("Not sent in time"), l.T("Not sent in time."), l.Message(j.ReasonCode, j.Reason)
	}
	if j.Confirmed > 0 && left > 0 && code != status.MayHaveArrived {
		b.Text = l.T("Interrupted after %d of %d pages", j.Confirmed, j.Fax.Pages)
		b.Head = l.T("Only %d of %d pages arrived.", j.Confirmed, j.Fax.Pages)
		b.More = l.Stop(l.T(cause(int(code))))
		b.Label = l.T("Send pages %d to %d", j.Confirmed+1, j.Fax.Pages)
		if left == 1 {
			b.Label = l.T("Send page %d", j.Fax.Pages)
		}
	}
	if pages := rejectedPages(j, l); pages != "" && code != status.MayHaveArrived && code != status.Unseen {
		b.Text, b.Head = l.T("Rejected: %s", pages), l.T("The receiving machine rejected %s.", pages)
		b.More = l.Join(
			l.T("The machine confirmed %d of %d page.|The machine confirmed %d of %d pages.", j.Confirmed, j.Fax.Pages),
			l.T("Some machines print the pages that they reject: ask the recipient before you send them again."),
		)
		b.Label = l.T("Send the missing pages")
	} else if len(j.Rejected) > 0 && left > 0 {
		b.Label = l.T("Send the missing pages")
	}
	if code == status.MayHaveArrived {
		b.More = l.T("No confirmation of the last page was recorded.")
	}
	if code == status.Unseen || code == status.MayHaveArrived {
		b.Head = l.T("Delivery is unconfirmed. Ask the recipient before you send it again.")
	}
	if j.Tries > 1 && b.More == "" {
		b.More = l.T("%d attempts were made.", j.Tries)
	}
	if b.More == "" { // without the sentence that Head already has
		b.More = l.Sentence(withoutCause(j.Reason, int(code)))
	}
	return b
}

// rejectedPages names the pages that the receiving machine rejected. It returns "" for none.
func rejectedPages(j fax.Job, l *locale.Locale) string {
	words, numbers, _ := strings.Cut(j.RejectedText(), " ")
	if others, last, ok := strings.Cut(numbers, " and "); ok {
		numbers = l.T("%s and %s", others, last)
	}
	switch words {
	case "":
		return ""
	case "page":
		return l.T("page %s", numbers)
	}
	return l.T("pages %s", numbers)
}

// withoutCause removes the first sentence of a failure reason if it only repeats cause(code), the
// standard description of the call status code.
func withoutCause(reason string, code int) string {
	switch c := status.Code(code); c {
	case status.Busy, status.NoAnswer, status.NoCarrier, status.UnknownNo, status.Forbidden, status.LineDropped, status.Declined:
		return strings.TrimSpace(strings.TrimPrefix(reason, c.Sentence()))
	}
	return reason
}

// cause describes how a call ended, in non-technical English words.
func cause(code int) string {
	switch status.Code(code) {
	case status.Busy, status.Blacklisted, status.Glare:
		return msg("The line was busy")
	case status.NoAnswer:
		return msg("Nobody answered")
	case status.NoCarrier, status.NoIdentification:
		return msg("No fax machine answered")
	case status.UnknownNo:
		return msg("The number does not exist")
	case status.Forbidden:
		return msg("This number is blocked")
	case status.LineDropped, status.NoResponse, status.Disconnected:
		return msg("The call was disconnected")
	case status.CannotReceive, status.RemoteBusy:
		return msg("The receiving machine did not accept faxes. It may be out of paper")
	case status.TrainingFailed, status.PageRejected, status.ECMFailed, status.NoTrainResponse:
		return msg("The line quality was too poor")
	case status.NoDialtone, status.ModemFailure, status.ModemHungUp:
		return msg("The outgoing line or modem failed")
	case status.TrunkRefused, status.TrunkUnavailable, status.NetworkFailure, status.NoCodec:
		return msg("The telephone provider did not connect the call")
	case status.Declined:
		return msg("The call was declined")
	case status.T38Silent, status.NoMedia:
		return msg("The connection carried no fax signal")
	case status.Unseen, status.MayHaveArrived:
		return msg("The result of the call is unknown")
	}
	return msg("The call failed")
}

// shortCause describes briefly, for lists, how a call ended.
func shortCause(code int) string {
	switch status.Code(code) {
	case status.Busy, status.Blacklisted, status.Glare:
		return msg("Busy")
	case status.CannotReceive, status.RemoteBusy:
		return msg("Fax not accepted")
	case status.TrainingFailed, status.PageRejected, status.ECMFailed, status.NoTrainResponse:
		return msg("Poor line quality")
	case status.Unseen, status.MayHaveArrived:
		return msg("Delivery unconfirmed")
	}
	return cause(code)
}

func senderOf(f fax.ReceivedFax, l *locale.Locale) string {
	return cmp.Or(strings.TrimSpace(f.Name), strings.TrimSpace(f.Remote), l.Phone(f.Caller), l.T("Unknown sender"))
}

// withoutNumber holds the notifications for events that lack the remote number.
var withoutNumber = map[fax.EventKind]string{
	fax.EventReceived: msg("Fax received from an unknown number."),
	fax.EventSent:     msg("Your fax was sent."),
	fax.EventFailed:   msg("Your fax was not sent."),
}

// notificationText returns the notification for an event, or "" if the event only refreshes
// the page.
func notificationText(e fax.Event, l *locale.Locale) string {
	if reason := e.Text; e.Damaged() {
		e.Text = ""
		return l.Join(notificationText(e, l), l.T("It is incomplete or damaged."), l.Phrase(reason))
	}
	to := l.InlinePhone(e.Number)
	if e.Of == 1 { // the event of an order holds an English count instead of a number
		to = ""
	} else if e.Of > 1 {
		to = l.T("%d recipient|%d recipients", e.Of)
	}
	if text, ok := withoutNumber[e.Kind]; ok && to == "" {
		return l.T(text)
	}
	switch e.Kind {
	case fax.EventReceived:
		return l.T("Fax received from %s.", to)
	case fax.EventAssigned:
		if e.By != "" && e.By == e.Account {
			return "" // Take has its own confirmation
		}
		return l.T("A fax needs your attention. See your inbox.")
	case fax.EventAnswered:
		return l.T("One of your faxes has been answered.")
	case fax.EventHanded:
		return l.T("A colleague has handed you a draft. See your inbox.")
	case fax.EventSent:
		return l.T("Your fax to %s was sent.", to)
	case fax.EventFailed:
		return l.T("Your fax to %s was not sent.", to)
	case fax.EventComment:
		return l.T("New comment by %s", e.Text) // Text is the author's name
	case fax.EventConflict:
		return l.T("Something done while %s was disconnected needs your attention. See your inbox.", e.Node)
	case fax.EventAlarm:
		return l.T("Alarm: %s", l.Phrase(e.Text))
	case fax.EventAlarmEnded:
		return l.T("Alarm ended: %s", l.Phrase(e.Text))
	case fax.EventMessage:
		return cmp.Or(e.By, l.T("Message")) + ": " + e.Text
	}
	return ""
}
