package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cmd/faxmeshd/internal/decode"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

func (a *app) decodeCommand() *cobra.Command {
	var pages string
	var asJSON bool
	cmd := &cobra.Command{
		Use: "decode FILE", Short: "Show the fax calls in a pcap, pcapng or WAV file", Args: cobra.ExactArgs(1),
		Long: `Print the transcript and a diagnosis of each fax call in a packet capture or an
audio recording, also one made by other software. No server is needed.

> marks the signals of the fax's sender, < those of its receiver, | the network,
and = decoded pages. Times are in seconds from the start of the call.

It reads T.38, and audio with V.17, V.29 and V.27ter, but not V.34 or SRTP. A
truncated file is decoded as far as it goes, with a warning.`,
		Example: `  faxmeshd decode call.pcap
  faxmeshd decode call.wav --pages pages`,
		RunE: func(cmd *cobra.Command, args []string) error { return a.decode(cmd.Context(), args[0], pages, asJSON) },
	}
	cmd.Flags().StringVar(&pages, "pages", "", "save each page as a TIFF file in this directory")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one line of JSON for each call")
	return cmd
}

func (a *app) decode(ctx context.Context, path, pagesDir string, asJSON bool) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	defer context.AfterFunc(ctx, func() { f.Close() })()
	found, base := false, strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	err = decode.File(f, decode.Output{
		Call: func(c decode.Call) error {
			if found = true; asJSON {
				return json.NewEncoder(a.Out).Encode(c)
			}
			return a.printDecoded(c)
		},
		Page: func(call int, p document.Received) error {
			if pagesDir == "" {
				return nil
			}
			return a.saveDecoded(filepath.Join(pagesDir, fmt.Sprintf("%s-call%d-page%d.tif", base, call, p.Index+1)), p)
		},
	})
	switch {
	case err == nil || ctx.Err() != nil:
		return ctx.Err()
	case found && errors.Is(err, decode.ErrTruncated):
		fmt.Fprintf(a.Err, "warning: %v\n", err)
		return nil
	}
	return fmt.Errorf("%s: %w", path, err)
}

func (a *app) printDecoded(c decode.Call) error {
	lines := append([]string{fmt.Sprintf("call %d: %s", c.Number, c.Title)}, c.Transcript...)
	for _, text := range append(append(lines, "result: "+c.Outcome), c.Diagnosis...) {
		fmt.Fprintln(a.Out, terminal.Clean(text))
	}
	_, err := fmt.Fprintln(a.Out)
	return err
}

func (a *app) saveDecoded(path string, p document.Received) error {
	var file bytes.Buffer
	w := tiff.NewWriter(&file, tiff.Options{})
	if err := errors.Join(w.WritePage(p.Image, p.Resolution), w.Close(), os.MkdirAll(filepath.Dir(path), 0o700)); err != nil {
		return err
	}
	if err := durable.WriteFile(path, file.Bytes(), 0o600); err != nil {
		return err
	}
	fmt.Fprintln(a.Err, "saved", terminal.Clean(path))
	return nil
}
