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

// Limits on request bodies, except for file uploads. Applicants have lower limits than officers.
const (
	maxBodyBytes       = 1 << 20
	maxApplicantBytes  = 256 << 10
	maxAnonymousBytes  = 16 << 10 // the size of a form on the sign-in pages
	maxApplicantValues = 1000     // the number of JSON values, including objects and arrays
	maxJSONDepth       = 16
	maxNameBytes       = 256 // the length of a member name in a JSON object
	bodyTimeout        = 10 * time.Second
)

// readBody buffers and checks the request body before the huma framework parses it, so that an oversized, slow or
// ambiguous body gets a precise error response. If isJSON is false, the body is a file, and its content is not checked.
//
// readBody also saves the body's strings in c.bodyTexts, so that they can later be removed from error messages.
func (c *call) readBody(isJSON bool) error {
	// The body is held in memory, so applicants get far lower limits than officers. Limit the number of JSON values
	// too: each string is saved with its location, so many short strings would take much more memory than the body
	// itself.
	limit := int64(maxBodyBytes)
	maxValues := maxBodyBytes // in effect unlimited, because each value takes at least one byte
	if c.applicant != nil {
		limit = maxApplicantBytes
		maxValues = maxApplicantValues
	}

	limitBodyTime(c.w, bodyTimeout)
	body, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, limit))
	if err != nil {
		return c.readProblem(err) // keep the deadline: net/http drains the rest of the body
	}
	// Clear the deadline now that the body has been read. Otherwise it could cancel a request that takes long to
	// handle.
	_ = http.NewResponseController(c.w).SetReadDeadline(time.Time{}) // not every connection supports deadlines
	c.r.Body = io.NopCloser(bytes.NewReader(body))

	// The body is a file, such as YAML. An error message may quote any part of it, so save all of it for redaction.
	if !isJSON {
		c.bodyTexts = []inputText{{place: "body", text: string(body)}}
		return nil
	}
	if len(body) == 0 { // huma reports a missing body if the operation requires one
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

// readProblem converts an error from reading the request body into an error response. The response says whether the
// body was too large, too slow or otherwise unreadable.
//
// During an upload the engine reads the body, so err may instead be one of the engine's own errors. Such an error is
// returned unchanged.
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

// jsonScanner validates a JSON request body more strictly than encoding/json does. For example, it rejects two members
// with the same name, where encoding/json would silently keep the last. It also collects the body's strings, so that
// they can be removed from error messages.
type jsonScanner struct {
	*json.Decoder
	texts      []inputText // every string and member name so far, and the numbers under body.input
	diagnostic i18n.Text   // the first error found, or zero
	place      string      // the location of that error, such as "body.input.copies"

	valuesLeft int // how many more JSON values are allowed
}

// fail records an error and its location. It always returns false, for the caller to return.
func (sc *jsonScanner) fail(place string, msg i18n.Msg, args ...any) bool {
	sc.diagnostic = i18n.T(msg, args...)
	sc.place = place
	return false
}

// scanJSON validates body, which must be exactly one JSON document with at most maxValues values. It stops at the first
// error, and stores that error in the diagnostic field of the returned scanner. If the body is valid, the field is
// zero.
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

// scanValue reads the next JSON value and reports whether it is valid. If not, the error is recorded in sc.
//
// The place parameter is the value's location, such as "body.input.copies". The depth parameter is the number of
// objects and arrays that enclose the value.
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
		// Save the string for redaction, because an error message may quote it.
		sc.texts = append(sc.texts, inputText{place: place, text: token})
		if !isLegible(token) {
			return sc.fail(place, "a string contains invalid characters")
		}
	case json.Number:
		// Save numbers in a command's input for redaction too. They are values from a form, which may be personal data.
		if strings.HasPrefix(place, inputPlace+".") {
			sc.texts = append(sc.texts, inputText{place: place, text: token.String()})
		}
	case json.Delim: // an opening bracket; scanContainer reads the closing one
		return sc.scanContainer(token, place, depth+1)
	}
	return true
}

