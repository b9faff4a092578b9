package send

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/header"
)

func TestReceiptMatchesPagesWithWarning(t *testing.T) {
	page := t4.NewBitmap(1728, 400)
	page.Pix[1000] = 0xff
	receipt := fmt.Sprintf("  1 %x\n", page.Sum())
	incomplete := header.JobNotice([]string{"The forwarded fax was received incomplete."})
	damaged := header.JobNotice([]string{"The forwarded fax was received with damaged scan lines (3)."})
	for _, c := range []struct {
		page    *t4.Bitmap
		strip   string
		matches bool
	}{
		{page, "", true},
		{page, incomplete, true},
		{page, damaged, true},
		{page, "Double the dose.", false},
		{t4.NewBitmap(1728, 400), incomplete, false},
	} {
		saved, err := header.NoticeBelow(c.page, t4.Fine, c.strip)
		if err != nil {
			t.Fatal(err)
		}
		var file bytes.Buffer
		w := tiff.NewWriter(&file, tiff.Options{})
		if err := errors.Join(w.WritePage(saved, t4.Fine), w.Close()); err != nil {
			t.Fatal(err)
		}
		a := app{&cli.App{Terminal: terminal.Terminal{In: &file}}}
		if err := a.comparePages(cli.Stdout, receipt); (err == nil) != c.matches {
			t.Errorf("with the strip %q: %v", c.strip, err)
		}
	}
}
