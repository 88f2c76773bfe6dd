package annex

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Report says what became of an annex, a worksheet or a catalogue sheet.
type Report struct {
	// Decision is that of the options or of the annex, or "" if neither names one.
	Decision string `json:"decision"`
	// WorksheetFile is the path of the worksheet, once [Report.Save] has run.
	WorksheetFile string `json:"worksheet"`
	// Procedures are the tables that compile, including those that are withheld.
	Procedures []Procedure `json:"procedures"`
	// Actors lists each wording of who acts once.
	Actors []Actor `json:"actors"`
	// Questions are the open questions.
	Questions []Question `json:"questions"`
	// LeftOut lists the parts of the file that did not become procedures.
	LeftOut []LeftOut `json:"left_out"`
	// IgnoredColumns has the headings of the columns of a catalogue sheet that were not read.
	IgnoredColumns []string `json:"ignored_columns,omitempty"`

	// Worksheet is complete, and shows the open doubts in its rows. It is nil for a catalogue sheet.
	Worksheet *Worksheet `json:"-"`
	// Readings has one entry for each of Worksheet.Rows.
	Readings []Reading `json:"-"`
	// Answered are the questions that the officer has closed, although their causes remain.
	Answered []Question `json:"-"`

	content []byte   // the worksheet that was read; nil for an annex
	flags   []string // the flags that must be repeated when the worksheet is imported
}

// Procedure is a table that became a procedure which compiles.
type Procedure struct {
	// Line is that of its own title.
	Line int `json:"line"`
	// Title begins with the titles of which it is a case.
	Title string `json:"title"`
	// Name is the name of the procedure.
	Name string `json:"name"`
	// Level is "commune" or "province".
	Level string `json:"level"`
	// File is the path to which [Report.Save] wrote Text, or nil.
	File *string `json:"file"`
	// Total is the published total as a limit, such as "10 ngày làm việc", or nil if there is none.
	Total *string `json:"total"`
	// TotalIn has the published totals for classes of districts.
	TotalIn map[string]string `json:"total_in"`
	// Steps are its steps and waits, in order.
	Steps []Step `json:"steps"`

	// Amends is the published version on which it builds, or 0 for a new procedure.
	Amends int `json:"amends,omitempty"`
	// IsUnchanged reports that the table changes nothing in that version.
	IsUnchanged bool `json:"unchanged,omitempty"`
	// Lost names what was written by hand in that version and is not in the new one, the waits that are removed, and a
	// later decision that the annex undoes.
	Lost []string `json:"lost,omitempty"`
	// Note says what a row of a catalogue sheet states in vain, or is "".
	Note string `json:"note,omitempty"`

	// Text is the procedure's file. For an unchanged procedure it is the published file if that belongs to the same
	// decision, and otherwise nil.
	Text []byte `json:"-"`
	// IsWithheld means that Text is only a proposal, which must be neither written nor published, because a doubt about
	// it is open.
	IsWithheld bool `json:"-"`
	// Rows has the indexes in Worksheet.Rows of its title and of its own rows.
	Rows []int `json:"-"`
	// Sums begins with the ordinary times, and goes on with each class that has its own.
	Sums []Sum `json:"-"`
	// Offices are the other offices that it declares.
	Offices []Office `json:"-"`
}

// Step is a step or a wait of a procedure. A step and its alternatives are one Step.
type Step struct {
	// Line is that of its row.
	Line int `json:"line"`
	// Name is its name in the procedure's file.
	Name string `json:"name"`
	// Time is as printed. Of alternatives, it is the longest.
	Time string `json:"time"`
	// Written says who acts, in the words of the annex.
	Written string `json:"written,omitempty"`
	// Owner is the role that acts.
	Owner string `json:"owner,omitempty"`
	// At is the other office that does the step, or "".
	At string `json:"at,omitempty"`
	// WaitsFor is "applicant" or "date" in a wait.
	WaitsFor string `json:"waits_for,omitempty"`
	// Within is the value of that key in the file, or "".
	Within string `json:"within,omitempty"`
	// Decides marks the one step before which no result leaves.
	Decides bool `json:"decides,omitempty"`
	// Issues is the name of its intermediate result, or "".
	Issues string `json:"issues,omitempty"`
	// Row is the index of its row in Worksheet.Rows.
	Row int `json:"-"`
}

// Sum compares the steps of a procedure with its total.
type Sum struct {
	// Class is the class of districts, or "" for the ordinary times.
	Class string
	// Steps is the sum of the steps, such as "20 ngày", or "" if they have no times.
	Steps string
	// Total is the published total, or "".
	Total string
	// IsRight reports that the two are equal.
	IsRight bool
}

// Office is another office at which steps are done.
type Office struct {
	// Name is the name that a district binds.
	Name string
	// Title is what pages call the office.
	Title string
}

