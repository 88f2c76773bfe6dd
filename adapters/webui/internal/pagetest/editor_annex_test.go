package pagetest

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

const annexURL = "/editor/annex"

// landAnnex raises four questions. They concern its second column of times, the actor of lines 4 and 13, the step
// without an actor in line 5, and the total of line 16, whose steps take only 4 days.
const landAnnex = `1. Cấp đổi Giấy chứng nhận
TT;Nội dung công việc;Trách nhiệm;Thời gian;Thời hạn ở miền núi
B1;Tiếp nhận;Bộ phận Một cửa;1 ngày;1 ngày
B2;Thẩm định;Cơ quan chuyên môn về đất đai cấp xã;2 ngày;4 ngày
B3;Cung cấp thông tin thửa đất;;1 ngày;1 ngày
B4;Xác định số thuế;Cơ quan thuế;1 ngày;1 ngày
B5;Ký Giấy chứng nhận;Chủ tịch UBND xã;1 ngày;1 ngày
B6;Đóng dấu;Văn thư;1 ngày;1 ngày
Tổng thời gian;;;7 ngày làm việc;9 ngày làm việc
2. Đính chính Giấy chứng nhận
TT;Nội dung công việc;Trách nhiệm;Thời gian;Thời hạn ở miền núi
B1;Tiếp nhận;Bộ phận Một cửa;1 ngày;1 ngày
B2;Thẩm định;Cơ quan chuyên môn về đất đai cấp xã;1 ngày;3 ngày
B3;Ký đính chính;Chủ tịch UBND xã;1 ngày;1 ngày
B4;Đóng dấu;Văn thư;1 ngày;1 ngày
Tổng thời gian;;;5 ngày làm việc;7 ngày làm việc
`

// annexForm returns what a browser would send of the worksheet on a page, without any button.
func annexForm(page response) url.Values { return sent(page, "tab") }

// pressAnnex sends the worksheet on a page with more fields, which are pairs of names and values.
func (act *fixture) pressAnnex(officer string, page response, fields ...string) response {
	form := annexForm(page)
	form.Del("shown_to") // tests of permissions send one officer's page as another
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	return act.post(officer, annexURL, form)
}

// buttonValues returns the values of the buttons on a page that have a name.
func buttonValues(page response, name string) (values []string) {
	for e := range parsePage(page).Descendants() {
		if e.Data == "button" && attribute(e, "name") == name {
			values = append(values, attribute(e, "value"))
		}
	}
	return values
}

// confirmAll accepts what the import proposes in each open question of a page. It gives a step that names nobody to an
// officer.
func (act *fixture) confirmAll(officer string, page response) response {
	act.t.Helper()
	for _, rows := range buttonValues(page, "confirm") {
		fields := []string{"confirm", rows}
		if roles := annexForm(page)["owner."+rows]; len(roles) > 0 && roles[0] == "" {
			fields = append(fields, "owner."+rows, "officer")
		}

		page = act.pressAnnex(officer, page, fields...)
		act.expect(page, http.StatusOK)
	}
	return page
}

