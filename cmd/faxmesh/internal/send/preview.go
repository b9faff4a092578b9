package send

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/linetime"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/imaging"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/longcall"
	"github.com/faxmesh/faxmesh/node/scratch"
)

type previewOptions struct {
	files    []string
	layout   fax.Layout
	unlock   cli.DocumentPassword
	cover    coverFlags
	number   string
	template string
	fonts    []string
	out      cli.OutputFlags
	show     bool
	json     bool
	given    func(flag string) bool
}

func (a *app) previewCommand() *cobra.Command {
	var p previewOptions
	cmd := &cobra.Command{
		Use:   "preview FILE...",
		Short: "Convert documents to fax pages without sending them",
		Long: `Convert documents as a server would, and print the pages, their size in bytes in each
fax coding, and the estimated call time. This works offline and sends nothing. All
files form one fax, as with send --join.

Call times run from answer to hang-up at 14400 bit/s (V.17) and 33600 bit/s (V.34).
They assume error correction, no retransmissions, and MMR or the --coding given. A
real call uses the best coding that the receiver supports. If the call is unusually
long, preview names an option that shortens it, with the time saved and the drawback.

-o writes the pages as the receiver will get them; the coding affects only the size
of a TIFF file, not its pixels. --show draws the pages in the terminal. --cover adds
a cover page, laid out by --template.`,
		Example: `  faxmesh preview letter.txt
  faxmesh preview --resolution standard scan.png -o scan.pdf
  faxmesh preview report.pdf --coding mh -o report.tif
  faxmesh preview report.pdf --json | jq .seconds
  faxmesh preview letter.txt --cover --subject Referral --show`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			files, err := fileArgs(args)
			if err != nil {
				return err
			}
			p.files, p.given = files, cmd.Flags().Changed
			return a.preview(cmd.Context(), p)
		},
	}
	addLayout(cmd, &p.layout)
	p.unlock.Add(cmd)
	p.cover.add(cmd)
	p.out.Add(cmd, "output file: NAME.tif, NAME.pdf, NAME-%d.png (one file per page) or -")
	cmd.Flags().StringVar(&p.number, "to-number", "", "cover page: recipient's number")
	cmd.Flags().StringVar(&p.template, "template", "", "cover page: template file (docs/setup/cover-pages.md)")
	cmd.Flags().StringArrayVar(&p.fonts, "font", nil, "extra font file for characters missing from the built-in fonts (repeatable)")
	cmd.Flags().BoolVar(&p.show, "show", false, "draw the pages in the terminal")
	cmd.Flags().BoolVar(&p.json, "json", false, "print JSON")
	return cmd
}

// previewResult is the output of preview --json.
type previewResult struct {
	Pages   []previewPage  `json:"pages"`
	Bytes   codedSize      `json:"octets"`  // total of all pages
	Coding  string         `json:"coding"`  // used for the estimate
	Seconds map[string]int `json:"seconds"` // call time by bit rate
	Notes   []string       `json:"notes,omitempty"`
	// Losses and Withdrawn are the notes that need consent: --allow-incomplete and --allow-unredacted.
	// Without --sheets, Withdrawn also names the sheets among which a person would be asked to choose.
	Losses    []string `json:"losses,omitempty"`
	Withdrawn []string `json:"withdrawn,omitempty"`
	// LongCall is set if the call is unusually long.
	LongCall *fax.LongCall `json:"long_call,omitempty"`
}

type previewPage struct {
	Width  int       `json:"width"` // pixels
	Height int       `json:"height"`
	X      int       `json:"x"` // pixels per inch
	Y      int       `json:"y"`
	Bytes  codedSize `json:"octets"`
}

func (a *app) preview(ctx context.Context, p previewOptions) (err error) {
	c, never, err := p.cover.read(a.In, p.given)
	if err != nil {
		return err
	}
	if c == nil && !never && (p.template != "" || p.number != "") {
		c = &fax.Cover{Zone: localZone()}
	}
	if err := checkLayoutFlags(&p.layout); err != nil {
		return err
	}
	o, err := p.out.Read(filepath.Base(p.files[0]))
	if err != nil {
		return err
	}
	wanted := p.out.Path != "" || p.out.Format != "" || p.out.Thumbnail
	if o.Path == cli.Stdout && wanted && p.json {
		return terminal.Usagef("--json cannot be combined with writing pages to standard output")
	}
	for _, dir := range source.Leftovers("") {
		a.Warn(os.RemoveAll(dir))
	}
	paper, done, err := a.convert(ctx, p, c)
	if err != nil {
		return err
	}
	defer done()
	if !(wanted && o.Path == cli.Stdout) {
		if err := a.printEstimate(paper, cmp.Or(o.Coding, "mmr"), p.json); err != nil {
			return err
		}
	}
	if p.show {
		if err := a.Show(ctx, paper, p.out.Page); err != nil {
			return err
		}
	}
	if !wanted {
		return nil
	}
	if p.json {
		a.Out = io.Discard // keep file names out of the JSON output
	}
	return a.Write(paper, o)
}

