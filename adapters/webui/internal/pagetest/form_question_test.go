package pagetest

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

var hiddenOfAnyName = regexp.MustCompile(`<input type="hidden" name="([^"]+)" value="([^"]*)">`)

// answer sends the open form on a case's page as a browser would, with its hidden inputs and the given answers.
func (act *fixture) answer(officer, number, event string, answers url.Values) response {
	act.t.Helper()
	_, form, found := strings.Cut(act.get(officer, "/cases/"+number+"?do="+event).text, `<form class="do" method`)
	if !found {
		act.t.Fatalf("%s gets no form for %s", officer, event)
	}
	form, _, _ = strings.Cut(form, "</form>")

	values := url.Values{}
	for _, input := range hiddenOfAnyName.FindAllStringSubmatch(form, -1) {
		values.Set(input[1], input[2])
	}
	maps.Copy(values, answers)
	return act.post(officer, "/cases/"+number, values)
}

func (act *fixture) detail(number string) view.CaseDetail {
	act.t.Helper()
	c, err := act.Operator().Case(act.t.Context(), number)
	act.check(err)
	return c
}

func (act *fixture) uploaded(name string) string {
	act.t.Helper()
	file, err := act.Operator().Upload(act.t.Context(), strings.NewReader(name))
	act.check(err)
	return file.Named(name).ID
}

// returnedShop is a household business that Phong has sent back to Rôn, who had attached a draft and a tax reply.
func returnedShop(t *testing.T) (act *fixture, number string) {
	act = newEmptyWard(t)
	number = act.detail(act.fileAs("gam", "household-business", "Âu Văn Ba")).Number
	act.mustDo(number, "gam", "accept", nil)
	act.mustDo(number, "ron", "submit", map[string]any{"tax_reply": act.uploaded("thue.txt"), "draft": act.uploaded("du-thao.txt")})
	act.mustDo(number, "phong", "send_back", map[string]any{engine.KeyReason: "Dự thảo sai chính tả"})
	return act, number
}

func TestReturnedDocumentsNeedAnAnswerAndUnchangedOnesKeepTheirFiles(t *testing.T) {
	act, number := returnedShop(t)
	form := act.get("ron", "/cases/"+number+"?do=submit")
	act.expect(form, http.StatusOK, `name="returned.tax_reply" value="unchanged"`, `name="returned.draft" value="unchanged"`)
	act.expectNone(form, "required checked")

	for want, answers := range map[string]url.Values{
		"Hãy chọn giữ nguyên hay đã sửa.": {"returned.draft": {"paper"}},
		"Hãy đính kèm tệp đã sửa.":        {"returned.draft": {"file"}, "returned.tax_reply": {"unchanged"}},
	} {
		act.expect(act.answer("ron", number, "submit", answers), http.StatusUnprocessableEntity, want)
	}

	unchanged := url.Values{"returned.draft": {"unchanged"}, "returned.tax_reply": {"unchanged"}}
	act.expect(act.answer("ron", number, "submit", unchanged), http.StatusSeeOther)
	act.expect(act.get("phong", "/cases/"+number), http.StatusOK, ">thue.txt</a>", ">du-thao.txt</a>")
	act.expect(act.row(act.get("phong", "/"), number), http.StatusOK, "Đọc dự thảo")
}

// returnedPermit was submitted with three floors and a garden, both optional, and has been sent back.
func returnedPermit(t *testing.T) (act *fixture, number string) {
	act = newFixtureWith(t, strings.NewReplacer(
		"issues: receipt, to: sign}", `needs: ["floors?", "garden?"], to: sign}`,
		"data:\n", "data:\n  garden: {type: boolean, title: Có vườn | Garden}\n",
	).Replace(permit))
	number = act.fileCase("Trần Thị Nở")
	submit := engine.Command{Actor: "binh", Event: "submit", Input: map[string]any{"floors": 3, "garden": true}}
	_, err := act.in("xa-a").Do(t.Context(), number, submit)
	act.check(err)
	act.transition(number, "chi", "send_back")
	return act, number
}

func TestEmptyingShownValueRemovesIt(t *testing.T) {
	act, number := returnedPermit(t)
	act.expect(act.get("binh", "/cases/"+number+"?do=submit"), http.StatusOK, `value="3"`, `name="value.garden" value=""> Để trống`)

	act.answer("binh", number, "submit", url.Values{"number.floors": {""}, "value.garden": {"true"}})
	if c := act.detail(number); c.State != "sign" || c.Values.Text("floors") != "" || c.Values.Text("garden") != "true" {
		t.Errorf("the case is in %s with %v, want it in sign with only the garden", c.State, c.Values)
	}
}

func TestSavedDraftRemovesOnlyAValueThatItsFormShowed(t *testing.T) {
	act, number := returnedPermit(t)
	draft := url.Values{"do": {"submit"}, "draft": {"1"}, "number.floors": {""}}
	act.post("binh", "/cases/"+number, draft) // as if the case had had no value then
	act.expect(act.get("binh", "/cases/"+number+"?do=submit"), http.StatusOK, `value="3"`)

	act.answer("binh", number, "submit", draft)
	act.expectNone(act.get("binh", "/cases/"+number+"?do=submit"), `value="3"`)
}

