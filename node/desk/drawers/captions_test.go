package drawers

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestNamesField(t *testing.T) {
	for _, c := range []struct{ field, own, other string }{ // captions are separated by semicolons
		{"Patient", "Patient;PATIENT ID #;Patient's number:", ";No:;Order no;MRN;Patient: Berg,;Patient 12;Path no;P"},
		{"Patient", "Fax 5550199 Patient:", "Emergency contact for patient:;Telefon:;Patient phone:;Phone number of the patient;Patient ph"},
		{"Patient", "Name: Berg\tPatient ID:;Berg, patient no", "Mother's patient ID:;Name: Berg\tOld patient number"},
		{"Patient", "Pat.-Nr.;Patientennummer;PatID:", "Patiententelefon;Tel. Patient:;Rickrufnummer der Patientin"},
		{"Patientennummer", "Patient;Patienten-Nr.", "Auftragsnummer"},
		{"Numéro de patient", "N° patient :;Numéro du patient", "Téléphone du patient"},
		{"Paciente", "Número de paciente;Paciente nº", "Móvil del paciente"},
		{"患者番号", "患者 番号;患者ID", "電話 番号"},
		{"Patient/MRN", "Patient no;MRN:", "Mr"},
		{"Patient number (MRN)", "Patient;MRN", "Claim number"},
		{"Date of birth", "Date of birth:", "Date:;Birth"},
		{"Phone", "Phone:", "Fax:"},
	} {
		for want, captions := range map[bool]string{true: c.own, false: c.other} {
			for caption := range strings.SplitSeq(captions, ";") {
				got := namesField(caption, c.field)
				if got != want {
					t.Errorf("namesField(%q, %q) = %t, want %t", caption, c.field, got, want)
				}
			}
		}
	}
}

func TestNamesNumber(t *testing.T) {
	for want, captions := range map[bool]string{
		true:  "Patient ID:;Patient #;Pat.-Nr.;Patientennummer;N° patient :;Número de paciente;患者 番号;MRN:",
		false: ";Patient:;patient.;PATIENT;PAT:;ICU Patient:;Order no 12 Patient:",
	} {
		for caption := range strings.SplitSeq(captions, ";") {
			got := namesNumber(caption, "Patient/MRN")
			if got != want {
				t.Errorf("namesNumber(%q) = %t, want %t", caption, got, want)
			}
		}
	}
}

func TestCaptionOfFormReadByColumns(t *testing.T) {
	for degrees := 0; degrees < 360; degrees += 90 {
		var words []fax.PageWord
		for i, text := range []string{"Phone", "Patient", "6623410", "No:1234567", "Ward", "Bed"} {
			upright := fax.Box{X: i / 2 * 2000, Y: i % 2 * 150, W: 800, H: 100}
			words = append(words, fax.PageWord{Text: text, Line: i, Box: upright.Rotated((360 - degrees) % 360)})
		}
		for i, want := range map[int]string{2: "Phone ", 3: "Patient No:", 5: "Patient\tNo:1234567 "} {
			got := captionOf(words, i, degrees)
			if got != want {
				t.Errorf("at %d degrees, %s has the caption %q, want %q", degrees, words[i].Text, got, want)
			}
		}
	}
}
