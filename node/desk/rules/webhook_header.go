package rules

import (
	"context"
	"encoding/base64"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// SetDestinationHeader replaces the authorization header of a webhook. header has the form
// "Name: value"; "" removes it. Pending deliveries are kept.
func (r Rules) SetDestinationHeader(ctx context.Context, name, header string) error {
	var t fax.Destination
	var sealed []byte
	return r.AdministerIf(ctx, func(fax.Account) (err error) {
		if t, err = r.destination(naming.Composed(name)); err == nil {
			sealed, err = r.sealHeader(&t, header)
		}
		return err
	}, func(by string, at fax.Millis) ledger.Command {
		return ledger.SetDestinationHeader{Name: t.Name, Address: t.Address, HeaderName: t.HeaderName, SealedHeader: sealed, By: by, Node: r.Node, At: at}
	})
}

// sealHeader sets t.HeaderName and returns the header's encrypted value, or nil if header is "".
func (r Rules) sealHeader(t *fax.Destination, header string) (sealed []byte, err error) {
	t.HeaderName = ""
	if header == "" {
		return nil, nil
	}
	var value string
	if t.HeaderName, value, err = parseHeader(header); err != nil {
		return nil, err
	}
	if r.cfg.Settings == nil {
		return nil, fax.Errorf(fax.Unsupported, "this node has no store for settings")
	}
	return r.cfg.Settings.Seal(value, ledger.SealedFor(*t)), nil
}

var (
	// headerLine requires a space after the colon, so that user:password is not taken for a header.
	headerLine = regexp.MustCompile(`^([A-Za-z][\w-]{0,63}):[ \t]+([^\pC]+)$`)
	// reservedHeader matches the headers that a delivery or HTTP itself sets.
	reservedHeader = regexp.MustCompile(`(?i)^((content|webhook|proxy)-.*|host|user-agent|connection|keep-alive|te|trailer|transfer-encoding|upgrade|expect)$`)
	// plainBasic matches basic credentials that are not yet in Base64, which has no colon (RFC 7617).
	plainBasic = regexp.MustCompile(`(?i)^basic +(.*:.*)`)
)

// parseHeader splits "Name: value". Its errors do not quote the text, which is a secret.
func parseHeader(text string) (name, value string, err error) {
	m := headerLine.FindStringSubmatch(strings.TrimSpace(text))
	switch {
	case m == nil || len(text) > fax.MaxHeader:
		return "", "", fax.Errorf(fax.Invalid, "the header must be one line of at most %d bytes, in the form Authorization: Bearer TOKEN", fax.MaxHeader)
	case reservedHeader.MatchString(m[1]):
		return "", "", fax.Errorf(fax.Invalid, "the header %s is reserved; use Authorization or X-API-Key, for example", m[1])
	}
	if basic := plainBasic.FindStringSubmatch(m[2]); basic != nil {
		return m[1], "Basic " + base64.StdEncoding.EncodeToString([]byte(basic[1])), nil
	}
	return m[1], m[2], nil
}
