package imaging

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// Words holds conversion options as the strings that users enter. "" and "auto" select the
// default.
type Words struct {
	Resolution string // standard, fine, superfine, best
	Paper      string // a4, letter, legal, b4, a3, own
	Fit        string // fit, fill, crop
	Turn       string // none, 90, 180, 270
	Image      string // text, picture, plain, darker
	ImageEach  string // values of Image for single sources, separated by commas; an empty one stands for Image
	Pages      string // see ParseRanges
	Margin     int    // mm
	Charset    string // encoding of plain text, one of codepage.Names
	Sheets     string // see Options
}

// best renders at the highest resolution and width. Each call then reduces the pages only
// as far as its receiver requires.
const best = "best"

var resolutions = map[string]t4.Resolution{"": {}, "auto": {}, "standard": t4.Standard, "fine": t4.Fine, "superfine": t4.Superfine, best: t4.Superfine}

var imageModes = map[string]threshold.Kind{
	"":        threshold.Auto,
	"auto":    threshold.Auto,
	"text":    threshold.Text,
	"picture": threshold.Picture,
	"plain":   threshold.Plain,
	"darker":  threshold.Darker,
}

// Wishes parses and validates the conversion options that a user entered as strings.
func Wishes(w Words) (o Options, err error) {
	var known bool
	if o.Resolution, known = resolutions[w.Resolution]; !known {
		return o, fmt.Errorf("the resolution must be auto, standard, fine, superfine or best, not %.40q", w.Resolution)
	}
	each := strings.Split(w.ImageEach, ",")
	for _, word := range append(each, w.Image) {
		if _, known := imageModes[word]; !known {
			return o, fmt.Errorf("the image mode must be auto, text, picture, plain or darker, not %.40q", word)
		}
	}
	o.Kind = imageModes[w.Image]
	if w.ImageEach != "" {
		o.Kinds = map[int]threshold.Kind{}
		for i, word := range each {
			o.Kinds[i] = imageModes[cmp.Or(word, w.Image)]
		}
	}
	o.Paper, o.Fit, o.Turn, o.Margin = Paper(auto(w.Paper)), Fit(w.Fit), Turn(auto(w.Turn)), w.Margin
	if w.Resolution == best && o.Paper == "" {
		o.Paper = OwnSize
	}
	o.Charset, o.Sheets = auto(w.Charset), w.Sheets
	if o.Pages, err = ParseRanges(w.Pages); err != nil {
		return o, err
	}
	return o, o.validate()
}

func auto(word string) string {
	if word == "auto" {
		return ""
	}
	return word
}
