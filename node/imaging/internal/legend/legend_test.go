package legend

import (
	"slices"
	"strings"
	"testing"
)

var red, green, pale, black = Colour{200, 0, 0}, Colour{0, 128, 0}, Colour{255, 240, 160}, Colour{}

func TestReferences(t *testing.T) {
	for text, want := range map[string]string{
		"Values in red are out of range.":        "red",
		"My answers are below (in BLUE).":        "blue",
		"Green = done, amber=late":               "green orange",
		"Änderungen sind rot markiert":           "red",
		"Les champs en rouge sont obligatoires":  "red",
		"Medications in red must be stopped":     "red",
		"Results in green are normal":            "green",
		"The kit in BLUE includes screws":        "blue",
		"Enrolled in BLUE CROSS":                 "",
		"Sign in BLUE ink":                       "",
		"Sign in blue and return":                "",
		"Ten chairs in blue, 120 EUR":            "",
		"The rise is in red blood cells":         "",
		"A fall in red blood cells":              "",
		"Print in blue or black ink":             "",
		"Dr Green lives in Orange County":        "",
		"The Red Cross handed it in\nGreen, Ann": "",
	} {
		var got []string
		for _, r := range References(text) {
			got = append(got, r.Colour)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q refers to %q, want %q", text, got, want)
		}
	}
}

func TestLost(t *testing.T) {
	fills := []Mark{{Colour: red}, {Colour: green}, {Colour: black, Kind: Text}}
	for _, c := range []struct {
		text  string
		marks []Mark
		want  int
	}{
		{"Changes are in red.", []Mark{{Colour: red, Kind: Text}}, 1},
		{"Changes are in red.", []Mark{{Colour: green, Kind: Text}}, 0},
		{"Changes are in red.", fills, 0},
		{"The area is outlined in blue.", []Mark{{Box: Box{0, 0, 400, 300}, Kind: Image}}, 1},
		{"The area is outlined in blue.", []Mark{{Box: Box{0, 0, 90, 40}, Kind: Image}}, 0},
		{"red = late, green = done", fills, 2},
	} {
		if got := Lost(References(c.text), c.marks); len(got) != c.want {
			t.Errorf("%q with %v loses %v, want %d colours", c.text, c.marks, got, c.want)
		}
	}
}

func TestAmbiguous(t *testing.T) {
	key := func(colours ...Colour) (marks []Mark) {
		for i, c := range colours {
			y := float64(15 * i)
			marks = append(marks, Mark{Box: Box{0, y, 8, y + 8}, Colour: c, Kind: Shape}, Mark{Box: Box{12, y, 60, y + 8}, Colour: black, Kind: Text})
		}
		return marks
	}
	bars := []Mark{{Box: Box{100, 0, 120, 80}, Colour: red, Kind: Shape}, {Box: Box{130, 0, 150, 50}, Colour: green, Kind: Shape}, {Box: Box{160, 0, 180, 50}, Colour: pale, Kind: Shape}}
	for _, c := range []struct {
		name  string
		marks []Mark
		want  int
	}{
		{"two dark series", slices.Concat(bars, key(red, pale, green)), 2},
		{"a dark and a light series", slices.Concat(bars, key(red, pale)), 0},
		{"no chart", key(red, green), 0},
		{"no key", bars, 0},
		{"bullets", slices.Concat(bars, key(slices.Repeat([]Colour{red, green}, 5)...)), 0},
		{"a letter in a swatch", slices.Concat(bars, key(red, green), []Mark{{Box: Box{2, 2, 6, 6}, Colour: black, Kind: Text}}), 0},
	} {
		if got := Ambiguous(c.marks); len(got) != c.want {
			t.Errorf("%s: got the labels %v, want %d", c.name, got, c.want)
		}
	}
}
