package sim

import (
	"maps"
	"slices"
)

// sights is the oracle. It follows "Who sees a fax" in docs/reference/rights.md.
type sights struct {
	members  map[[2]string]bool // by person and department
	deputies map[string]string  // by absent person
	charts   []*chart
}

// A chart is a sent or received fax.
type chart struct {
	id, department string
	sender         string            // "" for a received fax
	holders        map[string]bool   // the assignees; true if they have the fax as work
	deputies       map[string]string // by the holder who got the fax while absent
}

func (f *chart) hasDeputy(name string) bool {
	return slices.Contains(slices.Collect(maps.Values(f.deputies)), name)
}

func (f *chart) takeFrom(name string) {
	delete(f.holders, name)
	delete(f.deputies, name)
}

func (o *sights) isMember(name, department string) bool {
	return o.members[[2]string{name, department}]
}

func (o *sights) maySee(name string, f *chart) bool {
	if f.sender != "" {
		return name == f.sender || name == "chief" && o.isMember(name, f.department)
	}
	_, holds := f.holders[name]
	return holds || o.isMember(name, f.department) || f.hasDeputy(name)
}

// mayOpenTask is maySee for a sent fax that has failed or is late.
func (o *sights) mayOpenTask(name string, f *chart) bool {
	return o.maySee(name, f) || o.isMember(name, f.department) || f.department == "" && o.deputies[f.sender] == name
}

func (o *sights) find(id string) *chart {
	return o.charts[slices.IndexFunc(o.charts, func(f *chart) bool { return f.id == id })]
}

func (o *sights) give(id, name string, work bool) {
	f := o.find(id)
	if _, holds := f.holders[name]; holds || work && !o.isMember(name, f.department) {
		return
	}
	f.holders[name] = work
	maps.DeleteFunc(f.deputies, func(_, deputy string) bool { return deputy == name })
	if _, holds := f.holders[o.deputies[name]]; !holds {
		f.deputies[name] = o.deputies[name]
	}
}

// handOver is give, and also reaches the deputy of somebody who had the fax before.
func (o *sights) handOver(id, name string, work bool) {
	o.give(id, name, work)
	f := o.find(id)
	_, holds := f.holders[name]
	if _, deputyHolds := f.holders[o.deputies[name]]; holds && !deputyHolds {
		f.deputies[name] = o.deputies[name]
	}
}

func (o *sights) passOn(by, id, from, to string) {
	f := o.find(id)
	if f.department != from || !o.isMember(by, from) {
		return
	}
	f.department = to
	wrong := func(name string) bool { return o.isMember(name, from) && !o.isMember(name, to) }
	maps.DeleteFunc(f.deputies, func(_, deputy string) bool { return wrong(deputy) })
	for name := range f.holders {
		if wrong(name) {
			f.takeFrom(name)
		}
	}
}

func (o *sights) setMember(name, department string, member bool) {
	o.members[[2]string{name, department}] = member
	for _, f := range o.charts {
		if f.holders[name] && !o.isMember(name, f.department) {
			f.takeFrom(name)
		}
	}
	for absent, deputy := range o.deputies {
		if deputy == name && !member { // a deputy keeps the absent person's faxes
			o.setDeputy(absent, deputy)
		}
	}
}

func (o *sights) setDeputy(name, deputy string) {
	o.deputies[name] = deputy
	for _, f := range o.charts {
		if f.deputies[name] != deputy {
			delete(f.deputies, name)
		}
		_, waits := f.holders[name] // also if the fax is older than the absence
		if _, holds := f.holders[deputy]; waits && !holds {
			f.deputies[name] = deputy
		}
	}
}

func (o *sights) clone() *sights {
	c := &sights{members: maps.Clone(o.members), deputies: maps.Clone(o.deputies)}
	for _, f := range o.charts {
		c.charts = append(c.charts, &chart{f.id, f.department, f.sender, maps.Clone(f.holders), maps.Clone(f.deputies)})
	}
	return c
}
