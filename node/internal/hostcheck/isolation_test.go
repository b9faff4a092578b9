package hostcheck

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/fence"
)

func TestIsolation(t *testing.T) {
	office := []string{"LibreOffice"}
	if found := Isolation(fence.Strength{}, office); len(found) != 1 || !strings.Contains(found[0].Text, "keys: LibreOffice") {
		t.Errorf("without Landlock: %v", found)
	}
	if found := append(Isolation(fence.Strength{Files: true}, office), Isolation(fence.Strength{}, nil)...); found != nil {
		t.Errorf("with Landlock, or without converters: %v", found)
	}
}
