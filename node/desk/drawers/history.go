package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// maxHistory is the number of entries that History returns at most.
const maxHistory = 1000

// The actions in the history of a fax. The details of other entries may name numbers, rules or
// comments that only administrators may read.
var (
	firstActions    = []string{"receive", "submit", "split-from", activity.Expiry}
	detailedActions = []string{"assign", "withdraw", "pass-on", "end-work", "deputize", "split", "split-from", "view", "mark", "hand-draft", "recall-draft", "download", "browser-print", "hand-out"}
	plainActions    = []string{"sign", "preview-signature", "comment", "rotate", "set-title", "set-labels", "done", "reopen", "trash", "restore", "delete", "print",
		"take", "release", "put-aside", "end-aside", "retract", "undo", "override-doubt", "file", "filing-failed",
		"junk", "resend", "change", "hold", "resume", "cancel", "sent", "failed", "mail-failed", "print-failed", "printer-failed", "folder-failed", activity.Gap}
)

// History returns who saw and handled a fax, newest first. Anyone who may see the fax may read it.
// The entries have only a time, an actor, an action and, for assignments, splits, copies and deliveries, a detail.
// If the oldest entries have expired, the last one is an activity.Expiry.
func (d Drawers) History(ctx context.Context, id string) (history []fax.Activity, err error) {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return nil, err
	}
	f, err := access.Found(ctx, d.Office, func() (sight.Fax, error) { return sight.Of(d.Office, a).Find(id) })
	if err != nil {
		return nil, err
	}
	for e, err := range d.Record.About(ctx, f.ID) {
		if err != nil {
			return nil, err
		}
		if e.Object != f.ID && activity.IsForward(e) {
			e = disclosure.AsResend(e, f.ID)
		}
		if e.What == activity.List && slices.ContainsFunc(history, func(later fax.Activity) bool { return later.What == e.What && later.Who == e.Who }) {
			continue // a team's daily lists would crowd out the rest
		}
		first, detailed := slices.Contains(firstActions, e.What), slices.Contains(detailedActions, e.What)
		if !first && !detailed && !slices.Contains(plainActions, e.What) && !disclosure.IsRecorded(e.What) {
			continue
		}
		shown := fax.Activity{At: e.At, Who: e.Who, What: e.What, Former: d.Ledger.ByFormer(e)}
		if detailed {
			shown.Detail, shown.DetailCode, shown.Values = e.Detail, e.DetailCode, e.Values
		} else if e.Actor().ID != 0 {
			shown.Values = &fax.ActivityValues{Actor: e.Actor(), Intent: e.Values.Intent}
		}
		history = append(history, shown)
		if first || len(history) == maxHistory {
			break
		}
	}
	return history, nil
}
