package annex

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

// registry simulates a catalogue over several years. It imports annexes and stores the published procedure files, so
// that later imports can amend them.
type registry struct {
	*testing.T
	files map[string][]byte // the last version of each procedure
	names []string          // in the order of their first publication
	year  int
}

func newRegistry(t *testing.T) *registry {
	return &registry{T: t, files: map[string][]byte{}, year: 2026}
}

// read imports an annex or a worksheet under this year's decision.
func (r *registry) read(content string) *Report {
	r.Helper()
	opts := Options{Lang: i18n.EN, Decision: fmt.Sprintf("15/QĐ-UBND ngày 05/01/%d", r.year)}
	if strings.HasPrefix(content, listHeading) {
		opts.Level = commune
	}
	for _, name := range r.names {
		opts.Catalogue.add(r.files[name], source.ReadHeading(r.files[name]).Version+1, true)
	}

	report, err := Read(r.Context(), []byte(content), opts)
	if err != nil {
		r.Fatal(err)
	}
	if len(report.LeftOut) > 0 {
		r.Fatalf("left out: %v", report.LeftOut)
	}
	return report
}

// publish imports the worksheet of a report, publishes its changed procedures, and advances the year. It fails the test
// if a question is still unanswered.
func (r *registry) publish(corrected *Report) *Report {
	r.Helper()
	content, err := corrected.Worksheet.File("w.csv", i18n.EN)
	if err != nil {
		r.Fatal(err)
	}
	report := r.read(string(content))
	r.wantQuestions(report, "")

	for _, p := range report.Procedures {
		if !p.IsUnchanged {
			r.put(p.Name, p.Text)
		}
	}
	r.year++
	return report
}

// put publishes a file.
func (r *registry) put(name string, file []byte) {
	if r.files[name] == nil {
		r.names = append(r.names, name)
	}
	r.files[name] = file
}

// editByHand applies edits (see changed) to the first published file, but not to the value of its "annex" key.
func (r *registry) editByHand(edits ...string) {
	r.Helper()
	file, rows, _ := strings.Cut(string(r.files[r.names[0]]), "annex: |")
	r.files[r.names[0]] = []byte(r.changed(file, edits...) + "annex: |" + rows)
}

// changed returns text with edits applied. The edits are pairs of an old and a new string. It fails the test if an old
// string is missing.
func (r *registry) changed(text string, edits ...string) string {
	r.Helper()
	for edit := range slices.Chunk(edits, 2) {
		if !strings.Contains(text, edit[0]) {
			r.Fatalf("no %q in\n%s", edit[0], text)
		}
		text = strings.Replace(text, edit[0], edit[1], 1)
	}
	return text
}

// index returns the index of the first row that has a cell beginning with text.
func (r *registry) index(report *Report, text string) int {
	r.Helper()
	begins := func(cell string) bool { return strings.HasPrefix(cell, text) }
	i := slices.IndexFunc(report.Worksheet.Rows, func(row Row) bool { return slices.ContainsFunc(row.Cells, begins) })
	if i < 0 {
		r.Fatalf("no row has %q", text)
	}
	return i
}

func (r *registry) row(report *Report, text string) *Row {
	r.Helper()
	return &report.Worksheet.Rows[r.index(report, text)]
}

// wantQuestions fails the test unless the sorted codes of the report's questions match want.
func (r *registry) wantQuestions(report *Report, want string) {
	r.Helper()
	var codes []string
	for _, question := range report.Questions {
		codes = append(codes, question.Code)
	}
	slices.Sort(codes)
	if got := strings.Join(codes, " "); got != want {
		r.Fatalf("doubts %q, want %q: %v", got, want, report.Questions)
	}
}

// wantNoChange imports an annex again, and expects no question and no new version.
func (r *registry) wantNoChange(annex string) {
	r.Helper()
	report := r.read(annex)
	r.wantQuestions(report, "")
	for _, p := range report.Procedures {
		if !p.IsUnchanged || len(p.Lost) > 0 {
			r.Errorf("line %d has changed, and lost %q:\n%s\nfrom\n%s", p.Line, p.Lost, p.Text, r.files[p.Name])
		}
	}
}

