package cli

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// nameTimeout bounds name lookups, which lists can do without.
const nameTimeout = 2 * time.Second

// ContactNames maps telephone numbers, not normalized, to address book names.
type ContactNames map[string]string

// LookupNames finds telephone numbers in the address books. It returns nil on failure, as when
// an API token may not read them.
func (a *App) LookupNames(ctx context.Context, c *clientlib.Client, numbers ...string) ContactNames {
	var asked []string
	seen := map[string]bool{"": true}
	for _, n := range numbers {
		if !seen[n] {
			seen[n], asked = true, append(asked, n)
		}
	}
	if len(asked) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, nameTimeout)
	defer cancel()
	who, err := c.WhoHas(ctx, asked...)
	if err != nil {
		return nil
	}
	return who
}

// dialled returns the number by which a job's receiver is looked up. The typed one may be local to another site.
func dialled(j fax.Job) string { return cmp.Or(j.InternationalNumber(), j.Number) }

// JobLabel returns the number of j as typed, with the name of its receiver.
func (n ContactNames) JobLabel(j fax.Job) string { return withName(j.Number, n[dialled(j)]) }

func (n ContactNames) Label(number string) string { return withName(number, n[number]) }

func withName(number, name string) string {
	if name != "" {
		return number + " (" + name + ")"
	}
	return number
}

// Sender returns the account that sent an internal fax, or the address book name for a fax's caller
// ID, or else for its station ID.
func (n ContactNames) Sender(f fax.ReceivedFax) string {
	return cmp.Or(InternalSender(f), n[f.Caller], n[f.Remote])
}

// InternalSender returns the account that sent f, or "" if f came by telephone.
func InternalSender(f fax.ReceivedFax) string {
	if f.SentAs == "" {
		return ""
	}
	return f.Name
}

func Senders(list []fax.ReceivedFax) (numbers []string) {
	for _, f := range list {
		numbers = append(numbers, f.Caller, f.Remote)
	}
	return numbers
}

func CalledNumbers(jobs []fax.Job) (numbers []string) {
	for _, j := range jobs {
		numbers = append(numbers, dialled(j))
	}
	return numbers
}
