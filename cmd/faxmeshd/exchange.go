package main

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/exchange"
)

// maxSpeed is the highest speed of simulated lines, as a multiple of real time.
const maxSpeed = 1000

type exchangeFlags struct {
	listen      string
	allowRemote bool
	config      exchange.Config
	treated     map[exchange.Treatment]*[]string
	blocks      []string
}

func (a *app) exchangeCommand() *cobra.Command {
	s := exchangeFlags{treated: map[exchange.Treatment]*[]string{
		exchange.AlwaysBusy: new([]string), exchange.NeverAnswers: new([]string), exchange.Voice: new([]string),
	}}
	cmd := &cobra.Command{
		Use:   "exchange",
		Short: "Run a simulated telephone exchange",
		Long: `Run a simulated telephone exchange. Servers connect simulated modems to it with
DEVICE=exchange:HOST:PORT and TYPE=simulated, and can then call each other. No
call reaches the real telephone network.

The exchange has no authentication, so it listens only on loopback unless
--allow-remote is given.`,
		Example: `  faxmeshd exchange --listen 127.0.0.1:7499 --speed 20
  faxmeshd exchange --noise 1e-5 --busy 0999`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.exchange(cmd.Context(), s) },
	}
	f := cmd.Flags()
	f.StringVar(&s.listen, "listen", "127.0.0.1:7499", "address to listen on for simulated modems")
	f.BoolVar(&s.allowRemote, "allow-remote", false, "allow a --listen address other than loopback")
	f.Float64Var(&s.config.Speed, "speed", 1, "simulation speed, as a multiple of real time")
	f.Uint64Var(&s.config.Seed, "seed", 1, "random seed for line noise")
	f.Float64Var(&s.config.Conditions.Image, "noise", 0, "bit error rate of page data, such as 1e-5")
	f.Float64Var(&s.config.Conditions.Control, "control-noise", 0, "bit error rate of V.21 control signals, such as 1e-6")
	f.IntVar(&s.config.Conditions.Ceiling, "max-rate", 0, "highest bit rate that the simulated lines carry, in bit/s (0: no limit)")
	f.DurationVar(&s.config.Conditions.CutAfter, "cut-after", 0, "disconnect calls after this much simulated time (0: never)")
	f.StringSliceVar(s.treated[exchange.AlwaysBusy], "busy", nil, "telephone numbers that are always busy")
	f.StringSliceVar(s.treated[exchange.NeverAnswers], "no-answer", nil, "telephone numbers that never answer")
	f.StringSliceVar(s.treated[exchange.Voice], "voice", nil, "telephone numbers answered by a voice instead of a fax machine")
	f.StringArrayVar(&s.blocks, "block", nil, "PREFIX=LINE,LINE: route calls to numbers that start with PREFIX to the first free LINE")
	flagAliases(cmd, map[string]string{"not-only-loopback": "allow-remote", "ceiling": "max-rate"})
	return cmd
}

func (s *exchangeFlags) check() error {
	c := s.config
	switch {
	case !(c.Speed > 0 && c.Speed <= maxSpeed): // also rejects NaN
		return terminal.Usagef("--speed must be above 0 and at most %d", maxSpeed)
	case !isProbability(c.Conditions.Image), !isProbability(c.Conditions.Control):
		return terminal.Usagef("--noise and --control-noise must be from 0 to 1, such as 1e-5")
	case c.Conditions.Ceiling < 0, c.Conditions.CutAfter < 0:
		return terminal.Usagef("--max-rate and --cut-after cannot be negative")
	}
	return nil
}

func (a *app) exchange(ctx context.Context, s exchangeFlags) error {
	if err := s.check(); err != nil {
		return err
	}
	ln, err := net.Listen("tcp", s.listen)
	if err != nil {
		return fault.PortError(err, "--listen", "--listen")
	}
	defer ln.Close()
	at, err := netip.ParseAddrPort(ln.Addr().String())
	if err != nil || !at.Addr().IsLoopback() && !s.allowRemote {
		return terminal.Usagef("%s is not a loopback address, and the exchange has no authentication; use --allow-remote to listen there anyway", ln.Addr())
	}
	// Events are buffered and dropped on overflow, so that a slow terminal cannot block the
	// exchange.
	events := make(chan exchange.Event, 256)
	s.config.Observe = func(e exchange.Event) {
		select {
		case events <- e:
		default:
		}
	}
	x := exchange.New(s.config)
	defer x.Close()
	for treatment, numbers := range s.treated {
		for _, number := range *numbers {
			x.Reserve(number, treatment)
		}
	}
	for _, block := range s.blocks {
		prefix, lines, found := strings.Cut(block, "=")
		if !found || lines == "" {
			return terminal.Usagef("--block %q is not PREFIX=LINE,LINE", block)
		}
		x.Block(prefix, strings.Split(lines, ",")...)
	}
	a.printLine("simulated telephone exchange on %s, speed %g; configure lines with DEVICE=exchange:%s TYPE=simulated", at, x.Speed(), at)
	served := make(chan error, 1)
	go func() { served <- exchange.Serve(ctx, ln, x) }()
	for {
		select {
		case e := <-events:
			a.printLine("%s", formatCallEvent(e))
		case err := <-served:
			return err
		}
	}
}

func formatCallEvent(e exchange.Event) string {
	who := e.From + " to " + e.Dialed
	if e.Line != "" && e.Line != e.Dialed {
		who += " (line " + e.Line + ")"
	}
	text := fmt.Sprintf("simulated call %d at %v: %s, %s", e.Call, e.At.Round(time.Millisecond), who, e.Stage)
	if e.Reason != "" {
		text += ": " + e.Reason
	}
	return text
}

// isProbability reports whether p is in [0, 1]. It is false for NaN.
func isProbability(p float64) bool { return p >= 0 && p <= 1 }
