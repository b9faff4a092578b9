package signon

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// maxNamed limits the targets, and the accounts of each, that an alarm names.
const maxNamed = 3

// Skipped describes the memberships that the directory or identity provider grants but that accounts
// lack, or returns "". Only the live node whose name sorts first describes them.
func (s *Service) Skipped() string {
	if slices.ContainsFunc(s.Alive(), func(node string) bool { return node < s.Cluster.Name() }) {
		return ""
	}
	skipped, err := s.Cluster.Ledger().SkippedMembers()
	if err != nil || len(skipped) == 0 {
		return "" // an unreadable ledger has its own alarm
	}
	mapper, err := agreed.ReadMapper(s.Cluster.Ledger())
	if err != nil {
		return ""
	}
	groups, departments := mapper.Targets()
	accounts := map[string][]string{} // by target
	for _, m := range skipped {
		note := func(noun string, missing, mapped []string) {
			for _, name := range missing {
				if fax.Names(mapped, name) {
					accounts[noun+name] = append(accounts[noun+name], m.Account)
				}
			}
		}
		note("group ", m.Missing.Groups, groups)
		note("department ", m.Missing.Departments, departments)
	}
	if len(accounts) == 0 {
		return ""
	}
	var clauses []string
	for _, target := range slices.Sorted(maps.Keys(accounts)) {
		slices.Sort(accounts[target])
		clauses = append(clauses, fmt.Sprintf("the %s lacks %s", target, abridged(accounts[target], ", ")))
	}
	return fmt.Sprintf("mapped members are left out: %s; a target must exist, a department holds %d members, and an account %d departments and %d groups",
		abridged(clauses, "; "), fax.MaxMembers, fax.MaxDepartmentsOf, fax.MaxGroupsOf)
}

// UnknownGroup describes a mapped group that the directory lacks, or returns "". It defers to
// Problem, which names such a group if it has had members.
func (s *Service) UnknownGroup() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.unknown) == 0 || s.problem != "" {
		return ""
	}
	return fmt.Sprintf("the directory has no group %q, so nobody joins through it; correct or remove its mapping", slices.Min(s.unknown))
}

func abridged(items []string, separator string) string {
	if len(items) <= maxNamed {
		return strings.Join(items, separator)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:maxNamed], separator), len(items)-maxNamed)
}
