package applicant_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
)

func TestApplicantsSupplementIsRejectedUnlessItHasEveryRequestedDocument(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("request",
			input{"reason": "Two are missing", "lacks": []string{"plan", "photo"}, "items": "Gas certificate"})

		ask := v.seen().Asks[0]
		v.want("the ask", []any{ask.Reason, day(ask.Due), ask.Amount}, "[Two are missing 12 Mar <nil>]")
		v.want("its last day", ask.LastDay, "2026-03-12")
		v.want("its documents", ask.Documents,
			"[{item-1 Gas certificate true} {photo Photograph true} {plan Plan of the stalls true}]")
		v.want("the title in the form", ask.Actions[0].Form.Field("item-1").Title, "Gas certificate")

		supplied := v.action("supplied")
		missing := func(answers input) []string {
			return slices.Sorted(slices.Values(badFields(errOf(v.try(supplied, answers)))))
		}
		v.want("an empty supplement", missing(nil), "[item-1:missing photo:missing plan:missing]")
		v.want("a part of it", missing(input{"plan": v.scan(v.client)}), "[item-1:missing photo:missing]")
		v.want("documents still asked for", len(v.seen().Asks[0].Documents), 3)

		whole := input{"plan": v.scan(v.client), "photo": v.scan(v.client), "item-1": v.scan(v.client)}
		v.want("the whole supplement", v.do(supplied, whole).Status, applicant.InProgress)
		v.want("its retry", v.do(supplied, whole).Status, applicant.InProgress)
		v.want("the request stays among the papers", v.papers(), "supplement_request, receipt")
		v.city.CheckAudit()
	})
}

func TestCaseViewListsActionsThatAnswerOfficesRequestSeparatelyFromOtherActions(t *testing.T) {
	forBoth(t, func(v *visitor) {
		others := func(ofLogin ...string) []string {
			if v.isReceipt { // it cannot withdraw, under any name
				return nil
			}
			return ofLogin
		}

		v.accept()
		v.want("with a move whose guard is false", events(v.seen().Actions), others("withdraw"))

		v.office("request", input{"reason": "Where?", "lacks": "plan"})
		seen := v.seen()
		v.want("the answers", events(seen.Asks[0].Actions), "[supplied]")
		v.want("the other actions", events(seen.Actions), others("give_up", "withdraw"))

		v.office("supplied", input{"plan": engine.OnPaper})
		v.office("show", input{"draft": v.pdf("draft"), "reason": marker})
		ask := v.seen().Asks[0]
		v.want("an ask without documents", []any{ask.Title, ask.Reason, ask.Documents, events(ask.Actions)},
			"[Read the draft  [] [agree object]]")

		after := v.do(v.action("agree"), nil)
		v.want("a move outside a wait", events(after.Actions), append([]string{"amend"}, others("withdraw")...))
	})
}

func TestApplicantCanWithdrawCaseWithLoginButNotWithReceiptCode(t *testing.T) {
	w := newWorld(t)
	owner := w.file(w.application(w.login("ann"), "town"), false)
	withdraw := owner.action("withdraw")

	w.wantError("a receipt", errOf(w.holder(owner.number).try(withdraw, nil)), errs.ErrNotFound)
	w.want("the login", owner.do(withdraw, nil).Outcome, "withdrawn")
	w.want("its retry", owner.do(withdraw, nil).Outcome, "withdrawn")
	w.want("the papers", owner.papers(), "stop_notice")
}

func TestActionIDActsAsETagAndIdempotencyKey(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("query", nil)
		ofTakenBack := v.action("object")
		v.office(engine.TakeBack, nil)
		v.want("asks after a take-back", len(v.seen().Asks), 0)
		v.office("query", input{"reason": marker})
		v.wantError("for a request that has changed",
			errOf(v.try(ofTakenBack, input{"reason": "No"})), errs.ErrConflict)

		object, agree := v.action("object"), v.action("agree")
		v.want("bad input",
			badFields(errOf(v.try(object, input{"remark": "x", "reason": "No"}))), "[remark:not_accepted]")
		v.office(engine.Note, input{"reason": marker})
		v.want("after a note of the office", v.do(object, input{"reason": "No"}).Status, applicant.InProgress)

		// The same wait begins again, and the old ids must not answer it.
		v.office("query", nil)
		entries := v.entries(v.number)
		v.want("a late retry", v.do(object, input{"reason": "No"}).Status, applicant.Waiting)
		v.wantError("other input", errOf(v.try(object, input{"reason": "Never"})), errs.ErrConflict)
		v.wantError("no input", errOf(v.try(object, nil)), errs.ErrConflict)
		v.wantError("the other answer", errOf(v.try(agree, nil)), errs.ErrConflict)
		for _, invented := range []string{"", "agree", "note", "0123456789abcdef-0123456789abcdef"} {
			v.wantError("an invented id", errOf(v.try(invented, nil)), errs.ErrNotFound)
		}
		v.want("entries", v.entries(v.number), entries)
	})
}

