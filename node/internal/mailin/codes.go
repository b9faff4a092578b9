package mailin

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// Programs written for RightFax put commands into the text of a mail: flags such as <NOCOVER>, and
// codes with a value such as <BILLINFO1:4410>. These lists may be incomplete; see unlistedCode.
const (
	obeyedFlags = `COVER|NOCOVER`
	obeyedCodes = `ATDATE|ATTIME|BILLINFO[12]|COVER|FCSFILE|NOTE|PRIORITY|QUALITY|SHEETS|TOCITYSTATE|UNIQUEID|` +
		`(?:TO|FROM)(?:NAME|COMPANY|FAXNUM|PHONE|CONTACTNUM)`
	refusedFlags = `DELETE(?:ALL|FIRSTPAGE|LASTPAGE)?|IGNORE|NEWDEST|(?:NO)?SMARTRESUME|PREVIEW|SAVE`
	refusedCodes = `ADDDOC\d?|CHANNEL|DELAY|EMAILSUBJECT|FORMTYPE|FROMCITYSTATE|FROMGEN(?:FAXNUM|PHONE)|GRAPHIC|LIBDOC\d?|NEWLIB\d?|` +
		`RETRY(?:COUNT|INTERVAL)|SENDAT|SIGNATURE|TOALTFAXNUM|TOEMAIL|WHO`
	codeSyntax = `<(?:` + obeyedFlags + `|` + refusedFlags + `|(?:` + obeyedCodes + `|` + refusedCodes + `)\s*:[^<>]*)\s*>`
)

var (
	anyCode     = regexp.MustCompile(`(?i)` + codeSyntax)
	capitalCode = regexp.MustCompile(codeSyntax) // for files, whose markup has tags such as <delete>
	brokenCode  = regexp.MustCompile(`<\s*(?:` + obeyedCodes + `|` + refusedCodes + `)\s*:`)
	leadingTag  = regexp.MustCompile(`^\s*<([A-Z][A-Z0-9_]{2,})(:[^<>]*)?>`)
	obeyedName  = regexp.MustCompile(`^(?:` + obeyedFlags + `|` + obeyedCodes + `)$`)
	coverSuffix = regexp.MustCompile(`(?i)\.(?:pcl|docx?|html?)$`)

	linkSchemes = []string{"HTTP", "HTTPS", "MAILTO", "TEL", "URL"}
	priorities  = map[string]fax.Priority{"high": fax.Urgent, "h": fax.Urgent, "normal": fax.Normal, "n": fax.Normal, "low": fax.Low, "l": fax.Low}
	resolutions = map[string]string{"fine": "fine", "normal": "standard", "standard": "standard"}
)

// codes holds the values of a mail's codes by upper-case name. An empty value asks for nothing.
type codes map[string]string

func (c codes) has(name string) bool {
	_, ok := c[name]
	return ok
}

func splitCode(code string) (name, value string) {
	name, value, _ = strings.Cut(strings.Trim(code, "<>"), ":")
	return strings.ToUpper(strings.TrimSpace(name)), strings.Join(strings.Fields(value), " ")
}

// rejoinCodes undoes the line breaks that laying out HTML puts into a long run of codes without spaces.
func rejoinCodes(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		last := line[strings.LastIndex(line, "<")+1:]
		full := utf8.RuneCountInString(line) == mail.Columns+len("\n") && !strings.Contains(line, " ")
		if !strings.Contains(last, ">") && (full || !strings.ContainsAny(last, ": ")) && strings.Contains(line, "><") && anyCode.MatchString(line) {
			line = strings.TrimSuffix(line, "\n")
		}
		b.WriteString(line)
	}
	return b.String()
}

// cutCodes returns the codes in text and the text without them, even if one must be refused.
func cutCodes(text string) (c codes, rest string, refusal error) {
	c, text = codes{}, rejoinCodes(text)
	var unsupported []string
	rest = anyCode.ReplaceAllStringFunc(text, func(code string) string {
		name, value := splitCode(code)
		switch {
		case name == "NOTE":
			c[name] = cmp.Or(c[name], value)
			return value + "\n"
		case len(value) > fax.MaxCoverText || strings.Count(code, "\n") > 1: // a mail program may have wrapped it once
			refusal = refuse("the code <%s> is too long or lacks its >; write it on one line of at most %d bytes", name, fax.MaxCoverText)
			return code
		case !obeyedName.MatchString(name):
			unsupported = append(unsupported, code)
		case c[name] != "" && value != "" && c[name] != value:
			refusal = refuse("the code <%s> has two values, %.40q and %.40q; send a mail for each", name, c[name], value)
		}
		c[name] = cmp.Or(c[name], value)
		return ""
	})
	if start := brokenCode.FindString(rest); start != "" && refusal == nil {
		refusal = refuse("the code that starts with %.40q is malformed; write it like <NAME:value>", start)
	}
	if code := unlistedCode(text, len(c) > 0); code != "" && refusal == nil {
		unsupported = append(unsupported, code)
	}
	if unsupported != nil {
		refusal = refuse("this fax server cannot obey %s; remove such codes, and attach any documents that they name", oneLine(strings.Join(unsupported, " "), 200))
	}
	return c, strings.TrimSpace(rest), refusal
}

