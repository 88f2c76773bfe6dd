package e2e

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

// landDecision is an invented annex. A line with bars is a row of a table, and any other a paragraph.
const landDecision = `QUY TRÌNH NỘI BỘ GIẢI QUYẾT THỦ TỤC HÀNH CHÍNH
(Kèm theo Quyết định số 41/QĐ-UBND ngày 02/11/2026)
A. THỦ TỤC CẤP XÃ
1. Cấp Giấy chứng nhận lần đầu
TT|Nội dung công việc|Trách nhiệm|Thời gian|Thời hạn ở miền núi
|Giai đoạn 1||6 ngày|8 ngày
Bước 1|Tiếp nhận hồ sơ|Bộ phận Một cửa|1 ngày|1 ngày
Bước 2|Kiểm tra hiện trạng|Cơ quan chuyên môn về đất đai cấp xã|3 ngày|5 ngày
Bước 3|Trích lục bản đồ|Văn phòng Đăng ký đất đai|2 ngày|2 ngày
|Người sử dụng đất nộp lệ phí||Không tính thời gian|
|Giai đoạn 2||4 ngày|4 ngày
Bước 1|Nhận chứng từ|Bộ phận Một cửa|1 ngày|1 ngày
Bước 2|Ký Giấy chứng nhận|Chủ tịch UBND xã|2 ngày|2 ngày
Bước 3|Đóng dấu|Văn thư|1 ngày|1 ngày
Bước 4|Trả kết quả|Bộ phận Một cửa||
|Tổng thời gian||10 ngày làm việc|12 ngày làm việc
B. THỦ TỤC CẤP TỈNH
2. Cung cấp dữ liệu đất đai
TT|Nội dung công việc|Trách nhiệm|Thời gian
Bước 1|Tiếp nhận hồ sơ|Bộ phận Một cửa|1 ngày
Bước 2|Tra cứu dữ liệu|Văn phòng Đăng ký đất đai|1 ngày
Bước 3|Ký phiếu cung cấp|Giám đốc Văn phòng Đăng ký đất đai|1 ngày
|Tổng thời gian||3 ngày làm việc
`

// The district files of a province, its land office and a ward. The ward's file is a template for its name and its
// classes. Vân administers all three.
const (
	landProvince = `language: 1
district: tinh
title: Tỉnh Sông An
calendar: vietnam
units: {van-phong: {title: Văn phòng Ủy ban, level: province, officers: {van: [administrator]}}}
roles: {administrator: van-phong}
`
	landOffice = `language: 1
district: dat-dai
title: Văn phòng Đăng ký đất đai
province: song-an
calendar: vietnam
units: {dang-ky: {title: Phòng Đăng ký, level: province, officers: {ha: [one_stop], tuyet: [officer], khoi: [signer]}}}
roles: {one_stop: dang-ky, officer: dang-ky, signer: dang-ky, administrator: ["tinh:van-phong"]}
`
	landWard = `language: 1
district: xa-%[1]d
title: Xã %[1]d
province: song-an
classes: [%[2]s]
calendar: vietnam
units:
  mot-cua: {title: Một cửa, officers: {an: [one_stop]}}
  kinh-te: {title: Phòng Kinh tế, officers: {binh: [officer]}}
  lanh-dao: {title: Ủy ban, officers: {chi: [signer], em: [clerk]}}
roles:
  one_stop: mot-cua
  kinh_te: kinh-te
  signer: lanh-dao
  clerk: lanh-dao
  van_phong_dang_ky: ["dat-dai:dang-ky"]
  administrator: ["tinh:van-phong"]
`
)

