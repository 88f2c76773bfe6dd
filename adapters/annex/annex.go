// Package annex reads the annex of a decision that publishes procedures as tables of steps (quy
// trình nội bộ), and writes each table as a procedure in the short form. A program that embeds the engine
// does not need it: it serves the command line and the web editor.
//
//	report, err := annex.Read(content, annex.Options{Lang: i18n.VI, Decision: "1582/QĐ-UBND ngày 30/11/2025"})
//	err = report.Save("procedures")
//
// Columns are found by the meaning of their headings, in any order. Published numbers are never
// changed. The report lists each interpretation, each unusable value, and each table that was left
// out, with the reason.
//
// A step's actor, the text that says who acts in it, becomes a role of the form rank@body. Each
// actor that no published procedure uses is listed with its proposed role, for somebody to
// confirm. A table that has the code and level of a published procedure becomes its next version.
//
// The import proposes the row that decides, and says when it is unsure. Consecutive rows that each begin with a
// condition become one step.
package annex

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Options supplies what an annex may leave out. All fields are optional.
type Options struct {
	// Lang is the language of the report.
	Lang i18n.Lang
	// Decision is the number and date of the decision, such as "15/QĐ-UBND ngày 05/01/2027". The default is what the annex
	// names above its first table. From is the date on which the procedures take effect.
	Decision string
	From     calendar.Date
	// Level, "commune" or "province", is the level of the tables that do not show theirs.
	Level string
	// Body is the body of the tables that name none, as a table would write it: "Sở Y tế" or "Phòng Kinh tế". Bodies
	// holds the exceptions, by Procedure.Index, which also prevail over a division that another row names.
	Body   string
	Bodies map[int]string
	// Answers replaces the proposed roles of new actors, by Actor.Key.
	Answers   map[string]Answer
	Catalogue Catalogue
}

// Report says what became of each table of an annex.
type Report struct {
	// Decision is that of the options or of the annex, or "" if neither names one.
	Decision   string      `json:"decision"`
	Procedures []Procedure `json:"procedures"`
	LeftOut    []LeftOut   `json:"left_out"`
	// Actors lists, once each, the actors that are new to the catalogue or that have had several roles in it.
	Actors []Actor `json:"wordings"`
}

// Procedure is a table that became a procedure which compiles.
type Procedure struct {
	// Line is that of the table's title, from 1, or of its headings if it has none. In a workbook
	// it is the row of the sheet. In a Word file each paragraph and each row of a table is a line.
	Line int `json:"line"`
	// Index counts the tables of the annex from 0, including those that are left out.
	Index int `json:"-"`
	// Title is as written.
	Title string `json:"title"`
	// Name is the name of the procedure, and Level is "commune", "province", or "" if unknown.
	Name  string `json:"name"`
	Level string `json:"level"`
	// Amends is the published version on which it builds, or 0 for a new procedure. IsUnchanged reports that the table
	// changes nothing in that version, and Lost names what it removes beyond rows.
	Amends      int      `json:"amends,omitempty"`
	IsUnchanged bool     `json:"unchanged,omitempty"`
	Lost        []string `json:"lost,omitempty"`
	// Text is the procedure's file. For an unchanged procedure it is the published file if that belongs to the same
	// decision, and otherwise nil.
	Text []byte `json:"-"`
	// File is the path to which [Report.Save] wrote Text.
	File  string `json:"file"`
	Steps []Step `json:"steps"`
	// Decider is a sentence that says who decides, and in which row.
	Decider string `json:"-"`
	// Total is the published total as a limit, such as "10 ngày làm việc", or nil if there is none.
	Total *string `json:"total"`
	// Problems lists what a person should check.
	Problems []string `json:"problems"`
	// NeedsBody reports that some rows name no body, so that Options.Body would change their roles.
	NeedsBody bool `json:"needs_body,omitempty"`
	// UnusedColumns are the headings of the columns that were not imported.
	UnusedColumns []string `json:"unused_columns,omitempty"`
}

