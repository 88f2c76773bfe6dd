package annex

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

var inEconomy = Options{Division: "Phòng Kinh tế"}

// feesOf returns the fee of each imported procedure, in Vietnamese.
func feesOf(report *Report) string {
	var fees []string
	for _, p := range report.Procedures {
		fees = append(fees, source.ReadHeading(p.Text).Fee.In(i18n.VI))
	}
	return strings.Join(fees, " | ")
}

func TestFeeIsReadInUnitOfItsHeadingAndFromAllItsColumns(t *testing.T) {
	const start, dig = "Mã TTHC;Tên thủ tục;Thời hạn;", "\n1.900004;Đào giếng;10 ngày làm việc;"
	for list, want := range map[string]string{
		start + "Lệ phí (đồng)" + dig + "50000":                     "50.000 đồng",
		start + "Lệ phí" + dig + "50,000":                           "50.000 đồng",
		start + "Lệ phí" + dig + "50000.0":                          "50.000 đồng",
		start + "Lệ phí (nghìn đồng)" + dig + "50":                  "50.000 đồng",
		start + "Lệ phí (1.000 đồng)" + dig + "2,5":                 "2.500 đồng",
		start + "Phí (triệu đồng)" + dig + "1.5":                    "1.500.000 đồng",
		start + "Lệ phí (nghìn đồng)" + dig + "20.000 đồng/lần":     "20.000 đồng/lần",
		start + "Lệ phí (nghìn đồng)" + dig + "Miễn phí":            "Miễn phí",
		"Đơn vị tính: nghìn đồng\n" + start + "Lệ phí" + dig + "50": "50.000 đồng",
		start + "Lệ phí\n;;;(nghìn đồng)" + dig + "50":              "50.000 đồng",

		start + "Phí;Lệ phí" + dig + "Không;20000":                           "20.000 đồng",
		start + "Phí;Lệ phí" + dig + "Không;Không":                           "Không",
		start + "Phí;Lệ phí" + dig + "20000;20000":                           "Phí: 20.000 đồng; Lệ phí: 20.000 đồng",
		start + "Phí, lệ phí (nghìn đồng);\n;;;Phí;Lệ phí" + dig + "5;7":     "Phí: 5.000 đồng; Lệ phí: 7.000 đồng",
		start + "Phí, lệ phí;\n;;;Trực tiếp;Trực tuyến" + dig + "9000;9000":  "9.000 đồng",
		start + "Phí, lệ phí;\n;;;Trực tiếp;Trực tuyến" + dig + "9000;Không": "Trực tiếp: 9.000 đồng; Trực tuyến: Không",
	} {
		first := readList(t, list, inEconomy)
		for _, report := range []*Report{first, readAgain(t, first, inEconomy)} {
			if got := feesOf(report); got != want || len(report.IgnoredColumns) > 0 {
				t.Errorf("%q: the fee is %q, want %q\n%s", list, got, want, report.Text(i18n.EN))
			}
		}
	}

	wantRows(t, readList(t, start+"Lệ phí (nghìn đồng)"+dig+"1.500", inEconomy), "", "2: the fees are stated in thousands")
	wantRows(t, readList(t, start+"Lệ phí cũ;Lệ phí mới"+dig+"1;2", inEconomy), "", "2: the columns")
}

func TestTimeLimitsInPersonAndOnlineAreAskedAboutOnlyIfTheyDiffer(t *testing.T) {
	report := readList(t, `Mã TTHC;Tên thủ tục;Thời hạn giải quyết;;Phí
;;Trực tiếp;Trực tuyến
1.900004;Đào giếng;5 ngày làm việc;5 ngày làm việc;Không
1.900005;Lấp giếng;5 ngày làm việc;3 ngày làm việc;Không
`, inEconomy)
	wantRows(t, report, "Đào giếng")
	wantParts(t, []byte(report.Text(i18n.EN)), "“Trực tiếp: 5 ngày làm việc; Trực tuyến: 3 ngày làm việc” states several time limits")
}

func TestQuotationMarkAsDittoMarkRepeatsCellAboveAndSwallowsNoRow(t *testing.T) {
	for _, separator := range []string{"\t", ";", ","} {
		list := "Mã TTHC;Tên thủ tục;Thời hạn;Phí\n"
		for i, fee := range []string{"Không", `"`, "20.000 đồng", `"`, `"Miễn phí"`, `"`} {
			list += fmt.Sprintf("1.90000%d;Đào giếng %d;5 ngày làm việc;%s\n", i, i, fee)
		}
		got := feesOf(readList(t, strings.ReplaceAll(list, ";", separator), inEconomy))
		if want := "Không | Không | 20.000 đồng | 20.000 đồng | Miễn phí | Miễn phí"; got != want {
			t.Errorf("with %q, the fees are %s, want %s", separator, got, want)
		}
	}
}

func TestDittoMarkInTableOfStepsIsAskedAbout(t *testing.T) {
	for _, row := range []string{"B2;Ký giấy phép;Chủ tịch UBND xã;\"\n", "B2;Ký giấy phép;\";2,5 ngày\n"} {
		if report := imported(t, title+head+one+row+total); report.Withheld()+len(report.LeftOut) == 0 {
			t.Errorf("%q is imported without a question: %v", row, describe(report))
		}
	}
}

func TestStruckTextDoesNotJoinTimeLimit(t *testing.T) {
	const struck = "<w:r><w:rPr><w:strike/></w:rPr><w:t>7</w:t></w:r><w:r><w:t>05 ngày"
	rows := strings.Replace(wordRows(printedHeading+fillRow), "<w:r><w:t>05 ngày", struck, 1)
	wantParts(t, allTexts(readList(t, wordFile(t, "<w:tbl>"+rows+"</w:tbl>"), Options{})), "within: 05 ngày làm việc")
}

func TestListWithoutRowsOrTitlesIsRefusedWithCause(t *testing.T) {
	for list, want := range map[string]string{
		printedHeading: "no rows below its headings",
		"Mã TTHC;Thời hạn;Phí\n1.900004;5 ngày;Không\n": "needs columns for the title",
	} {
		report, err := Read(t.Context(), []byte(list), Options{Lang: i18n.EN, Level: commune})
		if got := fmt.Sprint(report, err); !strings.Contains(got, want) {
			t.Errorf("%q gives %s, want %q", list, got, want)
		}
	}
}
