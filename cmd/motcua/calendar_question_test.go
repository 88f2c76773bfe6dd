package main

import (
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// Every input gets either a date with its proof or an error in both languages.
func FuzzDueQuestion(f *testing.F) {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(`{"rule":"working_days","n":3,"start":"2026-11-20T16:00","pauses":[["2026-11-23T09:00",null]],"on_supplement":"restart"}`)
	f.Add(`{"rule":"same_day","cutoff":"15:00","start":"2026-08-21T15:20"}`)
	f.Add(`{"n":null,"n":1}`)
	f.Fuzz(func(t *testing.T, line string) {
		var due view.Due
		q, err := parseDueQuestion([]byte(line))
		if err == nil {
			due, err = q.Answer(cal)
		}
		if err == nil && render.Text(due, i18n.VI) == "" || err != nil && i18n.ErrorText(err).VI == i18n.ErrorText(err).EN {
			t.Errorf("answer to %q = %+v, %v; want a text or a translated error", line, due, err)
		}
	})
}
