package config

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"time"
	_ "time/tzdata" // machines without the database of time zones

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// sections has a row for each section whose live keys need more than node.Config.Values. The function
// sets the section's fields of the configuration, which is discarded after an error.
var sections = map[string]func(Machine, *node.Config, *settings.Values) error{
	"BACKUP":      Machine.backups,
	"DIRECTORY":   Machine.directory,
	"HEADER":      Machine.header,
	"MAIL":        Machine.mail,
	"OBJECTSTORE": Machine.objectStore,
	"OIDC":        Machine.oidc,
	"READING":     Machine.reading,
	"TELEPHONE":   Machine.telephone,
	"WEB":         Machine.web,
}

func (Machine) telephone(cfg *node.Config, values *settings.Values) error {
	t := values.Server().Telephone
	cfg.Place = numbering.Place{Country: t.Country, Area: t.Area, International: t.International, Trunk: t.Trunk, Extensions: t.Extensions}
	cfg.Inside = !t.CallOwn
	return nil
}

// header also sets the language of covers and receipts, and the receipts' time zone, even if headers are off.
func (Machine) header(cfg *node.Config, values *settings.Values) error {
	h := values.Server().Header
	zone, err := time.LoadLocation(cmp.Or(h.TimeZone, "Local"))
	if err != nil && h.On {
		return fmt.Errorf("invalid setting [HEADER] TIMEZONE: %w; use a name such as Europe/Berlin", err)
	}
	cfg.Header, cfg.Covers, cfg.Receipts = nil, cfg.Covers.InLanguage(h.Language), node.Receipts{Language: h.Language, Zone: cmp.Or(zone, time.Local)}
	if h.On {
		cfg.Header = &node.Header{Name: h.Name, Language: h.Language, Zone: zone, Fonts: cfg.Covers.Fonts()}
	}
	return nil
}

func (Machine) reading(cfg *node.Config, values *settings.Values) error {
	r := values.Reading()
	if r.ByCountry {
		r.Languages = nil // the node chooses
	}
	cfg.Reading = node.Reading{On: r.On, Tesseract: r.Tesseract, Languages: r.Languages, FolderWait: r.FolderWait, MailWait: r.MailWait}
	return nil
}

func (m Machine) web(cfg *node.Config, values *settings.Values) error {
	w := values.Server().Web
	if cfg.Web = nil; w.Listen == "" {
		return nil
	}
	cfg.Web = &node.Web{Listen: w.Listen, Advertise: w.Advertise, URL: w.URL, ACME: w.ACME, Authority: w.Authority, Proxies: values.TrustedProxies(),
		SendDelay: time.Duration(values.Int("WEB", "SENDDELAY")) * time.Second, CertificateFile: m.path(w.Certificate), KeyFile: m.path(w.Key)}
	if port := values.Text("WEB", "REDIRECTPORT"); port != "0" {
		cfg.Web.RedirectListen = net.JoinHostPort(values.Text("WEB", "ADDRESS"), port)
	}
	if pair := []byte(values.Text("WEB", "CERTIFICATEPEM")); len(pair) > 0 {
		certificate, err := tls.X509KeyPair(pair, pair)
		if err != nil {
			return fmt.Errorf("invalid setting [WEB] CERTIFICATEPEM: %w", err)
		}
		cfg.Web.Certificate = &certificate
	}
	return nil
}

// backupFolder returns the path of [BACKUP] FOLDER. The default is in the data directory, the only
// place to which every installation can write.
func (m Machine) backupFolder(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(m.Dir, cmp.Or(name, "backups"))
}

// backups reads no file, so a missing passphrase raises an alarm but does not stop the node.
func (m Machine) backups(cfg *node.Config, values *settings.Values) error {
	b := values.Server().Backup
	given, _ := values.Secret("BACKUP", "PASSPHRASE")
	if cfg.Backups = nil; b.Folder == "" && given == "" { // PASSPHRASEFILE alone has never turned backups on
		return nil
	}
	folder := m.backupFolder(b.Folder)
	cfg.Backups = &node.Backups{Folder: folder, Hour: b.Hour, Hours: b.Hours, Keep: b.Keep, Daily: b.Daily, Weekly: b.Weekly, Monthly: b.Monthly, Archived: b.Archived}
	cfg.Backups.DefaultFolder = b.Folder == ""
	cfg.Backups.Inputs = func() (string, []backup.File, error) {
		if b.Folder == "" { // any other folder may be a disk that is not mounted
			if err := durable.MkdirAll(folder, 0o700); err != nil {
				return "", nil, err
			}
		}
		return m.BackupInputs(values)
	}
	return nil
}

func (m Machine) mail(cfg *node.Config, values *settings.Values) (err error) {
	if cfg.Mail, err = m.Mail(values); err != nil || cfg.Mail.Listen == "" || cfg.Mail.Certificate == "" || cfg.Off["MAIL"] != nil {
		return err
	}
	if _, err := tls.LoadX509KeyPair(cfg.Mail.Certificate, cfg.Mail.Key); err != nil {
		cfg.Mail.Listen, cfg.Off["MAIL PORT"] = "", fmt.Errorf("[MAIL] CERTIFICATE and KEY: %w", err)
	}
	return nil
}

