package sip

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem"
)

// maxNumber is the length of the longest telephone number, including any prefix.
const maxNumber = 64

// maxAddresses limits the numbers taken from one header.
const maxAddresses = 16

// separators removes the visual separators from a telephone number.
var separators = strings.NewReplacer(" ", "", "-", "", ".", "", "(", "", ")", "", "/", "")

// dialString returns number without visual separators, and whether the rest consists of
// digits, * and #, with at most one +. A carrier's account prefix may precede the +.
func dialString(number string) (string, bool) {
	number = separators.Replace(number)
	keys := strings.Replace(number, "+", "", 1)
	return number, keys != "" && !strings.HasSuffix(number, "+") && len(number) <= maxNumber && strings.Trim(keys, digits+"*#") == ""
}

// escapeUser escapes the user part of a SIP URI.
func escapeUser(user string) string {
	var b strings.Builder
	for _, c := range []byte(user) {
		if strings.IndexByte(alphanumeric+"-_.!~*'()+=$", c) >= 0 {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

// host returns the host of the server as it appears in a URI.
func (c *Config) host() string {
	host, _, _ := splitHost(entries(c.Server)[0])
	if strings.Contains(host, ":") {
		return "[" + host + "]"
	}
	return host
}

// domain returns the host and port of the server as they appear in a URI.
func (c *Config) domain() string {
	if _, port, _ := splitHost(entries(c.Server)[0]); port != 0 {
		return fmt.Sprint(c.host(), ":", port)
	}
	return c.host()
}

// userURI returns the URI of a user at the server.
func (c *Config) userURI(user string) string { return "sip:" + escapeUser(user) + "@" + c.domain() }

// numberURI returns the URI of a telephone number at the server.
func (c *Config) numberURI(number string) string {
	if c.UserPhone {
		return c.userURI(number) + ";user=phone"
	}
	return c.userURI(number)
}

// identity returns the From address of an outgoing call and the header, if any, that carries the
// caller ID. An empty callerID sends only the account's address. With AccountInFrom, a caller ID
// that would be in From goes into P-Preferred-Identity and, for Asterisk, P-Asserted-Identity.
func (c *Config) identity(callerID string, form FromForm) (from string, headers []sipgo.Header) {
	account := "<" + c.userURI(cmp.Or(c.FromUser, c.User, callerID, "anonymous")) + ">"
	shown := "<" + c.numberURI(callerID) + ">"
	switch {
	case callerID == "":
		return account, nil
	case form == NumberInFrom:
		return shown, nil
	case c.CallerIDHeader == From:
		return account, []sipgo.Header{sipgo.NewHeader(string(Preferred), shown), sipgo.NewHeader(string(Asserted), shown)}
	case c.CallerIDHeader == RemoteParty:
		shown += ";party=calling;screen=yes;privacy=off"
	}
	return account, []sipgo.Header{sipgo.NewHeader(string(c.CallerIDHeader), shown)}
}

// numberIn returns the telephone number in a sip: or tel: URI, which may be part of an address
// header. It returns "" if the URI holds none.
func numberIn(address string) string {
	if strings.HasPrefix(address, `"`) { // skip the display name, which may contain anything
		for i := 1; i < len(address); i++ {
			if address[i] == '\\' {
				i++
			} else if address[i] == '"' {
				address = address[i+1:]
				break
			}
		}
	}
	if _, uri, ok := strings.Cut(address, "<"); ok {
		address, _, _ = strings.Cut(uri, ">")
	}
	scheme, user, _ := strings.Cut(address, ":")
	user, _, hasHost := strings.Cut(user, "@")
	user, _, _ = strings.Cut(user, ";")
	user, _ = url.PathUnescape(user)
	if number, ok := dialString(user); ok && (hasHost || strings.EqualFold(scheme, "tel")) {
		return number
	}
	return ""
}

// describe returns the caller and the called number of an INVITE.
func (c *Config) describe(invite *sipgo.Request) modem.Ring {
	ring := modem.Ring{Caller: numberIn(value(invite, "From")), Called: c.calledNumber(invite)}
	if privacy := tokens(invite, "Privacy"); ring.Caller == "" && !slices.Contains(privacy, "id") {
		ring.Caller = numberIn(value(invite, string(Asserted)))
	}
	if name := printable(invite.From().DisplayName); name != ring.Caller && !strings.EqualFold(name, "anonymous") {
		ring.Name = name
	}
	return ring
}

// listElement matches one element of a comma-separated header value.
var listElement = regexp.MustCompile(`(?:"(?:[^"\\]|\\.)*"|<[^>]*>|[^,])+`)

// elements returns the elements of a header that may be repeated.
func elements(values []string) (all []string) {
	for _, element := range listElement.FindAllString(strings.Join(values, ","), -1) {
		all = append(all, strings.TrimSpace(element))
	}
	return all
}

// numbersAt returns the telephone numbers at one place of an INVITE. A header may be repeated, may
// list several addresses, and may hold a bare number in place of an address.
func numbersAt(invite *sipgo.Request, place Header) (numbers []string) {
	all := values(invite, string(place))
	if strings.EqualFold(string(place), string(RequestURI)) {
		all = []string{invite.Recipient.String()}
	}
	for _, element := range elements(all) {
		bare, _, _ := strings.Cut(element, ";")
		if n := numberIn(element); n != "" {
			numbers = append(numbers, n)
		} else if n, ok := dialString(strings.Trim(bare, `"<>`)); ok {
			numbers = append(numbers, n)
		}
	}
	return numbers[:min(len(numbers), maxAddresses)]
}

func passes(test func(string) bool, number string) bool { return test != nil && test(number) }

// calledNumber returns the number that an INVITE is for, or "". It prefers a known number other than
// the main one, also in Diversion; then the main number, any other number, and last the SIP user name.
// A configured header overrides the standard places; if it holds no number, only a known number is
// taken from them.
func (c *Config) calledNumber(invite *sipgo.Request) string {
	own := func(n string) bool { return passes(c.OwnNumber, n) }
	numbers := numbersAt(invite, c.CalledHeader)
	named := len(numbers) > 0
	if !named {
		numbers = slices.Concat(numbersAt(invite, CalledParty), numbersAt(invite, RequestURI), numbersAt(invite, To))
	}
	candidates := numbers
	if c.CalledHeader == "" {
		candidates = slices.Concat(numbers, numbersAt(invite, "Diversion"))
	}
	for _, n := range candidates {
		if n != c.User && !passes(c.MainNumber, n) && (own(n) || passes(c.Listed, n)) {
			return n
		}
	}
	if slices.Contains(numbers, c.User) {
		numbers = slices.DeleteFunc(numbers, func(n string) bool { return n == c.User })
		if c.MainNumber == nil || own(c.User) || passes(c.Listed, c.User) {
			numbers = append(numbers, c.User)
		}
	}
	if i := slices.IndexFunc(numbers, own); i >= 0 {
		return numbers[i]
	}
	if len(numbers) == 0 || c.CalledHeader != "" && !named {
		return ""
	}
	return numbers[0]
}
