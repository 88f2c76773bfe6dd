package source

import (
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// translateLimits rewrites the time limits of a short-form file in lang, so that a [Table] shows them in its reader's
// language. The returned function restores the wording of each limit that an edit has neither replaced nor given
// another meaning.
func translateLimits(root *node, lang i18n.Lang) (restore func()) {
	written := map[*node]string{}
	eachLimit(root, func(limit *node, hasWorkingDays bool) {
		written[limit] = limit.text
		limit.text = limitIn(lang, limit.text, hasWorkingDays)
	})

	return func() {
		eachLimit(root, func(limit *node, hasWorkingDays bool) {
			if limitIn(lang, written[limit], hasWorkingDays) == limit.text {
				limit.text = written[limit]
			}
		})
	}
}

// eachLimit visits the totals and the steps' limits. It tells visit whether the bare Vietnamese word for days means
// working days in that place; see [shortForm.rowTime].
func eachLimit(root *node, visit func(limit *node, hasWorkingDays bool)) {
	visitLimitsOf := func(owner *node, hasWorkingDays bool) {
		if limit := owner.get("within"); limit != nil {
			visit(limit, hasWorkingDays)
		}
		for _, class := range owner.get("within_in").entries() {
			visit(class.value, hasWorkingDays)
		}
	}

	total, isPlain := parseLimit(limitIn(i18n.EN, root.get("within").String(), false))
	if !isPlain { // the meaning of the steps' days is unknown
		return
	}

	visitLimitsOf(root, false)
	for _, step := range root.get("steps").entries() {
		waitsFor := procedure.WaitsFor(step.value.get("waits_for").String())
		isWait := waitsFor == procedure.WaitsForApplicant || waitsFor == procedure.WaitsForDate
		visitLimitsOf(step.value, total.Unit.IsWorkingTime() && !isWait)
	}
}

var amountAndUnit = regexp.MustCompile(`^0*(\d+(?:[.,/]\d+)?) (.+)$`)

// limitIn translates a limit that consists of an amount and a unit, keeping its amount, and returns any other text
// unchanged. For example, "0,5 ngày" becomes "0.5 working days" if hasWorkingDays is true.
//
//i18n:keep vocabulary
func limitIn(lang i18n.Lang, text string, hasWorkingDays bool) string {
	parts := amountAndUnit.FindStringSubmatch(strings.ToLower(text))
	if _, isLimit := parseLimit(text); !isLimit || parts == nil {
		return text
	}
	amount, unit := parts[1], parts[2]

	day := "day"
	if hasWorkingDays {
		day = "working day"
	}
	for _, words := range []struct{ vi, en string }{
		{"ngày làm việc", "working day"},
		{"giờ làm việc", "working hour"},
		{"phút làm việc", "working minute"},
		{"ngày", day},
		{"giờ", "working hour"},
		{"phút", "minute"},
		{"tuần", "week"},
		{"tháng", "month"},
		{"năm", "year"},
	} {
		switch isVietnamese := lang.Known() == i18n.VI; {
		case isVietnamese && strings.TrimSuffix(unit, "s") == words.en:
			return strings.Replace(amount, ".", ",", 1) + " " + words.vi
		case isVietnamese || unit != words.vi:
		case amount == "1":
			return "1 " + words.en
		default:
			return strings.Replace(amount, ",", ".", 1) + " " + words.en + "s"
		}
	}
	return text
}
