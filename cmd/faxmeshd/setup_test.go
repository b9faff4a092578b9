package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func TestSetupBecomesTheSettings(t *testing.T) {
	dir := t.TempDir()
	s := setup{dir: dir, name: "north", listen: "127.0.0.1:7487", clientListen: ":7488", clientAdvertise: "fax.example:9000",
		lines: []string{"0301@exchange:127.0.0.1:7499", "+45 33@/dev/ttyACM0"}}
	f, _, err := s.file()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.checkUnused(); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(dir, settings.ServerFolder), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := s.write(f); err != nil {
		t.Fatal(err)
	}
	if err := s.checkUnused(); err == nil {
		t.Error("the directory of a node can be claimed again")
	}
	a := &app{terminal.Terminal{Out: &bytes.Buffer{}, Err: &bytes.Buffer{}}}
	values, err := a.readSettings(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	got := values.Server()
	if got.Name != "north" || dialAddress(got.Cluster) != "127.0.0.1:7487" || dialAddress(got.Client) != "fax.example:9000" || got.Client.Bind != ":7488" {
		t.Errorf("read back %+v", got)
	}
	if len(got.Lines) != 2 || got.Lines[0].Type != settings.TypeSimulated || got.Lines[0].Device != "127.0.0.1:7499" || got.Lines[1].Number != "+45 33" || got.Lines[1].Type != settings.TypeClass1 {
		t.Errorf("lines %+v", got.Lines)
	}
	if err := a.checkClientSettings(filepath.Join(dir, settings.ShippedFile)); err != nil {
		t.Error(err)
	}
}

func TestSetupQuestions(t *testing.T) {
	var prompts bytes.Buffer
	answers := "a/b\nnorth\nSt Mary's\n\nGermany\nuk\nde\n030\nhttps://intranet.example/fax\nFax.Example\n"
	a := &app{terminal.Terminal{In: strings.NewReader(answers), Err: &prompts}}
	s := setup{dir: "d", listen: ":7487", clientListen: ":7488"}
	if err := errors.Join(s.complete(a, true), a.askOrganisation(&s)); err != nil {
		t.Fatalf("%v\n%s", err, &prompts)
	}
	f, values, err := s.file()
	if err != nil {
		t.Fatal(err)
	}
	if got := values.Server(); got.Site != "north" || got.Telephone.Country != "DE" || got.Web.URL != "https://fax.example" || got.Web.Listen != "0.0.0.0:443" {
		t.Errorf("got %+v after:\n%s", got, &prompts)
	}
	if got := prompts.String(); !strings.Contains(got, `write "St Marys"`) || !strings.Contains(got, "is GB") {
		t.Errorf("a refusal lacks its suggestion:\n%s", got)
	}
	if text := string(f.Bytes()); strings.Count(text, "\n") >= 30 || strings.Contains(text, "COUNTRY") || strings.Contains(text, "URL") {
		t.Errorf("the file is long, or overrides the cluster:\n%s", text)
	}
}

// A script's node is not opened to the network, and its file has the lines that scripts edit.
func TestScriptedSetup(t *testing.T) {
	s := setup{dir: "d", name: "north", listen: ":7487", clientListen: ":7488"}
	if err := s.complete(nil, false); err != nil {
		t.Fatal(err)
	}
	f, values, err := s.file()
	if err != nil {
		t.Fatal(err)
	}
	if listen := values.Server().Web.Listen; listen != "127.0.0.1:7480" || !bytes.Contains(f.Bytes(), []byte("\n;COUNTRY=\n")) {
		t.Errorf("the web server listens on %s, and the file is:\n%s", listen, f.Bytes())
	}
}

func TestSetupRefuses(t *testing.T) {
	good := setup{dir: "d", name: "north", listen: "127.0.0.1:7487", clientListen: "127.0.0.1:7488"}
	for want, change := range map[string]func(*setup){
		"--data DIR":                     func(s *setup) { s.dir = "" },
		"set one with --name":            func(s *setup) { s.name = "" },
		"has the character '/'":          func(s *setup) { s.name = "a/b" },
		"--listen \"7487\" is not":       func(s *setup) { s.listen = "7487" },
		"--client-listen: [NETWORK] SER": func(s *setup) { s.clientListen = ":0" },
		"are both 7487":                  func(s *setup) { s.clientListen = "127.0.0.1:7487" },
		"--line \"0301\" is not":         func(s *setup) { s.lines = []string{"0301"} },
		"must be exchange:HOST:PORT":     func(s *setup) { s.lines = []string{"0301@exchange:here"} },
		"--client-advertise: [NETWORK]":  func(s *setup) { s.clientAdvertise = "fax.example" },
	} {
		s := good
		change(&s)
		_, _, err := s.file()
		if terminal.Status(err) != terminal.Usage || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	if _, _, err := good.file(); err != nil {
		t.Error(err)
	}
}

func TestSetupStoresNoDiscoveredAddress(t *testing.T) {
	s := setup{dir: "d", name: "north", listen: ":7487", clientListen: ":7488"}
	f, values, err := s.file()
	if err != nil {
		t.Fatal(err)
	}
	if got := values.Server(); got.Cluster.Advertise != "" || got.Client.Advertise != "" || inheritsAddrs(f, values) {
		t.Errorf("cluster %+v, clients %+v, inherited %v", got.Cluster, got.Client, inheritsAddrs(f, values))
	}
}

func TestRestoreDropsOnlyCopiedAddresses(t *testing.T) {
	const old = "; " + inheritedComment + "\n"
	for text, want := range map[string]bool{
		old + "ADVERTISETCP=10.0.0.5:7488\nADVERTISEUDP=10.0.0.5:7487":       true,
		"ADVERTISETCP=10.0.0.5:7488\nADVERTISEUDP=10.0.0.5:7487":             false,
		old + "ADVERTISETCP=10.0.0.5:7488\nADVERTISEUDP=10.9.9.9:7487":       false,
		old + "ADVERTISETCP=10.0.0.5:7488\nADVERTISEUDP=10.0.0.5:17487":      false,
		old + "ADVERTISETCP=192.0.2.1:7488\nADVERTISEUDP=192.0.2.1:7487":     false,
		old + "ADVERTISETCP=fax.example:7488\nADVERTISEUDP=fax.example:7487": false,
	} {
		f, err := settings.Parse("old", []byte("[NODE]\nNAME=north\n[NETWORK]\n"+text))
		if err != nil {
			t.Fatal(err)
		}
		values, _, err := schema.Resolve(f.Layer())
		if err != nil {
			t.Fatal(err)
		}
		note := dropInheritedAddrs(f, values)
		if _, kept := f.Get("NETWORK", "ADVERTISEUDP"); kept == want || (note != "") != want {
			t.Errorf("%q: kept %v, note %q", text, kept, note)
		}
	}
}

func TestWithClusterPort(t *testing.T) {
	for addr, want := range map[string]string{"north": "north:7487", "north:1": "north:1", "::1": "[::1]:7487", "[::1]": "[::1]:7487"} {
		if got := withClusterPort(addr); got != want {
			t.Errorf("%s becomes %s, want %s", addr, got, want)
		}
	}
}

func TestLockIsExclusive(t *testing.T) {
	dir := t.TempDir()
	unlock, err := lockData(dir)
	if err != nil {
		t.Fatal(err)
	}
	_, err = lockData(dir)
	if err == nil || !strings.Contains(err.Error(), "in use by a running faxmeshd (process ") {
		t.Errorf("the second lock: %v", err)
	}
	unlock()
	again, err := lockData(dir)
	if err != nil {
		t.Fatal(err)
	}
	again()
}
