package manual

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/status"
)

func TestResultCodes(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/result-codes.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range status.Codes() {
		if row := fmt.Sprintf("| %d | `%s` | %s |", c, c, c.Sentence()); !strings.Contains(string(page), row) {
			t.Errorf("result-codes.md lacks the row\n%s", row)
		}
	}
}
