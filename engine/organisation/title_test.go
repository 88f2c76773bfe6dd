package organisation

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestAbbreviatedUnitsAreRecognised(t *testing.T) {
	for titles, want := range map[[2]string]bool{
		{"P. KT,HT&ĐT", "Phòng Kinh tế, Hạ tầng và Đô thị"}:   true,
		{"Phòng Kinh tế", "Phòng Kinh tế, Hạ tầng và Đô thị"}: true,
		{"TT HCC", "Trung tâm Phục vụ hành chính công"}:       true,
		{"VH-XH", "Phòng Văn hóa - Xã hội"}:                   true,
		{"VP HĐND&UBND", "Văn phòng HĐND và UBND"}:            true,
		{"UBND", "Văn phòng HĐND và UBND"}:                    false,
		{"Phòng Kế toán", "Phòng Kinh tế"}:                    false,
		{"Văn phòng", "Phòng Văn hóa - Xã hội"}:               false,
	} {
		if Abbreviates(titles[0], titles[1]) != want {
			t.Errorf("%q: want %v", titles, want)
		}
	}
}

func TestAUnitIsFoundByTheFirstOfItsFields(t *testing.T) {
	var units []Unit
	for _, title := range []string{"Phòng Kinh tế", "Phòng Văn hóa - Xã hội", "Tổ Đất đai, Xây dựng", "Tổ Đất đai, Môi trường", "Phòng Y tế", "Phòng Y tế, Dân số"} {
		units = append(units, Unit{ID: title, Title: i18n.Verbatim(title)})
	}
	for title, want := range map[string]string{
		"Phòng Kinh tế, Hạ tầng và Đô thị": "Phòng Kinh tế", "Phòng Văn hóa": "Phòng Văn hóa - Xã hội", "P. Y tế": "Phòng Y tế",
		"Tổ Đất đai": "", "Phòng Văn hóa - Thông tin": "", "Phòng Kinh tế tập thể": "",
	} {
		if got := strings.Join(UnitsTitled(units, title), ";"); got != want {
			t.Errorf("%q is %q, want %q", title, got, want)
		}
	}
}

func TestAUnitIsFoundOnlyByItsWholeTitle(t *testing.T) {
	var units []Unit
	for _, title := range []string{"TT PVHCC", "Phòng KT, HT&ĐT", "Phòng Văn hóa - Xã hội", "Văn phòng", "Tổ Thẩm định", "Tổ Tiếp dân"} {
		units = append(units, Unit{ID: title, Title: i18n.Verbatim(title)})
	}
	for title, want := range map[string]string{
		"Trung tâm Phục vụ hành chính công": "TT PVHCC", "Phòng Kinh tế, Hạ tầng và Đô thị": "Phòng KT, HT&ĐT", "VH-XH": "Phòng Văn hóa - Xã hội",
		"TỔ TIẾP DÂN": "Tổ Tiếp dân", "Tổ TĐ": "", "Văn phòng đăng ký đất đai": "", "": "",
	} {
		if got := strings.Join(UnitsTitled(units, title), ";"); got != want {
			t.Errorf("%q is %q, want %q", title, got, want)
		}
	}
}
