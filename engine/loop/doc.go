// Package loop recognises buck-passing, and work that goes back and forth. It reads plain lists, and knows nothing of
// journals, procedures or calendars.
//
// Passing the buck is sending a case away with nothing to show for it, after sitting on it or more than once. [Judge]
// applies that rule to a list of passes, and names each party that did so. It also reports a loop or a long
// route for which nobody can be named.
//
// The API of this package may change in any release.
//
// # Counting returns
//
// A return is a handover that sends the work back, and reverses the last handover between the same two parties. So
// handing a finished result to the desk that received it is no return, because it does not send back. Nor is sending
// back to somebody from whom the work never came.
//
// [Returns] numbers the returns in a whole history. An [Exchange] does the same for one handover at a time, for a
// caller that must decide whether to allow it.
package loop
