package clientlib

import (
	"errors"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A node may send a fax without quorum only after reporting that it has none. If its
// response is then lost, it is added to Order.Asked.
func TestSubmitToNode(t *testing.T) {
	lost := error(&lostError{fax.Errorf(fax.Unavailable, "the connection was lost")})
	apart := fax.Errorf(fax.Apart, "cut off")
	full := fax.Errorf(fax.Full, "no room")
	unsure := fax.Errorf(fax.Unavailable, "no answer of the leader")
	for _, test := range []struct {
		name    string
		before  fax.Order
		answers []error // response to each request
		tells   []bool  // Order.Tell of each request
		again   bool
		asked   []string
	}{
		{"taken", fax.Order{}, []error{nil}, []bool{true}, false, nil},
		{"lost at a node that has not said that it is cut off", fax.Order{}, []error{lost}, []bool{true}, true, nil},
		{"the leader is not sure", fax.Order{}, []error{unsure}, []bool{true}, true, nil},
		{"refused", fax.Order{}, []error{full}, []bool{true}, false, nil},
		{"taken alone", fax.Order{}, []error{apart, nil}, []bool{true, false}, false, nil},
		{"lost at a node that is cut off", fax.Order{}, []error{apart, lost}, []bool{true, false}, true, []string{"north"}},
		{"refused by a node that is cut off, which may have begun", fax.Order{}, []error{apart, full}, []bool{true, false}, true, []string{"north"}},
		{"an island does not dial a retried order", fax.Order{Again: true}, []error{apart, lost}, []bool{true, false}, true, nil},
		{"Asked is preserved", fax.Order{Again: true, Asked: []string{"south"}}, []error{lost}, []bool{true}, true, []string{"south"}},
		{"and stays when it is taken", fax.Order{Again: true, Asked: []string{"south"}}, []error{nil}, []bool{true}, true, []string{"south"}},
	} {
		var tells []bool
		announced := ""
		asking := func(node string) error { announced = node; return nil }
		next, err := submitToNode(test.before, "north", asking, func(o fax.Order) error {
			if dialsAlone := !o.Tell && !o.Again; dialsAlone != (announced == "north") {
				t.Errorf("%s: announced %q before %+v", test.name, announced, o)
			}
			tells = append(tells, o.Tell)
			if !slices.Equal(o.Asked, test.before.Asked) || o.Again != test.before.Again {
				t.Errorf("%s: asked with %+v", test.name, o)
			}
			return test.answers[len(tells)-1]
		})
		if last := test.answers[len(test.answers)-1]; !errors.Is(err, last) {
			t.Errorf("%s: %v, want %v", test.name, err, last)
		}
		if !slices.Equal(tells, test.tells) || next.Again != test.again || !slices.Equal(next.Asked, test.asked) {
			t.Errorf("%s: told %v, then %+v; want %v, again %v, asked %v", test.name, tells, next, test.tells, test.again, test.asked)
		}
	}
}
