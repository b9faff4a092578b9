package home

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// Profile files for the settings taken from CLIENTSETTINGS.TXT and for the last login.
const (
	ServerDefaultsFile = "shipped.json"
	LastFile           = "last.json"
)

// ServerDefaults records the client settings that came from a node.
type ServerDefaults struct {
	Server   string        `json:"server"`
	Settings []fax.Shipped `json:"settings"`
}

func (p Profile) ServerDefaults() (ServerDefaults, error) {
	var s ServerDefaults
	if err := p.Read(ServerDefaultsFile, &s); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return s, err
	}
	return s, nil
}

func Entries(all []fax.Shipped) []settings.Entry {
	var list []settings.Entry
	for _, s := range all {
		list = append(list, settings.Entry{Section: s.Section, Key: s.Key, Value: s.Value})
	}
	return list
}

// Origins returns list with ", from server NAME" appended to the Origin of each setting that a
// server supplied.
func (s ServerDefaults) Origins(list []settings.Setting, file string) []settings.Setting {
	for i, v := range list {
		for _, e := range s.Settings {
			if e.Section == v.Section && e.Key == v.Key && e.Value == v.Value && strings.HasPrefix(v.Origin, file+":") {
				list[i].Origin += ", from server " + s.Server
			}
		}
	}
	return list
}

// LastLogin holds the default account and server for login.
type LastLogin struct {
	Account string `json:"account"`
	Server  string `json:"server"`
}

func (p Profile) LastLogin() (LastLogin, error) {
	var l LastLogin
	if err := p.Read(LastFile, &l); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return l, err
	}
	return l, nil
}
