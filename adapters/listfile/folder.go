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

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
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

// ExternalLists returns the lists for package externallist.
func (f *Folder) ExternalLists() []externallist.List {
	lists := make([]externallist.List, len(f.Lists))
	for i := range f.Lists {
		lists[i] = f.Lists[i].List
	}
	return lists
}

// ListsToStore is ExternalLists for a database that others read. A file's name keeps its
// folder, which tells files apart, but not the private path above it.
func (f *Folder) ListsToStore() []externallist.List {
	lists := f.ExternalLists()
	for i := range lists {
		if whole, err := filepath.Abs(lists[i].File); err == nil {
			lists[i].File = path.Join(filepath.Base(filepath.Dir(whole)), filepath.Base(whole))
		}
	}
	return lists
}

// DailyReport analyses the lists as [externallist.Read] does, and adds the folder's notes.
func (f *Folder) DailyReport(cal *calendar.Calendar, framework *finding.Framework, asOf time.Time) (*externallist.DailyReport, error) {
	m, err := externallist.Read(f.ExternalLists(), cal, framework, asOf)
	if errors.Is(err, externallist.ErrNoList) { // only the sample gets here; Open checks real lists
		return nil, i18n.NewError("the sample begins on %s", f.Lists[0].Day.String())
	}
	if err != nil {
		return m, err
	}
	m.Notes = f.Notes(nil)
	return m, nil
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
// today if that is not 0, or else the day of its last change. Lists after today are not
// read. The corrections apply to all files and override those stored in a folder.
//
// The error is a *FileError if there is nothing to read, or if no file of the latest day is a list:
// an older list must not be mistaken for today's. An unrelated table without a date in its name
// does not count as a day.
func Open(names []string, today calendar.Date, corrections Corrections) (*Folder, error) {
	asked, err := listFiles(names, today)
	if err != nil {
		return nil, err
	}
	if len(asked) == 0 {
		return nil, &FileError{File: strings.Join(names, ", "),
			Err: i18n.NewError("there is no .xlsx, .xls or .csv file")}
	}
	if asked = slices.DeleteFunc(asked, func(f file) bool { return today != 0 && f.day > today }); len(asked) == 0 {
		return nil, &FileError{File: strings.Join(names, ", "),
			Err: i18n.NewError("there is no list dated %s or earlier", today)}
	}
	latest := slices.MaxFunc(asked, func(a, b file) int { return cmp.Compare(a.day, b.day) }).day
	files, missed := slices.Clone(asked), []string(nil)
	for _, name := range names {
		siblings, err := listFiles([]string{filepath.Dir(name)}, today)
		if info, e := os.Stat(name); err != nil || e != nil || info.IsDir() {
			continue // a requested file may be readable even if its folder is not
		}
		for _, f := range siblings {
			if f.day < latest {
				files = append(files, f)
			} else if f.day == latest && !slices.ContainsFunc(asked, func(a file) bool { return a.name == f.name }) &&
				!slices.Contains(missed, f.name) {
				missed = append(missed, f.name)
			}
		}
	}
	slices.SortFunc(files, func(a, b file) int { return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.name, b.name)) })
	files = slices.CompactFunc(files, func(a, b file) bool { return a.name == b.name })
	f, err := readAll(files, corrections)
	if err != nil {
		return nil, err
	}
	f.siblings = missed
	if len(f.Skipped) > 0 {
		day := slices.MaxFunc(f.Skipped, func(a, b FileError) int { return cmp.Compare(a.Day, b.Day) }).Day
		if len(f.Lists) == 0 || f.Lists[len(f.Lists)-1].Day < day {
			return f, &f.Skipped[slices.IndexFunc(f.Skipped, func(r FileError) bool { return r.Day == day })]
		}
	}
	return f, nil
}

