package facts

import (
	"testing"

	"github.com/motcua/motcua/engine"
)

const signature = "(Ký và ghi rõ họ tên) "

func TestNoticeOfASuspensionIsACompleteLetter(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	p.do(number, "hoa", "propose", nil)
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	says(t, p.page(hoanKiem, "anh", "/cases/"+number+"?do=suspend"), "The applicant will read this, word for word.")
	p.do(number, "anh", "suspend", input{"reason": "The complainant is in hospital"})

	says(t, p.page(hoanKiem, "hoa", "/cases/"+number+"/notice"), "Kính gửi: Âu Thị Ba",
		"Ủy ban nhân dân Phường Hoàn Kiếm tạm dừng giải quyết", "đến khi căn cứ tạm đình chỉ không còn",
		"Lý do: The complainant is in hospital", "không đồng ý, đề nghị", "CHỦ TỊCH "+signature+"Nguyễn Đức Anh", "!KT.")
}

// The 20 days from 2 March end on Sunday the 22nd, and so on Monday.
func TestNoticeOfALimitedSuspensionGivesItsEnd(t *testing.T) {
	p := newBorough(t)
	number := p.openIn("borough", "licence", "cleo", nil)
	p.do(number, "cleo", "suspend", input{"reason": "A court must rule first"})
	says(t, p.page("borough", "cleo", "/cases/"+number+"/notice"), "kết thúc chậm nhất vào thứ hai ngày 23/03/2026")
}

// The 3 working days end on Thursday 5 March, and 3 more on Tuesday the 10th.
func TestNoticeOfAnExtensionIsACompleteLetter(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("civil-status-correction")
	p.do(number, "nga", "verify", input{"reason": "The old register must be found"})

	says(t, p.paper(number, "notice"), "Tổ Hộ tịch gia hạn thời gian giải quyết hồ sơ nêu trên thêm 3 ngày làm việc.",
		"thứ năm ngày 05/03/2026", "Lý do: The old register must be found", "thứ ba ngày 10/03/2026",
		"0900 000 100", signature+"Phan Quang Minh")
}

func TestNoticeOfALapseIsACompleteLetter(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	p.at("10/04 09:00")

	says(t, p.paper(number, "notice"), "Thông báo về việc đóng hồ sơ", "đóng hồ sơ nêu trên khi chưa có kết quả",
		"đã hết thời hạn", "có quyền nộp lại hồ sơ", signature+"Trần Thị Diệp")
}

func TestNoticeOfAnOrdinaryStepKeepsTheReasonInternal(t *testing.T) {
	p := newBorough(t)
	number := p.openIn("borough", "licence", "cleo", nil)
	p.do(number, "cleo", "submit", nil)
	says(t, p.page("borough", "mia", "/cases/"+number+"?do=announce"), "but without this reason")
	p.do(number, "mia", "announce", input{"reason": "A neighbour has complained"})
	says(t, p.page("borough", "mia", "/cases/"+number+"/notice"), "public inspection begins", "!neighbour")
}
