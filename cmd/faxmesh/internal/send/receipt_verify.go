package send

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/signed"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/header"
)

type verifyOptions struct {
	authority, fingerprint, pages string
	json, text                    bool
}

func (a *app) verifyReceiptCommand() *cobra.Command {
	var v verifyOptions
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify a receipt offline",
		Long: `Verify a PDF or text receipt offline: a server of the cluster it names signed it, and
it has not changed since. Any changes are listed.

Anyone can set up a cluster and sign with it, so the check also identifies the
cluster if you have logged in to it from this machine. Otherwise specify its CA:
with --fingerprint, which the sender's administrator can get from faxmeshd status,
or with --ca-file, a file of certificates or fingerprints.

--pages also compares the receipt's page hashes with a TIFF file written by
faxmesh view FAX -o pages.tif.`,
		Example: `  faxmesh receipt verify served.pdf
  faxmesh receipt verify served.txt --fingerprint 5f3a...
  faxmesh receipt verify served.pdf --pages pages.tif`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return a.verifyReceipt(args[0], v) },
	}
	cmd.Flags().StringVar(&v.authority, "ca-file", "", "accept only receipts from a cluster whose CA certificate or fingerprint is in this file")
	cmd.Flags().StringVar(&v.fingerprint, "fingerprint", "", "accept only receipts from the cluster with this CA fingerprint (SHA-256)")
	cmd.Flags().StringVar(&v.pages, "pages", "", "TIFF file of the fax to compare with the receipt's page hashes")
	cmd.Flags().BoolVar(&v.text, "text", false, "print the receipt's signed text")
	cmd.Flags().BoolVar(&v.json, "json", false, "print JSON")
	return cmd
}

// receiptVerdict is the output of receipt verify --json.
type receiptVerdict struct {
	Fax       string          `json:"fax"`
	Cluster   string          `json:"cluster"`
	Node      string          `json:"node"`
	Made      fax.Millis      `json:"made"`
	Authority string          `json:"authority"`
	Authentic bool            `json:"authentic"`        // the CA was given or is pinned here
	Known     string          `json:"known,omitempty"`  // server for which the CA is pinned
	Former    bool            `json:"former,omitempty"` // the cluster has since rotated its CA
	Changes   []signed.Change `json:"changes"`
	Outside   int             `json:"unsigned_lines,omitempty"` // before and after the receipt
	Text      string          `json:"text"`                     // the signed text
}

func (a *app) verifyReceipt(path string, v verifyOptions) error {
	wanted, err := a.requiredCAs(v)
	if err != nil {
		return err
	}
	file, err := a.readFile(path, signed.MaxFile)
	if err != nil {
		return err
	}
	r, err := signed.Check(file)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	found := receiptVerdict{Fax: r.Fax, Cluster: r.Cluster, Node: r.Node, Made: r.Made, Authority: r.Fingerprint(), Changes: cli.OrEmpty(r.Changes), Outside: r.Outside, Text: r.Text}
	if len(wanted) > 0 {
		if found.Authentic = wanted[found.Authority]; !found.Authentic {
			return fmt.Errorf("%s is from a different cluster: its CA fingerprint is %s, not the one you gave", path, found.Authority)
		}
	} else if p, err := home.OpenProfile(a.ProfileFlag); err == nil {
		if found.Known, found.Former, err = p.KnownBy(found.Authority); err != nil {
			a.Warn(err)
		}
		found.Authentic = found.Known != ""
	}
	if v.json {
		err = a.JSON(found)
	} else {
		a.printVerdict(path, found, len(wanted) > 0, v.text)
	}
	if err == nil && len(r.Changes) > 0 {
		err = fmt.Errorf("%s was changed after it was signed", path)
	}
	if err == nil && v.pages != "" {
		err = a.comparePages(v.pages, r.Text)
		if err == nil && !v.json {
			a.PrintLine("The pages in %s match the receipt.", terminal.Clean(v.pages))
		}
	}
	return err
}

