package listfile

import (
	"cmp"
	"embed"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// Folder holds the lists that Open has read.
type Folder struct {
	Lists   []List      // sorted by day, then name
	Skipped []FileError // files that are not lists, in the same order

	// siblings are files of the latest day that were not asked for. If a district uses several
	// systems, their cases would appear to have left the list.
	siblings []string
}

// FileError is a file that could not be read.
type FileError struct {
	File string
	Day  calendar.Date // 0 if the file is probably unrelated
	Err  error
}

func (r *FileError) Error() string { return r.Text().EN }

// Text returns the file name and the reason in both languages.
func (r *FileError) Text() i18n.Text { return i18n.T("%s: %s", r.File, r.Reason()) }

// Reason returns the reason without the file name.
func (r *FileError) Reason() i18n.Text { return i18n.ErrorText(r.Err) }

// Columns returns the headings of a table that is not a list of cases, and nil for any other reason.
func (r *FileError) Columns() []string {
	if table, ok := errors.AsType[*noListError](r.Err); ok {
		return table.Columns
	}
	return nil
}

// Report analyses the lists as [today.Read] does, and adds the folder's notes.
func (f *Folder) Report(cal *calendar.Calendar, framework *finding.Framework, asOf time.Time) (*today.Report, error) {
	lists := make([]today.List, len(f.Lists))
	for i := range f.Lists {
		lists[i] = f.Lists[i].List
	}
	lists = append(lists, f.unreadLists()...)

	report, err := today.Read(lists, cal, framework, asOf)
	if errors.Is(err, today.ErrNoList) { // only the sample gets here; Open checks real lists
		return nil, i18n.NewError("the sample begins on %s", f.Lists[0].Day.String())
	}
	if err != nil {
		return nil, err
	}

	report.Notes = f.Notes(nil)
	return report, nil
}

// unreadLists returns a list with a doubt and no cases for each skipped file of the latest day.
func (f *Folder) unreadLists() (lists []today.List) {
	latest := f.Lists[len(f.Lists)-1].Day
	doubt := today.Doubt{
		Kind:    today.DoubtSkipped,
		Message: i18n.T("The file could not be read, and may have overdue cases. Export it again, or remove it if it is not a list of cases."),
	}
	for _, skipped := range f.Skipped {
		if skipped.Day == latest {
			lists = append(lists, today.List{File: filepath.ToSlash(skipped.File), Day: latest, Doubts: []today.Doubt{doubt}})
		}
	}
	return lists
}

// file is a file to read.
type file struct {
	name string
	day  calendar.Date
	// incidental is set for a file without a date in its name that was found in a requested
	// folder. If it is not a list, it is probably unrelated.
	incidental bool
}

// Open reads lists. A folder stands for all lists in it, and a file also brings in the
// lists of earlier days in its folder. A list's day is the date in its name, or else
// asOf if that is not 0, or else the day of its last change. Unless asOf is 0, lists after it
// are not read. The corrections apply to all files and override those stored in a folder.
//
// Among other failures, it returns a *FileError if there is nothing to read, or if no file of the latest day is a
// list: an older list must not be mistaken for today's. An unrelated table that was found in a folder and has no date
// in its name does not count as a day. If no file of the latest day is a list, Open returns the folder beside the
// error, for its [Folder.Notes].
func Open(names []string, asOf calendar.Date, corrections Corrections) (*Folder, error) {
	asked, err := listFiles(names, asOf)
	if err != nil {
		return nil, err
	}

	allNames := strings.Join(names, ", ")
	if len(asked) == 0 {
		return nil, &FileError{File: allNames, Err: i18n.NewError("there is no .xlsx, .xls or .csv file")}
	}
	// A report may be asked for as of a past day, and must not use the lists that came after it.
	asked = slices.DeleteFunc(asked, func(f file) bool { return asOf != 0 && f.day > asOf })
	if len(asked) == 0 {
		return nil, &FileError{File: allNames, Err: i18n.NewError("there is no list dated %s or earlier", asOf)}
	}

	// The earlier lists may include files that were also asked for, so duplicates are removed.
	earlier, sameDay := findSiblings(names, asked, asOf)
	files := slices.Concat(asked, earlier)
	slices.SortFunc(files, func(a, b file) int { return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.name, b.name)) })
	files = slices.CompactFunc(files, func(a, b file) bool { return a.name == b.name })

	folder, err := readAll(files, corrections)
	if err != nil {
		return nil, err
	}
	folder.siblings = sameDay
	return folder, folder.checkLatestDay()
}

