package pagetest

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// The desk's time budget is 23 hours, and Bình has had the case for 32. Chi, who heads the unit above, excuses the
// overrun of nine hours, and then revokes that ruling.
func TestHigherManagerCanExcuseOfficersDelayFromCaseTimeBreakdown(t *testing.T) {
	act := newFixture(t)
	act.load(strings.Replace(wardFile, "head: an,", "parent: lanh-dao, head: an,", 1))
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", engine.Claim)
	act.check(act.Advance(t.Context(), hoursOn(96)))
	address := "/cases/" + number

	filledForm := regexp.MustCompile(`href="([^"]*\?do=rule&[^"]*)#do"`)
	linksOf := func(user string) (links []string) {
		for _, match := range filledForm.FindAllStringSubmatch(act.get(user, address).text, -1) {
			links = append(links, match[1])
		}
		return links
	}
	if len(linksOf("binh")) != 0 || len(linksOf("an")) != 0 || len(linksOf("chi")) != 1 {
		t.Fatalf("Bình is offered %q, his head %q, and Chi %q", linksOf("binh"), linksOf("an"), linksOf("chi"))
	}

	form := act.get("chi", linksOf("chi")[0])
	act.expect(form, http.StatusOK, `value="2026-11-16T09:00"`, `value="2026-11-20T09:00"`,
		`name="value.held_by" value="binh" checked> Lê Thị Bình`, `name="value.charge" value="" checked`, "không ghi tên bệnh")

	// A refused form keeps what was typed.
	given := url.Values{
		"value.from": {"2026-11-20T09:00"}, "value.to": {"2026-11-20T09:00"},
		"value.held_by": {"binh"}, "value.charge": {""}, "value.reason": {"Giấy ra viện số 7"},
	}
	form = act.press("chi", form, number, engine.Rule, given)
	act.expect(form, http.StatusUnprocessableEntity, "phải sau thời điểm bắt đầu", "Giấy ra viện số 7</textarea>")

	given.Set("value.from", "2026-11-16T09:00")
	act.press("chi", form, number, engine.Rule, given)
	page := act.get("binh", address)
	act.expect(page, http.StatusOK, "Các kết luận đang có hiệu lực", "do Lê Thị Bình giữ hồ sơ được miễn trừ", "<q>Giấy ra viện số 7</q>")
	act.expect(page, http.StatusOK, `id="breakdown" open`)
	act.expectNone(page, "Lê Thị Bình (Một cửa): <b>9 giờ</b>", "Thu hồi kết luận này")

	user := "chi"
	b, site := act.browse(&user)
	b.Open(site + linksOf("chi")[0])
	b.Inspect("ruling")

	revocation := linksOf("chi")[1]
	_, seq, _ := strings.Cut(revocation, "number.revoke=")
	form = act.get("chi", revocation)
	act.expect(form, http.StatusOK, `name="number.revoke" value="`+seq+`" checked`)
	act.press("chi", form, number, engine.Rule, url.Values{"number.revoke": {seq}, "value.reason": {"Nhầm hồ sơ"}})

	page = act.get("binh", address)
	act.expect(page, http.StatusOK, "Lê Thị Bình (Một cửa): <b>9 giờ</b>")
	act.expectNone(page, "Các kết luận đang có hiệu lực")
}

// The case visits the desk twice, without an assigned officer, and is with the leaders in between. A ruling that
// spanned both visits would excuse the leaders' hour too, so the form proposes only the longer visit.
func TestExcuseDelayFormDefaultsToPeriodThatExcludesOtherUnitsSteps(t *testing.T) {
	act := newFixture(t)
	act.load(strings.Replace(wardFile, "head: an,", "parent: lanh-dao, head: an,", 1))
	number := act.fileCase("Trần Thị Nở")
	act.moveAt(1, number, "an", "submit")
	act.moveAt(2, number, "chi", "send_back")
	act.transition(number, "an", engine.Release)
	act.check(act.Advance(t.Context(), hoursOn(96)))

	c, err := act.As(view.Identity{District: "xa-a", Officer: "chi"}).Case(t.Context(), number)
	act.check(err)
	want := map[string]string{"from": "2026-11-16T11:00", "to": "2026-11-20T09:00", "held_by": ""}
	if got := c.Breakdown.Steps[0].Ruling; !maps.Equal(got, want) {
		t.Errorf("the form begins with %v, want %v", got, want)
	}
}

func TestRulingOnAStepThatChangedHandsPresetsNoOfficerAndNoPeriod(t *testing.T) {
	act := newFixture(t)
	act.load(strings.Replace(wardFile, "head: an,", "parent: lanh-dao, head: an,", 1))
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", engine.Claim)
	act.check(act.Advance(t.Context(), hoursOn(24)))
	act.transition(number, "binh", engine.Release)
	act.transition(number, "an", engine.Claim)
	act.check(act.Advance(t.Context(), hoursOn(96)))

	link := regexp.MustCompile(`href="([^"]*\?do=rule&[^"]*)#do"`).FindStringSubmatch(act.get("chi", "/cases/"+number).text)
	if link == nil {
		t.Fatal("Chi is offered no ruling")
	}
	form := act.get("chi", link[1])
	act.expect(form, http.StatusOK, `name="value.held_by" value="" checked`)
	act.expectNone(form, `value="2026-11-16T09:00"`, `value="2026-11-20T09:00"`)

	defaults := url.Values{"value.from": {""}, "value.to": {""}, "value.held_by": {""}, "value.reason": {"Giấy số 7"}}
	act.expect(act.press("chi", form, number, engine.Rule, defaults), http.StatusUnprocessableEntity)
}
