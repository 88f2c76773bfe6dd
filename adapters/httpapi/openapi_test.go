package httpapi_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
	"github.com/motcua/motcua/procedures"
)

var update = flag.Bool("update", false, "write examples.json and descriptions.json anew")

// tour has a request for every operation that staff use, in the order of a case's life cycle.
var tour = []struct{ operation, who, method, path, body string }{
	{"district-list", "an", http.MethodGet, "/districts", ""},
	{"district-show", "an", http.MethodGet, "/districts/xa-a", ""},
	{"district-history", "chi", http.MethodGet, "/districts/xa-a/history", ""},
	{"district-calendar", "an", http.MethodGet, "/districts/xa-a/calendar?year=2026", ""},
	{"procedure-list", "an", http.MethodGet, "/procedures", ""},
	{"procedure-show", "an", http.MethodGet, "/procedures/extract", ""},
	{"procedure-lint", "an", http.MethodPost, "/procedures/lint", extract},
	{"procedure-publish", "chi", http.MethodPost, "/procedures", extract},
	{"procedure-adopt", "chi", http.MethodPost, "/adoptions", `{"procedure": "extract", "version": 1, "districts": ["xa-a"], "dry_run": true}`},
	{"attachment-upload", "an", http.MethodPost, "/attachments", "%PDF-1.7 a scan"},
	{"case-form", "an", http.MethodPost, "/cases/options", `{"procedure": "extract"}`},
	{
		"case-open", "an", http.MethodPost, "/cases",
		`{"procedure": "extract", "applicant": "Đỗ Minh 001090012345", "input": {"requester": "Đỗ Minh", "copies": "2"}}`,
	},
	{"mine", "an", http.MethodGet, "/mine", ""},
	{"find", "an", http.MethodGet, "/find?text=do+minh", ""},
	{"case-options", "an", http.MethodPost, "/cases/xa-a-261116-0001/options", `{"event": "refuse"}`},
	{"case-do", "an", http.MethodPost, "/cases/xa-a-261116-0001/commands", `{"event": "claim"}`}, // so that there is a case to reassign
	{"case-reassign", "an", http.MethodPost, "/cases/reassign", `{"from": "an", "to": "binh", "dry_run": true}`},
	{"case-do", "an", http.MethodPost, "/cases/xa-a-261116-0001/commands", `{"event": "submit"}`},
	{"case-show", "an", http.MethodGet, "/cases/xa-a-261116-0001", ""},
	{"case-due", "an", http.MethodGet, "/cases/xa-a-261116-0001/due", ""},
	{"case-values", "an", http.MethodGet, "/cases/xa-a-261116-0001/values", ""},
	{"case-receipt", "an", http.MethodGet, "/cases/xa-a-261116-0001/receipt", ""},
	{"case-list", "an", http.MethodGet, "/cases?open=true", ""},
	{"work-log", "an", http.MethodGet, "/work-log", ""},
	{"report", "an", http.MethodGet, "/reports/xa-a", ""},
	{"report-procedure", "an", http.MethodGet, "/reports/xa-a/procedures/extract", ""},
	{"audit-request", "chi", http.MethodPost, "/districts/xa-a/audits", ""},
	{"audit-latest", "chi", http.MethodGet, "/districts/xa-a/audits/latest", ""},
	{"case-audit", "chi", http.MethodGet, "/cases/xa-a-261116-0001/audit", ""},
	{"checkpoint-list", "an", http.MethodGet, "/checkpoints", ""},
	{"district-checkpoint", "an", http.MethodGet, "/districts/xa-a/checkpoint?since=1", ""},
	{"overview", "an", http.MethodGet, "/overview", ""},
	{"coverage", "an", http.MethodGet, "/coverage", ""},
	{"district-load", "chi", http.MethodPut, "/districts/xa-a", ward("xa-a", "Nguyễn An")},
	{"district-export", "chi", http.MethodGet, "/districts/xa-a/file", ""},
	{"district-cancel", "chi", http.MethodDelete, "/districts/xa-a/plans/{plan}", ""},
	{"notifications-set", "an", http.MethodPut, "/notifications", `{"topics": ["reminder", "digest"], "language": "en"}`},
	{"notifications-show", "an", http.MethodGet, "/notifications", ""},
	{"webhook-add", "chi", http.MethodPost, "/webhooks", `{"url": "https://portal.example/motcua", "procedures": ["extract"]}`},
	{"webhook-list", "chi", http.MethodGet, "/webhooks", ""},
	{"webhook-change", "chi", http.MethodPost, "/webhooks/{webhook}/change", `{"url": "https://new.portal.example/motcua", "new_secret": true}`},
	{"webhook-retry", "chi", http.MethodPost, "/webhooks/{webhook}/retry", ""},
	{"webhook-remove", "chi", http.MethodDelete, "/webhooks/{webhook}", ""},
	{
		"procedure-publish", "chi", http.MethodPost, "/procedures",
		strings.NewReplacer("version: 1", "version: 2", "1 working day", "2 working days").Replace(extract),
	},
	{"district-load", "chi", http.MethodPut, "/districts/xa-a", strings.Replace(ward("xa-a", "Nguyễn An"), "version: 1", "version: 2", 1)},
	{"case-migrate", "chi", http.MethodPost, "/cases/migrate", `{"procedure": "extract", "from": 1, "to": 2, "reason": "Ghi nhầm thời hạn ký"}`},
	{"token-new", "an", http.MethodPost, "/tokens", `{"days": 90}`},
	{"token-list", "an", http.MethodGet, "/tokens", ""},
	{"password-change", "binh", http.MethodPut, "/password", `{"current_password": "ngựa đúng pin ghim", "new_password": "chín con trâu vàng"}`},
	{"invitation-new", "chi", http.MethodPost, "/invitations", `{"officer": "binh"}`},
	{"token-revoke", "an", http.MethodDelete, "/tokens/{token}", ""},
	{"district-erase", "chi", http.MethodDelete, "/districts/xa-a/names/binh", ""},
	{"approval-show", "chi", http.MethodGet, "/approval", ""},
	{"approval-give", "chi", http.MethodPost, "/approval", "{approval}"},
}

