package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// importRefusal returns the detail with which Import records that err refused an encoded command.
// That is the command's number and the error's kind, unless release 0.3 can import the command too.
func importRefusal(data []byte, err error) string {
	c, undecodable := Decode(data)
	if undecodable != nil || neededForImport(data) <= lastOfRevision3 {
		return storedText(err)
	}
	return fmt.Sprintf("command %d: %s", commandNumber(Within(c)), fax.KindOf(err))
}

// storedText returns the text under which a released command records err in the activity record.
// It is the same in all releases, so that their hash chains agree. New commands must not use it.
func storedText(err error) string {
	format, args := fax.FormatOf(err)
	stored, ok := storedFormats[format]
	if !ok {
		return err.Error()
	}
	return fmt.Sprintf(stored, args[:strings.Count(stored, "%")]...)
}

// storedFormats maps the format that users see to the format that release 46025aa stored.
// The values must never change.
//
// To reword an error that an imported command can return, create it with fax.RewordedErrorf
// and list it here. Keep its arguments in their order, and append any that only the new
// format needs.
var storedFormats = map[string]string{
	"account %.80q no longer exists":                                       "the account %.80q is gone",
	"cannot mark fax %[2]s as read: the limit of %[1]d readers is reached": "%d accounts have seen the fax %s; it is not noted of more",
	"job %s has %d pages; cannot confirm %d pages after page %d":           "job %s has %d pages; %d after the first %d cannot be confirmed",
	"a page's SHA-256 must be 32 bytes long, not %d":                       "a page's SHA-256 has %d bytes",
	"a comment must be valid UTF-8 of 1 to %d bytes":                       "a comment is UTF-8 text of 1 to %d bytes",
	"command sequence number %d (node run %d) is out of range: only %d numbers are valid, starting at that of the oldest pending command, %d":                   "command %d of run %d is not one of %d that follow the open one %d",
	"the id %q was used by another account's job; submit under another id":                                                                                      "there was a job %q of somebody else; submit under another id",
	"the id %q belongs to another account's job; submit under another id":                                                                                       "there is a job %q of somebody else; submit under another id",
	"job %s has ended (%s) and was deleted; to send it again, submit it under another id":                                                                       "job %s is %s already and was deleted since; to send it again submit it under another id",
	"job %[1]s cannot be dialled yet: it was first submitted to %[3]s, which became unreachable and may have sent it":                                           "job %s is not dialled yet: %s",
	"job %[1]s was first submitted to %[4]s, which became unreachable and may have sent it; wait, or risk sending it twice with: faxmesh resume --anyway %[3]s": "job %s: %s; sent now it may arrive twice. Wait, or: faxmesh resume --anyway %s",
	"the option \"anyway\" can be used only to resume a job, not to change its state to %.20q":                                                                  "a job is sent anyway when it is resumed, not when it is to be %.20q",
	"job %s is %s; only a queued or held job can be resumed":                                                                                                    "job %s is %s; only one that waits can be sent anyway",
	"node %s accepted job %s while cut off from the cluster and has not yet reported the job's full history to the cluster":                                     "node %s has taken job %s while it was cut off and has not told all of it yet",
	"job %s is %s; only a queued or held job can expire":                                                                                                        "job %s is %s; only one that waits can be too late",
	"job %s cannot expire: another node may have sent it before its deadline":                                                                                   "another node may have sent job %s in time",
	"job %s cannot expire: it has no deadline, or the deadline has not passed":                                                                                  "job %s is not too late",
	"job %s has no pages, so it needs both a source document and the reason why conversion failed":                                                              "job %s has no pages, and no document or no reason why",
	"job %s was submitted to node %s and cannot be reserved for node %.64q":                                                                                     "job %s was submitted to node %s and cannot be kept by %.64q",
	"job %s lists %d nodes to which it was submitted earlier; at most %d are allowed":                                                                           "job %s names %d servers that were asked before; at most %d are allowed",
	"the site of job %s must be valid UTF-8 of at most %d bytes":                                                                                                "the site of job %s is not UTF-8 of at most %d bytes",
	"the title of job %s must be valid UTF-8 of at most %d bytes":                                                                                               "the title of job %s is not UTF-8 of at most %d bytes",
	"job %s has %d documents; a fax can have at most %d":                                                                                                        "job %s has %d documents; at most %d make one fax",
	"job %s can have at most %d notes, each valid UTF-8 of at most %d bytes":                                                                                    "the notes on job %s are not at most %d texts of at most %d bytes",
	"invalid document size (%d bytes, %d pages); at most %d pages are allowed":                                                                                  "a document of %d bytes and %d pages; at most %d pages are allowed",
	"the %s id must be 1 to %d characters long; %.80q has %d":                                                                                                   "the id of a %s has 1 to %d characters; %.80q has %d",
	"the %[2]s id %[1]q must be printable ASCII without spaces":                                                                                                 "the id %q of the %s is not printable ASCII without spaces",
	"the dial plan rewrites the number to %.80q, which cannot be dialled":                                                                                       "the dial plan makes %.80q of the number, which is none",
	"the state of a running attempt must be dialing or sending, not %.20q":                                                                                      "an attempt goes on as dialing or sending, not as %.20q",
	"an attempt must end as sent, failed, cancelled or queued, not %.20q":                                                                                       "an attempt ends as sent, failed, cancelled or queued, not as %.20q",
	"job %s cannot be marked as sent: only %d of %d pages are confirmed":                                                                                        "job %s cannot be sent with %d of %d pages confirmed",
	"attempt %d of job %s is not the latest attempt, or is not assigned to node %.64q":                                                                          "attempt %d of job %s is not one of node %.64q",
	"job %[1]s has an invalid id or position in the multi-recipient fax %.80[3]q; 1 to %[2]d recipients are allowed":                                            "job %s is not one of 1 to %d of an order %.80q",
	"specify 1 to %d accounts or departments from which to withdraw the fax":                                                                                    "name 1 to %d accounts, or departments, to withdraw the fax from",
	"session %.80s was not closed, because it has reconnected":                                                                                                  "the session %.80s has been opened again meanwhile",
	"the revocation of session %s would last %d ms; 1 to %d are allowed":                                                                                        "the end of session %s would be kept for %d ms; 1 to %d are allowed",
	"cannot end the session: the list of revoked sessions is full (%d entries); try again later":                                                                "%d ended sessions are kept already; try again later",
	"%.80q is not a valid fax number, so no fax machine details can be stored for it":                                                                           "%.80q is no number of a station",
	"the details to store about the fax machine at %.80q have too many entries, or an invalid entry":                                                            "what is told of the station at %.80q is too long, or no text",
	"cannot update the stored details of %d fax machines at once; at most %d are allowed":                                                                       "%d stations at once; at most %d are allowed",
	"invalid job state %.20q: a job can only be held, resumed or cancelled":                                                                                     "a job can be held, resumed or cancelled; %.20q is none of these",
	"1 to %d faxes can be marked as read or unread at once, not %d":                                                                                             "mark 1 to %d faxes at a time, not %d",

	// Errors of package fax.
	"the cover page has an invalid time zone: %d minutes from UTC": "a time zone %d minutes from UTC, for the cover page, is none",
	"the %s must be one of %s, not %.40q":                          "the %s is %s, not %.40q",
	"the margin must be 0 to %d mm, not %d":                        "the margin is 0 to %d mm, not %d",
	"invalid page range %.40q: use a form such as 1-3,7,12-":       "%.40q are no pages; write them as 1-3,7,12-",
	"the number of attempts must be 1 to %d, not %d":               "a fax is tried 1 to %d times, not %d",
	"the deadline must not be before 1970":                         "a fax cannot have to arrive before 1970",
}
