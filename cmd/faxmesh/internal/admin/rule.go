package admin

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) routingRuleCommand() *cobra.Command {
	var asJSON bool
	list := &cobra.Command{
		Use: "list", Short: "List the rules in evaluation order", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				rules, err := c.RoutingRules(cmd.Context())
				if err != nil {
					return err
				}
				routes, err := c.Routes(cmd.Context())
				if err != nil {
					return err
				}
				all, rows := []listedRule{}, [][]string{}
				for _, r := range rules {
					all, rows = append(all, listedRule{RoutingRule: r}), append(rows, []string{strconv.Itoa(r.Place), r.Name, r.Conditions(), r.Actions()})
				}
				for _, route := range slices.Backward(routes) { // the default has the lowest key
					row := routeRow(route)
					rule := fax.RoutingRule{Name: row[1], Called: strings.Fields(fax.Digits(route.Number)), Callers: strings.Fields(fax.Digits(route.Caller)), Accounts: route.Accounts}
					all, rows = append(all, listedRule{rule, true}), append(rows, row)
				}
				if asJSON {
					return a.JSON(all)
				}
				return a.Table("No rules: a received fax goes to the department with its number, or is unassigned.", "POSITION NAME MATCHES ACTIONS", rows)
			})
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	move := &cobra.Command{
		Use: "move NAME PLACE", Short: "Move a rule to another position (1 is the top)", Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			place, err := strconv.Atoi(args[1])
			if err != nil || place < 1 {
				return terminal.Usagef("invalid position %q; positions start at 1", args[1])
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.MoveRoutingRule(cmd.Context(), args[0], place); err != nil {
					return err
				}
				a.PrintLine("moved rule %s", terminal.Clean(args[0]))
				return nil
			})
		},
	}
	return terminal.Group(&cobra.Command{
		Use:   "rule",
		Short: "Assign, mail, print, store, forward or junk received faxes by rule",
		Long: `Rules decide what happens to a received fax. They are evaluated from the top, and
the first one that matches ends the search unless it has --continue. If no rule
assigns the fax, it goes to the owner of the called number, or else to the
default accounts.`,
		Example: `  faxmesh admin rule add ward12 --called 5550120..29 --department wards --print ward12
  faxmesh admin rule add adverts --station "TONER*" --junk --place 1
  faxmesh admin rule default reception
  faxmesh admin rule test 5550123 --caller 0401234`,
	}, list, a.addRoutingRuleCommand(), move, a.defaultRuleCommand(), a.testRoutingCommand(), a.RemoveCommand("NAME", "Remove rules", "", "removed rule %s", (*clientlib.Client).DropRoutingRule))
}

// listedRule is an element of "rule list --json".
type listedRule struct {
	fax.RoutingRule
	Route bool `json:"route,omitempty"` // a route or the default, which has no place
}

// routeRow shows a route in the list of rules, after which it applies.
func routeRow(r fax.Route) []string {
	name, matches := "(route)", "to "+cmp.Or(r.Number, "any number")+ofCaller(r.Caller)
	if r.Number+r.Caller == "" {
		name, matches = "(default)", "every other fax"
	}
	return []string{"-", name, matches, "assign to " + strings.Join(r.Accounts, ", ")}
}

func (a *app) defaultRuleCommand() *cobra.Command {
	var none bool
	cmd := &cobra.Command{
		Use: "default ACCOUNT...", Short: "Choose who gets the faxes that no rule or department assigns", Args: cobra.MaximumNArgs(fax.MaxAssign),
		RunE: func(cmd *cobra.Command, accounts []string) error {
			if none == (len(accounts) > 0) {
				return terminal.Usagef("give either accounts or --none")
			}
			return a.putRoute(cmd, fax.Route{Accounts: accounts}, "all other faxes go to "+cmp.Or(terminal.Clean(strings.Join(accounts, ", ")), "the list of unassigned faxes"))
		},
	}
	cmd.Flags().BoolVar(&none, "none", false, "leave such faxes unassigned")
	return cmd
}

