package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

func TestCaseReassignedWhileSuspendedKeepsNewAssigneeAfterResuming(t *testing.T) {
	w := newSurvey(t, survey)
	w.do(t, "2026-03-03 08:00", "hoa hold")
	w.do(t, "2026-03-04 09:00", "head assign officer=han")
	for _, work := range []string{"han finish", "han conclude gives_up=false", "han forward unit=south reason=x"} {
		w.refused(t, "2026-03-04 10:00", work, casefile.CodeSuspended)
	}

	w.sweep(t, "2026-03-11 09:00")
	w.due(t, "legal", "2026-03-24 17:00") // the six working days from 3 to 10 March do not count
	if got := w.c.Assignee.Officer; got != "han" {
		t.Errorf("officer after the resumption = %q, want han", got)
	}
}

func TestSuspendedCaseAllowsAssignmentResumptionAndWithdrawal(t *testing.T) {
	const now = "2026-03-04 09:00"
	for line, staysSuspended := range map[string]bool{
		"han assign officer=han":     true,
		"hoa release":                true,
		"han resume":                 false,
		"head resume":                false,
		"duc withdraw":               false,
		"applicant withdraw":         false,
		"hoa conclude gives_up=true": false,
	} {
		t.Run(line, func(t *testing.T) {
			w := newSurvey(t, survey)
			w.do(t, "2026-03-03 08:00", "hoa hold")

			cmd := w.cmd(line)
			options := OptionsFor(w.m, w.org, w.c, cmd.Actor, "", at(now))
			if !slices.ContainsFunc(options, func(o Option) bool { return o.Event == cmd.Event }) {
				t.Errorf("OptionsFor = %v, want %s among them", options, cmd.Event)
			}

			w.do(t, now, line)
			if got := w.c.Suspended(); got != staysSuspended {
				t.Errorf("Suspended() = %t, want %t", got, staysSuspended)
			}
		})
	}
}

func TestSuspendedCaseIsResumedBySuspendersManagerNotAssigneesManager(t *testing.T) {
	w := newSurvey(t, survey)
	w.do(t, "2026-03-03 08:00", "lam halt")
	w.refused(t, "2026-03-04 09:00", "han resume", casefile.CodeNotYours) // han heads only the assigned unit
	w.do(t, "2026-03-04 09:00", "head resume")
}

func TestCaseWithdrawnWhileSuspendedIsSuspendedAgainWhenReopened(t *testing.T) {
	w := newSurvey(t, survey)
	w.do(t, "2026-03-03 08:00", "hoa hold")
	w.do(t, "2026-03-04 09:00", "duc withdraw")
	w.do(t, "2026-03-05 09:00", "hoa "+journal.EventReopen+" reason=x")
	w.do(t, "2026-03-05 10:00", "han "+journal.EventConfirm)
	w.refused(t, "2026-03-05 11:00", "hoa finish", casefile.CodeSuspended)

	w.sweep(t, "2026-03-11 09:00")
	w.due(t, "legal", "2026-03-24 17:00")
}
