//go:build linux

package scenario

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserMaintenance checks that the page follows the state of the lines while the user
// corrects a rejected form.
func TestBrowserMaintenance(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestAdminForms")
	tab := startChromium(t)
	w := newWard(t)
	b := tab(w.url, 1280, 800)
	b.signIn("admin", adminPassword)
	b.open("/admin/nodes")
	const (
		field   = `document.querySelector("form.entry [name=name]")`
		drained = `String(document.querySelector("main").innerText.includes("Drained since"))`
	)
	node := b.script(`document.querySelector("input[name=node]").value`)
	for _, resume := range []bool{false, true} {
		b.script(field + `.value = "a/b"; ` + field + `.focus(); ""`)
		if err := w.admin.Drain(t.Context(), fax.Drain{Node: node, Resume: resume}); err != nil {
			t.Fatal(err)
		}
		w.awaitScript(b, drained, map[bool]string{false: "true", true: "false"}[resume])
		if got := b.script(`String(document.activeElement.value)`); got != "a/b" {
			t.Errorf("the focused field holds %q", got)
		}
		if !resume {
			b.script(field + `.form.requestSubmit(); ""`)
			b.awaitText(`which names may not have`)
			w.awaitScript(b, "document.readyState", "complete")
		}
	}
}
