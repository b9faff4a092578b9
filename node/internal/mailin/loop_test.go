package mailin

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/internal/mailout"
)

// If From is the mailbox, every reply to a notification comes back to the gateway. Each refusal here
// causes another reply.
func TestRepliesToTheMailboxEnd(t *testing.T) {
	own := func(refusal bool) string {
		m := mailout.Message{From: addresses.Mailbox, To: addresses.Mailbox, Subject: "33123456: x", Text: "Hello", Refusal: refusal}
		return strings.Replace(string(m.Bytes()), "Fax <"+addresses.Mailbox, "Fax <"+ida, 1) // as redirected by ida
	}
	reply := func(fields string) string {
		return "From: " + ida + "\r\nTo: Fax <" + addresses.Mailbox + ">\r\n" + fields + "\r\n\r\nI am away.\r\n"
	}
	for name, c := range map[string]struct {
		raw      string
		refusals int
	}{
		"marked":           {reply("Subject: 33123456: away\r\nAuto-Submitted: auto-replied"), 0},
		"bulk":             {reply("Subject: 33123456: away\r\nPrecedence: bulk\r\nIn-Reply-To: <" + deliveryID + "@example.com>"), 0},
		"unmarked":         {reply("Subject: Re: Your mail was NOT faxed"), maxAnswers},
		"own refusal":      {own(true), 0},
		"own notification": {own(false), maxAnswers},
	} {
		g, d := newTestGateway()
		g.From = g.Mailbox
		refusals := 0
		for ; refusals <= 2*maxAnswers; refusals++ {
			folder, err := g.process(t.Context(), ByMailbox, fmt.Appendf(nil, "Message-ID: <%d@example.com>\r\n%s", refusals, c.raw), true)
			if err != nil || folder != refusedFolder {
				t.Fatalf("%s: folder %q, %v", name, folder, err)
			}
			if !strings.HasSuffix(d.drain(), "refusal") {
				break
			}
		}
		if refusals != c.refusals || len(d.jobs) > 0 || (g.Untold() != "") != (c.refusals > 0) {
			t.Errorf("%s: %d refusals, %d faxes, alarm %q", name, refusals, len(d.jobs), g.Untold())
		}
	}
}
