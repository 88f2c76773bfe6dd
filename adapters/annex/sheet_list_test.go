package annex

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

// Parts of an invented list, with the headings that decisions print.
const (
	printedHeading = "STT;Mã TTHC;Tên thủ tục hành chính;Thời hạn giải quyết;Cơ quan thực hiện;Phí, lệ phí (nếu có)\n"
	digRow         = "1;1.900004;Đào giếng;10 ngày làm việc;Phòng Kinh tế;Không\n"
	fillRow        = "2;1.900005;Lấp giếng;05 ngày làm việc;Phòng Kinh tế;20.000 đồng\n"
	dredgeRow      = "3;1.900006;Nạo vét giếng;03 ngày làm việc;Phòng Kinh tế;Không\n"
)

// readList imports a list in English. The level defaults to commune.
func readList(t *testing.T, content string, opts Options) *Report {
	t.Helper()
	opts.Lang = i18n.EN
	opts.Level = cmp.Or(opts.Level, commune)
	report, err := Read(t.Context(), []byte(content), opts)
	must(t, err)
	if !report.IsList {
		t.Fatalf("the list was read as an annex:\n%s", content)
	}
	return report
}

// wantRows checks the titles of the imported procedures, and how each report of a row that was left out begins. Such a
// report has the form "LINE: REASON".
func wantRows(t *testing.T, report *Report, titles string, leftOut ...string) {
	t.Helper()
	var imported, reported []string
	for _, p := range report.Procedures {
		if !p.IsWithheld {
			imported = append(imported, p.Title)
		}
	}
	for _, left := range report.LeftOut {
		reported = append(reported, fmt.Sprintf("%d: %s", left.Line, left.Why))
	}
	if strings.Join(imported, ", ") != titles || !slices.EqualFunc(reported, leftOut, strings.HasPrefix) {
		t.Errorf("imported %q and left out %q, want %q and %q", imported, reported, titles, leftOut)
	}
}

const repealedByRow4 = "the procedure was not imported, because row 4 says that it is repealed"

func TestPublishedProcedureListIsNotParsedAsSteps(t *testing.T) {
	const list = `Stt;Mã TTHC;Tên thủ tục hành chính;Thời hạn giải quyết;Địa điểm thực hiện;Cơ quan thực hiện;Phí, lệ phí;Căn cứ pháp lý
1;1.900004;Cấp phép đào giếng;10 ngày làm việc;Trung tâm Phục vụ hành chính công;Phòng Kinh tế;Không;Nghị định 1
2;1.900005;Gia hạn phép đào giếng;05 ngày làm việc;Trung tâm Phục vụ hành chính công;Phòng Kinh tế;Không;Nghị định 1
3;1.900006;Cấp lại phép đào giếng;03 ngày làm việc;Trung tâm Phục vụ hành chính công;Phòng Kinh tế;Không;Nghị định 1
`
	report := checkSheet(t, []byte(list))
	wantRows(t, report, "Cấp phép đào giếng, Gia hạn phép đào giếng, Cấp lại phép đào giếng")
	wantParts(t, allTexts(report), "within: 10 ngày làm việc", "within: 05 ngày làm việc", "within: 03 ngày làm việc")
	wantParts(t, []byte(report.Text(i18n.EN)), "Columns that were not read: “Địa điểm thực hiện”, “Căn cứ pháp lý”.")
}

func TestProcedureListColumnsAreRecognisedByHeadingPrefix(t *testing.T) {
	for _, heading := range []string{
		"TT;Mã hồ sơ TTHC;Tên TTHC;Thời hạn giải quyết;Cơ quan thực hiện;Phí, lệ phí\n",
		"Số TT;MÃ SỐ THỦ TỤC;TÊN THỦ TỤC HÀNH CHÍNH;THỜI GIAN GIẢI QUYẾT;Đơn vị thực hiện;Lệ phí (đồng)\n",
		"DANH MỤC THỦ TỤC HÀNH CHÍNH\n" + strings.Repeat("Một đoạn văn.\n", 400) + printedHeading + "(1);(2);(3);(4);(5);(6)\n",
	} {
		report := readList(t, heading+"I;Lĩnh vực thủy lợi\n"+digRow+fillRow, Options{})
		wantRows(t, report, "Đào giếng, Lấp giếng")
		wantParts(t, allTexts(report), "code: [1.900005]", "fee: 20.000 đồng", "officer@kinh_te")
	}
}

