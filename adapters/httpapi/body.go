package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on request bodies, other than attachments.
const (
	maxBodyBytes       = 1 << 20
	maxApplicantBytes  = 256 << 10
	maxAnonymousBytes  = 16 << 10 // of a form on the sign-in pages
	maxApplicantValues = 1000     // in JSON, objects and arrays included
	maxJSONDepth       = 16
	maxNameBytes       = 256 // of a member in JSON
	bodyTimeout        = 10 * time.Second
)

// readBody buffers and checks the body before huma parses it, so that oversized, slow or ambiguous input gets a
// precise problem. It also records the body's strings, so that redact can keep them out of error messages.
func (c *call) readBody(isJSON bool) error {
	// The body is held in memory, so an applicant gets far lower limits. A value takes more memory than its few bytes,
	// because it is recorded with its place.
	limit := int64(maxBodyBytes)
	maxValues := maxBodyBytes // which no body can reach
	if c.applicant != nil {
		limit = maxApplicantBytes
		maxValues = maxApplicantValues
	}

	limitBodyTime(c.w, bodyTimeout)
	body, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, limit))
	if err != nil {
		return c.readProblem(err) // keep the deadline: net/http drains the rest of the body
	}
	// The deadline is only for the body. If it stayed, it could cancel a request that takes long to handle.
	_ = http.NewResponseController(c.w).SetReadDeadline(time.Time{}) // not every connection supports deadlines
	c.r.Body = io.NopCloser(bytes.NewReader(body))

	// The body is a file, such as YAML. A message may quote any part of it, so all of it is recorded for redaction.
	if !isJSON {
		c.bodyTexts = []inputText{{place: "body", text: string(body)}}
		return nil
	}
	if len(body) == 0 { // this is no JSON, but huma reports it as a missing body if the operation requires one
		return nil
	}

	scanned := scanJSON(body, maxValues)
	c.bodyTexts = scanned.texts
	if !scanned.diagnostic.IsZero() {
		problem := newProblem(web.CodeBody, c.lang)
		problem.Detail = scanned.diagnostic.In(c.lang)
		problem.Place = c.safePlace(scanned.place) // the place may contain names that the caller has made up
		return problem
	}
	return nil
}

// readProblem converts an error from reading a body. Engine errors are returned
// unchanged.
func (c *call) readProblem(err error) error {
	if _, ok := errors.AsType[*errs.Error](err); ok {
		return err
	}
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return newProblem(web.CodeTooLarge, c.lang)
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return newProblem(web.CodeSlow, c.lang)
	}
	return newProblem(web.CodeBody, c.lang)
}

// jsonScanner checks a JSON document more strictly than encoding/json, which would
// silently keep the last of two members with the same name.
type jsonScanner struct {
	*json.Decoder
	texts      []inputText // every string and member name seen, and the numbers of a command's input
	diagnostic i18n.Text   // the first fault found
	place      string      // where that fault is

	valuesLeft int // how many more the document may have
}

// fail records a fault and returns false.
func (sc *jsonScanner) fail(place string, msg i18n.Msg, args ...any) bool {
	sc.diagnostic = i18n.T(msg, args...)
	sc.place = place
	return false
}

// scanJSON checks a body that must be exactly one JSON document. It stops at the first fault.
func scanJSON(body []byte, maxValues int) *jsonScanner {
	sc := &jsonScanner{Decoder: json.NewDecoder(bytes.NewReader(body)), valuesLeft: maxValues}
	sc.UseNumber()
	if !utf8.Valid(body) {
		sc.diagnostic = i18n.T("not valid UTF-8")
		return sc
	}

	if !sc.scanValue("body", 0) {
		return sc
	}
	if _, err := sc.Token(); err != io.EOF { //nolint:errorlint // encoding/json does not wrap it
		sc.diagnostic = i18n.T("there is extra data after the JSON document")
	}
	return sc
}

