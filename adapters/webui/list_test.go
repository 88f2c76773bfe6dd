package webui_test

import (
	"bytes"
	"context"
	"html"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/adapters/listfile"
	"github.com/motcua/motcua/engine"
)

const listHeadings = "Mã hồ sơ;Tên thủ tục;Chủ hồ sơ;Phòng ban;Cán bộ xử lý;Trạng thái;Ngày hẹn trả\n"

// Dossier 1 becomes late at the land office, and Binh has it on Monday.
const (
	fridaysList = listHeadings + "H9.1-261102-0001;Cấp đổi sổ;Trần Thị Nở;Đất đai;Mai Đức Tâm;Đang xử lý;11/11/2026\n"
	mondaysList = listHeadings + `H9.1-261102-0001;Cấp đổi sổ;Trần Thị Nở;Một cửa;LÊ THỊ BÌNH;Đang xử lý;11/11/2026
H9.1-261102-0002;Khai sinh;Võ Văn Tư;Tư pháp;Mai Đức Tâm;Đang xử lý;13/11/2026
H9.1-261102-0003;Khai tử;Võ Văn Năm;Một cửa;an.nv;Đang xử lý;16/11/2026
H9.1-261102-0004;Cấp phép;Võ Văn Sáu;Một cửa;Le Thi Binh;Chờ bổ sung;12/11/2026
`
)

// drop uploads lists. parts are pairs of a file's name and its content, or of a check box and "on".
func (act *fixture) drop(officer string, parts ...string) response {
	act.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for pair := range slices.Chunk(parts, 2) {
		if pair[1] == "on" {
			act.check(form.WriteField(pair[0], pair[1]))
			continue
		}
		file, err := form.CreateFormFile("lists", pair[0])
		act.check(err)
		_, err = file.Write([]byte(pair[1]))
		act.check(err)
	}
	act.check(form.Close())
	r := httptest.NewRequestWithContext(context.WithValue(act.t.Context(), userKey{}, officer), http.MethodPost, "/lists", &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r)
	return response{w, html.UnescapeString(w.Body.String())}
}

func (act *fixture) expectNone(got response, words ...string) {
	act.t.Helper()
	for _, w := range words {
		if strings.Contains(got.text, w) {
			act.t.Errorf("the page says %q:\n%s", w, got.text)
		}
	}
}

func newListed(t *testing.T) *fixture {
	act, _ := newAdministered(t)
	act.expect(act.drop("khoa", "ds-2026-11-13.csv", fridaysList, "ds.csv", mondaysList, "applicants", "on"), http.StatusOK, "ds.csv: danh sách ngày 16/11/2026, 4 hồ sơ.")
	return act
}

func TestADroppedListGivesTheDailyReportDesksAndApologies(t *testing.T) {
	act := newListed(t)
	overview := act.get("chi", "/city")
	act.expect(overview, http.StatusOK, "quá hạn từ khi ở Đất đai", `href="/cases/H9.1-261102-0001"`)
	act.expectNone(overview, "Võ Văn Tư")
	act.expect(act.get("chi", "/city?message"), http.StatusOK, "2 hồ sơ quá hạn", "đã quá hạn từ khi ở Đất đai", "- Mai Đức Tâm: H9.1-261102-0002")
	dailyReport := act.get("chi", "/lists")
	act.expect(dailyReport, http.StatusOK, "2 đang quá hạn: mất 10,0 điểm")
	act.expectNone(dailyReport, "Võ Văn Tư", `type="file"`)
	act.expect(act.get("binh", "/"), http.StatusOK, "Trần Thị Nở", "đã quá hạn từ khi ở Đất đai", "2 việc đang chờ", "Chờ nơi khác 1")

	letters := act.get("binh", "/lists/apologies")
	act.expect(letters, http.StatusOK, "2 phiếu xin lỗi", "Kính gửi: Trần Thị Nở", "hẹn trả vào thứ tư ngày 11/11/2026", "Ủy ban nhân dân Xã A xin lỗi")
	act.expectNone(letters, "Võ Văn Tư") // of another unit
	act.expect(act.get("binh", "/lists/apologies?case=H9.1-261102-0003&case=H9.1-261102-0004&reason=Mất+điện&due=2026-11-18"), http.StatusOK,
		"1 phiếu xin lỗi", "Mất điện", "thứ tư ngày 18/11/2026", "H9.1-261102-0004 không cần phiếu")
	act.expect(act.get("binh", "/lists/apologies?due=2026-11-21"), http.StatusOK, "Hãy chọn một ngày làm việc")

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	act.expect(act.get("chi", "/city?message"), http.StatusOK, "Chưa có danh sách hôm nay", "3 hồ sơ quá hạn", "- Chưa xác nhận, cần kiểm tra trước: H9.1-261102-0003")
	act.expect(act.get("chi", "/lists"), http.StatusOK, "Chưa có danh sách hôm nay", "3 đang quá hạn: mất")
	act.expect(act.get("binh", "/"), http.StatusOK, "Theo danh sách ngày 16/11")

	act.expect(act.drop("khoa", "ds.csv", strings.Replace(mondaysList, "Một cửa;an.nv", "Lãnh đạo;", 1)), http.StatusOK)
	act.expect(act.get("chi", "/"), http.StatusOK, "chưa phân công", "Lãnh đạo", "261102-0003")
	act.expectNone(act.get("an", "/"), "261102-0003")
}