func TestProcedureListWithoutCodeColumnTakesNationalCodeFromTitleCell(t *testing.T) {
	report := readList(t, `Tên TTHC;Thời hạn giải quyết;Phí, lệ phí
Đào giếng (1.900004.000.00.00.H99);10 ngày làm việc;Không
Lấp giếng / 1.900005;5 ngày làm việc;Không
"1.900006 -
Nạo vét giếng";3 ngày làm việc;Không
Khoan giếng (1.900007, 1.900008);3 ngày làm việc;Không
Xây bể;3 ngày làm việc;Không
Xây kè
`, Options{Division: "Phòng Kinh tế"})
	wantRows(t, report, "Đào giếng, Lấp giếng, Nạo vét giếng", "5: the row has several national codes")
	newRegistry(t).wantQuestions(report, "code code")
	wantParts(t, allTexts(report), "code: [1.900004]", "code: [1.900005]", "code: [1.900006]")
}

func TestDivisionOptionSetsStepOwnerOnlyForProcedureListRowsThatNameNoDivision(t *testing.T) {
	list := printedHeading + digRow +
		strings.Replace(fillRow, "Phòng Kinh tế", "UBND cấp xã", 1) + strings.Replace(dredgeRow, "Phòng Kinh tế", "", 1)
	wantRows(t, readList(t, list, Options{}), "Đào giếng", "3: the row does not name the division", "4: the row does not name the division")

	report := readList(t, list, Options{Division: "Văn phòng"})
	wantRows(t, report, "Đào giếng, Lấp giếng, Nạo vét giếng")
	again := Options{Division: "Phòng Văn hóa - Xã hội"}
	for i, owner := range []string{"officer@kinh_te", "officer@van_phong", "officer@van_phong"} {
		wantParts(t, report.Procedures[i].Text, owner)
		again.Catalogue.add(report.Procedures[i].Text, 2, true)
	}
	wantParts(t, []byte(readList(t, list, again).Text(i18n.EN)), "Written: 0. Unchanged: 3.")
}

func TestProcedureListImportSkipsSectionsOfOtherAdministrativeLevels(t *testing.T) {
	for name, list := range map[string]string{
		"inside the table": printedHeading + "A;THỦ TỤC HÀNH CHÍNH CẤP TỈNH\n" + digRow + "B;Cấp xã (01 thủ tục)\n" + fillRow,
		"above the tables": "A. DANH MỤC CẤP TỈNH\n" + printedHeading + digRow + "B. DANH MỤC CẤP XÃ\n" + printedHeading + fillRow,
	} {
		t.Run(name, func(t *testing.T) {
			line := strings.Count(list, "\n")
			wantRows(t, readList(t, list, Options{}), "Lấp giếng", "3: the row describes a province-level procedure")
			wantRows(t, readList(t, list, Options{Level: province}), "Đào giếng", fmt.Sprint(line, ": the row describes a commune-level procedure"))
		})
	}

	wantRows(t, readList(t, "DANH MỤC CẤP TỈNH, CẤP XÃ\n"+printedHeading+digRow, Options{}), "Đào giếng")
	wantRows(t, readList(t, "CẤP HUYỆN\n"+printedHeading+digRow, Options{}), "", "3: the procedure belongs to the abolished district level")
}

func TestProcedureListImportFiltersRowsByAdministrativeLevelColumn(t *testing.T) {
	withLevel := func(row, level string) string { return strings.Replace(row, "\n", ";"+level+"\n", 1) }
	list := withLevel(printedHeading, "Cấp thực hiện") +
		withLevel(digRow, "Cấp tỉnh") + withLevel(fillRow, "Xã") + withLevel(dredgeRow, "Cấp tỉnh, cấp xã")
	wantRows(t, readList(t, list, Options{}), "Lấp giếng, Nạo vét giếng", "2: the row's level is “Cấp tỉnh”")
	wantRows(t, readList(t, list, Options{Level: province}), "Đào giếng, Nạo vét giếng", "3: the row's level is “Xã”")
}

