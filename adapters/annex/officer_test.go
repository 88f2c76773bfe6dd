package annex_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Each test in this file does what an officer would: it imports an annex, answers the questions, and checks the
// resulting procedures.

func TestImportSplitsOneTableIntoSeveralProceduresAndTheirVariants(t *testing.T) {
	report := read(t, `THỦ TỤC CẤP XÃ VỀ CHỢ
STT;Mục;Công việc;;Người làm;Thời hạn
1;1;Thuê sạp chợ (Mã TTHC: 1.900071);;;
;1.1;Trường hợp thuê cả năm;;;9 ngày làm việc
;;Bước 1;Nhận phiếu thuê;Bộ phận Một cửa;1
;;Bước 2;Bốc thăm sạp;Chuyên viên Phòng Kinh tế;7,5
;;Bước 3;Ký hợp đồng;Chủ tịch UBND xã;0,5
;1.2;Trường hợp thuê theo phiên;;;2 ngày làm việc
;;Bước 1;Nhận phiếu thuê;Bộ phận Một cửa;1
;;Bước 2;Ký vé chợ;Chủ tịch UBND xã;1
2;2;Trả sạp chợ;;;4 ngày làm việc
;;Bước 1;Nhận chìa khóa;Bộ phận Một cửa;1
;;Bước 2;Ký biên bản;Chủ tịch UBND xã;03
;;Bước 3;Trao biên bản;Bộ phận Một cửa;0
`)
	equal(t, "the questions", questions(report), "")

	var found []string
	for _, p := range report.Procedures {
		firstDuty := report.Readings[p.Steps[0].Row].Duty
		found = append(found, strings.Join([]string{compile(t, p).Code, totalOf(p), firstDuty, roles(p)}, " | "))
		equal(t, p.Title+" names the parent", strings.Contains(p.Title, "Thuê sạp chợ"), p.Line < 11)
	}
	equal(t, "the procedures", found, []string{
		"1.900071 | 9 ngày làm việc | Nhận phiếu thuê | one_stop, officer@kinh_te, signer!",
		"1.900071 | 2 ngày làm việc | Nhận phiếu thuê | one_stop, signer!",
		" | 4 ngày làm việc | Nhận chìa khóa | one_stop, signer!, one_stop",
	})
}

func TestWrongTotalTimeBlocksImportOfOnlyAffectedProcedure(t *testing.T) {
	report := read(t, `1. Mượn loa phát thanh
Bước;Công việc;Người làm;Thời gian
B1;Ghi sổ mượn;Bộ phận Một cửa;1,5
B2;Ký phiếu mượn;Chủ tịch UBND xã;0,5
Tổng;;;2 ngày làm việc
2. Treo băng rôn
Bước;Công việc;Người làm;Thời gian
B1;Nhận mẫu băng rôn;Bộ phận Một cửa;2
B2;Ký chấp thuận;Chủ tịch UBND xã;4
Cộng;;;4 ngày làm việc
`)
	equal(t, "the questions", questions(report), "sum [10]")
	equal(t, "withheld", []bool{report.Procedures[0].IsWithheld, report.Procedures[1].IsWithheld}, []bool{false, true})
	proposed := string(report.Procedures[0].Text)

	rowWith(t, report, "Cộng").IsChecked = true
	report = readAgain(t, report)
	equal(t, "the questions after the answer", questions(report), "")
	equal(t, "the sound procedure", string(report.Procedures[0].Text), proposed)
	equal(t, "the total", totalOf(report.Procedures[1]), "4 ngày làm việc")
	for _, remark := range []string{"unverified", "add up"} {
		if text := string(report.Procedures[1].Text); strings.Contains(text, remark) {
			t.Errorf("the file has the remark %q:\n%s", remark, text)
		}
	}
}

