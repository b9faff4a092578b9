package intake_test

import (
	"encoding/base64"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/ldif"
)

const thunderbird = `dn: cn=Anna Sample,mail=anna@example.org
objectclass: top
objectclass: person
givenName: Anna
sn: Sample
cn: Anna Sample
mail: anna@example.org
telephoneNumber: 0301
facsimileTelephoneNumber: +49 30
  5550102
o: Court

`

func TestLDIF(t *testing.T) {
	coded := base64.StdEncoding.EncodeToString([]byte("Jürgen Größe"))
	for what, c := range map[string]struct{ file, want string }{
		"Thunderbird":   {thunderbird, "Anna Sample/Court/work 0301/fax +49 30 5550102"},
		"Windows":       {strings.ReplaceAll(thunderbird, "\n", "\r\n"), "Anna Sample/Court/work 0301/fax +49 30 5550102"},
		"coded letters": {"version: 1\n\ndn:: " + coded + "\ncn:: " + coded + "\nfax: 0302\n", "Jürgen Größe//fax 0302"},
		"Active Directory": {
			"dn: CN=x,DC=example\nobjectClass: user\ncn: x\ndisplayName: Anna\ncompany: Court\n" +
				"facsimileTelephoneNumber: 0302\notherFacsimileTelephoneNumber: 0303\nobjectGUID:: AAEC\n",
			"Anna/Court/fax 0302/fax 0303",
		},
		"a branch":       {"dn: dc=example\nobjectClass: domain\ndc: example\n\ndn: cn=a\ncn: a\nfax: 1\n", "a//fax 1"},
		"fax parameters": {"dn: cn=a\ncn: a\nfax: +49 69 700001$twoDimensional$b4Width\n", "a//fax +49 69 700001"},
		"not a number":   {"dn: cn=a\ncn: a\nfax: 12x\n", "a/ !"},
		"a change":       {"dn: cn=a\nchangetype: delete\n\ndn: cn=b\ncn: b\n", "b/ !"},
		"damaged":        {"dn: cn=a\ncn: a\nfax 0302\nsn:: ***\n", "a/ !!"},
	} {
		f, err := ldif.Read(strings.NewReader(c.file))
		got := ""
		for _, in := range f.Items {
			got += in.Entry.Name + "/" + in.Entry.Company
			for _, r := range in.Entry.Numbers {
				got += fmt.Sprintf("/%s %s", r.Kind, r.Number)
			}
			got += " "
		}
		if got = strings.TrimSpace(got + strings.Repeat("!", len(f.Faults))); err != nil || got != c.want {
			t.Errorf("%s: %s, %v, %v; want %s", what, got, f.Faults, err, c.want)
		}
	}
	if f, err := ldif.Read(strings.NewReader("Name,Fax\nAnna,1\n")); err == nil {
		t.Errorf("a table is taken for LDIF: %+v", f)
	}
}

func TestGroupsOfLDIF(t *testing.T) {
	f, err := ldif.Read(strings.NewReader(thunderbird + "dn: cn=Courts\nobjectclass: groupOfNames\ncn: Courts\nmember: cn=Anna Sample,mail=anna@example.org\n"))
	if err != nil || len(f.Groups) != 1 || len(f.Groups[0].Members) != 1 || f.Groups[0].Members[0] != f.Items[0].Entry.UID {
		t.Errorf("%+v, %v", f, err)
	}
}

// No input causes a panic.
func FuzzLDIF(f *testing.F) {
	f.Add(thunderbird)
	f.Fuzz(func(_ *testing.T, s string) { _, _ = ldif.Read(strings.NewReader(s)) })
}

// Replicas of a directory may return attributes in any order, which must not change the
// mirrored book.
func TestOrderOfAttributes(t *testing.T) {
	one := []ldif.Attribute{{Name: "cn", Value: "Anna"}, {Name: "facsimileTelephoneNumber", Value: "0301"}, {Name: "facsimileTelephoneNumber", Value: "0302"}}
	other := []ldif.Attribute{one[2], one[0], one[1]}
	a, b := ldif.Entries([]ldif.Record{{DN: "cn=a", Attributes: one}}), ldif.Entries([]ldif.Record{{DN: "cn=a", Attributes: other}})
	if len(a.Items) != 1 || !reflect.DeepEqual(a.Items[0].Entry, b.Items[0].Entry) {
		t.Errorf("%+v\n%+v", a.Items, b.Items)
	}
}
