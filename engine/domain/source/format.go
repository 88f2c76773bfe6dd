package source

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Format returns a procedure definition as a YAML file in the long form, which lists every state and transition. If the
// definition is valid, the file compiles to the same state machine. Format does not validate the definition, and cannot
// preserve the comments of the original file.
func Format(def *procedure.Definition) []byte {
	var top form
	top.set("language", number(def.Language))
	top.set("procedure", scalar(def.Name))
	top.set("version", number(def.Version))
	top.set("code", scalar(def.Code))
	top.set("level", scalar(def.Level))
	top.set("title", phrase(def.Title))
	top.set("sector", phrase(def.Sector))
	top.nest("legal", formatLegal(def.Legal))
	top.set("fee", formatFee(def))
	top.set("confidential", truth(def.Confidential))
	top.set("internal", truth(def.Internal))

	var data, timers form
	for _, field := range def.Data {
		if field.HasRecords() {
			data.nest(field.Name, formatField(field))
		} else {
			data.set(field.Name, formatField(field).flow())
		}
	}
	for _, timer := range def.Timers {
		timers.nest(timer.Name, formatTimer(timer))
	}

	top.nest("classes", formatNamed(def.Classes))
	top.nest("roles", formatNamed(def.Roles))
	top.nest("documents", formatDocuments(def.Documents))
	top.nest("data", data)
	top.nest("timers", timers)

	// Only an invalid definition has no opening transition. Omit the key, so that the compiler reports it as missing.
	if def.Open != nil {
		top.set("open", formatTransition(*def.Open))
	}
	top.nest("everywhere", formatTransitions(def.Everywhere))
	if policy := def.LoopPolicy; policy != nil {
		top.set("loop_policy", form{"at_most: " + number(policy.AtMost), "refuse: " + phrase(policy.Refuse)}.flow())
	}
	top.nest("states", formatStates(def.States))

	return []byte(strings.Join(top, "\n") + "\n")
}

// formatDocuments returns the YAML lines that declare a procedure's documents. A document that has only a title is
// written as "name: title", and any other document as a map.
func formatDocuments(documents []procedure.Document) (f form) {
	for _, document := range documents {
		var details form
		details.set("help", phrase(document.Help))
		details.set("result_of", set(document.ResultOf))
		details.set("accept", set(document.Accept))
		if document.MaxSize != 0 {
			details.set("max_size", document.MaxSize.String())
		}

		value := phrase(document.Title)
		if len(details) > 0 {
			value = append(form{"title: " + value}, details...).flow()
		}
		f.set(document.Name, value)
	}
	return f
}

// formatStates returns the YAML lines that declare a procedure's states. A final state takes one line, and any other
// state is an indented block.
func formatStates(states []procedure.StateDef) (f form) {
	for _, state := range states {
		if state.Outcome != "" {
			f.set(state.Name, formatState(state).flow())
		} else {
			f.nest(state.Name, formatState(state))
		}
	}
	return f
}

// form builds a YAML map as a list of output lines. [form.set] and [form.nest] skip a key if its value is empty.
type form []string

// set adds the line "key: value", unless value is empty. The value must already be formatted as YAML.
func (f *form) set(key, value string) {
	if value != "" {
		*f = append(*f, scalar(key)+": "+value)
	}
}

// nest adds a YAML key, with the given lines indented below it. It adds nothing if there are no lines.
func (f *form) nest(key string, inner form) {
	if len(inner) > 0 {
		*f = append(*f, scalar(key)+":")
	}
	for _, line := range inner {
		*f = append(*f, "  "+line)
	}
}

// flow returns the map on one line, as in "{a: 1, b: 2}", or "" if the map is empty. The map must not contain indented
// blocks.
func (f form) flow() string {
	if len(f) == 0 {
		return ""
	}
	return "{" + strings.Join(f, ", ") + "}"
}

// needsNoQuotes matches strings that contain no YAML syntax. They can be written without quotes, even inside brackets
// or braces.
var needsNoQuotes = regexp.MustCompile(`^[\pL\pN]([\pL\pN _|()./%@-]*[\pL\pN).%])?$`)

