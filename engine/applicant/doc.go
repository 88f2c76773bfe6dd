// Package applicant is the client for the people who apply: it lists what a district offers, files applications,
// shows how they stand, answers the office's requests and opens the papers that the office has issued.
//
// An applicant is known in one of two ways, and both get the same [Client]:
//
//   - [WithLogin] is for a portal that has signed its user in. The login owns the cases that a service of the same
//     name opened for it.
//   - [WithReceipt] is for whoever has the number and the code that are printed on a receipt. It opens that one case.
//
// Both follow the application through transfers and replacements, under its first number, code and key.
//
// A portal needs to know no procedure. [Client.Offer] and each [Action] have a form, whose answers are the input of
// [Client.Apply] and [Client.Do]. What a child case needs from the applicant is shown as if their own case needed it.
//
// Responses and errors contain no internal note, value or file of the office, and nothing of other people's cases, so
// they can be shown whole. A case, action or paper that is not the caller's is errs.ErrNotFound, exactly like one
// that does not exist.
//
// The guide is cmd/motcua/docs/portal.md.
//
// The API of this package may change in any release.
package applicant