// convert renders p's files as fax pages, as a node would, with cover page c if not nil. Call
// done to release the pages.
func (a *app) convert(ctx context.Context, p previewOptions, c *fax.Cover) (_ cli.FaxPages, done func(), err error) {
	workers := pdf.NewWorkers(pdf.Config{
		Cache:     cacheDir(),
		Limit:     1,
		Fonts:     p.fonts,
		OnCompile: func() { fmt.Fprintln(a.Err, "preparing the PDF renderer for its first use; this takes a few seconds") },
	})
	defer workers.Close()
	press, err := cover.Open(p.template, p.fonts)
	if err != nil {
		return cli.FaxPages{}, nil, err
	}
	documents, err := a.openAll(p.files)
	if err != nil {
		return cli.FaxPages{}, nil, err
	}
	password, err := p.unlock.Read()
	if err != nil {
		return cli.FaxPages{}, nil, err
	}
	var sources []imaging.Source
	for _, d := range documents {
		r, err := d.open()
		if err != nil {
			return cli.FaxPages{}, nil, err
		}
		defer r.Close()
		content, ok := r.(io.ReaderAt)
		if !ok {
			return cli.FaxPages{}, nil, fmt.Errorf("cannot read %s", d.name)
		}
		sources = append(sources, imaging.Source{Content: content, Size: d.size, Name: d.name, Password: password})
	}
	file, err := scratch.Hidden("", "faxmesh-*")
	if err != nil {
		return cli.FaxPages{}, nil, fmt.Errorf("cannot create a temporary file: %w", err)
	}
	defer func() {
		if err != nil {
			file.Close()
		}
	}()
	live := a.newStatusLine()
	defer live.clear()
	join := func(l fax.Layout, out io.Writer) (imaging.Info, error) {
		opt, err := imaging.Wishes(imaging.Words{Resolution: l.Resolution, Paper: l.Paper, Fit: l.Fit, Turn: l.Turn, Image: l.Image, Pages: l.Pages, Margin: l.Margin, Charset: l.Charset, Sheets: l.Sheets})
		if err != nil {
			return imaging.Info{}, terminal.Usagef("%v", err)
		}
		opt.Opener, opt.Fonts, opt.Country = &source.Opener{PDF: workers}, press.Fonts(), localeCountry()
		if !p.json {
			live.show("converting " + terminal.Clean(documents[0].name))
			opt.Progress = func(done, of int) { live.show(fmt.Sprintf("converted page %d of %d", done, of)) }
		}
		return imaging.Join(ctx, sources, out, opt)
	}
	made, err := join(p.layout, file)
	if err != nil {
		return cli.FaxPages{}, nil, err
	}
	uncovered := file.Size()
	if c != nil {
		if press, err = a.pressFor(ctx, press, c); err != nil {
			return cli.FaxPages{}, nil, err
		}
		before := file
		defer before.Close()
		covered, err := scratch.Hidden("", "faxmesh-*")
		if err != nil {
			return cli.FaxPages{}, nil, fmt.Errorf("cannot create a temporary file: %w", err)
		}
		file = covered
		if err := p.prependCover(ctx, press, before, c, file); err != nil {
			return cli.FaxPages{}, nil, err
		}
	}
	pages, err := cli.OpenPages(documents[0].title, file, file.Size())
	if err != nil {
		return cli.FaxPages{}, nil, err
	}
	pages.Notes, pages.Losses, pages.Withdrawn = made.Notes, made.Losses, made.Withdrawn
	if made.SheetNote != "" && p.layout.Sheets == "" {
		pages.Withdrawn = append(pages.Withdrawn, made.SheetNote)
	}
	pages.LongCall = longcall.Check(fax.Document{Pages: pages.Tiff.Len(), Size: pages.Size}, p.layout, func(l fax.Layout) (fax.Document, error) {
		other, err := scratch.Hidden("", "faxmesh-*")
		if err != nil {
			return fax.Document{}, err
		}
		defer other.Close()
		_, err = join(l, other)
		return fax.Document{Pages: pages.Tiff.Len(), Size: pages.Size - uncovered + other.Size()}, err
	})
	return pages, func() { file.Close() }, ctx.Err()
}