func TestALateDossierOfAListIsRemindedOf(t *testing.T) {
	const address, reminded = "/cases/H9.1-261102-0001", "đôn đốc ngày 16/11"
	act, form := newListed(t), url.Values{"do": {engine.Remind}, "from": {"city"}}
	act.expect(act.get("an", "/city"), http.StatusOK, `action="`+address+`"`)
	act.expectNone(act.get("binh", "/city"), engine.Remind)
	act.expect(act.post("binh", address, form), http.StatusForbidden, "Chỉ người đứng đầu đơn vị")
	for range 2 { // a double click
		act.expect(act.post("an", address, form), http.StatusSeeOther)
	}
	if history := act.get("an", "/history").text; strings.Count(history, "hồ sơ của hệ thống chính thức H9.1-261102-0001") != 1 {
		t.Errorf("the register has:\n%s", history)
	}
	for _, page := range []string{"/", address, "/city"} {
		act.expect(act.get("binh", page), http.StatusOK, reminded)
	}
	act.expect(act.post("an", "/cases/H9.1-261102-0004", form), http.StatusConflict, "không có hạn nào đang chạy")

	for day, list := range []string{mondaysList, strings.Replace(mondaysList, "Một cửa;LÊ", "Lãnh đạo;LÊ", 1)} {
		act.check(act.Advance(t.Context(), monday.AddDate(0, 0, day+1)))
		act.expect(act.drop("khoa", "ds.csv", list), http.StatusOK, "Đã đọc 1 danh sách")
		if isOpen := strings.Contains(act.get("binh", "/").text, reminded); isOpen != (day == 0) {
			t.Errorf("after %d days, the reminder is open: %v", day+1, isOpen)
		}
	}
	act.expect(act.audit("an", "/audit"), http.StatusOK, "Nhất quán")
}

