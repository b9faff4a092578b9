package book

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type entryFlags struct {
	name, given, family, company, department, title, notes string
	numbers                                                map[fax.NumberKind]*[]string
	mails, categories, dropNumbers, dropMails, dropWords   []string
	favourite, addNumbers                                  bool
}

func (e *entryFlags) flags(cmd *cobra.Command, edit bool) {
	f := cmd.Flags()
	if edit {
		f.StringVar(&e.name, "name", "", "new name")
		f.BoolVar(&e.addNumbers, "add", false, "keep the entry's existing numbers and append the new ones")
		f.StringArrayVar(&e.dropNumbers, "remove-number", nil, "number to remove (repeatable)")
		f.StringArrayVar(&e.dropMails, "remove-mail", nil, "email address to remove (repeatable)")
		f.StringArrayVar(&e.dropWords, "remove-category", nil, "category to remove (repeatable)")
	}
	f.StringVar(&e.given, "given", "", "given name")
	f.StringVar(&e.family, "family", "", "family name")
	f.StringVar(&e.company, "company", "", "company")
	f.StringVar(&e.department, "department", "", "department")
	f.StringVar(&e.title, "title", "", "title")
	f.StringVar(&e.notes, "notes", "", "notes")
	f.BoolVar(&e.favourite, "favourite", false, "list the entry first in searches (--favourite=false to undo)")
	f.StringArrayVar(&e.mails, "mail", nil, "email address (repeatable)")
	f.StringArrayVar(&e.categories, "category", nil, "category (repeatable)")
	e.numbers = map[fax.NumberKind]*[]string{}
	for kind, help := range map[fax.NumberKind]string{fax.FaxNumber: "fax number", fax.FaxHome: "home fax number", fax.WorkNumber: "work phone number",
		fax.HomeNumber: "home phone number", fax.MobileNumber: "mobile phone number", fax.OtherNumber: "other number"} {
		flag := string(kind)
		if kind == fax.HomeNumber { // --home is a global flag
			flag = "home-phone"
		}
		e.numbers[kind] = f.StringArray(flag, nil, help+" (repeatable)")
	}
}

func (e *entryFlags) apply(cmd *cobra.Command, to *fax.Entry) {
	for flag, text := range map[string][2]*string{"name": {&to.Name, &e.name}, "given": {&to.Given, &e.given}, "family": {&to.Family, &e.family},
		"company": {&to.Company, &e.company}, "department": {&to.Department, &e.department}, "title": {&to.Title, &e.title}, "notes": {&to.Notes, &e.notes}} {
		if cmd.Flags().Changed(flag) {
			*text[0] = *text[1]
		}
	}
	if cmd.Flags().Changed("favourite") {
		to.Favourite = e.favourite
	}
	to.Mails = slices.DeleteFunc(slices.Clone(to.Mails), func(m fax.Mail) bool { return slices.Contains(e.dropMails, m.Address) })
	to.Categories = slices.DeleteFunc(slices.Clone(to.Categories), func(s string) bool { return slices.Contains(e.dropWords, s) })
	for _, kind := range fax.NumberKinds() {
		to.Numbers = e.applyNumbers(slices.Clone(to.Numbers), kind)
	}
	for _, address := range e.mails {
		if !slices.ContainsFunc(to.Mails, func(m fax.Mail) bool { return m.Address == address }) {
			to.Mails = append(to.Mails, fax.Mail{Address: address})
		}
	}
	for _, word := range e.categories {
		if !slices.Contains(to.Categories, word) {
			to.Categories = append(to.Categories, word)
		}
	}
}

