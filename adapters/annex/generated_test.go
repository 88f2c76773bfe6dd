package annex_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// knownAnnex describes an invented annex. Tests print it in many layouts, and compare the import with this description.
type knownAnnex struct {
	heading    string
	level      string
	procedures []knownProcedure
}

type knownProcedure struct {
	title string
	steps []knownStep
}

// knownStep is a step or, without an actor, a wait.
type knownStep struct {
	duty, actor string
	hours       int    // working hours
	role        string // as [roles] writes it
}

func (p knownProcedure) hours() (sum int) {
	for _, step := range p.steps {
		sum += step.hours
	}
	return sum
}

const (
	centre = "Trung tâm Phục vụ hành chính công"
	branch = "Chi nhánh Văn phòng Đăng ký đất đai"
)

var communeAnnex = knownAnnex{"QUY TRÌNH NỘI BỘ CẤP XÃ", "commune", []knownProcedure{
	{"Cho thuê mặt nước ao làng", []knownStep{
		{"Nhận đơn xin thuê", centre, 4, "one_stop"},
		{"Đo diện tích ao", "Chuyên viên Phòng Kinh tế", 20, "officer@kinh_te"},
		{"Lập phương án cho thuê", "Chuyên viên Phòng Kinh tế", 8, "officer@kinh_te"},
		{"Niêm yết phương án tại trụ sở trong 15 ngày", "", 0, "date"},
		{"Soát xét phương án", "Trưởng phòng", 8, "head@kinh_te"},
		{"Tính tiền thuê", "Cơ quan thuế", 24, "officer at thue"},
		{"Ký hợp đồng thuê", "Chủ tịch UBND xã", 8, "signer!"},
		{"Đóng dấu hợp đồng", "Văn thư", 4, "clerk"},
		{"Trao hợp đồng", centre, 4, "one_stop"},
	}},
	{"Công nhận câu lạc bộ dân ca", []knownStep{
		{"Nhận danh sách hội viên", "Bộ phận Một cửa", 2, "one_stop"},
		{"Dự buổi sinh hoạt", "Công chức Phòng Văn hóa - Xã hội", 18, "officer@van_hoa_xa_hoi"},
		{"Ký giấy công nhận", "Lãnh đạo UBND xã", 4, "signer!"},
	}},
}}

var provinceAnnex = knownAnnex{"QUY TRÌNH NỘI BỘ CẤP TỈNH", "province", []knownProcedure{
	{"Cho tổ chức thuê đất làm kho", []knownStep{
		{"Nhận hồ sơ thuê đất", centre, 4, "one_stop"},
		{"Thẩm định nhu cầu", "Chuyên viên Phòng Đất đai, Sở Nông nghiệp và Môi trường", 40, "officer@dat_dai"},
		{"Trích lục bản đồ", branch, 16, "officer at chi_nhanh_dang_ky_dat_dai"},
		{"Xác nhận hiện trạng", "UBND cấp xã", 16, "signer at place"},
		{"Soát xét dự thảo", "Lãnh đạo Phòng Đất đai", 8, "head@dat_dai"},
		{"Ký tờ trình", "Giám đốc Sở Nông nghiệp và Môi trường", 8, "signer"},
		{"Ký quyết định cho thuê", "Chủ tịch UBND tỉnh", 20, "signer at ubnd_tinh!"},
		{"Đóng dấu quyết định", "Văn thư", 4, "clerk at ubnd_tinh"},
		{"Trao quyết định", centre, 4, "one_stop"},
	}},
	{"Ghi nhận nhà kho trên giấy chứng nhận", []knownStep{
		{"Nhận giấy chứng nhận", centre, 2, "one_stop"},
		{"Đối chiếu hồ sơ địa chính", "Viên chức " + branch, 16, "officer"},
		{"Tính lệ phí trước bạ", "Cơ quan thuế", 24, "officer at thue"},
		{"Chỉnh lý sổ địa chính", "Viên chức " + branch, 8, "officer"},
		{"Ký xác nhận thay đổi", "Giám đốc " + branch, 4, "signer!"},
		{"Trao giấy chứng nhận", centre, 2, "one_stop"},
	}},
	// The department is never named, unlike the offices that it asks.
	{"Gia hạn khai thác cát", []knownStep{
		{"Nhận đơn gia hạn", centre, 4, "one_stop"},
		{"Kiểm tra trữ lượng", "Chuyên viên Phòng Khoáng sản", 48, "officer@khoang_san"},
		{"Cắm mốc bãi cát", branch, 8, "officer at chi_nhanh_dang_ky_dat_dai"},
		{"Tính tiền cấp quyền", "Cơ quan thuế", 8, "officer at thue"},
		{"Đối chiếu nợ thuế", "Cơ quan thuế", 8, "officer at thue"},
		{"Xác nhận đã nộp thuế", "Cơ quan thuế", 8, "officer at thue"},
		{"Ký giấy gia hạn", "Lãnh đạo Sở", 8, "signer!"},
		{"Đóng dấu giấy gia hạn", "Văn thư Sở", 4, "clerk"},
	}},
	// The department is named in two ways.
	{"Cấp phép khoan giếng", []knownStep{
		{"Nhận đơn xin khoan", centre, 4, "one_stop"},
		{"Xem vị trí giếng", "Chuyên viên Sở NN&MT", 24, "officer"},
		{"Soạn giấy phép khoan", "Chuyên viên Sở NN&MT", 8, "officer"},
		{"Ký giấy phép khoan", "Giám đốc Sở Nông nghiệp và Môi trường", 4, "signer!"},
	}},
}}

