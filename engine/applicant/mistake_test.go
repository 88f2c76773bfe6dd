package applicant_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// askingOnce makes the licence allow one request for documents.
func askingOnce(w *world) {
	w.revise("town", "licence", "lacks], at_most: 2", "lacks], at_most: 1")
}

// detail returns the visitor's case as the office sees it.
func (v *visitor) detail() view.CaseDetail {
	v.Helper()
	detail, err := v.city.Operator().Case(v.Context(), v.number)
	v.ok(err)
	return detail
}

func TestUnreadableUploadCanBeRequestedAgain(t *testing.T) {
	forBothAfter(t, askingOnce, func(v *visitor) {
		v.accept()
		v.office("request", input{"reason": "Two are missing", "lacks": "plan", "items": "The lease"})
		v.do(v.action("supplied"), input{"plan": v.scan(v.client), "item-1": v.scan(v.client)})

		request := engine.Command{Event: "request", Actor: "alice"}
		options, err := v.city.Operator().Options(v.Context(), v.number, request)
		v.ok(err)
		form := options.Options[0].Form
		v.want("the request is possible", options.Options[0].Possible, true)
		v.want("the form takes new documents", form.Field(engine.KeyItems) != nil, false)
		var offered []string
		for _, choice := range form.Field(engine.KeyLacks).Choices {
			offered = append(offered, choice.Value)
		}
		v.want("the documents in the form", offered, "[plan item-1]")

		request.Input = input{"reason": "One more", "lacks": "plan", "items": "The insurance"}
		v.wantError("a new document", errOf(v.city.Operator().Do(v.Context(), v.number, request)), errs.ErrRefused)

		v.office("request", input{"reason": "The lease cannot be read", "lacks": "item-1"})
		ask := v.seen().Asks[0]
		v.want("the ask", []any{ask.Reason, len(ask.Documents), ask.Documents[0].Title},
			"[The lease cannot be read 1 The lease]")
		after := v.do(v.action("supplied"), input{"item-1": v.scan(v.client)})
		v.want("the status after the second upload", after.Status, applicant.InProgress)
	})
}

func TestWaitForDocumentsIsAttestedByApplicantFirstTimeAndByOfficeSecondTime(t *testing.T) {
	w := newWorld(t)
	askingOnce(w)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.wait(24 * time.Hour) // the day of receipt does not count, so a pause on it would move no date
	for range 2 {
		v.office("request", input{"reason": "The plan, please", "lacks": "plan"})
		v.wait(24 * time.Hour)
		v.do(v.action("supplied"), input{"plan": v.scan(v.client)})
	}

	var vouchers []any
	for _, postponement := range v.detail().OriginalDue.Postponements {
		vouchers = append(vouchers, postponement.AttestedBy)
	}
	v.want("who vouches for the two waits", vouchers, "[applicant office]")
}

func TestDocumentRequestUndoneByOfficeDisappearsFromApplicantsView(t *testing.T) {
	forBothAfter(t, askingOnce, func(v *visitor) {
		v.accept()
		before := summary(v.seen())
		v.office("request", input{"reason": "Meant for another case", "lacks": "plan", "items": "A stranger's lease"})
		slip := v.seen().Papers[0].ID

		v.office(engine.TakeBack, nil)
		v.want("the case", summary(v.seen()), before)
		v.want("the papers", v.papers(), "receipt")
		v.wantError("the old link", errOf(v.client.Slip(v.Context(), v.number, slip)), errs.ErrNotFound)
		detail := v.detail()
		for _, entry := range detail.ForApplicant(nil).History {
			v.want("what the applicant's journal says is lacking", entry.Lacks, "[]")
		}

		v.office("request", input{"reason": "This one is meant", "items": "The insurance"})
		v.want("the next request", v.seen().Asks[0].Documents[0].Title, "The insurance")
	})
}

func TestApplicantCannotDownloadResultFileWhileItsCorrectionAwaitsApproval(t *testing.T) {
	tests := []struct{ name, issue, answer, want string }{
		{"confirmed", "grant", engine.Confirm, "hers, receipt"},
		{"declined", "grant", engine.Decline, "a stranger's, receipt"},
		{"after the end", "give_now", engine.Confirm, "hers, receipt"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			forBoth(t, func(v *visitor) {
				v.accept()
				v.office(test.issue, input{"signed": v.pdf("a stranger's")})
				wrong := v.seen().Papers[0].ID

				v.act("tom", v.number, engine.Correct, input{"signed": v.pdf("hers"), "reason": marker})
				v.want("the papers", v.papers(), "receipt")
				v.wantError("the old link", errOf(v.client.File(v.Context(), v.number, wrong)), errs.ErrNotFound)
				v.wantSaid("The office is correcting the file")

				v.office(test.answer, input{"reason": marker})
				v.want("the papers after the head's answer", v.papers(), test.want)
				v.wantSaid("can download")
			})
		})
	}
}

func TestResultFileStaysVisibleWhileCorrectionOfApplicantsNameAwaitsApproval(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("grant", input{"signed": v.pdf("licence")})
		v.act("tom", v.number, engine.Correct, input{"name": "Anne Archer", "reason": marker})
		v.want("the correction is pending", v.detail().Pending != nil, true)
		v.want("the papers", v.papers(), "licence, receipt")
	})
}

func TestSlipsOpenedWithReceiptCodeOmitAddressPhoneAndFormValues(t *testing.T) {
	w := newWorld(t)
	application := w.application(w.login("ann"), "town")
	application.Input["address"] = "3 Mill Lane"
	application.Input["phone"] = "07700 900123"
	application.Input["stalls"] = 4711
	owner := w.file(application, false)
	owner.accept()
	owner.office("apologise", input{"reason": "We are short of staff", "promised": "2026-03-31"})
	owner.office("request", input{"reason": "The plan, please", "lacks": "plan"})
	owner.office("withdraw", nil)

	finder := w.holder(owner.number)
	w.want("the papers", finder.papers(), "stop_notice, supplement_request, apology, receipt")
	for _, paper := range finder.seen().Papers {
		found, err := finder.client.Slip(t.Context(), finder.number, paper.ID)
		w.ok(err)
		w.want("the finder's "+paper.Kind,
			[]any{found.Applicant, found.Address, found.Phone, len(found.Values)}, []any{"Ann Archer", "", "", 0})

		own, err := owner.client.Slip(t.Context(), owner.number, paper.ID)
		w.ok(err)
		w.want("the login's "+paper.Kind, []any{own.Address, own.Phone, len(own.Values)}, "[3 Mill Lane 07700 900123 1]")
	}
}

func TestMessageSaysWhyAWaitForAnotherOfficeHasNoDueDate(t *testing.T) {
	const why = "We are waiting for another office."
	pausing := func(w *world) { w.revise("town", "licence", "paused_in: [lacking]", "paused_in: [lacking, vetting]") }
	forBothAfter(t, pausing, func(v *visitor) {
		v.accept()
		v.office("ask_police", nil)
		v.want("the due date", day(v.seen().Promised), "none")
		v.wantSaid(why)
	})

	// If the time limit runs during the wait, the message gives the due date instead.
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("ask_police", nil)
		v.wantSaid("The result is due by")
		v.want("the message explains a missing date", strings.Contains(v.seen().Message, why), false)
	})
}
