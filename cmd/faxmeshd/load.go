package main

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

// nodeConfig builds the configuration of the node in dir, and reads the files that its settings
// name. Every command that starts or checks a node calls it. It opens no port and no line; see
// openModems.
func nodeConfig(dir string, values *settings.Values, log *slog.Logger) (cfg node.Config, err error) {
	server := values.Server()
	cfg = node.Config{
		Cluster:      clusterOptions(dir, values, log),
		ClientListen: server.Client.Bind,
		DrainLimit:   server.DrainLimit,
		Station:      defaultStationID(server.Name),
		Seating:      sessionPolicy(server.Sessions),
		Documents:    documentConfig(server.Documents),
		Printing:     server.Printing,
		OutFolders:   outFolders(values),
		InFolders:    values.InFolders(),
		IPP:          values.IPP(),
		ShippedDir:   shippedFolder(dir),
	}
	if err := unreadableFiles(dir, values)["COVER"]; err != nil { // the built-in page might lack a required notice
		return cfg, err
	}
	if cfg.Covers, err = openCovers(dir, server.Cover); err != nil {
		return cfg, fmt.Errorf("[COVER] %w", err)
	}
	cfg.Web = webConfig(dir, values)
	err = loadServices(&cfg, dir, values)
	return cfg, err
}

// loadServices updates the parts of cfg that can change while the node runs. A section that cannot
// be loaded stays as it is and is listed in cfg.Off, so that a lost password does not stop all
// faxing. The error covers only mistakes in sections that take nothing from the cluster.
func loadServices(cfg *node.Config, dir string, values *settings.Values) (mistakes error) {
	server, all, before := values.Server(), values.All(), *cfg
	cfg.Place, cfg.Inside, cfg.Receipts = place(server.Telephone), !server.Telephone.CallOwn, receiptConfig(server.Header)
	cfg.Reading, cfg.Backups, cfg.LocalSettings = readingConfig(values.Reading()), backupConfig(dir, values), values.Local()
	cfg.Covers = cfg.Covers.InLanguage(server.Header.Language)
	cfg.Off, cfg.Digests, cfg.Trunks = unreadableFiles(dir, values), digests(dir, values), nil
	delete(cfg.Off, "COVER") // read only at the start
	usable := func(section string, err error) bool {
		if err != nil && cfg.Off[section] == nil {
			cfg.Off[section] = err
			if !slices.ContainsFunc(all, func(s settings.Setting) bool { return s.Section == section && s.Stored }) {
				mistakes = errors.Join(mistakes, err)
			}
		}
		if cfg.Off[section] != nil {
			cfg.Digests[section] = before.Digests[section]
		}
		return cfg.Off[section] == nil
	}
	if header, err := headerConfig(server.Header, cfg.Covers); usable("HEADER", err) {
		cfg.Header = header
	}
	if mail, err := mailConfig(dir, values); usable("MAIL", err) {
		cfg.Mail = mail
	} else if before.Digests["MAIL"] == "" { // a node without mail must still recognize the gateway's addresses, to prevent loops
		cfg.Mail.Domain, cfg.Mail.Mailbox = values.Mail().Domain, values.Mail().Mailbox
	}
	if err := checkKeyPair("MAIL", cfg.Mail.Certificate, cfg.Mail.Key); err != nil && cfg.Mail.Listen != "" && cfg.Off["MAIL"] == nil {
		cfg.Mail.Listen, cfg.Off["MAIL PORT"] = "", err
	}
	if book, signOn, err := directoryConfig(dir, values); usable("DIRECTORY", err) {
		cfg.Directory, cfg.SignOn = book, signOn
	}
	if oidc, err := oidcConfig(dir, values); usable("OIDC", err) {
		cfg.OIDC = oidc
	}
	if store, err := objectStoreConfig(dir, values); usable("OBJECTSTORE", err) {
		cfg.ObjectStore = store
	}
	for _, l := range server.Lines {
		if kinds.Of(l).OpenTrunk == nil {
			delete(cfg.Digests, sectionOf(l))
		} else if trunk, err := trunkConfig(dir, l, cfg.Cluster.Logger); usable(sectionOf(l), err) {
			cfg.Trunks = append(cfg.Trunks, trunk)
		} else if i := slices.IndexFunc(before.Trunks, func(t node.TrunkConfig) bool { return t.Name == l.Name }); i >= 0 {
			cfg.Trunks = append(cfg.Trunks, before.Trunks[i])
		}
	}
	return mistakes
}

