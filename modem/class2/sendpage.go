package class2

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/at"
	"github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Limits on pages.
const (
	maxRepeats  = 3                       // attempts of a rejected page
	maxStarts   = 3                       // attempts of +FDT while the modem responds OK
	lateVerdict = 1500 * time.Millisecond // wall: some modems report the page status after OK
)

// minimalCaps is assumed for the remote station if the modem does not report its
// capabilities.
var minimalCaps = vector{br: 3}

// sendDocument sends pages startPage to endPage-1 of s. pollAfter keeps the call open for
// polling. noResend ends the call at a rejected page, unless the c.rejected callback is set.
func (c *call) sendDocument(ctx context.Context, s *document.Sheets, startPage, endPage int, pollAfter, noResend bool) error {
	offers := c.remoteCaps
	if !c.haveCaps {
		offers = minimalCaps
	}
	format, _, err := s.Look(startPage)
	if err != nil {
		return &status.Error{Code: status.BadDocument, Cause: err}
	}
	wants := common(c.caps, offers, format)
	ordered := vector{vr: -1}
	for i, repeats := startPage, 0; i < endPage; {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if wants != ordered {
			if err := c.requestSession(ctx, wants); err != nil {
				return err
			}
			ordered = wants
		}
		follows, next, separate := lastPage, wants, false
		if i+1 == endPage {
			endPage = s.Grow()
		}
		if i+1 < endPage {
			if format, separate, err = s.Look(i + 1); err != nil {
				return &status.Error{Code: status.BadDocument, Cause: err}
			}
			follows, next = morePages, common(c.caps, offers, format)
			next[br] = wants[br]
			if c.early { // the session cannot change, so the page is converted
				next = wants
			}
			if separate || next != wants { // a format change requires EOM
				follows = moreDocs
			}
		} else if pollAfter {
			follows = moreDocs
		}
		if err := c.sendPage(ctx, s, i, wants, follows); err != nil {
			return err
		}
		if c.pageStatus == bad || c.pageStatus == badInterrupt {
			repeats++
			skip, err := c.reject(i, repeats >= maxRepeats || noResend)
			if err != nil {
				return err
			}
			wants[br] = max(min(wants[br], c.agreed[br], topV17+1)-1, 0) // retry at a lower rate
			if repeats > 1 && wants[ec] == 0 {                           // some modems list MR but corrupt it
				c.caps[df], wants[df] = mh, mh
			}
			wants[df] = min(wants[df], c.caps[df])
			if skip {
				next[br], next[df] = wants[br], wants[df]
				i, repeats, wants = i+1, 0, next
			}
			continue
		}
		if err := s.Confirm(i); err != nil {
			return &status.Error{Code: status.NotRecorded, Cause: err}
		}
		c.recordConfirmed(separate)
		if follows == moreDocs {
			ordered = vector{vr: -1} // some modems forget the session between documents
		}
		if c.hangupCode != "" && i+1 < endPage {
			c.seen.Parted = c.newDocument
			return c.hungUp()
		}
		i, repeats, wants = i+1, 0, next
	}
	return nil
}

func (c *call) requestSession(ctx context.Context, wants vector) error {
	if c.early {
		if !c.haveSession && c.pages+c.seen.Rejected == 0 {
			c.agreed = wants // as set by earlySession
		}
		return nil
	}
	cmd := "AT" + c.d.session + c.d.write(wants)
	code, err := c.command(context.WithoutCancel(ctx), cmd, replyTime)
	switch {
	case err != nil:
		return err
	case c.hangupCode != "" || code == at.NoCarrier:
		// Later in a call the command has already worked once, so the cause lies elsewhere.
		if c.pages+c.seen.Rejected > 0 {
			return c.hungUp()
		}
		c.early = true
		c.cfg.Log.Warn("modem hung up on receiving session parameters (+FDIS) during a call; "+
			"these parameters will now be sent only before dialling. Set EARLYFDIS=1 to keep this after a restart",
			"command", cmd)
		return &status.Error{Code: status.ModemHungUp, Cause: fmt.Errorf("class2: the modem hung up after command %s with hang-up code %q", cmd, c.hangupCode)}
	case code == at.OK || !c.haveSession:
		c.agreed = wants // a later report from the modem overrides this
	}
	return nil
}

// reject handles the remote station's rejection of page i and reports whether to skip the page
// instead of resending it. The c.rejected callback decides. Without a callback, the page is
// resent unless lastAttempt is true, in which case reject returns an error that ends the call.
func (c *call) reject(i int, lastAttempt bool) (skip bool, err error) {
	c.seen.Rejected++
	if c.rejected != nil {
		if skip, err = c.rejected(i); err != nil {
			return false, &status.Error{Code: status.NotRecorded, Cause: err}
		}
		c.skipped, lastAttempt = c.skipped || skip, false
	}
	if lastAttempt || c.hangupCode != "" {
		return false, &status.Error{Code: status.PageRejected, Cause: fmt.Errorf("class2: the remote station rejected page %d", i+1)}
	}
	return skip, nil
}

