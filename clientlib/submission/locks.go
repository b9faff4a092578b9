package submission

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// timeTolerance is how far a requested send time may be from a locked one. Clients of earlier
// releases compute the time from the profile themselves, before they upload the documents.
const timeTolerance = 5 * time.Minute

// ApplyLocks applies to fax request o the settings that an administrator has locked in the sender's
// profile p, even if o.Defaults is nil. It fails if o explicitly asks for another value.
func ApplyLocks(o fax.Order, p fax.Profile, now time.Time) (fax.Order, error) {
	locks := slices.DeleteFunc(slices.Clone(p), func(s fax.Setting) bool { return !s.Locked })
	if len(locks) == 0 {
		return o, nil
	}
	defaults := o.Defaults
	d := *cmp.Or(defaults, &fax.Defaults{})
	requested := requestedOptions(o)
	for _, s := range locks {
		value, given := requested[s.Key]
		if !given && slices.Contains(d.Except, s.Key) {
			value, given = emptyOptions[s.Key], true
		}
		if s.Key == "send.image" {
			o.AskImages = false
			for mode := range strings.SplitSeq(o.Layout.Or0().ImageEach, ",") {
				if mode != "" && mode != s.Value {
					value, given = mode, true
				}
			}
		}
		if s.Key == "send.at" && o.NotBefore != 0 {
			at, err := ParseTime(s.Value, InZone(now, &d))
			given = err != nil || at.Sub(o.NotBefore.Time()).Abs() > timeTolerance
		}
		if given && strings.Join(strings.Fields(value), " ") != strings.Join(strings.Fields(s.Value), " ") {
			return o, fax.LockedSetting(s.Key, s.Value)
		}
	}
	d.Except, o.Defaults = nil, &d
	o, err := ApplyDefaults(o, locks, now)
	o.Defaults = defaults
	return o, err
}

// emptyOptions holds the meaning of an empty option that overrides the profile.
var emptyOptions = map[string]string{"send.margin": "0", "send.priority": "normal", "send.cover": "off"}

// requestedOptions returns the nonempty options of o as profile settings.
func requestedOptions(o fax.Order) map[string]string {
	l := o.Layout.Or0()
	options := map[string]string{
		"send.resolution": l.Resolution, "send.page-size": l.Paper, "send.fit": l.Fit, "send.rotate": l.Turn, "send.image": l.Image,
		"send.priority": string(o.Effort.Level()),
	}
	if l.Margin != 0 {
		options["send.margin"] = strconv.Itoa(l.Margin)
	}
	if o.Effort != nil && o.Effort.Tries != 0 {
		options["send.retries"] = strconv.Itoa(o.Effort.Tries - 1)
	}
	if c := o.Cover; c != nil {
		options["send.cover"], options["cover.name"], options["cover.from"] = "on", c.FromName, c.FromName
		options["cover.company"], options["cover.department"] = c.FromCompany, c.FromDepartment
		options["cover.phone"], options["cover.fax"] = c.FromPhone, c.FromFax
	}
	maps.DeleteFunc(options, func(_, value string) bool { return value == "" })
	return options
}

// CheckChangeLocks returns an error if change would alter an option of job j that an administrator
// has locked. p is the profile of the user who requests the change.
func CheckChangeLocks(j fax.Job, change fax.JobChange, p fax.Profile) error {
	if at := p.Find("send.at"); at.Locked && change.NotBefore != nil {
		return fax.LockedSetting(at.Key, at.Value)
	}
	if change.Effort == nil {
		return nil
	}
	before, after := requestedOptions(fax.Order{Effort: j.Effort}), requestedOptions(fax.Order{Effort: change.Effort})
	for _, key := range []string{"send.priority", "send.retries"} {
		if before[key] == after[key] {
			continue
		}
		if err := p.CheckOverride(key, cmp.Or(after[key], emptyOptions[key])); err != nil {
			return err
		}
	}
	return nil
}
