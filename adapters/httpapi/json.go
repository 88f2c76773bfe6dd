package httpapi

import (
	"bytes"
	"io"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/admin"
)

// jsonFormat is huma's, except that it does not hold all the text of a coverage at once. That of a
// country has 30 MB.
var jsonFormat = huma.Format{Unmarshal: huma.DefaultJSONFormat.Unmarshal, Marshal: func(w io.Writer, v any) error {
	if doc, ok := v.(admin.Coverage); ok && len(doc.Procedures) > 0 {
		return writeCoverage(w, doc)
	}
	return huma.DefaultJSONFormat.Marshal(w, v)
}}

// writeCoverage writes the JSON of a coverage procedure by procedure. doc must have at least one procedure.
func writeCoverage(w io.Writer, doc admin.Coverage) error {
	// Encode the document with an empty list, and cut the text just inside that list.
	const key = `"procedures":[` // no string can contain it, because of its quotes
	procedures := doc.Procedures
	doc.Procedures = []admin.ProcedureCoverage{}
	var rest bytes.Buffer
	if err := huma.DefaultJSONFormat.Marshal(&rest, doc); err != nil {
		return err
	}
	prefix := rest.Next(bytes.Index(rest.Bytes(), []byte(key)) + len(key))

	// The first procedure follows that beginning of the document, and each later one a comma. TrimSpace drops the
	// newline with which the encoder ends a value.
	var part bytes.Buffer
	for i := range procedures {
		part.Reset()
		part.Write(prefix)
		if err := huma.DefaultJSONFormat.Marshal(&part, &procedures[i]); err != nil {
			return err
		}
		if _, err := w.Write(bytes.TrimSpace(part.Bytes())); err != nil {
			return err
		}
		prefix = []byte(",")
	}

	_, err := rest.WriteTo(w)
	return err
}