// scalar formats s as a YAML string. It adds quotes if s could otherwise be read as something else, such as a number or
// a boolean. It returns "" for an empty string, so that [form.set] omits the key.
func scalar(s string) string {
	if s == "" {
		return ""
	}
	if needsNoQuotes.MatchString(s) && !isAmbiguous(s) && !isDecimal(s) {
		return s
	}
	return inQuotes(s)
}

// inQuotes formats s as a double-quoted YAML string.
//
// If s is not valid UTF-8, the result is deliberately invalid too, so that the parser rejects the file. YAML has no
// escape for such bytes, and would silently read Go's \x escape as a different character.
func inQuotes(s string) string {
	if !utf8.ValidString(s) {
		return "\"\xff\""
	}

	// Escape all non-ASCII characters if a combining accent follows an escape, because normalising the file would join
	// the accent to the escape's last letter.
	quoted := strconv.Quote(s)
	if i18n.Normalise(s) == s && i18n.Normalise(quoted) != quoted {
		return strconv.QuoteToASCII(s)
	}
	return quoted
}

// phrase formats a bilingual text as a YAML string, in the form "Vietnamese | English".
func phrase(t i18n.Text) string { return scalar(t.String()) }

// formatFee returns the YAML value for a procedure's fee.
//
// The parser assumes that a plain number is an amount in Vietnamese dong, so "50" becomes "50 VND". A procedure without
// Vietnamese text may mean another currency, so formatFee writes such a fee as a plain number again.
func formatFee(d *procedure.Definition) string {
	digits := strings.ReplaceAll(strings.TrimSuffix(d.Fee.EN, " VND"), ",", "")
	amount, err := strconv.Atoi(digits)
	if err != nil {
		return phrase(d.Fee)
	}

	wasNumber := d.Fee == feeOf(strconv.Itoa(amount))
	if wasNumber && !d.HasVietnamese() {
		return strconv.Itoa(amount)
	}
	return phrase(d.Fee)
}

// number formats n as YAML. It returns "" for 0, so that [form.set] omits the key.
func number(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}

// truth formats b as YAML. It returns "" for false, so that [form.set] omits the key.
func truth(b bool) string {
	if b {
		return "true"
	}
	return ""
}

// listOf formats items as a YAML list on one line, such as "[a, b]". It returns "" for an empty list, so that
// [form.set] omits the key.
func listOf[T any](items []T, format func(T) string) string {
	if len(items) == 0 {
		return ""
	}

	written := make([]string, len(items))
	for i, item := range items {
		written[i] = format(item)
	}
	return "[" + strings.Join(written, ", ") + "]"
}

// set formats names as a YAML list on one line, or returns "" if there are no names.
func set[S ~string](names []S) string {
	return listOf(names, func(s S) string { return scalar(string(s)) })
}

func formatNamed(list []procedure.Named) (f form) {
	for _, x := range list {
		f.set(x.Name, phrase(x.Title))
	}
	return f
}

func formatLegal(legal procedure.Legal) (f form) {
	optionalDate := func(d calendar.Date) string {
		if d == 0 {
			return ""
		}
		return scalar(d.String())
	}

	f.set("basis", listOf(legal.Basis, inQuotes))
	f.set("decision", scalar(legal.Decision))
	f.set("source", scalar(legal.Source))
	f.set("from", optionalDate(legal.From))
	f.set("to", optionalDate(legal.To))
	f.set("unverified", listOf(legal.Unverified, inQuotes))
	f.nest("differs", formatNamed(legal.Differs))
	return f
}

func formatField(field procedure.Field) (f form) {
	f.set("type", string(field.Type))
	// An enum's values are written as a list of names, or as a map if they have titles. Other types have no values.
	if len(field.Titles) == 0 {
		f.set("values", set(field.Values))
	} else {
		var values form
		for _, value := range field.Values {
			values.set(value, phrase(field.Titles[value]))
		}
		f.set("values", values.flow())
	}

	if field.Personal || field.NotPersonal {
		f.set("personal", strconv.FormatBool(field.Personal))
	}
	f.set("search", truth(field.Search))
	f.set("by", scalar(field.By))
	f.set("min", formatBound(field.Min))
	f.set("max", formatBound(field.Max))
	f.set("pattern", scalar(field.Pattern))
	f.set("computed", scalar(field.Computed))
	f.set("optional", truth(field.Optional))

	f.set("title", phrase(field.Title))
	f.set("help", phrase(field.Help))

	var columns form
	for _, column := range field.Columns {
		if !field.HasRecords() {
			f.set("of", formatField(column).flow())
			return f
		}
		columns.set(column.Name, formatField(column).flow())
	}
	f.nest("of", columns)
	return f
}

