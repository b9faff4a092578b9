package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A rule mails and forwards faxes by the right of the administrator who saved it. While that account is disabled,
// the rule's forwards are held, and its mail waits among the failed deliveries for another administrator.

const reasonRuleSuspended = "the account that saved the rule is disabled; an administrator must check the rule and save it again"

// UnconfirmedAddressesAlarm asks about the result of UnconfirmedAddresses. Acknowledging it confirms those that it names.
var UnconfirmedAddressesAlarm = fax.AlarmSource{Kind: fax.AlarmRule, Subject: "rules/addresses"}

// ruleSuspended reports whether the author of the named rule can no longer act. A cut-off site that did not know
// that has made the delivery already.
func (d *delta) ruleSuspended(name string) bool {
	if name == "" || !d.has(inMeta, keyUpgraded10) {
		return false
	}
	r := load[routingRecord](d, inRouting, fax.Fold(name))
	return r != nil && r.Author.Born != 0 && !r.Exempt && d.attendance().absent(r.Author) && d.saw("suspended rule", name)
}

// suspendMail stores the mail of a suspended rule, without queueing it.
func (d *delta) suspendMail(t fax.Target, e fax.Event) {
	one := fax.Delivery{ID: deliveryID(t, e), Event: e, Target: t, Node: e.Node}
	if !d.has(inDeliveryIndex, byDeliveryID+one.ID) {
		d.endDelivery(one, Outcome{Node: e.Node, At: e.At, Failed: true, Text: reasonRuleSuspended})
	}
}

// releaseRuleMail queues the suspended mail whose rule has an author again, and still has that receiver.
func (d *delta) releaseRuleMail(s stamp) error {
	for _, mail := range d.deliveriesWhere(inDelivered, failedLane, func(t fax.Target) bool { return t.Rule != "" }) {
		if mail.Text != reasonRuleSuspended || d.ruleSuspended(mail.Target.Rule) {
			continue
		}
		r := orZero(load[routingRecord](d, inRouting, fax.Fold(mail.Target.Rule)))
		if !fax.Names(r.Mail, mail.Target.Address) || r.LinkOnly && !mail.Target.Link {
			continue
		}
		if _, err := (RepeatDelivery{ID: mail.ID, By: s.by, Node: s.node, At: s.at}).apply(d); err != nil {
			return err
		}
	}
	return nil
}

// noteInheritedRules lets the rules from before Revision10 keep delivering. It notes their addresses that
// belong to no account, because earlier releases left a removed account's address in its rules.
func (d *delta) noteInheritedRules() {
	known := map[string]bool{}
	for _, a := range all[accountRecord](d, inAccounts) {
		for _, address := range d.addressesOf(&a) {
			known[fax.Fold(address)] = true
		}
	}
	for _, r := range all[routingRecord](d, inRouting) {
		if len(r.Mail)+len(r.Forward) > 0 {
			r.Unconfirmed = filter(r.Mail, func(address string) bool { return !known[fax.Fold(address)] })
			r.Exempt = d.attendance().absent(r.Author)
			d.store(inRouting, fax.Fold(r.Name), r)
		}
	}
}

// noteFormerAddress marks an address that an account has given up in the rules and destinations that mail to it.
// A later removal of the account would not find them.
func (d *delta) noteFormerAddress(address string) {
	if address == "" || !d.usesRevision10() {
		return
	}
	for _, r := range all[routingRecord](d, inRouting) {
		if fax.Names(r.Mail, address) && len(d.accountsWith(address)) == 0 {
			r.Unconfirmed = append(r.Unconfirmed, address)
			d.store(inRouting, fax.Fold(r.Name), r)
		}
	}
	for _, t := range all[filingDestinationRecord](d, inFilingDestinations) {
		if t.Kind == fax.KindMail && strings.EqualFold(t.Address, address) && len(d.accountsWith(address)) == 0 {
			t.Unconfirmed = true
			d.store(inFilingDestinations, fax.Fold(t.Name), t)
		}
	}
}

// confirmAddresses confirms the addresses that an alarm's text names, and reports whether that leaves none.
func (d *delta) confirmAddresses(text string) (complete bool) {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == ',' || r == ';' })
	named := func(address string) bool { return fax.Names(words, address) }
	complete = true
	for _, r := range all[routingRecord](d, inRouting) {
		if len(r.Unconfirmed) > 0 {
			d.readmitAddresses(filter(r.Unconfirmed, named)...)
			r.Unconfirmed = filter(r.Unconfirmed, func(address string) bool { return !named(address) && fax.Names(r.Mail, address) })
			d.store(inRouting, fax.Fold(r.Name), r)
			complete = complete && len(r.Unconfirmed) == 0
		}
	}
	for _, t := range all[filingDestinationRecord](d, inFilingDestinations) {
		if t.Unconfirmed {
			t.Unconfirmed = !named(t.Address)
			d.store(inFilingDestinations, fax.Fold(t.Name), t)
			complete = complete && !t.Unconfirmed
		}
	}
	return complete
}

// UnconfirmedAddresses returns the sorted addresses in rules and destinations that may be a leaver's: those that belonged
// to no account at the upgrade to Revision10, that an account has given up, or that were a removed account's when a rule was saved.
func (l *Ledger) UnconfirmedAddresses() (addresses []string, err error) {
	rules, err := readAll[routingRecord](l, inRouting)
	for _, r := range rules {
		addresses = append(addresses, filter(r.Unconfirmed, func(address string) bool { return fax.Names(r.Mail, address) })...)
	}
	destinations, destinationsErr := readAll[filingDestinationRecord](l, inFilingDestinations)
	for _, t := range destinations {
		if t.Unconfirmed {
			addresses = append(addresses, t.Address)
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses), cmp.Or(err, destinationsErr)
}
