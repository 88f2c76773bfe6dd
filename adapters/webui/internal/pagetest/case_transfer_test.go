package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// sendToWard transfers a case some hours after Monday at 09:00, and lets it arrive.
func (act *fixture) sendToWard(hours int, number, officer, ward string) engine.Result {
	act.t.Helper()
	act.check(act.Advance(act.t.Context(), hoursOn(hours)))
	input := map[string]any{"district": ward, "reason": "Heron Lane"}
	cmd := engine.Command{Event: engine.Transfer, Actor: officer, Input: input}
	result, err := act.Operator().Do(act.t.Context(), number, cmd)
	act.check(err)
	act.check(act.RunOnce(act.t.Context()))
	return result
}

func TestSendingWardSeesDestinationOfTransferredCase(t *testing.T) {
	act := newReceivingWards(t)
	number := act.fileCase("Vũ Văn Ba")
	act.transition(number, "an", "submit")
	address := "/cases/" + number
	code, err := act.Operator().ReceiptCode(t.Context(), number)
	act.check(err)

	act.expect(act.get("chi", address+"/transfer_notice"), http.StatusNotFound)
	act.expect(act.get("chi", address+"?do=case.transfer"), http.StatusOK, "Đã chuyển thì không thể lấy lại")
	result := act.sendToWard(1, number, "chi", "near")

	act.expect(act.get("chi", address), http.StatusOK, "near-261116-0001", address+"/transfer_notice")
	counter := act.get("an", "/reception?case="+number)
	act.expect(counter, http.StatusOK, "Đã chuyển đi ngày 16/11/2026")

	slip := act.get("an", address+"/transfer_notice")
	act.expect(slip, http.StatusOK, "Vũ Văn Ba", number, "Xã near, near-261116-0001", "23/11/2026")
	act.expectNone(slip, code.Code, "Heron Lane")
	act.expect(act.get("third:an", address+"/transfer_notice"), http.StatusNotFound)

	answer, err := act.Operator().InLanguage(i18n.EN).Describe(t.Context(), result)
	act.check(err)
	if text := render.Text(answer, i18n.EN); !strings.Contains(text, "Ward near, near-261116-0001") {
		t.Errorf("the answer lacks the receiver's number:\n%s", text)
	}
}

func TestReceivingWardSeesTransferReasonAndOriginalDueDateFirst(t *testing.T) {
	act := newReceivingWards(t)
	number := act.fileCase("Vũ Văn Ba")
	act.transition(number, "an", "submit") // five working days from Monday 16 November
	act.sendToWard(1, number, "chi", "near")

	const arrived = "near-261116-0001"
	for _, address := range []string{"/cases/" + arrived, "/reception?case=" + arrived, "/"} {
		act.expect(act.get("near:binh", address), http.StatusOK, "Heron Lane", "Hẹn ban đầu", "23/11")
	}

	act.expect(act.get("near:binh", "/cases/"+arrived), http.StatusOK, "Xã xa-a chuyển đến: “Heron Lane”")
	act.expect(act.getInEnglish("near:binh", "/cases/"+arrived), http.StatusOK,
		"automatic: <b>Received by transfer of case ")

	detail, err := act.in("near").InLanguage(i18n.EN).Case(t.Context(), arrived)
	act.check(err)
	text := render.Text(detail, i18n.EN)
	if !strings.Contains(text, "Heron Lane") || !strings.Contains(text, "The original due date was 23/11/2026") {
		t.Errorf("the terminal lacks the reason or the first promise:\n%s", text)
	}
}

func TestCasePageListsEachPostponementWithItsOwnDate(t *testing.T) {
	act := newReceivingWards(t)
	number := act.fileCase("Vũ Văn Ba")
	act.transition(number, "an", "submit") // on Monday 16 November
	act.sendToWard(24, number, "chi", "near")
	act.sendToWard(49, "near-261117-0001", "an", "third")

	act.expect(act.getInEnglish("third:binh", "/cases/third-261118-0001"), http.StatusOK,
		"The original due date was 23/11/2026",
		"It was postponed because the case was transferred.",
		`<details class="postponements">`, "Postponements (2)",
		"17/11/2026 09:00, Transfer from Ward xa-a: due date postponed by 8 h of working time, recorded by the office, with no outside confirmation.",
		"18/11/2026 10:00, Transfer from Ward near: due date postponed by 8 h of working time, recorded by the office, with no outside confirmation.")
}

