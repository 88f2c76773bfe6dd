package browsertest

import (
	"context"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/storage"
	"github.com/chromedp/chromedp"
)

// Step presses Back if delta is -1, or Forward if it is 1, and reports false if the history ends there. Unlike
// [Browser.Back], it waits for a page that replaces itself, and agrees if the browser asks to send a form again.
func (b *Browser) Step(delta int) bool {
	b.t.Helper()
	history, err := chromedp.Call(b.ctx, page.GetNavigationHistory, struct{}{})
	b.check(err)
	target := int(history.CurrentIndex) + delta
	if target < 1 || target >= len(history.Entries) { // the first entry is the empty tab
		return false
	}

	b.awaitPage(func() {
		params := page.NavigateToHistoryEntryParams{EntryID: history.Entries[target].ID}
		_, err := chromedp.Call(b.ctx, page.NavigateToHistoryEntry, params)
		b.check(err)
	})
	if b.Eval("location.protocol") == "chrome-error:" {
		b.awaitPage(func() {
			_, err := chromedp.Call(b.ctx, page.Reload, page.ReloadParams{})
			b.check(err)
		})
	}
	return true
}

// awaitPage calls navigate, and waits until another document has loaded and has a body.
func (b *Browser) awaitPage(navigate func()) {
	b.t.Helper()
	old := b.Eval("performance.timeOrigin")
	navigate()
	b.Await(`performance.timeOrigin !== ` + old + ` && document.readyState === "complete" && !!document.body`)
}

// Await waits until a JavaScript condition is true, even if the tab goes to another page meanwhile.
func (b *Browser) Await(condition string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	for ctx.Err() == nil {
		// Ignore errors, because the expression can fail during a navigation.
		if isTrue, _ := chromedp.Run(ctx, chromedp.Evaluate[bool](condition)); isTrue {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	b.t.Fatalf("timed out waiting for %s", condition)
}

// Cookies returns the values of all the browser's cookies, by name.
func (b *Browser) Cookies() map[string]string {
	b.t.Helper()
	all, err := chromedp.Call(b.ctx, storage.GetCookies, storage.GetCookiesParams{})
	b.check(err)

	values := map[string]string{}
	for _, cookie := range all.Cookies {
		values[cookie.Name] = cookie.Value
	}
	return values
}

// NewTab opens another tab of the same browser, which is closed when the test ends.
func (b *Browser) NewTab() *Browser {
	b.t.Helper()
	ctx, closeTab := chromedp.NewContext(b.ctx)
	b.t.Cleanup(closeTab)
	b.check(chromedp.Do(ctx, chromedp.EmulateViewport(1366, 900)))
	return &Browser{t: b.t, ctx: ctx}
}
