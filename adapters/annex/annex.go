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
// and means that the whole file is refused; a table that cannot be used is only listed in Report.LeftOut.
func Read(content []byte, opts Options) (*Report, error) {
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

	// "Quyết định số 15/QĐ-UBND" is cut to begin with its number, as the result of findDecision does. Otherwise
	// makeAmendment would take the two spellings for different decisions.
	givenDecision := decisionLead().ReplaceAllString(officefile.Clean(opts.Decision), "")
	opts.Decision = cmp.Or(givenDecision, findDecision(sheets))

	report := &Report{Decision: opts.Decision, Procedures: []Procedure{}, LeftOut: []LeftOut{}, Actors: []Actor{}}
	for _, s := range skipped {
		report.leaveOut(s.line, s.why, opts.Lang)
	}
	report.addTables(tables, &opts)
	if len(tables) == 0 {
		report.leaveOut(1, i18n.T("no table was found; it needs a row of headings with a column for who acts and one for the time, and cells separated by tabs, commas, ; or |"), opts.Lang)
	}
	return report, nil
}

func (r *Report) leaveOut(line int, why i18n.Text, lang i18n.Lang) {
	r.LeftOut = append(r.LeftOut, LeftOut{Line: line, Why: why.In(lang)})
}

// decisionLead matches the words that people type before the number of a decision.
//
//i18n:keep vocabulary
var decisionLead = pattern(`(?i)^(?:quyết định )?(?:số:? )?`)

// addTables adds each table to the procedures or to what is left out.
func (r *Report) addTables(tables []*table, opts *Options) {
	leaveOut := func(t *table, err error) {
		r.leaveOut(t.line, i18n.T("«%s»: %v", shorten(t.title, 80), err), opts.Lang)
	}

	var readable []*table
	for i, t := range tables {
		t.index = i
		if err := t.read(); err != nil {
			leaveOut(t, err)
			continue
		}
		readable = append(readable, t)
	}

	// The order matters. A table's level depends on its bodies, whose abbreviations confirmed spells out, and a
	// table amends only a procedure of its own level.
	known := opts.Catalogue.confirmed(readable)
	for _, t := range readable {
		t.setLevel(opts.Level)
	}
	opts.Catalogue.match(readable)
	opts.Catalogue.checkTitles(readable)

	// A new procedure must take the name neither of a published one nor of one from an earlier table.
	takenNames := map[string]bool{}
	for _, p := range opts.Catalogue.procedures {
		takenNames[p.Name] = true
	}

	actorIndex := map[string]int{}
	for _, t := range readable {
		unconfirmed := t.setOwners(opts, known)
		r.addActors(t, unconfirmed, actorIndex)

		p, err := t.procedure(freeName(t.name(), takenNames), opts)
		if err != nil {
			leaveOut(t, err)
			continue
		}
		takenNames[p.Name] = true
		r.Procedures = append(r.Procedures, p)
	}
}

// addActors adds the unconfirmed actors of a table to r.Actors, once each. index has the position there of each
// Actor.Key, and is kept up to date.
func (r *Report) addActors(t *table, unconfirmed []Actor, index map[string]int) {
	for _, actor := range unconfirmed {
		if _, isListed := index[actor.Key]; !isListed {
			index[actor.Key] = len(r.Actors)
			r.Actors = append(r.Actors, actor)
		}
		listed := &r.Actors[index[actor.Key]]
		listed.Tables = append(listed.Tables, t.index)
	}

	// An actor that names no body is proposed with its rank alone. That would hide the tables in which it turns out
	// to be an outside body, so those are listed with it.
	for _, s := range t.steps {
		i, isListed := index[s.proposedActor().Key]
		// A confirmed actor is not in the report. The entry of one that names its body already says if it is outside.
		if !isListed || !s.IsOutside || s.namesBody() {
			continue
		}
		listed := &r.Actors[i]
		where := i18n.T("in the table at line %d: %s", t.line, s.Owner)
		// An actor that is an outside body everywhere needs no list of exceptions. Several rows of a table may have the
		// same actor and role, which is listed once.
		if !listed.IsOutside && !slices.Contains(listed.outside, where) {
			listed.outside = append(listed.outside, where)
		}
	}
}

// freeName returns the first of stem, stem-2, stem-3 and so on that is not taken.
func freeName(stem string, taken map[string]bool) string {
	name := stem
	for n := 2; taken[name]; n++ {
		name = fmt.Sprint(stem, "-", n)
	}
	return name
}

