package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Problem is an RFC 9457 error response, extended with the moves that are possible
// instead. It never echoes input from the URL or the body.
type Problem struct {
	Type   string `json:"type" format:"uri-reference" doc:"Where the code is explained"`
	Title  string `json:"title" doc:"The kind of problem, in the requested language"`
	Status int    `json:"status" doc:"The HTTP status code"`
	Code   string `json:"code" doc:"The kind of problem, for programs"`
	Detail string `json:"detail" doc:"What happened, in the requested language"`
	Place  string `json:"place,omitempty" doc:"The location in the input: body.values.copies, query.limit, or body:2:34 for a line and column of a file"`

	Names   []string       `json:"names,omitempty" doc:"The names that the detail refers to: fields, documents, clocks, units"`
	Allowed []string       `json:"allowed,omitempty" doc:"The events that are possible now"`
	Since   []view.Entry   `json:"since,omitempty" doc:"The entries that the caller has not seen, if someone else changed the case first"`
	Faults  []InvalidInput `json:"errors,omitempty" doc:"Every error in the input, if there is more than one"`
}

// InvalidInput is one fault in the input.
type InvalidInput struct {
	Place  string `json:"place" doc:"The location in the input"`
	Code   string `json:"code" doc:"missing, unknown, type or invalid; for a file, the code of the rule it breaks"`
	Detail string `json:"detail" doc:"What is wrong, in the requested language"`
}

// Error returns the code and the detail, which is in the caller's language.
func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

// GetStatus returns the HTTP status.
func (p *Problem) GetStatus() int { return p.Status }

// ContentType returns the media type that RFC 9457 defines.
func (p *Problem) ContentType(string) string { return "application/problem+json" }

// Problem codes, other than the refusal codes of package casefile.
const (
	codeBody            = "body"
	codeConflict        = "conflict"
	codeCorrupt         = "corrupt"
	codeDenied          = "denied"
	codeFailed          = "failed"
	codeTooManyAttempts = "guessing"
	codeHost            = "host"
	codeInvalid         = "invalid"
	codeTooLarge        = "too_large"
	codeMethod          = "method"
	codeNotFound        = "not_found"
	codeNoRoute         = "no_route"
	codeOrigin          = "origin"
	codeSlow            = "slow"
	codeContentType     = "content_type"
	codeSignedOut       = "signed_out"
	codeUnavailable     = "unavailable"
)

