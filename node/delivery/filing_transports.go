package delivery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/hl7"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

// verdictTime is the wait for an HL7 application's verdict after CA.
const verdictTime = 10 * time.Second

// paperTime returns the timeout for sending a message of the given size and getting its confirmation. An administrator
// waits for a test; for other papers, giving up too early makes a second copy.
func paperTime(a Attempt, size int) time.Duration {
	const slowLink = 100 << 10 // bytes per second
	transfer := time.Duration(size/slowLink) * time.Second
	if isTest(a.Delivery) {
		return 38*time.Second + transfer
	}
	return 2*time.Minute + transfer
}

// paperRefusal is an error with the receiver's own words. They may name a patient, so the log has only the code.
type paperRefusal struct {
	code, words string
	held        bool // the receiver seems to refuse everything, so the error is not permanent
}

func (r paperRefusal) Error() string {
	if r.code == "" {
		return printable(r.words)
	}
	return strings.TrimSpace(fmt.Sprintf("%s (%s)", printable(r.words), r.code))
}

func (r paperRefusal) Unwrap() error {
	if r.held {
		return nil
	}
	return Permanent(errors.New(r.code))
}

// printable returns the start of a receiver's text as one line.
func printable(text string) string {
	words := strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	return fmt.Sprintf("%.300s", strings.Join(words, " "))
}

// writeToFolder writes each document once. The response omits the file's name, which holds the fields.
func (f filer) writeToFolder(ctx context.Context, a Attempt, t ledger.FilingDestination, subfolders []string,
	p fax.FiledPaper) (string, error) {
	if len(p.File) > maxFileName || slices.ContainsFunc(subfolders, func(name string) bool { return len(name) > maxFileName }) {
		return "", Permanent(errors.New("the values are too long for a file name; shorten them"))
	}
	folder := f.folders.folders[f.folders.index(placeOf(t))]
	folder.Name, folder.NoSidecar = t.Name, !t.Sidecar // destinations that share a folder write at the same time
	files := folderFiles{id: p.Document, subfolders: subfolders, name: p.File, document: a.WritePDF, sidecar: func() any { return p }}
	return "written to " + folder.Dir, f.folders.put(ctx, folder, files)
}

// notAboutPaper lists the 4xx statuses that concern the sender or the moment, and are retried.
var notAboutPaper = []int{
	http.StatusUnauthorized,
	http.StatusForbidden,
	http.StatusRequestTimeout,
	http.StatusTooEarly,
	http.StatusTooManyRequests,
}

func postPaper(ctx context.Context, a Attempt, t ledger.FilingDestination, p fax.FiledPaper) (string, error) {
	body, err := json.Marshal(fax.FiledMessage{Data: p, Timestamp: p.Filed, Type: "filed"})
	if err == nil {
		err = a.Begin()
	}
	if err != nil {
		return "", err
	}
	a.Destination, a.Secret, a.SealedHeader = t.Webhook(), t.Secret, t.SealedHeader
	a.Destination.CA, a.OldSecret, a.OldUntil = t.CA, t.OldSecret, t.OldUntil
	status, response, err := postJSON(ctx, a, t.Address, body, paperTime(a, len(body)))
	if err != nil && status == 0 {
		if rejection := rejectsClient(ctx, t.FilingDestination, a.clientCertificates); rejection != nil {
			return "", Unavailable(excluded{fmt.Errorf("the receiver cannot be reached: %w", rejection)})
		}
	}
	switch {
	case status/100 == 4 && !slices.Contains(notAboutPaper, status):
		return "", paperRefusal{code: httpout.StatusText(status), words: reasonIn(response)}
	case err != nil && status == 0 && !errors.As(err, &excluded{}), status == http.StatusGatewayTimeout:
		return "", Uncertain(err)
	case status/100 == 5 && status != http.StatusServiceUnavailable:
		return "", serverError{err}
	}
	return httpout.StatusText(status), err
}

// reasonIn returns the text of an error response: the message in a JSON object, as of RFC 9457, or else the body
// unless that is a web page.
func reasonIn(body []byte) string {
	var object map[string]any
	_ = json.Unmarshal(body, &object)
	for _, name := range []string{"detail", "message", "error", "title"} {
		if text, _ := object[name].(string); text != "" {
			return text
		}
	}
	if strings.HasPrefix(http.DetectContentType(body), "text/html") {
		return ""
	}
	return string(body)
}

// sendHL7 uses a new connection for each paper, so that a late acknowledgement cannot be taken for the next one.
func sendHL7(ctx context.Context, a Attempt, t fax.FilingDestination, p fax.FiledPaper) (ack hl7.Acknowledgement, err error) {
	message, err := hl7.Message(t, p)
	if err != nil {
		return ack, Permanent(err)
	}
	conn, err := dialReceiver(ctx, t, a.clientCertificates)
	if err != nil && t.UsesTLS() {
		err = fmt.Errorf("%w; this destination connects with TLS", err) // a receiver without it hangs up or stays silent
	}
	if err != nil {
		return ack, Unavailable(excluded{fmt.Errorf("the receiver cannot be reached: %w", err)})
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, paperTime(a, len(message)))
	defer cancel()
	context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	if err := a.Begin(); err != nil {
		return ack, err
	}
	ack, err = hl7.Exchange(conn, message, p, func() { time.AfterFunc(verdictTime, cancel) })
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("no response within %v", paperTime(a, len(message)))
	}
	switch {
	case err != nil:
		return ack, Unavailable(Uncertain(fmt.Errorf("the receiver has not confirmed the paper: %w", err)))
	case !ack.Accepted():
		return ack, paperRefusal{code: "HL7 " + ack.Code, words: ack.Text}
	}
	return ack, nil
}
