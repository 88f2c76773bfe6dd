package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// A program in another language needs nothing but the API.
func TestPythonExampleListsOfficersCasesThroughAPI(t *testing.T) {
	python := testenv.Program(t, "python3")
	w := newFixture(t)
	server := httptest.NewServer(w)
	defer server.Close()
	var c view.CommandResult
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", twoCopies).expect(http.StatusCreated, &c)
	run := func(token string) string {
		page := exec.CommandContext(t.Context(), python, "testdata/mine.py")
		page.Env = append(os.Environ(), "MOTCUA_URL="+server.URL, "MOTCUA_TOKEN="+token, "PYTHONIOENCODING=utf-8")
		out, _ := page.CombinedOutput() // it says what is wrong
		return string(out)
	}
	if out := run(w.tokens["xa-a/an"]); !strings.Contains(out, "<td>"+c.Number+"<td>Cấp trích lục<td>Tra sổ, trình ký<td>") {
		t.Errorf("mine.py printed no row with the title and duty of %s:\n%s", c.Number, out)
	}
	if out := run("xa-a.nobody"); !strings.HasPrefix(out, "chưa đăng nhập") {
		t.Errorf("mine.py with an unknown token printed %q, want it to say that nobody is signed in", out)
	}
}
