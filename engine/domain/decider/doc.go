// Package decider holds the engine's rules: it turns a command into new journal entries, or refuses the command. The
// engine calls it for every command, and an audit calls it to replay a journal. A program that embeds the engine does
// not need this package; it should use packages engine and view.
//
// [Decide] takes a case, a [Command] and a time. It first fires the timers that are due, and then checks the command.
// It produces new entries, and returns a [casefile.Refusal] if the command is not allowed. Decide modifies neither the
// case nor the command, does no I/O and reads no clock, so under one [journal.RulesEdition] the same arguments always
// give the same [Decision]. The engine uses [DecideIn], which also applies the changes in the district's configuration
// log.
//
//	c := casefile.Case{ID: id, District: district} // not opened yet
//	var d decider.Decision
//	err := decider.Decide(machine, calendar, organisation, &c, &command, now, &d)
//	for i := range d.Entries { // also after a refusal: timers may have fired
//		casefile.Apply(&c, &d.Entries[i])
//	}
//
// Store the entries of a Decision durably before opening or notifying the child cases that they name.
//
// Apart from the values of its codes, the API of this package may change in any release.
//
// # Timers
//
// A case has one [sla.Timer] for its current step, and one for each timer that its procedure declares. Package sla
// counts the time, and this package decides when timers start, pause and stop.
//
// An alarm is something that will happen to a case at a known time: an expiry, a warning or an automatic transition.
// Alarms are computed from the case. Decide takes the earliest alarm at or before now, turns it into one entry, applies
// that entry to a working copy of the case, and repeats. After the command's entry it fires alarms again, because the
// command may have made one due at once. [Decision.After] returns the resulting case.
//
// # What can be done next
//
// [Options] lists the actions that are possible on a case, and [OptionsFor] lists those that one person may take.
// [Forms] adds the fields that each action asks for. It also tries each completed form as a command, so that a form
// reports the refusal that the command would get.
//
// # Where the rules are
//
// The name of a file begins with its subject.
//
//   - command*.go define commands, and rebuild them from entries for an audit.
//   - decide.go and dispatch.go take a command to the code that decides it. env.go has what every rule may read.
//   - authorise*.go decide who may send a command, and confidential*.go who may read a confidential case.
//   - input.go checks the values and documents of a command. refusal*.go and field_error.go explain a refusal.
//   - transition.go chooses a transition, and transition_effects.go writes it into an entry.
//   - assignee.go and officer.go choose who gets the case. handover.go limits how often it is sent back.
//   - timer*.go start, pause, extend and fire timers. wait.go enforces waits for a date, and class.go records the
//     district classes, such as "remote", that select time limits.
//   - builtin*.go have the commands that no procedure declares, such as claim and forward.
//   - child*.go have child cases, which ask other offices for an opinion or for work.
//   - correction*.go correct values, void and reopen cases, and take transitions back.
//   - supplement*.go have the documents that an applicant must still supply.
//   - result*.go check the number, the delivery and the reissue of a result.
//   - transfer.go sends a case to another office, and predecessor.go lets a case inherit timers from an earlier case.
//   - migrate*.go move a case to another version of its procedure.
//   - config_log.go applies changes of the calendar and the organisation to a case.
//   - option.go and form*.go list what can be done next.
package decider
