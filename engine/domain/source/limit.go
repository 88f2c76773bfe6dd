package source

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// budget parses the key "within", which gives the time allowed for a timer, state or step. The value is a time limit, a
// list of limits with conditions, or a sentence that explains why there is no limit.
//
// want describes the valid values in error messages. For a state or step, pass the description wantReason, which also
// enables two more forms:
//
//   - "as NAME", which reuses the limit of another state or timer;
//   - a share of the total time, such as "8 of 40 working hours".
func (r *reader) budget(n *node, path, want string) procedure.BudgetDef {
	if n.kind == listNode {
		return procedure.BudgetDef{Limits: r.limits(n, path)}
	}

	isOfState := want == wantReason
	if isOfState {
		name, isShared := strings.CutPrefix(n.text, "as ")
		// If the name is invalid, the value is parsed below as an explanation or reported as an invalid limit.
		isValidName := name != "" && len(name) <= maxName
		// An explanation for having no limit may also begin with "as".
		if isShared && isValidName && !isProse(n) {
			return procedure.BudgetDef{As: name}
		}
		if share, ok := parseShare(n.text); ok {
			return budgetOfLimit(share)
		}
	}

	if isProse(n) {
		return procedure.BudgetDef{Reason: r.text(n, path)}
	}

	limit, ok := r.limit(n, path, want)
	if !ok { // r.limit has recorded the error
		return procedure.BudgetDef{}
	}
	return budgetOfLimit(limit)
}

// budgetOfLimit returns a time budget that consists of one unconditional limit.
func budgetOfLimit(limit sla.Limit) procedure.BudgetDef {
	return procedure.BudgetDef{Limits: []procedure.LimitDef{{Limit: limit}}}
}

// limits parses a list of alternative time limits. Each item is either a plain limit, or a map that gives a condition
// ("when") and a limit ("within").
func (r *reader) limits(n *node, path string) []procedure.LimitDef {
	// Report an empty list, because it would otherwise be treated like a missing key.
	if len(n.items) == 0 {
		r.expected(n, path, wantLimit)
	}

	var list []procedure.LimitDef
	// Use oneOrList, so that the path of a list's only item has no index, as in the compiler's diagnostics.
	r.oneOrList(n, path, func(item *node, at string) {
		if item.kind != mapNode {
			if limit, ok := r.listedLimit(item, at); ok {
				list = append(list, procedure.LimitDef{Limit: limit})
			}
			return
		}

		var guarded procedure.LimitDef
		guardedLimitKeys(&guarded).decode(r, item, at)
		// The limit is zero if "within" is missing or invalid. An invalid value has already been reported.
		if guarded.Limit == (sla.Limit{}) && !r.hasDiagnostic(at, at+".within") {
			r.addError("C04", at, "within", wantLimit)
		}
		list = append(list, guarded)
	})
	return list
}

func guardedLimitKeys(d *procedure.LimitDef) mapping {
	return mapping{
		key("when", guard(&d.When)),
		key("within", decodeFunc(func(r *reader, n *node, path string) { d.Limit, _ = r.listedLimit(n, path) })),
	}
}

// listedLimit parses one item of a list of alternative time limits. If the item is invalid, it records an error and
// returns false.
//
// Unlike [reader.limit], it also accepts a share of the total time, such as "8 of 40 working hours". The compiler
// checks later whether a share is allowed in that place.
func (r *reader) listedLimit(n *node, path string) (sla.Limit, bool) {
	if share, ok := parseShare(n.text); ok {
		return share, true
	}
	return r.limit(n, path, wantLimit)
}

// limit parses a time limit such as "5 working days", or one that depends on a date; see parseDatedLimit. If the
// value is invalid, limit records an error and returns false. The want parameter describes the valid values for that
// error message.
func (r *reader) limit(n *node, path, want string) (sla.Limit, bool) {
	if n.kind == textNode {
		if limit, ok := parseDatedLimit(n.text); ok {
			return limit, true
		}
		if limit, ok := parseLimit(n.text); ok {
			return sla.Limit{Limit: limit}, true
		}
	}

	r.expectedLimit(n, path, want)
	return sla.Limit{}, false
}

// delay parses the value of "retry_after", such as "10 minutes". The compiler checks its unit and length.
func (r *reader) delay(n *node, path string) calendar.Limit {
	if delay, ok := parseLimit(n.text); ok && n.kind == textNode {
		return delay
	}
	r.expected(n, path, procedure.WantDelay)
	return calendar.Limit{}
}

//i18n:keep vocabulary
var anchoredLimit = regexp.MustCompile(`^(.+?) (from|kể từ|từ|before|trước) ((?:expiry of )?\S+)$`)

