package decider

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
)

// contentOf writes out the exported fields of a case and of its snapshots, so that cases can be compared. It leaves out
// what only tells how memory was reused: an empty list equals none, and so does an unstarted snapshot.
func contentOf(c *casefile.Case) string {
	var text strings.Builder
	writeContent(&text, reflect.ValueOf(c).Elem())
	return text.String()
}

func writeContent(text *strings.Builder, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		snapshot, isCase := v.Interface().(*casefile.Case)
		if v.IsNil() || isCase && !snapshot.Started() {
			return
		}
		text.WriteString("&")
		writeContent(text, v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			writeContent(text, v.Index(i))
			text.WriteString(",")
		}
	case reflect.Struct:
		if instant, ok := v.Interface().(time.Time); ok {
			text.WriteString(instant.UTC().Format(time.RFC3339Nano))
			return
		}
		text.WriteString("{")
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				writeContent(text, v.Field(i))
				text.WriteString(";")
			}
		}
		text.WriteString("}")
	default:
		if !v.IsZero() {
			fmt.Fprintf(text, "%#v", v.Interface())
		}
	}
}
