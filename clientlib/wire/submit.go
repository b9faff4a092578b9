package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AskSubmit submits a fax. The node responds with a Job once the job and its documents are
// durable. The command is idempotent for a given Order.ID.
var AskSubmit = safe[Submit, Job](CmdSubmit, senders)

// Submit submits a fax to one number.
type Submit struct {
	Order    fax.Order `msgpack:"o"`
	Progress bool      `msgpack:"pr,omitempty"` // request interim Job responses, with state "converting" and the More flag
}

// Check implements Message.
func (s *Submit) Check() error {
	var f validator
	f.id("the order's id", s.Order.ID)
	if s.Order.Original != "" {
		f.id("the original's id", s.Order.Original)
	} else if !s.Order.CoverOnly {
		f.id("the upload's id", s.Order.Upload)
	} else if s.Order.Upload != "" || len(s.Order.More) > 0 {
		f.fail("a fax that is only a cover page cannot have documents")
	}
	f.text("the title", s.Order.Title, fax.MaxTitle)
	f.text("the document password", s.Order.Password, MaxPassword)
	f.names("the nodes that may already have the fax", s.Order.Asked, fax.MaxAsked)
	f.count("documents of one fax", 1+len(s.Order.More), fax.MaxDocuments)
	f.numbers(s.Order.Confirm)
	f.submission(&s.Order)
	for _, id := range s.Order.More {
		f.id("an additional upload's id", id)
	}
	if f.err != nil {
		return f.err
	}
	if l := s.Order.Layout; l != nil {
		if err := l.Check(); err != nil {
			return err
		}
	}
	if e := s.Order.Effort; e != nil {
		if err := e.Check(); err != nil {
			return err
		}
	}
	if c := s.Order.Cover; c != nil {
		if err := c.Check(); err != nil {
			return err
		}
	}
	_, err := fax.ReadNumber(s.Order.Number)
	return err
}

func (f *validator) submission(o *fax.Order) {
	f.text("the send time or deadline as typed", o.Times, fax.MaxTitle)
	f.text("the sender", o.For, MaxText)
	f.text("the callback URL", o.Callback, fax.MaxAddress)
	f.check(fax.CheckLabels(o.Labels))
	f.check(fax.CheckMarks(o.Marks))
	f.hash("the basis of the marks", o.Basis)
	f.check(fax.CheckSenderID(o.SenderID))
	if f.err == nil {
		f.err = fax.CheckKey(o.Key)
	}
	if o.Defaults == nil {
		return
	}
	f.texts("the overridden settings", o.Defaults.Except, fax.MaxSettings, fax.MaxSettingKey)
	if f.err == nil {
		f.err = o.Defaults.Check()
	}
}

// AskSubmitOrder submits a fax to several numbers. It responds like AskSubmit, with a Job
// that summarizes the order.
var AskSubmitOrder = safe[SubmitOrder, Job](CmdSubmitOrder, senders, "sends one document to several numbers; the returned Job summarizes all the faxes")

// SubmitOrder submits one fax to several recipients.
type SubmitOrder struct {
	Order    fax.Order       `msgpack:"o"` // Number must be that of the first recipient
	To       []fax.Recipient `msgpack:"to"`
	Progress bool            `msgpack:"pr,omitempty"` // see Submit.Progress
	// List continues To if the recipients do not fit into the request. It is the ID of an upload that
	// holds them as a JSON array of objects with Number, Name and Company.
	List string `msgpack:"li,omitempty" needs:"long lists of recipients"`
}

// Check implements Message.
func (s *SubmitOrder) Check() error {
	var f validator
	f.count("the recipients of one fax", len(s.To), fax.MaxRecipients)
	if s.List == "" {
		f.check(CheckRecipients(s.To))
	} else { // the node checks the recipients when it has read them
		f.id("the id of the list of recipients", s.List)
	}
	if f.err != nil {
		return f.err
	}
	return (&Submit{Order: s.Order}).Check()
}

// CheckRecipients validates the recipients in SubmitOrder.To and SubmitOrder.List.
func CheckRecipients(all []fax.Recipient) error {
	var f validator
	if len(all) == 0 {
		f.fail("the fax has no recipients")
	}
	for _, to := range all {
		f.text("the recipient's name", to.Name, fax.MaxCoverText)
		f.text("the recipient's company", to.Company, fax.MaxCoverText)
		f.sendOptions(to.Number, nil)
	}
	return f.err
}

// Commands that resend a stored fax or change a pending one.
var (
	AskResend    = safe[Resend, Job](CmdResend, senders, "resends the pages of a stored fax")
	AskChangeJob = safe[ChangeJob, Job](CmdChangeJob, senders, "changes the number, time or priority of a pending fax")
)

// Resend submits the pages of a sent or received fax as a new job. It is idempotent for a
// given Order.ID.
type Resend struct {
	Fax   string    `msgpack:"f"` // ID of the fax to resend
	Order fax.Order `msgpack:"o"` // has no uploads; an empty Number means the original fax's number
}

// Check implements Message.
func (r *Resend) Check() error {
	var f validator
	f.id("the fax's id", r.Fax)
	f.id("the order's id", r.Order.ID)
	f.text("the title", r.Order.Title, fax.MaxTitle)
	f.sendOptions(r.Order.Number, r.Order.Effort)
	f.numbers(r.Order.Confirm)
	f.submission(&r.Order)
	if r.Order.CoverOnly {
		f.fail("a resent fax cannot be only a cover page")
	}
	return f.err
}

// ChangeJob changes a pending job.
type ChangeJob struct {
	Job    string        `msgpack:"j"`
	Change fax.JobChange `msgpack:"c"`
}

// Check implements Message.
func (c *ChangeJob) Check() error {
	var f validator
	f.id("the fax's id", c.Job)
	f.sendOptions(c.Change.Number, c.Change.Effort)
	f.numbers(c.Change.Confirm)
	return f.err
}

func (f *validator) sendOptions(number string, e *fax.Effort) {
	if number != "" && f.err == nil {
		_, f.err = fax.ReadNumber(number)
	}
	if e != nil && f.err == nil {
		f.err = e.Check()
	}
}
