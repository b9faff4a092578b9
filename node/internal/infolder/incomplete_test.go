package infolder

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"image"
	"image/jpeg"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (f *fixture) openForWriting(name, content string) *os.File {
	file, err := os.Create(filepath.Join(f.folder.Dir, name))
	if err == nil {
		f.Cleanup(func() { file.Close() })
		_, err = file.WriteString(content)
	}
	if err != nil {
		f.Fatal(err)
	}
	return file
}

func TestOpenFileWaits(t *testing.T) {
	if runtime.GOOS != "linux" && runtime.GOOS != "windows" {
		t.Skip("this system does not show open files")
	}
	f := newFixture(t)
	file := f.openForWriting("to=0301.txt", "A")
	f.run(0, time.Minute, 2*patience)
	f.expect("", "to=0301.txt")
	if got := f.folder.Overlooked(); !strings.Contains(got, "open for writing") {
		t.Errorf("the alarm is %q", got)
	}
	fmt.Fprint(file, "B")
	file.Close()
	if f.run(0, time.Minute); len(f.faxes) != 1 || !strings.HasPrefix(f.faxes[0], "AB ") || f.folder.Overlooked() != "" {
		t.Errorf("faxes %q, alarm %q", f.faxes, f.folder.Overlooked())
	}
}

func TestChangeAfterTaking(t *testing.T) {
	for _, when := range []string{"pending", "sent", "sent, before a restart", "never"} {
		t.Run(when, func(t *testing.T) {
			f := newFixture(t, "to=0301.txt", "A")
			var notices []Notice
			f.folder.Notify = func(_ context.Context, n Notice) error { notices = append(notices, n); return nil }
			f.state = fax.Queued
			f.run(0, time.Minute)
			for key := range f.jobs {
				f.jobs[key] = fax.Job{ID: key, Source: fax.Document{Hash: fmt.Sprintf("%x", sha256.Sum256([]byte("A"))), Size: 1}}
			}
			if f.state = fax.Done; when != "pending" {
				f.run(time.Second)
			}
			taken, _ := filepath.Glob(filepath.Join(f.folder.Dir, "*", "*", "to=0301.txt"))
			if when != "never" {
				f.write(strings.TrimPrefix(taken[0], f.folder.Dir), "AB")
			}
			if strings.HasSuffix(when, "restart") {
				f.folder = &Folder{Dir: f.folder.Dir, Notify: f.folder.Notify}
			}
			f.run(time.Second, time.Second)
			changed := when != "never"
			if len(f.faxes) != 1 || (len(notices) == 1 && notices[0].Changed) != changed || strings.Contains(f.folder.Refused(), changedReason) != changed {
				t.Errorf("faxes %q, notices %v, alarm %q", f.faxes, notices, f.folder.Refused())
			}
		})
	}
}

func TestIndexFiles(t *testing.T) {
	for name, arrivals := range map[string][][]string{
		"together":      {{"to=0301_1.txt", "A", "to=0301_1.XML", "I"}},
		"full name":     {{"to=0301_1.txt", "A", "to=0301_1.txt.xml", "I"}},
		"index first":   {{"to=0301_1.xml", "I"}, {"to=0301_1.txt", "A"}},
		"index last":    {{"to=0301_1.txt", "A"}, {"to=0301_1.dat", "I"}},
		"with sidecar":  {{"scan.txt", "A", "scan.xst", "I", "scan.json", `{"to": "0301"}`}},
		"lone document": {{"to=0301_1.xml", "A"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			for _, files := range arrivals {
				f.write(files...)
				f.run(0, 20*time.Second)
			}
			f.run(2*indexWindow, 2*patience)
			ignored, _ := filepath.Glob(filepath.Join(f.folder.Dir, ignoredDir, "*"))
			if len(f.faxes) != 1 || !strings.HasPrefix(f.faxes[0], "A ") || f.folder.Refused() != "" || (len(ignored) == 0) != (name == "lone document") {
				t.Errorf("faxes %q, ignored %q, alarm %q", f.faxes, ignored, f.folder.Refused())
			}
		})
	}
}

func TestAddressedTableBesideADocumentIsRefused(t *testing.T) {
	f := newFixture(t, "to=0301.txt", "A", "to=0301.csv", "T")
	f.run(0, 20*time.Second, 2*indexWindow)
	failed, _ := filepath.Glob(filepath.Join(f.folder.Dir, failedDir, "*", "to=0301.csv"))
	if len(f.faxes) != 1 || len(failed) != 1 || !strings.Contains(f.folder.Refused(), tableOrIndexReason) {
		t.Errorf("faxes %q, failed %q, alarm %q", f.faxes, failed, f.folder.Refused())
	}
}

