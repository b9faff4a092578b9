package inside

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// senderName returns the account that sent j and its departments, as in "ana (cardiology)".
func senderName(j *fax.Job) string {
	if len(j.Departments) == 0 {
		return j.Owner
	}
	return j.Owner + " (" + strings.Join(j.Departments, ", ") + ")"
}

// SiteSender returns the header's name and the line that stand for the faxes which home accepts. Another node of
// its site stands in for a removed one. Either result is zero if no such node has published it.
func (d *Directory) SiteSender(home fax.Node, called string) (name string, line ledger.Answerer) {
	i := slices.IndexFunc(d.Offices, func(o ledger.Office) bool { return o.Node == home.Name })
	if i < 0 {
		i = slices.IndexFunc(d.Offices, func(o ledger.Office) bool { return fax.Fold(d.sites[o.Node]) == fax.Fold(home.Site) })
	}
	if i < 0 {
		return "", line
	}
	if h := d.Offices[i].Header; h != nil {
		name = h.Name
	}
	return name, d.senderLine(d.Offices[i], called)
}

// returnNumber returns the number to show as the caller of j, which is delivered to receiver, so
// that a reply reaches the sender. In order of preference it is the number of the job's sender ID,
// a number routed to the sender, a number of the sender's only department that has one, or the
// number of line unless that belongs to somebody else. ok is false if there is none. reachesSender is
// false also for a number whose faxes are assigned to nobody.
func (d *Directory) returnNumber(j *fax.Job, receiver owner, line ledger.Answerer, at time.Time) (_ ledger.Answerer, ok, reachesSender bool) {
	if j.Owner == "" { // a test of the dial plan
		return line, true, true
	}
	// reply returns the owner of a canonical number, and the routing of a fax to it from receiver.
	reply := func(to string) (o owner, f fax.ReceivedFax, ok bool) {
		if o, ok = d.ownerOf(&fax.Job{To: to, Home: receiver.node}); ok {
			f = fax.ReceivedFax{Called: o.Number, Remote: receiver.ID}
			d.Rules.Route(&f, d.callTo(o, receiver.To, at))
		}
		return o, f, ok && !f.Junk && to != receiver.To
	}
	leadsBack := func(f fax.ReceivedFax) bool {
		return fax.Names(f.Assigned, j.Owner) || slices.ContainsFunc(f.Departments, func(name string) bool { return fax.Names(j.Departments, name) })
	}
	first := func(numbers []string) (ledger.Answerer, bool) {
		for _, to := range numbers {
			if o, f, ok := reply(to); ok && leadsBack(f) {
				return o.Answerer, true
			}
		}
		return ledger.Answerer{}, false
	}

	if a, ok := first(d.personalNumbers(j)); ok {
		return a, true, true
	}
	var shared []ledger.Answerer
	for _, dep := range d.Rules.Departments {
		if !fax.Names(j.Departments, dep.Name) {
			continue
		}
		if a, ok := first(d.numbersOf(dep)); ok && !slices.Contains(shared, a) {
			shared = append(shared, a)
		}
	}
	if len(shared) > 0 {
		return shared[0], len(shared) == 1, len(shared) == 1 // a job of an earlier release may have several departments
	}
	_, f, ok := reply(line.To)
	return line, ok && (leadsBack(f) || len(f.Assigned)+len(f.Departments)+len(f.Forwards)+len(f.Targets) == 0), ok && leadsBack(f)
}

// personalNumbers returns the canonical forms of j's sender ID and caller ID, and of the numbers that are routed
// to j's owner alone.
func (d *Directory) personalNumbers(j *fax.Job) (numbers []string) {
	if j.SenderID != "" {
		numbers = append(numbers, d.canonical(j.SenderID))
	}
	if j.CallerID != "" {
		numbers = append(numbers, d.canonical(j.CallerID))
	}
	numbers = append(numbers, d.byOwner[fax.Fold(j.Owner)]...)
	for _, r := range d.Rules.Routes {
		if r.Number != "" && len(r.Accounts) == 1 && fax.Names(r.Accounts, j.Owner) {
			numbers = append(numbers, d.canonical(r.Number))
		}
	}
	return numbers
}

// numbersOf returns the canonical numbers of a department and of its lines.
func (d *Directory) numbersOf(dep fax.Department) (numbers []string) {
	for _, number := range dep.Numbers {
		numbers = append(numbers, d.listed(number))
	}
	for _, s := range d.Offices {
		for _, a := range s.Lines {
			if slices.Contains(dep.Lines, s.Node+"/"+a.Line) {
				numbers = append(numbers, a.To)
			}
		}
	}
	return numbers
}
