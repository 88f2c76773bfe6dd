// Package casework implements the web pages for an officer's daily work. Package webui routes requests to its handlers,
// and the procedure editor reuses parts of the case page.
//
// There are three main pages:
//
//   - The counter page, where a clerk receives applications and hands out results.
//   - "My work", which lists the cases that wait for the user.
//   - The case page, with the case's history and its slips.
//
// They share a package because a refused command must be able to show any of them again. The package also serves the
// demo's landing page.
package casework
