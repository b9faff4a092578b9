package desk

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// request performs a request in a session and leaves the state unchanged for the next.
type request func(s fax.Session) error

// operation is a row of the table in docs/reference/rights.md: a user command and the protocol
// commands that implement it, which must all need the same rights.
type operation struct {
	typed    string
	commands map[string]request // by name in clientlib/wire, optionally followed by a space and a variant
}

// fixture holds the faxes to request: those of mate, who is in the department records, of
// other accounts, and of the caller.
type fixture struct {
	*testCluster
	desk *Desk
	n    int
}

func (o *fixture) id(kind string) string {
	o.n++
	return fmt.Sprintf("%s%06d", kind, o.n) // no id is a prefix of another
}

// received adds a received fax.
func (o *fixture) received(to, department string) string {
	f := fax.ReceivedFax{ID: o.id("received"), Node: "north", Line: "1", At: 5, Fax: fax.Document{Hash: strings.Repeat("0a", 32), Size: 1, Pages: 1}}
	if to != "" {
		f.Assigned = []string{to}
	}
	if department != "" {
		f.Departments = []string{department}
	}
	o.must(ledger.Receive{Fax: f})
	return f.ID
}

// sent adds a failed or pending job.
func (o *fixture) sent(owner string, ended bool) string {
	j := fax.Job{ID: o.id("sent"), Owner: owner, Number: "1", State: fax.Queued, Submitted: 5, Home: "north"}
	j.Fax = fax.Document{Hash: strings.Repeat("0b", 32), Size: 1, Pages: 1}
	j.Source = j.Fax
	o.must(ledger.Submit{Job: j})
	if ended {
		o.must(ledger.Direct{Job: j.ID, State: fax.Cancelled, By: owner, Node: "north", At: 6})
	}
	return j.ID
}

// on is for a request about an existing object: it treats NotFound as a refusal.
func on(err error) error {
	if err != nil && fax.KindOf(err) == fax.NotFound {
		return fax.Errorf(fax.NotAllowed, "%v", err)
	}
	return err
}

func errorOf[T any](_ T, err error) error { return err }

// viewRequests returns the requests for a fax's pages and details.
func (o *fixture) viewRequests(id string) map[string]request {
	ctx, d := context.Background(), o.desk
	return map[string]request{
		wire.CmdFetch: func(s fax.Session) error {
			_, r, err := d.VisitOf(s).OpenFax(ctx, id)
			if err == nil {
				r.Close()
			}
			return on(err)
		},
		wire.AskFetchPDF.Name: func(s fax.Session) error {
			_, r, err := d.VisitOf(s).OpenPDF(ctx, id)
			if err == nil {
				r.Close()
			}
			return on(err)
		},
		wire.CmdComments: func(s fax.Session) error { return on(errorOf(d.VisitOf(s).Comments(ctx, id))) },
	}
}

func (o *fixture) receipt(job string) request {
	return func(s fax.Session) error {
		_, _, err := o.desk.VisitOf(s).Receipt(context.Background(), job, fax.ReceiptText)
		if fax.KindOf(err) == fax.Conflict { // not finished yet
			return nil
		}
		return on(err)
	}
}

func (o *fixture) comments(id string) map[string]request {
	return map[string]request{wire.CmdComment: func(s fax.Session) error { return on(o.desk.VisitOf(s).Comment(context.Background(), id, "c", "x")) }}
}

func (o *fixture) marks(id string) request {
	return func(s fax.Session) error { return on(o.desk.VisitOf(s).Mark(context.Background(), []string{id}, true)) }
}

func (o *fixture) lists(id string) request {
	return func(s fax.Session) error {
		list, err := o.desk.VisitOf(s).Received(context.Background(), fax.InboxFilter{})
		if err == nil && !slices.ContainsFunc(list, func(f fax.ReceivedFax) bool { return f.ID == id }) {
			return on(sight.NotThere("fax", id))
		}
		return err
	}
}

func (o *fixture) assigns(to, id string) map[string]request {
	ctx := context.Background()
	assigned := ledger.AssignFax{ID: id, Accounts: []string{to}, Node: "north", At: 6}
	o.must(assigned)
	return map[string]request{
		wire.CmdAssign: func(s fax.Session) error { return on(o.desk.VisitOf(s).AssignTo(ctx, id, []string{to}, nil)) },
		wire.CmdWithdraw: func(s fax.Session) error {
			err := o.desk.VisitOf(s).Withdraw(ctx, id, []string{to}, nil)
			if err == nil {
				o.must(assigned)
			}
			return on(err)
		},
	}
}

