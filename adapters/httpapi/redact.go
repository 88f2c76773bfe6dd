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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// inputText is a string or a number from the request and its place there, such as
// "body.input.copies".
type inputText struct {
	place, text string
}

// inputs returns the texts of the request's body, path and query, which redact looks for in messages.
func (c *call) inputs() []inputText {
	all := slices.Clone(c.bodyTexts)
	for _, p := range c.operation.Parameters {
		if p.In == "path" { // the query is read from the URL below, with any parameter that the operation lacks
			all = append(all, inputText{place: "path." + p.Name, text: c.r.PathValue(p.Name)})
		}
	}

	for name, values := range c.r.URL.Query() {
		for _, v := range values {
			all = append(all, inputText{place: "query." + name, text: v})
			// A filter is written field=value, and a message may quote its field alone.
			if field, _, isPair := strings.Cut(v, "="); isPair {
				all = append(all, inputText{place: "query." + name, text: field})
			}
		}
	}

	// The engine may quote a text as it has normalised it.
	for _, input := range all {
		if composed := norm.NFC.String(input.text); composed != input.text {
			all = append(all, inputText{place: input.place, text: composed})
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

// redact replaces the caller's input that a message quotes with an ellipsis, because the API guarantees that a problem
// is safe to log, and the input may be personal. The names that the procedure declares stay, unless machine is nil, as
// for an error that is no refusal. It also returns the place of one of the quoted inputs, or "" if it finds none.
func (c *call) redact(message string, machine *procedure.Machine) (redacted, place string) {
	// An input with a closing mark of its own would end its quotation early for quotedPattern, so it goes first.
	for _, input := range c.inputs() {
		if !strings.Contains(input.text, "»") {
			continue
		}
		quoted := "«" + strings.TrimSpace(input.text) + "»"
		if strings.Contains(message, quoted) {
			message = strings.ReplaceAll(message, quoted, "…")
			place = cmp.Or(place, c.safePlace(input.place))
		}
	}

	redacted = quotedPattern.ReplaceAllStringFunc(message, func(quoted string) string {
		name := strings.Trim(quoted, "«»")
		if unquoted, err := strconv.Unquote(quoted); err == nil { // it is in double quotes, with escapes
			name = unquoted
		}

		input, isInput := c.findInput(name)
		if !isInput { // it may be a title, for example
			return quoted
		}
		// A declared name is no secret, so it may stay in the message, and in the place too.
		if isDeclared(machine, name) {
			place = cmp.Or(place, input.place)
			return quoted
		}
		place = cmp.Or(place, c.safePlace(input.place))
		return "…"
	})

	// A translation may put marks of its own around a quotation, as in «no «SECRET»». quotedPattern then matches from
	// the outer mark, which gives a text that is no input, so the inputs are also looked for one by one.
	for _, input := range c.inputs() {
		if text := strings.TrimSpace(input.text); text != "" && !isDeclared(machine, text) {
			redacted = strings.ReplaceAll(redacted, "«"+text+"»", "…")
			redacted = strings.ReplaceAll(redacted, strconv.Quote(text), "…")
		}
	}
	return redacted, place
}

// isDeclared reports whether a name is one of a procedure's, or one that all procedures have.
// Such names are not secret, so a response may echo them.
func isDeclared(machine *procedure.Machine, name string) bool {
	if machine == nil {
		return false
	}

	isBuiltIn := !journal.BuiltinTitle(name).IsZero() || slices.Contains(builtInKeys, name) || name == procedure.OpenEvent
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
	engine.KeyField, engine.KeyStated, engine.KeyDuplicateOf,
}

// safePlace truncates a place before the first name that the operation does not define,
// because that name is the caller's input.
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

// indexesPattern matches the indexes that end a step of a path, as in "lists[2]".
var indexesPattern = regexp.MustCompile(`(\[\d+\])+$`)

// safeBodyPlace is safePlace for a path within the body, such as "lists[2].day". It follows the path for as long as
// the schema of the body has each name.
func (c *call) safeBodyPlace(path string) string {
	// A body that is a file, such as YAML, has no schema for JSON, so its place is just "body".
	var schema *huma.Schema
	if content := c.operation.RequestBody.Content["application/json"]; content != nil {
		schema = content.Schema
	}

	safe := "body"
	for step := range strings.SplitSeq(path, ".") {
		// The schema of a named type is kept among the components, and is only referred to here.
		if schema != nil && schema.Ref != "" {
			schema = c.api.OpenAPI().Components.Schemas.SchemaFromRef(schema.Ref)
		}
		name := indexesPattern.ReplaceAllString(step, "")
		// A name that the schema lacks, such as a key of a map or a misspelt field, is the caller's input. Below an
		// index into something that is no array, there is no schema at all.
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

// formPlace returns where a form has the input that a refusal is about, or "" if that is not known. If isSent is true,
// the input was found there. Otherwise the place is where it belongs. The place never has a name that is neither built
// in nor declared by the procedure.
func (c *call) formPlace(refusal *view.RefusalDetail) (place string, isSent bool) {
	code := refusal.Code
	// With these codes, the refusal's first name may be an input of the form: a value, a document, or the time limit
	// for which an amount was sent. Some of these refusals name nothing, such as that of a correction which does not
	// say what to correct. The procedure is needed to vet the name, and some refusals lack it, such as an applicant's.
	isAboutInput := code == casefile.CodeNeeds || code == casefile.CodePastDate || code == casefile.CodeTimer
	if !isAboutInput || len(refusal.Names) == 0 || refusal.Machine == nil {
		return "", false
	}
	if !c.takesInput() { // the request has no form to point into
		return "", false
	}

	key := refusal.Names[0]
	if code == casefile.CodeTimer { // the amount for a timer has a key of its own in the input
		key = engine.ExtendKey(key)
	}
	if !isDeclared(refusal.Machine, key) { // the caller may have made it up, so it must not be echoed
		return "", false
	}

	// bodyTexts has the name of each member at that member's own place.
	place = inputPlace + "." + key
	isSent = slices.Contains(c.bodyTexts, inputText{place: place, text: key})
	// Without an amount, the refusal is about the time limit itself, such as a timer that has stopped, and sending one
	// would not help. With the other codes, an input that was not sent may be the one that is missing.
	if !isSent && code == casefile.CodeTimer {
		return "", false
	}
	return place, isSent
}

// inputPlace is where a body has the input of a command.
const inputPlace = "body.input"

// takesInput reports whether the request has a body, and its operation takes the input of a command there.
func (c *call) takesInput() bool {
	// safePlace would panic for an operation without a body, which the test of bodyTexts rules out.
	return len(c.bodyTexts) > 0 && c.safePlace(inputPlace) == inputPlace
}

// keyPattern matches a key of a command's input that a programmer has written, and that is therefore not personal.
var keyPattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,63}$`)

// redactFieldError converts an error in one input of a command, and removes the caller's values from it.
func (c *call) redactFieldError(diag errs.FieldError, machine *procedure.Machine) wire.InvalidInput {
	detail, _ := c.redact(diag.Detail, machine)
	invalid := wire.InvalidInput{Field: "…", Place: inputPlace, Code: string(diag.Code), Detail: detail}

	if diag.Code == casefile.Missing || isDeclared(machine, diag.Field) || keyPattern.MatchString(diag.Field) {
		invalid.Field = diag.Field
		invalid.Place += "." + diag.Field
	}
	return invalid
}

// redactRefusal removes the caller's input from a refusal and returns the place to correct.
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
