// Package facts checks that every paper, page, list and message says the same of a case. The tests run the shipped
// procedures in two sample wards, in 2026.
package facts

import (
	"context"
	"html"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
	"github.com/motcua/motcua/procedures"
)

// Hoan Kiem works from 08:00 to 12:00 and from 13:00 to 17:00. Xuan Huong opens at 07:30.
const hoanKiem, xuanHuong = "phuong-hoan-kiem", "phuong-xuan-huong"

type input = map[string]any

// applications holds, by procedure, the officer of Hoan Kiem who receives an application and what they enter.
var applications = map[string]struct {
	officer string
	input   input
}{
	"household-business": {"gam", input{
		"owner_name": "Âu Văn Một", "business_name": "Quán Một", "capital": 5000000, "application": engine.OnPaper,
		"phone": "mot@home.example",
	}},
	"civil-status-correction": {"gam", input{
		"requester": "Âu Thị Hai", "kind": "correction", "declaration": engine.OnPaper, "phone": "hai@home.example",
	}},
	"first-complaint": {"hoa", input{"complainant": "Âu Thị Ba", "remote_area": false, "complaint": engine.OnPaper}},
	"certified-copy":  {"em", input{"requester": "Âu Văn Bốn", "copies": 2, "original": engine.OnPaper, "copy": engine.OnPaper}},
	"denunciation": {"hoa", input{
		"denouncer": "Âu Văn Năm", "accused": "Lã Văn Sáu", "several_places": false, "denunciation": engine.OnPaper,
	}},
}

// tester is the part of [testing.T] that a property test has too.
type tester interface {
	Context() context.Context
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// province is an engine with its web pages and its outgoing mail. Cases are named by their numbers.
type province struct {
	*engine.Engine
	t      tester
	store  store.Store
	access *signin.Access
	outbox testcity.Outbox
	mail   []outbound.Notification // what applicants were sent
}

// newProvince returns the sample wards at 09:00 on Monday 2 March. own holds procedures to add to the catalogue.
func newProvince(t tester, own map[string]string) *province {
	p := &province{t: t, store: memory.New(memory.Config{Virtual: true})}
	var err error
	p.Engine, err = engine.Open(t.Context(), engine.Config{
		Store: p.store, Calendars: procedures.Calendar, Builtins: engine.AllBuiltins(),
		Language: i18n.VI, DiscardUploads: true,
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: &p.outbox})},
		Procedures: func(name string) ([]byte, error) {
			if text, ok := own[name]; ok {
				return []byte(text), nil
			}
			return procedures.Load(name)
		},
	})
	p.must(err)
	p.access, err = signin.New(p.Engine, signin.Config{})
	p.must(err)

	p.at("02/02 08:00")
	var texts []string
	for _, name := range []string{"thanh-pho", hoanKiem, xuanHuong} {
		text, err := procedures.District(name)
		p.must(err)
		texts = append(texts, string(text))
	}
	p.load(texts...)
	p.at("02/03 09:00")
	return p
}

func (p *province) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("%v", err)
	}
}

func (p *province) load(districts ...string) {
	p.t.Helper()
	var files []source.File
	for _, text := range districts {
		files = append(files, testcity.DistrictFile(text))
	}
	_, err := admin.For(p.Operator()).LoadDistricts(p.t.Context(), files, admin.LoadOptions{})
	p.must(err)
}

// moment parses a time in Viet Nam, such as "02/03 09:00" for 2 March.
func moment(text string) time.Time {
	at, _ := time.Parse("2006 02/01 15:04 -07", "2026 "+text+" +07")
	return at
}

// at advances the clock to a [moment].
func (p *province) at(text string) { p.must(p.Advance(p.t.Context(), moment(text))) }

func (p *province) now() time.Time {
	now, err := p.Now(p.t.Context())
	p.must(err)
	return now
}

func (p *province) in(district string) *engine.Client {
	return p.Operator().InDistrict(district).InLanguage(i18n.EN)
}

// wardOf returns the district with which a case number begins.
func wardOf(number string) string { return regexp.MustCompile(`^\D+[^-\d]`).FindString(number) }

// open receives one of the applications in Hoan Kiem.
func (p *province) open(procedure string) string {
	p.t.Helper()
	a := applications[procedure]
	return p.openIn(hoanKiem, procedure, a.officer, a.input)
}

func (p *province) openIn(district, procedure, officer string, given input) string {
	p.t.Helper()
	opening := engine.Opening{Procedure: procedure, Command: engine.Command{Actor: officer, Input: given}}
	opened, err := p.in(district).OpenCase(p.t.Context(), opening)
	p.must(err)
	return opened.Number
}

// accepted returns an application that the desk has accepted, and has given a receipt for.
func (p *province) accepted(procedure string) string {
	number := p.open(procedure)
	p.do(number, "gam", "accept", nil)
	return number
}

