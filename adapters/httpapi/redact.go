package httpapi

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// inputText is a string or number from a request, together with its location, such as "body.input.copies". These values
// are collected so that they can be removed from error messages.
type inputText struct {
	place, text string
}

// inputs returns the values that the caller sent in the request's body, path and query, each with its location. The
// redact method looks for these values in error messages and removes them, because they may be personal data.
func (c *call) inputs() []inputText {
	all := slices.Clone(c.bodyTexts)
	for _, p := range c.operation.Parameters {
		if p.In == "path" { // query parameters are read from the URL below, so that unknown ones are included
			all = append(all, inputText{place: "path." + p.Name, text: c.r.PathValue(p.Name)})
		}
	}

	for name, values := range c.r.URL.Query() {
		for _, v := range values {
			all = append(all, inputText{place: "query." + name, text: v})
			// In a filter such as "copies=2", an error message might quote just "copies", so add that part too.
			if field, _, isPair := strings.Cut(v, "="); isPair {
				all = append(all, inputText{place: "query." + name, text: field})
			}
		}
	}

	// Add the NFC form of each value, because the engine may normalise a value before quoting it.
	for _, input := range all {
		if composed := norm.NFC.String(input.text); composed != input.text {
			all = append(all, inputText{place: input.place, text: composed})
		}
	}
	return all
}

// findInput searches the request's values for a piece of text that an error message quotes. This tells whether the
// message repeats the caller's input, which may be personal data. It returns the first value that equals the text or,
// failing that, the first value that contains it.
func (c *call) findInput(text string) (at inputText, found bool) {
	inputs := c.inputs()
	i := slices.IndexFunc(inputs, func(in inputText) bool { return in.text == text })
	if i < 0 {
		i = slices.IndexFunc(inputs, func(in inputText) bool { return strings.Contains(in.text, text) })
	}
	if i >= 0 {
		return inputs[i], true
	}

	// The engine makes the name of a cell from a key of a record, and the caller may have made that key up.
	cell, isCell := procedure.ParseCell(text)
	isColumn := func(in inputText) bool { return in.text == cell.Column }
	return inputText{place: inputPlace + "." + text, text: text}, isCell && slices.ContainsFunc(inputs, isColumn)
}

// quotedPattern matches text in curly or straight double quotes. Error messages always quote any input that they repeat.
var quotedPattern = regexp.MustCompile(`“[^”]*”|"(?:[^"\\]|\\.)+"`)

// redact removes the caller's input from an error message, by replacing each quoted value from the request with "…".
// The input may be personal data, and the API guarantees that error responses are safe to log.
//
// If a procedure is given, the names that it declares, such as those of its form fields, stay in the message.
//
// The second result is the location in the request of a value that the message quoted, such as "body.input.copies". It
// is "" if no such value was found.
func (c *call) redact(message string, machine *procedure.Machine) (redacted, place string) {
	// Replace values that contain "”" first, because quotedPattern would end their quotation too early.
	for _, input := range c.inputs() {
		if !strings.Contains(input.text, "”") {
			continue
		}
		quoted := "“" + strings.TrimSpace(input.text) + "”"
		if strings.Contains(message, quoted) {
			message = strings.ReplaceAll(message, quoted, "…")
			place = cmp.Or(place, c.safePlace(input.place))
		}
	}

	redacted = quotedPattern.ReplaceAllStringFunc(message, func(quoted string) string {
		name := strings.Trim(quoted, "“”")
		if unquoted, err := strconv.Unquote(quoted); err == nil { // the text is in double quotes, and may have escapes
			name = unquoted
		}

		input, isInput := c.findInput(name)
		if !isInput { // not from the request; a title, for example
			return quoted
		}
		// A name that the procedure declares is not secret, so keep it in both the message and the location.
		if isDeclared(machine, name) {
			place = cmp.Or(place, input.place)
			return quoted
		}
		place = cmp.Or(place, c.safePlace(input.place))
		return "…"
	})

	// Also search for each value directly, because quotedPattern misses nested quotations. In a translated message such
	// as “no “SECRET””, it extracts "no “SECRET", which matches no input.
	for _, input := range c.inputs() {
		if text := strings.TrimSpace(input.text); text != "" && !isDeclared(machine, text) {
			redacted = strings.ReplaceAll(redacted, "“"+text+"”", "…")
			redacted = strings.ReplaceAll(redacted, strconv.Quote(text), "…")
		}
	}
	return redacted, place
}

