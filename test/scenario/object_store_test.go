//go:build linux

package scenario

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/lifecycle"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	storeBucket, storeKey, storeSecret = "faxes", "test-key", "test-secret"
	storeTimeout                       = 5 * time.Minute
)

// storeLab is a cluster that reaches SeaweedFS, or MinIO with versioning, through a proxy, which can stop at a request.
type storeLab struct {
	*lab
	callFixture
	nodes     []*node
	killStore bool   // or else all nodes
	program   string // weed or minio
	store     *process
	weedPorts []string // flags
	s3        *minio.Client
	proxy     string
	trap      atomic.Pointer[storeTrap]
}

// A storeTrap withholds the responses to document requests with a method, which the store has executed.
type storeTrap struct {
	method         string
	sprung, opened chan struct{}
}

func newStoreLab(t *testing.T, program string) *storeLab {
	ground.Peer(t)
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("needs %s, which Debian lacks", program)
	}
	t.Parallel()
	s := &storeLab{lab: newLab(t), program: program}
	s.env = []string{"NCFX_STORAGE_CACHE=0", "NCFX_READING_ON=0"}
	s.file(t, "identities.json", fmt.Appendf(nil, `{"identities":[{"name":"fax","credentials":[{"accessKey":%q,"secretKey":%q}],"actions":["Admin","Read","Write","List"]}]}`, storeKey, storeSecret))
	s.s3 = storeClient(t, s.ip)
	s.must(t, os.Mkdir(s.path("weed"), 0o700))
	s.reservePorts(t)
	s.startStore(t)
	if program == "minio" {
		s.must(t, s.s3.EnableVersioning(t.Context(), storeBucket))
	}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.ip + ":8333"})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	proxy.ModifyResponse = func(r *http.Response) error {
		trap := s.trap.Load()
		if trap == nil || r.Request.Method != trap.method || len(path.Base(r.Request.URL.Path)) != 64 {
			return nil
		}
		select {
		case trap.sprung <- struct{}{}:
		default:
		}
		<-trap.opened
		return errors.New("killed")
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	s.proxy = server.URL
	north := s.initCluster(t, "north")
	s.nodes, s.client = []*node{north, s.join(t, north, "south", 1)}, north.login(t, "admin", adminPassword)
	return s
}

func storeClient(t *testing.T, ip string) *minio.Client {
	return must(minio.New(ip+":8333", &minio.Options{Creds: credentials.NewStaticV4(storeKey, storeSecret, ""), MaxRetries: 1}))(t)
}

