package annex

import (
	"strings"
	"testing"
)

func TestAlternativesAreOneStep(t *testing.T) {
	const (
		sign   = "B3;Ký;Chủ tịch;0,5 ngày\n"
		joined = begin + "one_stop(0,5 ngày) officer(2 ngày) signer(0,5 ngày)"
	)
	for _, pair := range [][2]string{
		{"B2a;Trường hợp cấp mới: soạn giấy phép", "B2b;Trường hợp cấp lại: đối chiếu"},
		{"2.1;Nếu đơn giản thì soạn giấy phép", "2.2;Nếu phức tạp thì đối chiếu"},
		{"B2;- Đối với cá nhân: soạn giấy phép", ";+ Đối với tổ chức: đối chiếu"},
		{"B2;a) Trong trường hợp cấp mới, soạn giấy phép", ";b) Riêng trường hợp cấp lại, đối chiếu"},
		{"B2;TH1: soạn giấy phép", ";TH 2. đối chiếu"},
		{"B2;* Trường hợp 1: soạn giấy phép", ";* TRƯỜNG HỢP 2: đối chiếu"},
		{"B2;Bước 2.1: Trường hợp mới: soạn giấy phép", ";Bước 2.2: Trường hợp cũ: đối chiếu"},
		{"Bước 2a (trường hợp cấp mới);soạn giấy phép", "Bước 2b (trường hợp cấp lại);đối chiếu"},
		{"Trường hợp 1;soạn giấy phép", "Trường hợp 2;đối chiếu"},
	} {
		t.Run(pair[0], func(t *testing.T) {
			annex := title + head + one + pair[0] + ";Chuyên viên;1 ngày\n" + pair[1] + ";Công chức;2 ngày\n" + sign + total
			check(t, annex, joined, "! lines 4, 5 are alternatives; they became one step")
			if text := string(read(t, annex, Options{}).Procedures[0].Text); !strings.Contains(text, "soạn giấy phép / ") || !strings.Contains(text, "đối chiếu\"") {
				t.Errorf("a text is lost:\n%s", text)
			}
		})
	}
	const sequence = begin + "one_stop(0,5 ngày) officer(1 ngày) officer(1 ngày) signer(0,5 ngày)"
	for name, c := range map[string][]string{
		"three, of which one has no time and no actor": {"B2;Nếu đủ: soạn;Chuyên viên;2 ngày\nB2;Nếu thiếu: báo;;\nB2;Nếu sai: trả;Chuyên viên;4 giờ\n",
			joined, "! lines 4, 5, 6 are alternatives"},
		"under a row with their time": {"B2;Thẩm định;;2 ngày\n2.1;Nếu đủ: soạn;Chuyên viên;2 ngày\n2.2;Nếu thiếu: báo;Chuyên viên;1 ngày\n",
			joined, "! lines 5, 6 are alternatives", "! line 4 is the total of a part"},
		"different actors": {"B2a;Nếu nhỏ: ký;Trưởng phòng;2 ngày\nB2b;Nếu lớn: ký;Chủ tịch;2 ngày\n",
			"1 left out: «1. Thủ tục cấp phép (Mã TTHC: 1.000001)»: lines 4, 5 are alternatives in which different people act"},
		"different divisions":    {"B2a;Đối với nhà: xét;Công chức Phòng Kinh tế;2 ngày\nB2b;Đối với trường: xét;Công chức Phòng Văn hóa;2 ngày\n", "1 left out"},
		"one condition twice":    {"B2a;Trường hợp hợp lệ: soạn;Chuyên viên;1 ngày\nB2b;Trường hợp hợp lệ: soát;Chuyên viên;1 ngày\n", sequence},
		"a condition further on": {"B2a;Kiểm tra, nếu thiếu thì báo;Chuyên viên;1 ngày\nB2b;Nêu ý kiến;Chuyên viên;1 ngày\n", sequence},
		"optional steps":         {"B2a (nếu có);Đo đạc;Chuyên viên;1 ngày\nB2b (nếu cần);Xác minh;Chuyên viên;1 ngày\n", sequence},
		"a lead-in before the first": {"B2;Thẩm định. Nếu đủ: soạn;Chuyên viên;1 ngày\n;Nếu thiếu: báo;Chuyên viên;1 ngày\n",
			sequence, "! lines 4, 5 seem to begin alternatives"},
		"conditions as headings": {"a) Trường hợp mới;;;\nB2;Soạn;Chuyên viên;1 ngày\nb) Trường hợp cũ;;;\nB2;Soát;Chuyên viên;1 ngày\n",
			sequence, "! line 4 is not a step", "! line 6 is not a step", "! lines 5, 7 seem to begin alternatives"},
	} {
		t.Run(name, func(t *testing.T) { check(t, title+head+one+c[0]+sign+total, c[1:]...) })
	}
}
