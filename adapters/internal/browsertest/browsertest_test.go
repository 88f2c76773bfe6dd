package browsertest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
)

func TestBrowserSubmitsFormAndDetectsInjectedPageDefects(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'self'")
		if _, file, err := r.FormFile("f"); err == nil {
			fmt.Fprintf(w, `<!doctype html><p>%s %s %s %s<img src="/"><hr width="900">`, r.FormValue("a"), r.FormValue("b"), r.FormValue("c"), file.Filename)
			return
		}
		fmt.Fprint(w, `<!doctype html><form method="post" enctype="multipart/form-data" target="_blank"><label>Name <input name="a"></label>
			<select name="b" aria-label="Unit"><option>Desk<option value="2">Office</select><label><input type="checkbox" name="c"> Sure</label>
			<label>Scan <input type="file" name="f"></label><button>Send it</button></form>`)
	}))
	defer s.Close()
	file, _ := filepath.Abs("browsertest.go")
	b := Start(t)
	b.Scripts(false)
	b.Open(s.URL)
	b.Type("Name", "Nở")
	b.Type("Unit", "Office")
	b.Click("Sure")
	b.Upload("Scan", file)
	b.Submit("Send")
	b.Expect("Nở 2 on browsertest.go")
	got := strings.Join(b.Problems("planted"), "\n")
	if !strings.Contains(got, "390 it is too wide") || strings.Contains(got, "1366") || !strings.Contains(got, "image-alt") {
		t.Errorf("the faults are:\n%s", got)
	}
}

func TestBrowserSubmitsFormByKeyboard(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `<!doctype html><p>Sent: %s %s</p><svg><a href="/"><text y="20">Bar</text></a></svg>
			<form><label>Name <input name="a"></label><label><input type="checkbox" name="b"> Sure</label>
			<details><summary>More</summary><button>Send</button></details></form>`, r.FormValue("a"), r.FormValue("b"))
	}))
	defer s.Close()
	b := Start(t)
	b.Scripts(false)
	b.Open(s.URL)
	if got := b.Controls(); got != 3 {
		t.Errorf("counted %d controls, want the two inputs and the summary", got)
	}
	for _, step := range [][2]string{{"Name", "Lan"}, {"Sure", "Space"}, {"More", "Enter"}, {"Send", "Enter"}} {
		b.TabTo(step[0])
		b.Press(step[1])
	}
	b.Expect("Sent: Lan on")
}
