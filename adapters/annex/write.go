package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// origin is what all procedures of a file have in common.
type origin struct {
	file, decision string
	lang           i18n.Lang
}

// maxSteps is the most steps of the short form.
const maxSteps = 56

// procedure turns the table into a procedure. The error says why it cannot be one.
func (t *table) procedure(from origin) (Procedure, error) {
	switch c := t.columns; {
	case t.isHeadless:
		return Procedure{}, i18n.NewError("các bước không có dòng tiêu đề cho biết cột người thực hiện và cột thời gian", "the steps have no headings that say which column is who acts and which the time")
	case c.time < 0:
		return Procedure{}, i18n.NewError("bảng không có cột thời gian", "the table has no column for the time")
	case c.role < 0:
		return Procedure{}, i18n.NewError("bảng không có cột người thực hiện", "the table has no column for who acts")
	case c.name >= 0 && c.duty < 0:
		return Procedure{}, i18n.NewError("đây là danh mục thủ tục, không phải bảng các bước", "this is a list of procedures, not a table of steps")
	}
	steps, closing := t.readSteps()
	total := t.readTotal(closing)
	steps = t.dropGroups(steps, total)
	switch {
	case len(steps) == 0:
		return Procedure{}, i18n.NewError("bảng không có bước nào", "the table has no steps")
	case len(steps) > maxSteps:
		return Procedure{}, i18n.NewError("bảng có %d bước, nhiều hơn %d", "the table has %d steps, which is more than %d", len(steps), maxSteps)
	case sum(steps) == 0:
		return Procedure{}, i18n.NewError("không bước nào có thời hạn riêng (dòng %d ghi «%s»); hãy viết thủ tục này bằng tay",
			"no step has a limit of its own (line %d says «%s»); write this procedure by hand", steps[0].line, shorten(steps[0].Time, 80))
	}
	t.setLimits(steps)
	roles := t.setOwners(steps)
	t.checkOwners(steps)
	t.checkColumns()
	t.checkTitle()

	p := Procedure{Line: t.line, Title: t.title, Problems: []string{}}
	if !total.isZero() {
		p.Total = new(total.String())
	}
	total = t.checkSum(steps, total)
	for _, s := range steps {
		p.Steps = append(p.Steps, s.Step)
	}
	if t.title == "" {
		if t.title = t.rows[0].cell(t.columns.name); t.title == "" {
			t.note("bảng không có tên; hãy đặt tên thủ tục", "the table has no title; give the procedure one")
		}
		p.Title = t.title
	}
	if t.parent != "" {
		t.note("được hiểu là một trường hợp của «%s»", "it was read as a case of «%s»", shorten(plainTitle(t.parent), 120))
	}
	p.name, p.title, p.codes, p.body = t.name(), t.fullTitle(), t.codes(), t.format(from, steps, roles, total)
	machine, _, faults := source.Procedure("", p.Source(p.name), nil)
	for _, f := range faults {
		if machine == nil && !f.Warning {
			return Procedure{}, i18n.NewError("%s %s", "%s %s", f.Code, f.Text())
		}
		t.note("%s %s", "%s %s", f.Code, f.Text())
	}
	for _, problem := range t.problems {
		p.Problems = append(p.Problems, problem.In(from.lang))
	}
	return p, nil
}

// checkColumns notes a second column of times or of who acts. Other columns, such as forms and
// products, do not bear on the steps; the file names them.
func (t *table) checkColumns() {
	c := t.columns
	for i, h := range c.headings.cells {
		if i == c.agency || i != c.time && begins(words(h), "thoi gian", "thoi han") {
			used := c.time
			if i == c.agency {
				used = c.role
			}
			t.note("đã lấy theo cột «%s», không theo cột «%s»", "the column «%s» was taken, not «%s»", c.headings.cell(used), shorten(h, 120))
		}
	}
}

// checkSum compares the steps with the total, and returns the total that binds.
func (t *table) checkSum(steps []step, total amount) amount {
	inDays := func(s step) bool {
		return s.within == sameDay || !s.amount.isZero() && !hasPrefix(s.amount.unit, "giờ", "phút")
	}
	isWorking := slices.ContainsFunc(steps, func(s step) bool { return s.amount.isWorking() })
	all := amountOfMinutes(sum(steps), !slices.ContainsFunc(steps, inDays), isWorking)
	switch {
	case total.isZero():
		t.note("bảng không ghi tổng thời gian; đã lấy tổng các bước, %s", "the table states no total; the sum of its steps, %s, was taken", all)
		return all
	case sum(steps) != total.minutes():
		t.note("các bước cộng lại là %s, còn tổng ghi %s; tổng có hiệu lực", "the steps add up to %s but the total is %s; the total binds", all, total)
	}
	return total
}

var (
	// titleLead matches the words that every title of an annex begins with.
	titleLead = pattern(`(?i)^(?-i:\P{Ll}*LĨNH VỰC \P{Ll}*? \d+\. )?(?:quy trình[^:“"]{0,70}: ?|tên (?:thủ tục|tthc)[^:]{0,20}: ?)?[“"]?(?:thủ tục:? )?`)
	// titleCode matches the codes in a title, and titleTime the total at its end.
	titleCode = pattern(`(?i)[ –-]*\(?(?:mã [\p{L} ]{0,30}:? ?)?(?:\d\.\d{6}[.\dH]*[,; ]*)+\)?`)
	titleTime = pattern(`(?i)[ .(–-]+(?:tổng )?thời (?:gian|hạn) (?:giải quyết|thực hiện)(?:[^:]{0,20}:| \d).*$`)
)

