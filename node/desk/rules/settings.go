package rules

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// ClusterSettings lists the cluster-wide settings.
func (r Rules) ClusterSettings(_ context.Context) ([]fax.ClusterSetting, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	stored, err := r.Ledger.Settings()
	return agreed.List(agreed.MapSites(stored, r.Ledger.SiteName)), err
}

// SetClusterSetting parses value and stores it for the whole cluster.
func (r Rules) SetClusterSetting(ctx context.Context, name, value string) error {
	_, err := r.ChangeSettings(ctx, []fax.SettingEdit{{Name: name, Value: value}})
	return err
}

// ResetClusterSetting removes the value that is stored for the whole cluster.
func (r Rules) ResetClusterSetting(ctx context.Context, name string) error {
	_, err := r.ChangeSettings(ctx, []fax.SettingEdit{{Name: name, Reset: true}})
	return err
}

// checkAgreed validates the edit of a setting of package agreed, and returns its canonical form.
func (r Rules) checkAgreed(a fax.Account, e fax.SettingEdit) (_ fax.SettingEdit, err error) {
	if e.Reset {
		e.Name, err = agreed.Name(e.Name)
	} else {
		e.Name, e.Value, err = agreed.Check(e.Name, e.Value)
	}
	err = cmp.Or(err, checkTokenMayChange(a, e.Name))
	switch {
	case err != nil:
		return e, err
	case e.Site != "" || e.Node != "":
		return e, fax.Errorf(fax.Invalid, "%s has one value for the whole cluster; omit the site or node", e.Name)
	case e.Reset:
		return e, nil
	case agreed.IsMapping(e.Name) && len(e.Value) > fax.MaxMapping:
		return e, fax.Errorf(fax.TooLarge, "%s holds at most %d bytes; set the directory group on each group or department instead", e.Name, fax.MaxMapping)
	case !agreed.IsMapping(e.Name) && len(e.Value) > fax.MaxAgreed:
		return e, fax.Errorf(fax.Invalid, "%s holds at most %d bytes", e.Name, fax.MaxAgreed)
	}
	return e, r.checkTargetsExist(agreed.Targets(fax.ClusterSetting{Name: e.Name, Value: e.Value}))
}

// checkTokenMayChange keeps API tokens from the settings that decide who can act as whom. A backup's
// passphrase is one of them, because a backup contains the cluster's keys.
func checkTokenMayChange(a fax.Account, name string) error {
	section, _, _ := strings.Cut(name, ".")
	switch {
	case a.Key == "":
	case strings.HasPrefix(name, "totp-"):
		return access.ErrScope(a, access.NoScope)
	case agreed.GrantsRights(name), section == "DIRECTORY", section == "OIDC", name == "BACKUP.PASSPHRASE",
		name == "MAIL.TRUSTED", name == "MAIL.IMAPSERVER", name == "MAIL.IMAPVERIFY":
		return fax.Errorf(fax.NotAllowed, "the API token %s may not change %s, which grants rights; log in with a password", a.Token, name)
	}
	return nil
}

// checkTargetsExist rejects unknown names among the groups and departments that a setting refers
// to. A misspelt name would silently leave the intended people without rights, mail or a required
// second factor.
func (r Rules) checkTargetsExist(groups, departments []string) error {
	all, err := r.Ledger.Groups()
	if err != nil {
		return err
	}
	for _, name := range groups {
		if !slices.ContainsFunc(all, func(g fax.Group) bool { return fax.Fold(g.Name) == fax.Fold(name) }) {
			return fax.Errorf(fax.Invalid, "there is no group %.80q; faxmesh admin group list shows them", name)
		}
	}
	for _, name := range departments {
		if _, err := r.Ledger.Department(name); fax.KindOf(err) == fax.NotFound {
			return fax.Errorf(fax.Invalid, "there is no department %.80q; create it first", name)
		} else if err != nil {
			return err
		}
	}
	return nil
}
