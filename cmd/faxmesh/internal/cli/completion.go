package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Complete connects to a node and returns the shell completions from fetch, within
// completionTimeout. Errors are dropped, since completion cannot display them.
func (a *App) Complete(cmd *cobra.Command, fetch func(context.Context, *clientlib.Client) ([]string, error)) ([]string, cobra.ShellCompDirective) {
	parent := cmd.Context()
	if parent == nil {
		parent = context.Background()
	}
	ctx, cancel := context.WithTimeout(parent, completionTimeout)
	defer cancel()
	c, err := a.Connect(ctx, clientlib.Options{})
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	defer c.Close()
	words, err := fetch(ctx, c)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return words, cobra.ShellCompDirectiveNoFileComp
}

func (a *App) CompleteJobs(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	return a.Complete(cmd, jobWords)
}

// CompleteSend completes the arguments of the send command: recipients, then file names.
func (a *App) CompleteSend(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	if cmd.Flags().Changed("dest") || cmd.Flags().Changed("recipients") {
		return nil, cobra.ShellCompDirectiveDefault
	}
	return a.CompleteNames(cmd, args, prefix)
}

func (a *App) CompleteReceived(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	switch {
	case len(args) == 0:
		return a.Complete(cmd, receivedWords)
	case strings.Contains(argumentOf(cmd.Use, len(args)), "ACCOUNT"):
		return a.Complete(cmd, accountWords)
	}
	return nil, cobra.ShellCompDirectiveNoFileComp
}

// CompleteFaxes completes the IDs of all faxes that the user can see.
func (a *App) CompleteFaxes(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 && cmd.Name() != "mark" && cmd.Name() != "delete" {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return a.Complete(cmd, func(ctx context.Context, c *clientlib.Client) ([]string, error) {
		received, err := receivedWords(ctx, c)
		if err != nil {
			return nil, err
		}
		jobs, err := jobWords(ctx, c)
		return append(received, jobs...), err
	})
}

func jobWords(ctx context.Context, c *clientlib.Client) (words []string, err error) {
	jobs, err := c.Jobs(ctx, fax.JobFilter{})
	if err == nil {
		jobs, err = CollapseOrders(ctx, c, jobs)
	}
	for _, j := range jobs {
		words = append(words, fmt.Sprintf("%s\t%s to %s", j.ID, j.State, terminal.Clean(j.Number)))
	}
	return words, err
}

func receivedWords(ctx context.Context, c *clientlib.Client) (words []string, err error) {
	list, err := c.Inbox(ctx, 0)
	for _, f := range list {
		words = append(words, fmt.Sprintf("%s\treceived %s from %s", f.ID, FormatTime(f.At), Dash(cmp.Or(InternalSender(f), f.Remote, f.Caller, f.Name))))
	}
	return words, err
}

// CompleteByUse adds shell completion to the subcommands of cmd that have none. Each argument
// is completed according to its placeholder in the usage line: ACCOUNT, NODE or FILE.
func (a *App) CompleteByUse(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		a.CompleteByUse(sub)
	}
	if cmd.HasSubCommands() || cmd.ValidArgsFunction != nil {
		return
	}
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		switch what := argumentOf(cmd.Use, len(args)); {
		case strings.Contains(what, "FILE"):
			return nil, cobra.ShellCompDirectiveDefault
		case strings.Contains(what, "ACCOUNT"):
			return a.Complete(cmd, accountWords)
		case strings.Contains(what, "NODE"):
			return a.Complete(cmd, nodeWords)
		}
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
}

// argumentOf returns the placeholder for argument n (from 0) in a usage line such as "add
// NUMBER ACCOUNT...", or "" if there is none.
func argumentOf(use string, n int) string {
	all := strings.Fields(use)[1:]
	all = slices.DeleteFunc(all, func(word string) bool { return strings.Contains(word, "--") })
	switch {
	case n < len(all):
		return all[n]
	case len(all) > 0 && strings.HasSuffix(all[len(all)-1], "..."):
		return all[len(all)-1]
	}
	return ""
}