func (a *app) printVerdict(path string, r receiptVerdict, named, text bool) {
	for _, c := range r.Changes {
		for i := range max(len(c.Signed), len(c.Found)) {
			if i < len(c.Signed) {
				a.PrintLine("signed:   %s", terminal.Clean(c.Signed[i]))
			}
			if i < len(c.Found) {
				a.PrintLine("found:    %s", terminal.Clean(c.Found[i]))
			}
		}
	}
	if len(r.Changes) == 0 {
		a.PrintLine("%s is complete and unchanged.", terminal.Clean(path))
	}
	a.PrintLine("Receipt of fax %s, signed by server %s of cluster %s on %s.", terminal.Clean(r.Fax), terminal.Clean(r.Node), terminal.Clean(r.Cluster), cli.FormatTime(r.Made))
	switch {
	case named:
		a.PrintLine("The cluster's CA is the one you specified.")
	case r.Former:
		a.PrintLine("The receipt is from the cluster that you know from %s, which has since rotated its CA.\n"+
			"A server that was removed before the rotation could still sign with the old CA.",
			terminal.Clean(r.Known))
	case r.Known != "":
		a.PrintLine("The receipt is from the cluster that you know from %s.", terminal.Clean(r.Known))
	default:
		a.PrintLine("This cluster is not known here. Ask the sender's administrator for its CA fingerprint\nand compare it with this one, or pass it to --fingerprint:\n  %s", r.Authority)
	}
	if r.Outside > 0 {
		a.PrintLine("The file has %d unsigned lines before or after the receipt.", r.Outside)
	}
	if text {
		a.PrintLine("")
		for line := range strings.SplitSeq(strings.TrimSuffix(r.Text, "\n"), "\n") {
			a.PrintLine("%s", terminal.Clean(line))
		}
	}
}

// requiredCAs returns the CA fingerprints that the flags accept for a receipt. An empty set
// accepts any CA.
func (a *app) requiredCAs(v verifyOptions) (map[string]bool, error) {
	all := map[string]bool{}
	if v.fingerprint != "" {
		f, ok := parseFingerprint(v.fingerprint)
		if !ok {
			return nil, terminal.Usagef("the fingerprint %.80q is not 64 hexadecimal digits", v.fingerprint)
		}
		all[f] = true
	}
	if v.authority != "" {
		data, err := a.readFile(v.authority, 1<<20)
		if err != nil {
			return nil, err
		}
		named := fingerprintsIn(data)
		if len(named) == 0 {
			return nil, fmt.Errorf("%s contains no certificate and no fingerprint of 64 hexadecimal digits", v.authority)
		}
		for _, f := range named {
			all[f] = true
		}
	}
	return all, nil
}

// comparePages checks the pages of a TIFF file against the hashes in a receipt.
func (a *app) comparePages(path, receipt string) error {
	data, err := a.readFile(path, 1<<30)
	if err != nil {
		return err
	}
	f, err := tiff.Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	signedPages := map[string]bool{}
	last := 0
	for line := range strings.SplitSeq(receipt, "\n") {
		var n int
		var sum string
		if _, err := fmt.Sscanf(strings.TrimSpace(line), "%d %64s", &n, &sum); err == nil && len(sum) == 64 && strings.HasPrefix(line, " ") {
			signedPages[fmt.Sprint(n, " ", sum)] = true
			last = max(last, n)
		}
	}
	if last == 0 {
		return errors.New("the receipt has no page hashes")
	}
	var others []string
	for i := range f.Len() {
		page, res, err := f.Page(i)
		if err != nil {
			return fmt.Errorf("%s, page %d: %w", path, i+1, err)
		}
		if !signedPages[fmt.Sprintf("%d %x", i+1, page.Sum())] &&
			!signedPages[fmt.Sprintf("%d %x", i+1, header.WithoutJobNotice(page, res).Sum())] {
			others = append(others, fmt.Sprint(i+1))
		}
	}
	switch {
	case len(others) > 0:
		return fmt.Errorf("%s: these pages do not match the receipt: %s", path, strings.Join(others, ", "))
	case f.Len() != last:
		return fmt.Errorf("%s has %d pages, the receipt has %d", path, f.Len(), last)
	}
	return nil
}