// checkAll accepts the import's guess for every row that has a question.
func checkAll(report *Report) *Report {
	for _, question := range report.Questions {
		for _, i := range question.Rows {
			report.Worksheet.Rows[i].IsChecked = true
		}
	}
	return report
}

// whoActs lists the owners of a procedure's steps, and what its waits are for.
func whoActs(p Procedure) string {
	var actors []string
	for _, step := range p.Steps {
		actors = append(actors, step.WaitsFor+step.Owner)
	}
	return strings.Join(actors, " ")
}

const (
	goatsHeading = "TT;Nội dung công việc;Trách nhiệm;Thời gian\n"
	goatsTitle   = "1. Cấp thẻ cho đàn dê thả núi của hộ gia đình (Mã TTHC: 1.900077)\n"
	goatsCount   = "B2;Kiểm đếm đàn dê;Công chức Phòng Kinh tế;3 ngày\n"
	goatsSign    = "B4;Ký thẻ;Chủ tịch UBND xã;1 ngày\n"
	goatsTotal   = "Tổng thời gian;;;6 ngày làm việc\n"

	// goats is an annex that raises no question.
	goats = "THỦ TỤC HÀNH CHÍNH CẤP XÃ\n" + goatsTitle + goatsHeading +
		"B1;Nhận hồ sơ;Bộ phận Một cửa;1 ngày\n" + goatsCount + "B3;Soát xét thẻ;Lãnh đạo Phòng Kinh tế;1 ngày\n" +
		goatsSign + goatsTotal
)

func TestImportOfAmendedAnnexReusesEarlierAnswersAboutStepOwnerAndWaitingRow(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, "Lãnh đạo Phòng Kinh tế", "Đầu mối chăn nuôi")
	annex = r.changed(annex, goatsSign, "Hộ nuôi lùa dê về chuồng;;;\n"+goatsSign)
	first := r.read(annex)
	r.wantQuestions(first, "actor row")
	r.row(first, "Đầu mối").takeRole(Row{At: commune, Owner: "officer@kinh_te", IsChecked: true})
	wait := r.row(first, "Hộ nuôi")
	wait.Kind = KindWait
	wait.takeRole(Row{Owner: "applicant", IsChecked: true})
	r.publish(first)
	r.wantNoChange(annex)

	// The amendment moves the table down by a line, and shortens the count by a day.
	amended := r.changed(annex, goatsTitle, "(Thay cho phụ lục cũ)\n"+goatsTitle, "3 ngày", "2 ngày", "6 ngày", "5 ngày")
	next := r.read(amended)
	r.wantQuestions(next, "")
	p := next.Procedures[0]
	const want = "one_stop officer@kinh_te officer@kinh_te applicant signer"
	if whoActs(p) != want || !strings.HasPrefix(*p.Total, "5 ") || p.Amends != 1 || p.IsUnchanged {
		t.Errorf("%s in %s, amends %d:\n%s", whoActs(p), *p.Total, p.Amends, p.Text)
	}
}

func TestSampleAnnexQuestionsNeedAnsweringOnlyOnce(t *testing.T) {
	annex, err := os.ReadFile(testenv.Shared(t, "definitions/annexes/quang-ninh-295-communes.docx"))
	if err != nil {
		t.Fatal(err)
	}

	r := newRegistry(t)
	first := checkAll(r.read(string(annex)))
	// Line 409 is a step of the land office that names nobody.
	for i, row := range first.Worksheet.Rows {
		if row.Line == 409 && row.Kind == KindStep {
			first.Worksheet.Rows[i].takeRole(Row{At: "van_phong_dang_ky_dat_dai", Owner: "officer", IsChecked: true})
		}
	}
	r.publish(first)
	if len(r.names) != 26 {
		t.Fatalf("%d procedures, want 26", len(r.names))
	}
	r.wantNoChange(string(annex))

	// Under the same decision, the import returns the published files.
	r.year--
	for i, p := range r.read(string(annex)).Procedures {
		if p.Name != r.names[i] || !bytes.Equal(p.Text, r.files[p.Name]) {
			t.Errorf("line %d gives %s, want the published file of %s", p.Line, p.Name, r.names[i])
		}
	}
}

