package mailin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	netmail "net/mail"
	"strings"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

// Folders into which processed mails are moved.
const (
	acceptedFolder = "Faxed"
	refusedFolder  = "NotFaxed"
)

// pollTimeout limits one connection. The next poll continues with the remaining mails.
const pollTimeout = 15 * time.Minute

// retryDelay spaces the attempts for a mail that exceeds a limit or takes too long.
const retryDelay = 5 * time.Minute

// scanTimeout is how long a mail may wait for a virus scanner without an alarm.
const scanTimeout = time.Hour

// Mailbox is an IMAP mailbox whose inbox holds mails to be faxed. It is not safe for concurrent polls.
type Mailbox struct {
	Server   mailconn.Server
	Verifier Verifier

	left map[mailID]leftover // the mails that the last poll left in the inbox

	junk        error // the result of checkJunk at junkChecked
	junkChecked time.Time
}

type mailID struct {
	validity uint32
	uid      imap.UID
}

// leftover is the state of a mail that stays in the inbox. It spares the mail another download, and
// its sender another refusal.
type leftover struct {
	folder  string    // set once the mail has been processed
	retryAt time.Time // for processing it
	err     error
}

// open logs in and selects the inbox. The connection ends with ctx.
func (m *Mailbox) open(ctx context.Context) (c *imapclient.Client, inbox *imap.SelectData, err error) {
	conn, err := m.Server.Connect(ctx)
	if err != nil {
		return nil, nil, err
	}
	if m.Server.Security != mailconn.StartTLS {
		c = imapclient.New(conn, nil)
	} else if c, err = imapclient.NewStartTLS(conn, &imapclient.Options{TLSConfig: m.Server.TLSConfig()}); err != nil {
		return nil, nil, fmt.Errorf("cannot start TLS: %w", err)
	}
	err = m.Server.Login(func() (refused bool, err error) {
		if m.Server.Tokens == nil {
			err = c.Login(m.Server.User, m.Server.Password).Wait()
		} else if mechanism, failed := m.Server.SASL(nil); failed != nil {
			err = failed
		} else {
			err = c.Authenticate(mechanism)
		}
		reply, replied := errors.AsType[*imap.Error](err)
		return replied && reply.Code != imap.ResponseCodeUnavailable, err
	})
	if err != nil {
		return nil, nil, err
	}
	if inbox, err = c.Select("INBOX", nil).Wait(); err != nil {
		return nil, nil, fmt.Errorf("cannot open the inbox: %w", err)
	}
	return c, inbox, nil
}

// Count logs in and returns the number of mails in the inbox. It changes nothing.
func (m *Mailbox) Count(ctx context.Context) (int, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	_, inbox, err := m.open(ctx)
	if err != nil {
		return 0, err
	}
	return int(inbox.NumMessages), nil
}

// Poll submits or refuses the mails in the inbox of m and moves them to other folders. A mail that
// cannot be processed now stays in the inbox and does not delay the others; its error is returned.
func (g *Gateway) Poll(ctx context.Context, m *Mailbox) error {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	c, inbox, err := m.open(ctx)
	if err != nil {
		return err
	}
	found, err := c.UIDSearch(&imap.SearchCriteria{NotFlag: []imap.Flag{imap.FlagDeleted}}, nil).Wait()
	if err != nil {
		return fmt.Errorf("cannot list the inbox: %w", err)
	}
	prefix, err := folderPrefix(c)
	if err != nil {
		return fmt.Errorf("cannot ask for the namespace of folders: %w", err)
	}
	var delayed error
	left := map[mailID]leftover{}
	for _, uid := range found.AllUIDs() {
		id := mailID{inbox.UIDValidity, uid}
		state := m.left[id]
		if state.folder == "" && !time.Now().Before(state.retryAt) && ctx.Err() == nil {
			state = g.take(ctx, c, m.Verifier, uid)
		}
		if state.folder != "" {
			if state.err = move(c, uid, prefix+state.folder); state.err != nil {
				state.err = fmt.Errorf("cannot move a mail to the folder %s: %w", prefix+state.folder, state.err)
			}
		}
		if state.err != nil {
			left[id], delayed = state, cmp.Or(delayed, state.err)
		}
	}
	m.left, delayed = left, cmp.Or(delayed, g.checkJunk(c, m))
	_ = c.Logout().Wait() // all work is done
	return delayed
}

