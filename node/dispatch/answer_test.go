package dispatch_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/node/answer"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

func TestJudgeAnswer(t *testing.T) {
	const berlin = "+49305550102"
	for _, c := range []struct {
		called, heard string
		known         []string
		want          answer.Verdict
	}{
		// Stations that answered before.
		{berlin, "ST MARY'S WARD 3", []string{"St. Mary's Ward 3"}, answer.Expected},
		{berlin, "CLINIC 2", []string{"CLINIC 1", "CLINIC 2"}, answer.Expected},
		{berlin, "CLINIC 2", []string{"CLINIC 1"}, answer.Other},
		{berlin, "COPY SHOP", []string{"CLINIC"}, answer.Other},
		{berlin, "", []string{"CLINIC"}, answer.Other},
		{berlin, "", []string{"CLINIC", ""}, answer.Expected},
		{berlin, "+49 40 5550102", []string{"+49 30 5550102"}, answer.Other}, // the same digits in another city
		{berlin, "030 5550102", []string{"+49 30 5550102"}, answer.Expected},
		{berlin, "+49 30 5550103", []string{"+49 30 5550102"}, answer.Other},
		{berlin, "CLINIC 5550102", []string{"CLINIC +49305550102"}, answer.Expected},
		{berlin, "+49 69 5550102", []string{"5550102"}, answer.Other}, // a local number belongs to the called area
		{berlin, "069 550102", []string{"550102"}, answer.Other},
		{berlin, "LAB 069 5550102", []string{"LAB 5550102"}, answer.Other},
		{berlin, "+49 69 7770123", []string{"069 7770123"}, answer.Expected}, // calls are forwarded there
		{berlin, "030 5550199", []string{"5550199"}, answer.Expected},

		// An ID equal to the called number is expected, whatever answered before.
		{berlin, "+49 30 5550102", []string{"CLINIC"}, answer.Expected},
		{berlin, "+49 (0)30 5550102", []string{"CLINIC"}, answer.Expected},
		{berlin, "0049305550102", []string{"CLINIC"}, answer.Expected},
		{berlin, "030/5550102", []string{"CLINIC"}, answer.Expected},
		{berlin, "5550102", []string{"CLINIC"}, answer.Expected},
		{berlin + ",,12", "030 5550102", []string{"CLINIC"}, answer.Expected},
		{"+12125550102", "1-212-555-0102", []string{"CLINIC"}, answer.Expected},
		{"0401", "0401", nil, answer.Expected},

		// The first call.
		{berlin, "CLINIC", nil, answer.New},
		{berlin, "", nil, answer.New},
		{berlin, "CLINIC", []string{""}, answer.New},
		{berlin, "030 5550-0", nil, answer.New},     // the organisation's main number
		{berlin, "+49 30 5550199", nil, answer.New}, // a neighbouring extension
		{berlin, "110", nil, answer.New},
		{berlin, "+49 40 7770102", nil, answer.Elsewhere},
		{berlin, "040 77701023", nil, answer.Elsewhere},
		{berlin, "+45 33 12 34 56", nil, answer.Elsewhere},
		{"0401", "+45 33 12 34 56", nil, answer.New}, // an extension has no location
	} {
		if got := answer.Judge(c.called, c.heard, c.known); got != c.want {
			t.Errorf("%s answers as %q, known %q: %v, want %v", c.called, c.heard, c.known, got, c.want)
		}
	}
}

// A station that answered before is expected, and Same is symmetric.
func TestSameStation(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		id := rapid.StringMatching(`[A-C ]{0,4}[0-3+() -]{0,16}`)
		a, b := id.Draw(t, "a"), id.Draw(t, "b")
		if !answer.Same(a, a) || answer.Same(a, b) != answer.Same(b, a) {
			t.Fatalf("%q and %q: %v, the other way %v", a, b, answer.Same(a, b), answer.Same(b, a))
		}
		if v := answer.Judge("+49305550102", a, []string{b, a}); v != answer.Expected {
			t.Fatalf("%q is known, and judged %v", a, v)
		}
	})
}
