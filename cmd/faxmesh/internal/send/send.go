package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// maxTargets is the maximum number of faxes that one send command creates.
const maxTargets = fax.MaxOrder

type sendOptions struct {
	numbers []string
	lists   recipientLists
	files   []string
	title   string
	at      string
	wait    bool
	receipt string // receipt file; if empty, form applies
	form    string // receipt format from the profile, for default file names; "" for no receipt
	json    bool
	book    string
	cover   coverFlags
	layout  fax.Layout
	retry   retryFlags
	join    bool
	unlock  cli.DocumentPassword
	confirm confirmFlags
	consent consentFlags
	key     keyFlags
	given   func(flag string) bool

	labels             []string
	senderID, callback string
	coverOnly          bool
	marks              []string
	original, preview  string
	department         string
	expectAnswer       bool
}

func (a *app) sendCommand() *cobra.Command {
	var s sendOptions
	cmd := &cobra.Command{
		Use:   "send NUMBER|NAME FILE...",
		Short: "Send documents as faxes",
		Long: `Send documents as faxes: PDF, TIFF, PNG, JPEG and other images, plain text, saved
emails and office documents (docs/reference/documents.md). "-" is standard input.

The command returns once the cluster has stored the fax, which is then sent in the
background. With --wait it runs until the fax is sent (exit status 0) or fails (4).

Recipients: NAME is an address book entry or group (faxmesh book). If it is
ambiguous, the matches are listed and nothing is sent. With -d, which is repeatable,
all arguments are files, as in sendfax. -z reads recipients from a file: one per
line (NUMBER, NAME@NUMBER or an address book name), a spreadsheet or vCards. The list
is shown first, and on a terminal must be confirmed; --dry-run only shows it. Hidden
rows are left out. If any other row lacks a fax number, nothing is sent.

One file sent to several numbers is an order: "faxmesh status ORDER" shows the
result for each number, and cancel, change and resend accept its ID. Several files
are sent as separate faxes unless you give --join.

Pages: --resolution, --page-size, --fit, --margin, --rotate and --image control the
conversion, and --pages selects pages. An encrypted PDF needs --password-file; the
password is not stored. --cover, or any cover page flag, adds a cover page.
--cover-only sends one without a file; it needs --subject or --comments.

If the fax would lack content, or show content that its author meant to remove, a
terminal asks first. Scripts choose with --whole, --allow-incomplete and
--allow-unredacted.

Marks: --mark KIND:PAGE:X,Y[,SIZE][:TEXT] draws a text, tick, date, stamp or your
signature, or blacks out an area (redact). X and Y are millimetres from the top left
corner of the page; SIZE is a height, or WIDTHxHEIGHT for redact. --original sends a
marked copy of a stored fax instead of a file. A fax can have 200 marks. They are
placed on the converted pages, whose layout and numbers can differ from the file's.

--preview FILE saves the pages as the server draws them, with their marks, prints the
recipients and any warnings, and sends nothing. With a cover page, each further
recipient gets a numbered file.

Scheduling: with --before, a fax that cannot arrive by the deadline fails early, so
that you can deliver it another way; send warns at once if the queue is too long.
An urgent fax (--priority) goes first and requires the send-urgent right. A fax with
low priority lets others go first for some hours.

Defaults come from your profile: send.at, send.wait, send.book, send.priority,
send.resolution and so on. send.cover always adds a cover page, with your details
from cover.*. send.receipt=pdf saves each receipt in the current directory.

Scripts that may retry should pass --idempotency-key: the same fax with the same
key is sent only once, and a different fax with that key is refused.`,
		Example: `  faxmesh send "+45 33 12 34 56" referral.tif
  faxmesh send 0301 letter.txt --wait
  faxmesh send 0301 report.tif --to-name "Dr Jensen" --subject "Referral" --comments "Please call back."
  faxmesh send 0301 --cover-only --subject "Closed today"
  faxmesh send 0301 --original 01hq2v --mark tick:1:20,85 --mark signature:1:110,240
  faxmesh send -d 0301 -d 0302 --at 18:00 notice.png
  faxmesh send -z pharmacies.csv recall.pdf
  date | faxmesh send 0301 - --title "the time"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			s.given = cmd.Flags().Changed
			if err := a.readRecipients(&s, args); err != nil {
				return err
			}
			if err := s.parseArgs(args); err != nil {
				return err
			}
			if err := s.retry.check(s.given); err != nil {
				return err
			}
			return a.send(cmd.Context(), s)
		},
	}
	cmd.Flags().StringArrayVarP(&s.numbers, "dest", "d", nil, "fax number to send to (repeatable)")
	cmd.Flags().StringVar(&s.title, "title", "", "title of the fax (default: the file name)")
	cmd.Flags().StringVarP(&s.at, "at", "a", "", `send no earlier than this time: 18:00, 6pm, "tomorrow 08:00", "2006-01-02 18:00", +30m, +2d`)
	cmd.Flags().BoolVarP(&s.wait, "wait", "w", false, "wait until the fax is sent or has failed")
	cmd.Flags().StringVar(&s.receipt, "receipt", "", "wait for the result, then save the signed receipt to this file: NAME.pdf or NAME.txt")
	cmd.Flags().StringVar(&s.book, "book", "", "look up names only in this shared address book")
	cmd.Flags().StringArrayVar(&s.labels, "label", nil, "text to store with the fax, such as a case number; it is not transmitted (repeatable)")
	cmd.Flags().StringVar(&s.senderID, "sender-id", "", "station ID to transmit instead of the line's: up to 20 digits, spaces and +")
	cmd.Flags().StringVar(&s.callback, "callback-url", "", "URL that receives the fax's events; an administrator must have allowed it")
	cmd.Flags().StringVar(&s.department, "department", "", "department for which the fax is sent, or - to send it personally")
	cmd.Flags().BoolVar(&s.expectAnswer, "expect-answer", false, "print a small code on each page that links a returned page to this fax")
	s.lists.add(cmd)
	s.cover.add(cmd)
	cmd.Flags().BoolVar(&s.coverOnly, "cover-only", false, "send a cover page alone, without a file")
	cmd.Flags().StringArrayVar(&s.marks, "mark", nil, "mark to draw, such as text:1:30,60:Smith or redact:2:15,40,90x12 (repeatable)")
	cmd.Flags().StringVar(&s.original, "original", "", "ID of a stored fax whose pages to send, in place of a file")
	cmd.Flags().StringVar(&s.preview, "preview", "", "save the pages to this .tif, .pdf or .png file, print any warnings, and send nothing")
	addLayout(cmd, &s.layout)
	s.retry.add(cmd)
	s.unlock.Add(cmd)
	s.confirm.add(cmd)
	s.consent.add(cmd)
	s.key.add(cmd)
	s.key.addAllowDuplicate(cmd)
	cmd.Flags().BoolVar(&s.join, "join", false, "combine all files into one fax")
	cmd.ValidArgsFunction = a.CompleteSend
	_ = cmd.RegisterFlagCompletionFunc("dest", func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return a.CompleteNames(cmd, nil, prefix)
	})
	cmd.Flags().BoolVar(&s.json, "json", false, "print the faxes as JSON lines")
	refuseHostFlag(cmd)
	return cmd
}

// parseArgs splits args into recipients and files, and validates the options before
// anything is sent.
func (s *sendOptions) parseArgs(args []string) (err error) {
	if len(s.numbers)+len(s.lists.files) == 0 && len(args) > 0 {
		s.numbers, args = args[:1], args[1:]
	}
	switch nobody := len(s.numbers)+len(s.lists.files) == 0; {
	case s.coverOnly && (nobody || len(args) > 0):
		return terminal.Usagef("--cover-only takes a number and no file: faxmesh send NUMBER --cover-only --subject TEXT")
	case s.original != "" && (nobody || len(args) > 0):
		return terminal.Usagef("--original takes a number and no file: faxmesh send NUMBER --original FAX")
	case !s.coverOnly && s.original == "" && (nobody || len(args) == 0 && !s.lists.dryRun):
		return terminal.Usagef("a number and a file are required: faxmesh send NUMBER FILE; for a cover page alone, use --cover-only")
	}
	if s.files, err = fileArgs(args); err != nil {
		return err
	}
	if n := len(s.numbers) * max(len(s.files), 1); n > maxTargets {
		return terminal.Usagef("too many faxes (%d); at most %d can be sent at once", n, maxTargets)
	}
	for _, to := range s.numbers {
		if strings.TrimSpace(to) == "" || len(to) > fax.MaxEntryText {
			return terminal.Usagef("%.80q is neither a number nor a name", to)
		}
	}
	if n := len(s.files); s.join && n > fax.MaxDocuments {
		return terminal.Usagef("%d files are too many for one fax; at most %d can be joined", n, fax.MaxDocuments)
	}
	if s.join && len(s.files) > 1 && s.layout.Pages != "" {
		return terminal.Usagef("--pages applies to a single file and cannot be combined with --join")
	}
	if s.given("preview") && (s.preview == "" || len(s.files) > 1 && !s.join) {
		return terminal.Usagef("--preview needs a file name, and shows one fax: give one document, or add --join")
	}
	if s.receipt != "" {
		if _, err := receiptFormat(s.receipt, ""); err != nil {
			return err
		}
		if s.receipt == cli.Stdout {
			return terminal.Usagef("--receipt needs a file name")
		}
		if s.given("wait") && !s.wait {
			return terminal.Usagef("--receipt cannot be combined with --wait=false; get the receipt later with faxmesh receipt")
		}
	}
	if err := checkLayoutFlags(&s.layout); err != nil {
		return err
	}
	if err := cmp.Or(fax.CheckLabels(s.labels), fax.CheckSenderID(s.senderID)); err != nil {
		return terminal.Usagef("%v", err)
	}
	if len(s.title) > fax.MaxTitle {
		return terminal.Usagef("the title is %d bytes long; at most %d are allowed", len(s.title), fax.MaxTitle)
	}
	return nil
}

func (a *app) send(ctx context.Context, s sendOptions) error {
	if s.cover.commentsFile == cli.Stdout && slices.Contains(s.files, cli.Stdout) {
		return terminal.Usagef("standard input cannot supply both the document and the cover page comments")
	}
	order, err := s.order(a.In)
	if err != nil {
		return err
	}
	documents, err := a.openAll(s.files)
	if err != nil {
		return err
	}
	if err := s.key.check(len(s.faxes(documents)), s.given); err != nil {
		return err
	}
	if order.Password, err = s.unlock.Read(); err != nil {
		return err
	}
	s.consent.apply(&order, a.Asking() && !s.confirm.yes)
	return a.WithClient(ctx, func(c *clientlib.Client) error {
		targets, err := a.prepare(ctx, c, &s)
		if err != nil || s.lists.dryRun {
			return err
		}
		if s.preview != "" {
			return a.previewAll(ctx, c, order, documents, targets, s.preview)
		}
		if order.Confirm, err = a.confirmNumbers(ctx, c, s.confirm, targetNumbers(targets)...); err != nil {
			return err
		}
		var jobs []fax.Job
		var failed []error // conversion failures
		faxes := s.faxes(documents)
		for i, parts := range faxes {
			if len(parts) > 0 {
				order.Title = cmp.Or(s.title, parts[0].title)
			}
			err := a.submitToTargets(ctx, c, parts, order, targets, func(job fax.Job) error {
				if job.Unmade() { // conversion failed; the job's reason has the remedy
					failed = append(failed, a.printOutcome(job, s.json))
					return nil
				}
				jobs = append(jobs, job)
				return a.printSubmitted(ctx, c, job, s)
			})
			if rest := documentNames(slices.Concat(faxes[i+1:]...)); err != nil && rest != "" {
				return fmt.Errorf("%w; not sent either: %s", err, rest)
			} else if err != nil {
				return err
			}
		}
		if !s.wait || len(jobs) == 0 {
			return notSent(failed)
		}
		err = a.follow(ctx, c, jobs, s.json)
		if s.receipt+s.form != "" && ctx.Err() == nil {
			err = errors.Join(err, a.writeSendReceipts(ctx, c, jobs, s))
		}
		if len(failed) == 0 {
			return err
		}
		return errors.Join(notSent(failed), err)
	})
}

// order builds the submission options from the command line. The server later adds the
// defaults from the user's profile.
func (s *sendOptions) order(in io.Reader) (o fax.Order, err error) {
	o.Defaults = &fax.Defaults{Zone: new(localZone())}
	o.Labels, o.SenderID, o.Callback = s.labels, s.senderID, s.callback
	o.ExpectAnswer, o.Department = s.expectAnswer, s.department
	if s.at != "" && s.at != "now" {
		at, err := cli.ParseWhen(s.at, time.Now())
		if err != nil {
			return o, err
		}
		o.NotBefore = fax.At(at)
	}
	var noCover bool
	if o.Cover, noCover, err = s.cover.read(in, s.given); err != nil {
		return o, err
	}
	if s.coverOnly {
		if o.Cover == nil || o.Cover.Subject+o.Cover.Comments == "" {
			return o, terminal.Usagef("--cover-only needs --subject, --comments or --comments-file")
		}
		o.CoverOnly, o.Title = true, cmp.Or(s.title, o.Cover.Subject, "cover page")
	}
	if err := s.applyMarks(&o); err != nil {
		return o, err
	}
	if noCover {
		o.Defaults.Except = []string{"send.cover"}
	}
	if o.Effort, err = s.retry.read(s.given); err != nil {
		return o, err
	}
	if s.layout != (fax.Layout{}) {
		o.Layout = &s.layout
	}
	for _, key := range fax.ProfileKeys() { // a flag overrides the setting of its name, even with an empty value
		if flag, ok := strings.CutPrefix(key.Name, "send."); ok && s.given(flag) && !slices.Contains([]string{"cover", "wait", "receipt", "book", "department"}, flag) {
			o.Defaults.Except = append(o.Defaults.Except, key.Name)
		}
	}
	err = s.key.apply(&o, s.at, s.retry.before)
	return o, err
}

// faxes groups the documents into faxes: one fax per document, or a single fax with --join,
// --cover-only or --original.
func (s *sendOptions) faxes(documents []document) (all [][]document) {
	if s.join || s.coverOnly || s.original != "" {
		return [][]document{documents}
	}
	for _, d := range documents {
		all = append(all, []document{d})
	}
	return all
}

// prepare applies the user's send.wait, send.receipt and send.book preferences to s, and
// resolves recipient names to numbers.
func (a *app) prepare(ctx context.Context, c *clientlib.Client, s *sendOptions) (targets []target, err error) {
	p, err := c.Profile(ctx)
	if err != nil && fax.KindOf(err) != fax.Unsupported { // an older node has no profiles
		return nil, err
	}
	if err := checkSendLocks(p, s); err != nil {
		return nil, err
	}
	leaves := !s.given("wait") || s.wait
	if form := p.Get("send.receipt"); leaves && s.receipt == "" && (form == fax.ReceiptPDF || form == fax.ReceiptText) {
		s.form = form
	}
	if !s.given("wait") {
		s.wait = p.On("send.wait") || s.receipt+s.form != ""
	}
	book, only := s.book, s.given("book")
	if !only {
		book = p.Get("send.book")
	}
	find := func(names ...string) ([]target, error) { return a.recipients(ctx, c, names, book, only) }
	if len(s.lists.files) > 0 || s.lists.dryRun {
		targets, err = a.reviewRecipients(listDirectory{ctx, c, find}, s)
	} else {
		targets, err = find(s.numbers...)
	}
	if err != nil {
		return nil, err
	}
	if n := len(targets) * max(len(s.files), 1); n > maxTargets {
		return nil, terminal.Usagef("too many faxes (%d); at most %d can be sent at once", n, maxTargets)
	}
	return targets, nil
}

func (a *app) printSubmitted(ctx context.Context, c *clientlib.Client, job fax.Job, s sendOptions) error {
	if s.json && s.wait {
		return nil
	}
	if s.json {
		return a.jsonLines(ctx, c, job)
	}
	if job.Waits == "" && !s.wait && a.Lively() {
		current, _ := c.Job(ctx, job.ID) // the fax is accepted even if this fails
		job.Waits = current.Waits
	}
	when := ""
	if now := time.Now(); job.NotBefore > fax.At(now) {
		when = ", not before " + formatStart(now, job.NotBefore.Time().Local())
	}
	if job.Alone != "" {
		when += "\n  accepted by " + terminal.Clean(job.Alone) + " without a quorum"
		if job.Waits == "" {
			when += "; it sends the fax and updates the other nodes when it reconnects"
		}
	}
	if job.Waits != "" {
		when += "\n  " + terminal.Clean(job.Waits)
	}
	for _, note := range job.Notes {
		when += "\n  " + terminal.Clean(note)
	}
	if job.Copies == 1 {
		when += "\n  the document is stored only on " + terminal.Clean(job.Home) + " so far, and is lost if that disk fails"
	}
	state := job.State
	if job.Tally != nil && state.Running() { // the order's first faxes are already being sent
		state = fax.Queued
	}
	_, err := fmt.Fprintf(a.Out, "%s to %s is %s at %s, %s%s\n", cli.JobLabel(job), terminal.Clean(job.Number)+cli.ResolvedOf(job)+cli.ExtensionOf(job), state, job.Home, cli.Pages(job.Fax.Pages), when)
	if err == nil && job.Tally != nil {
		a.printOrderJobs(ctx, c, job)
	}
	return err
}

// checkSendLocks returns an error if a flag of the send command overrides a locked setting that
// only the client applies. The node checks all other options.
func checkSendLocks(p fax.Profile, s *sendOptions) error {
	var faults []error
	if s.given("wait") {
		wait := "off"
		if s.wait {
			wait = "on"
		}
		faults = append(faults, p.CheckOverride("send.wait", wait))
		if !s.wait { // a receipt is saved only after waiting
			faults = append(faults, p.CheckOverride("send.receipt", "off"))
		}
	}
	if s.receipt != "" {
		faults = append(faults, p.CheckOverride("send.wait", "on"))
		if p.Get("send.receipt") == "off" {
			faults = append(faults, p.CheckOverride("send.receipt", s.receipt))
		}
	}
	if s.given("book") {
		faults = append(faults, p.CheckOverride("send.book", s.book))
	}
	return cmp.Or(faults...)
}
