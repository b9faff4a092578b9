// Package home keeps a user's login, pinned fingerprints and settings on their own computer.
package home

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// Limits on the profile's files.
const (
	maxSessionFile = 1 << 20 // bytes
	MaxKnown       = 1000    // servers with a pinned fingerprint
)

// Profile is the local directory (--home) with one user's login and settings. It is not the
// roaming profile, which the cluster stores.
type Profile struct{ Dir string }

// Login is a session saved between commands.
type Login struct {
	Account     string     `json:"account"`
	Token       string     `json:"token"`
	Key         []byte     `json:"key,omitempty"` // see clientlib.Options
	Expires     fax.Millis `json:"expires"`
	Server      string     `json:"server"` // host:port given to login
	Nodes       []string   `json:"nodes"`  // host:port of every node of the cluster
	Fingerprint string     `json:"fingerprint"`
	Cluster     string     `json:"cluster"`
	Visitor     bool       `json:"visitor,omitempty"` // delete all local data at logout
	// Seen is the number of the last event shown. watch resumes after it.
	Seen uint64 `json:"seen"`
}

// OpenProfile locates the directory for login and settings: homeFlag if set, or else
// FAXMESH_HOME, or else a folder in the user's configuration directory.
func OpenProfile(homeFlag string) (Profile, error) {
	if homeFlag != "" {
		return Profile{homeFlag}, nil
	}
	if home := os.Getenv("FAXMESH_HOME"); home != "" {
		return Profile{home}, nil
	}
	config, err := os.UserConfigDir()
	if err != nil {
		return Profile{}, fmt.Errorf("cannot find a directory for your login and settings: %w; set --home or FAXMESH_HOME", err)
	}
	return Profile{filepath.Join(config, "faxmesh")}, nil
}

func (p Profile) Path(name string) string { return filepath.Join(p.Dir, name) }

const (
	sessionFile  = "session.json"
	KnownFile    = "clusters.json"
	passwordFile = "password.json"
)

// Session returns the saved login, or a BadLogin error if it is missing or expired.
func (p Profile) Session(now time.Time) (Login, error) {
	var l Login
	switch err := p.Read(sessionFile, &l); {
	case errors.Is(err, fs.ErrNotExist):
		return l, fax.Errorf(fax.BadLogin, "not logged in; type: faxmesh login ACCOUNT@HOST")
	case err != nil:
		return l, err
	case l.Expires != 0 && !now.Before(l.Expires.Time()):
		return l, fax.Errorf(fax.BadLogin, "the session of %s has expired; type: faxmesh login %s@%s", l.Account, l.Account, l.Server)
	}
	return l, nil
}

// SavedLogin returns the saved login, even if it has expired.
func (p Profile) SavedLogin() (Login, error) {
	var l Login
	err := p.Read(sessionFile, &l)
	return l, err
}

// LoggedIn reports whether a login is saved, even if expired.
func (p Profile) LoggedIn() bool {
	_, err := os.Stat(p.Path(sessionFile))
	return err == nil
}

// SaveCursor saves the sequence number of the last event that the watch command showed.
func (p Profile) SaveCursor(account string, lastSeq uint64) error {
	return p.change(account, func(l Login) Login {
		l.Seen = max(l.Seen, lastSeq)
		return l
	})
}

// Renew saves the token, node list and locked settings of a resumed session.
func (p Profile) Renew(s fax.Session) error {
	return errors.Join(p.change(s.Account, func(l Login) Login { return l.Renewed(s) }), p.CacheLocks(s))
}

// change applies edit to the saved login, if that login belongs to account.
func (p Profile) change(account string, edit func(Login) Login) error {
	var l Login
	switch err := p.Read(sessionFile, &l); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	edited := edit(l)
	if l.Account != account || reflect.DeepEqual(edited, l) {
		return nil
	}
	return p.SaveSession(edited)
}

func (p Profile) SaveSession(l Login) error { return p.Write(sessionFile, l) }

