// Package sla counts SLA timers in an office's calendar: when a time limit is due, what a pause or an extension does to
// it, and when to warn. It reads no clock and stores nothing. The caller decides when a timer starts, and what follows
// if it expires.
//
// A [Timer] measures a piece of work, called a case, against a [Limit]. Each period from a start to a stop is a run.
// A due date follows from the run's start, limit and pauses alone, so it can be counted again at any time.
//
//   - A [Counter] starts, pauses, resumes and extends a timer, and returns each [Change] with its due dates.
//   - [Timer.Apply] rebuilds the timer from the stored changes. It needs no calendar, so a later change to the calendar
//     does not rewrite history.
//   - [Counter.NextAlarm] says when the timer next needs attention.
//   - [Timer.KeepLimit] records a limit before it is replaced, so that no extension or restart hides a delay.
//
// The API of this package may change in any release.
package sla
