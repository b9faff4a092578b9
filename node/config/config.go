// Package config turns a node's settings into a node.Config, and keeps the running node in step with
// them. It is the only loader: faxmeshd, its checks and the model test all use it.
package config

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
)

// The supported line types, and the keys of NCFXSERVER.DAT.
var (
	Kinds  = nodesettings.Kinds
	Schema = nodesettings.Schema
)

// Stored is one version of the cluster's settings. The zero value has none. Its method Resolve
// puts a machine's settings on top, and returns a Resolved.
type Stored = nodesettings.Snapshot

// Resolved holds the effective settings of a node, and those that it ignores.
type Resolved = nodesettings.Resolved

// Machine is the environment of a node.
type Machine struct {
	Dir    string // the data directory
	Folder string // where relative file names start
	// BackupInputs returns the passphrase and the settings files for a scheduled backup.
	BackupInputs func(*settings.Values) (passphrase string, files []backup.File, err error)
	// Adjust, if set, edits each configuration that has been loaded, for example to add simulated parts.
	Adjust func(*node.Config)
	// SIPNetwork, if set, carries the trunks in place of the machine's network.
	SIPNetwork sip.Network
}

// Stored returns the node's last copy of the cluster's settings. After an error it is empty.
func (m Machine) Stored() (Stored, error) { return nodesettings.Load(m.Dir) }

// Store changes a setting in the name of the account by, in a cluster whose only node is not running.
func (m Machine) Store(ctx context.Context, c *cluster.Cluster, by string, edit fax.SettingEdit) error {
	store, err := nodesettings.New(nodesettings.Config{
		Dir:      m.Dir,
		Scope:    fax.SettingScope{Node: c.Name(), Site: c.Site()},
		Ledger:   c.Ledger(),
		Key:      c.Keys().SettingsKey(),
		Machines: func(context.Context) map[string]settings.Layer { return nil },
		Log:      slog.Default(),
	})
	if err != nil {
		return err
	}
	r, err := store.Plan(ctx, c.Ledger(), []fax.SettingEdit{edit})
	if err != nil {
		return err
	}
	r.Change.By, r.Change.Node, r.Change.At = by, c.Name(), fax.At(time.Now())
	if err := c.Commit(ctx, r.Change); err != nil {
		return err
	}
	_, err = store.Snapshot() // updates the copy that Stored reads
	return err
}

// Movable returns a node.SettingsRequest.Move. read returns the secret or certificates in a named file.
func Movable(values *settings.Values, read func(name string) (string, error)) ([]settings.Layer, error) {
	return nodesettings.Movable(values, read)
}

// Load builds a node's configuration, and reads the files that its settings name. It opens no port
// and no line, and leaves the modems to the caller.
func (m Machine) Load(values *settings.Values, member cluster.Options) (cfg node.Config, err error) {
	server := values.Server()
	cfg = node.Config{
		Cluster:      member,
		ClientListen: server.Client.Bind,
		Station:      defaultStationID(server.Name),
		Documents:    documentConfig(server.Documents),
		Printing:     server.Printing,
		InFolders:    values.InFolders(),
		IPP:          values.IPP(),
	}
	for _, f := range values.OutFolders() {
		cfg.OutFolders = append(cfg.OutFolders, delivery.Folder(f))
	}
	if err := m.unreadableFiles(values)["COVER"]; err != nil { // the built-in page might lack a required notice
		return cfg, err
	}
	for i, name := range server.Cover.Fonts {
		server.Cover.Fonts[i] = m.path(name)
	}
	if cfg.Covers, err = cover.Open(m.path(server.Cover.Template), server.Cover.Fonts); err != nil {
		return cfg, fmt.Errorf("[COVER] %w", err)
	}
	err = m.loadLive(&cfg, values)
	return cfg, err
}

