// Package browsertest lets a test use pages in a real Chromium as a person does: it finds buttons
// and inputs by the words on the screen. Every method fails the test if it cannot do its work.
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

// Browser is one tab, 1366 pixels wide, that asks for Vietnamese. It is not safe for concurrent use.
type Browser struct {
	t         testing.TB
	ctx       context.Context
	noScripts bool
}

// Chromium returns the path of the browser. It skips the test in the everyday run, or if there is no browser.
// It prefers the headless shell, which starts in a fraction of the time.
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

// FromNPM returns the path of a file in an npm package that test.sh has installed. It skips the test if there is none,
// and in the everyday run.
func FromNPM(t testing.TB, name, file string) string {
	t.Helper()
	testenv.NeedFull(t)

	path := filepath.Join(testenv.Root(t), ".cache/npm/node_modules", name, file)
	if _, err := os.Stat(path); err != nil {
		t.Skipf("the npm package %s is not installed", name)
	}
	return path
}

// timeout is the longest that one action may take on a busy machine.
const timeout = time.Minute

// Start starts a browser, which ends with the test. It skips the test when [Chromium] or [FontEnv] does.
func Start(t testing.TB) *Browser {
	t.Helper()
	return start(t)
}

// StartTrusting is [Start] on a machine where somebody has installed a root certificate (DER). It also skips the test
// unless the machine runs Linux and has the program certutil of NSS.
func StartTrusting(t testing.TB, root []byte) *Browser {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("a certificate can be installed in a browser only on Linux")
	}
	testenv.Program(t, "certutil")

	// On Linux, Chromium takes the user's certificates from this database under the home folder.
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

	// The browser lives as long as the context of its first action, so this one has no timeout.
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

// Scripts says whether the pages opened from now on run their scripts. At first they do.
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

// Eval returns the value of a JavaScript expression, or of the promise that it gives, as text.
func (b *Browser) Eval(expression string) string {
	b.t.Helper()
	return run(b, chromedp.Evaluate[string]("Promise.resolve("+expression+").then(String)", chromedp.EvalAwaitPromise))
}

// Text returns the visible text of the page, with single spaces.
func (b *Browser) Text() string {
	b.t.Helper()
	return strings.Join(strings.Fields(b.Eval("document.body.innerText")), " ")
}

// Expect checks that the page shows each of the texts.
func (b *Browser) Expect(texts ...string) {
	b.t.Helper()
	shown := b.Text()
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			b.t.Fatalf("the page does not say %q:\n%s", text, shown)
		}
	}
}

// The elements that a person clicks, and those that they fill in.
const (
	clickable = "a, button, summary, [type=checkbox], [type=radio]"
	fillable  = "input:not([type=hidden]), textarea, select"
)

// find returns the first visible element of a kind that has this name, or else whose name begins so.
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

// Click clicks something that stays on the page, such as a checkbox or a summary element.
func (b *Browser) Click(name string) {
	b.t.Helper()
	run(b, chromedp.Click(b.find(clickable, name)))
}

// Submit clicks a button or a link, and waits for the next page. It opens in this tab, whatever its target.
func (b *Browser) Submit(name string) {
	b.t.Helper()
	element := b.find(clickable, name)
	b.Eval(string(element) + `.closest("[target]")?.removeAttribute("target")`)
	b.navigate(chromedp.Click(element))
}

// Download clicks a link, and returns the name and the content of the file that the browser saves.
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

// navigate runs an action and waits for the page that it opens.
func (b *Browser) navigate(action chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	_, err := chromedp.RunResponse(ctx, action)
	b.check(err)

	// A page that has shown progress may lead on by itself. While it does, the expression can fail.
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

// namedKeys are the keys that [Browser.Press] knows by name.
var namedKeys = map[string]string{
	"Enter": kb.Enter, "Tab": kb.Tab, "Space": " ", "Escape": kb.Escape, "ArrowUp": kb.ArrowUp, "ArrowDown": kb.ArrowDown,
}

// Press presses Enter, Tab, Space, Escape, ArrowUp or ArrowDown, or types any other text. After
// Enter it waits for the next page, unless the focused element is one that opens none.
func (b *Browser) Press(key string) {
	b.t.Helper()
	press := chromedp.KeyEvent(cmp.Or(namedKeys[key], key))
	if key == "Enter" && b.Eval(`document.activeElement.matches("summary, textarea, [type=button], [type=reset]")`) == "false" {
		b.navigate(press)
		return
	}
	run(b, press)
}

// TabTo presses Tab until the control with this name has the focus.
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

// Resize sets the size of the window, in pixels. [Browser.Inspect] sets it back to 1366 by 900.
func (b *Browser) Resize(width, height int) {
	b.t.Helper()
	run(b, chromedp.EmulateViewport(int64(width), int64(height)))
}

// Controls counts the visible links, buttons and inputs of the page, apart from those in an SVG.
func (b *Browser) Controls() int {
	b.t.Helper()
	const script = `[...document.querySelectorAll(%q)].filter((e) => e.checkVisibility() && !e.closest("svg")).length`
	count, err := strconv.Atoi(b.Eval(fmt.Sprintf(script, clickable+", "+fillable)))
	b.check(err)
	return count
}

// Type replaces the content of the input with this label, as if the text were pasted. For a
// select, text is the beginning of an option. For a date it is like 2026-12-31.
func (b *Browser) Type(label, text string) {
	b.t.Helper()
	b.Eval(fmt.Sprintf(`((e, text) => {
		e.focus()
		e.value = e.options ? [...e.options].find((o) => o.text.startsWith(text)).value : text
		for (const event of ["input", "change"]) e.dispatchEvent(new Event(event, {bubbles: true}))
	})(%s, %q)`, b.find(fillable, label), text))
}

// Upload chooses files for the input with this label.
func (b *Browser) Upload(label string, paths ...string) {
	b.t.Helper()
	run(b, chromedp.SetUploadFiles(b.find("[type=file]", label), paths))
}

// Print prints the page on the paper that its style sheet asks for, and returns the number of sheets. If
// MOTCUA_TEST_PICTURES names a folder, it saves NAME.pdf there.
func (b *Browser) Print(name string) (sheets int) {
	b.t.Helper()
	printed, err := chromedp.Call(b.ctx, page.PrintToPDF, page.PrintToPDFParams{PreferCSSPageSize: new(true)})
	b.check(err)

	if folder := os.Getenv("MOTCUA_TEST_PICTURES"); folder != "" {
		b.check(os.WriteFile(filepath.Join(folder, name+".pdf"), printed.Data, 0o600))
	}
	return bytes.Count(printed.Data, []byte("/Type /Page\n"))
}

// Inspect reports the [Browser.Faults] of the page as errors of the test.
func (b *Browser) Inspect(name string) {
	b.t.Helper()
	for _, diag := range b.Problems(name) {
		b.t.Errorf("%s: %s", name, diag)
	}
}

// Problems returns what axe-core finds on the page, and whether the page is wider than a phone or a
// desktop. If MOTCUA_TEST_PICTURES names a folder, it saves NAME-390.png and NAME-1366.png there. It leaves the window
// at 1366 by 900, and skips the test if axe-core is not installed.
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
	if b.noScripts { // axe needs timers
		b.Scripts(true)
		defer b.Scripts(false)
	}

	run(b, chromedp.Evaluate[bool](string(axe)+"\n;true"))
	found := b.Eval(`axe.run({resultTypes: ["violations"]}).then((r) => r.violations.map((v) => v.id + " " + v.nodes[0].html).join("\0"))`)
	return append(diags, strings.FieldsFunc(found, func(r rune) bool { return r == 0 })...)
}