func TestWaitsBetweenPhasesPauseOverallTimeLimit(t *testing.T) {
	report := read(t, `1. Đặt tên ngõ - Thời hạn giải quyết: 9 ngày làm việc
Bước;Công việc;Người làm;Thời gian (ngày làm việc)
Đợt đầu;;;3
Bước 1;Nhận đề nghị;Bộ phận Một cửa;1
Bước 2;Ký danh sách tên;Chủ tịch UBND xã;2
Danh sách được niêm yết 10 ngày ở đầu ngõ;;;
Đợt giữa;;;4
Bước 1;Đếm phiếu góp ý;Chuyên viên Phòng Văn hóa - Xã hội;3
Bước 2;Ký yêu cầu làm biển;Chủ tịch UBND xã;1
Đợt cuối;;;2
Bước 1;Nhận ảnh chụp biển;Bộ phận Một cửa;1
Bước 2;Ký quyết định đặt tên;Chủ tịch UBND xã;1
`)
	equal(t, "the questions", questions(report), "")
	p := only(t, report)
	equal(t, "the steps", roles(p), "one_stop, signer, date, officer@van_hoa_xa_hoi, signer, applicant, one_stop, signer!")
	equal(t, "the posting", limit(t, p.Steps[2].Within), limit(t, "10 days"))

	paused := compile(t, p).Timer("legal").PausedIn
	for _, step := range p.Steps {
		equal(t, "the total pauses in "+step.Name, slices.Contains(paused, step.Name), step.WaitsFor != "")
	}
}

func TestStepMarkedAsNotCountedPausesOverallTimeLimit(t *testing.T) {
	p := only(t, read(t, `1. Cho thuê ki-ốt (cấp xã)
Bước;Công việc;Người làm;Thời gian
B1;Nhận đơn thuê;Bộ phận Một cửa;1 ngày
B2;Tính tiền thuê;Cơ quan thuế;5 ngày (không tính vào thời gian giải quyết)
B3;Ký hợp đồng;Chủ tịch UBND xã;2 ngày
Tổng;;;3 ngày làm việc
`))
	isPaused := slices.Contains(compile(t, p).Timer("legal").PausedIn, p.Steps[1].Name)
	if !isPaused {
		t.Errorf("the tax office's five days use up the total of three:\n%s", p.Text)
	}
}

func TestSecondTimeColumnIsImportedAsAlternativeTimeLimitsForSpecialAreas(t *testing.T) {
	report := read(t, `STT;Bước;Công việc;Người làm;Thời hạn (ngày làm việc);Thời hạn ở xã biên giới (ngày làm việc)
1;Đăng ký bãi chăn thả;;;5;9
;Bước 1;Nhận sơ đồ bãi;Bộ phận Một cửa;1;1
;Bước 2;Đi xem bãi;Chuyên viên Phòng Kinh tế;3;7
;Bước 3;Ký sổ chăn thả;Chủ tịch UBND xã;1;1
2;Đổi sổ chăn thả;;;2;0
;Bước 1;Nhận sổ cũ;Bộ phận Một cửa;1;0
;Bước 2;Ký sổ chăn thả;Chủ tịch UBND xã;1;0
`)
	equal(t, "the questions", questions(report), "column [1]")

	columns := rowWith(t, report, "time:remote")
	columns.Cells[5] = "time:border"
	columns.IsChecked = true
	report = readAgain(t, report)
	equal(t, "the questions after the answer", questions(report), "")

	first, second := report.Procedures[0], report.Procedures[1]
	equal(t, "the longer total", first.TotalIn, map[string]string{"border": "9 ngày làm việc"})
	equal(t, "longer limits, of the total and of one step", strings.Count(string(first.Text), "within_in:"), 2)
	equal(t, "longer limits under a total of 0", strings.Count(string(second.Text), "within_in:"), 0)
}

func TestCommuneStepOfProvincialProcedureIsRoutedToCommuneNamedInCaseField(t *testing.T) {
	report := read(t, `THỦ TỤC CẤP TỈNH
1. Công nhận trại giống
Bước;Công việc;Người làm;Thời gian
Bước 1;Nhận đơn của trại;Bộ phận Một cửa;1 ngày
Bước 2;Lấy mẫu nước;Chi cục Thủy sản;2 ngày
Bước 3;Hỏi các hộ lân cận;Cơ quan theo dõi nuôi trồng cấp xã;3 ngày
Bước 4;Ký giấy công nhận;Lãnh đạo Chi cục Thủy sản;1 ngày
Tổng;;;7 ngày làm việc
`)
	equal(t, "the questions", questions(report), "actor [6]")
	equal(t, "the proposal", roles(only(t, report)), "one_stop, officer, officer at place, signer!")

	actor := rowWith(t, report, "Cơ quan theo dõi")
	actor.Owner = "officer@kinh_te"
	actor.IsChecked = true
	p := only(t, readAgain(t, report))
	equal(t, "withheld", p.IsWithheld, false)
	equal(t, "the steps", roles(p), "one_stop, officer, officer@kinh_te at place, signer!")
	equal(t, "fields of the type district", strings.Count(string(p.Text), "type: district"), 1)
	compile(t, p)
}

