//go:build linux

package scenario

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// ownNumber is the number of one of the node's two lines; the other line calls it.
const ownNumber = "0201"

// apiEnv returns the environment that a client needs to use a node's HTTP API.
func (l *lab) apiEnv(t *testing.T) (env []string) {
	t.Helper()
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	l.exchange(t, lineSpeed)
	n := l.initCluster(t, "north", ownNumber, "0202")
	admin := n.login(t, "admin", adminPassword)
	ctx, cancel := requestContext(t)
	defer cancel()
	if err := admin.AddAccount(ctx, "joel", "battery staple", fax.Individual); err != nil {
		t.Fatal(err)
	}
	token, err := admin.NewAPIToken(ctx, "crm", fax.KnownScopes, 0)
	if err != nil {
		t.Fatal(err)
	}
	return append(os.Environ(), "FAXMESH_TOKEN="+token, "API=http://"+l.ip+":7480/api/v1", "OWN="+ownNumber)
}

// TestAPIExamples runs the examples in docs/reference/api.md. Each request must succeed.
func TestAPIExamples(t *testing.T) {
	t.Parallel()
	ground.Peer(t, "curl", "jq")
	manual, err := os.ReadFile("../../docs/reference/api.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := "set -euo pipefail\ncurl() { command curl --fail --show-error \"$@\"; }\n"
	for _, block := range regexp.MustCompile("(?s)\n```sh\n(.*?)```\n").FindAllStringSubmatch(string(manual), -1) {
		examples += block[1]
	}
	l := newLab(t)
	env := l.apiEnv(t)
	const came = `until curl -s -H "$AUTH" "$API/faxes/received?all=1" | jq -e '.items[0]'; do sleep 0.1; done` + "\n"
	examples = strings.NewReplacer(
		"# Fetch a received fax", came+"# Fetch a received fax",
		"API=http://127.0.0.1:7480/api/v1\n", "",
		"0401", ownNumber,
	).Replace(examples)
	if err := os.WriteFile(l.path("letter.pdf"), []byte("Dear colleagues,\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", examples)
	cmd.Dir, cmd.Env = l.dir, env
	output, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(output), `"sent"`) {
		t.Fatalf("%v\n%s", err, output)
	}
	for _, name := range []string{"receipt.pdf", "preview.pdf", "received.pdf"} {
		if file, err := os.ReadFile(l.path(name)); err != nil || !strings.HasPrefix(string(file), "%PDF") {
			t.Errorf("%s is %.80q, %v", name, file, err)
		}
	}
	l.mustRun(t, "faxmesh", "admin", "activity", "verify", l.path("activity.jsonl"))
}

// TestGeneratedClient runs a TypeScript client generated from the OpenAPI document against
// a node. FAXMESH_NODE_MODULES is the directory with openapi-ts and esbuild.
func TestGeneratedClient(t *testing.T) {
	t.Parallel()
	ground.Peer(t, "curl")
	tools := os.Getenv("FAXMESH_NODE_MODULES")
	if tools == "" {
		t.Skip("skipped: FAXMESH_NODE_MODULES names no directory with @hey-api/openapi-ts, typescript and esbuild")
	}
	l := newLab(t)
	env := l.apiEnv(t)
	script, err := os.ReadFile("testdata/generated.ts")
	if err != nil {
		t.Fatal(err)
	}
	l.file(t, "main.ts", script)
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	run := exec.CommandContext(ctx, "bash", "-euc", `
		curl -sf "$API/openapi.json" -o openapi.json
		"$0/.bin/openapi-ts" -i openapi.json -o client >generated.log
		"$0/.bin/esbuild" main.ts --bundle --platform=node --format=esm --log-level=warning --outfile=main.mjs
		node main.mjs`, filepath.Clean(tools))
	run.Dir, run.Env = l.dir, env
	if output, err := run.CombinedOutput(); err != nil || !strings.Contains(string(output), "sent to "+ownNumber+" from north") {
		t.Fatalf("%v\n%s", err, output)
	}
}
