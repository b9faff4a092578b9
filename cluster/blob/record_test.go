package blob

import (
	"slices"
	"strings"
	"testing"
)

func TestDamageCostsOneRecord(t *testing.T) {
	var records []record
	for _, text := range []string{"first", "second", "third"} {
		r, err := new(Store).newRecord(nil, strings.Repeat("ab", 32), []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, r)
	}
	for at := range records[1] {
		file := slices.Concat(records...)
		file[len(records[0])+at] ^= 1
		if got := parseRecords(file); len(got) != 2 || string(got[1].file()) != "third" {
			t.Errorf("damage at byte %d leaves %q", at, got)
		}
	}
}
