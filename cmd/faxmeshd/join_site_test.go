package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func TestChooseSite(t *testing.T) {
	sites := fax.Sites{{ID: "Bonn", Name: "Bonn"}, {ID: "Koeln", Name: "Köln", Former: []string{"Koeln"}}}
	for answers, want := range map[string]string{"2\n": "Köln", "\n3\n0\n1\n": "Bonn", "koeln\n": "koeln", "a/b\nUlm\n": "Ulm", "Bnon\nno\n1\n": "Bonn", "Born\nyes\n": "Born"} {
		var prompts bytes.Buffer
		s := setup{name: "south", sites: sites}
		err := s.complete(&app{terminal.Terminal{In: strings.NewReader(answers), Err: &prompts}}, true)
		if err != nil || s.site != want || !strings.Contains(prompts.String(), "2  Köln") {
			t.Errorf("%q chose %q, %v\n%s", answers, s.site, err, &prompts)
		}
		const newSite = "new main site, so it gets no area code or trunk that is stored for another site (Bonn, Köln)"
		notice := newSiteNotice(sites, s.site)
		if strings.Contains(notice, newSite) != (want == "Ulm" || want == "Born") {
			t.Errorf("the notice for %s is %q", want, notice)
		}
	}
}