func TestADoubtfulListIsAnsweredAndChangesNothing(t *testing.T) {
	act := newListed(t)
	history := func() string { return act.get("khoa", "/history").text }
	before, changed := history(), strings.Replace(mondaysList, "13/11", "20/11", 1)
	for want, parts := range map[string][]string{
		"Hãy chọn tệp":                       {},
		"Các cột có: Lĩnh vực, Tổng":         {"ds.csv", changed, "tong.csv", "Lĩnh vực;Tổng\nĐất đai;3\n"},
		"lớn hơn 32 MB":                      {"ds.csv", strings.Repeat("x", listfile.MaxFile+2<<20)},
		"«2026-11-18» («ds-2026-11-18.csv»)": {"ds.csv", changed, "ds-2026-11-17.csv", changed, "ds-2026-11-18.csv", changed},
		"«UBND xã Sông Mây», còn đây là":     {"ds.csv", strings.Replace(strings.ReplaceAll(changed, "\n", ";UBND xã Sông Mây\n"), "UBND xã Sông Mây", "Cơ quan/đơn vị", 1)},
		"đơn vị khác với «Một cửa»":          {"ds.csv", strings.Replace(mondaysList, "Tư pháp", "Một cửa liên thông", 1)},
		"đã nạp từ trước":                    {"ds (1).csv", mondaysList},
		"«UBND XÃ AN BÌNH», còn đây là":      {"ds.csv", "UBND XÃ AN BÌNH\n" + changed},
		"bắt đầu bằng H9.2":                  {"khac.csv", strings.ReplaceAll(mondaysList, "H9.1", "H9.2")},
		"lịch sử hồ sơ sẽ đổi":               {"ds-2026-11-13.csv", changed},
		"Tệp thiếu 3 trong 4 hồ sơ":          {"ds.csv", fridaysList},
		"cùng ngày ghi khác về 1 hồ sơ":      {"a.csv", changed},
		"ghi tổng số 9 hồ sơ":                {"ds.csv", changed + "Tổng số: 9 hồ sơ\n"},
		"Danh sách không có hồ sơ nào":       {"ds.csv", listHeadings},
		"không biết được hồ sơ nào quá hạn":  {"ds.csv", strings.Replace(mondaysList, "Ngày hẹn trả", "Ngày", 1)},
	} {
		if got := act.drop("khoa", parts...); !strings.Contains(got.text, want) || history() != before {
			t.Fatalf("no %q, or something is stored:\n%s", want, got.text)
		}
	}
	act.expect(act.drop("khoa", "ds-2026-11-12.csv", "UBND XÃ A\n"+fridaysList), http.StatusOK, "chỉ thêm vào lịch sử")
	act.expect(act.drop("khoa", "ds (2).csv", changed), http.StatusOK, "thay cho tệp cùng tên")
	act.expect(act.drop("khoa", "ds.csv", "UBND XÃ AN BÌNH\n"+mondaysList, "anyway", "on"), http.StatusOK, "Đã đọc 1 danh sách")
}

func TestAnAbbreviatedUnitIsTheListedOne(t *testing.T) {
	act, _ := newAdministered(t)
	act.load(strings.Replace(act.districtFile(), "title: Một cửa", "title: TT PVHCC", 1))
	list := listHeadings + "H9.1-261102-0001;Cấp đổi sổ;Trần Thị Nở;Trung tâm Phục vụ hành chính công;;Đang xử lý;11/11/2026\n"
	act.expect(act.drop("khoa", "ds.csv", list), http.StatusOK, "Đã đọc 1 danh sách")
	act.expect(act.get("binh", "/"), http.StatusOK, "chưa phân công", "TT PVHCC", "261102-0001")
}

func TestAListedCaseSaysWhyItIsNotCounted(t *testing.T) {
	act, _ := newAdministered(t)
	list := "Mã hồ sơ;Phòng ban;Trạng thái;Ngày hẹn trả;Ngày kết thúc\nH9.1-261110-0001;Công an;Đã trả kết quả;09/11/2026;10/11/2026\n"
	act.expect(act.drop("khoa", "ds.csv", list), http.StatusOK, "Đã đọc 1 danh sách")
	act.expect(act.get("chi", "/cases/H9.1-261110-0001"), http.StatusOK, "<b>Đã trả kết quả</b>", "vì ngày hẹn trả trước cả ngày tiếp nhận")
}

func TestWhoEntersOutsideAnswersIsOfferedWithTheirOwnUnit(t *testing.T) {
	act := newListed(t)
	act.load(strings.Replace(act.districtFile(), "units:\n", "units:\n  outside: {title: Cơ quan bên ngoài, officers: {hoa: [list_keeper]}}\n  zone: {title: Văn thư, officers: {hoa: {name: Lê Hoa, roles: [list_keeper]}}}\n", 1))
	act.expect(act.get("khoa", "/admin/names"), http.StatusOK, "Lê Hoa, Văn thư")
}

