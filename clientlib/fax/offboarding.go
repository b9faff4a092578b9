package fax

import (
	"fmt"
	"slices"
)

// ObjectKind is a kind of object whose removal follows the references to it.
type ObjectKind string

// The kinds of object.
const (
	ObjectAccount     ObjectKind = "account"
	ObjectDepartment  ObjectKind = "department"
	ObjectSite        ObjectKind = "site"
	ObjectDestination ObjectKind = "destination" // for filing
)

// ReferenceKind is a kind of object that refers to an account, or to another ObjectKind.
type ReferenceKind string

// The kinds of reference.
const (
	RefReceived    ReferenceKind = "received"    // received faxes that are open in the account's own list
	RefScheduled   ReferenceKind = "scheduled"   // outgoing faxes that have not ended
	RefRoutes      ReferenceKind = "routes"      // routes that assign faxes to the account
	RefRules       ReferenceKind = "rules"       // routing rules that name the account or its address, or act on its behalf
	RefWebhooks    ReferenceKind = "webhooks"    // webhooks that the account is responsible for
	RefDepartments ReferenceKind = "departments" // memberships that an administrator added
	RefBooks       ReferenceKind = "books"       // shared address books that name the account
	RefTokens      ReferenceKind = "tokens"      // API tokens and the printer address
	RefMail        ReferenceKind = "mail"        // the mail address and the sender addresses

	// RefDeputies lists the people whose deputy the account is. It has no disposal, and is not among
	// ReferenceKinds: each of them needs a deputy who is chosen for them.
	RefDeputies ReferenceKind = "deputies"
	// RefUnstaffed lists the departments in which only the account works. See Offboarding.Join.
	RefUnstaffed ReferenceKind = "unstaffed"
	// RefDestinations lists destinations for filing. Those that mail to a leaver get no more papers.
	RefDestinations ReferenceKind = "destinations"
)

// The kinds of reference that only a removal lists.
const (
	RefMembers    ReferenceKind = "members"    // the members of a department
	RefManagers   ReferenceKind = "managers"   // helpdesks that manage a department, and applications that send for it
	RefDeliveries ReferenceKind = "deliveries" // pending papers and prints, by fax
	RefCovers     ReferenceKind = "covers"     // cover pages
	RefSettings   ReferenceKind = "settings"   // stored settings
	RefBlockers   ReferenceKind = "blockers"   // the servers and rules that prevent the removal of a site
)

// ReferenceKinds returns all kinds of reference, in display order.
func ReferenceKinds() []ReferenceKind {
	return []ReferenceKind{RefReceived, RefScheduled, RefRoutes, RefRules, RefWebhooks, RefDepartments, RefBooks, RefTokens, RefMail}
}

// Transferable reports whether a successor can take over references of kind k. The other kinds are
// credentials or grant access.
func (k ReferenceKind) Transferable() bool {
	return k == RefReceived || k == RefScheduled || k == RefRoutes || k == RefRules || k == RefWebhooks
}

// Disposal is what offboarding does with one kind of reference.
type Disposal string

// The disposals.
const (
	DisposalHandOver Disposal = "hand-over"
	DisposalEnd      Disposal = "end"
	DisposalKeep     Disposal = "keep"
)

// Offboarding is a request to block an account and dispose of the references to it. References go
// to the successor if there is one and their kind is transferable, and end otherwise.
type Offboarding struct {
	Successor string          `msgpack:"s,omitempty" json:"successor,omitempty"` // the account that takes over
	End       []ReferenceKind `msgpack:"e,omitempty" json:"end,omitempty"`       // kinds that end although there is a successor
	Keep      []ReferenceKind `msgpack:"k,omitempty" json:"keep,omitempty"`      // kinds that stay as they are
	DryRun    bool            `msgpack:"d,omitempty" json:"dry_run,omitempty"`   // check the request, and change nothing
	// Join adds the successor to the departments in which only the account works.
	Join bool `msgpack:"j,omitempty" json:"join,omitempty" needs:"joining successors"`
}

// Check validates the successor's name and the kinds.
func (o Offboarding) Check() error {
	named := slices.Concat(o.End, o.Keep)
	for i, kind := range named {
		switch {
		case !slices.Contains(ReferenceKinds(), kind):
			return Errorf(Invalid, "unknown kind %.40q; the kinds are %s", kind, fmt.Sprint(ReferenceKinds()))
		case slices.Contains(named[:i], kind):
			return Errorf(Invalid, "the kind %s is named twice", kind)
		case kind == RefTokens && i >= len(o.End):
			return Errorf(Invalid, "tokens cannot be kept, because a blocked account has none")
		}
	}
	if o.Successor == "" && o.Join {
		return Errorf(Invalid, "name the successor who joins the departments")
	}
	if o.Successor == "" {
		return nil
	}
	return CheckName("account", o.Successor)
}

// Disposal returns what o does with references of the given kind.
func (o Offboarding) Disposal(kind ReferenceKind) Disposal {
	switch {
	case slices.Contains(o.Keep, kind):
		return DisposalKeep
	case o.Successor == "" || !kind.Transferable() || slices.Contains(o.End, kind):
		return DisposalEnd
	}
	return DisposalHandOver
}

// Limits on a ReferenceList.
const (
	MaxReferencesListed = 50
	MaxReferenceDetail  = 1200 // bytes
)

// ReferenceList holds the references of one kind to an object.
type ReferenceList struct {
	// Kind is received, scheduled, routes, rules, webhooks, departments, books, tokens, mail, deputies, unstaffed,
	// members, managers, destinations, deliveries, covers or settings.
	Kind  ReferenceKind `msgpack:"k" json:"kind"`
	Count int           `msgpack:"c" json:"count"` // the number of references
	Items []Reference   `msgpack:"i" json:"items"` // the first 50 of them
}

// Reference is an object that refers to another.
type Reference struct {
	Name   string `msgpack:"n" json:"name"`                       // a fax ID, called number, name or address
	Detail string `msgpack:"d,omitempty" json:"detail,omitempty"` // such as a rule's actions or a webhook's URL
	// Departments names those that have a fax, with commas. A received one returns there. A pending one goes to a
	// successor who is a member, and is otherwise held.
	Departments string `msgpack:"dp,omitempty" json:"departments,omitempty"`
}
