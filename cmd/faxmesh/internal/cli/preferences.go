package cli

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Preferences are the notification and view settings in the user's roaming profile.
type Preferences struct{ fax.Profile }

// Preferences fetches the user's preferences. They are empty if the node is too old or the
// API token may not read them.
func (a *App) Preferences(ctx context.Context, c *clientlib.Client) Preferences {
	p, err := c.Profile(ctx)
	if kind := fax.KindOf(err); kind != fax.Unsupported && kind != fax.NotAllowed {
		a.Warn(err)
	}
	return Preferences{p}
}

// settingOf returns an event kind's name in the preference keys notify.NAME and sound.NAME,
// such as "sent", or "" if it has none.
func settingOf(kind fax.EventKind) string {
	switch kind {
	case fax.EventReceived, fax.EventAssigned, fax.EventAnswered:
		return "received"
	case fax.EventSent:
		return "sent"
	case fax.EventFailed:
		return "failed"
	case fax.EventPage:
		return "page"
	}
	return ""
}

// Notifies reports whether the user wants events of this kind.
func (w Preferences) Notifies(kind fax.EventKind) bool {
	return w.Get("notify."+settingOf(kind)) != "off"
}

// Locked reports whether the administrator has locked the notifications for this kind of event.
func (w Preferences) Locked(kind fax.EventKind) bool {
	return w.Find("notify." + settingOf(kind)).Locked
}

// Sound returns the name of the sound for an event kind, or "".
func (w Preferences) Sound(kind fax.EventKind) string {
	if name := w.Get("sound." + settingOf(kind)); name != "off" {
		return name
	}
	return ""
}

// Columns of the lists to which view.columns and view.order apply.
const (
	JobColumns   = "FAX STATE PAGES NUMBER SUBMITTED OWNER TITLE"
	InboxColumns = "FAX RECEIVED PAGES FROM CALLED NODE ASSIGNED"
)

func checkColumns(value string) error {
	known := strings.Fields(strings.ToLower(JobColumns + " " + InboxColumns))
	for _, name := range strings.Split(value, ",") {
		if !slices.Contains(known, strings.TrimSpace(name)) {
			return terminal.Usagef("unknown column %.40q; status has %s, inbox has %s", name,
				strings.ToLower(strings.ReplaceAll(JobColumns, " ", ",")), strings.ToLower(strings.ReplaceAll(InboxColumns, " ", ",")))
		}
	}
	return nil
}

// arrange sorts a newest-first table and selects its columns, as the view.order and
// view.columns settings specify. If view.columns names none of the table's columns, all are
// kept.
func (w Preferences) arrange(head string, rows [][]string) (string, [][]string) {
	if w.Get("view.order") == "oldest" {
		slices.Reverse(rows)
	}
	all := strings.Fields(head)
	var chosen []int
	for _, name := range strings.Split(w.Get("view.columns"), ",") {
		if i := slices.Index(all, strings.ToUpper(strings.TrimSpace(name))); i >= 0 && !slices.Contains(chosen, i) {
			chosen = append(chosen, i)
		}
	}
	if len(chosen) == 0 {
		return head, rows
	}
	pick := func(from []string) (picked []string) {
		for _, i := range chosen {
			picked = append(picked, from[i])
		}
		return picked
	}
	for i := range rows {
		rows[i] = pick(rows[i])
	}
	return strings.Join(pick(all), " "), rows
}

func (a *App) List(w Preferences, empty, head string, rows [][]string) error {
	head, rows = w.arrange(head, rows)
	return a.Table(empty, head, rows)
}

// CheckPreference validates a profile setting whose value this client interprets and the
// server does not.
func CheckPreference(key, value string) error {
	switch {
	case key == "view.columns":
		return checkColumns(value)
	case strings.HasPrefix(key, "sound.") && !ValidSoundName(value):
		return terminal.Usagef("%s must be off, %s, or a system sound name (letters, digits, - and _), not %.40q", key, Bell, value)
	}
	return nil
}

// Bell is the name of the terminal bell.
const Bell = "bell"

// ValidSoundName reports whether s is safe as a sound name, which some systems use in a
// file path.
func ValidSoundName(s string) bool {
	return s != "" && len(s) <= 64 && s[0] != '-' && strings.Trim(strings.ToLower(s), "abcdefghijklmnopqrstuvwxyz0123456789-_ ") == ""
}
