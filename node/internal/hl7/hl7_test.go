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

func TestOptions(t *testing.T) {
	to := fax.FilingDestination{
		Fields:    []fax.FilingField{{Name: "Patient", HL7: "PID-3"}, {Name: "Name", HL7: "PID-5.1.1"}},
		Constants: []string{"MSH-9=mdm^t02", "MSH-18=8859/1", "PID-3.4.1=A&B", "PID-3.4.2=2.999.17", "PID-3.4.3=ISO"},
	}
	p := paper
	p.Title, p.Fields = "Łódź", map[string]string{"Patient": "7", "Name": "Müller"}
	got, err := Message(to, p)
	for _, want := range []string{"|MDM^T02|", "|8859/1\r", "|7^^^A\\T\\B&2.999.17&ISO||M\xfcller\r", "|FAX^Fax|"} {
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("Message returns %q, %v; want %q in it", got, err, want)
		}
	}
	p.Fields["Name"] = "Wałęsa"
	refused := CheckValues(to, p.Fields)
	if _, err := Message(to, p); len(refused) != 1 || refused[0].Field != "Name" || err == nil {
		t.Errorf("a character outside the set gives %v and %v, want a refusal of its field", refused, err)
	}
}

// The fields of the manual's steps give all that HL7 v2.5.1 requires (chapters 2, 3, 7 and 9).
func TestRequiredFields(t *testing.T) {
	p := paper
	p.Fields = map[string]string{"Patient": "1234567", "Surname": "Quinn", "Kind": "Referral"}
	fields := []fax.FilingField{{Name: "Patient", HL7: "PID-3"}, {Name: "Surname", HL7: "PID-5"}, {Name: "Kind", HL7: "TXA-2"}}
	message, _ := Message(fax.FilingDestination{Fields: fields}, p)
	segments := map[string][]string{}
	for line := range strings.SplitSeq(strings.Replace(string(message), "MSH|", "MSH|separator|", 1), "\r") {
		name, _, _ := strings.Cut(line, "|")
		segments[name] = strings.Split(line, "|")
	}
	required := map[string][]int{"MSH": {1, 2, 7, 9, 10, 11, 12}, "EVN": {2}, "PID": {3, 5}, "PV1": {2}, "TXA": {1, 2, 12, 17}, "OBX": {2, 3, 11}}
	for name, numbers := range required {
		for _, n := range numbers {
			if n >= len(segments[name]) || segments[name][n] == "" {
				t.Errorf("%s-%d is missing in %q", name, n, message)
			}
		}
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
		{"archive:2575", "PID-3.4", "PID-3.4.1=A", "twice"},
		{"archive:2575", "PID-3", "TXA-12.1.2=A", "reserved"},
		{"archive:2575", "MSH-18", "MSH-5=A", "reserved"},
		{"archive:2575", "PID-3", "MSH-9=ORU^R01", "MSH-9 must be one of"},
		{"archive:2575", "PID-3", "MSH-18=UTF-16", "MSH-18 must be one of"},
		{"archive:2575", "PID-3", "MSH-12=2.3", "MSH-12 must be one of"},
		{"archive:2575", "PID-3", "MSH-12=2.4", "<nil>"}, // it was stored before
	} {
		to := fax.FilingDestination{Address: c.address, Fields: []fax.FilingField{{HL7: c.position}}, Constants: []string{c.constant}}
		err := Check(to, fax.FilingDestination{Constants: []string{"MSH-12=2.4"}})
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
	}{iotest.OneByteReader(strings.NewReader(response)), io.Discard}, nil, paper, func() {})
}

// responses has the code and text of each verdict, or "" if the response is none.
var responses = []struct{ response, want string }{
	{frame("MSA|AA|ID"), "AA"},
	{frame("MSA|CA|ID") + frame("MSA|AA|ID"), "AA"},
	{frame("MSA|CA|ID") + frame("MSA|AE|ID|A \\T\\ B"), "AE A & B"},
	{frame("MSA|AR|ID\nERR||PX^1|204^Unknown key|E||||M\xfcller is unknown"), "AR Müller is unknown"},
	{frame("MSA|AR\rERR|||100^Sequence error"), "AR 100 Sequence error"},
	{strings.ReplaceAll(frame("MSA|AA|ID"), "|", "#"), "AA"},
	{frame("MSA|CA|ID"), "CA"},
	{frame("MSA|CA|ID") + frame("MSA|AE|other"), "CA"},
	{frame("MSA|AE|ID\rERR||PV1^1^3^1^2|101^Required field missing^HL70357|E"), "AE 101 Required field missing in PV1-3.2"},
	{frame("MSA|AA|ID|Stored\rERR|||0^Message accepted|I"), "AA Stored"},
	{frame("MSA|AA|ID|Stored\rERR||PV1^1^19|0^Message accepted|W||||No visit"), "AA Stored No visit in PV1-19"},
	{frame("MSA|CA|other"), ""},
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
		if ack.Accepted() && !strings.Contains(response, controlID(paper)) {
			t.Errorf("%q is a success without the control ID", response)
		}
	})
}
