package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// HelpSection adds commands to parent and lists them under title in its --help.
// Sections appear in the order of the calls. Commands that belong to no
// section, such as help and completion, come last.
func HelpSection(parent *cobra.Command, title string, commands ...*cobra.Command) {
	if len(parent.Groups()) == 0 {
		parent.SetUsageTemplate(sectionedUsage.Replace(parent.UsageTemplate()))
	}
	if !parent.ContainsGroup(title) {
		parent.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	}
	for _, c := range commands {
		c.GroupID = title
	}
	parent.AddCommand(commands...)
}

// sectionedUsage adapts cobra's usage template so that grouped commands still
// follow one "Available Commands:" heading, which scripts search for.
var sectionedUsage = strings.NewReplacer(
	"{{else}}{{range $group := .Groups}}", "{{else}}\n\nAvailable Commands:{{range $group := .Groups}}",
	"Additional Commands:", "Other commands:",
)

// CommonFlags makes --help start with the common case: the first paragraph of the description, the
// examples and the common flags. The other flags and the rest of the description follow. table maps
// the path of a command below root to its common flags; both are separated by spaces.
func CommonFlags(root *cobra.Command, table map[string]string) {
	for path, names := range table {
		cmd, rest, err := root.Find(strings.Fields(path))
		common := strings.Fields(names)
		if err != nil || len(rest) > 0 || slices.ContainsFunc(common, func(name string) bool { return cmd.Flags().Lookup(name) == nil }) {
			panic(fmt.Sprintf("no command %q with the flags %s", path, names))
		}
		standard := cmd.HelpFunc()
		cmd.SetHelpFunc(func(c *cobra.Command, args []string) {
			if c != cmd { // subcommands inherit this function
				standard(c, args)
				return
			}
			fmt.Fprint(c.OutOrStdout(), commonFirst(c, common))
		})
	}
}

// commonFirst returns the help of cmd. All flags still follow one "Flags:" heading, which scripts
// search for.
func commonFirst(cmd *cobra.Command, common []string) string {
	var first, others pflag.FlagSet // a zero FlagSet keeps the order of addition
	all := cmd.LocalFlags()
	for _, name := range common {
		first.AddFlag(all.Lookup(name))
	}
	all.VisitAll(func(f *pflag.Flag) {
		if first.Lookup(f.Name) == nil {
			others.AddFlag(f)
		}
	})
	list := func(flags *pflag.FlagSet) string { return strings.TrimRight(flags.FlagUsages(), " \n") } // as cobra prints it
	usage := strings.Replace(cmd.UsageString(), list(all), list(&first)+"\n\nMore flags:\n"+list(&others), 1)
	summary, details, _ := strings.Cut(cmp.Or(cmd.Long, cmd.Short), "\n\n")
	return strings.TrimSpace(summary+"\n\n"+usage+"\n"+details) + "\n"
}
