package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// importRun holds the measurements of one import.
type importRun struct {
	rate, memory float64   // faxes a second; the importer's peak in MiB
	live         []float64 // seconds for each live submission
}

// measureImport runs "faxmesh admin import" against a new node without OCR, at two sizes.
func measureImport(args []string, out io.Writer) (bars []bar, err error) {
	flags := flag.NewFlagSet("import", flag.ContinueOnError)
	faxes := flags.Int("faxes", 100_000, "size of the larger archive; the other has a tenth")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "bench-import-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	const commands = "github.com/faxmesh/faxmesh/cmd/"
	if output, err := exec.Command("go", "build", "-o", dir, commands+"faxmesh", commands+"faxmeshd").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("build: %w\n%s", err, output)
	}
	var runs [2]importRun
	for i, n := range []int{*faxes / 10, *faxes} {
		r := &runs[i]
		if err := r.measure(context.Background(), dir, n, out); err != nil {
			return bars, err
		}
		name := fmt.Sprintf("%d faxes: ", n)
		fmt.Fprintf(out, "%s%.1f a second, %.1f MiB, slowest live submission %.2f s\n", name, r.rate, r.memory, slices.Max(r.live)) // removing the files may take minutes
		bars = append(bars, atLeast(name+"imported per second", r.rate, 100), info(name+"importer's peak memory, MiB", r.memory),
			atMost(fmt.Sprintf("%sslowest of %d live submissions, s", name, len(r.live)), slices.Max(r.live), 1))
	}
	return append(bars, atMost("time per fax, larger / smaller archive", runs[0].rate/runs[1].rate, 1.25),
		atMost("importer's memory, larger / smaller archive", runs[1].memory/runs[0].memory, 1.25)), nil
}

func (r *importRun) measure(ctx context.Context, programs string, faxes int, out io.Writer) error {
	dir := filepath.Join(programs, fmt.Sprint(faxes))
	page, err := writeArchive(dir, faxes)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "importing %d faxes of %d KiB\n", faxes, len(page)>>10)
	c, err := createSingle(ctx, dir, filepath.Join(programs, "faxmeshd"))
	if err != nil {
		return err
	}
	defer c.close()
	if err := c.up(ctx, c.all[0]); err != nil {
		return err
	}
	admin, err := c.login(ctx, 0)
	if err != nil {
		return err
	}
	defer admin.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, filepath.Join(programs, "faxmesh"), args...)
		cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), "FAXMESH_HOME="+filepath.Join(dir, "home")), out
		return cmd
	}
	if err := client("login", "admin@"+c.all[0].clients, "--password-file", "admin.pw").Run(); err != nil {
		return err
	}
	if err := r.watch(ctx, client("admin", "import", "faxes.csv"), faxes, admin, page); err != nil {
		return err
	}
	counts, err := admin.Counts(ctx)
	for _, n := range counts {
		if n.All {
			faxes -= n.Done
		}
	}
	if err == nil && faxes != 0 {
		err = fmt.Errorf("the node lacks %d faxes", faxes)
	}
	return err
}

// watch runs the importer, and meanwhile submits up to four distinct faxes a second.
func (r *importRun) watch(ctx context.Context, importer *exec.Cmd, faxes int, c *clientlib.Client, page []byte) error {
	begun, ended := time.Now(), make(chan error, 1)
	if err := importer.Start(); err != nil {
		return err
	}
	go func() { ended <- importer.Wait() }()
	for {
		memory, _ := residentMiB(importer.Process.Pid, "VmHWM") // it may have exited
		file, at := fmt.Append(slices.Clip(page), len(r.live)), time.Now()
		if _, err := c.Submit(ctx, fax.Order{Number: "09991", NotBefore: fax.At(at.Add(24 * time.Hour))}, bytes.NewReader(file), int64(len(file)), nil); err != nil {
			return err
		}
		r.live, r.memory = append(r.live, time.Since(at).Seconds()), max(r.memory, memory)
		select {
		case err := <-ended:
			r.rate = float64(faxes) / time.Since(begun).Seconds()
			return err
		case <-time.After(250 * time.Millisecond):
		}
	}
}

// writeArchive writes a manifest and A4 pages that differ in their pixels, and returns the last file.
func writeArchive(dir string, faxes int) ([]byte, error) {
	page, noise := t4.NewBitmap(1728, 2287), rand.New(rand.NewPCG(1, 1))
	for range 4000 { // compresses like a letter
		page.Pix[noise.IntN(len(page.Pix))] = byte(noise.Uint32())
	}
	manifest := []byte("ID,File,Time,Direction,From,To,Account,Note\n")
	var file bytes.Buffer
	for i := range faxes {
		binary.BigEndian.PutUint32(page.Pix, uint32(i))
		file.Reset()
		w, name := tiff.NewWriter(&file, tiff.Options{}), filepath.Join(dir, fmt.Sprint(i/1000), fmt.Sprint(i, ".tif"))
		if err := cmp.Or(w.WritePage(page, t4.Fine), w.Close(), os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, file.Bytes(), 0o600)); err != nil {
			return nil, err
		}
		direction := [...]string{"sent", "received", "received"}[i%3]
		manifest = fmt.Appendf(manifest, "%d,%s,%d,%s,030%s,040%[5]s,admin,%s\n", i, name, 1_500_000_000+60*i, direction, numberOf(i), nameOf(i))
	}
	return file.Bytes(), os.WriteFile(filepath.Join(dir, "faxes.csv"), manifest, 0o600)
}
