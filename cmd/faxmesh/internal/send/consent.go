package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// consentFlags answer the warnings about a document's content in advance.
type consentFlags struct{ whole, incomplete, unredacted bool }

func (f *consentFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.whole, "whole", false, "refuse a fax that would lack content, without asking")
	cmd.Flags().BoolVar(&f.incomplete, "allow-incomplete", false, "send a fax even if it lacks content, such as an attachment that cannot be faxed")
	cmd.Flags().BoolVar(&f.unredacted, "allow-unredacted", false, "send a document despite unapplied redaction marks, tracked deletions or a black box that covers nothing")
	cmd.MarkFlagsMutuallyExclusive("whole", "allow-incomplete")
}

// apply copies the flags to o. asking is set if the user can be asked.
func (f consentFlags) apply(o *fax.Order, asking bool) {
	o.Whole, o.AllowIncomplete, o.AllowUnredacted = f.whole, f.incomplete, f.unredacted
	o.Review = asking && !f.whole
}

// submitWithConsent is like submit. If the node warns about the content and o.Review is set, it asks
// the user, and records the answers in o.
func (a *app) submitWithConsent(ctx context.Context, c *clientlib.Client, parts []document, o *fax.Order, recipients []fax.Recipient) (fax.Job, error) {
	o.AskSheets, o.AskImages = o.Review, o.Review
	job, err := a.submit(ctx, c, parts, *o, recipients)
	if choice := fax.SheetChoiceOf(err); choice != nil {
		if err := a.chooseSheets(o, choice); err != nil {
			return job, err
		}
		job, err = a.submit(ctx, c, parts, *o, recipients)
	}
	if choice := fax.ImageChoiceOf(err); choice != nil {
		if err := a.chooseImages(ctx, c, parts, o, recipients, choice); err != nil {
			return job, err
		}
		job, err = a.submit(ctx, c, parts, *o, recipients)
	}
	if !fax.NeedsConsent(err) || o.Whole && fax.KindOf(err) == fax.Incomplete {
		return job, err
	}
	if !o.Review {
		return job, fmt.Errorf("%w; to send it anyway, add %s", err, strings.Join(fax.MissingConsents(err, "--allow-"), " "))
	}
	if yes, err := a.Confirm("Warning: " + terminal.Clean(err.Error()) + ". Send it anyway?"); err != nil {
		return job, err
	} else if !yes {
		return job, errors.New("you chose not to send it")
	}
	o.AllowIncomplete, o.AllowUnredacted = true, true
	return a.submit(ctx, c, parts, *o, recipients)
}

func (a *app) chooseSheets(o *fax.Order, choice *fax.SheetChoice) error {
	answer, err := a.Line(fmt.Sprintf("There are several sheets: %s\nSheets to send, separated by /, or * for all [%s]: ", terminal.Clean(choice.All), terminal.Clean(choice.Active)))
	o.Layout = new(o.Layout.Or0())
	o.Layout.Sheets = cmp.Or(answer, choice.Active)
	return err
}
