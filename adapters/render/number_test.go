package render_test

import (
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

func TestFormatOverrunRoundsToWholeHoursAbove100Hours(t *testing.T) {
	for minutes, want := range map[int64]string{
		99*60 + 59:  "99 h 59 min",
		100*60 + 1:  "100 h",
		153*60 + 29: "153 h",
		153*60 + 30: "154 h",
	} {
		if got := render.FormatOverrun(minutes*60, i18n.EN); got != want {
			t.Errorf("%d minutes are written as %q, want %q", minutes, got, want)
		}
	}
}
