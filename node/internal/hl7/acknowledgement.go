package hl7

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	startBlock, endBlock = '\x0b', '\x1c' // of an MLLP frame, which a carriage return follows
	maxResponse          = 1 << 20        // bytes
)

// Acknowledgement is a receiver's verdict on a message.
type Acknowledgement struct {
	Code      string // MSA-1
	Text      string // from MSA-3 and the ERR segments
	controlID string
}

// Accepted reports whether the receiver has the message. CA means that it has stored the message for processing,
// which releases the sender from resending (HL7 v2.5.1, 2.9.3.2).
func (a Acknowledgement) Accepted() bool { return a.Code == "AA" || a.Code == "CA" }

// Exchange sends the message for p, and returns the receiver's verdict on it. After an error, the receiver may
// or may not have the paper. A verdict of the application may follow CA, so Exchange then calls stored, which
// should limit the wait, and returns CA if none comes.
func Exchange(conn io.ReadWriter, message []byte, p fax.FiledPaper, stored func()) (Acknowledgement, error) {
	if _, err := conn.Write(slices.Concat([]byte{startBlock}, message, []byte{endBlock, '\r'})); err != nil {
		return Acknowledgement{}, err
	}
	in := bufio.NewReader(io.LimitReader(conn, maxResponse))
	ack, err := readAcknowledgement(in, controlID(p))
	if ack.Code == "CA" {
		stored()
	}
	for ack.Code == "CA" {
		later, err := readAcknowledgement(in, controlID(p))
		if err != nil {
			break
		}
		ack = later
	}
	return ack, err
}

func readAcknowledgement(in *bufio.Reader, controlID string) (Acknowledgement, error) {
	frame, err := in.ReadString(endBlock)
	if err != nil {
		return Acknowledgement{}, err
	}
	switch ack := parseAcknowledgement(frame); {
	case !slices.Contains([]string{"AA", "AE", "AR", "CA", "CE", "CR"}, ack.Code):
		return Acknowledgement{}, errors.New("the response is no HL7 acknowledgement")
	case ack.controlID == controlID, ack.controlID == "" && !ack.Accepted(): // the receiver could not read the message
		return ack, nil
	default:
		return Acknowledgement{}, fmt.Errorf("the response is for the control ID %.24q", ack.controlID)
	}
}

// errorLocation returns ERR-2, such as PID^1^5^1^2, as "in PID-5.2", or "" if it names no field.
func errorLocation(components []string) string {
	if len(components) < 3 || components[2] == "" {
		return ""
	}
	if len(components) > 4 && components[4] != "" { // the fourth is the repetition
		return "in " + components[0] + "-" + components[2] + "." + components[4]
	}
	return "in " + components[0] + "-" + components[2]
}

// parseAcknowledgement reads a frame with the delimiters that it declares. The result is zero if it has no MSA segment.
func parseAcknowledgement(frame string) (ack Acknowledgement) {
	if !utf8.ValidString(frame) {
		frame, _ = charmap.Windows1252.NewDecoder().String(frame) // it replaces unknown bytes
	}
	lines := strings.FieldsFunc(frame, func(r rune) bool { return r == '\r' || r == '\n' || r == startBlock || r == endBlock })
	if len(lines) == 0 || !strings.HasPrefix(lines[0], "MSH") || len(lines[0]) < len("MSH"+delimiters) {
		return ack
	}
	declared := lines[0][len("MSH"):]
	separator, esc := declared[:1], declared[3:4]
	pairs := []string{declared[1:2], " ", declared[2:3], " ", declared[4:5], " ", esc + ".br" + esc, " "}
	for i := range len(delimiters) {
		pairs = append(pairs, esc+escapeLetters[i:i+1]+esc, declared[i:i+1])
	}
	var texts []string
	for _, line := range lines {
		fields := append(strings.Split(line, separator), make([]string, 8)...)
		switch fields[0] {
		case "MSA":
			ack.Code, ack.controlID, texts = fields[1], fields[2], append(texts, fields[3])
		case "ERR": // the message for users, the diagnosis, the code, or the only field before v2.5
			if !ack.Accepted() || fields[4] != "I" { // the severity "information" is no warning
				code := strings.Replace(fields[3], declared[1:2]+"HL70357", "", 1) // without the name of its table
				texts = append(texts, cmp.Or(fields[8], fields[7], code, fields[1]), errorLocation(strings.Split(fields[2], declared[1:2])))
			}
		}
	}
	texts = slices.Compact(slices.DeleteFunc(texts, func(text string) bool { return text == "" }))
	ack.Text = strings.TrimSpace(strings.NewReplacer(pairs...).Replace(strings.Join(texts, " ")))
	return ack
}
