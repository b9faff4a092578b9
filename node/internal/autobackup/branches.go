package autobackup

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

const methodRole rpc.Method[rpc.None, role] = "backup-role"

// role is a node's part in the scheduled backups.
type role struct {
	Configured bool   `json:"configured,omitempty"` // it has a passphrase or a folder
	Exempt     bool   `json:"exempt,omitempty"`     // see Service.Exempt
	Leftover   string `json:"leftover,omitempty"`   // directory with an exempt node's earlier backups
}

var (
	leftoverBackups = fax.DeclareMessage("leftover-backups",
		"node %s is at a branch, but still has backups of the whole cluster; delete the contents of %s once a main server has a backup")
	noBackups = fax.DeclareMessage("no-backups",
		"no server makes backups, because only branches have the passphrase; set it for the main sites under Backup")
)

// Exempt reports whether this node makes no backups with the settings b, which may be nil, because
// it is at a branch.
func (s *Service) Exempt(b *Settings) bool {
	return (b == nil || b.DefaultFolder) && s.Cluster.IsBranch()
}

func (s *Service) serveRole(context.Context, string, rpc.None) (role, error) {
	var b *Settings
	if r := s.current.Load(); r != nil {
		b = r.settings
	}
	own := role{Configured: b != nil, Exempt: s.Exempt(b)}
	if own.Exempt {
		own.Leftover = s.Cluster.BackupSeries("").Remains()
	}
	return own, nil
}

// Warnings names the branches that still have backups, and warns if branches leave the cluster without any.
func (s *Service) Warnings(ctx context.Context) []string {
	if len(s.Cluster.Branches()) == 0 {
		return nil
	}
	live := append(s.Cluster.OtherLiveNodes(), s.Cluster.Name())
	roles, _ := methodRole.All(ctx, s.Cluster, live, rpc.None{}, rpc.StatusTimeout) // a silent node has its own warning
	return roleWarnings(s.Cluster.Members(), roles)
}

// roleWarnings returns the result of Warnings. A main server whose role is unknown may be making backups.
func roleWarnings(all []members.Status, roles map[string]role) (warnings []string) {
	wanted, made := false, false
	for _, m := range all {
		r, known := roles[m.Name]
		wanted = wanted || r.Configured
		made = made || r.Configured && !r.Exempt || !known && !m.Branch
		if r.Leftover != "" {
			warnings = append(warnings, leftoverBackups.With(m.Name, r.Leftover).String())
		}
	}
	if wanted && !made {
		warnings = append(warnings, noBackups.With().String())
	}
	return warnings
}