func TestAnsweredQuestionIsAskedAgainOnlyIfItsSubjectChanges(t *testing.T) {
	const (
		remark  = "Hộ nuôi lùa dê về chuồng;;;\n"
		consult = "B5;Lấy xác nhận của thú y;Công chức Phòng Văn hóa - Xã hội;2 ngày\n"
	)
	withRemark := []string{goatsSign, remark + goatsSign}
	withWrongTotal := []string{"6 ngày làm", "9 ngày làm"}
	// If work follows the signer's step, the import proposes that later step as the deciding step, and asks. The
	// officer chooses the signer's step.
	withLateStep := []string{goatsSign, goatsSign + consult, "6 ngày làm", "8 ngày làm"}

	for name, c := range map[string]struct {
		first, next []string // edits of goats, and then of the result
		want        string   // the questions that the amendment must raise
		decides     string   // how the duty of its deciding step begins
	}{
		"not on a row, if another changes":  {withRemark, []string{"3 ngày", "2 ngày", "6 ngày", "5 ngày"}, "", "Ký"},
		"not on a row, if it is renumbered": {withRemark, []string{"1. Cấp", "7. Cấp", "B3;", "Bước 3;"}, "", "Ký"},
		"on a row, if it changes":           {withRemark, []string{"về chuồng", "lên núi"}, "row", "Ký"},

		"not on a total, if a note is new":  {withWrongTotal, []string{"CẤP XÃ\n", "CẤP XÃ\n(Bản mới)\n"}, "", "Ký"},
		"on a total, if it changes":         {withWrongTotal, []string{"9 ngày", "10 ngày"}, "sum", "Ký"},
		"on a total, if a time changes":     {withWrongTotal, []string{"3 ngày", "2 ngày"}, "sum", "Ký"},
		"on a total, if a step is reworded": {withWrongTotal, []string{"Kiểm đếm", "Đếm lại"}, "sum", "Ký"},
		"on a total, if a step is dropped":  {withWrongTotal, []string{goatsCount, ""}, "sum", "Ký"},
		"on a title without a total":        {[]string{goatsTotal, ""}, []string{"3 ngày", "2 ngày"}, "sum", "Ký"},

		"not on the decision, if its time changes": {
			withLateStep, []string{"xã;1 ngày", "xã;2 ngày", "8 ngày", "9 ngày"}, "", "Ký",
		},
		"not on the decision, if a later time changes": {
			withLateStep, []string{"hội;2 ngày", "hội;3 ngày", "8 ngày", "9 ngày"}, "", "Ký",
		},
		"not on the decision, if an earlier step is new": {
			withLateStep, []string{goatsCount, goatsCount + "B2a;Cân dê;Công chức Phòng Kinh tế;1 ngày\n", "8 ngày", "9 ngày"},
			"", "Ký",
		},
		"on the decision, if a later step is new": {
			withLateStep, []string{consult, consult + "B6;Đóng dấu tai;Công chức Phòng Kinh tế;2 ngày\n", "8 ngày", "10 ngày"},
			"decides", "Đóng dấu",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegistry(t)
			annex := r.changed(goats, c.first...)
			first := r.read(annex)
			if len(first.Questions) != 1 {
				t.Fatalf("want one doubt at first: %v", first.Questions)
			}
			if first.Questions[0].Code == QuestionDecides {
				r.row(first, "Lấy xác nhận").Decides = false
				r.row(first, "Ký").Decides = true
				r.row(first, "Ký").IsChecked = true
			} else {
				checkAll(first)
			}
			r.publish(first)
			r.wantNoChange(annex)

			next := r.read(r.changed(annex, c.next...))
			r.wantQuestions(next, c.want)
			if !r.row(next, c.decides).Decides {
				t.Errorf("%q does not decide:\n%s", c.decides, next.Procedures[0].Text)
			}
		})
	}
}