// loadLive updates the parts of cfg that can change while the node runs. A section that cannot
// be loaded stays as it is and is listed in cfg.Off, so that a lost password does not stop all
// faxing. The error covers only mistakes in sections that take nothing from the cluster.
func (m Machine) loadLive(cfg *node.Config, values *settings.Values) (mistakes error) {
	server, all, before := values.Server(), values.All(), *cfg
	cfg.Values, cfg.LocalSettings, cfg.DrainLimit, cfg.Seating = values, values.Local(), server.DrainLimit, sessionPolicy(server.Sessions)
	cfg.Off, cfg.Digests, cfg.Trunks = m.unreadableFiles(values), m.digests(values), nil
	cfg.Expiries = m.expiries(values)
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
	for _, name := range slices.Sorted(maps.Keys(sections)) {
		if next := *cfg; usable(name, sections[name](m, &next, values)) {
			*cfg = next
		}
	}
	if cfg.Digests["MAIL"] == "" { // a node without mail must still recognize the gateway's addresses, to prevent loops
		cfg.Mail.Domain, cfg.Mail.Mailbox = values.Mail().Domain, values.Mail().Mailbox
	}
	for _, l := range server.Lines {
		if section := strings.ToUpper(l.Name); Kinds.Of(l).OpenTrunk == nil {
			delete(cfg.Digests, section)
		} else if trunk, err := m.trunkConfig(l, cfg.Cluster.Logger); usable(section, err) {
			cfg.Trunks = append(cfg.Trunks, trunk)
		} else if i := slices.IndexFunc(before.Trunks, func(t node.TrunkConfig) bool { return t.Name == l.Name }); i >= 0 {
			cfg.Trunks = append(cfg.Trunks, before.Trunks[i])
		}
	}
	if m.Adjust != nil {
		m.Adjust(cfg)
	}
	return mistakes
}

// digests returns node.Config.Digests: a hash of each section's live values and of the files that it
// names. For a line it covers the other values, because the live ones apply without reopening it.
func (m Machine) digests(values *settings.Values) map[string]string {
	contents := map[string][]byte{"BACKUP": fmt.Append(nil, values.Server().Backup.Archived)} // ARCHIVED=0 differs from its default
	for _, s := range values.All() {
		if isLive(s) != isLine(s.Section) {
			contents[s.Section] = fmt.Appendf(contents[s.Section], "%s=%q\n", s.Key, values.Text(s.Section, s.Key)) // s.Value withholds secrets
		}
	}
	for _, f := range values.Files() {
		if contents[f.Section] != nil && f.Key != "OAUTHREFRESHFILE" && !readAtEachUse(f.Section) {
			data, _ := os.ReadFile(m.path(f.Name)) // unreadableFiles reports the error
			contents[f.Section] = fmt.Appendf(contents[f.Section], "%q\n", data)
		}
	}
	sums := map[string]string{}
	for section, content := range contents {
		sums[section] = fmt.Sprintf("%x", sha256.Sum256(content))
	}
	return sums
}

// defaultStationID derives a T.30 station ID (at most 20 ASCII characters) from the node's
// name, for lines that have none configured.
func defaultStationID(name string) string {
	var id []byte
	for _, r := range name {
		if r >= ' ' && r <= '~' && len(id) < fax.StationLen {
			id = append(id, byte(r))
		}
	}
	return string(id)
}

func documentConfig(d settings.Documents) node.Documents {
	return node.Documents{
		Programs: source.Programs{Ghostscript: d.Ghostscript, LibreOffice: d.LibreOffice, Chromium: d.Chromium, RSVGConvert: d.RSVGConvert, HEIFConvert: d.HEIFConvert},
		Workers:  d.Workers,
	}
}

func sessionPolicy(s settings.Sessions) desk.Seating {
	seats := desk.Seating{Idle: s.Idle, Life: s.Life}
	switch s.InUse {
	case settings.InUseRefuse:
		seats.InUse = ledger.InUseRefuse
	case settings.InUseTakeOver:
		seats.InUse = ledger.InUseTakeOver
	}
	limits := desk.Visitors{Most: s.Most, MostNear: s.MostNear, PerMinute: s.PerMinute, Grace: s.Grace}
	if s.Visitors {
		seats.Visitors = &limits
	} else {
		seats.VisitorLimits = limits
	}
	return seats
}