// findSiblings looks in the folder of each name that is a file. It returns the files from before the latest day that
// was asked for, and the names of those of that day which were not asked for.
func findSiblings(names []string, asked []file, asOf calendar.Date) (earlier []file, sameDay []string) {
	latest := slices.MaxFunc(asked, func(a, b file) int { return cmp.Compare(a.day, b.day) }).day
	isAsked := func(name string) bool {
		return slices.ContainsFunc(asked, func(f file) bool { return f.name == name })
	}

	for _, name := range names {
		if !isFile(name) { // Open has already listed the files of a folder
			continue
		}
		siblings, err := listFiles([]string{filepath.Dir(name)}, asOf)
		if err != nil {
			continue // a requested file may be readable even if its folder is not
		}

		// Earlier lists give the cases their history. Another file of the same day may or may not belong with the
		// requested one, so it is not read, and Notes tells the user of it. Several names may be in one folder, so the
		// same sibling can come up again.
		for _, f := range siblings {
			if f.day < latest {
				earlier = append(earlier, f)
			} else if f.day == latest && !isAsked(f.name) && !slices.Contains(sameDay, f.name) {
				sameDay = append(sameDay, f.name)
			}
		}
	}
	return earlier, sameDay
}

// isFile reports whether name exists and is no folder.
func isFile(name string) bool {
	info, err := os.Stat(name)
	if err != nil {
		return false
	}
	return !info.IsDir()
}

// checkLatestDay returns the first skipped file of the latest day if that day has no list, and otherwise nil. The error
// points into f.Skipped, which is how [Folder.Notes] recognises it.
func (f *Folder) checkLatestDay() error {
	if len(f.Skipped) == 0 {
		return nil
	}
	day := slices.MaxFunc(f.Skipped, func(a, b FileError) int { return cmp.Compare(a.Day, b.Day) }).Day
	if len(f.Lists) > 0 && f.Lists[len(f.Lists)-1].Day >= day {
		return nil
	}

	first := slices.IndexFunc(f.Skipped, func(skipped FileError) bool { return skipped.Day == day })
	return &f.Skipped[first]
}

// listFiles expands folders to their files and determines the day of each.
func listFiles(names []string, asOf calendar.Date) ([]file, error) {
	var files []file
	for _, name := range names {
		info, err := os.Stat(name)
		if err != nil {
			return nil, statError(name, err)
		}
		// The user has named this file, so it is read whatever its extension, and is not incidental.
		if !info.IsDir() {
			day, _ := dayOfFile(info, asOf)
			files = append(files, file{name: filepath.Clean(name), day: day})
			continue
		}

		inside, err := listFolder(name, asOf)
		if err != nil {
			return nil, err
		}
		files = append(files, inside...)
	}
	return files, nil
}

// listFolder returns the files of a folder whose names suggest a list.
func listFolder(dir string, asOf calendar.Date) ([]file, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, statError(dir, err)
	}

	var files []file
	for _, entry := range entries {
		// These prefixes mark system files and Excel's lock files.
		isHidden := strings.HasPrefix(entry.Name(), ".") || strings.HasPrefix(entry.Name(), "~$")
		if isHidden || !slices.Contains(extensions, strings.ToLower(filepath.Ext(entry.Name()))) {
			continue
		}

		name := filepath.Join(dir, entry.Name())
		info, err := os.Stat(name) // unlike entry.Info, it follows a link
		if err != nil {
			// A broken link, for example, must not keep the other files from being read.
			continue
		}
		if info.Mode().IsRegular() { // a subfolder or a pipe can have the name of a list too
			day, isInName := dayOfFile(info, asOf)
			files = append(files, file{name: name, day: day, incidental: !isInName})
		}
	}
	return files, nil
}

// dayOfFile returns the date in a file's name, or else asOf if that is not 0, or else the day of its last change.
func dayOfFile(info fs.FileInfo, asOf calendar.Date) (day calendar.Date, isInName bool) {
	if day, ok := dateInName(strings.TrimSuffix(info.Name(), filepath.Ext(info.Name()))); ok {
		return day, true
	}
	if asOf != 0 {
		return asOf, false
	}
	return calendar.DateOf(calendar.Vietnam.Local(info.ModTime()).Date()), false
}

// extensions are the file types that a folder is searched for.
var extensions = []string{".xlsx", ".xlsm", ".xls", ".csv"}

func statError(name string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return &FileError{File: name, Err: i18n.NewError("there is no such file or folder")}
	}
	return &FileError{File: name, Err: err}
}