func TestWorksheetEditThatDropsStepOrMarksStepBeforeSigningAsDecisionRaisesQuestion(t *testing.T) {
	const table = `1. Xác nhận lò gạch đã dỡ
Bước;Công việc;Người làm;Thời gian
B1;Nhận tờ khai;Bộ phận Một cửa;1 ngày
B2;Xem nền lò;Chuyên viên Phòng Kinh tế;3 ngày
B3;Ký xác nhận;Chủ tịch UBND xã;1 ngày
Tổng;;;5 ngày làm việc
`
	report := read(t, table)
	rowWith(t, report, "Xem nền lò").Kind = annex.KindNote
	equal(t, "a step made a note", questions(readAgain(t, report)), "row [4]; sum [6]")

	report = read(t, table)
	rowWith(t, report, "Xem nền lò").Decides = true
	rowWith(t, report, "Ký xác nhận").Decides = false
	equal(t, "a decision before the signature", questions(readAgain(t, report)), "decides [4]")
}

func TestImportOfAmendedAnnexReusesEarlierAnswersAboutUnknownActorAndApplicantWait(t *testing.T) {
	const table = `THỦ TỤC CẤP XÃ
1. Đăng ký thuyền chở khách (Mã TTHC: 1.900072)
Bước;Công việc;Người làm;Thời gian
B1;Nhận tờ khai;Bộ phận Một cửa;1 ngày
B2;Thử tải trọng;Người giữ bến;6 ngày
Chủ thuyền kẻ số lên mạn thuyền;;;
B3;Chụp ảnh số thuyền;Người giữ bến;1 ngày
B4;Ký giấy đăng ký;Chủ tịch UBND xã;1 ngày
Tổng;;;9 ngày làm việc
`
	report := read(t, table)
	equal(t, "the questions", questions(report), "actor [5]; row [6]")

	actor := rowWith(t, report, "Người giữ bến")
	actor.At = "commune"
	actor.Owner = "officer@kinh_te"
	actor.IsChecked = true
	wait := rowWith(t, report, "Chủ thuyền")
	wait.Kind = annex.KindWait
	wait.Owner = "applicant"
	wait.IsChecked = true
	published := only(t, readAgain(t, report))
	equal(t, "withheld", published.IsWithheld, false)

	withCatalogue := options
	withCatalogue.Catalogue = catalogueOf(t, published)
	report, err := annex.Read(t.Context(), []byte(table), withCatalogue)
	must(t, err)
	equal(t, "the questions about the same annex", questions(report), "")
	equal(t, "unchanged", only(t, report).IsUnchanged, true)

	// A year later, the table stands two lines lower and one step is shorter.
	amended := "PHỤ LỤC SỬA ĐỔI\n\n" + strings.NewReplacer("6 ngày", "4 ngày", "9 ngày", "7 ngày").Replace(table)
	withCatalogue.Decision = "8/QĐ-UBND ngày 11/01/2027"
	report, err = annex.Read(t.Context(), []byte(amended), withCatalogue)
	must(t, err)
	equal(t, "the questions about the amendment", questions(report), "")
	p := only(t, report)
	equal(t, "the amended version", p.Amends, 1)
	equal(t, "the steps", roles(p), "one_stop, officer@kinh_te, applicant, officer@kinh_te, signer!")
	equal(t, "the total", totalOf(p), "7 ngày làm việc")
}

// catalogueOf returns a catalogue in which one district runs the first version of a procedure.
func catalogueOf(t *testing.T, p annex.Procedure) annex.Catalogue {
	listed := view.Catalogue{Procedures: []view.CatalogueVersion{
		{VersionRef: view.VersionRef{Procedure: p.Name, Version: 1}, IsAdopted: true},
	}}
	find := func(context.Context, string, int) (view.Procedure, error) { return view.Procedure{File: p.Text}, nil }
	catalogue, err := annex.LoadCatalogue(t.Context(), listed, 0, find)
	must(t, err)
	return catalogue
}

