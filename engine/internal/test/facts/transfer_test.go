package facts

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

func TestReceivingWardGivesTheFirstReceiptOfATransferredApplication(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.at("03/03 10:00")
	moved := p.transfer(number)
	p.do(moved, "an", "accept", nil)

	const first = "Tiếp nhận lần đầu, trước khi chuyển: 09 giờ 00, thứ hai ngày 02/03/2026"
	says(t, p.page(xuanHuong, "an", "/cases/"+moved+"/receipt"), first, "10 giờ 00, thứ ba ngày 03/03/2026")
	says(t, p.page(xuanHuong, "an", "/cases/"+moved+"/control_sheet"), first)
	says(t, p.paper(number, "receipt"), "!lần đầu")

	download := httptest.NewRecorder()
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/city/excel?period=2026-03", nil)
	request.Header.Set("Accept-Language", "en")
	p.pages(xuanHuong, "huong").ServeHTTP(download, request)
	book, err := excelize.OpenReader(download.Body)
	p.must(err)
	rows, err := book.GetRows("Cases")
	p.must(err)
	if len(rows) != 2 {
		t.Fatalf("the sheet has the rows %q, want a heading and one case", rows)
	}
	says(t, strings.Join(rows[0], "|"), "First received, before the transfer")
	says(t, strings.Join(rows[1], "|"), "03/03/2026", "02/03/2026")
}

// The 3 working days start again with the transfer on Tuesday, and so end on Friday.
func TestFirstWardsPageGivesTheDueDateOfItsNoticeOfTransfer(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.at("03/03 10:00")
	p.do(p.transfer(number), "an", "accept", nil)

	says(t, p.paper(number, "transfer_notice"), "17 giờ 00, thứ sáu ngày 06/03/2026")
	says(t, p.page(hoanKiem, "gam", "/cases/"+number), "Due date after the transfer 17:00 Friday 6 Mar")
}

func TestMessageAboutATransferNamesTheReceivingWardAndItsDesk(t *testing.T) {
	p := newProvince(t, nil)
	file, err := procedures.District(xuanHuong)
	p.must(err)
	p.load(strings.Replace(string(file), "    head: an\n", "    head: an\n    address: 8 phố Cầu\n", 1))
	p.at("02/03 09:01")
	number := p.accepted("household-business")
	p.transfer(number) // on the same day, so that the due date stays
	p.at("02/03 09:30")

	message := p.lastMessage()
	says(t, message.Subject, "Xuân Hương")
	says(t, message.Text, number, "chuyển đến Phường Xuân Hương", "8 phố Cầu", "!12 phố Chợ", "!Hoàn Kiếm")
}

const ditch = "The ditch is ours"

// objectedTo returns an accepted application, in which Ron has noted a neighbour's objection.
func (p *province) objectedTo() string {
	number := p.accepted("household-business")
	p.do(number, "ron", engine.Note, input{"reason": ditch})
	return number
}

func TestReceivingWardReadsWhatWasWrittenBeforeTheTransfer(t *testing.T) {
	p := newProvince(t, nil)
	first := p.objectedTo()
	second := p.transfer(first)
	p.do(second, "binh", "accept", nil)
	p.do(second, "hai", engine.Note, input{"reason": "The ditch is public"})

	const heading = "Written in Hoan Kiem ward before the transfer"
	says(t, p.page(xuanHuong, "hai", "/cases/"+second), heading, ditch)
	says(t, p.page(xuanHuong, "hai", "/cases/"+second+"?history"), "History in Hoan Kiem ward", ditch, "Hoàng Thị Gấm")
	says(t, render.Text(p.show(second), i18n.EN), "History in Hoan Kiem ward, case "+first, ditch)
	says(t, p.page(hoanKiem, "ron", "/cases/"+first+"?history"), "!The ditch is public")

	p.do(second, "hai", "submit", submission)
	says(t, p.page(xuanHuong, "giang", "/cases/"+second), heading, ditch)
	p.mustPassAudit()
}
