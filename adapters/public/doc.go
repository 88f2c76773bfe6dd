// Package public serves the pages for applicants. They list what each district offers, show a case to whoever has
// its receipt or filed it, take the applicant's answers and files, and hand out the papers that the office has issued.
//
// Of the engine's clients, the pages use only [applicant.Client], and package signin for the limit on guesses. So they
// show that a portal needs nothing more. They know no procedure, and draw every form from its [view.Form].
//
// Applying is off unless [Config.Login] is set and the district's file has apply_online. In Viet Nam the national
// portal is the official place to file, so a ward needs its province's consent to switch applying on.
//
// The pages work without JavaScript, and keep nothing on the server between requests. A receipt is in a cookie, and
// the answers and the ids of uploaded files travel in the form until it is sent.
//
// The API of this package may change in any release.
package public
