package annex

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// tableOf returns a table with a row of one day for each actor. An actor may begin with its duty and a semicolon.
func tableOf(title string, wordings ...string) string {
	text := title + "\n" + head
	for i, w := range wordings {
		if !strings.Contains(w, ";") {
			w = fmt.Sprint("Việc ", i+1, ";", w)
		}
		text += fmt.Sprintf("B%d;%s;1 ngày\n", i+1, w)
	}
	return text + fmt.Sprintf("Tổng;;;%d ngày làm việc\n\n", len(wordings))
}

func read(t *testing.T, annex string, o Options) *Report {
	t.Helper()
	o.Lang = i18n.EN
	r, err := Read([]byte(annex), o)
	must(t, err)
	if len(r.LeftOut) > 0 {
		t.Fatal(r.LeftOut)
	}
	return r
}

// owners returns the level and the roles in the file of a procedure. An outside role ends in "!".
func owners(p Procedure) string {
	text := p.Level + ":"
	for _, row := range source.Read(p.Text).Rows() {
		if text += " " + row.Owner; row.IsOutside {
			text += "!"
		}
	}
	return text
}

func TestWhoActs(t *testing.T) {
	for _, c := range [][2]string{
		{"Trung tâm Phục vụ hành chính công cấp xã > Công chức xã > Chủ tịch UBND xã > Chuyên viên Sở Nông nghiệp > Giám đốc Sở Nông nghiệp",
			"commune: one_stop officer signer officer@so_nong_nghiep! signer@so_nong_nghiep!"},
		{"Một cửa > Trưởng phòng > Chuyên viên Phòng Kinh tế, Hạ tầng và Đô thị > Lãnh đạo UBND > Văn thư",
			"commune: one_stop head@kinh_te officer@kinh_te signer clerk"},
		{"Lãnh đạo Phòng VH-XH > Công chức xã > Công an xã > Phó Chủ tịch Uỷ ban nhân dân phường > Văn thư Văn phòng HĐND và UBND",
			"commune: head@van_hoa_xa_hoi officer@van_hoa_xa_hoi officer@cong_an_xa! signer clerk"},
		{"Công chức Tư pháp - Hộ tịch > Chánh Văn phòng HĐND&UBND xã > Chủ tịch", "commune: officer@van_phong head@van_phong signer"},
		{"Phòng Kinh tế > Chủ tịch UBND xã > Trung tâm PVHCC tỉnh > Phòng Kinh tế > Lãnh đạo Sở Tài chính > Một cửa",
			"commune: officer@kinh_te signer officer@trung_tam_pvhcc_tinh! officer@kinh_te_so_tai_chinh! signer@so_tai_chinh! one_stop"},
		{"Chuyên viên Phòng Kinh tế > Lãnh đạo Phòng > Lãnh đạo Sở Công Thương > Văn thư", "province: officer@kinh_te_so_cong_thuong head@kinh_te_so_cong_thuong signer@so_cong_thuong clerk@so_cong_thuong"},
		{"Bộ phận Một cửa của Sở Xây dựng tại Trung tâm > Chuyên viên > Các sở, ngành liên quan > Lãnh đạo Sở > Chủ tịch UBND tỉnh > Văn thư",
			"province: one_stop officer@so_xay_dung officer@co_quan_phoi_hop! signer@so_xay_dung signer@ubnd_tinh clerk@ubnd_tinh"},
		{"Chuyên viên > Lãnh đạo Sở > Văn thư", "province: officer signer@so clerk"},
		{"Chuyên viên Phòng Nghiệp vụ > Chi cục trưởng Chi cục Kiểm lâm > Lãnh đạo Chi cục > Lãnh đạo Sở NN&MT > Văn thư Sở Nông nghiệp và Môi trường",
			"province: officer@nghiep_vu_chi_cuc_kiem_lam signer@chi_cuc_kiem_lam signer@chi_cuc_kiem_lam signer@so_nong_nghiep_moi_truong clerk@so_nong_nghiep_moi_truong"},
		{"Lãnh đạo Phòng Đăng ký kinh doanh (ĐKKD) xem xét > Chuyên viên Phòng ĐKKD > Giám đốc Sở Tài chính > Văn thư Sở > Chuyên viên > Lãnh đạo Văn phòng UBND tỉnh",
			"province: head@dang_ky_kinh_doanh_so_tai_chinh officer@dang_ky_kinh_doanh_so_tai_chinh signer@so_tai_chinh clerk@so_tai_chinh officer@van_phong_ubnd_tinh signer@van_phong_ubnd_tinh"},
		{"Viên chức Chi nhánh Văn phòng đăng ký đất đai > Cơ quan thuế > UBND cấp xã > Giám đốc Văn phòng Đăng ký đất đai",
			"province: officer@chi_nhanh_dang_ky_dat_dai officer@thue officer@ubnd_xa! signer@van_phong_dang_ky"},
		{"Cán bộ tiếp nhận > LĐ Phòng VH-XH > CV Phòng VH-XH > PCT UBND xã > VT > Công chức trả kết quả",
			"commune: one_stop head@van_hoa_xa_hoi officer@van_hoa_xa_hoi signer clerk one_stop"},
		{"Điểm tiếp nhận > TP. Kinh tế > Chuyên viên phòng Kinh tế tiếp nhận hồ sơ > Lãnh đạo Ủy ban > Văn thư Trung tâm Phục vụ hành chính công",
			"commune: one_stop head@kinh_te officer@kinh_te signer clerk"},
		{"Công chức Nông nghiệp và Môi trường > Chi nhánh VPĐKĐĐ > Lãnh đạo cơ quan chuyên môn > Thường trực UBND xã > Chi nhánh Văn phòng Đăng ký đất đai",
			"commune: officer@kinh_te officer@chi_nhanh_dang_ky_dat_dai! head@kinh_te signer officer@chi_nhanh_dang_ky_dat_dai!"},
		{"Quầy Sở Nội vụ > CV Phòng Người có công > LĐP > Ban Giám đốc Sở > Bộ phận phát hành",
			"province: one_stop officer@nguoi_co_cong_so_noi_vu head@nguoi_co_cong_so_noi_vu signer@so_noi_vu clerk@so_noi_vu"},
		{"Kiểm lâm viên > Hạt trưởng Hạt Kiểm lâm > Văn thư", "province: officer@hat_kiem_lam signer@hat_kiem_lam clerk@hat_kiem_lam"},
		{"Công chức xã > Chủ tịch HĐND xã > Chủ tịch Mặt trận xã > Chủ tịch xã", "commune: officer signer@hdnd! signer@mat_tran! signer"},
		{"Chuyên viên > Người hướng dẫn > Trưởng phòng", ": officer officer@nguoi_huong_dan! head"},
	} {
		r := read(t, tableOf("1. Cấp phép", strings.Split(c[0], " > ")...), Options{})
		must(t, r.Save(t.TempDir()))
		if got := owners(r.Procedures[0]); got != c[1] {
			t.Errorf("%s\n got %s\nwant %s", c[0], got, c[1])
		}
		runToEnd(t, r.Procedures[0])
	}
}

