package delivery

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

var unmarked = Attempt{Begin: func() error { return nil }}

// verdict returns what the queue does after an attempt with the error err.
func verdict(err error) string {
	switch {
	case err == nil:
		return "delivered"
	case errors.As(err, &permanent{}):
		return "refused"
	}
	return "retried"
}

func TestFileName(t *testing.T) {
	for _, c := range []struct{ form, value, want string }{
		{"", "Müller, Jörg", "Müller, Jörg_d0c.pdf"},
		{"{id}-{date}-{NAME}.pdf", "{id}", "d0c-2027-01-04-{id}.pdf"},
		{"", `../a\b:%2F`, "%2E.%2Fa%5Cb%3A%252F_d0c.pdf"},
		{"", "-a\u202e", "%2Da%E2%80%AE_d0c.pdf"},
	} {
		p := fax.FiledPaper{Document: "d0c", Fields: map[string]string{"Name": c.value}, Received: time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)}
		got := fileName(fax.FilingDestination{FileName: c.form, Fields: []fax.FilingField{{Name: "Name"}}}, p)
		if got != c.want {
			t.Errorf("%q with %q gives %q, want %q", c.form, c.value, got, c.want)
		}
	}
}

func certificateOf(s *httptest.Server) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}))
}

func TestPostPaper(t *testing.T) {
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{201, "", "delivered: <nil>"},
		{422, `{"detail":"No patient Müller"}`, "refused: No patient Müller (422 Unprocessable Entity)"},
		{404, "No patient\r\nMüller\x1b", "refused: No patient Müller (404 Not Found)"},
		{413, "<html>Too large</html>", "refused: (413 Request Entity Too Large)"},
		{401, "Müller", "retried: the receiver returned 401 Unauthorized"},
		{500, "Müller", "retried: the receiver returned 500 Internal Server Error"},
	} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var message struct{ Data fax.FiledPaper }
			if err := json.NewDecoder(r.Body).Decode(&message); err != nil || string(message.Data.PDF) != "%PDF" {
				t.Errorf("the webhook gets %+v, %v; want the PDF", message, err)
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		defer server.Close()
		to := ledger.FilingDestination{FilingDestination: fax.FilingDestination{Address: server.URL, CA: certificateOf(server)}}
		_, err := postPaper(t.Context(), unmarked, to, fax.FiledPaper{PDF: []byte("%PDF")})
		var log strings.Builder
		slog.New(slog.NewTextHandler(&log, nil)).Error("failed", "err", err)
		got := fmt.Sprint(verdict(err), ": ", err)
		if got != c.want || strings.Contains(log.String(), "Müller") {
			t.Errorf("%d gives %q and the log entry %q; want %q, and no name in the log", c.status, got, &log, c.want)
		}
	}
}

// longPDF returns 200 pages, each about as large as a faxed letter.
func longPDF(t *testing.T) []byte {
	var file bytes.Buffer
	out, random := pdf.NewWriter(&file, pdf.Info{}), rand.NewChaCha8([32]byte{})
	for range 200 {
		page := t4.NewBitmap(1728, 2200)
		for y := range 60 {
			_, _ = random.Read(page.Row(y))
		}
		if err := out.WritePage(page, t4.Fine); err != nil {
			t.Fatal(err)
		}
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// writeKeyPair writes a key and a certificate for 127.0.0.1 to one file.
func writeKeyPair(t *testing.T) (path, certificate string) {
	server := httptest.NewTLSServer(nil)
	server.Close()
	path, certificate = filepath.Join(t.TempDir(), "server.pem"), certificateOf(server)
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	both := append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), certificate...)
	if err := cmp.Or(err, os.WriteFile(path, both, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path, certificate
}

// startHL7Receiver starts a program of testdata, and returns a function that reads the next line of its output.
func startHL7Receiver(t *testing.T, command []string) (nextLine func() string) {
	modules := os.Getenv("FAXMESH_NODE_MODULES")
	if command[0] == "node" && modules == "" {
		t.Skip("needs @medplum/hl7 in the folder FAXMESH_NODE_MODULES; .ci/install puts it there if npm is installed")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "NODE_PATH="+modules, "PYTHONUTF8=1"), t.Output()
	output, err := cmd.StdoutPipe()
	t.Cleanup(func() {
		cancel()
		_ = cmd.Wait() // it was killed
	})
	if err := cmp.Or(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(output)
	return func() string {
		lines.Scan()
		return lines.Text()
	}
}

func TestHL7Receivers(t *testing.T) {
	const python, name = "/usr/bin/python3", `Müller-Lüdenscheidt ^~\&| \F\`
	ground.Peer(t, python)
	verdicts := map[string]string{"AA": "delivered", "AE": "refused", "AR": "refused", "wrong": "retried", "silent": "retried"}
	document := longPDF(t)
	keyPair, certificate := writeKeyPair(t)
	for receiver, command := range map[string][]string{
		"python3-hl7":     {python, "testdata/hl7_receiver.py"},
		"python3-hl7 TLS": {python, "testdata/hl7_receiver.py", keyPair},
		"medplum":         {"node", "testdata/hl7_receiver.cjs"},
	} {
		t.Run(receiver, func(t *testing.T) {
			nextLine := startHL7Receiver(t, command)
			to := fax.FilingDestination{
				Address: "127.0.0.1:" + nextLine(),
				Fields:  []fax.FilingField{{Name: "Response", HL7: "PID-3"}, {Name: "Name", HL7: "PID-5"}},
				TLS:     strings.HasSuffix(receiver, "TLS"),
				CA:      certificate,
			}
			for response, want := range verdicts {
				p := fax.FiledPaper{ID: "msg_" + response, Fields: map[string]string{"Response": response, "Name": name}, PDF: []byte("%PDF")}
				if response == "AA" {
					p.PDF = document
				}
				ctx, giveUp := context.WithCancel(t.Context())
				result := make(chan error, 1)
				go func() {
					_, err := sendHL7(ctx, unmarked, to, p)
					result <- err
				}()
				got, sent := nextLine(), fmt.Sprintf("%s %x", name, sha256.Sum256(p.PDF))
				if response == "silent" {
					giveUp() // as the timeout does
				}
				err := <-result
				giveUp()
				if got != sent || verdict(err) != want {
					t.Errorf("%s: the receiver has %q, and the paper is %s (%v); want %q, %s", response, got, verdict(err), err, sent, want)
				}
			}
			to.TLS, to.CA = true, ""
			if strings.HasSuffix(receiver, "TLS") {
				_, err := sendHL7(t.Context(), unmarked, to, fax.FiledPaper{})
				if !errors.As(err, &x509.UnknownAuthorityError{}) {
					t.Errorf("an unknown certificate gives %v, want a refusal to connect", err)
				}
			}
		})
	}
}
