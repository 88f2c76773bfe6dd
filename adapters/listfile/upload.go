package listfile

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
)

// MaxFile is the size of the largest file that is read, in bytes.
const MaxFile = officefile.MaxFile

// Add reads a file that was uploaded, and adds it to Lists or to Skipped. Its day is the date in its
// name, or else in its title, or else today. A second download, such as "list (2).xlsx", gets the name of the first.
// If both are added with the same day, only the second is kept.
func (f *Folder) Add(name string, content []byte, today calendar.Date, corrections Corrections) {
	// A browser may send a whole path, with the backslashes of Windows.
	name = officefile.Clean(path.Base(strings.ReplaceAll(name, `\`, "/")))
	list, err := parseFile(content, corrections)
	if misplaced, ok := errors.AsType[*misplacedCodes](err); ok {
		// The usual message advises a flag of the command line, which an upload does not have.
		err = i18n.NewError("the codes are in column %q; give it the heading %q, and delete the column that has it", misplaced.found, misplaced.expected)
	}
	if err != nil {
		f.Skipped = append(f.Skipped, FileError{File: name, Err: err})
		return
	}

	list.File, list.copyNumber = externallist.CopyOf(name)
	day, _ := dateInName(strings.TrimSuffix(list.File, path.Ext(list.File)))
	list.setDay(cmp.Or(day, list.made, today))

	// Of two downloads of one list, the one with the higher number is the later, and the other is dropped. Two files
	// with the same name and number give no sign of which is later, so both are kept.
	isOtherDownload := func(old List) bool {
		return old.Day == list.Day && old.File == list.File && old.copyNumber != list.copyNumber
	}
	switch i := slices.IndexFunc(f.Lists, isOtherDownload); {
	case i < 0:
		f.Lists = append(f.Lists, *list)
	case f.Lists[i].copyNumber < list.copyNumber:
		f.Lists[i] = *list
	}
	slices.SortStableFunc(f.Lists, func(a, b List) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.File, b.File))
	})
}

// KeepApplicants returns the corrections that keep the names of applicants, under their usual headings.
func KeepApplicants() Corrections {
	//i18n:keep vocabulary
	return Corrections{
		"Chủ hồ sơ":     Applicant,
		"Tên chủ hồ sơ": Applicant,
		"Người nộp":     Applicant,
		"Chủ sử dụng":   Applicant,
	}
}
