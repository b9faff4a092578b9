package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const screenWidth, screenHeight = 1366, 768

// faxAPI submits faxes over HTTP, with idempotency keys and without retries.
type faxAPI struct {
	client   http.Client
	token    string
	letters  atomic.Int64
	mu       sync.Mutex
	accepted []acceptedFax
}

type acceptedFax struct {
	ID       string `json:"id"`
	original string // hash
	at       *server
}

// submitEverywhere submits three faxes at each main site and at the first and the last branch.
func (c *chain) submitEverywhere(ctx context.Context) error {
	token, err := c.office().admin.NewAPIToken(ctx, "bench", fax.ScopeSend|fax.ScopeStatus, 0)
	if err != nil {
		return err
	}
	selfSigned := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	c.api = &faxAPI{client: http.Client{Transport: selfSigned, Timeout: 30 * time.Second}, token: token}
	for _, s := range append(c.servers[:fastSites+1:fastSites+1], c.servers[len(c.servers)-1]) {
		for range 3 {
			if err := poll(ctx, func() error { return c.api.submit(ctx, s) }); err != nil { // the token may still be on its way
				return err
			}
		}
	}
	return nil
}

// submit submits a new fax for tomorrow at a server.
func (a *faxAPI) submit(ctx context.Context, s *server) error {
	key := fmt.Sprint("letter-", a.letters.Add(1))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, _ := form.CreateFormFile("file", "letter.txt") // a Buffer does not fail
	fmt.Fprint(file, key)
	_ = form.WriteField("to", "+49405550100")
	_ = form.WriteField("not_before", fmt.Sprint(time.Now().Add(24*time.Hour).UnixMilli()))
	_ = form.Close()
	request, err := http.NewRequestWithContext(ctx, "POST", s.url("/api/v1/faxes"), &body)
	if err != nil {
		return err
	}
	request.Header = http.Header{"Authorization": {"Bearer " + a.token}, "Idempotency-Key": {key}, "Content-Type": {form.FormDataContentType()}}
	response, err := a.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusCreated {
		return errors.Join(err, fmt.Errorf("%s returns %s: %s", s.name, response.Status, bytes.TrimSpace(text)))
	}
	accepted := acceptedFax{original: fmt.Sprintf("%x", sha256.Sum256([]byte(key))), at: s}
	err = json.Unmarshal(text, &accepted)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.accepted = append(a.accepted, accepted)
	return err
}

// documents returns the accepting server of each original and of its pages, by hash.
func (a *faxAPI) documents(ctx context.Context, admin *clientlib.Client) (map[string]*server, error) {
	origins := map[string]*server{}
	for _, f := range a.accepted {
		job, err := admin.Job(ctx, f.ID)
		if err != nil {
			return nil, fmt.Errorf("fax %s, accepted at %s: %w", f.ID, f.at.name, err)
		}
		origins[f.original], origins[job.Fax.Hash] = f.at, f.at
	}
	return origins, nil
}

// sitesHeight measures the page Sites of the healthy cluster in Chromium.
func (c *chain) sitesHeight(ctx context.Context) error {
	const name, screens = "height of Sites, screens of 1366 x 768", 3
	pixels, err := c.sitesPixels(ctx)
	if err != nil {
		c.report(rowHeight, unmeasured(name, screens, err))
	} else {
		c.report(rowHeight, atMost(name, pixels/screenHeight, screens))
	}
	return nil
}

func (c *chain) sitesPixels(ctx context.Context) (float64, error) {
	chromium, err := findChromium()
	if err != nil {
		return 0, err
	}
	browser, stop := chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(chromium),
		chromedp.NoSandbox,
		chromedp.IgnoreCertErrors, // the servers' certificates are self-signed
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 10.77.*"))...)
	defer stop()
	tab, closeTab := chromedp.NewContext(browser)
	defer closeTab()
	tab, cancel := context.WithTimeout(tab, 2*tabTime)
	defer cancel()
	err = chromedp.Do(tab,
		chromedp.EmulateViewport(screenWidth, screenHeight),
		chromedp.Navigate(c.office().url("/")),
		chromedp.SendKeys(chromedp.ID("who"), "admin"),
		chromedp.SendKeys(chromedp.ID("pass"), benchPassword+"\r"),
		chromedp.WaitVisible(chromedp.CSS(".menu")),
		chromedp.Navigate(c.office().url("/admin/nodes")))
	if err != nil {
		return 0, fmt.Errorf("open Sites: %w", err)
	}
	last := c.servers[len(c.servers)-1].name
	if listed, err := chromedp.Run(tab, chromedp.Evaluate[bool](fmt.Sprintf("document.body.innerText.includes(%q)", last))); !listed {
		return 0, errors.Join(err, fmt.Errorf("the page does not show %s", last))
	}
	// The part that scrolls may be an element of the page.
	return chromedp.Run(tab, chromedp.Evaluate[float64](`Math.max(...Array.from(document.querySelectorAll("*"), e => e.scrollHeight))`))
}
