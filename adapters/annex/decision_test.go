package annex

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// decidingRow returns the index of the row that decides, after checking that the report and the file agree on it.
func decidingRow(t *testing.T, p Procedure) int {
	t.Helper()
	inFile := slices.IndexFunc(source.Read(p.Text).Rows(), func(r source.Row) bool { return r.Decides })
	for i, s := range p.Steps {
		if s.Decides != (i == inFile) {
			t.Errorf("the report and the file differ at row %d:\n%s", i+1, p.Text)
		}
	}
	return inFile
}

// checkNoEarlyResult follows every path through a procedure, whatever its guards say. It fails if one issues the result,
// hands it over or ends as done before the step of a row has made its move.
func checkNoEarlyResult(t *testing.T, p Procedure, row int) {
	t.Helper()
	m, _, faults := source.Procedure("", p.Text, nil)
	if m == nil {
		t.Fatal(faults)
	}
	rows := source.Read(p.Text).Rows()
	for rows[row].IsOutside && m.State(rows[row].Name) == nil { // it is joined with the row before
		row--
	}
	decision := rows[row].Name
	seen := map[string]bool{}
	var follow func(from string, move *procedure.Move)
	follow = func(from string, move *procedure.Move) {
		if from == decision && move.Event == decision {
			return
		}
		for _, b := range move.Branches {
			next := m.State(b.To)
			if slices.Contains(slices.Concat(move.Issues, b.Issues), procedure.Result) || b.To == collect || next != nil && next.Outcome == procedure.Done {
				t.Errorf("the result leaves by %s in %s, before %s", move.Event, from, decision)
			}
			if next == nil || seen[b.To] {
				continue
			}
			seen[b.To] = true
			for _, later := range next.Moves {
				follow(b.To, later)
			}
		}
	}
	follow("", m.Open)
	if !seen[decision] {
		t.Errorf("no path reaches %s", decision)
	}
}

func isUnsure(p Procedure) bool { return strings.Contains(fmt.Sprint(p.Problems), "check who decides") }

// The usual beginnings of a table, and its usual end.
const (
	inDepartment = "Tiếp nhận hồ sơ;Một cửa > Thẩm định, dự thảo;Chuyên viên Phòng Quản lý > Xem xét, trình lãnh đạo Sở phê duyệt;Lãnh đạo Phòng > "
	submitted    = inDepartment + "Ký tờ trình UBND tỉnh;Lãnh đạo Sở Xây dựng > Đóng dấu, gửi hồ sơ;Văn thư Sở > "
	inCommune    = "Tiếp nhận hồ sơ;Một cửa > Thẩm định, dự thảo;Chuyên viên Phòng Kinh tế > "
	handedOver   = " > Trả kết quả;Trung tâm Phục vụ hành chính công"
)

