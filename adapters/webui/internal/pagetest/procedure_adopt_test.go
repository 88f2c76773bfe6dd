package pagetest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

// jurist administers all wards of newProvince, and may read their reports.
const jurist = "tinh:van"

// newProvince returns a province with the given number of wards, the first of which is xa-a. Each ward runs the permit
// and has the administrator Khoa.
func newProvince(t *testing.T, wards int) *fixture {
	p := newFixture(t)
	p.load("language: 1\ndistrict: tinh\ntitle: Tỉnh Sông An\ncalendar: vietnam\n" +
		"units: {so: {title: Sở Tư pháp, officers: {van: {name: Trịnh Thu Vân, roles: [administrator, auditor]}}}}\nroles: {administrator: so, auditor: so}\n")
	file := strings.NewReplacer("officers: {chi:", "officers: {khoa: [administrator], chi:",
		"signer: [lanh-dao]", `signer: [lanh-dao], administrator: [lanh-dao, "tinh:so"], auditor: ["tinh:so"]`).Replace(wardFile)
	p.load(file)
	for i := 2; i <= wards; i++ {
		p.load(strings.NewReplacer("xa-a", fmt.Sprint("xa-", i), "Xã A | Ward A", fmt.Sprint("Xã ", i)).Replace(file))
	}
	return p
}

// newProvinceWithBodies returns a province whose wards have bound their divisions to units. In each ward, "kt" is the
// officer of the economy division.
func newProvinceWithBodies(t *testing.T, wards int) *fixture {
	p := newProvince(t, 1)
	for i := 1; i <= wards; i++ {
		id := fmt.Sprint("xa-", i)
		if i == 1 {
			id = "xa-a" // the fixture has it already
		}
		p.load(fmt.Sprintf(`language: 1
district: %s
title: Xã %d
calendar: vietnam
units:
  mot-cua: {title: Trung tâm, officers: {an: [one_stop]}}
  lanh-dao: {title: Ủy ban, officers: {chi: [signer], em: [clerk]}}
  kt: {title: Phòng Kinh tế, officers: {kt: [officer], tp: [head]}}
  vh: {title: Phòng Văn hóa - Xã hội, officers: {vh: [officer], tv: [head]}}
roles: {one_stop: mot-cua, signer: lanh-dao, clerk: lanh-dao, kinh_te: kt, van_hoa_xa_hoi: vh, administrator: ["tinh:so"], auditor: ["tinh:so"]}
`, id, i))
	}
	return p
}

// decisionAnnex has n tables of two divisions. They raise no question.
func decisionAnnex(n int) (annex string) {
	for i := 1; i <= n; i++ {
		annex += fmt.Sprintf("%[1]d. Cấp phép loại %[1]d (Mã TTHC: 1.9000%02[1]d)\nTT;Nội dung công việc;Trách nhiệm;Thời gian\n"+
			"B1;Tiếp nhận;Bộ phận Một cửa;0,5 ngày\nB2;Phân công;Trưởng phòng;0,5 ngày\nB3;Thẩm định;Chuyên viên Phòng %[2]s;2 ngày\n"+
			"B4;Xác minh;Công an xã;1 ngày\nB5;Ký duyệt;Chủ tịch UBND xã;0,5 ngày\nB6;Đóng dấu;Văn thư;0,5 ngày\nTổng thời gian;;;05 ngày làm việc\n\n",
			i, []string{"Văn hóa - Xã hội", "Kinh tế"}[i%2])
	}
	return annex
}