func TestSupplyingDocumentsAfterCaseHasLapsedReturnsConflictError(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("request", input{"reason": "Where?", "lacks": "plan"})
		supplied, plan := v.action("supplied"), v.scan(v.client)

		v.wait(12 * 24 * time.Hour)
		v.wantError("too late", errOf(v.try(supplied, input{"plan": plan})), errs.ErrConflict)
		v.want("the outcome", v.seen().Outcome, "lapsed")
	})
}

func TestApplicantSeesAndAnswersRequestsFromChildCases(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("consult", nil)
		seen := v.seen()
		v.want("while the children work", []any{seen.Status, len(seen.Asks)}, "[in_progress 0]")
		ownActions := events(seen.Actions)

		east, west := v.child("east"), v.child("west")
		v.act("sam", east, "request", input{"reason": "Whose land?", "lacks": "deed", "memo": v.pdf(marker)})
		v.act("sam", west, "show", input{"map": v.pdf("map"), "reason": marker})

		seen = v.seen()
		var asks []any
		for _, ask := range seen.Asks {
			asks = append(asks, []any{day(ask.Due), ask.Title, ask.Reason, events(ask.Actions)})
		}
		v.want("the asks",
			asks, "[[5 Mar Check the map  [agree]] [12 Mar Send the missing documents Whose land? [supplied]]]")
		v.want("a child adds no other action", events(seen.Actions), ownActions)
		v.want("the papers", v.papers(), "map, supplement_request, receipt")

		supplied, deed := v.action("supplied"), input{"deed": v.scan(v.client)}
		err := errOf(v.try(supplied, nil))
		v.want("an empty supplement", badFields(err), "[deed:missing]")
		v.want("the refusal names the child", strings.Contains(err.Error(), east), false)

		v.want("asks after one answer", len(v.do(supplied, deed).Asks), 1)
		v.want("the child's state", v.city.Row("county", east).State, "study")
		v.want("after both", v.do(v.action("agree"), nil).Status, applicant.InProgress)
		v.want("the papers stay", v.papers(), "map, supplement_request, receipt")

		v.act("sam", east, "finish", nil)
		v.want("a retry after the child's end", v.do(supplied, deed).Status, applicant.InProgress)
		v.city.CheckAudit()
	})
}

func TestReplacedChildCaseNoLongerShowsOrAcceptsApplicantActions(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("consult", nil)
		v.act("sam", v.child("east"), "show", input{"map": v.pdf("map")})
		agree := v.action("agree")

		v.office("go_on", nil)
		v.office("consult", nil)
		v.want("asks", len(v.seen().Asks), 0)
		v.wantError("the old answer", errOf(v.try(agree, nil)), errs.ErrConflict)
	})
}

func TestRequestToAnotherOfficeIsHiddenFromApplicant(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("ask_police", nil)

		seen := v.seen()
		v.want("the case", []any{seen.Status, len(seen.Asks), v.papers()}, "[in_progress 0 receipt]")

		// The applicant's view is complete even while the other office's district is down.
		v.store.Inject(down("county"))
		v.want("incomplete", v.seen().Incomplete, false)
		list, err := v.client.Cases(t.Context())
		v.ok(err)
		v.want("missing", list.Missing, "[]")
		v.wantError("a stranger", errOf(v.login("bob").Case(t.Context(), v.number)), errs.ErrNotFound)
	})
}

func TestCaseViewIsFlaggedIncompleteWhenChildCasesDistrictIsDown(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("consult", nil)
		v.act("sam", v.child("east"), "show", input{"map": v.pdf("map")})
		agree, paper := v.action("agree"), v.seen().Papers[0].ID

		v.store.Inject(down("county"))
		seen, err := v.client.Case(t.Context(), v.number)
		v.ok(err)
		v.want("the case", []any{seen.Incomplete, len(seen.Asks)}, "[true 0]")
		v.wantError("its action", errOf(v.try(agree, nil)), errs.ErrUnavailable)
		v.wantError("its paper", errOf(v.client.File(t.Context(), v.number, paper)), errs.ErrUnavailable)
	})
}

func TestDisguisedFileTypeAndUseOfAnotherPersonsUploadAreRejected(t *testing.T) {
	forBoth(t, func(v *visitor) {
		upload := func(name, content string) (applicant.Upload, error) {
			return v.client.Upload(t.Context(), name, strings.NewReader(content))
		}
		v.accept()
		if v.isReceipt {
			v.wantError("while no action takes a file", errOf(upload("a.pdf", "%PDF-1.7")), errs.ErrDenied)
		}

		v.office("request", input{"reason": "Where?", "lacks": "plan"})
		uploaded, err := upload(`C:\scans\plan.exe`, "%PDF-1.7")
		v.ok(err)
		v.want("a PDF", []any{uploaded.Name, uploaded.Type, uploaded.Size}, "[plan.exe.pdf application/pdf 8]")
		for _, name := range []string{"plan.pdf", "plan.docx"} {
			v.wantError("a disguised "+name, errOf(upload(name, "<script>")), errs.ErrInvalid)
		}

		strangers := input{"plan": v.scan(v.login("bob"))}
		v.want("another person's upload", badFields(errOf(v.try(v.action("supplied"), strangers))), "[plan:invalid]")
	})
}