// secrets matches the secrets of tokens, invitations and webhooks, which examples leave out.
var secrets = regexp.MustCompile(`(xa-a\.)(?:[A-Za-z0-9_-]{43}|[a-z2-9-]{24})|(whsec_)[A-Za-z0-9+/]{43}=`)

type example struct {
	Path     string          `json:"path"`
	Request  json.RawMessage `json:"request,omitempty"`
	Response json.RawMessage `json:"response"`
}

// Every operation has an example, which matches its schema. Responses are checked by send.
func TestResponsesAreAsDescribedInOpenAPI(t *testing.T) {
	w := newFixture(t)
	text, err := os.ReadFile("examples.json")
	check(t, err)
	var examples map[string]example
	check(t, json.Unmarshal(text, &examples))
	answers := map[string]example{}
	record := func(operation, method, path, body string, a response) {
		if a.Code >= 300 {
			t.Fatalf("example of %s = %d %s; want success", operation, a.Code, a.Body)
		}
		e := example{Path: path, Response: secrets.ReplaceAll(a.Body.Bytes(), []byte("${1}${2}…"))}
		if json.Valid([]byte(body)) {
			e.Request = json.RawMessage(body)
		} else if body != "" {
			e.Request, _ = json.Marshal(body) // a plain string
		}
		answers[operation] = e
		schema := w.schemaOf(t, httptest.NewRequest(method, "/api/v1"+path, nil), a.Code)
		if err := validate(schema, examples[operation].Response); err != nil && !*update {
			t.Errorf("the example of %s is not as described; write it anew with go test -run AsDescribed -update: %v", operation, err)
		}
		if schema.Validate(map[string]any{}) == nil {
			t.Errorf("%s may be answered with anything", operation)
		}
	}
	var made authview.Token
	invitation := invite(t, w.people.Operator(i18n.EN), "binh")
	_, err = w.people.SetPassword(t.Context(), invitation, "", "ngựa đúng pin ghim", "")
	check(t, err)
	for _, s := range tour {
		path := strings.NewReplacer("{plan}", w.planIn(t, s.path, "xa-a"), "{webhook}", w.webhookIn(t, s.path, "xa-a"), "{token}", made.ID).Replace(s.path)
		if s.operation == "audit-latest" {
			check(t, w.RunOnce(t.Context()))
		}
		if s.operation == "approval-show" {
			_, err = backup.BeginEpoch(t.Context(), w.Engine, "xa-a")
			check(t, err)
		}
		if s.body == "{approval}" {
			var shown admin.Approval
			check(t, json.Unmarshal(answers["approval-show"].Response, &shown))
			s.body = `{"base": "` + shown.Base + `"}`
		}
		a := w.send(t, "", s.method, "/api/v1"+path, s.body, w.sessionHeader(t, "xa-a", s.who))
		record(s.operation, s.method, path, s.body, a)
		if s.operation == "token-new" {
			check(t, json.Unmarshal(a.Body.Bytes(), &made))
		}
	}
	tourAsApplicant(t, record)
	tourAsWorker(t, record)
	if n := len(readDescription(t).operations()); n != len(answers)+2 { // the feed and the download have no JSON response
		t.Errorf("%d operations, %d examples", n, len(answers))
	}
	if *update {
		text, err := json.MarshalIndent(answers, "", " ")
		check(t, err)
		check(t, os.WriteFile("examples.json", append(text, '\n'), 0o644))
	}
}