// A decision takes six actions, without YAML, shell or scripts.
func TestPublishingAndRollingOutProceduresOfLegalDecisionTakesSixUserActions(t *testing.T) {
	const tables, wards = 4, 3
	b, p := browsertest.Start(t), newStandardProvince(t, wards)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who := jurist
		if strings.HasPrefix(r.URL.Path, "/reception") || strings.HasPrefix(r.URL.Path, "/cases") {
			who = "xa-2:an"
		}
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, who)))
	}))
	defer s.Close()
	const first, recorded = "cap-phep-loai-1-1-900001", "Đã ghi cho %d địa phương"
	expectInForce := func(want map[int]int) { // pairs of a procedure and a ward, by version
		t.Helper()
		all, err := p.Operator().Procedures(t.Context())
		p.check(err)
		got := map[int]int{}
		for _, v := range all.Procedures {
			if v.Decision != "" && len(v.Districts) > 0 {
				got[v.Version] += len(v.Districts)
			}
		}
		if !maps.Equal(got, want) {
			t.Fatalf("in force: %v, want %v", got, want)
		}
	}
	b.Scripts(false)
	b.Open(s.URL + "/editor/annex")
	b.Upload("Hoặc chọn tệp", writePage(t, "phu-luc.txt", decisionAnnex(tables)+strings.ReplaceAll(untimedTable, "\t", ";")))
	b.Type("Quyết định", "15/QĐ-UBND ngày 10/11/2026")
	b.Type("Có hiệu lực từ", "2026-11-18")
	b.Submit("Đọc bảng")
	b.Expect(fmt.Sprintf("Đã đọc %d thủ tục; bỏ qua 1 phần", tables))
	b.Submit("Xem trước việc áp dụng")
	b.Expect(fmt.Sprintf("%d thủ tục mới", tables), "có hiệu lực từ 18/11/2026")
	b.Inspect("annex")
	b.Submit("Công bố và áp dụng")
	b.Expect(fmt.Sprintf(recorded, wards))
	expectInForce(map[int]int{})
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	expectInForce(map[int]int{1: tables * wards})

	// The amendment repeats all tables, and moves half a day of the first from one row to another.
	b.Open(s.URL + "/editor/annex?lang=en")
	amended := strings.Replace(strings.Replace(decisionAnnex(tables), "Kinh tế;2 ngày", "Kinh tế;1,5 ngày", 1), "xã;0,5 ngày", "xã;1 ngày", 1)
	b.Upload("Or choose a file", writePage(t, "sua-doi.txt", amended))
	b.Type("Decision", "16/QĐ-UBND")
	b.Submit("Read the tables")
	b.Submit("Preview the adoption")
	b.Expect(fmt.Sprintf("0 new procedures, 1 amended, %d unchanged", tables-1))
	b.Inspect("amendment")
	b.Submit("Publish and put in force")
	expectInForce(map[int]int{1: (tables - 1) * wards, 2: wards})
	b.Open(s.URL + "/reception?lang=vi&procedure=" + first)
	b.Type("Họ tên người nộp", "Trần Thị Nở")
	b.Submit("Tiếp nhận, in")
	b.Expect("Trần Thị Nở", "Cấp phép loại 1")
	p.check(p.RunOnce(t.Context()))

	// Withdraw the whole decision at once, and migrate its open case back to the previous version.
	b.Open(s.URL + "/decision?withdraw&number=" + url.QueryEscape("16/QĐ-UBND"))
	b.Inspect("adopt")
	b.Submit("Xác nhận")
	expectInForce(map[int]int{1: tables * wards})
	b.Submit("Chuyển hồ sơ của phiên bản 2 sang phiên bản 1")
	b.Type("Lý do", "Quyết định đã thu hồi")
	b.Inspect("migrate")
	b.Submit("Chuyển hồ sơ")
	b.Expect("Đã chuyển 1 hồ sơ")

	// With scripts, the table of the next version is checked while it is typed.
	b.Scripts(true)
	b.Open(s.URL + "/editor?lang=en&from=" + first)
	b.Expect("draft of version 3", "Nothing has changed yet")
	b.Type("Time, step 3", "4 days")
	b.Eval(`new Promise((done) => { const look = () => document.querySelector("h1 .danger") ? done() : setTimeout(look, 20); look() })`)
	b.Expect("6 steps adding up to 7 working days, more than", "Compared with version 1")
	b.Inspect("next-version")
}

var confirmation = regexp.MustCompile(`name="sure" value="([^"]*)"`)

