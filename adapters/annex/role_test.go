package annex

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestActorTextIsParsedIntoOfficeAndRole(t *testing.T) {
	// Each expected value has the office, a slash, the role, and "?" if the import must ask a question.
	for written, want := range map[string]string{
		"Bộ phận TN&TKQ của Sở tại Trung tâm PVHCC tỉnh": "/one_stop",
		"Chuyên viên Phòng Kinh tế, Hạ tầng và Đô thị":   "/officer@kinh_te",
		"Chuyên viên phòng Kinh tế tiếp nhận hồ sơ":      "/officer@kinh_te",
		"LĐ Phòng VH-XH":                            "/head@van_hoa_xa_hoi",
		"TP. Kinh tế":                               "/head@kinh_te",
		"Công chức Tư pháp - Hộ tịch":               "/officer@van_phong",
		"Chánh Văn phòng HĐND&UBND xã":              "commune/head@van_phong",
		"PCT UBND xã":                               "commune/signer",
		"Uỷ ban nhân dân phường":                    "commune/signer",
		"UBND tỉnh":                                 "ubnd_tinh/signer",
		"Chuyên viên Văn phòng UBND tỉnh":           "ubnd_tinh/officer",
		"Lãnh đạo Sở":                               "/signer",
		"Ban Giám đốc Sở Nội vụ":                    "so_noi_vu/signer",
		"Kiểm lâm viên":                             "/officer",
		"Công an xã":                                "cong_an_xa/officer",
		"Cơ quan thuế":                              "thue/officer",
		"Chi nhánh VPĐKĐĐ":                          "chi_nhanh_dang_ky_dat_dai/officer",
		"Văn thư Trung tâm Phục vụ hành chính công": "/clerk",
		"Cơ quan chuyên môn về đất đai cấp xã":      "commune/officer?",
		"Các sở, ngành liên quan":                   "co_quan_phoi_hop/officer?",
		"Người hướng dẫn":                           "nguoi_huong_dan/officer?",
		"Chủ tịch Mặt trận xã":                      "mat_tran/signer?",
		"Tổ chức, cá nhân":                          "/one_stop?",
	} {
		proposed := propose(written)
		got := proposed.at + "/" + proposed.owner
		if !proposed.isKnown {
			got += "?"
		}
		if got != want {
			t.Errorf("“%s” is %s, want %s", written, got, want)
		}
	}
}

// annexOf returns an annex with a step for each row of the form "duty;actor;time".
func annexOf(rows ...string) string {
	annex := title + head
	for i, row := range rows {
		annex += fmt.Sprintf("B%d;%s\n", i+1, row)
	}
	return annex
}

func TestOfficeAndRoleOfEachStepAreInferredFromActorsOfSurroundingSteps(t *testing.T) {
	for _, c := range []struct{ actors, want string }{
		{
			"Trưởng phòng > Chuyên viên Phòng Kinh tế > Cơ quan thuế > Chuyên viên > Chủ tịch UBND xã",
			"commune: head@kinh_te officer@kinh_te thue/officer officer@kinh_te signer",
		},
		{
			"Công chức xã > Chủ tịch UBND xã > Giám đốc Sở Nội vụ > Văn thư",
			"commune: officer signer so_noi_vu/signer so_noi_vu/clerk",
		},
		{
			"Một cửa > Chuyên viên > Lãnh đạo Sở > Chủ tịch UBND tỉnh > Văn thư",
			"province: one_stop officer signer ubnd_tinh/signer ubnd_tinh/clerk",
		},
		{
			"Cơ quan thuế > Chi cục Kiểm lâm > UBND cấp xã > Lãnh đạo Chi cục Kiểm lâm > Văn thư > Một cửa",
			"province: thue/officer officer place/signer signer clerk one_stop",
		},
		{"Giám đốc Sở Nội vụ > UBND cấp xã", "province: signer place/signer"},
		{"Quầy Sở Nội vụ > Chuyên viên > Trưởng phòng", "province: one_stop officer head"},
	} {
		var rows []string
		for actor := range strings.SplitSeq(c.actors, " > ") {
			rows = append(rows, "Làm;"+actor+";1 ngày")
		}

		p := imported(t, annexOf(rows...)).Procedures[0]
		got := p.Level + ":"
		for _, step := range p.Steps {
			got += " " + strings.TrimPrefix(step.At+"/"+step.Owner, "/")
		}
		if got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.actors, got, c.want)
		}
	}
}

func TestActorFromUnnamedProvincialDepartmentInCommuneProcedureRaisesQuestion(t *testing.T) {
	annex := annexOf("Xét;Công chức xã;1 ngày", "Ký;Lãnh đạo Sở;2 ngày") + total
	check(t, imported(t, annex), begin+"officer(1 ngày) *signer(2 ngày)", "actor[4]")
}

