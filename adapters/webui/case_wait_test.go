package webui_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// A posting offers no button while it runs. Afterwards it is the holder's work, and nobody is late.
func TestAPostingSaysWhenItCanBeEnded(t *testing.T) {
	const post = "  post: {owner: officer@kinh_te, within: 15 days, waits_for: date, pauses: true, event: posted, title: Kết thúc niêm yết, duty: Niêm yết}\n"
	text := strings.Replace(licence, "  sign:", post+"  sign:", 1)
	act := newFixtureOf(t, func(string) ([]byte, error) { return []byte(text), nil })
	act.load(licenceWard)
	opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an"}})
	act.check(err)
	act.move(opened.Number, "binh", "examine")
	listed := func() view.ListedCase {
		work, err := act.in("xa-a").Cases(t.Context(), engine.Query{Mine: "binh"})
		act.check(err)
		return work.Cases[0]
	}
	const button = `value="posted"`

	page := act.get("binh", "/cases/"+opened.Number)
	act.expect(page, http.StatusOK, "<b>Kết thúc niêm yết</b>: chưa hết thời gian chờ; việc này thực hiện được từ 00:00 ", "Đang chờ đến ngày", ", đến ")
	act.expectNone(page, button)
	act.expectNone(act.get("binh", "/"), button)
	if c := listed(); *c.Why != view.WhyWaiting {
		t.Errorf("during the posting, the case is listed as %s", *c.Why)
	}

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 17)))
	act.check(act.RunOnce(t.Context()))
	page = act.get("binh", "/cases/"+opened.Number)
	act.expect(page, http.StatusOK, button)
	act.expectNone(page, "chưa hết thời gian chờ", "chờ đến ngày", `class="warning"`, `class="danger"`)
	act.expect(act.get("binh", "/"), http.StatusOK, button)
	if c := listed(); *c.Why == view.WhyWaiting || c.Due != nil {
		t.Errorf("after the posting, the case is listed as %s, due %v", *c.Why, c.Due)
	}
}
