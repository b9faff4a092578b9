//go:build linux

package scenario

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// refusedSamples are the samples that faxmesh refuses, as expect.tsv allows, with a part of the reason.
var refusedSamples = map[string]string{"09a-partial.eml": "split", "09b-partial.eml": "split", "15-archive.eml": "annex.zip"}

// TestMailSamples submits the sample mails that lie beside the conformance material, by SMTP and by
// IMAP, and compares the numbers and pages of their faxes with expect.tsv.
func TestMailSamples(t *testing.T) {
	ground.Peer(t)
	ground.Long(t, "the mail tests of package node")
	t.Parallel()
	dir := ground.Conformance(t, "../cases/mail/samples")
	table, err := os.ReadFile(filepath.Join(dir, "expect.tsv"))
	_, noOCR := exec.LookPath("tesseract")
	if err := errors.Join(err, noOCR); err != nil {
		t.Fatal(err)
	}
	for _, protocol := range []string{"smtp", "imap"} {
		t.Run(protocol, func(t *testing.T) {
			l := newLab(t)
			p := startPeers(t, l, "")
			l.env = append(l.env, "NCFX_TELEPHONE_COUNTRY=DK")
			admin := l.initCluster(t, "north").login(t, "admin", adminPassword) // without a line, so the faxes wait
			if err := errors.Join(admin.AddAccount(t.Context(), "ida", clerkPassword, fax.Individual),
				admin.PutMailAccount(t.Context(), fax.MailAccount{Account: "ida", Address: "ida.holm@example.com"}),
				admin.PutMailAccount(t.Context(), fax.MailAccount{Account: "admin", Address: "admin@example.com", NoCover: true,
					Senders: []string{"copier-ward4@example.com", "batch@example.com", "orders@example.com"}})); err != nil {
				t.Fatal(err)
			}
			seen := map[string]bool{}
			for row := range strings.Lines(string(table)) {
				columns := strings.Split(row, "\t")
				if !strings.HasSuffix(columns[0], ".eml") || strings.HasPrefix(row, "#") {
					continue
				}
				name, from, to, numbers, pages := columns[0], strings.Trim(columns[1], "<>"), splitAddresses(columns[2]), columns[3], columns[4]
				raw, refusal := string(must(os.ReadFile(filepath.Join(dir, name)))(t)), refusedSamples[name]
				if protocol == "imap" {
					p.deliverToMailbox(t, to, raw)
				} else if err := p.sendMail(from, to, raw); (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
					t.Errorf("%s: the reply is %v, want %q", name, err, refusal)
				}
				var got []string
				for _, j := range must(admin.Jobs(t.Context(), fax.JobFilter{All: true}))(t) {
					if seen[j.ID] {
						continue
					}
					seen[j.ID] = true
					got = append(got, strings.TrimSuffix(j.To+" sub-address "+j.Subaddress, " sub-address "))
					if words := pageWords(t, admin, j.ID); words != pages {
						t.Errorf("%s: the pages are %q, want %q", name, words, pages)
					}
				}
				if refusal != "" {
					numbers = "-"
				}
				if slices.Sort(got); cmp.Or(strings.Join(got, " "), "-") != numbers {
					t.Errorf("%s: faxes to %q, want %s", name, got, numbers)
				}
			}
			if len(seen) == 0 {
				t.Error("no sample made a fax")
			}
		})
	}
}

// splitAddresses splits a list at the spaces that are not quoted.
func splitAddresses(list string) []string {
	return regexp.MustCompile(`(?:"[^"]*"|\S)+`).FindAllString(list, -1)
}

func (p *gatewayPeers) sendMail(from string, to []string, raw string) error {
	c, err := smtp.Dial(p.lab.ip + ":2525")
	if err != nil {
		return err
	}
	defer c.Close()
	return c.SendMail(from, to, strings.NewReader(raw))
}

// deliverToMailbox stores a mail with its envelope recipients, and waits until it is processed.
func (p *gatewayPeers) deliverToMailbox(t *testing.T, to []string, raw string) {
	for _, address := range to {
		raw = "X-Original-To: " + address + "\r\n" + raw
	}
	must(p.mailbox.Append("INBOX", strings.NewReader(raw), &imap.AppendOptions{}))(t)
	waitUntil(t, "the mailbox is empty", readyTimeout, func() bool {
		return *must(p.mailbox.Status("INBOX", &imap.StatusOptions{NumMessages: true}))(t).NumMessages == 0
	})
}

// pageWords names the pages of a fax as expect.tsv does: by their large word, or as "cover".
// Any other page is given with its text.
func pageWords(t *testing.T, c *clientlib.Client, id string) string {
	var document bytes.Buffer
	must(c.Fetch(t.Context(), id, &document))(t)
	ocr := exec.CommandContext(t.Context(), "tesseract", "stdin", "stdout", "--psm", "6")
	ocr.Env, ocr.Stdin = append(os.Environ(), "OMP_THREAD_LIMIT=1"), &document
	var words []string
	for page := range strings.SplitSeq(strings.TrimSuffix(string(must(ocr.Output())(t)), "\f"), "\f") {
		switch page = strings.TrimSpace(page); {
		case strings.Contains(page, "Pages") && !strings.Contains(page, "cid:"):
			page = "cover"
		case strings.ContainsAny(page, " \n"):
			page = fmt.Sprintf("[%s]", page)
		case strings.HasSuffix(page, "RCH"): // tesseract misreads the first letters at standard resolution
			page = "BIRCH"
		}
		words = append(words, page)
	}
	return strings.Join(words, " ")
}
