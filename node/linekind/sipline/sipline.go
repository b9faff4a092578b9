// Package sipline drives lines of TYPE=sip: a SIP trunk or PBX account with many channels.
package sipline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// Kind is the driver for SIP trunks.
var Kind = linekind.Kind{
	LineKind:  settings.LineKind{Type: "sip", Keys: keys, Check: check},
	Judge:     judge,
	OpenTrunk: open,
	Diagnose:  diagnoseWith(sip.Diagnose),
	Probe:     diagnoseWith(sip.Probe),
	CheckFiles: func(l settings.Line, o linekind.TrunkOpening) error {
		_, _, err := configure(l, o)
		return err
	},
	Examine: func(_ context.Context, l settings.Line, _ bool) (linekind.Finding, error) {
		return linekind.Finding{State: linekind.StateTrunk, Says: fmt.Sprintf("%s; check it with faxmeshd lines test %s", l.Own["SERVER"], l.Name)}, nil
	},
}

// Open opens a trunk without a settings file. Each of the given settings has the form KEY=VALUE,
// as in [LINEn].
func Open(o linekind.TrunkOpening, given ...string) (linekind.Trunk, error) {
	layer := settings.Layer{{Section: "LINE1", Key: "TYPE", Value: Kind.Type}}
	for _, s := range given {
		key, value, _ := strings.Cut(s, "=")
		layer = append(layer, settings.Setting{Section: "LINE1", Key: key, Value: value, Origin: "argument"})
	}
	v, warnings, err := settings.ForLines(Kind.LineKind).Resolve(layer)
	if err != nil {
		return nil, err
	}
	if len(warnings) > 0 {
		return nil, warnings[0]
	}
	return open(v.Server().Lines[0], o)
}

func judge(l settings.Line) error {
	_, _, err := parse(l)
	return inSection(l, err)
}

func inSection(l settings.Line, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("[%s] %w", strings.ToUpper(l.Name), err)
}

func configure(l settings.Line, o linekind.TrunkOpening) (cfg sip.Config, own blocks, err error) {
	if cfg, own, err = parse(l); err == nil {
		err = loadFiles(l.Own, o.Settings, &cfg)
	}
	cfg.Log = o.Log
	if o.Network != nil {
		cfg.UseNetwork(o.Network)
	}
	return cfg, own, inSection(l, err)
}

func diagnoseWith(run func(context.Context, sip.Config) []sip.Finding) func(context.Context, settings.Line, linekind.TrunkOpening) []linekind.Check {
	return func(ctx context.Context, l settings.Line, o linekind.TrunkOpening) []linekind.Check {
		cfg, _, err := configure(l, o)
		if err != nil {
			return []linekind.Check{{Topic: "settings", Text: err.Error()}}
		}
		return checksOf(run(ctx, cfg))
	}
}

// Diagnose implements linekind.Diagnoser.
func (t *trunk) Diagnose(ctx context.Context) []linekind.Check { return checksOf(t.sip.Diagnose(ctx)) }

func checksOf(findings []sip.Finding) (checks []linekind.Check) {
	for _, f := range findings {
		c := linekind.Check{Topic: f.Topic, OK: f.OK, Warning: f.Warning, Text: f.Text}
		if !f.OK || f.Warning {
			c.Settings = topicKeys[f.Topic]
		}
		checks = append(checks, c)
	}
	return checks
}

// topicKeys lists the settings that bear on each topic of sip.Diagnose.
var topicKeys = map[string][]string{
	"settings":     {"SIPADDRESS", "SIPPORT"},
	"media ports":  {"MEDIAPORTS", "SIPADDRESS"},
	"DNS":          {"SERVER", "PROXY"},
	"server":       {"SERVER", "PROXY", "TRANSPORT", "AUTHORITY", "PING"},
	"registration": {"USER", "AUTHUSER", "PASSWORD", "REGISTER"},
	"NAT":          {"ADVERTISE", "SIPPORT", "MEDIAPORTS"},
	"encryption":   {"TRANSPORT", "AUTHORITYPEM", "SRTP"},
}

// trunk implements linekind.Trunk.
type trunk struct {
	numberList
	sip      *sip.Trunk
	info     linekind.TrunkInfo
	station  string // the line's station ID; empty means the node's
	options  modem.Options
	values   values
	callerID match.Blocks // the number that the trunk's own calls show

	active   atomic.Bool   // not on standby
	overflow atomic.Uint32 // a modem.Refusal
	media    mediaChooser

	stop   context.CancelFunc
	ending sync.WaitGroup // the calls that an earlier process left open
}