func TestReimportReusesCorrectedAndAddedRows(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, "3 ngày", "3 ngỳa")
	first := r.read(annex)
	r.row(first, "Kiểm đếm").Cells[3] = "3 ngày"
	r.row(first, "Soát xét").Issues = "Phiếu kiểm đếm"
	added := Row{Kind: KindWait, Owner: "applicant", IsChecked: true, Cells: []string{"", "Chờ hộ nuôi nộp ảnh"}}
	first.Worksheet.Rows = slices.Insert(first.Worksheet.Rows, r.index(first, "Soát xét"), added)
	published := r.publish(first).Procedures[0]
	r.wantNoChange(annex)

	// The next annex has its columns in another order, and gives the review more time.
	var lines []string
	for line := range strings.SplitSeq(r.changed(annex, "tế;1 ngày", "tế;2 ngày", "6 ngày", "7 ngày"), "\n") {
		if cells := strings.Split(line, ";"); len(cells) == 4 {
			line = strings.Join([]string{cells[0], cells[2], cells[1], cells[3]}, ";")
		}
		lines = append(lines, line)
	}
	next := r.read(strings.Join(lines, "\n"))
	r.wantQuestions(next, "")

	p := next.Procedures[0]
	if whoActs(p) != whoActs(published) || p.Steps[1].Within != published.Steps[1].Within || p.Steps[3].Issues == "" {
		t.Errorf("got\n%s\nfrom\n%s", p.Text, published.Text)
	}
}

func TestReimportKeepsManualCorrectionsOfVietnameseDiacritics(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, "Kiểm đếm", "Kiểm đém", "thả núi", "thả nui")
	annex = r.changed(annex, goatsHeading, "1.1. Cap lần đầu\n"+goatsHeading)
	first := r.read(annex)
	r.row(first, "Kiểm đém").Cells[1] = "Kiểm đếm đàn dê"
	r.row(first, "1. Cấp").Cells[0] = strings.TrimSpace(goatsTitle)
	r.row(first, "1.1. Cap").Cells[0] = "1.1. Cấp lần đầu"
	r.publish(first)
	r.wantNoChange(annex)
}

func TestReimportThatDropsSecondPhaseAlsoDropsWaitForApplicantBetweenPhases(t *testing.T) {
	const (
		firstPhase  = "I;Cấp thẻ tạm;;6 ngày\n"
		secondPhase = "II;Đổi thẻ chính thức;;2 ngày\n" +
			"B1;Nhận thẻ tạm;Bộ phận Một cửa;1 ngày\nB2;Ký thẻ chính thức;Chủ tịch UBND xã;1 ngày\n"
	)
	r := newRegistry(t)
	annex := r.changed(goats, "6 ngày làm", "8 ngày làm", goatsSign, goatsSign+secondPhase)
	annex = r.changed(annex, goatsHeading, goatsHeading+firstPhase)
	const once = "one_stop officer@kinh_te head@kinh_te signer"
	if got := whoActs(r.publish(r.read(annex)).Procedures[0]); got != once+" applicant one_stop signer" {
		t.Fatalf("at first: %s", got)
	}
	r.wantNoChange(annex)

	next := r.read(goats)
	r.wantQuestions(next, "")
	if got := whoActs(next.Procedures[0]); got != once {
		t.Errorf("got %s, want %s", got, once)
	}
}

func TestLastStepMarkedAsNoteStaysNoteOnReimport(t *testing.T) {
	r := newRegistry(t)
	annex := goats + "B5;Lưu trữ theo quy định;Văn thư;\n"
	first := r.read(annex)
	r.row(first, "Lưu trữ").Kind = KindNote
	r.publish(first)
	r.wantNoChange(annex)
}

func TestCorrectedHeadingsAndColumnsAreReusedForOtherTables(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, "Trách nhiệm;Thời gian", "Trách nhiệm;Định mức")
	unread, err := Read(t.Context(), []byte(annex), Options{Lang: i18n.EN})
	if err != nil {
		t.Fatal(err)
	}
	heading := r.index(unread, "TT")
	unread.Worksheet.Rows[heading].Kind = KindHeading
	columns := Row{Kind: KindColumns, Cells: []string{MeansNumber, MeansDuty, MeansActor, MeansTime}}
	unread.Worksheet.Rows = slices.Insert(unread.Worksheet.Rows, heading+1, columns)
	r.publish(unread)
	r.wantNoChange(annex)

	other := r.read(r.changed(annex, goatsTitle, "2. Đăng ký trại cừu (Mã TTHC: 1.900078)\n"))
	r.wantQuestions(other, "")
	if p := other.Procedures[0]; p.Amends != 0 || len(p.Steps) != 4 {
		t.Errorf("got %+v", p)
	}
}

