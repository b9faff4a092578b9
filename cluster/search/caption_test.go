package search

import "testing"

func TestCaption(t *testing.T) {
	const letterhead = "North Clinic\r2 Mill Lane, Fax 0113 496 0528\r"
	x, key := openTexts(t, t.TempDir()), TextKey(0)
	for text, want := range map[Text]Caption{
		letterhead + "Laboratory report\rVOUT UMN AT\rPatient Ida Berg \n":                               {"Laboratory report", "Ida Berg"},
		letterhead + "Prescription\rDate 02.01.2027\rPatient name:\rIda Berg \n":                         {"Prescription", "Ida Berg"},
		"Cover sheet \nÜberweisung\rSehr geehrte Kollegin,\rPatientin: Ida Berg \n":                      {"Überweisung", "Ida Berg"},
		"Patient: Ida Berg\rSubject: Discharge letter \n":                                                {"Discharge letter", "Ida Berg"},
		"診療情報提供書\r患者氏名：山田 花子 \n":                                                                         {"診療情報提供書", "山田 花子"},
		"FAX\rPages 2, including this cover page\rSubject Urgent referral \nNotes\rPatient: Ida Berg \n": {"Urgent referral", "Ida Berg"},

		"Referral\rPatient: Eva Holm\rPages 3, including cover\rSubject to confidentiality \n": {"Referral", "Eva Holm"},

		letterhead + "Dear colleague\rPatient: Ida Berg \n":   {},
		letterhead + "West Surgery\rRe: Ida Berg \n":          {},
		"Referral\rPatient: Ida Berg \nPatient: Eva Novak \n": {},
	} {
		key++
		check(t, x.AddTexts(map[TextKey]Text{key: text}))
		if preview, got := x.Describe(key); got != want || preview != text.Preview() {
			t.Errorf("%q has the preview %q and the caption %q, want %q", text, preview, got, want)
		}
	}
}
