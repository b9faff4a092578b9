package web

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// draft holds the fields of the form for a new fax.
type draft struct {
	ID       string           // of the stored draft; empty if the server stores none
	Version  fax.Millis       // of the stored draft when the page was loaded
	Window   string           // identifies the loaded page
	Base     string           // the fields as last loaded or saved, as JSON pairs
	Seen     versions         // of the answered fax, when the page was loaded
	Handed   bool             // the draft came from a colleague, who may take it back
	Next     string           // URL of the page that follows sending
	Fields   []fax.DraftField // the values of fax.DraftFieldNames
	To       []string         // numbers and names, as typed
	Names    []string         // address book names of the recipients, where known
	Uploads  []string
	Titles   []string // file names
	Cover    bool
	Person   string // the recipient on the cover page; by default the name from the address book
	Company  string
	Subject  string
	Message  string
	When     string // "now", "later" or "before"; anything else leaves it to the profile
	Day      string
	Hour     string
	Sharp    bool           // use the highest resolution that the recipient supports
	Plain    bool           // turn image enhancement off
	Low      bool           // use standard resolution; overrides Sharp
	TextOnly bool           // draw no shading or photographs; overrides Plain
	Only     string         // page ranges
	Sheets   string         // see fax.Layout
	Images   string         // fax.Layout.ImageEach
	Zone     *time.Location // of Day and Hour
	Urgent   bool
	Password string   // for encrypted files
	Confirm  []string // confirmed numbers
	Consent  string   // the value of Contents when the user chose to send despite a warning
	Order    string   // fax ID; submitting it twice creates one fax
	Again    bool     // this is a retry after a lost response
	Tell     bool     // see fax.Order
	Asked    []string // see fax.Order
	// CoverPage, CoverLanguage and ExpectAnswer are as in fax.Cover and fax.Order.
	CoverPage, CoverLanguage string
	ExpectAnswer             bool
	Department, InReplyTo    string // as in fax.Order
	// Original, Marks and Basis are as in fax.Order; Marks is JSON. Markable asks for a preview with a canvas.
	Original, Marks, Basis string
	Markable               bool
	// AskImages is set by the script, without which the form has no preview; see fax.Order.
	AskImages bool
	// The profile has ticked Sharp, Plain or Urgent, so clearing the box overrides the profile.
	SharpPreset, PlainPreset, UrgentPreset bool
}

// newDraft returns a new-fax form with the user's default settings.
func newDraft(p fax.Profile) draft {
	resolution := p.Get("send.resolution")
	sharp, urgent := resolution == "superfine" || resolution == "best", p.Get("send.priority") == string(fax.Urgent)
	plain := p.Get("send.image") == "plain"
	return draft{Cover: p.On("send.cover"), Sharp: sharp, SharpPreset: sharp, Plain: plain, PlainPreset: plain, Urgent: urgent, UrgentPreset: urgent}
}

func (d *draft) set(name, value string) {
	if value == "" {
		return
	}
	if name == "sheets" && d.Sheets != "" { // each has a check box, and a draft stores them as one field
		value, d.Fields = d.Sheets+"/"+value, slices.DeleteFunc(d.Fields, func(f fax.DraftField) bool { return f.Name == name })
	}
	if slices.Contains(fax.DraftFieldNames, name) {
		d.Fields = append(d.Fields, fax.DraftField{Name: name, Value: value})
	}
	switch name {
	case "draft":
		d.ID = value
	case "version":
		n, _ := strconv.ParseInt(value, 10, 64) // 0 is older than any version
		d.Version = fax.Millis(n)
	case seenField:
		d.Seen = parseVersions(value)
	case "window":
		d.Window = value
	case "base":
		d.Base = value
	case "handed":
		d.Handed = true
	case "next":
		d.Next = localURL(value)
	case "to":
		for _, one := range strings.FieldsFunc(value, func(r rune) bool { return r == ';' || r == '\n' }) {
			if one = strings.TrimSpace(one); one != "" {
				d.To, d.Names = append(d.To, one), append(d.Names, "")
			}
		}
	case "receiver": // set by the script: number, newline, name
		number, person, _ := strings.Cut(value, "\n")
		d.To, d.Names = append(d.To, number), append(d.Names, person)
	case "upload":
		d.Uploads = append(d.Uploads, value)
	case "title":
		d.Titles = append(d.Titles, value)
	case "cover":
		d.Cover = true
	case "cover-page":
		d.CoverPage = value
	case "cover-language":
		d.CoverLanguage = value
	case "expect-answer":
		d.ExpectAnswer = true
	case "department":
		d.Department = value
	case "reply":
		d.InReplyTo = value
	case "person":
		d.Person = value
	case "company":
		d.Company = value
	case "subject":
		d.Subject = value
	case "message":
		d.Message = value
	case "when":
		d.When = value
	case "urgent":
		d.Urgent = true
	case "confirm":
		d.Confirm = append(d.Confirm, value)
	case "consent":
		d.Consent = value
	case "day":
		d.Day = value
	case "hour":
		d.Hour = value
	case "quality":
		for field := range strings.FieldsSeq(value) {
			if _, ok := qualityFields[field]; ok {
				d.set(field, "on")
			}
		}
	case "sharp":
		d.Sharp = true
	case "plain":
		d.Plain = true
	case "low":
		d.Low = true
	case "text-only":
		d.TextOnly = true
	case "plain-preset":
		d.PlainPreset = true
	case "original":
		d.Original = value
	case "marks":
		d.Marks = value
	case "basis":
		d.Basis = value
	case "markable":
		d.Markable = true
	case "sheets":
		d.Sheets = value
	case "images":
		d.Images = value
	case "ask-images":
		d.AskImages = true
	case "only":
		d.Only = value
	case "order":
		d.Order = value
	case "again":
		d.Again = true
	case "tell":
		d.Tell = true
	case "asked":
		d.Asked = append(d.Asked, value)
	case "sharp-preset":
		d.SharpPreset = true
	case "urgent-preset":
		d.UrgentPreset = true
	case "zone": // minutes east of UTC, from the pages of earlier releases
		if east, err := strconv.Atoi(value); err == nil {
			d.Zone = time.FixedZone("", east*60)
		}
	}
}

