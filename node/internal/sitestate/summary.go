package sitestate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// MissingVoters reports whether the observer has no quorum although it reaches most other servers,
// and returns the voters that are down or suspended.
func MissingVoters(nodes []fax.NodeStatus) (voters []string, onlyVotersLack bool) {
	alone, reached := false, 0
	for _, n := range nodes {
		if n.Alone != 0 {
			alone = true
		} else if n.Alive {
			reached++
		}
		if n.Voter && (!n.Alive || n.Room == presence.NoRoom) {
			voters = append(voters, n.Node.Name)
		}
	}
	return voters, alone && 2*reached > len(nodes)-1
}

// Statuses returns the NodeStatus of each server.
func Statuses(servers []Server) (nodes []fax.NodeStatus) {
	for _, s := range servers {
		nodes = append(nodes, s.NodeStatus)
	}
	return nodes
}

// ShortVersion returns the server's version without the commit and the compiler.
func (s Server) ShortVersion() string {
	version, _, _ := strings.Cut(s.Version, ",")
	return version
}

var number = regexp.MustCompile(`\d+`)

func (s Server) versionNumbers() (numbers []int) {
	for _, digits := range number.FindAllString(s.ShortVersion(), 3) {
		n, _ := strconv.Atoi(digits) // the largest int if it is too long
		numbers = append(numbers, n)
	}
	return numbers
}

// Outdated returns the names of the servers whose release is older than that of another. A missing
// patch release shows only while the server responds.
func Outdated(servers []Server) (names []string) {
	for _, s := range servers {
		own := s.versionNumbers()
		newer := func(other Server) bool {
			return other.Node.Knows > s.Node.Knows || own != nil && slices.Compare(other.versionNumbers(), own) > 0
		}
		if slices.ContainsFunc(servers, newer) {
			names = append(names, s.Node.Name)
		}
	}
	return names
}
