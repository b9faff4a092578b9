package web

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const peoplePath = "/admin/people"

var mailPanel = panel{
	Path: "/admin/mail", Title: msg("Mail addresses"),
	about:    msg("An account with a mail address can receive and send faxes by mail."),
	sections: (*panelRequest).mailSections,
	actions: map[string]panelAction{
		"set": {(*panelRequest).saveMailAccount, msg("Saved.")},
		"remove": {func(r *panelRequest) error {
			return r.visit.PutMailAccount(r.Context(), fax.MailAccount{Account: r.field("account")})
		}, msg("Removed.")},
	},
}

func (r *request) mailTopics() []option {
	return []option{
		{fax.MailReceived, r.T("Received")},
		{fax.MailSent, r.T("Sent")},
		{fax.MailFailed, r.T("Failed")},
		{fax.MailAlarms, r.T("Alarms")},
		{fax.MailAllReceived, r.T("Everybody's received faxes")},
	}
}

// mailTopicLabels translates the notifications of a mail account.
func (r *request) mailTopicLabels(notify []string) string {
	var labels []string
	for _, t := range r.mailTopics() {
		if slices.Contains(notify, t.Value) {
			labels = append(labels, t.Text)
		}
	}
	return strings.Join(labels, ", ")
}

func (r *panelRequest) mailSections() ([]section, error) {
	s := section{
		Columns: []string{msg("Account"), msg("Mail address"), msg("Allowed senders"), msg("Notifications")}, Empty: msg("No account has a mail address."),
		Form: &panelForm{Action: "set", Button: msg("Save"), Values: url.Values{"notify": {fax.MailReceived, fax.MailFailed}, "cover": {"on"}}, Inputs: []input{
			{Name: "account", Label: msg("Account"), Options: r.accountOptions(), Required: true, Key: true},
			{Name: "address", Label: msg("Mail address"), Required: true},
			{Name: "senders", Label: msg("Allowed senders"), Hint: msg("Leave empty to allow only the account's mail address.")},
			{Name: "notify", Label: msg("Notifications"), Type: "checkboxes", Options: r.mailTopics()},
			{Name: "link", Label: msg("Mail a link instead of the pages"), Type: "checkbox"},
			{Name: "cover", Label: msg("Put the subject and text of a mail on a cover page"), Type: "checkbox"},
		}},
	}
	accounts, err := r.visit.MailAccounts(r.Context())
	for _, m := range accounts {
		edit := url.Values{"account": {m.Account}, "address": {m.Address}, "senders": {strings.Join(m.Senders, ", ")}, "notify": m.Notify}
		if m.Link {
			edit.Set("link", "on")
		}
		if !m.NoCover {
			edit.Set("cover", "on")
		}
		s.Rows = append(s.Rows, tableRow{
			Cells: []string{r.fullName(m.Account), m.Address, strings.Join(m.SenderAddresses(), ", "), r.mailTopicLabels(m.Notify)},
			Edit:  edit, Button: &button{Label: msg("Remove"), Action: "remove", Values: url.Values{"account": {m.Account}}},
		})
	}
	return []section{s}, err
}

func (r *panelRequest) saveMailAccount() error {
	m := fax.MailAccount{
		Account: r.field("account"), Address: r.field("address"), Senders: splitList(r.field("senders")),
		Notify: r.PostForm["notify"], Link: r.PostForm.Has("link"), NoCover: !r.PostForm.Has("cover"),
	}
	accounts, err := r.visit.MailAccounts(r.Context())
	switch {
	case err != nil:
		return err
	case m.Address == "": // the desk would remove the address
		return fax.Errorf(fax.Invalid, "enter a mail address")
	case r.field("editing") == "" && slices.ContainsFunc(accounts, func(has fax.MailAccount) bool { return fax.Fold(has.Account) == fax.Fold(m.Account) }):
		return errListed(m.Account)
	}
	return r.visit.PutMailAccount(r.Context(), m)
}

var tokensPanel = panel{
	Path: "/admin/tokens", Title: msg("API tokens"),
	about:    msg("A program uses a token to act for an account, within the token's scopes."),
	sections: (*panelRequest).allTokenSections,
	actions: map[string]panelAction{
		"create": {run: (*panelRequest).createToken},
		"revoke": {func(r *panelRequest) error {
			return r.visit.DropAPIToken(r.Context(), r.field("account"), r.field("name"))
		}, msg("Removed.")},
	},
}

var ownTokensPanel = panel{
	Path: "/me/tokens", Title: tokensPanel.Title, personal: true, about: tokensPanel.about, actions: tokensPanel.actions,
	sections: func(r *panelRequest) ([]section, error) {
		return r.tokenSections([]fax.Account{{Name: r.session().Account}})
	},
}

func (r *panelRequest) allTokenSections() ([]section, error) {
	accounts, err := r.visit.Accounts(r.Context())
	if err != nil {
		return nil, err
	}
	return r.tokenSections(accounts)
}

