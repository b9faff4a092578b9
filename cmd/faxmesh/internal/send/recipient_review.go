package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/recipients"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// listDirectory implements recipients.Directory with a node.
type listDirectory struct {
	ctx    context.Context
	client *clientlib.Client
	find   func(names ...string) ([]target, error)
}

func (d listDirectory) Lookup(name string) (all []fax.Recipient, err error) {
	found, err := d.find(name)
	for _, t := range found {
		all = append(all, fax.Recipient{Number: t.number, Name: t.name, Company: t.company})
	}
	return all, err
}

func (d listDirectory) Canonicalize(rows []*recipients.Row) error {
	numbers := make([]wire.ListedNumber, len(rows))
	for i, r := range rows {
		numbers[i] = wire.ListedNumber{Number: r.Input(), Country: r.Country}
	}
	resolved, err := d.client.ResolveNumbers(d.ctx, numbers)
	for i, n := range resolved {
		rows[i].To, rows[i].Problem = n.To, n.Refusal
	}
	if fax.KindOf(err) != fax.Unsupported {
		return err
	}
	for _, r := range rows { // an older node checks the numbers when the fax is submitted
		if r.To = phone.Plus(fax.Digits(r.Number)); r.Country != "" {
			r.Problem = "this server is too old to use the country of a row; write the number with + and the country code"
		}
	}
	return nil
}

// reviewRecipients resolves the recipients on the command line and in the files, and prints them. It
// fails if a list cannot be sent, or if the user at a terminal declines.
func (a *app) reviewRecipients(d listDirectory, s *sendOptions) (targets []target, err error) {
	lists := s.lists.read
	if len(s.numbers) > 0 {
		given, err := d.find(s.numbers...)
		if err != nil {
			return nil, err
		}
		l := &recipients.List{}
		for i, t := range given {
			l.Rows = append(l.Rows, recipients.Row{Line: i + 1, Name: t.name, Company: t.company, Number: t.number})
		}
		lists = append(slices.Clone(lists), namedList{List: l}) // last, so that a duplicate keeps its name from a file
	}
	var all []*recipients.List
	for _, l := range lists {
		all = append(all, l.List)
	}
	if err := recipients.Resolve(d, all...); err != nil {
		return nil, err
	}
	var errs []error
	for _, l := range lists {
		errs = append(errs, a.printList(l, s))
		if err := l.Err(); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w; nothing was sent", l.title(), err))
		}
		for _, r := range l.Recipients() {
			targets = append(targets, target{r.Number, r.Name, r.Company})
		}
	}
	switch err := errors.Join(errs...); {
	case err != nil:
		return nil, err
	case len(targets) == 0:
		return nil, fax.Errorf(fax.Invalid, "every row is left out; nothing was sent")
	case s.lists.dryRun, s.confirm.yes, !a.Asking():
		return targets, nil
	}
	yes, err := a.Confirm(fmt.Sprintf("Recipients: %d. Send the fax?", len(targets)))
	if err == nil && !yes {
		err = errors.New("nothing was sent")
	}
	return targets, err
}

func (l namedList) title() string { return cmp.Or(terminal.Clean(l.File), "command line") }

// printList prints a resolved list: as the result of --dry-run, and otherwise to standard error.
func (a *app) printList(l namedList, s *sendOptions) error {
	l.List = new(l.Redacted())
	switch {
	case !s.lists.dryRun:
		return l.print(a.Err)
	case s.json:
		return a.JSONLine(l)
	}
	return l.print(a.Out)
}

func (l namedList) print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, l.title())
	if l.Sheet != "" {
		fmt.Fprintf(w, ", sheet %q", l.Sheet)
	}
	if len(l.Used) > 0 {
		fmt.Fprintf(w, ", column %s", quoted(l.Used, " or else "))
	}
	fmt.Fprintln(w, ":")
	var leftOut, problems []string
	for _, r := range l.Rows {
		name := terminal.Clean(cmp.Or(r.Name, r.Company))
		switch {
		case r.Problem != "":
			problems = append(problems, fmt.Sprintf("line %d: %s", r.Line, terminal.Clean(r.Problem)))
		case r.LeftOut != "":
			leftOut = append(leftOut, strings.TrimSuffix(fmt.Sprintf("line %d: %s (%s)", r.Line, terminal.Clean(r.LeftOut), name), " ()"))
		default:
			fmt.Fprintf(w, "  line %d\t%s\t%s\t%s\n", r.Line, terminal.Clean(r.To), terminal.Clean(r.Number), cli.Dash(name))
		}
	}
	for _, f := range l.Warnings {
		problems = append(problems, fmt.Sprintf("line %d: %s", f.Line, terminal.Clean(f.Text)))
	}
	if others := slices.DeleteFunc(slices.Clone(l.Sheets), func(name string) bool { return name == l.Sheet }); len(others) > 0 {
		leftOut = append(leftOut, "other sheets: "+quoted(others, ", "))
	}
	if len(l.Ignored) > 0 {
		leftOut = append(leftOut, "ignored columns: "+terminal.Clean(strings.Join(l.Ignored, ", ")))
	}
	for i, lines := range [][]string{leftOut, problems} {
		if len(lines) > 0 {
			fmt.Fprintf(w, "%s:\n  %s\n", []string{"left out", "problems"}[i], strings.Join(lines, "\n  "))
		}
	}
	return w.Flush()
}