// isDeclared reports whether a name belongs to the given procedure. Such a name is not personal data, so an error
// response may repeat it. These names count:
//
//   - the procedure's states, events, timers, roles, documents and fields
//   - names that are built into all procedures
//   - "extend-" followed by a timer's name, which is the form field for extending that timer
//
// If the procedure is nil, the result is false.
func isDeclared(machine *procedure.Machine, name string) bool {
	if machine == nil {
		return false
	}

	isBuiltIn := !journal.BuiltinTitle(name).IsZero() || slices.Contains(builtInKeys, name) ||
		name == procedure.OpenEvent
	isInWorkflow := machine.State(name) != nil || machine.Event(name) != nil ||
		machine.Timer(name) != nil || machine.Role(name) != nil
	isInForm := machine.Document(name) != nil || machine.Field(name) != nil
	timer, isAmount := strings.CutPrefix(name, casefile.ExtendPrefix)
	isAmountKey := isAmount && (timer == sla.StepTimer || machine.Timer(timer) != nil)
	return isBuiltIn || isInWorkflow || isInForm || isAmountKey
}

// builtInKeys are the keys of a command's input that are the same in every procedure.
var builtInKeys = []string{
	engine.KeyReason, engine.KeyLacks, engine.KeyItems, engine.KeyUnit, engine.KeyOfficer, engine.KeyAnswer,
	engine.KeyField, engine.KeyStated, engine.KeyDuplicateOf, engine.KeyNotPaid,
	engine.KeyAmount, engine.KeyReference, engine.KeyPayment, engine.KeyPaidThen,
}

// safePlace makes the location of an error, such as "query.limit", safe to include in a response. It cuts the location
// off before the first name that the operation does not define, because the caller chose that name and it may be
// personal data. For example, "query.foo" becomes "query".
func (c *call) safePlace(place string) string {
	part, rest, _ := strings.Cut(place, ".")
	switch part {
	case "body":
		return c.safeBodyPlace(rest)
	case "header":
		return place
	}

	isNamed := func(param *huma.Param) bool { return param.In == part && param.Name == rest }
	if slices.ContainsFunc(c.operation.Parameters, isNamed) {
		return place
	}
	return part
}

// indexesPattern matches the array indexes at the end of a path segment, such as the "[2]" in "lists[2]".
var indexesPattern = regexp.MustCompile(`(\[\d+\])+$`)

// safeBodyPlace converts a path within the request body into a location that is safe to include in an error response.
// It cuts the path off before the first name that the body's schema does not define. The caller chose that name, so it
// may be personal data.
//
// For example, "lists[2].day" gives "body.lists[2].day", or "body.lists[2]" if the schema has no field "day".
func (c *call) safeBodyPlace(path string) string {
	// A body that is a file, such as YAML, has no JSON schema, so its location is just "body".
	var schema *huma.Schema
	if content := c.operation.RequestBody.Content["application/json"]; content != nil {
		schema = content.Schema
	}

	safe := "body"
	for step := range strings.SplitSeq(path, ".") {
		// Resolve a reference to the schema of a named type.
		if schema != nil && schema.Ref != "" {
			schema = c.api.OpenAPI().Components.Schemas.SchemaFromRef(schema.Ref)
		}
		name := indexesPattern.ReplaceAllString(step, "")
		// Stop at a name that the schema lacks, such as a map key or a misspelt field. The schema is nil after an index
		// into a value that is not an array.
		if schema == nil || schema.Properties[name] == nil {
			break
		}

		safe += "." + step
		schema = schema.Properties[name]
		if hasIndex := name != step; hasIndex {
			schema = schema.Items
		}
	}
	return safe
}

