package pagetest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

const marriedHere = "Đã đăng ký kết hôn tại xã, số 14/2018"

// inquiry is a marital-status certificate about which Minh has asked another commune.
type inquiry struct {
	*fixture
	number string
}

func newInquiry(t *testing.T, commune string) inquiry {
	act := newShippedProvince(t)
	act.adoptShipped(provinceAdministrator, "marital-status-certificate", nil)
	input := map[string]any{"requester": "Trần Thị Năm", "purpose": "marriage", "declaration": engine.OnPaper}
	opened, err := act.in(shippedWard).OpenCase(t.Context(), engine.Opening{
		Procedure: "marital-status-certificate", Command: engine.Command{Actor: "em", Input: input},
	})
	act.check(err)

	q := inquiry{act, opened.Number}
	q.move("em", "accept", nil)
	q.move("minh", "inquire", map[string]any{"commune": commune, "inquiry": engine.OnPaper, "reason": "Xin xác minh"})
	return q
}

func (q inquiry) move(officer, event string, input map[string]any) {
	q.t.Helper()
	_, err := q.in(shippedWard).Do(q.t.Context(), q.number, engine.Command{Actor: officer, Event: event, Input: input})
	q.check(err)
	q.check(q.RunOnce(q.t.Context()))
}

func (q inquiry) object(district, officer string) {
	q.t.Helper()
	cmd := engine.Command{Actor: officer, Event: "object", Input: map[string]any{"reason": marriedHere}}
	_, err := q.in(district).Do(q.t.Context(), q.number+".1", cmd)
	q.check(err)
	q.check(q.RunOnce(q.t.Context()))
}

func TestObjectionMustBeSeenOnCasePageBeforeSubmittingOrSigning(t *testing.T) {
	q := newInquiry(t, procedure.OtherDistrict)
	q.object(shippedWard, "hanh")

	for _, step := range []struct{ officer, event string }{{"minh", "submit"}, {"anh", "sign"}} {
		user := shippedWard + ":" + step.officer
		list := q.get(user, "/")
		q.expect(list, http.StatusOK, "Có ý kiến không đồng ý", "Xem ý kiến")
		q.expectNone(list, "Xin xác minh", `value="`+step.event+`"`, `name="case"`)

		page := q.get(user, "/cases/"+q.number)
		q.expect(page, http.StatusOK, "UBND nơi từng cư trú không đồng ý ngày", marriedHere, `value="`+step.event+`"`)
		q.move(step.officer, step.event, nil)
	}

	q.move("kim", "stamped", nil)
	listed, err := q.in(shippedWard).Cases(t.Context(), view.Query{Open: true})
	q.check(err)
	if len(listed.Cases) != 1 || listed.Cases[0].ObjectionStands {
		t.Errorf("at the hand-over, the list is %+v; want one unmarked case", listed.Cases)
	}
}

func TestHeadWhomObjectionBarsFromSigningIsOfferedOwnStepAndNotReminder(t *testing.T) {
	act := newFixtureWith(t, strings.NewReplacer(
		"issues: receipt, to: sign}", "issues: receipt, to: consult}",
		"sign: {title: Ký | Sign, to: done}",
		`sign: {title: Ký | Sign, choose: [{when: "'refused' in outcomes", refuse: Objected}, {to: done}]}`,
		"  done: {", `  consult:
    owner: signer
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 3 working days
    opens: {fire: {at: desk, within: 3 working days}}
    transitions:
      answered: {title: Đủ ý kiến | Answered, after: all children, to: sign}
  done: {`).Replace(permit))
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "an", "submit")
	act.check(act.RunOnce(t.Context()))
	objection := engine.Command{Actor: "binh", Event: "object", Input: map[string]any{"reason": "Thiếu lối thoát hiểm"}}
	_, err := act.in("xa-a").Do(t.Context(), number+".1", objection)
	act.check(err)
	act.check(act.RunOnce(t.Context()))

	page := act.get("chi", "/cases/"+number)
	act.expect(page, http.StatusOK, "Đôn đốc")
	_, below, _ := strings.Cut(page.text, "Thiếu lối thoát hiểm")
	visible, _, _ := strings.Cut(below, "<summary>Việc khác")
	if !strings.Contains(visible, "do=send_back") || strings.Contains(visible, "Đôn đốc") {
		t.Errorf("the head's visible actions are\n%s\nwant sending the case back, and no reminder", visible)
	}
}

func TestSignerSeesLateObjectionWithoutScrollingInBrowser(t *testing.T) {
	q := newInquiry(t, shippedNeighbour)
	q.check(q.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	q.move("em", "undertaken", map[string]any{"undertaking": engine.OnPaper})
	q.move("minh", "submit", nil)
	q.object(shippedNeighbour, "son")

	user := shippedWard + ":anh"
	b, site := q.browseWithDownloads(&user)
	for lang, link := range map[string]string{"vi": "Xem ý kiến", "en": "Read the objection"} {
		b.Open(site + "/?lang=" + lang)
		b.Inspect("objection-list-" + lang)
		b.Submit(link)
		b.Inspect("objection-case-" + lang)
		b.Expect("Xã Bình", marriedHere)

		const isInView = `(q => String(q.checkVisibility() && q.getBoundingClientRect().bottom + scrollY < innerHeight))(
			document.querySelector(".objection q"))`
		for _, size := range [][2]int{{390, 844}, {1280, 600}} {
			b.Resize(size[0], size[1])
			if b.Eval(isInView) != "true" {
				t.Errorf("%s: the objection is out of view in a window of %v", lang, size)
			}
		}
	}
}
