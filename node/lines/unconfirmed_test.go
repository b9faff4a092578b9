package lines

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// fate is the result of one transmission of a sheet.
type fate string

const (
	intact    fate = "intact"
	noisy     fate = "noisy"     // a third of the rows is damaged
	mended    fate = "mended"    // the modem replaces bad rows and reports a bad page
	vanished  fate = "vanished"  // only the post-page command arrives
	abandoned fate = "abandoned" // ECM: half of the frames, then EOR
	retrained fate = "retrained" // DCS instead of a post-page command
	dropped   fate = "dropped"   // the line drops in the page
	unended   fate = "unended"   // the line drops after the page, before its command
)

const scriptRows = 60

// transmission is one attempt to send a sheet. Its first row carries its serial number.
type transmission struct {
	serial, sheet int
	fate          fate
	last          bool
	image         *t4.Bitmap
	data          []byte // the data that arrives
	size          int    // bytes of the whole page
	confirmed     bool
}

// script is a random sender. Its record of transmissions is the oracle.
type script struct {
	t                 *testing.T
	rnd               *rand.Rand
	fates             []fate
	ecm, mmr, earlyOK bool
	dir               string // of the spool's only fax
	sheets, sheet     int
	sent              []*transmission
}

func (s *script) done() bool { return s.sheet == s.sheets }

// next returns the next transmission, or nil after the last.
func (s *script) next() *transmission {
	if s.done() {
		return nil
	}
	x := &transmission{serial: len(s.sent) + 1, sheet: s.sheet, fate: intact, last: s.sheet == s.sheets-1}
	if s.rnd.IntN(5) < 2 {
		x.fate = s.fates[s.rnd.IntN(len(s.fates))]
	}
	if n := len(s.sent); x.fate == vanished && n > 0 && s.sent[n-1].fate == vanished {
		x.fate = intact // a receiver gives up on a run of them
	}
	x.image = t4.NewBitmap(1728, scriptRows)
	x.image.Row(0)[1] = byte(x.serial)
	for y := 1; y < scriptRows; y++ {
		for i := range 8 {
			x.image.Row(y)[10+20*i+y%7] = byte(y*i + x.sheet)
		}
	}
	if x.data = t4.AppendMH(nil, x.image, t4.MHOptions{RTC: true}); s.mmr {
		x.data = t4.AppendMMR(nil, x.image)
	}
	t4.Reverse(x.data)
	switch x.size = len(x.data); x.fate {
	case noisy:
		for i := x.size / 3; i < x.size*2/3; i += 11 {
			x.data[i] ^= 0x5a
		}
	case vanished:
		x.data = nil
	case dropped, abandoned:
		x.data = x.data[:256*(1+s.rnd.IntN((x.size-1)/256))]
	}
	s.sent = append(s.sent, x)
	return x
}

// arrived returns the transmissions that had data.
func (s *script) arrived() []*transmission {
	return slices.DeleteFunc(slices.Clone(s.sent), func(x *transmission) bool { return x.fate == vanished })
}

// answered records the receiver's answer. After a rejection the sender repeats the
// sheet or goes on, at random.
func (s *script) answered(x *transmission, confirmed bool) {
	if files, _ := filepath.Glob(filepath.Join(s.dir, "page-*")); len(files) != len(s.arrived()) {
		s.t.Errorf("transmission %d was answered with %d pages on disk, want %d", x.serial, len(files), len(s.arrived()))
	}
	if x.confirmed = confirmed; confirmed || s.rnd.IntN(2) == 0 {
		s.sheet++
	}
}

// check compares the delivered fax with the transmissions.
func (s *script) check(f fax.ReceivedFax, pages []modem.Page) {
	t, want := s.t, s.arrived()
	if len(pages) != len(want) {
		t.Fatalf("%d pages in the inbox, want %d", len(pages), len(want))
	}
	marked := func(i int, kinds ...fax.FlawKind) bool {
		return slices.ContainsFunc(f.Flaws, func(x fax.Flaw) bool { return x.Page == i+1 && slices.Contains(kinds, x.Kind) })
	}
	for i, x := range want {
		got := pages[i].Image
		if got.Row(0)[1] != byte(x.serial) {
			t.Fatalf("page %d is transmission %d, want %d", i+1, got.Row(0)[1], x.serial)
		}
		if len(x.data) == x.size && x.fate != noisy && !got.Equal(x.image) {
			t.Errorf("page %d differs from what was sent", i+1)
		}
		if least := scriptRows*len(x.data)/x.size - 6; x.fate != noisy && got.Height < least {
			t.Errorf("page %d has %d rows, want at least %d", i+1, got.Height, least)
		}
		// The strip that marks missing rows begins with a black row.
		striped := bytes.Contains(got.Pix, bytes.Repeat([]byte{0xFF}, got.Stride))
		if partial := marked(i, fax.FlawPartial); striped != partial && !marked(i, fax.FlawInterrupted) || x.fate == dropped && !s.ecm && !striped {
			t.Errorf("page %d was %s; has a strip: %v; flaws: %v", i+1, x.fate, striped, f.Flaws)
		}
		if x.confirmed != (x.fate == intact) {
			t.Errorf("page %d was %s, confirmed: %v", i+1, x.fate, x.confirmed)
		}
		// Only an unconfirmed page is ever repeated, so this also marks every duplicate.
		if marked(i, fax.FlawRejected, fax.FlawInterrupted) == x.confirmed {
			t.Errorf("page %d, confirmed: %v, has the flaws %v", i+1, x.confirmed, f.Flaws)
		}
		if before := s.sent[max(x.serial-2, 0)]; before.fate == vanished && !before.last && !marked(i, fax.FlawGap) {
			t.Errorf("the gap before page %d is not marked: %v", i+1, f.Flaws)
		}
	}
	whole := s.done() && len(want) == s.sheets && !slices.ContainsFunc(want, func(x *transmission) bool { return !x.confirmed })
	if !whole && (f.Status == 0 || f.Warning() == "") || whole && len(s.sent) == s.sheets && f.Warning() != "" {
		t.Errorf("complete: %v, but status %d and warning %q", whole, f.Status, f.Warning())
	}
}