// formPlace finds the form field that caused a command to be refused, so that the error response can point to it. It
// returns the field's location in the request, such as "body.input.copies", or "" if it cannot tell. The second result
// reports whether the request included that field.
//
// The location holds no personal data, because the field's name is either built in or declared by the case's procedure.
func (c *call) formPlace(refusal *view.RefusalDetail) (place string, isSent bool) {
	code := refusal.Code
	// Only three kinds of refusal can be about a form field: missing or invalid input, a date in the past, and a timer
	// that cannot be changed. The first of refusal.Names then names the field or the timer. Give up if there are no
	// names, or if the case's procedure (Machine) is not available to check the name.
	isAboutInput := code == casefile.CodeNeeds || code == casefile.CodePastDate || code == casefile.CodeTimer
	if !isAboutInput || len(refusal.Names) == 0 || refusal.Machine == nil {
		return "", false
	}
	if !c.takesInput() { // the request has no form
		return "", false
	}

	key := refusal.Names[0]
	if code == casefile.CodeTimer { // the field that extends a timer is named "extend-TIMER"
		key = engine.ExtendKey(key)
	}
	if !isDeclared(refusal.Machine, key) { // the caller may have made it up, so it must not be echoed
		return "", false
	}

	// The caller sent the field if its name is in c.bodyTexts, which lists each JSON member's name with its location.
	place = inputPlace + "." + key
	isSent = slices.Contains(c.bodyTexts, inputText{place: place, text: key})
	// A refusal about a timer concerns the form only if the caller sent the field that extends the timer. Other
	// refusals may concern a field precisely because it is missing.
	if !isSent && code == casefile.CodeTimer {
		return "", false
	}
	return place, isSent
}

// inputPlace is the location of a command's form values in a request body.
const inputPlace = "body.input"

// takesInput reports whether the request has a body whose schema includes "input", the form values of a command.
func (c *call) takesInput() bool {
	// Test bodyTexts first, because safePlace would panic for an operation without a body.
	return len(c.bodyTexts) > 0 && c.safePlace(inputPlace) == inputPlace
}

// keyPattern matches a key of a command's input that looks like an identifier, and is therefore assumed not to be
// personal data.
var keyPattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,63}$`)

// redactFieldError converts the engine's error for one form field into a field error for the response. It removes the
// caller's values from the message, because they may be personal data. The machine parameter is the case's procedure.
//
// A field name that the caller made up could be personal data too. The name is therefore kept only if the procedure
// declares it, if it looks like an identifier, or if the error reports a missing field.
func (c *call) redactFieldError(diag errs.FieldError, machine *procedure.Machine) wire.InvalidInput {
	detail, _ := c.redact(diag.Detail, machine)
	invalid := wire.InvalidInput{Field: "…", Place: inputPlace, Code: string(diag.Code), Detail: detail}

	if diag.Code == casefile.Missing || isDeclared(machine, diag.Field) || keyPattern.MatchString(diag.Field) {
		invalid.Field = diag.Field
		invalid.Place += "." + diag.Field
	}
	return invalid
}

// redactRefusal prepares the explanation of a refused command for an error response. It removes the caller's input,
// which may be personal data, from refusal.Reason and refusal.Names. It returns the location of the input that the
// caller should correct, such as "body.input.copies", or "" if that is unknown.
func (c *call) redactRefusal(refusal *view.RefusalDetail) (place string) {
	refusal.Reason, place = c.redact(refusal.Reason, refusal.Machine)
	if inForm, isSent := c.formPlace(refusal); isSent || place == "" {
		place = inForm
	}

	refusal.Names = slices.DeleteFunc(slices.Clone(refusal.Names), func(name string) bool {
		_, isInput := c.findInput(name)
		return isInput && !isDeclared(refusal.Machine, name)
	})
	return place
}