func TestCommunePhaseHeadingInsideTableLeavesNextProcedureAtProvinceLevel(t *testing.T) {
	annex := "THỦ TỤC CẤP TỈNH\n" + title + head + one + "TẠI CẤP XÃ;;;2,5 ngày\n" + two + total + plain
	if level := imported(t, annex).Procedures[1].Level; level != province {
		t.Errorf("the procedure after the phase has the level %s", level)
	}
}

// In each table, "*" marks a step that the import chooses as the deciding step without asking, and "?" marks a step
// that it proposes in a question.
func TestLastSigningStepIsMarkedAsDecisionWithoutQuestionIfOnlyDeliveryFollows(t *testing.T) {
	const (
		examined = "Nhận;Một cửa;1 > Xét;Chuyên viên;1 > "
		signs    = "Ký;Chủ tịch UBND xã;1 > "
	)
	for name, table := range map[string]string{
		"delivery":                    examined + "*" + signs + "Đóng dấu;Văn thư;1 > Lưu;Chuyên viên;1 > Trả;Một cửa;3",
		"the last of two signers":     examined + signs + "*Ký;Giám đốc Sở Nội vụ;1",
		"a compound is no submission": examined + "*Ký phép xây công trình;Chủ tịch;1 > Lưu theo quy trình;Văn thư;1",
		"a last step without a time":  examined + "*" + signs + "Lưu;Công an xã;Không quy định",
		"somebody new":                examined + signs + "?Xác nhận;Cơ quan thuế;1 > Đóng dấu;Văn thư;1",
		"more than a day":             examined + signs + "?Kiểm tra;Chuyên viên;2",
		"an unclear time":             examined + signs + "?Kiểm tra;Chuyên viên;3-5 ngày > Trả;Một cửa;0",
		"a time that is not counted":  examined + signs + "?Chờ Bộ;Chuyên viên;Không tính > Trả;Một cửa;0",
		"a later submission":          examined + signs + "?Gửi liên thông;Một cửa;1",
		"a step that names nobody":    examined + signs + "?Xem xét;;1 > Đóng dấu;Văn thư;1",
		"a signer who submits":        examined + "?Ký, trình UBND tỉnh;Lãnh đạo Sở;1 > Đóng dấu;Văn thư;1",
		"no signer":                   examined + "?Duyệt;Trưởng phòng;1 > Đóng dấu;Văn thư;1",
		"the desk sends it up":        examined + "?Ký;Lãnh đạo Sở;1 > Chuyển hồ sơ đến UBND tỉnh phê duyệt;Một cửa;1",
		"a clerk sends it up":         examined + "?" + signs + "Gửi Sở Nội vụ;Văn thư;1",
		"a signer asks a ministry":    examined + "?Ký văn bản đề nghị Bộ Tư pháp;Chủ tịch UBND tỉnh;1",
		"a ministry without a time":   examined + "?Ký;Lãnh đạo Sở;1 > Giải quyết;Bộ Tư pháp;Không quy định",
		"no higher office":            examined + "*Ký;Lãnh đạo Sở;1 > Gửi Sở Y tế, UBND xã, Bộ phận Một cửa 01 bộ;Văn thư;1",
		"a committee that hands over": examined + "Ký;Lãnh đạo Sở;1 > ?Trả kết quả;UBND cấp xã;1",
		"a higher committee":          examined + "Ký;Lãnh đạo Sở;1 > *Quyết định;UBND tỉnh;1",
		"a last time is not counted":  examined + signs + "?Cấp thẻ;Bảo hiểm xã hội;10 ngày (không tính)",
		"after a wait":                examined + "Ký;Chủ tịch;1\nNiêm yết 15 ngày > ?Lưu;Chuyên viên;1",
	} {
		t.Run(name, func(t *testing.T) {
			rows := strings.Split(table, " > ")
			want := slices.IndexFunc(rows, func(row string) bool { return row[0] == '*' || row[0] == '?' })
			wantsQuestion := rows[want][0] == '?'
			rows[want] = rows[want][1:]

			report := imported(t, annexOf(rows...))
			steps := slices.DeleteFunc(report.Procedures[0].Steps, func(s Step) bool { return s.WaitsFor != "" })
			got := slices.IndexFunc(steps, func(s Step) bool { return s.Decides })
			hasQuestion := slices.ContainsFunc(report.Questions, func(d Question) bool { return d.Code == QuestionDecides })
			if got != want || hasQuestion != wantsQuestion {
				t.Errorf("step %d decides, with a doubt: %t; want %d, %t", got+1, hasQuestion, want+1, wantsQuestion)
			}
		})
	}
}
