package listfile

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/cmd/internal/today"
)

// describe returns one line for each case of a file (code, unit, officer, status, due),
// or the text of the error.
func describe(t *testing.T, content string, fix Corrections) string {
	t.Helper()
	b, err := readBook([]byte(content))
	if err != nil {
		return err.Error()
	}
	l, err := parse(b, fix)
	if err != nil {
		return err.Error()
	}
	var out strings.Builder
	for _, d := range l.Cases {
		due, _ := d.Due.MarshalText()
		out.WriteString(strings.TrimRight(strings.Join([]string{d.Code, d.Unit, d.Officer, d.Status, string(due)}, "|"), "|") + "\n")
	}
	return out.String()
}

// Each rule of how lists are read, on lists as they occur in practice.
func TestListsAreReadByMeaning(t *testing.T) {
	const head = "Mã hồ sơ;Đơn vị xử lý;Cán bộ thụ lý;Trạng thái;Ngày hẹn trả\n"
	const row = "H1.2-261201-0001;Một cửa;Lan;Đang xử lý;17/12/2026\n"
	const want = "H1.2-261201-0001|Một cửa|Lan|Đang xử lý|2026-12-17\n"
	for name, c := range map[string]struct{ file, want string }{
		"plain":                        {head + row, want},
		"columns in any order":         {"Ngày hẹn trả;Trạng thái;Mã hồ sơ;Cán bộ thụ lý;Đơn vị xử lý\n17/12/2026;Đang xử lý;H1.2-261201-0001;Lan;Một cửa\n", want},
		"only official codes alone":    {head + "A-261201-123\nA-261201-1234\nA-261201-1234567\nA-261201-12345678\nA-26121-1234\n-261201-1234\n", "A-261201-1234\nA-261201-1234567\n"},
		"what follows the code":        {head + "H1.2-261201-0001 - Số phiếu: 12;Một cửa;Lan;Đang xử lý;17/12/2026\n", want},
		"the last row of a code":       {head + "H1.2-261201-0001;Khác;Nam;Chờ bổ sung;\n" + row, want},
		"titles, sums, numbers":        {"UBND XÃ A\nDANH SÁCH\n\n" + head + "(1);(2);(3);(4);(5)\nVăn phòng\n" + row + ";Tổng cộng: 1 hồ sơ\n;;NGƯỜI LẬP\n", want},
		"statistics with headings":     {head + row + "\nĐơn vị;Tổng số;Đúng hạn\nMột cửa;1;1\n", want},
		"headings again, moved":        {head + row + "Trạng thái;Mã hồ sơ;Ngày hẹn trả\nTạm dừng;H1.2-261201-0002;18/12/2026\n", want + "H1.2-261201-0002|||Tạm dừng|2026-12-18\n"},
		"two rows of headings":         {"STT;Thông tin hồ sơ;;Ngày hẹn trả;Đơn vị xử lý\n;Mã hồ sơ;Họ và tên;;\n1;H1.2-261201-0001;Ai;17/12/2026;Một cửa\n", "H1.2-261201-0001|Một cửa|||2026-12-17\n"},
		"the lower row of headings":    {"Mã hồ sơ;Trạng thái;Ngày hẹn trả;Cơ quan thực hiện\n;Đơn vị xử lý;;\nH1.2-261201-0001;Một cửa;17/12/2026;Xã A\n", "H1.2-261201-0001|Một cửa|||2026-12-17\n"},
		"code above, others below":     {"Mã hồ sơ;Xử lý;;\n;Trạng thái;Hạn xử lý;Cán bộ xử lý\nH1.2-261201-0001;Đang xử lý;17/12/2026;Lan\n", "H1.2-261201-0001||Lan|Đang xử lý|2026-12-17\n"},
		"no heading, no value":         {"Mã hồ sơ;Họ và tên;Địa chỉ;Gì đó\nH1.2-261201-0001;Ai;Thôn 1;Một cửa\n", "H1.2-261201-0001\n"},
		"the heading named first":      {"Hạn xử lý;Ngày hẹn trả;Mã hồ sơ\n10/12/2026;17/12/2026;H1.2-261201-0001\n", "H1.2-261201-0001||||2026-12-17\n"},
		"though its cell is empty":     {"Hạn xử lý;Ngày hẹn trả;Mã hồ sơ\n10/12/2026;;H1.2-261201-0001\n", "H1.2-261201-0001\n"},
		"the day of the hand-over":     {"Mã hồ sơ;Trạng thái;Cán bộ xử lý;Ngày trả kết quả\nH1.2-261201-0001;Đang xử lý;Lan;17/12/2026\n", "H1.2-261201-0001||Lan|Đang xử lý\n"},
		"capitals, blanks, signs":      {"MÃ  HỒ SƠ :;\"đơn vị\nXỬ LÝ\";cán\u00a0bộ thụ lý*;(Trạng thái);NGÀY HẸN TRẢ.\n" + row, want},
		"decomposed letters":           {norm.NFD.String(head + row), want},
		"xử lí":                        {"Mã hồ sơ;Đơn vị xử lí;Cán bộ thụ lí;Trạng thái;Ngày hẹn trả\n" + row, want},
		"blanks of every kind":         {head + "\u00a0H1.2-261201-0001 ;  Một \u00a0 cửa ;Lan\u200b;\"Đang\n xử lý\";\t17/12/2026 \n", want},
		"several officers":             {head + "H1.2-261201-0001;Một cửa;Lan, Nam;Đang xử lý;17/12/2026\n", strings.ReplaceAll(want, "Lan", "Lan, Nam")},
		"commas":                       {strings.ReplaceAll(head+row, ";", ","), want},
		"tabs":                         {strings.ReplaceAll(head+row, ";", "\t"), want},
		"sep=":                         {"sep=,\r\n" + strings.ReplaceAll(head+row, ";", ","), want},
		"quotes nobody doubled":        {head + "H1.2-261201-0001;Tổ \"Một cửa\" 1;Lan;Đang xử lý;17/12/2026\n", strings.ReplaceAll(want, "Một cửa", `Tổ "Một cửa" 1`)},
		"texts as formulas":            {head + "=\"H1.2-261201-0001\";Một cửa;Lan;Đang xử lý;17/12/2026\n", want},
		"old line ends":                {strings.ReplaceAll(head+row, "\n", "\r"), want},
		"sep= and old line ends":       {strings.ReplaceAll("sep=;\n"+head+row, "\n", "\r"), want},
		"byte order mark":              {"\ufeff" + head + row, want},
		"UTF-16":                       {utf16le("\ufeff" + head + row), want},
		"UTF-16 without a mark":        {utf16le(head + row), want},
		"two headings are no list":     {"Mã hồ sơ;Trạng thái;Gì đó\nH1.2-261201-0001;Đang xử lý;x\n", "not a list of cases: it needs a code column and at least two other known columns. Its columns: Mã hồ sơ, Trạng thái, Gì đó"},
		"a weekly sum":                 {"TUẦN 53\nLĩnh vực;Tiếp nhận mới;Quá hạn\nĐất đai;12;1\n", "not a list of cases: it needs a code column and at least two other known columns. Its columns: Lĩnh vực, Tiếp nhận mới, Quá hạn"},
		"a sum by officer":             {"Đơn vị xử lý;Cán bộ xử lý;Số hồ sơ\nMột cửa;Lan;12\n", "not a list of cases: it needs a code column and at least two other known columns. Its columns: Đơn vị xử lý, Cán bộ xử lý, Số hồ sơ"},
		"codes under another heading":  {"Mã hồ sơ;Mã số hồ sơ;Trạng thái;Hẹn trả\n77;A-261201-0001;x;17/12/2026\n", `the codes are in column "Mã số hồ sơ", not "Mã hồ sơ"; add --column "Mã số hồ sơ=code"`},
		"an empty list":                {head + ";Tổng cộng: 0 hồ sơ\n", ""},
		"nothing":                      {"", "the file has no table"},
		"a web page":                   {page(head + row), want},
		"a web page without ends":      {"<TABLE><TR><TH>Mã hồ sơ<TH>Trạng thái<TH>Hẹn trả<TR><TD>H1.2-261201-0001<TD>Đang&nbsp;xử&nbsp;lý<TD>17/12/2026</TABLE>", "H1.2-261201-0001|||Đang xử lý|2026-12-17\n"},
		"a cell over several rows":     {"<table><tr><th>Đơn vị xử lý</th><th colspan=2>Mã hồ sơ</th><th>Trạng thái</th></tr><tr><td rowspan=2>Một cửa</td><td>A-261201-0001</td><td>x</td><td>Đang xử lý</td></tr><tr><td>A-261201-0002</td><td>x</td><td>Tạm dừng</td></tr><tr><td>Khác</td><td>A-261201-0003</td></tr></table>", "A-261201-0001|Một cửa||Đang xử lý\nA-261201-0002|Một cửa||Tạm dừng\nA-261201-0003|Khác\n"},
		"a table in a table":           {"<html><style>td{}</style><table><tr><td>" + page(head+row) + "</td></tr><tr><td>Chân trang</td></tr></table></html>", want},
		"an XML spreadsheet":           {spreadsheet(head + row), want},
		"a note on an XML cell":        {`<?xml version="1.0"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet"><Worksheet><Table><Row><Cell><Data>Mã hồ sơ</Data></Cell><Cell><Data>Trạng thái</Data></Cell><Cell><Data>Hẹn trả</Data></Cell></Row><Row><Cell><Data>A-261201-0001</Data></Cell><Cell><Data>Tạm dừng</Data><Comment><ss:Data>Hỏi Lan</ss:Data></Comment></Cell><Cell><Data>17/12/2026</Data></Cell></Row></Table></Worksheet></Workbook>`, "A-261201-0001|||Tạm dừng|2026-12-17\n"},
		"an XML spreadsheet with gaps": {`<?xml version="1.0"?><?mso-application progid="Excel.Sheet"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet" xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet"><Styles><Style ss:ID="a"/></Styles><Worksheet ss:Name="A"><Table><Row ss:Index="3"><Cell ss:MergeAcross="1"><Data ss:Type="String">Mã hồ sơ</Data></Cell><Cell><Data ss:Type="String">Trạng thái</Data></Cell><Cell ss:Index="5"><Data ss:Type="String">Hẹn trả</Data></Cell></Row><Row><Cell><Data ss:Type="String">A-261201-0001</Data></Cell><Cell ss:Index="3" ss:MergeDown="1"><Data ss:Type="String">Tạm dừng</Data></Cell><Cell ss:Index="5"><Data ss:Type="DateTime">2026-12-17T16:30:00.000</Data></Cell></Row><Row><Cell><Data ss:Type="String">A-261201-0002</Data></Cell></Row></Table></Worksheet></Workbook>`, "A-261201-0001|||Tạm dừng|2026-12-17T16:30:00+07:00\nA-261201-0002|||Tạm dừng\n"},
	} {
		if diff := cmp.Diff(c.want, describe(t, c.file, nil)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// Lists as the systems of LISTS.md are known to write them, cases invented.
func TestListsOfKnownSystems(t *testing.T) {
	for name, c := range map[string]struct{ file, want string }{
		"iGate": {"Số hồ sơ,Tên thủ tục hành chính,Tên lĩnh vực,Phòng ban,Ngày tiếp nhận,Ngày hẹn trả,Hạn xử lý,Ngày kết thúc xử lý,Cơ quan/đơn vị,Chủ hồ sơ,Số điện thoại,Cán bộ xử lý hiện tại,Trạng thái\n" +
			"H15.50.05.13-261208-0975,Đăng ký khai sinh,Hộ tịch,Phòng Tư pháp,08/12/2026 08:10:11,11/12/2026 17:00:00,09/12/2026 17:00:00,,UBND phường A,Ai Kín,905123456.0,Lan,Đang xử lý\n",
			"H15.50.05.13-261208-0975|Phòng Tư pháp|Lan|Đang xử lý|2026-12-11T17:00:00+07:00\n"},
		"a province's own report": {page("BÁO CÁO HỒ SƠ ĐANG XỬ LÝ QUÁ HẠN\n(Từ ngày 01/12/2026 đến ngày 17/12/2026)\nSTT;Mã hồ sơ;Ngày tiếp nhận;Ngày hẹn trả;Đơn vị giải quyết;Cán bộ đang xử lý;Ghi chú\nPhòng Văn hóa - Xã hội\n1;000.00.19.H47-261201-0001;01/12/2026;10/12/2026;Phòng Văn hóa - Xã hội;Lan. Nam;\nVăn phòng\n1;000.00.19.H47-261201-0002;01/12/2026;11/12/2026;Văn phòng;;gấp\n"),
			"000.00.19.H47-261201-0001|Phòng Văn hóa - Xã hội|Lan. Nam||2026-12-10\n000.00.19.H47-261201-0002|Văn phòng|||2026-12-11\n"},
		"OpenCPS": {page("STT;Mã hồ sơ;Tên hồ sơ;Chủ hồ sơ;Ngày tiếp nhận;Ngày hẹn trả;Trạng thái;Hạn xử lý\n1;H57.132-261201-0001;Khai sinh;Ai Kín;01/12/2026 08:00;04/12/2026 17:00;Đang xử lý;Quá hạn 9 ngày\n"),
			"H57.132-261201-0001|||Đang xử lý|2026-12-04T17:00:00+07:00\n"},
		"police, residence": {"CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM\n\nSTT\tThông tin hồ sơ\t\tThủ tục\tNgày nộp hồ sơ\tNgày tiếp nhận\tNgày hẹn trả\tTính đúng hạn\tCán bộ tiếp nhận\tĐơn vị xử lý\tTrạng thái\n\tSố hồ sơ\tHọ và tên\n(1)\t(2)\t(3)\t(4)\t(5)\t(6)\t(7)\n" +
			"1\tG01.809.822-261217-890012\tAi Kín\tTạm trú\t14:46 17/12/2026\t15:00 17/12/2026\t15:00 21/12/2026\t\tLan\tCông an xã A\tVừa tiếp nhận\n2\tG01.809.822-261217-890013\tAi Kín\tTạm trú\t14:50 17/12/2026\t\t\t\t\tCông an xã A\tChờ tiếp nhận\nTổng 2\n\nĐơn vị\tSố hồ sơ\nCông an xã A\t2\n",
			"G01.809.822-261217-890012|Công an xã A|Lan|Vừa tiếp nhận|2026-12-21T15:00:00+07:00\nG01.809.822-261217-890013|Công an xã A||Chờ tiếp nhận\n"},
		"a land office": {"MÃ HỒ SƠ;CHỦ SỬ DỤNG;SỐ ĐIỆN THOẠI;NGÀY TIẾP NHẬN;NGÀY HẸN TRẢ;NGƯỜI XỬ LÝ;TRẠNG THÁI\nH1-261201-0001;Ai Kín;0100;2026-12-01;2026-12-20;LAN;Đang xử lý\n",
			"H1-261201-0001||LAN|Đang xử lý|2026-12-20\n"},
	} {
		if diff := cmp.Diff(c.want, describe(t, c.file, nil)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func utf16le(s string) string {
	var b strings.Builder
	for _, r := range s { // all in the first plane
		b.WriteByte(byte(r))
		b.WriteByte(byte(r >> 8))
	}
	return b.String()
}

// page and spreadsheet convert semicolon-separated rows to the formats that systems
// export.
func page(rows string) string {
	var b strings.Builder
	b.WriteString("<meta charset=utf-8><table border=1>")
	for row := range strings.Lines(rows) {
		b.WriteString("<tr><td>" + strings.ReplaceAll(strings.TrimSpace(row), ";", "</td><td>") + "</td></tr>")
	}
	return b.String() + "</table>"
}

func spreadsheet(rows string) string {
	var b strings.Builder
	b.WriteString(`<?xml version="1.0"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet"><Worksheet Name="A"><Table>`)
	for row := range strings.Lines(rows) {
		b.WriteString("<Row><Cell><Data>" + strings.ReplaceAll(strings.TrimSpace(row), ";", "</Data></Cell><Cell><Data>") + "</Data></Cell></Row>")
	}
	return b.String() + "</Table></Worksheet></Workbook>"
}

func TestDatesInEveryForm(t *testing.T) {
	const day, half = "2026-12-17", "2026-12-17T16:30:00+07:00"
	for text, want := range map[string]string{
		"": "", "17/12/2026": day, "17/12/2026 16:30": half, "17/12/2026 16:30:59": half, "17/12/2026 00:00:00": day, "16:30 17/12/2026": half, "16:30:00 17/12/2026": half,
		"17-12-2026": day, "17.12.2026": day, "7/2/2026": "2026-02-07", "17/12/26": day, "2026-12-17": day, "2026/12/17 16:30": half, "2026-12-17T16:30:00": half, "2026-12-17T16:30:00.000": half,
		"2026-12-17T09:30:00Z": half, "2026-12-16T17:00:00Z": day, "46373": day, "46373.6875": half, "46373,6875": half, "46373.687499999": half, "46372.9999999999": day, "20261217": day, "17122026": day,
		"17/12/2026 4:30:00 CH": half, "17/12/2026 4:30 PM": half, "17/12/2026 12:00:00 SA": day, "16 giờ 30 ngày 17/12/2026": half, "16h30 17/12/2026": half, "Ngày 17 tháng 12 năm 2026": day, "17 thg 12, 2026": day,
		"17/12/2026 (còn 2 giờ)": day, "17/12/2026 lúc 16:30": half,
		"Thứ năm, 17/12/2026": day, "17/12/2026 24:00": day, "01/01/0001 00:00:00": "", "0": "", "01/01/1900": "",
		"Quá hạn 3 ngày": "!", "31/02/2026": "!", "12/17/2026": "!", "17/12/2026 25:10": "!", "17/12/2026 - 18/12/2026": "!", "905123456": "!", "12": "!", "NaN": "!", "1e300": "!", "-5": "!",
	} {
		m, ok := parseMoment(text, 0)
		b, _ := m.MarshalText()
		if got := string(b); ok && got != want || ok == (want == "!") {
			t.Errorf("%q is %q, %v; want %q", text, got, ok, want)
		}
	}
	if m, ok := parseMoment("44911.6875", 1462); !ok || m.Date.String() != day {
		t.Errorf("counted from 1904: %v", m)
	}
}

func TestTheDayIsInTheName(t *testing.T) {
	for name, want := range map[string]string{
		"2026-12-17": "2026-12-17", "ds 17-12-2026": "2026-12-17", "DS20261217": "2026-12-17", "17122026-xa": "2026-12-17", "danh-sach-ho-so-2026-12-17 (1)": "2026-12-17",
		"DanhSach_20261217083000": "2026-12-17", "tu 01-12-2026 den 17-12-2026": "2026-12-17", "01.12.2026-05.12.2026": "2026-12-05", "20122026": "2026-12-20",
		"DanhSachHoSo": "", "2026-13-17": "", "H99.31-261217-0012": "", "1234567": "", "99999999": "", "2026": "",
	} {
		got := ""
		if d, ok := dateInName(name); ok {
			got = d.String()
		}
		if got != want {
			t.Errorf("%q is of %q, want %q", name, got, want)
		}
	}
}

func TestColumnsCanBeCorrected(t *testing.T) {
	const file = "Mã;Nơi giữ;Hạn xử lý;Ngày hẹn trả;Trạng thái\nA-261201-0001;Một cửa;17/12/2026;20/12/2026;Đang xử lý\n"
	fix := Corrections{}
	for _, c := range []string{"Mã=code", "NƠI GIỮ = unit", "hạn xử lý=officer", "Hạn  xử lý=due", "Trạng thái=none"} {
		if err := fix.Add(c); err != nil {
			t.Fatal(err)
		}
	}
	if got := describe(t, file, fix); got != "A-261201-0001|Một cửa|||2026-12-17\n" {
		t.Errorf("list with corrected columns = %q, want only the code, the unit and the due date 2026-12-17", got)
	}
	for _, c := range []string{"", "=", "=due", "Hạn", "Hạn=", "Hạn=personal", "Hạn=due, unit"} {
		if err := fix.Add(c); err == nil {
			t.Errorf("%q is taken", c)
		}
	}
}

// No personal data of a citizen appears in the result.
func TestPersonalDataIsLeftBehind(t *testing.T) {
	b, err := readBook([]byte("UBND xã A\nMã hồ sơ;Chủ hồ sơ;Số điện thoại;Địa chỉ;Số ĐDCN;Trạng thái;Tên hồ sơ\nA-261201-0001;Nguyễn Văn Kín;0100123456;Thôn Kín;001099000001;Đang xử lý;Khai sinh\n"))
	if err != nil {
		t.Fatal(err)
	}
	l, err := parse(b, nil)
	if err != nil {
		t.Fatal(err)
	}
	all, _ := json.Marshal(l)
	if text := string(all); strings.Contains(text, "Kín") || strings.Contains(text, "0100123456") || !strings.Contains(text, "Khai sinh") {
		t.Errorf("parse = %s, want the procedure but neither the applicant's name nor phone", text)
	}
	if l.Place != "UBND xã A" || l.Cases[0].Condition != today.InProgress {
		t.Errorf("parse = %+v, want a list of UBND xã A whose first case is in progress", l)
	}
}

func TestDoubtsNameTheirLine(t *testing.T) {
	b, _ := readBook([]byte("Tên\nMã hồ sơ;Trạng thái;Hẹn trả\nA-261201-0001;x;31/02/2026\nA-2612-0001;x;32/12/2026\nA-261201-0002;x;17/12/2026\n"))
	l, err := parse(b, nil)
	if err != nil || len(l.Cases) != 3 || len(l.Warnings) != 2 || l.Warnings[0].Line != 3 || l.Warnings[1].Line != 4 {
		t.Errorf("parse = %+v, %v; want 3 cases and warnings about lines 3 and 4", l, err)
	}
}

func TestACodeMayHaveAnyForm(t *testing.T) {
	for _, code := range []string{"7", "000123", "HS-001", "HS 12/2026", "12/2026/TNHS-ĐĐ", "A-261201-123", "ABC"} {
		file := "Mã hồ sơ;Trạng thái;Hẹn trả\n(1);(2);(3)\nTổ 1\n" + code + ";Đang xử lý;17/12/2026\nHS-2;Tạm dừng;\n"
		want := code + "|||Đang xử lý|2026-12-17\nHS-2|||Tạm dừng\n"
		if got := describe(t, file, nil); got != want {
			t.Errorf("parse with the code %q = %q, want %q", code, got, want)
		}
	}
}