func TestRollingOutProcedureVersionToWardsRequiresAdministratorAndConfirmedPreview(t *testing.T) {
	const page = "/procedures/permit/adopt?version=2"
	p := newProvince(t, 3)
	second := source.File{Name: "permit.yaml", Text: []byte(strings.Replace(permit, "version: 1", "version: 2", 1))}
	_, err := admin.For(p.Operator()).Publish(t.Context(), second)
	p.check(err)
	expectVersions := func(want string) {
		t.Helper()
		got := ""
		for _, ward := range []string{"xa-a", "xa-2", "xa-3"} {
			var d view.District
			d, err = p.in(ward).District(t.Context())
			p.check(err)
			got += fmt.Sprint(d.Runs("permit").Version)
		}
		if got != want {
			t.Fatalf("the versions are %s, want %s", got, want)
		}
	}
	confirm := func(who, address string, form url.Values) url.Values {
		t.Helper()
		preview := p.post(who, address, form)
		p.expect(preview, 200, "chưa ghi gì")
		form.Set("sure", confirmation.FindStringSubmatch(preview.text)[1])
		return form
	}
	all := confirm(jurist, page, url.Values{})
	for who, status := range map[string]int{"": 303, "an": 403, "chi": 403, "nobody": 403} {
		p.expect(p.get(who, page), status)
		p.expect(p.post(who, page, all), status)
	}
	for who, status := range map[string]int{"": 303, "nobody": 403, "an": 200} {
		p.expect(p.get(who, "/editor/annex"), status)
		p.expect(p.post(who, "/editor/annex", url.Values{"pasted": {untimedTable}}), status)
	}
	all.Set("district", "xa-2")
	p.expect(p.post(jurist, page, all), 200, "khác lúc xem trước")
	p.expect(p.post(jurist, page, url.Values{"on": {"2026-01-01"}}), http.StatusUnprocessableEntity, "đã qua", `value="2026-01-01"`)
	expectVersions("111")

	p.post(jurist, page, confirm(jurist, page, url.Values{"district": {"xa-2", "xa-3"}}))
	p.expect(p.post("khoa", page, confirm("khoa", page, url.Values{"district": {"xa-2"}})), 200, "Đã ghi cho <b>1 địa phương")
	expectVersions("222")
	p.expect(p.post(jurist, page, confirm(jurist, page, url.Values{})), 200, "Đã ghi cho <b>3 địa phương")
	p.post(jurist, page+"&withdraw", confirm(jurist, page+"&withdraw", url.Values{"district": {"xa-3"}}))
	expectVersions("221")
}

func TestEditorShowsProvinceAdministratorHowDraftDiffersFromProcedureVersionInForce(t *testing.T) {
	p := newProvince(t, 1)
	draft := url.Values{"text": {strings.Replace(permit, "within: 5 working days", "within: 1 working day", 1)}}
	p.expect(p.submit(jurist, "/editor", draft), 200, "So với phiên bản 1", "1 thay đổi")
}

func TestAnnexImportReportsProceduresPublishedButRolledOutToNoDistrict(t *testing.T) {
	p := newProvinceWithBodies(t, 1)
	ofProvince := strings.NewReplacer("loại 1", "của sở", "1.900001", "1.900009", "Chủ tịch UBND xã", "Giám đốc Sở Y tế").Replace(decisionAnnex(1))
	annex := url.Values{"pasted": {decisionAnnex(1) + "THỦ TỤC CẤP TỈNH\n" + ofProvince}, "decision": {"12/QĐ-UBND"}, "from": {"2027-02-01"}}
	annex.Set("show", "preview")
	page := p.post(jurist, "/editor/annex", annex)
	form := annexForm(page)
	form.Set("sure", confirmation.FindStringSubmatch(page.text)[1])
	p.expect(p.post(jurist, "/editor/annex", form), 200, "Đã ghi cho", "1 trên 2 thủ tục đã công bố nhưng chưa đưa đến địa phương nào")
	annex.Set("from", "2027-01-04")
	p.expect(p.post(jurist, "/editor/annex", annex), 200, "vẫn giữ ngày hiệu lực đã công bố")
}

func TestProcedurePageOffersMigratingOpenCasesToNewVersion(t *testing.T) {
	p := newProvince(t, 1)
	p.fileCase("Lê Văn Tám")
	next := source.File{Name: "permit.yaml", Text: []byte(strings.Replace(permit, "version: 1", "version: 2", 1))}
	_, err := admin.For(p.Operator()).Adopt(t.Context(), admin.Adoption{Files: []source.File{next}})
	p.check(err)
	p.check(p.RunOnce(t.Context()))
	p.expect(p.get(jurist, "/procedures/permit"), 200, "Chuyển hồ sơ của phiên bản 1 sang phiên bản 2")
}