func TestErrorForOfficerOnlyInputRevealsNoOfficerNameToApplicant(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("query", nil)
		agree := v.action("agree")

		// Tom's name has the marker, and so would show in an error that explains why he cannot get the case.
		for _, answers := range []input{{"officer": "tom"}, {"officer": "tom", "remark": "x"}, {"unit": "county:hq"}} {
			v.wantError("an input of the office", errOf(v.try(agree, answers)), errs.ErrRefused)
		}
	})
}

func TestRefusedUploadTakesNoSpace(t *testing.T) {
	w := newWorld(t)
	ann := w.login("ann")
	for range 513 { // one more than the number of files that the quota allows
		w.wantError("a script", errOf(ann.Upload(t.Context(), "", strings.NewReader("<script>"))), errs.ErrInvalid)
	}

	stored, err := w.files.Unattached(t.Context(), time.Now().Add(time.Hour))
	w.ok(err)
	w.want("stored files", len(stored), 0)
	w.scan(ann)
}

// A form can be checked by sending it with a key that nothing takes, as the public pages do.
func TestInvalidInputUsesUpNoDailyQuotaIdempotencyKeyOrUpload(t *testing.T) {
	w := newWorld(t)
	ann := w.login("ann")
	application := w.application(ann, "town")
	application.ID = "form-1"

	application.Input["no-such-key"] = true
	for range 11 { // one more than a login may file in a day
		w.want("the bad input", badFields(errOf(ann.Apply(t.Context(), application))), "[no-such-key:not_accepted]")
	}
	delete(application.Input, "no-such-key")
	v := w.file(application, false)
	w.want("the cases", w.numbers(ann), "[town-260302-0001]")

	v.accept()
	v.office("request", input{"reason": "Where?", "lacks": "plan"})
	entries := w.entries(v.number)
	supplied := v.action("supplied")
	answers := input{"plan": w.scan(ann), "no-such-key": true}
	w.want("the bad answer", badFields(errOf(v.try(supplied, answers))), "[no-such-key:not_accepted]")
	w.want("entries", w.entries(v.number), entries)

	delete(answers, "no-such-key")
	w.want("the same action with the same file", v.do(supplied, answers).Status, applicant.InProgress)
}

// The county has made its survey confidential since the licence was published.
func TestConfidentialChildIsHiddenFromApplicant(t *testing.T) {
	revise := func(w *world) { w.revise("county", "survey", "legal:", "confidential: true\nlegal:") }
	forBothAfter(t, revise, func(v *visitor) {
		v.accept()
		v.office("consult", nil)
		v.act("sam", v.child("east"), "request", input{"reason": marker, "lacks": "deed"})
		v.act("sam", v.child("west"), "show", input{"map": v.pdf(marker)})

		seen := v.seen()
		v.want("the case", []any{seen.Status, len(seen.Asks), seen.Incomplete}, "[in_progress 0 false]")
		v.want("the papers", v.papers(), "receipt")

		// The child has a receipt of its own. Its action cannot be taken through the parent.
		child := v.holder(v.child("west"))
		own, err := child.client.Case(t.Context(), child.number)
		v.ok(err)
		agree := own.Asks[0].Actions[0].ID
		v.wantError("its action", errOf(v.try(agree, nil)), errs.ErrNotFound)

		v.ok(errOf(child.client.Do(t.Context(), child.number, agree, nil)))
		v.act("sam", v.child("west"), "finish", input{"signed": v.pdf(marker)})
		v.office("go_on", nil)
		v.office("grant", input{"signed": v.pdf("licence")})
		v.office(engine.Erase, input{"field": "signed", "reason": marker}) // only the child has a file now
		v.want("the papers of the result", v.papers(), "receipt")
		v.want("a download is promised", strings.Contains(v.seen().Message, "download"), false)
	})
}

func TestApplicantCanAnswerChildCaseBeforeOtherDistrictHasStoredIt(t *testing.T) {
	revise := func(w *world) { w.revise("county", "survey", "by: parent, to: study", "by: parent, to: confirm") }
	forBothAfter(t, revise, func(v *visitor) {
		v.accept()

		// Unlike visitor.office, this does not let the engine deliver to the county.
		v.ok(errOf(v.city.Operator().Do(t.Context(), v.number, engine.Command{Event: "consult", Actor: "alice"})))
		agree := v.action("agree")

		v.wait(time.Second)
		v.want("the asks that are left", len(v.do(agree, nil).Asks), 1)
	})
}