// describe returns everything that the import must find out about a procedure, as text.
func (p knownProcedure) describe(level string) string {
	text := fmt.Sprintf("%s (%s, %d hours)\n", p.title, level, p.hours())
	for _, step := range p.steps {
		text += fmt.Sprintf("  %s | %s | %d hours | %s\n", step.duty, step.actor, step.hours, step.role)
	}
	return text
}

// describeImported is [knownProcedure.describe] for an imported procedure.
func describeImported(t *testing.T, report *annex.Report, p annex.Procedure) string {
	text := fmt.Sprintf("%s (%s, %v hours)\n", p.Title, p.Level, workingHours(t, totalOf(p)))
	role := strings.Split(roles(p), ", ")
	for i, step := range p.Steps {
		hours := workingHours(t, step.Within)
		text += fmt.Sprintf("  %s | %s | %v hours | %s\n", report.Readings[step.Row].Duty, step.Written, hours, role[i])
	}
	return text
}

// workingHours returns the length of a limit in working time, or 0 for any other limit.
func workingHours(t *testing.T, text string) float64 {
	switch parsed := limit(t, text); parsed.Unit {
	case calendar.WorkingMinute:
		return float64(parsed.N) / 60
	case calendar.WorkingDay:
		return float64(parsed.N) * 8
	default:
		return 0
	}
}

// seeds returns how many layouts a test tries: all of them if testenv.Full() is set, and otherwise a tenth.
func seeds(all uint64) uint64 {
	if !testenv.Full() {
		return all / 10
	}
	return all
}

func TestImportReadsSameProceduresWithoutQuestionsFromRandomlyGeneratedTableLayouts(t *testing.T) {
	for seed := range seeds(120) {
		known := []knownAnnex{communeAnnex, provinceAnnex}[seed%2]
		layout := randomLayout(seed)
		report := read(t, layout.file(t, layout.print(known)))

		var got, want string
		for _, p := range report.Procedures {
			got += describeImported(t, report, p)
		}
		for _, p := range known.procedures {
			want += p.describe(known.level)
		}
		equal(t, "the procedures", got, want)
		equal(t, "the questions", questions(report), "")
		equal(t, "parts left out", len(report.LeftOut), 0)
		if t.Failed() {
			t.Fatalf("seed %d, in the layout %+v", seed, layout)
		}
	}
}

// A damage corrupts an annex near the step at lines[at], as a typist or a PDF converter might.
type damage func(l layout, lines []printed, at int) []printed

