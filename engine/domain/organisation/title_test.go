package organisation

import "testing"

func TestAbbreviatedUnitTitleMatchesFullTitle(t *testing.T) {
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
