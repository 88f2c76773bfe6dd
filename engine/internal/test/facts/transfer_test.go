package facts

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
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