func TestDittoCellInProcedureListTakesValueOfCellAbove(t *testing.T) {
	ditto := strings.NewReplacer("Không", "Như trên", "Phòng Kinh tế", "-nt-")
	report := readList(t, printedHeading+ditto.Replace(digRow)+fillRow+ditto.Replace(dredgeRow), Options{})
	wantRows(t, report, "Lấp giếng, Nạo vét giếng", "2: a cell says “as above”")
	wantParts(t, report.Procedures[1].Text, "fee: 20.000 đồng", "officer@kinh_te")
}

func TestHandWrittenProcedureAmendedFromListCitesLegalDecisionGivenToImport(t *testing.T) {
	file, err := os.ReadFile(testenv.Root(t) + "/procedures/catalogue/house-construction-permit.yaml")
	must(t, err)
	file = source.WriteCells(file, map[string]string{"legal.decision": "20/QĐ-UBND", "legal.from": "2026-01-05"}, i18n.VI)
	const list = printedHeading + "1;1.013225;Cấp giấy phép xây dựng;;;120.000 đồng\n"

	for decision, want := range map[string][2]string{
		"34/QĐ-UBND": {"34/QĐ-UBND", ""},
		"20/QĐ-UBND": {"20/QĐ-UBND", "2026-01-05"},
		"":           {"20/QĐ-UBND", "2026-01-05"},
	} {
		opts := Options{Decision: decision}
		opts.Catalogue.add(file, 99, true)
		report := readList(t, list, opts)
		wantParts(t, allTexts(report), "fee: 120.000 đồng", "Luật Xây dựng 2014")
		wantParts(t, []byte(report.Text(i18n.EN)), "(its steps and time limits are unchanged)")

		cells := source.ReadCells(report.Procedures[0].Text, i18n.VI)
		if got := [2]string{cells.Decision.Value, cells.From.Value}; got != want {
			t.Errorf("with the decision %q, the new version has the decision and date %q, want %q", decision, got, want)
		}
	}
}

func TestRepealedProcedureIsNeverImported(t *testing.T) {
	const (
		top           = "DANH MỤC THỦ TỤC HÀNH CHÍNH MỚI BAN HÀNH, SỬA ĐỔI, BÃI BỎ\n" + printedHeading + digRow
		repealHeading = "STT;Mã TTHC;Tên thủ tục hành chính;Tên văn bản quy định việc bãi bỏ\n"
		repealRow     = "1;1.900005;Lấp giếng;Nghị định 2\n"
	)
	for name, test := range map[string]struct{ rest, want string }{
		"own headings":       {repealHeading + repealRow, "5: " + repealedByRow4},
		"unmarked headings":  {"STT;Mã TTHC;Tên TTHC;Căn cứ\n" + repealRow, "5: this row's table needs columns"},
		"section":            {"B;Thủ tục hành chính bị bãi bỏ\n" + fillRow, "5: " + repealedByRow4},
		"numbered section":   {"2;Thủ tục bãi bỏ\n" + fillRow, "5: " + repealedByRow4},
		"section with count": {"2;Thủ tục bãi bỏ;01 thủ tục\n" + fillRow, "5: " + repealedByRow4},
		"repeated headings":  {"II. DANH MỤC TTHC BÃI BỎ\n" + printedHeading + fillRow, "6: " + repealedByRow4},
		"sector below":       {"B;BÃI BỎ\nI;LĨNH VỰC MÔI TRƯỜNG, NÔNG THÔN MỚI\n" + fillRow, "6: " + repealedByRow4},
		"level below":        {"B;BÃI BỎ\nI;DANH MỤC CẤP XÃ\n" + fillRow, "6: " + repealedByRow4},
		"amending decree":    {"B. TTHC bãi bỏ theo Nghị định sửa đổi\n" + fillRow, "5: " + repealedByRow4},
		"replaced":           {"B. TTHC BỊ THAY THẾ\n" + fillRow, "5: " + repealedByRow4},
		"remark in a cell":   {strings.Replace(fillRow, "20.000 đồng", "Bãi bỏ theo Quyết định 5", 1), "4: " + repealedByRow4},
		"remark with a date": {strings.Replace(fillRow, "20.000 đồng", "- TTHC bị bãi bỏ ngày 01/07", 1), "4: " + repealedByRow4},
		"remark in words":    {strings.Replace(fillRow, "20.000 đồng", "Quyết định 5 bãi bỏ thủ tục này", 1), "4: " + repealedByRow4},
		"discontinued":       {strings.Replace(fillRow, "20.000 đồng", "Ngừng thực hiện từ 01/07", 1), "4: " + repealedByRow4},
		"named successor":    {strings.Replace(fillRow, "20.000 đồng", "Được thay thế bởi 1.900004", 1), "4: " + repealedByRow4},
		"remark after dash":  {strings.Replace(fillRow, "Lấp giếng", "Lấp giếng - bãi bỏ", 1), "4: " + repealedByRow4},
		"section with label": {"b);Bãi bỏ\n" + fillRow, "5: " + repealedByRow4},
		"count under limit":  {"2;Thủ tục bãi bỏ;;02 TTHC\n" + fillRow, "5: " + repealedByRow4},
		"mixed section":      {"II. DANH MỤC TTHC THAY THẾ, BÃI BỎ\n" + fillRow, "5: " + repealedByRow4},
		"origin below":       {"B;BÃI BỎ\nI;TTHC mới ban hành tại Quyết định 12\n" + fillRow, "6: " + repealedByRow4},
		"article":            {"Điều 2. Bãi bỏ các thủ tục sau:\n" + printedHeading + fillRow, "6: " + repealedByRow4},
		"no longer in force": {"II. Thủ tục không còn hiệu lực\n" + fillRow, "5: " + repealedByRow4},
		"no diacritics":      {"II. THU TUC BI BAI BO\n" + fillRow, "5: " + repealedByRow4},
		"heading of titles":  {"STT;Mã;TTHC bị bãi bỏ;Thời hạn;Cơ quan;Phí\n" + fillRow, "5: " + repealedByRow4},
		"replaced titles":    {strings.Replace(printedHeading, "hành chính", "bị thay thế", 1) + fillRow, "5: " + repealedByRow4},
		"remark after title": {strings.Replace(fillRow, "Lấp giếng", "Lấp giếng (đã bãi bỏ)", 1), "4: " + repealedByRow4},
	} {
		t.Run(name, func(t *testing.T) {
			wantRows(t, readList(t, top+test.rest, Options{}), "Đào giếng", test.want)

			// The repealed row must not amend a published procedure either, although an amendment needs no time limit.
			opts := Options{}
			opts.Catalogue.add(readList(t, printedHeading+fillRow, opts).Procedures[0].Text, 2, true)
			wantRows(t, readList(t, top+test.rest, opts), "Đào giếng", test.want)
		})
	}
}

