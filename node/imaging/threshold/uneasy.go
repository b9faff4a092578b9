package threshold

// Of a page with lines all over, as millimetre paper has them: a tile has less than one in
// so many of its pels in words that are white, and one in so many tiles is like that.
const (
	leastBlank = 10
	fewBusy    = 10
)

// Greys of tiles: the darkest one where there is no black ink, how many more there are where
// there is ink, and how many there are with ink in a tinted box.
const (
	pale       = 64
	leastRange = 16
	inBox      = 80
)

// isUneasy reports whether there may be more on a page than black on white or a soft
// picture: writing on something grey, lines all over, or ink most of which is weak.
func (s *survey) isUneasy() bool {
	grey, marked, busy, inked, weak := 0, 0, 0, 0, 0
	var ranges [256]int // between the darkest and the lightest pel of a grey tile
	for i := range s.tiles {
		t := &s.tiles[i]
		if n := t.pels(); int(t.white)*2 < n {
			grey++
			ranges[t.lightest-t.darkest]++
			if marked < fewTiles && t.lightest-t.darkest >= inBox && s.hasStroke(i) {
				marked++
			}
		} else if int(t.blank)*leastBlank < n {
			busy++
		}
		if t.darkest < bright {
			inked++
		}
		if t.darkest < bright && t.darkest >= pale {
			weak++
		}
	}
	// Where there is ink, a tile has more greys than those with nothing but the ground.
	written := grey
	for _, n := range ranges[:min(2*middle(ranges[:], grey/5)+leastRange, 256)] {
		written -= n
	}
	return marked >= fewTiles && grey*4 < len(s.tiles) || grey*4 >= len(s.tiles) && written*100 >= grey || busy*fewBusy >= len(s.tiles) || weak*2 > inked && grey < len(s.tiles)/2
}

// hasStroke reports whether a row of a tile has something that is darker, or lighter, than
// what is on both sides of it. Writing has; the edge of a picture or a box has not.
func (s *survey) hasStroke(i int) bool {
	left, top := i%s.cols*tileWidth, i/s.cols*s.tileHeight
	for y := top; y < min(top+s.tileHeight, s.Height); y++ {
		least, most, rise, fall := 255, 0, 0, 0
		for _, grey := range s.Row(y)[left:min(left+tileWidth, s.Width)] {
			v := int(grey)
			least, most = min(least, v), max(most, v)
			rise, fall = max(rise, v-least), max(fall, most-v)
		}
		if min(rise, fall) >= inBox/2 {
			return true
		}
	}
	return false
}