func TestTimelineOfTransferredCaseHasBarForEachPreviousWard(t *testing.T) {
	act := newReceivingWards(t)
	act.sendToWard(1, act.fileCase("Vũ Văn Ba"), "an", "near")
	act.sendToWard(2, "near-261116-0001", "an", "third")
	act.sendToWard(26, "third-261116-0001", "an", "xa-a")

	const last = "xa-a-261117-0001"
	drawn := act.expectPath(30, last, "Xã xa-a 0-1", "Xã near 1-2", "Xã third 2-26", "Xã xa-a 26-30 returned")
	if len(drawn.Lanes) != 3 {
		t.Errorf("lanes = %+v, want one for each ward", drawn.Lanes)
	}
	// From Monday at 09:01 to Tuesday at 11:00, with eight hours in a day.
	const heading = "Đã chuyển 3 lần: hồ sơ quay về đây sau 9 giờ 59 phút kể từ lần tiếp nhận đầu"
	if drawn.Heading != heading {
		t.Errorf("the heading is %q, want %q", drawn.Heading, heading)
	}
	act.expect(act.getInEnglish("an", "/cases/"+last), http.StatusOK,
		"(Ward xa-a) passed the case to Ward near;", "Ward third passed the case to Ward xa-a.")

	act.check(act.Advance(t.Context(), hoursOn(98)))
	act.expect(act.get("an", "/cases/"+last), http.StatusOK, heading+". Từ đó, ")
}

func TestVoidedCasePageLinksToReceptionFormForReplacementCase(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Vũ Văn Ba")
	link := "/reception?follows=" + number + "&procedure=permit"
	act.expectNone(act.get("an", "/cases/"+number), link)

	void := engine.Command{Event: engine.Void, Actor: "an", Input: map[string]any{"reason": "Nhập nhầm"}}
	_, err := act.in("xa-a").Do(t.Context(), number, void)
	act.check(err)
	act.expect(act.get("an", "/cases/"+number), http.StatusOK, link)
	act.expectNone(act.get("chi", "/cases/"+number), link) // she receives no cases

	input := `name="follows" value="` + number + `"`
	act.expect(act.get("an", link), http.StatusOK, input)

	form := url.Values{"procedure": {"permit"}, "follows": {number}, "value.owner": {"Lê Thị Tư"}}
	stranger := act.post("an", "/reception", form)
	act.expect(stranger, http.StatusUnprocessableEntity, "ghi người nộp khác", "Lê Thị Tư", input)
	form.Set("value.owner", "Vũ Văn Ba")
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)

	replacement, err := act.Operator().Case(t.Context(), "xa-a-261116-0002")
	act.check(err)
	if replacement.Follows == nil {
		t.Error("the replacement does not name the voided case")
	}
	act.expectNone(act.get("an", "/cases/"+number), link)
}

func TestReceptionAsksWhetherNewCaseReplacesVoidedCaseWithSameApplicantName(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Vũ Văn Ba")
	void := engine.Command{Event: engine.Void, Actor: "an", Input: map[string]any{"reason": "Nhập nhầm"}}
	_, err := act.in("xa-a").Do(t.Context(), number, void)
	act.check(err)

	yes := `type="radio" name="follows" value="` + number + `"`
	const no = `type="radio" name="follows" value="none"`
	form := url.Values{"procedure": {"permit"}, "value.owner": {"Vũ Văn Ba"}}
	act.expect(act.post("an", "/reception", form), http.StatusConflict, "Vũ Văn Ba", yes, no)

	form.Set("follows", "none")
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
	namesake, err := act.Operator().Case(t.Context(), "xa-a-261116-0002")
	act.check(err)
	if namesake.Follows != nil {
		t.Error("the namesake's case follows the voided one")
	}

	// A refusal must keep the answer, or the clerk would be asked again.
	form.Del("value.owner")
	const kept = `type="checkbox" name="follows" value="none" checked`
	act.expect(act.post("an", "/reception", form), http.StatusUnprocessableEntity, kept)
}
