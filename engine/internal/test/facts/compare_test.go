package facts

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// anyPage is like page, but returns the HTML, whatever the response's status.
func (p *province) anyPage(district, officer, address string) string {
	request := httptest.NewRequestWithContext(p.t.Context(), http.MethodGet, address, nil)
	request.Header.Set("Accept-Language", "en")
	response := httptest.NewRecorder()
	p.pages(district, officer).ServeHTTP(response, request)
	return response.Body.String()
}

func TestChosenTimeWardAndMonthAreKeptByTheLinks(t *testing.T) {
	p, _, late := reportedMarch(t)
	says(t, p.anyPage(hoanKiem, "anh", "/city?period=2026-03&at=2026-04-01"),
		"missed_in=2026-03&amp;at=2026-04-01", "period=2026-03&amp;at=2026-04-01\">Download for Excel")

	const chosen = "?district=" + hoanKiem + "&amp;period=2026-03"
	says(t, p.anyPage(hoanKiem, "anh", "/city?district="+hoanKiem+"&period=2026-03"), `"/procedures`+chosen)
	says(t, p.anyPage(hoanKiem, "anh", "/procedures?district="+hoanKiem+"&period=2026-03"),
		`"/procedures/household-business`+chosen)
	says(t, p.anyPage(hoanKiem, "anh", "/cases/"+late+"?entry=2"), `type="date" name="at" value="2026-03-09"`)
}

func TestProvinceComparesItsWardsOnOneProcedure(t *testing.T) {
	p := newProvince(t, nil)
	application := applications["household-business"].input
	for range 2 {
		number := p.openIn(xuanHuong, "household-business", "binh", application)
		p.do(number, "binh", "accept", nil)
	}
	p.at("02/04 09:00") // both are late

	city, err := p.in("thanh-pho").District(t.Context())
	p.must(err)
	leader := *city.Unit("uy-ban").Head
	says(t, p.page("thanh-pho", leader, "/procedures/household-business?period=2026-03"),
		"Hoan Kiem ward 0 0 – –", "Xuan Huong ward 2 2 0.0%", "Xuan Huong ward: 2 cases are pending")
	says(t, p.page(hoanKiem, "anh", "/procedures/household-business?period=2026-03"), "!0.0%")
	says(t, p.page("thanh-pho", leader, "/coverage"),
		"The version in force in each district Procedure Hoan Kiem ward Xuan Huong ward", "!See 2")
}

func TestPagesRefuseATimeThatHasNotCome(t *testing.T) {
	p := newProvince(t, nil)
	number := p.shop()
	for _, page := range []string{"/city", "/city/excel", "/cases", "/cases/" + number} {
		says(t, p.anyPage(hoanKiem, "anh", page+"?at=2026-03-03"), "2026-03-03 has not come yet", "02/03/2026 09:00")
	}
	says(t, p.page(hoanKiem, "anh", "/city?at=2026-03-02"), "As of today")
}
