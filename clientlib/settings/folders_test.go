package settings

import (
	"slices"
	"strings"
	"testing"
)

func TestOutFolders(t *testing.T) {
	dir := t.TempDir()
	resolve := func(variables ...string) (*Values, error) {
		for i := range variables {
			variables[i] = "NCFX_FOLDER" + variables[i]
		}
		v, _, err := ServerSchema.Resolve(EnvLayer(variables))
		return v, err
	}
	v, err := resolve("1_NAME=lab", "1_OUT="+dir, "2_NAME=ward", "2_OUT="+dir, "2_FORMAT=tiff", "2_SIDECAR=none")
	if err != nil {
		t.Fatal(err)
	}
	if got := v.OutFolders(); !slices.Equal(got, []OutFolder{{"lab", dir, false, false}, {"ward", dir, true, true}}) {
		t.Errorf("%+v", got)
	}
	for want, variables := range map[string][]string{
		"absolute path": {"1_NAME=lab", "1_OUT=faxes"},
		"valid NAME":    {"1_OUT=" + dir},
		"already used":  {"1_NAME=lab", "1_OUT=" + dir, "2_NAME=Lab", "2_OUT=" + dir},
	} {
		if _, err := resolve(variables...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", variables, err, want)
		}
	}
}
