//go:build linux

package scenario

import (
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserBranches adds a branch, grows the cluster to 40 sites, and changes the branch's kind.
// No branch's server is started, so Sites names each of them twice, which makes it tallest.
func TestBrowserBranches(t *testing.T) {
	t.Parallel()
	ground.Long(t)
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480", "NCFX_NODE_SITE=Head office"}
	office := l.initCluster(t, "office")
	l.env = nil
	admin := office.login(t, "admin", adminPassword)
	l.file(t, "token", []byte(must(admin.NewToken(t.Context(), 39, 1))(t)))
	join := func(site string, number int) *node {
		n := l.newNode(fmt.Sprint("fax", number), number)
		l.mustRun(t, "faxmeshd", slices.Concat([]string{"join", "--token-file", "token", "--site", site}, n.flags(nil), []string{office.clusterAddr})...)
		return n
	}
	b := tab("http://"+l.ip+":7480", 1366, 768)
	b.signIn("admin", adminPassword)

	b.open("/admin/join")
	b.expect(`document.querySelectorAll("[name=kind]:checked").length`, "0")
	b.submit("Create join command", "Choose whether the site is a main site or a branch.", "site", "High Street")
	b.script(`document.querySelector("[name=kind][value=branch]").click(); ""`)
	b.submit("Create join command", "--site 'High Street'")
	join("High Street", 3)

	for i, site := range []string{"Data centre", "Depot"} {
		n := join(site, 1+i)
		n.prepare(t)
		n.run(t, "NCFX_WEB_PORT=0")
	}
	for number := 4; number < 40; number++ {
		site := fmt.Sprint("Market Town ", number)
		must(admin.ChangeSettings(t.Context(), []fax.SettingEdit{{Name: fax.BranchSetting, Site: site, Value: "1"}}))(t)
		join(site, number)
	}
	b.open("/admin/nodes")
	b.expect(`[".site", ".one-liners li"].map(s => document.querySelectorAll(s).length)`, "3,37")
	b.expect(`document.querySelector(".faults li").querySelectorAll("a").length`, "37")
	b.expect(`Math.max(3, Math.ceil((document.querySelector("main > :last-child").getBoundingClientRect().bottom + scrollY) / innerHeight))`, "3")
	b.auditPage()

	b.open(b.script(`document.querySelector(".one-liners a").pathname`))
	b.awaitText("has no standing vote")
	b.auditPage()
	b.submit("Make it a main site", "Make it a branch")
	b.open("/admin/nodes")
	b.expect(`[".site", ".one-liners li"].map(s => document.querySelectorAll(s).length)`, "4,36")
}