func TestATableIsToldItsBody(t *testing.T) {
	annex := tableOf("1. Một", "Chuyên viên", "Lãnh đạo Sở") + tableOf("2. Hai", "Chuyên viên", "Lãnh đạo Sở") + tableOf("3. Ba", "Chuyên viên", "Chủ tịch UBND xã")
	if p := read(t, annex, Options{}).Procedures; !p[0].NeedsBody || len(p[0].Problems) != 1 || !p[2].NeedsBody {
		t.Errorf("%+v", p)
	}
	var got []string
	for _, p := range read(t, annex, Options{Body: "Sở Y tế", Bodies: map[int]string{1: "Phòng Hộ tịch, Sở Tư pháp", 2: "Kinh tế"}}).Procedures {
		if got = append(got, owners(p)); p.NeedsBody || len(p.Problems) > 0 {
			t.Errorf("%+v", p)
		}
	}
	if want := []string{"province: officer@so_y_te signer@so_y_te", "province: officer@ho_tich_so_tu_phap signer@so_tu_phap", "commune: officer@kinh_te signer"}; !slices.Equal(got, want) {
		t.Error(got)
	}
}

// publish returns a catalogue in which the procedures of a report are in force, after each pair of old and new is replaced.
func publish(r *Report, corrections ...string) (c Catalogue) {
	for _, p := range r.Procedures {
		c.add([]byte(strings.NewReplacer(corrections...).Replace(string(p.Text))), 2, true)
	}
	return c
}

