package fax

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits on departments.
const (
	MaxDepartments         = 1000
	MaxHelpdeskDepartments = 256 // departments that one account manages
	MaxDepartmentsOf       = 16  // departments per account, and per fax
	MaxMembers             = 256 // members per department; each is notified of every fax
	MaxDepartmentAt        = 64  // numbers, and separately lines, per department
	MaxPrinter             = 256 // bytes
)

// Department is a set of accounts that share the faxes received on the department's numbers
// and lines.
type Department struct {
	Name        string   `msgpack:"n" json:"name"`              // unique, ignoring case
	Members     []string `msgpack:"m" json:"members"`           // includes the supervisors
	Supervisors []string `msgpack:"s" json:"supervisors"`       // members who may assign the department's faxes to other members
	Numbers     []string `msgpack:"nr" json:"numbers"`          // called numbers (DID), digits only
	Lines       []string `msgpack:"l" json:"lines"`             // each as NODE/LINE
	Printer     string   `msgpack:"p,omitempty" json:"printer"` // QUEUE or NODE/QUEUE; see CutPrinter
	Created     Millis   `msgpack:"c,omitempty" json:"created"` // when the department was first defined
	// CallerID is the number that a SIP trunk shows for the members' faxes.
	CallerID string `msgpack:"cid,omitempty" json:"caller_id,omitempty"`
	// StationID is transmitted with the members' faxes in place of the line's.
	StationID string `msgpack:"sid,omitempty" json:"station_id,omitempty"`
	// DirectoryGroup is the group of the directory or identity provider whose people become members.
	DirectoryGroup string `msgpack:"dg,omitempty" json:"directory_group,omitempty"`
	// SupervisorGroup is the group of the directory or identity provider whose people become supervisors.
	SupervisorGroup string `msgpack:"sg,omitempty" json:"supervisor_group,omitempty"`
}

// DepartmentEdit is a partial update of a department. Removals are applied before
// additions.
type DepartmentEdit struct {
	Out         []string `msgpack:"x,omitempty"` // accounts to remove
	Members     []string `msgpack:"m,omitempty"` // accounts to add as, or demote to, ordinary members
	Supervisors []string `msgpack:"s,omitempty"` // accounts to add as, or promote to, supervisors
	NotNumbers  []string `msgpack:"xn,omitempty"`
	Numbers     []string `msgpack:"nr,omitempty"`
	NotLines    []string `msgpack:"xl,omitempty"`
	Lines       []string `msgpack:"l,omitempty"`
	Printer     *string  `msgpack:"p,omitempty"`
	CallerID    *string  `msgpack:"cid,omitempty" needs:"caller IDs of departments"`
	StationID   *string  `msgpack:"sid,omitempty" needs:"caller IDs of departments"`

	DirectoryGroup  *string `msgpack:"dg,omitempty" needs:"directory groups"`
	SupervisorGroup *string `msgpack:"sg,omitempty" needs:"directory groups"`
}

// EditTo returns the edit that turns d into target. Supervisors need not be listed in
// target.Members.
func (d Department) EditTo(target Department) DepartmentEdit {
	without := func(all, but []string) []string {
		return slices.DeleteFunc(slices.Clone(all), func(x string) bool { return Names(but, x) })
	}
	e := DepartmentEdit{
		Out:         without(d.Members, slices.Concat(target.Supervisors, target.Members)),
		Supervisors: without(target.Supervisors, d.Supervisors),
		Members:     without(without(target.Members, without(d.Members, d.Supervisors)), target.Supervisors),
		NotNumbers:  without(d.Numbers, target.Numbers), Numbers: without(target.Numbers, d.Numbers),
		NotLines: without(d.Lines, target.Lines), Lines: without(target.Lines, d.Lines),
	}
	if target.CallerID != d.CallerID {
		e.CallerID = &target.CallerID
	}
	if target.StationID != d.StationID {
		e.StationID = &target.StationID
	}
	if target.Printer != d.Printer {
		e.Printer = &target.Printer
	}
	if target.DirectoryGroup != d.DirectoryGroup {
		e.DirectoryGroup = &target.DirectoryGroup
	}
	if target.SupervisorGroup != d.SupervisorGroup {
		e.SupervisorGroup = &target.SupervisorGroup
	}
	return e
}

// Membership is an account's role in a department.
type Membership struct {
	Department string `msgpack:"d" json:"department"`
	Supervisor bool   `msgpack:"s,omitempty" json:"supervisor,omitempty"`
}

// CheckLine validates a line name of the form NODE/LINE.
func CheckLine(s string) error {
	node, line, ok := strings.Cut(s, "/")
	if !ok {
		return Errorf(Invalid, "invalid line %q: use the form NODE/LINE", s)
	}
	if err := CheckName("node", node); err != nil {
		return err
	}
	return CheckName("line", line)
}

// CutPrinter parses a department's printer, QUEUE or NODE/QUEUE. An empty node means the
// node that receives the fax. Both results are empty if s is empty.
func CutPrinter(s string) (node, queue string, err error) {
	queue = s
	if before, after, ok := strings.Cut(s, "/"); ok {
		if node, queue = before, after; node == "" || queue == "" {
			return "", "", Errorf(Invalid, "invalid printer %q: use the form QUEUE or NODE/QUEUE", s)
		}
	}
	bad := func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' || r == '/' || r == '#' }
	if len(s) > MaxPrinter || !utf8.ValidString(s) || strings.HasPrefix(queue, "-") || strings.ContainsFunc(queue, bad) {
		return "", "", Errorf(Invalid, "invalid printer %.80q: use QUEUE or NODE/QUEUE, at most %d bytes, without spaces or a leading -; \"lpstat -e\" lists a node's queues", s, MaxPrinter)
	}
	if node != "" {
		err = CheckName("node", node)
	}
	return node, queue, err
}

// Names reports whether list contains name, ignoring case.
func Names(list []string, name string) bool {
	return slices.ContainsFunc(list, func(s string) bool { return Fold(s) == Fold(name) })
}
