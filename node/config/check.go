package config

import (
	"context"
	"net"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/imaging/fence"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/internal/hostcheck"
)

// lookupTimeout limits the lookup of the web server's names.
const lookupTimeout = 3 * time.Second

// Check compares the settings with the machine. unusable lists the
// files and programs that the node cannot use. idle lists the settings without effect, including
// unusable folders: those may be mounted later.
func (m Machine) Check(ctx context.Context, values *settings.Values) (unusable, idle []hostcheck.Finding) {
	server := values.Server()
	if server.Backup.Folder != "" {
		idle = hostcheck.Folder("[BACKUP] FOLDER", m.backupFolder(server.Backup.Folder))
		if name := server.Backup.Passphrase; name != "" {
			unusable = append(unusable, hostcheck.File("[BACKUP] PASSPHRASEFILE", m.path(name))...)
		}
	}
	for _, section := range values.Numbered("FOLDER") {
		for _, key := range []string{"IN", "OUT"} {
			if path := values.Text(section, key); path != "" {
				idle = append(idle, hostcheck.Folder("["+section+"] "+key, path)...)
			}
		}
	}
	for _, key := range []string{"GHOSTSCRIPT", "LIBREOFFICE", "CHROMIUM", "RSVGCONVERT", "HEIFCONVERT"} {
		unusable = append(unusable, hostcheck.Program("[DOCUMENTS] "+key, values.Text("DOCUMENTS", key))...)
	}
	if len(server.Printing) > 0 {
		unusable = append(unusable, hostcheck.Program("[PRINTING] COMMAND", server.Printing[0])...)
	}
	w := server.Web
	w.Certificate, w.Key = m.path(w.Certificate), m.path(w.Key)
	if printer := values.IPP(); printer.Listen != "" && printer.TLS {
		w.Certificate = "" // it may be meant for the fax printer only
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	idle = append(idle, hostcheck.Web(ctx, w, len(values.TrustedProxies()) > 0, net.DefaultResolver.LookupNetIP)...)
	tesseract := source.Off
	if values.Flag("READING", "ON") {
		tesseract = values.Text("READING", "TESSERACT")
	}
	idle = append(idle, hostcheck.Isolation(fence.Here(), documentConfig(server.Documents).Programs.Installed(tesseract))...)
	return unusable, append(idle, hostcheck.Fonts(server.Documents.LibreOffice)...)
}
