package server_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func init() { testenv.FixProperties(6) }

// permit is a procedure with a guard, a transition that may be made only a limited number of times, a return, a
// separation of duties, and a transition that the applicant makes.
const permit = `language: 1
procedure: permit
version: 1
title: Cấp giấy phép | Permit
legal: {basis: [Luật Xây dựng 2014]}
roles: {desk: Một cửa | Desk, examiner: Thẩm định | Examiner, signer: Người ký | Signatory}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
  neighbour: {type: string, personal: true, title: Hộ liền kề | Neighbour}
  floors: {type: integer, title: Số tầng | Floors}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Xây dựng 2014], within: 10 working days, stops: [done]}
open: {title: Nộp | File, by: desk, needs: [owner, floors], issues: receipt, to: examine}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
states:
  examine:
    owner: examiner
    duty: Thẩm định | Examine
    within: 2 working days
    transitions:
      visit: {title: Đến xem | Visit, needs: [neighbour], at_most: 1}
      submit: {title: Trình ký | Submit, to: sign}
      waive: {title: Miễn phép | Waive, when: data.floors < 2, to: done}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: done}
      send_back: {title: Trả lại | Send back, sends_back: true, needs: [reason], to: examine}
  done: {title: Đã cấp | Issued, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// The city audits ward A. Ward B has an officer with the same id as one of ward A. In ward A, em
// is away, and the auditor khoa is named as her substitute.
var districtFiles = []string{`language: 1
district: city
calendar: vietnam
units:
  inspectorate: {title: Thanh tra | Inspectorate, officers: {dung: [auditor]}}
roles: {}
procedures: {}
`, `language: 1
district: xa-a
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, officers: {an: [desk], binh: [desk]}}
  land: {title: Địa chính | Land, head: cuong, officers: {cuong: [examiner], dung: [examiner], em: [examiner]}}
  works: {title: Xây dựng | Works, officers: {giang: [examiner]}}
  leaders: {title: Lãnh đạo | Leaders, head: chi, officers: {chi: [signer], cuong: [signer]}}
  police: {title: Công an | Police, officers: {my: [desk]}}
  office: {title: Văn phòng | Office, officers: {khoa: [auditor], ich: [administrator]}}
leave: [{officer: em, from: "2026-11-17", to: "2026-12-31", substitute: khoa}]
roles: {desk: [desk], examiner: [land, works], signer: [leaders], auditor: ["city:inspectorate"]}
procedures: {permit: {version: 1}}
`, `language: 1
district: xa-b
calendar: vietnam
units:
  all: {title: Ủy ban | Committee, officers: {cuong: [desk, examiner, signer], phuc: [signer]}}
roles: {desk: [all], examiner: [all], signer: [all]}
procedures: {permit: {version: 1}}
`}

// The readers, as district/officer. Some must see every personal value of ward A, and some none.
var (
	workers = []string{"xa-a/an", "xa-a/binh", "xa-a/cuong", "xa-a/dung", "xa-a/em", "xa-a/giang", "xa-a/chi"}
	seeAll  = []string{"xa-a/khoa", "city/dung"}
	seeNone = []string{"xa-a/my", "xa-a/ich", "xa-b/cuong"}
	readers = slices.Concat(workers, seeAll, seeNone)
)

// town is a whole server in which every reader is signed in.
type town struct {
	t        *rapid.T
	engine   *engine.Engine
	handler  http.Handler
	sessions map[string]string
	cases    []string
	secrets  int
	counts   map[string]int // of what was tried
}

func newTown(t *rapid.T, counts map[string]int) *town {
	ctx := t.Context()
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
		Builtins:   engine.AllBuiltins(),
		Language:   i18n.VI,
	})
	w := &town{t: t, engine: eng, sessions: map[string]string{}, counts: counts}
	w.check(err)
	w.check(eng.Advance(ctx, time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)))
	for _, file := range districtFiles {
		files := []source.File{{Name: "district.yaml", Text: []byte(file)}}
		_, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{})
		w.check(err)
	}
	s, err := server.New(ctx, server.Settings{}, server.Backend{Engine: eng}, slog.New(slog.DiscardHandler))
	w.check(err)
	w.handler = s.Handler
	w.signIn()
	return w
}

func (w *town) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *town) signIn() {
	auth, err := signin.New(w.engine, signin.Config{})
	w.check(err)
	for _, reader := range readers {
		district, officer, _ := strings.Cut(reader, "/")
		w.sessions[reader], _, err = auth.StartSession(w.t.Context(), district, officer)
		w.check(err)
	}
}

// send makes a request in a reader's session. A body is a form or is sent as JSON.
func (w *town) send(reader, path string, body any) *httptest.ResponseRecorder {
	method, contentType, content := http.MethodPost, "application/json", []byte(nil)
	switch body := body.(type) {
	case nil:
		method = http.MethodGet
	case url.Values:
		contentType, content = "application/x-www-form-urlencoded", []byte(body.Encode())
	default:
		content, _ = json.Marshal(body)
	}
	r := httptest.NewRequest(method, "http://localhost"+path, bytes.NewReader(content))
	r.Header.Set("Content-Type", contentType)
	r.Header.Set("Accept-Language", string(i18n.EN))
	r.AddCookie(&http.Cookie{Name: "motcua", Value: w.sessions[reader]})
	response := httptest.NewRecorder()
	w.handler.ServeHTTP(response, r)
	if response.Code >= http.StatusInternalServerError || response.Code == http.StatusUnauthorized {
		w.t.Fatalf("as %s, %s %s = %d %s; want neither 401 nor a server error", reader, method, path, response.Code, response.Body)
	}
	return response
}

func decode[T any](w *town, response *httptest.ResponseRecorder) (doc T) {
	w.t.Helper()
	if response.Code >= http.StatusMultipleChoices {
		w.t.Fatalf("response = %d %s, want success", response.Code, response.Body)
	}
	w.check(json.Unmarshal(response.Body.Bytes(), &doc))
	return doc
}

// secret returns a new personal value that can be recognised in any response.
func (w *town) secret() string {
	w.secrets++
	return "secret" + strconv.Itoa(w.secrets) + "x"
}

var (
	secretPattern     = regexp.MustCompile(`secret\d+x`)
	transitionPattern = regexp.MustCompile(`(?:name="do" value="|[?;]do=)([\w.]+)`)
)