// formatBound formats a field's minimum or maximum as a YAML number. A definition built in Go may have a bound that is
// not a number. Such a bound is written as a string, so that the parser reports it.
func formatBound(bound string) string {
	if plainNumber.MatchString(bound) {
		return bound
	}
	return scalar(bound)
}

func formatTimer(k procedure.TimerDef) (f form) {
	f.set("title", phrase(k.Title))
	f.set("basis", listOf(k.Basis, inQuotes))
	f.set("within", formatBudget(k.Within))
	f.set("not_counting", listOf(k.Within.NotCounting.Items(), scalar))
	if k.Ending.AtMidnight {
		f.set("due_at", "midnight")
	}
	if k.Ending.RollsForward {
		f.set("roll_forward", "true")
	}

	f.set("starts", set(k.Starts))
	f.set("restarts", set(k.Restarts))
	f.set("stops", set(k.Stops))
	f.set("paused_in", set(k.PausedIn))
	f.set("warn_at", listOf(k.WarnAt, formatWarning))
	if k.IsPeriod {
		f.set("deadline", "false")
	}
	return f
}

func formatState(state procedure.StateDef) (f form) {
	f.set("title", phrase(state.Title))
	f.set("outcome", string(state.Outcome))
	f.set("national_status", number(int(state.NationalStatus)))
	f.set("owner", scalar(state.Owner))
	f.set("duty", phrase(state.Duty))
	f.set("at", scalar(state.At))
	f.set("waits_for", string(state.WaitsFor))
	f.set("agency", phrase(state.Agency))
	f.set("task", scalar(state.Task))
	f.set("attempts", number(state.Attempts))
	if state.RetryAfter.N != 0 {
		f.set("retry_after", formatLimit(sla.Limit{Limit: state.RetryAfter}))
	}
	f.set("within", formatBudget(state.Within))
	f.set("not_counting", listOf(state.Within.NotCounting.Items(), scalar))
	f.set("warn_at", listOf(state.WarnAt, formatWarning))
	f.set("forward_to", set(state.ForwardTo))

	var steps form
	for _, step := range state.Steps {
		steps.set(step.Name, formatOfficeStep(step).flow())
	}
	f.nest("steps", steps)

	var children form
	for _, child := range state.Opens {
		children.set(child.Name, formatChild(child).flow())
	}
	f.nest("opens", children)
	f.nest("transitions", formatTransitions(state.Transitions))
	return f
}

func formatOfficeStep(step procedure.OfficeStepDef) (f form) {
	f.set("title", phrase(step.Title))
	f.set("owner", scalar(step.Owner))
	f.set("duty", phrase(step.Duty))
	f.set("within", formatBudget(step.Within))
	f.set("needs", listOf(step.Needs, formatNeed))
	f.set("decides", truth(step.Decides))
	return f
}

func formatChild(child procedure.ChildDef) (f form) {
	f.set("for_each", scalar(child.ForEach))
	f.set("procedure", scalar(child.Procedure))
	f.set("at", scalar(child.At))
	f.set("within", formatBudget(child.Within))
	f.set("warn_at", listOf(child.WarnAt, formatWarning))
	f.set("silence", scalar(child.Silence))
	f.set("when", scalar(child.When))
	f.set("with", formatPairs(child.With))
	f.set("returns", formatPairs(child.Returns))
	return f
}

func formatPairs(pairs []procedure.Pair) string {
	var f form
	for _, p := range pairs {
		f.set(p.To, scalar(p.From))
	}
	return f.flow()
}

func formatTransitions(transitions []procedure.TransitionDef) (f form) {
	for _, transition := range transitions {
		// Write {} for a transition that has no keys, because form.set would omit an empty value.
		f.set(transition.Event, cmp.Or(formatTransition(transition), "{}"))
	}
	return f
}

