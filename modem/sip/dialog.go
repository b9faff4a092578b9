package sip

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	sipgo "github.com/emiago/sipgo/sip"
)

// Dialog is the state of a call that is needed to send requests in it (RFC 3261 section 12).
// It can be stored as JSON and holds no secret.
type Dialog struct {
	CallID string   `json:"call_id"`
	Local  string   `json:"local"`  // the From header of requests
	Remote string   `json:"remote"` // the To header of requests
	Target string   `json:"target"` // the Request-URI
	Route  []string `json:"route,omitempty"`
	Seq    uint32   `json:"seq"` // the CSeq of the last request
	// Transport and Peer name the server with which the INVITE was exchanged.
	Transport Transport      `json:"transport"`
	Peer      netip.AddrPort `json:"peer"`
}

// Journal stores the dialogs of running calls, so that they can be passed to Trunk.End after
// a crash. Its methods are called concurrently for different calls.
type Journal interface {
	// Save stores a Dialog, in place of any earlier one with the same ID.
	Save(Dialog)
	// Forget removes the Dialog with the given ID.
	Forget(id string)
}

// ID returns the local tag, which identifies the Dialog. It consists of letters and digits.
func (d Dialog) ID() string { return param(d.Local, "tag") }

// newDialog returns the state for requests outside a call, or for a call's first INVITE.
func newDialog(from, to, target string) Dialog {
	return Dialog{CallID: rand.Text(), Local: from + ";tag=" + rand.Text(), Remote: to, Target: target}
}

// acceptedDialog returns the Dialog of an incoming call that is answered with localTag as its To
// tag.
func acceptedDialog(invite *sipgo.Request, localTag string) Dialog {
	d := Dialog{
		CallID: value(invite, "Call-ID"), Local: value(invite, "To") + ";tag=" + localTag, Remote: value(invite, "From"),
		Target: invite.From().Address.String(), Route: values(invite, "Record-Route"),
	}
	d.via(source(invite))
	d.retarget(invite)
	return d
}

// source returns the hop from which a request came.
func source(req *sipgo.Request) hop {
	return hop{Transport(strings.ToLower(req.Transport())), addrPort(req.Source())}
}

// answeredBy returns a copy of d updated from res, a response to its INVITE.
func (d Dialog) answeredBy(res *sipgo.Response) Dialog {
	if !d.established() {
		d.Remote, d.Route = value(res, "To"), values(res, "Record-Route")
		slices.Reverse(d.Route)
	}
	d.retarget(res)
	return d
}

func (d Dialog) established() bool { return param(d.Remote, "tag") != "" }

// retarget sets d.Target to the Contact address in the peer's message m, if it has one.
func (d *Dialog) retarget(m sipgo.Message) {
	for _, h := range m.GetHeaders("Contact") {
		if contact, ok := h.(*sipgo.ContactHeader); ok && contact.Address.Host != "" && !contact.Address.Wildcard {
			d.Target = contact.Address.String()
			return
		}
	}
}

// next advances the CSeq and returns the state for a new request.
func (d *Dialog) next() Dialog {
	d.Seq++
	return *d
}

// via sets the server to which the requests of d are sent.
func (d *Dialog) via(h hop) { d.Transport, d.Peer = h.transport, h.addr }

// nextHop returns the address to which a request in d is sent. That is the server that handled
// the INVITE, unless the first route or the target names another address of the trunk. An open
// connection is always preferred, because it may be the only way through a NAT.
func (t *Trunk) nextHop(d Dialog) hop {
	peer := hop{d.Transport, d.Peer}
	if !d.established() || t.endpoint.connection(peer) != nil {
		return peer
	}
	if len(d.Route) > 0 {
		hops := t.trustedHops(d.Route[0], d.Transport)
		if len(hops) > 0 && !slices.Contains(hops, peer) {
			return hops[0]
		}
	} else if uri, err := addressURI("<" + d.Target + ">"); err == nil {
		if to, ok := t.trustedHop(uri, d.Transport); ok {
			return to
		}
	}
	return peer
}

