package dossierlist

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

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// Folder is what was read of the files asked for and of those beside them.
type Folder struct {
	Lists   []List      // by day and name
	Skipped []FileError // files that are no lists, by day and name
	// Siblings are files of the latest day that were not asked for: where a ward has
	// several systems, their dossiers would seem to have left the list.
	Siblings []string
}

// FileError is a file that could not be read, and why.
type FileError struct {
	File string
	Day  calendar.Date // 0 for what may be anything
	Err  error
}

// Error names the file.
func (r *FileError) Error() string { return r.Text().EN }

// Text names the file, and says in both languages why it was left out.
func (r *FileError) Text() i18n.Text { return i18n.Textf("%s: %s", "%s: %s", r.File, r.Reason()) }

// Reason is the reason alone.
func (r *FileError) Reason() i18n.Text { return i18n.ErrorText(r.Err) }

// WatchLists gives the lists as package watch reads them.
func (f *Folder) WatchLists() []watch.List {
	lists := make([]watch.List, len(f.Lists))
	for i := range f.Lists {
		lists[i] = f.Lists[i].List
	}
	return lists
}

// file is one to be read.
type file struct {
	name string
	day  calendar.Date
	// incidental: it lies in a folder that was asked for, and its name bears no date. If it
	// is no list, it may be anything.
	incidental bool
}

// Open reads lists. A folder gives all that are in it, a file also those of
// earlier days beside it: the folder is the memory. A list is of the day in its
// name, else of today if that is given, else of its last change; what is later
// than today is not read. Corrections hold for all and go before those that
// stand in the folder.
//
// The error is a *Refusal when there is nothing to read, or when no file of the
// latest day is a list: what is said to be this morning must not be older. A table of
// something else that lies in a folder by chance, without a date in its name, makes
// no day.
func Open(names []string, today calendar.Date, fix Corrections) (*Folder, error) {
	asked, err := listFiles(names, today)
	if err != nil {
		return nil, err
	}
	if len(asked) == 0 {
		return nil, &FileError{File: strings.Join(names, ", "), Err: newError("không có tệp .xlsx, .xls hoặc .csv nào", "there is no .xlsx, .xls or .csv file")}
	}
	if asked = slices.DeleteFunc(asked, func(f file) bool { return today != 0 && f.day > today }); len(asked) == 0 {
		return nil, &FileError{File: strings.Join(names, ", "), Err: newError("chưa có danh sách nào đến ngày "+today.String(), "there is no list until "+today.String())}
	}
	latest := slices.MaxFunc(asked, func(a, b file) int { return cmp.Compare(a.day, b.day) }).day
	files, missed := slices.Clone(asked), []string(nil)
	for _, name := range names {
		beside, err := listFiles([]string{filepath.Dir(name)}, today)
		if info, e := os.Stat(name); err != nil || e != nil || info.IsDir() {
			continue // what was asked for can be read though its folder cannot
		}
		for _, f := range beside {
			if f.day < latest {
				files = append(files, f)
			} else if f.day == latest && !slices.ContainsFunc(asked, func(a file) bool { return a.name == f.name }) && !slices.Contains(missed, f.name) {
				missed = append(missed, f.name)
			}
		}
	}
	slices.SortFunc(files, func(a, b file) int { return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.name, b.name)) })
	files = slices.CompactFunc(files, func(a, b file) bool { return a.name == b.name })
	f, err := readAll(files, fix)
	if err != nil {
		return nil, err
	}
	f.Siblings = missed
	if len(f.Skipped) > 0 {
		day := slices.MaxFunc(f.Skipped, func(a, b FileError) int { return cmp.Compare(a.Day, b.Day) }).Day
		if len(f.Lists) == 0 || f.Lists[len(f.Lists)-1].Day < day {
			return f, &f.Skipped[slices.IndexFunc(f.Skipped, func(r FileError) bool { return r.Day == day })]
		}
	}
	return f, nil
}

// listFiles finds the files of folders, and the day of each.
func listFiles(names []string, today calendar.Date) ([]file, error) {
	var files []file
	add := func(name string, info fs.FileInfo, inside bool) {
		day, dated := dateInName(strings.TrimSuffix(info.Name(), filepath.Ext(info.Name())))
		if !dated && today != 0 {
			day = today
		} else if !dated {
			day = calendar.DateOf(info.ModTime().UTC().Add(7 * time.Hour).Date())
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
			hidden := strings.HasPrefix(e.Name(), ".") || strings.HasPrefix(e.Name(), "~$") // of the system, or open in Excel
			if info, err := os.Stat(filepath.Join(name, e.Name())); err == nil && info.Mode().IsRegular() && !hidden && slices.Contains(extensions, strings.ToLower(filepath.Ext(e.Name()))) {
				add(filepath.Join(name, e.Name()), info, true)
			}
		}
	}
	return files, nil
}

// extensions are those of the files that a folder is searched for.
var extensions = []string{".xlsx", ".xlsm", ".xls", ".csv"}

func statError(name string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return &FileError{File: name, Err: newError("không có tệp hoặc thư mục này", "there is no such file or folder")}
	}
	return &FileError{File: name, Err: err}
}

// readAll reads files side by side, as many as there are processors.
func readAll(files []file, fix Corrections) (*Folder, error) {
	fixes := map[string]Corrections{} // by folder
	for _, f := range files {
		dir := filepath.Dir(f.name)
		if _, ok := fixes[dir]; ok {
			continue
		}
		kept, err := loadCorrections(dir)
		if err != nil {
			return nil, err
		}
		kept.merge(fix)
		fixes[dir] = kept
	}
	lists, errs := make([]*List, len(files)), make([]error, len(files))
	next := make(chan int)
	var readers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), 4) { // each may need the memory of a whole list
		readers.Go(func() {
			for i := range next {
				lists[i], errs[i] = readFile(files[i].name, fixes[filepath.Dir(files[i].name)])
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
			if errors.As(errs[i], new(*NoListError)) && f.incidental {
				f.day = 0
			}
			out.Skipped = append(out.Skipped, FileError{f.name, f.day, errs[i]})
			continue
		}
		lists[i].Day, lists[i].File = f.day, filepath.ToSlash(f.name)
		out.Lists = append(out.Lists, *lists[i])
	}
	return out, nil
}

func readFile(name string, fix Corrections) (*List, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err != nil {
		return nil, err
	}
	return parseFile(b, fix)
}

// parseFile reads the content of a file.
func parseFile(b []byte, fix Corrections) (*List, error) {
	book, err := readBook(b)
	if err != nil {
		return nil, err
	}
	return parse(book, fix)
}

//go:embed sample/*.csv
var sample embed.FS

// Sample gives the lists of five mornings of a ward that does not exist, for
// whoever has none at hand.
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

// maxWarnings are named of one list; the rest is counted.
const maxWarnings = 5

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
		for _, d := range l.Warnings[:min(len(l.Warnings), maxWarnings)] {
			where := strings.TrimSpace(l.File + " " + d.Sheet)
			notes = append(notes, i18n.Textf("%s, dòng %d: %v", "%s, line %d: %v", where, d.Line, d.Text))
		}
		if more := len(l.Warnings) - maxWarnings; more > 0 {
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