func (c *call) sendPage(ctx context.Context, s *document.Sheets, i int, wants vector, follows int) error {
	lasting := context.WithoutCancel(ctx) // once begun, the post-page exchange must complete
	c.setStage(modem.Stage{Name: "training", Page: i})
	code := at.OK
	for tries := 0; code == at.OK && c.hangupCode == "" && tries < maxStarts; tries++ {
		var err error
		if code, err = c.command(ctx, "AT+FDT", trainTime); err != nil {
			return err
		}
	}
	if code != at.Connect {
		if c.seen.Parted = c.newDocument; c.pages == 0 || c.endStatus() == status.TrainingFailed {
			c.recordUntrained(wants)
		}
		return c.hungUp()
	}
	if c.agreed[df] >= mmr && c.agreed[ec] == 0 {
		// T.30 allows MMR only with ECM, so the receiver expects the basic coding.
		c.cfg.Log.Warn("the modem negotiated MMR compression without the error correction (ECM) that MMR needs; MMR is now switched off. Set NOMMR=1 to keep this after a restart")
		c.agreed[df], c.noMMR = mh, true
		c.caps[df], c.own[df] = min(c.caps[df], mr), min(c.own[df], mr)
	}
	c.recordTrained()
	c.pageStatus, c.pageOver = 0, false // discard a late report on the previous page
	session := c.agreed.session()
	c.setStage(modem.Stage{Name: "page", Page: i, Detail: c.detail()})
	remote := c.remoteCaps
	if !c.haveCaps {
		remote = c.agreed
	}
	b, err := s.Fitted(i, remote.capabilities(), session)
	if err != nil {
		return &status.Error{Code: status.BadDocument, Cause: err}
	}
	defer c.obeyXOFF(false) // a port error here recurs at the next command
	// Only some modems add RTC themselves; a second RTC is harmless.
	data := document.Encode(b, session, true)
	if err := c.writePage(ctx, data); err != nil {
		return err
	}
	if code, err = c.endPage(lasting, func() error { return s.Ask(i) }, follows, c.backlog(len(data))); err != nil {
		if known := (*status.Error)(nil); errors.As(err, &known) {
			return err
		}
		return c.fault("read post-page response", err)
	}
	if c.pageStatus == 0 && !c.d.inBand && (code == at.OK || code == at.Error) {
		if err := c.awaitLateStatus(lasting); err != nil {
			return err
		}
	}
	if c.pageStatus == 0 {
		c.pageStatus = c.verdict(code, follows)
	}
	if c.pageStatus == 0 {
		c.unsettled = c.unsettled && !c.inPage
		return c.hungUp()
	}
	c.unsettled = false
	return nil
}

// endPage finishes a page by sending the end of its data and the post-page command ("more pages"
// or "end of document"). It calls beforeCommand just before that command, which may cause the
// page to count as delivered. bufferTime is how long the modem may need to empty its buffer.
func (c *call) endPage(ctx context.Context, beforeCommand func() error, postPage int, bufferTime time.Duration) (at.Code, error) {
	ask := func() error {
		if err := beforeCommand(); err != nil {
			return &status.Error{Code: status.NotRecorded, Cause: err}
		}
		c.unsettled = true
		return nil
	}
	end := byte(at.ETX)
	if c.d.inBand {
		if err := ask(); err != nil {
			return at.Info, err
		}
		end = map[int]byte{morePages: ',', moreDocs: ';', lastPage: '.'}[postPage]
	}
	if err := c.conn.Write(ctx, []byte{at.DLE, end}, c.wall(bufferTime+drainTime)+replyTime); err != nil {
		return at.Info, err
	}
	c.abortSeq, c.pageOver = nil, true
	if c.d.inBand {
		code, _, err := c.result(ctx, bufferTime+drainTime+responseTime)
		return code, err
	}
	code, _, err := c.result(ctx, bufferTime+drainTime)
	if err != nil || code != at.OK || c.hangupCode != "" {
		return at.Info, err // no page status
	}
	if err := c.obeyXOFF(false); err != nil {
		return at.Info, err
	}
	if err := ask(); err != nil {
		return at.Info, err
	}
	return c.command(ctx, fmt.Sprintf("AT%s%d", c.d.page, postPage), bufferTime+responseTime)
}

func (c *call) awaitLateStatus(ctx context.Context) error {
	limit := time.Now().Add(lateVerdict)
	for c.pageStatus == 0 {
		text, err := c.conn.Line(ctx, time.Until(limit))
		if errors.Is(err, at.ErrTimeout) {
			return nil
		}
		if err != nil {
			return c.fault("read post-page response", err)
		}
		c.parse(text)
	}
	return nil
}

// verdict infers the page status (good, bad, or 0 for unknown) from the post-page command's
// result code, if the modem reported no status. After a hang-up the status is unknown unless
// the call ended normally on the last page, because some modems also hang up normally after a
// rejection.
func (c *call) verdict(code at.Code, postPage int) int {
	switch {
	case c.hangupCode != "" && (postPage != lastPage || c.endStatus() != status.OK):
		return 0
	case code == at.OK:
		return good
	case code == at.Error:
		return bad
	}
	return 0
}
