package procedure

import "testing"

func TestFaultsOfTasks(t *testing.T) {
	// withTask gives the signing to a program, and then makes a change.
	withTask := func(change func(*Definition, *StateDef, *MoveDef)) func(*Definition) {
		return func(d *Definition) {
			s, m := d.stateDef("sign"), d.moveDef("sign", "sign")
			s.Task, m.By = "e-seal", []string{ByProgram}
			change(d, s, m)
		}
	}
	runFaults(t, []faultCase{
		{"sound", withTask(func(*Definition, *StateDef, *MoveDef) {}), ``},
		{
			"a faulty name",
			withTask(func(_ *Definition, s *StateDef, _ *MoveDef) { s.Task = "E seal" }),
			`C04 states.sign.task [E seal] [a name of at most 64 lower-case letters, digits and _ (- in procedure names)]`,
		},
		{"no move of the program", withTask(func(_ *Definition, _ *StateDef, m *MoveDef) { m.By = nil }), `C48 states.sign.task [e-seal]`},
		{"no task", withTask(func(_ *Definition, s *StateDef, _ *MoveDef) { s.Task = "" }), `C48 states.sign.moves.sign [sign]`},
		{"no limit", withTask(func(_ *Definition, s *StateDef, _ *MoveDef) { s.Within = AllowanceDef{Reason: t2("soon")} }), `
C07 states.sign.within
C37 states.sign.within [legal] [sign]
C37 states.sign.within [whole] [sign]`},
		{"a second wait", withTask(func(_ *Definition, s *StateDef, _ *MoveDef) { s.WaitsFor = WaitsForAgency }), `C48 states.sign.task`},
		{"a move that stays", withTask(func(_ *Definition, s *StateDef, _ *MoveDef) {
			s.Moves = append(s.Moves, MoveDef{Event: "poll", Title: t2("Poll"), By: []string{ByProgram}})
		}), `C48 states.sign.moves.poll`},
	})
}
