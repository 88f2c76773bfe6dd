package httpapi

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// inputText is a string from the request and its place there, such as
// "body.values.copies".
type inputText struct {
	place, text string
}

// inputs returns the strings of the request's body, path and query.
func (c *call) inputs() []inputText {
	all := slices.Clone(c.bodyTexts)
	for _, p := range c.operation.Parameters {
		if p.In == "path" {
			all = append(all, inputText{place: "path." + p.Name, text: c.r.PathValue(p.Name)})
		}
	}
	for name, values := range c.r.URL.Query() {
		for _, v := range values {
			all = append(all, inputText{place: "query." + name, text: v})
			if field, _, isPair := strings.Cut(v, "="); isPair { // a message may quote the field of a filter alone
				all = append(all, inputText{place: "query." + name, text: field})
			}
		}
	}
	return all
}

// findInput returns the input that equals text or, failing that, contains it.
func (c *call) findInput(text string) (at inputText, found bool) {
	inputs := c.inputs()
	i := slices.IndexFunc(inputs, func(in inputText) bool { return in.text == text })
	if i < 0 {
		i = slices.IndexFunc(inputs, func(in inputText) bool { return strings.Contains(in.text, text) })
	}
	if i < 0 {
		return at, false
	}
	return inputs[i], true
}

// quotedPattern matches a quoted name in a message. Messages always quote the input they
// echo.
var quotedPattern = regexp.MustCompile(`«[^»]*»|"(?:[^"\\]|\\.)+"`)

// redact replaces the caller's input in a message with an ellipsis, except for the names that
// the procedure m declares; m may be nil. It also returns the place of the first input that the
// message quotes.
func (c *call) redact(message string, m *procedure.Machine) (redacted, place string) {
	for _, in := range c.inputs() {
		if !strings.Contains(in.text, "»") {
			continue
		}
		if quoted := "«" + strings.TrimSpace(in.text) + "»"; strings.Contains(message, quoted) { // its own mark would end the quotation early
			message = strings.ReplaceAll(message, quoted, "…")
			place = cmp.Or(place, c.safePlace(in.place))
		}
	}
	redacted = quotedPattern.ReplaceAllStringFunc(message, func(q string) string {
		name := strings.Trim(q, "«»")
		if text, err := strconv.Unquote(q); err == nil {
			name = text
		}
		in, isInput := c.findInput(name)
		switch {
		case !isInput:
			return q
		case isDeclared(m, name):
			place = cmp.Or(place, in.place)
			return q
		}
		place = cmp.Or(place, c.safePlace(in.place))
		return "…"
	})
	// A translation may put marks of its own around a quotation, which then does not match by itself.
	for _, in := range c.inputs() {
		if text := strings.TrimSpace(in.text); text != "" && !isDeclared(m, text) {
			redacted = strings.NewReplacer("«"+text+"»", "…", strconv.Quote(text), "…").Replace(redacted)
		}
	}
	return redacted, place
}

// isDeclared reports whether a name is one of a procedure's, or one that all procedures have.
// Such names are not secret, so a response may echo them.
func isDeclared(m *procedure.Machine, name string) bool {
	if m == nil {
		return false
	}
	isBuiltIn := !casefile.BuiltinTitle(name).IsZero()
	return isBuiltIn || name == engine.Reason || name == procedure.OpenEvent ||
		m.State(name) != nil || m.Event(name) != nil || m.Clock(name) != nil ||
		m.Role(name) != nil || m.Document(name) != nil || m.Field(name) != nil
}

// safePlace truncates a place before the first name that the operation does not define,
// because that name is the caller's input.
func (c *call) safePlace(place string) string {
	from, rest, _ := strings.Cut(place, ".")
	if from != "body" {
		if slices.ContainsFunc(c.operation.Parameters, func(p *huma.Param) bool { return p.In == from && p.Name == rest }) || from == "header" {
			return place
		}
		return from
	}
	safe, schema := from, (*huma.Schema)(nil)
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
		schema, safe = schema.Properties[bare], safe+"."+name
		if isItem {
			schema = schema.Items
		}
	}
	return safe
}

// formPlace returns where a form has the input that a refusal is about, and isSent. If the form lacks it,
// that is where it belongs. The place is "" unless the procedure declares the name.
func (c *call) formPlace(r *view.RefusalDetail) (place string, isSent bool) {
	isAboutInput := r.Code == casefile.CodeNeeds || r.Code == casefile.CodePastDate || r.Code == casefile.CodeClock
	if !isAboutInput || len(r.Names) == 0 || r.Machine == nil || len(c.bodyTexts) == 0 || c.safePlace("body.values") != "body.values" {
		return "", false
	}
	name, m := r.Names[0], r.Machine
	for _, member := range []string{"values", "documents", "amounts"} {
		place := "body." + member + "." + name
		if isDeclared(m, name) && slices.Contains(c.bodyTexts, inputText{place: place, text: name}) {
			return place, true
		}
	}
	switch {
	case m.Field(name) != nil || name == engine.Reason:
		return "body.values." + name, false
	case m.Document(name) != nil:
		return "body.documents." + name, false
	case name == procedure.NeedLacks:
		return "body.lacks", false
	}
	return "", false
}

// redactRefusal removes the caller's input from a refusal and returns the place to correct.
func (c *call) redactRefusal(r *view.RefusalDetail) (place string) {
	r.Reason, place = c.redact(r.Reason, r.Machine)
	if inForm, isSent := c.formPlace(r); isSent || place == "" {
		place = inForm
	}
	r.Names = slices.DeleteFunc(slices.Clone(r.Names), func(name string) bool {
		_, isInput := c.findInput(name)
		return isInput && !isDeclared(r.Machine, name)
	})
	return place
}
