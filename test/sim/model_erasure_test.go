package sim

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/create"
)

// textMarker is part of every title, label, idempotency key and comment in a story.
const textMarker = "-of-a-fax:"

// planErasure makes the story end with checkErased.
func (w *world) planErasure(step) { w.erases = true }

// checkErased deletes all remaining faxes. It searches a backup that is made at once, and the files
// of all nodes an hour later. The manual allows a day for pages and recognized text, which is too long to
// simulate. Instead, checkUnreferenced shows that garbage collection is free to remove them.
func (w *world) checkErased() {
	u := w.office(step{})
	received, jobs, err := u.list(fax.Query{})
	w.must("list all faxes", err)
	for _, f := range received {
		_, err := u.Delete(w.within(), f.ID, true)
		w.must("delete a received fax", err)
	}
	for _, j := range jobs {
		if !ended(j) {
			_, err := u.Direct(w.within(), j.ID, fax.Cancelled)
			w.must("cancel a fax", err)
		}
		_, err := u.Delete(w.within(), j.ID, true)
		w.must("delete a sent fax", err)
	}
	w.tell("admin deletes all faxes")
	w.searchFiles("the next backup", w.unpackBackup(u.host), false)

	w.heal()
	w.checkSearch()
	for _, h := range w.hosts {
		w.stop(h)
	}
	time.Sleep(time.Hour - 2*time.Minute) // costs nothing while the nodes are off
	begun := time.Now()
	w.heal()
	time.Sleep(time.Until(begun.Add(65 * time.Second))) // a node cleans its files a minute after its start
	for _, h := range w.hosts {
		w.searchFiles(h.name, h.dir, true)
		w.checkUnreferenced(h)
	}
	w.checkIndexErased()
	audit{world: w, admin: w.office(step{})}.checkAlarms()
}

// checkUnreferenced reports each document that the ledger of h still names, unless it belongs to a
// draft, a signature or the activity record.
func (w *world) checkUnreferenced(h *host) {
	l := h.node.Cluster().Ledger()
	kept := map[string]bool{}
	var cursor []byte
	for {
		uses, next, err := l.DocumentUses(cursor)
		w.must("list the uses of documents", err)
		for _, u := range uses {
			if u.Kind == "draft" || u.Kind == "signature" || u.Kind == "activity" {
				kept[u.Hash] = true
			}
		}
		if next == nil {
			break
		}
		cursor = next
	}
	for hash, err := range l.DocumentHashes("") {
		w.must("list the documents", err)
		if !kept[hash] {
			w.fault(erased, "the ledger of %s still names the document %.12s", h.name, hash)
		}
	}
}

// unpackBackup restores a new backup of h, and returns the directory.
func (w *world) unpackBackup(h *host) string {
	source, err := control.ReachOver(w.net.Host(h.addr), h.dir, h.port(7487))
	w.must("reach "+h.name, err)
	defer source.Close()
	var file bytes.Buffer
	_, err = backup.Fetch(w.t.Context(), source, backup.Order{}, &file, func(backup.Progress) {})
	w.must("make a backup", err)
	spare := w.newHost(h.site)
	_, err = create.Restore(w.t.Context(), &file, w.options(spare).Node(), false)
	w.must("restore the backup", err)
	return spare.dir
}

// searchFiles reports each file below dir that has the text of a fax, or is a call log
// with its number.
func (w *world) searchFiles(name, dir string, mayHoldReadings bool) {
	w.must("search the files of "+name, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return nil // removed meanwhile
		}
		data, _ := os.ReadFile(path)
		if mayHoldReadings && strings.HasPrefix(path, filepath.Join(dir, "cluster", "documents")) {
			data = bytes.ReplaceAll(data, []byte("Page"+textMarker), nil)
		}
		isCallLog := strings.HasPrefix(path, filepath.Join(dir, "calls")) && d.Name() != "lines.json"
		if i := bytes.Index(data, []byte(textMarker)); i >= 0 {
			w.fault(erased, "%s of %s holds %q", path[len(dir)+1:], name, data[max(i-8, 0):min(i+24, len(data))])
		} else if isCallLog && bytes.Contains(data, []byte("40555")) {
			w.fault(erased, "%s of %s holds the number of a fax", path[len(dir)+1:], name)
		}
		return nil
	}))
}