// answered returns the ID of the fax that d copies or replies to, or "".
func (d draft) answered() string { return cmp.Or(d.Original, d.InReplyTo) }

type file struct {
	ID, Name string
	Image    string `json:"-"` // rendering mode
}

// Files returns the uploaded files, for redisplaying the form.
func (d draft) Files() (all []file) {
	for i, id := range d.Uploads {
		f := file{id, "#" + strconv.Itoa(i+1), fax.Layout{ImageEach: d.Images}.ImageOf(i)}
		if i < len(d.Titles) {
			f.Name = d.Titles[i]
		}
		all = append(all, f)
	}
	return all
}

// Contents identifies the pages that the form would send. Consent to a warning holds only for these.
func (d draft) Contents() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q%s%s%s", d.Uploads, d.Only, d.Marks, d.Sheets, d.Images)))
}

// order returns the sending options that apply to all recipients.
func (d draft) order() (o fax.Order, err error) {
	switch {
	case len(d.Uploads) > 0:
		o.Upload, o.More, o.Password = d.Uploads[0], d.Uploads[1:], d.Password
	case d.Original != "":
	case d.Cover:
		o.CoverOnly = true
	default:
		return o, fax.Errorf(fax.Invalid, "choose a file to send")
	}
	o.Names, o.ExpectAnswer, o.Original = d.Titles, d.ExpectAnswer, d.Original
	o.Department, o.InReplyTo, o.Version = d.Department, d.InReplyTo, d.Seen[d.answered()]
	if d.Marks != "" {
		if err := json.Unmarshal([]byte(d.Marks), &o.Marks); err != nil {
			return o, formError(err)
		}
		o.Basis = d.Basis
	}
	if d.Consent == d.Contents() {
		o.AllowIncomplete, o.AllowUnredacted = true, true
	}
	if o.Title = d.Subject; o.Title == "" && len(d.Titles) > 0 {
		o.Title = d.Titles[0]
	}
	for len(o.Title) > fax.MaxTitle {
		o.Title = strings.ToValidUTF8(o.Title[:fax.MaxTitle], "")
	}
	_, east := time.Now().In(d.Zone).Zone()
	o.Defaults = &fax.Defaults{Zone: new(east / 60)}
	if d.Cover {
		o.Cover = &fax.Cover{ToName: d.Person, ToCompany: d.Company, Subject: d.Subject, Comments: d.Message, Zone: east / 60, Page: d.CoverPage, Language: d.CoverLanguage}
	} else {
		o.Defaults.Except = []string{"send.cover"}
	}
	o.Layout = &fax.Layout{Pages: d.Only, Sheets: d.Sheets, ImageEach: d.Images}
	o.AskSheets, o.AskImages = true, d.AskImages
	switch {
	case d.Low:
		o.Layout.Resolution = "standard"
	case d.Sharp && !d.SharpPreset:
		o.Layout.Resolution = "superfine"
	case !d.Sharp && d.SharpPreset:
		o.Layout.Resolution = "auto"
	}
	switch {
	case d.TextOnly:
		o.Layout.Image = "text"
	case d.Plain:
		o.Layout.Image = "plain"
	case d.PlainPreset:
		o.Layout.Image = "auto"
	}
	return o, nil
}

// addressTo addresses the submission o to a recipient. It also puts the recipient's name on the
// cover page, unless that already names a person or company.
func addressTo(o *fax.Order, to recipient) {
	if o.Number = to.Number; o.Cover != nil && o.Cover.ToName+o.Cover.ToCompany == "" {
		o.Cover.ToName = to.Name
	}
}

// schedule copies the form's send time, deadline and priority to the submission o.
func (d draft) schedule(o *fax.Order) error {
	o.Effort = &fax.Effort{}
	if d.Urgent {
		o.Effort.Priority = fax.Urgent
	} else if d.UrgentPreset {
		o.Defaults.Except = append(o.Defaults.Except, "send.priority")
	}
	if d.When == "now" || d.When == "before" {
		o.Defaults.Except = append(o.Defaults.Except, "send.at")
	}
	at, err := parseDayAndHour(d.Day, d.Hour, d.Zone)
	switch {
	case d.When != "later" && d.When != "before":
	case err != nil:
		return err
	case d.When == "later":
		o.NotBefore = at
	default:
		o.Effort.Before = at
	}
	return nil
}
