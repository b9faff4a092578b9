package ledger

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDraftsOwnTheirDocuments(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, account("ida", fax.Individual))
	ida, _, _ := l.Account("ida")
	put := func(id string, hashes ...int) PutDraft {
		c := PutDraft{Account: "ida", Born: ida.Born, Draft: fax.Draft{ID: id, Updated: 1}}
		for _, n := range hashes {
			c.Draft.Documents = append(c.Draft.Documents, fax.DraftDocument{Document: fax.Document{Hash: hashOf(900 + n), Size: 1}})
		}
		return c
	}
	step := func(c Command, want string) {
		t.Helper()
		must(t, l, c)
		got := ""
		for n := 1; n <= 3; n++ {
			if err := l.view(func(st state) error {
				if st.has(inDocs, hashOf(900+n)) {
					got += fmt.Sprint(n)
				}
				return nil
			}); err != nil {
				t.Fatal(err)
			}
		}
		if got != want {
			t.Errorf("after %+v the documents are %q, want %q", c, got, want)
		}
	}
	step(put("a", 1, 2, 2), "12")
	step(put("b", 2), "12")
	step(put("a", 3), "23")
	step(DropDraft{"chief", ida.Born, "b"}, "23")
	step(DropDraft{"ida", ida.Born, "b"}, "3")

	life := fax.Millis(fax.DraftLife.Milliseconds())
	for now, want := range map[fax.Millis]int{1 + life: 0, 2 + life: 1} {
		if drops, err := l.ExpiredDrafts(now); err != nil || len(drops) != want {
			t.Errorf("expired at %d: %v, %v", now, drops, err)
		}
	}
	must(t, l, job("sent", "ida", 1))
	refused(t, l, fax.Conflict, put("sent"))
	for i := 1; i < fax.MaxDrafts; i++ {
		must(t, l, put(fmt.Sprint(i)))
	}
	refused(t, l, fax.Busy, put("one-more"))
	step(put("a", 1), "1")
	step(DropAccount{Name: "ida"}, "")
	must(t, l, account("ida", fax.Individual))
	refused(t, l, fax.NotFound, put("late"))
}

func TestPrinterSecret(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, account("Ida", fax.Individual))
	for _, step := range []struct {
		command Command
		valid   string
	}{
		{SetPrinterSecret{Account: "ida", Secret: "one"}, "one"},
		{SetPrinterSecret{Account: "ida", Secret: "two"}, "one"},
		{SetPrinterSecret{Account: "ida", Secret: "two", Replace: true}, "two"},
		{DropAccount{Name: "ida"}, ""},
	} {
		must(t, l, step.command)
		if secret, _ := l.PrinterSecret("IDA"); secret != step.valid {
			t.Errorf("after %+v the secret is %q", step.command, secret)
		}
		for _, secret := range []string{"one", "two"} {
			if name, _ := l.PrinterOwner(secret); (name == "Ida") != (secret == step.valid) {
				t.Errorf("after %+v, %s belongs to %q", step.command, secret, name)
			}
		}
	}
}

func TestOnlyOneSaveReplacesAVersion(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.MayAdminister))
	chief, _, _ := l.Account("chief")
	save := func(version, replaces fax.Millis) PutDraft {
		return PutDraft{Account: "chief", Born: chief.Born, Draft: fax.Draft{ID: "a", Updated: version}, Replaces: replaces}
	}
	must(t, l, save(1, 0))
	must(t, l, save(2, 1))
	refused(t, l, fax.Conflict, save(3, 1))
}
