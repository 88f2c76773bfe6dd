// Package browsertest drives a real Chromium browser, for tests of the web pages. Like a person, a test finds buttons
// and inputs by the text on the screen. Methods fail the test instead of returning errors.
//
//	b := browsertest.Start(t)
//	b.Open(server.URL + "/editor")
//	b.Type("Tổng thời hạn", "3 ngày làm việc")
//	b.Submit("Kiểm tra")
//	b.Expect("khớp với tổng")
//	b.Inspect("editor")
package browsertest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// Browser controls one Chromium tab for a test. The window is initially 1366 by 900 pixels, and the browser's language
// is Vietnamese. A Browser is not safe for concurrent use.
type Browser struct {
	t         testing.TB
	ctx       context.Context
	noScripts bool
}

// Chromium returns the path of an installed Chromium or Chrome executable. It prefers the headless shell, which starts
// much faster. It skips the test if no browser is installed, or if MOTCUA_TEST_FULL is not set.
func Chromium(t testing.TB) string {
	t.Helper()
	testenv.NeedFull(t)
	for _, name := range []string{"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Skip("Chromium is not installed")
	return ""
}

// FromNPM returns the path of a file in the named npm package, which test.sh installs in the repository's .cache
// directory. It skips the test if the file is missing, or if MOTCUA_TEST_FULL is not set.
func FromNPM(t testing.TB, name, file string) string {
	t.Helper()
	testenv.NeedFull(t)

	path := filepath.Join(testenv.Root(t), ".cache/npm/node_modules", name, file)
	if _, err := os.Stat(path); err != nil {
		t.Skipf("the npm package %s is not installed", name)
	}
	return path
}

// timeout limits one browser action. It is generous, to allow for a busy machine.
const timeout = time.Minute

// Start starts a browser, which is closed when the test ends. It skips the test if Chromium or the test fonts are not
// installed, or if MOTCUA_TEST_FULL is not set.
func Start(t testing.TB) *Browser {
	t.Helper()
	return start(t)
}

// StartTrusting is like [Start], but the browser also trusts the given DER-encoded root certificate. It skips the test
// unless the machine runs Linux and has NSS's certutil program.
func StartTrusting(t testing.TB, root []byte) *Browser {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("a certificate can be installed in a browser only on Linux")
	}
	testenv.Program(t, "certutil")

	// On Linux, Chromium reads the user's certificates from this database in the home directory.
	home := t.TempDir()
	database := filepath.Join(home, ".pki", "nssdb")
	if err := os.MkdirAll(database, 0o700); err != nil {
		t.Fatal(err)
	}

	create := []string{"-N", "--empty-password"}
	addRoot := []string{"-A", "-n", "root", "-t", "C,,"}
	for _, args := range [][]string{create, addRoot} {
		certutil := exec.Command("certutil", append(args, "-d", "sql:"+database)...)
		certutil.Stdin = bytes.NewReader(root)
		if out, err := certutil.CombinedOutput(); err != nil {
			t.Fatalf("certutil: %v: %s", err, out)
		}
	}
	return start(t, chromedp.Env("HOME="+home))
}

func start(t testing.TB, more ...chromedp.ExecAllocatorOption) *Browser {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(Chromium(t)),
		chromedp.Env(FontEnv(t)),
		chromedp.NoSandbox,
		chromedp.DisableGPU,
		chromedp.Flag("accept-lang", "vi"),
		chromedp.WSURLReadTimeout(timeout),
	)
	ctx, stop := chromedp.NewExecAllocator(context.Background(), append(options, more...)...)
	t.Cleanup(stop)
	ctx, closeTab := chromedp.NewContext(ctx)
	t.Cleanup(closeTab)

	// Set no timeout on the first action, because the browser is closed when that action's context ends.
	b := &Browser{t: t, ctx: ctx}
	b.check(chromedp.Do(ctx, chromedp.EmulateViewport(1366, 900)))
	return b
}

func (b *Browser) check(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func run[T any](b *Browser, action chromedp.Action[T]) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	b.check(err)
	return result
}

// Scripts enables or disables JavaScript in the pages that are opened from now on. It is enabled initially.
func (b *Browser) Scripts(on bool) {
	b.t.Helper()
	b.noScripts = !on
	params := emulation.SetScriptExecutionDisabledParams{Value: !on}
	_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, params)
	b.check(err)
}

// Open loads a page.
func (b *Browser) Open(address string) {
	b.t.Helper()
	run(b, chromedp.Navigate(address))
}

// Back presses the browser's Back button, and waits for the previous page to load.
func (b *Browser) Back() {
	b.t.Helper()
	b.navigate(chromedp.Evaluate[chromedp.Void]("history.back()"))
}

// Eval evaluates a JavaScript expression in the page, and returns its value as a string. If the value is a promise,
// Eval waits for its result.
func (b *Browser) Eval(expression string) string {
	b.t.Helper()
	return run(b, chromedp.Evaluate[string]("Promise.resolve("+expression+").then(String)", chromedp.EvalAwaitPromise))
}

