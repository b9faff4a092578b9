package delivery

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/hl7"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

// paperTime returns the timeout for sending a message of the given size and getting its confirmation.
func paperTime(size int) time.Duration {
	const slowLink = 100 << 10 // bytes per second
	return 30*time.Second + time.Duration(size/slowLink)*time.Second
}

// paperRefusal is a permanent error with the receiver's own words. They may name a patient, so the log omits them.
type paperRefusal struct{ code, words string }

func (r paperRefusal) Error() string {
	words := strings.FieldsFunc(strings.ToValidUTF8(r.words, "?"), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	return strings.TrimSpace(fmt.Sprintf("%.300s (%s)", strings.Join(words, " "), r.code))
}

func (r paperRefusal) Unwrap() error        { return Permanent(errors.New(r.code)) }
func (r paperRefusal) LogValue() slog.Value { return slog.StringValue(r.code) }

// writeToFolder writes each document once. The response omits the file's name, which holds the fields.
func (f filer) writeToFolder(ctx context.Context, a Attempt, t ledger.FilingDestination, p fax.FiledPaper) (string, error) {
	if len(p.File) > maxFileName {
		return "", Permanent(errors.New("the values are too long for a file name; shorten them"))
	}
	folder := f.folders.folders[f.folders.index(placeOf(t))]
	folder.Name, folder.NoSidecar = t.Name, !t.Sidecar // destinations that share a folder write at the same time
	files := folderFiles{id: p.Document, name: p.File, document: a.WritePDF, sidecar: func() any { return p }}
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
	body, err := json.Marshal(map[string]any{"type": "filed", "timestamp": p.Filed, "data": p})
	if err == nil {
		err = a.Begin()
	}
	if err != nil {
		return "", err
	}
	a.Destination, a.Secret, a.SealedHeader = t.Webhook(), t.Secret, t.SealedHeader
	a.Destination.CA = t.CA
	status, response, err := postJSON(ctx, a, t.Address, body, paperTime(len(body)))
	switch {
	case status/100 == 4 && !slices.Contains(notAboutPaper, status):
		return "", paperRefusal{httpout.StatusText(status), reasonIn(response)}
	case err != nil && status == 0 && !errors.As(err, &excluded{}):
		return "", Uncertain(err)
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
func sendHL7(ctx context.Context, a Attempt, t fax.FilingDestination, p fax.FiledPaper) (string, error) {
	message, err := hl7.Message(t, p)
	if err != nil {
		return "", Permanent(err)
	}
	conn, err := dialHL7(ctx, t)
	if err != nil {
		return "", Unavailable(excluded{fmt.Errorf("the receiver cannot be reached: %w", err)})
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, paperTime(len(message)))
	defer cancel()
	context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	if err := a.Begin(); err != nil {
		return "", err
	}
	switch ack, err := hl7.Exchange(conn, message, p); {
	case err != nil:
		return "", Unavailable(Uncertain(fmt.Errorf("the receiver has not confirmed the paper, but may have it: %w", err)))
	case ack.Code != "AA":
		return "", paperRefusal{"HL7 " + ack.Code, ack.Text}
	}
	return "HL7 AA", nil
}

func dialHL7(ctx context.Context, t fax.FilingDestination) (net.Conn, error) {
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: PostTime}, Config: &tls.Config{}}
	if !t.TLS {
		return dialer.NetDialer.DialContext(ctx, "tcp", t.Address)
	}
	if t.CA != "" {
		dialer.Config.RootCAs = x509.NewCertPool()
		dialer.Config.RootCAs.AppendCertsFromPEM([]byte(t.CA))
	}
	return dialer.DialContext(ctx, "tcp", t.Address)
}
