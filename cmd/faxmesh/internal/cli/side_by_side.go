package cli

import (
	"image"
	"image/draw"
	"os"

	"github.com/faxmesh/faxmesh/cmd/terminal/picture"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging"
)

// Page is a decoded fax page.
type Page struct {
	Image      *t4.Bitmap
	Resolution t4.Resolution
}

// ShowSideBySide draws pages in a row on one screen of standard error. Unlike Show it reads no keys, so a prompt can follow.
func (a *App) ShowSideBySide(pages []Page) error {
	const promptLines, gap = 4, 2
	screen := picture.NewScreen(picture.Chosen(os.Getenv), a.Width(), a.Height()-promptLines, picture.Cell{})
	row, used := image.NewGray(image.Rect(0, 0, screen.Width(), screen.Height())), image.Point{}
	for _, p := range pages {
		img, err := imaging.Shades(p.Image, p.Resolution, max(screen.Width()/len(pages)-gap, 1), screen.Height())
		if err != nil {
			return err
		}
		draw.Draw(row, img.Rect.Add(image.Pt(used.X, 0)), img, image.Point{}, draw.Src)
		used = image.Pt(used.X+img.Rect.Dx()+gap, max(used.Y, img.Rect.Dy()))
	}
	row.Rect.Max = used.Sub(image.Pt(gap, 0))
	return screen.Draw(a.Err, row)
}