// Step is a row of a table, as written, with the role that it gets. Time is empty if the row shares the cell above.
// Alternative rows are one Step, with the longest of their times.
type Step struct {
	Role string `json:"role"`
	Time string `json:"time"`
	Answer
	// Decides marks the one row that decides the case. No result leaves before it.
	Decides bool `json:"decides"`
}

// LeftOut is a table, or another part of the file, that did not become a procedure.
type LeftOut struct {
	Line int    `json:"line"`
	Why  string `json:"why"`
}

// MaxFile is the largest file that [Read] accepts, in bytes.
const MaxFile = officefile.MaxFile

// maxTables is above the number of procedures in a whole province.
const maxTables = 5000

// Read reads an annex from a Word document (.docx), a workbook, or text whose cells are separated
// by commas, semicolons, tabs or bars. The content decides the format. An error is an [i18n.Error],
// and means that the file could not be read at all.
func Read(content []byte, o Options) (*Report, error) {
	sheets, skipped, err := readSheets(content)
	if err != nil {
		return nil, err
	}
	var tables []*table
	for _, rows := range sheets {
		found := findTables(rows)
		readLevels(rows, found)
		tables = append(tables, found...)
	}
	if len(tables) > maxTables {
		return nil, i18n.NewError("the file has more than %d tables; split it into several", maxTables)
	}
	o.Decision = cmp.Or(decisionLead().ReplaceAllString(officefile.Clean(o.Decision), ""), findDecision(sheets))
	r := &Report{Decision: o.Decision, Procedures: []Procedure{}, LeftOut: []LeftOut{}, Actors: []Actor{}}
	leaveOut := func(line int, why i18n.Text) { r.LeftOut = append(r.LeftOut, LeftOut{line, why.In(o.Lang)}) }
	for _, s := range skipped {
		leaveOut(s.line, s.why)
	}
	r.addTables(tables, &o)
	if len(tables) == 0 {
		leaveOut(1, i18n.T("no table was found; it needs a row of headings with a column for who acts and one for the time, and cells separated by tabs, commas, ; or |"))
	}
	return r, nil
}

// decisionLead matches the words that people type before the number of a decision.
//
//i18n:keep vocabulary
var decisionLead = pattern(`(?i)^(?:quyết định )?(?:số:? )?`)

// addTables adds each table to the procedures or to what is left out.
func (r *Report) addTables(tables []*table, o *Options) {
	isLeftOut := func(t *table, err error) bool {
		if err != nil {
			r.LeftOut = append(r.LeftOut, LeftOut{t.line, i18n.T("«%s»: %v", shorten(t.title, 80), err).In(o.Lang)})
		}
		return err != nil
	}
	for i, t := range tables {
		t.index = i
	}
	tables = slices.DeleteFunc(slices.Clone(tables), func(t *table) bool { return isLeftOut(t, t.read()) })
	known := o.Catalogue.confirmed(tables)
	taken := map[string]bool{}
	listed := map[string]int{}
	for _, t := range tables {
		t.setLevel(o.Level)
	}
	o.Catalogue.match(tables)
	o.Catalogue.checkTitles(tables)
	for _, p := range o.Catalogue.procedures {
		taken[p.Name] = true
	}
	for _, t := range tables {
		for _, w := range t.setOwners(o, known) {
			if _, isListed := listed[w.Key]; !isListed {
				listed[w.Key] = len(r.Actors)
				r.Actors = append(r.Actors, w)
			}
			first := &r.Actors[listed[w.Key]]
			first.Tables = append(first.Tables, t.index)
		}
		for _, s := range t.steps {
			if i, isListed := listed[s.proposedActor().Key]; isListed && s.IsOutside && !s.namesBody() {
				where := i18n.T("in the table at line %d: %s", t.line, s.Owner)
				if w := &r.Actors[i]; !w.IsOutside && !slices.Contains(w.outside, where) {
					w.outside = append(w.outside, where)
				}
			}
		}
		stem := t.name()
		name := stem
		for n := 2; taken[name]; n++ {
			name = fmt.Sprint(stem, "-", n)
		}
		if p, err := t.procedure(name, o); !isLeftOut(t, err) {
			taken[p.Name], r.Procedures = true, append(r.Procedures, p)
		}
	}
}