func TestEditorAndProcedurePageUseVersionInForceRatherThanLatestPublished(t *testing.T) {
	p := newProvince(t, 1)
	later := strings.NewReplacer("version: 1", "version: 6", "within: 5 working days", "within: 60 working days").Replace(permit)
	_, err := admin.For(p.Operator()).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(later)})
	p.check(err)
	p.expect(p.get(jurist, "/editor?from=permit"), 200, "version: 7", "within: 5 working days", "So với phiên bản 1")
	annex := strings.Replace(decisionAnnex(1), "Cấp phép loại 1 (Mã TTHC: 1.900001)", "Cấp giấy phép", 1)
	p.expect(p.post(jurist, "/editor/annex", url.Values{"pasted": {annex}, "show": {"procedures"}}), 200,
		"procedure: permit\nversion: 7\n", "phiên bản 1 đã công bố")
	if page := p.get(jurist, "/procedures/permit"); page.Code != 200 || strings.Contains(page.text, "60 ngày") {
		t.Errorf("GET /procedures/permit = %d, want 200 without the later version's 60 days:\n%s", page.Code, page.text)
	}
}

func TestConfirmingOutdatedRolloutPreviewSavesNothing(t *testing.T) {
	const page = "/procedures/permit/adopt?version=2"
	p := newProvince(t, 2)
	for _, version := range []string{"version: 2", "version: 3"} {
		file := source.File{Name: "permit.yaml", Text: []byte(strings.Replace(permit, "version: 1", version, 1))}
		_, err := admin.For(p.Operator()).Publish(t.Context(), file)
		p.check(err)
	}
	form := url.Values{"sure": {confirmation.FindStringSubmatch(p.post(jurist, page, url.Values{}).text)[1]}}
	_, err := admin.For(p.in("xa-a")).Adopt(t.Context(), admin.Adoption{Procedure: "permit", Version: 3})
	p.check(err)
	p.expect(p.post(jurist, page, form), http.StatusOK, "khác lúc xem trước, nên chưa ghi gì")
}

func TestRolloutPreviewSaysThatFeeChanges(t *testing.T) {
	p := newProvince(t, 2)
	for i, fee := range []string{"12000", "8000"} {
		text := strings.Replace(permit, "version: 1", fmt.Sprintf("version: %d\nfee: %s", i+2, fee), 1)
		_, err := admin.For(p.Operator()).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(text)})
		p.check(err)
	}
	_, err := admin.For(p.Operator()).Adopt(t.Context(), admin.Adoption{Procedure: "permit", Version: 2})
	p.check(err)

	p.expect(p.get(jurist, "/procedures/permit/adopt?version=3"), http.StatusOK,
		"có hiệu lực ngay: phiên bản 3 thay vì phiên bản 2", "<li>phí: 8.000 đồng thay vì 12.000 đồng</li>")
}

func TestRolloutAfterLegalDateOffersToMigrateOnlyCasesReceivedSince(t *testing.T) {
	p := newProvince(t, 1)
	p.workIn("xa-a") // on 16 November
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	p.workIn("xa-a")
	text := strings.NewReplacer("version: 1", "version: 2", "legal: {basis:", `legal: {from: "2026-11-17", basis:`).Replace(permit)
	_, err := admin.For(p.Operator()).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(text)})
	p.check(err)

	const page = "/procedures/permit/adopt?version=2"
	form := url.Values{"sure": {confirmation.FindStringSubmatch(p.post(jurist, page, url.Values{}).text)[1]}}
	p.expect(p.post(jurist, page, form), http.StatusOK, "received_from=2026-11-17")

	const link = "/procedures/permit/migrate?from=1&to=2&received_from=2026-11-17"
	p.expect(p.post(jurist, link, url.Values{"reason": {"Phí mới"}, "sure": {"1"}}), http.StatusOK,
		"Đã chuyển <b>1 hồ sơ</b>", "trước ngày 17/11/2026 giữ nguyên phiên bản")
}
