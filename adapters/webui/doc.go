// Package webui serves the web pages on which officers, administrators and auditors work. A server calls [New], and
// mounts the handler behind its sign-in middleware:
//
//	h, err := New(eng, Config{Access: people, Caller: httpapi.Caller})
//
// The pages include an officer's worklist, a case with its history and printable forms, the reception counter, an
// overview of districts, the audit, and a procedure editor with trial runs. The handler also serves the set-up of the
// first district, a user guide and the documentation. Package public has the pages for applicants.
//
// Pages work without JavaScript. They load nothing from other hosts, and their Content-Security-Policy enforces that.
//
// To find the code of a page, start at routes.go, which names the handler for each URL. A handler and its template have
// the same path in two folders, such as internal/casework/counter.go and templates/casework/counter.html. A handler
// gets its data from the engine, fills a struct whose name ends in Page, and renders it. Templates refer to the
// struct's fields by name, so only the tests in internal/pagetest detect a wrong name.
//
// All pages share one style sheet. It consists of a base that the sign-in page also uses, followed by the files in
// static/style.
package webui
