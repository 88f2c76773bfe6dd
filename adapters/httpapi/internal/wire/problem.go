package wire

import (
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/view"
)

// Problem is an error response in the format of RFC 9457. For a refused command, it also lists the events that are
// allowed instead. It never echoes a value from the URL or the body, so it is safe to log.
type Problem struct {
	Type   string `json:"type" format:"uri-reference" doc:"Where the code is explained"`
	Title  string `json:"title" doc:"The kind of problem, in the requested language"`
	Status int    `json:"status" doc:"The HTTP status code"`
	Code   string `json:"code" doc:"The kind of problem, for programs"`
	Detail string `json:"detail" doc:"What happened, in the requested language"`
	Place  string `json:"place,omitempty" doc:"The location in the input: body.input.copies, query.limit, or body:2:34 for a line and column of a file"`

	RequestID string `json:"request_id" doc:"The id of the request in the server's log; every response has it in the header X-Request-Id"`

	Names       []string          `json:"names,omitempty" doc:"The names that the detail refers to: fields, documents, timers, units"`
	Args        map[string]string `json:"args,omitempty" doc:"The details of a refusal, under keys that are fixed for each code, so that a program can write its own message"`
	Allowed     []string          `json:"allowed,omitempty" doc:"The events that are possible now"`
	Since       []view.Entry      `json:"since,omitempty" doc:"The entries that the caller has not seen, if someone else changed the case first"`
	FieldErrors []InvalidInput    `json:"errors,omitempty" doc:"Every error in the input"`

	Position *int64 `json:"position,omitempty" doc:"With code gone: the last position at which the client's copy of the log is known to match the server's"`
	After    string `json:"after,omitempty" doc:"With code gone: the feed id of the last position that is known to match. Resume the feed after this id"`
}

// InvalidInput describes one error in a request's parameters or body. An error response can list several.
type InvalidInput struct {
	Field  string `json:"field,omitempty" doc:"For a refused command: the key of input that is wrong or missing. An unknown key is repeated only if it looks like a name, and is otherwise …"`
	Place  string `json:"place" doc:"The location in the input"`
	Code   string `json:"code" doc:"The kind of error: for a refused command, missing, invalid or not_accepted; for a file, the code of the rule it breaks"`
	Detail string `json:"detail" doc:"What is wrong, in the requested language"`
}

// Error returns the code and the detail, which is in the caller's language.
func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

// GetStatus returns the HTTP status.
func (p *Problem) GetStatus() int { return p.Status }

// ContentType returns the media type that RFC 9457 defines.
func (p *Problem) ContentType(string) string { return "application/problem+json" }

// GetHeaders returns the extra headers for this error response, or nil if there are none. Status 401 gets
// WWW-Authenticate. Two errors get a Retry-After of one minute:
//
//   - The client has sent too many requests.
//   - The database was restored from a backup, and an administrator has not yet approved its use.
func (p *Problem) GetHeaders() http.Header {
	switch {
	case p.Status == http.StatusUnauthorized:
		return http.Header{"Www-Authenticate": {"Bearer"}}
	case p.Status == http.StatusTooManyRequests, p.Code == web.CodeUnapproved:
		return http.Header{"Retry-After": {"60"}}
	}
	return nil
}