// trustedHops is like trustedHop for the value of an address header, which may have a host name.
func (t *Trunk) trustedHops(address string, transport Transport) []hop {
	uri, err := addressURI(address)
	if err != nil {
		return nil
	}
	if to, ok := t.trustedHop(uri, transport); ok {
		return []hop{to}
	}
	if !hasTransport(uri, transport) {
		return nil
	}
	hops := slices.Clone(t.resolveRoute(uri.Host, uri.Port, transport))
	return slices.DeleteFunc(hops, func(h hop) bool { return !t.Trusts(h.addr.Addr()) })
}

func hasTransport(uri sipgo.Uri, transport Transport) bool {
	return strings.EqualFold(uri.UriParams.GetOr("transport", string(UDP)), string(transport))
}

// addressURI returns the URI in the value of an address header.
func addressURI(address string) (uri sipgo.Uri, err error) {
	_, err = sipgo.ParseAddressValue(address, &uri, new(sipgo.HeaderParams))
	return uri, err
}

// trustedHop converts uri to a server address. It returns false unless uri names one of the
// trunk's IP addresses and the given transport.
func (t *Trunk) trustedHop(uri sipgo.Uri, transport Transport) (hop, bool) {
	addr, err := netip.ParseAddr(strings.Trim(uri.Host, "[]"))
	if err != nil || !hasTransport(uri, transport) || !t.Trusts(addr) || uri.Port < 0 || uri.Port > 0xffff {
		return hop{}, false
	}
	return hop{transport, netip.AddrPortFrom(addr, cmp.Or(uint16(uri.Port), transport.defaultPort()))}, true
}

var looseRouter = regexp.MustCompile(`(?i);\s*lr\b`)

// routing returns the Request-URI and the Route headers of a request in d. If the first route is
// a strict router, its address becomes the Request-URI (RFC 3261 section 12.2.1.1).
func (d Dialog) routing() (target string, routes []string) {
	if len(d.Route) > 0 && !looseRouter.MatchString(d.Route[0]) {
		if uri, err := addressURI(d.Route[0]); err == nil {
			return uri.String(), slices.Concat(d.Route[1:], []string{"<" + d.Target + ">"})
		}
	}
	return d.Target, d.Route
}

// message returns a request in d without a body. via is the value of its Via header.
func (d Dialog) message(method sipgo.RequestMethod, via string) (*sipgo.Request, error) {
	var target sipgo.Uri
	address, routes := d.routing()
	if err := sipgo.ParseUri(address, &target); err != nil {
		return nil, fmt.Errorf("invalid SIP address %.80q: %w", address, err)
	}
	req := sipgo.NewRequest(method, target)
	add := func(name, value string) { req.AppendHeader(sipgo.NewHeader(name, value)) }
	add("Via", via)
	for _, route := range routes {
		add("Route", route)
	}
	add("Max-Forwards", "70")
	add("From", d.Local)
	add("To", d.Remote)
	add("Call-ID", d.CallID)
	req.AppendHeader(&sipgo.CSeqHeader{SeqNo: d.Seq, MethodName: method})
	add("User-Agent", "faxmesh")
	return req, nil
}

// unsavedRequests exceeds the number of requests that a call sends after its Dialog was saved.
const unsavedRequests = 10000

// End sends BYE in a Dialog that an earlier process left in the Journal, so that the carrier
// releases the channel. It returns nil if the server responded, even if it no longer knew
// the call; the caller should then forget the Dialog.
func (t *Trunk) End(ctx context.Context, d Dialog) error {
	if !oneOf(d.Transport, UDP, TCP, TLS) || !d.Peer.IsValid() {
		return fmt.Errorf("cannot end the interrupted call %q: its saved state has no server address", d.CallID)
	}
	t.trust(d.Peer.Addr())
	d.Seq += unsavedRequests
	_, err := t.do(ctx, request{method: sipgo.BYE, next: d.next})
	return err
}
