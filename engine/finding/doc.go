// Package finding detects what nobody would report: a case thrown back and forth between
// offices, a case that lies still, a clock stopped just before it ran out. It also
// detects work that deserves praise.
//
// A [Finding] is a statement about one case, with the entries that prove it, the parties
// concerned and the working time lost. A [Framework] is data: the indicators that an
// authority measures by, each with a detector of this package, its parameters and the
// official manifestation it stands for.
//
//	found, err := finding.Of(register, machine, entries, now)
//
// A case detector is a stateless function of one history. Every caller therefore gets
// the same findings as of an instant (law 5), and a finding disappears when a later
// entry or a corrected calendar refutes it: a day that is declared closed afterwards can
// acquit but never accuse. The same detectors read our journals and, through
// [ForeignSystem], the logs and lists of other systems.
//
// Some findings arise by time alone. Their detectors also say when they could fire next
// ([FindWithNext]), so that stored findings need not be computed again before then.
//
// The holder is answerable, never the person who clicked (law 4). Rounds that the
// procedure designs in are not findings: only forwards and moves marked sends_back count
// as circulation, and a round that brings progress is work. [Find] can show the rounds
// left out for that reason. A finding accuses nobody. It is a question that the parties
// can answer, and answers are not evidence: they never change what is found.
//
// # Many cases
//
// A [Survey] reads a district's log once and collects, for a period, the findings of all
// cases, the habits of offices ([OfficeFinding]) and a [Sum] of the cases.
// [Traffic], [Walk] and [Network] analyse the handover of work between units.
//
// A Sum counts how many cases came in, were settled in time, or are open and late, and what
// each unit did. It depends only on the histories and the period (law 5). All counts are
// integers; a rate is a [Value] that names its denominator. Three dues are kept apart
// throughout, because each alone can be made to look good: the first due, the due in force
// after lawful pauses, restarts and extensions, and the date promised in an apology.
//
// The package does not enforce a procedure: casefile refuses what it forbids.
package finding
