package api

import (
	"context"
	"net/http"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) MailAccounts(context.Context) ([]fax.MailAccount, error) {
	return []fax.MailAccount{{Account: "Eva", Address: "old@example.com", Notify: []string{"received"}, Link: true}}, nil
}

func (o *fakeDesk) PutMailAccount(_ context.Context, m fax.MailAccount) error {
	return o.note("%s %q %v %t", m.Account, m.Address, m.Notify, m.Link)
}

func TestMailAccounts(t *testing.T) {
	o := &fakeDesk{}
	for _, c := range []struct {
		method, body string
		want         int
	}{
		{"PUT", `{"address":"eva@example.com","notify":["sent"],"link":true}`, http.StatusNoContent},
		{"PUT", `{"link":true}`, http.StatusUnprocessableEntity}, // must not remove the address
		{"PATCH", `{"address":"new@example.com"}`, http.StatusNoContent},
		{"PATCH", `{"notify":[],"link":false}`, http.StatusNoContent},
		{"PATCH", `{"address":""}`, http.StatusUnprocessableEntity},
		{"DELETE", "", http.StatusNoContent},
	} {
		if code, got := request(t, o, c.method, "/mail/accounts/eva", c.body); code != c.want {
			t.Errorf("%+v: %d, %v", c, code, got)
		}
	}
	if want := []string{`eva "eva@example.com" [sent] true`, `Eva "new@example.com" [received] true`, `Eva "old@example.com" [] false`, `eva "" [] false`}; !slices.Equal(o.said, want) {
		t.Errorf("the desk got %q", o.said)
	}
}

func (o *fakeDesk) PasswordRules(context.Context) (fax.PasswordRules, error) {
	return fax.PasswordRules{MinLength: 14, MaxAge: 90, Previous: 5}, nil
}

func (o *fakeDesk) SetPasswordRules(_ context.Context, r fax.PasswordRules) error {
	return o.note("%v", r)
}

func TestPasswordRules(t *testing.T) {
	o := &fakeDesk{}
	request(t, o, "PATCH", "/password-rules", `{"max_days":0}`)
	request(t, o, "PATCH", "/password-rules", `{}`)
	request(t, o, "PUT", "/password-rules", `{"previous":1}`)
	if want := []string{"{14 0 5}", "{14 90 5}", "{0 0 1}"}; !slices.Equal(o.said, want) {
		t.Errorf("the desk got %q", o.said)
	}
}
