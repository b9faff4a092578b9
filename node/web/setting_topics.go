package web

import "github.com/faxmesh/faxmesh/clientlib/fax"

// topic is a page with the form for one section of the node settings. The fields, their types, limits
// and defaults come from the desk. A topic only puts the common ones first, in plain words.
type topic struct {
	Path, Title, About string
	section            string
	common             []commonKey
	groups             []keyGroup
	Test               string  // see fax.SettingsTest; empty if there is no test
	TestInputs         []input // named subject and password
}

// commonKey presents a key that most installations set.
type commonKey struct{ key, label, hint string }

func (t topic) link() link { return link{t.Title, t.Path} }

const (
	// newTrunk is the section under which the desk describes the keys of a trunk that is not stored yet.
	newTrunk = "LINE#"
	// passphraseKey is entered twice: no test reveals a typing error, and a restore would fail.
	passphraseKey = "BACKUP.PASSPHRASE"
)

var topics = []topic{locationTopic, trunkTopic, headerTopic, readingTopic, mailTopic, directoryTopic, signOnTopic, backupTopic, storageTopic, webTopic}

var locationTopic = topic{
	Path: setupPath + "/location", Title: msg("Location"), section: "TELEPHONE",
	About: msg("The country and area code, so that numbers are dialled correctly."),
	common: []commonKey{
		{"COUNTRY", msg("Country"), ""},
		{"AREA", msg("Area code"), msg("Such as 30 for Berlin. Numbers without an area code are local.")},
	},
	Test: fax.TestLocation, TestInputs: []input{{Name: "subject", Label: msg("A number to try, without calling it"), Type: "tel"}},
}

var trunkTopic = topic{
	Path: setupPath + "/line", Title: msg("SIP trunks"), section: newTrunk, groups: trunkGroups,
	About: msg("Enter the details from your carrier or PBX. A modem is set up in the settings file of its server."),
	common: []commonKey{
		{"SERVER", msg("SIP server"), msg("Such as sip.example.com or 192.0.2.10:5060.")},
		{"USER", msg("User name"), msg("Leave empty if the server needs no login.")},
		{"PASSWORD", msg("Password"), ""},
		{"NUMBER", msg("Fax number"), ""},
		{"DIALPREFIX", msg("Prefix for an outside line"), msg("Do your telephones need one, such as 9 or 0? If not, leave it empty.")},
		{"CHANNELS", msg("Simultaneous calls"), msg("As many as the carrier allows, for all servers together.")},
	},
	Test: fax.TestTrunk,
}

var headerTopic = topic{
	Path: setupPath + "/header", Title: msg("Header line"), section: "HEADER",
	About: msg("The date, sender and page number at the top of each sent page. Many countries require them by law."),
	common: []commonKey{
		{"ON", msg("Print a header line"), ""},
		{"NAME", msg("Name of your organisation"), msg("Leave empty for the name of the site.")},
		{"LANGUAGE", msg("Language"), msg("Two letters, such as de. Leave empty for English.")},
		{"TIMEZONE", msg("Time zone"), msg("Such as Europe/Berlin. Leave empty for the server's time zone.")},
	},
}

var readingTopic = topic{
	Path: setupPath + "/reading", Title: msg("Text recognition"), section: "READING",
	About: msg("Recognized text and bar codes can be searched, and used in routing rules."),
	common: []commonKey{
		{"ON", msg("Read text and bar codes"), ""},
		{"LANGUAGES", msg("Languages of the faxes"), msg("Such as deu,eng. Each needs its Tesseract package on the servers.")},
	},
}

var mailTopic = topic{
	Path: setupPath + "/mail", Title: msg("Mail server"), section: "MAIL", groups: mailGroups,
	About: msg("Received faxes, receipts and alarms by mail."),
	common: []commonKey{
		{"SERVER", msg("SMTP server"), msg("Such as mail.example.com, or mail.example.com:587.")},
		{"SECURITY", msg("Encryption"), msg("Use starttls for the ports 25 and 587, and tls for port 465.")},
		{"FROM", msg("Sender address"), ""},
		{"USER", msg("User name"), msg("Leave empty if the server needs no login.")},
		{"PASSWORD", msg("Password"), ""},
		{"PASSWORDEXPIRES", msg("Expiry date"), msg("Such as 2030-12-31.")},
	},
	Test: fax.TestMail, TestInputs: []input{{Name: "subject", Label: msg("Send the test mail to"), Type: "email"}},
}

