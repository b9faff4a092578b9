package node_test

import (
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/inside"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/node/routing"
)

var (
	berlin     = numbering.Place{Country: "DE", Area: "30", Extensions: 2}
	copenhagen = numbering.Place{Country: "DK"}
)

// lines returns the ledger record for a node with the given location and numbers.
func lines(node string, at numbering.Place, numbers ...string) ledger.Office {
	s := ledger.Office{Node: node, Header: &ledger.Header{Name: "Clinic " + node, Zone: node}}
	for i, number := range numbers {
		s.Lines = append(s.Lines, ledger.Answerer{Line: "line" + string(rune('1'+i)), Number: number, To: typed(at, number), ID: "ID " + number})
	}
	return s
}

func typed(at numbering.Place, number string) string {
	n, err := phone.Read(number)
	if err != nil {
		panic(err)
	}
	return at.Canonical(n)
}

func called(s ledger.Office) ledger.Office { s.Called = true; return s }

// Each fax reaches the number that its sender meant, inside or outside the cluster.
func TestWhoAnswers(t *testing.T) {
	one := []fax.Node{{Name: "north"}, {Name: "south"}}
	two := []fax.Node{{Name: "north", Site: "berlin"}, {Name: "south", Site: "copenhagen"}}
	north, south := lines("north", berlin, "030 5550100", "030 5550101", "12"), lines("south", copenhagen, "33 12 34 56", "12")
	ward := fax.Department{Name: "ward", Numbers: []string{"0305550142"}}
	abroad := fax.Department{Name: "ward", Numbers: []string{"+49305550143"}}
	sendOnly := lines("north", berlin, "030 5550100", "030 5550142", "030 5550100")
	sendOnly.Lines[0].Silent, sendOnly.Lines[1].Silent = true, true
	block := fax.Department{Name: "ward", Numbers: []string{"0305550144*"}}
	for _, c := range []struct {
		what     string
		known    inside.Known
		home, to string // the submitting node and the number typed there
		want     string // the node that answers; "" if the number is dialled
	}{
		{"a line at the same site", inside.Known{Nodes: one, Offices: []ledger.Office{north, south}}, "north", "5550100", "north"},
		{"with its country code", inside.Known{Nodes: two, Offices: []ledger.Office{north, south}}, "south", "0049 30 5550101", "north"},
		{"a send-only line's", inside.Known{Nodes: one, Offices: []ledger.Office{sendOnly}, Rules: routing.Rules{Departments: []fax.Department{ward}}}, "north", "5550142", ""},
		{"a send-only line's that another line answers", inside.Known{Nodes: one, Offices: []ledger.Office{sendOnly}}, "north", "5550100", "north"},
		{"a department's prefix", inside.Known{Nodes: one, Offices: []ledger.Office{north}, Rules: routing.Rules{Departments: []fax.Department{block}}}, "north", "5550144", ""},
		{"somebody else's", inside.Known{Nodes: one, Offices: []ledger.Office{north, south}}, "north", "5550109", ""},
		{"digits of another place", inside.Known{Nodes: two, Offices: []ledger.Office{north, south}}, "south", "55501000", ""},
		{"an extension", inside.Known{Nodes: two, Offices: []ledger.Office{north}}, "north", "12", "north"},
		{"an extension of another site", inside.Known{Nodes: two, Offices: []ledger.Office{north, called(lines("south", copenhagen))}}, "south", "12", ""},
		{"after a number", inside.Known{Nodes: one, Offices: []ledger.Office{north}}, "north", "5550100,,12", ""},
		{"a department's", inside.Known{Nodes: one, Offices: []ledger.Office{north}, Rules: routing.Rules{Departments: []fax.Department{ward}}}, "north", "5550142", "north"},
		{
			"a department's of which it is not known where",
			inside.Known{
				Nodes:   two,
				Offices: []ledger.Office{north, south},
				Rules:   routing.Rules{Departments: []fax.Department{ward}},
			},
			"north",
			"5550142",
			"",
		},
		{
			"a department's with its country code",
			inside.Known{
				Nodes:   two,
				Offices: []ledger.Office{north, south},
				Rules:   routing.Rules{Departments: []fax.Department{abroad}},
			},
			"south",
			"+49 30 5550143",
			"north",
		},
		{"one that an administrator wants to be called", inside.Known{Nodes: one, Offices: []ledger.Office{north}, Called: agreed.Numbers{"+49305550100"}}, "north", "5550100", ""},
		{"as the file has it", inside.Known{Nodes: two, Offices: []ledger.Office{north}, Called: agreed.Numbers{"0305550100"}}, "north", "5550100", ""},
		{"without its area code", inside.Known{Nodes: one, Offices: []ledger.Office{north}, Called: agreed.Numbers{"5550100"}}, "north", "5550100", ""},
		{"where all are", inside.Known{Nodes: one, Offices: []ledger.Office{north}, Called: agreed.Numbers{"*"}}, "north", "5550100", ""},
		{"a line whose node wants calls", inside.Known{Nodes: one, Offices: []ledger.Office{called(north), south}}, "south", "+49305550100", ""},
		{"from a node that calls", inside.Known{Nodes: one, Offices: []ledger.Office{north, called(south)}}, "south", "+49305550100", ""},
		{"from a node that has not said anything", inside.Known{Nodes: one, Offices: []ledger.Office{north}}, "south", "+49305550100", ""},
		{"from a node that was removed", inside.Known{Nodes: one[:1], Offices: []ledger.Office{north}}, "south", "+49305550100", "north"},
		{"at a node that is cut off", inside.Known{Nodes: one, Offices: []ledger.Office{north, south}, Alone: true}, "north", "5550100", "north"},
		{"another's line there", inside.Known{Nodes: one, Offices: []ledger.Office{north, south}, Alone: true}, "north", "+45 33 12 34 56", ""},
		{"a department's there", inside.Known{Nodes: one, Offices: []ledger.Office{north}, Alone: true, Rules: routing.Rules{Departments: []fax.Department{ward}}}, "north", "5550142", ""},
	} {
		c.known.Place, c.known.Node = berlin, "north"
		at := map[string]numbering.Place{"north": berlin, "south": copenhagen}[c.home]
		n, err := phone.Read(c.to)
		if err != nil {
			t.Fatal(err)
		}
		j := fax.Job{Home: c.home, Number: c.to, To: at.Canonical(n) + n.After}
		if j.To[0] != '+' {
			j.Site = siteOf(c.known.Nodes, c.home)
		}
		d := inside.New(c.known)
		f, ok := d.Arrival(&j, func(string) time.Time { return time.Unix(0, 0) })
		if ok != (c.want != "") || f.Node != c.want {
			t.Errorf("%s: %s from %s is answered by %q, %v; want %q", c.what, j.To, c.home, f.Node, ok, c.want)
		}
		if ok && !slices.Contains(d.Goals(), queue.Goal{Number: j.To, Site: j.Site}) {
			t.Errorf("%s: nobody looks for jobs to %s", c.what, j.To)
		}
	}
}

