package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestPastedProcedureSpreadsheetCanBePreviewedAndPublishedInBrowser(t *testing.T) {
	const sheet = `Code,Title,Sector,Decision,Division,Time limit,Fee,Documents,Level
1.900001,Cấp thẻ cho đàn dê,Chăn nuôi,7/QĐ-UBND,Phòng Kinh tế,5 ngày làm việc,20.000 đồng,"Đơn xin thẻ
Ảnh đàn dê",commune
1.900002,Đổi thẻ,Chăn nuôi,7/QĐ-UBND,Phòng Kinh tế,3,,,commune
1.900003,Đào giếng,Thủy lợi,8/QĐ-UBND,Phòng Kinh tế,10 ngày,,,commune
`
	act := newStandardProvince(t, 1)
	user := jurist
	b, site := act.browse(&user)
	read := func(text string) {
		b.Open(site + annexURL + "?lang=en")
		b.Type("Paste the tables", text)
		b.Submit("Read the tables")
	}

	read(sheet)
	b.Expect("2 new procedures; 1 row needs an answer", "Row 3: Đổi thẻ", "“3” states no time limit")
	b.Inspect("catalogue-sheet")
	if files := act.publishedFiles(); len(files) > 0 {
		t.Fatalf("the preview has published %v", files)
	}

	b.Submit("Publish, and choose the districts next")
	b.Expect("When and where") // the adoption of all that waits
	files := act.publishedFiles()
	if len(files) != 2 || !strings.Contains(files["cap-the-cho-dan-de-1-900001"], "Ảnh đàn dê") {
		t.Errorf("published %v", files)
	}

	read(sheet)
	b.Expect("0 new procedures, 2 unchanged")

	// Those two still wait, and are no part of another sheet's adoption.
	heading, _, _ := strings.Cut(sheet, "\n")
	read(heading + "\n1.900004,Lấp ao,Thủy lợi,9/QĐ-UBND,Phòng Kinh tế,10 ngày,,,commune")
	b.Submit("Publish, and choose the districts next")
	b.Submit("Confirm")
	b.Expect("1 procedure", "Recorded for")
	b.Open(site + "/decision")
	b.Expect("2 procedures")
}

func TestProcedureSpreadsheetImportListsAtMost100ProblemsAndCountsRest(t *testing.T) {
	act := newFixture(t)
	expectListed := func(pasted, diag string, want int, texts ...string) {
		t.Helper()
		page := act.post("an", annexURL, url.Values{"pasted": {pasted}, "level": {"commune"}})
		act.expect(page, http.StatusOK, texts...)
		if listed := strings.Count(page.text, diag); listed != want {
			t.Errorf("%q is listed %d times, want %d", diag, listed, want)
		}
	}

	// The last row has a reason of its own, which the others must not hide.
	sheet := "Code,Title,Sector,Decision,Division,Time limit,Fee,Documents\n" +
		strings.Repeat("1.900002 1.900003,Đổi thẻ\n", 129) + "1.900001,Đào giếng\n"
	expectListed(sheet, "Đổi thẻ", 99, "Đào giếng", "và 30 mục khác")

	worksheet := "line,key,kind,at,owner,decides,issues,checked,question\n" +
		",,heading,,,,,,,TT,Công việc,Người thực hiện,Thời gian\n" +
		strings.Repeat(",,title,,,,,,,1. Lấp ao\n", 140)
	expectListed(worksheet, "Lấp ao”:", 100, "và 40 mục khác")
}
