package pagetest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// postedLicence is a procedure with a public posting that an officer must end. The short form cannot express that.
const postedLicence = `language: 1
procedure: permit
version: 1
title: Cấp phép nuôi ong | Beekeeping licence
legal: {basis: [15/QĐ-UBND]}
roles: {one_stop: Một cửa, officer@kinh_te: Chuyên viên Phòng Kinh tế, signer: Lãnh đạo, clerk: Văn thư}
timers:
  legal: {title: Thời hạn, basis: [15/QĐ-UBND], within: 10 working days, paused_in: [post]}
open: {title: Tiếp nhận, by: one_stop, to: examine}
states:
  examine: {owner: officer@kinh_te, within: 5 working days, duty: Thẩm định, transitions: {examine: {title: Xong, to: post}}}
  post:
    owner: officer@kinh_te
    duty: Niêm yết
    waits_for: date
    within: 15 days
    transitions: {posted: {title: Kết thúc niêm yết, to: sign}}
  sign: {owner: signer, within: 1 working day, duty: Ký, transitions: {sign: {title: Ký, to: seal}}}
  seal: {owner: clerk, within: 1 working day, duty: Đóng dấu, transitions: {seal: {title: Xong, issues: result, to: done}}}
  done: {title: Xong, outcome: done}
`

// newPosting returns a case of the given procedure that Bình examined on Monday, so that its posting has begun.
func newPosting(t *testing.T, text string) (act *fixture, number string) {
	act = newFixtureOf(t, func(string) ([]byte, error) { return []byte(text), nil })
	act.load(licenceWard)

	opening := engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an"}}
	opened, err := act.in("xa-a").OpenCase(t.Context(), opening)
	act.check(err)
	act.transition(opened.Number, "binh", "examine")
	return act, opened.Number
}

// The page has no button while the posting runs. Afterwards the case is the assignee's work, and nobody is late.
func TestPublicPostingStepShowsWhenItCanBeEnded(t *testing.T) {
	act, number := newPosting(t, postedLicence)
	listed := func() view.ListedCase {
		work, err := act.in("xa-a").Cases(t.Context(), view.Query{Mine: "binh"})
		act.check(err)
		return work.Cases[0]
	}
	const button = `value="posted"`

	page := act.get("binh", "/cases/"+number)
	act.expect(page, http.StatusOK,
		"<b>Kết thúc niêm yết</b>: chưa hết thời gian chờ; việc này thực hiện được từ 00:00 ",
		"Đang chờ đến ngày", "Chờ đến 01/12/2026 24:00")
	act.expectNone(page, button)
	act.expectNone(act.get("binh", "/"), button)
	if c := listed(); *c.Why != view.WhyWaiting {
		t.Errorf("during the posting, the case is listed as %s", *c.Why)
	}

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 17)))
	act.check(act.RunOnce(t.Context()))
	page = act.get("binh", "/cases/"+number)
	act.expect(page, http.StatusOK, button)
	act.expectNone(page, "chưa hết thời gian chờ", "chờ đến ngày", `class="warning"`, `class="danger"`)
	act.expect(act.get("binh", "/"), http.StatusOK, button)
	if c := listed(); *c.Why == view.WhyWaiting || c.EarliestDue != nil {
		t.Errorf("after the posting, the case is listed as %s, due %v", *c.Why, c.EarliestDue)
	}
}

// The posting begins on Monday 16 November, so its fifteenth day is Tuesday 1 December.
func TestPublicNoticeStepThatWaitsForDateEndsAutomaticallyAfterItsPeriod(t *testing.T) {
	const post = "  post: {waits_for: date, within: 15 ngày, duty: Niêm yết}\n"
	act, number := newPosting(t, strings.Replace(licence, "  sign:", post+"  sign:", 1))

	page := act.get("an", "/cases/"+number)
	act.expect(page, http.StatusOK, "Đang chờ đến ngày", "đến 01/12/2026 24:00")
	act.expectNone(page, `value="post"`)

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 16)))
	act.check(act.RunOnce(t.Context()))
	page = act.get("chi", "/cases/"+number)
	act.expect(page, http.StatusOK, `value="sign"`)
	act.expectNone(page, "chờ đến ngày", `class="warning"`, `class="danger"`)
}

func TestCasePageShowsResultReadyTimeSeparatelyFromEndTime(t *testing.T) {
	text := strings.NewReplacer("stops: [done]", "stops: [collect]", "Ký | Sign, to: done", "Ký | Sign, to: payment", "  done: {", `  payment:
    owner: desk
    waits_for: applicant
    duty: Nộp lệ phí | Pay the fee
    within: 30 days
    transitions:
      paid: {title: Đã nộp | Paid, to: stamp}
  stamp:
    owner: desk
    duty: Đóng dấu | Stamp it
    within: 1 working day
    transitions:
      stamp: {title: Đóng dấu | Stamp, to: collect}
  collect:
    owner: desk
    waits_for: applicant
    duty: Trả giấy phép | Hand the permit over
    within: Đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give: {title: Trả kết quả | Hand over, to: done}
  done: {`).Replace(permitWithReceipt)
	p := newFixtureWith(t, text)
	number := p.fileCase("Đỗ Minh")
	p.transition(number, "an", "submit")
	p.transition(number, "chi", "sign")
	p.transition(number, "an", "paid")
	p.transition(number, "an", "stamp")
	p.check(p.Advance(t.Context(), monday.Add(50*time.Hour)))
	p.expect(p.get("an", "/cases/"+number), http.StatusOK,
		"Có kết quả lúc 16/11/2026 09:00", "<b>Sớm 5 ngày làm việc</b>", "<b>Một cửa</b>", "Đang chờ người nộp", "<b>Trả giấy phép</b>", "Đến nhận lúc nào cũng được")
	p.transition(number, "an", "give")
	p.expect(p.get("an", "/cases/"+number), http.StatusOK,
		"<b>Đã cấp</b>", "Có kết quả lúc 16/11/2026 09:00", "<b>Sớm 5 ngày làm việc</b>", "Đã trả lúc 18/11/2026 11:00")
}