// matches returns the distinct matches of a pattern, or of its group, sorted.
func matches(pattern *regexp.Regexp, response *httptest.ResponseRecorder) []string {
	found := map[string]bool{}
	for _, m := range pattern.FindAllStringSubmatch(response.Body.String(), -1) {
		found[m[len(m)-1]] = true
	}
	return slices.Sorted(maps.Keys(found))
}

// formBody is the part of a request to the API that fills in a form.
type formBody struct {
	For   string            `json:"for,omitempty"`
	Input map[string]string `json:"input,omitempty"`
}

// openingBody is the request that opens a case.
type openingBody struct {
	Procedure string `json:"procedure"`
	formBody
}

// commandBody is the request that sends a command to a case.
type commandBody struct {
	Event string `json:"event"`
	formBody
}

func (w *town) open(t *rapid.T) {
	if len(w.cases) == 2 {
		t.Skip()
	}
	opening := openingBody{Procedure: "permit", formBody: formBody{Input: map[string]string{
		"unit": "land", "owner": "Nguyen " + w.secret(), "phone": w.secret(), "floors": rapid.SampledFrom([]string{"1", "3"}).Draw(t, "floors"),
	}}}
	w.cases = append(w.cases, decode[view.CommandResult](w, w.send("xa-a/an", "/api/v1/cases", opening)).Number)
}

// now returns the time of the virtual clock.
func (w *town) now() time.Time {
	now, err := w.engine.Now(w.t.Context())
	w.check(err)
	return now
}

// wait advances the clock, so that transitions can no longer be taken back or time limits expire.
func (w *town) wait(t *rapid.T) {
	w.check(w.engine.Advance(t.Context(), w.now().Add(rapid.SampledFrom([]time.Duration{11 * time.Minute, 72 * time.Hour}).Draw(t, "time"))))
	w.signIn()
}