func TestEachActorIsConfirmedOnce(t *testing.T) {
	first := tableOf("1. Một", "Trưởng phòng", "Chuyên viên Phòng Địa chính", "Công an xã", "Chủ tịch UBND xã")
	r := read(t, first+first, Options{})
	if len(r.Actors) != 4 {
		t.Fatal(r.Actors)
	}
	answers := map[string]Answer{r.Actors[1].Key: {Owner: "officer@kinh_te"}, r.Actors[2].Key: {Owner: "officer@cong_an_xa"}}
	c := publish(read(t, first, Options{Answers: answers}))
	next := tableOf("1. Hai", "TRƯỞNG PHÒNG.", "Chuyên viên phòng địa chính", "Công an xã", "Chủ tịch UBND xã", "Văn thư")
	r = read(t, next, Options{Catalogue: c})
	if got := owners(r.Procedures[0]); got != "commune: head@kinh_te officer@kinh_te officer@cong_an_xa signer clerk" || len(r.Actors) != 1 {
		t.Error(got, r.Actors)
	}
	// An actor that has had two roles is asked again.
	c.procedures = append(c.procedures, publish(read(t, strings.Replace(first, "Một", "Ba", 1), Options{})).procedures...)
	if r = read(t, next, Options{Catalogue: c}); len(r.Actors) != 3 {
		t.Error(r.Actors)
	}
	// One division's name in another department is another actor.
	in := func(department string) string {
		return tableOf("1. Việc của "+department, "Chuyên viên Phòng Tổ chức", "Giám đốc "+department)
	}
	r = read(t, in("Sở Nội vụ"), Options{Catalogue: publish(read(t, in("Sở Y tế"), Options{}))})
	if len(r.Actors) != 2 || r.Actors[0].Owner != "officer@to_chuc_so_noi_vu" {
		t.Error(r.Actors)
	}
}

