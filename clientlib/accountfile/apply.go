package accountfile

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Admin is an administrator's session, such as a *clientlib.Client.
type Admin interface {
	Session() fax.Session
	Accounts(context.Context) ([]fax.Account, error)
	Groups(context.Context) ([]fax.Group, error)
	Departments(context.Context) ([]fax.Department, error)
	MailAccounts(context.Context) ([]fax.MailAccount, error)
	PasswordRules(context.Context) (fax.PasswordRules, error)

	AddAccount(ctx context.Context, name, password string, rights fax.Rights) error
	AddAccountWithTemporaryPassword(ctx context.Context, name, password string, rights fax.Rights) error
	SetRights(ctx context.Context, name string, rights fax.Rights) error
	SetGroups(ctx context.Context, account string, groups []string) error
	EditDepartment(ctx context.Context, name string, edit fax.DepartmentEdit) error
	PutMailAccount(context.Context, fax.MailAccount) error
}

// namer is an Admin that can set full names.
type namer interface {
	SetFullName(ctx context.Context, account, fullName string) error
}

// Load reads the state that MakePlan needs. checkPassword becomes State.CheckPassword.
func Load(ctx context.Context, a Admin, checkPassword func(account, password string) error) (s State, err error) {
	s.Importer, s.CheckPassword = a.Session().Account, checkPassword
	if s.Accounts, err = a.Accounts(ctx); err != nil {
		return s, err
	}
	if s.Groups, err = a.Groups(ctx); err != nil {
		return s, err
	}
	if s.Departments, err = a.Departments(ctx); err != nil {
		return s, err
	}
	if s.Rules, err = a.PasswordRules(ctx); err != nil {
		return s, err
	}
	if s.Numbers, err = loadNumbers(ctx, a, s.Departments); err != nil {
		return s, err
	}
	s.Mail, err = a.MailAccounts(ctx)
	return s, err
}

// Apply is like Run, but returns the warnings as an error after it has made all other changes.
func (p Plan) Apply(ctx context.Context, a Admin, progress func(done int)) error {
	warnings, err := p.Run(ctx, a, progress)
	if err == nil && len(warnings) > 0 {
		return fax.Errorf(fax.Invalid, "%v", strings.Join(warnings, "; "))
	}
	return err
}

// Run makes the changes in order, and calls progress with the number that are complete.
// It stops at the first failure. A cluster that cannot store full names yet gets the other changes.
// A fax number that the server refuses causes only a warning.
func (p Plan) Run(ctx context.Context, a Admin, progress func(done int)) (warnings []string, _ error) {
	if len(p.Problems) > 0 {
		return nil, fax.Errorf(fax.Invalid, "nothing was imported; correct the file and import it again")
	}
	var unnamed error
	for i, c := range p.Changes {
		err := c.apply(ctx, a)
		if err == nil {
			var refused []string
			refused, err = c.giveNumbers(ctx, a)
			warnings = append(warnings, refused...)
		}
		if n, ok := a.(namer); ok && err == nil && unnamed == nil && c.FullName != "" {
			if err = n.SetFullName(ctx, c.Account, c.FullName); fax.KindOf(err) == fax.Unsupported {
				unnamed, err = fmt.Errorf("everything but the full names was imported: %w", err), nil
			}
		}
		if err != nil {
			if errors.Is(err, context.Canceled) {
				err = errors.New("interrupted") // callers shorten a cancellation to this word, which would drop the rest
			}
			return warnings, fmt.Errorf("%s: %w; the import stopped after %d of %d accounts; import the file again to continue",
				c.place, err, i, len(p.Changes))
		}
		progress(i + 1)
	}
	return warnings, unnamed
}

func (c Change) apply(ctx context.Context, a Admin) (err error) {
	switch {
	case c.New && c.password == "":
		err = a.AddAccount(ctx, c.Account, "", c.rights)
	case c.New:
		err = a.AddAccountWithTemporaryPassword(ctx, c.Account, c.password, c.rights) // others have seen the password
	case c.Rights != "":
		err = a.SetRights(ctx, c.Account, c.rights)
	}
	if err == nil && len(c.Groups) > 0 {
		err = a.SetGroups(ctx, c.Account, slices.Concat(c.hadGroups, c.Groups))
	}
	if err != nil {
		return err
	}
	for _, d := range c.Departments {
		err = errors.Join(err, a.EditDepartment(ctx, d, fax.DepartmentEdit{Members: []string{c.Account}}))
	}
	if err == nil && c.Mail != "" {
		err = a.PutMailAccount(ctx, c.mail)
	}
	return err
}
