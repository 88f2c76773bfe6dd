// Package applicant is the API for portals and public web pages that serve applicants. With it, an applicant can list
// the procedures that a district offers, file an application, follow its progress, respond to the office's requests and
// download the documents that the office has issued.
//
// There are two ways to get a [Client]:
//
//   - [WithLogin] is for a portal that has signed its user in. The client has access to the cases that were filed for
//     that login through a portal with the same service name.
//   - [WithReceipt] is for somebody who has the case number and the code printed on a receipt. The client has access to
//     that one case.
//
// An application may continue in a new case, when it is transferred to another district or when its case is voided and
// replaced. The client follows these changes, so the applicant keeps using the original number, code and key.
//
// A portal needs no knowledge of particular procedures. [Client.Offer] and each [Action] supply a form, and the portal
// passes the completed form to [Client.Apply] or [Client.Do]. If a child case needs something from the applicant, the
// request appears in the applicant's own case.
//
// Responses and errors are safe to show to the applicant in full. They contain none of the office's internal notes,
// values or files, and nothing about other people's cases. Asking for somebody else's case, action or document returns
// the same errs.ErrNotFound as asking for one that does not exist.
//
// For a guide, see cmd/motcua/docs/portal.md.
//
// The API of this package may change in any release.
package applicant
