package public_test

import (
	"bytes"
	"cmp"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/motcua/motcua/engine/view"
)

const site = "http://localhost"

// visitor is a browser without JavaScript. It keeps cookies and follows redirects.
type visitor struct {
	*fixture
	jar    *cookiejar.Jar
	header http.Header // goes with every request
	from   string      // its address, if not the default of package httptest
}

// visit returns a new browser, which is signed in with a login unless that is "".
func (f *fixture) visit(login string) *visitor {
	jar, err := cookiejar.New(nil)
	f.check(err)
	if login != "" {
		jar.SetCookies(&url.URL{Scheme: "http", Host: "localhost"}, []*http.Cookie{{Name: loginCookie, Value: login}})
	}
	return &visitor{fixture: f, jar: jar, header: http.Header{}}
}

// page is a response, with its document.
type page struct {
	*httptest.ResponseRecorder
	t    *testing.T
	url  *url.URL
	root *html.Node
}

// send makes one request.
func (v *visitor) send(method, address, contentType string, body io.Reader) *page {
	v.t.Helper()
	address, _, _ = strings.Cut(address, "#")
	r := httptest.NewRequestWithContext(v.t.Context(), method, site+address, body)
	r.RemoteAddr = cmp.Or(v.from, r.RemoteAddr)
	r.Header = v.header.Clone()
	r.Header.Set("Content-Type", contentType)
	for _, cookie := range v.jar.Cookies(r.URL) {
		r.AddCookie(cookie)
	}

	got := &page{ResponseRecorder: httptest.NewRecorder(), t: v.t, url: r.URL}
	v.handler.ServeHTTP(got.ResponseRecorder, r)
	v.jar.SetCookies(r.URL, got.Result().Cookies())

	var err error
	got.root, err = html.Parse(bytes.NewReader(got.Body.Bytes()))
	v.check(err)
	return got
}

func (v *visitor) followRedirect(got *page) *page {
	v.t.Helper()
	if got.Code == http.StatusSeeOther {
		return v.open(got.Header().Get("Location"))
	}
	return got
}

func (v *visitor) open(address string) *page {
	v.t.Helper()
	return v.followRedirect(v.send(http.MethodGet, address, "", nil))
}

func lookupURL(number, letters string) string {
	return "/lookup?" + url.Values{"number": {number}, "letters": {letters}}.Encode()
}

// scan opens the address in the QR code of a receipt.
func (v *visitor) scan(receipt view.ReceiptCode) *page {
	v.t.Helper()
	return v.open(lookupURL(receipt.Number, receipt.Code))
}

// click follows the link with this text.
func (v *visitor) click(on *page, text string) *page {
	v.t.Helper()
	return v.open(attribute(on.named("a", text), "href"))
}

// file is a file that the visitor has chosen for an input.
type file struct{ input, name, content string }

// press submits a form with the button that has this text.
func (v *visitor) press(on *page, text string, files ...file) *page {
	v.t.Helper()
	return v.submit(on.named("button", text), files...)
}

// submit submits the form of a button, with what its inputs hold.
func (v *visitor) submit(button *html.Node, files ...file) *page {
	v.t.Helper()
	form := button
	for form.Data != "form" {
		form = form.Parent
	}

	values := url.Values{}
	for _, control := range slices.Concat(elements(form, "input", "textarea", "select"), []*html.Node{button}) {
		kind := attribute(control, "type")
		isUnticked := (kind == "radio" || kind == "checkbox") && !has(control, "checked")
		if has(control, "name") && !isUnticked && kind != "file" {
			values.Add(attribute(control, "name"), attribute(control, "value"))
		}
	}

	action := cmp.Or(attribute(button, "formaction"), attribute(form, "action"))
	if attribute(form, "method") != "post" {
		return v.open(action + "?" + values.Encode())
	}
	return v.post(action, values, files...)
}

// post sends a multipart form.
func (v *visitor) post(address string, values url.Values, files ...file) *page {
	v.t.Helper()
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	for name, all := range values {
		for _, value := range all {
			v.check(parts.WriteField(name, value))
		}
	}
	for _, chosen := range files {
		part, err := parts.CreateFormFile(chosen.input, chosen.name)
		v.check(err)
		_, err = io.WriteString(part, chosen.content)
		v.check(err)
	}
	v.check(parts.Close())
	return v.followRedirect(v.send(http.MethodPost, address, parts.FormDataContentType(), &body))
}

// enter types a value into the input with this name, or ticks the choice that has the value.
func (p *page) enter(name, value string) *page {
	p.t.Helper()
	inputs := slices.DeleteFunc(elements(p.root, "input", "textarea", "select"), func(n *html.Node) bool {
		return attribute(n, "name") != name
	})
	if len(inputs) == 0 {
		p.t.Fatalf("the page has no input %s:\n%s", name, p.Body)
	}

	for _, control := range inputs {
		switch {
		case attribute(control, "type") != "radio" && attribute(control, "type") != "checkbox":
			control.Attr = slices.Insert(control.Attr, 0, html.Attribute{Key: "value", Val: value})
		case attribute(control, "value") == value:
			control.Attr = append(control.Attr, html.Attribute{Key: "checked"})
		}
	}
	return p
}

// named returns the first element that has the given tag and whose text begins with text.
func (p *page) named(tag, text string) *html.Node {
	p.t.Helper()
	for _, n := range elements(p.root, tag) {
		if strings.HasPrefix(textOf(n), text) {
			return n
		}
	}
	p.t.Fatalf("the page has no %s %q:\n%s", tag, text, textOf(p.root))
	return nil
}

// expect checks the status, and that the page shows each of the texts.
func (p *page) expect(status int, texts ...string) *page {
	p.t.Helper()
	shown := textOf(p.root)
	if p.Code != status {
		p.t.Fatalf("%s: status %d, want %d:\n%s", p.url, p.Code, status, shown)
	}
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			p.t.Errorf("%s does not say %q:\n%s", p.url, text, shown)
		}
	}
	return p
}

// expectNone checks that none of the texts is in the page, not even hidden.
func (p *page) expectNone(texts ...string) *page {
	p.t.Helper()
	for _, text := range texts {
		if strings.Contains(p.Body.String(), text) {
			p.t.Errorf("%s has %q:\n%s", p.url, text, textOf(p.root))
		}
	}
	return p
}

func elements(root *html.Node, tags ...string) (found []*html.Node) {
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && slices.Contains(tags, n.Data) {
			found = append(found, n)
		}
	}
	return found
}

// textOf returns the text in an element, with single spaces.
func textOf(root *html.Node) string {
	var words []string
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			words = append(words, strings.Fields(n.Data)...)
		}
	}
	return strings.Join(words, " ")
}

func has(n *html.Node, key string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key })
}

func attribute(n *html.Node, key string) string {
	if i := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key }); i >= 0 {
		return n.Attr[i].Val
	}
	return ""
}
