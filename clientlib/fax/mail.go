package fax

import (
	"net/netip"
	"slices"
	"strings"
)

// Limits on the mail settings of an account.
const (
	MaxMailAddress = 254 // bytes (RFC 5321, 4.5.3.1)
	MaxMailSenders = 16
)

// EventMailRefused reports that a mail made no fax. It is only mailed to the account, and is not
// part of the account's event stream.
const EventMailRefused EventKind = "mail-refused"

// EventUnassigned reports that a received fax has no recipient. It too is only mailed.
const EventUnassigned EventKind = "unassigned"

// Topics that an account can have mailed.
const (
	MailReceived = "received" // the faxes of the account and its departments, and a link to unassigned ones that it sees
	MailSent     = "sent"
	MailFailed   = "failed" // faxes that failed, or that wait for the sender's decision
	MailAlarms   = "alarms" // for administrators only

	MailAllReceived = "all-received" // MailReceived, and every other fax for an account with the right see-received
)

// MailTopics returns the values allowed in MailAccount.Notify.
func MailTopics() []string {
	return []string{MailReceived, MailSent, MailFailed, MailAlarms, MailAllReceived}
}

// MailAccount holds the mail settings of an account.
type MailAccount struct {
	Account string `msgpack:"a" json:"account"` // name of the account that has these settings
	// Address receives all mail for the account, including the replies to faxes sent by mail.
	Address string `msgpack:"m" json:"address"`
	// Senders are the addresses whose verified mail is faxed with the account's rights. If the
	// list is empty, Address is the only one. An address can send for only one account.
	// *@example.com stands for the addresses in that domain that send for no other account.
	Senders []string `msgpack:"s,omitempty" json:"senders,omitempty"`
	// Notify lists what is mailed: received, sent, failed, alarms, all-received.
	Notify []string `msgpack:"n,omitempty" json:"notify,omitempty"`
	// Link replaces the attached fax with a link to the web client.
	Link bool `msgpack:"l,omitempty" json:"link,omitempty"`
	// NoCover faxes a mail's attachments without its subject and text, as suits copiers.
	NoCover bool `msgpack:"c,omitempty" json:"no_cover,omitempty"`
	// Undecided means that the address came from a directory or an import, and that nobody has
	// chosen Notify yet. It distinguishes that from the choice to mail nothing.
	Undecided bool `msgpack:"u,omitempty" json:"undecided,omitempty"`
}

// Check validates the account's name, the addresses and the topics.
func (m *MailAccount) Check() error {
	if err := CheckName("account", m.Account); err != nil {
		return err
	}
	if len(m.Senders) > MaxMailSenders {
		return Errorf(Invalid, "an account can have at most %d sender addresses, not %d", MaxMailSenders, len(m.Senders))
	}
	for _, address := range append([]string{m.Address}, m.Senders...) {
		if err := CheckMailAddress(address); err != nil {
			return err
		}
	}
	for i, topic := range m.Notify {
		if !slices.Contains(MailTopics(), topic) || slices.Index(m.Notify, topic) != i {
			return Errorf(Invalid, "%.40q cannot be mailed, or is listed twice; choose from %s", topic, strings.Join(MailTopics(), ", "))
		}
	}
	return nil
}

// SenderAddresses returns the addresses that may send faxes for the account, in lower case.
func (m *MailAccount) SenderAddresses() (addresses []string) {
	for _, address := range m.Senders {
		addresses = append(addresses, strings.ToLower(address))
	}
	if addresses == nil {
		return []string{strings.ToLower(m.Address)}
	}
	return addresses
}

// HasSender reports whether address or its domain is among the account's senders.
func (m *MailAccount) HasSender(address string) bool {
	senders := m.SenderAddresses()
	return slices.Contains(senders, strings.ToLower(address)) || slices.Contains(senders, DomainSender(address))
}

// DomainSender returns the entry of MailAccount.Senders that stands for the domain of address.
func DomainSender(address string) string {
	_, domain, _ := strings.Cut(address, "@")
	return "*@" + strings.ToLower(domain)
}

// CheckMailAddress validates a bare ASCII mail address, without a display name or quoting. The
// ledger applies it, so it must accept the same addresses in every release. That is why it does
// not use net/mail, whose grammar changes between versions of Go.
func CheckMailAddress(address string) error {
	local, domain, _ := strings.Cut(address, "@")
	if !isDotAtom(local) || !isDotAtom(domain) && !isAddressLiteral(domain) || len(address) > MaxMailAddress || !isGraphicASCII(address) {
		return Errorf(Invalid, "%.80q is not a mail address; use the form name@example.com", address)
	}
	return nil
}

// isDotAtom reports whether s, which is graphic ASCII, is a dot-atom (RFC 5322, section 3.2.3).
func isDotAtom(s string) bool {
	return !strings.ContainsAny(s, `()<>[]:;@\,"`) && !slices.Contains(strings.Split(s, "."), "")
}

// isAddressLiteral reports whether s is an IP address in brackets.
func isAddressLiteral(s string) bool {
	inner, opened := strings.CutPrefix(s, "[")
	inner, closed := strings.CutSuffix(inner, "]")
	ip, err := netip.ParseAddr(inner)
	return opened && closed && err == nil && ip.Zone() == ""
}

func isGraphicASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' })
}

const mailKeyPrefix = "mail: "

// MailKey returns the idempotency key of a fax that was submitted by mail. digest must identify the
// mail and the recipient, and contain no spaces. The key includes messageID, unless that is
// malformed or too long, so that the fax's outcome can be mailed as a reply.
func MailKey(digest, messageID string) string {
	key := mailKeyPrefix + digest + " "
	if len(key)+len(messageID) > MaxKey || !isGraphicASCII(messageID) {
		return key
	}
	return key + messageID
}

// ParseMailKey reports whether MailKey created key, and returns the Message-ID in it.
func ParseMailKey(key string) (messageID string, ok bool) {
	rest, ok := strings.CutPrefix(key, mailKeyPrefix)
	if _, messageID, _ = strings.Cut(rest, " "); !ok || !isGraphicASCII(messageID) {
		return "", false
	}
	return messageID, true
}
