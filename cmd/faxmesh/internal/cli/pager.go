package cli

import (
	"context"
	"fmt"
	"image"
	"io"
	"os"
	"time"

	"github.com/faxmesh/faxmesh/cmd/terminal/picture"
	"github.com/faxmesh/faxmesh/node/imaging"
)

// queryTimeout bounds the terminal's response to the graphics query.
const queryTimeout = 500 * time.Millisecond

// maxAspect is the maximum height of a drawn page, in screen widths. Longer pages are
// scaled down.
const maxAspect = 16

// Show draws pages in the terminal: one screen per key press if input is a terminal,
// otherwise all at once.
func (a *App) Show(ctx context.Context, p FaxPages, page int) (err error) {
	first, last, err := p.span(page)
	if err != nil {
		return err
	}
	protocol := picture.Chosen(os.Getenv)
	var cell picture.Cell
	var typed <-chan byte
	if a.Asking() {
		k, err := a.Keyboard()
		if err != nil {
			return err
		}
		defer func() {
			if end := k.Close(); err == nil {
				err = end
			}
		}()
		typed = k.Typed
		if protocol != picture.Blocks {
			asked, size := a.queryGraphics(ctx, k.Typed)
			if cell = size; protocol == "" {
				protocol = asked
			}
		}
	}
	s := picture.NewScreen(protocol, a.Width(), a.Height()-1, cell) // leave a line for the prompt
	g := pager{App: a, paper: p, screen: s, first: first, last: last, typed: typed}
	return g.run(ctx)
}

// queryGraphics asks the terminal for its graphics protocol and character size in pixels.
func (a *App) queryGraphics(ctx context.Context, input <-chan byte) (picture.Way, picture.Cell) {
	fmt.Fprint(a.Out, picture.Question)
	late := time.NewTimer(queryTimeout)
	defer late.Stop()
	var answer []byte
	for len(answer) < picture.MaxAnswer && !picture.Answered(answer) {
		select {
		case c, ok := <-input:
			if !ok {
				return picture.Judge(answer)
			}
			answer = append(answer, c)
		case <-late.C:
			return picture.Judge(answer)
		case <-ctx.Done():
			return picture.Judge(answer)
		}
	}
	return picture.Judge(answer)
}

type pager struct {
	*App
	paper       FaxPages
	screen      picture.Screen
	first, last int
	typed       <-chan byte // nil without a keyboard
}

// step is the pager's next move, as chosen by a key press.
type step int

const (
	forward step = iota // next screen
	nextPage
	backPage // previous page
	firstPage
	finalPage
	quit
)

// pagerKeys are the usual pager key bindings.
var pagerKeys = map[byte]step{
	' ': forward, 'f': forward, '\r': forward, '\n': forward,
	'n': nextPage, 'j': nextPage, 'p': backPage, 'k': backPage, 'b': backPage,
	'g': firstPage, 'G': finalPage,
	'q': quit, 'Q': quit, 3: quit, 4: quit, // ^C, ^D
}

func (g pager) run(ctx context.Context) error {
	for n := g.first; ; {
		to, err := g.page(ctx, n)
		if err != nil {
			return err
		}
		switch to {
		case forward, nextPage:
			n++
		case backPage:
			n = max(g.first, n-1)
		case firstPage:
			n = g.first
		case finalPage:
			n = g.last
		}
		if to == quit || n > g.last {
			return nil
		}
	}
}

// page shows fax page n one screen at a time. It returns the user's navigation choice, or a
// forward step after the last screen.
func (g pager) page(ctx context.Context, n int) (step, error) {
	b, res, err := g.paper.decode(n)
	if err != nil {
		return quit, err
	}
	img, err := imaging.Shades(b, res, g.screen.Width(), maxAspect*g.screen.Width())
	if err != nil {
		return quit, err
	}
	for top := 0; top < img.Rect.Dy(); top += g.screen.Height() {
		part := cropRows(img, top, g.screen.Height())
		if err := g.screen.Draw(g.Out, part); err != nil {
			return quit, err
		}
		rest := top+part.Rect.Dy() < img.Rect.Dy()
		if g.typed == nil || n == g.last && !rest && g.first == g.last && top == 0 {
			continue // no keyboard, or everything fits on one screen
		}
		to, err := g.prompt(ctx, n, rest)
		if err != nil || to != forward {
			return to, err
		}
	}
	return forward, nil
}

func cropRows(img *image.Gray, top, rows int) *image.Gray {
	rows = min(rows, img.Rect.Dy()-top)
	return &image.Gray{Pix: img.Pix[top*img.Stride:], Stride: img.Stride, Rect: image.Rect(0, 0, img.Rect.Dx(), rows)}
}

// prompt shows the prompt for fax page n, waits for a navigation key, erases the prompt and
// returns the chosen step.
func (g pager) prompt(ctx context.Context, n int, pageContinues bool) (step, error) {
	more := ""
	if pageContinues {
		more = ", continues"
	}
	line := fmt.Sprintf("page %d of %d%s  (space: more, n: next, p: previous, q: quit)", n, g.paper.Tiff.Len(), more)
	if _, err := fmt.Fprint(g.Out, "\r"+line[:min(len(line), max(1, g.Width()-1))]); err != nil {
		return quit, err
	}
	defer io.WriteString(g.Out, "\r\x1b[K")
	for {
		select {
		case c, ok := <-g.typed:
			if !ok {
				return quit, nil
			}
			if to, ok := pagerKeys[c]; ok {
				return to, nil
			}
		case <-ctx.Done():
			return quit, ctx.Err()
		}
	}
}
