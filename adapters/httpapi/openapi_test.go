package httpapi_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/view"
)

var update = flag.Bool("update", false, "write examples.json anew")

// tour calls every operation once, in the order of a case's life.
var tour = []struct{ operation, who, method, path, body string }{
	{"district-list", "an", http.MethodGet, "/districts", ""},
	{"district-show", "an", http.MethodGet, "/districts/xa-a", ""},
	{"district-history", "chi", http.MethodGet, "/districts/xa-a/history", ""},
	{"district-calendar", "an", http.MethodGet, "/districts/xa-a/calendar?year=2026", ""},
	{"procedure-list", "an", http.MethodGet, "/procedures", ""},
	{"procedure-show", "an", http.MethodGet, "/procedures/extract", ""},
	{"procedure-lint", "an", http.MethodPost, "/procedures/lint", extract},
	{"procedure-publish", "chi", http.MethodPost, "/procedures", extract},
	{"document-send", "an", http.MethodPost, "/documents", "%PDF-1.7 a scan"},
	{"case-form", "an", http.MethodPost, "/cases/options", `{"procedure": "extract"}`},
	{"case-open", "an", http.MethodPost, "/cases", `{"procedure": "extract", "applicant": "Đỗ Minh 001090012345", "values": {"requester": "Đỗ Minh", "copies": "2"}}`},
	{"mine", "an", http.MethodGet, "/mine", ""},
	{"find", "an", http.MethodGet, "/find?text=do+minh", ""},
	{"case-options", "an", http.MethodPost, "/cases/xa-a-261116-0001/options", `{"event": "refuse"}`},
	{"case-do", "an", http.MethodPost, "/cases/xa-a-261116-0001/commands", `{"event": "submit"}`},
	{"case-show", "an", http.MethodGet, "/cases/xa-a-261116-0001", ""},
	{"case-due", "an", http.MethodGet, "/cases/xa-a-261116-0001/due", ""},
	{"case-values", "an", http.MethodGet, "/cases/xa-a-261116-0001/values", ""},
	{"case-list", "an", http.MethodGet, "/cases?open=true", ""},
	{"case-watch", "an", http.MethodPost, "/districts/xa-a/lists", `{"system": "Đất đai", "lists": [{"day": "2026-11-16", "file": "dat-dai.xlsx", "dossiers": [
		{"code": "H99.31-261112-0012", "unit": "Phòng Kinh tế", "status": "Đang xử lý", "due": "2026-11-13", "procedure": "Đăng ký biến động"}]}]}`},
	{"products", "an", http.MethodGet, "/products", ""},
	{"report", "an", http.MethodGet, "/reports/xa-a", ""},
	{"district-audit", "chi", http.MethodGet, "/districts/xa-a/audit", ""},
	{"case-audit", "chi", http.MethodGet, "/cases/xa-a-261116-0001/audit", ""},
	{"coverage", "an", http.MethodGet, "/coverage", ""},
	{"district-load", "chi", http.MethodPut, "/districts/xa-a", ward("xa-a", "Nguyễn An")},
	{"token-new", "an", http.MethodPost, "/tokens", `{"days": 90}`},
	{"token-list", "an", http.MethodGet, "/tokens", ""},
	{"password-change", "binh", http.MethodPut, "/password", `{"current_password": "ngựa đúng pin ghim", "new_password": "chín con trâu vàng"}`},
	{"invitation-new", "chi", http.MethodPost, "/invitations", `{"officer": "binh"}`},
	{"token-revoke", "an", http.MethodDelete, "/tokens/{token}", ""},
	{"district-erase", "chi", http.MethodDelete, "/districts/xa-a/names/binh", ""},
}

// secrets matches the secrets of tokens and invitations, which examples leave out.
var secrets = regexp.MustCompile(`xa-a\.[A-Za-z0-9_-]{43}`)

