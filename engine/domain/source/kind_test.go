package source_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
)

func TestKindOfDetectsFileKindFromTopLevelKeys(t *testing.T) {
	for text, want := range map[string]source.Kind{
		"calendar: vietnam\r\ndistrict: a\r\n":              source.KindDistrict,
		"\ufeffcalendar: ours\n":                            source.KindCalendar,
		"mapping: 1\ncalendar: weekdays\n":                  source.KindMapping,
		"language: 1\nframework: f\n":                       source.KindIndicatorSet,
		"procedure: p\ndata:\n  district: {type: string}\n": source.KindProcedure,
		`{"language": 1, "calendar": "a", "district": "b"}`: source.KindDistrict,
		"{\n\t\"language\": 1,\n\t\"calendar\": \"a\"\n}":   source.KindCalendar,
		`{"language": 1, "data": {"district": {}}}`:         source.KindProcedure,
		`{"district": "b"}`:                                 source.KindProcedure,
		"":                                                  source.KindProcedure,
	} {
		if got := source.KindOf([]byte(text)); got != want {
			t.Errorf("%q is a %s, not a %s", text, want, got)
		}
	}
}
