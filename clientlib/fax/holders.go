package fax

import "slices"

// Holder is an account or department that has a received fax.
type Holder struct {
	Name       string `msgpack:"n" json:"name"`                            // of the account or department
	Department bool   `msgpack:"dp,omitempty" json:"department,omitempty"` // Name is a department
	Tray       Tray   `msgpack:"t,omitempty" json:"tray,omitempty"`        // the fax's tray in the holder's cabinet
	// Absent is set if nobody works in the holder's cabinet: the holder was removed or disabled, or
	// is a department with neither an enabled member nor a printer.
	Absent bool `msgpack:"ab,omitempty" json:"absent,omitempty"`
	// Handed is set while the fax is with a colleague to whom the holder has handed it over.
	Handed bool `msgpack:"hd,omitempty" json:"handed,omitempty"`
}

// Label returns the holder's name, after @ for a department.
func (h Holder) Label() string {
	if h.Department {
		return "@" + h.Name
	}
	return h.Name
}

// AllHolders returns the accounts and then the departments that have f, each oldest first.
func (f ReceivedFax) AllHolders() (all []Holder) {
	if f.Holders != nil {
		return slices.Clone(f.Holders)
	}
	for _, name := range f.Assigned {
		all = append(all, Holder{Name: name})
	}
	for _, name := range f.Departments {
		all = append(all, Holder{Name: name, Department: true})
	}
	return all
}

// Handlers returns the accounts that have f, except those that are absent or have deleted it.
func (f ReceivedFax) Handlers() []Holder {
	return slices.DeleteFunc(f.AllHolders(), func(h Holder) bool { return h.Department || h.Absent || h.Tray == TrayTrash })
}

// With returns the accounts whose turn it is to deal with f, oldest assignment first.
func (f ReceivedFax) With() []Holder {
	return slices.DeleteFunc(f.Handlers(), func(h Holder) bool { return h.Handed || h.Tray != TrayOpen })
}

// Unassigned reports whether f needs a recipient, because it has none or is abandoned.
func (f ReceivedFax) Unassigned() bool { return f.Abandoned || len(f.Assigned)+len(f.Departments) == 0 }
