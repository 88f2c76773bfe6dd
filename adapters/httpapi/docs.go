package httpapi

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"html/template"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

var (
	//go:embed docs.html
	docsTemplate string
	//go:embed docs.css
	docsStyle string
)

// operationDoc is an operation as the page tells it.
type operationDoc struct {
	*huma.Operation
	Title, Right      i18n.Text
	Request, Response string
}

// serveDocs serves a page that says to people what the description says to machines. It
// loads nothing and runs nothing, so a copy of it is as good.
func (s *server) serveDocs(examples map[string]example) error {
	api := s.api.OpenAPI()
	data := struct {
		Prefix     string
		Style      template.CSS
		Operations []operationDoc
		Problems   any
		Schemas    map[string]*huma.Schema
	}{Prefix: apiPrefix, Style: template.CSS(docsStyle), Problems: problemKinds, Schemas: api.Components.Schemas.Map()}
	for i := range operations {
		o := &operations[i]
		page := operationDoc{Operation: s.humaOperation(o), Title: o.summary, Request: indentJSON(examples[o.id].Request), Response: indentJSON(examples[o.id].Response)}
		for _, r := range access.Rights {
			if r.Operation == o.right {
				page.Right = r.Title
			}
		}
		data.Operations = append(data.Operations, page)
	}
	pages := map[i18n.Lang][]byte{}
	for lang, t := range parsePage(docsTemplate, template.FuncMap{"type": typeName}) {
		var page bytes.Buffer
		if err := t.Execute(&page, data); err != nil {
			return err
		}
		pages[lang] = page.Bytes()
	}
	policy := "default-src 'none'; style-src " + HashSource(docsStyle) + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
	s.mux.HandleFunc("GET "+apiPrefix+"/docs", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", policy)
		_, _ = w.Write(pages[Language(r)]) // who does not listen gets nothing
	})
	return nil
}

func indentJSON(doc json.RawMessage) string {
	var out bytes.Buffer
	if json.Indent(&out, doc, "", "  ") != nil {
		return ""
	}
	return out.String()
}

// typeName says in a few words what a member is; of a document its name.
func typeName(s *huma.Schema) string {
	switch _, name, isRef := strings.Cut(s.Ref, "schemas/"); {
	case isRef:
		return name
	case len(s.AnyOf) > 0:
		return typeName(s.AnyOf[0]) + " | null"
	case s.Type == huma.TypeArray:
		return "[" + typeName(s.Items) + "]"
	}
	if elem, isMap := s.AdditionalProperties.(*huma.Schema); isMap {
		return "{" + typeName(elem) + "}"
	}
	name := cmp.Or(s.Format, s.Type, "any")
	if s.Nullable {
		name += " | null"
	}
	return name
}
