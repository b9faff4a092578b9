package api

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// valueType is the type of a query parameter. The zero value accepts any text.
type valueType struct {
	name   string   // "integer", "boolean", or "" for a string
	enum   []string // the values of a string, if they are fixed
	prefix string   // begins further values, which the released enum cannot list
	// nonEmpty refuses an empty value, where the default is unlikely to be what the client meant.
	nonEmpty bool
	millis   bool // a time, which must not look like one in another unit
	phone    bool // a telephone number, whose "+" must not have been decoded as a space
}

var (
	integer = valueType{name: "integer"}
	boolean = valueType{name: "boolean"}
	instant = valueType{name: "integer", millis: true}
	// selector narrows a change. If it were empty, as from an unset variable, the change would
	// apply to everything. An empty filter of a GET request selects everything, as released.
	selector = valueType{nonEmpty: true}
)

// otherTimeUnit matches Unix times from 2001 to 2065 in seconds, microseconds or nanoseconds.
var otherTimeUnit = regexp.MustCompile(`^[12]\d{9}(\d{6}|\d{9})?$`)

func oneOf(values ...string) valueType { return valueType{enum: values} }

// parameterTypes holds the types of query parameters. A key is a parameter's name, or an
// operation ID and a name if the type differs between operations.
var parameterTypes = map[string]valueType{
	"limit": integer, "from": instant, "until": instant, "at": instant, "size": integer, "offset": integer, "days": integer,
	"all": boolean, "unassigned": boolean, "unread": boolean, "todo": boolean, "dry_run": boolean, "complete": boolean, "failed": boolean,
	"department": selector, "order": selector, "fax": selector,
	"called": {phone: true}, "caller": {phone: true},
	"putRoute caller":      {phone: true, nonEmpty: true},
	"deleteRoute caller":   {phone: true, nonEmpty: true},
	"listCalls direction":  oneOf(calls.In, calls.Out),
	"prune":                boolean,
	"format":               oneOf("tiff", "pdf"),
	"tray":                 oneOf("open", "done", "trash", "junk"),
	"exportBook format":    oneOf("vcard", "csv"),
	"importBook format":    oneOf(bookfile.Formats()...),
	"importBook charset":   oneOf(codepage.Names()...),
	"importBook same_name": oneOf(intake.SameNames()...),
	"receipt format":       oneOf(fax.ReceiptPDF, fax.ReceiptText),
	"listSent drawer":      oneOf(string(fax.Pending), string(fax.Sent), string(fax.Failed)),
	"findDeliveries state": oneOf("pending", "failed", "delivered", "cancelled"),
	"findDeliveries kind":  oneOf(fax.DeliveryKinds()...),
	"pages pages":          {nonEmpty: true},
	"report by":            {enum: []string{"account", "department", "site", "line", "day", "number", "label"}, prefix: "label:"},
	"searchFaxes label":    selector,
	"searchFaxes owner":    selector,
	"listInbox label":      selector,
	"listInbox oldest":     boolean,
	"listWaiting label":    selector,
	"listWaiting oldest":   boolean,
	"disclosures number":   {phone: true},
}

// booleans are the values of a boolean parameter, in lower case.
var booleans = map[string]bool{"1": true, "true": true, "0": false, "false": false, "": false}

func (c *call) flag(name string) bool { return booleans[strings.ToLower(c.query(name))] }

func (o operation) typeOf(parameter string) valueType {
	if t, ok := parameterTypes[o.ID+" "+parameter]; ok {
		return t
	}
	t := parameterTypes[parameter]
	t.nonEmpty = t.nonEmpty && o.Method != http.MethodGet
	return t
}

// check validates the value of the named parameter. An empty value usually selects the default.
func (t valueType) check(name, value string) error {
	_, isBoolean := booleans[strings.ToLower(value)]
	_, notInteger := strconv.ParseUint(value, 10, 63)
	switch {
	case value == "" && t.nonEmpty:
		return fax.Errorf(fax.Invalid, "the parameter %s is empty; give it a value or omit it", name)
	case value == "":
	case !utf8.ValidString(value):
		return fax.Errorf(fax.Invalid, "the parameter %s is not UTF-8; encode it as UTF-8", name)
	case t.phone && value[0] == ' ':
		return fax.Errorf(fax.Invalid, "the parameter %s begins with a space; in a query, write + as %%2B", name)
	case t.millis && otherTimeUnit.MatchString(value):
		return fax.Errorf(fax.Invalid, "%s=%s is not a plausible time; give it in %s", name, value, millisUnit)
	case t.name == boolean.name && !isBoolean:
		return fax.Errorf(fax.Invalid, "%s=%.40q is not a boolean; use true, false, 1 or 0", name, value)
	case t.name == integer.name && notInteger != nil:
		return fax.Errorf(fax.Invalid, "the parameter %s=%.40q is not a non-negative integer", name, value)
	case t.prefix != "" && strings.HasPrefix(value, t.prefix):
	case t.enum != nil && !slices.Contains(t.enum, value):
		return fax.Errorf(fax.Invalid, "%s=%.40q is not supported; use one of: %s", name, value, strings.Join(t.enum, ", "))
	}
	return nil
}

// schema returns the OpenAPI schema of a parameter. API v1 was released with all parameters
// declared as strings; another type would change the signatures of generated clients.
func (t valueType) schema() object {
	switch {
	case t.name == integer.name:
		return object{"type": "string", "pattern": "^[0-9]*$"}
	case t.name == boolean.name:
		return object{"type": "string", "pattern": "^(true|false|1|0)?$"}
	case t.enum != nil:
		return object{"type": "string", "enum": t.enum}
	case t.nonEmpty:
		return object{"type": "string", "minLength": 1}
	}
	return object{"type": "string"}
}

// checkQuery rejects parameters that the operation would ignore or misread.
func (o operation) checkQuery(raw string) error {
	values, err := url.ParseQuery(raw)
	if err != nil {
		return fax.Errorf(fax.Invalid, "the query string is malformed: %v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if !slices.ContainsFunc(o.Query, func(p parameter) bool { return p.Name == name }) {
			return fax.Errorf(fax.Invalid, "%s has no parameter %.40q; see %s/openapi.json", o.ID, name, Base)
		}
		if len(values[name]) > 1 {
			return fax.Errorf(fax.Invalid, "the parameter %s is given %d times; give it once", name, len(values[name]))
		}
		if err := o.typeOf(name).check(name, values.Get(name)); err != nil {
			return err
		}
	}
	return nil
}
