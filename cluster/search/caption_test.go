package search

import (
	"testing"

	"github.com/faxmesh/faxmesh/test/ground/printed"
)

func TestCaption(t *testing.T) {
	x, key := openTexts(t, t.TempDir()), TextKey(0)
	for _, c := range []struct{ text, person, heading string }{
		{"North Clinic\nLaboratory report\nVOUT UMN AT\nPatient:    Ida Berg", "Ida Berg", "Laboratory report"},
		{"Cover sheet\fÜberweisung\nSehr geehrte Kollegin,\nPatientin: Ida Berg, geb. 1.2.1950", "Ida Berg", "Überweisung"},
		{"診療情報提供書\n患者氏名：山田 花子", "山田 花子", "診療情報提供書"},
		{"Date: 2.1.2027    Patient name: BERG, Ida    Dr Amir Haddad", "BERG, Ida", ""},
		{"Patient: Anna van der Berg DOB: 1.2.1950", "Anna van der Berg", ""},
		{"Patient: Ida Maria Berg\fPatient: BERG, I.", "Ida Maria Berg", ""},
		{"Referral for Joanne Johnson\nName  Date of Birth  Sex\nPatient: Noah Johnson", "Noah Johnson", ""},
		{"Urgent referral to cardiology\nPatient: Ida Berg", "Ida Berg", "Urgent referral to cardiology"},
		{"Patient    Ida Berg\nDate of birth    1.2.1950", "Ida Berg", ""},
		{"Please see the report\nPatient: Ida Berg", "Ida Berg", ""},

		{text: "Patient    Ordering Physician\nIda Berg    Amir Haddad"},
		{text: "Patient Name:    Date of Birth    Sex    MRN\nBERG, Ida    12.03.1950"},
		{text: "Patient Name:    Primary Care Physician:\nIda Berg"},
		{text: "Mother:\nPatient:\nJoanne Johnson\nNoah Johnson"},
		{text: "Mother of the patient: Joanne Johnson"},
		{text: "Johnson, Noah (MRN 4316141)\nMother: Joanne Johnson, DOB 08/23/1995"},
		{text: "Insured: Ada Quinn\nName: Amir Haddad\nRe: Ida Berg"},
		{text: "Patient: Alert and oriented"},
		{text: "Patient: Ida Berg\nPatient: Eva Novak"},
		{text: "Patient: Ida Berg\fSodium\fI saw Eva Novak (born 1.2.1960)"},
		{text: "Patient: Ida Berg\fName    Date of birth    Sex\nNOVAK, Eva    1.2.1960"},
		{text: "Patient: Maria Rossi\fPatient: Mario Rossi"},
		{text: "Cover\fLetter\fPatient: Ida Berg"},
	} {
		key++
		check(t, x.AddTexts(map[TextKey]Text{key: TextOf(printed.Reading(c.text))}))
		if got := x.Caption(key); got != (Caption{c.person, c.heading}) {
			t.Errorf("%q has the caption %q, want %q and %q", c.text, got, c.person, c.heading)
		}
	}
	check(t, x.Remove(map[TextKey]bool{1: true}))
	removed, kept := x.Caption(1), x.Caption(2)
	if removed.Person != "" || kept.Person == "" {
		t.Errorf("after the removal of the first text, the captions are %q and %q", removed, kept)
	}
}
