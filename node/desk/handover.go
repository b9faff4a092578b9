package desk

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/sending"
)

// HandOver hands one of the caller's drafts to a colleague. If the draft is a reply to a received fax, that
// fax is handed over as by fax.ActionSend, with the note as its comment. The draft of a colleague who is away
// goes to the deputy, whose own signature applies to it.
func (v *Visit) HandOver(ctx context.Context, draft, colleague, note string) error {
	return sending.HandWithOriginal(ctx, v.Sending, draft, colleague, note, func(original string, to fax.Account) error {
		return v.Act(ctx, fax.TaskRequest{Fax: original, Action: fax.ActionSend, Accounts: []string{to.Name}, Text: note})
	})
}