func TestReimportKeepsProcedureTitleAddedManuallyToWorksheet(t *testing.T) {
	r := newRegistry(t)
	annex := goats[strings.Index(goats, goatsHeading):]
	first := r.read(annex)
	title := Row{Kind: KindTitle, Cells: []string{"Cấp thẻ cho đàn dê"}}
	first.Worksheet.Rows = slices.Insert(first.Worksheet.Rows, r.index(first, "B1"), title)
	r.publish(first)
	r.wantNoChange(annex)
}

func TestRoleChosenForActorTextIsReusedInOtherTablesOnlyIfTextNamesDepartment(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, "Lãnh đạo Phòng Kinh tế", "Đầu mối")
	first := r.read(annex)
	r.row(first, "Đầu mối").takeRole(Row{Owner: "head@kinh_te", IsChecked: true})
	r.row(first, "Công chức Phòng Kinh tế").Owner = "officer@nong_nghiep"
	r.publish(first)

	// One annex has the same procedure and a new one, with the same words.
	sheep := r.changed(annex[len("THỦ TỤC HÀNH CHÍNH CẤP XÃ\n"):], goatsTitle, "2. Đăng ký trại cừu (Mã TTHC: 1.900078)\n")
	next := r.read(annex + sheep)
	r.wantQuestions(next, "actor")
	old, added := next.Procedures[0], next.Procedures[1]
	if !old.IsUnchanged || old.IsWithheld || !added.IsWithheld || added.Steps[1].Owner != "officer@nong_nghiep" {
		t.Errorf("got %+v\nand %+v", old, added)
	}
}

func TestConflictingEarlierRoleAnswersAreIgnoredInFavourOfDefaultRole(t *testing.T) {
	r := newRegistry(t)
	for i, owner := range []string{"officer@nong_nghiep", "officer@thu_y"} {
		report := r.read(r.changed(goats, goatsTitle, fmt.Sprintf("1. Thủ tục %s (Mã TTHC: 1.90008%d)\n", owner[8:], i)))
		r.row(report, "Công chức Phòng Kinh tế").Owner = owner
		r.publish(report)
	}

	if got := r.read(goats).Procedures[0].Steps[1].Owner; got != "officer@kinh_te" {
		t.Errorf("the owner is %s, want the dictionary's", got)
	}
}

func TestManualProcedureEditsSurviveReimportUnlessAnnexChangesSameField(t *testing.T) {
	r := newRegistry(t)
	before := r.publish(r.read(goats)).Procedures[0]
	r.editByHand("steps:", "fee: 5000\nsteps:", "head@kinh_te", "head@thu_y", "3 ngày", "2,5 ngày", "Cấp thẻ cho", "Gắn biển")
	r.wantNoChange(goats)

	next := r.read(r.changed(goats, "Soát xét thẻ", "Duyệt dự thảo", "3 ngày", "4 ngày", "6 ngày", "7 ngày"))
	r.wantQuestions(next, "")
	p := next.Procedures[0]
	for _, want := range []string{"version: 2", "fee: 5000", "Gắn biển", "Duyệt dự thảo"} {
		if file, _, _ := strings.Cut(string(p.Text), "annex: |"); !strings.Contains(file, want) {
			t.Errorf("no %q in\n%s", want, file)
		}
	}
	if p.Steps[2].Owner != "head@thu_y" || !strings.HasPrefix(p.Steps[1].Within, "4 ngày") {
		t.Errorf("steps: %+v", p.Steps)
	}
	if len(p.Lost) != 1 || !strings.Contains(p.Lost[0], "within: 2,5 ngày") {
		t.Errorf("lost %q, want the time of the count", p.Lost)
	}

	// Step names must stay the same, because open cases are migrated by name. A reworded step must not get a new name
	// from its new text.
	r.publish(next)
	third := r.read(r.changed(goats, "Soát xét thẻ", "Duyệt dự thảo")).Procedures[0]
	for i, step := range before.Steps {
		if p.Steps[i].Name != step.Name || third.Steps[i].Name != step.Name {
			t.Errorf("%s becomes %s, and then %s", step.Name, p.Steps[i].Name, third.Steps[i].Name)
		}
	}
}

