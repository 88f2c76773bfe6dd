package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// plainAnnex raises no question. In its worksheet the actors are rows 0 to 3, the title is 4, and the steps are 7 to 10.
const plainAnnex = `1. Cấp phép đào đường
TT;Nội dung công việc;Trách nhiệm;Thời gian
B1;Tiếp nhận;Bộ phận Một cửa;1 ngày
B2;Thẩm định;Chuyên viên Phòng Kinh tế;2 ngày
B3;Ký duyệt;Chủ tịch UBND xã;1 ngày
B4;Đóng dấu;Văn thư;1 ngày
Tổng thời gian;;;5 ngày làm việc
`

// annexSession is a user who corrects an annex, with the page that they see.
type annexSession struct {
	*fixture
	page response
}

// openAnnex pastes plainAnnex with some replacements, which are pairs of old and new texts.
func openAnnex(p *fixture, replacements ...string) *annexSession {
	pasted := strings.NewReplacer(replacements...).Replace(plainAnnex)
	return &annexSession{fixture: p, page: p.post("an", annexURL, url.Values{"pasted": {pasted}})}
}

// press fills in inputs and presses a button. The fields are pairs of a name and a value, and the page must have all
// those names. If two inputs have the same name, press fills in the first, which belongs to a question.
func (s *annexSession) press(fields ...string) {
	s.t.Helper()
	form := annexForm(s.page)
	for i := 0; i < len(fields); i += 2 {
		name, value := fields[i], fields[i+1]
		if form.Has(name) {
			form[name][0] = value
			continue
		}
		s.expect(s.page, s.page.Code, `name="`+name+`" value="`+value+`"`)
		form.Set(name, value)
	}
	s.page = s.post("an", annexURL, form)
}

// expectOpen checks the rows of the open questions, which are separated by spaces.
func (s *annexSession) expectOpen(want string) {
	s.t.Helper()
	if got := strings.Join(buttonValues(s.page, "confirm"), " "); got != want {
		s.t.Fatalf("the open questions are about rows %q, want %q:\n%s", got, want, s.page.text)
	}
}

// expectFile checks that the procedure on show is ready, and that its file has some parts.
func (s *annexSession) expectFile(parts ...string) {
	s.t.Helper()
	s.expectOpen("")
	file := sent(s.page, "text").Get("text")
	for _, part := range parts {
		if !strings.Contains(file, part) {
			s.t.Errorf("the file lacks %q:\n%s", part, file)
		}
	}
}

func TestAnsweringAnnexImportQuestionsUpdatesGeneratedProcedureFile(t *testing.T) {
	p := newFixture(t)

	s := openAnnex(p, "2 ngày", "2 ngày hoặc 3 ngày")
	s.press("cell.8.3", "2 ngày", "confirm", "8")
	s.expectFile(`within: "2 ngày"`)

	// Turn a note into a wait, and then into a wait for a date. Each change raises a new question: no step at the desk
	// ends the first wait, and the second is not a public posting.
	s = openAnnex(p, "B3;", "Lấy ý kiến khu dân cư\nB3;")
	s.expectOpen("9")
	s.press("kind.9", "wait", "confirm", "9")
	s.expectOpen("9")
	s.press("edit", "9")
	s.press("owner.9", "date", "cell.9.3", "10 ngày", "confirm", "9")
	s.expectOpen("9")
	s.press("confirm", "9")
	s.expectFile("waits_for: date", `within: "10 ngày"`)
	s.press("reopen", "9")
	s.expectOpen("9")

	// The last step takes too long to be delivery, so it is proposed as the deciding one.
	s = openAnnex(p, "Văn thư;1 ngày", "Văn thư;2 ngày\nB5;Trả kết quả;Bộ phận Một cửa;", "5 ngày", "6 ngày")
	s.expectOpen("10")
	s.expect(s.page, http.StatusOK, `<option value="9">Ký duyệt – Chủ tịch UBND xã`)
	s.press("decides.10", "9", "confirm", "10")
	s.expectFile(",x,,x,,B3,Ký duyệt") // the kept row decides and is checked
}

func TestAnnexImportConvertsTypedRoleAndOfficeTitlesToIdentifiers(t *testing.T) {
	s := openAnnex(newFixture(t))
	s.press("edit", "8")
	s.press("typed_owner.8", "Trưởng phòng Tư pháp", "edit", "8")
	s.expectFile("owner: head@tu_phap")
	s.press("owner.8", "officer", "typed_at.8", "Kiểm lâm")
	s.expectFile("at: kiem_lam")
}

func TestAnnexImportKeepsFormInputWhenCorrectionIsRejected(t *testing.T) {
	s := openAnnex(newFixture(t))
	s.press("edit", "8")
	s.press("cell.8.1", "Đo đạc", "decides.9", "10", "typed_at.8", "113", "show", "actors")
	s.expect(s.page, http.StatusUnprocessableEntity, "“113”", `value="113"`)

	s.press("typed_at.8", "")
	s.expectOpen("10")
	s.press("confirm", "10")
	s.expectFile(`duty: "Đo đạc"`)
}

func TestAnnexImportLetsUserRemoveManuallyAddedRow(t *testing.T) {
	s := openAnnex(newFixture(t))
	before := sent(s.page, "text").Get("text")
	s.press("edit", "8")
	s.expectNone(s.page, `name="remove"`)
	s.press("add", "8")
	s.press("remove", "9")
	s.expectFile(before)
}

func TestAnnexImportLetsUserRemoveAddedRowAfterMarkingItAsHeading(t *testing.T) {
	s := openAnnex(newFixture(t))
	before := sent(s.page, "text").Get("text")
	s.press("edit", "8")
	s.press("add", "8")
	s.press("kind.9", "heading", "cell.9.1", "Nội dung", "edit", "9")
	s.press("remove", "9")
	s.expectFile(before)
}

func TestAnnexImportOffersNoRemovalOfOriginalRowWhenTableHeaderIsUndetected(t *testing.T) {
	s := openAnnex(newFixture(t), ";Thời gian\n", ";Số ngày\n")
	s.press("edit", "2")
	s.expect(s.page, s.page.Code, `name="cell.2.1"`)
	s.expectNone(s.page, `name="remove"`)
}

func TestAnnexImportAsksToReconfirmTotalTimeWhenStepDurationChanges(t *testing.T) {
	s := openAnnex(newFixture(t), "5 ngày", "6 ngày")
	s.press("confirm", "11")
	s.press("edit", "8")
	s.press("cell.8.1", "Đo đạc", "edit", "8")
	s.expectOpen("")
	s.press("cell.8.3", "20 ngày")
	s.expectOpen("11")
}

func TestAnnexImportRefusesToConfirmStepUntilItsRoleIsChosen(t *testing.T) {
	s := openAnnex(newFixture(t), "Chuyên viên Phòng Kinh tế", "") // with one actor fewer, the step is row 7
	s.press("confirm", "7")
	s.expect(s.page, http.StatusUnprocessableEntity, "Hãy chọn vai trò")
	s.expectOpen("7")

	s.press("owner.7", "head", "confirm", "7")
	s.expectFile("owner: head")
}

func TestAnnexImportRejectsLongValueAppliedToThousandsOfRowsAsTooLarge(t *testing.T) {
	s := openAnnex(newFixture(t))
	page := s.pressAnnex("an", s.page, "kind."+strings.Repeat("8-", 20_000)+"8", strings.Repeat("x", 20_000))
	s.expect(page, http.StatusUnprocessableEntity, "quá lớn")
	s.expectNone(page, "“xxx")
}