// listFiles expands folders to their files and determines the day of each.
func listFiles(names []string, today calendar.Date) ([]file, error) {
	var files []file
	add := func(name string, info fs.FileInfo, inside bool) {
		day, dated := dateInName(strings.TrimSuffix(info.Name(), filepath.Ext(info.Name())))
		if !dated && today != 0 {
			day = today
		} else if !dated {
			day = calendar.DateOf(calendar.Vietnam.Local(info.ModTime()).Date())
		}
		files = append(files, file{name, day, inside && !dated})
	}
	for _, name := range names {
		info, err := os.Stat(name)
		if err != nil {
			return nil, statError(name, err)
		}
		if !info.IsDir() {
			add(filepath.Clean(name), info, false)
			continue
		}
		entries, err := os.ReadDir(name)
		if err != nil {
			return nil, statError(name, err)
		}
		for _, e := range entries {
			hidden := strings.HasPrefix(e.Name(), ".") || strings.HasPrefix(e.Name(), "~$") // system files and Excel's lock files
			isList := !hidden && slices.Contains(extensions, strings.ToLower(filepath.Ext(e.Name())))
			if info, err := os.Stat(filepath.Join(name, e.Name())); err == nil && info.Mode().IsRegular() && isList {
				add(filepath.Join(name, e.Name()), info, true)
			}
		}
	}
	return files, nil
}

// extensions are the file types that a folder is searched for.
var extensions = []string{".xlsx", ".xlsm", ".xls", ".csv"}

func statError(name string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return &FileError{File: name, Err: i18n.NewError("there is no such file or folder")}
	}
	return &FileError{File: name, Err: err}
}

// readAll reads files concurrently.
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
	out := &Folder{}
	for i, f := range files {
		if errs[i] != nil {
			if errors.As(errs[i], new(*noListError)) && f.incidental {
				f.day = 0
			}
			out.Skipped = append(out.Skipped, FileError{f.name, f.day, errs[i]})
			continue
		}
		lists[i].File = filepath.ToSlash(f.name)
		lists[i].setDay(f.day)
		out.Lists = append(out.Lists, *lists[i])
	}
	return out, nil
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
	f := &Folder{}
	names, err := fs.Glob(sample, "sample/*.csv")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		b, err := sample.ReadFile(name)
		if err != nil {
			return nil, err
		}
		l, err := parseFile(b, nil)
		if err != nil {
			return nil, err
		}
		l.File = path.Base(name)
		l.Day, _ = dateInName(l.File)
		f.Lists = append(f.Lists, *l)
	}
	return f, nil
}

// maxWarnings is the number of warnings shown for one list. The rest are only counted.
const maxWarnings = 5

// Notes describes the skipped files, except the one that err from [Open] names, and the
// warnings of the latest lists. Warnings of earlier lists were shown on their own day.
func (f *Folder) Notes(err error) []i18n.Text {
	var notes []i18n.Text
	for i := range f.Skipped {
		if left := &f.Skipped[i]; error(left) != err {
			notes = append(notes, left.Text())
		}
	}
	if siblings := strings.Join(f.siblings, ", "); siblings != "" {
		notes = append(notes, i18n.T("the same day also has %s; pass the folder to read them together", siblings))
	}
	for _, l := range f.Lists {
		if l.Day != f.Lists[len(f.Lists)-1].Day {
			continue
		}
		first, number := externallist.CopyOf(l.File)
		if number > 0 && slices.ContainsFunc(f.Lists, func(o List) bool { return o.File == first && o.Day == l.Day }) {
			notes = append(notes, i18n.T("%s is taken as a later download of %s, so its rows count where the two differ", path.Base(l.File), path.Base(first)))
		}
		for _, d := range l.Warnings[:min(len(l.Warnings), maxWarnings)] {
			where := strings.TrimSpace(l.File + " " + d.Sheet)
			notes = append(notes, i18n.T("%s, line %d: %v", where, d.Line, d.Text))
		}
		if more := len(l.Warnings) - maxWarnings; more > 0 {
			notes = append(notes, i18n.T("%s: and %d more that cannot be read", l.File, more))
		}
	}
	return notes
}

// Explain describes how each column was interpreted, once for consecutive lists with the
// same columns.
func (f *Folder) Explain(lang i18n.Lang) string {
	p := view.Printer{Lang: lang}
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
