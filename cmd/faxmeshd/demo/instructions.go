package demo

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func (s *env) printInstructions() {
	home := filepath.Join(os.TempDir(), "faxmesh-"+strings.ToLower(rand.Text()[:6]))
	program := clientProgram()
	fmt.Fprintf(s.opt.Out, `Open %s/admin/nodes
Sign in as %s with the password %q

Three sites are running, with simulated links and telephone lines. That page
lets you cut them off, and suggests what to try. The accounts records, doctor,
evening and reception have passwords of the same form, such as %q.
Papers that records files appear in a simulated records system: %s

To send a fax from another terminal:

  export FAXMESH_HOME=%s
  echo %q | %s login reception@%s --password-stdin
  echo "Hello from the demo" | %s send %s - --wait

Press Ctrl-C here to stop the demo.
`, s.sites[0].url(), admin, passwordOf(admin), passwordOf("records"), s.records.url,
		home, passwordOf("reception"), program, s.sites[1].clientAddr, program, faxNumber)
}

// clientProgram returns the command that runs faxmesh: the binary next to this one, or else
// go run if in the source tree.
func clientProgram() string {
	self, err := os.Executable()
	if err != nil {
		return "faxmesh"
	}
	beside := filepath.Join(filepath.Dir(self), "faxmesh"+filepath.Ext(self))
	if _, err := os.Stat(beside); err == nil {
		return beside
	}
	if _, err := os.Stat(filepath.Join("cmd", "faxmesh")); err == nil {
		return "go run ./cmd/faxmesh"
	}
	return "faxmesh"
}