// deletes returns requests that delete a fax, and create another when they succeed.
func (o *fixture) deletes(all bool, another func() string) map[string]request {
	id := another()
	return map[string]request{wire.CmdDelete: func(s fax.Session) error {
		_, err := o.desk.VisitOf(s).Delete(context.Background(), id, all)
		if err == nil {
			id = another()
		}
		return on(err)
	}}
}

func (o *fixture) directs(id string) request {
	return func(s fax.Session) error {
		return on(errorOf(o.desk.VisitOf(s).Direct(context.Background(), id, fax.Held)))
	}
}

// operations returns all operations in table order.
func (o *fixture) operations() []operation {
	ctx, d := context.Background(), o.desk
	own, others, records := o.received("asker", ""), o.received("other", ""), o.received("", "records")
	ownJob, otherJob, mateJob := o.sent("asker", false), o.sent("other", false), o.sent("mate", false)
	job := func(id string) request {
		return func(s fax.Session) error { return on(errorOf(d.VisitOf(s).Job(ctx, id))) }
	}
	order := func(e *fax.Effort) request {
		return func(s fax.Session) error {
			return errorOf(d.VisitOf(s).Submit(ctx, fax.Order{ID: "order", Upload: "none", Number: "1", Effort: e}))
		}
	}
	toMate := o.assigns("mate", records)
	return []operation{
		{"`login`, `logout`, `whoami`, `settings`, `doctor`", map[string]request{
			wire.CmdLogin:             func(fax.Session) error { return nil },
			wire.AskDeviceSignOn.Name: func(fax.Session) error { return nil },
			wire.CmdRenew:             func(s fax.Session) error { return errorOf(d.VisitOf(s).Renew(ctx, "")) },
			wire.AskOwnAccount.Name:   func(s fax.Session) error { return errorOf(d.VisitOf(s).Account()) },
			wire.CmdShipped:           func(s fax.Session) error { return errorOf(d.VisitOf(s).Shipped(ctx)) },
			wire.CmdProbe: func(s fax.Session) error {
				return errorOf(d.VisitOf(s).Probe(ctx, netip.AddrPort{}, "none", fax.Callback{}))
			},
			wire.CmdLogout: func(s fax.Session) error { return d.VisitOf(s).Logout(ctx) },
		}},
		{"`password`, `totp`, `token`, `notifications`, `hylafax`", map[string]request{
			wire.AskRemoveTOTP.Name: func(s fax.Session) error { return d.VisitOf(s).RemoveTOTP(ctx, s.Account, "") },
			wire.CmdSetPassword:     func(s fax.Session) error { return d.VisitOf(s).SetPassword(ctx, s.Account, password, password) },
			wire.CmdNewAPIToken: func(s fax.Session) error {
				return errorOf(d.VisitOf(s).NewAPIToken(ctx, fax.APIToken{Name: "x", Scopes: 1}))
			},
			wire.CmdAPITokens:    func(s fax.Session) error { return errorOf(d.VisitOf(s).APITokens(ctx, "")) },
			wire.CmdDropAPIToken: func(s fax.Session) error { return d.VisitOf(s).DropAPIToken(ctx, "", "none") },
		}},
		{"`send`", map[string]request{
			wire.CmdSubmit:  order(nil),
			wire.CmdResolve: func(s fax.Session) error { _, _, err := d.VisitOf(s).ResolveNumber(ctx, "1", ""); return err },
			wire.CmdDoubts:  func(s fax.Session) error { return errorOf(d.VisitOf(s).Doubts(ctx, []string{"1"})) },
			wire.CmdSubmitOrder: func(s fax.Session) error {
				return errorOf(d.VisitOf(s).SubmitOrder(ctx, fax.Order{ID: "order", Upload: "none"}, []fax.Recipient{{Number: "1"}, {Number: "2"}}, nil))
			},
			wire.CmdUpload: func(s fax.Session) error { return errorOf(d.VisitOf(s).BeginUpload(ctx, fax.Upload{Size: -1})) },
		}},
		{"`send --priority urgent`", map[string]request{wire.CmdSubmit + " urgent": order(&fax.Effort{Priority: fax.Urgent})}},
		{"`cancel`, `hold`, `resume`", map[string]request{wire.CmdDirect: o.directs(ownJob)}},
		{"`resend`, `change`", map[string]request{
			wire.CmdResend: func(s fax.Session) error {
				return on(errorOf(d.VisitOf(s).Resend(ctx, ownJob, fax.Order{ID: "once-more"})))
			},
			wire.CmdChangeJob: func(s fax.Session) error { return on(errorOf(d.VisitOf(s).ChangeJob(ctx, ownJob, fax.JobChange{}))) },
		}},
		{"`status`, `drawers`, `watch`", map[string]request{
			wire.CmdJobs:   func(s fax.Session) error { return errorOf(d.VisitOf(s).Jobs(ctx, fax.JobFilter{})) },
			wire.CmdJob:    job(ownJob),
			wire.CmdCounts: func(s fax.Session) error { return errorOf(d.VisitOf(s).Counts(ctx)) },
			wire.CmdEvents: func(s fax.Session) error { return errorOf(d.VisitOf(s).Events(ctx, 0, 1)) },
			wire.CmdAck:    func(s fax.Session) error { return d.VisitOf(s).Ack(ctx, nil) },
		}},
		{"`inbox`, `mark`", map[string]request{wire.CmdInbox: o.lists(own), wire.CmdMark: o.marks(own)}},
		{"`search --drawer received`", map[string]request{wire.AskSearchFaxes.Name: func(s fax.Session) error {
			return errorOf(d.VisitOf(s).SearchFaxes(ctx, fax.Query{Drawer: fax.Received}))
		}}},
		{"`triage done`, `triage junk`, `triage reopen`, `triage take`, `triage release`, `triage recall`", map[string]request{wire.AskTriage.Name: func(s fax.Session) error {
			return errorOf(d.VisitOf(s).Triage(ctx, fax.ActionReopen, []string{own}))
		}}},
		{"`triage trash`, `triage discard`, `triage restore`, `triage erase`: as `delete`", map[string]request{wire.AskTriage.Name + " of the trash": func(s fax.Session) error {
			return errorOf(d.VisitOf(s).Triage(ctx, fax.ActionRestore, []string{own}))
		}}},
		{"merge conflicts in `search --todo` and `admin attention`", map[string]request{wire.AskConflicts.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).Conflicts(ctx)) }}},
		{"`answers`", map[string]request{wire.AskAnswers.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).Answers(ctx, own)) }}},
		{"`covers`, `admin cover list`", map[string]request{
			wire.AskCoverPages.Name:       func(s fax.Session) error { return errorOf(d.VisitOf(s).CoverPages(ctx)) },
			wire.AskPreviewCoverPage.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).PreviewCoverPage(ctx, "", "")) },
		}},
		{"`dismiss`", map[string]request{wire.AskDismissConflict.Name: func(s fax.Session) error {
			if err := d.VisitOf(s).DismissConflict(ctx, "none"); fax.KindOf(err) != fax.NotFound {
				return err
			}
			return nil
		}}},
		{"`view`, `comment FAX`", o.viewRequests(own)},
		{"`signature set`, `send --preview`", map[string]request{wire.AskPreviewMarks.Name: func(s fax.Session) error {
			if _, err := d.VisitOf(s).PreviewMarks(ctx, fax.Order{ID: "preview", Number: "0301", Upload: "no-upload"}); fax.KindOf(err) == fax.NotAllowed {
				return err
			}
			return nil
		}, wire.AskSetSignature.Name: func(s fax.Session) error {
			if err := d.VisitOf(s).SetSignature(ctx, "no-upload"); fax.KindOf(err) == fax.NotAllowed {
				return err
			}
			return nil
		}}},
		{"`signature save`, `signature remove`", map[string]request{wire.AskSignature.Name: func(s fax.Session) error {
			if _, err := d.VisitOf(s).Signature(ctx); fax.KindOf(err) != fax.NotFound {
				return err
			}
			return nil
		}}},
		{"`history`", map[string]request{wire.AskHistory.Name: func(s fax.Session) error { return on(errorOf(d.VisitOf(s).History(ctx, own))) }}},
		{"`title`, `label`", map[string]request{
			wire.AskSetTitle.Name:  func(s fax.Session) error { return on(d.VisitOf(s).SetTitle(ctx, own, "")) },
			wire.AskSetLabels.Name: func(s fax.Session) error { return on(d.VisitOf(s).SetLabels(ctx, own, nil)) },
		}},
		{"`text`", map[string]request{wire.AskReading.Name: func(s fax.Session) error {
			_, _, err := d.VisitOf(s).OpenReading(ctx, own)
			return on(err)
		}}},
		{"the state of the index in `search WORD`", map[string]request{wire.AskTextIndex.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).TextIndexIncomplete(ctx)) }}},
		{"`rotate`", map[string]request{wire.AskRotatePages.Name: func(s fax.Session) error { return on(d.VisitOf(s).RotatePages(ctx, own, nil, 0)) }}},
		{"`ask`, `hand-over`, `return`: as `assign`", map[string]request{wire.AskMoveTask.Name: func(s fax.Session) error {
			return o.desk.VisitOf(s).Act(o.t.Context(), fax.TaskRequest{Fax: "unknown", Action: fax.ActionAnswer})
		}}},
		{"`split`", map[string]request{wire.AskSplit.Name: func(s fax.Session) error {
			if err := d.VisitOf(s).Split(ctx, own, "part567890123456", nil); fax.KindOf(err) != fax.Invalid { // no pages are chosen
				return on(err)
			}
			return nil
		}}},
		{"`file`", map[string]request{wire.AskFile.Name: func(s fax.Session) error {
			return on(errorOf(d.VisitOf(s).File(ctx, fax.FilingRequest{Fax: own})))
		}}},
		{"candidates and searches in a records system", map[string]request{
			"candidates": func(s fax.Session) error { return errorOf(d.VisitOf(s).Candidates(ctx, own, "none")) },
			"people":     func(s fax.Session) error { return errorOf(d.VisitOf(s).SearchPeople(ctx, own, "none", "Quinn")) },
		}},
		{"`filings`, `destinations`, and suggested values", map[string]request{
			wire.AskFilings.Name:            func(s fax.Session) error { return on(errorOf(d.VisitOf(s).Filings(ctx, own))) },
			wire.AskUsableDestinations.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).UsableDestinations(ctx)) },
			"suggestions":                   func(s fax.Session) error { _, _, err := d.VisitOf(s).SuggestFields(ctx, own, "none"); return err },
		}},
		{"`receipt`", map[string]request{wire.CmdReceipt: o.receipt(ownJob)}},
		{"`comment FAX TEXT`", o.comments(own)},
		{"`delete`", o.deletes(false, func() string { return o.received("asker", "") })},
		{"`book`, `profile`: reading", map[string]request{
			wire.CmdBooks:          func(s fax.Session) error { return errorOf(d.VisitOf(s).Books(ctx)) },
			wire.CmdEntries:        func(s fax.Session) error { return errorOf(d.VisitOf(s).Entries(ctx, "", "", 0, nil)) },
			wire.AskInCountry.Name: func(s fax.Session) error { _, _, err := d.VisitOf(s).NumberInCountry(ctx, "1", ""); return err },
			wire.CmdFind:           func(s fax.Session) error { return errorOf(d.VisitOf(s).Find(ctx, "x", "", true, 0, 0)) },
			wire.CmdBookGroups:     func(s fax.Session) error { return errorOf(d.VisitOf(s).BookGroups(ctx, "")) },
			wire.CmdBookGroup:      func(s fax.Session) error { return errorOf(d.VisitOf(s).BookGroup(ctx, "", "none")) },
			wire.CmdProfile:        func(s fax.Session) error { return errorOf(d.VisitOf(s).Profile(ctx)) },
		}},
		{"`book`, `profile`: changing one's own", map[string]request{
			wire.CmdEdit:          func(s fax.Session) error { return d.VisitOf(s).EditBook(ctx, "", nil) },
			wire.CmdEditBookGroup: func(s fax.Session) error { return d.VisitOf(s).EditBookGroup(ctx, "", fax.BookGroupChange{}) },
			wire.CmdSetProfile:    func(s fax.Session) error { return d.VisitOf(s).SetProfile(ctx, nil) },
			wire.CmdChanges:       func(s fax.Session) error { return errorOf(d.VisitOf(s).Changes(ctx, nil)) },
		}},
		{"`book`: changing a shared one", map[string]request{
			wire.CmdEdit + " shared": func(s fax.Session) error { return on(d.VisitOf(s).EditBook(ctx, "office", nil)) },
		}},
		{"`view`, `comment FAX`: any received fax", o.viewRequests(others)},
		{"`view`, `comment FAX`: one of the department", o.viewRequests(records)},
		{"`inbox`, `mark`: any received fax", map[string]request{wire.CmdInbox + " of others": o.lists(others), wire.CmdMark + " of others": o.marks(others)}},
		{"`inbox --department`, `mark`", map[string]request{
			wire.CmdInbox + " of a department": func(s fax.Session) error { return on(errorOf(d.VisitOf(s).InboxOf(ctx, "records", 0))) },
			wire.CmdMark + " of a department":  o.marks(records),
		}},
		{"`status --all`", map[string]request{
			wire.CmdJobs + " of all": func(s fax.Session) error { return errorOf(d.VisitOf(s).Jobs(ctx, fax.JobFilter{All: true})) },
			wire.CmdJob + " of all":  job(otherJob),
		}},
		{"`status --department`", map[string]request{
			wire.CmdJobs + " of a department": func(s fax.Session) error {
				return on(errorOf(d.VisitOf(s).Jobs(ctx, fax.JobFilter{Department: "records"})))
			},
			wire.CmdJob + " of a department": job(mateJob),
		}},
		{"`cancel`, `hold`, `resume`: another's fax", map[string]request{wire.CmdDirect + " of others": o.directs(otherJob)}},
		{"`assign`: what was assigned to yourself", map[string]request{wire.CmdAssign + " own": func(s fax.Session) error { return on(d.VisitOf(s).AssignTo(ctx, own, []string{"other"}, nil)) }}},
		{"`assign`, `unassign`", o.assigns("mate", others)},
		{"`assign`: a fax of the department, to colleagues", map[string]request{wire.CmdAssign: toMate[wire.CmdAssign]}},
		{"`unassign`: a fax of the department", map[string]request{wire.CmdWithdraw: toMate[wire.CmdWithdraw]}},
		{"`assign --from`", map[string]request{wire.AskPassOn.Name: func(s fax.Session) error {
			name := o.id("unit")
			o.must(ledger.PutDepartment{Name: name, New: true}) // without members, so that the fax stays
			defer o.must(ledger.DropDepartment{Name: name})
			return on(d.VisitOf(s).PassOn(ctx, records, "records", name))
		}}},
		{"`junk list`", map[string]request{wire.CmdInbox + " of junk": func(s fax.Session) error { return errorOf(d.VisitOf(s).Received(ctx, fax.InboxFilter{Junk: true})) }}},
		{"`junk restore`", map[string]request{wire.AskRestoreJunk.Name: func(s fax.Session) error { return d.VisitOf(s).RestoreJunk(ctx, others) }}},
		{"`delete --for-all`: a sent fax", o.deletes(true, func() string { return o.sent("other", true) })},
		{"`delete --for-all`: a received fax", o.deletes(true, func() string { return o.received("other", "") })},
		{"`delete --for-all`: a received fax of the department", o.deletes(true, func() string { return o.received("", "records") })},
		{"`admin nodes`, `admin department list`", map[string]request{
			wire.CmdCluster:     func(s fax.Session) error { return errorOf(d.VisitOf(s).Cluster(ctx)) },
			wire.CmdDepartments: func(s fax.Session) error { return errorOf(d.VisitOf(s).Departments(ctx)) },
		}},
		{"`admin report`", map[string]request{wire.AskReport.Name: func(s fax.Session) error {
			return errorOf(d.VisitOf(s).Report(ctx, fax.ReportFilter{By: fax.ByAccount}))
		}}},
		{"`admin activity`", map[string]request{
			wire.CmdActivity:     func(s fax.Session) error { _, _, err := d.VisitOf(s).Activity(ctx, fax.ActivityFilter{}); return err },
			wire.CmdActivityHead: func(s fax.Session) error { return errorOf(d.VisitOf(s).ActivityHead(ctx, 1<<40)) },
		}},
		{"`admin passwords`: looking", map[string]request{wire.CmdPasswordRules: func(s fax.Session) error { return errorOf(d.VisitOf(s).PasswordRules(ctx)) }}},
		{"`admin book`", map[string]request{
			wire.CmdPutBook:  func(s fax.Session) error { return d.VisitOf(s).PutBook(ctx, "office", nil, nil) },
			wire.CmdDropBook: func(s fax.Session) error { return d.VisitOf(s).DropBook(ctx, "none") },
		}},
		{"`admin destination list`, `test`, `remove`", map[string]request{
			wire.AskFilingDestinations.Name:    func(s fax.Session) error { return errorOf(d.VisitOf(s).FilingDestinations(ctx)) },
			wire.AskTestFilingDestination.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).TestFilingDestination(ctx, "none", nil)) },
			wire.AskDropFilingDestination.Name: func(s fax.Session) error { return d.VisitOf(s).DropFilingDestination(ctx, "none") },
			wire.AskFilingLookups.Name:         func(s fax.Session) error { return errorOf(d.VisitOf(s).FilingLookups(ctx)) },
		}},
		{"`admin destination add`, `set`, `field`, `lookup`, `test-lookup`", map[string]request{
			wire.AskPutFilingDestination.Name: func(s fax.Session) error {
				return errorOf(d.VisitOf(s).PutFilingDestination(ctx, fax.FilingDestinationChange{}))
			},
			wire.AskPutFilingLookup.Name:  func(s fax.Session) error { return d.VisitOf(s).PutFilingLookup(ctx, fax.FilingLookupChange{}) },
			wire.AskTestFilingLookup.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).TestFilingLookup(ctx, "none", "Quinn")) },
		}},
		{"`admin recording start`, `stop`, `list`", map[string]request{
			wire.AskRecordCalls.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).RecordCalls(ctx, nil)) },
			wire.AskRecordings.Name:  func(s fax.Session) error { return errorOf(d.VisitOf(s).Recordings(ctx)) },
		}},
		{"`admin recording download`", map[string]request{
			wire.AskRecording.Name: func(s fax.Session) error { _, _, err := d.VisitOf(s).Recording(ctx, "none"); return err },
		}},
		{"`admin account block`, `offboard`", map[string]request{
			wire.AskBlockAccount.Name: func(s fax.Session) error { return d.VisitOf(s).BlockAccount(ctx, "none", true) },
			wire.AskReferences.Name:   func(s fax.Session) error { return errorOf(d.VisitOf(s).References(ctx, "none")) },
			wire.AskOffboard.Name:     func(s fax.Session) error { return errorOf(d.VisitOf(s).Offboard(ctx, "none", fax.Offboarding{})) },
		}},
		{"`admin account passwd`, `reset-totp`, `link`, `unlink`, `unblock`, `helpdesk`", map[string]request{
			wire.AskSetHelpdesk.Name:               func(s fax.Session) error { return d.VisitOf(s).SetHelpdesk(ctx, "none", nil) },
			wire.AskUnblockAccount.Name:            func(s fax.Session) error { return d.VisitOf(s).BlockAccount(ctx, "none", false) },
			wire.AskPreviewLink.Name:               func(s fax.Session) error { return errorOf(d.VisitOf(s).PreviewLink(ctx, "none", "none")) },
			wire.AskLinkAccount.Name:               func(s fax.Session) error { return d.VisitOf(s).LinkAccount(ctx, fax.AccountLink{Account: "none"}) },
			wire.AskUnlinkAccount.Name:             func(s fax.Session) error { return d.VisitOf(s).UnlinkAccount(ctx, "none") },
			wire.AskRemoveTOTP.Name + " of others": func(s fax.Session) error { return d.VisitOf(s).RemoveTOTP(ctx, "other", "") },
			wire.CmdResetPassword:                  func(s fax.Session) error { return d.VisitOf(s).ResetPassword(ctx, "other", "short", false) },
			wire.CmdSetPassword + " of others":     func(s fax.Session) error { return d.VisitOf(s).SetPassword(ctx, "other", "", "short") },
		}},
		{"all else under `admin`, `token --account`", o.administration()},
	}
}

