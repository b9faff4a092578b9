package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
)

// nodeConfig builds the configuration of the node in dir, and reads the files that its settings
// name. Every command that starts or checks a node calls it. It opens no port and no line; see
// openConfiguredLines. A gateway or trunk with an unreadable file is left out and listed in cfg.Off,
// so that a lost password does not stop all faxing.
func nodeConfig(dir string, values *settings.Values, log *slog.Logger) (cfg node.Config, err error) {
	server := values.Server()
	cfg = node.Config{
		Cluster:      clusterOptions(dir, values, log),
		ClientListen: server.Client.Bind,
		DrainLimit:   server.DrainLimit,
		Station:      defaultStationID(server.Name),
		Place:        place(server.Telephone),
		Seating:      sessionPolicy(server.Sessions),
		Documents:    documentConfig(server.Documents),
		Reading:      readingConfig(values.Reading()),
		Receipts:     receiptConfig(server.Header),
		Inside:       !server.Telephone.CallOwn,
		Printing:     server.Printing,
		OutFolders:   outFolders(values),
		InFolders:    values.InFolders(),
		IPP:          values.IPP(),
		ShippedDir:   shippedFolder(dir),
		Backups:      backupConfig(dir, values),
		Off:          unreadableFiles(dir, values),
	}
	if err := cfg.Off["COVER"]; err != nil { // the built-in page might lack a required notice
		return cfg, err
	}
	if cfg.Covers, err = openCovers(dir, server.Cover); err != nil {
		return cfg, fmt.Errorf("[COVER] %w", err)
	}
	cfg.Covers = cfg.Covers.InLanguage(server.Header.Language)
	var errs []error
	load := func(section string, read func() error) {
		if cfg.Off[section] == nil {
			errs = append(errs, read())
		}
	}
	// A node without mail must still recognize the gateway's addresses, to prevent loops.
	cfg.Mail.Domain, cfg.Mail.Mailbox = values.Mail().Domain, values.Mail().Mailbox
	load("HEADER", func() (err error) { cfg.Header, err = headerConfig(server.Header, cfg.Covers); return err })
	cfg.Web = webConfig(dir, values)
	load("MAIL", func() (err error) { cfg.Mail, err = mailConfig(dir, values.Mail()); return err })
	load("DIRECTORY", func() (err error) { cfg.Directory, cfg.SignOn, err = directoryConfig(dir, values); return err })
	load("OIDC", func() (err error) { cfg.OIDC, err = oidcConfig(dir, values.OIDC()); return err })
	for _, l := range server.Lines {
		if check := kinds.Of(l).CheckFiles; check != nil {
			load(sectionOf(l), func() error { return check(l, trunkOpening(dir, log)) })
		}
	}
	if cfg.Mail.Listen != "" {
		if err := checkKeyPair("MAIL", cfg.Mail.Certificate, cfg.Mail.Key); err != nil {
			cfg.Mail.Listen, cfg.Off["MAIL PORT"] = "", err
		}
	}
	return cfg, errors.Join(errs...)
}

// unreadableFiles returns, by section, an error for the files that cannot be opened. It omits
// sections that are turned off, and the backups' passphrase and web certificate, which are read repeatedly.
func unreadableFiles(dir string, values *settings.Values) map[string]error {
	server := values.Server()
	unused := map[string]bool{"BACKUP": true, "WEB": true, "OIDC": values.OIDC().Issuer == "",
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

// openConfiguredLines opens the lines and trunks that are not off, and adds them to cfg.
func openConfiguredLines(ctx context.Context, cfg *node.Config, configured []settings.Line) error {
	configured = slices.DeleteFunc(slices.Clone(configured), func(l settings.Line) bool { return cfg.Off[sectionOf(l)] != nil })
	trunks, err := openTrunks(cfg.Cluster.Dir, configured, cfg.Cluster.Logger)
	if err != nil {
		return err
	}
	cfg.Lines = append(openLines(ctx, kinds, configured, cfg.Cluster.Logger), trunks...)
	cfg.Retry = retryPolicy(cfg.Lines)
	return nil
}

func sectionOf(l settings.Line) string { return strings.ToUpper(l.Name) }
