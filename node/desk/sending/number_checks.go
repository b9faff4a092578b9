package sending

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/slip"
)

// Doubts returns warnings about numbers that may be mistyped, before a fax is submitted. It
// skips invalid numbers, which submission rejects.
func (s Sending) Doubts(ctx context.Context, typed []string) ([]fax.Doubt, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return nil, err
	}
	if len(typed) > fax.MaxOrder {
		return nil, fax.Errorf(fax.Invalid, "too many numbers: %d; at most %d are allowed", len(typed), fax.MaxOrder)
	}
	choices, err := s.choices(ctx, a, typed)
	if err != nil {
		return nil, err
	}
	var to []fax.Job
	var all []fax.Doubt
	for i, t := range typed {
		j := fax.Job{}
		if choices[i] != nil {
			all = append(all, *choices[i])
		} else if s.Number(&j, t) == nil {
			j.Number = t // the client confirms this form; messages use the masked form
			to = append(to, j)
		}
	}
	warnings, err := s.numberWarnings(ctx, a, to)
	return append(all, warnings...), err
}

// checkRecipients returns an error if a recipient's number is forbidden, or needs confirmation
// and is not in confirmedNumbers. Otherwise it returns warnings about possibly mistyped
// numbers.
func (s Sending) checkRecipients(ctx context.Context, a fax.Account, recipients []fax.Job, confirmedNumbers []string) (warnings []string, err error) {
	all, err := s.numberWarnings(ctx, a, recipients)
	if err == nil {
		warnings, err = s.unknownNumbers(recipients)
	}
	if err != nil || len(all) == 0 {
		return warnings, err
	}
	sure := map[string]bool{}
	for _, c := range confirmedNumbers {
		j := fax.Job{}
		if err := s.Number(&j, c); err != nil {
			return nil, err
		}
		sure[j.Called()] = true
	}
	byNumber := map[string]string{}
	for i := range recipients {
		byNumber[recipients[i].Number] = recipients[i].Called()
	}
	for _, about := range all {
		switch {
		case about.Never:
			return nil, fax.Errorf(fax.NotAllowed, "%s", about.Why)
		case sure[byNumber[about.Number]]:
		case about.Twice:
			return nil, fax.Errorf(fax.Invalid, "%s Confirm the number by typing it again with --confirm %q", about.Why, about.Number)
		default:
			warnings = append(warnings, about.Why)
		}
	}
	return warnings, nil
}

// Warnings about a number.
var (
	nearEntry     = fax.DeclareMessage("number-near-entry", "%s has never been faxed, and differs by one digit from %s (%s).")
	nearKnown     = fax.DeclareMessage("number-near-known", "%s has never been faxed, and differs by one digit from %s, a known number.")
	invalidNumber = fax.DeclareMessage("number-invalid", "%s is not a valid number in its country's numbering plan.")
	newNumber     = fax.DeclareMessage("number-new", "No fax has been sent to %s before.")
)

// unlisted holds the warning for each setting that forbids unlisted numbers.
var unlisted = map[string]fax.MessageCode{
	agreed.Book:   fax.DeclareMessage("number-unlisted", "%s is not in any address book that you may use, and this cluster sends faxes only to listed numbers. To add it, see: faxmesh book"),
	agreed.Shared: fax.DeclareMessage("number-not-shared", "%s is not in any shared address book that you may use, and this cluster sends faxes only to listed numbers. To add it, see: faxmesh book"),
}

