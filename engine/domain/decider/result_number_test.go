package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestFormAsksOnceForAReasonIfTheResultNumberIsTaken(t *testing.T) {
	w := newWorld(t, "permit")
	cmd := &Command{NumberTakenBy: "case-2", Inputs: []journal.Input{{Name: procedure.ResultNumber, Text: "12/GP"}}}
	d := env{m: w.m, cal: w.cal, c: w.c, cmd: cmd}
	for name, fields := range map[string][]Field{"without a reason": nil, "with a reason": {{kind: reasonField}}} {
		option := &Option{Transition: w.m.Open, Fields: fields}
		d.addReasonForNumber(option, inMarch("02 09:00"))
		if len(option.Fields) != 1 || option.Fields[0].kind != reasonField {
			t.Errorf("a form %s gets the fields %+v, want one reason", name, option.Fields)
		}
	}
}