// problemKinds maps every code, refusal codes included, to its HTTP status and title.
var problemKinds = map[string]struct {
	Status int
	Title  i18n.Text
}{
	codeBody:            {http.StatusBadRequest, text("Nội dung gửi lên không đọc được", "The request body cannot be read")},
	codeConflict:        {http.StatusConflict, text("Vướng một yêu cầu khác", "The request conflicts with another")},
	codeCorrupt:         {http.StatusInternalServerError, text("Dữ liệu lưu không đọc được; báo người quản trị", "Stored data cannot be read; contact the administrator")},
	codeDenied:          {http.StatusForbidden, text("Không được phép", "Not permitted")},
	codeFailed:          {http.StatusInternalServerError, text("Máy chủ gặp lỗi; báo người quản trị", "The server failed; contact the administrator")},
	codeTooManyAttempts: {http.StatusTooManyRequests, text("Đã nhập sai quá nhiều lần", "Too many failed attempts")},
	codeHost:            {http.StatusMisdirectedRequest, text("Máy chủ này không có tên ấy", "Unknown host name")},
	codeInvalid:         {http.StatusUnprocessableEntity, text("Nội dung gửi lên có chỗ sai", "The input is invalid")},
	codeTooLarge:        {http.StatusRequestEntityTooLarge, text("Nội dung gửi lên quá lớn", "The request body is too large")},
	codeMethod:          {http.StatusMethodNotAllowed, text("Địa chỉ này không nhận phương thức ấy", "Method not allowed at this address")},
	codeNotFound:        {http.StatusNotFound, text("Không tìm thấy", "Not found")},
	codeNoRoute:         {http.StatusNotFound, text("Không có địa chỉ này; xem "+apiPrefix+"/docs", "There is no such address; see "+apiPrefix+"/docs")},
	codeOrigin:          {http.StatusForbidden, text("Trang của nơi khác không được gửi yêu cầu này", "Cross-site requests are not allowed")},
	codeSlow:            {http.StatusRequestTimeout, text("Gửi quá chậm", "The request was sent too slowly")},
	codeContentType:     {http.StatusUnsupportedMediaType, text("Kiểu nội dung này không nhận được", "Unsupported content type")},
	codeSignedOut:       {http.StatusUnauthorized, text("Chưa đăng nhập", "Not signed in")},
	codeUnavailable:     {http.StatusServiceUnavailable, text("Chưa trả lời được; gửi lại đúng yêu cầu ấy", "Temporarily unavailable; send the same request again")},

	string(casefile.CodeClosed):      {http.StatusConflict, text("Hồ sơ đã kết thúc", "The case has ended")},
	string(casefile.CodeContinued):   {http.StatusConflict, text("Địa phương đã nhập vào nơi khác", "The district has merged into another")},
	string(casefile.CodeSuspended):   {http.StatusConflict, text("Hồ sơ đang tạm đình chỉ", "The case is suspended")},
	string(casefile.CodeStale):       {http.StatusPreconditionFailed, text("Hồ sơ đã thay đổi", "The case has changed")},
	string(casefile.CodeNoSuchMove):  {http.StatusConflict, text("Không có bước này", "There is no such move")},
	string(casefile.CodeAutomatic):   {http.StatusConflict, text("Bước này tự diễn ra", "The move is automatic")},
	string(casefile.CodeFinal):       {http.StatusConflict, text("Không rút lại được nữa", "It can no longer be undone")},
	string(casefile.CodeNotYours):    {http.StatusForbidden, text("Không phải việc của người này", "This person may not do this")},
	string(casefile.CodeAway):        {http.StatusConflict, text("Người ấy đang nghỉ", "The officer is away")},
	string(casefile.CodeSeparation):  {http.StatusForbidden, text("Phải là người khác", "A different person must do this")},
	string(casefile.CodeAtMost):      {http.StatusConflict, text("Đã làm đủ số lần", "The move has reached its limit")},
	string(casefile.CodeNeeds):       {http.StatusUnprocessableEntity, text("Nội dung của bước chưa đúng", "The move's inputs are missing or invalid")},
	string(casefile.CodePastDate):    {http.StatusUnprocessableEntity, text("Ngày đã qua", "The date has passed")},
	string(casefile.CodeClock):       {http.StatusUnprocessableEntity, text("Không gia hạn được", "The time limit cannot be extended")},
	string(casefile.CodeGuard):       {http.StatusConflict, text("Điều kiện chưa đúng", "A condition is not met")},
	string(casefile.CodeGuardError):  {http.StatusConflict, text("Không tính được điều kiện", "A condition cannot be evaluated")},
	string(casefile.CodeNameTheUnit): {http.StatusUnprocessableEntity, text("Cần nêu đơn vị", "A unit must be specified")},
	string(casefile.CodeLoopPolicy):  {http.StatusConflict, text("Đã trả lại quá số lần", "Sent back too often")},
	string(casefile.CodeNoFinding):   {http.StatusConflict, text("Không có dấu hiệu này", "There is no such finding")},
	string(casefile.CodeWatched):     {http.StatusConflict, text("Hồ sơ thuộc hệ thống chính thức", "The case belongs to an official system")},
}

// newProblem returns the problem for a code, with the title as its detail.
func newProblem(code string, lang i18n.Lang) *Problem {
	kind := problemKinds[code]
	title := kind.Title.In(lang)
	return &Problem{Type: apiPrefix + "/docs#" + code, Title: title, Status: kind.Status, Code: code, Detail: title}
}

// errorCodes maps the kinds of errors to problem codes. The first match wins.
var errorCodes = []struct {
	kind error
	code string
}{
	{access.ErrUnauthenticated, codeSignedOut},
	{access.ErrDenied, codeDenied},
	{access.ErrTooManyAttempts, codeTooManyAttempts},
	{engine.ErrNotFound, codeNotFound},
	{engine.ErrConflict, codeConflict},
	{engine.ErrInvalid, codeInvalid},
	{engine.ErrCorrupt, codeCorrupt},
	{engine.ErrUnavailable, codeUnavailable},
}

// codeOf returns the problem code for an error.
func codeOf(err error) string {
	for _, k := range errorCodes {
		if errors.Is(err, k.kind) {
			return k.code
		}
	}
	if _, ok := errors.AsType[i18n.Error](err); ok {
		return codeInvalid // input that package view could not parse
	}
	return codeFailed
}

// invalid returns the problem for a bad value at the given place in the input.
func (c *call) invalid(place, vi, en string) *Problem {
	p := newProblem(codeInvalid, c.lang)
	p.Place, p.Detail = place, text(vi, en).In(c.lang)
	return p
}

