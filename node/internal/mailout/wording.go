package mailout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Received returns the subject, text and attachment name of the mail that announces the received
// fax f. If linkOnly is set, the mail omits the sender and page count. link, the fax's URL, may be
// "".
func Received(f fax.ReceivedFax, link string, linkOnly bool, zone *time.Location) Message {
	at := f.At.Time().In(zone)
	m := Message{Subject: "New fax", FileName: "fax-" + at.Format("2006-01-02-150405") + ".pdf"}
	details := ""
	if !linkOnly {
		from := cmp.Or(strings.TrimSpace(f.Name+" "+f.Caller), f.Remote, "an unknown sender")
		m.Subject = fmt.Sprintf("Fax from %s, %s", from, pages(f.Fax.Pages))
		details = row("From", from) + row("Station ID", f.Remote) + row("To", f.Called) + row("Pages", fmt.Sprint(f.Fax.Pages))
	}
	if condition := f.Condition(); condition != "" {
		m.Subject += " (" + condition + ")"
	}
	open := "Open it: " + link
	if link == "" {
		open = "You can also open it in your fax program."
		if linkOnly {
			open = "Open it in your fax program."
		}
	}
	m.Text = paragraphs("A fax has arrived.", f.Warning(), details+row("Received", at.Format(timeLayout))+row("ID", f.ID), open)
	return m
}

// Filed returns the mail that brings a paper to a destination.
func Filed(p fax.FiledPaper, subject string, zone *time.Location) Message {
	fields := ""
	for _, name := range slices.Sorted(maps.Keys(p.Fields)) {
		fields += row(name, p.Fields[name])
	}
	about := row("Title", p.Title) + row("From", p.Caller) + row("Received", p.Received.In(zone).Format(timeLayout))
	return Message{
		Subject:  subject,
		Text:     paragraphs(fields, p.Warning, about+row("Filed by", p.By)+row("Document", p.Document)),
		FileName: p.File,
		File:     p.PDF,
		needsPDF: true,
	}
}

// withoutPages returns m for a fax that is too large to attach. The text of Received has the link.
func (m Message) withoutPages() Message {
	m.File, m.Text = nil, paragraphs("This fax is too large for the mail server, so its pages are NOT attached.", m.Text)
	return m
}

// EventFileRefused reports that a file in a watched folder made no fax. Like fax.EventMailRefused, it
// is only mailed.
const EventFileRefused fax.EventKind = "file-refused"

// EventFileChanged reports that a file in a watched folder changed after it was taken.
const EventFileChanged fax.EventKind = "file-changed"

// Notice returns the subject and text of the mail for an event other than a received fax. j is the
// event's job, or the zero Job.
func Notice(e fax.Event, j fax.Job, link string, zone *time.Location) Message {
	when := row("Time", e.At.Time().In(zone).Format(timeLayout))
	switch e.Kind {
	case fax.EventAlarm:
		return Message{Subject: "Fax alarm: " + e.Text, Text: paragraphs(e.Text, when+row("Alarm", e.Alarm.ID)+row("Remedy", cmp.Or(link, e.Alarm.Kind.Remedy())))}
	case fax.EventAlarmEnded:
		return Message{Subject: "Fax alarm ended: " + e.Text, Text: paragraphs("This fault has ended: "+e.Text, when+row("Alarm", e.Alarm.ID))}
	case fax.EventMessage:
		return Message{Subject: "A change of access to faxes", Text: paragraphs(e.Text, when+row("By", e.By))}
	case fax.EventReminder:
		return Message{Subject: "Faxes are waiting", Text: paragraphs("Some faxes under Inbox or Waiting are overdue.", e.Text, when, link)}
	case fax.EventUnassigned:
		text := "A fax has arrived that belongs to no person or department. Open it under Unassigned, and pass it on."
		return Message{Subject: "New fax without a recipient", Text: paragraphs(text, when+row("ID", e.Fax), link)}
	case fax.EventMailRefused:
		return Message{Subject: "Your mail was NOT faxed", Text: paragraphs(e.Text, when), Refusal: true}
	case EventFileChanged:
		return Message{Subject: "Your file may have been faxed only in part", Text: paragraphs(e.Text, when)}
	case fax.EventAnswered:
		subject := "Fax to " + cmp.Or(fax.RedactNumber(j.Number), "a recipient") + " was answered"
		return Message{Subject: subject, Text: paragraphs(subject+".", row("Subject", j.Title)+when+row("ID", e.Fax), link)}
	case EventFileRefused:
		return Message{Subject: "Your file was NOT faxed", Text: paragraphs(e.Text, when)}
	}
	outcome := cmp.Or(map[fax.EventKind]string{fax.EventSent: "was sent", fax.EventFailed: "FAILED", fax.EventHeld: "waits for your decision"}[e.Kind], "was "+string(e.Kind))
	number := fax.RedactNumber(e.Number)
	if e.Of > 0 {
		number = e.Number // such as "3 numbers"
	}
	m := Message{Subject: "Fax to " + number + " " + outcome}
	headline, confirmed := m.Subject+".", ""
	if j.Title != "" {
		m.Subject += ": " + j.Title
	}
	if e.Of == 0 {
		confirmed = row("Confirmed", fmt.Sprintf("%d of %s", e.Page, pages(e.Pages)))
	}
	notes := ""
	for _, note := range j.Notes {
		notes += "Note: " + note + "\n"
	}
	m.Text = paragraphs(headline, e.Text, row("Subject", j.Title)+confirmed+when+row("ID", e.Fax), notes, link)
	return m
}

const timeLayout = "2006-01-02 15:04 MST"

func pages(n int) string {
	if n == 1 {
		return "1 page"
	}
	return fmt.Sprintf("%d pages", n)
}

func row(name, value string) string {
	if value == "" {
		return ""
	}
	return name + ": " + strings.Join(strings.Fields(value), " ") + "\n"
}

func paragraphs(all ...string) (text string) {
	for _, p := range all {
		if p = strings.TrimSpace(p); p != "" {
			text += p + "\n\n"
		}
	}
	return strings.TrimSuffix(text, "\n")
}