// digests returns node.Config.Digests: a hash of each section's values and of the files that they
// name. It omits the values that take effect without restarting a component.
func digests(dir string, values *settings.Values) map[string]string {
	contents := map[string][]byte{}
	for _, s := range values.All() {
		if slices.Contains(reloadableSections, s.Section) || strings.HasPrefix(s.Section, "LINE") && !slices.Contains(reloadableKeys["LINE"], s.Key) {
			contents[s.Section] = fmt.Appendf(contents[s.Section], "%s=%q\n", s.Key, values.Text(s.Section, s.Key)) // s.Value withholds secrets
		}
	}
	for _, f := range values.Files() {
		if contents[f.Section] != nil && f.Key != "OAUTHREFRESHFILE" && f.Section != "BACKUP" {
			data, _ := os.ReadFile(settingsRelative(dir, f.Name)) // unreadableFiles reports the error
			contents[f.Section] = fmt.Appendf(contents[f.Section], "%q\n", data)
		}
	}
	sums := map[string]string{}
	for section, content := range contents {
		sums[section] = fmt.Sprintf("%x", sha256.Sum256(content))
	}
	return sums
}

// readSecret returns a secret that is given as a value or in a file.
func readSecret(dir string, values *settings.Values, section, key string) (string, error) {
	value, file := values.Secret(section, key)
	if file == "" {
		return value, nil
	}
	value, err := terminal.PasswordFile(settingsRelative(dir, file))
	if err != nil {
		return "", fmt.Errorf("[%s] %sFILE: %w", section, key, err)
	}
	return value, nil
}

// unreadableFiles returns, by section, an error for the files that cannot be opened. It omits
// sections that are turned off, and the backups' passphrase and web certificate, which are read repeatedly.
func unreadableFiles(dir string, values *settings.Values) map[string]error {
	server := values.Server()
	unused := map[string]bool{"BACKUP": true, "WEB": true, "OIDC": values.OIDC().Issuer == "", "OBJECTSTORE": values.Text("OBJECTSTORE", "URL") == "",
		"DIRECTORY": server.Directory.Address == "" && values.DirectorySearch().SignOn == ""}
	faults := map[string]error{}
	for _, named := range values.Files() {
		if f, err := os.Open(settingsRelative(dir, named.Name)); err == nil {
			f.Close() // read-only
		} else if !unused[named.Section] {
			faults[named.Section] = errors.Join(faults[named.Section], fmt.Errorf("[%s] %s: %w", named.Section, named.Key, err))
		}
	}
	return faults
}

func checkKeyPair(section, certificate, key string) error {
	if certificate == "" {
		return nil
	}
	if _, err := tls.LoadX509KeyPair(certificate, key); err != nil {
		return fmt.Errorf("[%s] CERTIFICATE and KEY: %w", section, err)
	}
	return nil
}

// openModems opens the lines that are not trunks, and adds them to cfg.
func openModems(ctx context.Context, cfg *node.Config, configured []settings.Line) {
	cfg.Lines = openLines(ctx, kinds, configured, cfg.Cluster.Logger)
	if cfg.Retry = retryPolicy(cfg.Lines); len(cfg.Trunks) > 0 {
		cfg.Retry.Minute = time.Minute
	}
}

func sectionOf(l settings.Line) string { return strings.ToUpper(l.Name) }
