package admin

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) dialPlanCommand() *cobra.Command {
	var asJSON bool
	list := &cobra.Command{
		Use: "list", Short: "List the dial plan's rules in evaluation order", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				rules, err := c.DialPlan(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(rules))
				}
				var rows [][]string
				for i := range rules {
					r := &rules[i]
					rows = append(rows, []string{strconv.Itoa(r.Place), ruleName(r), numbersOf(r), r.String() + goneText(r), delayText(r, r.Down), delayText(r, r.Closed), delayText(r, r.Busy)})
				}
				return a.Table("The dial plan is empty: faxes are sent on any free telephone line.", "POSITION NAME NUMBERS ACTION IF-DOWN IF-CLOSED IF-BUSY", rows)
			})
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	move := &cobra.Command{
		Use: "move NAME PLACE", Short: "Move a rule to another position in the dial plan (1 is the top)", Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			place, err := strconv.Atoi(args[1])
			if err != nil || place < 1 {
				return fax.Errorf(fax.Invalid, "invalid dial plan position %q; positions start at 1", args[1])
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.MovePlanRule(cmd.Context(), args[0], place); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "moved rule %s; see the order with: faxmesh admin dialplan list\n", terminal.Clean(args[0]))
				return nil
			})
		},
	}
	remove := a.RemoveCommand("NAME", "Remove rules", "", "removed rule %s", (*clientlib.Client).DropPlanRule)
	for _, c := range []*cobra.Command{move, remove} {
		c.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if cmd == move && len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return a.Complete(cmd, planWords)
		}
	}
	return terminal.Group(&cobra.Command{
		Use:   "dialplan",
		Short: "Manage the rules that choose a telephone line for each outgoing fax",
		Long: `Choose outgoing lines by number, with fallbacks.

Rules are evaluated from the top. The first one that matches the number and has
a usable line makes the call. If there is none, any free line does.`,
		Example: `  faxmesh admin dialplan add denmark +45 --site Copenhagen --busy 60
  faxmesh admin dialplan test "+45 33 12 34 56"
  faxmesh admin dialplan move denmark 1`,
	}, list, a.planRuleCommand(), move, a.testNumberCommand(), remove)
}

// planWords returns shell completions for the dial plan rules that can be moved or removed.
func planWords(ctx context.Context, c *clientlib.Client) (words []string, err error) {
	rules, err := c.DialPlan(ctx)
	for i := range rules {
		if r := &rules[i]; !r.Older {
			words = append(words, terminal.Clean(r.Name)+"\t"+terminal.Clean(numbersOf(r)+" "+r.String()))
		}
	}
	return words, err
}

