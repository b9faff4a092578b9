package sending

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// HandDraft hands one of the caller's drafts to a colleague, who can then change, sign and send it.
// It grants no access to a fax: if the draft is a copy of one that the colleague may not see, the
// error is NotAllowed. The caller's signatures stay on the draft until the colleague changes it.
func (s Sending) HandDraft(ctx context.Context, id, colleague, note string) error {
	return HandWithOriginal(ctx, s, id, colleague, note, nil)
}

// HandWithOriginal is HandDraft if give is nil. Otherwise it first calls give for the received fax to which
// the draft is a reply, and hands the draft to the deputy of a colleague who is away.
func HandWithOriginal(ctx context.Context, s Sending, id, colleague, note string, give func(original string, to fax.Account) error) error {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return err
	}
	if len(note) > fax.MaxHandoverNote || !utf8.ValidString(note) {
		return fax.Errorf(fax.Invalid, "the note must be text of at most %d bytes", fax.MaxHandoverNote)
	}
	d, err := s.Draft(ctx, id)
	if err != nil {
		return err
	}
	to, _, err := s.Ledger.Account(colleague)
	switch {
	case err != nil:
		return err
	case to.Born == a.Born && to.Name == a.Name:
		return fax.Errorf(fax.Invalid, "you already have this draft; choose a colleague")
	case !canSend(to):
		return fax.Errorf(fax.Invalid, "the account %s is disabled or may not send faxes; choose another colleague", to.Name)
	}
	original := d.Field("original")
	if original != "" {
		if _, err := sight.Of(s.Office, a).Find(original); err != nil {
			return err
		}
	}
	named := to
	if give != nil {
		to = s.standIn(named, a)
	}
	if d.To, err = s.resolveNames(ctx, d.To); err != nil {
		return err
	}
	d, err = s.linkContacts(ctx, a, d, d) // the colleague cannot read the caller's address book
	if err != nil {
		return err
	}
	if d, err = s.passSignatures(d, a, to); err != nil {
		return err
	}
	if me := (fax.Preparer{Account: a.Name, Born: a.Born}); !slices.Contains(d.Preparers, me) {
		d.Preparers = append(d.Preparers, me)
	}
	c := ledger.HandDraft{Account: a.Name, Born: a.Born, To: to.Name, ToBorn: to.Born, Draft: d, Note: note, Node: s.Node}
	if _, err := ledger.Encode(c); err != nil {
		return errDraftTooLarge()
	}
	var refusal error
	if give != nil && d.Original != "" {
		if err := s.checkFirstReply(d, to); err != nil {
			return err
		}
		refusal = give(d.Original, named)
		if refusal != nil && fax.KindOf(refusal) != fax.NotAllowed { // the colleague may see the fax anyway
			return refusal
		}
		c.Shared = refusal == nil
	}
	if sees, err := sight.Of(s.Office, to).Sees(original); original != "" && !sees {
		return cmp.Or(err, refusal, fax.Errorf(fax.NotAllowed, "the account %s may not see the original fax", to.Name))
	}
	c.Draft.Updated = max(access.Now(), d.Updated+1)
	_, err = s.Propose(ctx, c)
	return err
}

// checkFirstReply refuses d if the colleague still has an earlier reply of the caller's to the same fax, and
// might send both.
func (s Sending) checkFirstReply(d fax.Draft, to fax.Account) error {
	all, err := s.allDrafts()
	for _, other := range all {
		if other.Original == d.Original && other.Handover.Is(fax.HandoverGiven) && other.Handover.Colleague == to.Name {
			return fax.Errorf(fax.Invalid, "%s still has your earlier reply to this fax. Take it back under Drafts first.", to.PersonName())
		}
	}
	return err
}

// standIn returns the deputy of a colleague who is away, unless that is the giver or cannot send faxes.
// Otherwise it returns the colleague.
func (s Sending) standIn(colleague, giver fax.Account) fax.Account {
	leave, err := s.Ledger.Deputy(colleague.Name)
	if err != nil || !leave.Covers(access.Now()) {
		return colleague
	}
	deputy, _, err := s.Ledger.Account(leave.Account)
	if err != nil || deputy.Name == giver.Name || !canSend(deputy) {
		return colleague
	}
	return deputy
}

// linkReply records the received fax that r answers, and the preparers of the draft that r sends.
func (s Sending) linkReply(r *request) error {
	id := cmp.Or(r.Original, r.InReplyTo)
	if id == "" {
		return nil
	}
	if f, _, _ := sight.Of(s.Office, r.account).Lookup(id); f != nil {
		r.record.Listed, r.record.InReplyTo = true, f.ID
	}
	d, err := s.draftOf(r)
	r.record.Preparers = d.Preparers
	return err
}