// parseDatedLimit parses a limit that depends on a date: "until FIELD", "until next 31 March", "12 weeks from FIELD", "10
// days before FIELD" or "5 days before expiry of TIMER". It returns false for any other text.
//
//i18n:keep vocabulary
func parseDatedLimit(s string) (sla.Limit, bool) {
	if date, isUntil := strings.CutPrefix(s, "until "); isUntil {
		limit := sla.Limit{Until: date}
		isField := date != "" && len(date) <= maxName && !strings.HasPrefix(date, sla.UntilNext) && limit.ExpiryOf() == ""
		return limit, isField || limit.NextDay() != 0
	}

	match := anchoredLimit.FindStringSubmatch(s)
	if match == nil || len(strings.TrimPrefix(match[3], sla.UntilExpiryOf)) > maxName {
		return sla.Limit{}, false
	}
	amount, isAmount := parseLimit(match[1])
	if match[2] != "before" && match[2] != "trước" {
		return sla.Limit{Limit: amount, Since: match[3]}, isAmount && !strings.HasPrefix(match[3], sla.UntilExpiryOf)
	}
	return sla.Limit{Until: match[3], Lead: sla.Lead{N: amount.N, Unit: amount.Unit}}, isAmount && amount.CutOff == 0
}

var wantLeftOut = i18n.T("“holidays”, or days that every year has, such as “25 December” or “24 December to 1 January”").String()

// leftOut parses the key "not_counting", which is one item of a [calendar.LeftOut] or a list of them.
func (r *reader) leftOut(n *node, path string) (days calendar.LeftOut) {
	r.oneOrList(n, path, func(item *node, at string) {
		var ok bool
		days, ok = days.With(leftOutInEnglish(item.text))
		if !ok {
			r.expected(item, at, wantLeftOut)
		}
	})
	return days
}

//i18n:keep vocabulary
var vietnameseDay = regexp.MustCompile(`(?:ngày ([0-9]{1,2})/|(?:ngày )?([0-9]{1,2}) tháng )(0?[1-9]|1[0-2])\b`)

// leftOutInEnglish translates an item of "not_counting" that is in Vietnamese, such as "từ ngày 24/12 đến ngày 1/1". A
// bare "1/8" is not translated, because it may mean 8 January.
//
//i18n:keep vocabulary
func leftOutInEnglish(item string) string {
	if item == "ngày lễ" || item == "ngày nghỉ lễ" {
		return calendar.Holidays
	}

	item = strings.Replace(strings.TrimPrefix(item, "từ "), " đến ", " to ", 1)
	return vietnameseDay.ReplaceAllStringFunc(item, func(text string) string {
		match := vietnameseDay.FindStringSubmatch(text)
		month, _ := strconv.Atoi(match[3])
		return strings.TrimPrefix(match[1]+match[2], "0") + " " + time.Month(month).String()
	})
}

// parseLimit is like [calendar.ParseLimit], but returns false instead of an error.
func parseLimit(s string) (calendar.Limit, bool) {
	limit, err := calendar.ParseLimit(s)
	if err != nil {
		return limit, false
	}
	return limit, true
}

// parseShare parses a step's time limit that is expressed as a share of the case's total time. The valid forms are like
// "40 of 80 working hours" and "rest of the total". It returns false for any other text.
func parseShare(s string) (sla.Limit, bool) {
	rest := sla.Limit{IsRest: true}
	if s == rest.String() {
		return rest, true
	}

	amount, whole, _ := strings.Cut(s, " of ")
	_, unit, _ := strings.Cut(whole, " ")
	part, isPart := parseLimit(amount + " " + unit)
	sum, isSum := parseLimit(whole)
	isValid := isPart && isSum && part.Unit == sum.Unit
	return sla.Limit{Limit: part, Of: sum.N}, isValid
}

// resolveShared resolves "within: as NAME" in the states of a procedure. Each such state gets the time limits of the
// timer or state with that name. If the name is unknown, the state gets no limits, and the compiler reports that later.
func resolveShared(d *procedure.Definition) {
	budgetOf := map[string]procedure.BudgetDef{}
	for _, timer := range d.Timers {
		budgetOf[timer.Name] = timer.Within
	}
	for _, state := range d.States {
		budgetOf[state.Name] = state.Within
	}

	for i := range d.States {
		if within := &d.States[i].Within; within.As != "" {
			within.Limits = budgetOf[within.As].Limits
			within.NotCounting = cmp.Or(within.NotCounting, budgetOf[within.As].NotCounting)
		}
	}
}

// copiedTimerLimits returns an error (C72) for each state that copies a timer's limit with "within: as TIMER". Such a
// state gets the timer's whole limit afresh, so a case could be late although none of its steps is late.
func copiedTimerLimits(d *procedure.Definition) (diags []procedure.Diagnostic) {
	cause := ""
	if !d.HasTotal() { // the usual message advises "rest of the total", which C04 would refuse
		cause = "own"
	}

	for _, state := range d.States {
		name := state.Within.As
		isNamed := func(timer procedure.TimerDef) bool { return timer.Name == name }
		if name != "" && slices.ContainsFunc(d.Timers, isNamed) {
			path := "states." + state.Name + ".within"
			diags = append(diags, procedure.Diagnostic{Code: "C72", Cause: cause, Path: path, Args: []string{name}})
		}
	}
	return diags
}

// warnings parses the key "warn_at", which says when to warn about a deadline. The value is one item or a list of
// items, such as "50%" or "3 days before".
func (r *reader) warnings(n *node, path string) (list []sla.Warning) {
	r.oneOrList(n, path, func(v *node, at string) {
		if w, ok := parseWarning(v.text); ok && v.kind == textNode {
			list = append(list, w)
		} else {
			r.expectedLimit(v, at, wantWarning)
		}
	})
	return list
}

