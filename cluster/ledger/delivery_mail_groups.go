package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MailGroupsSetting is the cluster setting that lists, separated by commas, the groups whose
// members are mailed their received and failed faxes. @NAME is a department, and * all accounts.
const MailGroupsSetting = "mail-groups"

// mailedByGroup reports whether MailGroupsSetting subscribes the named account to topic.
func (d *delta) mailedByGroup(account, topic string) bool {
	s := load[fax.ClusterSetting](d, inSettings, MailGroupsSetting)
	if s == nil || topic != fax.MailReceived && topic != fax.MailFailed {
		return false
	}
	r := load[accountRecord](d, inAccounts, fax.Fold(account))
	return r != nil && slices.ContainsFunc(strings.Split(s.Value, ","), func(name string) bool {
		if department, ok := strings.CutPrefix(name, "@"); ok {
			return d.has(inMembers, memberKey(r.owner(), department))
		}
		return name == "*" || slices.ContainsFunc(d.groupsOf(r), func(g fax.Group) bool { return fax.Fold(g.Name) == fax.Fold(name) })
	})
}
