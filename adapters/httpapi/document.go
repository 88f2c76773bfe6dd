package httpapi

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/watch"
)

// date and moment describe what the engine has types of its own for, so that a date which
// is written another way is told by its place.
type (
	date   struct{}
	moment struct{}
)

func (date) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Format: "date"}
}

func (moment) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: `^([0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9]{2}:[0-9]{2}:[0-9]{2}\+07:00)?)?$`,
		Description: "A date, with the time of day if there is one: 2026-12-17, 2026-12-17T16:30:00+07:00"}
}

// document begins the description of the operations, to which each adds its own part.
func (s *server) document() huma.Config {
	schemas := huma.NewMapRegistry("#/components/schemas/", nameOf)
	schemas.RegisterTypeAlias(reflect.TypeFor[calendar.Date](), reflect.TypeFor[date]())
	schemas.RegisterTypeAlias(reflect.TypeFor[watch.Moment](), reflect.TypeFor[moment]())
	return huma.Config{
		OpenAPI: &huma.OpenAPI{
			OpenAPI: "3.1.0",
			Info: &huma.Info{
				Title:       "motcua",
				Version:     "1",
				Description: "Administrative procedures: who holds a case, what they owe, by when, and how it got there. Answers are the documents that the command line prints with --json.",
			},
			Servers:  []*huma.Server{{URL: prefix}},
			Security: []map[string][]string{{"token": {}}, {"session": {}}},
			Components: &huma.Components{
				Schemas: schemas,
				SecuritySchemes: map[string]*huma.SecurityScheme{
					"token":   {Type: "http", Scheme: "bearer", Description: "A token of `motcua token new`"},
					"session": {Type: "apiKey", In: "cookie", Name: "__Host-motcua", Description: "What a browser has once somebody signed in; without HTTPS its name is motcua"},
				},
			},
		},
		Formats:                      map[string]huma.Format{"application/json": huma.DefaultJSONFormat, "json": huma.DefaultJSONFormat, "text/plain": words},
		DefaultFormat:                "application/json",
		RejectUnknownQueryParameters: true,
		Transformers:                 []huma.Transformer{s.transform},
	}
}

// words writes what transform made of a document for people: what the command line prints.
var words = huma.Format{
	Marshal:   func(w io.Writer, v any) error { _, err := fmt.Fprint(w, v); return err },
	Unmarshal: func([]byte, any) error { return huma.ErrUnknownContentType },
}

// nameOf names a document. Those of package view go by their own names, what they are made
// of also by its package.
func nameOf(t reflect.Type, hint string) string {
	name := huma.DefaultSchemaNamer(t, hint)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if of := path.Base(t.PkgPath()); t.Name() != "" && of != "view" && of != "httpapi" && of != "." {
		name = strings.ToUpper(of[:1]) + of[1:] + name
	}
	return name
}

// describe begins the description of an operation.
func (o *operation) describe(s *server) huma.Operation {
	problem := &huma.Response{
		Description: "What went wrong, by RFC 9457",
		Content: map[string]*huma.MediaType{"application/problem+json": {
			Schema: s.api.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[Problem](), true, ""),
		}},
	}
	op := huma.Operation{
		OperationID: o.id, Method: o.method, Path: o.path, Summary: o.says.EN, Description: o.says.VI, Tags: []string{o.section()},
		Metadata: map[string]any{"right": o.right}, BodyReadTimeout: -1, MaxBodyBytes: -1, // read did both
		DefaultStatus: http.StatusOK, Responses: map[string]*huma.Response{"4XX": problem, "5XX": problem},
	}
	if o.id == "case-open" {
		op.DefaultStatus = http.StatusCreated
	}
	return op
}

// section is where an operation stands among the others.
func (o *operation) section() string { return strings.Split(o.path, "/")[1] }

// examples has what each operation was asked and answered in a small ward; a test writes
// it, and holds that it is as described.
//
//go:embed examples.json
var examples []byte

type example struct {
	Request  json.RawMessage `json:"request,omitempty"`
	Response json.RawMessage `json:"response"`
}

// complete finishes the description once all operations are in it, and serves it.
func (s *server) complete() error {
	api := s.api.OpenAPI()
	schemas := api.Components.Schemas
	for _, name := range []string{"ErrorModel", "ErrorDetail"} { // which only huma uses
		delete(schemas.Map(), name)
	}
	for name, schema := range schemas.Map() {
		nullable(schemas.TypeFromRef("#/components/schemas/"+name), schema)
	}
	var shown map[string]example
	if err := json.Unmarshal(examples, &shown); err != nil {
		return err
	}
	for i := range operations {
		o := &operations[i]
		s.illustrate(o, shown[o.id])
	}
	text, err := json.Marshal(api)
	if err != nil {
		return err
	}
	s.mux.HandleFunc("GET "+prefix+"/openapi.json", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/openapi+json")
		_, _ = w.Write(text) // who does not listen gets nothing
	})
	return s.serveDocs(shown)
}

// described is the description of an operation.
func (s *server) described(o *operation) *huma.Operation {
	item := s.api.OpenAPI().Paths[o.path]
	return map[string]*huma.Operation{http.MethodGet: item.Get, http.MethodPost: item.Post, http.MethodPut: item.Put, http.MethodDelete: item.Delete}[o.method]
}

// illustrate adds an example to the description of an operation.
func (s *server) illustrate(o *operation, e example) {
	op := s.described(o)
	for _, r := range op.Responses {
		if m := r.Content["application/json"]; m != nil {
			m.Example = e.Response
		}
	}
	if op.RequestBody != nil {
		for _, m := range op.RequestBody.Content {
			m.Example = e.Request
		}
	}
}

// nullable says of members that are null where there is nothing that they are; huma knows
// it of simple values alone.
func nullable(t reflect.Type, schema *huma.Schema) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return
	}
	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		member := schema.Properties[name]
		if member == nil || f.Type.Kind() != reflect.Pointer || strings.Contains(options, "omitempty") {
			continue
		}
		if member.Nullable = true; member.Ref != "" {
			schema.Properties[name] = &huma.Schema{AnyOf: []*huma.Schema{{Ref: member.Ref}, {Type: huma.TypeNull}}, Description: member.Description}
		}
	}
}
