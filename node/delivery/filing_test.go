package delivery

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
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
		{"{Name}/{day}", "1:26/cv", "1%3A26%2Fcv/2027-01-03_d0c.pdf"},
		{"{Name}/{Name}.{Name}./x", "", "_/%2E%2E/x_d0c.pdf"},
		{"{Name}/x", "..", "%2E%2E/x_d0c.pdf"},
	} {
		p := fax.FiledPaper{Document: "d0c", Fields: map[string]string{"Name": c.value}, Received: time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)}
		day := func() time.Time { return p.Received.In(time.FixedZone("", -10*60*60)) }
		subfolders, name := filePath(fax.FilingDestination{FileName: c.form, Fields: []fax.FilingField{{Name: "Name"}}}, p, day)
		got := strings.Join(append(subfolders, name), "/")
		if got != c.want {
			t.Errorf("%q with %q gives %q, want %q", c.form, c.value, got, c.want)
		}
	}
}

func TestSubfolderStaysInItsFolder(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	if err := os.Symlink(outside, filepath.Join(dir, "Quinn")); err != nil {
		t.Fatal(err)
	}
	w := newFolderWriter(nil, os.Rename)
	for folder, wantErr := range map[string]bool{"Quinn": true, "Quinn/2027": true, "Lowe/2027": false} {
		files := folderFiles{id: fmt.Sprint(len(folder)), subfolders: strings.Split(folder, "/"), name: "a.pdf", document: writeTestPaper}
		files.sidecar = func() any { return nil }
		err := w.write(Folder{Dir: dir}, files)
		escaped, _ := os.ReadDir(outside)
		if (err != nil) != wantErr || len(escaped) > 0 || strings.Contains(fmt.Sprint(err), "Quinn") {
			t.Errorf("%s: %v, and %v outside", folder, err, escaped)
		}
	}
	if info, err := os.Stat(filepath.Join(dir, "Lowe/2027/a.pdf")); err != nil || info.Size() < 150<<10 || info.Size() > 400<<10 {
		t.Errorf("the test paper is %+v, %v; want the size of a letter", info, err)
	}
}

func TestClientCertificate(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(nil) // for its key pair
	server.Close()
	config := &tls.Config{Certificates: server.TLS.Certificates, ClientAuth: tls.RequireAnyClientCert}
	listener, err := tls.Listen("tcp", "127.0.0.1:0", config)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			if _, err := bufio.NewReader(conn).ReadString('\x1c'); err == nil {
				fmt.Fprint(conn, "\x0bMSH|^~\\&|\rMSA|CA|1\r\x1c\r")
			}
			conn.Close()
		}
	}()
	to, a := fax.FilingDestination{Address: listener.Addr().String(), TLS: new(true), CA: certificateOf(server)}, unmarked
	_, err = sendHL7(t.Context(), a, to, fax.FiledPaper{ID: "1"})
	if !strings.Contains(fmt.Sprint(err), "demands a client certificate") || errors.As(err, &uncertain{}) {
		t.Errorf("without a certificate: %v; want the cause, and no doubt", err)
	}
	hook := ledger.FilingDestination{FilingDestination: fax.FilingDestination{Address: "https://" + to.Address, CA: to.CA}}
	_, err = postPaper(t.Context(), a, hook, fax.FiledPaper{})
	if !errors.Is(err, errClientRejected) || errors.As(err, &uncertain{}) {
		t.Errorf("a webhook without a certificate: %v; want the cause, and no doubt", err)
	}
	a.clientCertificates = server.TLS.Certificates
	if ack, err := sendHL7(t.Context(), a, to, fax.FiledPaper{ID: "1"}); ack.Code != "CA" || err != nil {
		t.Errorf("with a certificate: %+v, %v", ack, err)
	}
}

func TestUnconfirmedAttemptsGrowApart(t *testing.T) {
	k, now := Filings(nil, "", nil, Kind{}), time.Now()
	c := choice{Delivery: ledger.Delivery{Event: fax.Delivery{Event: fax.Event{At: fax.At(now)}}}}
	var state retryState
	var pauses []time.Duration
	for _, fault := range "uuduuuu" {
		err := errors.New("down")
		if fault == 'u' {
			err = unconfirmed{err}
		}
		_, state = k.failed(c, state, err, now)
		pauses = append(pauses, state.next.Sub(now))
	}
	if got, want := fmt.Sprint(pauses), "[30s 2m0s 30s 10m0s 30m0s 1h0m0s 1h0m0s]"; got != want {
		t.Errorf("the pauses are %s, want %s", got, want)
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
		got := fmt.Sprint(verdict(err), ": ", err)
		if got != c.want {
			t.Errorf("%d gives %q, want %q", c.status, got, c.want)
		}
	}
}

func TestLogOmitsTheReceiversWords(t *testing.T) {
	var log strings.Builder
	r := &Runner{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil)), Cluster: noQuorum{}, Dir: t.TempDir()}}
	for _, held := range []bool{false, true} {
		k := Kind{Backoff: []time.Duration{time.Second}, Deliver: func(_ context.Context, a Attempt) (string, error) {
			return "", cmp.Or(a.Begin(), error(paperRefusal{"HL7 AE", "No patient Müller", held}))
		}}
		r.attemptSeries(t.Context(), k, []choice{{Delivery: ledger.Delivery{Kind: fax.KindFiling}}}, receiver{})
	}
	if strings.Count(log.String(), "HL7 AE") != 2 || strings.Contains(log.String(), "Müller") {
		t.Errorf("the log has:\n%s", &log)
	}
}

type noQuorum struct{ Cluster }

func (noQuorum) Propose(context.Context, ledger.Command) (ledger.Result, error) {
	return ledger.Result{}, errors.New("no quorum")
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
				TLS:     new(strings.HasSuffix(receiver, "TLS")),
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
			to.TLS, to.CA = new(true), ""
			if strings.HasSuffix(receiver, "TLS") {
				_, err := sendHL7(t.Context(), unmarked, to, fax.FiledPaper{})
				if !errors.As(err, &x509.UnknownAuthorityError{}) {
					t.Errorf("an unknown certificate gives %v, want a refusal to connect", err)
				}
			}
		})
	}
}
