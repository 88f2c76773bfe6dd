package applicant_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
)

func TestApplicantCanDownloadResultFilesWithoutChangingCaseStatusOrJournal(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("grant", input{"signed": []string{v.pdf("page 1"), v.pdf("page 2")}})
		entries := v.entries(v.number)

		v.want("the papers", v.papers(), "page 1, page 2, receipt")
		seen := v.seen()
		second, receipt := seen.Papers[1], seen.Papers[2]
		v.want("a file",
			[]string{second.Kind, second.Document, second.Title}, "[file signed Signed licence (file 2 of 2) – Market licence]")
		v.wantError("a file as a slip", errOf(v.client.Slip(t.Context(), v.number, second.ID)), errs.ErrNotFound)
		v.wantError("a slip as a file", errOf(v.client.File(t.Context(), v.number, receipt.ID)), errs.ErrNotFound)

		v.want("downloading records nothing", []any{v.entries(v.number), seen.Status}, []any{entries, applicant.Ready})
		v.office("give", nil)
		v.want("after the hand-over", v.papers(), "page 1, page 2, receipt")
	})
}

func TestResultToBeCollectedOrPostedCannotBeDownloadedWithReceiptCode(t *testing.T) {
	for _, resultBy := range []string{"", "post"} {
		w := newWorld(t)
		application := w.application(w.login("ann"), "town")
		application.Input["result_by"] = resultBy
		application.Input["address"] = "3 Mill Lane"
		owner := w.file(application, false)
		owner.accept()
		owner.office("show", input{"draft": w.pdf("draft")})
		owner.do(owner.action("agree"), nil)
		owner.office("grant", input{"signed": w.pdf("licence")})

		holder := w.holder(owner.number)
		w.want("the login's papers", owner.papers(), "licence, draft, receipt")
		w.want("the receipt's papers", holder.papers(), "draft, receipt")
		result := owner.seen().Papers[0].ID
		w.wantError("the result by its id",
			errOf(holder.client.File(t.Context(), owner.number, result)), errs.ErrNotFound)
	}
}

func TestApplicantLosesAccessToResultFileAfterReopeningReissueOrErasure(t *testing.T) {
	tests := []struct {
		name, issue, undo string
		answers           input
	}{
		{"reopening", "give_now", engine.Reopen, input{"reason": marker}},
		{"reissue", "grant", "reissue", input{"reason": marker}},
		{"erasure", "grant", engine.Erase, input{"field": "signed", "reason": marker}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			forBoth(t, func(v *visitor) {
				v.accept()
				v.office("show", input{"draft": v.pdf("draft")})
				v.do(v.action("agree"), nil)
				v.office(test.issue, input{"signed": v.pdf("licence")})
				result := v.seen().Papers[0].ID

				v.office(test.undo, test.answers)
				v.want("the papers", v.papers(), "draft, receipt")
				v.wantError("the old link", errOf(v.client.File(t.Context(), v.number, result)), errs.ErrNotFound)
			})
		})
	}
}

func TestDownloadOfMissingResultFileReturnsNotFoundAndIsLogged(t *testing.T) {
	w := newWorld(t)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.office("grant", input{"signed": v.pdf("licence")})

	w.files = new(memory.Attachments) // as after a restore without them
	w.connect(w.store)
	err := errOf(w.login("ann").File(t.Context(), v.number, v.seen().Papers[0].ID))
	w.wantError("the result", err, errs.ErrNotFound)
	w.want("the applicant is told why", strings.Contains(err.Error(), "is not available"), true)
	w.want("the operator is told", strings.Contains(w.log.String(), "the file of a document is missing"), true)
}

func TestReissuingResultClearsRefusalAndApologyFromStatusMessage(t *testing.T) {
	w := newWorld(t)
	turnDown := "      turn_down: {title: Turn down, needs: [reason], issues: refusal, to: collect}\n"
	w.revise("town", "licence", "      give_now:", turnDown+"      give_now:")
	application := w.application(w.login("ann"), "town")
	application.Input["result_by"] = "post"
	application.Input["address"] = "3 Mill Lane"
	v := w.file(application, false)
	v.office(engine.Erase, input{"field": "address", "reason": marker})

	v.accept()
	v.office("apologise", input{"reason": "We are short of staff", "promised": "2026-03-31"})
	v.office("turn_down", input{"reason": "The market is full"})
	v.wantSaid("To get the written refusal by post")

	v.office("reissue", input{"reason": marker})
	v.wantSaid("The case is being processed.")
	v.wantSaid("To get the result by post")
}