func TestProcedureListImportSkipsRepealedRowsAndKeepsOthers(t *testing.T) {
	list := "Điều 2. Bãi bỏ Quyết định số 3 về thủ tục cấp tỉnh.\n" + printedHeading +
		strings.Replace(digRow, "Đào giếng", "Hủy bỏ giấy phép đào giếng", 1) +
		"B;TTHC BỊ BÃI BỎ\n" + fillRow + "C;TTHC ĐƯỢC SỬA ĐỔI, BỔ SUNG\n" + dredgeRow
	wantRows(t, readList(t, list, Options{}), "Hủy bỏ giấy phép đào giếng, Nạo vét giếng", "5: "+repealedByRow4)
}

func TestProcedureListWithTwoTitleColumnsIsRejectedWithExplanation(t *testing.T) {
	const list = "Mã TTHC;Tên TTHC được thay thế;Tên TTHC thay thế;Thời hạn;Phí\n1.900004;Đào ao;Đào giếng;3 ngày;Không\n"
	wantRows(t, readList(t, list, Options{Division: "Phòng Kinh tế"}), "",
		"2: the columns “Tên TTHC được thay thế” and “Tên TTHC thay thế” are of the same kind")
}

func TestProcedureListWithColumnHeadingsSpanningTwoRowsIsImported(t *testing.T) {
	const (
		grouped = "STT;Thông tin thủ tục;;Thời hạn giải quyết;Cơ quan thực hiện;Phí\n;Mã TTHC;Tên TTHC\n"
		// The cells of a Word table repeat the text of the cell with which they are merged.
		repeated = "STT;Thông tin;Thông tin;Thời hạn;Cơ quan thực hiện;Phí\nSTT;Mã TTHC;Tên TTHC;Thời hạn;Cơ quan thực hiện;Phí\n"
	)
	for _, headings := range []string{grouped, repeated} {
		wantRows(t, readList(t, headings+digRow+fillRow, Options{}), "Đào giếng, Lấp giếng")
	}

	const twoLimits = "Mã TTHC;Tên TTHC;Thời hạn;;Phí\n;;theo quy định;sau cắt giảm\n1.900004;Đào giếng;10 ngày;7 ngày;Không\n"
	wantRows(t, readList(t, twoLimits, Options{Division: "Phòng Kinh tế"}), "",
		"3: the columns “Thời hạn theo quy định” and “Thời hạn sau cắt giảm” are of the same kind")
}

