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
	"github.com/motcua/motcua/engine/admin"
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

const permit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Decree 1]}
follows: one-stop-3
within: 5 working days
data: {floors: {type: integer, title: Floors}}
steps: {check: {owner: one_stop, duty: Check it, decides: true}}
`

const ward = `language: 1
district: ward
calendar: weekdays
units: {desk: {title: Desk, level: commune, head: uy, officers: {uy: one_stop}}}
roles: {one_stop: desk}
procedures: {permit: {version: 1}}
`

func Example_form() {
	ctx := context.Background()
	eng, _ := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{}), Calendars: procedures.Calendar})
	_, _ = admin.For(eng.Operator()).Publish(ctx, engine.File{Name: "permit.yaml", Text: []byte(permit)})
	_, _ = admin.For(eng.Operator()).LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: []byte(ward)}, admin.LoadOptions{})
	uy := eng.As(engine.Identity{District: "ward", Officer: "uy"}).In(i18n.EN)
	w := httptest.NewRecorder()
	form{uy}.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/permit", nil))
	form{uy}.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/permit?floors=3", nil))
	fmt.Println(w.Body)
	// Output:
	// <h1>Receive</h1><form method="post">
	// <label>Floors <input name="floors" required></label>
	// <label>Application <input name="application" ></label>
	// <label>Address <input name="address" ></label>
	// <label>Telephone, e-mail <input name="phone" ></label>
	// <label>Result delivery <input name="result_by" ></label>
	// <button>Receive</button></form>
	// opened, now at check <nil>
}
