package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
)

// FirstContact tells the user which cluster a new server belongs to. If the user has only ever
// logged in to other clusters, it warns and asks for confirmation.
func (a *App) FirstContact(p home.Profile, server, fingerprint string) error {
	known, err := p.Known()
	if err != nil {
		return err
	}
	servers := slices.Sorted(maps.Keys(known))
	if i := slices.IndexFunc(servers, func(s string) bool { return known[s] == fingerprint }); i >= 0 {
		fmt.Fprintf(a.Err, "%s is new to this client; it belongs to the same cluster as %s.\n", server, servers[i])
		return nil
	}
	if len(servers) == 0 {
		fmt.Fprintf(a.Err, "%s is new to this client; its cluster has the fingerprint\n  %s\nwhich is saved if the login succeeds.\n", server, fingerprint)
		return nil
	}
	fmt.Fprintf(a.Err, `WARNING: %s is new to this client; its cluster has the fingerprint
  %s
and is not the cluster that you know from %s.
If you expected that cluster, somebody may be impersonating it.
`, server, fingerprint, servers[0])
	if !a.Asking() {
		return nil
	}
	answer, err := a.Line("Did you mean to log in to a different cluster? Type the whole word (yes or no): ")
	if err == nil && !strings.EqualFold(answer, "yes") { // a "y" typed from habit must not trust a server
		err = errors.New("nothing was sent to the server; ask your administrator for its fingerprint and pass it to --fingerprint")
	}
	return err
}

// impostorError reports a fingerprint mismatch, with advice.
type impostorError struct {
	text string
	err  error
}

func (e *impostorError) Error() string { return e.text }
func (e *impostorError) Unwrap() error { return e.err }

// ExplainUntrusted turns a fingerprint mismatch into a warning with advice, and returns
// other errors unchanged. fromFlag is true if the user gave --fingerprint.
func ExplainUntrusted(err error, fromFlag bool) error {
	var u *clientlib.UntrustedError
	if !errors.As(err, &u) {
		return err
	}
	first, from := "WARNING: "+u.Addr+" HAS A DIFFERENT FINGERPRINT THAN BEFORE", "saved"
	if fromFlag {
		first, from = "WARNING: "+u.Addr+" DOES NOT MATCH --fingerprint", "expected"
	}
	return &impostorError{strings.Join([]string{first,
		"Somebody may be impersonating your fax server to steal your password and faxes.",
		"Nothing was sent to the server.",
		"  " + fmt.Sprintf("%-11s", from) + " " + u.Trusted,
		"  presented   " + u.Shown,
		"Ask your administrator, by telephone or in person, for the cluster's fingerprint, which",
		"faxmeshd status shows on each node. It changes only if the cluster was recreated,",
		"or rotated its keys while you were away for a long time.",
		"If the presented fingerprint is correct, continue with:",
		"  faxmesh login ACCOUNT@" + u.Addr + " --fingerprint " + u.Shown,
	}, "\n"), err}
}

// Trust saves a user-confirmed CA fingerprint for server and for the given node addresses. If a
// node address already has a fingerprint, that is replaced only if it was also the server's.
func (a *App) Trust(p home.Profile, server, fingerprint string, nodes []string) error {
	known, err := p.Known()
	if err != nil {
		return err
	}
	before := known[server]
	if before == "" || before == fingerprint {
		return p.Pin(fingerprint, append([]string{server}, nodes...)...)
	}
	for _, s := range append([]string{server}, nodes...) {
		if known[s] == before || known[s] == "" && len(known) < home.MaxKnown {
			known[s] = fingerprint
		}
	}
	fmt.Fprintf(a.Err, "Saved the new fingerprint of %s.\n", server)
	return p.Write(home.KnownFile, known)
}
