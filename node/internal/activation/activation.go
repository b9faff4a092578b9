// Package activation describes to the front ends what activating a copy of a cluster would start.
package activation

import (
	"cmp"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// Plan is the effect of an activation, as seen from one node.
type Plan struct {
	Inactive string    `json:"inactive"` // why the node is inactive; "" if it is active
	Starts   []string  `json:"starts"`   // the lines, gateways and queues that would start
	InDoubt  []fax.Job `json:"in_doubt"` // the oldest faxes that stay held for review
}

var (
	startLine    = fax.DeclareMessage("start-line", "calls on line %s")
	startMailIn  = fax.DeclareMessage("start-mail-in", "mail to fax at %s")
	startMailOut = fax.DeclareMessage("start-mail-out", "mail through %s")
	startPrinter = fax.DeclareMessage("start-printer", "print to fax at %s")
	startFolder  = fax.DeclareMessage("start-folder", "use of the folder %s")
	startBackup  = fax.DeclareMessage("start-backup", "backups to %s")
	startStore   = fax.DeclareMessage("start-store", "writing and deleting in the object store")
	startQueues  = fax.DeclareMessage("start-queues", "all pending mails, prints and webhooks, and the waiting faxes (%s)")
)

// NewPlan returns the plan of a node with the given settings and number of waiting faxes. gainsStore
// says that the cluster would become the owner of an object store.
func NewPlan(inactive string, values *settings.Values, queued int, gainsStore bool, held []fax.Job) Plan {
	p := Plan{Inactive: inactive, Starts: []string{}, InDoubt: append([]fax.Job{}, held...)}
	add := func(code fax.MessageCode, targets ...string) {
		for _, target := range targets {
			if target != "" && inactive != "" {
				p.Starts = append(p.Starts, code.With(target).String())
			}
		}
	}
	for _, l := range values.Server().Lines {
		add(startLine, l.Name+" ("+cmp.Or(l.Number, l.Type)+")")
	}
	add(startMailIn, values.Mail().IMAP.Addr, values.Mail().Listen)
	add(startMailOut, values.Mail().SMTP.Addr)
	add(startPrinter, values.IPP().Listen)
	for _, f := range values.InFolders() {
		add(startFolder, f.Dir)
	}
	for _, f := range values.OutFolders() {
		add(startFolder, f.Dir)
	}
	folder := values.Server().Backup.Folder
	if passphrase, _ := values.Secret("BACKUP", "PASSPHRASE"); passphrase != "" {
		folder = cmp.Or(folder, "backups")
	}
	add(startBackup, folder)
	add(startQueues, strconv.Itoa(queued))
	if gainsStore {
		p.Starts = append(p.Starts, startStore.With().String())
	}
	return p
}