func TestAnAmendmentIsRecognised(t *testing.T) {
	ofCommune := func(title string) string { return tableOf(title, "Công chức xã") }
	for name, c := range map[string]struct{ published, annex, want string }{
		"by code":                 {ofCommune("1. Cấp phép (1.000001, 2.000002)"), ofCommune("1. Cấp giấy phép (2.000002)"), "cap-phep-1-000001@1 0"},
		"by title":                {ofCommune("1. Cấp Phép"), tableOf("1. Cấp phép (1.000001)", "Công chức xã"), "cap-phep@1 1"},
		"one title, another code": {ofCommune("1. Cấp phép (2.000002)"), ofCommune("1. Cấp phép (1.000001)"), "cap-phep-1-000001@0 1"},
		"one code, another title": {ofCommune("1. Khai sinh (1.000001)"), ofCommune("1. Khai tử (1.000001)"), "khai-sinh-1-000001@1 1"},
		"a near title":            {ofCommune("1. Lập hội thể thao"), ofCommune("1. Lập hội thể dục thể thao"), "lap-hoi-the-thao@1 1"},
		"a sibling":               {ofCommune("1. Cấp phép bán rượu (1.000001)"), ofCommune("1. Cấp lại phép bán rượu (1.000002)"), "cap-lai-phep-ban-ruou-1-000002@0 0"},
		"another level":           {ofCommune("1. Cấp phép (1.000001)"), tableOf("1. Cấp phép (1.000001)", "Sở Y tế"), "cap-phep-1-000001-2@0 1"},
		"two of theirs":           {ofCommune("1. Cấp A (1.000001)") + ofCommune("2. Cấp B (1.000001)"), ofCommune("1. Cấp C (1.000001)"), "cap-c-1-000001@0 1"},
		"two of ours":             {ofCommune("1. Cấp A (1.000001)"), ofCommune("1. Cấp B (1.000001)") + ofCommune("2. Cấp A (1.000001)"), "cap-b-1-000001@0 1, cap-a-1-000001@1 0"},
	} {
		var got []string
		for _, p := range read(t, c.annex, Options{Catalogue: publish(read(t, c.published, Options{}))}).Procedures {
			got = append(got, fmt.Sprintf("%s@%d %d", p.Name, p.Amends, len(p.Problems)))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestADoubtfulDivisionIsAsked(t *testing.T) {
	for _, duty := range []string{"Lấy ý kiến phối hợp", "Xác minh"} {
		annex := tableOf(title, "Chuyên viên", duty+";Chuyên viên Phòng Văn hóa", "Lãnh đạo phòng", "Chủ tịch UBND xã")
		if p := read(t, annex, Options{}).Procedures[0]; !p.NeedsBody || len(p.Problems) == 0 {
			t.Errorf("%s: the division is guessed in silence: %s", duty, owners(p))
		}
		p := read(t, annex, Options{Body: "Phòng Kinh tế"}).Procedures[0]
		if got := owners(p); got != "commune: officer@kinh_te officer@van_hoa_xa_hoi head@kinh_te signer" || len(p.Problems) > 0 {
			t.Error(duty, got, p.Problems)
		}
	}
	clear := tableOf(title, "Chuyên viên Phòng Văn hóa", "Lãnh đạo phòng")
	for want, o := range map[string]Options{"head@van_hoa_xa_hoi": {Body: "Phòng Kinh tế"}, "head@kinh_te": {Bodies: map[int]string{0: "Phòng Kinh tế"}}} {
		if got := read(t, clear, o).Procedures[0].Steps[1].Owner; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestADoubtfulSignatureIsNoted(t *testing.T) {
	for rows, want := range map[string]int{
		"Trình Chủ tịch UBND xã ký duyệt;Lãnh đạo Phòng Kinh tế > Văn thư":         1,
		"Công chức xã > Trình Chủ tịch UBND xã ký;Trưởng phòng > Chủ tịch UBND xã": 0,
		"Công chức xã > Ký duyệt;Chủ tịch HĐND xã > Văn thư":                       1,
		"Trình ký;Công chức xã > Ký duyệt;Trưởng phòng":                            0,
		"Ký duyệt;Chuyên viên Phòng Kinh tế":                                       1,
		"Ký nháy;Chuyên viên Phòng Kinh tế":                                        0,
	} {
		if p := read(t, tableOf(title, strings.Split(rows, " > ")...), Options{}).Procedures[0]; len(p.Problems) != want {
			t.Error(rows, p.Problems)
		}
	}
}

func TestACopyYieldsToTheProcedureInForce(t *testing.T) {
	annex := tableOf(title, "Công chức xã")
	r := read(t, annex, Options{})
	c := publish(r)
	c.add(bytes.Replace(r.Procedures[0].Text, []byte("procedure: "), []byte("procedure: copy-"), 1), 2, false)
	if p := read(t, annex, Options{Catalogue: c}).Procedures[0]; p.Name != r.Procedures[0].Name || p.Amends != 1 {
		t.Error(p.Name, p.Problems)
	}
}

func TestAnUnusedDateIsNamed(t *testing.T) {
	annex, o := tableOf(title, "Công chức xã"), Options{Decision: "1/QĐ", From: calendar.DateOf(2027, 2, 1)}
	o.Catalogue = publish(read(t, annex, o))
	for day, want := range map[calendar.Date]bool{o.From: false, o.From - 1: true} {
		o.From = day
		if text := read(t, annex, o).Text(i18n.EN); strings.Contains(text, "keeps the date") != want {
			t.Error(day, text)
		}
	}
}

// A procedure of the province usually runs in no district. A commune's that runs nowhere needs a version to put in force.
func TestATableThatNoDistrictRunsIsUnchanged(t *testing.T) {
	for _, c := range []struct {
		wording           string
		isWithdrawn, want bool
	}{{"Giám đốc Sở Y tế", false, true}, {"Giám đốc Sở Y tế", true, false}, {"Chủ tịch UBND xã", false, false}} {
		annex := tableOf(title, c.wording)
		first := read(t, annex, Options{Decision: "1/QĐ"}).Procedures[0]
		versions := []admin.VersionCoverage{{Version: 1, Decision: "1/QĐ", IsWithdrawn: c.isWithdrawn}}
		catalogue, err := LoadCatalogue(t.Context(), admin.Coverage{Procedures: []admin.ProcedureCoverage{{Procedure: first.Name, Versions: versions}}},
			func(context.Context, string, int) (view.Procedure, error) {
				return view.Procedure{File: first.Text}, nil
			})
		must(t, err)
		if p := read(t, annex, Options{Decision: "2/QĐ", Catalogue: catalogue}).Procedures[0]; p.IsUnchanged != c.want {
			t.Errorf("%+v: unchanged: %v", c, p.IsUnchanged)
		}
	}
}

func TestAGuessedLevelIsNoted(t *testing.T) {
	annex := tableOf("1. Hỗ trợ học phí", "Viên chức", "Lãnh đạo nhà trường")
	c := publish(read(t, annex, Options{Level: commune}))
	problems := fmt.Sprint(read(t, annex, Options{Catalogue: c}).Procedures[0].Problems)
	if !strings.Contains(problems, "does not state its level") || !strings.Contains(problems, "import it with the level «commune»") {
		t.Error(problems)
	}
	for _, level := range []string{commune, province} {
		if p := read(t, annex, Options{Catalogue: c, Level: level}).Procedures[0]; strings.Contains(fmt.Sprint(p.Problems), "level") {
			t.Error(level, p.Problems)
		}
	}
}

func TestATablesOwnBodyIsMarkedIfItIsOutside(t *testing.T) {
	annex := tableOf("1. Hỗ trợ học phí", "Viên chức", "Lãnh đạo nhà trường")
	for level, want := range map[string]bool{commune: true, province: false} {
		text := read(t, annex, Options{Level: level}).Text(i18n.EN)
		if strings.Contains(text, "Lãnh đạo nhà trường: signer, of each table's own body\n    in the table at line 1: signer@truong, an outside body\n") != want {
			t.Error(text)
		}
	}
}