// try attempts one of the transitions that a case lists for a random user, through the page or the API. It must be
// accepted if and only if it was listed as possible.
func (w *town) try(t *rapid.T) {
	reader, path := rapid.SampledFrom(slices.Concat(workers, workers, seeAll, seeNone[:1])).Draw(t, "actor"), w.pick(t)
	c := decode[view.CaseDetail](w, w.send(reader, "/api/v1"+path, nil))
	next := c.Next
	if rapid.Bool().Draw(t, "only possible moves") {
		next = slices.DeleteFunc(next, func(o view.Option) bool { return !o.Possible })
	}
	if len(next) == 0 {
		t.Skip()
	}
	option := rapid.SampledFrom(next).Draw(t, "move")
	needsOriginal := func(f view.FormField) bool { return f.Name == engine.KeyDuplicateOf && f.Required }
	if option.Possible && slices.ContainsFunc(option.Form, needsOriginal) {
		t.Skip("an ended case can be voided only as a duplicate, and every case here has its own applicant")
	}
	command, form := w.fill(t, &option)
	form.Set("etag", c.ETag)
	form.Set("sure.-pending", c.ETag) // the page would first ask about a pending correction
	// Whether some commands are possible depends on their input. A correction may have to wait for another that
	// replaces the same value. The next unit determines which officers can be named. The period of a ruling determines
	// who may make it. The office that is asked determines whether a date is needed.
	dependsOnInput := journal.IsCorrection(option.Event) || option.Event == engine.Rule ||
		journal.ManagesRequest(option.Event) || (command.Input[engine.KeyUnit] != "" && command.Input[engine.KeyOfficer] != "")
	if option.Possible && dependsOnInput {
		option = decode[view.Options](w, w.send(reader, "/api/v1"+path+"/options", command)).Options[0]
	}
	var response *httptest.ResponseRecorder
	if rapid.Bool().Draw(t, "on the page") {
		response = w.send(reader, path, form)
	} else {
		response = w.send(reader, "/api/v1"+path+"/commands", command)
	}
	if isAccepted := response.Code < http.StatusBadRequest; isAccepted != option.Possible {
		t.Fatalf("%s: %s is called possible: %t, but got %d %s", reader, option.Event, option.Possible, response.Code, response.Body)
	}
	w.counts[fmt.Sprintf("%s possible: %t", option.Event, option.Possible)]++
}

// fill fills in the form of a transition, and returns it both as an API request and as the values of a page's form.
func (w *town) fill(t *rapid.T, option *view.Option) (commandBody, url.Values) {
	command, form := commandBody{Event: option.Event, formBody: formBody{Input: map[string]string{}}}, url.Values{"do": {option.Event}}
	if option.For != nil {
		command.For = *option.For
		form.Set("for", command.For)
	}
	for _, f := range option.Form {
		if f.Name == engine.KeyDuplicateOf || f.Name == engine.KeyItems {
			continue
		}
		var value string
		if len(f.Choices) == 0 {
			value = w.valueFor(&f)
		} else {
			value = rapid.SampledFrom(f.Choices).Draw(t, f.Name).Value
		}
		command.Input[f.Name] = value
		form.Set("value."+f.Name, value)
		form.Set("sure."+f.Name, value) // the page would first ask about an unlikely date
	}
	return command, form
}

// valueFor returns a value that a field accepts, and that no case has had.
func (w *town) valueFor(f *view.FormField) string {
	switch {
	case f.Name == engine.KeyStated, f.Name == casefile.RulingFrom:
		return "2026-11-13T15:00" // the Friday before the first case
	case f.Name == casefile.RulingTo:
		return w.now().Format(time.RFC3339)
	case f.Name == casefile.RulingHeldBy: // it has no choices, so nobody has held the case
		return ""
	case f.Name == engine.KeyDue:
		return w.now().AddDate(0, 0, 14).Format(time.DateOnly)
	case f.Name == "floors":
		w.secrets++
		return strconv.Itoa(3 + w.secrets)
	}
	return w.secret()
}

func (w *town) pick(t *rapid.T) (path string) {
	return "/cases/" + rapid.SampledFrom(w.cases).Draw(t, "case")
}

// compare makes the same queries through the pages and the API, as one random user, and compares the responses.
func (w *town) compare(t *rapid.T) {
	reader, path := rapid.SampledFrom(readers).Draw(t, "reader"), w.pick(t)
	for _, route := range []struct{ page, api string }{
		{path, path}, {path + "?entry=1", path + "?entry=1"}, {"/cases?q=nguyen&district=xa-a", "/find?text=nguyen&district=xa-a"},
	} {
		page, api := w.send(reader, route.page, nil), w.send(reader, "/api/v1"+route.api, nil)
		if page.Code == http.StatusSeeOther { // the search found one case, and goes to its page
			found := decode[view.Cases](w, api).Cases
			if len(found) != 1 || page.Header().Get("Location") != "/cases/"+found[0].Number {
				t.Fatalf("%s, %s: the page goes to %s, the API finds %d cases", reader, route.page, page.Header().Get("Location"), len(found))
			}
			continue
		}
		if route.page == path { // older reasons are only in the full journal
			page.Body.Write(w.send(reader, path+"?history", nil).Body.Bytes())
			w.addUndoneValues(reader, path, api)
		}
		onPage, inAPI := matches(secretPattern, page), matches(secretPattern, api)
		if page.Code != api.Code || !slices.Equal(onPage, inAPI) {
			t.Fatalf("%s, %s: the page gives %d with %v, the API %d with %v", reader, route.page, page.Code, onPage, api.Code, inAPI)
		}
		if slices.Contains(seeAll, reader) && len(inAPI) == 0 {
			t.Fatalf("%s, %s: an auditor sees no personal value", reader, route.page)
		}
	}
	api := w.send(reader, "/api/v1"+path, nil)
	isReadable := len(matches(secretPattern, api)) > 0
	if isReadable && slices.Contains(seeNone, reader) {
		t.Fatalf("%s reads personal values", reader)
	}
	for _, personal := range []string{path + "/receipt", "/api/v1" + path + "/values"} {
		if response := w.send(reader, personal, nil); isReadable != (response.Code == http.StatusOK) {
			t.Fatalf("%s, %s: %d, though the case is readable: %t", reader, personal, response.Code, isReadable)
		}
	}
	w.checkListsHide(reader)
	if api.Code == http.StatusOK {
		w.compareTransitions(reader, path, decode[view.CaseDetail](w, api).Next)
	}
}

