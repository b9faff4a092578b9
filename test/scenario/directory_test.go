//go:build linux

package scenario

import (
	"encoding/pem"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserAsksForDirectoryCA sets up a directory whose CA certificate is in a DER file.
func TestBrowserAsksForDirectoryCA(t *testing.T) {
	t.Parallel()
	ground.Long(t)
	tab := startChromium(t)
	server, l := directorytest.Start(t, directorytest.People(1)), newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	l.initCluster(t, "north")
	block, _ := pem.Decode(must(os.ReadFile(server.Authority))(t))
	const (
		chooser = "[data-certificate]"
		field   = `document.getElementById("DIRECTORY.AUTHORITYPEM")`
	)
	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	b.open("/admin/setup/directory")
	b.expect(field+".checkVisibility()", "false")
	b.submit(testAndSave, "unknown authority",
		"DIRECTORY.SIGNON", server.Plain+"/ou=people,o=court", "DIRECTORY.ACCOUNT", directorytest.Reader, "DIRECTORY.PASSWORD", directorytest.Password)
	b.expect(`[...document.querySelectorAll(".setting:has(.warn) textarea, .setting:has(.warn) [name]")].map(e => e.name)`, "DIRECTORY.AUTHORITYPEM")
	b.expect(`document.querySelector("`+chooser+`").checkVisibility()`, "true")
	b.do("choose the file", chromedp.SetUploadFiles(chromedp.CSS(chooser), []string{l.file(t, "ca.cer", block.Bytes)}))
	b.awaitValue(`String(`+field+`.value != "")`, "true", readyTimeout)
	b.submit(testAndSave, testPassed, "DIRECTORY.PASSWORD", directorytest.Password)
}

// TestGroupsFollowOneDirectoryServer gives two nodes directory servers that disagree about a group.
func TestGroupsFollowOneDirectoryServer(t *testing.T) {
	t.Parallel()
	ground.Long(t)
	l := newLab(t)
	password := l.file(t, "directory.pw", []byte(directorytest.Password))
	start := func(admin string, syncSeconds int) *directorytest.Server {
		server := directorytest.Start(t, directorytest.Group("admins", directorytest.DN(admin)),
			directorytest.Person("anna", "anna", "entryUUID: 00000000-0000-4000-8000-000000000001"),
			directorytest.Person("ben", "ben", "entryUUID: 00000000-0000-4000-8000-000000000002"))
		l.env = []string{"NCFX_DIRECTORY_SIGNON=" + server.Secure + "/ou=people,o=court", "NCFX_DIRECTORY_ACCOUNT=" + directorytest.Reader,
			"NCFX_DIRECTORY_PASSWORD=" + password, "NCFX_DIRECTORY_AUTHORITY=" + server.Authority, fmt.Sprint("NCFX_DIRECTORY_SYNCSECONDS=", syncSeconds)}
		return server
	}
	first := start("anna", 4)
	north := l.initCluster(t, "north")
	second := start("ben", 1)
	l.join(t, north, "south", 1)
	chief := north.login(t, "admin", adminPassword)
	l.administer(t, north)(0, "", "setting set sign-on-groups admins=administrator")
	names := func(rights fax.Rights) (all []string) {
		for _, a := range must(chief.Accounts(t.Context()))(t) {
			if a.From(fax.SourceDirectory) && a.Rights.Has(rights) {
				all = append(all, a.Name)
			}
		}
		return all
	}
	admins := func() string { return fmt.Sprint(names(fax.MayAdminister)) }
	waitUntil(t, "north's server decides", readyTimeout, func() bool { return admins() == "[anna]" })
	for _, joiner := range []string{"carla", "dirk"} {
		second.Add(directorytest.Person(joiner, joiner))
		waitUntil(t, "south has synchronized", readyTimeout, func() bool { return slices.Contains(names(0), joiner) })
		if got := admins(); got != "[anna]" {
			t.Fatalf("south has made %s the administrators", got)
		}
	}
	first.Stop()
	waitUntil(t, "south's server decides", readyTimeout, func() bool { return admins() == "[ben]" })
}
