package fax

import (
	"cmp"
	"errors"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"time"
)

// FilingField is a value that a destination needs with each paper, such as a patient number.
type FilingField struct {
	Name     string   `msgpack:"n" json:"name"`                         // shown to the user
	Pattern  string   `msgpack:"p,omitempty" json:"pattern,omitempty"`  // a regular expression (RE2) for the whole value
	Example  string   `msgpack:"x,omitempty" json:"example,omitempty"`  // explains the pattern to the user
	Choices  []string `msgpack:"c,omitempty" json:"choices,omitempty"`  // the possible values, instead of a pattern
	Optional bool     `msgpack:"o,omitempty" json:"optional,omitempty"` // the value may be empty
	HL7      string   `msgpack:"h,omitempty" json:"hl7,omitempty"`      // the position in an HL7 message, such as PID-3 or PID-5.2

	// Labels are what users see in place of choices, such as "57133-1=Referral".
	Labels []string `msgpack:"l,omitempty" json:"labels,omitempty" needs:"labels of choices"`
	// Date makes the value a date in this form: YYYY-MM-DD, YYYYMMDD, DD.MM.YYYY, DD/MM/YYYY or MM/DD/YYYY. Users may type any form.
	Date string `msgpack:"d,omitempty" json:"date,omitempty" needs:"date fields"`
	// FilledWith is number, name, given or born if the destination's lookup fills the field. Only usable destinations have it.
	FilledWith string `msgpack:"w,omitempty" json:"filled_with,omitempty"`
}

// DateForms lists the values of FilingField.Date.
var DateForms = []string{"YYYY-MM-DD", "YYYYMMDD", "DD.MM.YYYY", "DD/MM/YYYY", "MM/DD/YYYY"}

var dateLayouts = strings.NewReplacer("YYYY", "2006", "MM", "01", "DD", "02")

// FormatDate returns a day in the form f.Date. Without one, it returns YYYY-MM-DD, or YYYYMMDD if the pattern requires that.
func (f FilingField) FormatDate(day time.Time) string {
	text := day.Format(cmp.Or(dateLayouts.Replace(f.Date), time.DateOnly))
	if f.Matcher()(text) == "" {
		return strings.ReplaceAll(text, "-", "")
	}
	return text
}

// SplitLabel splits an element of FilingField.Labels at its last equals sign. Text without one is a choice without a label.
func SplitLabel(text string) (choice, label string) {
	i := strings.LastIndexByte(text, '=')
	if i < 0 {
		return strings.TrimSpace(text), ""
	}
	return strings.TrimSpace(text[:i]), strings.TrimSpace(text[i+1:])
}

// Label returns what users see for a value of f.
func (f FilingField) Label(value string) string {
	for _, text := range f.Labels {
		choice, label := SplitLabel(text)
		if choice == value {
			return label
		}
	}
	return value
}

func (f FilingField) check() error {
	_, err := regexp.Compile(f.Pattern)
	syntaxErr, _ := errors.AsType[*syntax.Error](err)
	switch {
	case !isLine(f.Name, MaxFieldName) || strings.ContainsAny(f.Name, "={}"):
		return Errorf(Invalid, "the field name %.60q is invalid; use 1 to %d bytes without = and braces", f.Name, MaxFieldName)
	case len(f.Pattern) > MaxFieldValue:
		return Errorf(Invalid, "%s: the pattern must be a regular expression of at most %d bytes, such as [0-9]{7}", f.Name, MaxFieldValue)
	case syntaxErr != nil:
		return Errorf(Invalid, "%s: the pattern is invalid at %q (%s); use RE2 syntax, which has no lookahead, lookbehind or backreferences", f.Name, syntaxErr.Expr, syntaxErr.Code)
	case f.Pattern != "" && len(f.Choices) > 0:
		return Errorf(Invalid, "%s: give either a pattern or choices", f.Name)
	case f.Date != "" && (f.Pattern != "" || len(f.Choices) > 0 || !slices.Contains(DateForms, f.Date)):
		return Errorf(Invalid, "%s: a date has no pattern or choices, and one of the forms %s", f.Name, strings.Join(DateForms, ", "))
	case len(f.Choices) > MaxFieldChoices || slices.ContainsFunc(f.Choices, func(c string) bool { return !isLine(c, MaxFieldValue) }):
		return Errorf(Invalid, "%s: give at most %d choices of 1 to %d bytes", f.Name, MaxFieldChoices, MaxFieldValue)
	case f.Example != "" && f.Matcher()(f.Example) == "":
		return Errorf(Invalid, "%s: the example is not a valid value", f.Name)
	}
	return f.checkLabels()
}

// checkLabels requires that each label stands for one choice, because users may enter it instead.
func (f FilingField) checkLabels() error {
	unlabelled, taken := slices.Clone(f.Choices), slices.Clone(f.Choices)
	for _, text := range f.Labels {
		choice, label := SplitLabel(text)
		i := slices.Index(unlabelled, choice)
		if i < 0 || !isLine(label, MaxFieldValue) || Names(taken, label) && Fold(label) != Fold(choice) {
			return Errorf(Invalid, "%s: %.60q must have the form CHOICE=LABEL, and no choice or label may be used twice", f.Name, text)
		}
		unlabelled, taken = slices.Delete(unlabelled, i, i+1), append(taken, label)
	}
	return nil
}

// Matcher returns a function that returns text as a value of f, or "" if it does not fit. Choices ignore case, and
// a label stands for its choice.
func (f FilingField) Matcher() func(text string) string {
	pattern, err := regexp.Compile(`^(?:` + cmp.Or(f.Pattern, ".*") + `)$`)
	choices := map[string]string{}
	for _, c := range f.Choices {
		choices[Fold(c)] = c
	}
	for _, text := range f.Labels {
		choice, label := SplitLabel(text)
		choices[Fold(label)] = choice
	}
	isDate := func(text string) bool {
		_, err := time.Parse(dateLayouts.Replace(f.Date), text)
		return err == nil
	}
	return func(text string) string {
		switch {
		case len(choices) > 0:
			return choices[Fold(text)]
		case f.Date != "" && !isDate(text):
			return ""
		case err == nil && pattern.MatchString(text):
			return text
		}
		return ""
	}
}

// Value returns the value for which the user has entered text.
func (f FilingField) Value(text string) (string, error) {
	switch {
	case text == "" && f.Optional:
		return "", nil
	case text == "":
		return "", Errorf(Invalid, "enter a value")
	case !isLine(text, MaxFieldValue):
		return "", Errorf(Invalid, "use one line of at most %d bytes", MaxFieldValue)
	}
	value := f.Matcher()(text)
	switch {
	case value != "":
		return value, nil
	case len(f.Choices) > 0:
		return "", Errorf(Invalid, "choose one of: %s", strings.Join(f.Choices, ", "))
	}
	return "", Errorf(Invalid, "the value must have the form %s", cmp.Or(f.Example, f.Pattern, f.Date))
}