// administration returns administrative requests that change nothing, because their object
// is missing or invalid.
func (o *fixture) administration() map[string]request {
	ctx, d := context.Background(), o.desk
	return map[string]request{
		wire.CmdAddAccount:                  func(s fax.Session) error { return d.VisitOf(s).AddAccount(ctx, "other", "short", 0) },
		wire.CmdDropAccount:                 func(s fax.Session) error { return d.VisitOf(s).DropAccount(ctx, "none") },
		wire.AskImportFax.Name:              func(s fax.Session) error { return previewImport(ctx, d.VisitOf(s)) },
		wire.AskSetFullName.Name:            func(s fax.Session) error { return d.VisitOf(s).SetFullName(ctx, "none", "") },
		wire.CmdSetRights:                   func(s fax.Session) error { return d.VisitOf(s).SetRights(ctx, "none", 0) },
		wire.CmdAccounts:                    func(s fax.Session) error { return errorOf(d.VisitOf(s).Accounts(ctx)) },
		wire.CmdUnlock:                      func(s fax.Session) error { return d.VisitOf(s).Unlock(ctx, "none") },
		wire.CmdSetPasswordRules:            func(s fax.Session) error { return d.VisitOf(s).SetPasswordRules(ctx, fax.PasswordRules{}) },
		wire.CmdAPITokens + " of others":    func(s fax.Session) error { return errorOf(d.VisitOf(s).APITokens(ctx, "other")) },
		wire.CmdDropAPIToken + " of others": func(s fax.Session) error { return d.VisitOf(s).DropAPIToken(ctx, "other", "none") },
		wire.CmdGroups:                      func(s fax.Session) error { return errorOf(d.VisitOf(s).Groups(ctx)) },
		wire.CmdPutGroup:                    func(s fax.Session) error { return d.VisitOf(s).PutGroup(ctx, fax.Group{Name: "none"}, false) },
		wire.CmdDropGroup:                   func(s fax.Session) error { return d.VisitOf(s).DropGroup(ctx, "none") },
		wire.CmdSetGroups:                   func(s fax.Session) error { return d.VisitOf(s).SetGroups(ctx, "none", nil) },
		wire.CmdPutDepartment:               func(s fax.Session) error { return d.VisitOf(s).PutDepartment(ctx, "none", false, fax.DepartmentEdit{}) },
		wire.CmdDropDepartment:              func(s fax.Session) error { return d.VisitOf(s).DropDepartment(ctx, "none", "") },
		wire.AskDependents.Name:             func(s fax.Session) error { return errorOf(d.VisitOf(s).Dependents(ctx, fax.ObjectSite, "none")) },
		wire.CmdDialRules:                   func(s fax.Session) error { return errorOf(d.VisitOf(s).DialRules(ctx)) },
		wire.CmdPutDialRule:                 func(s fax.Session) error { return d.VisitOf(s).PutDialRule(ctx, fax.DialRule{}) },
		wire.CmdDropDialRule:                func(s fax.Session) error { return d.VisitOf(s).DropDialRule(ctx, "none") },
		wire.CmdDialPlan:                    func(s fax.Session) error { return errorOf(d.VisitOf(s).DialPlan(ctx)) },
		wire.CmdPutPlanRule:                 func(s fax.Session) error { return d.VisitOf(s).PutPlanRule(ctx, fax.PlanRule{}) },
		wire.CmdMovePlanRule:                func(s fax.Session) error { return d.VisitOf(s).MovePlanRule(ctx, "none", 1) },
		wire.CmdDropPlanRule:                func(s fax.Session) error { return d.VisitOf(s).DropPlanRule(ctx, "none") },
		wire.AskWithoutDefault.Name:         func(s fax.Session) error { return errorOf(d.VisitOf(s).AccountsWithoutDefault(ctx)) },
		wire.AskOwnNumbers.Name:             func(s fax.Session) error { return errorOf(d.VisitOf(s).OwnNumbers(ctx)) },
		wire.CmdTestNumber:                  func(s fax.Session) error { return errorOf(d.VisitOf(s).TestNumber(ctx, "1")) },
		wire.CmdDialogue:                    func(s fax.Session) error { _, _, err := d.VisitOf(s).Dialogue(ctx, "f1"); return err },
		wire.CmdStation:                     func(s fax.Session) error { return errorOf(d.VisitOf(s).Station(ctx, "1", true)) },
		wire.CmdBlockedNumbers:              func(s fax.Session) error { return errorOf(d.VisitOf(s).BlockedNumbers(ctx)) },
		wire.CmdBlockNumber:                 func(s fax.Session) error { return d.VisitOf(s).BlockNumber(ctx, "0900*", "") },
		wire.CmdUnblockNumber:               func(s fax.Session) error { return d.VisitOf(s).UnblockNumber(ctx, "0900*") },
		wire.AskDestinations.Name:           func(s fax.Session) error { return errorOf(d.VisitOf(s).Destinations(ctx)) },
		wire.AskAddDestination.Name:         func(s fax.Session) error { return errorOf(d.VisitOf(s).AddDestination(ctx, fax.Destination{})) },
		wire.AskDestinationHeader.Name:      func(s fax.Session) error { return d.VisitOf(s).SetDestinationHeader(ctx, "none", "") },
		wire.AskEditDestination.Name:        func(s fax.Session) error { return d.VisitOf(s).EditDestination(ctx, "none", fax.DestinationEdit{}) },
		wire.AskRotateSecret.Name:           func(s fax.Session) error { return errorOf(d.VisitOf(s).RotateSecret(ctx, "none")) },
		wire.AskDropDestination.Name:        func(s fax.Session) error { return d.VisitOf(s).DropDestination(ctx, "none") },
		wire.AskTestDestination.Name:        func(s fax.Session) error { return errorOf(d.VisitOf(s).TestDestination(ctx, "none")) },
		wire.AskFindDeliveries.Name:         func(s fax.Session) error { return errorOf(d.VisitOf(s).FindDeliveries(ctx, fax.DeliveryFilter{})) },
		wire.AskRepeatDelivery.Name:         func(s fax.Session) error { return d.VisitOf(s).RepeatDelivery(ctx, "none", fax.Target{}) },
		wire.AskCancelDelivery.Name:         func(s fax.Session) error { return d.VisitOf(s).CancelDelivery(ctx, "none") },
		wire.AskMailAccounts.Name:           func(s fax.Session) error { return errorOf(d.VisitOf(s).MailAccounts(ctx)) },
		wire.AskPutMailAccount.Name:         func(s fax.Session) error { return d.VisitOf(s).PutMailAccount(ctx, fax.MailAccount{Account: "none"}) },
		wire.AskCalls.Name:                  func(s fax.Session) error { return errorOf(d.VisitOf(s).Calls(ctx, calls.Filter{})) },
		wire.AskProveLine.Name:              func(s fax.Session) error { return errorOf(d.VisitOf(s).ProveLine(ctx, "none", "")) },
		wire.AskLineProofs.Name:             func(s fax.Session) error { return errorOf(d.VisitOf(s).LineProofs(ctx)) },
		wire.AskAlarms.Name:                 func(s fax.Session) error { return errorOf(d.VisitOf(s).Alarms(ctx)) },
		wire.AskTestSettings.Name:           func(s fax.Session) error { return errorOf(d.VisitOf(s).TestSettings(ctx, fax.SettingsTest{})) },
		wire.AskDrain.Name:                  func(s fax.Session) error { return d.VisitOf(s).Drain(ctx, fax.Drain{Node: "none"}) },
		wire.AskAcknowledgeAlarm.Name:       func(s fax.Session) error { return d.VisitOf(s).AcknowledgeAlarm(ctx, "none") },
		wire.AskDeliveries.Name:             func(s fax.Session) error { return errorOf(d.VisitOf(s).Deliveries(ctx, "none")) },
		wire.AskPolicy.Name:                 func(s fax.Session) error { return errorOf(d.VisitOf(s).PolicyRules(ctx)) },
		wire.AskPutPolicy.Name:              func(s fax.Session) error { return d.VisitOf(s).PutPolicy(ctx, []fax.PolicyRule{{Key: "none"}}) },
		wire.CmdClusterSettings:             func(s fax.Session) error { return errorOf(d.VisitOf(s).ClusterSettings(ctx)) },
		wire.CmdPutClusterSetting:           func(s fax.Session) error { return d.VisitOf(s).SetClusterSetting(ctx, "none", "") },
		wire.AskRoutingRules.Name:           func(s fax.Session) error { return errorOf(d.VisitOf(s).RoutingRules(ctx)) },
		wire.AskPutRoutingRule.Name:         func(s fax.Session) error { return d.VisitOf(s).PutRoutingRule(ctx, fax.RoutingRule{}) },
		wire.AskMoveRoutingRule.Name:        func(s fax.Session) error { return d.VisitOf(s).MoveRoutingRule(ctx, "none", 1) },
		wire.AskDropRoutingRule.Name:        func(s fax.Session) error { return d.VisitOf(s).DropRoutingRule(ctx, "none") },
		wire.AskReadingProgress.Name:        func(s fax.Session) error { return errorOf(d.VisitOf(s).ReadingProgress(ctx)) },
		wire.AskReadExisting.Name: func(s fax.Session) error {
			if err := d.VisitOf(s).ReadExisting(ctx); fax.KindOf(err) != fax.Conflict { // no node reads
				return err
			}
			return nil
		},
		wire.AskTestRouting.Name: func(s fax.Session) error { return errorOf(d.VisitOf(s).TestRouting(ctx, fax.RoutingCall{})) },
		wire.CmdRoutes:           func(s fax.Session) error { return errorOf(d.VisitOf(s).Routes(ctx)) },
		wire.CmdPutRoute:         func(s fax.Session) error { return d.VisitOf(s).PutRoute(ctx, fax.Route{}) },
		wire.CmdSessions:         func(s fax.Session) error { return errorOf(d.VisitOf(s).Sessions(ctx)) },
		wire.CmdEndSessions:      func(s fax.Session) error { return errorOf(d.VisitOf(s).EndSessions(ctx, "none", "")) },
		wire.CmdMessage:          func(s fax.Session) error { return errorOf(d.VisitOf(s).Tell(ctx, nil, false, "")) },
		wire.CmdNewToken:         func(s fax.Session) error { return errorOf(d.VisitOf(s).NewToken(ctx, 1, 1)) },
		wire.CmdTokens:           func(s fax.Session) error { return errorOf(d.VisitOf(s).JoinTokens(ctx)) },
		wire.CmdRevokeToken:      func(s fax.Session) error { return d.VisitOf(s).RevokeToken(ctx, "none") },
	}
}
