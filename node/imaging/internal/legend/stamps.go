package legend

// Stamps returns the large, coloured texts that lie across lines of smaller text. Only their colour tells the two apart.
func Stamps(marks []Mark) (stamps []Mark) {
	const (
		minHeight, maxHeight = 16, 45 // points; larger letters show between the lines
		minCover             = 0.35
		maxCandidates        = 100
	)
	candidates := 0
	for _, m := range marks {
		if m.Kind != Text || m.Name() == "" || m.height() < minHeight || m.height() > maxHeight || m.width() < 2*m.height() {
			continue
		}
		if candidates++; candidates > maxCandidates {
			break
		}
		covered := 0.0
		for _, line := range marks {
			if line.Kind == Text && 3*line.height() < 2*m.height() && max(line.R, line.G, line.B) < 0x80 {
				covered += max(0, min(m.Right, line.Right)-max(m.Left, line.Left)) * max(0, min(m.Top, line.Top)-max(m.Bottom, line.Bottom))
			}
		}
		if covered >= minCover*m.width()*m.height() {
			stamps = append(stamps, m)
		}
	}
	return stamps
}