// Actor is a wording of who acts, with the marks of its row.
type Actor struct {
	// Written is the wording.
	Written string `json:"written"`
	// At is its office, or "" for each procedure's own.
	At string `json:"at"`
	// Owner is its role in that office.
	Owner string `json:"owner"`
	// Row is the index of its row in Worksheet.Rows.
	Row int `json:"-"`
}

// Reading says how a row of the worksheet is understood.
type Reading struct {
	// Number is the row's number, such as "3.1", without "Bước".
	Number string
	// Duty is what is done in a step, and the text of a title, a phase, a wait or a note.
	Duty string
	// Actor says who acts, as written.
	Actor string
	// Time is the ordinary time, as printed.
	Time string
	// TimeIn has the printed times of classes.
	TimeIn map[string]string
	// Heading is the index in Worksheet.Rows of the heading above the row, or -1.
	Heading int
	// At is the office of a step as the procedure's file has it, or "" for the procedure's own.
	At string
	// Owner is the role of a step, or what a wait waits for.
	Owner string
}

// LeftOut is a table, or another part of the file, that did not become a procedure.
type LeftOut struct {
	// Line is where it begins.
	Line int `json:"line"`
	// Title is set for a row of a catalogue sheet.
	Title string `json:"title,omitempty"`
	// Why is the reason, for a person.
	Why string `json:"why"`
}

// Withheld returns the number of procedures that are withheld.
func (r *Report) Withheld() (count int) {
	for _, p := range r.Procedures {
		if p.IsWithheld {
			count++
		}
	}
	return count
}

// Save writes each procedure that has a Text and is not withheld into a folder, and the worksheet to a file, by default
// worksheet.xlsx in that folder. It creates the folders, and sets the paths in the report.
//
// No file is ever overwritten. If a name is taken by other content, Save writes nothing and returns an error. The
// exception is the very file that was read: if it lies at the worksheet's path, it just stays as it is. If writing
// fails, what was written so far stays.
func (r *Report) Save(folder, worksheet string, lang i18n.Lang) error {
	var files []outputFile
	if r.Worksheet != nil {
		r.WorksheetFile = cmp.Or(worksheet, filepath.Join(folder, "worksheet.xlsx"))
		sheet, err := r.Worksheet.File(r.WorksheetFile, lang)
		if err != nil {
			return err
		}

		// The officer may correct the worksheet and import it where it lies. It would then count as other content.
		isInput := r.content != nil && outputFile{r.WorksheetFile, r.content}.isWritten()
		if !isInput {
			files = append(files, outputFile{r.WorksheetFile, sheet})
		}
	}

	for i := range r.Procedures {
		p := &r.Procedures[i]
		// Text is nil for an unchanged procedure that another decision has published.
		if p.Text != nil && !p.IsWithheld {
			p.File = new(filepath.Join(folder, p.Name+".yaml"))
			files = append(files, outputFile{*p.File, p.Text})
		}
	}
	return writeAll(files)
}

// outputFile is a file that is to be written.
type outputFile struct {
	path    string
	content []byte
}

// writeAll writes the files that do not exist yet, after checking that the others have the right content, as they have
// when an import is repeated. It stops at the first error, and removes nothing that it has written.
func writeAll(files []outputFile) error {
	var missing []outputFile
	for _, file := range files {
		_, err := os.Lstat(file.path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			missing = append(missing, file)
		case err != nil:
			return err
		case !file.isWritten():
			return i18n.NewError("%s exists already with other content, so nothing was written; choose another place, or remove that file", file.path)
		}
	}

	for _, file := range missing {
		if err := file.create(); err != nil {
			return err
		}
	}
	return nil
}

// isWritten reports whether the file exists with its content. One that cannot be read does not.
func (f outputFile) isWritten() bool {
	existing, err := os.ReadFile(f.path)
	if err != nil {
		return false
	}
	return bytes.Equal(existing, f.content)
}

// create writes the file and its folder. It fails if the file exists.
func (f outputFile) create() error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o755); err != nil {
		return err
	}

	file, err := os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(f.content)
	return errors.Join(err, file.Close())
}

