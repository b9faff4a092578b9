package directory

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"
)

func TestStamp(t *testing.T) {
	at := time.Date(2026, 3, 2, 9, 14, 7, 0, time.UTC)
	record := func(id uint32, changed time.Time) []byte {
		b := make([]byte, 48)
		binary.LittleEndian.PutUint32(b, id)
		binary.LittleEndian.PutUint64(b[8:], uint64(changed.Unix()+fileTimeToUnix))
		return b
	}
	const userAccountControl, name, lastLogonTimestamp = 0x90008, 0x90001, 0x906a0
	metadata := string(slices.Concat([]byte{0: 1, 8: 3, 15: 0}, record(name, at.Add(-time.Hour)), record(userAccountControl, at), record(lastLogonTimestamp, at.Add(time.Hour))))
	for what, c := range map[string]struct {
		attributes map[string][]string
		want       int64
	}{
		"OpenLDAP":           {map[string][]string{"entryCSN": {"20260302091407.000123Z#000000#001#000000"}, "modifyTimestamp": {"20260302091407Z"}}, at.UnixMicro() + 123},
		"another server":     {map[string][]string{"modifyTimestamp": {"20260302101407+0100"}}, at.UnixMicro()},
		"Active Directory":   {map[string][]string{"objectGUID": {"x"}, "replPropertyMetaData": {metadata}}, at.UnixMicro()},
		"truncated metadata": {map[string][]string{"objectGUID": {"x"}, "replPropertyMetaData": {metadata[:70]}}, 0},
		"a local time":       {map[string][]string{"objectGUID": {"x"}, "modifyTimestamp": {"20260302091407.0Z"}}, 0},
	} {
		if got := (entry{Entry: ldap.NewEntry("cn=x", c.attributes)}).stamp(); got != c.want {
			t.Errorf("%s: got %d, want %d", what, got, c.want)
		}
	}
}

func TestTypedDomain(t *testing.T) {
	const dn = "cn=Jo,ou=People,dc=hospital,dc=example"
	for name, want := range map[string][2]bool{
		"jo@Hospital.example": {true, true}, "jo@clinic.example": {false, false}, "jo@hospital": {false, false}, "jo@": {false, false},
		`hospital.example\jo`: {true, true}, `HOSPITAL\jo`: {true, false}, `hosp\jo`: {false, true}, `CLINIC\jo`: {false, false}, `EXAMPLE\jo`: {false, false},
	} {
		if got := [2]bool{inDomainOf(name, dn, ""), inDomainOf(name, dn, `HOSP\jo`)}; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	if inDomainOf(`CLINIC\jo`, "cn=Jo,o=court", "") {
		t.Error("an entry without a domain is in any domain")
	}
}

func TestListOfServers(t *testing.T) {
	const first, second = "ldaps://dc1.example/ou=Fax Users, dc=example", "LDAP://dc2.example/ou=Fax Users,dc=example"
	for _, separator := range []string{" ", ",", "; "} {
		if got := SplitURLs(first + separator + second); !slices.Equal(got, []string{first, second}) {
			t.Errorf("separated by %q: got %q", separator, got)
		}
	}
	for _, address := range []string{first + " " + second, "ldaps://dc1,dc2/o=court", "ldaps://dc1 dc2/o=court"} {
		if _, err := Parse(address); err == nil {
			t.Errorf("%q is accepted as one URL", address)
		}
	}
}
