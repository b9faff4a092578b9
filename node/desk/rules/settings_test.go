package rules

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestTokensCannotChangeSignOn(t *testing.T) {
	for name, allowed := range map[string]bool{"OIDC.ISSUER": false, "DIRECTORY.SIGNON": false, "BACKUP.PASSPHRASE": false, "MAIL.TRUSTED": false,
		"totp-groups": false, "sign-on-groups": false, "LINE1.PASSWORD": true, "alarm-delay": true} {
		if err := checkTokenMayChange(fax.Account{Key: "hash"}, name); (err == nil) != allowed || checkTokenMayChange(fax.Account{}, name) != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