// Text returns the visible text of the page, with each run of white space replaced by one space.
func (b *Browser) Text() string {
	b.t.Helper()
	return strings.Join(strings.Fields(b.Eval("document.body.innerText")), " ")
}

// Expect fails the test unless the page's visible text contains each of the given strings.
func (b *Browser) Expect(texts ...string) {
	b.t.Helper()
	shown := b.Text()
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			b.t.Fatalf("the page does not say %q:\n%s", text, shown)
		}
	}
}

// CSS selectors for the elements that a user can click, and for those that a user can fill in.
const (
	clickable = "a, button, summary, [type=checkbox], [type=radio]"
	fillable  = "input:not([type=hidden]), textarea, select"
)

// find returns a JavaScript expression for the first visible element with the given name. The kind parameter is a CSS
// selector for the candidates. An element's name is its ARIA label, its label or its text.
//
// If there is no exact match, find accepts an element whose name begins with the given name. If nothing matches, find
// fails the test.
func (b *Browser) find(kind, name string) chromedp.JSPath {
	b.t.Helper()
	path := fmt.Sprintf(`((name) => {
		const all = [...document.querySelectorAll(%q)].filter((e) => e.checkVisibility())
		const nameOf = (e) => (e.ariaLabel ?? (e.labels?.[0] ?? e).innerText ?? e.textContent).trim().replace(/\s+/g, " ")
		return all.find((e) => nameOf(e) === name) ?? all.find((e) => nameOf(e).startsWith(name))
	})(%q)`, kind, name)
	if b.Eval(path) == "undefined" {
		b.t.Fatalf("the page has nothing called %q:\n%s", name, b.Text())
	}
	return chromedp.JSPath(path)
}

// Click clicks the element with the given label or text, such as a checkbox. It does not wait for a new page; use
// [Browser.Submit] for that.
func (b *Browser) Click(name string) {
	b.t.Helper()
	run(b, chromedp.Click(b.find(clickable, name)))
}

// Submit clicks the button or link with the given text, and waits for the next page to load. The page opens in this tab
// even if the link or form has a target attribute.
func (b *Browser) Submit(name string) {
	b.t.Helper()
	element := b.find(clickable, name)
	b.Eval(string(element) + `.closest("[target]")?.removeAttribute("target")`)
	b.navigate(chromedp.Click(element))
}

// Download clicks the link with the given text, waits for the download to finish, and returns the saved file's name and
// content.
func (b *Browser) Download(link string) (name, content string) {
	b.t.Helper()
	folder := b.t.TempDir()
	params := browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: folder}
	_, err := chromedp.Call(b.ctx, browser.SetDownloadBehavior, params)
	b.check(err)
	b.Click(link)

	for start := time.Now(); time.Since(start) < timeout; time.Sleep(20 * time.Millisecond) {
		files, err := os.ReadDir(folder)
		b.check(err)
		if len(files) != 1 {
			continue
		}

		name = files[0].Name()
		if isPartial := strings.HasPrefix(name, ".") || strings.HasSuffix(name, ".crdownload"); !isPartial {
			saved, err := os.ReadFile(filepath.Join(folder, name))
			b.check(err)
			return name, string(saved)
		}
	}
	b.t.Fatalf("%q downloads nothing", link)
	return "", ""
}

