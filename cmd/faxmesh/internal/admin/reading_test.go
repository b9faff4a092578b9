package admin

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestPendingFaxesAreNotDone(t *testing.T) {
	for want, p := range map[string]fax.ReadingProgress{
		"5 of 5 faxes done":                    {Existing: 5, Done: 5},
		"2 of 5 faxes done; reading continues": {Existing: 5, Done: 5, Pending: 3},
		"0 of 3 faxes done; reading continues": {Pending: 3},
	} {
		if got := describeRemaining(p); got != want {
			t.Errorf("%+v: got %q, want %q", p, got, want)
		}
	}
}

func TestMissingTesseractIsNamed(t *testing.T) {
	if got := describeReaders(fax.ReadingProgress{CodeNodes: []string{"north"}}); !strings.Contains(got, "install tesseract-ocr") {
		t.Error(got)
	}
}
