package admin

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) departmentCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "department",
		Short: "Manage departments, whose members share received faxes",
		Long: `Manage departments. Faxes received on a department's numbers or lines go to its
drawer, and every member is notified and can read them. Supervisors also see the
faxes that members send, and can assign received faxes to members.

With --printer, each received fax is printed once: on QUEUE at the server that
received it, or on NODE/QUEUE. Supervisors are notified if printing fails.`,
		Example: `  faxmesh admin department add records --number 0301 --supervisor chief --member reception,clerk
  faxmesh admin department set records --line south/line2 --remove clerk
  faxmesh admin department list
  faxmesh inbox --department records`,
	}, a.departmentList(), a.departmentAdd(), a.departmentSet(), a.departmentRemove())
}

func (a *app) departmentList() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List your departments (administrators see all departments)", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				departments, err := c.Departments(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(departments))
				}
				var rows [][]string
				for _, d := range departments {
					rows = append(rows, []string{d.Name, strings.Join(d.Members, ","), strings.Join(d.Supervisors, ","),
						strings.Join(d.Numbers, ","), strings.Join(d.Lines, ","), d.Printer, d.DirectoryGroup, d.SupervisorGroup})
				}
				return a.TableWithOptional("No departments.", "DEPARTMENT MEMBERS SUPERVISORS NUMBERS LINES PRINTER", "DIRECTORY-GROUP SUPERVISOR-GROUP", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// departmentFlags are the flags shared by department add and set.
type departmentFlags struct {
	callerID, stationID string

	edit    fax.DepartmentEdit
	printer string

	directoryGroup, supervisorGroup string
}

func (p *departmentFlags) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSliceVar(&p.edit.Members, "member", nil, "accounts to add as members; a supervisor listed here is demoted to member")
	f.StringSliceVar(&p.edit.Supervisors, "supervisor", nil, "accounts to make supervisors of the department")
	f.StringSliceVar(&p.edit.Numbers, "number", nil, "fax numbers (DID) whose incoming faxes go to the department")
	f.StringSliceVar(&p.edit.Lines, "line", nil, "telephone lines (NODE/LINE) whose incoming faxes go to the department")
	f.StringVar(&p.callerID, "caller-id", "", "number that a SIP trunk shows for the members' faxes; empty for the line's")
	f.StringVar(&p.stationID, "station-id", "", "station ID of the members' faxes: up to 20 digits, spaces and +; empty for the line's")
	f.StringVar(&p.printer, "printer", "", "print queue for received faxes: QUEUE or NODE/QUEUE; empty for none")
	f.StringVar(&p.directoryGroup, "directory-group", "", "group of the directory or identity provider whose people become members; empty for none")
	f.StringVar(&p.supervisorGroup, "supervisor-group", "", "group of the directory or identity provider whose people become supervisors; empty for none")
}

func (p *departmentFlags) given(cmd *cobra.Command) (fax.DepartmentEdit, error) {
	if cmd.Flags().Changed("caller-id") {
		p.edit.CallerID = &p.callerID
	}
	if cmd.Flags().Changed("station-id") {
		p.edit.StationID = &p.stationID
	}
	if cmd.Flags().Changed("printer") {
		if _, _, err := fax.CutPrinter(p.printer); err != nil {
			return p.edit, &terminal.Error{Status: terminal.Usage, Err: err}
		}
		p.edit.Printer = &p.printer
	}
	if cmd.Flags().Changed("directory-group") {
		p.edit.DirectoryGroup = &p.directoryGroup
	}
	if cmd.Flags().Changed("supervisor-group") {
		p.edit.SupervisorGroup = &p.supervisorGroup
	}
	for _, line := range append(p.edit.Lines, p.edit.NotLines...) {
		if err := fax.CheckLine(line); err != nil {
			return p.edit, &terminal.Error{Status: terminal.Usage, Err: err}
		}
	}
	return p.edit, nil
}

func (a *app) departmentAdd() *cobra.Command {
	var p departmentFlags
	cmd := &cobra.Command{
		Use:     "add NAME",
		Short:   "Add a department",
		Example: `  faxmesh admin department add records --number 0301 --member reception --printer archive`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			edit, err := p.given(cmd)
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if len(edit.Numbers) > 0 {
					defer a.watchNumbers(cmd.Context(), c)()
				}
				if err := c.AddDepartment(cmd.Context(), args[0], edit); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "added department %s\n", args[0])
				return nil
			})
		},
	}
	p.flags(cmd)
	return cmd
}

func (a *app) departmentSet() *cobra.Command {
	var p departmentFlags
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Change a department",
		Long:  "Change a department. Only the properties given as flags change.",
		Example: `  faxmesh admin department set records --member clerk --remove reception
  faxmesh admin department set records --number 0302 --remove-number 0301`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().NFlag() == 0 {
				return terminal.Usagef("nothing to change; give a flag such as --member or --remove-number")
			}
			edit, err := p.given(cmd)
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if len(edit.Numbers) > 0 {
					defer a.watchNumbers(cmd.Context(), c)()
				}
				if err := c.EditDepartment(cmd.Context(), args[0], edit); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "updated department %s\n", args[0])
				return nil
			})
		},
	}
	p.flags(cmd)
	cmd.Flags().StringSliceVar(&p.edit.Out, "remove", nil, "accounts to remove from the department")
	cmd.Flags().StringSliceVar(&p.edit.NotNumbers, "remove-number", nil, "numbers to remove from the department")
	cmd.Flags().StringSliceVar(&p.edit.NotLines, "remove-line", nil, "lines to remove from the department")
	return cmd
}

func (a *app) departmentRemove() *cobra.Command {
	var successor string
	cmd := a.removeWithDependents(fax.ObjectDepartment, "DEPARTMENT", "Remove departments",
		"Remove departments. Their faxes stay visible to accounts with the see-received\nright. Without --to, the open ones become unassigned.",
		func(c *clientlib.Client, ctx context.Context, name string) error {
			return c.DropDepartment(ctx, name, successor)
		})
	cmd.Flags().StringVar(&successor, "to", "", "the `department` that gets the open faxes")
	return cmd
}
