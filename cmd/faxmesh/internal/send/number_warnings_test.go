package send

import (
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func TestChooseNumber(t *testing.T) {
	d := fax.Doubt{Number: "5550102", Choices: []string{"+49305550102", "+49895550102"}}
	for answer, want := range map[string]string{"1": d.Choices[0], "2": d.Choices[1], "": "", "y": "", "3": ""} {
		a := app{&cli.App{Terminal: terminal.Terminal{In: strings.NewReader(answer + "\n"), Out: io.Discard, Err: io.Discard}}}
		if got, err := a.chooseNumber(d, nil); got != want || (err == nil) != (want != "") {
			t.Errorf("the answer %q chooses %q, %v", answer, got, err)
		}
	}
}
