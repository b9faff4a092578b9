package settings

import (
	"net"
	"path/filepath"
	"slices"
	"time"
)

// printerKeys are the keys of [IPP].
var printerKeys = []Key{
	{Section: "IPP", Name: "PORT", Kind: Number, Default: "0", High: 65535, Help: "Port of the fax printer, usually 8631 (docs/setup/print-to-fax.md); 0: off."},
	{Section: "IPP", Name: "ADDRESS", Kind: Address, Help: "Listen address of the fax printer; empty: all addresses."},
	{Section: "IPP", Name: "ADVERTISE", Kind: HostPort, Help: "HOST:PORT in the printer addresses that the web client shows; empty: the web client's host and PORT."},
	{Section: "IPP", Name: "SECURITY", Kind: Word, Default: "tls", Words: []string{"tls", "none"}, Help: "Encryption of print jobs. tls uses [WEB] CERTIFICATE, or else a self-signed certificate."},
	{Section: "IPP", Name: "PAPER", Kind: Word, Default: "A4", Words: []string{"A4", "Letter"}, Help: "Default paper size in print dialogs."},
	{Section: "IPP", Name: "MAXSIZE", Kind: Number, Default: "64", Low: 1, High: 256, Help: "Maximum size of a print job, in MiB."},
	{Section: "IPP", Name: "PERHOUR", Kind: Number, Default: "200", Low: 1, High: 10_000, Help: "Print jobs that an account may create per hour at this server. Further jobs wait in the spooler."},
}

// inFolderKeys are the keys of [FOLDERn] for sending faxes.
var inFolderKeys = []Key{
	{Section: "FOLDER#", Name: "IN", Kind: Text, High: 1000, Help: "Absolute path of an existing folder whose documents are sent as faxes (docs/setup/send-folder.md); empty: none."},
	{Section: "FOLDER#", Name: "ACCOUNT", Kind: Text, High: 255, Help: "Account that sends the documents in IN. Servers that watch the same folder must use the same account."},
	{Section: "FOLDER#", Name: "SETTLE", Kind: Number, Default: "10", Low: 2, High: 3600, Help: "Seconds for which a file in IN must stay unchanged before it is sent."},
}

// IPP holds the [IPP] settings.
type IPP struct {
	Listen    string // host:port; empty turns the printer off
	Advertise string
	TLS       bool
	Letter    bool  // the default paper is US Letter instead of A4
	MaxSize   int64 // bytes
	PerHour   int
}

// IPP returns the [IPP] settings. v must come from a server schema.
func (v *Values) IPP() IPP {
	p := IPP{Advertise: v.Text("IPP", "ADVERTISE"), TLS: v.Text("IPP", "SECURITY") == "tls", Letter: v.Text("IPP", "PAPER") == "Letter",
		MaxSize: int64(v.Int("IPP", "MAXSIZE")) << 20, PerHour: v.Int("IPP", "PERHOUR")}
	if v.Int("IPP", "PORT") != 0 {
		p.Listen = net.JoinHostPort(v.Text("IPP", "ADDRESS"), v.Text("IPP", "PORT"))
	}
	return p
}

// InFolder is a folder whose documents are sent as faxes.
type InFolder struct {
	Section string // such as FOLDER1
	Dir     string
	Account string
	Settle  time.Duration
}

// InFolders returns the folders that are watched for documents to fax: the [FOLDERn] sections that
// set the key IN. v must come from a server schema.
func (v *Values) InFolders() (folders []InFolder) {
	for _, section := range v.Numbered("FOLDER") {
		if dir := v.Text(section, "IN"); dir != "" {
			folders = append(folders, InFolder{section, filepath.Clean(dir), v.Text(section, "ACCOUNT"), time.Duration(v.Int(section, "SETTLE")) * time.Second})
		}
	}
	return folders
}

func (v *Values) checkInFolders() (faults []error) {
	folders := v.InFolders()
	for i, f := range folders {
		switch {
		case !filepath.IsAbs(f.Dir):
			faults = append(faults, v.fault(f.Section, "IN", "must be an absolute path"))
		case f.Account == "":
			faults = append(faults, v.fault(f.Section, "IN", "needs ACCOUNT, the account that sends the faxes"))
		case slices.ContainsFunc(folders[:i], func(other InFolder) bool { return other.Dir == f.Dir }),
			slices.ContainsFunc(v.OutFolders(), func(out OutFolder) bool { return filepath.Clean(out.Dir) == f.Dir }):
			faults = append(faults, v.fault(f.Section, "IN", "is already used as IN or OUT; choose another folder"))
		}
	}
	return faults
}
