package hl7

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var paper = fax.FiledPaper{
	ID:       "msg_000011112222333344445555",
	Document: "d0c",
	Fields:   map[string]string{"Patient": "0012345", "Given name": `Jörg^~\&|`, "Kind": `""`},
	Warning:  "Page 2\ris damaged",
	Received: time.Date(2027, 1, 4, 8, 15, 0, 0, time.UTC),
	Filed:    time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC),
	PDF:      []byte("%PDF"),
}

func TestMessage(t *testing.T) {
	got, err := Message(fax.FilingDestination{
		Fields:    []fax.FilingField{{Name: "Patient", HL7: "PID-3"}, {Name: "Given name", HL7: "pid.5.2"}, {Name: "Kind", HL7: "TXA-2"}},
		Constants: []string{"MSH-5=ARCHIVE", "PID-3.4 = CLINIC"},
	}, paper)
	want := `MSH|^~\&|FAXMESH||ARCHIVE||20270104090000+0000||MDM^T02^MDM_T02|11112222333344445555|P|2.5.1||||||UNICODE UTF-8
EVN|T02|20270104090000+0000
PID|1||0012345^^^CLINIC||^Jörg\S\\R\\E\\T\\F\
PV1|1|U
TXA|1|\X22\\X22\|AP|||20270104081500+0000||||||d0c|||||DO||AV
OBX|1|ED|FAX^Fax||^application^pdf^Base64^JVBERg==||||||F
NTE|1||Page 2\X0D\is damaged
`
	if err != nil || string(got) != strings.ReplaceAll(want, "\n", "\r") {
		t.Errorf("Message returns %v and\n%s\nwant\n%s", err, strings.ReplaceAll(string(got), "\r", "\n"), want)
	}
}

func TestCheck(t *testing.T) {
	for _, c := range []struct{ address, position, constant, want string }{
		{"archive:2575", "PID-3", "PID-3.4=A", "<nil>"},
		{"archive", "PID-3", "MSH-5=A", "host and port"},
		{"archive:2575", "", "MSH-5=A", "give the position"},
		{"archive:2575", "ZPI-3", "MSH-5=A", "no position"},
		{"archive:2575", "OBX-5", "MSH-5=A", "reserved"},
		{"archive:2575", "PID-3", "PID-3.1=A", "twice"},
		{"archive:2575", "PID-3", "MSH-5", "POSITION=VALUE"},
	} {
		err := Check(fax.FilingDestination{Address: c.address, Fields: []fax.FilingField{{HL7: c.position}}, Constants: []string{c.constant}})
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v gives %v", c, err)
		}
	}
}

func frame(segments string) string {
	return "\x0bMSH|^~\\&|ARCHIVE\r" + strings.ReplaceAll(segments, "ID", controlID(paper)) + "\r\x1c\r"
}

func exchange(response string) (Acknowledgement, error) {
	return Exchange(struct {
		io.Reader
		io.Writer
	}{iotest.OneByteReader(strings.NewReader(response)), io.Discard}, nil, paper)
}

// responses has the code and text of each verdict, or "" if the response is none.
var responses = []struct{ response, want string }{
	{frame("MSA|AA|ID"), "AA"},
	{frame("MSA|CA|ID") + frame("MSA|AA|ID"), "AA"},
	{frame("MSA|CA|ID") + frame("MSA|AE|ID|A \\T\\ B"), "AE A & B"},
	{frame("MSA|AR|ID\nERR||PX^1|204^Unknown key|E||||M\xfcller is unknown"), "AR Müller is unknown"},
	{frame("MSA|AR\rERR|||100^Sequence error"), "AR 100 Sequence error"},
	{strings.ReplaceAll(frame("MSA|AA|ID"), "|", "#"), "AA"},
	{frame("MSA|CA|ID"), ""},
	{frame("MSA|AA|other"), ""},
	{frame("MSA|AE|other"), ""},
	{frame("MSA|AA"), ""},
	{frame("EVN|T02"), ""},
	{strings.TrimRight(frame("MSA|AA|ID"), "\x1c\r"), ""},
	{"HTTP/1.1 200 OK\r\n\r\n", ""},
}

func TestExchange(t *testing.T) {
	for _, c := range responses {
		ack, err := exchange(c.response)
		got := strings.TrimSpace(ack.Code + " " + ack.Text)
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%q gives %q, %v; want %q", c.response, got, err, c.want)
		}
	}
}

func FuzzExchange(f *testing.F) {
	for _, c := range responses {
		f.Add(c.response)
	}
	f.Fuzz(func(t *testing.T, response string) {
		ack, _ := exchange(response)
		if ack.Code == "AA" && !strings.Contains(response, controlID(paper)) {
			t.Errorf("%q is a success without the control ID", response)
		}
	})
}