// draftOf returns the draft that r sends, or a zero Draft. After a submission with an unknown outcome, the
// web client appends a hyphen and a number to the draft's ID.
func (s Sending) draftOf(r *request) (fax.Draft, error) {
	drafts, err := s.Ledger.Drafts(r.account)
	if i := slices.IndexFunc(drafts, func(d fax.Draft) bool { return strings.HasPrefix(r.ID+"-", d.ID+"-") }); i >= 0 {
		return drafts[i], nil
	}
	return fax.Draft{}, err
}

func canSend(a fax.Account) bool { return !a.Disabled() && a.Rights.Has(fax.MaySend) }

// RecallDraft takes back a draft that the caller has handed over, as it was then.
func (s Sending) RecallDraft(ctx context.Context, id string) error {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return err
	}
	_, err = s.Propose(ctx, ledger.RecallDraft{Account: a.Name, Born: a.Born, ID: id, Node: s.Node, At: access.Now()})
	return err
}

// HandedDrafts returns the drafts that the caller has been handed or has handed over, oldest
// handover first.
func (s Sending) HandedDrafts(context.Context) ([]fax.Draft, error) {
	all, err := s.allDrafts()
	all = slices.DeleteFunc(all, func(d fax.Draft) bool { return d.Handover == nil })
	slices.SortStableFunc(all, func(a, b fax.Draft) int { return cmp.Compare(a.Handover.At, b.Handover.At) })
	return all, err
}

// allDrafts returns the caller's drafts, including those that are with a colleague.
func (s Sending) allDrafts() ([]fax.Draft, error) {
	a, err := s.WhoFor(fax.ScopeSend, 0)
	if err != nil {
		return nil, err
	}
	all, err := sight.Of(s.Office, a).Drafts(access.Now())
	err = cmp.Or(err, s.linkOlderDrafts(a, all))
	for i := 0; i < len(all) && err == nil; i++ {
		all[i], err = s.followContacts(all[i])
	}
	if len(all) == 0 || err != nil {
		return nil, err
	}
	return all, s.noteLostPeriod(all)
}

// noteLostPeriod adds a note to the drafts that were created before the cluster lost a part of its history.
func (s Sending) noteLostPeriod(drafts []fax.Draft) error {
	alarms, err := s.Ledger.Alarms() // the latest first
	at := slices.IndexFunc(alarms, func(a fax.Alarm) bool { return a.AlarmSource == fax.AlarmSource{Kind: fax.AlarmHistory} })
	for i, d := range drafts {
		if at >= 0 && cmp.Or(d.Created, d.Updated) < alarms[at].Raised {
			drafts[i].Note = fax.DraftRestored.With().String()
		}
	}
	return err
}

// maxColleagues limits the suggestions for HandDraft.
const maxColleagues = 500

// Colleagues suggests accounts for HandDraft: the members of the caller's departments.
func (s Sending) Colleagues(context.Context) (colleagues []fax.Colleague, err error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return nil, err
	}
	in, err := s.Ledger.Memberships(a.Name)
	var names []string
	for _, m := range in {
		if department, err := s.Ledger.Department(m.Department); err == nil {
			names = append(names, department.Members...)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	for _, name := range names[:min(len(names), maxColleagues)] {
		if other, _, err := s.Ledger.Account(name); err == nil && takesDrafts(other, a) {
			colleagues = append(colleagues, fax.Colleague{Account: other.Name, FullName: other.PersonName()})
		}
	}
	return colleagues, err
}

// ColleaguesNamed suggests accounts of any department for HandDraft: those whose names have all words of text.
func (s Sending) ColleaguesNamed(_ context.Context, text string) (colleagues []fax.Colleague, err error) {
	a, err := s.Who(fax.MaySend)
	if err != nil || a.Visitor || len(search.NameWords(text)) == 0 {
		return nil, err
	}
	accounts, err := s.Ledger.Accounts()
	fits := search.WholeNameMatcher(text)
	for _, other := range accounts {
		if len(colleagues) < maxColleagues && takesDrafts(other, a) && fits(other.Name+" "+other.PersonName()) {
			colleagues = append(colleagues, fax.Colleague{Account: other.Name, FullName: other.PersonName()})
		}
	}
	return colleagues, err
}

func takesDrafts(a, giver fax.Account) bool { return a.Name != giver.Name && !a.Program && canSend(a) }

// Replies returns the marked copies of the received fax id, drafts included, newest first. As in
// its history, everybody who sees the fax learns who made them, but not their content or number.
func (s Sending) Replies(_ context.Context, id string) (replies []fax.Reply, err error) {
	a, err := s.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return nil, err
	}
	v := sight.Of(s.Office, a)
	if sees, err := v.Sees(id); err != nil || !sees {
		return nil, cmp.Or(err, sight.NotThere("fax", id))
	}
	return v.Replies(id)
}
