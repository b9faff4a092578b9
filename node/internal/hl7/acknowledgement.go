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
	Code      string // MSA-1; only AA is a success
	Text      string // from MSA-3 and the ERR segments
	controlID string
}

// Exchange sends the message for p, and returns the receiver's verdict on it. After an error, the receiver may
// or may not have the paper.
func Exchange(conn io.ReadWriter, message []byte, p fax.FiledPaper) (Acknowledgement, error) {
	if _, err := conn.Write(slices.Concat([]byte{startBlock}, message, []byte{endBlock, '\r'})); err != nil {
		return Acknowledgement{}, err
	}
	for in := bufio.NewReader(io.LimitReader(conn, maxResponse)); ; {
		frame, err := in.ReadString(endBlock)
		if err != nil {
			return Acknowledgement{}, err
		}
		switch ack := parseAcknowledgement(frame); {
		case !slices.Contains([]string{"AA", "AE", "AR", "CA", "CE", "CR"}, ack.Code):
			return Acknowledgement{}, errors.New("the response is no HL7 acknowledgement")
		case ack.controlID == "" && ack.Code[1] != 'A': // the receiver could not read the message
			return ack, nil
		case ack.controlID != controlID(p):
			return Acknowledgement{}, fmt.Errorf("the response is for the control ID %.24q", ack.controlID)
		case ack.Code != "CA": // CA means only that the message was stored for processing
			return ack, nil
		}
	}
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
			texts = append(texts, cmp.Or(fields[8], fields[7], fields[3], fields[1]))
		}
	}
	ack.Text = strings.TrimSpace(strings.NewReplacer(pairs...).Replace(strings.Join(slices.Compact(texts), " ")))
	return ack
}