func (p *previewOptions) prependCover(ctx context.Context, press *cover.Press, pages *scratch.File, c *fax.Cover, out io.Writer) error {
	_, err := press.Bind(ctx, pages, pages.Size(), c, cover.Facts{Number: p.number, At: time.Now()}, out)
	return err
}

// cacheDir returns the cache directory for PDF rendering, or "" if the user has no cache
// directory.
func cacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "faxmesh", "pdf")
}

func (a *app) printEstimate(paper cli.FaxPages, coding string, asJSON bool) error {
	result, err := estimateCall(paper.Tiff, coding)
	if err != nil {
		return err
	}
	result.Losses, result.Withdrawn = paper.Losses, paper.Withdrawn
	if result.Notes, result.LongCall = paper.Notes, paper.LongCall; asJSON {
		return a.JSON(result)
	}
	var rows [][]string
	row := func(page, size, res string, s codedSize) {
		rows = append(rows, []string{page, size, res, strconv.Itoa(s.MH), strconv.Itoa(s.MR), strconv.Itoa(s.MMR)})
	}
	for i, page := range result.Pages {
		row(strconv.Itoa(i+1), fmt.Sprintf("%dx%d", page.Width, page.Height), fmt.Sprintf("%dx%d", page.X, page.Y), page.Bytes)
	}
	row("all", "", "", result.Bytes)
	if err := a.Table("No pages.", "PAGE PIXELS DPI MH MR MMR", rows); err != nil {
		return err
	}
	for _, l := range lineTimes {
		a.PrintLine("about %s at %d bit/s", time.Duration(result.Seconds[strconv.Itoa(l.Rate)])*time.Second, l.Rate)
	}
	a.printWarnings(paper.Notes, paper.LongCall)
	return nil
}

// estimateCall estimates how long sending f takes with the given compression, such as MMR.
func estimateCall(f *tiff.File, coding string) (previewResult, error) {
	result := previewResult{Coding: coding, Seconds: map[string]int{}}
	var sizes []int
	for i := range f.Len() {
		b, res, err := f.Page(i)
		if err != nil {
			return result, err
		}
		s := codedSizes(b, res)
		result.Pages = append(result.Pages, previewPage{Width: b.Width, Height: b.Height, X: res.X, Y: res.Y, Bytes: s})
		result.Bytes.MH, result.Bytes.MR, result.Bytes.MMR = result.Bytes.MH+s.MH, result.Bytes.MR+s.MR, result.Bytes.MMR+s.MMR
		sizes = append(sizes, s.in(coding))
	}
	for _, l := range lineTimes {
		result.Seconds[strconv.Itoa(l.Rate)] = l.Seconds(sizes)
	}
	return result, nil
}

// codedSize is the size of a page in bytes in each fax coding.
type codedSize struct {
	MH  int `json:"mh"`
	MR  int `json:"mr"`
	MMR int `json:"mmr"`
}

func (s codedSize) in(coding string) int {
	return map[string]int{"mh": s.MH, "mr": s.MR, "mmr": s.MMR}[coding]
}

// codedSizes returns a page's size in each fax compression (ITU-T T.4 4.1 and 4.2, T.6).
func codedSizes(b *t4.Bitmap, res t4.Resolution) codedSize {
	room := make([]byte, 0, len(b.Pix)/4)
	return codedSize{
		MH:  len(t4.AppendMH(room, b, t4.MHOptions{})),
		MR:  len(t4.AppendMR(room, b, t4.MROptions{K: min(res.K(), t4.MaxPlainK)})),
		MMR: len(t4.AppendMMR(room, b)),
	}
}

// lineTimes are the modulations for which call time is estimated.
var lineTimes = [...]linetime.Call{linetime.V17, linetime.V34}

// localeCountry returns the country of the user's locale, such as DE for de_DE.UTF-8, or "".
func localeCountry() string {
	_, rest, _ := strings.Cut(cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_TIME"), os.Getenv("LANG")), "_")
	return rest[:min(len(rest), 2)]
}