func TestCorrectionRemovesOptionalValueAfterPreview(t *testing.T) {
	act, number := returnedPermit(t)
	address := "/cases/" + number + "/correct?do=" + engine.Correct + "&field="
	act.expectNone(act.get("binh", address+"owner"), "clear.owner")
	page := act.get("binh", address+"floors")
	act.expect(page, http.StatusOK, `name="clear.floors"`, "để trống ô này")

	emptied := url.Values{"number.floors": {""}, "clear.floors": {"if-empty"}, "value.reason": {"Ghi nhầm"}}
	page = act.correct("binh", page, number, engine.Correct, emptied)
	act.expect(page, http.StatusOK, "Thông tin này được bỏ")
	act.expect(act.correct("binh", page, number, engine.Correct, emptied), http.StatusOK, "Số tầng: 3 → đã bỏ")
}

func TestApologyAYearTooLateIsQuestioned(t *testing.T) {
	act, number := returnedShop(t)
	apology := url.Values{"value.reason": {"Chờ cơ quan thuế"}, "value.promised": {"2027-12-10"}}
	act.expect(act.answer("ron", number, "apologise", apology), http.StatusUnprocessableEntity,
		"Ngày 10/12/2027 còn cách hôm nay 12 tháng", `name="sure.promised" value="2027-12-10"`)

	apology.Set("sure.promised", "2027-12-09") // the tick was for another date
	act.expect(act.answer("ron", number, "apologise", apology), http.StatusUnprocessableEntity)
	apology.Set("value.promised", "2026-12-10")
	act.expect(act.answer("ron", number, "apologise", apology), http.StatusSeeOther)
}

func TestTaskWithPastDateIsQuestionedOrRefused(t *testing.T) {
	act := newFixtureWith(t, strings.NewReplacer(
		"needs: [owner]", "needs: [owner, due]", "within: 5 working days", "within: until due",
		"data:\n", "data:\n  due: {type: date, title: Hạn | Due date}\n",
	).Replace(permit))
	task := url.Values{"procedure": {"permit"}, "value.owner": {"Nở"}, "value.due": {"2025-11-20"}}
	refused := act.post("an", "/reception", task)
	act.expect(refused, http.StatusUnprocessableEntity, "hãy kiểm tra lại năm")
	act.expectNone(refused, "sure.due")

	task.Set("value.due", "2026-11-13")
	act.expect(act.post("an", "/reception", task), http.StatusUnprocessableEntity, "Ngày 13/11/2026 đã qua")
	task.Set("sure.due", "2026-11-13")
	act.expect(act.post("an", "/reception", task), http.StatusSeeOther)
}

func TestTimeOfReceiptInLastYearIsQuestioned(t *testing.T) {
	act := wardOnThursday(t)
	act.expect(act.post("em", "/reception", paperCopyForm("a", "2025-12-02T14:00")), http.StatusUnprocessableEntity, `name="sure.received"`)
}

func TestDayOffWithLastYearsDateIsQuestioned(t *testing.T) {
	act, _ := newAdministered(t)
	closure := url.Values{"date": {"2026-01-20"}, "reason": {"Đại hội"}}
	act.expect(act.post("khoa", "/admin/closure", closure), http.StatusUnprocessableEntity, "Ngày 20/01/2026 đã qua 9 tháng")

	closure.Set("sure.date", "2026-01-20")
	act.change("/admin/closure", closure)
	act.expectFile("2026-01-20")
}

// shopAwaitingCorrection is a signed household business whose owner's name waits for a head's confirmation.
func shopAwaitingCorrection(t *testing.T) (act *fixture, number string) {
	act, number = returnedShop(t)
	act.mustDo(number, "ron", "submit", nil)
	act.mustDo(number, "phong", "sign", nil)
	act.mustDo(number, "gam", engine.Correct, map[string]any{"owner_name": "Âu Văn Bá", engine.KeyReason: "Sai dấu"})
	return act, number
}

func TestStampAndHandOverAskWhileCorrectionWaitsAndAreNotDoneFromList(t *testing.T) {
	act, number := shopAwaitingCorrection(t)
	for _, step := range []struct{ officer, list, event string }{{"lan", "/", "issued"}, {"gam", "/reception", "give_result"}} {
		list := act.get(step.officer, step.list+"?case="+number+"&do="+step.event)
		act.expect(list, http.StatusOK, "Đang chờ xác nhận sửa sai sót", `href="/cases/`+number+"?do="+step.event)
		act.expectNone(list, `name="do" value="`+step.event+`"`)

		act.expect(act.answer(step.officer, number, step.event, nil), http.StatusUnprocessableEntity,
			"Âu Văn Ba → Âu Văn Bá). Văn bản có thể bị sai.")
		sure := url.Values{"sure.-pending": {act.detail(number).ETag}}
		act.expect(act.answer(step.officer, number, step.event, sure), http.StatusSeeOther)
	}
}