// responseSchemas holds the compiled schemas of the responses, which are the same for every
// fixture. The keys of byRoute have the form "GET /api/v1/cases/{case} 200".
var responseSchemas struct {
	once    sync.Once
	routes  *http.ServeMux
	byRoute map[string]*jsonschema.Schema
	problem *jsonschema.Schema
}

// schemaOf returns the schema that the description gives for a JSON response, or nil.
func (w *fixture) schemaOf(t testing.TB, r *http.Request, status int) *jsonschema.Schema {
	t.Helper()
	all := &responseSchemas
	all.once.Do(func() {
		out := httptest.NewRecorder()
		w.ServeHTTP(out, httptest.NewRequest(http.MethodGet, "http://localhost:8080/api/v1/openapi.json", nil))
		var d apiDescription
		check(t, json.Unmarshal(out.Body.Bytes(), &d))
		doc, err := jsonschema.UnmarshalJSON(out.Body)
		check(t, err)
		closeObjects(doc)
		compiler := jsonschema.NewCompiler()
		compiler.AssertFormat()
		check(t, compiler.AddResource("openapi.json", doc))
		all.routes, all.byRoute = http.NewServeMux(), map[string]*jsonschema.Schema{}
		all.problem = compiler.MustCompile("openapi.json#/components/schemas/Problem")
		for path, methods := range d.Paths {
			for method, o := range methods {
				route := strings.ToUpper(method) + " /api/v1" + path
				all.routes.Handle(route, http.NotFoundHandler())
				for code, response := range o.Responses {
					if m, ok := response.Content["application/json"]; ok {
						all.byRoute[route+" "+code] = compiler.MustCompile("openapi.json" + m.Schema.Ref)
					}
				}
			}
		}
	})
	if status >= http.StatusBadRequest {
		return all.problem
	}
	_, route := all.routes.Handler(r)
	return all.byRoute[fmt.Sprint(route, " ", status)]
}

// closeObjects forbids the keys that an OpenAPI description does not list. Clients must tolerate such keys, but this
// release must not send any.
func closeObjects(description any) {
	components := description.(map[string]any)["components"].(map[string]any)
	for _, schema := range components["schemas"].(map[string]any) {
		schema.(map[string]any)["additionalProperties"] = false
	}
}

// checkDescribed fails the test if a document or a problem does not match its schema. send
// calls it, so every test of this package also tests the description.
func (w *fixture) checkDescribed(t testing.TB, r *http.Request, out *httptest.ResponseRecorder) {
	t.Helper()
	if kind := out.Header().Get("Content-Type"); r.Method == http.MethodHead || kind != "application/json" && kind != "application/problem+json" {
		return
	}
	if schema := w.schemaOf(t, r, out.Code); schema == nil {
		t.Errorf("%s %s: the description has no response %d", r.Method, r.URL.Path, out.Code)
	} else if err := validate(schema, out.Body.Bytes()); err != nil {
		t.Errorf("%s %s is not answered as described: %v", r.Method, r.URL.Path, err)
	}
}

