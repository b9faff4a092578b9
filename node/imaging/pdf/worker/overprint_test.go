package worker

import "testing"

func TestOverprint(t *testing.T) {
	for name, c := range map[string]struct {
		second letter
		want   bool
	}{
		"over it":     {letter{9, '2', 101, 101, 107, 109}, true},
		"clipped":     {letter{9, '2', 101, 101, 107, 109}, false},
		"beside it":   {letter{9, '2', 105, 100, 111, 108}, false},
		"next line":   {letter{9, '2', 100, 93, 106, 101}, false},
		"a shadow":    {letter{9, 'a', 101, 99, 107, 107}, false},
		"a ligature":  {letter{1, 'e', 100, 100, 106, 108}, false},
		"a watermark": {letter{9, 'D', 73, 64, 133, 144}, false},
	} {
		g := letterGrid{}
		clipped := func(int) bool { return name == "clipped" }
		g.add(letter{0, 'a', 100, 100, 106, 108}, clipped)
		if got := g.add(c.second, clipped); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