// formatTransition formats a transition as a YAML map on one line. It returns "" if the transition has nothing to
// write.
func formatTransition(transition procedure.TransitionDef) string {
	var keys form
	keys.set("title", phrase(transition.Title))
	keys.set("by", set(transition.By))
	keys.set("not_by", set(transition.NotBy))
	keys.set("when", scalar(transition.When))
	keys.set("needs", listOf(transition.Needs, formatNeed))
	keys.set("at_most", number(transition.AtMost))
	if transition.After != nil {
		keys.set("after", formatTrigger(transition.After))
	}

	keys.set("issues", set(transition.Issues))
	keys.set("sends_back", truth(transition.SendsBack))
	// Unlike sends_back, take_back defaults to true, so write it only if it is false.
	if transition.NoTakeBack {
		keys.set("take_back", "false")
	}

	var extends form
	for _, extension := range transition.Extends {
		extends.set(extension.Timer, formatLimit(extension.Limit))
	}
	keys.set("extends", extends.flow())
	if transition.Suspends != nil {
		keys.set("suspends", formatSuspension(transition.Suspends))
	}

	keys.set("except", set(transition.Except))
	keys.set("to", scalar(transition.To))
	keys.set("choose", listOf(transition.Choose, formatBranch))
	return keys.flow()
}

func formatSuspension(s *procedure.Suspension) string {
	if s.Reason.IsZero() {
		return formatLimit(s.Limit)
	}
	return formatReason(s.Reason)
}

func formatBranch(b procedure.BranchDef) string {
	var f form
	f.set("when", scalar(b.When))
	f.set("needs", listOf(b.Needs, formatNeed))
	f.set("issues", set(b.Issues))
	f.set("sends_back", truth(b.SendsBack))
	f.set("refuse", phrase(b.Refuse))
	f.set("to", scalar(b.To))
	return "{" + strings.Join(f, ", ") + "}"
}

func formatNeed(n procedure.Need) string {
	if n.Optional {
		return scalar(n.Name + "?")
	}
	return scalar(n.Name)
}

func formatTrigger(t *procedure.Trigger) string {
	switch t.Kind {
	case procedure.TriggerExpiry:
		return "expiry"
	case procedure.TriggerExpiryOf:
		return "expiry of " + t.Timer
	case procedure.TriggerAllChildren:
		return "all children"
	case procedure.TriggerAnyChild:
		return "any child"
	case procedure.TriggerSupplied:
		return "supplied"
	case procedure.TriggerEvery:
		return "every " + formatLimit(t.Limit)
	case procedure.TriggerFailure:
		return "failure"
	}
	return formatLimit(t.Limit)
}

func formatBudget(a procedure.BudgetDef) string {
	switch {
	case a.As != "":
		return "as " + a.As
	case !a.Reason.IsZero():
		return formatReason(a.Reason)
	case len(a.Limits) == 1:
		return formatLimit(a.Limits[0].Limit)
	}

	return listOf(a.Limits, func(l procedure.LimitDef) string {
		if l.When == "" {
			return formatLimit(l.Limit)
		}
		return form{"when: " + scalar(l.When), "within: " + formatLimit(l.Limit)}.flow()
	})
}

// formatReason formats the explanation that a procedure gives in place of a time limit. It writes "Vietnamese |
// English" even if both texts are the same, so that the parser does not mistake the explanation for a limit.
func formatReason(t i18n.Text) string { return scalar(t.VI + " | " + t.EN) }

// formatLimit formats a time limit as a YAML value. A duration in minutes is written in hours where possible, so 120
// minutes becomes "2 hours".
func formatLimit(l sla.Limit) string {
	if l.IsDated() || l.CutOff != 0 || l.IsShare() {
		return scalar(l.String())
	}
	return l.Limit.Text().EN
}

func formatWarning(w sla.Warning) string {
	switch {
	case w.Percent != 0:
		return strconv.Itoa(w.Percent) + "%"
	case w.Repeats:
		return "every " + w.Limit.Text().EN + " after"
	case w.After:
		return w.Limit.Text().EN + " after"
	}
	return w.Limit.Text().EN + " before"
}
