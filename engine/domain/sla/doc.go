// Package sla implements SLA timers on an office's calendar. It computes when a time limit is due, how a pause or an
// extension moves the due date, and when to warn. The engine uses it for the time limits of cases and their steps.
//
// The package reads no clock and stores nothing. The caller decides when a timer starts, and what happens when it
// expires.
//
// A [Timer] measures a piece of work, called a case, against a [Limit]. A timer can be restarted, and each period from
// a start to a stop is called a run. A due date depends only on the calendar and on the run's start, limit and pauses,
// so it can be recomputed at any time.
//
//   - A [Counter] starts, pauses, resumes and extends a timer, and returns each [Change] with its due dates.
//   - [Timer.Apply] rebuilds the timer from the stored changes. It needs no calendar, so a later change to the calendar
//     does not rewrite history.
//   - [Counter.NextAlarm] returns the timer's next warning or expiry.
//   - [Budget.Allowance] says how long one holder's turn in a step may last.
//   - [Timer.KeepLimit] records a limit before it is replaced, so that an extension or a restart cannot hide a delay.
//
// The API of this package may change in any release.
package sla
