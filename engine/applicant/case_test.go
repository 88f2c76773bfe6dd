package applicant_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/i18n"
)

func TestApplicantSeesStatusAndLatenessChangeAsCaseProgresses(t *testing.T) {
	forBoth(t, func(v *visitor) {
		seen := v.seen()
		v.want("a new case", []any{seen.Status, seen.District, seen.Title, seen.ResultBy, day(seen.Promised)},
			"[filed town Market licence online none]")
		v.want("received", seen.Received.Equal(monday), true)
		v.want("the desk", seen.Desk.Title+" "+seen.Desk.Phone, "Front desk 01632 960 100")

		v.office("pass", nil)
		v.office(engine.TakeBack, nil)
		v.want("after a take-back", v.seen().Status, applicant.Filed)

		v.accept()
		seen = v.seen()
		v.want("accepted", []any{seen.Status, day(seen.Promised), day(seen.OriginalDue), seen.Late},
			"[in_progress 16 Mar 16 Mar false]")

		v.wait(10 * 24 * time.Hour)
		v.want("late when only a step is", v.seen().Late, false)
		v.wait(5 * 24 * time.Hour)
		v.want("late after the promise", v.seen().Late, true)

		v.office("grant", input{"reason": marker, "signed": v.pdf("licence")})
		seen = v.seen()
		v.want("the hand-over is no ask", []any{seen.Status, len(seen.Asks), seen.Late}, "[ready 0 false]")

		v.office("give", nil)
		seen = v.seen()
		v.want("handed over", []any{seen.Status, seen.Outcome, len(seen.Actions)}, "[ended done 0]")
	})
}

func TestApplicantSeesApologyForDelayWithReasonAndNewPromisedDate(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("apologise", input{"reason": "The square is flooded", "promised": "2026-03-25"})

		seen := v.seen()
		v.want("the papers", v.papers(), "apology, receipt")
		v.want("the reasons", []string{seen.Reason, seen.Papers[0].Reason, v.read(seen.Papers[0])},
			"[The square is flooded The square is flooded The square is flooded]")
		v.want("the dates", day(seen.OriginalDue)+", "+day(seen.Promised), "16 Mar, 25 Mar")
		isSorry := strings.Contains(seen.Message, "apolog") || strings.Contains(seen.Message, "sorry")
		v.want("the headline apologises", isSorry, true)

		v.office("grant", input{"signed": v.pdf("licence")})
		v.want("once the result is ready", v.papers()+v.seen().Reason, "licence, apology, receipt")
	})
}

func TestRefusedCaseShowsReason(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("refuse", input{"reason": "Ann Archer has a stall already"})

		seen := v.seen()
		v.want("the case",
			[]any{seen.Status, seen.Outcome, seen.Reason}, "[ended refused Ann Archer has a stall already]")
		v.want("the papers", v.papers(), "refusal, receipt")

		v.office(engine.Erase, input{"field": engine.KeyReason, "reason": marker})
		seen = v.seen()
		v.want("erased reasons", seen.Reason+seen.Papers[0].Reason, "")
	})
}

func TestFeeDueShowsAmountButOffersApplicantNoAction(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("charge", input{"fee_due": 1200})

		// Only the hand-over follows, so no office owes work. The case is not ready all the same.
		seen := v.seen()
		ask := seen.Asks[0]
		v.want("the ask", []any{seen.Status, ask.Title, *ask.Amount, ask.AmountText, len(ask.Actions), day(ask.Due)},
			"[waiting Pay the fee 1200 1,200 0 12 Mar]")

		v.office("paid", input{"fee_paid": 1200})
		v.want("after the payment", v.seen().Status, applicant.Ready)
	})
}

func TestApplicantResponsesContainExactlyExpectedJSONFields(t *testing.T) {
	w := newWorld(t)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.office("request", input{"reason": "Where?", "lacks": "plan"})

	keys := func(response any) string {
		var members map[string]json.RawMessage
		encoded, err := json.Marshal(response)
		w.ok(err)
		w.ok(json.Unmarshal(encoded, &members))
		return strings.Join(slices.Sorted(maps.Keys(members)), " ")
	}
	seen := v.seen()
	w.want("a case", keys(seen), "actions asks code desk district fee incomplete key last_day late message number "+
		"original_due original_last_day outcome papers procedure promised reason received result_by status title")
	w.want("an ask", keys(seen.Asks[0]), "actions amount documents due last_day reason title")
	w.want("an action", keys(seen.Actions[0]), "event form id title")
	w.want("a paper", keys(seen.Papers[0]), "document id issued kind reason title")

	list, err := v.client.Cases(t.Context())
	w.ok(err)
	listed := keys(list.Cases[0]) + keys(list.Cases[0].Asks[0])
	w.want("a list has actions or papers",
		strings.Contains(listed, "actions") || strings.Contains(listed, "papers"), false)

	offers, err := v.client.Offers(t.Context(), "town")
	w.ok(err)
	w.want("an offer", keys(offers.Offers[1]), "documents fee online procedure title within")
}

