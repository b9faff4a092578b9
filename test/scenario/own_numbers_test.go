//go:build linux

package scenario

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A department's number is unproven until a call arrives. An internal fax is no proof.
func TestNumbersMoveOneAtATime(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	const number, warning = "+49305550177", "no call has arrived for +49305550177,"
	l := newLab(t)
	l.env = []string{"NCFX_TELEPHONE_CALLOWNNUMBERS=0", "NCFX_TELEPHONE_COUNTRY=DE", "NCFX_LINE1_USE=SEND", "NCFX_LINE2_USE=RECEIVE", "NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	l.exchange(t, 20, "--block", "030555017=0305550102")
	n := l.initCluster(t, "north", "0305550101", "0305550102")
	admin, c := l.administer(t, n), n.login(t, "admin", adminPassword)
	web := lockedOffice{lab: l}.signIn(t, "admin", adminPassword)
	expect := func(called bool, inside string) {
		t.Helper()
		waitUntil(t, "the number is listed as expected", commandTimeout, func() bool {
			return slices.ContainsFunc(must(c.OwnNumbers(t.Context()))(t), func(n fax.OwnNumber) bool {
				return n.Number == number && (n.LastCall != 0) == called && n.Inside == inside
			})
		})
		page, _ := web.get("/admin/routes")
		_, box, _ := strings.Cut(page, "No call has arrived")
		if box, _, _ = strings.Cut(box, "</div>"); strings.Contains(box, number[1:]) != (!called && inside != "") {
			t.Errorf("the routing page warns: %q", box)
		}
	}
	send := func() { l.mustRun(t, "faxmesh", "send", "--wait", number, l.file(t, "note.txt", []byte("test"))) }

	waitUntil(t, "the lines are listed", commandTimeout, func() bool { return len(must(c.OwnNumbers(t.Context()))(t)) == 2 })
	admin(0, warning, "department add records --member admin --number 0305550177")
	send()
	expect(false, "records")
	admin(0, "none", "numbers")
	admin(0, "", "setting set call-own-numbers "+number)
	expect(false, "")
	send()
	expect(true, "")
	admin(0, "", "setting reset call-own-numbers")
	expect(true, "records")
}