func TestPendingCorrectionOfTimeDoesNotHoldUpTheStamp(t *testing.T) {
	act, number := returnedShop(t)
	act.mustDo(number, "ron", "submit", nil)
	act.mustDo(number, "phong", "sign", nil)
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 1, 3, 0, 0, 0, time.UTC)))
	act.mustDo(number, "gam", engine.ReceivedEarlier, map[string]any{engine.KeyStated: "2026-11-30T15:00", engine.KeyReason: "Mất điện"})

	act.expect(act.press("lan", act.get("lan", "/"), number, "issued", nil), http.StatusOK)
	if state := act.detail(number).State; state != "collect" {
		t.Errorf("the case is in %s, want collect", state)
	}
}

// enterLate enters on Thursday a case that was received on Wednesday at 9:00, and returns its number.
func (act *fixture) enterLate(procedure, applicant string) string {
	number := act.detail(act.fileAs("gam", procedure, applicant)).Number
	act.mustDo(number, "gam", "accept", nil)
	act.mustDo(number, "gam", engine.ReceivedEarlier, map[string]any{engine.KeyStated: "2026-12-02T09:00", engine.KeyReason: "Mất điện"})
	return number
}

func TestHeadConfirmsOpenApplicationsFromPowerCutTogether(t *testing.T) {
	act := wardOnThursday(t)
	var numbers []string
	for _, applicant := range []string{"An", "Ba", "Cúc", "Dung", "Én"} {
		numbers = append(numbers, act.enterLate("household-business", applicant))
	}

	// Three working days from Thursday end on Tuesday, and from Wednesday on Monday.
	review := act.confirmTogether(act.detail(numbers[0]).Pending.Confirmers[0].ID)
	act.expect(act.row(review, numbers[0]), http.StatusOK, "08/12/2026", "07/12/2026")
	for _, number := range numbers {
		if act.detail(number).Pending != nil {
			t.Errorf("%s still awaits confirmation", number)
		}
	}
}

// lateBirth was due on Wednesday, and its result was entered on Thursday.
func lateBirth(t *testing.T) (act *fixture, number string) {
	act = wardOnThursday(t)
	number = act.enterLate("birth-registration", "Lê Hà")
	act.mustDo(number, act.detail(number).Pending.Confirmers[0].ID, engine.Confirm, nil)
	act.expectNone(act.get("gam", "/cases/"+number), `id="ready"`) // there is no result yet

	act.mustDo(number, "minh", "submit", map[string]any{"personal_number": "001226000001"})
	act.mustDo(number, "bach", "sign", nil)
	act.mustDo(number, "lan", "stamped", nil)
	return act, number
}

func TestLateCaseThatCouldBeCorrectedSaysHow(t *testing.T) {
	act, number := lateBirth(t)
	act.expect(act.get("gam", "/cases/"+number), http.StatusOK, "/correct?do="+engine.ReadyEarlier+`">Ghi thời điểm đã có kết quả`)

	act.check(act.Advance(t.Context(), time.Date(2027, 1, 4, 3, 0, 0, 0, time.UTC)))
	act.expectNone(act.get("gam", "/cases/"+number), `id="ready"`)
}

func TestQuestionsOfFormsPassAccessibilityChecks(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixtures are built
	inspect := func(act *fixture, user, name, address string, fill func(b *browsertest.Browser)) {
		b, site := act.browse(&user)
		for _, lang := range []string{"en", "vi"} {
			b.Open(site + "/?lang=" + lang)
			b.Open(site + address)
			if fill != nil {
				fill(b)
			}
			b.Inspect("question-" + name + "-" + lang)
		}
	}
	send := func(values map[string]string) func(*browsertest.Browser) {
		return func(b *browsertest.Browser) {
			for name, value := range values {
				b.Eval(`document.getElementsByName("` + name + `")[0].value = "` + value + `"`)
			}
			b.Submit(b.Eval(`document.querySelector(".do .confirm button").textContent`))
		}
	}

	act, number := returnedShop(t)
	inspect(act, "ron", "returned", "/cases/"+number+"?do=submit", nil)
	inspect(act, "ron", "date", "/cases/"+number+"?do=apologise", send(map[string]string{"value.reason": "Bận", "value.promised": "2027-12-10"}))

	act, number = shopAwaitingCorrection(t)
	inspect(act, "lan", "pending", "/cases/"+number+"?do=issued", nil)

	act, _ = newAdministered(t)
	inspect(act, "khoa", "day-off", "/admin/closure", send(map[string]string{"date": "2026-01-20", "reason": "Đại hội"}))

	act, number = lateBirth(t)
	inspect(act, "gam", "late", "/cases/"+number, nil)
	act.enterLate("household-business", "An")
	head := act.detail(act.enterLate("household-business", "Ba")).Pending.Confirmers[0].ID
	inspect(act, head, "power-cut", "/", func(b *browsertest.Browser) {
		b.Submit(b.Eval(`document.querySelector("form.cluster button").textContent`))
	})
}
