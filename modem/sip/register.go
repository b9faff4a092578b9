package sip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
)

// minExpiry is the shortest lifetime assumed for a registration, whatever the server grants.
const minExpiry = 10 * time.Second

// registration is the binding of the trunk's contact at the registrar (RFC 3261 section 10).
//
// The contacts in the Memory are those of earlier holders. Each is withdrawn once and then forgotten,
// and no other contact is touched. So two holders that are cut off from each other do not fight.
type registration struct {
	trunk  *Trunk
	dialog Dialog
	expiry time.Duration // to request
	// contact is the URI that the server may hold, or "". It is set before the response
	// arrives, so that an interrupted REGISTER is undone too.
	contact string
	// known holds the contacts in the Memory as of the last REGISTER.
	known map[string]string

	server  hop
	granted time.Duration
	noQuery bool // the server has refused to list its contacts since the last success
}

func (t *Trunk) newRegistration() *registration {
	return &registration{trunk: t, expiry: t.cfg.Expiry, dialog: newDialog("", "", "")}
}

// at returns a sender that addresses r to a server and calls send. It follows one redirection, but
// only to an address of the trunk, because the next request carries the credentials.
func (r *registration) at(send sender) sender {
	return func(to hop, patience time.Duration) (*sipgo.Response, error) {
		cfg, d := r.trunk.configFor(to), &r.dialog
		account := "<" + cfg.userURI(cfg.User) + ">"
		d.Local, d.Remote, d.Target = account+";tag="+d.ID(), account, "sip:"+cfg.domain()
		d.via(to)
		res, err := send(to, patience)
		if err != nil || !res.IsRedirection() {
			return res, err
		}
		for _, contact := range values(res, "Contact") {
			if hops := r.trunk.trustedHops(contact, to.transport); len(hops) > 0 {
				d.via(hops[0])
				return send(hops[0], patience)
			}
		}
		return res, nil
	}
}

// renew registers with the first server that responds. It returns the final response, if there
// is one, even with an error.
func (r *registration) renew(ctx context.Context) (*sipgo.Response, error) {
	register := r.at(func(to hop, patience time.Duration) (*sipgo.Response, error) {
		res, err := r.bind(ctx, to, patience)
		if err == nil && res.StatusCode == sipgo.StatusIntervalToBrief && seconds(value(res, "Min-Expires")) > r.expiry {
			r.expiry = seconds(value(res, "Min-Expires"))
			res, err = r.bind(ctx, to, patience)
		}
		if err == nil && r.trunk.learnAddress(ctx, to, res) && !challenged(res) {
			res, err = r.bind(ctx, to, patience)
		}
		if err == nil && res.IsClientError() && refusesContact(res) && r.withdrawSingly(ctx) {
			return r.bind(ctx, to, patience)
		}
		return res, err
	})
	res, server, err := r.trunk.contactServers(ctx, register, (*sipgo.Response).IsSuccess)
	if err != nil {
		return nil, err
	}
	if r.server = server; !res.IsSuccess() {
		return res, r.refusal(res, registrarRemedy(res))
	}
	r.granted, r.noQuery = max(grantedExpiry(res, r.contact, r.expiry), minExpiry), false
	r.server = hop{r.dialog.Transport, r.dialog.Peer} // differs after a redirection
	r.trunk.prefer(r.server, elements(values(res, "Service-Route")))
	return res, nil
}

// refusesContact reports whether the error response res may concern the contact rather than the account.
func refusesContact(res *sipgo.Response) bool {
	return !challenged(res) && res.StatusCode != sipgo.StatusNotFound
}

func (r *registration) refusal(res *sipgo.Response, advice string) error {
	err := fmt.Errorf("the SIP server %v %w of %s with %s; %s", r.server, ErrUnregistered, r.trunk.cfg.User, statusLine(res), advice)
	if !refusesContact(res) {
		return errors.New(err.Error())
	}
	return err
}

// bind registers the trunk's contact, and withdraws the earlier ones in the same request.
func (r *registration) bind(ctx context.Context, to hop, patience time.Duration) (*sipgo.Response, error) {
	local, err := r.trunk.announcedAddr(ctx, to)
	if err != nil {
		return nil, err
	}
	r.contact, r.known = r.trunk.contact(to, local), r.trunk.cfg.Memory.Recall(topicContact)
	plain := request{method: sipgo.REGISTER, next: r.dialog.next, patience: patience,
		headers: []sipgo.Header{header("Contact", "<%s>", r.contact), header("Expires", "%.0f", r.expiry.Seconds()), header("Allow", allowedMethods)}}
	combined, earlier := plain, r.earlier()
	for _, contact := range earlier {
		combined.headers = append(combined.headers, header("Contact", "<%s>;expires=0", contact))
	}
	res, err := r.trunk.check(ctx, combined, to)
	if err != nil || !res.IsSuccess() {
		return res, err
	}
	for _, contact := range earlier {
		r.note(contact, "")
	}
	r.note(r.contact, contactRegistered)
	if len(earlier) > 0 && len(bindings(res)) == 0 { // a NAT helper may have rewritten all contacts alike
		return r.trunk.check(ctx, plain, to)
	}
	return res, nil
}

