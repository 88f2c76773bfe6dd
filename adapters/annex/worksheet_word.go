package annex

import "strings"

// The indexes in markColumns of the columns whose values are translated between English and Vietnamese.
const (
	kindColumn  = 2
	atColumn    = 3
	ownerColumn = 4
)

// glossary maps the English keywords in one part of a worksheet file to their Vietnamese equivalents.
//
// These keywords are part of the file format, so they are not among the program's ordinary translations. A saved
// worksheet must stay readable when a translation is reworded. Every Vietnamese keyword has an accent, so it cannot be
// confused with the ASCII name of an office or a role.
type glossary map[string]string

//i18n:keep stored
var (
	sheetWords   = glossary{"worksheet": "bảng đọc"}
	headingWords = glossary{
		"line": "dòng", "key": "mã dòng", "kind": "loại dòng", "at": "cơ quan", "owner": "vai trò",
		"decides": "quyết định", "issues": "kết quả trung gian", "checked": "đã kiểm tra", "question": "câu hỏi",
	}
	kindWords = glossary{
		"title": "tên thủ tục", "heading": "tiêu đề bảng", "phase": "giai đoạn", "step": "bước",
		"alternative": "trường hợp", "wait": "chờ", "total": "tổng", "note": "ghi chú",
		"columns": "ý nghĩa cột", "actor": "người thực hiện", "procedure": "thủ tục",
	}
	meaningWords = glossary{"number": "số thứ tự", "duty": "công việc", "actor": "người thực hiện", "time": "thời hạn"}
	officeWords  = glossary{"commune": "cấp xã"}
	ownerWords   = glossary{
		"one_stop": "một cửa", "officer": "chuyên viên", "head": "lãnh đạo phòng", "signer": "người ký",
		"clerk": "văn thư", "applicant": "người nộp hồ sơ", "date": "hết thời hạn",
	}
)

// vietnamese translates the English keyword in a worksheet cell into Vietnamese. In a cell such as "officer@kinh_te" or
// "time:remote", only the first word is translated. A cell without a known keyword is returned unchanged.
func (g glossary) vietnamese(cell string) string {
	word, rest := cutQualifier(cell)
	if translation, ok := g[word]; ok {
		return translation + rest
	}
	return cell
}

// english returns a cell with its Vietnamese or English keyword replaced by the canonical English keyword. It keeps any
// suffix such as "@kinh_te". It ignores stray spaces and letter case, because spreadsheet programs may capitalise what
// the user types. A cell without a known keyword is returned unchanged.
func (g glossary) english(cell string) string {
	word, rest := cutQualifier(cleanCell(cell))
	for english, vietnamese := range g {
		if strings.EqualFold(word, english) || strings.EqualFold(word, vietnamese) {
			return english + rest
		}
	}
	return cell
}

// cutQualifier splits a cell into its keyword and a suffix that must not be translated. For example, "officer@kinh_te"
// gives "officer" and "@kinh_te", and "time:remote" gives "time" and ":remote".
func cutQualifier(cell string) (word, rest string) {
	if i := strings.IndexAny(cell, "@:"); i >= 0 {
		return cell[:i], cell[i:]
	}
	return cell, ""
}

// translateMarks translates the keywords in one record of a worksheet file, in place. It translates the office and
// owner cells, and the column meanings in a row of [KindColumns]. It never changes text from the imported document. The
// record's kind cell must be in English.
func translateMarks(record []string, translate func(glossary, string) string) {
	for i, cell := range record {
		switch {
		case i == atColumn:
			record[i] = translate(officeWords, cell)
		case i == ownerColumn:
			record[i] = translate(ownerWords, cell)
		case i >= len(markColumns) && Kind(record[kindColumn]) == KindColumns:
			record[i] = translate(meaningWords, cell)
		}
	}
}
