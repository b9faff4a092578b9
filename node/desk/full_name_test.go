package desk

import (
	"errors"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestFullNameIsForAdministrators(t *testing.T) {
	d, _, _ := withBooks(t)
	ctx, admin, clerk := t.Context(), d.VisitOf(login(t, d, "admin")), d.VisitOf(login(t, d, "clerk"))
	if err := clerk.SetProfile(ctx, []fax.Setting{{Key: "cover.name", Value: "Anna Berg"}}); err != nil {
		t.Fatal(err)
	}
	for account, want := range map[string]string{"clerk": "Anna Berg", "other": ""} {
		if name, err := admin.FullName(ctx, account); name != want || err != nil {
			t.Errorf("%s is %q, %v; want %q", account, name, err, want)
		}
	}
	_, err := clerk.FullName(ctx, "admin")
	wantKind(t, "a clerk", err, fax.NotAllowed)
	if err := admin.SetFullName(ctx, "other", "Ben Okafor"); err != nil {
		t.Fatal(err)
	}
	for account, want := range map[string]string{"other": "Ben Okafor", "clerk": "", "gone": ""} {
		if name := clerk.PersonName(ctx, account); name != want {
			t.Errorf("colleagues know %s as %q, want %q", account, name, want)
		}
	}
}

func TestSetFullName(t *testing.T) {
	d, _, _ := withBooks(t)
	ctx, admin := t.Context(), d.VisitOf(login(t, d, "admin"))
	for _, c := range [][2]string{{" Ro\u0308ntgen Desk ", "Röntgen Desk"}, {"", ""}, {"Ward Clerk", "Ward Clerk"}} {
		if err := admin.SetFullName(ctx, "CLERK", c[0]); err != nil {
			t.Fatal(err)
		}
		if name, err := admin.FullName(ctx, "clerk"); name != c[1] || err != nil {
			t.Errorf("after setting %q: %q, %v", c[0], name, err)
		}
	}
	wantKind(t, "two lines", admin.SetFullName(ctx, "clerk", "Ward\nClerk"), fax.Invalid)
	if err := errors.Join(admin.DropAccount(ctx, "clerk"), admin.AddAccount(ctx, "clerk", "another long secret", fax.Individual)); err != nil {
		t.Fatal(err)
	}
	if name, err := admin.FullName(ctx, "clerk"); name != "" || err != nil {
		t.Errorf("a new account inherited the name %q, %v", name, err)
	}
}
