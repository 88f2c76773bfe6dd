package decider

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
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

func TestCaseComparisonHelperDetectsChangesInNestedFields(t *testing.T) {
	c := newScenario(t).c
	if contentOf(c.Clone()) != contentOf(c) {
		t.Fatal("a clone differs")
	}

	for name, alter := range map[string]func(*casefile.Case){
		"a number":       func(c *casefile.Case) { c.Fold.MinExpect++ },
		"an instant":     func(c *casefile.Case) { c.Fold.NotBefore = c.Fold.NotBefore.Add(time.Microsecond) },
		"a list":         func(c *casefile.Case) { c.Fold.Actions[0].Person += "x" },
		"a snapshot":     func(c *casefile.Case) { c.Fold.LastTransition.Before.Visits++ },
		"a child's wait": func(c *casefile.Case) { c.Children[0].Wait = nil },
	} {
		altered := c.Clone()
		alter(altered)
		if contentOf(altered) == contentOf(c) {
			t.Errorf("%s is not compared", name)
		}
	}
}
