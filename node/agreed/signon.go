package agreed

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SignOnGroups maps an identity provider's groups to the cluster's groups, and so to rights.
var SignOnGroups = mapping("sign-on-groups",
	"Groups that people from the directory or identity provider get, such as: Fax Users = individual; Fax Admins = administrator. * stands for everybody.",
	"* = individual", false)

// SignOnDepartments maps an identity provider's groups to departments. The ledger takes a removed department out of it.
var SignOnDepartments = mapping("sign-on-departments",
	"Departments that people from the directory or identity provider join, such as: Ward 3 = wards; Ward Leads = wards:supervisor.",
	"", true)

// SignOnOffline is how long after a login the same password is accepted while the directory is
// unreachable.
var SignOnOffline = span("sign-on-offline",
	"How long after a login the same directory password is accepted while the directory is unreachable. The cluster then stores password hashes. 0s means never.",
	"0s", 0, 90*24*time.Hour)

// MailGroups lists the groups and departments whose members get their faxes by mail. The ledger
// applies it.
var MailGroups = setting("mail-groups",
	"Groups whose members are mailed their received and failed faxes, separated by commas. @NAME is a department, * means all accounts, and none means no group.",
	"none", readGroups, writeGroups)

// everybody is the provider group that all people are in.
const everybody = "*"

// supervisorSuffix follows a department's name if the group's members supervise it.
const supervisorSuffix = ":supervisor"

// Mapping gives the members of an identity provider's group a local group or department.
type Mapping struct {
	From string // name or distinguished name of the provider's group
	To   string
}

// mapping declares a setting of the form "FROM = TO; FROM = TO". FROM may contain equals signs.
func mapping(name, meaning, defaultValue string, allowSupervisors bool) *Setting[[]Mapping] {
	read := func(value string) (all []Mapping, err error) {
		for rule := range strings.FieldsFuncSeq(value, func(r rune) bool { return r == ';' || r == '\n' }) {
			if rule = strings.TrimSpace(rule); rule == "" {
				continue
			}
			i := strings.LastIndexByte(rule, '=')
			if i <= 0 {
				return nil, fmt.Errorf("%.80q is not of the form GROUP = NAME", rule)
			}
			m := Mapping{strings.TrimSpace(rule[:i]), strings.TrimSpace(rule[i+1:])}
			target := m.To
			if allowSupervisors {
				target = strings.TrimSuffix(target, supervisorSuffix)
			}
			if err := fax.CheckName("group or department", target); err != nil {
				return nil, err
			}
			all = append(all, m)
		}
		return all, nil
	}
	write := func(all []Mapping) string {
		var rules []string
		for _, m := range all {
			rules = append(rules, m.From+" = "+m.To)
		}
		return strings.Join(rules, "; ")
	}
	return setting(name, meaning, defaultValue, read, write)
}

// GrantsRights reports whether the setting with the given canonical name decides who has which
// rights.
func GrantsRights(name string) bool { return name == SignOnGroups.name }

// IsMapping reports whether the setting with the given canonical name maps directory groups.
func IsMapping(name string) bool { return name == SignOnGroups.name || name == SignOnDepartments.name }

// Targets returns the groups and the departments that a setting's value refers to.
func Targets(s fax.ClusterSetting) (groups, departments []string) {
	stored := Stored{s}
	if IsMapping(s.Name) {
		return settingsMapper(stored).Targets()
	}
	for _, name := range slices.Concat(TOTPGroups.In(stored), MailGroups.In(stored)) {
		if department, ok := strings.CutPrefix(name, "@"); ok && s.Name == MailGroups.name {
			departments = append(departments, department)
		} else if name != everybody {
			groups = append(groups, name)
		}
	}
	return groups, departments
}
