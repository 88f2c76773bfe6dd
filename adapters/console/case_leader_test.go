package console_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// A leader reminds and asks, the officer finds that on the desk and answers, and the leader reads
// the answer in full and accepts it.
func TestLeaderAsksAndAccepts(t *testing.T) {
	p := newFixture(t)
	p.load(strings.Replace(wardFile, "head: an,", "parent: lanh-dao, head: an,", 1))
	number := p.fileCase("Trần Thị Nở")
	p.move(number, "binh", "claim")
	address := "/cases/" + number
	p.expect(p.get("chi", address), http.StatusOK, `<a class="act" href="`+address+"?do="+engine.Remind, ">Yêu cầu giải trình</a>")
	p.press("chi", p.get("chi", address+"?do="+engine.Remind), number, engine.Remind, url.Values{"value.reason": {"Trình trong hôm nay"}})
	p.expect(p.get("binh", "/"), http.StatusOK, "Phạm Chi")
	p.expect(p.get("binh", address), http.StatusOK, "09:00 16/11</small> <q>Trình trong hôm nay</q>")

	p.press("chi", p.get("chi", address+"?do="+engine.AskExplanation), number, engine.AskExplanation, url.Values{"value.reason": {"Vì sao chưa trình?"}})
	p.expect(p.get("binh", "/"), http.StatusOK, `#signs">Giải trình</a>`)
	p.press("binh", p.get("binh", address), number, engine.Explain, url.Values{"value.reason": {"Tôi đi tập huấn"}})

	page := p.get("chi", address)
	p.expect(page, http.StatusOK, "Lê Thị Bình đã giải trình", "Phạm Chi: Vì sao chưa trình?", "<p><q>Tôi đi tập huấn</q></p>", `class="act">Chấp nhận giải trình<`)
	if strings.Count(page.text, `class="act"`) != 1 {
		t.Error("the page has more than one filled button")
	}
	if page = p.press("chi", page, number, engine.AcceptAnswer, nil); page.Code != http.StatusOK || strings.Contains(page.text, "Bình đã giải trình,") {
		t.Errorf("the accepted answer still awaits a review: %d", page.Code)
	}
}
