package fax

import (
	"fmt"
	"reflect"
	"strings"
)

// NumberOwner is an entry of the list of numbers. Either Account or Department is set.
type NumberOwner struct {
	Number      string // as stored; it may be a prefix and, in a rule, a range
	Account     string
	Department  string
	Rule        string // the rule that stores the entry; see RoutingRule.IsPersonal
	Owned       bool   // the entry has the effects of Route.Owned
	Unconfirmed bool   // see Route.Unconfirmed
	FirstCall   Millis // see Route.FirstCall
}

// Confirmed reports whether the number is known to reach its owner.
func (o NumberOwner) Confirmed() bool { return o.Owned && !o.Unconfirmed }

// Name returns the account, or @ and the department.
func (o NumberOwner) Name() string {
	if o.Department != "" {
		return "@" + o.Department
	}
	return o.Account
}

// SameOwner reports whether o and other name the same account or department.
func (o NumberOwner) SameOwner(other NumberOwner) bool {
	return Fold(o.Account) == Fold(other.Account) && Fold(o.Department) == Fold(other.Department)
}

// Taken returns the error that refuses o's number to another owner.
func (o NumberOwner) Taken() error {
	return Errorf(Conflict, "the number %s belongs to %s; remove it there first", o.Number, o.Name())
}

// NumberOwners returns the list of numbers. It does not set Owned for departments.
func NumberOwners(routes []Route, departments []Department, rules []RoutingRule) (all []NumberOwner) {
	for _, r := range routes {
		if r.Number != "" && r.Caller == "" {
			for _, account := range r.Accounts {
				all = append(all, NumberOwner{
					Number:      r.Number,
					Account:     account,
					Owned:       r.Owned,
					Unconfirmed: r.Unconfirmed,
					FirstCall:   r.FirstCall,
				})
			}
		}
	}
	for _, d := range departments {
		for _, number := range d.Numbers {
			all = append(all, NumberOwner{Number: number, Department: d.Name})
		}
	}
	for _, r := range rules {
		if r.IsPersonal() {
			for _, number := range r.Called {
				all = append(all, NumberOwner{Number: number, Account: r.Accounts[0], Rule: r.Name})
			}
		}
	}
	return all
}

// IsPersonal reports whether r is a person's numbers as release 0.5 stored them: a rule that is named
// after an account, and does nothing but assign those numbers to it.
func (r *RoutingRule) IsPersonal() bool {
	if len(r.Accounts) != 1 || len(r.Called) == 0 {
		return false
	}
	named := Fold(r.Name) == Fold(r.Accounts[0]) || strings.TrimRight(r.Name, "0123456789") == fmt.Sprintf("%.14s ", r.Accounts[0])
	return named && reflect.DeepEqual(*r, RoutingRule{Name: r.Name, Place: r.Place, Called: r.Called, Accounts: r.Accounts})
}
