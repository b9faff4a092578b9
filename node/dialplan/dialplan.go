// Package dialplan decides which of the cluster's lines may call a number.
//
// A dial plan is an ordered list of rules. The first rule that matches the number and has
// an available line gets the call. Legacy dial rules, which map a prefix to a node, come
// last, longest prefix first. If no rule applies, any line may call.
//
// For example, a rule for +49 can send calls to Germany from the German site: the cluster
// carries the document, and the telephone network only the last mile.
package dialplan

import (
	"cmp"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DownFor is the number of seconds after which a legacy dial rule falls through if its node
// has no line that can dial. It gives a new leader time to learn the state of all nodes.
const DownFor = 5

// Plan is a cluster's dial plan. It is immutable and safe for concurrent use.
type Plan struct {
	rules    []Rule
	byPrefix map[string][]int // rule indexes by the literal prefix of their patterns
	lines    []Lines          // distinct line sets named by rules
	from     Source
}

// Source is the input from which a Plan is built.
type Source struct {
	Rules []fax.PlanRule // in evaluation order
	Older []fax.DialRule
	Nodes []fax.Node
	Sites fax.Sites // for the names in explanations
}

// Rule is a dial plan rule with its lines resolved.
type Rule struct {
	fax.PlanRule
	Places Lines
	way    rune // equal for rules with the same lines and fall-through settings
}

// New builds a dial plan from src.
func New(src Source) *Plan {
	p := &Plan{byPrefix: make(map[string][]int), from: src}
	ways := make(map[string]rune)
	for _, r := range src.Rules {
		p.add(Rule{PlanRule: r}, ways)
	}
	older := slices.Clone(src.Older)
	slices.SortStableFunc(older, func(a, b fax.DialRule) int { return cmp.Compare(len(normalize(b.Prefix)), len(normalize(a.Prefix))) })
	for _, r := range older {
		p.add(Rule{PlanRule: fax.PlanRule{Older: true, Place: len(p.rules) + 1, Numbers: normalize(r.Prefix) + "*", Node: r.Node,
			Down: DownFor, Closed: DownFor, Busy: fax.Stay}}, ways)
	}
	return p
}

// Sites returns Source.Sites.
func (p *Plan) Sites() fax.Sites { return p.from.Sites }

func (p *Plan) add(r Rule, ways map[string]rune) {
	r.Places = linesOf(&r.PlanRule, p.from.Sites)
	r.Gone = len(p.from.Nodes) > 0 && !r.Places.among(p.from.Nodes)
	way := fmt.Sprintf("%q %d %d %d %t %t", r.Places, r.Down, r.Busy, r.Closed, r.Gone, public(r.Rewrite))
	if ways[way] == 0 {
		ways[way] = rune(len(ways) + 1)
	}
	r.way = ways[way]
	if r.NamesLines() && !slices.Contains(p.lines, r.Places) {
		p.lines = append(p.lines, r.Places)
	}
	prefix := literalPrefix(r.Numbers)
	p.byPrefix[prefix] = append(p.byPrefix[prefix], len(p.rules))
	p.rules = append(p.rules, r)
}

// Same reports whether two plans were built from the same configuration.
func (p *Plan) Same(other *Plan) bool {
	return p == other ||
		slices.Equal(p.lines, other.lines) &&
			slices.Equal(p.from.Older, other.from.Older) &&
			slices.Equal(p.from.Nodes, other.from.Nodes) &&
			reflect.DeepEqual(p.from.Rules, other.from.Rules)
}

// Rules returns all rules in evaluation order.
func (p *Plan) Rules() []Rule { return p.rules }

// Lines returns the distinct sets of lines that the plan's rules refer to.
func (p *Plan) Lines() []Lines { return p.lines }

// Path lists the lines that may dial a number, in the order in which they are tried.
type Path struct {
	Steps []Step // the rules that match and name lines
	Rest  Step   // the fallback for all other lines; its Rule is nil
	// Way is a key that is equal for all numbers of a site that use the same lines with the
	// same fall-through settings.
	Way string
}

// Step is one stage of a Path: a rule's lines and the number that they dial.
type Step struct {
	*Rule
	Number string // the number to dial
	Site   string // for a PBX extension, the only site that can dial it; otherwise ""
}

// Path returns the sets of lines to try for number, in order. number must not have post-dial
// digits. If number is a PBX extension, site names the PBX's site; otherwise site is "".
func (p *Plan) Path(number, site string) Path {
	path := Path{Rest: Step{Number: number, Site: site}}
	for r, wildcard := range p.matching(number, site) {
		to := path.Rest
		if r.Rewrite != "" {
			to.Number = rewritten(r.Rewrite, wildcard)
			if public(to.Number) {
				to.Site = ""
			}
		}
		switch {
		case !r.NamesLines():
			if path.Rest.Site != to.Site {
				path.Way += string(utf8.MaxRune)
			}
			path.Rest = to
		case !strings.ContainsRune(path.Way, r.way): // skip lines that an earlier step already tried
			path.Way += string(r.way)
			path.Steps = append(path.Steps, Step{r, to.Number, to.Site})
		}
	}
	return path
}

// Numbers returns every form in which the path's dial rules may dial the destination number.
func (p *Path) Numbers() []string {
	all := []string{p.Rest.Number}
	for _, s := range p.Steps {
		if !slices.Contains(all, s.Number) {
			all = append(all, s.Number)
		}
	}
	return all
}

// public reports whether number is in international form and so means the same at every
// site.
func public(number string) bool { return strings.HasPrefix(number, "+") }

// matching yields the rules that match number, each with the digits matched by its
// wildcards. After a rule that only rewrites, later rules see the new number.
func (p *Plan) matching(number, site string) iter.Seq2[*Rule, string] {
	return func(yield func(*Rule, string) bool) {
		for at := 0; ; at++ {
			number = normalize(number)
			if at = p.next(number, site, at); at < 0 {
				return
			}
			r := &p.rules[at]
			wildcard, _ := match(r.Numbers, number)
			if !yield(r, wildcard) || !r.NamesLines() && r.Rewrite == "" {
				return
			}
			if !r.NamesLines() {
				if number = rewritten(r.Rewrite, wildcard); public(number) {
					site = ""
				}
			}
		}
	}
}

// next returns the index of the first rule that matches number, searching from index start,
// or -1.
func (p *Plan) next(number, site string, start int) int {
	next := -1
	for n := range len(number) + 1 {
		of := p.byPrefix[number[:n]]
		i, _ := slices.BinarySearch(of, start)
		for ; i < len(of) && (next < 0 || of[i] < next); i++ {
			if r := &p.rules[of[i]]; r.Inside == site {
				if _, ok := match(r.Numbers, number); ok {
					next = of[i]
				}
			}
		}
	}
	return next
}