// Text returns the report for a terminal, after [Report.Save]. The questions come just before the closing summary, so
// that they stay in view. It lists at most 100 of them, and 100 parts that are left out.
func (r *Report) Text(lang i18n.Lang) string {
	out := &reportPrinter{lang: lang}
	for _, p := range r.Procedures {
		out.procedure(&p)
	}
	for _, left := range r.LeftOut[:min(len(r.LeftOut), maxListed)] {
		if left.Title != "" {
			left.Why = "«" + left.Title + "»: " + left.Why
		}
		out.tr("line %d: left out: %s", left.Line, left.Why)
	}
	out.unlisted(len(r.LeftOut))
	if len(r.IgnoredColumns) > 0 {
		out.tr("%s «%s».", i18n.T("Columns that were not read:"), strings.Join(r.IgnoredColumns, "», «"))
	}

	if len(r.Actors) > 0 {
		out.paragraph("Who acts:")
	}
	for _, actor := range r.Actors {
		out.actor(actor)
	}

	if len(r.Questions) > 0 {
		out.paragraph("Questions:")
	}
	for _, question := range r.Questions[:min(len(r.Questions), maxListed)] {
		out.question(question)
	}
	out.unlisted(len(r.Questions))

	out.summary(r)
	return strings.Join(out.lines, "\n") + "\n"
}

// reportPrinter collects the lines of [Report.Text].
type reportPrinter struct {
	lang  i18n.Lang
	lines []string
}

// tr translates a message and adds it as a line.
func (out *reportPrinter) tr(msg i18n.Msg, args ...any) {
	out.lines = append(out.lines, i18n.T(msg, args...).In(out.lang))
}

// paragraph is like say, after an empty line.
func (out *reportPrinter) paragraph(msg i18n.Msg, args ...any) {
	out.lines = append(out.lines, "")
	out.tr(msg, args...)
}

// unlisted ends a list that is too long with the number of items that it omits.
func (out *reportPrinter) unlisted(total int) {
	if total > maxListed {
		out.tr("items::and %d more", total-maxListed)
	}
}

// procedure adds the lines about one procedure.
func (out *reportPrinter) procedure(p *Procedure) {
	total := i18n.T("not given")
	if p.Total != nil {
		total = i18n.Verbatim(*p.Total)
	}

	switch {
	case p.IsWithheld:
		out.tr("line %d: %s is held back until its questions are answered", p.Line, p.Name)
		return // it is only a proposal so far, and the answers may change its details
	case p.IsUnchanged:
		out.tr("line %d: %s is unchanged", p.Line, p.Name)
	case p.Amends > 0 && len(p.Steps) == 0: // the steps and the total of the long form are not read
		out.tr("line %d: %s (its steps and time limits are unchanged)", p.Line, *cmp.Or(p.File, &p.Name))
	default:
		// File is nil only if Save has not set it.
		out.tr("line %d: %s (steps: %d, total: %s)", p.Line, *cmp.Or(p.File, &p.Name), len(p.Steps), total)
	}

	if p.Amends > 0 && !p.IsUnchanged { // an unchanged procedure has Amends too, but gets no new version
		out.tr("  amends %s, version %d", p.Name, p.Amends)
	}
	// A commune's level is the default, so only the exception is pointed out.
	if p.Level == province {
		out.tr("  a province-level procedure")
	}
	for _, lost := range p.Lost {
		out.tr("  ! this import drops: %s", lost)
	}
	if p.Note != "" {
		out.lines = append(out.lines, "  ! "+p.Note)
	}
}

func (out *reportPrinter) actor(actor Actor) {
	written := shorten(actor.Written, 100)
	if actor.At == "" {
		out.tr("  %s: %s", written, actor.Owner)
	} else {
		out.tr("  %s: %s at %s", written, actor.Owner, actor.At)
	}
}

func (out *reportPrinter) question(question Question) {
	var lines []string
	for _, line := range question.Lines {
		lines = append(lines, strconv.Itoa(line))
	}

	if len(lines) == 0 {
		out.tr("  an added row: %s", question.Text)
	} else {
		out.tr("  line %s: %s", shorten(strings.Join(lines, ", "), 60), question.Text)
	}
}

// summary adds the counts, and says what to do next.
func (out *reportPrinter) summary(r *Report) {
	var written, unchanged int
	for _, p := range r.Procedures {
		switch {
		case p.IsWithheld: // Withheld counts it below
		case p.IsUnchanged: // it gets no new version, although the folder may have its published file
			unchanged++
		default:
			written++
		}
	}

	out.paragraph("Written: %d. Unchanged: %d. Held back: %d. Left out: %d.", written, unchanged, r.Withheld(), len(r.LeftOut))
	if r.Worksheet == nil {
		out.tr("Line numbers refer to rows of the sheet. To correct a row, change it in the sheet and import the sheet again.")
		return
	}
	if r.Withheld() > 0 {
		out.tr("Answer the questions in %s: correct each row that has a question, or put x in its column «checked». Then import that file.", r.WorksheetFile)
	} else {
		out.tr("The worksheet is %s. To correct something, change it there and import that file.", r.WorksheetFile)
	}
	if len(r.flags) > 0 {
		out.tr("The worksheet does not store command-line flags, so repeat %s when you import it.", strings.Join(r.flags, ", "))
	}
}