// In each table, "*" marks the row that decides, and "?" one of which the import must say that it is unsure.
func TestWhoDecides(t *testing.T) {
	for name, rows := range map[string]string{
		"a department":                inDepartment + "*Ký duyệt;Giám đốc Sở Y tế > Vào số, ký số, ban hành;Văn thư",
		"a leader's duty in any word": inDepartment + "*Cho phép, chuyển văn thư;Giám đốc Sở Y tế > Đóng dấu;Văn thư",
		"a leader who assigns first":  "Phân công;Giám đốc Sở Y tế > Thẩm định;Chuyên viên > *Ký giấy xác nhận;Trưởng phòng > Đóng dấu;Văn thư",
		"initials, then a signature":  inDepartment + "Ký nháy;Phó Giám đốc Sở Y tế > *Ký;Giám đốc Sở Y tế",
		"a branch office, then its department": "Thẩm định;Chuyên viên > Ký duyệt, trình Sở;Chi cục trưởng Chi cục Kiểm lâm > Gửi hồ sơ;Văn thư Chi cục > " +
			"*Phê duyệt;Lãnh đạo Sở Nông nghiệp > Phát hành;Văn thư Sở",
		"rows that deliver": inDepartment + "*Phê duyệt;Lãnh đạo Sở Y tế > Lấy số, đóng dấu, ký số;Chuyên viên > Số hóa kết quả giải quyết, lưu quyết định phê duyệt;Chuyên viên > " +
			"Sau khi lãnh đạo Sở ký duyệt, chuyển kết quả;Lãnh đạo Phòng > Cập nhật sổ đăng ký;Chuyên viên > Nhận kết quả đã phê duyệt;Một cửa",
		"more work after the signature": inDepartment + "?Phê duyệt;Lãnh đạo Sở Y tế > Kiểm tra thực địa;Chuyên viên",

		"the committee as a whole": submitted + "?Xem xét, quyết định;UBND tỉnh",
		"the committee's chair": submitted + "Thẩm tra;Chuyên viên Văn phòng UBND tỉnh > Duyệt, trình ký;Lãnh đạo Văn phòng UBND tỉnh > *Ký quyết định;Chủ tịch UBND tỉnh > " +
			"Phát hành, chuyển kết quả;Văn phòng UBND tỉnh > Nhận kết quả, lưu hồ sơ;Chuyên viên Sở",
		"only the committee's office":          submitted + "?Xử lý, trình lãnh đạo UBND tỉnh phê duyệt;Chuyên viên Văn phòng UBND tỉnh > Đóng dấu;Văn thư Văn phòng UBND tỉnh",
		"a committee that only issues":         inDepartment + "Phê duyệt;Lãnh đạo Sở Y tế > Đóng dấu;Văn thư > ?Ban hành văn bản, chuyển kết quả;UBND tỉnh",
		"a city's committee":                   submitted + "*Xem xét;Lãnh đạo UBND Thành phố > Phát hành;Văn thư",
		"the committee in the duty":            submitted + "?UBND tỉnh xem xét, phê duyệt;Chuyên viên Sở",
		"the committee without a row":          inDepartment + "?Ký trình UBND tỉnh;Lãnh đạo Sở Y tế > Đóng dấu, gửi hồ sơ đến UBND tỉnh;Văn thư",
		"its answer comes back":                submitted + "?Nhận kết quả từ UBND tỉnh, chuyển Trung tâm;Chuyên viên Sở",
		"the desk sends it up":                 inDepartment + "Ký duyệt;Lãnh đạo Sở Y tế > Đóng dấu;Văn thư > ?Chuyển hồ sơ đến UBND tỉnh phê duyệt;Một cửa",
		"a row without an actor":               inDepartment + "Ký duyệt;Lãnh đạo Sở Y tế > Chuyển hồ sơ;Một cửa > ?Liên thông để Chủ tịch UBND tỉnh ký; > Phát hành;Văn thư Sở",
		"the committee's office and its clerk": submitted + "?Thẩm định, trình phê duyệt;Chuyên viên Phòng Kinh tế ngành > Vào sổ;Văn thư Văn phòng UBND tỉnh",
		"the desk and the committee's office":  submitted + "?Thẩm tra, ban hành;Trung tâm PVHCC, Văn phòng UBND tỉnh",
		"a leader who passes on the result":    submitted + "*Ký;Chủ tịch UBND tỉnh > Nhận kết quả giải quyết, giao phòng;Lãnh đạo Sở Xây dựng",
		"no officer":                           "Tiếp nhận;Một cửa > Duyệt hồ sơ;Trưởng phòng > *Cho phép;Chủ tịch UBND xã",
		"a land registry that confirms":        inCommune + "Ký phiếu chuyển;Chủ tịch UBND xã > Tính thuế;Cơ quan thuế > ?Xác nhận thay đổi, chuyển kết quả;Chi nhánh Văn phòng đăng ký đất đai",
		"a ministry":                           submitted + "Ký văn bản đề nghị Bộ Tư pháp;Chủ tịch UBND tỉnh > ?Giải quyết;Bộ Tư pháp > Thông báo kết quả;Chuyên viên Sở",
		"a ministry that only notifies":        inDepartment + "Ký duyệt;Lãnh đạo Sở Nội vụ > Phát hành;Văn thư > ?Thông báo kết quả;Bộ Nội vụ",
		"the government's office":              inDepartment + "Ký duyệt;Lãnh đạo Sở Nội vụ > ?Cho phép;Văn phòng Chính phủ",
		"a committee that signs and seals":     submitted + "Thẩm tra;Văn phòng UBND tỉnh > ?Ký số, đóng dấu;UBND tỉnh",
		"an office that seals digitally":       inDepartment + "*Phê duyệt;Lãnh đạo Sở Y tế > Ký số, chuyển kết quả;Văn phòng Sở",
		"an officer who signs and seals":       inCommune + "*Ký chứng thực, đóng dấu;Công chức Tư pháp",
		"only the desk works":                  "*Tiếp nhận, giải quyết;Một cửa > Đóng dấu;Văn thư",
		"a department without a row":           inCommune + "Ký duyệt;Chủ tịch UBND xã > Đóng dấu;Văn thư > ?Chuyển hồ sơ để Sở Nội vụ giải quyết;Một cửa",
		"a department that only returns":       inCommune + "Ký duyệt;Chủ tịch UBND xã > Gửi;Văn thư > ?Chuyển trả kết quả;Sở Nội vụ",
		"a notice of a ministry's decision":    inDepartment + "Ký văn bản đề nghị;Lãnh đạo Sở Tư pháp > Kiểm tra, trình Chủ tịch nước quyết định;Bộ Tư pháp > ?Ký thông báo kết quả;Lãnh đạo Sở Tư pháp",
		"a minister":                           inDepartment + "Ký văn bản đề nghị;Lãnh đạo Sở Nội vụ > *Quyết định;Bộ trưởng Bộ Nội vụ",
		"a council before the leader":          inDepartment + "Ký quyết định thành lập hội đồng;Lãnh đạo Sở Y tế > Họp, bỏ phiếu;Hội đồng thẩm định > *Ký giấy phép;Lãnh đạo Sở Y tế",
		"a council after the leader":           inDepartment + "Ký quyết định thành lập hội đồng;Lãnh đạo Sở Y tế > Đóng dấu;Văn thư > ?Sát hạch;Hội đồng sát hạch",
		"several people in the row":            "Tiếp nhận;Một cửa > Thẩm định;Chuyên viên > *Hoàn thiện, phát hành;Văn thư, Lãnh đạo Sở Y tế",
		"a commune's chair":                    inCommune + "*Ký giấy phép;Chủ tịch UBND xã > Đóng dấu;Văn thư > Lưu hồ sơ, cập nhật quyết định;Chuyên viên Phòng Kinh tế",
		"a head by delegation":                 inCommune + "Xác minh;Công an xã > *Ký giấy phép;Trưởng phòng Kinh tế",
		"a head who reviews":                   inCommune + "Cho ý kiến;Công an xã > ?Kết luận;Trưởng phòng Kinh tế",
		"a head who submits":                   inCommune + "?Trình Chủ tịch UBND xã xem xét, ký duyệt;Trưởng phòng Kinh tế > Đóng dấu;Văn thư",
		"nobody signs":                         inCommune + "?Ghi vào sổ hộ tịch;Công chức Tư pháp",
		"one officer":                          "Tiếp nhận;Một cửa > *Giải quyết;Công chức xã",
		"a commune proposes":                   inCommune + "Ký văn bản đề nghị;Chủ tịch UBND xã > Gửi hồ sơ;Văn thư > Thẩm định;Chuyên viên Sở Nội vụ > *Ký quyết định;Giám đốc Sở Nội vụ > Phát hành;Văn thư Sở Nội vụ",
		"an outside body that receives":        inCommune + "Ký văn bản đề nghị;Chủ tịch UBND xã > Gửi hồ sơ;Văn thư > ?Tiếp nhận, trả thẻ;Bảo hiểm xã hội",
		"the tax office and the land registry": inCommune + "*Ký quyết định giao đất;Chủ tịch UBND xã > Xác định, giải quyết nghĩa vụ tài chính;Cơ quan thuế > " +
			"Cập nhật, chỉnh lý hồ sơ địa chính;Chi nhánh Văn phòng đăng ký đất đai",
		"a second signature":     inCommune + "Ký quyết định;Chủ tịch UBND xã > Tính thuế;Cơ quan thuế > *Ký giấy chứng nhận;Chủ tịch UBND xã",
		"a second body's signer": inCommune + "Ký quyết định;Chủ tịch UBND xã > ?Ký giấy chứng nhận;Giám đốc Chi nhánh Văn phòng đăng ký đất đai",
	} {
		t.Run(name, func(t *testing.T) {
			list := strings.Split(rows+handedOver, " > ")
			want := slices.IndexFunc(list, func(row string) bool { return hasPrefix(row, "*", "?") })
			wantUnsure := list[want][0] == '?'
			list[want] = list[want][1:]
			p := read(t, tableOf(title, list...), Options{}).Procedures[0]
			if got := decidingRow(t, p); got != want || isUnsure(p) != wantUnsure {
				t.Errorf("row %d decides, want %d (unsure: %v); %s\n%q", got+1, want+1, wantUnsure, owners(p), p.Problems)
			}
			checkNoEarlyResult(t, p, want)
		})
	}
}

