package inbox

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/desktop"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// showFunc shows a desktop notification; see desktop.Notifier.Show.
type showFunc func(ctx context.Context, text, link string) error

// openDesktop connects to the desktop. If that fails and notify-send is installed, show runs that
// program instead: the desktop may start later, and WSL has replacements that need no session bus.
func openDesktop(ctx context.Context) (show showFunc, disconnect func(), err error) {
	screen, err := desktop.Open(ctx)
	if err == nil {
		d := &reconnectingDesktop{screen}
		return d.show, d.close, nil
	}
	if _, missing := exec.LookPath("notify-send"); missing != nil {
		return nil, nil, err
	}
	return func(ctx context.Context, text, _ string) error { return desktop.NotifySend(ctx, text) }, func() {}, nil
}

// reconnectingDesktop shows notifications across restarts of the session bus. It is not safe for
// concurrent use.
type reconnectingDesktop struct{ screen *desktop.Notifier }

func (d *reconnectingDesktop) show(ctx context.Context, text, link string) error {
	err := d.screen.Show(ctx, text, link)
	if err == nil {
		return nil
	}
	select {
	case <-d.screen.Gone():
	default:
		return err
	}
	screen, err := desktop.Open(ctx)
	if err != nil {
		return err // the next notification retries
	}
	d.screen.Close()
	d.screen = screen
	return screen.Show(ctx, text, link)
}

func (d *reconnectingDesktop) close() { d.screen.Close() }

// soundTimeout bounds the program that plays a sound.
const soundTimeout = 10 * time.Second

// powerShellSound plays the Windows sound named by FAXMESH_SOUND.
const powerShellSound = `(New-Object System.Media.SoundPlayer "$env:SystemRoot\Media\$env:FAXMESH_SOUND.wav").PlaySync()`

// player returns the command that plays a named system sound, such as message-new-instant
// (freedesktop), Glass (macOS) or chimes (Windows).
func player(system, name string) (program string, args, env []string) {
	switch system {
	case "darwin":
		return "afplay", []string{"/System/Library/Sounds/" + name + ".aiff"}, nil
	case "windows":
		return "powershell", []string{"-NoProfile", "-NonInteractive", "-Command", powerShellSound}, []string{"FAXMESH_SOUND=" + name}
	}
	return "canberra-gtk-play", []string{"--id", name}, nil
}

// playInBackground starts a sound, unless name is empty or another sound is playing.
func (a *app) playInBackground(ctx context.Context, name string) {
	if name != "" && a.Playing.TryLock() {
		go func() {
			defer a.Playing.Unlock()
			a.Warn(a.play(context.WithoutCancel(ctx), name))
		}()
	}
}

// awaitSound waits until the sound that is playing has ended.
func (a *app) awaitSound() {
	a.Playing.Lock()
	defer a.Playing.Unlock()
}

// play plays a sound, falling back to the terminal bell.
func (a *app) play(ctx context.Context, name string) error {
	if name == cli.Bell {
		a.ringBell()
		return nil
	}
	if !cli.ValidSoundName(name) {
		return fmt.Errorf("invalid sound name %.40q in your profile", name)
	}
	ctx, cancel := context.WithTimeout(ctx, soundTimeout)
	defer cancel()
	program, args, env := player(runtime.GOOS, name)
	cmd := desktop.Background(exec.CommandContext(ctx, program, args...))
	cmd.Env = append(os.Environ(), env...)
	if err := cmd.Run(); err != nil {
		a.ringBell()
		return fmt.Errorf("cannot play sound %s with %s: %w; set sound.* in your profile to %s or off", name, program, err, cli.Bell)
	}
	return nil
}

func (a *app) ringBell() {
	if a.Lively() {
		fmt.Fprint(a.Out, "\a")
	}
}

// hookTimeout bounds each run of the --exec command.
const hookTimeout = time.Minute

// hook runs a shell command for an event. The event is passed in the environment and as
// JSON on standard input, never as part of the command.
type hook struct {
	command string // as given to --exec
	errs    io.Writer
}

func (h hook) run(ctx context.Context, d clientlib.Delivery) error {
	ctx, cancel := context.WithTimeout(ctx, hookTimeout)
	defer cancel()
	line, err := json.Marshal(eventLine{Event: d.Event, Via: string(d.Via), From: d.Node})
	if err != nil {
		return err
	}
	cmd := cli.Shell(ctx, h.command)
	cmd.Stdin = bytes.NewReader(append(line, '\n'))
	cmd.Stdout, cmd.Stderr = h.errs, h.errs // standard output is reserved for events
	cmd.WaitDelay = time.Second
	cmd.Env = os.Environ()
	for _, variable := range eventEnv(d) {
		cmd.Env = append(cmd.Env, cli.SanitizeEnv(variable))
	}
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("the --exec command for event %d failed: %w", d.Event.Seq, err)
	}
	return nil
}

// eventEnv returns an event as environment variables, with control characters removed from
// untrusted text.
func eventEnv(d clientlib.Delivery) []string {
	e := d.Event
	return []string{
		"FAXMESH_EVENT=" + terminal.Clean(string(e.Kind)),
		"FAXMESH_EVENT_SEQ=" + strconv.FormatUint(e.Seq, 10),
		"FAXMESH_EVENT_ACCOUNT=" + terminal.Clean(e.Account),
		"FAXMESH_EVENT_FAX=" + terminal.Clean(e.Fax),
		"FAXMESH_EVENT_NODE=" + terminal.Clean(e.Node),
		"FAXMESH_EVENT_NUMBER=" + terminal.Clean(e.Number),
		"FAXMESH_EVENT_PAGE=" + strconv.Itoa(e.Page),
		"FAXMESH_EVENT_PAGES=" + strconv.Itoa(e.Pages),
		"FAXMESH_EVENT_TEXT=" + terminal.Clean(e.Text),
		"FAXMESH_EVENT_BY=" + terminal.Clean(e.By),
		"FAXMESH_EVENT_WORDS=" + cli.Describe(e),
	}
}
