package view_test

import (
	"context"
	"fmt"
	"html/template"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var page = template.Must(template.New("").Parse(`<h1>{{.Title}}</h1><form method="post">
{{range .Form}}<label>{{.Title}} <input name="{{.Name}}" {{if .Required}}required{{end}}></label>
{{end}}<button>{{.Title}}</button></form>
`))

// form serves the opening form of any procedure, with the fields that the engine reports.
type form struct{ *engine.Client }

func (f form) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_ = r.ParseForm() // unreadable values count as missing
	values := map[string]any{}
	for name := range r.Form {
		values[name] = r.Form.Get(name)
	}
	opening := engine.Opening{
		Procedure: strings.Trim(r.URL.Path, "/"),
		Input:     values,
	}

	if r.Method == http.MethodPost {
		opened, err := f.OpenCase(r.Context(), opening)
		if err != nil {
			http.Error(w, err.Error(), http.StatusUnprocessableEntity)
			return
		}
		answer, err := f.Describe(r.Context(), opened)
		fmt.Fprintln(w, "opened, now at", answer.Entry.To, err)
		return
	}

	// OpeningOptions describes how to open a case, including the fields of the form.
	offered, err := f.OpeningOptions(r.Context(), opening)
	if err != nil {
		http.Error(w, "there is no such form", http.StatusNotFound)
		return
	}
	if err := page.Execute(w, offered.Options[0]); err != nil {
		log.Print(err)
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

// A browser gets the opening form of a procedure, and posts it. The procedure's file declares only the field "floors".
// The engine adds the application and the contact fields.
func Example_form() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{}), Calendars: procedures.Calendar})
	if err != nil {
		log.Fatal(err)
	}

	operator := admin.For(eng.Operator())
	permitFile := source.File{Name: "permit.yaml", Text: []byte(permit)}
	if _, err := operator.Publish(ctx, permitFile); err != nil {
		log.Fatal(err)
	}
	wardFile := source.File{Name: "ward.yaml", Text: []byte(ward)}
	if _, err := operator.LoadDistricts(ctx, []source.File{wardFile}, admin.LoadOptions{}); err != nil {
		log.Fatal(err)
	}

	uy := eng.As(view.Identity{District: "ward", Officer: "uy"}).InLanguage(i18n.EN)
	handler := form{uy}
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/permit", nil))
	handler.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/permit?floors=3", nil))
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
