package send

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/book"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// recipients resolves each input, a number or an address book name, and drops duplicates. It
// fails if a name is unknown. The book and onlyBook parameters are as for findRecipient.
func (a *app) recipients(ctx context.Context, c *clientlib.Client, inputs []string, book string, onlyBook bool) ([]target, error) {
	var all []target
	var errs []error // report all errors together
	for _, words := range inputs {
		if !strings.ContainsFunc(words, unicode.IsLetter) {
			number, err := fax.ReadNumber(words)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			all = append(all, target{number: number})
			continue
		}
		found, err := findRecipient(ctx, c, words, book, onlyBook)
		if fax.KindOf(err) == fax.NotFound { // a number may contain letters: 0301 ext. 12
			number, unread := fax.ReadNumber(words)
			if unread == nil {
				all = append(all, target{number: number})
				continue
			}
			if phone.Meant(words) {
				errs = append(errs, unread)
				continue
			}
		}
		if fax.KindOf(err) == fax.NotFound {
			errs = append(errs, err)
			continue
		}
		if err != nil {
			return nil, err
		}
		more, err := a.expandRecipient(ctx, c, found)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	var once []target
	for _, t := range all {
		i := slices.IndexFunc(once, func(o target) bool { return callsSame(o.number, t.number) })
		if i < 0 {
			once = append(once, t)
		} else if once[i].number != t.number {
			fmt.Fprintf(a.Err, "%s and %s are the same number: only one fax is sent\n", terminal.Clean(phone.Redact(once[i].number)), terminal.Clean(phone.Redact(t.number)))
		}
	}
	return once, nil
}

// callsSame reports whether two numbers reach the same telephone.
func callsSame(a, b string) bool {
	one, err := phone.Read(a)
	if err != nil {
		return a == b
	}
	other, err := phone.Read(b)
	return err == nil && one.Same(other)
}

// findRecipient looks up an address book entry or group. It prefers a match in the given shared
// address book. If onlyBook is true, it searches no other book.
func findRecipient(ctx context.Context, c *clientlib.Client, nameOrID, bookName string, onlyBook bool) (fax.Found, error) {
	if fax.CheckBookID("entry", nameOrID) == nil {
		if e, err := c.EntriesOf(ctx, bookName, []string{nameOrID}); err == nil && len(e) == 1 {
			return fax.Found{Book: bookName, Entry: &e[0]}, nil
		}
	}
	found, err := c.Find(ctx, clientlib.Search{Words: nameOrID, Book: bookName, All: !onlyBook})
	if err != nil {
		return fax.Found{}, err
	}
	near := cli.BestMatches(nameOrID, found)
	if preferred := slices.DeleteFunc(slices.Clone(near), func(f fax.Found) bool { return f.Book != bookName }); bookName != "" && len(preferred) > 0 {
		near = preferred
	}
	if len(near) > 1 && oneNumber(near) { // the same contact in two books
		near = near[:1]
	}
	switch {
	case len(near) == 1:
		return near[0], nil
	case len(near) > 1:
		return fax.Found{}, book.Ambiguous(nameOrID, near)
	case len(found) > 0:
		return fax.Found{}, fmt.Errorf(
			"%w\nsimilar names: %w",
			fax.Errorf(fax.NotFound, "recipient %q is not a fax number, and no address book entry or group has that name",
				nameOrID),
			book.Ambiguous(nameOrID, found),
		)
	}
	return fax.Found{}, fax.Errorf(fax.NotFound, "%q is neither a number nor the name of an entry or a group; see: faxmesh book find", nameOrID)
}

// oneNumber reports whether all matches have the same fax number.
func oneNumber(found []fax.Found) bool {
	number := ""
	for _, f := range found {
		if f.Entry == nil {
			return false
		}
		to, err := f.Entry.FaxTo()
		if err != nil || number != "" && fax.Digits(to) != number {
			return false
		}
		number = fax.Digits(to)
	}
	return true
}

// expandRecipient returns and prints the recipients in an address book entry or group.
func (a *app) expandRecipient(ctx context.Context, c *clientlib.Client, f fax.Found) (all []target, err error) {
	if f.Entry != nil {
		to, err := f.Entry.FaxTo()
		if err == nil {
			fmt.Fprintf(a.Err, "%s: %s\n", terminal.Clean(f.Entry.Called()), terminal.Clean(to))
		}
		return []target{{to, f.Entry.Called(), f.Entry.Company}}, err
	}
	g, err := c.BookGroup(ctx, f.Book, f.Group.ID)
	if err != nil {
		return nil, err
	}
	entries, err := book.MembersOf(ctx, c, f.Book, g)
	if err != nil {
		return nil, err
	}
	for i := range entries {
		to, err := entries[i].FaxTo()
		if m := slices.IndexFunc(g.Members, func(m fax.Member) bool { return m.Entry == entries[i].ID }); m >= 0 && g.Members[m].Number != "" {
			to, err = g.Members[m].FaxTo(&entries[i])
		}
		if err != nil {
			return nil, fmt.Errorf("group %s: %w; nothing was sent", terminal.Clean(g.Name), err)
		}
		fmt.Fprintf(a.Err, "%s, %s: %s\n", terminal.Clean(g.Name), terminal.Clean(entries[i].Called()), terminal.Clean(to))
		all = append(all, target{to, entries[i].Called(), entries[i].Company})
	}
	if len(all) == 0 {
		return nil, fax.Errorf(fax.NotFound, "group %q is empty", g.Name)
	}
	return all, nil
}