func (p Profile) DropSession() error { return p.Remove(sessionFile) }

// Fingerprint returns the trusted CA fingerprint saved for server, or "".
func (p Profile) Fingerprint(server string) (string, error) {
	known, err := p.Known()
	return known[server], err
}

// Pin saves fingerprint as the trusted cluster fingerprint of servers. Existing pins are kept.
func (p Profile) Pin(fingerprint string, servers ...string) error {
	known, err := p.Known()
	if err != nil {
		return err
	}
	changed := false
	for _, server := range servers {
		if known[server] != "" || len(known) >= MaxKnown {
			continue
		}
		known[server] = fingerprint
		changed = true
	}
	if !changed {
		return nil
	}
	return p.Write(KnownFile, known)
}

// Repin replaces a pinned fingerprint after the cluster has rotated its CA.
func (p Profile) Repin(oldFingerprint, newFingerprint string) error {
	known, err := p.Known()
	if err != nil {
		return err
	}
	changed := false
	for server, pinned := range known {
		if pinned == oldFingerprint {
			known[server], changed = newFingerprint, true
		}
	}
	if changed {
		if err := p.Write(KnownFile, known); err != nil {
			return err
		}
	}
	if err := p.recordRotation(oldFingerprint, newFingerprint); err != nil {
		return err
	}
	var l Login
	switch err := p.Read(sessionFile, &l); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case l.Fingerprint != oldFingerprint:
		return nil
	}
	l.Fingerprint = newFingerprint
	return p.SaveSession(l)
}

func (p Profile) Known() (map[string]string, error) {
	known := map[string]string{}
	if err := p.Read(KnownFile, &known); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return known, nil
}

func (p Profile) Read(name string, into any) error {
	f, err := os.Open(p.Path(name))
	if err != nil {
		return err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSessionFile+1))
	if err != nil {
		return fmt.Errorf("cannot read the client's saved state: %w", err)
	}
	if len(data) > maxSessionFile {
		return fmt.Errorf("client state file %s is larger than %d bytes; delete it", p.Path(name), maxSessionFile)
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("client state file %s is corrupt: %w; delete it", p.Path(name), err)
	}
	return nil
}

// Write stores value as JSON in the named file of the client's directory, readable only by the
// user.
func (p Profile) Write(name string, value any) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return fmt.Errorf("cannot save the client's state: %w", err)
	}
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return fmt.Errorf("cannot save the client's state: %w", err)
	}
	return settings.WriteDurably(p.Path(name), append(data, '\n'), 0o600)
}

func (p Profile) Remove(name string) error {
	if err := disk.Remove(p.Path(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot remove the client's saved state: %w", err)
	}
	return nil
}

// SettingsFile returns the client's settings file, which is empty if it does not exist.
func (p Profile) SettingsFile() (*settings.File, error) {
	f, err := settings.ReadFile(p.Path(settings.ClientFile))
	if errors.Is(err, fs.ErrNotExist) {
		return &settings.File{Name: p.Path(settings.ClientFile)}, nil
	}
	return f, err
}

// Settings merges the settings file, the environment and flags, in rising priority. None of them
// can override a setting that the administrator has locked.
func (p Profile) Settings(environ []string, flags ...settings.Layer) (*settings.Values, []*settings.Fault, error) {
	f, err := p.SettingsFile()
	if err != nil {
		return nil, nil, err
	}
	locks, err := p.Locks()
	if err != nil {
		return nil, nil, err
	}
	// In a container, the client inherits the variables that configure the node.
	env := slices.DeleteFunc(settings.EnvLayer(environ), func(s settings.Setting) bool {
		return !settings.ClientSchema.Has(s.Section, s.Key) && (settings.ServerSchema.Has(s.Section, s.Key) || strings.HasPrefix(s.Section, "LINE"))
	})
	return locks.ResolveClient(f.Layer(), env, slices.Concat(flags...))
}

func (p Profile) SaveSettings(f *settings.File) error {
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return fmt.Errorf("save settings: %w", err)
	}
	return f.WriteFile(p.Path(settings.ClientFile), 0o600)
}

