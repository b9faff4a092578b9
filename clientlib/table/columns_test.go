package table

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Column names from many programs and languages are recognized.
func TestColumns(t *testing.T) {
	for names, want := range map[string]column{
		"Fax|Fax No.|Fax Number|Business Fax|Faxnummer|Telefax|Fax geschäftlich|Fax del trabajo|Télécopie (bureau)|" +
			"Faks służbowy|Рабочий факс|Φαξ εργασίας|勤務先 FAX|商务传真|İş Faksı|Ärifaks|Fax (työ)|Darba fakss": {
			field: "number",
			kind:  fax.FaxNumber,
		},
		"Home Fax|Fax privat|Fax particular|Télécopie (domicile)|Faks domowy|Домашний факс|自宅 FAX|Fax (koti)": {
			field: "number",
			kind:  fax.FaxHome,
		},
		"Other Fax": {field: "number", kind: fax.FaxNumber, label: "other"},
		"Mobile Phone|Handy|Natel|Mobiltelefon|Mobil-Tel.-Nr.|Tél. mobile|Teléfono móvil|Telefon komórkowy|Matkapuhelin|Мобильный телефон|携帯電話|Cellulare": {field: "number", kind: fax.MobileNumber},
		"Business Phone|Telefon geschäftlich|Tel. dienstlich|Teléfono del trabajo|Téléphone (bureau)|Telefon służbowy|Рабочий телефон":                    {field: "number", kind: fax.WorkNumber},
		"Home Phone|Telefon privat|Tel. privat|Téléphone (domicile)":                  {field: "number", kind: fax.HomeNumber},
		"Phone No.|Telephone|Telefon|Puhelin|電話":                                      {field: "number", kind: fax.OtherNumber},
		"First Name|Vorname|Prénom|Nombre|Imię|Etunimi|名":                             {field: "given"},
		"Last Name|Nachname|Nom|Apellidos|Nazwisko|Фамилия|姓":                         {field: "family"},
		"Company|Firma|Société|Organización|Εταιρεία|会社名":                             {field: "company"},
		"Job Title|Position|Titre professionnel|Puesto|Stanowisko":                    {field: "title"},
		"E-mail Address|Primäre E-Mail-Adresse|Adresse de messagerie|メール":             {field: "mail"},
		"Hotel|Postal Code|Kundennummer|Titel|E-mail Type|Anniversary|Web Page|Event": {},
	} {
		for name := range strings.SplitSeq(names, "|") {
			want.name = name
			if got := columnOf(name); got != want {
				t.Errorf("%q: %+v, want %+v", name, got, want)
			}
		}
	}
}

// Files with common formatting quirks yield the same entries as a clean file.
func TestFormattingQuirks(t *testing.T) {
	clean := "Name,Company,Fax\nAnna Müller,Court,0302\nBert Sample,Clinic,0301\n"
	want, err := Read(strings.NewReader(clean))
	if err != nil || len(want.Items) != 2 {
		t.Fatal(want, err)
	}
	for what, text := range map[string]string{
		"old Macintosh":          strings.ReplaceAll(clean, "\n", "\r"),
		"Windows":                strings.ReplaceAll(clean, "\n", "\r\n"),
		"Windows twice":          strings.ReplaceAll(clean, "\n", "\r\r\n"),
		"a title and empty rows": "Our address book,,\n,,\n" + clean + ",,\n",
		"lines above":            "Report;1,2,3\nMade by: Anna, Bert, Carl\n\n" + strings.ReplaceAll(clean, ",", ";"),
		"semicolons":             strings.ReplaceAll(clean, ",", ";"),
		"capitals":               strings.Replace(clean, "Name,Company,Fax", "NAME,COMPANY,FAX NO.", 1),
		"Windows-1252":           strings.Replace(clean, "ü", "\xfc", 1),
	} {
		got, err := Read(strings.NewReader(text))
		if err != nil || len(got.Items) != len(want.Items) {
			t.Errorf("%s: %d entries, %v", what, len(got.Items), err)
			continue
		}
		for i := range got.Items {
			if g, w := got.Items[i].Entry, want.Items[i].Entry; g.Name != w.Name || g.Company != w.Company || g.Numbers[0] != w.Numbers[0] {
				t.Errorf("%s: %+v, want %+v", what, g, w)
			}
		}
	}
}

func TestColumnOverrides(t *testing.T) {
	const file = "Name,Nr 2\nAnna,030 5550102\nBert,030 5550103\n"
	f, err := Read(strings.NewReader(file))
	if err != nil || len(f.Faults) != 1 || !strings.Contains(f.Faults[0].Text, "rename it to Fax") {
		t.Errorf("%+v, %v", f.Faults, err)
	}
	f, err = ReadAs(strings.NewReader(file), "", map[string]string{"nr 2": "fax"})
	if err != nil || len(f.Faults) != 0 || f.Items[0].Entry.Numbers[0].Kind != fax.FaxNumber {
		t.Errorf("%+v, %v", f, err)
	}
	if _, err = ReadAs(strings.NewReader(file), "klingon", nil); err == nil {
		t.Error("a code that nobody knows is taken")
	}
}
