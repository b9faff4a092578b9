package main

import (
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/desk"
)

// oidcConfig returns the configuration of single sign-on, or nil if it is off.
func oidcConfig(dir string, values *settings.Values) (_ *desk.OIDC, err error) {
	o := values.OIDC()
	if o.Issuer == "" {
		return nil, nil
	}
	cfg := &desk.OIDC{OIDC: o}
	if cfg.Secret, err = readSecret(dir, values, "OIDC", "SECRET"); err == nil {
		cfg.Roots, err = readAuthority(dir, values, "OIDC")
	}
	return cfg, err
}
