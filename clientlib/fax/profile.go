package fax

import (
	"slices"
	"strconv"
	"strings"
)

// Limits on profiles.
const (
	MaxSettings   = 200  // settings per profile, including unknown ones
	MaxSettingKey = 48   // characters in a setting's name
	MaxSetting    = 1000 // bytes in a setting's value
)

// Setting is one entry of a user's roaming profile. ProfileKeys lists the known settings;
// unknown ones are preserved for other clients.
type Setting struct {
	Key     string `msgpack:"k" json:"key"`                          // such as "send.cover"
	Value   string `msgpack:"v" json:"value"`                        // "" removes the setting
	Changed Millis `msgpack:"ch,omitempty" json:"changed,omitempty"` // time of the last change; read-only
	// Default is the value that the administrator has set for everybody, if any. If Locked is set,
	// users cannot choose another. Both fields are read-only.
	Default string `msgpack:"df,omitempty" json:"default,omitempty"`
	Locked  bool   `msgpack:"lk,omitempty" json:"locked,omitempty"` // the administrator's Default cannot be overridden; read-only
}

// ProfileKey describes a known profile setting.
type ProfileKey struct {
	Name   string
	Help   string
	Words  []string // allowed values, if the setting is an enumeration
	Number bool     // the value is an integer from 0 to High
	High   int
	Line   bool // the value is a telephone number
}

var onOff = []string{"on", "off"}

var profileKeys = [...]ProfileKey{
	{Name: "send.resolution", Help: "resolution of fax pages", Words: Resolutions()},
	{Name: "send.image", Help: "how pages are converted to black and white: text (sharp), picture (dithered), plain (not enhanced) or darker (for pale writing)", Words: Images()},
	{Name: "send.page-size", Help: "paper size of fax pages", Words: Papers()},
	{Name: "send.fit", Help: "how pages are fitted to the paper size", Words: Fits()},
	{Name: "send.margin", Help: "margin around pages, in mm", Number: true, High: MaxMargin},
	{Name: "send.rotate", Help: "page rotation, in degrees clockwise", Words: Turns()},
	{Name: "send.priority", Help: "priority of your faxes", Words: Priorities()},
	{Name: "send.retries", Help: "maximum number of retries", Number: true, High: MaxTries - 1},
	{Name: "send.cover", Help: "add a cover page", Words: onOff},
	{Name: "send.wait", Help: "make 'faxmesh send' wait until the fax is sent", Words: onOff},
	{Name: "send.receipt", Help: "make 'faxmesh send' wait for the result, then save a signed receipt in the current directory", Words: []string{ReceiptPDF, ReceiptText, "off"}},
	{Name: "send.at", Help: "default send time, such as 18:00 or +30m"},
	{Name: DepartmentSetting, Help: "department for which you send faxes, or - to send them personally"},
	{Name: "send.book", Help: "shared address book to search first"},
	{Name: "cover.name", Help: "your name"},
	{Name: "cover.company", Help: "your company"},
	{Name: "cover.department", Help: "your department"},
	{Name: "cover.phone", Help: "your telephone number", Line: true},
	{Name: "cover.fax", Help: "your fax number", Line: true},
	{Name: "cover.from", Help: "sender shown on the cover page, if different from cover.name"},
	{Name: "view.columns", Help: "columns shown in lists, separated by commas"},
	{Name: "view.order", Help: "sort order of lists", Words: []string{"newest", "oldest"}},
	{Name: "web.language", Help: "language of the web client, if not the browser's", Words: []string{"en", "de", "fr", "es", "ja"}},
	{Name: "web.zone", Help: "time zone of the web client, such as Europe/Berlin, if not the browser's"},
	{Name: "sound.received", Help: "sound for a received fax: off, bell, or a sound name"},
	{Name: "sound.sent", Help: "sound for a sent fax: off, bell, or a sound name"},
	{Name: "sound.failed", Help: "sound for a failed fax: off, bell, or a sound name"},
	{Name: "notify.received", Help: "notify when a fax is received", Words: onOff},
	{Name: "notify.sent", Help: "notify when a fax is sent", Words: onOff},
	{Name: "notify.failed", Help: "notify when a fax fails", Words: onOff},
	{Name: "notify.page", Help: "notify for each page sent", Words: onOff},
	{Name: "notify.each", Help: "when a fax has several recipients, notify after each one, not only after the last", Words: onOff},
	{Name: "notify.first-page", Help: "show the first page in the mail about a sent fax", Words: onOff},
}

// ProfileKeys returns the profile settings known to this release.
func ProfileKeys() []ProfileKey { return profileKeys[:] }

// FindProfileKey returns the known setting with the given name.
func FindProfileKey(name string) (ProfileKey, bool) {
	i := slices.IndexFunc(profileKeys[:], func(k ProfileKey) bool { return k.Name == name })
	if i < 0 {
		return ProfileKey{}, false
	}
	return profileKeys[i], true
}

// Check validates the syntax of the key and the size and characters of the value.
// [ProfileKey.CheckValue] validates the value of a known setting.
func (s *Setting) Check() error {
	if s.Key == "" || len(s.Key) > MaxSettingKey || strings.Trim(s.Key, "abcdefghijklmnopqrstuvwxyz0123456789.-_") != "" {
		return Errorf(Invalid, "a setting name must be 1 to %d lowercase letters, digits, dots, - and _, not %.80q", MaxSettingKey, s.Key)
	}
	return checkMultiline("value of "+s.Key, s.Value, MaxSetting)
}

// CheckValue validates a value for the setting. The empty value is always valid.
func (k ProfileKey) CheckValue(value string) error {
	switch {
	case value == "":
		return nil
	case len(k.Words) > 0 && !slices.Contains(k.Words, value):
		return Errorf(Invalid, "%s must be %s, not %.80q", k.Name, strings.Join(k.Words, " or "), value)
	case k.Line:
		return CheckNumber(value)
	case k.Number:
		if n, err := strconv.Atoi(value); err != nil || n < 0 || n > k.High {
			return Errorf(Invalid, "%s must be a number from 0 to %d, not %.80q", k.Name, k.High, value)
		}
	}
	return nil
}

// Profile holds a user's settings, which are available at every client.
type Profile []Setting

// Get returns the value of a setting, or "" if it is not set.
func (p Profile) Get(key string) string { return p.Find(key).Value }

// On reports whether a setting has the value "on".
func (p Profile) On(key string) bool { return p.Get(key) == "on" }
