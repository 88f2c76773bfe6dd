package pagetest

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/procedures"
)

// Each page fits a phone in both languages, and each paper fits one sheet.
func TestPapersAndCallsInABrowser(t *testing.T) {
	const ward = "phuong-hoan-kiem"
	act := newFixtureOf(t, procedures.Load, notification.New(notification.Config{}))
	file, err := procedures.District(ward)
	act.check(err)
	act.load(string(file))

	send := func(number, officer, event string, input map[string]any) {
		_, err := act.in(ward).Do(t.Context(), number, engine.Command{Event: event, Actor: officer, Input: input})
		act.check(err)
	}
	receive := func(name string) (number string) {
		input := map[string]any{"requester": name, "kind": "correction", "declaration": engine.OnPaper, "phone": "0912 345 678"}
		opening := engine.Opening{Procedure: "civil-status-correction", Command: engine.Command{Actor: "gam", Input: input}}
		opened, err := act.in(ward).OpenCase(t.Context(), opening)
		act.check(err)
		send(opened.Number, "gam", "accept", nil)
		return opened.Number
	}
	lapsed := receive("Âu Văn Một")
	send(lapsed, "nga", "request_supplement", map[string]any{"reason": "Tờ khai chưa ký", "lacks": []string{"declaration"}})
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 35)))
	refused, extended := receive("Âu Thị Hai"), receive("Âu Thị Ba")
	send(refused, "nga", "propose_refusal", map[string]any{"reason": "Sổ hộ tịch ghi đúng"})

	var user string
	b, site := act.browse(&user)
	inspect := func(name, officer, address string) {
		user = ward + ":" + officer
		for _, lang := range []string{"en", "vi"} {
			b.Open(site + "/?lang=" + lang)
			b.Open(site + address)
			b.Inspect(name + "-" + lang)
		}
		if isPaper := strings.HasPrefix(name, "paper"); isPaper && b.Print(name) != 1 {
			t.Errorf("%s needs more than one sheet", name)
		}
	}

	inspect("signing", "bach", "/cases/"+refused)
	inspect("paper-draft", "bach", "/cases/"+refused+"/refusal")
	inspect("paper-lapse", "gam", "/cases/"+lapsed+"/notice")

	inspect("extension", "nga", "/cases/"+extended+"?do=verify")
	b.Eval(`document.querySelector("select[name='value.extend-legal']").selectedIndex = 1`)
	b.Type("Lý do", "Phải tìm sổ hộ tịch cũ")
	b.Submit("In bản trình ký")
	b.Expect("DỰ THẢO TRÌNH KÝ", "thêm 1 ngày làm việc", "Phải tìm sổ hộ tịch cũ")
	b.Submit("Quay lại biểu mẫu")
	b.Submit("Xác nhận")
	b.Inspect("extended-vi")
	b.Submit("In thông báo cho người nộp")
	b.Expect("thêm 1 ngày làm việc")
	inspect("paper-extension", "gam", "/cases/"+extended+"/notice")

	inspect("calls", "gam", "/reception")
	b.Expect("Cần gọi điện 2")
	b.Submit("Đã gọi")
	b.Expect("Cần gọi điện 1")
}
