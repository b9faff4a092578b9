package hostcheck

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestMissingFonts(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "Caladea-Regular.ttf"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got, want := missingFonts(filepath.Join(dir, "absent"), dir), []string{"fonts-crosextra-carlito", "fonts-liberation"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Fonts("off"); got != nil {
		t.Errorf("without LibreOffice: %v", got)
	}
}
