package pagetest

import (
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine"
)

// The desk's time budget is the 23 working hours until Wednesday's close. An has the case for 32 hours, until Friday at
// 09:00, and Bình for four. So the overrun is 13 hours. An missed his date by nine, and a finding names him for the
// handover that cost the other four. The last 13 of his hours began on Wednesday at 12:00.
func TestTimeBreakdownShowsOverrunOfStepSharedByTwoOfficers(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "an", engine.Claim)

	act.check(act.Advance(t.Context(), hoursOn(96)))
	_, err := act.Operator().Do(t.Context(), number, engine.Command{
		Event: engine.Assign, Actor: "an",
		Input: map[string]any{"officer": "binh", engine.KeyReason: "Bận việc khác"},
	})
	act.check(err)

	picture := act.expectPath(101, number, "Nguyễn Văn An (Một cửa) 0-96 over at 51", "Lê Thị Bình (Một cửa) 96-101")
	overrun := map[string]time.Duration{}
	for _, lane := range picture.Lanes {
		overrun[lane.Short] = lane.Overrun
	}
	// The step took 36 of 23 hours, and An passed the case on after 32 of them.
	want := map[string]time.Duration{"Nguyễn Văn An": 13 * time.Hour, "Lê Thị Bình": 0}
	if diff := cmp.Diff(want, overrun); diff != "" {
		t.Errorf("excess by lane (-want +got):\n%s", diff)
	}

	act.expect(act.get("an", "/cases/"+number), http.StatusOK,
		`id="breakdown">`, "</small> 36 giờ</td>", `<b class="danger">13 giờ</b>`,
		"</small> 23 giờ (phần còn lại của ngày đầu + 2 ngày làm việc)</td>",
		"Nguyễn Văn An (Một cửa): <b>13 giờ</b> <small>Trễ hạn trong lượt xử lý của mình (9 giờ); chuyển hồ sơ đi mà chưa xử lý (4 giờ).</small>",
		`<th scope="row">Lê Thị Bình (Một cửa)</th>`, `<td class="figure danger">9 giờ</td>`,
		"<span>20/11/2026 09:00 – 20/11/2026 14:00</span> <b>4 giờ</b> <span>Lê Thị Bình (Một cửa)</span>")

	user := "an"
	b, site := act.browse(&user)
	b.Open(site + "/cases/" + number)
	b.Eval(`document.querySelector("#breakdown").open = true`)
	b.Inspect("breakdown")
}
