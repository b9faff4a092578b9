package admin

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// findIn returns a search of a record that holds entries.
func findIn(entries ...fax.Activity) func(context.Context, fax.ActivityFilter, func(fax.Activity) error) error {
	return func(_ context.Context, f fax.ActivityFilter, yield func(fax.Activity) error) error {
		known := f.After == 0
		for _, e := range entries {
			if known && (f.What == "" || f.What == e.What) && (f.Before == 0 || e.Seq < f.Before) {
				_ = yield(e)
			}
			known = known || e.Chain == f.Chain
		}
		if !known {
			return fax.Errorf(fax.Gone, "no such entry")
		}
		return nil
	}
}

func TestFollowerReportsGaps(t *testing.T) {
	path := filepath.Join(t.TempDir(), "activity.jsonl")
	if err := os.WriteFile(path, []byte(`{"seq":1,"a`), 0o600); err != nil {
		t.Fatal(err)
	}
	first, restored := fax.Activity{Seq: 1, Chain: "a"}, fax.Activity{Seq: 2, Chain: "c", What: "restore"}
	for _, record := range [][]fax.Activity{
		{first, {Seq: 2, Chain: "b"}},
		{first, restored, {Seq: 3, Chain: "d"}, {Seq: 4, Chain: "e"}},
		{first, restored, {Seq: 3, Chain: "f", What: "recover"}, {Seq: 4, Chain: "g", What: "restore"}},
		{{Seq: 8, Chain: "h"}, {Seq: 9, Chain: "i"}}, // the earlier ones have expired
	} {
		f := follower{path: path, find: findIn(record...)}
		if err := f.loadCursor(); err != nil {
			t.Fatal(err)
		}
		if err := f.catchUp(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(path)
	got := regexp.MustCompile(`.*(?:(lost)-activity|"chain":"(\w)").*`).ReplaceAllString(string(data), "$1$2")
	if err != nil || strings.Join(strings.Fields(got), " ") != `{"seq":1,"a a b lost c d e lost f g lost h i` {
		t.Errorf("%v\n%s", err, data)
	}
}
