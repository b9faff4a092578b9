//go:build unix

package hylafax

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/header"
)

const (
	hookTimeout = 10 * time.Minute
	maxSequence = 999_999_999

	// The TIFF tags from which HylaFAX reads the details of a call.
	tagImageDescription = 270
	tagDateTime         = 306
	tagFaxSubaddress    = 34909
)

// arrival is the progress of a delivery to recvq.
type arrival struct {
	Path      string
	Announced bool // FaxRcvdCmd has run
}

// receive delivers the account's open faxes to the directory dir, and marks each one as done.
func (s *session) receive(ctx context.Context, dir string) error {
	items, err := s.client.SearchFaxes(ctx, fax.Query{Own: true, Drawer: fax.Received, Trays: []fax.Tray{fax.TrayOpen}})
	for _, item := range slices.Backward(items) {
		err = errors.Join(err, s.deliver(ctx, dir, item.Received))
	}
	return err
}

func (s *session) deliver(ctx context.Context, dir string, f *fax.ReceivedFax) error {
	var a arrival
	err := receivedDir.Read(f.ID, &a)
	if errors.Is(err, fs.ErrNotExist) {
		if a.Path, err = nextFile(dir); err == nil {
			err = receivedDir.Write(f.ID, a)
		}
	}
	if err != nil {
		return err
	}
	if !a.Announced {
		callIDs := []string{plain(f.Caller), plain(f.Name), plain(f.Called)}
		if f.Fax.Pages > 0 { // faxrcvd reports a missing file as a failed call
			if err := s.store(ctx, f, a.Path, callIDs); err != nil {
				return err
			}
		}
		hookCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), hookTimeout)
		defer cancel()
		hook := cmp.Or(setting(modemConfig, "FaxRcvdCmd"), "bin/faxrcvd")
		args := append([]string{"-c", hook + ` "$@"`, "sh", a.Path, modemName, f.ID, plain(f.Warning())}, callIDs...)
		if err := exec.CommandContext(hookCtx, "/bin/sh", args...).Run(); err != nil { // faxgetty does not retry either
			s.app.Warn(fmt.Errorf("%s %s: %w", hook, a.Path, err))
		}
		if err := receivedDir.Write(f.ID, arrival{a.Path, true}); err != nil {
			return err
		}
	}
	results, err := s.client.TriageIn(ctx, fax.ListOwn, fax.ActionDone, []string{f.ID})
	if err != nil {
		return err
	} else if len(results) > 0 && results[0].Refused != "" {
		return errors.New(results[0].Refused)
	}
	return receivedDir.Remove(f.ID)
}

// nextFile takes an unused file name from the sequence that faxgetty uses too.
func nextFile(dir string) (path string, err error) {
	err = editLocked(dir+"/seqf", os.O_CREATE, func(text []byte) []byte {
		n, _ := strconv.Atoi(strings.TrimSpace(string(text))) // an invalid file restarts the sequence
		for n = max(n%maxSequence, 1); ; n++ {
			path = fmt.Sprintf("%s/fax%09d.tif", dir, n)
			if _, err := os.Lstat(path); err != nil {
				return fmt.Append(nil, n+1)
			}
		}
	})
	return path, err
}

// store writes the pages of f to path, with the tags and the modification time of a file from faxgetty.
func (s *session) store(ctx context.Context, f *fax.ReceivedFax, path string, callIDs []string) error {
	var fetched, tagged bytes.Buffer
	if _, err := s.client.Fetch(ctx, f.ID, &fetched); err != nil {
		return err
	}
	pages, err := tiff.Open(bytes.NewReader(fetched.Bytes()), int64(fetched.Len()))
	if err != nil {
		return err
	}
	w := tiff.NewWriter(&tagged, tiff.Options{})
	w.AddText(tagImageDescription, plain(f.Remote)+"\n"+strings.Join(callIDs, "\n"))
	w.AddText(tagDateTime, f.At.Time().Local().Format("2006:01:02 15:04:05"))
	w.AddText(tagFaxSubaddress, plain(f.Subaddress))
	for i := range pages.Len() {
		page, resolution, err := pages.Page(i)
		if err == nil {
			page, err = header.NoticeBelow(page, resolution, f.Warning())
		}
		if err == nil {
			err = w.WritePage(page, resolution)
		}
		if err != nil {
			return err
		}
	}
	mode, err := strconv.ParseUint(cmp.Or(setting(modemConfig, "RecvFileMode"), "0600"), 8, 9)
	if err := cmp.Or(err, w.Close()); err != nil {
		return err
	}
	return cmp.Or(settings.WriteDurably(path, tagged.Bytes(), fs.FileMode(mode)), os.Chtimes(path, time.Time{}, f.At.Time()))
}
