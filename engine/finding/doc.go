// Package finding detects patterns in journals that deserve a review: a case that bounces between
// offices, a case that stalls, a delay for which nobody apologised. Each
// indicator belongs to a [Family], within which one episode gives one finding. A program that embeds the
// engine does not need this package: cases and reports come with their findings.
//
// A [Finding] is a statement about one case, with the entries that prove it, the parties concerned
// and the working time lost. A [Framework] is data: the indicators that an authority measures by,
// each with a detector of this package, its parameters and the officially named misconduct
// (manifestation) that it measures.
//
//	found, err := finding.Of(register, machine, entries, now)
//
// A case detector is a stateless function of one history. Every caller therefore gets the same
// findings as of a given time (law 5), and a finding disappears when a later entry or a corrected
// calendar refutes it: a day that is declared closed afterwards can remove a finding but never
// create one. The same detectors read motcua's journals and, through [ForeignSystem], the logs
// of other systems.
//
// Some findings arise only because time passes. Their detectors also say when they could fire next
// ([FindWithNext]), so that stored findings need not be computed again before then.
//
// Time is charged to whoever used it, and an act to whoever did it (law 4). The detectors of delay take
// their parties and hours from the case's account, as every page and report does.
//
// Package loop has the rule on buck-passing. This package reads the passes for it from a journal and its trail. A
// finding is not an accusation. The parties can answer it, but answers never change what is found.
//
// The API of this package may change in any release.
//
// # Many cases
//
// A [Survey] reads a district's log once and collects, for a period, the findings of all
// cases, the habits of offices ([OfficeFinding]) and a [Sum] of the cases.
//
// [RowOf] is the only function that counts a case. A Sum adds up its rows, and what each unit did.
// It depends only on the histories and the period (law 5). All counts are integers; a
// rate is a [Value] that names its denominator. Three due dates are tracked separately, because any
// one alone can be gamed: the first promise, the date in force after lawful pauses, restarts and
// extensions, and the date promised in an apology.
//
// Procedures are enforced by package casefile.
package finding
