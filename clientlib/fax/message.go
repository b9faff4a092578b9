package fax

import "fmt"

// MessageCode identifies a reason, a warning or an activity detail. Codes are stored and never
// change. Clients must accept codes that they do not know.
type MessageCode string

// Message is a reason, a warning or an activity detail as a code with values. It accompanies its
// English text, which is all that older clients and nodes have.
type Message struct {
	Code   MessageCode `msgpack:"c" json:"code"`                       // such as "cancelled-by"
	Values []string    `msgpack:"v,omitempty" json:"values,omitempty"` // in the order of the English text
}

// messageFormats is written only while packages are initialized.
var messageFormats = map[MessageCode]string{}

// DeclareMessage gives a code its English format, which has %s or %q for each value. Call it only to
// initialize a package-level variable. It panics if the code is taken.
func DeclareMessage(code MessageCode, format string) MessageCode {
	if messageFormats[code] != "" {
		panic("fax: message " + code + " is declared twice")
	}
	messageFormats[code] = format
	return code
}

// With returns the message that has this code and the given values.
func (c MessageCode) With(values ...any) *Message {
	m := &Message{Code: c}
	for _, v := range values {
		m.Values = append(m.Values, fmt.Sprint(v))
	}
	return m
}

// Is reports whether m, which may be nil, has the given code.
func (m *Message) Is(code MessageCode) bool { return m != nil && m.Code == code }

// String returns the English text, or "" if m is nil or this program does not declare its code.
func (m *Message) String() string { return m.Render(fmt.Sprintf) }

// Render is like String, but formats the text with sprintf, which may translate it.
func (m *Message) Render(sprintf func(format string, args ...any) string) string {
	if m == nil || messageFormats[m.Code] == "" {
		return ""
	}
	var args []any
	for _, v := range m.Values {
		args = append(args, v)
	}
	return sprintf(messageFormats[m.Code], args...)
}