func TestALastRowThatSignsIsNoHandOver(t *testing.T) {
	for _, last := range []string{"Ký giấy phép và trả kết quả;Chủ tịch UBND xã", "Giải quyết, trả kết quả;UBND tỉnh"} {
		p := read(t, title+head+one+two+"B3;"+last+";Không quy định\n"+total, Options{}).Procedures[0]
		checkNoEarlyResult(t, p, 2)
	}
}

func TestTheReportSaysWhoDecides(t *testing.T) {
	const want = "\n  Decided by «Chủ tịch UBND xã» at line 5: «Ký giấy phép».\n"
	annex := tableOf(title, "Thẩm định;Công chức xã", "Ký giấy phép;Chủ tịch UBND xã", "Đóng dấu;Văn thư")
	first := read(t, annex, Options{})
	for _, r := range []*Report{first, read(t, annex, Options{Catalogue: publish(first)})} {
		if text := r.Text(i18n.EN); !strings.Contains(text, want) {
			t.Error(text)
		}
	}
}

func TestAPostingGetsARemark(t *testing.T) {
	rows := strings.Split(inCommune+"Niêm yết công khai kết luận;Chuyên viên Phòng Kinh tế > Ký quyết định;Chủ tịch UBND xã"+handedOver, " > ")
	p := read(t, tableOf(title, rows...), Options{}).Procedures[0]
	if !strings.Contains(fmt.Sprint(p.Problems), "waits_for: date") {
		t.Errorf("%q", p.Problems)
	}
}