// A provincial officer imports a published decision. A remote ward then issues a certificate under that decision,
// together with the land office. Nobody writes a procedure file by hand, and JavaScript is disabled.
func TestProcedureImportedFromWordFileIssuesCertificate(t *testing.T) {
	b := browsertest.Start(t)
	b.Scripts(false)
	site := startLandProvince(t)
	become := func(district, officer string) {
		t.Helper()
		invite := exec.CommandContext(t.Context(), program(t), "officer", "invite", "--district", district, "--as", officer, "--server", site)
		printed, err := invite.Output()
		must(t, err)
		b.Open(string(regexp.MustCompile(`http://\S+`).Find(printed)))
		choosePassword(t, b)
	}

	become("tinh", "van")
	b.Open(site + "/editor/annex")
	b.Upload("Hoặc chọn tệp", writeDocx(t, landDecision))
	b.Submit("Đọc bảng")
	b.Expect("Quyết định 41/QĐ-UBND", "Đã đọc 2 thủ tục, còn 2 câu hỏi")
	b.Submit("Xác nhận") // the second column has the limits of remote communes
	b.Type("Vai trò", "Chuyên viên Kinh tế")
	b.Submit("Xác nhận")
	b.Expect("2 thủ tục đã sẵn sàng")

	// A procedure of the province goes only to the districts that are named.
	b.Submit("Xem trước việc áp dụng")
	b.Submit("Chỉ công bố")
	b.Click("Chỉ ở một số")
	for _, district := range []string{"Xã 1", "Xã 2", "Xã 3", "Văn phòng Đăng ký đất đai"} {
		b.Click(district)
	}
	b.Submit("Xem trước")
	b.Submit("Xác nhận")
	b.Expect("Đã ghi cho 4 địa phương")

	// Twelve working days after Tuesday 10 November, and not the ten of the other wards. The 24th is a holiday.
	become("xa-3", "an")
	b.Open(site + "/reception?procedure=cap-giay-chung-nhan-lan-dau")
	b.Type("Họ tên người nộp", "Trần Thị Nở")
	b.Submit("Tiếp nhận, in")
	b.Expect("Trần Thị Nở", "12 ngày làm việc", "27/11/2026")
	caseURL := site + casePath(b)
	b.Open(caseURL)
	b.Submit("Tiếp nhận hồ sơ")

	become("xa-3", "binh")
	b.Open(caseURL)
	b.Submit("Kiểm tra hiện trạng")

	become("dat-dai", "tuyet")
	b.Submit("Trích lục bản đồ")

	for _, turn := range [][2]string{
		{"an", "Người sử dụng đất nộp lệ phí"}, {"", "Nhận chứng từ"},
		{"chi", "Ký Giấy chứng nhận"}, {"em", "Đóng dấu"}, {"an", "Trả kết quả"},
	} {
		if turn[0] != "" {
			become("xa-3", turn[0])
		}
		b.Open(caseURL)
		b.Submit(turn[1])
	}
	b.Open(caseURL)
	b.Expect("Đã trả kết quả")

	wantOutput(t, 0, "", "report", "findings", "--all", "--fail-on", "note")
	wantOutput(t, 0, "", "audit", "replay")
}

// startLandProvince loads the districts into a new database, and returns the address of its server. The third ward is
// remote.
func startLandProvince(t *testing.T) string {
	t.Helper()
	program(t) // building it could use up the time that wantOutput allows a command
	folder := t.TempDir()
	t.Setenv(envClockShift, clockShift.String())
	t.Setenv("MOTCUA_DB", filepath.Join(folder, "motcua.db"))

	files := []string{landProvince, landOffice}
	for i, classes := range []string{"", "", "remote"} {
		files = append(files, fmt.Sprintf(landWard, i+1, classes))
	}
	for _, text := range files {
		file := filepath.Join(folder, "district.yaml")
		must(t, os.WriteFile(file, []byte(text), 0o600))
		wantOutput(t, 0, "", "district", "load", file)
	}
	return strings.TrimSuffix(startServer(t)["url"], "/")
}

// writeDocx saves a text like landDecision as a Word document, and returns its path.
func writeDocx(t *testing.T, text string) string {
	t.Helper()
	const paragraph = "<w:p><w:r><w:t>%s</w:t></w:r></w:p>"
	var body strings.Builder
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		if !strings.Contains(line, "|") {
			fmt.Fprintf(&body, paragraph, line)
			continue
		}

		body.WriteString("<w:tbl><w:tr>")
		for cell := range strings.SplitSeq(line, "|") {
			fmt.Fprintf(&body, "<w:tc>"+paragraph+"</w:tc>", cell)
		}
		body.WriteString("</w:tr></w:tbl>")
	}
	tables := strings.ReplaceAll(body.String(), "</w:tbl><w:tbl>", "") // adjacent rows are one table

	var content bytes.Buffer
	archive := zip.NewWriter(&content)
	relations, err := archive.Create("_rels/.rels")
	must(t, err)
	const mainPart = "http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument"
	_, err = fmt.Fprintf(relations, `<Relationships><Relationship Id="main" Type=%q Target="word/document.xml"/></Relationships>`, mainPart)
	must(t, err)

	document, err := archive.Create("word/document.xml")
	must(t, err)
	const namespace = "http://schemas.openxmlformats.org/wordprocessingml/2006/main"
	_, err = fmt.Fprintf(document, `<w:document xmlns:w=%q><w:body>%s</w:body></w:document>`, namespace, tables)
	must(t, err)
	must(t, archive.Close())

	file := filepath.Join(t.TempDir(), "phu-luc.docx")
	must(t, os.WriteFile(file, content.Bytes(), 0o600))
	return file
}
