package web

import (
	"cmp"
	"strings"
)

// everydayNames pairs what people in Viet Nam call a procedure with a phrase of its official title. The pairs are here
// and not in the procedures' files, so that they also serve imported procedures and versions that are already
// published. The first name that a query contains wins, so "sang tên sổ đỏ" is a transfer and not a first certificate.
//
//i18n:keep vocabulary
var everydayNames = []struct{ everyday, official string }{
	{"sao y", "chứng thực bản sao"},
	{"photo", "chứng thực bản sao"},
	{"phô tô", "chứng thực bản sao"},
	{"sơ yếu lý lịch", "chứng thực chữ ký"},
	{"xác nhận chữ ký", "chứng thực chữ ký"},
	{"công chứng chữ ký", "chứng thực chữ ký"},
	{"công chứng", "chứng thực"},
	{"độc thân", "tình trạng hôn nhân"},
	{"chưa kết hôn", "tình trạng hôn nhân"},
	{"hôn thú", "đăng ký kết hôn"},
	{"đăng ký cưới", "đăng ký kết hôn"},
	{"chứng tử", "khai tử"},
	{"báo tử", "khai tử"},
	{"bản sao khai sinh", "trích lục hộ tịch"},
	{"bản sao giấy khai sinh", "trích lục hộ tịch"},
	{"trích lục khai sinh", "trích lục hộ tịch"},
	{"đổi tên", "cải chính"},
	{"đổi họ", "cải chính"},
	{"hộ khẩu", "thường trú"},
	{"sang tên", "chuyển nhượng"},
	{"mua bán đất", "chuyển nhượng"},
	{"thổ cư", "chuyển mục đích sử dụng đất"},
	{"sổ đỏ", "đất lần đầu"},
	{"sổ hồng", "đất lần đầu"},
	{"xây nhà", "giấy phép xây dựng"},
	{"giấy phép kinh doanh", "thành lập hộ kinh doanh"},
	{"mở cửa hàng", "thành lập hộ kinh doanh"},
	{"nghỉ kinh doanh", "chấm dứt hoạt động hộ kinh doanh"},
	{"tàn tật", "khuyết tật"},
}

// officialName returns the official phrase for the first everyday name among words, or "" if there is none. synonyms
// holds the words that a procedure with that phrase also matches.
func officialName(words []string) (official, synonyms string) {
	synonyms = "lam" // the verb "to get", as in "làm sổ đỏ"
	for _, name := range everydayNames {
		if hasPhrase(words, name.everyday) {
			official = cmp.Or(official, name.official)
			synonyms += " " + name.everyday
		}
	}
	return official, synonyms
}

// hasPhrase reports whether words, which come from [foldedWords], include the words of phrase in a row.
func hasPhrase(words []string, phrase string) bool {
	spaced := func(words []string) string { return " " + strings.Join(words, " ") + " " }
	return strings.Contains(spaced(words), spaced(foldedWords(phrase)))
}
