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

// The 7 working days for accepting the complaint end on 11 March, and the 30 days for deciding it on 1 April.
func TestNoticeOfAcceptanceGivesOnlyTheDateOfTheResult(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	p.do(number, "hoa", "propose", nil)
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	says(t, p.page(hoanKiem, "hoa", "/cases/"+number+"/notice"), "Số: ...", "!11/03/2026", "01/04/2026")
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

func TestPapersThatEndOrDelayACaseSayHowToReachTheDesk(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number+"?do=apologise"), "a day off becomes the next working day")
	p.apologise(number)
	p.do(number, "gam", "withdraw", nil)

	const telephone = "Điện thoại của nơi tiếp nhận: 0900 000 100"
	says(t, p.paper(number, "apology"), telephone)
	says(t, p.paper(number, "stop_notice"), telephone, "liên hệ với Trung tâm Phục vụ")
}

func TestMessageCountsTheDocumentsThatAnOfficerDescribed(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "request_supplement", input{engine.KeyItems: []string{"The lease of Mr Ba"}, "reason": "Unproven"})
	p.at("02/03 09:30")
	says(t, p.lastMessage().Text, "- 1 giấy tờ khác; xin liên hệ", "!lease")
}

func TestLaterPapersGiveTheTimeOfReceiptThatTheReceiptGave(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("household-business")
	p.do(number, "gam", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	p.at("03/03 10:00")
	p.do(number, "gam", "supplied", input{"application": engine.OnPaper})
	p.apologise(number)

	for _, kind := range []string{"receipt", "apology"} {
		says(t, p.page(hoanKiem, "gam", "/cases/"+number+"/"+kind), "Thời gian nhận hồ sơ: 10 giờ 00, thứ ba ngày 03/03/2026")
	}
}

func TestReceiptOfAVoidedCaseIsMarked(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "gam", engine.Void, input{"reason": "The wrong procedure"})
	if pending := p.show(number).Pending; pending != nil {
		p.do(number, pending.Confirmers[0].ID, engine.Confirm, nil)
	}
	says(t, p.page(hoanKiem, "gam", "/cases/"+number+"/receipt"), "(đã hủy vì hồ sơ nhập nhầm)")
}

func TestApologyDoesNotRepeatThatARequestWasTakenBack(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	p.at("03/03 10:00")
	p.do(number, "ron", engine.TakeBack, input{"reason": "It is signed"})
	p.at("03/03 11:00")
	says(t, p.lastMessage().Text, "bổ sung nhầm")

	p.apologise(number)
	p.at("03/03 14:00")
	says(t, p.lastMessage().Text, "11/03", "!bổ sung nhầm")
}

// The result missed its due date, Thursday 5 March.
func TestLogbookNotesAWithdrawnResultAndCallsOnlyAPromisedDatePromised(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.at("06/03 09:00")
	p.grant(number)
	p.at("09/03 10:00")
	p.do(number, "gam", "reissue", input{"reason": "The name is wrong"})
	const logbook = "/register?on=2026-03-02"
	says(t, p.page(hoanKiem, "gam", logbook), "Đã thu hồi kết quả ngày 09/03/2026 để làm lại", "05/03/2026 Hạn tính lại:", "!Hẹn lại")

	p.do(number, "ron", "apologise", input{"promised": "2026-03-18", "reason": "It must be printed again"})
	says(t, p.page(hoanKiem, "gam", logbook), "05/03/2026 Hẹn lại: 18/03/2026")
}

func TestApplicantIsToldOfAWithdrawalThatTheDeskRecorded(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "gam", "withdraw", nil)
	p.at("02/03 09:30")

	says(t, p.lastMessage().Subject, number, "rút")
	says(t, p.lastMessage().Text, "Nếu ông, bà không đề nghị việc này")
}
