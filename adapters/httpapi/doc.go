// Package httpapi serves the engine as an HTTP API under /api/v1, and provides the sign-in pages.
// It holds no rules: each operation parses its request, calls an engine.Client as the caller, and
// sends the response or the error. cmd/motcua/docs/http.md is a guide for those who write a client.
//
//	h, err := httpapi.New(eng, httpapi.Config{Access: people})
//	http.ListenAndServe("127.0.0.1:8080", h)
//
// Responses are the types of package view and of the features, the same that the command line prints with --json.
// Requests and errors are the types of the package internal/wire.
// Errors are RFC 9457 problems, which never echo the caller's input. One table, in
// operation.go, defines the routes, the OpenAPI description (/api/v1/openapi.json) and the
// reference page (/api/v1/docs). Their descriptions come from the comments of types and fields, and
// their enums from the constants. After a change to either, regenerate descriptions.json:
//
//	go test -tags full ./adapters/httpapi -run FollowTheSource -update
//
// The operations under /api/v1/applicant call an applicant.Client instead, for a service's login or for a receipt in
// Basic authentication; cmd/motcua/docs/portal.md is their guide. Only so many requests for them and for the public
// pages are served at once, so that a flood leaves room for the staff.
//
// Every other caller is an officer or a service, identified by a bearer token or a session
// cookie. These request headers matter:
//
//   - Idempotency-Key: a command that is sent again with the same key and content gets
//     the first response and has no further effect.
//   - If-Match: the ETag of the case as the caller last saw it. If the case has changed
//     since, the response is 412 and lists the changes. A program's move without it gets 428.
//   - Accept: text/plain returns the text that the command line prints.
//   - Accept-Language selects Vietnamese or English.
//
// The API of this package may change in any release.
package httpapi
