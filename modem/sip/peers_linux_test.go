package sip

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

// host is the address of all peers in their network namespace. baresip ignores loopback.
const host = "10.9.0.1"

// inNamespace reports whether the test runs in a network namespace of its own. If not, it repeats
// the test in one, provided that the given programs are installed.
func inNamespace(t *testing.T, programs ...string) bool {
	ground.Peer(t)
	const inside = "FAXMESH_TEST_NAMESPACE"
	if os.Getenv(inside) != "" {
		return true
	}
	ground.Long(t, "the scripted carrier and TestStreams")
	unshare := []string{"--net", "--map-root-user", "sh", "-c", "ip link set lo up && ip addr add " + host + `/32 dev lo && exec "$@"`, "sh"}
	missing := lab.Missing(append(programs, "ip", "unshare")...)
	if missing == nil && exec.Command("unshare", append(unshare, "true")...).Run() != nil {
		missing = []string{"network namespaces"}
	}
	if missing != nil {
		t.Fatalf("not available: %v", missing)
	}
	cmd := exec.Command("unshare", append(unshare, os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=8m")...)
	cmd.Env = append(os.Environ(), inside+"=1")
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, output)
	} else {
		t.Logf("%s", output)
	}
	return false
}

// TestPeers runs real SIP software in real time.
func TestPeers(t *testing.T) {
	if !inNamespace(t, "kamailio", "rtpengine", "baresip") {
		return
	}
	dir := t.TempDir()
	roots := writeCertificate(t, dir)
	settings, err := os.ReadFile("testdata/kamailio.cfg")
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, dir, "kamailio.cfg", strings.ReplaceAll(string(settings), "$DIR", dir))
	start(t, "rtpengine", "--config-file=none", "--table=-1", "--interface="+host, "--listen-ng="+host+":2223",
		"--port-min=30000", "--port-max=30100", "--foreground", "--log-stderr", "--num-threads=1")
	start(t, "kamailio", "-f", filepath.Join(dir, "kamailio.cfg"), "-DD", "-E", "-m", "32", "-M", "8", "-Y", dir, "-w", dir)
	user := func(name string, transport Transport) Config {
		return Config{Server: host, Transport: transport, TLS: &tls.Config{RootCAs: roots}, User: name, Password: "secret", Register: true, CallerID: "+4930123400"}
	}
	registered(t, user("ready", TLS))

	var tests sync.WaitGroup // not t.Parallel, which would run only a few at a time
	defer tests.Wait()
	run := func(name string, test func(*testing.T)) { tests.Go(func() { t.Run(name, test) }) }
	for i, transport := range []Transport{UDP, TCP, TLS} {
		run("Kamailio over "+string(transport), func(t *testing.T) {
			number := fmt.Sprint(100 + i)
			faxInRealTime(t, registered(t, user("caller", transport)), registered(t, user(number, transport)), number, true)
		})
	}
	run("rtpengine as gateway", func(t *testing.T) {
		caller, called := user("caller", UDP), user("38", UDP)
		caller.Mode, called.Mode = T38First, G711
		faxInRealTime(t, registered(t, caller), registered(t, called), "38", false)
	})
	run("IPv6", func(t *testing.T) {
		called := openReal(t, Config{Server: "::1", NoPing: true})
		faxInRealTime(t, openReal(t, Config{Server: fmt.Sprint("[::1]:", called.Addr().Port()), NoPing: true}), called, "1", true)
	})
	run("diagnosis", func(t *testing.T) {
		wrongPassword, untrusted := user("test", TCP), user("test", TLS)
		wrongPassword.Password, untrusted.TLS = "wrong", nil
		for want, cfg := range map[string]*Config{"is registered for 600 seconds": new(user("test", TLS)), "check the password": &wrongPassword, "is not trusted": &untrusted} {
			if findings := fmt.Sprint(Diagnose(t.Context(), *cfg)); !strings.Contains(findings, want) {
				t.Errorf("want %q in %s", want, findings)
			}
		}
	})
	run("baresip", func(t *testing.T) {
		cfg := user("200", TLS)
		cfg.SRTP = SRTPOffer
		testBaresip(t, registered(t, cfg), dir)
	})
}

