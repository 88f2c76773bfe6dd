package httpapi

import (
	"reflect"

	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/domain/casefile"
)

// The content of descriptions.json.
type (
	Description         = description
	PropertyDescription = propertyDescription
)

// JSONFields returns the fields that a struct has in JSON, by their key.
var JSONFields = jsonFields

// SchemaTypes returns the Go type behind each schema of an object, by the schema's name.
func SchemaTypes() (map[string]reflect.Type, error) {
	s := &server{mux: new(web.Mux)}
	s.api = humago.NewWithPrefix(s.mux, apiPrefix, s.humaConfig())
	for i := range operations {
		operations[i].mount(s, operations[i].describe(s))
	}
	err := s.serveOpenAPI()
	types, registry := map[string]reflect.Type{}, s.api.OpenAPI().Components.Schemas
	for name := range registry.Map() {
		if t := registry.TypeFromRef(schemaPrefix + name); t != nil {
			types[name] = t
		}
	}
	return types, err
}

// ValidationCodes returns the codes of the field errors that request validation can report. The list may have
// duplicates.
func ValidationCodes() (codes []string) {
	for _, m := range validationMessages {
		codes = append(codes, m.code)
	}
	return append(codes, string(casefile.NotAccepted))
}
