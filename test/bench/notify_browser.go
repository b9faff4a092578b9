package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/chromedp/chromedp"
)

// browserBars measures how soon Chromium leaves a frozen follower, and a frozen leader.
func (c *nodes) browserBars(ctx context.Context) (bars []bar) {
	for _, part := range notifyParts {
		if part.victim == nil {
			continue
		}
		name := "ms from a click to a working page, " + part.name
		took, err := c.clickToPage(ctx, part)
		if err != nil {
			return append(bars, unmeasured(name, maxClickToPage, err))
		}
		bars = append(bars, atMost(name, milliseconds(took), maxClickToPage))
	}
	return bars
}

// clickToPage signs in at the part's victim, freezes it and at once clicks a link in the menu. It
// returns the time until the linked page has loaded from another node.
func (c *nodes) clickToPage(ctx context.Context, part notifyPart) (time.Duration, error) {
	chromium, err := findChromium()
	if err != nil {
		return 0, err
	}
	leader, err := c.leader(ctx)
	if err != nil {
		return 0, err
	}
	victim := part.victim(leader, len(c.all))
	home := c.all[victim]

	browser, stop := chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(chromium),
		chromedp.Flag("no-sandbox", os.Geteuid() == 0),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.*"))...)
	defer stop()
	tab, closeTab := chromedp.NewContext(browser)
	defer closeTab()
	tab, cancel := context.WithTimeout(tab, 2*tabTime)
	defer cancel()
	err = chromedp.Do(tab,
		chromedp.EmulateViewport(1280, 800),
		chromedp.Navigate(home.web),
		chromedp.SendKeys(chromedp.ID("who"), clerk(0)),
		chromedp.SendKeys(chromedp.ID("pass"), benchPassword+"\r"),
		chromedp.WaitVisible(chromedp.ID("rows")))
	if err != nil {
		return 0, fmt.Errorf("sign in: %w", err)
	}
	time.Sleep(loginSettling)

	if err := home.proc.freeze(); err != nil {
		return 0, err
	}
	clicked := time.Now()
	const loaded = `location.pathname === "/outgoing" && document.readyState === "complete" && !!document.querySelector("#rows")`
	err = chromedp.Do(tab, chromedp.Click(chromedp.CSS(`.menu a[href="/outgoing"]`)))
	for done := false; !done && err == nil; err = tab.Err() {
		time.Sleep(50 * time.Millisecond)                            // poll interval
		done, _ = chromedp.Run(tab, chromedp.Evaluate[bool](loaded)) // fails while the page is being replaced
	}
	took := time.Since(clicked)
	home.proc.kill()
	return took, errors.Join(err, c.restart(ctx, victim))
}