// applyNumbers applies the flags for one kind of number, such as fax, to an address book entry's
// numbers and returns the result. New numbers take the place of those named by --remove-number.
// Without that flag they overwrite the first existing numbers or, with --add, are appended.
func (e *entryFlags) applyNumbers(numbers []fax.Reachable, kind fax.NumberKind) []fax.Reachable {
	removed := func(r fax.Reachable) bool {
		return r.Kind == kind && slices.ContainsFunc(e.dropNumbers, sameNumber(r.Number))
	}
	var given []fax.Reachable
	for _, number := range *e.numbers[kind] {
		given = append(given, fax.Reachable{Number: number, Kind: kind})
	}
	if len(given) > 0 && !e.addNumbers && !slices.ContainsFunc(numbers, removed) {
		for i, r := range intake.PreferredFirst(numbers) { // the first given number is to be dialled
			r.Preferred = r.Preferred && (r.Kind != kind || sameNumber(r.Number)(given[0].Number))
			numbers[i] = r
		}
		return intake.ReplaceNumbers(numbers, given)
	}
	for _, r := range given {
		if i := slices.IndexFunc(numbers, func(have fax.Reachable) bool { return have.Kind == kind && sameNumber(have.Number)(r.Number) }); i >= 0 {
			numbers[i].Number = r.Number
		} else if i := slices.IndexFunc(numbers, removed); i >= 0 {
			r.Preferred = numbers[i].Preferred
			numbers[i] = r
		} else {
			numbers = append(numbers, r)
		}
	}
	return slices.DeleteFunc(numbers, func(r fax.Reachable) bool {
		return removed(r) && !slices.ContainsFunc(*e.numbers[kind], sameNumber(r.Number))
	})
}

func sameNumber(number string) func(string) bool {
	return func(other string) bool { return fax.Digits(other) == fax.Digits(number) }
}

func (a *app) bookAdd() *cobra.Command {
	var in bookFlag
	var e entryFlags
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "add NAME [FAX-NUMBER]",
		Short: "Add an entry",
		Example: `  faxmesh book add "Anna Müller" "+49 30 1234" --company Court
  faxmesh book add Registry --fax 0301 --work 0302 --shared Office`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			numbers := e.numbers[fax.FaxNumber]
			*numbers = append(slices.Clone(args[1:]), *numbers...)
			now := fax.Entry{ID: clientlib.NewID(), Name: args[0]}
			e.apply(cmd, &now)
			change := fax.EntryChange{Now: &now}
			if err := change.Check(); err != nil {
				return &terminal.Error{Status: terminal.Usage, Err: err}
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if _, err := c.EditBook(cmd.Context(), in.name, change); err != nil {
					return err
				}
				if asJSON {
					return a.JSON(now)
				}
				a.PrintLine("added %s with ID %s", terminal.Clean(now.Called()), now.ID)
				return nil
			})
		},
	}
	in.flag(cmd)
	e.flags(cmd, false)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the entry as JSON")
	return cmd
}

func (a *app) bookEdit() *cobra.Command {
	var in bookFlag
	var e entryFlags
	cmd := &cobra.Command{
		Use:   "edit ENTRY",
		Short: "Change an entry",
		Long: `Change an entry. Other fields keep their values, including concurrent changes by
other users. An empty value clears a field. A number replaces the first one of its
kind, or the one given with --remove-number; --add keeps the old ones. Email
addresses and categories are added.`,
		Example: `  faxmesh book edit "Anna Müller" --title Judge --mobile "0177 123"
  faxmesh book edit "Anna Müller" --add --fax "+49 30 5678"
  faxmesh book edit "Anna Müller" --remove-number "+49 30 1234" --company ""`,
		Args: cobra.ExactArgs(1), ValidArgsFunction: a.CompleteNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				was, err := findEntry(cmd.Context(), c, in.name, args[0])
				if err != nil {
					return err
				}
				now := was
				e.apply(cmd, &now)
				if _, err := c.EditBook(cmd.Context(), in.name, fax.EntryChange{Was: &was, Now: &now}); err != nil {
					return err
				}
				a.PrintLine("updated %s", terminal.Clean(now.Called()))
				a.printDifferences(intake.Differences(&was, &now))
				return nil
			})
		},
	}
	in.flag(cmd)
	e.flags(cmd, true)
	return cmd
}
