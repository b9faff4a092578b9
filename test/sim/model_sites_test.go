package sim

import (
	"fmt"
	"net/url"
)

// renameSite renames the site of h, which may be down or cut off, and returns the new name. The files
// of h and of its replacements keep the first name. Sometimes h's file gets the new one, which a
// restore or the loss of a site can turn into an unknown name.
func (w *world) renameSite(u *session, h *host, s step) string {
	name := fmt.Sprint(h.site, " ", w.step)
	_, err := u.web("/admin/nodes/rename", url.Values{"site": {h.site}, "name": {name}})
	w.must("rename a site", err)
	w.tell("admin at %s: rename the site %s to %s", u.host.name, h.site, name)
	if s.who%3 == 0 {
		h.spelling = name
	}
	nodes, err := u.Cluster(w.within())
	w.must("list the nodes", err)
	for _, n := range nodes {
		if n.Node.Name == h.name && n.Node.Site != name {
			w.fault(takesEffect, "%s is at the site %q, want %q", h.name, n.Node.Site, name)
		}
	}
	return name
}
