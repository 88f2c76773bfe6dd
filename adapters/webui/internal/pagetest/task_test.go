package pagetest

import (
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// assignTask has the chair of newEmptyWard fill in the form for an oral task, and returns the task.
func (act *fixture) assignTask(lead string) view.CaseDetail {
	act.t.Helper()
	page := act.get("anh", "/reception?procedure=assigned-task")
	act.expect(page, http.StatusOK, "Giao đơn vị chủ trì", `name="lead" value="kinh-te"`, "Để Văn thư chọn")

	form := sent(page, "value.subject")
	form.Set("value.subject", "Nạo vét mương")
	form.Set("value.due", "2026-12-18")
	form.Set("lead", lead)
	posted := act.post("anh", "/reception", form)
	act.expect(posted, http.StatusSeeOther)

	address, _, _ := strings.Cut(posted.Header().Get("Location"), "?")
	task, err := act.in("phuong-hoan-kiem").Case(act.t.Context(), strings.TrimPrefix(address, "/cases/"))
	act.check(err)
	return task
}

func TestChairChoosesTheDivisionOfANewTaskOrLeavesThatToTheRegistry(t *testing.T) {
	for lead, want := range map[string][2]string{"kinh-te": {"receive", "kinh-te"}, "": {"route", "van-phong"}} {
		task := newEmptyWard(t).assignTask(lead)
		if got := [2]string{task.State, task.Assignee.Unit}; got != want {
			t.Errorf("with the lead %q, the state and unit are %q, want %q", lead, got, want)
		}
	}
}

func TestReportOfATaskGoesToTheOfficersOwnHeadAndMayBeText(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "phong", "take", nil)

	_, err := act.in("phuong-hoan-kiem").Do(t.Context(), number, engine.Command{
		Actor: "quynh", Event: "submit", Input: map[string]any{"report": engine.OnPaper, engine.KeyUnit: "do-thi"},
	})
	if err == nil || !strings.Contains(err.Error(), "head of your own unit") {
		t.Errorf("a report to another unit's head: got %v, want a refusal", err)
	}

	form := act.get("quynh", "/cases/"+number+"?do=submit")
	act.expect(form, http.StatusOK, `<textarea name="value.report_text"`, `name="document.report"`)
	act.expectNone(form, `name="unit"`)
	act.expect(act.press("quynh", form, number, "submit", nil), http.StatusUnprocessableEntity, "Báo cáo hoặc sản phẩm")

	const report = "Đã nạo vét 300 m.\nCòn 50 m."
	act.press("quynh", form, number, "submit", url.Values{"value.report_text": {report}})
	act.expect(act.get("phong", "/cases/"+number), http.StatusOK, report, `value="approve"`)
}

func TestChairCanGiveALateTaskANewDate(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 21, 2, 0, 0, 0, time.UTC)))
	act.expectNone(act.get("phong", "/cases/"+number), "do=set_date")

	form := act.get("anh", "/cases/"+number+"?do=set_date")
	act.press("anh", form, number, "set_date", url.Values{"value.reason": {"Bão"}, "value.due": {"2026-12-30"}})
	task, err := act.in("phuong-hoan-kiem").Case(t.Context(), number)
	if act.check(err); task.Result.Due == nil || task.Result.Due.Format(time.DateOnly) != "2026-12-30" {
		t.Errorf("the task is due on %v, want 30 December", task.Result.Due)
	}
	act.checkAudit("phuong-hoan-kiem")
}

func TestDateOfARunningTaskCannotBeMovedIntoThePast(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "phong", "take", nil)
	wantRefused := func(event string, input map[string]any) {
		t.Helper()
		_, err := act.in("phuong-hoan-kiem").Do(t.Context(), number, engine.Command{Actor: "anh", Event: event, Input: input})
		if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || refused.Detail.Code != errs.CodePastDate {
			t.Errorf("%s with %v: got %v, want it refused as a past date", event, input, err)
		}
	}
	dueOn := func(date string) map[string]any { return map[string]any{"due": date, engine.KeyReason: "Gấp"} }

	// It is the morning of 1 December.
	act.expect(act.get("anh", "/cases/"+number+"?do=set_date"), http.StatusOK, `min="2026-12-01"`)
	wantRefused("set_date", dueOn("2026-11-30"))
	act.mustDo(number, "quynh", "ask_date", map[string]any{"wanted_due": "2026-12-30", engine.KeyReason: "Bão"})
	wantRefused("grant", map[string]any{"due": "2026-11-30"})
	act.mustDo(number, "anh", "grant", map[string]any{"due": "2026-12-01"})

	// At 18:00 on 2 December, that day's office hours are over too. The date that the task has is not a move.
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 2, 11, 0, 0, 0, time.UTC)))
	wantRefused("set_date", dueOn("2026-12-02"))
	act.mustDo(number, "anh", "set_date", dueOn("2026-12-01"))
	act.checkAudit("phuong-hoan-kiem")
}

