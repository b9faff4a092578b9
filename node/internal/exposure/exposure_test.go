package exposure

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
)

const lastLine = "Passwords, PINs and keys in the server's own files, which the cluster cannot list | \n"

func listAfter(t *testing.T, commands ...ledger.Command) string {
	t.Helper()
	l, agree := ledgertest.Open(t)
	for _, c := range commands {
		if r, err := agree(t.Context(), c); err != nil || r.Err != nil {
			t.Fatalf("%T: %v, %v", c, err, r.Err)
		}
	}
	secrets, err := List(l)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, s := range secrets {
		fmt.Fprintf(&text, "%s | %s\n", s.What, s.Command)
	}
	return text.String()
}

func TestListHasOnlySecretsThatExist(t *testing.T) {
	server := ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: "MAIL.SERVER", Value: "mail.example"}}
	folder := ledger.FilingDestination{FilingDestination: fax.FilingDestination{Name: "scans", Kind: fax.KindFolder, Everybody: true}}
	got := listAfter(t, ledger.ChangeSettings{Values: []ledger.SettingValue{server}}, ledger.PutFilingDestination{Destination: folder})
	if got != lastLine {
		t.Errorf("the list is\n%s", got)
	}
}

func TestListNamesEveryKind(t *testing.T) {
	const value = "the-value-of-the-secret-00000000"
	sealed := []byte(value)
	secret := func(name, site, node string) ledger.SettingValue {
		return ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: name, Site: site, Node: node, Secret: true}, Sealed: sealed}
	}
	got := listAfter(t,
		ledger.ChangeSettings{Values: []ledger.SettingValue{
			secret("BACKUP.PASSPHRASE", "", ""),
			secret("LINE1.PASSWORD", "High Street", ""),
			secret("LINE2.PASSWORD", "", "south"),
		}},
		ledger.AddAccount{Account: fax.Account{Name: "admin", Rights: fax.Administrator}, Hash: value},
		ledger.AddAccount{Account: fax.Account{Name: "clerk"}, Hash: value},
		ledger.SetTOTP{Name: "admin", Epoch: 2, TOTP: ledger.TOTP{Secret: sealed}},
		ledger.SetPrinterSecret{Account: "clerk", Secret: value},
		ledger.PutAPIToken{Hash: strings.Repeat("0a", 32), Token: fax.APIToken{Account: "clerk", Name: "script", Scopes: fax.ScopeSend}},
		ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceDirectory, ID: "1", Login: "miller"}},
		ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceDirectory, ID: "2", Login: "smith"}},
		ledger.CachePassword{Source: fax.SourceDirectory, ID: "1", Hash: value},
		ledger.PutDestination{
			Destination: fax.Destination{
				Name:       "archive",
				Kind:       fax.KindWebhook,
				Address:    "https://archive.example/" + value,
				Events:     []fax.EventKind{fax.EventReceived},
				HeaderName: "Authorization",
			},
			Secret:       value,
			SealedHeader: sealed,
		},
		ledger.PutFilingDestination{Destination: ledger.FilingDestination{
			FilingDestination: fax.FilingDestination{
				Name:       "records",
				Kind:       fax.KindWebhook,
				Everybody:  true,
				HeaderName: "X-Key",
				Fields:     []fax.FilingField{{Name: "Patient"}},
			},
			Secret:        value,
			SealedHeader:  sealed,
			SealedKeyPair: sealed,
		}},
		ledger.PutFilingLookup{Lookup: ledger.FilingLookup{
			FilingLookup: fax.FilingLookup{Destination: "records", URL: "https://records.example/", Fill: []string{"Patient=number"}, HeaderName: "X-Lookup"},
			SealedHeader: sealed,
			SealedSecret: sealed,
		}},
	)
	const want = `Setting BACKUP.PASSPHRASE | faxmesh admin setting set BACKUP.PASSPHRASE
Setting LINE1.PASSWORD (High Street) | faxmesh admin setting set --site 'High Street' LINE1.PASSWORD
Setting LINE2.PASSWORD (south) | faxmesh admin setting set --node south LINE2.PASSWORD
Signing secret of archive | faxmesh admin webhook rotate archive
Header Authorization of archive | faxmesh admin webhook header archive --header-file FILE
Signing secret of records | faxmesh admin destination set records --new-secret
Header X-Key of records | faxmesh admin destination set records --header-file FILE
Client certificate and key of records | faxmesh admin destination set records --client-cert-file FILE
Header X-Lookup of records | faxmesh admin destination lookup records --header-file FILE
OAuth client secret of records | faxmesh admin destination lookup records --secret-file FILE
Local passwords, as hashes that can be cracked: 2 | faxmeshd expire-passwords
Second factors: 1 | faxmeshd expire-passwords
Personal printer addresses: 1 | faxmeshd expire-passwords --revoke-tokens
Directory passwords, as hashes that can be cracked: 1. Change them in the directory. | 
API tokens, as hashes that reveal nothing: 1. Revoke any that you do not recognize. | 
` + lastLine
	if got != want {
		t.Errorf("the list is\n%s\nwant\n%s", got, want)
	}
}

// A secret that is added to a destination or a lookup needs a line in List.
func TestListKnowsEverySecretField(t *testing.T) {
	secret := regexp.MustCompile(`Sealed|Secret`)
	var got []string
	for _, record := range []any{ledger.PutDestination{}, ledger.FilingDestination{}, ledger.FilingLookup{}} {
		for _, f := range reflect.VisibleFields(reflect.TypeOf(record)) {
			if secret.MatchString(f.Name) {
				got = append(got, f.Name)
			}
		}
	}
	want := strings.Fields("Secret SealedHeader  Secret SealedHeader OldSecret SealedKeyPair  SealedHeader SealedSecret")
	if !slices.Equal(got, want) {
		t.Errorf("the secret fields are %v; List covers %v", got, want)
	}
}
