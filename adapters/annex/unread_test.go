package annex

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// halfInWord interrupts the text of a cell from wordRows with the equation ½.
const halfInWord = `</w:t></w:r><m:oMath><m:f><m:num><m:r><m:t>1</m:t></m:r></m:num>` +
	`<m:den><m:r><m:t>2</m:t></m:r></m:den></m:f></m:oMath><w:r><w:t>`

func wordTable(t *testing.T, rows string) string {
	return wordFile(t, "<w:tbl>"+wordRows(rows)+"</w:tbl>")
}

// wantHeldBack checks that the only procedure of a report is withheld, and that a question says why.
func wantHeldBack(t *testing.T, report *Report, why string) {
	t.Helper()
	if text := report.Text(i18n.EN); report.Withheld() != 1 || !strings.Contains(text, why) {
		t.Errorf("want a procedure that is held back with %q, got\n%s", why, text)
	}
}

func TestUnreadableCellHoldsBackItsRowOfListEvenInWorksheet(t *testing.T) {
	const start = "Mã TTHC;Tên thủ tục;Thời hạn;Lệ phí;Ghi chú\n1.900004;Đào giếng;"
	opts := Options{Division: "Phòng Kinh tế", Accept: true}
	for list, why := range map[string]string{
		start + "5 ngày;#REF!": "#REF!",
		start + "5 ngày;#N/A":  "#N/A",
		start + "5 ngày;#####": "#####",
		wordTable(t, start+halfInWord+" ngày làm việc;Không"): "equation",
		wordTable(t, start+"5 ngày;"+halfInWord+" mức thu"):   "equation",
	} {
		report := readList(t, list, opts)
		wantHeldBack(t, report, why)
		wantHeldBack(t, readAgain(t, report, opts), why)
	}
	wantRows(t, readList(t, start+"5 ngày;Không;#REF!", opts), "Đào giếng") // the remarks are not imported

	report := readList(t, wordTable(t, start+halfInWord+" ngày làm việc;Không"), opts)
	report.Worksheet.Answer(report.Questions[0], "0,5 ngày làm việc", true)
	wantParts(t, allTexts(readAgain(t, report, opts)), "within: 0,5 ngày làm việc")
}

func TestUnreadableCellHoldsBackTableOfStepsUntilItIsCorrected(t *testing.T) {
	content := wordTable(t, strings.Replace(plain, "0,5", halfInWord, 1))
	report, err := Read(t.Context(), []byte(content), Options{Lang: i18n.EN, Accept: true})
	must(t, err)
	wantHeldBack(t, report, "equation")

	check(t, imported(t, strings.ReplaceAll(string(report.Worksheet.csv()), "⟦OMATH 1 2⟧ ngày", "4 giờ")),
		begin+"one_stop(4 giờ) *signer(2,5 ngày)")
}

func TestEachParagraphOfWordCellIsOneDocument(t *testing.T) {
	const start = "Mã TTHC;Tên thủ tục;Thời hạn;Thành phần hồ sơ\n1.900004;Đào giếng;5 ngày;"
	const documents = "Đơn đề nghị (bắt buộc)\nSơ đồ vị trí\nBản sao giấy phép (bắt buộc)"
	want := allTexts(readList(t, start+`"`+documents+`"`, inEconomy))
	for _, end := range []string{"</w:t></w:r></w:p><w:p><w:r><w:t>", "</w:t><w:br/><w:t>"} {
		list := wordTable(t, start+strings.ReplaceAll(documents, "\n", end))
		wantParts(t, allTexts(readList(t, list, inEconomy)), strings.ReplaceAll(string(want), `"`, ""))
	}
}

func TestRowsWithUnreadableLimitsShareNoQuestion(t *testing.T) {
	list := readList(t, "Mã TTHC;Tên thủ tục;Thời hạn\n1.900004;Đào giếng;#REF!\n1.900005;Lấp giếng;#REF!", inEconomy)
	steps := strings.NewReplacer("0,5", halfInWord, "2,5", "2 "+halfInWord).Replace(plain)
	table, err := Read(t.Context(), []byte(wordTable(t, steps)), Options{Lang: i18n.EN})
	must(t, err)

	for _, question := range slices.Concat(list.Questions, table.Questions) {
		if question.Code == QuestionTime && len(question.Rows) != 1 {
			t.Errorf("one answer would go into the lines %v: %s", question.Lines, question.Text)
		}
	}
	if len(list.Questions) != 2 {
		t.Errorf("the list has the questions %+v, want one for each row", list.Questions)
	}
}
