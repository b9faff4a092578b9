package agreed

import "strings"

// TOTPGroups lists the groups whose members need a second factor. The ledger applies it.
var TOTPGroups = setting("totp-groups",
	"Groups whose members must log in with a one-time code, separated by commas. * means all accounts, and none means no group.",
	"none", readGroups, writeGroups)

// TOTPWithoutQuorum lets a node without quorum accept one-time codes.
var TOTPWithoutQuorum = onOff("totp-without-quorum",
	"Whether a server without quorum accepts one-time codes. It cannot tell whether another server has just accepted the same code.",
	false)

func readGroups(value string) (groups []string, err error) {
	for name := range strings.SplitSeq(value, ",") {
		if name = strings.TrimSpace(name); name != "" && !strings.EqualFold(name, "none") {
			groups = append(groups, name)
		}
	}
	return groups, nil
}

func writeGroups(groups []string) string {
	if len(groups) == 0 {
		return "none"
	}
	return strings.Join(groups, ",")
}
