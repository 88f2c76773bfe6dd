package dossierlist

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxDoubts are named of one list; the rest is counted.
const maxDoubts = 5

// Notes says which files were left out, but for the one that err of [Open] names, and
// what could not be read in the latest lists. Those of earlier days have said so
// on their morning.
func (f *Folder) Notes(err error) []i18n.Text {
	var notes []i18n.Text
	for i := range f.Skipped {
		if left := &f.Skipped[i]; error(left) != err {
			notes = append(notes, left.Text())
		}
	}
	if beside := strings.Join(f.Siblings, ", "); beside != "" {
		notes = append(notes, i18n.Textf("cùng ngày còn có %s; đưa cả thư mục để đọc chung",
			"of the same day there is also %s; give the folder to read them together", beside))
	}
	for _, l := range f.Lists {
		if l.Day != f.Lists[len(f.Lists)-1].Day {
			continue
		}
		for _, d := range l.Warnings[:min(len(l.Warnings), maxDoubts)] {
			where := strings.TrimSpace(l.File + " " + d.Sheet)
			notes = append(notes, i18n.Textf("%s, dòng %d: %v", "%s, line %d: %v", where, d.Line, d.Text))
		}
		if more := len(l.Warnings) - maxDoubts; more > 0 {
			notes = append(notes, i18n.Textf("%s: và %d chỗ khác không đọc được", "%s: and %d more that cannot be read", l.File, more))
		}
	}
	return notes
}

// Explain says what each column was taken for, once for lists that are alike.
func (f *Folder) Explain(lang i18n.Lang) string {
	p := view.Printer{Lang: lang}
	var last []Column
	for _, l := range f.Lists {
		p.Line(p.Say("%s, %s: %d hồ sơ", "%s, %s: dossiers: %d"), l.File, l.Day, len(l.Dossiers))
		if slices.Equal(l.Columns, last) {
			continue
		}
		last = l.Columns
		for _, c := range l.Columns {
			means := string(c.Meaning)
			switch {
			case c.Meaning == Personal:
				means = p.Say("thông tin cá nhân, không lấy", "personal, not taken")
			case c.Meaning == "":
				means = p.Say("không dùng", "not used")
			case !c.Used:
				means += p.Say(", không dùng vì có cột khác đứng trước", ", not used: another column comes first")
			}
			p.Line("  %s = %s", c.Heading, means)
		}
	}
	return p.String()
}
