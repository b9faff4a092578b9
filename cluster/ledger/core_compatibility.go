package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Newest is the highest command number that this release supports.
const Newest = max(len(commandTable)-1, Revision10)

// Floor is the level of the previous release, the only one beside which this release works. Callers
// may assume that every running member supports it, because members.MayCommit refuses their commands otherwise.
const Floor = Revision9

// StoppedFloor is the level of the release before the previous one. A member that was stopped at that level lets
// the others work, so that a cluster which skips a release need not start all its nodes at once. Until that
// member is upgraded, the leader refuses the commands that it lacks.
const StoppedFloor = Revision8

// Release levels. A node reports the highest level that it supports in fax.Node.Knows. A command
// has its number as its level. A field that is added to a command, or a changed rule, takes the
// level of the release that introduces it; an older node would ignore the field.
const (
	// Baseline is the level of release 0.1. It also applies to a node that reports none.
	Baseline = 52
	// Revision2 is the level of release 0.2.
	Revision2 = 94
	// Revision3 is the level of release 0.3, whose commands have numbers up to lastOfRevision3.
	Revision3       = 95
	lastOfRevision3 = 178
	// Revision4 is the level of release 0.4, whose commands have the numbers from 200 up to it.
	Revision4 = 239
	// Revision5 is the level of release 0.5, whose commands have the numbers from 240 up to it.
	Revision5 = 319
	// Revision6 is the level of release 0.6, whose commands have the numbers from 320 up to it.
	Revision6 = 399
	// Revision7 is the level of release 0.7, whose commands have the numbers from 400 up to it.
	Revision7 = 479
	// Revision8 is the level of release 0.8, whose commands have the numbers from 480 up to it.
	Revision8 = 559
	// Revision9 is the level of release 0.9, whose commands have the numbers from 560 up to it.
	Revision9 = 639
	// Revision10 is the level of release 0.10, whose commands have the numbers from 640 up to it.
	Revision10 = 719
)

// ReleaseOf returns the release that has a level, or "" unless it is this release or the previous one.
func ReleaseOf(level int) string {
	return map[int]string{Revision9: "0.9", Revision10: "0.10"}[level]
}

// Releases 0.2 and 0.3 gave some fields a level of their own. The ledger stores the highest level
// that it has applied, so these values must not change. Add none.
const (
	revision2Canonical   = 55
	revision2Rewriting   = 60
	revision2Limits      = 65 // deadlines and counted calls
	revision2Orders      = 68
	revision2Stations    = 71
	revision2Uncertainty = 75 // missed calls, and holding the jobs of removed nodes

	revision3Alarms      = 104
	revision3Deliveries  = 120
	revision3Routing     = 126
	revision3Subaddress  = 130
	revision3Integration = 148 // labels, sender IDs and callbacks
	revision3TOTP        = 178
)

// rightsOfRevision6 are the rights that an older node would omit from the activity record.
const rightsOfRevision6 = fax.MayAudit | fax.MayHelpdesk | fax.MaySendForOthers

// KnownTo reports whether all nodes support c.
func KnownTo(nodes []fax.Node, c Command) bool {
	return Supported(nodes, neededFor(c))
}

// Supported reports whether all nodes support a level, such as Revision10.
func Supported(nodes []fax.Node, level int) bool {
	return !slices.ContainsFunc(nodes, func(n fax.Node) bool { return max(n.Knows, Baseline) < level })
}

// Supports reports whether all members support a level, such as Revision10. It returns false if the
// members cannot be read.
func (l *Ledger) Supports(level int) bool {
	nodes, err := l.cachedNodes()
	return err == nil && Supported(nodes, level)
}

// SupportsCommand is Supports for the level of c and of the fields that are set in it.
func (l *Ledger) SupportsCommand(c Command) bool { return l.Supports(neededFor(c)) }

// Require returns the error of NotUpgraded unless all members support a level. Proposing a command
// makes the same check with the kind Unavailable, so Require is needed only before a side effect,
// for a feature that no command reveals, or to keep a released kind.
func (l *Ledger) Require(level int, kind fax.Kind) error {
	nodes, err := l.cachedNodes()
	if err != nil || Supported(nodes, level) {
		return err
	}
	return NotUpgraded(nodes, level, kind)
}

// RequireCommand is Require for the level of c and of the fields that are set in it.
func (l *Ledger) RequireCommand(c Command, kind fax.Kind) error {
	if level := neededFor(c); level > Baseline {
		return l.Require(level, kind)
	}
	return nil
}