func (s Sending) numberWarnings(ctx context.Context, a fax.Account, to []fax.Job) (all []fax.Doubt, err error) {
	stored, err := s.Ledger.Settings()
	if err != nil {
		return nil, err
	}
	fresh, near := agreed.NewNumbers.In(stored), agreed.NearNumbers.In(stored)
	if fresh == agreed.Free && near == agreed.Off {
		return nil, nil
	}
	known, err := s.knownNumbers(a)
	if err != nil {
		return nil, err
	}
	if fresh == agreed.Shared {
		known.books = slices.DeleteFunc(known.books, func(b addressbook.Named) bool { return b.Name == "" })
	}
	for i := range to {
		job := to[i]
		job.To = phone.Mask(job.To) // as stored in the ledger
		j, shown := &job, phone.Redact(job.Number)
		listed, err := known.listed(ctx, []string{j.Called()})
		if err != nil {
			return nil, err
		}
		if len(listed) > 0 || known.own[j.Called()] || s.HasOwner != nil && s.HasOwner(j.Called()) {
			continue
		}
		if code, only := unlisted[fresh]; only {
			all = append(all, fax.Doubt{Number: j.Number, Never: true, WhyCode: code.With(shown)})
			continue
		}
		reached, err := s.Ledger.Reached([]string{ledger.StationOf(j)})
		if err != nil {
			return nil, err
		}
		if len(reached) > 0 {
			continue
		}
		var why *fax.Message
		if near != agreed.Off {
			if why, err = known.likelyIntended(ctx, j); err != nil {
				return nil, err
			}
		}
		switch {
		case why != nil:
			all = append(all, fax.Doubt{Number: j.Number, Twice: near == agreed.Twice || fresh == agreed.Twice, WhyCode: why})
		case near != agreed.Off && known.implausible(j.Called()):
			all = append(all, fax.Doubt{Number: j.Number, Twice: fresh == agreed.Twice, WhyCode: invalidNumber.With(shown)})
		case fresh == agreed.Twice:
			all = append(all, fax.Doubt{Number: j.Number, Twice: true, WhyCode: newNumber.With(shown)})
		}
	}
	for i := range all {
		all[i].Why = all[i].WhyCode.String()
	}
	return all, nil
}

// knownNumbers looks up the numbers that are familiar to an account, to detect typos.
type knownNumbers struct {
	sending Sending
	books   []addressbook.Named
	home    []string        // see Numbers.Home
	omitted []string        // the prefixes that an address book entry may lack
	own     map[string]bool // numbers of the cluster's lines
}

func (s Sending) knownNumbers(a fax.Account) (k knownNumbers, err error) {
	k = knownNumbers{sending: s, home: s.Numbers.Home(), own: map[string]bool{}}
	k.omitted = s.Numbers.Home()
	for _, p := range s.areas() {
		if home := p.Home(); len(home) > 1 {
			k.omitted = append(k.omitted, home[1])
		}
	}
	if s.LineNumbers != nil {
		for _, number := range s.LineNumbers() {
			k.own[number] = true
		}
	}
	offices, err := s.Ledger.Offices() // includes nodes that are down; may be empty if internal delivery is off everywhere
	if err != nil {
		return k, err
	}
	for _, o := range offices {
		for _, a := range o.Lines {
			k.own[a.To] = true
		}
	}
	k.books, err = s.cfg.Books.Known(a)
	return k, err
}

// listed returns the numbers that are in an address book, mapped to the entry's name.
func (k knownNumbers) listed(ctx context.Context, numbers []string) (map[string]string, error) {
	return k.sending.cfg.Books.Listed(ctx, k.books, k.omitted, numbers)
}

// likelyIntended returns a warning if j's number looks like a typo of a known number, or nil.
func (k knownNumbers) likelyIntended(ctx context.Context, j *fax.Job) (*fax.Message, error) {
	called, _, _ := strings.Cut(j.Called(), ",")
	near := slip.Neighbours(called)
	if len(near) == 0 {
		return nil, nil
	}
	names, err := k.listed(ctx, near)
	if err != nil {
		return nil, err
	}
	ids := make([]string, len(near))
	for i, n := range near {
		ids[i] = ledger.StationOf(&fax.Job{To: n, Site: j.Site})
	}
	reached, err := k.sending.Ledger.Reached(ids)
	if err != nil {
		return nil, err
	}
	known := slices.DeleteFunc(slices.Clone(near), func(n string) bool {
		_, is := names[n]
		return !is && !k.own[n] && !slices.Contains(reached, ledger.StationOf(&fax.Job{To: n, Site: j.Site}))
	})
	meant := slip.Meant(called, known)
	if len(meant) == 0 {
		return nil, nil
	}
	best := meant[0]
	for _, n := range meant {
		if names[n] != "" {
			best = n
			break
		}
	}
	if name := names[best]; name != "" {
		return nearEntry.With(phone.Redact(j.Number), best, naming.Clip(name, fax.MaxJobNote/3)), nil // the sentence becomes a note on the job
	}
	return nearKnown.With(phone.Redact(j.Number), best), nil
}

// InternationalNumber converts a typed number to international form, like
// fax.Job.InternationalNumber. It fails if the number is invalid or blocked, and returns "" if the
// sender must choose its area.
func (s Sending) InternationalNumber(ctx context.Context, typed string) (string, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return "", err
	}
	if choice, err := s.areaChoice(ctx, a, typed, nil); choice != nil || err != nil {
		return "", err
	}
	var j fax.Job
	err = s.Number(&j, typed)
	return j.InternationalNumber(), err
}