func TestReissuingDeliveredResultFailsWithAdviceToAskForACorrection(t *testing.T) {
	w := newWorld(t)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.office("grant", input{"signed": v.pdf("licence")})
	v.office("give", nil)

	reissue := engine.Command{Event: "reissue", Actor: "alice", Input: input{"reason": marker}}
	_, err := w.city.Operator().Do(t.Context(), v.number, reissue)
	if err == nil || !strings.Contains(err.Error(), engine.Reissue) {
		t.Errorf("the reissue gave %v", err)
	}
}

func TestReceiptSaysHowTheResultIsDelivered(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		receipt, err := v.client.Slip(v.Context(), v.number, v.seen().Papers[0].ID)
		v.ok(err)

		isDelivery := func(row []string) bool {
			return row[0] == "Delivery of the result:" && row[1] == receipt.ResultBy
		}
		v.want("the line", slices.ContainsFunc(receipt.Rows("en"), isDelivery), true)
	})
}

func TestApplicantSeesIssuedFilesButNotInternalDrafts(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("show", input{"draft": v.pdf("first")})
		v.do(v.action("agree"), nil)

		v.office("redraft", input{"draft": v.pdf(marker)})
		v.want("after a draft that was only filed", v.papers(), "first, receipt")
		v.office(engine.Correct, input{"draft": v.pdf(marker + " too"), "reason": marker})
		v.want("after its correction", v.papers(), "first, receipt")

		v.office("show", input{"draft": v.pdf("second")})
		v.want("after another issue", v.papers(), "second, first, receipt")
		drafts := v.seen().Papers
		v.want("their titles",
			[]string{drafts[0].Title, drafts[1].Title}, "[Draft licence Draft licence (replaced by a newer one)]")
		v.office(engine.Correct, input{"draft": v.pdf("mended"), "reason": marker})
		v.want("after its correction", v.papers(), "mended, first, receipt")

		v.do(v.action("agree"), nil)
		v.office(engine.Correct, input{"result_by": "desk", "reason": marker})
		v.office("grant", input{"signed": engine.OnPaper})
		v.want("with a result on paper", v.papers(), "mended, first, receipt")
	})
}

func TestResultsOfChildrenAreDeliveredWithParentsResult(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("consult", nil)
		v.act("sam", v.child("east"), "finish", input{"signed": v.pdf(marker + " of a replaced child")})
		v.office("go_on", nil)

		v.office("consult", nil)
		v.act("sam", v.child("east"), "finish", input{"signed": v.pdf("east"), "reason": marker})
		v.act("sam", v.child("west"), "refuse", input{"signed": v.pdf(marker + " refusal"), "reason": marker})
		v.act("sam", v.child("entry"), "finish", input{"signed": v.pdf(marker + " between offices")})
		v.want("before the whole is ready", v.papers(), "receipt")

		v.office("grant", input{"signed": v.pdf("licence")})
		v.want("once it is", v.papers(), "licence, east, receipt")
		v.office("reissue", input{"reason": marker})
		v.want("during a reissue", v.papers(), "receipt")
	})
}

func TestConfidentialCaseOpensOnlyWithReceiptCodeAndHidesReasonsAndDocuments(t *testing.T) {
	w := newWorld(t)
	opening := engine.Opening{Procedure: "report", Applicant: "ann", Command: engine.Command{Actor: "alice"}}
	opened, err := w.city.Operator().InDistrict("town").OpenCase(t.Context(), opening)
	w.ok(err)
	w.wantError("a login", errOf(w.login("ann").Case(t.Context(), opened.Number)), errs.ErrNotFound)

	v := w.holder(opened.Number)
	v.office("request", input{"reason": marker, "lacks": "proof", "items": marker + " diary"})
	seen := v.seen()
	w.want("the ask", []any{seen.Status, len(seen.Asks[0].Documents), len(seen.Papers)}, "[waiting 2 0]")

	supplied := v.action("supplied")
	w.want("an empty supplement", len(badFields(errOf(v.try(supplied, nil)))), 2)
	v.do(supplied, input{"proof": w.scan(v.client), "item-1": w.scan(v.client)})

	v.office("refuse", input{"reason": marker})
	seen = v.seen()
	w.want("refused", []any{seen.Outcome, seen.Reason, len(seen.Papers)}, "[refused  0]")
}