var damages = map[string]damage{
	"a page number stands between rows": func(l layout, lines []printed, at int) []printed {
		return slices.Insert(lines, at, printed{paragraph: "12"}, l.heading())
	},
	"a page ends within a row": func(l layout, lines []printed, at int) []printed {
		rest := cutRow(&lines[at], dutyColumn, actorColumn)
		return slices.Insert(lines, at+1, l.heading(), rest)
	},
	"a page ends within a duty": func(_ layout, lines []printed, at int) []printed {
		rest := cutRow(&lines[at], dutyColumn)
		return slices.Insert(lines, at+1, rest)
	},
	"a page ends within an actor": func(_ layout, lines []printed, at int) []printed {
		rest := cutRow(&lines[at], actorColumn)
		return slices.Insert(lines, at+1, rest)
	},
	"the time of a row is on the next page": func(_ layout, lines []printed, at int) []printed {
		rest := cutRow(&lines[at], dutyColumn, actorColumn)
		rest.cells[timeColumn] = lines[at].cells[timeColumn]
		lines[at].cells[timeColumn] = ""
		return slices.Insert(lines, at+1, rest)
	},
	"a page has one column more": func(_ layout, lines []printed, at int) []printed {
		for i := at; i < min(at+3, len(lines)); i++ {
			lines[i].indent = 1
		}
		return slices.Insert(lines, at, printed{paragraph: "12"})
	},
	"a page is lost": func(_ layout, lines []printed, at int) []printed {
		return slices.Delete(lines, at, min(at+4, len(lines)))
	},
	"nothing has a number": func(_ layout, lines []printed, _ int) []printed {
		for i, line := range lines {
			if line.part == partTitle || line.part == partStep {
				lines[i].cells[numberColumn] = ""
			}
		}
		return lines
	},
	"a remark stands above each title, which has no number": func(_ layout, lines []printed, _ int) []printed {
		var changed []printed
		for _, line := range lines {
			if line.part == partTitle {
				line.cells[numberColumn] = ""
				changed = append(changed, printed{paragraph: "Hồ sơ nộp trực tuyến được ưu tiên."})
			}
			changed = append(changed, line)
		}
		return changed
	},
}

// cutRow splits a row in two. It removes the second half of the words from the given columns, and returns a new row
// with those words.
func cutRow(row *printed, columns ...int) printed {
	rest := printed{part: partStep}
	for _, column := range columns {
		words := strings.Fields(row.cells[column])
		half := (len(words) + 1) / 2
		row.cells[column] = strings.Join(words[:half], " ")
		rest.cells[column] = strings.Join(words[half:], " ")
	}
	return rest
}

// The import need not repair a damaged annex. But every procedure that it generates must be correct, and it must not
// omit anything silently.
func TestDamagedAnnexIsImportedCorrectlyOrReported(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			for seed := range seeds(30) {
				known := []knownAnnex{communeAnnex, provinceAnnex}[seed%2]
				layout := randomLayout(seed)
				lines := layout.print(known)
				at := int(seed*7) % len(lines)
				for lines[at].part != partStep {
					at = (at + 1) % len(lines)
				}

				report := read(t, layout.file(t, damage(layout, lines, at)))
				checkRightOrAsked(t, report, known)
				if t.Failed() {
					t.Fatalf("seed %d, at line %d of the layout %+v", seed, at+1, layout)
				}
			}
		})
	}
}

func checkRightOrAsked(t *testing.T, report *annex.Report, known knownAnnex) {
	right := map[string]bool{}
	for _, p := range known.procedures {
		right[p.describe(known.level)] = true
	}

	for _, p := range report.Procedures {
		if p.IsWithheld {
			continue
		}
		if got := describeImported(t, report, p); !right[got] {
			t.Errorf("this is written:\n%s", got)
		}
	}
	isQuiet := len(report.Questions)+len(report.LeftOut) == 0
	if isQuiet && len(report.Procedures) != len(known.procedures) {
		t.Errorf("%d procedures of %d are found, and nothing is said", len(report.Procedures), len(known.procedures))
	}
}
