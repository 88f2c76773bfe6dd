// Package finding detects patterns in case journals that deserve a review, such as a case that bounces between offices,
// a case that stalls, or a delay for which nobody apologised. It also counts cases for reports. The engine calls it
// when it shows a case, builds a report or runs an audit. A program that embeds the engine does not need to call it,
// because cases and reports already include their findings.
//
// A [Finding] reports one pattern in one case, with the entries that show it, the parties concerned and the working
// time lost. An [IndicatorSet] lists the patterns to look for. Each of its indicators names a detector in this package,
// the detector's parameters, and the officially defined kinds of misconduct ("manifestations") that it measures.
// Related indicators form a [Family], so that one incident is reported only once.
//
//	found, err := finding.Of(configLog, machine, entries, now)
//
// A detector for single cases is a pure function of the case's history, so every caller gets the same findings for a
// given time (law 5). A finding disappears when a later entry or a corrected calendar refutes it. Declaring a past day
// a holiday can remove a finding, but never creates one. With [ForeignSystem], findings can also be detected in the
// event logs of other systems.
//
// Some findings arise just because time passes. [FindWithNext] returns when that could next happen, so that callers can
// cache findings until then.
//
// Time is charged to whoever used it, and an action to whoever performed it (law 4). The detectors of delay take their
// parties and hours from the case's time breakdown, as every page and report does.
//
// To detect buck-passing, package loop judges the same passes that the time breakdown reads from the journal and from
// the application's earlier cases. A finding is not an accusation. The parties can answer it with an explanation, but
// answers never change what is found.
//
// The API of this package may change in any release.
//
// # Many cases
//
// A [Survey] reads a district's log once. For a given period, it collects the findings of all cases, the patterns that
// span a unit's cases ([OfficeFinding]), and the totals ([Sum]).
//
// [RowOf] is the only function that decides how a case is counted. A Sum adds up those rows, and what each unit did. It
// depends only on the histories and the period (law 5). All counts are integers, and a rate is a [Value] that includes
// its denominator. Three due dates are tracked separately, because any one alone can be gamed: the original due date,
// the date in force after lawful pauses, restarts and extensions, and the date promised in an apology.
//
// This package only observes. Package decider enforces the rules of a procedure.
package finding