// toProblem converts an error to a redacted problem in the caller's language. Details of
// server errors are logged, not returned.
func (c *call) toProblem(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		return c.refusalProblem(refused)
	}
	p := newProblem(codeOf(err), c.lang)
	if p.Status >= http.StatusInternalServerError {
		if c.ctx().Err() == nil { // a client that has gone is not a failure
			c.Log.ErrorContext(c.ctx(), "a request failed", "operation", c.operation.OperationID, "error", err)
		}
		return p
	}
	if sourceErr, ok := errors.AsType[*source.Error](err); ok {
		for _, f := range sourceErr.Faults {
			message, _ := c.redact(f.Text().In(c.lang), nil)
			p.Faults = append(p.Faults, InvalidInput{Place: fmt.Sprintf("body:%d:%d", f.Line, f.Col), Code: f.Code, Detail: message})
		}
		p.Place, p.Detail = p.Faults[0].Place, p.Faults[0].Detail
		return p
	}
	message := p.Detail
	if e, ok := errors.AsType[*engine.Error](err); ok {
		message = e.Message.In(c.lang) // without the hint, which is meant for the command line
	} else if e, ok := errors.AsType[i18n.Error](err); ok {
		message = e.Text().In(c.lang)
	}
	p.Detail, p.Place = c.redact(message, nil)
	return p
}

// refusalProblem converts a procedure's refusal of a command.
func (c *call) refusalProblem(r *engine.RefusedError) *Problem {
	v := view.ShowRefusal(c.ctx(), c.engine, c.lang, r).Error
	p := newProblem(string(v.Code), c.lang)
	p.Place = c.redactRefusal(&v, c.declaredNames(r.District, r.Case))
	p.Detail, p.Names, p.Allowed, p.Since = v.Reason, v.Names, v.Allowed, v.Since
	return p
}

// maxFaults limits the validation errors in one problem.
const maxFaults = 100

// transform is huma's response hook. It turns a document into text if the caller accepts
// text/plain, and huma's validation errors into a Problem.
func (s *server) transform(ctx huma.Context, _ string, v any) (any, error) {
	c, inCall := ctx.Context().Value(callKey{}).(*call)
	if doc, ok := v.(view.Document); ok && inCall {
		if mediaType, err := s.api.Negotiate(ctx.Header("Accept")); err != nil || mediaType != "text/plain" {
			return v, err
		}
		ctx.SetHeader("Content-Type", "text/plain; charset=utf-8")
		return doc.Text(c.lang), nil
	}
	invalid, isValidation := v.(*huma.ErrorModel)
	if !isValidation || !inCall {
		return v, nil
	}
	code := codeInvalid
	switch invalid.Status {
	case http.StatusBadRequest:
		code = codeBody
	case http.StatusUnsupportedMediaType:
		code = codeContentType
	}
	p := newProblem(code, c.lang)
	if code == codeContentType {
		p.Detail = text(
			"gửi với Content-Type: application/json; với curl: --json",
			"send it with Content-Type: application/json; with curl: --json").In(c.lang)
		return p, nil
	}
	for _, detail := range invalid.Errors[:min(maxFaults, len(invalid.Errors))] {
		f := c.translateValidation(detail)
		if p.Place == "" {
			p.Place, p.Detail = f.Place, f.Detail
		}
		p.Faults = append(p.Faults, f)
	}
	return p, nil
}

// problemFor converts an error that occurred outside any operation.
func (s *server) problemFor(r *http.Request, err error) *Problem {
	c := &call{server: s, r: r, lang: Language(r), operation: &huma.Operation{}}
	return c.toProblem(err)
}

// reject responds with the plain problem for a code.
func (s *server) reject(w http.ResponseWriter, r *http.Request, code string) {
	s.writeError(w, r, newProblem(code, Language(r)))
}

// writeError responds with the problem for an error, without going through huma.
func (s *server) writeError(w http.ResponseWriter, r *http.Request, err error) {
	p := s.problemFor(r, err)
	h := w.Header()
	h.Set("Content-Type", p.ContentType(""))
	if r.ContentLength != 0 {
		h.Set("Connection", "close") // otherwise net/http waits for the whole body before responding
	}
	maps.Copy(h, p.GetHeaders())
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // a failed write means that the client has gone
}

// GetHeaders returns the response headers that the status calls for.
func (p *Problem) GetHeaders() http.Header {
	switch p.Status {
	case http.StatusUnauthorized:
		return http.Header{"Www-Authenticate": {"Bearer"}}
	case http.StatusTooManyRequests:
		return http.Header{"Retry-After": {"60"}}
	case http.StatusServiceUnavailable:
		return http.Header{"Retry-After": {"1"}}
	}
	return nil
}
