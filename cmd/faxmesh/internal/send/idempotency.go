package send

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// keyFlags are --idempotency-key and --allow-duplicate. A command repeated with the same
// key sends no second fax.
type keyFlags struct {
	key            string
	allowDuplicate bool
}

func (f *keyFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.key, "idempotency-key", "", "unique key for this fax; repeating the command with the same key does not send the fax twice")
}

// addAllowDuplicate adds --allow-duplicate, which permits sending without a quorum. The
// resend command lacks it, because a node without quorum resends only faxes that no other node has.
func (f *keyFlags) addAllowDuplicate(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.allowDuplicate, "allow-duplicate", false, "with --idempotency-key: send even if the server has no quorum (cannot reach a majority of servers), at the risk of a duplicate")
}

// check validates the idempotency flags for a command that makes faxCount submissions.
func (f keyFlags) check(faxCount int, isSet func(flag string) bool) error {
	switch {
	case f.key == "" && isSet("idempotency-key"):
		return terminal.Usagef("--idempotency-key is empty; give a key, or leave the flag out")
	case f.key == "" && f.allowDuplicate:
		return terminal.Usagef("--allow-duplicate needs --idempotency-key")
	case f.key != "" && faxCount > 1:
		return terminal.Usagef("an idempotency key identifies one fax, but this command would send %d faxes; send each separately, with its own key", faxCount)
	}
	if err := fax.CheckKey(f.key); err != nil {
		return terminal.Usagef("%v", err)
	}
	return nil
}

// apply prepares the submission o. With an idempotency key, it copies the key and the raw --at
// and --before values to o, and leaves the times for the server to validate, because a retry is
// valid even after they have passed. Without a key, it only validates the times.
func (f keyFlags) apply(o *fax.Order, atFlag, beforeFlag string) error {
	if f.key == "" {
		return cli.CheckTimes(o.NotBefore, o.Effort)
	}
	o.Key, o.AllowDuplicate = f.key, f.allowDuplicate
	if atFlag != "" || beforeFlag != "" {
		o.Times = atFlag + "/" + beforeFlag
	}
	return nil
}
