package httpapi_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// request is a valid request that the test then corrupts.
type request struct {
	who, method, path, body string
	header                  http.Header
	host                    string
	sent                    io.Reader // in place of body
	bad                     bool      // it must be rejected even if it only reads
}

// mark is a marker in the corrupted input. No response may echo it.
const mark = "Zqx7"

// junk holds careless and malicious values.
var junk = []string{
	mark, mark + " OR 1=1 --", "<script>" + mark + "</script>", "../../" + mark, mark + "\u202e",
	"Đỗ Thị " + mark, norm.NFD.String("Đỗ Thị Ế " + mark),
	mark + strings.Repeat("a", 70), "-1" + mark, mark + "\x00", "%s%n" + mark,
	"{{" + mark + "}}", mark + "\r\nSet-Cookie: a=b", "0x" + mark, "“" + mark + "”", "a”" + mark,
}

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

// corruptions are the ways to spoil a valid request.
var corruptions = []func(*rand.Rand, *request){
	func(r *rand.Rand, q *request) { // a path segment
		at, query, _ := strings.Cut(q.path, "?")
		parts := strings.Split(at, "/")
		parts[1+r.IntN(len(parts)-1)] = url.PathEscape(pick(r, junk))
		q.path, q.bad = strings.Join(parts, "/")+"?"+query, true
	},
	func(r *rand.Rand, q *request) { // strange paths
		q.path = pick(r, []string{
			"/api/v1//cases", "/api/v1/../" + mark, "/api/v1/cases/%2e%2e/" + mark, "/api/v2/" + mark, "/" + mark,
			"/api/v1/cases/", "/api/v1/cases/%2f" + mark, "/api/v1/./cases",
		})
		q.bad = true
	},
	func(r *rand.Rand, q *request) { // an unknown parameter
		q.path, q.bad = q.path+"&"+url.QueryEscape(pick(r, junk))+"=1", true
	},
	func(r *rand.Rand, q *request) { // invalid parameter values
		name := pick(r, []string{
			"at", "limit", "open", "version", "entry", "month", "period", "resolved", "from", "district", "timer",
			"after", "on",
		})
		q.path += "&" + name + "=" + url.QueryEscape(pick(r, junk))
	},
	func(r *rand.Rand, q *request) { // values of other types
		var doc map[string]any
		if json.Unmarshal([]byte(q.body), &doc) != nil || len(doc) == 0 {
			q.method = http.MethodPatch
		} else {
			names := make([]string, 0, len(doc))
			for name := range doc {
				names = append(names, name)
			}
			slices.Sort(names)
			name, value := pick(r, names), pick(r, []any{1.5, true, []any{mark}, map[string]any{mark: 1}, []int{1}, 1e300})
			doc[name] = value
			b, _ := json.Marshal(doc)
			q.body = string(b)
			// Any object has the type of an input, and the options report an unknown key without failing.
			if _, isObject := value.(map[string]any); isObject && name == "input" && strings.Contains(q.path, "/options") {
				return
			}
		}
		q.bad = true
	},
	func(r *rand.Rand, q *request) { // texts of other kinds
		b, _ := json.Marshal(pick(r, junk))
		q.body = strings.Replace(q.body, pick(r, []string{`"extract"`, `"submit"`, `"2"`, `"mot-cua"`}), string(b), 1)
	},
	func(r *rand.Rand, q *request) { // malformed bodies
		if q.body == "" {
			q.method = "PROPFIND"
		}
		name, _ := json.Marshal(pick(r, junk))
		q.body = pick(r, []string{
			"", "null", mark, `"` + mark + `"`, "[]", q.body + "{}", q.body[:len(q.body)/2],
			`{"event": "submit", "event": "` + mark + `"}`,
			`{"event": "submit", "Event": "submit"}`,
			`{"input": {"é": "1", "` + norm.NFD.String("é") + `": "2"}}`,
			"{\"event\": \"\xff" + mark + "\"}",
			`{"event": "\ud800` + mark + `"}`,
			`{"event": "\u0000` + mark + `"}`,
			strings.Repeat("[", 1000),
			strings.Repeat(`{"input":`, 40),
			`{` + string(name) + `: 1}`,
			`{"event": "submit", "lacks": [` + strings.Repeat(`"`+mark+`",`, 150) + `"a"]}`,
		})
		q.bad = true
	},
	func(r *rand.Rand, q *request) { // headers
		name := pick(r, []string{"If-Match", "Idempotency-Key", "Content-Type"})
		q.header.Set(name, pick(r, []string{`"99"`, `W/"1"`, mark, `"` + mark + `"`, "text/" + mark, strings.Repeat(mark, 100)}))
		q.header.Set("Accept-Language", pick(r, []string{mark, "en;q=" + mark, "fr", strings.Repeat("en,", 2000)}))
	},
	func(r *rand.Rand, q *request) { // callers without the right
		q.who = pick(r, []string{"", "xa-b/an", "nobody"})
		q.bad = q.bad || q.who != "xa-b/an" || strings.Contains(q.path, "xa-a")
	},
	func(r *rand.Rand, q *request) { // foreign origins and hosts
		q.bad = true
		if r.IntN(2) == 0 || q.method == http.MethodGet {
			q.host = pick(r, []string{mark + ".example", "localhost." + mark, "", "[" + mark, "127.0.0.1.nip.io"})
			return
		}
		q.header.Set(pick(r, []string{"Origin", "Sec-Fetch-Site"}), pick(r, []string{"https://" + mark + ".example", "cross-site"}))
	},
	func(_ *rand.Rand, q *request) { // bodies that break off
		if q.bad = q.body != ""; q.bad {
			q.sent = io.MultiReader(strings.NewReader(q.body[:1]), broken{})
		}
	},
}