// earlier returns the contacts to withdraw.
func (r *registration) earlier() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.known)), func(contact string) bool { return contact == r.contact })
}

func (r *registration) note(contact, state string) {
	r.trunk.cfg.Memory.Learn(topicContact, contact, state, registrationMemory)
	if r.known[contact] = state; state == "" {
		delete(r.known, contact)
	}
}

// outdated reports whether another holder is known to have changed the bindings since the last REGISTER.
func (r *registration) outdated() bool {
	return !maps.Equal(r.known, r.trunk.cfg.Memory.Recall(topicContact))
}

// withdrawSingly withdraws the earlier contacts from a server that takes one contact in a request.
// It reports whether there were any.
func (r *registration) withdrawSingly(ctx context.Context) bool {
	earlier := r.earlier()
	for _, contact := range earlier {
		r.withdraw(ctx, contact)
		r.note(contact, "")
	}
	return len(earlier) > 0
}

// withdraw removes a binding. If that fails, it expires by itself.
func (r *registration) withdraw(ctx context.Context, contact string) {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	r.trunk.do(ctx, request{method: sipgo.REGISTER, next: r.dialog.next, headers: []sipgo.Header{header("Contact", "<%s>", contact), header("Expires", "0")}})
}

// remove withdraws the trunk's contact. The note of that makes a holder whom it displaced register again.
func (r *registration) remove(ctx context.Context) {
	if r.contact != "" {
		r.withdraw(ctx, r.contact)
		r.note(r.contact, contactReleased)
		r.contact = ""
	}
}

// rivals returns the other contacts that the server holds for the account, if it lists them. Unlike
// a refused REGISTER, the query does not count towards locking the account.
func (r *registration) rivals(ctx context.Context) []string {
	if r.noQuery {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, failoverTimeout)
	defer cancel()
	res, err := r.trunk.do(ctx, request{method: sipgo.REGISTER, next: r.dialog.next})
	if r.noQuery = err == nil && !res.IsSuccess(); err != nil || r.noQuery {
		return nil
	}
	return slices.DeleteFunc(bindings(res), func(v string) bool { return namesContact(v, r.contact) })
}

// bindings returns the live contacts in a response to REGISTER.
func bindings(res *sipgo.Response) []string {
	return slices.DeleteFunc(values(res, "Contact"), func(v string) bool { return param(v, "expires") == "0" })
}

// namesContact reports whether the value of a Contact header has the address of the given URI.
func namesContact(value, contact string) bool {
	address, _, _ := strings.Cut(contact, ";")
	return strings.Contains(value, address+">") || strings.Contains(value, address+";")
}

// grantedExpiry returns the lifetime that a response to REGISTER grants to the given contact. If
// a NAT helper has rewritten the contact, the shortest lifetime listed is the safe choice.
func grantedExpiry(res *sipgo.Response, contact string, requested time.Duration) time.Duration {
	shortest := cmp.Or(seconds(value(res, "Expires")), requested)
	for _, v := range values(res, "Contact") {
		expiry := seconds(param(v, "expires"))
		if expiry > 0 && namesContact(v, contact) {
			return expiry
		}
		shortest = min(shortest, cmp.Or(expiry, shortest))
	}
	return shortest
}

// registrarRemedy returns advice for a response to REGISTER.
func registrarRemedy(res *sipgo.Response) string {
	if res.IsRedirection() {
		return fmt.Sprintf("it redirects to %s; make that the server, or allow its address", printable(value(res, "Contact")))
	}
	return remedy(res.StatusCode)
}

// remedy returns advice for a server's refusal of the account.
func remedy(code int) string {
	switch code {
	case sipgo.StatusUnauthorized, sipgo.StatusProxyAuthRequired:
		return "check the password and the authentication name"
	case sipgo.StatusForbidden:
		return "check the user name and password; the account may also be locked, be tied to another address, or need mediasec, which is unsupported"
	case sipgo.StatusNotFound:
		return "check the user name and the server's domain"
	case sipgo.StatusMethodNotAllowed, sipgo.StatusNotImplemented:
		return "if the carrier identifies the trunk by its address, turn registration off"
	}
	return "if this persists, ask the carrier or the administrator of the PBX"
}
