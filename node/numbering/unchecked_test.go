package numbering

import (
	"strings"
	"testing"
)

func TestBlocklistWithoutLocation(t *testing.T) {
	nowhere, germany := Place{}, Place{Country: "DE"}
	for _, c := range []struct {
		at                     Place
		blocked, dialled, want string
	}{
		{nowhere, "+49405550777", "0405550777", "COUNTRY"},
		{nowhere, "+49405550777", "04055507771", "COUNTRY"},
		{nowhere, "+49405550777", "5550777", "COUNTRY"},
		{nowhere, "+49405550777", "*31#0405550777", "COUNTRY"},
		{nowhere, "+49405550777", "01149405550777", "COUNTRY"},
		{nowhere, "+49405550777", "0049405550777", "on the list"},
		{nowhere, "+49405550777", "0405550778", ""},
		{nowhere, "+49405550777", "0049305550777", ""},
		{nowhere, "+4533123456", "33123456", "COUNTRY"},
		{nowhere, "+49900*", "09001234567", "COUNTRY"},
		{nowhere, "+49900*", "0305550102", ""},
		{nowhere, "+49900*", "5550102", ""},
		{nowhere, "+1900*", "19005550102", "COUNTRY"},
		{nowhere, "+1900*", "9005550102", "COUNTRY"},
		{nowhere, "+1900*", "16175550102", ""},
		{nowhere, "+4940555*", "5550102", "COUNTRY"},
		{nowhere, "+882*", "011882123456", "COUNTRY"},
		{nowhere, "+882*", "0305550102", ""},
		{nowhere, "0405550777", "0049405550777", "COUNTRY"},
		{nowhere, "0900*", "00499001234567", "COUNTRY"},
		{nowhere, "0900*", "0049305550102", ""},
		{Place{Extensions: 3}, "+49405550777", "777", ""},
		{germany, "+49405550777", "5550777", "AREA"},
		{germany, "+4940555*", "5550102", "AREA"},
		{germany, "+49405550777", "0305550777", ""},
		{germany, "+4535550777", "5550777", ""},
		{Place{Country: "DE", Area: "30"}, "+49405550777", "5550777", ""},
		{Place{Country: "DE", Area: "30"}, "5550777", "0305550777", "on the list"}, // blocked before the location was set
	} {
		if got := c.at.Never(c.dialled, "", []string{c.blocked}); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s at %+v, with %s blocked: got %q, want %q", c.dialled, c.at, c.blocked, got, c.want)
		}
	}
}
