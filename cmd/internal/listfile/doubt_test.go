package listfile

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/calendar"
)

// Each way in which a file contradicts itself, and its honest counterpart.
func TestAFileThatContradictsItself(t *testing.T) {
	const head = "Mã hồ sơ;Cán bộ xử lý;Trạng thái;Hẹn trả\n"
	const one, two = "A-261201-0001;Lan;Đang xử lý;17/12/2026\n", "A-261201-0002;Lan;Đang xử lý;18/12/2026\n"
	step := func(officer, status, due string) string {
		return "A-261201-0001;" + officer + ";" + status + ";" + due + "/12/2026\n"
	}
	workbook := func(rows ...string) string {
		return workbookOf(t, func(w io.Writer) { io.WriteString(w, listHead+strings.Join(rows, "")) })
	}
	open := func(n, due string) string { return inline("A-261201-000"+n, "Đang xử lý", due) }
	hidden := func(row string) string { return strings.Replace(row, "<row>", `<row hidden="1">`, 1) }
	hiddenSheet := `<Worksheet Name="Cũ"><Table><Row><Cell><Data>A-261201-0001</Data></Cell></Row></Table>` +
		`<WorksheetOptions><Visible>SheetHidden</Visible></WorksheetOptions></Worksheet></Workbook>`
	for name, c := range map[string]struct{ file, want string }{
		"the right total":           {head + one + two + ";Tổng cộng: 2 hồ sơ\n", ""},
		"totals of units":           {head + one + "Tổng 1\n" + two + "Tổng 1\n", ""},
		"a sum of fees":             {head + one + "Tổng cộng;50.000\nTổng số hồ sơ quá hạn: 7\n", ""},
		"a larger total":            {head + one + two + "Tổng số: 1.200 hồ sơ\n", "list[]"},
		"a smaller total":           {head + one + two + "Tổng cộng;1\n", "list[]"},
		"the first rows":            {head + one + "Hiển thị 1 - 1 trong tổng số 30 hồ sơ\n", "list[]"},
		"the first page":            {head + one + "Trang 1/3\n", "list[]"},
		"every page":                {head + one + "Trang 1/2\n" + two + "Trang 2/2\n", ""},
		"the title's day":           {"(Đến 08 giờ 00 ngày 17/12/2026)\n" + head + one, ""},
		"a period":                  {"(Từ ngày 01/12/2026 đến ngày 31/12/2026)\n" + head + one, ""},
		"yesterday's title":         {"(Đến 08 giờ 00 ngày 16/12/2026)\n" + head + one, "list[]"},
		"its time on a second row":  {"Đến ngày 16/12/2026\nXuất lúc 08:00\n" + head + one, "list[]"},
		"a row without a code":      {head + one + ";Lan;Đang xử lý;10/12/2026\nTổng 2\n", "skipped[]"},
		"a placeholder for a code":  {head + "chưa có;;;10/12/2026\n", "skipped[]"},
		"a shifted row":             {head + one + ";" + two, "skipped[]"},
		"a row above the header":    {two + head + one, "skipped[]"},
		"a signature":               {head + one + "Người lập;;;Ngày 17 tháng 12 năm 2026\n;;;17/12/2026\n", ""},
		"only on a hidden sheet":    {strings.Replace(spreadsheet(head+two), "</Workbook>", hiddenSheet, 1), "skipped[]"},
		"an unreadable due date":    {head + step("Lan", "Đang xử lý", "32"), "due[A-261201-0001]"},
		"unreadable, but ended":     {head + step("Lan", "Đã trả kết quả", "32"), ""},
		"unreadable, then readable": {head + step("Lan", "Đang xử lý", "32") + one, ""},
		"a row twice":               {head + one + one, ""},
		"ended and open":            {head + strings.Replace(one, "Đang xử lý", "Đã trả kết quả", 1) + one, "due[A-261201-0001]"},
		"two steps":                 {head + step("Nam", "Đã tiếp nhận", "17") + one, ""},
		"an extension":              {head + step("Nam", "Đang xử lý", "10") + one, ""},
		"a wait between steps":      {head + one + step("Nam", "Chờ bổ sung", "17") + step("Nam", "Đã tiếp nhận", "21"), ""},
		"a finished step":           {head + step("Nam", "Hoàn thành", "17") + one, ""},
		"the last step":             {head + one + step("Nam", "Đã trả kết quả", "17"), ""},
		"the last step first":       {head + step("Nam", "Đã trả kết quả", "17") + one, "due[A-261201-0001]"},
		"the first step last":       {head + one + step("Nam", "Đã tiếp nhận", "17"), "holder[A-261201-0001]"},
		"an extension undone":       {head + one + step("Nam", "Đang xử lý", "10"), "due[A-261201-0001]"},
		"two procedures":            {"Mã hồ sơ;Tên thủ tục;Hẹn trả\nA-261201-0001;Khai sinh;17/12/2026\nA-261201-0001;Khai tử;17/12/2026\n", "due[A-261201-0001]"},
		"two receipts":              {"Mã hồ sơ;Ngày tiếp nhận;Hẹn trả\nA-261201-0001;01/12/2026;17/12/2026\nA-261201-0001;02/12/2026;17/12/2026\n", "due[A-261201-0001]"},
		"month first":               {head + "A-261201-0001;Lan;x;12/17/2026\nA-261201-0002;Lan;x;01/05/2027\n", "due[A-261201-0001 A-261201-0002]"},
		"cells up to the 12th":      {workbook(open("1", "46508"), open("2", "17/12/2026")), "due[A-261201-0001]"},
		"cells of any day":          {workbook(open("1", "46508"), open("2", "46373")), ""},
		"a hidden row":              {workbook(open("1", "17/12/2026"), hidden(open("2", "17/12/2026"))), "holder[A-261201-0002]"},
		"a hidden row of old":       {workbook(listRow, hidden(open("1", "14/12/2026"))), ""},
		"a hidden row on a page":    {strings.Replace(page(head+one), "<tr><td>A", `<tr style="display: none"><td>A`, 1), "holder[A-261201-0001]"},
		"a hidden sheet of old":     {strings.Replace(spreadsheet(head+one), "</Workbook>", hiddenSheet, 1), ""},
		"the same sheet, displayed": {strings.Replace(spreadsheet(head+one), "</Workbook>", strings.Replace(hiddenSheet, "Hidden", "Visible", 1), 1), "due[A-261201-0001]"},
	} {
		l, err := parseFile([]byte(c.file), nil)
		if err != nil {
			t.Fatalf("parseFile of %s: %v", name, err)
		}
		l.setDay(calendar.DateOf(2026, 12, 17))
		got := ""
		for _, d := range l.Doubts {
			got += fmt.Sprint(d.Kind, d.Codes)
		}
		if got = strings.Replace(got, " [", "[", 1); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAHiddenSheetIsLeftOut(t *testing.T) {
	b, err := readBook([]byte(workbookOf(t, func(w io.Writer) { io.WriteString(w, listHead+listRow) })))
	if err != nil {
		t.Fatal(err)
	}
	b.Sheets = append(b.Sheets, officefile.Sheet{Name: "Cũ", IsHidden: true, Rows: []officefile.Row{{Line: 1, Cells: []string{"A-261201-0001", "Đang xử lý", "03/12/2026"}}}})
	l, err := parse(b, nil)
	if err != nil || l.Cases[0].Status != "Tạm dừng" || len(l.Warnings) != 1 || l.Warnings[0].Sheet != "Cũ" {
		t.Errorf("parse = %+v, %v; want the visible sheet's status and one warning about the hidden sheet", l, err)
	}
}

func TestASecondDownloadInAFolderIsNamed(t *testing.T) {
	f := Folder{Lists: make([]List, 3)}
	for i, name := range []string{"lists/ds (1).csv", "lists/ds.csv", "lists/police (1).csv"} {
		f.Lists[i].File = name
	}
	notes := f.Notes(nil)
	if len(notes) != 1 || !strings.HasPrefix(notes[0].EN, "ds (1).csv is taken as a later download of ds.csv,") {
		t.Errorf("got the notes %v", notes)
	}
}

// Corrections could give these headings a meaning, and the list would then lack its last cases.
func TestACutListIsRefusedWhateverItsHeadings(t *testing.T) {
	const whole = "Cột 1;Cột 2;Cột 3\nA-261201-0001;Lan;17/12/2026\nA-261201-0002;Lan;18/12/2026"
	if _, err := readBook([]byte(whole)); err != nil {
		t.Errorf("the whole list: %v", err)
	}
	if _, err := readBook([]byte(strings.TrimSuffix(whole, "n;18/12/2026"))); !errors.Is(err, officefile.ErrDamaged) {
		t.Errorf("the cut list: %v", err)
	}
}