func validate(schema *jsonschema.Schema, text []byte) error {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return err
	}
	return schema.Validate(doc)
}

func TestSchemaValidationCatchesInjectedErrors(t *testing.T) {
	w := newFixture(t)
	path := "/api/v1/cases/" + w.open(t).Number
	good := w.send(t, "xa-a/an", http.MethodGet, path, "").expect(http.StatusOK).Body.String()
	schema := w.schemaOf(t, httptest.NewRequest(http.MethodGet, path, nil), http.StatusOK)
	for _, c := range []struct {
		old, planted string
		isValid      bool
	}{
		{`"outcome":null`, `"outcome":"done"`, true},
		{`"outcome":null`, `"outcome":"mislaid"`, false},
		{`"outcome":null,`, ``, false},
		{`"kind":"opened"`, `"kind":"begun"`, false},
		{`"kind":"opened"`, `"kind":null`, false},
		{`"followers":[]`, `"followers":null`, false},
		{`"followers":[]`, `"followers":[],"leaders":[]`, false},
		{`"ended":null`, `"ended":"soon"`, false},
	} {
		if !strings.Contains(good, c.old) {
			t.Fatalf("the case has no %s: %s", c.old, good)
		}
		if err := validate(schema, []byte(strings.Replace(good, c.old, c.planted, 1))); (err == nil) != c.isValid {
			t.Errorf("with %s for %s: %v", c.planted, c.old, err)
		}
	}
}

// The tour covers only one small procedure and a case that is on time. This test covers the rest: every shipped
// procedure, late and ended cases with findings, and empty lists.
func TestResponsesForEmptyListsLateCasesAndBundledProceduresMatchOpenAPISchemas(t *testing.T) {
	w := newFixture(t)
	get := func(path string) response {
		t.Helper()
		return w.send(t, "", http.MethodGet, "/api/v1"+path, "", w.sessionHeader(t, "xa-a", "dung")).expect(http.StatusOK)
	}
	lists := []string{"/cases", "/mine", "/work-log?as=dung", "/coverage", "/reports/xa-a?not_mine=mot-cua"}
	for _, path := range lists {
		get(path)
	}
	for _, name := range procedures.Names() {
		file, err := procedures.Load(name)
		check(t, err)
		_, err = admin.For(w.Operator()).Publish(t.Context(), source.File{Name: name + ".yaml", Text: file, Beside: procedures.Load})
		check(t, err)
		get("/procedures/" + name)
	}
	late, refused := w.open(t).Number, w.open(t).Number
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases/"+late+"/commands", `{"event": "submit"}`).expect(http.StatusOK)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases/"+refused+"/commands", `{"event": "refuse", "input": {"reason": "sai"}}`).expect(http.StatusOK)
	check(t, w.Advance(t.Context(), monday.AddDate(0, 0, 14)))
	for _, path := range append(lists, "/procedures", "/cases/"+refused, "/cases/"+refused+"/due", "/cases/"+late+"/due") {
		get(path)
	}
	var detail view.CaseDetail
	if get("/cases/"+late).expect(http.StatusOK, &detail); len(detail.Findings) == 0 {
		t.Error("the late case has no finding")
	}
}

func TestOpenAPIDescriptionPassesIndependentValidator(t *testing.T) {
	testenv.NeedFull(t)

	w := newFixture(t)
	file := filepath.Join(t.TempDir(), "openapi.json")
	check(t, os.WriteFile(file, w.send(t, "", http.MethodGet, "/api/v1/openapi.json", "").expect(http.StatusOK).Body.Bytes(), 0o600))
	redocly := testenv.Program(t, "redocly")
	out, err := exec.CommandContext(t.Context(), redocly, "lint", "--extends", "recommended", file).CombinedOutput()
	if err != nil {
		t.Errorf("redocly lint: %v\n%s", err, out)
	}
}
