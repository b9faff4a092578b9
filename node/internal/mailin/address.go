package mailin

import (
	"cmp"
	"encoding/hex"
	"errors"
	netmail "net/mail"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone/extract"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// recipient is the receiver of a fax, as a mail address describes it.
type recipient struct {
	number        string // "" if entry is set
	entry         string // name to look up in the address books
	subaddress    string
	name, company string // for the cover page
	noCover       bool
	address       string // the mail address
	inGroup       bool   // the address stands for several numbers
}

var (
	// numberSyntax matches a number, in which P is a pause (RFC 3601).
	numberSyntax   = regexp.MustCompile(`^\+?[(*#]*\d[\d*#().pP -]*$`)
	exchangeEscape = regexp.MustCompile(`\+[0-9A-Fa-f]{2}`)
)

// parseLocal parses the part before the @ of an e-mail address that names a fax recipient. It
// rejects unknown options, because ignoring one might send the fax to the wrong person.
func parseLocal(local string) (r recipient, err error) {
	if escaped, ok := cutPrefixFold(local, "IMCEAFAX-"); ok {
		plain := exchangeEscape.ReplaceAllStringFunc(escaped, func(code string) string {
			b, _ := hex.DecodeString(code[1:]) // the pattern allows only valid codes
			return string(b)
		})
		at := strings.LastIndex(plain, "@")
		r.name = strings.ToValidUTF8(plain[:max(at, 0)], "?")
		return r, r.setNumber(plain[at+1:])
	}
	if at := strings.LastIndex(local, "^"); at >= 0 && strings.EqualFold(local[at:], "^NOCOVER") {
		local, r.noCover = local[:at], true
	}
	var words []string
	for field := range strings.SplitSeq(strings.Trim(local, "/"), "/") {
		key, value, isOption := strings.Cut(field, "=")
		text := strings.ReplaceAll(value, "_", " ")
		switch key = strings.ToLower(key); {
		case !isOption && numberSyntax.MatchString(field):
			err = r.setNumber(field)
		case !isOption:
			words = append(words, strings.ReplaceAll(field, "_", " "))
		case key == "fax":
			err = r.setNumber(value)
		case key == "t33s":
			r.subaddress, err = value, fax.CheckSubaddress(value)
		case key == "name", key == "to":
			r.name = text
		case key == "co", key == "company":
			r.company = text
		case key == "cp":
			r.noCover = strings.EqualFold(value, "off")
		default:
			err = refuse("the address %.80q has the unknown option %.20q; remove it", local, key)
		}
		if err != nil {
			return r, err
		}
	}
	switch {
	case r.number == "" && len(words) == 1 && words[0] != "":
		r.entry = words[0]
	case r.number == "" || len(words) > 2:
		return r, refuse("the address %.80q is neither a fax number nor a name from the address book", local)
	default:
		words = append(words, "", "")
		r.name, r.company = cmp.Or(r.name, words[0]), cmp.Or(r.company, words[1])
	}
	return r, nil
}

func (r *recipient) setNumber(typed string) (err error) {
	switch {
	case r.number != "":
		return refuse("the address has two numbers, %.40q and %.40q; use one address for each", r.number, typed)
	case !numberSyntax.MatchString(typed):
		return refuse("%.40q is not a fax number; use digits, such as +4533123456", typed)
	}
	r.number = withPauses(typed)
	return nil
}

// withPauses replaces the P of a number that matches numberSyntax with a comma.
func withPauses(number string) string { return strings.NewReplacer("p", ",", "P", ",").Replace(number) }

func cutPrefixFold(s, prefix string) (string, bool) {
	if len(s) < len(prefix) || !strings.EqualFold(s[:len(prefix)], prefix) {
		return s, false
	}
	return s[len(prefix):], true
}

// Addresses says which mail addresses make a fax.
type Addresses struct {
	Domain  string // of addresses such as NUMBER@Domain; may be ""
	Mailbox string // an address that takes the number from the subject; may be ""
}

// MakesFax reports whether a mail to address is faxed.
func (a Addresses) MakesFax(address string) bool {
	_, ok := a.local(address)
	return ok
}

// local reports whether mail to address is faxed, and returns the part that names the fax
// recipient: the text before the @, or TAG if address is a.Mailbox with +TAG. For plain a.Mailbox
// it is "".
func (a Addresses) local(address string) (local string, isFax bool) {
	at := strings.LastIndex(address, "@")
	if at <= 0 || at == len(address)-1 {
		return "", false
	}
	local, domain := address[:at], address[at+1:]
	if user, tag, _ := strings.Cut(local, "+"); strings.EqualFold(user+"@"+domain, a.Mailbox) {
		return tag, true
	}
	return local, strings.EqualFold(domain, a.Domain)
}

// headerAddresses returns the addresses in the given header fields. It skips malformed fields.
func headerAddresses(h mail.Header, names ...string) (all []*netmail.Address) {
	parser := netmail.AddressParser{WordDecoder: mail.WordDecoder()}
	for _, name := range names {
		for _, field := range h[name] {
			list, _ := parser.ParseList(field)
			all = append(all, list...)
		}
	}
	return all
}

// recipientFields returns the header fields that list the recipients. A mail that was sent on
// unchanged keeps its earlier recipients, so only its latest Resent fields count (RFC 5322, 3.6.6).
func recipientFields(h mail.Header) (fields []string, resent bool) {
	if len(h["resent-from"])+len(h["resent-to"]) == 0 {
		return slices.Concat(h["to"], h["cc"]), false
	}
	for _, name := range []string{"resent-to", "resent-cc"} {
		if len(h[name]) >= len(h["resent-from"]) { // otherwise the topmost may be from an earlier block
			fields = append(fields, h.Get(name))
		}
	}
	return fields, true
}

// listed returns the recipients that the header of a mail lists.
func listed(h mail.Header) (all []*netmail.Address) {
	fields, _ := recipientFields(h)
	for _, field := range fields {
		list, _ := mail.ParseRecipients(field) // inHeader refuses a malformed field
		all = append(all, list...)
	}
	return all
}

// inHeader returns the e-mail addresses in h that name fax recipients. It serves mail fetched by
// IMAP, which has no SMTP envelope. It fails for a mail that came through an alias, because the
// alias may stand for any number.
func (a Addresses) inHeader(h mail.Header) (addresses []string, err error) {
	fields, resent := recipientFields(h)
	for _, field := range fields {
		if _, err := mail.ParseRecipients(field); err != nil && field != "" && (strings.Contains(field, "@") || !strings.Contains(field, ":;")) {
			return nil, refuse("the list of recipients %.80q is malformed; correct it", field)
		}
	}
	original := ""
	if to := headerAddresses(h, "x-original-to"); len(to) > 0 && !resent {
		original = to[0].Address
	}
	alias := false
	for _, to := range listed(h) {
		if a.MakesFax(to.Address) {
			addresses = append(addresses, to.Address)
		} else if strings.EqualFold(to.Address, original) {
			alias = true
		}
	}
	// Blind copies. Mail that an alias or a catch-all rule delivered names the mailbox here, too.
	for _, to := range headerAddresses(h, "x-original-to", "delivered-to") {
		if local, isFax := a.local(to.Address); isFax && local != "" && !resent {
			addresses, alias = append(addresses, to.Address), false
		}
	}
	switch {
	case alias:
		return nil, refuse("the mail server does not say which fax number the address %.80q stands for; %s", original, a.advice())
	case len(addresses) > 0:
		return addresses, nil
	case a.MakesFax(original):
		return []string{original}, nil
	}
	return nil, refuse("the mail names no fax address, so it came through an alias or as a blind copy; %s", a.advice())
}

func (a Addresses) advice() string {
	if a.Domain != "" {
		return "send it to NUMBER@" + a.Domain
	}
	return "send it to " + a.Mailbox + ", with the number and a colon in the subject"
}

// recipients converts the e-mail addresses to fax recipients. It also returns the mail's subject,
// minus the leading fax number if a recipient's number came from there. coded, if not empty, is
// the number for the mailbox and for fax@Domain.
func (a Addresses) recipients(plan extract.Plan, addresses []string, h mail.Header, coded string) (all []recipient, subject string, err error) {
	subject = h.Text("subject")
	displayNames := map[string]string{}
	for _, to := range slices.Backward(listed(h)) {
		if !strings.Contains(to.Name, "@") { // Outlook repeats the address as the name
			displayNames[strings.ToLower(to.Address)] = to.Name
		}
	}
	for _, address := range addresses {
		var r recipient
		name := displayNames[strings.ToLower(address)]
		if local, _ := a.local(address); local != "" && (coded == "" || !strings.EqualFold(local, "fax")) {
			r, err = addressed(plan, local, name)
		} else {
			r, subject, err = inSubject(plan, name, h.Text("subject"), coded)
		}
		if err != nil {
			return nil, subject, err
		}
		r.address = address
		all = append(all, r)
	}
	return all, subject, nil
}

// addressed returns the recipient of a fax address with the given local part and display name.
func addressed(plan extract.Plan, local, name string) (recipient, error) {
	r, err := parseLocal(local)
	if err != nil {
		return r, err
	}
	if !numberSyntax.MatchString(name) {
		r.name = cmp.Or(r.name, name)
	} else if name = withPauses(name); plan(name) == "" {
		return r, nil
	}
	if r.number != "" {
		if _, conflict := extract.Number(plan, extract.Field("the address", r.number), extract.DisplayName(name)); conflict != nil {
			return r, refuse("%v", conflict)
		}
	}
	return r, nil
}

// inSubject returns the recipient of a mail to the mailbox, whose number is the display name,
// starts the subject or else is coded, and the subject without the number.
func inSubject(plan extract.Plan, name, subject, coded string) (r recipient, rest string, err error) {
	isNumber := numberSyntax.MatchString(name)
	if isNumber {
		name = withPauses(name)
	}
	found, err := extract.Number(plan, extract.DisplayName(name), extract.Subject(subject))
	switch {
	case errors.Is(err, extract.ErrNone) && coded != "":
		return recipient{number: coded}, subject, nil
	case errors.Is(err, extract.ErrNone):
		return r, subject, refuse(`the subject does not start with a fax number; write it like "+4533123456: Results"`)
	case err != nil:
		return r, subject, refuse("%v", err)
	case isNumber:
		return recipient{number: found.Number}, subject, nil
	}
	return recipient{number: found.Number}, found.Rest, nil
}