func TestSubfolderIsReported(t *testing.T) {
	f := newFixture(t, "to=0301.txt", "A")
	for _, dir := range []string{"ward/4", "ward/@eaDir", "@eaDir", "#recycle"} {
		if err := os.MkdirAll(filepath.Join(f.folder.Dir, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"ward/notes.txt", "ward/@eaDir/to=0303.txt@SynoResource", "@eaDir/to=0301.txt@SynoEAStream", "#recycle/to=0304.txt"} {
		f.write(name, "B")
	}
	if f.run(0, time.Minute, time.Minute); f.folder.Overlooked() != "" {
		t.Errorf("the alarm is %q", f.folder.Overlooked())
	}
	f.write("ward/4/to=0302.txt", "C")
	if f.run(time.Minute); !strings.Contains(f.folder.Overlooked(), "to=0302.txt") || len(f.faxes) != 1 {
		t.Errorf("faxes %q, alarm %q", f.faxes, f.folder.Overlooked())
	}
}

func TestTruncatedImageWaits(t *testing.T) {
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 16, 16)), nil); err != nil {
		t.Fatal(err)
	}
	const strip = "\x02\x00" + "\x11\x01\x04\x00\x01\x00\x00\x00\x26\x00\x00\x00" + "\x17\x01\x03\x00\x01\x00\x00\x00\x04\x00\x00\x00" // 4 bytes at 38
	for format, whole := range map[string]string{
		"jpeg":           photo.String(),
		"with thumbnail": "\xff\xd8\xff\xe1\x00\x06\xff\xd8\xff\xd9" + photo.String()[2:],
		"tiff":           "II*\x00\x08\x00\x00\x00" + strip + "\x00\x00\x00\x00" + "data",
	} {
		f := newFixture(t)
		root, err := os.OpenRoot(f.folder.Dir)
		if err != nil {
			t.Fatal(err)
		}
		defer root.Close()
		for n := 4; n <= len(whole)+4; n++ {
			if f.write("to=0301.img", (whole + "tail")[:n]); isTruncatedImage(root, "to=0301.img") != (n < len(whole)) {
				t.Errorf("%s: wrong result for %d of %d bytes", format, n, len(whole))
			}
		}
		f.write("to=0301.img", whole[:len(whole)-1])
		f.run(0, time.Minute)
		f.expect("", "to=0301.img")
		if f.run(patience); len(f.faxes) != 1 {
			t.Errorf("%s: the converter never gets to judge the file", format)
		}
	}
}

func TestSidecarConsents(t *testing.T) {
	f := newFixture(t, "to=0301.txt", "A")
	f.err = fax.Errorf(fax.Incomplete, "an attachment is missing")
	f.run(0, time.Minute)
	if results := f.expect("", "failed/to=0301.txt"); !strings.Contains(results, `add \"allow_incomplete\": true to the sidecar to=0301.txt.json`) {
		t.Errorf("the result is %s", results)
	}
	f.write("to=0301.txt", "A", "to=0301.txt.json", `{"allow_incomplete": true}`)
	root, err := os.OpenRoot(f.folder.Dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if o, _, err := readRequest(root, f.Complete, "to=0301.txt", "to=0301.txt.json"); err != nil || !o.AllowIncomplete || o.AllowUnredacted {
		t.Errorf("got %+v, %v", o, err)
	}
}

func TestSuccessorDoesNotSendAgain(t *testing.T) {
	f := newFixture(t, "to=0301.txt", "A")
	f.state = fax.Queued
	f.run(0, time.Minute)
	clear(f.jobs)
	f.folder.AccountCreated = f.now.Add(time.Second)
	if f.run(time.Minute); len(f.faxes) != 1 || !strings.Contains(f.folder.Refused(), "replaced") {
		t.Errorf("faxes %q, alarm %q", f.faxes, f.folder.Refused())
	}
}

func TestSidecarChoosesDarker(t *testing.T) {
	f := newFixture(t, "to=0301.png", "A", "to=0301.png.json", `{"layout": {"image": "darker"}}`)
	root, err := os.OpenRoot(f.folder.Dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	o, _, err := readRequest(root, f.Complete, "to=0301.png", "to=0301.png.json")
	if err != nil || o.Layout.Or0().Image != fax.ImageDarker {
		t.Errorf("got %+v, %v", o, err)
	}
}
