package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// env is what the rules read. Its methods answer questions about a case, and can add no entry to it. Their receiver is
// named d, as in the decider that embeds it. A caller that only asks a question sets just the fields that it needs.
type env struct {
	edition   int                    // of the rules; 0 means RulesEdition
	m         *procedure.Machine     // the version of the procedure that the case runs
	cal       *calendar.Calendar     // the calendar under which due dates are counted
	calendars casefile.Calendars     // nil unless the decision follows the register (see DecideIn)
	org       *organisation.Timeline // the district's units and officers at every time
	view      *organisation.View     // the organisation at the instant being decided
	c         *casefile.Case         // in a decision, a working copy with the entries so far applied
	cmd       *Command               // nil if only timers fire
	waive     Waiver                 // the checks to skip for a form or a preview
}

// isEdition4 reports whether an entry of release 0.4.0 is being decided again.
func (d *env) isEdition4() bool { return d.edition == 4 }

// isBeforeEdition6 reports whether an entry of release 0.4.0 or 0.5.0 is being decided again.
func (d *env) isBeforeEdition6() bool { return d.edition == 4 || d.edition == 5 }

// isBeforeEdition7 reports whether an entry of release 0.6.0 or earlier is being decided again.
func (d *env) isBeforeEdition7() bool { return d.isBeforeEdition6() || d.edition == 6 }

// setView chooses the instant as of which the organisation is read.
func (d *env) setView(at time.Time) { d.view = d.org.At(at) }

// fork returns a decider that works on a copy of the case and waives nothing, in order to try something.
func (d *env) fork() *decider {
	trial := new(Decision).begin(*d)
	trial.waive = 0
	return trial
}
