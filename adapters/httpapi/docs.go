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

// operationDoc is an operation on the reference page.
type operationDoc struct {
	*huma.Operation
	Title, Right      i18n.Text
	Request, Response string
}

// serveDocs mounts the reference page, the readable form of the OpenAPI description. The
// page loads nothing and has no script, so a saved copy works too.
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
		doc := operationDoc{
			Operation: s.humaOperation(o), Title: o.summary,
			Request:  indentJSON(examples[o.id].Request),
			Response: indentJSON(examples[o.id].Response),
		}
		for _, r := range access.Rights {
			if r.Operation == o.right {
				doc.Right = r.Title
			}
		}
		data.Operations = append(data.Operations, doc)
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
		_, _ = w.Write(pages[Language(r)]) // a failed write means that the client has gone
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

// typeName returns a short notation for the type of a schema, such as "[Entry]".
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
