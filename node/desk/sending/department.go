package sending

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// SendsFor returns the values that the caller may give to fax.Order.Department, the default first.
// original is the fax that the new one copies or answers, or "".
func (s Sending) SendsFor(ctx context.Context, original string) ([]string, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return nil, err
	}
	p, err := s.cfg.Books.Under(s.Person).ProfileOf(a)
	if err != nil {
		return nil, err
	}
	return s.sendsFor(ctx, a, p, original)
}

func (s Sending) sendsFor(ctx context.Context, a fax.Account, p fax.Profile, original string) ([]string, error) {
	v, preset := sight.Of(s.Office, a), p.Find(fax.DepartmentSetting)
	own, err := v.Departments(func(fax.Membership) bool { return true })
	if err != nil || original == "" {
		return choicesForNew(own, preset), err
	}
	var inherited []string
	f, err := access.Found(ctx, s.Office, func() (sight.Fax, error) { return v.Find(original) })
	if err == nil {
		inherited, err = s.Ledger.DepartmentsOfFax(f.ID)
	} else if fax.KindOf(err) == fax.NotFound { // a reply can outlast its original, and a copy is refused later
		err = nil
	}
	return choicesForCopy(own, inherited, preset), err
}

// choicesForNew puts first the profile's preset, or else the only department, or else fax.Personally.
func choicesForNew(departments []string, preset fax.Setting) []string {
	choices := slices.Concat([]string{fax.Personally}, departments)
	if len(departments) == 1 {
		slices.Reverse(choices)
	}
	if i := indexOfName(choices, preset.Value); i > 0 {
		choices = slices.Concat(choices[i:i+1], choices[:i], choices[i+1:])
	}
	if preset.Locked {
		return choices[:1]
	}
	return choices
}

// choicesForCopy is choicesForNew for a copy of, or a reply to, a fax of the inherited departments.
func choicesForCopy(own, inherited []string, preset fax.Setting) []string {
	shared := slices.DeleteFunc(slices.Clone(inherited), func(name string) bool { return !fax.Names(own, name) })
	switch {
	case len(inherited) == 0:
		return choicesForNew(own, fax.Setting{Value: fax.Personally, Locked: preset.Locked})
	case len(inherited) == 1:
		return inherited
	case len(shared) == 1:
		return shared
	}
	return choicesForNew(shared, preset)
}

func indexOfName(names []string, name string) int {
	return slices.IndexFunc(names, func(have string) bool { return fax.Fold(have) == fax.Fold(naming.Composed(name)) })
}

// chooseDepartment checks o.Department, or sets it to the default.
func (s Sending) chooseDepartment(ctx context.Context, a fax.Account, p fax.Profile, o *fax.Order) error {
	original := cmp.Or(o.Original, o.InReplyTo)
	choices, err := s.sendsFor(ctx, a, p, original)
	if err != nil {
		return err
	}
	switch i, preset := indexOfName(choices, cmp.Or(o.Department, choices[0])), p.Find(fax.DepartmentSetting); {
	case i >= 0:
		o.Department = choices[i]
		return nil
	case original != "":
		return fax.Errorf(fax.NotAllowed, "a reply or copy keeps the department of its original")
	case preset.Locked:
		return fax.LockedSetting(preset.Key, preset.Value)
	}
	return fax.Errorf(fax.NotAllowed, "you cannot send for %.80q, because it is not one of your departments", o.Department)
}