func (a *app) planRuleCommand() *cobra.Command {
	var r fax.PlanRule
	var down, closed, busy string
	add := &cobra.Command{
		Use: "add NAME NUMBERS", Short: "Add or replace a dial plan rule", Args: cobra.ExactArgs(2),
		Long: `Add a rule to the dial plan, or replace the rule with that name.

NUMBERS is a prefix such as +45 or 030, a complete number with ? for any digit
such as "4??", or "*" for every number.

--down, --closed and --busy set the delay before falling through to the next rule
when the rule's lines are all down, outside their calling hours, or in use. Each
takes a number of seconds, "next" for no delay, or "wait" to never fall through.

A rule with --rewrite and no lines passes the new number to the rules below it.
A rule with neither allows any line and ends the evaluation.`,
		Example: `  faxmesh admin dialplan add denmark +45 --site Copenhagen --busy 60
  faxmesh admin dialplan add wards "4??" --inside Berlin --site Berlin
  faxmesh admin dialplan add moved "+49 30 5550199" --rewrite "+49 30 5550102"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Name, r.Numbers = args[0], args[1]
			for _, w := range []struct {
				text string
				to   *int
			}{{down, &r.Down}, {closed, &r.Closed}, {busy, &r.Busy}} {
				seconds, err := parseDelay(w.text)
				if err != nil {
					return err
				}
				*w.to = seconds
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.PutPlanRule(cmd.Context(), r); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "saved rule %s; try it with: faxmesh admin dialplan test NUMBER\n", terminal.Clean(r.Name))
				return nil
			})
		},
	}
	f := add.Flags()
	f.StringVar(&r.Site, "site", "", "send on the telephone lines of this site")
	f.StringVar(&r.Node, "node", "", "send on the telephone lines of this server")
	f.StringSliceVar(&r.Lines, "lines", nil, "send on these telephone lines, e.g. north/line1,north/line2")
	f.StringVar(&r.Rewrite, "rewrite", "", "number to dial instead; a * in it stands for the digits after the fixed prefix of NUMBERS")
	f.StringVar(&r.Inside, "inside", "", "treat NUMBERS as extensions of this site's PBX")
	f.IntVar(&r.Place, "place", 0, "position in the plan, starting at 1 (default: last)")
	f.StringVar(&down, "down", "5", "seconds to wait before trying the next rule when this rule's lines are all down")
	f.StringVar(&closed, "closed", "5", "seconds to wait before trying the next rule when this rule's lines are outside their calling hours")
	f.StringVar(&busy, "busy", "wait", "seconds to wait before trying the next rule when this rule's lines are all in use")
	add.MarkFlagsMutuallyExclusive("site", "node", "lines")
	return add
}

// parseDelay parses the delay before the next dial plan rule is tried: seconds, "next" or
// "wait".
func parseDelay(text string) (int, error) {
	switch text {
	case "wait":
		return fax.Stay, nil
	case "next":
		return 0, nil
	}
	seconds, err := strconv.Atoi(strings.TrimSuffix(text, "s"))
	if err != nil || seconds < 0 {
		return 0, fax.Errorf(fax.Invalid, "invalid delay %q; use a number of seconds, \"next\" (no delay) or \"wait\" (never try the next rule)", text)
	}
	return seconds, nil
}

// delayText formats how long rule r waits before the next rule is tried: "60s", "next" (no
// delay) or "wait" (forever). It returns "" if r selects no telephone lines.
func delayText(r *fax.PlanRule, seconds int) string {
	switch {
	case !r.NamesLines():
		return ""
	case r.Gone || seconds == 0:
		return "next"
	case seconds == fax.Stay:
		return "wait"
	}
	return strconv.Itoa(seconds) + "s"
}

func ruleName(r *fax.PlanRule) string {
	if r.Older {
		return "(dialrule)"
	}
	return terminal.Clean(r.Name)
}

func numbersOf(r *fax.PlanRule) string {
	if r.Inside != "" {
		return r.Numbers + " in " + terminal.Clean(r.Inside)
	}
	return r.Numbers
}

func goneText(r *fax.PlanRule) string {
	if r.Gone {
		return " (no longer in the cluster)"
	}
	return ""
}

func (a *app) testNumberCommand() *cobra.Command {
	var asJSON bool
	test := &cobra.Command{
		Use: "test NUMBER", Short: "Explain which line would call a number now, and why", Args: cobra.ExactArgs(1),
		Long: `Explain how a fax to NUMBER would be routed right now: how the number is parsed,
which rules match, what would be dialled on which line, and what would happen if
those lines were down. Nothing is dialled.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				t, err := c.TestNumber(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(t)
				}
				a.printNumberTest(t)
				return nil
			})
		},
	}
	test.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return test
}

func (a *app) printNumberTest(t fax.NumberTest) {
	fmt.Fprintf(a.Out, "Typed:    %s\nRead as:  %s\n", terminal.Clean(t.Typed), readAs(t))
	for i, r := range t.Rules {
		title, sign := "", "no "
		if i == 0 {
			title = "Rules:"
		}
		if r.Matches {
			sign = "yes"
		}
		fmt.Fprintf(a.Out, "%-9s %s %d %s, %s: %s\n", title, sign, r.Rule.Place, ruleName(&r.Rule), numbersOf(&r.Rule), terminal.Clean(r.Says))
	}
	if t.Refused != "" {
		fmt.Fprintf(a.Out, "Result:   never dialled: %s\n", terminal.Clean(t.Refused))
		return
	}
	if t.Inside != "" {
		fmt.Fprintf(a.Out, "Result:   delivered inside the cluster, without a telephone call, to %s\n", terminal.Clean(t.Inside))
		return
	}
	a.printCallTest("Result:", t.Now)
	if t.Else != nil {
		a.printCallTest("If down:", *t.Else)
	}
}

// readAs describes how the "dialplan test" command parsed a number. For a short or local
// number it also names the site.
func readAs(t fax.NumberTest) string {
	switch {
	case t.Number == "":
		return "not a valid number"
	case strings.ContainsAny(strings.Split(t.Number, ",")[0], "*#"):
		return t.Number + ", with a carrier service code"
	case t.Site != "":
		return fmt.Sprintf("%s, a short or local number at the site %s", t.Number, terminal.Clean(t.Site))
	}
	return t.Number
}

func (a *app) printCallTest(title string, c fax.CallTest) {
	switch {
	case c.Waits != "":
		fmt.Fprintf(a.Out, "%-9s the fax waits: %s\n", title, terminal.Clean(c.Waits))
	case c.Refused != "":
		fmt.Fprintf(a.Out, "%-9s line %s/%s is chosen but refuses to dial: %s\n", title, terminal.Clean(c.Node), terminal.Clean(c.Line), terminal.Clean(c.Refused))
	default:
		fmt.Fprintf(a.Out, "%-9s %s/%s dials %s\n", title, terminal.Clean(c.Node), terminal.Clean(c.Line), terminal.Clean(c.Dials))
	}
	if c.Note != "" {
		fmt.Fprintf(a.Out, "%-9s %s\n", "", terminal.Clean(c.Note))
	}
	if c.Ahead > 0 {
		fmt.Fprintf(a.Out, "%-9s Faxes waiting for the same lines: %d\n", "", c.Ahead)
	}
}