// Mail loads the section [MAIL] alone.
func (m Machine) Mail(values *settings.Values) (cfg node.Mail, err error) {
	if cfg.Mail = values.Mail(); cfg.OAuthRefresh != "" {
		cfg.RefreshStore = tokenFile(m.path(cfg.OAuthRefresh))
	}
	for key, secret := range map[string]*string{"PASSWORD": &cfg.SMTP.Password, "IMAPPASSWORD": &cfg.IMAP.Password, "OAUTHSECRET": &cfg.OAuthSecret, "OAUTHREFRESH": &cfg.OAuthRefresh} {
		if *secret, err = m.readSecret(values, "MAIL", key); err != nil {
			return cfg, err
		}
	}
	cfg.Certificate, cfg.Key = m.path(cfg.Certificate), m.path(cfg.Key)
	cfg.Roots, err = m.readAuthority(values, "MAIL")
	return cfg, err
}

// directory loads the two LDAP features: the address book, and login with directory passwords.
func (m Machine) directory(cfg *node.Config, values *settings.Values) error {
	d, search := values.Server().Directory, values.DirectorySearch()
	guard := cfg.SignOn.Guard.For(cfg.Digests["DIRECTORY"]) // a pause outlasts changes to other sections
	open := func(address string) (*directory.Source, error) {
		server, err := directory.Parse(address)
		if err == nil && d.Authority != "" {
			err = server.Trust(m.path(d.Authority))
		} else if err == nil {
			server.Roots, err = m.readAuthority(values, "DIRECTORY")
		}
		if err != nil {
			return nil, fmt.Errorf("[DIRECTORY] settings: %w", err)
		}
		server.Account, server.Referrals, server.GroupBase = d.Account, search.Referrals, search.GroupBase
		server.Group, server.LoginAttribute, server.Guard = search.BookGroup, search.LoginAttribute, guard
		server.Password, err = m.readSecret(values, "DIRECTORY", "PASSWORD")
		return &server, err
	}
	if cfg.Directory = nil; d.Address != "" {
		server, err := open(d.Address)
		if err != nil {
			return err
		}
		cfg.Directory = &node.Directory{Source: server, Book: d.Book, Every: time.Duration(d.Hours) * time.Hour}
	}
	if cfg.SignOn = (node.SignOn{Guard: guard}); search.SignOn == "" {
		return nil
	}
	addresses := directory.SplitURLs(search.SignOn)
	if err := nodesettings.CheckDirectories(addresses); err != nil { // an ignored filter would admit everybody
		return fmt.Errorf("[DIRECTORY] SIGNON %w", err)
	}
	var servers []*directory.Source
	for _, address := range addresses {
		server, err := open(address)
		if err != nil {
			return err
		}
		servers = append(servers, server)
	}
	cfg.SignOn = node.SignOn{
		Source:        servers[0],
		Replicas:      servers[1:],
		Guard:         guard,
		CreateAtLogin: !search.CreateAll,
		Every:         search.Every,
		MaxMissing:    search.MaxMissing,
	}
	return nil
}

func (m Machine) oidc(cfg *node.Config, values *settings.Values) (err error) {
	if cfg.OIDC = nil; values.OIDC().Issuer == "" {
		return nil
	}
	cfg.OIDC = &desk.OIDC{OIDC: values.OIDC()}
	if cfg.OIDC.Secret, err = m.readSecret(values, "OIDC", "SECRET"); err == nil {
		cfg.OIDC.Roots, err = m.readAuthority(values, "OIDC")
	}
	return err
}

func (m Machine) objectStore(cfg *node.Config, values *settings.Values) (err error) {
	const section = "OBJECTSTORE"
	text := func(key string) string { return values.Text(section, key) }
	s3 := objectstore.S3{URL: text("URL"), Bucket: text("BUCKET"), Region: text("REGION"), AccessKey: text("ACCESSKEY")}
	if cfg.ObjectStore = (node.ObjectStore{}); s3.URL == "" {
		return nil
	}
	if s3.Secret, err = m.readSecret(values, section, "SECRET"); err != nil {
		return err
	}
	if s3.Roots, err = m.readAuthority(values, section); err != nil {
		return err
	}
	bucket, err := s3.Open()
	if err != nil {
		return fmt.Errorf("[%s] URL: %w", section, err)
	}
	cfg.ObjectStore = node.ObjectStore{Bucket: bucket, Age: time.Duration(values.Int(section, "DAYS")) * 24 * time.Hour, Recall: values.Flag(section, "RECALL")}
	return nil
}

// trunkFolder is the directory, in a node's data directory, of the SIP calls in progress.
const trunkFolder = "sip"

// trunkConfig returns the configuration of a line that is a trunk, and checks the files that it names.
func (m Machine) trunkConfig(l settings.Line, log *slog.Logger) (t node.TrunkConfig, err error) {
	kind, o := Kinds.Of(l), linekind.TrunkOpening{Settings: m.Folder, State: filepath.Join(m.Dir, trunkFolder), Log: log.With("line", l.Name)}
	o.Network = m.SIPNetwork
	if kind.CheckFiles != nil {
		err = kind.CheckFiles(l, o)
	}
	t.Line = node.Line{Name: l.Name, Number: l.Number, Kind: l.Type, Prefix: l.DialPrefix, Station: l.StationID}
	t.Open = func() (linekind.Trunk, error) { return kind.OpenTrunk(l, o) }
	if kind.Probe != nil {
		t.Probe = func(ctx context.Context) []linekind.Check { return kind.Probe(ctx, l, o) }
	}
	return t, err
}