func WithPort(host, port string) string {
	if _, _, err := net.SplitHostPort(host); err == nil {
		return host
	}
	if len(host) > 1 && host[0] == '[' && host[len(host)-1] == ']' {
		host = host[1 : len(host)-1]
	}
	return net.JoinHostPort(host, port)
}

// reachFile records unresponsive nodes, so that the next command does not wait for them.
const reachFile = "reach.json"

// UseReachCache configures o to cache on disk which nodes responded. Errors are ignored:
// without the cache, a command is only a little slower.
func (p Profile) UseReachCache(o *clientlib.Options) {
	_ = p.Read(reachFile, &o.Reach)
	o.OnReach = func(r clientlib.Reach) {
		if r.Answered == "" && len(r.Silent) == 0 {
			_ = p.Remove(reachFile)
			return
		}
		_ = p.Write(reachFile, r)
	}
}

// FallbackServers returns the nodes that a client with an API token can try if server is down.
// They come from the saved login, and only if its cluster has the given fingerprint.
func (p Profile) FallbackServers(server, fingerprint string) []string {
	l, err := p.SavedLogin()
	if err != nil || l.Fingerprint != fingerprint {
		return nil
	}
	return slices.DeleteFunc(l.Addresses(), func(addr string) bool { return addr == server })
}

// Renewed returns a copy of the login with the session token and node addresses of s.
func (l Login) Renewed(s fax.Session) Login {
	if s.Token != "" {
		l.Token, l.Expires = s.Token, s.Expires
	}
	l.Cluster, l.Visitor = s.Cluster, s.Visitor
	l.Nodes = nil
	for _, n := range s.Nodes {
		if n.ClientAddr != "" {
			l.Nodes = append(l.Nodes, n.ClientAddr)
		}
	}
	return l
}

// Addresses returns the nodes to try, starting with the one used to log in.
func (l Login) Addresses() []string {
	all := []string{l.Server}
	for _, n := range l.Nodes {
		if n != l.Server {
			all = append(all, n)
		}
	}
	return all
}

// IsAddress reports whether s is host:port and not, for example, a URL.
func IsAddress(s string) bool {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return false
	}
	if _, err := netip.ParseAddr(host); err != nil && strings.ContainsAny(host, ":/ ") {
		return false
	}
	n, err := strconv.ParseUint(port, 10, 16)
	return err == nil && n > 0
}

// Program is this client's name in messages and the activity record.
const Program = "faxmesh"

func Environ() []string { return os.Environ() }

// SavePort writes the notification port given at login to the settings file. Logging out of a
// visitor (temporary) account reverts it.
func (p Profile) SavePort(port settings.Layer) error {
	if len(port) == 0 {
		return nil
	}
	f, err := p.SettingsFile()
	if err != nil {
		return err
	}
	for _, s := range port {
		if err := f.Set(s.Section, s.Key, s.Value); err != nil {
			return err
		}
	}
	return p.SaveSettings(f)
}

// lookupTimeout bounds DNS lookups.
const lookupTimeout = 2 * time.Second

// ExpectedFingerprint returns the CA fingerprint saved for server or, failing that, for an IP
// address that its name resolves to. It returns "" if there is none.
func (p Profile) ExpectedFingerprint(ctx context.Context, server string) (string, error) {
	known, err := p.Known()
	if err != nil || known[server] != "" {
		return known[server], err
	}
	host, port, err := net.SplitHostPort(server)
	if err != nil || net.ParseIP(host) != nil {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	addrs, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		return "", nil // dialling reports the error
	}
	for _, addr := range addrs {
		if fingerprint := known[net.JoinHostPort(addr, port)]; fingerprint != "" {
			return fingerprint, nil
		}
	}
	return "", nil
}