// reservePorts chooses gRPC ports that are unique on the machine. SeaweedFS names Unix sockets in /tmp
// after them, through which two instances would find each other.
func (s *storeLab) reservePorts(t *testing.T) {
	for _, part := range []string{"master", "volume", "filer", "s3"} {
		claim, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		port := claim.Addr().(*net.TCPAddr).Port
		s.weedPorts = append(s.weedPorts, fmt.Sprintf("-%s.port.grpc=%d", part, port))
		t.Cleanup(func() {
			os.Remove(fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", part, port))
			claim.Close()
		})
	}
}

func (s *storeLab) startStore(t *testing.T) {
	args := []string{"-logtostderr", "server", "-dir=weed", "-ip=" + s.ip, "-ip.bind=" + s.ip, "-master.telemetry=false", "-master.peers=none",
		"-master.resumeState", "-master.volumeSizeLimitMB=16", "-volume.max=100", "-volume.minFreeSpace=1MiB", "-filer.localSocket=filer.sock",
		"-s3", "-s3.config=identities.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock"}
	command := exec.Command("weed", append(args, s.weedPorts...)...)
	if s.program == "minio" {
		command = exec.Command("env", "MINIO_UPDATE=off", "MINIO_BROWSER=off", "MINIO_CI_CD=1", "MINIO_ROOT_USER="+storeKey, "MINIO_ROOT_PASSWORD="+storeSecret,
			"minio", "server", "--quiet", "--certs-dir", "certs", "--address", s.ip+":8333", "minio")
	}
	s.store = startCommand(t, s.dir, nil, command)
	waitUntil(t, "the store works", storeTimeout, func() bool {
		if !s.store.running() {
			t.Fatal(s.store.output.tail())
		}
		_ = s.s3.MakeBucket(t.Context(), storeBucket, minio.MakeBucketOptions{}) // exists after a restart
		_, err := s.s3.PutObject(t.Context(), storeBucket, "probe", strings.NewReader("x"), 1, minio.PutObjectOptions{})
		return err == nil && s.s3.RemoveObject(t.Context(), storeBucket, "probe", minio.RemoveObjectOptions{}) == nil
	})
}

func (s *storeLab) set(t *testing.T, values ...string) {
	t.Helper()
	var edits []fax.SettingEdit
	for pair := range slices.Chunk(values, 2) {
		edits = append(edits, fax.SettingEdit{Name: "OBJECTSTORE." + pair[0], Value: pair[1]})
	}
	s.retry(t, "the settings are changed", func() error { _, err := s.client.ChangeSettings(t.Context(), edits); return err })
}

// retry allows for nodes that have just started.
func (s *storeLab) retry(t *testing.T, what string, try func() error) {
	t.Helper()
	waitUntil(t, what, storeTimeout, func() bool {
		err := try()
		if err != nil && fax.KindOf(err) != fax.Unavailable {
			t.Fatalf("%s: %v", what, err)
		}
		return err == nil
	})
}

func (s *storeLab) expectTest(t *testing.T, ok bool, text string) {
	t.Helper()
	if r, err := s.client.TestSettings(t.Context(), fax.SettingsTest{Topic: fax.TestStorage}); err != nil || r.OK() != ok || !strings.Contains(fmt.Sprint(r.Steps), text) {
		t.Fatalf("the test gives %+v, %v; want %q", r, err, text)
	}
}

// killAt calls begin. For each method in turn, it then kills and restarts the victim before a node
// learns the result of such a request.
func (s *storeLab) killAt(t *testing.T, begin func(), methods ...string) {
	t.Helper()
	arm := func(method string) *storeTrap {
		trap := &storeTrap{method, make(chan struct{}, 1), make(chan struct{})}
		s.trap.Store(trap)
		return trap
	}
	trap := arm(methods[0])
	defer func() { close(trap.opened) }()
	begin()
	for _, next := range append(methods[1:], "none") {
		select {
		case <-trap.sprung:
		case <-time.After(storeTimeout):
			t.Fatalf("no %s request", trap.method)
		}
		if s.killStore {
			s.store.kill()
		} else {
			s.killNodes()
		}
		close(trap.opened)
		if trap = arm(next); s.killStore {
			s.startStore(t)
		} else {
			s.startNodes(t)
		}
	}
}

func (s *storeLab) killNodes() {
	for _, n := range s.nodes {
		n.proc.kill()
	}
	s.client.Close()
}

func (s *storeLab) startNodes(t *testing.T) {
	for _, n := range s.nodes {
		n.run(t)
	}
	s.client = s.nodes[0].login(t, "admin", adminPassword)
}

// await waits for the numbers of objects in the cluster's folder and of files on the nodes.
func (s *storeLab) await(t *testing.T, objects, files int) {
	t.Helper()
	waitUntil(t, fmt.Sprintf("%d objects and %d files", objects, files), storeTimeout, func() bool {
		if !s.store.running() {
			t.Fatalf("the store has ended: %v", s.store.cmd.ProcessState)
		}
		stored := 0
		for o := range s.s3.ListObjectsIter(t.Context(), storeBucket, minio.ListObjectsOptions{Recursive: true, WithVersions: s.program == "minio"}) {
			if o.Err != nil {
				return false
			} else if len(path.Base(o.Key)) == 64 && !strings.HasPrefix(o.Key, "faxmesh-test/") {
				stored++
			}
		}
		found, _ := filepath.Glob(s.path("*/cluster/documents/??/??/*")) // the pattern is valid
		return stored == objects && len(found) == files
	})
}

func (s *storeLab) expectPages(t *testing.T, id string, want []*t4.Bitmap) {
	t.Helper()
	s.retry(t, "the fax can be read", func() error { _, err := s.client.Fetch(t.Context(), id, io.Discard); return err })
	if !slices.EqualFunc(s.pages(t, id), want, samePage) {
		t.Errorf("the pages of %s have changed", id)
	}
}

// restore replaces the cluster with a backup.
func (s *storeLab) restore(t *testing.T, file, says string) {
	t.Helper()
	s.killNodes()
	if err := errors.Join(os.RemoveAll(s.path("north")), os.RemoveAll(s.path("south"))); err != nil {
		t.Fatal(err)
	}
	if out := s.mustRun(t, "faxmeshd", "restore", "--data", "north", "--passphrase-file", "phrase", file); !strings.Contains(out, says) {
		t.Errorf("the restore printed:\n%s", out)
	}
	s.nodes = s.nodes[:1]
	s.nodes[0].prepare(t)
}

func TestObjectStoreWithNodesKilled(t *testing.T) { newStoreLab(t, "weed").play(t) }

func TestObjectStoreWithVersions(t *testing.T) { newStoreLab(t, "minio").play(t) }

func (*storeLab) must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The test of the settings passes once its advice is followed.
func TestObjectStoreAdvice(t *testing.T) {
	s, ctx := newStoreLab(t, "minio"), t.Context()
	s.must(t, s.s3.MakeBucket(ctx, "locked", minio.MakeBucketOptions{ObjectLocking: true}))
	s.must(t, s.s3.SetObjectLockConfig(ctx, "locked", new(minio.Compliance), new(uint(1)), new(minio.Days)))
	s.set(t, "URL", s.proxy, "BUCKET", "locked", "ACCESSKEY", storeKey, "SECRET", storeSecret)
	s.expectTest(t, false, "default retention")
	s.must(t, s.s3.SetObjectLockConfig(ctx, "locked", nil, nil, nil))
	s.expectTest(t, true, "supports object lock")
	for prefix, text := range map[string]string{"": `"tidy" deletes`, "logs/": "documents in the store"} {
		rule := lifecycle.Rule{ID: "tidy", Status: "Enabled", RuleFilter: lifecycle.Filter{Prefix: prefix}, Expiration: lifecycle.Expiration{Days: 30}}
		s.must(t, s.s3.SetBucketLifecycle(ctx, "locked", &lifecycle.Configuration{Rules: []lifecycle.Rule{rule}}))
		s.expectTest(t, prefix != "", text)
	}
}

func TestObjectStoreWithStoreKilled(t *testing.T) {
	ground.Release(t) // SeaweedFS is slow to restart
	s := newStoreLab(t, "weed")
	s.killStore = true
	s.play(t)
}

// play archives, reads, deletes, restores and recalls three faxes of two documents each.
func (s *storeLab) play(t *testing.T) {
	s.set(t, "URL", s.proxy, "BUCKET", storeBucket, "ACCESSKEY", storeKey, "SECRET", "mistyped")
	s.expectTest(t, false, "signature")
	s.expectTest(t, false, "[SECRET]")
	s.set(t, "SECRET", storeSecret+" ") // as pasted
	s.expectTest(t, true, "documents in the store: 0")
	var ids []string
	pages := map[string][]*t4.Bitmap{}
	for i := range 3 {
		text := fmt.Sprint(i, string(letter()))
		j, err := s.client.Submit(t.Context(), fax.Order{Number: "0401", NotBefore: 1 << 43}, strings.NewReader(text), int64(len(text)), nil)
		if err == nil {
			_, err = s.client.Direct(t.Context(), j.ID, fax.Cancelled)
		}
		if err != nil {
			t.Fatal(err)
		}
		ids, pages[j.ID] = append(ids, j.ID), s.pages(t, j.ID)
	}
	s.await(t, 0, 12)
	s.killAt(t, func() { s.set(t, "DAYS", "0") }, http.MethodPut, http.MethodGet)
	s.await(t, 6, 0)

	s.expectPages(t, ids[1], pages[ids[1]]) // the node knows that the store works
	s.await(t, 6, 0)
	s.killAt(t, func() { go s.client.Fetch(t.Context(), ids[0], io.Discard) }, http.MethodGet)
	for _, id := range ids {
		s.expectPages(t, id, pages[id])
	}
	s.await(t, 6, 0)

	s.file(t, "phrase", []byte("correct horse battery staple\n"))
	s.mustRun(t, "faxmeshd", "backup", "--data", "north", "--passphrase-file", "phrase", "--archived=false", "small.backup")
	s.mustRun(t, "faxmeshd", "backup", "--data", "north", "--passphrase-file", "phrase", "whole.backup")
	s.killAt(t, func() {
		s.retry(t, "a fax is deleted", func() error { _, err := s.client.Delete(t.Context(), ids[0], true); return err })
	}, http.MethodDelete)
	s.await(t, 4, 0)

	s.restore(t, "small.backup", "does not include the 6 documents")
	s.killAt(t, func() { s.startNodes(t) }, http.MethodGet)
	s.expectPages(t, ids[1], pages[ids[1]])
	s.mustFail(t, nil, 1, []string{ids[0], "lost documents: 1"}, "faxmeshd", "missing", "--data", "north", "--archived")
	s.mustRun(t, "faxmeshd", "missing", "--data", "north", "--passphrase-file", "phrase", "--restore", "whole.backup")
	s.expectTest(t, false, "read-only")
	s.mustRun(t, "faxmeshd", "adopt-store", "--data", "north")
	s.await(t, 6, 0)

	if s.program == "minio" { // the existing versions stay
		s.must(t, s.s3.SuspendVersioning(t.Context(), storeBucket))
	}
	s.killAt(t, func() { s.set(t, "RECALL", "1") }, http.MethodGet)
	s.await(t, 0, 6)
	if err := s.s3.EnableVersioning(t.Context(), storeBucket); err != nil {
		t.Fatal(err)
	}
	s.expectTest(t, true, "deleted a test object")
	s.store.kill()
	for _, id := range ids {
		s.expectPages(t, id, pages[id])
	}
	s.restore(t, "whole.backup", "includes the 6 documents")
	s.startNodes(t)
	s.expectPages(t, ids[0], pages[ids[0]])
}
