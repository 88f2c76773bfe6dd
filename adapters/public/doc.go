// Package public serves the website for applicants. The motcua server mounts it, and a program that embeds the engine
// can do the same; see [New].
//
// On the site, applicants can browse each district's procedures, apply online, and follow a case. They can also send
// missing documents, and download the documents that the office has issued. A visitor can see a case after entering the
// number and code from its receipt, or after signing in as the applicant who filed it.
//
// The pages reach cases only through [applicant.Client], and use package signin to limit guesses at a receipt's code.
// They are therefore also an example of how to build your own portal. They contain nothing specific to a procedure:
// every form is generated from a [view.Form].
//
// Online applications are disabled unless [Config.Login] is set and the district's file has apply_online. In Viet Nam
// the national portal is the official place to apply, so a ward needs its province's consent to enable them.
//
// The pages work without JavaScript, and keep no session state on the server. A receipt's number and code are kept in a
// cookie. A form carries its answers and the ids of its uploaded files until it is sent.
//
// The API of this package may change in any release.
package public