// titleLabel matches what a title says before its colon, and usualLabel the words of one that says nothing.
var (
	titleLabel = pattern(`(?i)^quy trình([^:“"]{0,70}):`)
	usualLabel = pattern(`^(?:(?:noi bo|dien tu|giai quyet|thuc hien|doi voi|thu tuc|hanh chinh|tthc|so|qt|\w*\d\w*|[ivx]+)(?: |$))*$`)
)

// checkTitle notes words of the title that plainTitle takes for a mere label.
func (t *table) checkTitle() {
	title := titleTime().ReplaceAllString(titleCode().ReplaceAllString(t.title, " "), "")
	if m := titleLabel().FindStringSubmatch(numbering().ReplaceAllString(title, "")); m != nil && !usualLabel().MatchString(words(m[1])) {
		t.note("tên «%s» được rút gọn thành «%s»", "the title «%s» was shortened to «%s»", shorten(t.title, 200), shorten(plainTitle(t.title), 200))
	}
}

// plainTitle returns a title without its number, codes and total.
func plainTitle(title string) string {
	title = titleTime().ReplaceAllString(titleCode().ReplaceAllString(title, " "), "")
	title = titleLead().ReplaceAllString(numbering().ReplaceAllString(title, ""), "")
	letters := []rune(strings.Trim(strings.Join(strings.Fields(strings.NewReplacer("“", "", "”", "").Replace(title)), " "), ` .:"`))
	if len(letters) == 0 {
		return ""
	}
	return strings.ToUpper(string(letters[0])) + string(letters[1:])
}

func (t *table) fullTitle() string {
	if t.parent != "" {
		return plainTitle(t.parent) + ". " + plainTitle(t.title)
	}
	return cmp.Or(plainTitle(t.title), fmt.Sprint("Thủ tục ở dòng ", t.line))
}

// codes returns the national codes in the title and the lines under it.
func (t *table) codes() []string {
	text := t.parent
	for _, r := range t.about {
		text += " " + r.text()
	}
	codes := nationalCode().FindAllString(text, 100)
	slices.Sort(codes)
	return slices.Compact(codes)
}

// NameOf returns a name for a procedure from the first words of its title, such as "cap-phep", or ""
// if no word is in Latin letters.
func NameOf(title string) string {
	var name string
	for w := range strings.FieldsSeq(words(title)) {
		if len(name)+len(w) > 44 {
			break
		}
		if strings.Trim(w, "abcdefghijklmnopqrstuvwxyz0123456789") == "" && (name != "" || w[0] > '9') {
			name += "-" + w
		}
	}
	return strings.TrimPrefix(name, "-")
}

// name returns the first words of the title, and the code if there is one.
func (t *table) name() string {
	name := cmp.Or(NameOf(t.fullTitle()), "thu-tuc")
	if codes := t.codes(); len(codes) > 0 {
		name += "-" + strings.Replace(codes[0], ".", "-", 1)
	}
	return name
}

// quote returns a text as a YAML string. A bar would divide it into two languages.
func quote(s string) string { return strconv.Quote(strings.ReplaceAll(s, "|", "/")) }

// format returns the file of the procedure, from the line after its name.
func (t *table) format(from origin, steps []step, roles []role, total amount) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	say := func(vi, en string, args ...any) string { return i18n.Textf(vi, en, args...).In(from.lang) }
	line("version: 1")
	if codes := t.codes(); len(codes) > 0 {
		line(`code: ["%s"]`, strings.Join(codes, `", "`))
	}
	line("title: %s", quote(t.fullTitle()))
	line("legal:\n  basis: [%s]\n  unverified:", quote(cmp.Or(from.decision, from.file)))
	line("    - %s", quote(say("Nhập từ %s, dòng %d; chưa ai đối chiếu vai trò và thời hạn", "Imported from %s, line %d; nobody has checked the roles and limits", from.file, t.line)))
	if from.decision == "" {
		line("    - %s", quote(say("Phụ lục không nêu số quyết định; hãy ghi vào căn cứ", "The annex does not name its decision; add it to the legal basis")))
	}
	for _, problem := range t.problems {
		line("    - %s", quote(problem.In(from.lang)))
	}
	line("follows: one-stop-1\nwithin: %s", quote(total.String()))
	if len(roles) > 0 {
		line("roles:")
	}
	for _, r := range roles {
		line("  %s: %s", r.name, quote(shorten(r.title, 120)))
	}
	c := t.columns
	for i, h := range c.headings.cells {
		if h != "" && !slices.Contains([]int{c.label, c.duty, c.role, c.time, c.name}, i) {
			line("# %s", say("Không lấy cột «%s».", "The column «%s» was not taken over.", shorten(h, 120)))
		}
	}
	line("steps:")
	for _, s := range steps {
		if s.section != "" {
			line("  # %s", s.section)
		}
		line("  # %s", strings.Join(slices.DeleteFunc([]string{s.label, s.Role, s.Time}, func(s string) bool { return s == "" }), " · "))
		line("  %s:\n    owner: %s", s.name, s.owner)
		if s.within != "" {
			line("    within: %s", quote(s.within))
		}
		duty := cmp.Or(s.duty, s.label, s.Role, s.name)
		if title := shorten(cmp.Or(numbering().ReplaceAllString(duty, ""), duty), 60); title != duty {
			line("    title: %s", quote(title))
		}
		line("    duty: %s", quote(duty))
		if s.backTo != "" {
			line("    back_to: %s", s.backTo)
		}
	}
	return b.String()
}
