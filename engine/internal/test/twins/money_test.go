package twins

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/generate"
)

// A fee that is paid at receipt, in parts or at the end leaves the same case, with the same findings and charges, also
// across a correction, a transfer, a migration, a reissue and a void.
//
// There are two intended differences. A case that owes nothing does not wait for payment (payment.md), so the procedures
// have no payment step. A migration does not raise a fee that is paid in full (rollout.md).
func TestMoney(t *testing.T) { law(moneyLaw).check(t) }

func moneyLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, generate.Choices{"payment": "no", "confidential": "no"}, west)
	w.leavesFee = true
	application := w.application()
	early, late := w.open(east, application), w.open(east, application)
	paid := 0
	pay := func(number string, amount int) {
		if !w.do(&w.show(number).Case, engine.Pay, input{engine.KeyAmount: amount}) {
			r.Fatalf("%s takes no payment", number)
		}
	}

	var intended []string
	for range 2 {
		part := max(1, feeOf(w.show(early))/rapid.IntRange(1, 3).Draw(r, "parts"))
		pay(early, part)
		paid += part

		for range rapid.IntRange(0, 3).Draw(r, "steps") {
			if !w.stepOf([]string{"onward", "onward", "wait", "work", "correct"}, early, late) {
				return "one case has refused a command that the other took"
			}
		}
		before := w.show(early)
		early, late = w.cross(application, early, late)
		if dearer := w.show(late); dearer.Version > before.Version && isCovered(before) && feeOf(dearer) > paid {
			intended = []string{"value fee_due"}
		}
	}
	if isPlanted { // the bug is a payment that is lost
		paid--
	}
	pay(late, max(paid, 1))
	return differences(w.factsWithBlame(late), w.factsWithBlame(early), intended...)
}

// cross lets two cases undergo something that copies or restores their values. It returns the cases that continue them.
func (w *world) cross(application engine.Opening, a, b string) (_, _ string) {
	cases := []string{a, b}
	event := rapid.SampledFrom([]string{engine.Transfer, "migrate", engine.Void, engine.Reissue}).Draw(w.r, "event")
	ward := w.show(a).District
	if event == "migrate" && w.procedure.Version == 1 {
		old := w.procedure
		w.procedure = old.Next(w.r, func(choice string) bool { return hasPrefix(choice, []string{"formula"}) })
		w.adopt(map[string]string{east: west, west: east}[ward], w.procedure)
		w.migrate(ward, old, w.procedure)
	}
	if event == engine.Reissue {
		for range 8 {
			w.act(w.showAll(cases), isOnward)
		}
	}

	for i, number := range cases {
		switch transfer := (input{engine.KeyDistrict: west, engine.KeyReason: "Yours"}); {
		case event == engine.Transfer && w.do(&w.show(number).Case, event, transfer):
			cases[i] = w.show(number).TransferredTo.Number
		case event == engine.Void && w.correct(number, event, input{}):
			application.Follows = number
			cases[i] = w.open(ward, application)
		case event == engine.Reissue:
			w.correct(number, event, input{})
		}
	}
	return cases[0], cases[1]
}

var caseNumber = regexp.MustCompile(`\w+-\d{6}-\d{4}`)

// factsWithBlame returns the facts of a case, with its findings and each party's share of its lateness.
func (w *world) factsWithBlame(number string) facts {
	f, c := w.factsOf(number), w.show(number)
	f["loops"] = strconv.Itoa(c.Loops)
	for _, option := range c.Next { // unlike the field, this counts what was paid in a voided case
		if option.Event == engine.Refund {
			f["value fee_paid"] = option.Form.Field(engine.KeyAmount).Max
		}
	}
	for _, finding := range c.Findings {
		f["finding "+finding.Indicator] += fmt.Sprint(finding.Severity)
	}
	if c.Breakdown != nil {
		f["charges"] = caseNumber.ReplaceAllString(asJSON(w)(c.Breakdown.Shares, nil), "")
	}
	return f
}
