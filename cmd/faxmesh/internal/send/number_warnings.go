package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// confirmFlags are the flags that confirm suspicious numbers in advance.
type confirmFlags struct {
	confirm []string
	yes     bool
}

func (s *confirmFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&s.confirm, "confirm", nil,
		"confirm a new fax number by entering it again, or choose an entry's area by its complete number (repeatable)")
	cmd.Flags().BoolVarP(&s.yes, "yes", "y", false, "do not ask for confirmation of new fax numbers that may be mistyped")
}

// confirmNumbers asks the user about possibly mistyped numbers and returns the confirmed ones.
// Without a terminal it asks nothing; the node then warns about such numbers or refuses them.
func (a *app) confirmNumbers(ctx context.Context, c *clientlib.Client, s confirmFlags, numbers ...string) ([]string, error) {
	if s.yes || !a.Asking() || len(numbers) == 0 {
		return s.confirm, nil
	}
	doubts, err := c.Doubts(ctx, numbers)
	if err != nil && fax.KindOf(err) != fax.Unsupported { // older nodes have no number warnings
		return nil, err
	}
	confirmed := slices.Clone(s.confirm)
	for _, d := range doubts {
		if d.Choices != nil {
			number, err := a.chooseNumber(d, confirmed)
			if err != nil {
				return nil, err
			}
			confirmed = append(confirmed, number)
			continue
		}
		if slices.ContainsFunc(confirmed, func(n string) bool { return callsSame(n, d.Number) }) {
			continue
		}
		if err := a.confirm(d); err != nil {
			return nil, err
		}
		confirmed = append(confirmed, d.Number)
	}
	return confirmed, nil
}

// chooseNumber returns one of d.Choices: the confirmed one, or else the one that the user selects.
func (a *app) chooseNumber(d fax.Doubt, confirmed []string) (string, error) {
	if number := d.Chosen(confirmed); number != "" {
		return number, nil
	}
	question := terminal.Clean(d.Why)
	for i, number := range d.Choices {
		question += fmt.Sprintf("\n  %d) %s", i+1, terminal.Clean(phone.Redact(number)))
	}
	answer, err := a.Line(question + "\nWhich number is meant? ")
	if i, _ := strconv.Atoi(strings.TrimSpace(answer)); i >= 1 && i <= len(d.Choices) {
		return d.Choices[i-1], err
	}
	return "", cmp.Or(err, errors.New("no number was chosen; nothing was sent"))
}

func (a *app) confirm(d fax.Doubt) error {
	if d.Never {
		return fmt.Errorf("%s", terminal.Clean(d.Why))
	}
	if !d.Twice {
		yes, err := a.Confirm(terminal.Clean(d.Why) + " Send it there?")
		if err == nil && !yes {
			err = fmt.Errorf("nothing was sent")
		}
		return err
	}
	again, err := a.Line(terminal.Clean(d.Why) + " Type the number again: ")
	if err == nil && !callsSame(again, d.Number) {
		err = terminal.Usagef("%s does not match %s; nothing was sent", terminal.Clean(again), terminal.Clean(d.Number))
	}
	return err
}

func targetNumbers(targets []target) (numbers []string) {
	for _, t := range targets {
		numbers = append(numbers, t.number)
	}
	return numbers
}