var directoryTopic = topic{
	Path: setupPath + "/directory", Title: msg("Directory"), section: "DIRECTORY", groups: []keyGroup{certificatesGroup},
	About: msg("People sign in with their password from Active Directory or another LDAP directory."),
	common: []commonKey{
		{"SIGNON", msg("People who may sign in"), msg("An LDAP URL, such as ldaps://dc1.example/dc=example.")},
		{"ACCOUNT", msg("Account for reading the directory"), msg("Leave empty if the server needs no login.")},
		{"PASSWORD", msg("Password"), ""},
		{"ADDRESS", msg("Entries for a shared address book"), msg("An LDAP URL. Leave empty for no address book.")},
	},
	Test: fax.TestDirectory, TestInputs: []input{{Name: "subject", Label: msg("A login name to try"), Type: "text"}, {Name: "password", Label: msg("Its password"), Type: "password"}},
}

var signOnTopic = topic{
	Path: setupPath + "/single-sign-on", Title: msg("Single sign-on"), section: "OIDC",
	About: msg("People sign in through an OpenID Connect provider. Register your public URL there, followed by /sign-on/callback."),
	common: []commonKey{
		{"ISSUER", msg("Issuer URL"), ""},
		{"CLIENTID", msg("Client ID"), ""},
		{"SECRET", msg("Client secret"), ""},
		{"SECRETEXPIRES", msg("Expiry date"), msg("Such as 2030-12-31.")},
		{"REQUIRE", msg("Who gets an account"), msg("A claim and its value, such as groups=fax-users. The word everybody admits all whom the provider admits.")},
		{"LABEL", msg("Text of the sign-in button"), ""},
	},
	Test: fax.TestOIDC,
}

var backupTopic = topic{
	Path: setupPath + "/backup", Title: msg("Backup"), section: "BACKUP",
	About: msg("Backups start once there is a passphrase. The test writes and verifies one, and names its folder. Copy that folder to another machine regularly."),
	common: []commonKey{
		{"PASSPHRASE", msg("Passphrase"), msg("Keep a copy elsewhere. It cannot be shown again, and no backup can be restored without it.")},
		{"STARTHOUR", msg("Hour of the day"), msg("From 0 to 23, in the server's time zone.")},
		{"KEEP", msg("Number of backups to keep"), ""},
	},
	Test: fax.TestBackup,
}

var storageTopic = topic{
	Path: setupPath + "/storage", Title: msg("Object storage"), section: "OBJECTSTORE",
	About: msg("Old documents move from the servers' disks to an S3 bucket, encrypted. Sending and receiving work without it."),
	common: []commonKey{
		{"URL", msg("Address of the store"), msg("Such as https://s3.example.com.")},
		{"BUCKET", msg("Bucket"), msg("An existing bucket without expiry rules.")},
		{"ACCESSKEY", msg("Access key"), ""},
		{"SECRET", msg("Secret key"), ""},
		{"SECRETEXPIRES", msg("Expiry date"), msg("Such as 2030-12-31.")},
		{"DAYS", msg("Days before a document moves"), ""},
		{"RECALL", msg("Bring all documents back to the servers"), ""},
	},
	Test: fax.TestStorage,
}

var webTopic = topic{
	Path: setupPath + "/web", Title: msg("Web address"), section: "WEB",
	About: msg("Links in mails, certificates and single sign-on use this address."),
	common: []commonKey{
		{"URL", msg("Public URL"), msg("Such as https://fax.example.com.")},
		{"CERTIFICATEPEM", msg("Certificate and private key"), msg("Paste the text of both PEM files. Without a certificate, browsers show a warning.")},
		{"TRUSTEDPROXIES", msg("Reverse proxies"), msg("Their addresses or networks, separated by commas.")},
	},
}
