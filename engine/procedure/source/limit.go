package source

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// budget reads the value of within: a limit, a list of guarded limits, or a reason. want describes the expected
// value in a fault. It is wantReason for a state or a step, which may also have "as NAME" or a share of the total.
func (r *reader) budget(n *node, path, want string) procedure.BudgetDef {
	if n.kind == listNode {
		return procedure.BudgetDef{Limits: r.limits(n, path)}
	}

	// Only a state or a step may share the time of another, or have a share of the total.
	isOfState := want == wantReason
	if isOfState {
		name, isShared := strings.CutPrefix(n.text, "as ")
		// "as" with an impossible name is read below, as a reason or as an invalid limit.
		isValidName := name != "" && len(name) <= maxName
		// A reason for having no limit may begin with "as" too.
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
	if !ok { // the fault is recorded
		return procedure.BudgetDef{}
	}
	return budgetOfLimit(limit)
}

// budgetOfLimit returns the allowance that has one limit, without a guard.
func budgetOfLimit(limit sla.Limit) procedure.BudgetDef {
	return procedure.BudgetDef{Limits: []procedure.LimitDef{{Limit: limit}}}
}

// limits reads a list whose items are limits or maps {when, within}.
func (r *reader) limits(n *node, path string) []procedure.LimitDef {
	// An empty list would otherwise pass for an absent key.
	if len(n.items) == 0 {
		r.expected(n, path, wantLimit)
	}

	var list []procedure.LimitDef
	// n is a list, but oneOrList gives a single item the path of the list, as the compiler's faults do.
	r.oneOrList(n, path, func(item *node, at string) {
		if item.kind != mapNode {
			if limit, ok := r.listedLimit(item, at); ok {
				list = append(list, procedure.LimitDef{Limit: limit})
			}
			return
		}

		var guarded procedure.LimitDef
		guardedLimitKeys(&guarded).decode(r, item, at)
		// The limit is zero if within is missing or invalid. An invalid one has been reported already.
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

// listedLimit reads one limit of a list, and reports whether it is valid. It may be a share of the total, which
// Compile refuses anywhere but in a state.
func (r *reader) listedLimit(n *node, path string) (sla.Limit, bool) {
	if share, ok := parseShare(n.text); ok {
		return share, true
	}
	return r.limit(n, path, wantLimit)
}

// limit reads one limit and reports whether it is valid.
func (r *reader) limit(n *node, path, want string) (sla.Limit, bool) {
	if n.kind == textNode {
		field, isUntil := strings.CutPrefix(n.text, "until ")
		if isUntil && field != "" && len(field) <= maxName {
			return sla.Limit{Until: field}, true
		}
		if limit, ok := parseLimit(n.text); ok {
			return sla.Limit{Limit: limit}, true
		}
	}

	r.expectedLimit(n, path, want)
	return sla.Limit{}, false
}

// parseLimit is [calendar.ParseLimit] for callers that do not need to know why s is no limit.
func parseLimit(s string) (calendar.Limit, bool) {
	limit, err := calendar.ParseLimit(s)
	if err != nil {
		return limit, false
	}
	return limit, true
}

// parseShare parses a share of the total: "40 of 80 working hours", or "rest of the total".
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

// resolveShared gives each state that says "within: as NAME" the limits of that timer or state.
// Compile reports a state that is left without any.
func resolveShared(d *procedure.Definition) {
	limitsOf := map[string][]procedure.LimitDef{}
	for _, timer := range d.Timers {
		limitsOf[timer.Name] = timer.Within.Limits
	}
	for _, state := range d.States {
		limitsOf[state.Name] = state.Within.Limits
	}

	for i := range d.States {
		if within := &d.States[i].Within; within.As != "" {
			within.Limits = limitsOf[within.As]
		}
	}
}

// copiedTimerLimits returns an error for each state that says "within: as TIMER".
func copiedTimerLimits(d *procedure.Definition) (diags []procedure.Diagnostic) {
	for _, state := range d.States {
		name := state.Within.As
		isNamed := func(timer procedure.TimerDef) bool { return timer.Name == name }
		if name != "" && slices.ContainsFunc(d.Timers, isNamed) {
			path := "states." + state.Name + ".within"
			diags = append(diags, procedure.Diagnostic{Code: "C72", Path: path, Args: []string{name}})
		}
	}
	return diags
}

// warnings reads warn_at: one warning or a list.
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

// parseWarning parses "50%", "3 days before" or "1 day after"; in Vietnamese, "trước" and "sau".
func parseWarning(s string) (sla.Warning, bool) {
	digits, isPercentage := strings.CutSuffix(s, "%")
	if isPercentage && isDecimal(digits) && len(digits) <= 3 {
		percent, _ := strconv.Atoi(digits)
		return sla.Warning{Percent: percent}, percent > 0
	}

	//i18n:keep vocabulary
	meansAfter := map[string]bool{"before": false, "trước": false, "after": true, "sau": true}
	lastSpace := strings.LastIndexByte(s, ' ')
	limit, isLimit := parseLimit(s[:max(lastSpace, 0)])
	after, isKnownWord := meansAfter[s[lastSpace+1:]]
	return sla.Warning{Limit: limit, After: after}, isLimit && isKnownWord
}

// expectedLimit reports a value that is not a limit, with a hint about what to write instead.
func (r *reader) expectedLimit(n *node, path, want string) {
	if n.kind != invalidNode {
		n.reported = true
		r.addError("C04", path, excerpt(cmp.Or(n.text, lastKey(path))), want).Hint = limitHint(n)
	}
}

// isProse reports whether a value that could be a limit is meant as a reason: it is in two
// languages, was split by a comma, or looks like a sentence.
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

// sentence matches several words that begin with a capital letter.
var sentence = regexp.MustCompile(`^\p{Lu}\S* .*\S`)

// Common mistakes in limits.
//
//i18n:keep vocabulary
var (
	grouped   = regexp.MustCompile(`^[0-9]+[.,][0-9]{3} `)
	fraction  = regexp.MustCompile(`^[0-9]+[.,/][0-9]+ (months?|years?|tháng|năm)$`)
	timeOfDay = regexp.MustCompile(`([0-9]{1,2})[hHg]([0-9]{2})?$`)
)

// limitHint suggests what to write instead of an invalid limit.
func limitHint(n *node) i18n.Text {
	s := strings.ToLower(n.text)
	switch {
	case n.splitByComma:
		return hintComma
	case n.kind == intNode:
		return i18n.T("the unit is missing; write it like «%s working days»", n.text)
	case strings.Contains(s, "\u00a0"):
		return hintNoBreak
	case grouped.MatchString(s):
		return i18n.T("a number with three digits after the point is ambiguous, because the point could separate thousands; leave the point out, or give the limit in hours")
	case fraction.MatchString(s):
		return i18n.T("a number of months cannot have a fraction; give the limit in days")
	case timeOfDay.MatchString(s):
		m := timeOfDay.FindStringSubmatch(s)
		return i18n.T("write the time of day as «%02s:%02s»", m[1], m[2])
	}
	return i18n.Text{}
}