// testBaresip calls baresip in SRTP. It plays a fax machine's DIS and refuses T.38.
func testBaresip(t *testing.T, trunk *Trunk, dir string) {
	samples := make([]int16, 120*8000)
	machine := audio.New(audio.Config{NoTone: true})
	defer machine.HangUp()
	for i := 0; i < len(samples); i += audio.Block {
		if i%(5*8000) == 0 {
			go machine.Say(t.Context(), line.Signal{Kind: line.Frames, Frames: [][]byte{{0xff, 0x13, 0x80, 0x00, 0xee, 0x78}}})
			machine.Wait(t.Context())
		}
		machine.Transmit(samples[i : i+audio.Block])
	}
	var wav bytes.Buffer
	size := uint32(2 * len(samples))
	for _, field := range []any{[]byte("RIFF"), size + 36, []byte("WAVEfmt "), uint32(16), []uint16{1, 1}, []uint32{8000, 16000}, []uint16{2, 16}, []byte("data"), size, samples} {
		binary.Write(&wav, binary.LittleEndian, field)
	}
	writeFile(t, dir, "dis.wav", wav.String())
	writeFile(t, dir, "config", fmt.Sprintf("sip_listen %[1]s:5080\nnet_interface %[1]s\naudio_source aufile,%[2]s/dis.wav\naudio_player aubridge,nil\n"+
		"audio_alert aubridge,nil2\nmodule_path /usr/lib/baresip/modules\nmodule g711.so\nmodule aufile.so\nmodule aubridge.so\nmodule srtp.so\n"+
		"module_tmp account.so\nmodule_app menu.so\n", host, dir))
	writeFile(t, dir, "accounts", "<sip:201@"+host+">;auth_pass=secret;regint=600;answermode=auto;audio_codecs=PCMA;mediaenc=srtp-mand\n")
	ch := trunk.Channel()
	defer func() { t.Log(ch.Remarks()) }()
	start(t, "baresip", "-4", "-f", dir)
	eventually(t, "baresip to register and answer", func() bool {
		_, err := ch.Dial(t.Context(), "201")
		return err == nil
	})
	eventually(t, "DIS in SRTP and a refusal of T.38", func() bool {
		ch.call.media.Hear(t.Context(), line.Listen{Timeout: time.Second}) // without CED, the offer follows DIS
		log := fmt.Sprint(ch.Remarks())
		return ch.call.media.Status().Fax && strings.Contains(log, "SRTP") && strings.Contains(log, "SIP < 488")
	})
	wantCall(t, ch, false)
}

// faxInRealTime sends the page. A stall of the machine can break a call, so a failed one is
// repeated, as the server would do. t38 is the mode expected at the receiver.
func faxInRealTime(t *testing.T, from, to *Trunk, number string, t38 bool) {
	for range 3 {
		ctx, cancel := context.WithCancel(t.Context())
		sender, receiver := from.Channel(), to.Channel()
		received := receive(ctx, receiver)
		sent := send(ctx, sender, number)
		if sent.Status != status.OK {
			cancel()
		}
		got := <-received
		cancel()
		if sent.Status == status.OK && got.Received.Equal(page) && sender.LastCall().T38 && receiver.LastCall().T38 == t38 &&
			strings.Contains(fmt.Sprint(sender.Remarks(), receiver.Remarks()), "SIP < BYE") {
			return
		}
		t.Logf("sent: %v, %v\n%s\nreceived: %v\n%s", sent.Status, sent.Err, sent.Transcript, got.Status, got.Transcript)
	}
	t.Error("three calls failed")
}

func registered(t *testing.T, cfg Config) *Trunk {
	t.Helper()
	trunk := openReal(t, cfg)
	eventually(t, "the registration", func() bool { return trunk.State().Registered })
	return trunk
}

// start runs a program until the test ends. The returned function waits for it to succeed.
func start(t *testing.T, program string, args ...string) (wait func()) {
	var output bytes.Buffer
	ctx, cancel := context.WithTimeout(t.Context(), 7*time.Minute)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &output, &output, 5*time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // Kamailio forks
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	result := sync.OnceValue(cmd.Wait)
	t.Cleanup(func() {
		cancel()
		if result(); t.Failed() {
			t.Logf("%s:\n%s", program, output.Bytes()[max(0, output.Len()-3000):])
		}
	})
	return func() {
		if err := result(); err != nil {
			t.Fatalf("%s: %v", program, err)
		}
	}
}

func writeFile(t *testing.T, dir, name, content string) {
	if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// writeCertificate writes cert.pem and key.pem for host, and returns a pool that trusts them.
func writeCertificate(t *testing.T, dir string) *x509.CertPool {
	cfg := selfSigned(t, host)
	key, err := x509.MarshalPKCS8PrivateKey(cfg.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, dir, "cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cfg.Certificates[0].Certificate[0]})))
	writeFile(t, dir, "key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	return cfg.RootCAs
}
