package adminui_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/webui/internal/adminui"
)

var pastedStaff = []struct{ name, pasted, want, skipped string }{
	{
		"three columns",
		"Lê Thu Hà\tMột cửa\tChuyên viên\r\n\r\n Đỗ  Thị My \tPhòng Kinh tế\t\r\n",
		"Lê Thu Hà|Một cửa|Chuyên viên|; Đỗ Thị My|Phòng Kinh tế||",
		"",
	},
	{"numbered, with commas", "1,Lê Thu Hà,Một cửa,Chuyên viên,ha@xa.example", "Lê Thu Hà|Một cửa|Chuyên viên|ha@xa.example", ""},
	{"only names, decomposed", norm.NFD.String("1. Lê Thu Hà\nĐỖ THỊ MY"), "Lê Thu Hà|||; Đỗ Thị My|||", ""},
	{
		"a title, headings in another order, merged cells and a total",
		"UBND PHƯỜNG AN HÒA\t\t\t\t\nDANH SÁCH CÁN BỘ\t\t\t\t\n\t\t\t\t\n" +
			"STT\tHọ và tên\tNgày sinh\t\"Chức vụ,\nchức danh\"\tĐơn vị công tác\n(1)\t(2)\t(3)\t(4)\t(5)\n" +
			"1\tPhạm Quốc Huy\t01/02/1980\tTrưởng phòng\tPhòng Kinh tế\n2\tPhong Văn Ban\t\t\t\n\tTổng cộng\t\t\t\n",
		"Phạm Quốc Huy|Phòng Kinh tế|Trưởng phòng|; Phong Văn Ban|Phòng Kinh tế||", "(1) (2) (3) (4) (5); Tổng cộng",
	},
	{
		"units as sections, and names in two columns",
		"TT;Họ và tên đệm;Tên;Chức vụ\nI;Lãnh đạo UBND;;\n1;Nguyễn Đức;Anh;Chủ tịch\nII. Văn phòng;;;\n2;Lê Thu;Hà;Văn thư\n",
		"Nguyễn Đức Anh|Lãnh đạo UBND|Chủ tịch|; Lê Thu Hà|Văn phòng|Văn thư|", "",
	},
	{"a unit is no heading", "Lê Thu Hà\tPhòng\tCán bộ\nĐỗ Thị My\tOffice\tOfficer", "Lê Thu Hà|Phòng|Cán bộ|; Đỗ Thị My|Office|Officer|", ""},
	{"ditto marks", "Lê Thu Hà\tMột cửa\tChuyên viên\nĐỗ Thị My\tnt\t-nt-", "Lê Thu Hà|Một cửa|Chuyên viên|; Đỗ Thị My|Một cửa|Chuyên viên|", ""},
	{
		"quotation marks as ditto marks", "Lê Thu Hà\tMột cửa\nĐỗ Thị My\t\"\nVũ Anh\tVăn phòng\nHồ Cúc\t\"\n",
		"Lê Thu Hà|Một cửa||; Đỗ Thị My|Một cửa||; Vũ Anh|Văn phòng||; Hồ Cúc|Văn phòng||", "",
	},
	{
		"marks of namesakes, and a name to correct", "Nguyễn Thị Nga (A)\tMột cửa\nNguyễn Thị Nga 2\tMột cửa\nLê Thu H4\tMột cửa",
		"Nguyễn Thị Nga (A)|Một cửa||; Nguyễn Thị Nga 2|Một cửa||; Lê Thu H4|Một cửa||", "",
	},
	{"in English", "Department\tName\tJob title\nDesk\tAnn O'Neil\tHead", "Ann O'Neil|Desk|Head|", ""},
}

func TestPastedStaffSpreadsheetIsParsedIntoNameUnitJobTitleAndEmail(t *testing.T) {
	for _, c := range pastedStaff {
		rows, skipped, err := adminui.ParseStaff(c.pasted)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		var got []string
		for _, r := range rows {
			got = append(got, r.Name+"|"+r.Unit+"|"+r.Post+"|"+r.Email)
		}
		if diff := cmp.Diff([]string{c.want, c.skipped}, []string{strings.Join(got, "; "), strings.Join(skipped, "; ")}); diff != "" {
			t.Errorf("%s: rows and skipped lines of ParseStaff (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestPastedStaffThatLostLettersIsRefused(t *testing.T) {
	for _, pasted := range []string{"Nguy?n V?n An\tM?t c?a", "L\xea Thu H\xe0"} {
		if rows, _, err := adminui.ParseStaff(pasted); err == nil || !strings.Contains(err.Error(), "CSV UTF-8") {
			t.Errorf("%q gives %v, %v", pasted, rows, err)
		}
	}
}

func TestChairAndUnitHeadsAreRecognisedFromJobTitles(t *testing.T) {
	for post, want := range map[string][2]bool{
		"Phó Bí thư, Chủ tịch UBND":     {true, true},
		"Q. Chủ tịch phường":            {true, true},
		"PBT - CT UBND":                 {true, true},
		"Bí thư, Chủ tịch HĐND":         {false, false},
		"Chair of the People's Council": {false, false},
		"Chánh Văn phòng HĐND và UBND":  {false, true},
		"Phó Chủ tịch kiêm Giám đốc":    {false, true},
		"TP":                            {false, true},
		"Phó Chủ tịch UBND":             {false, false},
		"Phó Trưởng phòng":              {false, false},
	} {
		if r := (adminui.StaffRow{Post: post}); [2]bool{r.IsChair(), r.IsHead()} != want {
			t.Errorf("%q: chair and head are not %v", post, want)
		}
	}
}

func TestUnitRolesAreInferredFromAbbreviatedUnitNames(t *testing.T) {
	staff := []adminui.StaffMember{
		{StaffRow: adminui.StaffRow{Unit: "TT HCC"}},
		{StaffRow: adminui.StaffRow{Unit: "Phòng KT, HT&ĐT"}},
		{StaffRow: adminui.StaffRow{Unit: "VP HĐND&UBND"}},
	}
	for i, role := range []string{"one_stop", "kinh_te", "van_phong"} {
		if found := adminui.StaffMatching(role, staff); len(found) != 1 || found[0].Unit != staff[i].Unit {
			t.Errorf("%s is guessed to be %v", role, found)
		}
	}
}

func FuzzParseStaff(f *testing.F) {
	for _, c := range pastedStaff {
		f.Add(c.pasted)
	}
	f.Fuzz(func(t *testing.T, pasted string) {
		rows, _, _ := adminui.ParseStaff(pasted)
		for _, r := range rows {
			if r.Name == "" || adminui.CleanCell(r.Unit) != r.Unit {
				t.Errorf("%q does not survive the form", r)
			}
		}
	})
}
