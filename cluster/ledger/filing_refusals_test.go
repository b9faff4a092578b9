package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSharedReasonNamesNoPatient(t *testing.T) {
	fields := []fax.FilingField{{Name: "Surname"}, {Name: "Patient", Pattern: "[0-9]"}}
	for refusals, want := range map[string]string{ // each starts with the patient and the surname
		"1aAda Lowe is blocked|2aAda Lowe is blocked":                                   "",
		"1aDatabase unavailable (HL7 AR)|2bDatabase unavailable (HL7 AR)":               "Database unavailable (HL7 AR)",
		"1aNo patient Ada Lowe (404)|1aNo patient Ada Lowe (404)|2bNo patient Li (404)": "No patient … (404)",
		"1aAda Lowe has left|1bAda Lowe has left":                                       "",
		"1aNo room for A. (404)|2bNo room for A. (404)":                                 "",
		"1aAda Lowe has left": "",
	} {
		var refused []fax.Filing
		for text := range strings.SplitSeq(refusals, "|") {
			values := []fax.FieldValue{{Name: "Surname", Value: text[1:2]}, {Name: "Patient", Value: text[:1]}}
			refused = append(refused, fax.Filing{Fields: values, Reason: text[2:]})
		}
		if got := sharedReason(refused, fields); got != want {
			t.Errorf("%s: got %q, want %q", refusals, got, want)
		}
	}
}