func TestTotalInPlainDaysWithStepsInWorkingDaysRaisesQuestion(t *testing.T) {
	const table = `1. Đặt tên ngõ
Bước;Công việc;Người làm;Thời gian (ngày làm việc);Thời gian ở xã đảo
B1;Nhận đề nghị;Bộ phận Một cửa;1 ngày;1 ngày
;Niêm yết danh sách;;10 ngày;
B2;Ký quyết định;Chủ tịch UBND xã;2 ngày;4 ngày
Tổng;;;`
	for totals, want := range map[string]string{
		"3 ngày;5":               "column [2]; sum [6]",
		"3 ngày làm việc;5 ngày": "column [2]; sum [6]",
		"3 ngày làm việc;5":      "column [2]",
	} {
		equal(t, totals, questions(read(t, table+totals)), want)
	}

	p := only(t, read(t, table+"3 ngày;5"))
	equal(t, "the total", totalOf(p), "3 ngày")
	equal(t, "a step", p.Steps[0].Within, "1 ngày làm việc")
	equal(t, "the wait", p.Steps[1].Within, "10 ngày làm việc")
}

func TestHeadingOverTwoTimeColumnsRaisesQuestionWhichApplies(t *testing.T) {
	const steps = "B1;Nhận đơn;Bộ phận Một cửa;8;4\nB2;Ký giấy;Chủ tịch UBND xã;16;8\nTổng;;;24;12\n"
	for name, c := range map[string]struct{ heading, question string }{
		"the unit above": {
			"Thời gian (giờ);\n;;;Theo quy định;Sau cắt giảm\n",
			"Should the column “Thời gian (giờ) – Sau cắt giảm” be used instead of “Thời gian (giờ) – Theo quy định”?",
		},
		"the unit below": {
			"Thời gian;\nBước;Công việc;Người làm;Cũ (giờ);Mới (giờ)\n",
			"Should the column “Thời gian – Mới (giờ)” be used instead of “Thời gian – Cũ (giờ)”?",
		},
		"no subheadings": {"Thời gian (giờ);\n", "Should the second column be used instead of the first?"},
	} {
		t.Run(name, func(t *testing.T) {
			guessed := read(t, "1. Treo băng rôn\nBước;Công việc;Người làm;"+c.heading+steps)
			for _, report := range []*annex.Report{guessed, readAgain(t, guessed)} {
				if questions(report) != "column [2]" {
					t.Fatalf("questions = %q, want column [2]:\n%s", questions(report), report.Text(i18n.EN))
				}
				equal(t, "the question", report.Questions[0].Text, "The table has two columns of time limits. "+c.question)
				equal(t, "the total", totalOf(only(t, report)), "12 giờ làm việc")
			}
		})
	}
}

func TestIssuedDocumentsWhoseTitlesShareLongPrefixGetDistinctIdentifiers(t *testing.T) {
	report := read(t, `1. Cho thuê ki-ốt
Bước;Công việc;Người làm;Thời gian
B1;Báo tiền thuê;Chuyên viên;1 ngày
B2;Báo tiền cọc;Chuyên viên;1 ngày
B3;Báo lại tiền thuê;Chuyên viên;1 ngày
B4;Ký hợp đồng;Chủ tịch UBND xã;1 ngày
Tổng;;;4 ngày
`)
	const beginning = "Thông báo về việc thực hiện nghĩa vụ tài chính đối với "
	rowWith(t, report, "Báo tiền thuê").Issues = beginning + "tiền thuê"
	rowWith(t, report, "Báo tiền cọc").Issues = beginning + "tiền cọc"
	rowWith(t, report, "Báo lại").Issues = beginning + "Tiền thuê"

	p := only(t, readAgain(t, report))
	const name = "thong_bao_ve_viec_thuc_hien_nghia_vu_tai"
	got := []string{p.Steps[0].Issues, p.Steps[1].Issues, p.Steps[2].Issues}
	equal(t, "the documents", got, []string{name, name + "_2", name})
	equal(t, "the second is declared", strings.Contains(string(p.Text), beginning+"tiền cọc\""), true)
}

func TestImportReportListsCommandLineFlagsToRepeatOnReimport(t *testing.T) {
	const table = `(Kèm theo Quyết định số 15/QĐ-UBND ngày 05/01/2027)
1. Treo băng rôn
Bước;Công việc;Người làm;Thời gian
B1;Ký chấp thuận;Chủ tịch UBND xã;1 ngày
`
	text := func(opts annex.Options) string {
		report, err := annex.Read(t.Context(), []byte(table), opts)
		must(t, err)
		return report.Text(i18n.EN)
	}
	all := annex.Options{Level: "commune", Decision: "8/QĐ-UBND", From: calendar.DateOf(2027, 2, 1)}
	equal(t, "with flags", strings.Contains(text(all), "repeat --level, --decision, --from when"), true)
	equal(t, "without flags", strings.Contains(text(annex.Options{}), "repeat"), false)
}