// parseWarning parses the time at which to warn about a deadline, such as "50%", "3 days before", "1 day after" or
// "every 3 days after". It also accepts the Vietnamese words "trước" (before) and "sau" (after). It returns false if s
// is invalid.
func parseWarning(s string) (sla.Warning, bool) {
	digits, isPercentage := strings.CutSuffix(s, "%")
	if isPercentage && isDecimal(digits) && len(digits) <= 3 {
		percent, _ := strconv.Atoi(digits)
		return sla.Warning{Percent: percent}, percent > 0
	}

	//i18n:keep vocabulary
	meansAfter := map[string]bool{"before": false, "trước": false, "after": true, "sau": true}
	lastSpace := strings.LastIndexByte(s, ' ')
	amount := s[:max(lastSpace, 0)]
	after, isKnownWord := meansAfter[s[lastSpace+1:]]
	if period, isPeriod := parsePeriod(amount); isPeriod {
		return sla.Warning{Limit: period, After: true, Repeats: true}, after
	}

	limit, isLimit := parseLimit(amount)
	return sla.Warning{Limit: limit, After: after}, isLimit && isKnownWord
}

// parsePeriod parses the period of a reminder that repeats, such as "every 7 days", "every week" or, in Vietnamese,
// "mỗi 7 ngày". It returns false for any other text.
//
//i18n:keep vocabulary
func parsePeriod(s string) (calendar.Limit, bool) {
	word, amount, _ := strings.Cut(s, " ")
	if word != "every" && word != "mỗi" {
		return calendar.Limit{}, false
	}
	if period, ok := parseLimit(amount); ok {
		return period, true
	}
	return parseLimit("1 " + amount)
}

// expectedLimit records an error because n is not a valid time limit, and adds a hint if the mistake is a common one.
// want is the part of the message that says what was expected. A node of kind invalidNode is skipped, because the
// parser has already reported it.
func (r *reader) expectedLimit(n *node, path, want string) {
	if n.kind != invalidNode {
		n.reported = true
		r.addError("C04", path, excerpt(cmp.Or(n.text, lastKey(path))), want).Hint = limitHint(n)
	}
}

// isProse reports whether a YAML value looks like a sentence and not like a time limit. In place of a limit, a
// procedure may explain why there is none, as in "It may be collected at any time". isProse tells such an explanation
// from a mistyped limit.
//
// A bilingual text ("Vietnamese | English") always counts as a sentence. So does a text that YAML has cut short at an
// unquoted comma.
func isProse(n *node) bool {
	if n.kind != textNode {
		return false
	}
	if _, isLimit := parseLimit(n.text); isLimit {
		return false
	}

	hasTwoLanguages := strings.Contains(n.text, " |") || strings.Contains(n.text, "| ")
	return hasTwoLanguages || n.splitByComma || sentence.MatchString(n.text)
}

// sentence matches text that starts with a capital letter and has at least two words.
var sentence = regexp.MustCompile(`^\p{Lu}\S* .*\S`)

// Patterns for common mistakes in time limits: another word for "from", an ambiguous separator ("1.000 days"), a
// fraction of a month or year ("1.5 months"), and a time of day without a colon ("15h30").
//
//i18n:keep vocabulary
var (
	afterField = regexp.MustCompile(`^([0-9].*) (?:after|since|sau) ([a-z][a-z0-9_]*)$`)
	grouped    = regexp.MustCompile(`^[0-9]+[.,][0-9]{3} `)
	fraction   = regexp.MustCompile(`^[0-9]+[.,/][0-9]+ (months?|years?|tháng|năm)$`)
	timeOfDay  = regexp.MustCompile(`([0-9]{1,2})[hHg]([0-9]{2})?$`)
)

// limitHint returns advice on how to fix an invalid time limit, or the zero Text if the mistake is not a common one.
func limitHint(n *node) i18n.Text {
	s := strings.ToLower(n.text)
	switch {
	case n.splitByComma:
		return hintComma
	case n.kind == intNode:
		return i18n.T("the unit is missing; write it like “%s working days”", n.text)
	case strings.Contains(s, "\u00a0"):
		return hintNoBreak
	case strings.HasPrefix(s, "until next "):
		return i18n.T("give a day that every year has, as in “until next 31 March”")
	case afterField.MatchString(s):
		return i18n.T("to count from the date in a field, write “%s”", afterField.ReplaceAllString(n.text, "$1 from $2"))
	case grouped.MatchString(s):
		return i18n.T("a number with three digits after the point is ambiguous, because the point could separate thousands; leave the point out, or give the limit in hours")
	case fraction.MatchString(s):
		return i18n.T("a number of months cannot have a fraction; give the limit in days")
	case timeOfDay.MatchString(s):
		m := timeOfDay.FindStringSubmatch(s)
		return i18n.T("write the time of day as “%02s:%02s”", m[1], m[2])
	}
	return i18n.Text{}
}