func open(l settings.Line, o linekind.TrunkOpening) (linekind.Trunk, error) {
	cfg, own, err := configure(l, o)
	if err != nil {
		return nil, err
	}
	v := values(l.Own)
	options := modem.Options{MaxRate: modem.Ceiling(cfg.MaxBitRate), NoECM: !v.flag("ECM") || v.flag("NOECM"), NoJBIG: v.flag("NOJBIG"), ShortBlocks: true, Log: o.Log}
	t := &trunk{station: l.StationID, options: options, values: v, info: linekind.TrunkInfo{
		Name:     cmp.Or(v["TRUNK"], linekind.TrunkName(cfg.User, cfg.Server)),
		Channels: v.number("CHANNELS"), Registers: cfg.Register, Numbers: own.expand(), Blocks: own.with(l.Number),
		International: linekind.InternationalOf(v["DIALFORMAT"]),
		FixedCallerID: v["CALLERID"] != "",
	}}
	t.callerID = blocks{}.with(cfg.CallerID)
	t.media = newMediaChooser(&lessons.Cache{Overridden: overriddenLessons(l)}, v["T38"])
	cfg.Standby, cfg.Memory = cfg.Register, t.Lessons()
	cfg.Listed = t.lists
	cfg.NoChannel = func() sip.Refusal { return refusals[modem.Refusal(t.overflow.Load())] }
	var calls *journal
	var left []sip.Dialog
	if o.State != "" {
		if calls, left, err = openJournal(filepath.Join(o.State, l.Name), o.Log); err != nil {
			return nil, inSection(l, fmt.Errorf("cannot open the directory for calls in progress: %w", err))
		}
		cfg.Journal = calls
	}
	t.SetOverflow(modem.RefuseUnavailable)
	if t.sip, err = sip.Open(cfg); err != nil {
		return nil, inSection(l, fmt.Errorf("%w (SIPADDRESS, SIPPORT)", err))
	}
	var ctx context.Context
	ctx, t.stop = context.WithCancel(context.Background())
	for _, d := range left {
		t.ending.Go(func() { calls.end(ctx, t.sip, d) })
	}
	return t, nil
}

var refusals = map[modem.Refusal]sip.Refusal{modem.RefuseBusy: sip.Busy, modem.RefuseUnavailable: sip.Unavailable, modem.RefuseClosed: sip.Closed}

func (t *trunk) Info() linekind.TrunkInfo { return t.info }

// Lessons returns the cache that the node keeps in step with the cluster.
func (t *trunk) Lessons() *lessons.Cache { return t.media.lessons }

func (t *trunk) Err() error {
	s := t.sip.State()
	if errors.Is(s.Err, sip.ErrStarting) || s.Up && t.info.Registers && t.active.Load() && !s.Registered {
		return linekind.ErrConnecting
	}
	return s.Err
}

func (t *trunk) Refusal() string          { return t.sip.Refusal() }
func (t *trunk) Accepted() time.Time      { return t.sip.Accepted() }
func (t *trunk) SetAccepted(at time.Time) { t.sip.SetAccepted(at) }

func (t *trunk) SetStandby(standby bool) {
	t.active.Store(!standby)
	t.sip.SetStandby(standby && t.info.Registers)
}

func (t *trunk) SetOverflow(r modem.Refusal) { t.overflow.Store(uint32(r)) }

func (t *trunk) Close() error {
	t.stop()
	t.ending.Wait()
	return t.sip.Close()
}

func (t *trunk) Channel() modem.Modem {
	phone := t.sip.Channel()
	return &channel{Modem: modem.New(phone, t.options), phone: phone, station: t.station, media: &t.media, callerID: t.callerID}
}

// channel runs T.30 on one channel of a trunk, and chooses between T.38 and G.711.
type channel struct {
	modem.Modem
	phone    *sip.Channel
	station  string
	media    *mediaChooser
	callerID match.Blocks
	caller   string // of the last incoming call
}

func (c *channel) Send(ctx context.Context, out modem.Outgoing) modem.Report {
	if out.Trial != nil {
		return c.sendTrial(ctx, out)
	}
	out.Station = cmp.Or(out.Station, c.station)
	number, _, _ := strings.Cut(out.Number, ",") // the digits after a pause may be secret
	choice := c.media.choose(number)
	c.phone.SetOptions(sip.CallOptions{CallerID: out.CallerID, Mode: choice.mode})
	rep := c.phone.Explain(c.Modem.Send(ctx, out))
	if rep.Duration == 0 { // not answered
		return rep
	}
	if c.media.record(choice, c.phone.LastCall(), rep.Status, mediaMemory) && !choice.retry { // one remedy at a time
		rep.Known.V17, rep.Known.Slow, rep.Known.Start = out.Known.V17, out.Known.Slow, out.Known.Start
	}
	return rep
}

func (c *channel) WaitRing(ctx context.Context) (modem.Ring, error) {
	ring, err := c.Modem.WaitRing(ctx)
	c.caller = ring.Caller
	return ring, err
}

func (c *channel) Receive(ctx context.Context, in modem.Incoming) modem.Report {
	in.Station = cmp.Or(c.station, in.Station)
	choice := c.media.choose(c.caller)
	c.phone.SetOptions(sip.CallOptions{Mode: choice.mode})
	rep := c.phone.Explain(c.Modem.Receive(ctx, in))
	if !c.callerID.Contain(c.caller) { // a lesson from one test call would hide the fault from the next
		c.media.record(choice, c.phone.LastCall(), rep.Status, callerMemory)
	}
	return rep
}

// Refuse implements modem.Refuser.
func (c *channel) Refuse(r modem.Refusal) { c.phone.Refuse(refusals[r]) }