func TestTableIsMatchedToPublishedProcedureByCodeAndTitle(t *testing.T) {
	const code = " (Mã TTHC: 1.900077)"
	for name, c := range map[string]struct {
		edits     []string
		amends    int
		questions string
	}{
		"both agree":               {nil, 1, ""},
		"the title alone":          {[]string{code, ""}, 1, ""},
		"a similar title":          {[]string{code, "", "thả núi", "thả đồi"}, 1, "amends"},
		"the code, another title":  {[]string{"Cấp thẻ cho đàn dê thả núi", "Đăng ký ao cá"}, 1, "amends"},
		"the title, another code":  {[]string{"900077", "900099"}, 0, "amends"},
		"similar, another code":    {[]string{"900077", "900099", "thả núi", "thả đồi"}, 0, ""},
		"both agree, other levels": {[]string{"CẤP XÃ", "CẤP TỈNH"}, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegistry(t)
			r.publish(r.read(goats))

			annex := r.changed(goats, c.edits...)
			next := r.read(annex)
			r.wantQuestions(next, c.questions)
			if p := next.Procedures[0]; p.Amends != c.amends || (p.Name == r.names[0]) != (c.amends > 0) {
				t.Errorf("%s amends %d, want %d", p.Name, p.Amends, c.amends)
			}

			r.publish(checkAll(next))
			r.wantNoChange(annex)
		})
	}
}

func TestImportOverHandWrittenProcedureWarnsThatPaymentStepIsDropped(t *testing.T) {
	r := newRegistry(t)
	r.put("goats", []byte(`language: 1
procedure: goats
version: 3
code: "1.900077"
title: Cấp thẻ cho đàn dê thả núi của hộ gia đình
legal: {basis: [Luật Chăn nuôi]}
roles: {desk: Một cửa}
open: {by: desk, to: pay}
states:
  pay: {title: Nộp phí, owner: desk, within: 1 ngày, transitions: {paid: done}}
  done: {title: Xong, end: done}
`))

	p := r.read(goats).Procedures[0]
	if p.Amends != 3 || !strings.Contains(strings.Join(p.Lost, " "), "any step for payment") {
		t.Errorf("amends %d, and loses %q", p.Amends, p.Lost)
	}
}

func TestImportOverHandWrittenProcedureKeepsNamesOfMatchingSteps(t *testing.T) {
	const byHand = `language: 1
procedure: goats
version: 3
code: "1.900077.H05"
title: Cấp thẻ cho đàn dê thả núi của hộ gia đình | Tag a herd
legal: {basis: [Luật Chăn nuôi]}
fee: 5000
follows: one-stop-3
within: 9 ngày làm việc
documents: {photo: Ảnh}
steps:
  receive: {owner: one_stop, within: 1 ngày, duty: Nhận hồ sơ}
  count: {owner: officer, within: 5 ngày, duty: Kiểm đếm đàn dê, needs: [photo]}
  file: {owner: clerk, within: 2 ngày, duty: Vào sổ}
  sign: {owner: signer, within: 1 ngày, duty: Ký duyệt, decides: true}
`
	// An "annex" key that cannot be parsed is treated as absent.
	for _, rows := range []string{"", "annex: '\"not, CSV'\n"} {
		r := newRegistry(t)
		r.put("goats", []byte(byHand+rows))
		next := r.read(goats)
		r.wantQuestions(next, "")

		p := next.Procedures[0]
		names := fmt.Sprint(p.Steps[0].Name, " ", p.Steps[1].Name, " ", p.Steps[3].Name)
		if p.Amends != 3 || names != "receive count sign" || len(p.Lost) != 1 || !strings.Contains(p.Lost[0], "Vào sổ") {
			t.Errorf("amends %d with %s, and loses %q", p.Amends, names, p.Lost)
		}
		for _, want := range []string{"version: 4", "H05", "Tag a herd", "Luật Chăn nuôi", "fee: 5000", "[photo]", "6 ngày"} {
			if file, _, _ := strings.Cut(string(p.Text), "annex: |"); !strings.Contains(file, want) {
				t.Errorf("no %q in\n%s", want, file)
			}
		}

		r.publish(next)
		r.wantNoChange(goats)
	}
}
