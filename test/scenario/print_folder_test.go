//go:build linux

package scenario

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestKilledPrinterAndFolder sends SIGKILL to a node at one step between the acceptance of a print
// job or a file and its submission. After the restart, there must be exactly one fax. A step that
// the test learns from the log or the folder may be over before the signal arrives.
func TestKilledPrinterAndFolder(t *testing.T) {
	t.Parallel()
	const stored, submitted = "document stored", "msg=submitted" // in the node's log
	for _, step := range ground.Size([]string{"print stored", "folder taken"}, []string{"print receiving", "print stored", "print submitted",
		"print unconfirmed", "folder taken", "folder stored", "folder submitted", "folder ended"}) {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.openPrinterAndFolder(t, "admin")
			north := l.initCluster(t, "north") // without lines, so that the fax stays queued
			admin := north.login(t, "admin", adminPassword)
			jobs := func() []fax.Job { return must(admin.Jobs(t.Context(), fax.JobFilter{}))(t) }
			cancel := func() {
				waitUntil(t, "the fax is queued", readyTimeout, func() bool { return len(jobs()) > 0 })
				if j := jobs()[0]; !j.State.Ended() {
					must(admin.Direct(t.Context(), j.ID, fax.Cancelled))(t)
				}
			}
			letter := submission{key: "letter", text: "Ada", to: []string{"0301"}}
			send := func(document io.Reader) error { return l.printJob("admin", adminPassword, letter, document) }

			kind, at, _ := strings.Cut(step, " ")
			rest, sender := io.Pipe()
			answered := make(chan error, 1)
			if kind == "folder" {
				l.dropInFolder(t, letter)
			} else {
				go func() { answered <- send(io.MultiReader(strings.NewReader(letter.text), rest)) }()
			}
			if at == "receiving" {
				must(io.WriteString(sender, " and"))(t)
			} else {
				sender.Close()
			}
			switch at {
			case "stored":
				north.proc.output.await(t, 0, stored, readyTimeout)
			case "submitted":
				north.proc.output.await(t, 0, submitted, readyTimeout)
			case "unconfirmed": // as if the response had been lost
				if err := <-answered; err != nil {
					t.Fatal(err)
				}
			case "taken":
				waitUntil(t, "the file is taken", readyTimeout, func() bool { return len(l.inFolder("pending/*")) > 0 })
			case "ended":
				cancel()
			}
			north.proc.kill()
			sender.Close()
			north.run(t)
			admin = north.login(t, "admin", adminPassword)

			if kind == "print" { // the spooler repeats the job
				if err := send(strings.NewReader(letter.text)); err != nil {
					t.Fatal(err)
				}
			} else {
				cancel()
				waitUntil(t, "the files are filed with the result", readyTimeout, func() bool { return len(l.inFolder("failed/*/*")) == 3 })
				if left := append(l.inFolder("pending/*"), l.inFolder("*.*")...); len(left) > 0 {
					t.Errorf("left in the folder: %q", left)
				}
			}
			if all := jobs(); len(all) != 1 || summary(all[0]) != "0301 pages=1" {
				t.Errorf("faxes: %+v", all)
			}
		})
	}
}

// openPrinterAndFolder gives the lab's nodes a fax printer, and a folder that sends as account.
func (l *lab) openPrinterAndFolder(t *testing.T, account string) {
	if err := os.Mkdir(l.path("in"), 0o700); err != nil {
		t.Fatal(err)
	}
	l.env = append(l.env, "NCFX_IPP_ADDRESS="+l.ip, "NCFX_IPP_PORT=8631",
		"NCFX_FOLDER1_IN="+l.path("in"), "NCFX_FOLDER1_ACCOUNT="+account, "NCFX_FOLDER1_SETTLE=2")
}

func (l *lab) inFolder(pattern string) []string {
	names, _ := filepath.Glob(l.path("in/" + pattern)) // the patterns are valid
	return names
}

func (l *lab) dropInFolder(t *testing.T, s submission) {
	l.file(t, "in/"+s.key+".json", must(json.Marshal(map[string]any{"to": s.to, "allow_incomplete": s.consent}))(t))
	l.file(t, "in/"+s.key+".txt", []byte(s.text))
}

// printJob sends a Print-Job request to the printer that sends directly.
func (l *lab) printJob(account, password string, s submission, document io.Reader) error {
	address := l.ip + ":8631/ipp/faxout"
	m := goipp.NewRequest(goipp.DefaultVersion, goipp.OpPrintJob, 1)
	m.Operation = goipp.Attributes{
		goipp.MakeAttribute("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttribute("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttribute("printer-uri", goipp.TagURI, goipp.String("ipps://"+address)),
		goipp.MakeAttribute("job-name", goipp.TagName, goipp.String(s.key)),
	}
	destinations := goipp.Attribute{Name: "destination-uris"}
	for _, to := range s.to {
		destinations.Values.Add(goipp.TagBeginCollection, goipp.Collection{goipp.MakeAttribute("destination-uri", goipp.TagURI, goipp.String("tel:"+url.PathEscape(to)))})
	}
	m.Job.Add(destinations)
	attributes, err := m.EncodeBytes()
	if err != nil {
		return err
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true} // the certificate is self-signed
	client := &http.Client{Transport: transport, Timeout: commandTimeout}
	response, err := client.Post("https://"+url.UserPassword(account, password).String()+"@"+address, goipp.ContentType, io.MultiReader(bytes.NewReader(attributes), document))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var answer goipp.Message
	if err := answer.Decode(response.Body); err != nil || goipp.Status(answer.Code) != goipp.StatusOk {
		return errors.Join(err, fmt.Errorf("%s: %v", response.Status, answer.Operation))
	}
	return nil
}

// folder submits through the watched folder. c belongs to the folder's account.
func (l *lab) folder(c *clientlib.Client) frontEnd {
	return func(t *testing.T, s submission) string {
		count := func() int { return len(must(c.Jobs(t.Context(), fax.JobFilter{}))(t)) }
		before := count()
		l.dropInFolder(t, s)
		var results []string
		waitUntil(t, "the document is submitted or refused", readyTimeout, func() bool {
			results = l.inFolder("failed/*_" + s.key + ".txt/faxmesh-result.json")
			return len(results) > 0 || count() > before
		})
		if len(results) > 0 {
			return string(must(os.ReadFile(results[0]))(t))
		}
		return ""
	}
}

// printer submits through the fax printer. The refusal is the note on the job's draft.
func (l *lab) printer(t *testing.T, base, account string) frontEnd {
	browser := &http.Client{Jar: must(cookiejar.New(nil))(t), Transport: &http.Transport{}, Timeout: commandTimeout}
	signIn := url.Values{"name": {account}, "password": {clerkPassword}}.Encode()
	roundTrip(t, browser, "POST", base+"/sign-in", strings.NewReader(signIn), "Content-Type", "application/x-www-form-urlencoded")
	return func(t *testing.T, s submission) string {
		if err := l.printJob(account, clerkPassword, s, strings.NewReader(s.text)); err != nil {
			t.Fatal(err)
		}
		page, _ := roundTrip(t, browser, "GET", base+"/drafts", nil)
		return regexp.MustCompile(`(?s)` + s.key + `.*?</li>`).FindString(page)
	}
}
