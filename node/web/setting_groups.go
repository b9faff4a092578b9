package web

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// keyGroup names some of a topic's less common keys. Keys in no group, such as the names of files on
// a machine, appear under "More settings".
type keyGroup struct {
	title string
	keys  []keyLabel
}

type keyLabel struct{ key, label string }

// isHidden reports whether forms omit a setting. A stored line is always a trunk, and superseded
// settings appear only while they are set, so that they can be reset.
func isHidden(key string, s fax.NodeSetting) bool {
	return key == "TYPE" || settings.Superseded(key) && s.Source == fax.SourceDefault && len(s.Overrides) == 0
}

var trunkGroups = []keyGroup{
	{msg("Numbers and caller ID"), []keyLabel{
		{"NUMBERS", msg("Further numbers")},
		{"CALLERID", msg("Number shown to others")},
		{"STATIONID", msg("Station ID")},
		{"CALLERIDHEADER", msg("Header for the caller ID")},
		{"FROMUSER", msg("User in the From header")},
		{"CALLEDHEADER", msg("Header with the called number")},
	}},
	{msg("Dialling and hours"), []keyLabel{
		{"USE", msg("Sending or receiving")},
		{"SENDHOURS", msg("Hours for sending")},
		{"ANSWERHOURS", msg("Hours for receiving")},
		{"DIALFORMAT", msg("Form of dialled numbers")},
		{"USERPHONE", msg("Mark addresses as telephone numbers")},
		{"RINGTIME", msg("Wait for an answer")},
		{"DIALTIME", msg("Wait for the fax tone")},
	}},
	{msg("Daily test"), []keyLabel{
		{"DAILYPROOF", msg("Send a test fax every day")},
		{"PROOFNUMBER", msg("Number for the daily test")},
	}},
	{msg("Registration"), []keyLabel{
		{"REGISTER", msg("Register with the server")},
		{"AUTHUSER", msg("Authentication name")},
		{"EXPIRY", msg("Lifetime of a registration")},
		{"TRUNK", msg("Name of the shared trunk")},
	}},
	{msg("Network and firewall"), []keyLabel{
		{"PROXY", msg("Outbound proxy")},
		{"ADVERTISE", msg("Public IP address")},
		{"ALLOW", msg("Further addresses of the carrier")},
		{"PING", msg("Check the server regularly")},
		{"SESSIONTIME", msg("Time until a dead call ends")},
		{"DSCP", msg("Priority mark of packets")},
		{"SIPADDRESS", msg("Local IP address")},
		{"SIPPORT", msg("Local port")},
		{"MEDIAPORTS", msg("Ports for calls")},
	}},
	{msg("Encryption"), []keyLabel{
		{"TRANSPORT", msg("Transport protocol")},
		{"SRTP", msg("Encrypted audio")},
		{"AUTHORITYPEM", msg("Trusted certificates")},
	}},
	{msg("Fax transmission"), []keyLabel{
		{"MAXRATE", msg("Highest speed")},
		{"NOECM", msg("Turn error correction off")},
		{"NOJBIG", msg("Turn JBIG compression off")},
		{"CODEC", msg("Preferred audio codec")},
		{"T38", msg("Fax over IP (T.38)")},
		{"T38VERSION", msg("Version of T.38")},
		{"T38REDUNDANCY", msg("Protection against packet loss")},
		{"T38FEC", msg("Forward error correction")},
		{"T38DATAGRAM", msg("Largest packet")},
	}},
}

var certificatesGroup = keyGroup{msg("Certificates"), []keyLabel{{"AUTHORITYPEM", msg("Trusted certificates")}}}

var mailGroups = []keyGroup{
	certificatesGroup,
	{msg("Login with OAuth2"), []keyLabel{
		{"OAUTHURL", msg("Token URL")},
		{"OAUTHCLIENT", msg("Client ID")},
		{"OAUTHSECRET", msg("Client secret")},
		{"OAUTHSECRETEXPIRES", msg("Expiry date")},
		{"OAUTHSCOPE", msg("Requested scopes")},
		{"OAUTHREFRESH", msg("Refresh token")},
	}},
	{msg("Mail to fax"), []keyLabel{
		{"DOMAIN", msg("Domain for fax numbers")},
		{"TRUSTED", msg("Machines that need no login")},
		{"MAXSIZE", msg("Largest mail")},
		{"PERHOUR", msg("Faxes per account and hour")},
		{"ADDRESS", msg("Local IP address")},
		{"PORT", msg("Local port")},
	}},
	{msg("Mail to fax from a mailbox"), []keyLabel{
		{"MAILBOX", msg("Address of the mailbox")},
		{"IMAPSERVER", msg("IMAP server")},
		{"IMAPSECURITY", msg("Encryption for the mailbox")},
		{"IMAPUSER", msg("User name of the mailbox")},
		{"IMAPPASSWORD", msg("Password of the mailbox")},
		{"IMAPPASSWORDEXPIRES", msg("Expiry date")},
		{"IMAPVERIFY", msg("Verification of senders")},
		{"IMAPSECONDS", msg("Time between checks")},
	}},
}
