package web

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// settingsPage is the data of the page "My settings".
type settingsPage struct {
	Messages    []string
	Wrong, Done string // result of a password change
	Told        string // confirmation that notifications were saved
	Notices     []notice
	Cover       coverForm
	Language    languageForm
	Loaded      string // see mergeEdit
	TOTP        totpForm
	External    bool // an identity provider manages the password

	SentFor      departmentForm
	SentForSaved bool
}

func (r *request) settings() error {
	p := settingsPage{}
	if r.URL.Query().Get("done") == "notices" {
		p.Told = r.T("Saved. These settings apply wherever you sign in.")
	}
	return r.renderSettings(http.StatusOK, p)
}

func (r *request) renderSettings(code int, p settingsPage) error {
	profile, err := r.visit.Profile(r.Context())
	if err != nil {
		return err
	}
	if err := r.fillCredentials(&p); err != nil {
		return err
	}
	p.Messages = r.recentMessages()
	p.Notices, p.Loaded = noticesOf(profile), profileValues(profile).Encode()
	p.SentFor, p.SentForSaved = r.departmentFormOf(draft{}), r.URL.Query().Get("done") == "department"
	if p.Language.Wrong == "" {
		p.Language = languageFormOf(profile)
		p.Language.Saved = r.URL.Query().Get("done") == "language"
	}
	if p.Cover.Wrong == "" {
		p.Cover = coverFormOf(profile)
		p.Cover.Saved = r.URL.Query().Get("done") == "cover"
	}
	return r.render(code, "me", "", "/me", p)
}

// recentMessages returns the user's last messages, newest first. They include the notice of a password
// reset, which no open page can show because the reset ends all sessions.
func (r *request) recentMessages() (texts []string) {
	const most = 5
	events, _ := r.visit.Events(r.Context(), 0, fax.EventsKept) // the page works without them
	for i := len(events) - 1; i >= 0 && len(texts) < most; i-- {
		if e := events[i]; e.Kind == fax.EventMessage {
			texts = append(texts, r.ShortTime(e.At.Time())+", "+r.personName(e.By)+": "+r.Phrase(e.Text))
		}
	}
	return texts
}

// profileValues returns the values of the forms of "My settings".
func profileValues(p fax.Profile) url.Values {
	values := url.Values{languageKey: {p.Find(languageKey).Value}, zoneKey: {p.Find(zoneKey).Value}}
	for _, f := range coverFields {
		values.Set(f.Key, p.Find(f.Key).Value)
	}
	for _, n := range append(noticesOf(p), notice{Key: "send.cover", On: p.On("send.cover")}) {
		if n.On {
			values.Set(n.Key, "on")
		}
	}
	return values
}

// editProfile parses a form of "My settings", merges it with the profile and returns the profile.
func (r *request) editProfile() (fax.Profile, error) {
	if err := r.ParseForm(); err != nil {
		return nil, formError(err)
	}
	profile, err := r.visit.Profile(r.Context())
	if err == nil {
		_ = r.mergeEdit(profileValues(profile)) // both edits are the user's, so the later one wins
	}
	return profile, err
}

// changePassword changes the user's own password. That ends all sessions of the account, so it
// signs this browser in again, or signs it out if signing in needs a one-time code.
func (r *request) changePassword() error {
	if err := r.ParseForm(); err != nil {
		return formError(err)
	}
	old, next := r.PostFormValue("old"), r.PostFormValue("new")
	if next != r.PostFormValue("again") {
		return r.renderSettings(http.StatusUnprocessableEntity, settingsPage{Wrong: r.T("The new passwords do not match. Please type them again.")})
	}
	account := r.session().Account
	if err := r.visit.SetPassword(r.Context(), account, old, next); err != nil {
		if fax.KindOf(err) == fax.Internal || fax.KindOf(err) == fax.BadLogin {
			return err
		}
		return r.renderSettings(httpStatus(err), settingsPage{Wrong: r.ErrorText(err)})
	}
	v, err := r.visits.open(r.Context(), fax.Login{Account: account, Password: next, Remote: remoteOf(r.Request)})
	if fax.KindOf(err) == fax.CodeRequired {
		return r.signOut()
	}
	if err != nil {
		return err
	}
	r.visit = v
	r.setSessionCookie(r.w, r.Request, v.Session().Token)
	return r.renderSettings(http.StatusOK, settingsPage{Done: r.T("Your password has been changed. Update it in any application that uses the old one.")})
}

// notices lists the profile settings that control notifications.
var notices = []struct {
	key, text string
	optIn     bool // off by default
}{
	{"notify.received", msg("when a fax is received"), false},
	{"notify.sent", msg("when a fax has been sent"), false},
	{"notify.failed", msg("when a fax could not be sent"), false},
	{"notify.each", msg("separately for each recipient, when a fax goes to several numbers"), true},
	{"notify.first-page", msg("with the first page, in the mail about a sent fax"), true},
}

// notice is the check box of one notification.
type notice struct {
	Key, Text  string
	On, Locked bool
}

