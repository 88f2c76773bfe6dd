package annex

import "strings"

// The indexes in markColumns of the columns that have words of a glossary.
const (
	kindColumn  = 2
	atColumn    = 3
	ownerColumn = 4
)

// glossary gives the Vietnamese for the English words that one part of a worksheet may have.
//
// The words are not in the catalogue of translations, because they are a file format: a worksheet must stay readable
// when a translation changes. Each has an accent, so none can be the name of an office or a role.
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
		"columns": "ý nghĩa cột", "actor": "người thực hiện",
	}
	meaningWords = glossary{"number": "số thứ tự", "duty": "công việc", "actor": "người thực hiện", "time": "thời hạn"}
	officeWords  = glossary{"commune": "cấp xã"}
	ownerWords   = glossary{
		"one_stop": "một cửa", "officer": "chuyên viên", "head": "lãnh đạo phòng", "signer": "người ký",
		"clerk": "văn thư", "applicant": "người nộp hồ sơ", "date": "hết thời hạn",
	}
)

// vietnamese translates a cell. What the glossary lacks stays as it is.
func (g glossary) vietnamese(cell string) string {
	word, rest := cutQualifier(cell)
	if translation, ok := g[word]; ok {
		return translation + rest
	}
	return cell
}

// english returns a cell in English, whichever language it is in. It ignores stray spaces, and the capitals that a
// spreadsheet program may add as one types. What the glossary lacks stays as it is.
func (g glossary) english(cell string) string {
	word, rest := cutQualifier(cleanCell(cell))
	for english, vietnamese := range g {
		if strings.EqualFold(word, english) || strings.EqualFold(word, vietnamese) {
			return english + rest
		}
	}
	return cell
}

// cutQualifier splits "officer@kinh_te" or "time:remote" before the sign. What follows is a name, in no language.
func cutQualifier(cell string) (word, rest string) {
	if i := strings.IndexAny(cell, "@:"); i >= 0 {
		return cell[:i], cell[i:]
	}
	return cell, ""
}

// translateMarks translates the office and the owner of a record whose kind is in English, and the meanings if it is a
// columns row. The annex's own text is never translated.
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
