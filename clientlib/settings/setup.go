package settings

var setupKeys = []Key{
	{
		Section: "SETUP",
		Name:    "FOUNDER",
		Kind:    Text,
		High:    64,
		Help: "Name of the server that creates the cluster " +
			"when faxmeshd run finds its data directory empty (docs/setup/containers.md). " +
			"This section is ignored once a server belongs to a cluster.",
	},
	{
		Section: "SETUP",
		Name:    "PEERS",
		Kind:    Text,
		High:    4000,
		Help: "Comma-separated cluster addresses, as HOST[:PORT], through which a new server joins. " +
			"FOUNDER creates a cluster only when all of them respond that they belong to none.",
	},
	{
		Section: "SETUP",
		Name:    "SECRETFILE",
		Kind:    Text,
		High:    1000,
		Help:    "File with a secret of at least 32 random characters that the first servers share, or with a join token.",
	},
	{
		Section: "SETUP",
		Name:    "PASSWORDFILE",
		Kind:    Text,
		High:    1000,
		Help:    "File whose first line is the password of the account admin, which FOUNDER creates.",
	},
}

// Setup holds the settings with which a node creates or joins a cluster at its first start.
type Setup struct {
	Founder                  string
	Peers                    []string
	SecretFile, PasswordFile string
}

// On reports whether the node may create or join a cluster by itself.
func (s Setup) On() bool { return s.Founder != "" || len(s.Peers) > 0 }

// Setup returns the settings of [SETUP].
func (v *Values) Setup() Setup {
	return Setup{Founder: v.Text("SETUP", "FOUNDER"), Peers: splitList(v.Text("SETUP", "PEERS")),
		SecretFile: v.Text("SETUP", "SECRETFILE"), PasswordFile: v.Text("SETUP", "PASSWORDFILE")}
}