func noticesOf(p fax.Profile) (all []notice) {
	for _, n := range notices {
		on := p.Get(n.key) != "off"
		if n.optIn {
			on = p.On(n.key)
		}
		all = append(all, notice{n.key, n.text, on, p.Find(n.key).Locked})
	}
	return all
}

// setNotices saves the notification settings. Default values are stored as unset.
func (r *request) setNotices() error {
	profile, err := r.editProfile()
	if err != nil {
		return err
	}
	var settings []fax.Setting
	for _, n := range notices {
		settings = append(settings, checkBox(profile.Find(n.key), r.PostForm.Has(n.key), !n.optIn)...)
	}
	if err := r.visit.SetProfile(r.Context(), settings); err != nil {
		return err
	}
	http.Redirect(r.w, r.Request, "/me?done=notices", http.StatusSeeOther)
	return nil
}

// checkBox returns the update for the on/off setting s, given the submitted state of its check box.
// The default value is stored as unset. If an administrator has locked s, the check box is disabled
// and never submitted, which does not count as turning s off.
func checkBox(s fax.Setting, checked, onByDefault bool) []fax.Setting {
	if s.Default != "" {
		onByDefault = s.Default == "on"
	}
	change := fax.Setting{Key: s.Key}
	switch {
	case s.Locked && (!checked || onByDefault):
		return nil
	case checked && !onByDefault:
		change.Value = "on"
	case !checked && onByDefault:
		change.Value = "off"
	}
	return []fax.Setting{change}
}

// muted reports whether the user turned off notifications for this kind of event. The page
// is refreshed regardless.
func (r *request) muted(kind fax.EventKind) bool {
	key := map[fax.EventKind]string{
		fax.EventReceived: "notify.received",
		fax.EventAssigned: "notify.received",
		fax.EventAnswered: "notify.received",
		fax.EventSent:     "notify.sent",
		fax.EventFailed:   "notify.failed",
	}[kind]
	if key == "" {
		return false
	}
	p, err := r.visit.Profile(r.Context())
	return err == nil && fax.Profile(p).Get(key) == "off" // notify if in doubt
}

// formDefaults holds the profile defaults that the "New fax" form describes in text instead
// of prefilling.
type formDefaults struct {
	At      string // send.at
	Others  string // settings that the form has no field for
	Profile fax.Profile
}

// Locked reports whether the administrator has locked a setting.
func (d formDefaults) Locked(key string) bool { return d.Profile.Find(key).Locked }

func formDefaultsOf(p fax.Profile) formDefaults {
	var others []string
	for _, s := range p {
		name, ok := strings.CutPrefix(s.Key, "send.")
		if _, known := fax.FindProfileKey(s.Key); ok && known && !slices.Contains([]string{"at", "cover", "wait", "receipt", "book", "department"}, name) {
			text := strings.ReplaceAll(name, "-", " ") + " " + s.Value
			if s.Locked {
				text += " (locked)"
			}
			others = append(others, text)
		}
	}
	return formDefaults{At: p.Get("send.at"), Others: strings.Join(others, ", "), Profile: p}
}

// coverFields are the profile settings for the sender's part of a cover page.
var coverFields = []coverField{
	{Key: "cover.name", Label: msg("Your name")},
	{Key: "cover.from", Label: msg("Sender on the cover page, if not your name")},
	{Key: "cover.company", Label: msg("Company")},
	{Key: "cover.department", Label: msg("Department")},
	{Key: "cover.phone", Label: msg("Telephone")},
	{Key: "cover.fax", Label: msg("Fax")},
}

type coverField struct {
	Key, Label, Value string
	Locked            bool
}

// coverForm is the "Cover page" section of "My settings".
type coverForm struct {
	Fields               []coverField
	Always, AlwaysLocked bool // send.cover
	Saved                bool
	Wrong                string
}

func coverFormOf(p fax.Profile) coverForm {
	form := coverForm{Fields: slices.Clone(coverFields), Always: p.On("send.cover"), AlwaysLocked: p.Find("send.cover").Locked}
	for i := range form.Fields {
		s := p.Find(form.Fields[i].Key)
		form.Fields[i].Value, form.Fields[i].Locked = s.Value, s.Locked
	}
	return form
}

func (r *request) setCover() error {
	profile, err := r.editProfile()
	if err != nil {
		return err
	}
	form := coverFormOf(profile)
	settings := checkBox(profile.Find("send.cover"), r.PostForm.Has("send.cover"), false)
	if !form.AlwaysLocked {
		form.Always = r.PostForm.Has("send.cover")
	}
	for i, f := range form.Fields {
		if value := strings.TrimSpace(r.PostFormValue(f.Key)); r.PostForm.Has(f.Key) && value != f.Value {
			settings = append(settings, fax.Setting{Key: f.Key, Value: value})
			if !f.Locked {
				form.Fields[i].Value = value
			}
		}
	}
	err = r.visit.SetProfile(r.Context(), settings)
	if fax.KindOf(err) == fax.Invalid {
		form.Wrong = r.ErrorText(err)
		return r.renderSettings(httpStatus(err), settingsPage{Cover: form})
	}
	if err != nil {
		return err
	}
	http.Redirect(r.w, r.Request, "/me?done=cover#cover", http.StatusSeeOther)
	return nil
}
