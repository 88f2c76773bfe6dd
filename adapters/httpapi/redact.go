package httpapi

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// inputText is a text that somebody sent, with its place.
type inputText struct {
	place, text string
}

// inputs are all texts of the request.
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
		}
	}
	return all
}

// findInput finds where a text stands in the input, as a whole or in part.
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

// quotedPattern are names in messages: whatever repeats what was typed quotes it.
var quotedPattern = regexp.MustCompile(`«[^»]*»|"(?:[^"\\]|\\.)+"`)

// redact leaves out of words what was typed, unless it is a known name, and tells where
// it stands in the input.
func (c *call) redact(message string, known map[string]bool) (redacted, place string) {
	return quotedPattern.ReplaceAllStringFunc(message, func(q string) string {
		name := strings.Trim(q, "«»")
		if text, err := strconv.Unquote(q); err == nil {
			name = text
		}
		in, isInput := c.findInput(name)
		if isInput && place == "" {
			if place = in.place; !known[name] {
				place = c.safePlace(place)
			}
		}
		if isInput && !known[name] {
			return "…"
		}
		return q
	}), place
}

// declaredNames are the names that the procedure of a case gives to things; without a case that
// of which one is to be opened. They may be repeated to whoever typed them.
func (c *call) declaredNames(district, id string) map[string]bool {
	ctx, identity := c.ctx(), ""
	if found, err := c.engine.Case(ctx, district, id); err == nil {
		identity = found.Identity
	} else if m, _, err := c.engine.Procedure(ctx, c.procedure, 0); err == nil {
		identity = m.Identity
	}
	known := map[string]bool{engine.Reason: true}
	if labels, err := c.engine.Labels(ctx, identity); err == nil {
		for _, names := range []map[string]i18n.Text{labels.States, labels.Events, labels.Clocks, labels.Roles, labels.Documents, labels.Data} {
			for name := range names {
				known[name] = true
			}
		}
	}
	return known
}

// safePlace cuts a place where it would repeat a name that somebody made up.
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

// redactRefusal takes out of a refusal what was typed, and tells where it stands in the input.
func (c *call) redactRefusal(r *view.RefusalDetail, known map[string]bool) (place string) {
	r.Reason, place = c.redact(r.Reason, known)
	r.Names = slices.DeleteFunc(slices.Clone(r.Names), func(name string) bool {
		_, isInput := c.findInput(name)
		return isInput && !known[name]
	})
	return place
}
