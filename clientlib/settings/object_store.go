package settings

import (
	"net/url"
	"regexp"
	"strings"
)

// objectStoreKeys are the keys of [OBJECTSTORE].
var objectStoreKeys = []Key{
	{
		Section: "OBJECTSTORE",
		Name:    "URL",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help: "Address of an S3 store for old documents (docs/operate/object-storage.md); " +
			"empty: they stay on the servers.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "BUCKET",
		Kind:    Text,
		High:    63,
		Scope:   OfCluster,
		Live:    true,
		Help:    "An existing bucket without expiry rules.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "REGION",
		Kind:    Text,
		High:    64,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Region of the bucket; empty: ask the store.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "ACCESSKEY",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Access key ID.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "SECRET",
		Kind:    Text,
		High:    1000,
		Secret:  true,
		FileKey: "SECRETFILE",
		SentTo:  []string{"URL", "AUTHORITYPEM"},
		Scope:   OfCluster,
		Live:    true,
		Help:    "Secret access key.",
	},
	expiryKey("OBJECTSTORE", "SECRET"),
	{
		Section: "OBJECTSTORE",
		Name:    "SECRETFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "File with the secret access key, in place of SECRET.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "AUTHORITYPEM",
		Kind:    PEM,
		FileKey: "AUTHORITY",
		Scope:   OfCluster,
		Live:    true,
		Help:    "CA certificates that signed the server's certificate; empty: the system's trusted CAs.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "AUTHORITY",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "PEM file with those CA certificates, in place of AUTHORITYPEM.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "DAYS",
		Kind:    Number,
		Default: "7",
		High:    36500,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Days for which a document stays on the servers.",
	},
	{
		Section: "OBJECTSTORE",
		Name:    "RECALL",
		Kind:    Flag,
		Default: "0",
		Scope:   OfCluster,
		Live:    true,
		Help:    "Bring all documents back to the servers, and delete them from the store.",
	},
}

var bucketName = regexp.MustCompile(`^[A-Za-z0-9][\w.-]+[A-Za-z0-9]$`)

func (v *Values) checkObjectStore() []error {
	const section = "OBJECTSTORE"
	address := v.Text(section, "URL")
	switch u, _ := url.Parse(address); {
	case address == "":
	case !isWebURL(address, true) || !strings.EqualFold(strings.TrimSuffix(address, "/"), u.Scheme+"://"+u.Host):
		return []error{v.fault(section, "URL", "must be a URL without the bucket, such as https://s3.example.com")}
	case v.Text(section, "BUCKET") == "" || v.Text(section, "ACCESSKEY") == "" || !v.hasSecret(section, "SECRET"):
		return []error{v.fault(section, "URL", "needs BUCKET, ACCESSKEY and SECRET")}
	case !bucketName.MatchString(v.Text(section, "BUCKET")):
		return []error{v.fault(section, "BUCKET", "must be the name of a bucket, such as fax-archive")}
	}
	return nil
}