// accountWords returns account names for shell completion. A user who may not list all
// accounts gets the members of their own departments.
func accountWords(ctx context.Context, c *clientlib.Client) (words []string, err error) {
	accounts, err := c.Accounts(ctx)
	if err == nil {
		for _, a := range accounts {
			words = append(words, terminal.Clean(a.Name)+"\t"+a.Rights.String())
		}
		return words, nil
	}
	departments, err := c.Departments(ctx)
	for _, d := range departments {
		for _, name := range d.Members {
			if word := terminal.Clean(name) + "\t" + terminal.Clean(d.Name); !slices.Contains(words, word) {
				words = append(words, word)
			}
		}
	}
	return words, err
}

func nodeWords(ctx context.Context, c *clientlib.Client) (words []string, err error) {
	nodes, err := c.Cluster(ctx)
	for _, n := range nodes {
		words = append(words, terminal.Clean(n.Node.Name)+"\t"+terminal.Clean(n.Node.ClientAddr))
	}
	return words, err
}

// recentNumbers returns recently dialled numbers that start with prefix and are not in
// exclude, newest first.
func recentNumbers(ctx context.Context, c *clientlib.Client, prefix string, exclude []string) (words []string) {
	jobs, err := c.Jobs(ctx, fax.JobFilter{})
	if err != nil {
		return nil
	}
	seen := map[string]bool{}
	for _, word := range exclude {
		number, _, _ := strings.Cut(word, "\t")
		seen[fax.Digits(number)] = true
	}
	for _, j := range jobs {
		if number := terminal.Clean(j.Number); strings.HasPrefix(number, prefix) && !seen[fax.Digits(number)] && len(words) < maxCompletions {
			seen[fax.Digits(number)] = true
			words = append(words, number+"\t"+strings.TrimSpace(terminal.Clean(j.Title)+" "+FormatTime(j.Submitted)))
		}
	}
	return words
}

// completionTimeout bounds the requests made for shell completion.
const completionTimeout = 3 * time.Second

func (a *App) CompleteNames(cmd *cobra.Command, args []string, prefix string) (words []string, how cobra.ShellCompDirective) {
	how = cobra.ShellCompDirectiveNoFileComp
	if len(args) > 0 && cmd.Name() != "remove" {
		return nil, cobra.ShellCompDirectiveDefault
	}
	ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
	defer cancel()
	c, err := a.Connect(ctx, clientlib.Options{})
	if err != nil {
		return nil, how
	}
	defer c.Close()
	book := ""
	if f := cmd.Flags().Lookup("shared"); f != nil {
		book = f.Value.String()
	}
	var found []fax.Found
	if strings.TrimSpace(prefix) == "" {
		entries, err := c.Entries(ctx, book, "", maxCompletions)
		if err != nil {
			return nil, how
		}
		for i := range entries {
			found = append(found, fax.Found{Entry: &entries[i]})
		}
	} else if found, err = c.Find(ctx, clientlib.Search{Words: prefix, Book: book, All: book == "", Least: fax.Begins, Limit: maxCompletions}); err != nil {
		return nil, how
	}
	for _, f := range found {
		row := FoundRow(f)
		if name := terminal.Clean(row[0]); strings.HasPrefix(fax.Fold(name), fax.Fold(prefix)) {
			words = append(words, name+"\t"+strings.TrimSpace(terminal.Clean(row[1])+" "+terminal.Clean(row[3])))
		}
		if number := terminal.Clean(row[1]); prefix != "" && strings.HasPrefix(number, prefix) {
			words = append(words, number+"\t"+terminal.Clean(row[0]))
		}
	}
	if cmd.Name() == "send" {
		words = append(words, recentNumbers(ctx, c, prefix, words)...)
	}
	return words, how
}

// maxCompletions limits the number of shell completions.
const maxCompletions = 50
