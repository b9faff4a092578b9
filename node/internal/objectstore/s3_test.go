package objectstore

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/faxmesh/faxmesh/test/ground"
)

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func over(t *testing.T, f transport) Bucket {
	b, err := newS3Bucket("127.0.0.1", "faxes", minio.Options{Transport: f, Region: "here", MaxRetries: 1})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// respond parses a status with optional headers.
func respond(r *http.Request, head, body string) (*http.Response, error) {
	text := fmt.Sprintf("HTTP/1.1 %s\nLast-Modified: Mon, 02 Jan 2006 15:04:05 GMT\nContent-Length: %d\n\n%s", head, len(body), body)
	return http.ReadResponse(bufio.NewReader(strings.NewReader(text)), r)
}

func TestHazards(t *testing.T) {
	type responses map[string][2]string // by query
	rule := func(xml string) responses {
		return responses{"lifecycle=": {"200", "<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status>" + xml + "</Rule></LifecycleConfiguration>"}}
	}
	moves := func(class string) string {
		return "<Transition><StorageClass>" + class + "</StorageClass></Transition>"
	}
	const expiry = "<Expiration><Days>9</Days></Expiration>"
	for _, c := range []struct {
		responses
		want string
	}{
		{nil, "[] <nil>"},
		{rule(expiry), `"r" deletes`},
		{rule(expiry + "<Prefix>faxmesh-a/0</Prefix>"), `"r" deletes`},
		{rule(expiry + "<Filter><Prefix>faxmesh-ab</Prefix></Filter>"), "[] <nil>"},
		{rule(expiry + "<Filter><Tag><Key>k</Key></Tag></Filter>"), "[] <nil>"},
		{rule("<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"), "[] <nil>"},
		{rule("<Transition><StorageClass>GLACIER</StorageClass></Transition>"), "to cold storage"},
		{rule(moves("GLACIER") + moves("STANDARD_IA")), "to cold storage"},
		{rule(moves("STANDARD_IA") + moves("DEEP_ARCHIVE") + moves("GLACIER_IR")), "to cold storage"},
		{rule(moves("STANDARD_IA") + moves("GLACIER_IR")), "[] <nil>"},
		{rule(moves("STANDARD_IA") + "</Rule><Rule><Status>Disabled</Status>" + moves("GLACIER")), "[] <nil>"},
		{rule("<Transition><StorageClass>GLACIER_IR</StorageClass></Transition>"), "[] <nil>"},
		{responses{"": {"200\n" + `x-amz-expiration: expiry-date="Mon, 02 Jan 2006 15:04:05 GMT", rule-id="h"`}}, `"h" deletes`},
		{responses{"": {"403", "<Error><Code>InvalidObjectState</Code></Error>"}}, "are in cold storage"},
		{responses{"lifecycle=": {"403"}}, "Access Denied.] <nil>"},
		{responses{"lifecycle=": {"500"}}, "[] cannot check"},
		{responses{"": {"200\nx-amz-version-id: 1"}, "versioning=": {"403"}}, "[] cannot check"},
	} {
		f := Folder{Name: "faxmesh-a", Bucket: over(t, func(r *http.Request) (*http.Response, error) {
			response := c.responses[strings.Split(r.URL.RawQuery, "&")[0]]
			return respond(r, cmp.Or(response[0], "404"), response[1])
		})}
		if got := fmt.Sprintln(f.Inspect(t.Context(), "hash")); !strings.Contains(got, c.want) {
			t.Errorf("%v: %s", c.responses, got)
		}
	}
}

// The access key may not ask about versioning, which begins after the marker was written.
func TestVersioningBeginsLater(t *testing.T) {
	for _, c := range []struct {
		counter, listing string // the heads of the responses
		hazard, fails    bool
		deleted          []string // version IDs
	}{
		{counter: "200", deleted: []string{""}},
		{counter: "200\nx-amz-version-id: null", deleted: []string{""}},
		{counter: "404", deleted: []string{""}},
		{counter: "500", hazard: true, fails: true},
		{counter: "200\nx-amz-version-id: 7", listing: "200", hazard: true, deleted: []string{"v1"}},
		{counter: "200\nx-amz-version-id: 7", listing: "403", hazard: true, fails: true},
	} {
		var deleted []string
		f := Folder{Name: "f"}
		versions := "<ListVersionsResult><Version><Key>" + f.path("hash") + "</Key><VersionId>v1</VersionId></Version></ListVersionsResult>"
		f.Bucket = over(t, func(r *http.Request) (*http.Response, error) {
			switch query := r.URL.Query(); {
			case query.Has("versioning"):
				return respond(r, "403", "")
			case query.Has("versions"):
				return respond(r, c.listing, versions)
			case r.Method == http.MethodDelete:
				deleted = append(deleted, query.Get("versionId"))
				return respond(r, "204", "")
			case r.URL.Path == "/faxes/f/COUNTER":
				return respond(r, c.counter, "")
			case r.URL.Path == "/faxes/f/README":
				return respond(r, "200", "")
			}
			return respond(r, "404", "")
		})
		_, hazard := f.Inspect(t.Context())
		err := f.Delete(t.Context(), "hash")
		if (hazard != nil) != c.hazard || (err != nil) != c.fails || !slices.Equal(deleted, c.deleted) {
			t.Errorf("%q, %q: hazard %v; deleted the versions %q: %v", c.counter, c.listing, hazard, deleted, err)
		}
	}
}

func TestSettingsAtFault(t *testing.T) {
	ground.Long(t)
	server := httptest.NewUnstartedServer(nil)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	private, _ := S3{URL: server.URL, Bucket: "faxes", Region: "here"}.Open()
	for key, b := range map[string]Bucket{"AUTHORITYPEM": private, "REGION": over(t, func(r *http.Request) (*http.Response, error) {
		return respond(r, "400", "<Error><Code>AuthorizationHeaderMalformed</Code></Error>")
	})} {
		if err := Try(t.Context(), b); !slices.Equal(SettingsAtFault(err), []string{key}) {
			t.Errorf("%v blames %v, want %s", err, SettingsAtFault(err), key)
		}
	}
}

func TestFrozenStore(t *testing.T) {
	for _, inBody := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			err := Folder{Name: "f", Bucket: over(t, func(r *http.Request) (*http.Response, error) {
				body, w := io.Pipe()
				go func() { <-r.Context().Done(); w.CloseWithError(r.Context().Err()) }()
				response, err := respond(r, "200", strings.Repeat("x", 500))
				if response.Body = body; !inBody {
					_, err = io.ReadAll(body)
					response = nil
				}
				return response, err
			})}.Verify(t.Context(), "hash")
			if err == nil || errors.Is(err, ErrLost) || time.Since(begun) != stallTimeout {
				t.Errorf("after %v: %v", time.Since(begun), err)
			}
		})
	}
}