// addUndoneValues appends the values of each undone transition to the API's response about a case. The page lists those
// values in the history, whereas the API shows them only in the case as it was just after that transition.
func (w *town) addUndoneValues(reader, path string, api *httptest.ResponseRecorder) {
	if api.Code != http.StatusOK {
		return
	}
	journal := decode[view.CaseDetail](w, api).History
	for _, e := range journal {
		if e.TakesBack == 0 {
			continue
		}
		past := decode[view.CaseDetail](w, w.send(reader, fmt.Sprintf("/api/v1%s?entry=%d", path, e.TakesBack), nil))
		for name := range journal[e.TakesBack-1].Data {
			fmt.Fprintln(api.Body, past.Values.Text(name))
		}
	}
}

// checkListsHide checks that no route about many cases shows more than the cases themselves do. A request is a case
// too, and its office reads the values that were sent with it.
func (w *town) checkListsHide(reader string) {
	var readable []string
	for _, number := range w.cases {
		readable = append(readable, matches(secretPattern, w.send(reader, "/api/v1/cases/"+number, nil))...)

		asking := decode[view.CaseDetail](w, w.send(seeAll[0], "/api/v1/cases/"+number, nil))
		for _, request := range asking.Children {
			response := w.send(reader, "/api/v1/cases/"+request.Number, nil)
			readable = append(readable, matches(secretPattern, response)...)
		}
	}
	for _, route := range []string{
		"/", "/city", "/cases?district=xa-a", "/register?on=2026-11",
		"/api/v1/mine", "/api/v1/cases?district=xa-a", "/api/v1/reports/xa-a", "/api/v1/work-log",
	} {
		for _, secret := range matches(secretPattern, w.send(reader, route, nil)) {
			if !slices.Contains(readable, secret) {
				w.t.Fatalf("%s, %s: shows %s, which no case shows", reader, route, secret)
			}
		}
	}
}

// compareTransitions checks that the page and the options route offer the transitions that the case lists as possible.
func (w *town) compareTransitions(reader, path string, next []view.Option) {
	possible := func(options []view.Option) (events []string) {
		for _, o := range options {
			if o.Possible {
				events = append(events, o.Event)
			}
		}
		slices.Sort(events)
		return events
	}
	options := decode[view.Options](w, w.send(reader, "/api/v1"+path+"/options", struct{}{})).Options
	page := w.send(reader, path, nil)
	if strings.Contains(page.Body.String(), `href="`+path+`/correct"`) { // corrections have a page of their own
		page.Body.WriteString(w.send(reader, path+"/correct", nil).Body.String())
	}
	onPage := matches(transitionPattern, page)
	if want := possible(next); !slices.Equal(onPage, want) || !slices.Equal(possible(options), want) {
		w.t.Fatalf("%s: the case calls %v possible, its options %v, and its page offers %v", reader, want, possible(options), onPage)
	}
}

// The test also checks that a transition is accepted if and only if it is listed as possible.
func TestCasePageAndAPIShowSameFieldValuesAndPossibleTransitions(t *testing.T) {
	counts := map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		w := newTown(t, counts)
		w.open(t)
		t.Repeat(map[string]func(*rapid.T){"open": w.open, "wait": w.wait, "try": w.try, "try again": w.try, "try once more": w.try, "compare": w.compare})
	})
	if !testenv.Full() {
		return // too few cases were drawn to try every event
	}
	for _, event := range []string{"submit", "waive", "visit", "claim", "forward", "withdraw"} {
		for _, isPossible := range []bool{true, false} {
			if name := fmt.Sprintf("%s possible: %t", event, isPossible); counts[name] == 0 && !t.Failed() {
				t.Errorf("never tried: %s", name)
			}
		}
	}
}
