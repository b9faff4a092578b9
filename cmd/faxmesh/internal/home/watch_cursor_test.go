package home

import (
	"fmt"
	"testing"
)

// Saving one token's cursor does not discard the others.
func TestTokenCursorsAreIndependent(t *testing.T) {
	p := Profile{t.TempDir()}
	all := map[string]uint64{}
	for i := range maxCursors {
		all[cursorKey(fmt.Sprint(i))] = 5
	}
	if err := p.Write(cursorFile, all); err != nil {
		t.Fatal(err)
	}
	if err := p.SaveTokenCursor("1", 6); err != nil {
		t.Fatal(err)
	}
	for token, want := range map[string]uint64{"1": 6, "2": 5} {
		if seen, err := p.TokenCursor(token); err != nil || seen == nil || *seen != want {
			t.Errorf("cursor of token %s is %v, %v, want %d", token, seen, err, want)
		}
	}
}