// NotUpgraded returns the refusal of a feature that needs a level. It names the nodes below that level.
func NotUpgraded(nodes []fax.Node, level int, kind fax.Kind) error {
	var older []string
	for _, n := range nodes {
		if n.Knows < level {
			older = append(older, n.Name)
		}
	}
	slices.Sort(older)
	return fax.Errorf(kind, "this operation is available only after all nodes have been upgraded; not yet upgraded: %s", strings.Join(older, ", "))
}

// Needs returns the highest command number that a node must support to apply an encoded
// command, counting nested commands and newer fields. An older node must not receive the
// command.
func Needs(data []byte) int {
	n, ok := numberOf(data)
	if !ok {
		return 0
	}
	if !known(n) {
		return int(n)
	}
	c, err := commandTable[n].decode(data[2:])
	if err != nil {
		return int(n)
	}
	return neededFor(c)
}

// neededFor returns the level that a node must support to apply c.
func neededFor(c Command) int {
	needs := max(int(commandNumber(c)), neededForNumbers(c))
	need := func(level int, used bool) {
		if used {
			needs = max(needs, level)
		}
	}
	r, ok := c.(revisable)
	need(Revision4, ok && r.revised())
	h, ok := c.(interface{ handsOver() bool })
	need(Revision7, ok && h.handsOver())
	switch c := c.(type) {
	case FinishUpgrade:
		need(max(Revision8, c.Level), c.Level != 0)
		need(Revision10, c.Node != "")
	case SettleDelivery:
		need(Revision9, c.hasFilingDetails())
	case NoteDelivery:
		need(Revision9, c.hasFilingDetails())
	case FileFax:
		need(Revision10, slices.ContainsFunc(c.Papers, func(p StoredPaper) bool { return p.Check != nil }))
	case PutFilingDestination:
		need(Revision9, c.Destination.ClientCertificate != "" || len(c.Destination.SealedKeyPair) > 0)
		need(Revision9, c.Destination.OldSecret != "" || c.Destination.OldUntil != 0)
		for _, f := range c.Destination.Fields {
			need(Revision9, len(f.Labels) > 0 || f.Date != "" || f.FilledWith != "")
		}
	case PutExternalAccount:
		need(Revision9, len(c.Unseen) > 0)
	case WithdrawFax:
		need(Revision9, c.Release)
	case RecallFax:
		need(Revision9, c.Release)
	case Import:
		for _, data := range c.Commands {
			needs = max(needs, neededForImport(data))
		}
	case Direct:
		need(Revision4, c.KeepSenders)
		need(Revision6, c.Coded)
	case ArchiveActivity:
		need(Revision6, len(c.Filter) > 0)
	case Note:
		need(Revision8, orZero(c.Activity.Values).Client != "")
		need(Revision9, orZero(c.Activity.Values).Intent != "")
		need(Revision6, c.Activity.DetailCode != nil)
		need(Revision7, c.Activity.Values != nil || c.Activity.Former)
	case NoteListing:
		needs = max(needs, neededFor(Note(c)))
	case NoteSignOn:
		need(Revision8, c.Object != "")
	case SetDeputy:
		need(Revision8, c.Token != "")
		need(Revision7, c.By != "")
	case MoveObjects:
		need(Revision6, c.Again)
	case ImportFax:
		need(Revision6, c.Job != nil && (c.Job.ReasonCode != nil || c.Job.Layout.Or0().Sheets != ""))
		need(Revision9, c.Job != nil && hasNewImageMode(c.Job.Layout.Or0()))
	case PutApplication:
		needs = max(needs, neededFor(orZero(c.Webhook)))
	case AddMember:
		needs = max(needs, neededFor(c.Add))
	case DirectOrder:
		need(Revision8, c.Change != nil && c.Change.Pages != nil)
		if c.Direct != nil {
			needs = max(needs, neededFor(*c.Direct))
		}
	case Offline:
		needs = max(Revision4, Needs(c.Command))
	case Once:
		if c.inner != nil {
			return max(needs, neededFor(c.inner))
		}
		needs = max(needs, Needs(c.Command))
	case Progress:
		need(Revision3, len(c.Rejected) > 0)
	case Finish:
		need(revision2Limits, c.Calls != nil)
		need(revision2Stations, c.Stranger != nil)
		need(revision2Uncertainty, c.Missed != "")
		need(Revision3, len(c.Rejected) > 0 || c.Stranger != nil && c.Stranger.Repeat > 0)
	case EditDestination:
		need(Revision9, slices.Contains(c.Events, fax.EventFiling))
	case PutDestination:
		need(Revision9, slices.Contains(c.Destination.Events, fax.EventFiling))
		need(revision3Alarms, slices.ContainsFunc(c.Destination.Events, fax.EventKind.AboutAlarm))
		need(revision3Integration, c.Destination.Callbacks)
		need(Revision6, c.Destination.Department != "")
		need(Revision4, c.HostOnly || slices.Contains(c.Destination.Events, fax.EventAnswered))
		need(Revision5, c.Destination.HeaderName != "" || len(c.SealedHeader) > 0)
		need(Revision5, slices.Contains(c.Destination.Events, fax.EventText))
		need(Revision8, slices.Contains(c.Destination.Events, fax.EventChanged) || c.Destination.CA != "")
	case RotatePages:
		need(Revision5, c.Reread)
	case RecordReading:
		need(Revision5, len(c.Sideways) > 0 || c.Turns != 0 || c.RetryAt != 0)
	case ChangeSettings:
		need(Revision6, slices.ContainsFunc(c.Values, func(v SettingValue) bool { return v.Policy || v.Locked }))
	case MoveDeliveries:
		need(Revision6, c.Unsent)
	case PutSetting:
		need(revision3TOTP, c.Setting.Name == TOTPGroupsSetting) // an older node would accept a password alone
	case PutNode:
		need(Revision3, !c.Node.Location.IsZero())
	case AddAccount:
		need(Revision8, c.Account.Program)
		need(Revision5, c.Account.FullName != "")
		need(Revision6, c.Account.Rights&rightsOfRevision6 != 0 || len(c.Account.Helpdesk) > 0 || c.Account.SignOnLogin != "")
	case SetPassword:
		need(Revision6, c.Notify)
	case SetRights:
		need(Revision6, c.Rights&rightsOfRevision6 != 0)
	case PutGroup:
		need(Revision6, c.Group.Rights&rightsOfRevision6 != 0)
	case PutRoute:
		need(Revision6, c.Route.Owned)
		need(Revision7, c.Route.Unconfirmed || c.Route.FirstCall != 0)
	case ActOnTask:
		need(Revision9, c.Intent != "" || len(c.Holders) > 0)
	case SplitTask:
		needs = max(needs, neededFor(c.ActOnTask))
	case PutDepartment:
		need(Revision6, c.Own)
	case MoveFaxes:
		need(Revision7, c.Action == fax.ActionJunk)
	case CommentFax:
		need(Revision8, c.Comment.Withdrawn)
	case PutComment:
		need(Revision8, c.Comment.Withdrawn)
	case ClaimReply:
		need(Revision10, len(c.Draft.Contacts) > 0 || c.Draft.Created != 0)
	case HandDraft:
		need(Revision10, len(c.Draft.Contacts) > 0 || c.Draft.Created != 0)
		need(Revision8, c.Shared || orZero(c.Draft.Handover).Shared)
		need(Revision6, len(c.Draft.Preparers) > 0)
	case PutDraft:
		need(Revision10, len(c.Draft.Contacts) > 0 || c.Draft.Created != 0)
		need(Revision8, orZero(c.Draft.Handover).Shared)
		need(Revision6, len(c.Draft.Preparers) > 0 || c.Replaces != 0)
		need(Revision5, c.Draft.Original+c.Draft.Signature != "" || c.Draft.Handover != nil)
	case PutLineProof:
		need(Revision8, len(c.Record.Proof.Claims) > 0)
	case PutCoverPage:
		need(Revision5, c.Page.Footer != "")
	case Offboard:
		need(Revision10, c.Plan.Join)
	case DropAccount:
		need(Revision4, c.Hold)
	case DropNode:
		need(revision2Uncertainty, c.Hold)
	case Recover:
		need(revision2Uncertainty, c.Hold)
	case PutAPIToken:
		need(Revision2, c.Token.Scopes.Has(fax.ScopeBooks))
		need(Revision3, c.Token.Origin != "")
	case RestoreFax:
		need(Revision5, c.Fax.Imported != "")
	case Deliver:
		need(Revision5, c.Fax.Imported != "")
		need(revision3Deliveries, len(c.Fax.Targets) > 0)
		need(revision3Routing, routed(c.Fax))
	case Receive:
		need(Revision5, c.Fax.Imported != "")
		need(Revision2, len(c.Fax.Damaged) > 0)
		need(Revision3, len(c.Fax.Flaws) > 0)
		need(revision3Deliveries, len(c.Fax.Targets) > 0)
		need(revision3Routing, routed(c.Fax))
	case ChangeJob:
		need(Revision8, c.Pages != nil)
		need(revision2Limits, c.Effort.Deadline() != 0)
	case Resend:
		need(Revision8, len(c.Joined) > 0)
		needs = max(needs, neededFor(c.Submit))
		need(Revision3, c.Track)
	case Assign:
		need(revision2Rewriting, c.To != "") // an older node would dial the unmodified number
	case SubmitAll:
		for _, s := range c.Each {
			needs = max(needs, neededFor(s))
		}
	case SubmitOrder:
		needs = max(needs, neededFor(c.Submit))
		need(Revision3, c.Track)
	case Submit:
		j := &c.Job
		need(Revision6, j.ReasonCode != nil)
		need(Revision6, c.Chosen)
		need(Revision8, c.Saw != nil)
		need(Revision10, len(c.NoArea) > 0)
		need(Revision5, j.Imported != "")
		need(revision2Canonical, j.To != "") // an older node would drop To and dial the number as typed
		need(revision2Limits, j.Effort.Deadline() != 0)
		need(revision2Orders, j.Order != nil)
		need(Revision3, c.Request != nil)
		need(Revision8, c.Request.cover() != nil)
		need(Revision6, c.Request != nil && (c.Request.InReplyTo != "" || len(c.Request.Preparers) > 0))
		need(Revision6, c.Request != nil && c.Request.Agent != 0)
		need(Revision5, c.Request != nil && (c.Request.Listed || c.Request.Signer != "" || c.Request.DSN != nil))
		need(Revision6, j.Layout.Or0().Sheets != "")
		need(Revision9, hasNewImageMode(j.Layout.Or0()))
		need(Revision3, j.Layout.Or0().Image == fax.ImagePlain) // an older node would reject the job that the others accept
		need(revision3Subaddress, j.Subaddress != "")
		need(revision3Integration, len(j.Labels) > 0 || j.SenderID != "" || j.Callback != "")
		need(Revision4, j.Account != "")
		need(Revision4, j.Order != nil && j.Order.Of > fax.MaxRecipients) // an older node would reject the job
	}
	return needs
}

