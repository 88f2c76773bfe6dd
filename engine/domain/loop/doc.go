// Package loop counts the loops of a case, and detects buck-passing. It works on plain lists, and does not depend on
// journals, procedures or calendars. Its API may change in any release.
//
// # Counting loops
//
// A case makes a loop whenever it comes back to a step and unit that it had left. A [Path] counts the loops. A case
// that has no result yet is "in a loop" if it has made two loops, or if [Judge] finds a [PingPong].
//
// # Detecting buck-passing
//
// A pass is an act of sending a case away, for example to another unit. A pass is empty if nothing new was added to the
// case. A unit or officer passes the buck by making an empty pass after holding the case for a long time, or by making
// passes repeatedly. [Judge] applies this rule to a list of passes, and names each party that passed the buck. It also
// reports a case that went round a loop, or through many units, although no single party is to blame.
//
// # Counting returns
//
// A procedure can limit how often two parties return a case to each other.
//
// A return is a handover that asks for work to be done again, and that reverses the last handover between the same two
// parties. Handing a finished result to the desk that received the application is not a return, because it asks for
// nothing to be redone. Nor is sending work back to a party from which it never came.
//
// [Returns] numbers the returns in a whole history. An [Exchange] does the same for one handover at a time, for a
// caller that must decide whether to allow the handover.
package loop