func TestListing(t *testing.T) { compareListing(t, 2500) }

func TestListingOfAMillion(t *testing.T) {
	ground.Release(t)
	ground.Bulk(t)
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	if peak := compareListing(t, 1_000_000); peak > 100e6 {
		t.Errorf("%d bytes", peak)
	} else {
		t.Logf("the process took %d MB", peak/1e6)
	}
}

// compareListing compares the objects 0 to n-1 with the documents 2 to n+2. It returns the memory
// that the process has obtained from the system, which includes the simulated store.
func compareListing(t *testing.T, n int) uint64 {
	f, order := Folder{Name: "f"}, make([]int32, 0, n)
	id := func(i int) []byte { return f.derive("name", strconv.Itoa(i)) }
	prefixes := make([][8]byte, n)
	for i := range n {
		order, prefixes[i] = append(order, int32(i)), [8]byte(id(i))
	}
	slices.SortFunc(order, func(a, b int32) int { return bytes.Compare(prefixes[a][:], prefixes[b][:]) })
	f.Bucket = over(t, func(r *http.Request) (*http.Response, error) {
		if r.URL.Query().Has("versioning") {
			return respond(r, "501", "")
		}
		from, _ := strconv.Atoi(r.URL.Query().Get("continuation-token"))
		to := min(n, from+1000)
		page := fmt.Appendf(nil, "<R><IsTruncated>%v</IsTruncated><NextContinuationToken>%d</NextContinuationToken>", to < n, to)
		var names []string
		for _, i := range order[from:to] {
			names = append(names, f.pathOf(id(int(i))))
		}
		if to == n {
			names = append(names, "f/README", "f/ff/", "f/notes.txt")
		}
		for _, name := range names {
			page = fmt.Appendf(page, "<Contents><Key>%s</Key></Contents>", name)
		}
		return respond(r, "200", string(page)+"</R>")
	})
	var unknown []string
	claims := map[[2]bool]int{}
	err := f.List(t.Context(), func(l *Listing) error {
		for i := 2; i <= n+2; i++ {
			found, missing := l.Claim(strconv.Itoa(i))
			claims[[2]bool{found, missing}]++
		}
		unknown = slices.AppendSeq(unknown, l.Unclaimed)
		return nil
	})
	want := slices.Sorted(slices.Values([]string{f.path("0"), f.path("1"), "f/notes.txt"}))
	if err != nil || claims[[2]bool{true, false}] != n-2 || claims[[2]bool{false, true}] != 3 || !slices.Equal(unknown, want) {
		t.Errorf("found and missing: %v; unknown: %d; %v", claims, len(unknown), err)
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Sys
}