func (p *province) try(number, officer, event string, given input) error {
	p.t.Logf("%s %s: %s %s %v", calendar.Vietnam.Zone().Format(p.now(), "{date} 15:04"), number, officer, event, given)
	_, err := p.in(wardOf(number)).Do(p.t.Context(), number, engine.Command{Event: event, Actor: officer, Input: given})
	p.must(p.RunOnce(p.t.Context()))
	return err
}

func (p *province) do(number, officer, event string, given input) {
	p.t.Helper()
	p.must(p.try(number, officer, event, given))
}

// transfer sends a case to Xuan Huong, and returns its number there.
func (p *province) transfer(number string) string {
	p.t.Helper()
	p.do(number, "ron", engine.Transfer, input{"district": xuanHuong, "reason": "The shop is in your ward"})
	return p.show(number).TransferredTo.Number
}

func (p *province) show(number string) view.CaseDetail {
	p.t.Helper()
	c, err := p.in(wardOf(number)).Case(p.t.Context(), number)
	p.must(err)
	return c
}

func (p *province) row(number string) view.ListedCase {
	p.t.Helper()
	list, err := p.in(wardOf(number)).Cases(p.t.Context(), view.Query{IDs: []string{p.show(number).ID}, Details: true})
	p.must(err)
	return list.Cases[0]
}

func (p *province) code(number string) view.ReceiptCode {
	p.t.Helper()
	receipt, err := p.in(wardOf(number)).ReceiptCode(p.t.Context(), number)
	p.must(err)
	return receipt
}

// lookUp returns the application's current case as its applicant sees it.
func (p *province) lookUp(number string) applicant.Case {
	p.t.Helper()
	receipt := p.code(number)
	client, err := applicant.WithReceipt(p.t.Context(), p.Engine, receipt.Number, receipt.Code)
	p.must(err)
	c, err := client.InLanguage(i18n.EN).Case(p.t.Context(), receipt.Number)
	p.must(err)
	return c
}

// lastMessage returns the last e-mail to an applicant, or the zero Notification.
func (p *province) lastMessage() outbound.Notification {
	for _, n := range p.outbox.Take() {
		if n.To.Officer == "" {
			p.mail = append(p.mail, n)
		}
	}
	if len(p.mail) == 0 {
		return outbound.Notification{}
	}
	return p.mail[len(p.mail)-1]
}

// page returns the text of an officer's page in English. Prescribed forms are in Vietnamese all the same.
func (p *province) page(district, officer, address string) string {
	p.t.Helper()
	return p.text(p.pages(district, officer), httptest.NewRequestWithContext(p.t.Context(), http.MethodGet, address, nil))
}

// pages returns the web pages at which an officer is signed in.
func (p *province) pages(district, officer string) http.Handler {
	p.t.Helper()
	caller := func(context.Context) (view.Identity, bool) {
		return view.Identity{District: district, Officer: officer}, true
	}
	pages, err := webui.New(p.Engine, webui.Config{Access: p.access, Caller: caller, IsInternal: true})
	p.must(err)
	return pages
}

// lookUpPage returns the text of the page that an applicant gets for the number and code on the receipt.
func (p *province) lookUpPage(number string) string {
	p.t.Helper()
	pages, err := public.New(p.Engine, public.Config{Access: p.access})
	p.must(err)
	server, err := httpapi.New(p.Engine, httpapi.Config{Access: p.access, Public: pages, Log: slog.New(slog.DiscardHandler)})
	p.must(err)

	receipt := p.code(number)
	query := url.Values{"number": {receipt.Number}, "letters": {receipt.Code}}
	r := httptest.NewRequestWithContext(p.t.Context(), http.MethodPost, "/lookup", strings.NewReader(query.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return p.text(server, r)
}

var markup = regexp.MustCompile(`(?s)<style.*?</style>|<[^>]*>`)

// text serves a request, follows any redirect, and returns the words of the page.
func (p *province) text(pages http.Handler, r *http.Request) string {
	p.t.Helper()
	r.Host = "localhost"
	r.Header.Set("Accept-Language", "en")
	w := httptest.NewRecorder()
	pages.ServeHTTP(w, r)
	if w.Code == http.StatusSeeOther {
		address, _, _ := strings.Cut(w.Header().Get("Location"), "#")
		next := httptest.NewRequestWithContext(p.t.Context(), http.MethodGet, address, nil)
		for _, cookie := range w.Result().Cookies() {
			next.AddCookie(cookie)
		}
		return p.text(pages, next)
	}

	text := strings.Join(strings.Fields(html.UnescapeString(markup.ReplaceAllString(w.Body.String(), " "))), " ")
	if w.Code != http.StatusOK {
		p.t.Fatalf("%s: status %d: %s", r.URL, w.Code, text)
	}
	return text
}

// says checks that text has each of the phrases, except that a phrase after "!" must be absent.
func says(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		phrase, isBanned := strings.CutPrefix(phrase, "!")
		if strings.Contains(text, phrase) == isBanned {
			t.Errorf("%q is present: %t, want %t, in\n%s", phrase, isBanned, !isBanned, text)
		}
	}
}
