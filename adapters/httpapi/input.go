package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// Bounds of what is sent.
const (
	mostBytes = 1 << 20
	mostDepth = 16
	bodyTime  = 10 * time.Second
)

// typed is a text that somebody sent, with its place.
type typed struct {
	place, text string
}

// read takes the body in, so that whatever is wrong with how it was sent is told here,
// and nothing of it is taken for something else.
func (c *call) read(isJSON bool) error {
	control := http.NewResponseController(c.w)
	_ = control.SetReadDeadline(time.Now().Add(bodyTime)) // not all connections can
	body, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, mostBytes))
	if err != nil {
		return c.unread(err) // the deadline stays: net/http reads what is left
	}
	_ = control.SetReadDeadline(time.Time{}) // it would end the request
	c.r.Body = io.NopCloser(bytes.NewReader(body))
	if !isJSON {
		c.body = []typed{{place: "body", text: string(body)}}
	}
	if !isJSON || len(body) == 0 {
		return nil
	}
	in := reader{Decoder: json.NewDecoder(bytes.NewReader(body))}
	if utf8.Valid(body) {
		in.value("body", 0)
		if _, err := in.Token(); in.wrong.IsZero() && err != io.EOF { //nolint:errorlint // as encoding/json returns it
			in.wrong = say("sau nội dung còn có thứ khác", "something follows the document")
		}
	} else {
		in.wrong = say("không phải UTF-8", "it is not UTF-8")
	}
	c.body = in.texts
	if in.wrong.IsZero() {
		return nil
	}
	p := newProblem(codeBody, c.lang)
	p.Detail, p.Place = in.wrong.In(c.lang), c.visible(in.place)
	return p
}

// unread says why a body could not be read to its end.
func (c *call) unread(err error) error {
	if _, ok := errors.AsType[*engine.Error](err); ok {
		return err
	}
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return newProblem(codeLarge, c.lang)
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return newProblem(codeSlow, c.lang)
	}
	return newProblem(codeBody, c.lang)
}

// reader walks through a JSON document, as strictly as encoding/json does not: a member
// that stands twice would be taken for its last.
type reader struct {
	*json.Decoder
	texts []typed
	wrong i18n.Text
	place string // of what is wrong
}

func (r *reader) fail(place, vi, en string) bool {
	r.wrong, r.place = say(vi, en), place
	return false
}

// value reads a value and reports whether it is sound.
func (r *reader) value(place string, depth int) bool {
	t, err := r.Token()
	if err != nil {
		return r.fail(place, "không phải JSON đúng", "it is no valid JSON")
	}
	if s, isText := t.(string); isText {
		r.texts = append(r.texts, typed{place: place, text: s})
		return legible(s) || r.fail(place, "chữ có ký tự không viết được", "a text has characters that cannot be written")
	}
	open, _ := t.(json.Delim)
	if depth++; open != 0 && depth > mostDepth {
		return r.fail("body", "lồng nhau quá nhiều lớp", "it is nested too deeply")
	}
	names := map[string]bool{}
	for i := 0; open != 0 && r.More(); i++ {
		inner := place + "[" + strconv.Itoa(i) + "]"
		if open == '{' {
			t, err := r.Token()
			name, _ := t.(string)
			folded := strings.ToLower(norm.NFC.String(name)) // else two would become one later
			if err != nil || !legible(name) {
				return r.fail(place, "không phải JSON đúng", "it is no valid JSON")
			}
			inner = place + "." + name
			if names[folded] {
				return r.fail(inner, "một trường có hai lần", "a member stands twice")
			}
			names[folded], r.texts = true, append(r.texts, typed{place: inner, text: name})
		}
		if !r.value(inner, depth) {
			return false
		}
	}
	if open != 0 {
		if _, err := r.Token(); err != nil {
			return r.fail(place, "không phải JSON đúng", "it is no valid JSON")
		}
	}
	return true
}

// legible reports whether people can write a text: half a character, as encoding/json
// makes of broken escapes, and what only machines read is none.
func legible(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		return r == utf8.RuneError || unicode.IsControl(r) && !strings.ContainsRune("\n\r\t", r)
	})
}

// inputs are all texts of the request.
func (c *call) inputs() []typed {
	all := slices.Clone(c.body)
	for _, p := range c.operation.Parameters {
		if p.In == "path" {
			all = append(all, typed{place: "path." + p.Name, text: c.r.PathValue(p.Name)})
		}
	}
	for name, values := range c.r.URL.Query() {
		for _, v := range values {
			all = append(all, typed{place: "query." + name, text: v})
		}
	}
	return all
}

// typed finds where a text stands in the input, as a whole or in part.
func (c *call) typed(text string) (at typed, there bool) {
	inputs := c.inputs()
	i := slices.IndexFunc(inputs, func(in typed) bool { return in.text == text })
	if i < 0 {
		i = slices.IndexFunc(inputs, func(in typed) bool { return strings.Contains(in.text, text) })
	}
	if i < 0 {
		return at, false
	}
	return inputs[i], true
}

// quoted are names in messages: whatever repeats what was typed quotes it.
var quoted = regexp.MustCompile(`«[^»]*»|"(?:[^"\\]|\\.)+"`)