func TestCaseIsShownInClientLanguageButPrescribedSlipsInVietnamese(t *testing.T) {
	w := newWorld(t)
	w.loadLike("district: town", "district: ward", "calendar: england", "calendar: vietnam")
	v := w.file(w.application(w.login("ann"), "ward"), false)
	v.accept()
	v.office("request", input{"reason": "Ở đâu?", "lacks": "plan"})

	seen := v.seen()
	w.want("the local time", seen.Received.Format("15:04 -07"), "17:01 +07")
	w.want("in English", seen.Asks[0].Title, "Send the missing documents")

	slip, err := v.client.Slip(t.Context(), v.number, seen.Papers[0].ID)
	w.ok(err)
	w.want("a prescribed slip", []any{slip.Language, slip.Number, slip.Code}, []any{i18n.VI, "02", seen.Code})

	v.client = v.client.InLanguage(i18n.VI)
	w.want("in Vietnamese", v.seen().Asks[0].Title, "Bổ sung giấy tờ còn thiếu")
}

func TestCaseListQueryCountDoesNotGrowWithNumberOfCases(t *testing.T) {
	statements := func(cases int) []string {
		w := newWorld(t)
		for i := range cases {
			if i%10 == 0 {
				w.wait(24 * time.Hour) // a login may file ten applications a day
			}
			v := w.file(w.application(w.login("ann"), "town"), false)
			v.office("accept", nil)
			switch i % 5 {
			case 0:
				v.office("request", input{"reason": "Where?", "lacks": "plan"})
			case 1:
				v.office("consult", nil)
				v.act("sam", v.child("east"), "request", input{"reason": "Whose?", "lacks": "deed"})
			case 2:
				v.office("consult", nil)
				v.act("sam", v.child("east"), "finish", input{"signed": v.pdf("east")})
				v.office("go_on", nil)
				v.office("grant", input{"signed": v.pdf("licence")})
				v.office(engine.Erase, input{"field": "signed", "reason": marker}) // only the child has a file now
			case 3:
				v.office(engine.Void, input{"reason": marker})
			}
		}

		w.ok(errOf(w.login("ann").Cases(t.Context()))) // fills the caches of districts and procedures
		w.store.Inject(noFault)
		list, err := w.login("ann").Cases(t.Context())
		w.ok(err)
		w.want("cases", len(list.Cases), cases)
		isLater := func(a, b applicant.Case) int { return b.Received.Compare(a.Received) }
		w.want("the latest comes first", slices.IsSortedFunc(list.Cases, isLater), true)
		return w.store.Calls()
	}

	few, many := statements(5), statements(40)
	if len(many) > len(few) {
		t.Errorf("40 cases take %v, but 5 take %v", many, few)
	}
}

// The other tests search every response for the marker. This test shows that the search does find a leaked marker.
func TestLeakCheckHelperDetectsInternalDataInResponses(t *testing.T) {
	w := newWorld(t)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.office("request", input{"reason": marker, "lacks": "plan"})

	seen, err := v.client.Case(t.Context(), v.number)
	w.ok(err)
	slip, err := v.client.Slip(t.Context(), v.number, seen.Papers[0].ID)
	w.ok(err)
	officersView, err := w.city.Operator().Case(t.Context(), v.number)
	w.ok(err)
	memo, err := w.city.Operator().Attachment(t.Context(), v.number, "memo")
	w.ok(err)
	defer memo.Close()
	unknownCase := errOf(w.city.Operator().Case(t.Context(), marker))

	for i, response := range []any{seen, slip, officersView, memo.Attachment, unknownCase} {
		if findLeak(response) == "" {
			t.Errorf("response %d passes as public", i)
		}
	}
}

func TestOriginalDueDateIsUnchangedWhenSupplementIssuesSecondReceipt(t *testing.T) {
	w := newWorld(t)
	w.revise("town", "licence", `"photo?"], to: check}`, `"photo?"], issues: receipt, to: check}`)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.office("request", input{"reason": "Where?", "lacks": "plan"})

	w.wait(48 * time.Hour) // the count begins on Tuesday and goes on from Wednesday, so one day is paused
	seen := v.do(v.action("supplied"), input{"plan": w.scan(v.client)})
	w.want("the dates", day(seen.OriginalDue)+", "+day(seen.Promised), "16 Mar, 17 Mar")
}
