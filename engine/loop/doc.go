// Package loop recognises work that goes back and forth. It reads plain lists of handovers between parties, such as
// units or officers, and knows nothing of cases, procedures or calendars.
//
// A return is a handover that sends the work back, and reverses the last handover between the same two parties. So
// handing a finished result to the desk that received it is no return, because it does not send back. Nor is sending
// back to somebody from whom the work never came.
//
// [Returns] numbers the returns in a whole history. An [Exchange] does the same for one handover at a time, for a
// caller that must decide whether to allow it.
package loop