// discreet leaves out of words what was typed, unless it is a known name, and tells where
// it stands in the input.
func (c *call) discreet(words string, known map[string]bool) (shown, place string) {
	return quoted.ReplaceAllStringFunc(words, func(q string) string {
		name := strings.Trim(q, "«»")
		if text, err := strconv.Unquote(q); err == nil {
			name = text
		}
		in, there := c.typed(name)
		if there && place == "" {
			if place = in.place; !known[name] {
				place = c.visible(place)
			}
		}
		if there && !known[name] {
			return "…"
		}
		return q
	}), place
}

// declared are the names that the procedure of a case gives to things; without a case that
// of which one is to be opened. They may be repeated to whoever typed them.
func (c *call) declared(district, id string) map[string]bool {
	ctx, identity := c.ctx(), ""
	if found, err := c.engine.Case(ctx, district, id); err == nil {
		identity = found.Identity
	} else if m, _, err := c.engine.Procedure(ctx, c.opens, 0); err == nil {
		identity = m.Identity
	}
	known := map[string]bool{engine.Reason: true}
	if words, err := c.engine.Labels(ctx, identity); err == nil {
		for _, names := range []map[string]i18n.Text{words.States, words.Events, words.Clocks, words.Roles, words.Documents, words.Data} {
			for name := range names {
				known[name] = true
			}
		}
	}
	return known
}

// visible cuts a place where it would repeat a name that somebody made up.
func (c *call) visible(place string) string {
	from, rest, _ := strings.Cut(place, ".")
	if from != "body" {
		if slices.ContainsFunc(c.operation.Parameters, func(p *huma.Param) bool { return p.In == from && p.Name == rest }) || from == "header" {
			return place
		}
		return from
	}
	shown, schema := from, (*huma.Schema)(nil)
	if m := c.operation.RequestBody.Content["application/json"]; m != nil {
		schema = m.Schema
	}
	for name := range strings.SplitSeq(rest, ".") {
		if schema != nil && schema.Ref != "" {
			schema = c.api.OpenAPI().Components.Schemas.SchemaFromRef(schema.Ref)
		}
		bare, _, isItem := strings.Cut(name, "[")
		if schema == nil || schema.Properties[bare] == nil {
			break
		}
		schema, shown = schema.Properties[bare], shown+"."+name
		if isItem {
			schema = schema.Items
		}
	}
	return shown
}

// wrong are what huma finds wrong with an input, in words of ours. Each begins with what
// huma says; $1 is a name or a bound of the description, never what was typed.
var wrong = []struct {
	found *regexp.Regexp
	code  string
	says  i18n.Text
}{
	{regexp.MustCompile(`^expected required property (\S+) to be present$`), "missing", say("thiếu «$1»", "«$1» is missing")},
	{regexp.MustCompile(`^required \w+ parameter is missing$`), "missing", say("còn thiếu", "it is missing")},
	{regexp.MustCompile(`^request body is required$`), "missing", say("thiếu nội dung", "there is no body")},
	{regexp.MustCompile(`^(?:unexpected property|unknown query parameter)$`), "unknown", say("có tên không dùng ở đây", "there is a name that has no use here")},
	{regexp.MustCompile(`^expected string$`), "type", say("phải là chữ, trong ngoặc kép", "it must be text, in quotes")},
	{regexp.MustCompile(`^(?:expected|invalid) (?:integer|number)$`), "type", say("phải là số", "it must be a number")},
	{regexp.MustCompile(`^(?:expected|invalid) boolean$`), "type", say("phải là true hoặc false", "it must be true or false")},
	{regexp.MustCompile(`^expected string to (?:be RFC 3339 date$|match pattern \^\(\[0-9\]\{4\}-)`), "invalid", say("viết ngày như 2026-12-01", "write a date as in 2026-12-01")},
	{regexp.MustCompile(`^expected array$`), "type", say("phải là danh sách [ ]", "it must be a list [ ]")},
	{regexp.MustCompile(`^expected object$`), "type", say("phải là { }", "it must be { }")},
	{regexp.MustCompile(`^expected number >= (\S+)$`), "invalid", say("phải từ $1 trở lên", "it must be at least $1")},
	{regexp.MustCompile(`^expected number <= (\S+)$`), "invalid", say("nhiều nhất là $1", "it must be at most $1")},
	{regexp.MustCompile(`^expected length >= (\S+)$`), "invalid", say("phải có ít nhất $1 ký tự", "it must have at least $1 characters")},
	{regexp.MustCompile(`^expected length <= (\S+)$`), "invalid", say("nhiều nhất $1 ký tự", "it must have at most $1 characters")},
	{regexp.MustCompile(`^expected value to be one of "(.+)"$`), "invalid", say("phải là một trong: $1", "it must be one of: $1")},
	{regexp.MustCompile(``), "invalid", say("giá trị không đúng", "the value is not valid")},
}

// fault says what huma found in the caller's language.
func (c *call) fault(d *huma.ErrorDetail) InvalidInput {
	for _, w := range wrong {
		if at := w.found.FindStringSubmatchIndex(d.Message); at != nil {
			return InvalidInput{Place: c.visible(d.Location), Code: w.code, Detail: string(w.found.ExpandString(nil, w.says.In(c.lang), d.Message, at))}
		}
	}
	return InvalidInput{}
}