// Save writes the text of each procedure into the folder, which it creates if necessary, and sets its File. No file is
// ever overwritten: if another text has the name, the new file gets a number after it, and so does a new procedure in
// that file. Saving the same annex again changes nothing.
func (r *Report) Save(folder string) (err error) {
	used := map[string]bool{}
	for i := range r.Procedures {
		p := &r.Procedures[i]
		if p.Text == nil {
			continue
		}
		if err := os.MkdirAll(folder, 0o755); err != nil {
			return err
		}
		stem, text := p.Name, p.Text
		for n, saved := 1, false; !saved; n++ {
			name := stem
			if n > 1 {
				name = fmt.Sprint(stem, "-", n)
			}
			if p.Amends == 0 {
				p.Name = name
				p.Text = bytes.Replace(text, []byte("procedure: "+stem), []byte("procedure: "+name), 1)
			}
			if p.File = filepath.Join(folder, name+".yaml"); !used[name] {
				if saved, err = writeNew(p.File, p.Text); err != nil {
					return err
				}
			}
			used[name] = used[name] || saved
		}
	}
	return nil
}

// writeNew writes a file unless it exists, and reports whether it then has this text.
func writeNew(file string, text []byte) (bool, error) {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		old, _ := os.ReadFile(file) // an unreadable file is another text
		return bytes.Equal(old, text), nil
	}
	if err != nil {
		return false, err
	}
	_, err = f.Write(text)
	return true, errors.Join(err, f.Close())
}

// UnusedColumns lists the headings of the columns that any table has and that were not imported, or returns "".
func (r *Report) UnusedColumns() string {
	var all []string
	for _, p := range r.Procedures {
		all = append(all, p.UnusedColumns...)
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "; ")
}

// Text returns the report for a terminal.
func (r *Report) Text(lang i18n.Lang) string {
	var lines []string
	written := 0
	say := func(msg i18n.Msg, args ...any) { lines = append(lines, i18n.T(msg, args...).In(lang)) }
	for _, p := range r.Procedures {
		total := i18n.T("not given")
		if p.Total != nil {
			total = i18n.Verbatim(*p.Total)
		}
		if p.IsUnchanged {
			say("line %d: %s is unchanged", p.Line, p.Name)
			lines = append(lines, "  "+p.Decider)
			for _, problem := range p.Problems {
				lines = append(lines, "  ! "+problem)
			}
			continue
		}
		written++
		say("line %d: %s (steps: %d, total: %s)", p.Line, p.File, len(p.Steps), total)
		lines = append(lines, "  "+p.Decider)
		if p.Amends > 0 {
			say("  amends %s, version %d", p.Name, p.Amends)
		}
		if p.Level == province {
			say("  a procedure of the province")
		}
		for _, lost := range p.Lost {
			say("  ! lost: %s", lost)
		}
		for _, problem := range p.Problems {
			lines = append(lines, "  ! "+problem)
		}
	}
	for _, l := range r.LeftOut {
		say("line %d: left out: %s", l.Line, l.Why)
	}
	if columns := r.UnusedColumns(); columns != "" {
		say("Columns that were not taken over: %s.", columns)
	}
	if len(r.Actors) > 0 {
		say("New wordings for who acts. Publishing confirms them; to correct one, change «owner» in the files.")
	}
	for _, w := range r.Actors {
		switch written := shorten(w.Written, 100); {
		case w.IsOutside:
			say("  %s: %s, an outside body", written, w.Owner)
		case w.NamesBody:
			say("  %s: %s", written, w.Owner)
		default:
			say("  %s: %s, of each table's own body", written, w.Owner)
			for _, where := range w.outside {
				say("    %v, an outside body", where)
			}
		}
	}
	doubtful := slices.DeleteFunc(slices.Clone(r.Procedures), func(p Procedure) bool { return p.IsUnchanged || len(p.Problems)+len(p.Lost) == 0 })
	say("Written: %d, of which with problems: %d. Left out: %d.", written, len(doubtful), len(r.LeftOut))
	return strings.Join(lines, "\n") + "\n"
}