func siteOf(nodes []fax.Node, name string) string {
	return nodes[slices.IndexFunc(nodes, func(n fax.Node) bool { return n.Name == name })].Site
}

// An internal delivery has the same sender and recipients as a call from the sender's line.
func TestArrival(t *testing.T) {
	d := inside.New(inside.Known{Nodes: []fax.Node{{Name: "north"}}, Place: berlin, Node: "north", Offices: []ledger.Office{lines("north", berlin, "030 5550100", "030 5550101")},
		Rules: routing.Rules{
			Routes: []fax.Route{{Number: "", Accounts: []string{"reception"}}, {Number: "+49 30 5550100", Accounts: []string{"records"}},
				{Number: "5550100", Caller: "0305550101", Accounts: []string{"lab"}}},
			Departments: []fax.Department{{Name: "ward", Lines: []string{"north/line2"}}},
		}})
	now := func(zone string) time.Time {
		return time.Date(2026, 7, 1, 12, 0, 0, 0, time.FixedZone("in "+zone, 7200))
	}
	f, ok := d.Arrival(&fax.Job{Home: "north", Number: "555 0100", To: "+49305550100"}, now)
	if !ok || f.Called != "030 5550100" || f.Caller != "030 5550101" || f.Remote != "ID 030 5550101" || !slices.Equal(f.Assigned, []string{"lab"}) || f.Departments != nil {
		t.Errorf("from the other line: %+v", f)
	}
	if h := f.Header; h == nil || *h != (fax.PageHeader{At: fax.At(now("")), Zone: "in north", Offset: 7200, Name: "Clinic north", Number: "030 5550101", To: "555 0100"}) {
		t.Errorf("header %+v", h)
	}
	if f, ok := d.Arrival(&fax.Job{Home: "north", Number: "5550101", To: "+49305550101"}, now); !ok || f.Assigned != nil || !slices.Equal(f.Departments, []string{"ward"}) {
		t.Errorf("to the line of a department: %+v", f)
	}
}