func (a *app) addRoutingRuleCommand() *cobra.Command {
	var r fax.RoutingRule
	add := &cobra.Command{
		Use: "add NAME", Short: "Add a rule, or replace the rule with that name", Args: cobra.ExactArgs(1),
		Long: `Add a rule, or replace the rule with that name.

A fax must meet every condition. Repeat a flag to give alternatives. A trailing *
matches any rest, FIRST..LAST is a range of numbers or sub-addresses, and "none"
matches a missing caller ID, station ID or sub-address. A rule without conditions
matches every fax. A rule without actions exempts its faxes from later rules.

With --code, --text or --to-sender, a fax that meets the other conditions is listed
only once it has been read. If that takes longer than --wait, the rule does not match.`,
		Example: `  faxmesh admin rule add archive --folder records --continue
  faxmesh admin rule add lab --caller "+49 40 5550*" --account lab --mail lab@example.org --link-only
  faxmesh admin rule add night --hours "18:00-07:00, Sat-Sun" --zone Europe/Berlin --forward 5550199`,
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Name = args[0]
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.PutRoutingRule(cmd.Context(), r); err != nil {
					return err
				}
				a.PrintLine("saved rule %s; try it with: faxmesh admin rule test NUMBER", terminal.Clean(r.Name))
				if r.Continue && r.Place == 0 && r.Conditions() == new(fax.RoutingRule).Conditions() {
					rules, _ := c.RoutingRules(cmd.Context()) // an error only suppresses the warning
					a.warnIfHidden(r.Name, rules)
				}
				return nil
			})
		},
	}
	f := add.Flags()
	f.SortFlags = false
	f.StringSliceVar(&r.Lines, "line", nil, "match faxes received on this line: NODE/LINE or NODE/*")
	f.StringSliceVar(&r.Called, "called", nil, "match this called number, prefix or range")
	f.StringSliceVar(&r.Callers, "caller", nil, "match this caller ID, prefix or range")
	f.StringArrayVar(&r.Stations, "station", nil, "match this station ID or prefix")
	f.StringSliceVar(&r.Subaddresses, "subaddress", nil, "match this sub-address, prefix or range")
	f.StringArrayVar(&r.Codes, "code", nil, "match a bar code with this value or prefix")
	f.StringArrayVar(&r.Texts, "text", nil, "match these words in the recognized text")
	f.IntVar(&r.Wait, "wait", 0, "seconds to wait for --code and --text, up to 600 (default 60)")
	f.StringVar(&r.Hours, "hours", "", `match at these times, such as "Mon-Fri 08:00-17:00"`)
	f.StringVar(&r.Zone, "zone", "", "time zone of --hours, such as Europe/Berlin")
	f.BoolVar(&r.ToSender, "to-sender", false, "match answers to faxes sent with --expect-answer, and assign them to the sender")
	f.StringSliceVar(&r.Accounts, "account", nil, "assign the fax to this account")
	f.StringSliceVar(&r.Departments, "department", nil, "assign the fax to this department")
	f.StringSliceVar(&r.Mail, "mail", nil, "mail the fax to this address")
	f.BoolVar(&r.LinkOnly, "link-only", false, "mail a link instead of the pages")
	f.StringSliceVar(&r.Printers, "print", nil, "print the fax on this printer: QUEUE or NODE/QUEUE")
	f.StringSliceVar(&r.Folders, "folder", nil, "write the fax to this folder: NAME or NODE/NAME")
	f.StringArrayVar(&r.Forward, "forward", nil, "send the fax on to this fax number")
	f.StringVar(&r.ForwardAs, "forward-as", "", "account that sends the forwarded faxes (default: yours)")
	f.BoolVar(&r.Junk, "junk", false, "file the fax as junk, from where it can be restored")
	f.BoolVar(&r.Continue, "continue", false, "also apply later rules")
	f.IntVar(&r.Place, "place", 0, "position in the list, starting at 1 (default: unchanged, or last; a new rule with --continue and no condition precedes those that end the search)")
	add.MarkFlagsRequiredTogether("hours", "zone")
	return add
}

func (a *app) testRoutingCommand() *cobra.Command {
	var call fax.RoutingCall
	var at string
	var asJSON bool
	test := &cobra.Command{
		Use: "test [NUMBER]", Short: "Explain what would happen to a fax received on a number", Args: cobra.MaximumNArgs(1),
		Long: `Explain which rules, routes and departments would apply to a fax received on
NUMBER. Nothing is changed or sent.`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if len(args) == 1 {
				call.Called = args[0]
			}
			if call.At, err = cli.ParseSince(at); err != nil {
				return terminal.Usagef("invalid --at %q; use a local time such as \"2027-01-30 22:00\"", at)
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				t, err := c.TestRouting(cmd.Context(), call)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(t)
				}
				a.printRoutingTest(t)
				return nil
			})
		},
	}
	f := test.Flags()
	f.StringVar(&call.Line, "line", "", "receiving line as NODE/LINE (default: the line with NUMBER, or else the server's first)")
	f.StringVar(&call.Caller, "caller", "", "caller ID")
	f.StringVar(&call.Station, "station", "", "the sender's station ID")
	f.StringVar(&call.Subaddress, "subaddress", "", "sub-address")
	f.StringVar(&call.Code, "code", "", "value of a bar code on the pages")
	f.StringVar(&call.Text, "text", "", "text on the pages")
	f.StringVar(&call.AnswerFor, "answer-for", "", "the fax answers one that this account sent; rules with --to-sender match only then")
	f.StringVar(&at, "at", "", `time of the call: "2006-01-02 15:04" (default: now)`)
	f.BoolVar(&asJSON, "json", false, "print JSON")
	return test
}

func (a *app) printRoutingTest(t fax.RoutingTest) {
	printBlock := func(title string, lines ...string) {
		for _, line := range lines {
			fmt.Fprintf(a.Out, "%-8s %s\n", title, terminal.Clean(line))
			title = ""
		}
	}
	printBlock("Call:", fmt.Sprintf("to %s on line %s, from %s, at %s", cmp.Or(t.Call.Called, "no number"), cmp.Or(t.Call.Line, fax.NoValue),
		cmp.Or(t.Call.Caller, "an unknown caller"), cli.FormatTime(t.Call.At)))
	var steps []string
	for _, s := range t.Steps {
		verdict := "no "
		if s.Applied {
			verdict = "yes"
		}
		steps = append(steps, fmt.Sprintf("%s %d %s: %s", verdict, s.Place, s.Rule, s.Reason))
	}
	if t.Omitted > 0 {
		steps = append(steps, fmt.Sprintf("and %d other rules", t.Omitted))
	}
	printBlock("Rules:", steps...)
	printBlock("Result:", t.Decision.Sentences()...)
}

// warnIfHidden warns if a rule above the named one keeps other faxes than junk from it.
func (a *app) warnIfHidden(name string, rules []fax.RoutingRule) {
	for _, r := range rules {
		if fax.Fold(r.Name) == fax.Fold(name) {
			return
		}
		if !r.Continue && !r.Junk && !r.IsPersonal() {
			a.Warn(fmt.Errorf("warning: rule %q misses the faxes that rule %q takes; to change that, move it up, together with any junk rules above it", name, r.Name))
			return
		}
	}
}
