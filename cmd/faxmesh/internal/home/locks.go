package home

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// locksFile caches the locks on client settings that a node sent with the latest session.
const locksFile = "locks.json"

// MachineDir returns the directory of the machine-wide file of locks. Only tests replace it: no
// flag or environment variable may move the file.
var MachineDir = systemConfigDir

// MachineLocks returns the settings that an administrator has locked for all users of this
// machine. It returns nil if the file that lists them does not exist.
func MachineLocks() (locks policy.Rules, err error) {
	dir, err := MachineDir()
	var f *settings.File
	if err == nil {
		f, err = settings.ReadFile(filepath.Join(dir, Program, policy.MachineFile))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		locks, err = policy.ParseMachine(f)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read this machine's locked settings; ask your administrator to correct the file: %w", err)
	}
	return locks, nil
}

// ProfileLocks returns the user preferences that are locked on this machine. The client sends
// them to the node, which enforces them.
func ProfileLocks() ([]fax.PolicyRule, error) {
	locks, err := MachineLocks()
	return locks.ProfileLocks(), err
}

// Locks returns the settings that are locked on this machine or in the cluster. The machine's
// values take precedence, because the user can edit the cached copy of the cluster's.
func (p Profile) Locks() (policy.Rules, error) {
	machine, err := MachineLocks()
	if err != nil {
		return nil, err
	}
	var cached policy.Rules
	if err := p.Read(locksFile, &cached); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return policy.Merge(machine, cached), nil
}

// CacheLocks saves the list of locked settings that came with session s, if it has changed. If
// the new list forbids saving passwords, the saved password is deleted.
func (p Profile) CacheLocks(s fax.Session) error {
	var cached []fax.PolicyRule
	if err := p.Read(locksFile, &cached); err == nil && slices.Equal(cached, s.Locks) {
		return nil
	}
	if len(s.Locks) == 0 {
		return p.Remove(locksFile)
	}
	if err := p.Write(locksFile, s.Locks); err != nil {
		return err
	}
	if policy.Rules(s.Locks).Lock(policy.SavePassword) == "0" {
		return p.DropPassword()
	}
	return nil
}

// CheckServerLocks returns an error if the server address or port is a locked setting and
// server, a host:port, differs from it.
func CheckServerLocks(locks policy.Rules, server string) error {
	host, port, err := net.SplitHostPort(server)
	check := func(key, value string) error {
		section, name, _ := strings.Cut(key, ".")
		return locks.CheckSetting(section, name, value)
	}
	return cmp.Or(err, check(policy.ServerAddress, host), check(policy.ServerPort, port))
}

// CheckEdit compares two versions of the settings file. It returns an error if the edit changes
// a locked setting, or would have no effect because another setting is locked.
func CheckEdit(locks policy.Rules, before, after *settings.File) error {
	var kept, changed settings.Layer
	for _, s := range after.Layer() {
		if old, present := before.Get(s.Section, s.Key); !present || old.Value != s.Value {
			changed = append(changed, s)
		} else {
			kept = append(kept, s)
		}
	}
	_, _, err := locks.ResolveClient(kept, nil, changed) // like flags, changes must take effect
	return err
}
