package render_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// An outage must not read as if there were nothing to list.
func TestEmptyCaseOrDistrictListWarnsOfDistrictWhoseDataCouldNotBeRead(t *testing.T) {
	asOf := view.AsOf{Missing: view.Missing{{District: "ward", Title: "Ba Dinh"}}}
	for name, response := range map[string]any{
		"cases":     view.Cases{AsOf: asOf},
		"work list": view.Cases{AsOf: asOf, IsWorklist: true},
		"districts": view.Districts{AsOf: asOf},
	} {
		text, _ := render.TextOf(response, i18n.EN)
		if !strings.Contains(text, "the data of Ba Dinh cannot be read") {
			t.Errorf("TextOf(%s) = %q, want it to say that Ba Dinh cannot be read", name, text)
		}
	}
}