// scanValue reads one JSON value and reports whether it is acceptable. depth counts the objects and arrays around it.
func (sc *jsonScanner) scanValue(place string, depth int) bool {
	if sc.valuesLeft == 0 {
		return sc.fail("body", "the JSON document has too many values")
	}
	sc.valuesLeft--

	token, err := sc.Token()
	if err != nil {
		return sc.fail(place, "not valid JSON")
	}

	switch token := token.(type) {
	case string:
		sc.texts = append(sc.texts, inputText{place: place, text: token}) // for redaction, as a message may quote it
		if !isLegible(token) {
			return sc.fail(place, "a string contains invalid characters")
		}
	case json.Number:
		// A number in the input of a command is an answer to a form. It may be personal, and a refusal may quote it.
		if strings.HasPrefix(place, inputPlace+".") {
			sc.texts = append(sc.texts, inputText{place: place, text: token.String()})
		}
	case json.Delim: // an opening bracket; scanContainer reads the closing one
		return sc.scanContainer(token, place, depth+1)
	}
	return true
}

// scanContainer reads the rest of an object or an array, after its opening bracket, and reports whether it is
// acceptable.
func (sc *jsonScanner) scanContainer(opening json.Delim, place string, depth int) bool {
	// Each level is a recursive call and lengthens the place of every string in it, so the depth must be bounded.
	if depth > maxJSONDepth {
		return sc.fail("body", "the JSON document is nested too deeply")
	}

	seenNames := map[string]bool{}
	for i := 0; sc.More(); i++ {
		inner := place + "[" + strconv.Itoa(i) + "]"
		if opening == '{' {
			member, ok := sc.scanMemberName(place, seenNames)
			if !ok {
				return false
			}
			inner = member
		}
		if !sc.scanValue(inner, depth) {
			return false
		}
	}

	if _, err := sc.Token(); err != nil { // the closing bracket
		return sc.fail(place, "not valid JSON")
	}
	return true
}

// scanMemberName reads the name of the next member of an object, adds it to seen, and returns the member's place.
func (sc *jsonScanner) scanMemberName(objectPlace string, seen map[string]bool) (place string, ok bool) {
	token, err := sc.Token()
	if err != nil {
		return "", sc.fail(objectPlace, "not valid JSON")
	}
	name, _ := token.(string) // in the place of a name, the decoder returns a string or an error
	// The decoder accepts escaped control characters and broken escapes in a name too. The fault is placed at the
	// object, because such a name cannot be shown.
	if !isLegible(name) {
		return "", sc.fail(objectPlace, "not valid JSON")
	}
	if len(name) > maxNameBytes { // it would be copied into the place of every value below it
		return "", sc.fail(objectPlace, "the name of a field is too long")
	}
	place = objectPlace + "." + name

	// Two spellings of one name could overwrite each other later: encoding/json ignores case when it matches a field
	// of a struct, and the engine converts the names of values to NFC.
	folded := strings.ToLower(norm.NFC.String(name))
	if seen[folded] {
		return "", sc.fail(place, "the field appears twice")
	}
	seen[folded] = true

	sc.texts = append(sc.texts, inputText{place: place, text: name})
	return place, true
}

// isLegible reports whether s is free of control characters (except line breaks and
// tabs) and of U+FFFD, which encoding/json substitutes for a broken escape.
func isLegible(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		isForbiddenControl := unicode.IsControl(r) && !strings.ContainsRune("\n\r\t", r)
		return r == utf8.RuneError || isForbiddenControl
	})
}