func TestNamesInAListAreMatched(t *testing.T) {
	act := newListed(t)
	act.load(strings.Replace(act.districtFile(), "Mai Văn Khoa", "Lê Thị Bình", 1)) // the unit tells them apart
	act.expect(act.get("khoa", "/city"), http.StatusOK, "2 tên trong danh sách", "Mai Đức Tâm, an.nv")
	done := act.change("/admin/names", url.Values{"name.an.nv": {"an"}, "name.Mai Đức Tâm": {"new officer"}}, "Tên của Nguyễn Văn An trong danh sách")
	act.expect(done, http.StatusOK, "tammd")
	act.expect(act.get("an", "/"), http.StatusOK, "261102-0003")
	act.expect(act.get("tammd", "/"), http.StatusOK, "Võ Văn Tư")

	act.load(strings.Replace(act.districtFile(), "Nguyễn Văn An", "Lê Thị Bình", 1))
	act.expectNone(act.get("binh", "/"), "261102-0001")
	act.expect(act.get("khoa", "/city"), http.StatusOK, "LÊ THỊ BÌNH (Một cửa) (2 người trùng tên)")
	act.change("/admin/names", url.Values{"name.LÊ THỊ BÌNH (Một cửa)": {"binh"}})
	act.expect(act.get("binh", "/"), http.StatusOK, "261102-0001")
	act.expectNone(act.get("an", "/"), "261102-0001")

	act.load(strings.Replace(act.districtFile(), "Mai Đức Tâm", "Mai Đức Tám", 1))
	act.expectNone(act.get("tammd", "/"), "261102-0002")
}

func TestWhoLoadsAndSeesLists(t *testing.T) {
	act := newListed(t)
	act.change("/admin/officer?officer=binh&unit=mot-cua", url.Values{"roles": {"list_keeper"}})
	for who, want := range map[string][3]int{ // the page, a list, the apologies
		"an": {200, 403, 200}, "oanh": {200, 403, 200}, "binh": {200, 200, 200}, "khoa": {200, 200, 403}, "nobody": {403, 403, 403}, "xa-b:an": {200, 403, 404},
	} {
		page := act.get(who, "/city")
		if got := [3]int{page.Code, act.drop(who, "ds.csv", mondaysList).Code, act.get(who, "/lists/apologies").Code}; got != want {
			t.Errorf("%s: %v, want %v", who, got, want)
		}
		if strings.Contains(page.text, "261102") != (want[2] == http.StatusOK) {
			t.Errorf("%s sees:\n%s", who, page.text)
		}
	}
	act.expect(act.get("nobody", "/lists"), http.StatusForbidden)
	act.expect(act.get("xa-b:an", "/lists?district=xa-a"), http.StatusForbidden)
	act.expectNone(act.get("khoa", "/lists"), "261102")
}

// A ward with one person and no procedure, by clicks and without scripts.
func TestAListIsDroppedInTheBrowser(t *testing.T) {
	b := browsertest.Start(t)
	act := newFixtureOf(t, nil)
	act.check(act.Advance(t.Context(), monday))
	act.load("language: 1\ndistrict: xa-a\ntitle: Xã A\ncalendar: vietnam\nroles: {}\nunits: {ubnd: {title: UBND, officers: {khoa: [administrator, auditor]}}}\n")
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		act.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "khoa")))
	}))
	defer s.Close()
	file := filepath.Join(t.TempDir(), "ds.csv")
	act.check(os.WriteFile(file, []byte(mondaysList), 0o600))
	b.Scripts(false)
	b.Open(s.URL + "/city")
	b.Click("Báo cáo")
	b.Submit("Danh sách chính thức")
	b.Upload("Danh sách xuất từ hệ thống", file)
	b.Submit("Đọc danh sách")
	b.Expect("2 hồ sơ quá hạn")
	b.Inspect("lists")
	b.Click("Báo cáo")
	b.Submit("Danh sách chính thức")
	b.Inspect("lists-details")
	b.Submit("In phiếu xin lỗi")
	b.Inspect("lists-apologies")
	b.Submit("Về trang Điều hành")
	b.Submit("Ghép tên với cán bộ")
	b.Type("Mai Đức Tâm", "Thêm làm cán bộ mới")
	b.Submit("Xem trước")
	b.Submit("Thêm và in phiếu mời")
	b.Expect("tammd")
}