var scopeNames = map[string]string{
	"send": msg("send#scope"), "status": msg("status#scope"), "inbox": msg("inbox#scope"), "view": msg("view#scope"),
	"assign": msg("assign#scope"), "admin": msg("admin#scope"), "delete": msg("delete#scope"), "books": msg("books#scope"),
}

// scopeLabels translates a result of fax.Scopes.String.
func (r *request) scopeLabels(scopes string) string {
	all := strings.Split(scopes, ",")
	for i, name := range all {
		all[i] = r.T(cmp.Or(scopeNames[name], name))
	}
	return strings.Join(all, ", ")
}

func (r *panelRequest) tokenSections(accounts []fax.Account) ([]section, error) {
	list := section{Columns: []string{msg("Name"), msg("Account"), msg("Scopes"), msg("Expires"), msg("Last used")}, Empty: msg("There are no API tokens.")}
	for _, a := range accounts {
		tokens, err := r.visit.APITokens(r.Context(), a.Name)
		if err != nil && fax.KindOf(err) != fax.NotFound { // the account may just have been deleted
			return nil, err
		}
		for _, t := range tokens {
			list.Rows = append(list.Rows, tableRow{
				Cells: []string{t.Name, r.fullName(a.Name), r.scopeLabels(t.Scopes.String()), r.when(t.Expires), r.when(t.Used)},
				Button: &button{Label: msg("Revoke"), Action: "revoke", Values: url.Values{"account": {a.Name}, "name": {t.Name}},
					Warning: msg("Programs that use this token will stop working.")},
			})
		}
	}
	scopes := optionsOf(strings.Split(fax.KnownScopes.String(), ",")...)
	for i, o := range scopes {
		if label := r.scopeLabels(o.Value); label != o.Value { // the command line and the API use the name
			scopes[i].Text = label + " (" + o.Value + ")"
		}
	}
	return []section{list, {Title: msg("Create a token for your account"), Form: &panelForm{Action: "create", Button: msg("Create"), Inputs: []input{
		{Name: "name", Label: msg("Name"), Required: true},
		{Name: "days", Label: msg("Expires after (days)"), Type: "number", Hint: msg("0 means never.")},
		{Name: "scope", Label: msg("Scopes"), Type: "checkboxes", Options: scopes},
	}}}}, nil
}

// tokenExpiry returns the expiry of a new token from the field "days", or 0 for none.
func (r *request) tokenExpiry() (fax.Millis, error) {
	days, err := r.number("days")
	if days == 0 {
		return 0, err
	}
	return fax.At(r.Now.AddDate(0, 0, days)), nil
}

func newTokenSection(secret string) section {
	return section{Title: msg("New token"), Hint: msg("Copy the token now. It will not be shown again."), Secret: secret}
}

func (r *panelRequest) createToken() error {
	scopes, scopesErr := fax.ParseScopes(strings.Join(r.PostForm["scope"], ","))
	expires, daysErr := r.tokenExpiry()
	if err := cmp.Or(scopesErr, daysErr); err != nil {
		return err
	}
	secret, err := r.visit.NewAPIToken(r.Context(), fax.APIToken{Name: r.field("name"), Scopes: scopes, Expires: expires})
	if err == nil {
		r.result = []section{newTokenSection(secret)}
	}
	return err
}

var messagesPanel = panel{
	Path: "/admin/messages", Title: msg("Message or sign out"),
	about: msg("People who are not signed in get a message at their next sign-in."),
	sections: func(r *panelRequest) ([]section, error) {
		accounts := r.accountOptions()
		return []section{
			{Title: msg("Send a message"), Form: &panelForm{Action: "send", Button: msg("Send"), Inputs: []input{
				{Name: "text", Label: msg("Message"), Required: true},
				{Name: "to", Label: msg("To"), Options: accounts, Hint: msg("Separate account names with commas.")},
				{Name: "all", Label: msg("Everybody"), Type: "checkbox"},
			}}},
			{Title: msg("End all sessions of an account"), Form: &panelForm{Action: "logout", Button: msg("End the sessions"), Inputs: []input{
				{Name: "account", Label: msg("Account"), Options: accounts, Required: true},
				{Name: "reason", Label: msg("Reason")},
			}}},
		}, nil
	},
	actions: map[string]panelAction{
		"send": {func(r *panelRequest) error {
			to, all := splitList(r.field("to")), r.PostForm.Has("all")
			if all == (len(to) > 0) {
				return fax.Errorf(fax.Invalid, "either enter accounts or choose everybody")
			}
			_, err := r.visit.Tell(r.Context(), to, all, r.field("text"))
			return err
		}, msg("Message sent.")},
		"logout": {func(r *panelRequest) error {
			_, err := r.visit.EndSessions(r.Context(), r.field("account"), r.field("reason"))
			return err
		}, msg("The account is signed out everywhere.")},
	},
}