type broken struct{}

func (broken) Read([]byte) (int, error) { return 0, errors.New(mark) }

func TestInvalidRequestsAreRejectedWithoutEchoOrJournalEntry(t *testing.T) {
	w := newFixture(t)
	var c view.CommandResult
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", twoCopies, "Idempotency-Key: used").
		expect(http.StatusCreated, &c)
	at := "/api/v1/cases/" + c.Number
	sound := []request{
		{method: http.MethodPost, path: "/api/v1/cases?", body: `{"procedure": "extract", "input": {"requester": "Đỗ Minh", "copies": "two"}}`},
		{method: http.MethodPost, path: "/api/v1/cases/options?", body: `{"procedure": "extract", "input": {"unit": "mot-cua"}}`},
		{method: http.MethodPost, path: at + "/commands?", body: `{"event": "submit", "input": {"reason": "2", "unit": "mot-cua"}}`},
		{method: http.MethodPost, path: at + "/options?", body: `{"event": "submit", "input": {"unit": "mot-cua"}}`},
		{
			who:    "xa-a/chi",
			method: http.MethodPut,
			path:   "/api/v1/districts/xa-a?",
			body:   "district: xa-a\nunits: {mot-cua: {title: \"" + mark + "\", head: " + mark + "}}",
		},
		{who: "xa-a/chi", method: http.MethodPost, path: "/api/v1/procedures?", body: "language: 1\nprocedure: \"" + mark + "\"\nstates: {" + mark + ": {}}"},
		{method: http.MethodDelete, path: "/api/v1/districts/xa-a/names/an?"},
		{method: http.MethodPut, path: "/api/v1/password?", body: `{"current_password": "wrong", "new_password": "chín con trâu vàng", "code": "2"}`},
	}
	for _, path := range []string{
		"/districts", "/districts/xa-a", "/districts/xa-a/history", "/districts/xa-a/calendar", "/procedures/extract",
		"/cases", "/mine", "/find", "/work-log", "/reports/xa-a", "/reports/xa-a/procedures/extract", "/overview",
		"/coverage",
	} {
		sound = append(sound, request{method: http.MethodGet, path: "/api/v1" + path + "?"})
	}
	for _, path := range []string{"", "/due", "/values"} {
		sound = append(sound, request{method: http.MethodGet, path: at + path + "?"})
	}
	before, err := admin.Progress(t.Context(), w.Engine)
	check(t, err)

	refusals := 5000
	if !testenv.Full() {
		refusals = 500
	}
	r, refused := rand.New(rand.NewPCG(1, 2)), 0
	for refused < refusals {
		q := pick(r, sound)
		q.who, q.host, q.header = cmp.Or(q.who, "xa-a/an"), "localhost:8080", http.Header{}
		for _, i := range r.Perm(len(corruptions))[:1+r.IntN(2)] {
			corruptions[i](r, &q)
		}
		if q.sent == nil {
			q.sent = strings.NewReader(q.body)
		}
		if _, err := url.ParseRequestURI(q.path); err != nil {
			continue // no server would receive it
		}
		in := httptest.NewRequestWithContext(t.Context(), q.method, "/", q.sent)
		in.URL, _ = url.ParseRequestURI(q.path)
		in.Host, in.Header = q.host, q.header
		if q.who != "" {
			in.Header.Set("Authorization", "Bearer "+w.tokens[q.who])
		}
		out := httptest.NewRecorder()
		w.ServeHTTP(out, in)
		said := out.Body.String()
		for name, values := range out.Header() {
			said += name + strings.Join(values, " ")
		}
		if strings.Contains(strings.ToLower(norm.NFC.String(said)), strings.ToLower(mark)) {
			t.Fatalf("%+v: %d repeats what was sent: %s", q, out.Code, said)
		}
		if out.Code < 300 && !q.bad && (q.method == http.MethodGet || strings.Contains(q.path, "/options")) {
			continue
		}
		var p wire.Problem
		err := json.Unmarshal(out.Body.Bytes(), &p)
		isClientError := out.Code >= 400 && out.Code <= 499
		isComplete := p.Status == out.Code && p.Code != "" && p.Detail != "" && p.Title != ""
		if err != nil || !isClientError || !isComplete || out.Header().Get("Content-Type") != "application/problem+json" {
			t.Fatalf("request %+v = %d, %v: %s; want a 4xx status and a complete problem document", q, out.Code, err, said)
		}
		refused++
	}
	after, err := admin.Progress(t.Context(), w.Engine)
	check(t, err)
	if before.Positions["xa-a"] != after.Positions["xa-a"] || before.Positions["xa-b"] != after.Positions["xa-b"] {
		t.Errorf("entries were written: %v, then %v", before, after)
	}
}