type example struct {
	Path     string          `json:"path"`
	Request  json.RawMessage `json:"request,omitempty"`
	Response json.RawMessage `json:"response"`
}

// Every response, and every stored example, matches its schema.
func TestAnswersAreAsDescribed(t *testing.T) {
	w := newFixture(t)
	schemas := jsonschema.NewCompiler()
	description, err := jsonschema.UnmarshalJSON(w.send(t, "", http.MethodGet, "/api/v1/openapi.json", "").expect(http.StatusOK).Body)
	check(t, err)
	check(t, schemas.AddResource("openapi.json", description))
	text, err := os.ReadFile("examples.json")
	check(t, err)
	var examples map[string]example
	check(t, json.Unmarshal(text, &examples))
	answers := map[string]example{}
	var made view.Token
	invitation, _, err := w.people.Invite(t.Context(), "xa-a", "binh", access.Identity{})
	check(t, err)
	_, err = w.people.SetPassword(t.Context(), invitation, "", "ngựa đúng pin ghim", "")
	check(t, err)
	for _, s := range tour {
		path := strings.Replace(s.path, "{token}", made.ID, 1)
		a := w.send(t, "", s.method, "/api/v1"+path, s.body, w.sessionHeader(t, "xa-a", s.who))
		if a.Code >= 300 {
			t.Fatalf("%s: %d %s", s.operation, a.Code, a.Body)
		}
		if s.operation == "token-new" {
			check(t, json.Unmarshal(a.Body.Bytes(), &made))
		}
		e := example{Path: path, Response: secrets.ReplaceAll(a.Body.Bytes(), []byte("xa-a.…"))}
		if json.Valid([]byte(s.body)) {
			e.Request = json.RawMessage(s.body)
		} else if s.body != "" {
			e.Request, _ = json.Marshal(s.body) // a plain string
		}
		answers[s.operation] = e
		schema, err := schemas.Compile("openapi.json#" + responseSchema(description, s.operation, a.Code))
		check(t, err)
		for _, text := range []json.RawMessage{e.Response, examples[s.operation].Response} {
			doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
			if err == nil {
				err = schema.Validate(doc)
			}
			if err != nil && !*update {
				t.Errorf("%s is not answered as described (an old example? go test -run Described -update): %v", s.operation, err)
			}
		}
		if schema.Validate(map[string]any{}) == nil {
			t.Errorf("%s may be answered with anything", s.operation)
		}
	}
	if n := strings.Count(fmt.Sprint(description), "operationId"); n != len(answers)+2 { // the feed and the download have no JSON response
		t.Errorf("%d operations, %d examples", n, len(answers))
	}
	if *update {
		text, err := json.MarshalIndent(answers, "", " ")
		check(t, err)
		check(t, os.WriteFile("examples.json", append(text, '\n'), 0o644))
	}
}

// responseSchema returns the JSON pointer to the schema of a response.
func responseSchema(description any, operation string, status int) string {
	for path, methods := range description.(map[string]any)["paths"].(map[string]any) {
		for method, o := range methods.(map[string]any) {
			if o.(map[string]any)["operationId"] == operation {
				return fmt.Sprintf("/paths/%s/%s/responses/%d/content/application~1json/schema", strings.ReplaceAll(path, "/", "~1"), method, status)
			}
		}
	}
	return "/" + operation
}

// An independent checker finds nothing wrong with the description.
func TestDescriptionIsSound(t *testing.T) {
	w := newFixture(t)
	file := filepath.Join(t.TempDir(), "openapi.json")
	check(t, os.WriteFile(file, w.send(t, "", http.MethodGet, "/api/v1/openapi.json", "").expect(http.StatusOK).Body.Bytes(), 0o600))
	redocly, err := exec.LookPath("redocly")
	if err != nil {
		t.Skip("SKIPPED: the description is not linted: npm install --global @redocly/cli")
	}
	out, err := exec.CommandContext(t.Context(), redocly, "lint", "--extends", "recommended", file).CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
