package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// The procedure would ask the leaders for their opinion only on a high building. Bình asks them anyway, gives them
// more time, and then recalls the request.
func TestOfficerCanSendExtendAndRecallOpinionRequest(t *testing.T) {
	const consult = `  consult:
    owner: desk
    waits_for: child
    duty: Chờ ý kiến | Wait for opinions
    within: 5 working days
    opens:
      height: {at: signer, within: 3 working days, when: "has(data.floors) && data.floors > 7"}
    transitions:
      heard: {title: Có ý kiến | Heard, after: all children, to: sign}
  supplement:
`
	amend := strings.NewReplacer("  supplement:\n", consult, "receipt, to: sign", "receipt, to: consult")
	act := newFixtureWith(t, amend.Replace(permit))
	number := act.fileCase("Trần Thị Nở")
	address := "/cases/" + number
	given := url.Values{"value.request": {"height"}, "value.reason": {"Nhà sát đường điện"}}

	act.expectNone(act.get("chi", address), "?do="+engine.AskRequest)
	form := act.get("binh", address+"?do="+engine.AskRequest)
	act.expect(form, http.StatusOK, `value="height" required> Người ký`, "Lãnh đạo, lấy thêm ý kiến")
	act.press("binh", form, number, engine.AskRequest, given)
	act.check(act.Advance(t.Context(), hoursOn(1)))
	act.expect(act.get("binh", address), http.StatusOK, "hạn 19/11/2026", "Gia hạn</a>", "Thu hồi</a>")

	user := "binh"
	b, site := act.browse(&user)
	b.Open(site + address + "?do=" + engine.AskRequest + "#do")
	b.Inspect("request")

	// A refused form keeps what was typed.
	form = act.get("binh", address+"?do="+engine.ExtendRequest)
	act.expect(form, http.StatusOK, `value="height" checked`)
	given.Set("value.due", "2026-11-18")
	form = act.press("binh", form, number, engine.ExtendRequest, given)
	act.expect(form, http.StatusUnprocessableEntity, "phải sau", "Nhà sát đường điện</textarea>")
	given.Set("value.due", "2026-11-26")
	act.press("binh", form, number, engine.ExtendRequest, given)
	act.expect(act.get("binh", address), http.StatusOK, "hạn 26/11/2026")

	given.Del("value.due")
	act.press("an", act.get("an", address+"?do="+engine.RecallRequest), number, engine.RecallRequest, given)
	act.expectNone(act.get("binh", address), "Gia hạn</a>", "Thu hồi</a>")

	// The timeline must not show the recalled request as finished.
	act.check(act.Advance(t.Context(), hoursOn(2)))
	page := act.get("binh", address)
	act.expect(page, http.StatusOK, "Đã thu hồi")
	act.expectNone(page, "Đã xong", "đã trả lời: ")
}