func TestTaskCanBeOpenedWithAPastDateOrCorrectedToOne(t *testing.T) {
	act := newEmptyWard(t)
	form := sent(act.get("anh", "/reception?procedure=assigned-task"), "value.subject")
	form.Set("value.subject", "Việc cũ")
	form.Set("value.due", "2026-11-27")
	form.Set("sure.due", "2026-11-27")
	act.expect(act.post("anh", "/reception", form), http.StatusSeeOther)

	act = newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "anh", engine.Correct, map[string]any{"due": "2026-11-27", engine.KeyReason: "Gõ nhầm"})
	act.checkAudit("phuong-hoan-kiem")
}

func TestOnlyTheAssignersUnitCorrectsTheDateOfATask(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "phong", "take", nil)

	input := map[string]any{"due": "2026-12-30", engine.KeyReason: "Gõ nhầm"}
	_, err := act.in("phuong-hoan-kiem").Do(t.Context(), number, engine.Command{Actor: "quynh", Event: engine.Correct, Input: input})
	if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || refused.Detail.Code != errs.CodeNotYours {
		t.Errorf("the assignee's correction: got %v, want it refused as not hers", err)
	}
	act.mustDo(number, "anh", engine.Correct, input)
	act.checkAudit("phuong-hoan-kiem")
}

func TestSupportingUnitsAreAskedForByTheTitleOfTheirRole(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "phong", "take", nil)

	form := act.get("quynh", "/cases/"+number+"?do=ask_support")
	page := act.press("quynh", form, number, "ask_support", url.Values{"paper.question": {"on"}, "number.supporters": {"2"}})
	act.expect(page, http.StatusUnprocessableEntity, "Đơn vị phối hợp, số 2")
	act.expectNone(page, "“first”", "“second”")
}

func TestSupportingUnitReadsAQuestionThatWasTypedWithoutAPaper(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "phong", "take", nil)

	form := act.get("quynh", "/cases/"+number+"?do=ask_support")
	form = act.press("quynh", form, number, "ask_support", url.Values{"number.supporters": {"1"}})
	act.expect(form, http.StatusUnprocessableEntity, "Còn thiếu")

	act.mustDo(number, "quynh", "ask_support", map[string]any{
		"supporters": 1, "unit-first": "van-hoa", "question_text": "Tổ 12 có bao nhiêu hộ nghèo?",
	})
	act.check(act.RunOnce(t.Context()))
	page := act.get("xuan", "/cases/"+number+".1")
	if n := strings.Count(page.text, "Tổ 12 có bao nhiêu hộ nghèo?"); n != 1 { // and not as an applicant's name
		t.Errorf("the question is on the page %d times", n)
	}
	act.checkAudit("phuong-hoan-kiem")
}

func TestOfficerCannotAskForADateThatHasPassed(t *testing.T) {
	act := newEmptyWard(t)
	number := act.assignTask("kinh-te").Number
	act.mustDo(number, "phong", "take", nil)

	input := map[string]any{"wanted_due": "2026-01-15", engine.KeyReason: "Mưa kéo dài"}
	_, err := act.in("phuong-hoan-kiem").Do(t.Context(), number, engine.Command{Actor: "quynh", Event: "ask_date", Input: input})
	if err == nil {
		t.Error("a date in last January was accepted")
	}
	input["wanted_due"] = "2027-01-15"
	act.mustDo(number, "quynh", "ask_date", input)
}

func TestOnlyTheAssignerCanTransferATaskAndItsUnitCannotVoidIt(t *testing.T) {
	act := newShippedProvince(t)
	act.adoptShipped(provinceAdministrator, "assigned-task", nil)
	ward := act.in(shippedWard)
	opened, err := ward.OpenCase(t.Context(), engine.Opening{Procedure: "assigned-task", Command: engine.Command{
		Actor: "anh", Input: map[string]any{"subject": "Khảo sát chợ", "due": "2026-12-30", "assignment": engine.OnPaper},
	}})
	act.check(err)
	do := func(officer, event string, input map[string]any) error {
		_, err := ward.Do(t.Context(), opened.Number, engine.Command{Actor: officer, Event: event, Input: input})
		return err
	}
	act.check(do("kim", "place", map[string]any{engine.KeyUnit: "kinh-te"}))
	act.check(do("phong", engine.Claim, nil))

	transfer := map[string]any{"district": shippedNeighbour, engine.KeyReason: "Không thuộc xã"}
	for name, err := range map[string]error{
		"the head's transfer":  do("phong", engine.Transfer, transfer),
		"the clerk's transfer": do("kim", engine.Transfer, transfer),
		"the head's void":      do("phong", engine.Void, map[string]any{engine.KeyReason: "Không thuộc phòng"}),
	} {
		if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || refused.Detail.Code != errs.CodeNotYours {
			t.Errorf("%s: got %v, want it refused as not theirs", name, err)
		}
	}
	act.expectNone(act.get(shippedWard+":phong", "/cases/"+opened.Number), engine.Transfer)
	act.expect(act.get(shippedWard+":anh", "/cases/"+opened.Number), http.StatusOK, "do="+engine.Transfer)
	act.check(do("anh", engine.Transfer, transfer))
	act.check(act.RunOnce(t.Context()))
	act.checkAudit(shippedWard)
	act.checkAudit(shippedNeighbour)
}
