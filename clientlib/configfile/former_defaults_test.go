package configfile

import (
	"fmt"
	"testing"
)

func TestFormerDefaultsAreNoChoice(t *testing.T) {
	for _, c := range []struct {
		age          string
		others, want int
	}{
		{"0s", 32, 32},  // as release 0.4 exported its default
		{"30d", 32, 33}, // and a choice
		{"0s", 2, 3},
	} {
		text := fmt.Sprintf("settings:\n  - name: sign-on-max-age\n    value: %q\n", c.age)
		for i := range c.others {
			text += fmt.Sprintf("  - name: other-%d\n    value: \"\"\n", i)
		}
		if f, err := Parse([]byte(text)); err != nil || len(f["settings"]) != c.want {
			t.Errorf("%+v: the file has %d settings, %v", c, len(f["settings"]), err)
		}
	}
}