func TestFileWithProcedureListFollowedByStepTableIsImportedFromStepTable(t *testing.T) {
	report, err := Read(t.Context(), []byte(printedHeading+digRow+"\n"+goats), Options{Lang: i18n.EN})
	must(t, err)
	if report.IsList {
		t.Fatal("the annex was read as a list")
	}
	wantParts(t, allTexts(report), "Kiểm đếm đàn dê")
}

func TestCaptionThatNamesBothLevelsCountsForBoth(t *testing.T) {
	for caption, want := range map[string]string{
		"THỦ TỤC DÙNG CHUNG (CẤP TỈNH, XÃ)": "commune province",
		"THỦ TỤC DÙNG CHUNG (TỈNH/XÃ)":      "commune province",
		"Cấp xã và tỉnh (02 thủ tục)":       "commune province",
		"CẤP TỈNH, HUYỆN, XÃ":               "commune province",
		"CẤP THÀNH PHỐ VÀ CẤP XÃ":           "commune province",
		"CẤP XÃ, TỈNH NGHỆ AN":              "commune",
		"CẤP TỈNH - XÃ HỘI, AN TOÀN BỨC XẠ": "province",
	} {
		var got []string
		for _, level := range []string{commune, province} {
			list := printedHeading + "A;CẤP TỈNH\nB;" + caption + "\n" + digRow
			if len(readList(t, list, Options{Level: level}).Procedures) == 1 {
				got = append(got, level)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s counts for %q, want %q", caption, got, want)
		}
	}
}

func TestGeneralNameOfDivisionIsRefusedOnceAsDefaultAndIgnoredInCell(t *testing.T) {
	list := printedHeading + strings.ReplaceAll(digRow+fillRow, "Phòng Kinh tế", "Phòng chuyên môn")
	_, err := Read(t.Context(), []byte(list), Options{Level: commune, Division: "Phòng chuyên môn"})
	if !strings.HasPrefix(fmt.Sprint(err), "“Phòng chuyên môn” is too general") {
		t.Errorf("got %v, want an error about the general name", err)
	}
	wantRows(t, readList(t, list, Options{Division: "Văn phòng"}), "Đào giếng, Lấp giếng")
}

func TestListNeedsNoFeeColumnAndKeepsDecisionOfItsCaption(t *testing.T) {
	const list = `DANH MỤC THỦ TỤC HÀNH CHÍNH CẤP XÃ (Kèm theo Quyết định số 77/QĐ-UBND ngày 05 tháng 11 năm 2025)
STT;Mã TTHC;Tên thủ tục hành chính;Thời hạn giải quyết;Địa điểm thực hiện
1;1.900004;Đào giếng;14 ngày làm việc;Trung tâm Phục vụ hành chính công
2;1.900005;Lấp giếng;5 ngày làm việc;Trung tâm Phục vụ hành chính công
`
	opts := Options{Division: "Phòng Kinh tế"}
	first := readList(t, list, opts)
	for _, report := range []*Report{first, readAgain(t, first, opts)} {
		wantRows(t, report, "Đào giếng, Lấp giếng")
		wantParts(t, allTexts(report), "within: 14 ngày làm việc", "within: 5 ngày làm việc", "decision: 77/QĐ-UBND ngày 05/11/2025")
	}

	opts.Decision = "9/QĐ-UBND"
	wantParts(t, allTexts(readAgain(t, first, opts)), "decision: 9/QĐ-UBND")
}

func TestDecisionIsNotTakenFromCitationOfAnother(t *testing.T) {
	const caption = "(Kèm theo Quyết định số 77/QĐ-UBND ngày 05/11/2025)\n"
	for _, citation := range []string{
		"Căn cứ Quy chế ban hành kèm theo Quyết định số 3/QĐ-UBND ngày 01/07/2025\n",
		"- CĂN CỨ Quy chế ban hành kèm theo Quyết định số 3/QĐ-UBND\n",
		"Điều 2. Quyết định này thay thế danh mục kèm theo Quyết định số 3/QĐ-UBND\n",
	} {
		for _, table := range []string{printedHeading + digRow, goats} {
			for above, want := range map[string]string{citation: "", citation + caption: "77/QĐ-UBND ngày 05/11/2025"} {
				report, err := Read(t.Context(), []byte(above+table), Options{Level: commune})
				must(t, err)
				if report.Decision != want {
					t.Errorf("the decision is %q, want %q, in:\n%s", report.Decision, want, above+table)
				}
			}
		}
	}
}

func TestListWithoutFeeColumnMayHaveColumnAboutStepsOrPeople(t *testing.T) {
	for _, heading := range []string{"Trình tự thực hiện", "Người có thẩm quyền", "Trách nhiệm"} {
		list := strings.Replace(printedHeading, "Phí, lệ phí (nếu có)", heading, 1) + "I;Lĩnh vực thủy lợi\n" + digRow
		wantRows(t, readList(t, list, Options{}), "Đào giếng")
		wantRows(t, readList(t, list+fillRow, Options{}), "Đào giếng, Lấp giếng")
	}
}

func TestAnnexWithHeadingsOfListIsNotList(t *testing.T) {
	const headings = "STT;Tên TTHC;Trình tự thực hiện;Cơ quan thực hiện;Thời gian thực hiện\n(1);(2);(3);(4);(5)\n"
	const first = "1;Đào giếng (1.900004);Tiếp nhận;Một cửa;1 ngày\n"
	for _, annex := range []string{
		headings + first + ";;Ký duyệt;Chủ tịch;2 ngày\n",
		headings + first + "1;Đào giếng (1.900004);Ký duyệt;Chủ tịch;2 ngày\n",
		"Tên thủ tục: Đào giếng;thời hạn giải quyết: 5 ngày\n",
	} {
		if isList(joinHeadingRows(bookOf(t, []byte(annex)).Sheets[0].Rows)) {
			t.Errorf("this is taken for a list:\n%s", annex)
		}
	}
}

func TestDateIsNeverDuration(t *testing.T) {
	for _, text := range []string{
		"ngày 05 tháng 11 năm 2025", "05 tháng 11 năm 2025", "tháng 3 năm 2027", "quý 4 năm 2026",
		"Quyết định số 77 ngày 05/11/2025", "Nghị định 61 ngày 23 tháng 4 năm 2018",
		"trước 31 tháng 12", "Từ 01 tháng 7 đến 30 tháng 09 hằng năm", "31 tháng 12 năm sau",
		"hạn cuối 30 tháng 6. Nộp tại xã", "(trước 15 tháng Giêng)", "30 tháng mười một",
		"trước 25 tháng sau", "Chậm nhất 10 tháng kế tiếp", "trước ngày 25 tháng sau", "đến 15 tháng đầu quý",
	} {
		if got := allAmounts(text); got != nil {
			t.Errorf("allAmounts(%q) = %v, want none", text, got)
		}
	}
}

func TestMonthsAfterEventAreNotDate(t *testing.T) {
	for _, text := range []string{
		"3 tháng sau khi nhận đủ hồ sơ", "03 tháng sau ngày nộp", "trong 3 tháng tiếp theo", "không quá 03 tháng sau đó",
	} {
		if got := allAmounts(text); len(got) != 1 || got[0].unit != "tháng" {
			t.Errorf("allAmounts(%q) = %v, want 3 months", text, got)
		}
	}
}

func TestMonthsBeforeAnotherNumberAreNotAlwaysDate(t *testing.T) {
	for text, want := range map[string]string{
		"1 tháng 10 ngày":   "[1 tháng 10 ngày]",
		"1 tháng 10,5 ngày": "[1 tháng 10,5 ngày]",
		"3 tháng 1 lần":     "[3 tháng]",
		"2 tháng ban hành":  "[2 tháng]",
		"1. Cấp mới: 3 tháng\n2. Cấp lại: 5 ngày": "[3 tháng 5 ngày]",
		"5 ngày, trước 31 tháng 12":               "[5 ngày]",
	} {
		if got := fmt.Sprint(allAmounts(text)); got != want {
			t.Errorf("allAmounts(%q) = %s, want %s", text, got, want)
		}
	}
}