// navigate runs a browser action, such as a click, and waits until the page that it opens has loaded. If that page
// redirects immediately with a meta refresh, navigate also waits for the redirect.
func (b *Browser) navigate(action chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	_, err := chromedp.RunResponse(ctx, action)
	b.check(err)

	// A progress page may redirect by itself. Ignore errors from the expression, which can fail during the redirect.
	const hasArrived = `document.readyState === "complete" && !document.querySelector("meta[content^='0; url=']")`
	for {
		if isThere, _ := chromedp.Run(ctx, chromedp.Evaluate[bool](hasArrived)); isThere {
			return
		}
		if ctx.Err() != nil {
			b.t.Fatal("timed out waiting for the page to finish loading")
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// namedKeys maps the key names that [Browser.Press] accepts to chromedp's key codes.
var namedKeys = map[string]string{
	"Enter": kb.Enter, "Tab": kb.Tab, "Space": " ", "Escape": kb.Escape, "ArrowUp": kb.ArrowUp, "ArrowDown": kb.ArrowDown,
}

// Press presses the named key: "Enter", "Tab", "Space", "Escape", "ArrowUp" or "ArrowDown". Any other string is typed
// as text. After Enter, Press waits for the next page to load, unless the focused element does not navigate (a
// textarea, for example).
func (b *Browser) Press(key string) {
	b.t.Helper()
	press := chromedp.KeyEvent(cmp.Or(namedKeys[key], key))
	if key == "Enter" && b.Eval(`document.activeElement.matches("summary, textarea, [type=button], [type=reset]")`) == "false" {
		b.navigate(press)
		return
	}
	run(b, press)
}

// TabTo presses Tab until the control with the given label or text has the focus. It fails the test if the control
// cannot be reached with the keyboard.
func (b *Browser) TabTo(name string) {
	b.t.Helper()
	const maxPresses = 300
	element := b.find(clickable+", "+fillable, name)
	for range maxPresses {
		if b.Eval(string(element)+" === document.activeElement") == "true" {
			return
		}
		b.Press("Tab")
	}
	b.t.Fatalf("the Tab key does not reach %q", name)
}

// Resize sets the size of the window, in pixels. [Browser.Inspect] resets the size to 1366 by 900.
func (b *Browser) Resize(width, height int) {
	b.t.Helper()
	run(b, chromedp.EmulateViewport(int64(width), int64(height)))
}

// Controls returns the number of visible links, buttons and inputs on the page, excluding those inside an SVG image.
func (b *Browser) Controls() int {
	b.t.Helper()
	const script = `[...document.querySelectorAll(%q)].filter((e) => e.checkVisibility() && !e.closest("svg")).length`
	count, err := strconv.Atoi(b.Eval(fmt.Sprintf(script, clickable+", "+fillable)))
	b.check(err)
	return count
}

// Type replaces the content of the input that has the given label, as if the text were pasted in. In a select element,
// it chooses the first option that begins with the text. A date input takes text such as "2026-12-31".
func (b *Browser) Type(label, text string) {
	b.t.Helper()
	b.Eval(fmt.Sprintf(`((e, text) => {
		e.focus()
		e.value = e.options ? [...e.options].find((o) => o.text.startsWith(text)).value : text
		for (const event of ["input", "change"]) e.dispatchEvent(new Event(event, {bubbles: true}))
	})(%s, %q)`, b.find(fillable, label), text))
}

// Upload selects the files at the given paths in the file input that has the given label.
func (b *Browser) Upload(label string, paths ...string) {
	b.t.Helper()
	run(b, chromedp.SetUploadFiles(b.find("[type=file]", label), paths))
}

// Print prints the page to PDF, using the paper size from its style sheet, and returns the number of sheets. If the
// environment variable MOTCUA_TEST_PICTURES names a directory, Print saves the PDF there as name + ".pdf".
func (b *Browser) Print(name string) (sheets int) {
	b.t.Helper()
	printed, err := chromedp.Call(b.ctx, page.PrintToPDF, page.PrintToPDFParams{PreferCSSPageSize: new(true)})
	b.check(err)

	if folder := os.Getenv("MOTCUA_TEST_PICTURES"); folder != "" {
		b.check(os.WriteFile(filepath.Join(folder, name+".pdf"), printed.Data, 0o600))
	}
	return bytes.Count(printed.Data, []byte("/Type /Page\n"))
}

// Inspect checks the page's accessibility and layout with [Browser.Problems], and reports each problem as a test error.
// The name identifies the page in error messages and screenshots.
func (b *Browser) Inspect(name string) {
	b.t.Helper()
	for _, diag := range b.Problems(name) {
		b.t.Errorf("%s: %s", name, diag)
	}
}

// Problems returns the accessibility and layout problems of the current page. It runs the axe-core accessibility
// checker, and checks for horizontal overflow at the widths of a phone and a desktop. It leaves the window at 1366 by
// 900, and skips the test if axe-core is not installed.
//
// If the environment variable MOTCUA_TEST_PICTURES names a directory, Problems saves a screenshot there for each width,
// such as name + "-390.png".
func (b *Browser) Problems(name string) (diags []string) {
	b.t.Helper()
	for _, width := range []int{390, 1366} {
		b.Resize(width, 900)
		if over := b.Eval("document.documentElement.scrollWidth - document.documentElement.clientWidth"); over != "0" {
			diags = append(diags, fmt.Sprintf("on a screen of %d it is too wide by %s", width, over))
		}
		if folder := os.Getenv("MOTCUA_TEST_PICTURES"); folder != "" {
			file := filepath.Join(folder, fmt.Sprintf("%s-%d.png", name, width))
			picture := run(b, chromedp.FullScreenshot(100))
			b.check(os.WriteFile(file, picture, 0o600))
		}
	}

	axe, err := os.ReadFile(FromNPM(b.t, "axe-core", "axe.min.js"))
	b.check(err)
	if b.noScripts { // axe-core needs JavaScript timers
		b.Scripts(true)
		defer b.Scripts(false)
	}

	run(b, chromedp.Evaluate[bool](string(axe)+"\n;true"))
	found := b.Eval(`axe.run({resultTypes: ["violations"]}).then((r) => r.violations.map((v) => v.id + " " + v.nodes[0].html).join("\0"))`)
	return append(diags, strings.FieldsFunc(found, func(r rune) bool { return r == 0 })...)
}