// uploadWorksheet sends a file with the form for a corrected worksheet on a page.
func (act *fixture) uploadWorksheet(officer string, page response, file []byte) response {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	fields := sent(page, "annex")
	fields.Set("upload", "1")
	fields.Del("annex")
	for name := range fields {
		act.check(form.WriteField(name, fields.Get(name)))
	}
	part, err := form.CreateFormFile("annex", "worksheet.xlsx")
	act.check(err)
	_, err = part.Write(file)
	act.check(err)
	act.check(form.Close())

	r := httptest.NewRequestWithContext(act.t.Context(), http.MethodPost, annexURL, &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	return act.send(officer, r)
}

// publishedFiles returns the files of the procedures that name a decision, by their names.
func (act *fixture) publishedFiles() map[string]string {
	all, err := act.Operator().Procedures(act.t.Context())
	act.check(err)

	files := map[string]string{}
	for _, version := range all.Procedures {
		if version.Decision != "" {
			doc, err := act.Operator().Procedure(act.t.Context(), version.Procedure, version.Version)
			act.check(err)
			files[version.Procedure] = string(doc.File)
		}
	}
	return files
}

func TestAnnexImportPublishesSameProceduresWhetherCorrectedInBrowserOrExcel(t *testing.T) {
	inBrowser := newProvinceWithBodies(t, 1)
	user := jurist
	b, site := inBrowser.browse(&user)
	b.Scripts(false)
	b.Open(site + annexURL + "?lang=en")
	b.Type("Paste the tables", landAnnex)
	b.Type("Decision", "12/QĐ-UBND")
	b.Submit("Read the tables")
	b.Expect("2 procedures read, 4 questions left", "0 procedures are ready")
	b.Submit("Confirm") // the column
	b.Type("Role", "Officer, Economy")
	b.Submit("Confirm") // the actor
	b.Type("Role", "Head, Economy")
	b.Submit("Confirm") // the step that names nobody
	b.Expect("1 question left", "1 procedure is ready")

	b.Type("Procedure", "Line 1:")
	b.Submit("Show its rows")
	b.Submit("Edit line 4")
	b.Type("Nội dung công việc", "Thẩm định, kiểm tra thực địa")
	b.Type("Intermediate result", "Biên bản kiểm tra")
	b.Inspect("annex-row")
	b.Submit("See and correct the table")
	b.Submit("Edit line 13")
	b.Submit("Add a row below")
	b.Type("Nội dung công việc", "Soát xét")
	b.Type("Trách nhiệm", "Trưởng phòng Kinh tế")
	b.Type("Thời gian", "1 ngày")
	b.Type("Thời hạn ở miền núi", "1 ngày")
	b.Submit("Update this row")
	b.Expect("2 procedures are ready", "The steps add up to 5 ngày làm việc")

	// Another deciding step raises a question of its own.
	b.Click("Decides, line 15")
	b.Submit("Check the changes")
	b.Expect("1 question left", "signed in the step “Đóng dấu”")
	b.Submit("Confirm")
	b.Submit("Preview the adoption")
	b.Submit("Publish and put in force")
	b.Expect("Recorded for 1 district")

	inWorkbook := newProvinceWithBodies(t, 1)
	page := inWorkbook.post(jurist, annexURL, url.Values{"pasted": {landAnnex}, "decision": {"12/QĐ-UBND"}})
	workbook := inWorkbook.pressAnnex(jurist, page, "download", "1").Body.Bytes()
	page = inWorkbook.uploadWorksheet(jurist, page, correctLandWorkbook(inWorkbook, workbook))
	inWorkbook.pressAnnex(jurist, page, "show", "preview", "publish", "1")

	got := inBrowser.publishedFiles()
	want := inWorkbook.publishedFiles()
	if len(got) != 2 || len(want) != 2 {
		t.Fatalf("the browser published %d procedures and the workbook %d, want 2 each", len(got), len(want))
	}
	for name := range want {
		if got[name] != want[name] {
			t.Errorf("the browser gives\n%s\nand the workbook\n%s", got[name], want[name])
		}
	}
}

func TestAnnexImportButtonsStayEnabledAfterDownloadingWorksheetOrOpeningEditor(t *testing.T) {
	user := jurist
	b, site := newProvince(t, 1).browse(&user)
	b.Open(site + annexURL + "?lang=en")
	b.Type("Paste the tables", plainAnnex)
	b.Submit("Read the tables")

	// The forms are submitted but not sent, so that the browser saves no file and opens no tab.
	b.Eval(`addEventListener("submit", (e) => e.preventDefault())`)
	for _, button := range []string{"Download the worksheet", "Try it in the editor"} {
		b.Click(button)
		const disabled = `new Promise((f) => setTimeout(f)).then(() => document.querySelectorAll("button:disabled").length)`
		if got := b.Eval(disabled); got != "0" {
			t.Fatalf("“%s” has disabled %s buttons, want 0", button, got)
		}
	}

	// The ward is not ready, and the preview still names the procedure.
	b.Open(site + annexURL + "?lang=en")
	b.Type("Paste the tables", plainAnnex)
	b.Submit("Read the tables")
	b.Submit("Preview the adoption")
	b.Expect("Ward A: bind “kinh_te” to a unit", "New procedures that would be published Cấp phép đào đường")
	b.Inspect("annex-refused")
}

// correctLandWorkbook makes in the workbook of landAnnex the corrections that the test above makes in the browser.
func correctLandWorkbook(act *fixture, workbook []byte) []byte {
	report, err := annex.Read(act.t.Context(), workbook, annex.Options{})
	act.check(err)

	var rows []annex.Row
	for _, row := range report.Worksheet.Rows {
		switch {
		case row.Kind == annex.KindColumns:
			row.IsChecked = true
		case row.Kind == annex.KindActor && row.Line == 4:
			row.Owner = "officer@kinh_te"
		case row.Kind == annex.KindActor:
		case row.Line == 4:
			row.Cells[1] = "Thẩm định, kiểm tra thực địa"
			row.Issues = "Biên bản kiểm tra"
		case row.Line == 5:
			row.Owner = "head@kinh_te"
		case row.Line == 14:
			added := []string{"", "Soát xét", "Trưởng phòng Kinh tế", "1 ngày", "1 ngày"}
			rows = append(rows, annex.Row{Kind: annex.KindStep, Cells: added})
			row.Decides = false
		case row.Line == 15:
			row.Decides = true
			row.IsChecked = true
		}
		rows = append(rows, row)
	}

	corrected, err := (&annex.Worksheet{Rows: rows}).File("corrected.xlsx", i18n.VI)
	act.check(err)
	return corrected
}

// A procedure with an open question is not published, and neither is any without a decision or without the right.
func TestPublishingAnnexRequiresAnsweredQuestionsDecisionNumberAndPermission(t *testing.T) {
	p := newProvince(t, 1)
	page := p.post(jurist, annexURL, url.Values{"pasted": {decisionAnnex(2) + strings.ReplaceAll(treeAnnex, "\t", ";")}})
	p.expect(page, http.StatusOK, "Đã đọc 3 thủ tục", "2 thủ tục đã sẵn sàng")
	page = p.pressAnnex(jurist, page, "show", "preview")
	p.expect(page, http.StatusUnprocessableEntity, "Xã A: hãy gán “kinh_te”", "vì còn câu hỏi: 1 thủ tục", "chặt hạ cây xanh")
	p.expect(p.pressAnnex(jurist, page, "publish", "1"), http.StatusUnprocessableEntity, "Hãy điền vào đây")

	publish := []string{"publish", "1", "decision", "12/QĐ-UBND"}
	for who, status := range map[string]int{"": 303, "nobody": 403, "an": 200, "khoa": 200} {
		got := p.pressAnnex(who, page, publish...)
		p.expect(got, status)
		p.expectNone(got, `name="publish"`, `name="sure"`, `value="preview"`)
		if isWorkbook := strings.HasPrefix(p.pressAnnex(who, page, "download", "1").text, "PK"); isWorkbook != (status == 200) {
			t.Errorf("%q gets a workbook: %t", who, isWorkbook)
		}
	}

	form := annexForm(page)
	form.Set("publish", "1")
	form.Set("decision", "12/QĐ-UBND")
	p.expect(p.get(jurist, annexURL+"?"+form.Encode()), http.StatusOK)
	if files := p.publishedFiles(); len(files) != 0 {
		t.Fatalf("%d procedures were published too early", len(files))
	}

	// The command's --accept has no counterpart in the form.
	p.expect(p.pressAnnex(jurist, page, append(publish, "accept", "1")...), http.StatusSeeOther)
	files := p.publishedFiles()
	if len(files) != 2 || files["cap-phep-loai-1-1-900001"] == "" || files["cap-phep-loai-2-1-900002"] == "" {
		t.Errorf("published: %v", files)
	}
}

// An office counts as bound as soon as a district binds it to a unit, even if no procedure in force uses it yet.
func TestAnnexImportWarnsOfOfficeThatNoDistrictMapsToUnit(t *testing.T) {
	const unbound = "Chưa địa phương nào gắn"
	p := newProvince(t, 1)
	page := p.confirmAll(jurist, p.post(jurist, annexURL, url.Values{"pasted": {landAnnex}}))
	p.expect(p.pressAnnex(jurist, page, "show", "actors"), http.StatusOK, unbound, "Thuế (thue)")
	// The preview is refused, because the ward has not bound its own roles either.
	p.expect(p.pressAnnex(jurist, page, "show", "preview"), http.StatusUnprocessableEntity, unbound, "Thuế (thue)")

	p.load("language: 1\ndistrict: xa-b\ncalendar: vietnam\nunits: {doi: {title: Đội thuế, officers: {ba: [officer]}}}\n" +
		`roles: {thue: doi, administrator: ["tinh:so"]}`)
	for _, tab := range []string{"actors", "preview"} {
		p.expectNone(p.pressAnnex(jurist, page, "show", tab), unbound)
	}
}

// Every table of an annex is either imported or reported as left out. The form keeps the text of a refused annex.
func TestAnnexImportReportsEveryTableAsReadOrSkipped(t *testing.T) {
	testenv.NeedFull(t)
	p := newFixture(t)
	post := func(text string) response { return p.post("an", annexURL, url.Values{"pasted": {text}}) }
	amendment := strings.Replace(treeAnnex, "cấp phép chặt hạ cây xanh (Mã TTHC: 1.002693)", "cấp giấy phép", 1)
	page := post(strings.Repeat(treeAnnex, 12) + untimedTable + amendment)
	p.expect(page, 200, "Đã đọc 13 thủ tục", "cộng lại là 4 ngày", "bỏ qua 1 phần", "Dòng 98", "xét tuyển")

	// A title opens its procedure, whose file is then in the form for the editor.
	page = p.pressAnnex("an", p.confirmAll("an", page), "show", "procedures")
	p.expect(page, 200, "13 thủ tục đã sẵn sàng", "phiên bản 1 đã công bố")
	titles := buttonValues(page, "open")
	p.expect(p.pressAnnex("an", page, "open", titles[11]), 200, "procedure: cap-phep-chat-ha-cay-xanh-1-002693-12\n")
	p.expect(p.pressAnnex("an", page, "open", titles[12]), 200, "procedure: permit\nversion: 2\n")

	p.expect(post("%PDF-1.7 Quyết định"), http.StatusUnprocessableEntity, "hãy lưu thành .docx", "%PDF-1.7 Quyết định</textarea>")
	p.expect(post(" "), http.StatusUnprocessableEntity, "Hãy dán bảng")
	p.expect(post("Kính gửi"), 200, "Đã đọc 0 thủ tục", "bỏ qua 1 phần", "Kính gửi</textarea>")

	withheld := p.sendSignedOut(p.upload(annexURL, url.Values{"pasted": {untimedTable}}, scan()), p.cookiesOf("an")...)
	p.expect(p.get("an", withheld), 200, "xét tuyển")
}

func TestUndetectedAnnexHeadingCanBeMarkedManually(t *testing.T) {
	p := newFixture(t)
	page := p.post("an", annexURL, url.Values{"pasted": {strings.Replace(decisionAnnex(1), ";Thời gian\n", ";Số ngày\n", 1)}})
	p.expect(page, http.StatusOK, "Đã đọc 0 thủ tục")
	p.expect(p.pressAnnex("an", page, "kind.1", "heading"), http.StatusOK, "Đã đọc 1 thủ tục")
}

// The worksheet of a form is checked like a file, and a refusal does not lose it.
func TestAnnexImportRejectsInvalidWorksheetWithoutLosingEarlierAnswers(t *testing.T) {
	const refused = http.StatusUnprocessableEntity
	p := newFixture(t)
	page := p.confirmAll("an", p.post("an", annexURL, url.Values{"pasted": {landAnnex}}))
	p.expect(p.pressAnnex("an", page, "owner.0", "king"), refused, "“king”", "2 thủ tục đã sẵn sàng")
	p.expect(p.uploadWorksheet("an", page, []byte("%PDF-1.7")), refused, "2 thủ tục đã sẵn sàng")

	forged := []string{"kind.9999", "step", "cell.8.999999999", "x", "cell.8.-1", "x", "edit", "9999", "add", "-", "part", "x"}
	p.expect(p.pressAnnex("an", page, forged...), http.StatusOK, "2 thủ tục đã sẵn sàng")
	rows := 16
	if !testenv.Full() {
		rows = 1
	}
	for row := range rows {
		for _, kind := range []string{"actor", "columns", "heading", "title", "alternative", "wait", ""} {
			got := p.pressAnnex("an", page, fmt.Sprint("kind.", row), kind, "edit", fmt.Sprint(row))
			if got.Code != http.StatusOK && got.Code != refused {
				t.Errorf("row %d as %q: status %d", row, kind, got.Code)
			}
		}
	}

	var bomb bytes.Buffer
	compressor, err := flate.NewWriter(&bomb, flate.BestSpeed)
	p.check(err)
	_, err = compressor.Write(make([]byte, annex.MaxFile+1000))
	p.check(err)
	p.check(compressor.Close())
	for _, packed := range []string{"not packed", base64.RawURLEncoding.EncodeToString(bomb.Bytes())} {
		p.expect(p.pressAnnex("an", page, "worksheet", packed), refused)
	}
}

func TestAnnexImportOfPlainProseExplainsThatOnlyTablesCanBeImported(t *testing.T) {
	const prose = "1. Cấp lại giấy phép\nBước 1: Bộ phận Một cửa tiếp nhận.\nBước 2: Chủ tịch UBND xã ký duyệt.\n"
	p := newFixture(t)

	page := p.post("an", annexURL, url.Values{"pasted": {prose}})
	p.expect(page, http.StatusOK, "Không thấy thủ tục nào. motcua chỉ đọc được bảng", "hãy chép chúng vào một bảng")
}

// A province's annex has some 2,000 rows, but its form has inputs only for those on show.
func TestLongAnnexFormHasInputsOnlyForVisibleRows(t *testing.T) {
	testenv.NeedFull(t)
	p := newFixture(t)
	var text strings.Builder
	for i := 1; i <= 20; i++ {
		fmt.Fprintf(&text, "%[1]d. Cấp phép loại %[1]d\nTT;Nội dung công việc;Trách nhiệm;Thời gian\n", i)
		text.WriteString("B1;Ký duyệt;Chủ tịch UBND xã;1 ngày\nTổng thời gian;;;1 ngày làm việc\n")
		text.WriteString(strings.Repeat("Ghi chú: "+strings.Repeat("hồ sơ được lưu tại bộ phận lưu trữ, ", 15)+"\n", 120))
	}

	page := p.post("an", annexURL, url.Values{"pasted": {text.String()}})
	if form := annexForm(page); len(form) > 200 {
		t.Errorf("the form has %d inputs", len(form))
	}
	p.expect(p.pressAnnex("an", page, "open", "2400"), http.StatusOK, "Đã đọc 20 thủ tục", `name="kind.2400"`)
}

func TestAnnexImportQuestionsCanBeAnsweredInBrowser(t *testing.T) {
	// The questions about the column and the actor are the only ones of the first procedure. The second procedure has
	// three more, and the third has two.
	answerAnnexInBrowser(t, annexAnswers{
		file:       testenv.Root(t) + "/adapters/annex/testdata/questions.csv",
		procedures: 3,
		questions:  7,
		roles:      []string{"Chuyên viên Kinh tế"},
		withheld:   2,
	})
}

func TestSampleAnnexImportQuestionsCanBeAnsweredInBrowser(t *testing.T) {
	answerAnnexInBrowser(t, annexAnswers{
		file:       testenv.Shared(t, "definitions/annexes/quang-ninh-295-communes.docx"),
		procedures: 26,
		questions:  5,
		roles:      []string{"Chuyên viên Kinh tế", "Lãnh đạo phòng Kinh tế"},
		withheld:   2,
	})
}

// annexAnswers describes an annex whose first question is about its second column of times, and whose next questions
// are about actors.
type annexAnswers struct {
	file                  string
	procedures, questions int
	roles                 []string // the answers to the questions about actors
	withheld              int      // procedures that still have a question after those answers
}

// answerAnnexInBrowser uploads an annex, answers its first questions, and publishes the procedures that are then ready.
func answerAnnexInBrowser(t *testing.T, c annexAnswers) {
	user := jurist
	b, site := newProvinceWithBodies(t, 3).browse(&user)
	b.Scripts(false)
	b.Open(site + annexURL + "?lang=en")
	b.Upload("Or choose a file", c.file)
	b.Submit("Read the tables")
	b.Expect(fmt.Sprintf("%d procedures read, %d questions left", c.procedures, c.questions))
	b.Inspect("annex-questions-en")

	b.Open(site + annexURL + "?lang=vi")
	b.Upload("Hoặc chọn tệp", c.file)
	b.Submit("Đọc bảng")
	b.Submit("Xác nhận") // the column
	for _, role := range c.roles {
		b.Type("Vai trò", role)
		b.Submit("Xác nhận")
	}
	b.Expect(fmt.Sprintf("còn %d câu hỏi", c.questions-1-len(c.roles)))
	b.Expect(fmt.Sprintf("%d thủ tục đã sẵn sàng", c.procedures-c.withheld))
	b.Inspect("annex-questions-vi")

	b.Submit("Người thực hiện")
	b.Inspect("annex-actors")
	b.Submit(fmt.Sprint("Thủ tục ", c.procedures))
	b.Inspect("annex-procedures")
	b.Submit("Xem trước việc áp dụng")
	b.Inspect("annex-preview")
	b.Submit("Công bố và áp dụng")
	b.Expect("Đã ghi cho 3 địa phương", fmt.Sprintf("vì còn câu hỏi: %d thủ tục", c.withheld))
}
