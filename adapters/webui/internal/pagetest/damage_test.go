package pagetest

import (
	"net/http"
	"strings"
	"testing"
)

func TestCaseListPagesWarnOfCorruptedCaseExactlyOnce(t *testing.T) {
	p := newFixtureWithCity(t)
	broken := p.fileCase("Trần Thị Nở")
	sound := p.fileCase("Trần Thị Mơ")
	p.store.lost = p.id(broken)

	named := "Chưa đầy đủ: dữ liệu của " + broken + " bị hỏng"
	for _, address := range []string{"/", "/reception", "/register"} {
		page := p.get("an", address)
		p.expect(page, http.StatusOK, named)
		if n := strings.Count(page.text, broken); n != 1 {
			t.Errorf("%s names the damaged case %d times", address, n)
		}
	}
	p.expect(p.get(cityAuditor, "/city"), http.StatusOK, named)
	p.expect(p.get(cityAuditor, "/procedures/permit?district=xa-a"), http.StatusOK, named)

	// The only match is not opened at once, because the damaged case may be the one that was meant.
	p.expect(p.get("an", "/cases?q=Tran"), http.StatusOK, sound, "Chưa đầy đủ: dữ liệu của ")
}

func TestCorruptCaseIsNamedInCaseListAndItsPageSaysToContactAdministrator(t *testing.T) {
	p := newFixtureWithCity(t)
	broken := p.fileCase("Trần Thị Nở")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 3, 0)))
	p.check(p.RunOnce(t.Context()))
	p.store.lost = p.id(broken)

	late := p.get(cityAuditor, "/cases")
	p.expect(late, http.StatusOK, "dữ liệu của "+broken+" bị hỏng")

	page := p.get("an", "/cases/"+broken)
	p.expect(page, http.StatusInternalServerError, "Dữ liệu của hồ sơ "+broken+" bị hỏng.", "Hãy báo cho quản trị viên.")
	p.expectNone(page, "thử lại")
}
