// Package httpapi serves the engine as an HTTP API under /api/v1, and provides the sign-in pages. The motcua server
// uses it, and so can any program that embeds the engine:
//
//	h, err := httpapi.New(eng, httpapi.Config{Access: people})
//	http.ListenAndServe("127.0.0.1:8080", h)
//
// The package has no business rules. Each operation parses its request, calls an engine.Client with the caller's
// rights, and sends the result or the error. To write a client, read cmd/motcua/docs/http.md. The server also serves an
// OpenAPI description at /api/v1/openapi.json and a reference page at /api/v1/docs.
//
// Responses are the same JSON that the command line prints with --json. Their types come from package view and from
// feature packages such as admin and report. Errors are RFC 9457 problem details. They never echo values from the
// request, so they are safe to log.
//
// # Callers
//
// Officers and services (external programs) authenticate with a bearer token. An officer's browser can use a session
// cookie instead.
//
// Applicants have their own operations, under /api/v1/applicant, which call an applicant.Client. The caller is either a
// service that acts for an applicant, such as a portal, or a person who sends the case number and receipt code in Basic
// authentication. See cmd/motcua/docs/portal.md. The server limits concurrent requests to these operations and to the
// public pages, so that a flood of them cannot lock officers out.
//
// # Request headers
//
//   - Idempotency-Key: a command that is sent again with the same key and content gets the first response, and has no
//     further effect.
//   - If-Match: the ETag of the case as the caller last saw it. If the case has changed since then, the response has
//     status 412 and lists the changes. A service that changes a case in its own name, and not for an officer, must
//     send this header or gets status 428.
//   - Accept: text/plain returns the text that the command line prints.
//   - Accept-Language selects Vietnamese or English. Without it, see [Config.Language].
//
// # Changing the API
//
// One table, in operation.go, defines the routes, the OpenAPI description and the reference page. The descriptions of
// schemas come from the comments on types and fields, and enums come from constants. After changing either, regenerate
// descriptions.json:
//
//	MOTCUA_TEST_FULL=1 go test ./adapters/httpapi -run FollowTheSource -update
//
// The API of this package may change in any release.
package httpapi