// unlistedCode returns the first tag in capitals that stands where programs put codes: at the start of
// a line or after a code. Elsewhere, as in "dose <MAX:5mg>", a tag is text. So is one without a value,
// such as <URGENT>, unless the mail has codes.
func unlistedCode(text string, hasCodes bool) string {
	for line := range strings.Lines(anyCode.ReplaceAllString(text, "\n")) {
		if m := leadingTag.FindStringSubmatch(line); m != nil && (hasCodes || m[2] != "") && !slices.Contains(linkSchemes, m[1]) {
			return strings.TrimSpace(m[0])
		}
	}
	return ""
}

// checkStray refuses a match of code in source that the mail's text lacks or, if source is decoded,
// gives another value. It is not obeyed, because a forwarded document could choose its own recipient.
func (c codes) checkStray(code *regexp.Regexp, source []byte, decoded bool) error {
	for at := code.FindIndex(source); at != nil; at = code.FindIndex(source) {
		if name, value := splitCode(string(source[at[0]:at[1]])); name != "NOTE" && (!c.has(name) || decoded && value != c[name]) {
			return refuse("the code <%s> is in the subject, an attachment or HTML markup; move it to the text of the mail", name)
		}
		source = source[at[1]:]
	}
	return nil
}

func (c codes) wantsCover() bool { return c.has("COVER") || c["FCSFILE"] != "" }

// cover returns the cover page for r, without subject and comments.
func (c codes) cover(r recipient) *fax.Cover {
	line := func(parts ...string) string {
		return oneLine(strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", "), fax.MaxCoverText)
	}
	return &fax.Cover{
		ToName:      line(cmp.Or(c["TONAME"], r.name)),
		ToCompany:   line(cmp.Or(c["TOCOMPANY"], r.company), c["TOCITYSTATE"], c["TOCONTACTNUM"], c["TOPHONE"]),
		FromName:    line(c["FROMNAME"]),
		FromCompany: line(c["FROMCOMPANY"]),
		FromPhone:   line(c["FROMPHONE"], c["FROMCONTACTNUM"]),
		FromFax:     line(c["FROMFAXNUM"]),
		Page:        line(coverSuffix.ReplaceAllString(cmp.Or(c["FCSFILE"], c["COVER"]), "")),
	}
}

// checkNumber refuses a recipient, given by its canonical number, that <TOFAXNUM> contradicts.
func (c codes) checkNumber(ctx context.Context, from Sender, number string) error {
	typed := c["TOFAXNUM"]
	if typed == "" {
		return nil
	}
	coded, err := from.Canonical(ctx, typed)
	if err == nil && coded != number {
		return refuse("the code <TOFAXNUM> and the address have different numbers, %.40q and %.40q; give the number in one place", fax.RedactNumber(typed), fax.RedactNumber(number))
	}
	return err
}

// apply sets the labels, priority, resolution, sheets and send time of o, which has its cover page already.
// The desk checks them like those of any other fax.
func (c codes) apply(o *fax.Order, now time.Time) error {
	if c.wantsCover() && o.Cover == nil {
		return refuse("the mail asks both for a cover page and for none; remove one of the two")
	}
	for _, name := range []string{"BILLINFO1", "BILLINFO2", "UNIQUEID"} {
		if c[name] != "" {
			o.Labels = append(o.Labels, strings.ToLower(name)+"="+c[name])
		}
	}
	if value := strings.ToLower(c["PRIORITY"]); value != "" {
		priority, ok := priorities[value]
		if !ok {
			return c.errValue("PRIORITY", "high, normal or low")
		}
		o.Effort, o.Defaults.Except = &fax.Effort{Priority: priority}, append(o.Defaults.Except, "send.priority")
	}
	if value := strings.ToLower(c["QUALITY"]); value != "" {
		if o.Layout = (&fax.Layout{Resolution: resolutions[value]}); o.Layout.Resolution == "" {
			return c.errValue("QUALITY", "fine or normal")
		}
	}
	if c["SHEETS"] != "" {
		o.Layout = &fax.Layout{Resolution: o.Layout.Or0().Resolution, Sheets: c["SHEETS"]}
	}
	if o.Times = c["ATDATE"] + c["ATTIME"]; o.Times == "" {
		return nil
	}
	at, err := c.sendTime(now)
	// A date that has passed is due. A time alone may mean tomorrow, so the desk refuses a past one.
	if o.Defaults.Except = append(o.Defaults.Except, "send.at"); at.After(now) || c["ATTIME"] != "" && c["ATDATE"] == "" {
		o.NotBefore = fax.At(at)
	}
	return err
}

// sendTime accepts only forms that have one meaning in every country: 5.3.2027 may be in May.
func (c codes) sendTime(now time.Time) (time.Time, error) {
	date := cmp.Or(c["ATDATE"], now.Format(time.DateOnly))
	_, errDate := time.Parse(time.DateOnly, date)
	at, err := submission.ParseTime(date+" "+cmp.Or(c["ATTIME"], "00:00"), now)
	if errDate != nil || err != nil {
		return now, refuse("the send time %.40q is not understood; write it like <ATDATE:%s><ATTIME:18:00>", strings.TrimSpace(c["ATDATE"]+" "+c["ATTIME"]), now.Format(time.DateOnly))
	}
	return at, nil
}

func (c codes) errValue(name, allowed string) error {
	return refuse("the code <%s:%.40s> is not understood; use %s", name, c[name], allowed)
}
