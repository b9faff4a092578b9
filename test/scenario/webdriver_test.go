//go:build linux

package scenario

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"syscall"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

type object = map[string]any

// webDriver is a session of the W3C WebDriver protocol. It implements engine.
type webDriver struct {
	t   *testing.T
	url string
}

func startFirefox(t *testing.T) engine {
	ground.Peer(t, "firefox-esr")
	if _, err := exec.LookPath("geckodriver"); err != nil {
		t.Skip("needs geckodriver, which is not in Debian")
	}
	offline := object{"network.dns.disabled": true, "network.proxy.type": 0, "network.connectivity-service.enabled": false}
	options := object{"binary": must(exec.LookPath("firefox-esr"))(t), "args": []string{"-headless"}, "prefs": offline}
	return startWebDriver(t, object{"moz:firefoxOptions": options}, "geckodriver")
}

func startWebKit(t *testing.T) engine {
	ground.Release(t)
	ground.Peer(t, "xvfb-run", "WebKitWebDriver")
	return startWebDriver(t, object{}, "xvfb-run", "--auto-servernum", "--server-args=-screen 0 1400x1000x24", "WebKitWebDriver")
}

func startWebDriver(t *testing.T, capabilities object, command ...string) *webDriver {
	free := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	free.Close()
	home, cmd := t.TempDir(), exec.Command(command[0], append(command[1:], fmt.Sprint("--port=", free.Addr().(*net.TCPAddr).Port))...)
	cmd.Env = append(cmd.Environ(), "HOME="+home, "WEBKIT_DISABLE_COMPOSITING_MODE=1", "no_proxy=*")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	d := &webDriver{t, "http://" + free.Addr().String()}
	t.Cleanup(func() {
		_ = d.call(http.MethodDelete, "", nil, nil) // there may be no session
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM)
		_ = cmd.Wait() // reports the signal
	})
	waitUntil(t, "the driver listens", readyTimeout, func() bool { return d.call(http.MethodGet, "/status", nil, nil) == nil })
	var session struct{ SessionID string }
	d.post("/session", object{"capabilities": object{"alwaysMatch": capabilities}}, &session)
	d.url += "/session/" + session.SessionID
	d.post("/window/rect", object{"width": 1300, "height": 950}, nil)
	return d
}

// call sends a command and decodes its value into result. Both body and result may be nil.
func (d *webDriver) call(method, path string, body object, result any) error {
	var content []byte
	if body != nil {
		content = must(json.Marshal(body))(d.t)
	}
	request := must(http.NewRequest(method, d.url+path, bytes.NewReader(content)))(d.t)
	request.Header.Set("Content-Type", "application/json")
	response, err := (&http.Client{Timeout: 3 * appearTimeout}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var reply struct{ Value json.RawMessage }
	switch err := json.NewDecoder(response.Body).Decode(&reply); {
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s: %.400s", path, reply.Value)
	case err != nil || result == nil:
		return err
	}
	return json.Unmarshal(reply.Value, result)
}

func (d *webDriver) post(path string, body object, result any) {
	d.t.Helper()
	if err := d.call(http.MethodPost, path, body, result); err != nil {
		d.t.Fatal(err)
	}
}

func (d *webDriver) open(url string) { d.post("/url", object{"url": url}, nil) }

func (d *webDriver) poll(expression string) (value string) {
	if err := d.call(http.MethodPost, "/execute/sync", object{"script": "return " + expression, "args": []any{}}, &value); err != nil {
		return "the script failed: " + err.Error()
	}
	return value
}

func (d *webDriver) act(device string, steps ...object) {
	d.post("/actions", object{"actions": []object{{"type": device, "id": device, "actions": steps}}}, nil)
}

func (d *webDriver) tap(x, y int) {
	d.act("pointer", object{"type": "pointerMove", "x": x, "y": y}, object{"type": "pointerDown", "button": 0}, object{"type": "pointerUp", "button": 0})
}

func (d *webDriver) keys(text string) {
	var steps []object
	for _, key := range text {
		if key == '\r' {
			key = '\ue007'
		}
		steps = append(steps, object{"type": "keyDown", "value": string(key)}, object{"type": "keyUp", "value": string(key)})
	}
	d.act("key", steps...)
}

func (d *webDriver) upload(selector, path string) {
	var element map[string]string
	d.post("/element", object{"using": "css selector", "value": selector}, &element)
	d.post("/element/"+element["element-6066-11e4-a52e-4f735466cecf"]+"/value", object{"text": path}, nil)
}