// scanContainer reads the rest of a JSON object or array, whose opening bracket has already been read. It reports
// whether the content is valid. If not, the error is recorded in sc. The place parameter is the container's location,
// such as "body.input".
func (sc *jsonScanner) scanContainer(opening json.Delim, place string, depth int) bool {
	// Limit the depth, because each level adds a recursive call and lengthens the saved location of every string
	// inside.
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

// scanMemberName reads the name of the next member of a JSON object, and returns the member's location. For example,
// the member "copies" of the object at "body.input" is at "body.input.copies".
//
// The seen map holds the object's earlier names, and the new name is added to it. If the name is invalid or a
// duplicate, scanMemberName records the error in sc and returns false.
func (sc *jsonScanner) scanMemberName(objectPlace string, seen map[string]bool) (place string, ok bool) {
	token, err := sc.Token()
	if err != nil {
		return "", sc.fail(objectPlace, "not valid JSON")
	}
	name, _ := token.(string) // where a name is expected, the decoder returns a string or an error
	// The decoder accepts escaped control characters and broken escapes in a name. Such a name cannot be displayed, so
	// report the error at the enclosing object.
	if !isLegible(name) {
		return "", sc.fail(objectPlace, "not valid JSON")
	}
	if len(name) > maxNameBytes { // the name would be copied into the location of every value inside the member
		return "", sc.fail(objectPlace, "the name of a field is too long")
	}
	place = objectPlace + "." + name

	// Compare normalised names, because two spellings of a name could later overwrite each other. Package encoding/json
	// ignores case when it matches a struct field, and the engine converts input keys to NFC.
	folded := strings.ToLower(norm.NFC.String(name))
	if seen[folded] {
		return "", sc.fail(place, "the field appears twice")
	}
	seen[folded] = true

	sc.texts = append(sc.texts, inputText{place: place, text: name})
	return place, true
}

// isLegible reports whether s contains no control characters other than line breaks and tabs. It also returns false if
// s contains U+FFFD, which encoding/json substitutes for a broken escape.
func isLegible(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		isForbiddenControl := unicode.IsControl(r) && !strings.ContainsRune("\n\r\t", r)
		return r == utf8.RuneError || isForbiddenControl
	})
}

// validationMessages maps the huma framework's English validation messages to this API's error codes and translatable
// messages. The first matching pattern is used. In a message, $1 stands for a name or a limit from the schema, never
// for the caller's input.
var validationMessages = []struct {
	pattern *regexp.Regexp
	code    string
	message i18n.Text
}{
	{regexp.MustCompile(`^expected required property (\S+) to be present$`), "missing", i18n.T("“$1” is missing")},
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

// fieldName matches the last part of a path into a request body, such as ".dry_run" in "body.dry_run", if that part
// looks like an identifier rather than personal data. An error response may repeat such a name.
var fieldName = regexp.MustCompile(`^\.[a-z][A-Za-z_-]{0,29}$`)

// translateValidation converts a validation error from the huma framework into a field error in the caller's language.
//
// If the caller sent an unknown field, its name might be personal data. The result therefore repeats the name only if
// it looks like an identifier.
func (c *call) translateValidation(diag *huma.ErrorDetail) wire.InvalidInput {
	for _, known := range validationMessages {
		match := known.pattern.FindStringSubmatchIndex(diag.Message)
		if match == nil {
			continue
		}
		detail := known.pattern.ExpandString(nil, known.message.In(c.lang), diag.Message, match)

		// c.safePlace removes an unknown field's name from the error's location. Restore the name if it looks like an
		// identifier.
		place := c.safePlace(diag.Location)
		if known.code == "unknown" && fieldName.MatchString(strings.TrimPrefix(diag.Location, place)) {
			place = diag.Location
		}
		return wire.InvalidInput{Place: place, Code: known.code, Detail: string(detail)}
	}
	return wire.InvalidInput{} // not reached, because the last pattern matches any message
}
