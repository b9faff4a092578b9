package mailin

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// maxJunk is the number of latest mails that are examined in a junk folder.
const maxJunk = 200

// checkJunk returns an error if a spam filter has kept a mail from a verified sender with an account
// out of the inbox. Such a mail is not faxed, because the filter may be right. The result is cached for
// retryDelay.
func (g *Gateway) checkJunk(c *imapclient.Client, m *Mailbox) error {
	if time.Since(m.junkChecked) < retryDelay {
		return m.junk
	}
	m.junkChecked, m.junk = time.Now(), nil
	folders, err := c.List("", "*", nil).Collect()
	for _, f := range folders {
		if err == nil && m.junk == nil && isJunk(f) {
			m.junk, err = g.findInJunk(c, m.Verifier, f.Mailbox)
		}
	}
	if err != nil {
		g.Log.Warn("cannot read the mailbox's junk folder", "err", err)
	}
	return m.junk
}

// isJunk recognizes a junk folder by its attribute (RFC 6154), or by its usual names.
func isJunk(f *imap.ListData) bool {
	name := path.Base(strings.ReplaceAll(strings.ToLower(f.Mailbox), string(f.Delim), "/"))
	return slices.Contains(f.Attrs, imap.MailboxAttrJunk) || name == "spam" || strings.HasPrefix(name, "junk")
}

func (g *Gateway) findInJunk(c *imapclient.Client, v Verifier, folder string) (found, err error) {
	status, err := c.Select(folder, &imap.SelectOptions{ReadOnly: true}).Wait()
	if err != nil || status.NumMessages == 0 {
		return nil, err
	}
	latest := imap.SeqSet{{Start: max(status.NumMessages, maxJunk) - maxJunk + 1, Stop: status.NumMessages}}
	header := &imap.FetchItemBodySection{Specifier: imap.PartSpecifierHeader, Peek: true}
	mails, err := c.Fetch(latest, &imap.FetchOptions{Flags: true, BodySection: []*imap.FetchItemBodySection{header}}).Collect()
	for _, m := range mails {
		h := mail.ReadHeader(m.FindBodySection(header))
		if address, unverified := v.sender(h); unverified == nil && g.Desk.Knows(address) && !isAutomaticReply(h) && !slices.Contains(m.Flags, imap.FlagDeleted) {
			return refuse("a mail from %.80q is in the folder %s and is not faxed; move it to the inbox or delete it, and exempt your staff from the spam filter", address, folder), nil
		}
	}
	return nil, err
}
