package document

// MaxBands is how many bands of damage a page has at most.
const MaxBands = 8

// Band is the rows from one on, and before another.
type Band struct{ From, To int }

// bandsOf covers rows, which are in ascending order, with few bands: rows that lie near
// each other are in one.
func bandsOf(rows []int) []Band {
	for gap := 16; ; gap *= 2 {
		var bands []Band
		for _, y := range rows {
			if last := len(bands) - 1; last >= 0 && y-bands[last].To < gap {
				bands[last].To = y + 1
			} else {
				bands = append(bands, Band{y, y + 1})
			}
		}
		if len(bands) <= MaxBands {
			return bands
		}
	}
}
