package view_test

import (
	"context"
	"fmt"
	"html/template"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

var page = template.Must(template.New("").Parse(`<h1>{{.Title}}</h1><form method="post">
{{range .Fields}}<label>{{.Title}} <input name="{{.Name}}" {{if eq (print .Need) "required"}}required{{end}}></label>
{{end}}<button>{{.Title}}</button></form>
`))

// form serves the opening form of any procedure, with the fields that the engine reports.
type form struct{ *engine.Client }

func (f form) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	o := engine.Opening{Procedure: strings.Trim(r.URL.Path, "/"), Command: engine.Command{Values: map[string]string{}}}
	_ = r.ParseForm() // unreadable values count as missing
	for name := range r.Form {
		o.Values[name] = r.Form.Get(name)
	}
	if r.Method == http.MethodPost {
		a, err := f.OpenCase(r.Context(), o)
		fmt.Fprintln(w, "opened, now at", a.Entry.To, err)
		return
	}
	can, err := f.Options(r.Context(), "", o)
	if err != nil || page.Execute(w, can.Options[0]) != nil {
		http.Error(w, "there is no such form", http.StatusNotFound)
	}
}

func Example_form() {
	ctx := context.Background()
	eng, _ := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{}), Procedures: procedures.Load, Calendars: procedures.Calendar})
	file, _ := procedures.District("phuong-hoan-kiem")
	_, _ = eng.Operator().LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: file}, engine.LoadOptions{})
	uy := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "uy"}).In(i18n.EN)
	w := httptest.NewRecorder()
	form{uy}.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/environmental-permit-receipt", nil))
	form{uy}.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/environmental-permit-receipt?deadline=2099-01-01T10:00", nil))
	fmt.Println(w.Body)
	// Output:
	// <h1>Record the receipt</h1><form method="post">
	// <label>Deadline to decide as registered <input name="deadline" required></label>
	// <label>Address <input name="address" ></label>
	// <label>Telephone, e-mail <input name="phone" ></label>
	// <label>Result delivery <input name="result_by" ></label>
	// <button>Record the receipt</button></form>
	// opened, now at check <nil>
}