// In random calls with rejections, drops and retraining, every page whose data arrived
// is delivered once, in order, and marked unless it was confirmed.
func TestEveryPageIsKept(t *testing.T) {
	for _, class := range []string{"1", "1 with ECM", "2", "2.0", "2.1"} {
		for seed := range uint64(ground.Size(8, 200)) {
			t.Run(fmt.Sprintf("class %s/seed %d", class, seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { playScript(t, class, seed) })
			})
		}
	}
}

func playScript(t *testing.T, class string, seed uint64) {
	dir := t.TempDir()
	s := &script{t: t, rnd: rand.New(rand.NewPCG(seed, uint64(len(class)+int(class[len(class)-1])))), dir: filepath.Join(dir, "spool", "id1")}
	s.sheets = 1 + s.rnd.IntN(4)
	var m modem.Modem
	var call func()
	switch class {
	case "1":
		s.fates = []fate{noisy, noisy, vanished, retrained, dropped, unended}
		m, call = class1Call(t, s)
	case "1 with ECM":
		s.fates, s.ecm, s.mmr = []fate{abandoned, retrained, dropped, unended}, true, seed%2 == 0
		m, call = class1Call(t, s)
	default:
		s.fates, s.earlyOK = []fate{noisy, mended, vanished, dropped, unended}, seed%3 == 0
		m, call = class2Call(t, class, s)
	}
	d, ended := newDelivered(), make(chan string, 1)
	cfg := config(dir, m, d, &states{})
	cfg.Called = func(_, outcome string) { ended <- outcome }
	l, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	defer func() {
		if text, _ := l.Transcript("id1"); t.Failed() {
			for _, x := range s.sent {
				t.Logf("sheet %d: %s", x.sheet+1, x.fate)
			}
			t.Log(text)
		}
	}()
	call()
	<-ended
	synctest.Wait()
	if want := min(len(s.arrived()), 1); len(d.faxes) != want {
		t.Fatalf("%d faxes were delivered, want %d", len(d.faxes), want)
	} else if want == 1 {
		s.check(<-d.faxes, <-d.pages)
	}
}

// A crash at any write leaves the rejected page with its mark, or neither.
func TestRejectedPageAfterCrash(t *testing.T) {
	for writes, want := range map[int]struct{ pages, flaws int }{2: {1, 0}, 3: {1, 0}, 4: {2, 1}} {
		dir := t.TempDir()
		s, err := openSpool(dir, plaintext{})
		if err != nil {
			t.Fatal(err)
		}
		write, left := s.write, writes
		s.write = func(path string, data []byte, mode fs.FileMode) error {
			if left--; left < 0 {
				return errors.New("crashed")
			}
			return write(path, data, mode)
		}
		in := s.intake(fax.ReceivedFax{ID: "aa"})
		if err := in.store(t.Context(), modem.ReceivedPage{Image: page(1)}); err != nil {
			t.Fatal(err)
		}
		if err := in.keep(t.Context(), modem.ReceivedPage{Index: 1, Image: page(2), Fault: modem.Rejected}); (err == nil) != (want.pages == 2) {
			t.Errorf("after %d writes: %v", writes, err)
		}
		if s, err = openSpool(dir, plaintext{}); err != nil {
			t.Fatal(err)
		}
		f, pages, err := s.load("aa")
		if err != nil || pages.Len() != want.pages || len(f.Flaws) != want.flaws || f.Status == 0 {
			t.Errorf("after %d writes: %+v, %v; want %+v", writes, f, err, want)
		}
	}
}

// A flaw belongs to its own document, also when the rejected page begins one.
func TestFlawsOfSeveralDocuments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, d := newFake(), newDelivered()
		m.receive = func(ctx context.Context, in modem.Incoming) modem.Report {
			if err := errors.Join(
				in.Store(ctx, modem.ReceivedPage{Image: page(1)}),
				in.Keep(ctx, modem.ReceivedPage{Index: 1, Separate: true, Image: page(2), Fault: modem.Rejected}),
				in.Store(ctx, modem.ReceivedPage{Index: 1, Image: page(3)}),
				in.Store(ctx, modem.ReceivedPage{Index: 2, Separate: true, Image: page(4)}),
			); err != nil {
				t.Error(err)
			}
			return modem.Report{}
		}
		l, err := Open(config(t.TempDir(), m, d, &states{}))
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		m.rings <- modem.Ring{}
		var got []string
		for range 3 {
			f, pages := <-d.faxes, <-d.pages
			got = append(got, fmt.Sprint(len(pages), status.Code(f.Status), f.Flaws))
		}
		if all, want := strings.Join(got, "; "), "1 ok []; 2 page-faults [{1 rejected}]; 1 ok []"; all != want {
			t.Errorf("got %s, want %s", all, want)
		}
	})
}
