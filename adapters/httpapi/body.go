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
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on request bodies, other than attachments.
const (
	maxBodyBytes      = 1 << 20
	maxAnonymousBytes = 16 << 10 // without a sign-in
	maxJSONDepth      = 16
	bodyTimeout       = 10 * time.Second
)

// readBody buffers and checks the body before huma parses it, so that oversized, slow or
// ambiguous input gets a precise problem. It also records the body's strings for
// redaction.
func (c *call) readBody(isJSON bool) error {
	control := http.NewResponseController(c.w)
	_ = control.SetReadDeadline(time.Now().Add(bodyTimeout)) // not every connection supports deadlines
	limit := int64(maxBodyBytes)
	if c.caller.District == "" {
		limit = maxAnonymousBytes
	}
	body, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, limit))
	if err != nil {
		return c.readProblem(err) // keep the deadline: net/http drains the rest of the body
	}
	_ = control.SetReadDeadline(time.Time{}) // otherwise it would cancel the request
	c.r.Body = io.NopCloser(bytes.NewReader(body))
	if !isJSON {
		c.bodyTexts = []inputText{{place: "body", text: string(body)}}
	}
	if !isJSON || len(body) == 0 {
		return nil
	}
	scanner := jsonScanner{Decoder: json.NewDecoder(bytes.NewReader(body))}
	if utf8.Valid(body) {
		scanner.scanValue("body", 0)
		if _, err := scanner.Token(); scanner.fault.IsZero() && err != io.EOF { //nolint:errorlint // encoding/json does not wrap it
			scanner.fault = i18n.T("there is extra data after the JSON document")
		}
	} else {
		scanner.fault = i18n.T("not valid UTF-8")
	}
	c.bodyTexts = scanner.texts
	if scanner.fault.IsZero() {
		return nil
	}
	p := newProblem(web.CodeBody, c.lang)
	p.Detail = scanner.fault.In(c.lang)
	p.Place = c.safePlace(scanner.place)
	return p
}

// readProblem converts an error from reading a body. Engine errors are returned
// unchanged.
func (c *call) readProblem(err error) error {
	if _, ok := errors.AsType[*engine.Error](err); ok {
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
	texts []inputText // every string and member name seen
	fault i18n.Text   // the first fault found
	place string      // where that fault is
}

// fail records a fault and returns false.
func (sc *jsonScanner) fail(place string, msg i18n.Msg, args ...any) bool {
	sc.fault, sc.place = i18n.T(msg, args...), place
	return false
}

// scanValue reads one JSON value and reports whether it is acceptable.
func (sc *jsonScanner) scanValue(place string, depth int) bool {
	t, err := sc.Token()
	if err != nil {
		return sc.fail(place, "not valid JSON")
	}
	if s, isText := t.(string); isText {
		sc.texts = append(sc.texts, inputText{place: place, text: s})
		return isLegible(s) || sc.fail(place, "a string contains invalid characters")
	}
	open, _ := t.(json.Delim)
	if depth++; open != 0 && depth > maxJSONDepth {
		return sc.fail("body", "nested too deeply")
	}
	names := map[string]bool{}
	for i := 0; open != 0 && sc.More(); i++ {
		inner := place + "[" + strconv.Itoa(i) + "]"
		if open == '{' {
			t, err := sc.Token()
			name, _ := t.(string)
			folded := strings.ToLower(norm.NFC.String(name)) // names that differ only in case or normalisation would collide later
			if err != nil || !isLegible(name) {
				return sc.fail(place, "not valid JSON")
			}
			inner = place + "." + name
			if names[folded] {
				return sc.fail(inner, "the field appears twice")
			}
			names[folded] = true
			sc.texts = append(sc.texts, inputText{place: inner, text: name})
		}
		if !sc.scanValue(inner, depth) {
			return false
		}
	}
	if open != 0 {
		if _, err := sc.Token(); err != nil {
			return sc.fail(place, "not valid JSON")
		}
	}
	return true
}

// isLegible reports whether s is free of control characters (except line breaks and
// tabs) and of U+FFFD, which encoding/json substitutes for a broken escape.
func isLegible(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		return r == utf8.RuneError || unicode.IsControl(r) && !strings.ContainsRune("\n\r\t", r)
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

// translateValidation puts one of huma's validation errors into the caller's language.
func (c *call) translateValidation(d *huma.ErrorDetail) wire.InvalidInput {
	for _, m := range validationMessages {
		if at := m.pattern.FindStringSubmatchIndex(d.Message); at != nil {
			detail := m.pattern.ExpandString(nil, m.message.In(c.lang), d.Message, at)
			place := c.safePlace(d.Location)
			if m.code == "unknown" && fieldName.MatchString(strings.TrimPrefix(d.Location, place)) {
				place = d.Location
			}
			return wire.InvalidInput{Place: place, Code: m.code, Detail: string(detail)}
		}
	}
	return wire.InvalidInput{}
}
