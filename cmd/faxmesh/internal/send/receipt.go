package send

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) receiptCommand() *cobra.Command {
	var out, format string
	cmd := &cobra.Command{
		Use:   "receipt FAX",
		Short: "Download the signed receipt of an outgoing fax",
		Long: `Download the signed receipt of a sent or failed fax. It shows the number as typed and
as dialled, who answered, each page's hash and confirmation time, and whether the
clock was accurate. The receipt is a PDF, or text if the file name ends in .txt.

FAX is an ID, a unique ID prefix, or "latest" for the last fax you sent. An order
has one receipt per number: NAME-1.pdf and so on. Anyone can check a receipt
offline with: faxmesh receipt verify FILE`,
		Example: `  faxmesh receipt latest
  faxmesh receipt 01hq2v -o court/served.pdf
  faxmesh receipt 01hq2v -o - --format text
  faxmesh receipt verify court/served.pdf`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.CompleteJobs,
		RunE: func(cmd *cobra.Command, args []string) error {
			form, err := receiptFormat(out, format)
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				id, err := cli.LatestJob(cmd.Context(), c, args[0])
				if err != nil {
					return err
				}
				job, err := c.Job(cmd.Context(), id)
				if fax.KindOf(err) == fax.NotFound && err != nil {
					job, err = fax.Job{ID: id}, nil // let the node explain, e.g. that it is a received fax
				}
				if err != nil {
					return err
				}
				return a.writeReceipts(cmd.Context(), c, []fax.Job{job}, receiptFile{path: out, form: form})
			})
		},
	}
	cmd.Flags().StringVarP(&out, "out", "o", "", "output file: NAME.pdf, NAME.txt or - (default: receipt-FAX.pdf)")
	cmd.Flags().StringVar(&format, "format", "", "output format: pdf or text (default: from the file name)")
	_ = cmd.RegisterFlagCompletionFunc("format", cobra.FixedCompletions([]string{fax.ReceiptPDF, fax.ReceiptText}, cobra.ShellCompDirectiveNoFileComp))
	_ = cmd.RegisterFlagCompletionFunc("out", cobra.FixedCompletions([]string{"pdf", "txt"}, cobra.ShellCompDirectiveFilterFileExt))
	cmd.AddCommand(a.verifyReceiptCommand())
	return cmd
}

func receiptFormat(path, format string) (string, error) {
	end := strings.ToLower(filepath.Ext(path))
	switch format = strings.ToLower(format); {
	case format == "txt":
		return fax.ReceiptText, nil
	case format == fax.ReceiptPDF, format == fax.ReceiptText:
		return format, nil
	case format != "":
		return "", terminal.Usagef("--format must be pdf or text, not %.20q", format)
	case end == ".txt", end == ".text":
		return fax.ReceiptText, nil
	case end == ".pdf", path == "", path == cli.Stdout:
		return fax.ReceiptPDF, nil
	}
	return "", terminal.Usagef("%s: unknown file type; use .pdf or .txt, or give --format", path)
}

type receiptFile struct {
	path, form string
	quiet      bool
}

// pathFor returns the file name for the i-th (from 1) of n receipts. The default name contains
// the fax's id.
func (f receiptFile) pathFor(id string, i, n int) string {
	end := filepath.Ext(f.path)
	switch {
	case f.path == "" && f.form == fax.ReceiptText:
		return "receipt-" + filepath.Base(id) + ".txt"
	case f.path == "":
		return "receipt-" + filepath.Base(id) + ".pdf"
	case n == 1:
		return f.path
	}
	return fmt.Sprintf("%s-%d%s", strings.TrimSuffix(f.path, end), i, end)
}

// writeReceipts saves a receipt for each recipient of jobs.
func (a *app) writeReceipts(ctx context.Context, c *clientlib.Client, jobs []fax.Job, dst receiptFile) error {
	var all []fax.Job
	for _, j := range jobs {
		if j.Tally == nil {
			all = append(all, j)
			continue
		}
		parts, err := c.OrderJobs(ctx, j.ID)
		if err != nil {
			return err
		}
		all = append(all, parts...)
	}
	if dst.path == cli.Stdout && len(all) > 1 {
		return terminal.Usagef("cannot write %d receipts to standard output; give a file name", len(all))
	}
	for i, j := range all {
		if err := a.writeReceipt(ctx, c, j.ID, dst.pathFor(j.ID, i+1, len(all)), dst); err != nil {
			return err
		}
	}
	return nil
}

func (a *app) writeReceipt(ctx context.Context, c *clientlib.Client, id, path string, as receiptFile) error {
	file, err := c.Receipt(ctx, id, as.form)
	if err != nil {
		return err
	}
	if path == cli.Stdout {
		_, err := a.Out.Write(file)
		return err
	}
	err = settings.StreamDurably(path, 0o600, func(w io.Writer) error {
		_, err := w.Write(file)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot write the receipt: %w", err)
	}
	if !as.quiet {
		a.PrintLine("saved the receipt to %s", terminal.Clean(path))
	}
	return nil
}

// writeSendReceipts saves the receipts of jobs after "send --wait".
func (a *app) writeSendReceipts(ctx context.Context, c *clientlib.Client, jobs []fax.Job, s sendOptions) error {
	form, err := receiptFormat(s.receipt, s.form)
	if err != nil {
		return err
	}
	return a.writeReceipts(ctx, c, jobs, receiptFile{path: s.receipt, form: form, quiet: s.json})
}

// readFile reads an untrusted file of at most limit bytes. "-" is standard input.
func (a *app) readFile(path string, limit int64) ([]byte, error) {
	f := io.Reader(a.In)
	if path != cli.Stdout {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close() // read-only, so the error is irrelevant
		f = file
	}
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(data)) > limit {
		err = fmt.Errorf("%s is larger than %d bytes", path, limit)
	}
	return data, err
}
