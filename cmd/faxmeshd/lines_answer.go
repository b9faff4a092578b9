package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/node"
)

func (a *app) linesAnswerCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:     "answer LINE",
		Aliases: []string{"take"},
		Short:   "Make the modem take over a call that you answered by telephone",
		Long: `Make a line's modem answer the call in progress. Use this on a line shared with
a telephone, when you pick up and hear a fax tone. Hang up the handset once the
modem answers. The server must be running.`,
		Example: `  faxmeshd lines answer line1 --data /var/lib/faxmesh`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			order := node.TakeOrder{Line: strings.ToLower(args[0])}
			if err := a.callNode(cmd.Context(), dir, node.MethodTake, requestTimeout, order, nil); err != nil {
				return err
			}
			a.printLine("%s is answering; hang up the handset now", order.Line)
			return nil
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}
