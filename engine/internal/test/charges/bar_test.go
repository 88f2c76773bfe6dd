package charges

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

// See [ward.play] for the notation of stories, and [describe] for the lines of a time breakdown.

// barredLicence returns a procedure in which the neighbours may object until hour 120. The examiner has 32 hours, and
// the given transitions instead of all those that lead on to the signer. He may always reject the case.
func barredLicence(transitions string) string {
	const reject = "reject: {title: Reject, needs: [reason], issues: refusal, to: collect_refusal}\n"
	return edited(licence,
		"documents:", "data: {area: {type: integer, title: Area}}\ndocuments:",
		"88 working hours", "400 working hours",
		"timers:\n", "timers:\n  objections: {title: Objections, basis: [Law], within: 120 working hours, deadline: false}\n",
		"by: desk, issues: receipt", "by: desk, needs: [area], issues: receipt",
		"submit: {title: Submit, to: sign}", strings.ReplaceAll(reject+transitions, "\n", "\n      "),
		"after: all children, to: sign", "after: all children, to: examine",
		"without them, to: sign", "without them, to: examine",
		"Assessed, to: sign", "Assessed, to: examine",
	)
}

// Binh gets a case with an area of 5 at hour 4. The linter must warn if the bar does not depend on the case's values.
func TestNobodyIsChargedWhileAPeriodBarsEveryWayTowardsTheResult(t *testing.T) {
	const (
		waits    = "submit: {title: Submit, when: clocks.objections.expired, to: sign}"
		refusing = `submit: {title: Submit, choose: [{when: "COND!clocks.objections.expired", refuse: Wait}, {to: sign}]}`
		free     = "examine 1/32"
		charged  = "examine 117/32: binh 85"
	)
	for _, c := range []struct {
		name, transitions, story, row string
		isLinted                      bool
	}{
		{"a condition of the transition", waits, "121 binh submit", free, true},
		{"a branch that refuses", edited(refusing, "COND", ""), "121 binh submit", free, true},
		{"a bar on large plots", edited(refusing, "COND", "data.area > 3 && "), "121 binh submit", free, false},
		{"a bar on other plots", edited(refusing, "COND", "data.area > 9 && "), "121 binh submit", charged, false},
		{"another way is open", waits + "\nhurry: {title: Hurry, to: sign}", "121 binh submit", charged, false},
		{"the whole limit is left afterwards", waits, "154 binh submit", "examine 34/32: binh 2", true},
		{"an undone detour", waits, "10 binh refer\n10.1 binh take_back\n121 binh submit", free, true},
		{"a ruling has nothing to change", waits, "121 binh submit\n121 chair rule from=4 to=120 charge=land reason", free, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			procedure := barredLicence(c.transitions)
			w := newWard(t, procedure, wardFile)
			w.play(edited(reachesBinh, "em open", "em open area=5") + "\n" + c.story)

			a := attribution.Of(w.history())
			checkSums(t, a)
			wantLines(t, describe(a)[1:2], c.row)

			found := must(w.engine.Operator().InDistrict("ward").Case(t.Context(), w.id)).Findings
			isIdle := slices.ContainsFunc(found, func(f view.Finding) bool { return f.Indicator == "idle" })
			if isIdle != (c.row == charged) {
				t.Errorf("the findings are %+v", found)
			}

			_, _, diagnostics := source.Procedure("licence.yaml", []byte(procedure), nil)
			if isLinted := slices.ContainsFunc(diagnostics, func(d source.Diagnostic) bool { return d.Code == "C79" }); isLinted != c.isLinted {
				t.Errorf("the diagnostics are %v", diagnostics)
			}
		})
	}
}