// readAll reads files concurrently. A file that cannot be read goes to Skipped. It fails only if the corrections that
// are stored in a folder cannot be read.
func readAll(files []file, corrections Corrections) (*Folder, error) {
	byFolder := map[string]Corrections{}
	for _, f := range files {
		dir := filepath.Dir(f.name)
		if _, ok := byFolder[dir]; ok {
			continue
		}
		stored, err := loadCorrections(dir)
		if err != nil {
			return nil, err
		}
		stored.merge(corrections)
		byFolder[dir] = stored
	}

	lists := make([]*List, len(files))
	errs := make([]error, len(files))
	next := make(chan int)
	var readers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), 4) { // each needs memory for a whole list
		readers.Go(func() {
			for i := range next {
				lists[i], errs[i] = readFile(files[i].name, byFolder[filepath.Dir(files[i].name)])
			}
		})
	}

	for i := range files {
		next <- i
	}
	close(next)
	readers.Wait()

	folder := &Folder{}
	for i, f := range files {
		if errs[i] != nil {
			// An unrelated table that merely lies in the folder, with no date in its name, gets no day. Otherwise Open
			// could take it for a failed list of the latest day.
			if errors.As(errs[i], new(*noListError)) && f.incidental {
				f.day = 0
			}
			folder.Skipped = append(folder.Skipped, FileError{File: f.name, Day: f.day, Err: errs[i]})
			continue
		}
		lists[i].File = filepath.ToSlash(f.name)
		lists[i].setDay(f.day)
		folder.Lists = append(folder.Lists, *lists[i])
	}
	return folder, nil
}

func readFile(name string, corrections Corrections) (*List, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, officefile.MaxFile+1))
	if err != nil {
		return nil, err
	}
	return parseFile(b, corrections)
}

// parseFile parses the content of a file in any format.
func parseFile(b []byte, corrections Corrections) (*List, error) {
	book, err := readBook(b)
	if err != nil {
		return nil, err
	}
	return parse(book, corrections)
}

//go:embed sample/*.csv
var sample embed.FS

// Sample returns five days of lists from a fictitious district, for users who have none at
// hand.
func Sample() (*Folder, error) {
	names, err := fs.Glob(sample, "sample/*.csv")
	if err != nil {
		return nil, err
	}

	folder := &Folder{}
	for _, name := range names {
		content, err := sample.ReadFile(name)
		if err != nil {
			return nil, err
		}
		list, err := parseFile(content, nil)
		if err != nil {
			return nil, err
		}

		list.File = path.Base(name)
		list.Day, _ = dateInName(list.File)
		folder.Lists = append(folder.Lists, *list)
	}
	return folder, nil
}

// maxWarnings is the number of warnings shown for one list. The rest are only counted.
const maxWarnings = 5

// Notes describes the skipped files, except the one that err from [Open] names, and the files of the same day that
// were not asked for. For the lists of the latest day it adds which are later downloads of another of them, and their
// first warnings. The warnings of an earlier list belong to its own day.
func (f *Folder) Notes(err error) []i18n.Text {
	var notes []i18n.Text
	for i := range f.Skipped {
		skipped := &f.Skipped[i]
		// The caller reports err itself, so a note would say the same twice.
		if error(skipped) != err { //nolint:errorlint // Open returns a pointer into f.Skipped
			notes = append(notes, skipped.Text())
		}
	}
	if siblings := strings.Join(f.siblings, ", "); siblings != "" {
		notes = append(notes, i18n.T("the same day also has %s; pass the folder to read them together", siblings))
	}

	for _, list := range f.Lists {
		if isLatest := list.Day == f.Lists[len(f.Lists)-1].Day; !isLatest {
			continue
		}

		// A browser numbers a repeated download, as in "list (2).xlsx". The note compares such a copy with its
		// original, so it is given only if that is a list of the same day.
		original, copyNumber := today.CopyOf(list.File)
		isOriginal := func(other List) bool { return other.File == original && other.Day == list.Day }
		if copyNumber > 0 && slices.ContainsFunc(f.Lists, isOriginal) {
			notes = append(notes, i18n.T("%s is taken as a later download of %s, so its rows count where the two differ", path.Base(list.File), path.Base(original)))
		}

		for _, warning := range list.Warnings[:min(len(list.Warnings), maxWarnings)] {
			where := strings.TrimSpace(list.File + " " + warning.Sheet)
			notes = append(notes, i18n.T("%s, line %d: %v", where, warning.Line, warning.Text))
		}
		if more := len(list.Warnings) - maxWarnings; more > 0 {
			notes = append(notes, i18n.T("%s: and %d more that cannot be read", list.File, more))
		}
	}
	return notes
}

// Explain describes how each column was interpreted, once for consecutive lists with the
// same columns.
func (f *Folder) Explain(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}
	var last []Column
	for _, l := range f.Lists {
		p.Line("%s", p.Say("%s, %s: cases: %d", l.File, l.Day, len(l.Cases)))
		if slices.Equal(l.Columns, last) {
			continue
		}
		last = l.Columns
		for _, c := range l.Columns {
			means := string(c.Meaning)
			switch {
			case c.Meaning == Personal:
				means = p.Say("personal data, not imported")
			case c.Meaning == "":
				means = p.Say("not used")
			case !c.Used:
				means += p.Say(", not used: another column comes first")
			}
			p.Line("  %s = %s", c.Heading, means)
		}
	}
	return p.String()
}
