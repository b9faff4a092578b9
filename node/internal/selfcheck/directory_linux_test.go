package selfcheck

import (
	"errors"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSuspectDirectoryKeys(t *testing.T) {
	want := func(keys string, err error) {
		t.Helper()
		if got := strings.Join(suspectDirectoryKeys(err, "SIGNON"), " "); got != keys {
			t.Errorf("%v: got %q, want %q", err, got, keys)
		}
	}
	want("", errors.New("the status is hidden"))
	want("", fax.Errorf(fax.BadLogin, "the person is disabled"))
	want("", fax.Errorf(fax.Conflict, "the group is ambiguous"))

	server := directorytest.Start(t)
	source, err := directory.Parse(server.Secure + "/o=court")
	if err := errors.Join(err, source.Trust(server.Authority)); err != nil {
		t.Fatal(err)
	}
	source.Account, source.Password, source.Guard = directorytest.Reader, "mistyped", source.Guard.For("")
	for range 2 { // the second attempt is paused
		_, err = source.Connect(t.Context(), nil)
		want("ACCOUNT PASSWORD", err)
	}
	server.Stop()
	_, err = source.Connect(t.Context(), nil)
	want("SIGNON", err)
}