// Save writes the text of each procedure into the folder, which it creates if necessary, and sets its File. No file is
// ever overwritten: if another text has the name, the new file gets a number after it, and so does a new procedure in
// that file. Saving the same annex again changes nothing.
func (r *Report) Save(folder string) error {
	used := map[string]bool{}
	for i := range r.Procedures {
		p := &r.Procedures[i]
		if p.Text == nil {
			continue
		}

		if err := os.MkdirAll(folder, 0o755); err != nil {
			return err
		}
		if err := p.save(folder, used); err != nil {
			return err
		}
	}
	return nil
}

// save writes the procedure under the first name whose file is missing or has the same text, and adds that name to
// used. It skips the names in used, which belong to other procedures of the same annex.
func (p *Procedure) save(folder string, used map[string]bool) error {
	stem := p.Name
	text := p.Text
	for n := 1; ; n++ {
		name := stem
		if n > 1 {
			name = fmt.Sprint(stem, "-", n)
		}
		// Two identical tables can arrive at one name, and so at one text. writeNew would let them share a file.
		if used[name] {
			continue
		}

		p.File = filepath.Join(folder, name+".yaml")

		// An amendment keeps the name of the procedure that it amends, whatever its file is called.
		if p.Amends == 0 {
			p.Name = name
			p.Text = bytes.Replace(text, []byte("procedure: "+stem), []byte("procedure: "+name), 1)
		}
		saved, err := writeNew(p.File, p.Text)
		if err != nil {
			return err
		}
		if saved {
			used[name] = true
			return nil
		}
	}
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

// UnusedColumns lists the headings of the unused columns in the tables that became procedures, or returns "".
func (r *Report) UnusedColumns() string {
	var all []string
	for _, p := range r.Procedures {
		all = append(all, p.UnusedColumns...)
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "; ")
}

// Text returns the report for a terminal. Its closing count of written procedures leaves out the unchanged ones, which
// get no new version.
func (r *Report) Text(lang i18n.Lang) string {
	out := &reportPrinter{lang: lang}

	written := 0
	withProblems := 0
	for _, p := range r.Procedures {
		out.procedure(&p)
		if p.IsUnchanged {
			continue
		}
		written++
		if len(p.Problems) > 0 || len(p.Lost) > 0 {
			withProblems++
		}
	}

	for _, left := range r.LeftOut {
		out.say("line %d: left out: %s", left.Line, left.Why)
	}
	if columns := r.UnusedColumns(); columns != "" {
		out.say("Columns that were not taken over: %s.", columns)
	}

	if len(r.Actors) > 0 {
		out.say("New wordings for who acts. Publishing confirms them; to correct one, change «owner» in the files.")
	}
	for _, actor := range r.Actors {
		out.actor(&actor)
	}

	out.say("Written: %d, of which with problems: %d. Left out: %d.", written, withProblems, len(r.LeftOut))
	return strings.Join(out.lines, "\n") + "\n"
}

// reportPrinter collects the lines of [Report.Text].
type reportPrinter struct {
	lang  i18n.Lang
	lines []string
}

// add adds a line that is translated already.
func (out *reportPrinter) add(line string) { out.lines = append(out.lines, line) }

// say translates a message and adds it as a line.
func (out *reportPrinter) say(msg i18n.Msg, args ...any) { out.add(i18n.T(msg, args...).In(out.lang)) }

// procedure adds the lines about one procedure. An unchanged one gets no new version, so there is little to review.
func (out *reportPrinter) procedure(p *Procedure) {
	if p.IsUnchanged {
		out.say("line %d: %s is unchanged", p.Line, p.Name)
		out.add("  " + p.Decider)
		out.problems(p)
		return
	}

	total := i18n.T("not given")
	if p.Total != nil {
		total = i18n.Verbatim(*p.Total)
	}
	out.say("line %d: %s (steps: %d, total: %s)", p.Line, p.File, len(p.Steps), total)
	out.add("  " + p.Decider)

	if p.Amends > 0 {
		out.say("  amends %s, version %d", p.Name, p.Amends)
	}
	// A commune's level is the default, so only the exception is pointed out.
	if p.Level == province {
		out.say("  a procedure of the province")
	}
	for _, lost := range p.Lost {
		out.say("  ! lost: %s", lost)
	}
	out.problems(p)
}

func (out *reportPrinter) problems(p *Procedure) {
	for _, problem := range p.Problems {
		out.add("  ! " + problem)
	}
}

func (out *reportPrinter) actor(actor *Actor) {
	written := shorten(actor.Written, 100)
	switch {
	case actor.IsOutside:
		out.say("  %s: %s, an outside body", written, actor.Owner)
	case actor.NamesBody:
		out.say("  %s: %s", written, actor.Owner)
	default:
		out.say("  %s: %s, of each table's own body", written, actor.Owner)
		for _, where := range actor.outside {
			out.say("    %v, an outside body", where)
		}
	}
}
