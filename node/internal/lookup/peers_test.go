package lookup

import (
	"bufio"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// startPeer runs a server until the test ends, and returns its URL. The group of portLine finds the port in its output.
func startPeer(t *testing.T, cmd *exec.Cmd, portLine string) string {
	out, err := cmd.StdoutPipe()
	if err == nil {
		cmd.Stderr = cmd.Stdout
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context kills it
	var seen []string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		seen = append(seen, lines.Text())
		if m := regexp.MustCompile(portLine).FindStringSubmatch(lines.Text()); m != nil {
			go func() { _, _ = io.Copy(io.Discard, out) }()
			return "http://127.0.0.1:" + m[1]
		}
	}
	t.Fatalf("%s has ended:\n%s", cmd.Path, strings.Join(seen, "\n"))
	return ""
}

func writeJSON(t *testing.T, value any) (path string) {
	path = filepath.Join(t.TempDir(), "patients.json")
	data, err := json.Marshal(value)
	if err == nil {
		err = os.WriteFile(path, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFHIRServer(t *testing.T) {
	ground.Peer(t, "node")
	modules := os.Getenv("FAXMESH_NODE_MODULES")
	if modules == "" {
		t.Skip("FAXMESH_NODE_MODULES must name a folder with @medplum/fhir-router")
	}
	type object = map[string]any
	var patients []object
	for _, p := range register {
		patients = append(patients, object{
			"resourceType": "Patient",
			"identifier":   []object{{"system": "urn:oid:2.999.2", "value": "1000010"}, {"system": "urn:oid:2.999.1", "value": p.Number}},
			"name":         []object{{"family": p.Name, "given": strings.Fields(p.Given)}},
			"birthDate":    p.Born,
		})
	}
	cmd := exec.CommandContext(t.Context(), "node", "testdata/fhir_server.cjs", writeJSON(t, patients))
	cmd.Env = append(os.Environ(), "NODE_PATH="+modules)
	const search = "/Patient?identifier=urn:oid:2.999.1|{number}&birthdate={born}&family={name}&_count=200"
	checkRegister(t, openSource(t, lookupAt(startPeer(t, cmd, `^(\d+)$`)+search)))
}

const loadRegister = `
import json, sqlite3, sys
with sqlite3.connect(sys.argv[1]) as db:
    db.execute("create table person (id integer, surname, first_name, birth_date)")
    db.executemany("insert into person values (:number, :name, :given, :born)", json.load(open(sys.argv[2], encoding="utf-8")))
    db.execute("create view patients as select id as number, surname as name, first_name as given, birth_date as born from person")
`

func TestDatasette(t *testing.T) {
	ground.Peer(t, "python3")
	if _, err := exec.LookPath("datasette"); err != nil {
		t.Skip("Datasette is not installed")
	}
	database := filepath.Join(t.TempDir(), "records.db")
	if out, err := exec.Command("python3", "-c", loadRegister, database, writeJSON(t, register)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	url := startPeer(t, exec.CommandContext(t.Context(), "datasette", database, "--port", "0"), `running on http://127.0.0.1:(\d+)`)
	const search = "/records/patients.json?_shape=array&number={number}&born={born}&name__startswith={name}&_size="
	checkRegister(t, openSource(t, lookupAt(url+search+"200")))
	found, err := openSource(t, lookupAt(url+search+"1")).Search(t.Context(), "clerk", "Quinn")
	if err != nil || !found.Incomplete {
		t.Errorf("the first of two pages gives %+v, %v; want an incomplete list", found, err)
	}
}
