package api

import (
	"context"
	"net/http"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Mail is an optional part of Visit that manages the mail settings of accounts.
type Mail interface {
	MailAccounts(ctx context.Context) ([]fax.MailAccount, error)
	PutMailAccount(ctx context.Context, m fax.MailAccount) error
}

// MailSettings are the mail settings of an account.
type MailSettings struct {
	Address string   `json:"address"`            // receives all mail for the account
	Senders []string `json:"senders,omitempty"`  // addresses that may send faxes by mail; default: address
	Notify  []string `json:"notify,omitempty"`   // what is mailed: received, sent, failed, alarms, all-received
	Link    bool     `json:"link,omitempty"`     // mail a link instead of the fax
	NoCover bool     `json:"no_cover,omitempty"` // fax only the attachments of a mail
}

// MailChange is a request to change the mail settings of an account. An omitted field keeps its value.
type MailChange struct {
	Address *string   `json:"address,omitempty"`  // receives all mail for the account; required if it has none
	Senders *[]string `json:"senders,omitempty"`  // addresses that may send faxes by mail; [] means address
	Notify  *[]string `json:"notify,omitempty"`   // what is mailed: received, sent, failed, alarms, all-received
	Link    *bool     `json:"link,omitempty"`     // mail a link instead of the fax
	NoCover *bool     `json:"no_cover,omitempty"` // fax only the attachments of a mail
}

var mailOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/mail/accounts",
		ID:     "listMailAccounts",
		Says:   "List the mail settings of the accounts that have a mail address.",
		Answer: Page[fax.MailAccount]{},
		handle: fullList(func(c *call) ([]fax.MailAccount, error) {
			return c.visit.MailAccounts(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/mail/accounts/{name}",
		ID:     "putMailAccount",
		Says:   "Replace the mail settings of an account. Omitted fields, such as link, are cleared; PATCH keeps them.",
		Body:   MailSettings{},
		handle: withBody(func(c *call, q MailSettings) error {
			if err := fax.CheckMailAddress(q.Address); err != nil {
				return err
			}
			return c.putMailAccount(q)
		}),
	},
	{
		Method: http.MethodPatch,
		Path:   "/mail/accounts/{name}",
		ID:     "changeMailAccount",
		Says:   "Change the mail settings of an account. Omitted fields keep their values.",
		Body:   MailChange{},
		handle: withBody((*call).changeMailAccount),
	},
	{
		Method: http.MethodDelete,
		Path:   "/mail/accounts/{name}",
		ID:     "deleteMailAccount",
		Says:   "Remove the mail address of an account.",
		handle: noContent(func(c *call) error {
			return c.putMailAccount(MailSettings{})
		}),
	},
}

func (c *call) putMailAccount(q MailSettings) error {
	return c.visit.PutMailAccount(c.Context(), fax.MailAccount{Account: c.PathValue("name"), Address: q.Address, Senders: q.Senders, Notify: q.Notify, Link: q.Link, NoCover: q.NoCover})
}

func (c *call) changeMailAccount(q MailChange) error {
	all, err := c.visit.MailAccounts(c.Context())
	if err != nil {
		return err
	}
	m := fax.MailAccount{Account: norm.NFC.String(c.PathValue("name"))}
	if i := slices.IndexFunc(all, func(a fax.MailAccount) bool { return fax.Fold(a.Account) == fax.Fold(m.Account) }); i >= 0 {
		m = all[i]
	}
	patch(&m.Address, q.Address)
	patch(&m.Senders, q.Senders)
	patch(&m.Notify, q.Notify)
	patch(&m.Link, q.Link)
	patch(&m.NoCover, q.NoCover)
	m.Undecided = m.Undecided && q.Notify == nil
	if err := fax.CheckMailAddress(m.Address); err != nil {
		return err
	}
	return c.visit.PutMailAccount(c.Context(), m)
}

// patch sets field to the value that a PATCH request gives for it, if any.
func patch[T any](field, given *T) {
	if given != nil {
		*field = *given
	}
}
