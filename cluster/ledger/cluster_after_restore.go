package ledger

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands that follow a restore or a recovery, which both undo committed changes.
type (
	// SkipEventNumbers makes all later events have higher numbers than the undone ones, so that a
	// cursor from before the restore passes over none of them.
	SkipEventNumbers struct {
		At fax.Millis `msgpack:"t"`
	}
	// RevokeTokens revokes all API tokens and personal printer addresses.
	RevokeTokens struct {
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

// KeptTokensAlarm is the source of the alarm about the tokens that a restore has not revoked.
var KeptTokensAlarm = fax.AlarmSource{Kind: fax.AlarmHistory, Subject: "tokens"}

// RevocableTokens names the unexpired API tokens, as ACCOUNT/NAME, and then the personal printer addresses.
func (l *Ledger) RevocableTokens(now fax.Millis) ([]string, error) {
	return query(l.view, func(d *delta) (names []string) {
		for _, r := range all[apiTokenRecord](d, inAPITokens) {
			if r.Token.Expires == 0 || r.Token.Expires > now {
				names = append(names, r.Token.Account+"/"+r.Token.Name)
			}
		}
		slices.Sort(names)
		for _, r := range all[accountRecord](d, inAccounts) {
			if d.has(inPrinters, printerOwnerKey(r.Account.Name)) {
				names = append(names, r.Account.Name+" (IPP)")
			}
		}
		return names
	})
}

// apply derives the new numbers from the time, because the same backup may have been restored
// before. They stay below 2^53, which JavaScript can represent, until the year 2255.
func (c SkipEventNumbers) apply(d *delta) (*fax.Job, error) {
	const perMilli, minStep = 1000, 1_000_000_000
	if c.At < 0 || uint64(c.At) >= fax.Tentative/perMilli/2 {
		return nil, fax.Errorf(fax.Invalid, "the time %d is out of range", c.At)
	}
	d.put(inMeta, keyEventBase, []byte(number64(max(uint64(c.At)*perMilli, d.number(inMeta, keyEventBase)+minStep))))
	return nil, nil
}

func (c RevokeTokens) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("node", c.Node); err != nil {
		return nil, err
	}
	revoked := 0
	for _, r := range all[accountRecord](d, inAccounts) {
		revoked += d.dropAPITokens(r.owner())
		d.dropPrinterSecret(r.Account.Name)
	}
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "revoke-tokens", Object: c.Node, Detail: fmt.Sprintf("%d API tokens, and all printer addresses", revoked)})
	return nil, nil
}