// hasNewImageMode reports whether release 0.8 would reject l or drop a part of it.
func hasNewImageMode(l fax.Layout) bool { return l.Image == fax.ImageDarker || l.ImageEach != "" }

// neededForImport returns the level that a node must support to import an encoded command.
func neededForImport(data []byte) int {
	if c, err := Decode(data); err == nil && islandRuleOf(Within(c)) == anywhereSince4 {
		return max(Revision4, Needs(data))
	}
	return Needs(data)
}

// routed reports whether f has a field that came with routing rules.
func routed(f fax.ReceivedFax) bool {
	return f.Subaddress != "" || f.Junk || len(f.Rules)+len(f.Forwards) > 0
}

// revisable is a command, or a command that embeds one, to which Revision4 added fields.
type revisable interface {
	revised() bool // reports whether one of those fields is set
}

func (c AssignFax) revised() bool   { return c.Track || c.Claim || len(c.Outsiders) > 0 }
func (c Rebuild) revised() bool     { return c.WarnHeld }
func (c SplitFax) revised() bool    { return c.Track || c.Claim }
func (c WithdrawFax) revised() bool { return c.Reopen }
func (c MoveFaxes) revised() bool   { return len(c.In) > 0 || c.NotOwn || c.Absent }
func (c Receive) revised() bool     { return c.Fax.RouteBy != 0 }
func (c RestoreFax) revised() bool  { return c.Awaited }
func (c EraseFax) revised() bool    { return c.Trashed }
func (c AddAccount) revised() bool  { return c.Account.Distinct }

func (c AssignFax) handsOver() bool { return c.Hand }
func (c SplitFax) handsOver() bool  { return c.Hand }

func (c PutRoutingRule) revised() bool { return c.Rule.NeedsReading() }

func (c PutExternalAccount) revised() bool {
	return c.Distinct || c.Track || c.Readings != nil || c.Existing
}

// checkNeeds returns an error if the state was changed by a command that this release does not
// know. Continuing would show incomplete data and diverge from newer nodes.
func checkNeeds(highestCommand uint64) error {
	if highestCommand <= uint64(Newest) {
		return nil
	}
	return fmt.Errorf(
		"the ledger was changed by a newer release (with command type %d; this release supports types up to %d): run that release or a later one; downgrading needs a backup from before the upgrade",
		highestCommand, Newest)
}
