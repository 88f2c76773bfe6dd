// Package webui renders motcua's pages for browsers. Their content comes from the engine and from
// package view.
//
//	h, err := New(eng, Config{Access: people, Caller: httpapi.Caller})
//
// [New] returns the pages for signed-in officers: their work list, a case with its history and printable slips, the
// counter, the overview of districts, the audit, and procedures with an editor and trial runs. It also serves
// the set-up of the first district, the ward's guide and the documentation.
// Applicants have the pages of package public.
//
// Pages work without JavaScript and load nothing from other hosts, which their
// Content-Security-Policy enforces.
//
// To find a page, start at routes.go, which names the handler of each address. The handler and its template have
// the same path in two folders, such as internal/casework/counter.go and templates/casework/counter.html.
// A handler fills a page model (a struct whose name ends in Page) and renders it. Templates refer to the fields of
// these models by name, so only the tests in internal/pagetest check them. All pages share one style sheet: a base
// that the sign-in uses too, followed by the files of static/style.
package webui