// validationMessages translates huma's validation messages; the first match wins. $1 is
// a name or a bound from the schema, never the caller's input.
var validationMessages = []struct {
	pattern *regexp.Regexp
	code    string
	message i18n.Text
}{
	{regexp.MustCompile(`^expected required property (\S+) to be present$`), "missing", i18n.T("«$1» is missing")},
	{regexp.MustCompile(`^required \w+ parameter is missing$`), "missing", i18n.T("a value is required")},
	{regexp.MustCompile(`^request body is required$`), "missing", i18n.T("the request body is missing")},
	{regexp.MustCompile(`^(?:unexpected property|unknown query parameter)$`), "unknown", i18n.T("unknown field or parameter")},
	{regexp.MustCompile(`^expected string$`), "type", i18n.T("must be a string in quotes")},
	{regexp.MustCompile(`^(?:expected|invalid) (?:integer|number)$`), "type", i18n.T("must be a number")},
	{regexp.MustCompile(`^(?:expected|invalid) boolean$`), "type", i18n.T("must be true or false")},
	{regexp.MustCompile(`^expected string to (?:be RFC 3339 date$|match pattern \^\(\[0-9\]\{4\}-)`), "invalid", i18n.T("write the date like 2026-12-01")},
	{regexp.MustCompile(`^expected array$`), "type", i18n.T("must be an array [ ]")},
	{regexp.MustCompile(`^expected object$`), "type", i18n.T("must be an object { }")},
	{regexp.MustCompile(`^expected number >= (\S+)$`), "invalid", i18n.T("must be at least $1")},
	{regexp.MustCompile(`^expected number <= (\S+)$`), "invalid", i18n.T("must be at most $1")},
	{regexp.MustCompile(`^expected length >= (\S+)$`), "invalid", i18n.T("must have at least $1 characters")},
	{regexp.MustCompile(`^expected length <= (\S+)$`), "invalid", i18n.T("must have at most $1 characters")},
	{regexp.MustCompile(`^expected value to be one of "(.+)"$`), "invalid", i18n.T("must be one of: $1")},
	{regexp.MustCompile(``), "invalid", i18n.T("the value is not valid")},
}

// fieldName matches the last step of a place if a programmer wrote it, so that a problem may repeat it.
var fieldName = regexp.MustCompile(`^\.[a-z][A-Za-z_-]{0,29}$`)

// inputExamples show how to write the members that a command had before they became keys of its input.
var inputExamples = map[string]string{
	"values":      `{"input": {"copies": 2}}`,
	"documents":   `{"input": {"plan": ["UPLOAD-ID"]}}`,
	"lacks":       `{"input": {"lacks": ["plan"]}}`,
	"items":       `{"input": {"items": ["TEXT"]}}`,
	"amounts":     `{"input": {"extend-TIMER": "2 working days"}}`,
	"unit":        `{"input": {"unit": "UNIT"}}`,
	"child_units": `{"input": {"unit-CHILD": "UNIT"}}`,
	"officer":     `{"input": {"officer": "OFFICER"}}`,
	"answer":      `{"input": {"answer": 7}}`,
}

// translateValidation puts one of huma's validation errors into the caller's language.
func (c *call) translateValidation(diag *huma.ErrorDetail) wire.InvalidInput {
	// A client that sends a member which has moved into input is shown how to write it. That advice would be wrong in
	// an operation that takes no input, where a member of the same name, such as officer, may be valid.
	member, isInBody := strings.CutPrefix(diag.Location, "body.")
	example, isFormerMember := inputExamples[member]
	if isInBody && isFormerMember && c.takesInput() {
		detail := i18n.T("«%s» has been replaced by «input»; write it like %s", member, example)
		return wire.InvalidInput{Place: diag.Location, Code: "unknown", Detail: detail.In(c.lang)}
	}

	for _, known := range validationMessages {
		match := known.pattern.FindStringSubmatchIndex(diag.Message)
		if match == nil {
			continue
		}
		detail := known.pattern.ExpandString(nil, known.message.In(c.lang), diag.Message, match)

		// safePlace cuts off the name of an unknown field. Put it back if it looks like a programmer's.
		place := c.safePlace(diag.Location)
		if known.code == "unknown" && fieldName.MatchString(strings.TrimPrefix(diag.Location, place)) {
			place = diag.Location
		}
		return wire.InvalidInput{Place: place, Code: known.code, Detail: string(detail)}
	}
	return wire.InvalidInput{} // not reached, because the last pattern matches any message
}