// folderPrefix returns the prefix of the user's folders, such as "INBOX." (RFC 2342).
func folderPrefix(c *imapclient.Client) (string, error) {
	if !c.Caps().Has(imap.CapNamespace) {
		return "", nil
	}
	spaces, err := c.Namespace().Wait()
	if err != nil || len(spaces.Personal) == 0 {
		return "", err
	}
	return spaces.Personal[0].Prefix, nil
}

// take fetches and processes a mail. The result is zero if another client has moved the mail.
func (g *Gateway) take(ctx context.Context, c *imapclient.Client, v Verifier, uid imap.UID) (state leftover) {
	raw, complete, err := g.fetch(c, uid)
	if err != nil {
		return leftover{err: fmt.Errorf("cannot fetch a mail: %w", err)}
	} else if raw == nil {
		return leftover{}
	}
	ctx, cancel := context.WithTimeout(ctx, acceptTimeout)
	defer cancel()
	folder, err := g.process(ctx, v, raw, complete)
	if err == nil {
		return leftover{folder: folder}
	}
	if fax.KindOf(err) == fax.Busy || ctx.Err() != nil {
		state.retryAt = time.Now().Add(retryDelay)
	}
	state.err = fmt.Errorf("cannot process a mail; it stays in the inbox for a retry: %w", err)
	return state
}

// fetch returns at most g.MaxSize+1 bytes of a mail, or nil if the mail is gone.
func (g *Gateway) fetch(c *imapclient.Client, uid imap.UID) (raw []byte, complete bool, err error) {
	section := &imap.FetchItemBodySection{Peek: true, Partial: &imap.SectionPartial{Size: g.MaxSize + 1}}
	mails, err := c.Fetch(imap.UIDSetNum(uid), &imap.FetchOptions{UID: true, BodySection: []*imap.FetchItemBodySection{section}}).Collect()
	for _, m := range mails {
		if m.UID == uid && len(m.BodySection) == 1 {
			raw = m.BodySection[0].Bytes
		}
	}
	return raw, int64(len(raw)) <= g.MaxSize, err
}

// move moves a mail, and creates the folder first. Without the MOVE extension the library deletes
// the mail even if the copy fails, so the folder must be known to exist.
func move(c *imapclient.Client, uid imap.UID, folder string) error {
	if missing := c.Create(folder, nil).Wait(); missing != nil {
		if _, err := c.Status(folder, &imap.StatusOptions{NumMessages: true}).Wait(); err != nil {
			return errors.Join(missing, err)
		}
	}
	_, err := c.Move(imap.UIDSetNum(uid), folder).Wait()
	return err
}

// process submits the mail raw as a fax or rejects it, and returns the IMAP folder to move it to.
// complete is false if raw was cut off at the size limit. Without a folder, the caller should retry.
func (g *Gateway) process(ctx context.Context, v Verifier, raw []byte, complete bool) (folder string, err error) {
	h := mail.ReadHeader(raw)
	log := g.Log.With("from", oneLine(h.Get("from"), fax.MaxTitle), "mail", oneLine(h.Get("message-id"), fax.MaxTitle))
	if isAutomaticReply(h) {
		return refusedFolder, g.takeReply(ctx, h, raw)
	}
	var from Sender
	n := 0
	address, err := v.sender(h)
	verified := err == nil
	if verified {
		from, err = g.Desk.Sender(ctx, address)
	}
	if v == ByMailbox {
		from.doubt = checkDMARC(h)
	}
	if err == nil && !complete {
		err = g.errTooLarge()
	}
	if err == nil {
		to, unaddressed := g.inHeader(h)
		n, err = g.accept(ctx, from, to, unaddressed, raw)
	}
	switch {
	case err == nil:
		log.Info("accepted a mail", "account", from.Settings.Account, "faxes", n)
		return acceptedFolder, nil
	case errors.Is(err, errScanning):
		if sent, err := netmail.ParseDate(h.Get("date")); err == nil && time.Since(sent) < scanTimeout {
			return "", nil
		}
		return "", fax.Errorf(fax.Busy, "%v", errScanning)
	case isTemporary(err):
		return "", err
	}
	log.Warn("refused a mail", "why", err)
	// Mail from strangers concerns nobody, but a colleague expects a fax.
	colleague := verified && strings.EqualFold(domainOf(address), domainOf(g.Mailbox))
	if from.Account == nil && (colleague || g.Desk.Knows(address)) {
		g.noteUntold(fmt.Sprintf("a mail from %.80q is in the folder %s: %v", address, refusedFolder, err))
	}
	return refusedFolder, g.reportRefusal(ctx, from, h, err)
}

func domainOf(address string) string {
	return address[strings.LastIndex(address, "@")+1:]
}
