//go:build linux

package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/test/ground"
)

const houseCover = "font 20 bold\ntext {from.company}\nfont 11\nrow To | {to.name}\nrow Date | {date} {time}\nrow Pages | {pages} in all\ntext {comments}\n"

// TestCovers checks that a node renders the configured cover page with the sender's
// profile, and does not start with an invalid template.
func TestCovers(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north")
	north.proc.stop(t)
	settings := filepath.Join(l.path("north"), "DATA", "NCFXSERVER.DAT")
	raw, err := os.ReadFile(settings)
	if err != nil {
		t.Fatal(err)
	}
	named := strings.Replace(string(raw), ";TEMPLATE=", "TEMPLATE=house.cover", 1)
	if named == string(raw) {
		t.Fatal("the settings do not show TEMPLATE")
	}
	template := filepath.Join(filepath.Dir(settings), "house.cover")
	for name, text := range map[string]string{settings: named, template: "text {nobody}\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l.mustFail(t, nil, 1, []string{"house.cover:1: unknown field {nobody}"}, "faxmeshd", "run", "--data", "north")
	if err := os.WriteFile(template, []byte(houseCover), 0o600); err != nil {
		t.Fatal(err)
	}
	north.run(t)
	l.mustRun(t, "faxmesh", "login", "admin@"+north.clientAddr, "--password-file", l.path("admin.pw"))
	l.mustRun(t, "faxmesh", "profile", "set", "cover.company=Städtisches Krankenhaus")
	letter := l.file(t, "letter.txt", []byte("Dear colleague\n"))
	l.mustRun(t, "faxmesh", "send", "0301", letter, "--to-name", "Łukasz", "--comments", "Please call back.")
	l.mustFail(t, nil, 1, []string{"no font has the character '\\ue123'", "[COVER] FONTS"}, "faxmesh", "send", "0301", letter, "--to-name", "\ue123")

	ctx, cancel := requestContext(t)
	defer cancel()
	c := north.login(t, "admin", adminPassword)
	defer c.Close()
	jobs, err := c.Jobs(ctx, fax.JobFilter{})
	if err != nil || len(jobs) != 1 || jobs[0].Fax.Pages != 2 {
		t.Fatalf("%+v, %v", jobs, err)
	}
	var file bytes.Buffer
	if _, err := c.Fetch(ctx, jobs[0].ID, &file); err != nil {
		t.Fatal(err)
	}
	f, err := tiff.Open(bytes.NewReader(file.Bytes()), int64(file.Len()))
	if err != nil || f.Len() != 2 {
		t.Fatal(err)
	}
	first, res, err := f.Page(0)
	if err != nil {
		t.Fatal(err)
	}
	house, err := cover.Parse("house", houseCover)
	if err != nil {
		t.Fatal(err)
	}
	fonts, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	// The client sent its time zone, which is this machine's.
	_, east := jobs[0].Submitted.Time().Local().Zone()
	want, err := house.Draw(fonts, &fax.Cover{ToName: "Łukasz", FromName: "admin", FromCompany: "Städtisches Krankenhaus", Comments: "Please call back.", Zone: east / 60},
		cover.Facts{ID: jobs[0].ID, Number: "0301", At: jobs[0].Submitted.Time(), Pages: 1}, t4.Fine, first.Width)
	if err != nil || res != t4.Fine || !want[0].Equal(first) {
		t.Errorf("another cover page is sent, at %v, %v", res, err)
	}
	north.proc.stop(t)
}
