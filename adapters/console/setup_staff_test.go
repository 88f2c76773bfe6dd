package console

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/unicode/norm"
)

var pastedStaff = []struct{ name, pasted, want, skipped string }{
	{"three columns", "Lê Thu Hà\tMột cửa\tChuyên viên\r\n\r\n Đỗ  Thị My \tPhòng Kinh tế\t\r\n", "Lê Thu Hà|Một cửa|Chuyên viên|; Đỗ Thị My|Phòng Kinh tế||", ""},
	{"numbered, with commas", "1,Lê Thu Hà,Một cửa,Chuyên viên,ha@xa.example", "Lê Thu Hà|Một cửa|Chuyên viên|ha@xa.example", ""},
	{"only names, decomposed", norm.NFD.String("1. Lê Thu Hà\nĐỖ THỊ MY"), "Lê Thu Hà|||; Đỗ Thị My|||", ""},
	{
		"a title, headings in another order, merged cells and a total",
		"UBND PHƯỜNG AN HÒA\t\t\t\t\nDANH SÁCH CÁN BỘ\t\t\t\t\n\t\t\t\t\nSTT\tHọ và tên\tNgày sinh\t\"Chức vụ,\nchức danh\"\tĐơn vị công tác\n(1)\t(2)\t(3)\t(4)\t(5)\n" +
			"1\tPhạm Quốc Huy\t01/02/1980\tTrưởng phòng\tPhòng Kinh tế\n2\tPhong Văn Ban\t\t\t\n\tTổng cộng\t\t\t\n",
		"Phạm Quốc Huy|Phòng Kinh tế|Trưởng phòng|; Phong Văn Ban|Phòng Kinh tế||", "(1) (2) (3) (4) (5); Tổng cộng",
	},
	{
		"units as sections, and names in two columns",
		"TT;Họ và tên đệm;Tên;Chức vụ\nI;Lãnh đạo UBND;;\n1;Nguyễn Đức;Anh;Chủ tịch\nII. Văn phòng;;;\n2;Lê Thu;Hà;Văn thư\n",
		"Nguyễn Đức Anh|Lãnh đạo UBND|Chủ tịch|; Lê Thu Hà|Văn phòng|Văn thư|", "",
	},
	{"a unit is no heading", "Lê Thu Hà\tPhòng\tCán bộ\nĐỗ Thị My\tOffice\tOfficer", "Lê Thu Hà|Phòng|Cán bộ|; Đỗ Thị My|Office|Officer|", ""},
	{"in English", "Department\tName\tJob title\nDesk\tAnn O'Neil\tHead", "Ann O'Neil|Desk|Head|", ""},
}

func TestStaffIsReadFromASpreadsheet(t *testing.T) {
	for _, c := range pastedStaff {
		rows, skipped, _ := parseStaff(c.pasted)
		var got []string
		for _, r := range rows {
			got = append(got, strings.ReplaceAll(r.Encoded(), "\t", "|"))
		}
		if diff := cmp.Diff([]string{c.want, c.skipped}, []string{strings.Join(got, "; "), strings.Join(skipped, "; ")}); diff != "" {
			t.Errorf("%s:\n%s", c.name, diff)
		}
	}
}

func FuzzParseStaff(f *testing.F) {
	for _, c := range pastedStaff {
		f.Add(c.pasted)
	}
	f.Fuzz(func(t *testing.T, pasted string) {
		rows, _, _ := parseStaff(pasted)
		for _, r := range rows {
			if r.Name == "" || decodeStaffRow(r.Encoded()) != r {
				t.Errorf("%q does not survive the form", r)
			}
		}
	})
}
