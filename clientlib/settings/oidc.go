package settings

import "strings"

// oidcKeys are the keys of [OIDC].
var oidcKeys = []Key{
	{
		Section: "OIDC",
		Name:    "ISSUER",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Issuer URL of an OpenID Connect provider for single sign-on (docs/setup/single-sign-on.md); empty: none.",
	},
	{
		Section: "OIDC",
		Name:    "CLIENTID",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Client ID under which the cluster is registered at the provider.",
	},
	{
		Section: "OIDC",
		Name:    "SECRET",
		Kind:    Text,
		High:    1000,
		Secret:  true,
		FileKey: "SECRETFILE",
		SentTo:  []string{"ISSUER", "AUTHORITYPEM"},
		Scope:   OfCluster,
		Live:    true,
		Help:    "Client secret; empty: a public client.",
	},
	expiryKey("OIDC", "SECRET"),
	{
		Section: "OIDC",
		Name:    "SECRETFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help: "File with the client secret, in place of SECRET. " +
			"Bare file names in this section are relative to this settings file.",
	},
	{
		Section: "OIDC",
		Name:    "AUTHORITYPEM",
		Kind:    PEM,
		FileKey: "AUTHORITY",
		Scope:   OfCluster,
		Live:    true,
		Help:    "CA certificates that signed the server's certificate; empty: the system's trusted CAs.",
	},
	{
		Section: "OIDC",
		Name:    "AUTHORITY",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help: "PEM file with the CA certificate that signed the provider's certificate; " +
			"empty: the system's trusted CAs.",
	},
	{
		Section: "OIDC",
		Name:    "LABEL",
		Kind:    Text,
		High:    64,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Text of the button on the sign-in page; empty: a generic text in the user's language.",
	},
	{
		Section: "OIDC",
		Name:    "SCOPES",
		Kind:    Text,
		Default: "profile email",
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Space-separated scopes to request in addition to openid.",
	},
	{
		Section: "OIDC",
		Name:    "NAMECLAIM",
		Kind:    Text,
		Default: "preferred_username",
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Claim with the login name.",
	},
	{
		Section: "OIDC",
		Name:    "GROUPSCLAIM",
		Kind:    Text,
		Default: "groups",
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help: "Claim with the person's groups, which are mapped to groups and departments. " +
			"A dot selects a nested claim, as in realm_access.roles.",
	},
	{
		Section: "OIDC",
		Name:    "MAILCLAIM",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help: "Claim whose mail address is trusted without verification; " +
			"empty: email, if email_verified or xms_edov is true.",
	},
	{
		Section: "OIDC",
		Name:    "REQUIRE",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "CLAIM=VALUE that a person needs to sign on, such as groups=fax-users; " +
			"or everybody, to give an account to all whom the provider admits.",
	},
	{
		Section: "OIDC",
		Name:    "ACCOUNTS",
		Kind:    Word,
		Default: "own",
		Words:   []string{"own", "directory"},
		Scope:   OfCluster,
		Live:    true,
		Help: "own: the provider's people get accounts of their own; " +
			"directory: NAMECLAIM is the login name of an account from the LDAP directory.",
	},
}

// OIDC holds the settings of single sign-on. Issuer is empty if it is off.
type OIDC struct {
	Issuer, ClientID, Label      string
	SecretFile, Authority        string // file names
	Scopes                       []string
	NameClaim, GroupsClaim       string
	MailClaim                    string
	RequiredClaim, RequiredValue string
	Everybody                    bool // REQUIRE is RequireEverybody
	DirectoryAccounts            bool
}

// RequireEverybody is the value of [OIDC] REQUIRE that gives an account to everybody whom the provider admits.
const RequireEverybody = "everybody"

// LacksRequire reports whether single sign-on would create accounts, but nobody has chosen for whom.
func (o OIDC) LacksRequire() bool {
	return o.Issuer != "" && o.RequiredClaim == "" && !o.Everybody && !o.DirectoryAccounts
}

// OIDC returns the settings of [OIDC].
func (v *Values) OIDC() OIDC {
	text := func(name string) string { return v.Text("OIDC", name) }
	o := OIDC{
		Issuer:            text("ISSUER"),
		ClientID:          text("CLIENTID"),
		Label:             text("LABEL"),
		SecretFile:        text("SECRETFILE"),
		Authority:         text("AUTHORITY"),
		Scopes:            strings.Fields(text("SCOPES")),
		NameClaim:         text("NAMECLAIM"),
		GroupsClaim:       text("GROUPSCLAIM"),
		MailClaim:         text("MAILCLAIM"),
		Everybody:         strings.EqualFold(text("REQUIRE"), RequireEverybody),
		DirectoryAccounts: strings.EqualFold(text("ACCOUNTS"), "directory"),
	}
	if claim, value, found := strings.Cut(text("REQUIRE"), "="); found {
		o.RequiredClaim, o.RequiredValue = strings.TrimSpace(claim), strings.TrimSpace(value)
	}
	return o
}

func (v *Values) checkOIDC() (faults []error) {
	o := v.OIDC()
	if o.Issuer != "" && !isWebURL(o.Issuer, false) {
		faults = append(faults, v.fault("OIDC", "ISSUER", "must be an https:// URL"))
	}
	if o.Issuer != "" && o.ClientID == "" {
		faults = append(faults, v.fault("OIDC", "ISSUER", "needs CLIENTID"))
	}
	if v.Text("OIDC", "REQUIRE") != "" && !o.Everybody && (o.RequiredClaim == "" || o.RequiredValue == "") {
		faults = append(faults, v.fault("OIDC", "REQUIRE", "must be CLAIM=VALUE, such as groups=fax-users, or everybody"))
	}
	return faults
}
