package dialplan

import "fmt"

// Tested is the result of evaluating one rule for a number.
type Tested struct {
	*Rule
	Matches bool
	Says    string // an explanation; "" for a matching rule that names lines
}

// Test evaluates the dial rules for number and explains why each does or does not match. It
// omits legacy dial rules that do not match, since there may be thousands.
func (p *Plan) Test(number, site string) (tested []Tested) {
	last := ""
	for i := range p.rules {
		r := &p.rules[i]
		wildcard, fits := match(r.Numbers, normalize(number))
		t := Tested{Rule: r, Matches: fits && r.Inside == site && last == ""}
		switch {
		case last != "":
			t.Says = "This rule was not evaluated: " + last + " is the last rule for this number."
		case r.Inside != site && r.Inside != "":
			t.Says = fmt.Sprintf("This rule is only for the extensions of the site %s.", p.from.Sites.Name(r.Inside))
		case r.Inside != site:
			t.Says = fmt.Sprintf("This rule is only for public telephone numbers; %s is an extension of the site %s.", number, p.from.Sites.Name(site))
		case !fits:
			t.Says = fmt.Sprintf("%s does not match %s.", number, r.Numbers)
		case r.NamesLines():
		case r.Rewrite == "":
			last = r.Called()
			t.Says = "Any line may call the number; later rules are ignored."
		default:
			number = rewritten(r.Rewrite, wildcard)
			if public(number) {
				site = ""
			}
			t.Says = fmt.Sprintf("This rule rewrites the number to %s; later rules see the new number.", number)
		}
		if t.Matches || !r.Older {
			tested = append(tested, t)
		}
	}
	return tested
}
