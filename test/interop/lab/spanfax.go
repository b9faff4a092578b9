package lab

import (
	"bufio"
	"bytes"
	"cmp"
	_ "embed"
	"encoding/binary"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"

	"github.com/faxmesh/faxmesh/modem/tiff"
)

//go:embed spanfax/spanfax.c
var spanfax []byte

// BuildSpanFax compiles a fax machine made of libspandsp into dir and returns the path of
// the binary. Its source describes the arguments.
func BuildSpanFax(dir string) (string, error) {
	program := filepath.Join(dir, "spanfax")
	build := exec.Command("gcc", "-O2", "-Wall", "-Wextra", "-Werror", "-o", program, "-xc", "-", "-lspandsp")
	build.Stdin = bytes.NewReader(spanfax)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build spanfax: %w\n%s", err, out)
	}
	return program, nil
}

// SpanCall configures one call of a SpanFax.
type SpanCall struct {
	Program string   // path returned by BuildSpanFax
	Dir     string   // for the document
	Send    Document // nil: answer and receive
	Audio   bool     // exchange A-law samples instead of UDPTL datagrams
	Switch  bool     // begin in audio and take commands; see spanfax.c
	Version int      // of T.38
	ECM     bool
	BitRate int // 4800 or 9600 limits the modems that the machine offers; 0: all
}

// SpanFax is libspandsp as one end of a call. It has no clock; Tick advances it.
type SpanFax struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	result bytes.Buffer
	file   string
}

// StartSpanFax starts a call. Finish must be called.
func StartSpanFax(c SpanCall) (*SpanFax, error) {
	f := &SpanFax{file: filepath.Join(c.Dir, "spanfax.tif")}
	mode, role, ecm := "t38", "receive", "0"
	if c.Audio {
		mode = "g711"
	}
	if c.Switch {
		mode = "switch"
	}
	if c.ECM {
		ecm = "1"
	}
	if c.Send != nil {
		role = "send"
		if err := c.Send.Save(f.file); err != nil {
			return nil, err
		}
	}
	f.cmd = exec.Command(c.Program, mode, role, f.file, strconv.Itoa(c.Version), ecm, strconv.Itoa(cmp.Or(c.BitRate, 14400)))
	f.cmd.Stderr = &f.result
	out, err := f.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	f.out = bufio.NewReader(out)
	if f.in, err = f.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	return f, f.cmd.Start()
}

// Save writes d to a TIFF file in MMR.
func (d Document) Save(name string) error { return writeTIFF(name, d, tiff.Group4) }

// Tick delivers packets, runs the machine for 20 ms and returns the packets that it sent.
// It returns false once the machine has hung up.
func (f *SpanFax) Tick(received [][]byte) (sent [][]byte, up bool) {
	var input []byte
	for _, p := range received {
		input = append(binary.BigEndian.AppendUint16(input, uint16(len(p))), p...)
	}
	if _, err := f.in.Write(append(input, 0, 0)); err != nil {
		return nil, false
	}
	for {
		var size uint16
		if err := binary.Read(f.out, binary.BigEndian, &size); err != nil || size == 0 {
			return sent, err == nil
		}
		p := make([]byte, size)
		if _, err := io.ReadFull(f.out, p); err != nil {
			return sent, false
		}
		sent = append(sent, p)
	}
}

// Log returns the program's messages. Call it after Finish.
func (f *SpanFax) Log() string { return f.result.String() }

// Finish hangs up and returns the pages that were sent or received, and an error if
// libspandsp counts the fax as failed.
func (f *SpanFax) Finish() (Document, error) {
	f.in.Close()
	failure := f.cmd.Wait()
	pages, err := ReadTIFF(f.file)
	if failure != nil {
		err = fmt.Errorf("libspandsp: %s: %w", &f.result, failure)
	}
	return pages, err
}
