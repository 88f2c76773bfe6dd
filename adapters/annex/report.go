package annex

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Report is the result of an import. It lists the procedures that were built, the questions that the user must answer,
// and the parts of the file that could not be used.
//
// The imported file is either an annex (tables of steps), a worksheet (an annex with the user's corrections) or a
// catalogue sheet (a list of procedures without steps).
type Report struct {
	// Decision identifies the official decision that published the procedures. It comes from Options.Decision or else
	// from the file, and may be "". A row of a catalogue sheet can cite another decision.
	Decision string `json:"decision"`
	// WorksheetFile is the path of the worksheet. Save sets it.
	WorksheetFile string `json:"worksheet"`
	// Procedures lists the procedures that compile, including those that are withheld because of an open question.
	// A row of a catalogue sheet whose level, time limit or code is in question is listed too, without a Name or Text.
	Procedures []Procedure `json:"procedures"`
	// Actors lists each distinct text that names who performs a step.
	Actors []Actor `json:"actors"`
	// Questions lists the questions that the user has not answered yet.
	Questions []Question `json:"questions"`
	// LeftOut lists the parts of the file that did not become procedures.
	LeftOut []LeftOut `json:"left_out"`
	// IgnoredColumns lists the headings of the columns in a catalogue sheet that were not imported.
	IgnoredColumns []string `json:"ignored_columns,omitempty"`

	// IsList reports that the file is a catalogue sheet, or the worksheet of one.
	IsList bool `json:"-"`
	// Worksheet holds the imported rows, with their guessed meanings and open questions.
	Worksheet *Worksheet `json:"-"`
	// Readings[i] describes how Worksheet.Rows[i] was interpreted. It is nil for a catalogue sheet.
	Readings []Reading `json:"-"`
	// Answered lists the questions that the user has already answered.
	Answered []Question `json:"-"`

	content []byte   // the imported file if it was a worksheet, and otherwise nil
	flags   []string // the command-line flags that the user must repeat when importing the worksheet
}

// Procedure describes one procedure that the import has built and checked.
type Procedure struct {
	// Line is the line number of the procedure's title in the imported file.
	Line int `json:"line"`
	// Title is the full title. If the imported file lists the procedure as a variant under other titles, Title begins
	// with those.
	Title string `json:"title"`
	// Name is the procedure's identifier, such as "cap-lai-giay-phep-1-000001".
	Name string `json:"name"`
	// Level is the level of government that runs the procedure: "commune", "province", or "" while it is in question.
	Level string `json:"level"`
	// File is the path to which Save wrote Text, or nil.
	File *string `json:"file"`
	// Total is the stated total time limit, such as "10 ngày làm việc" (10 working days), or nil if none is stated.
	Total *string `json:"total"`
	// TotalIn maps a class of districts, such as "remote", to its own total time limit.
	TotalIn map[string]string `json:"total_in"`
	// Steps lists the steps and waiting periods, in order.
	Steps []Step `json:"steps"`

	// Amends is the number of the published version that the import amends, or 0 for a new procedure.
	Amends int `json:"amends,omitempty"`
	// IsUnchanged reports that the published version needs no change.
	IsUnchanged bool `json:"unchanged,omitempty"`
	// Lost warns about things in the published version that the new version drops, such as manual edits and waiting
	// periods. If the imported file is an older legal decision, changes made by later decisions are dropped too.
	Lost []string `json:"lost,omitempty"`
	// Note warns that the imported time limit was ignored, and that the procedure keeps its published limit. This
	// happens only when importing a list of procedures without their steps.
	Note string `json:"note,omitempty"`

	// Text is the procedure's YAML file. It is normally nil if IsUnchanged is set. However, if the same legal decision
	// is imported again, Text holds the published file, so that the caller can finish an interrupted import.
	Text []byte `json:"-"`
	// IsWithheld reports that the user has yet to answer a [Question] about the procedure. Text must then be neither
	// saved nor published.
	IsWithheld bool `json:"-"`
	// Rows lists the procedure's title row and its other rows, as indexes into Worksheet.Rows.
	Rows []int `json:"-"`
	// Sums compares the steps with the total: first for the default time limits, then for each class of districts that
	// has its own limits.
	Sums []Sum `json:"-"`
	// Offices lists the other offices that perform steps of the procedure.
	Offices []Office `json:"-"`
}

// Step describes one step or waiting period of an imported procedure. If a table gives alternative rows for a step,
// those rows form a single Step.
type Step struct {
	// Line is the line number of the step in the imported file.
	Line int `json:"line"`
	// Name is the step's name in the procedure file.
	Name string `json:"name"`
	// Time is the time limit as the table prints it. If there are alternative rows, it is the longest of their limits.
	Time string `json:"time"`
	// Written is the table's own text for who performs the step.
	Written string `json:"written,omitempty"`
	// Owner is the role that performs the step.
	Owner string `json:"owner,omitempty"`
	// At is the office that performs the step, or "" for the office that runs the procedure.
	At string `json:"at,omitempty"`
	// WaitsFor is "applicant" or "date" for a waiting period, and otherwise "".
	WaitsFor string `json:"waits_for,omitempty"`
	// Within is the time limit as the procedure file states it, or "".
	Within string `json:"within,omitempty"`
	// Decides marks the step that signs the final result. No result can be handed over before this step.
	Decides bool `json:"decides,omitempty"`
	// Issues is the name of the intermediate document that the step gives to the applicant, or "".
	Issues string `json:"issues,omitempty"`
	// Row is the index of the step's row in Worksheet.Rows.
	Row int `json:"-"`
}

// Sum compares the sum of a procedure's step time limits with the total that its table states.
type Sum struct {
	// Class is the class of districts, such as "remote", whose limits are compared. It is "" for the default limits.
	Class string
	// Steps is the sum, such as "20 ngày" (20 days), or "" if no step has a time limit.
	Steps string
	// Total is the stated total, or "" if there is none.
	Total string
	// IsRight reports that a total is stated and equals the sum.
	IsRight bool
}

// Office is an outside office, such as the tax office, that performs some steps of a procedure.
type Office struct {
	// Name is the office's role name in the procedure file. Each district chooses who fills that role.
	Name string
	// Title is the name that is shown to users.
	Title string
}

// Actor maps a text that names who performs a step, such as "Chủ tịch UBND xã" (chair of the commune), to an office and
// a role. The mapping applies to all steps that use the text.
type Actor struct {
	// Written is the text as the table prints it.
	Written string `json:"written"`
	// At is the office, or "" for the office that runs the procedure.
	At string `json:"at"`
	// Owner is the role within the office.
	Owner string `json:"owner"`
	// Row is the index in Worksheet.Rows of the row that holds the mapping.
	Row int `json:"-"`
}

// Reading describes how the importer interpreted one row of a [Worksheet]. The web editor shows it to the user.
type Reading struct {
	// Number is the row's own numbering, such as "3.1" for "Bước 3.1" (step 3.1).
	Number string
	// Duty is the description of a step's work. For other kinds of row, it is the row's text.
	Duty string
	// Actor is the table's own text for who performs the step.
	Actor string
	// Time is the default time limit, as the table prints it.
	Time string
	// TimeIn maps a class of districts, such as "remote", to its printed time limit.
	TimeIn map[string]string
	// Heading is the index in Worksheet.Rows of the column headings above the row, or -1.
	Heading int
	// At is the office that performs the step, or "" for the office that runs the procedure.
	At string
	// Owner is the role that performs the step. For a waiting period, it is "applicant" or "date".
	Owner string
}

// LeftOut describes a table, or another part of the imported file, that could not be turned into a procedure.
type LeftOut struct {
	// Line is the line number at which the part begins.
	Line int `json:"line"`
	// Title is the title of the row or sheet. It is set only when a catalogue sheet is imported.
	Title string `json:"title,omitempty"`
	// Why is the reason, in the language of the report.
	Why string `json:"why"`
}

// Withheld returns the number of procedures that cannot be saved or published until the user answers a question.
func (r *Report) Withheld() (count int) {
	for _, p := range r.Procedures {
		if p.IsWithheld {
			count++
		}
	}
	return count
}

// Save writes each imported procedure to a YAML file in the folder. It skips procedures that have an open question
// (IsWithheld) or no Text. It also writes the report's Worksheet to the path worksheet, which defaults to
// worksheet.xlsx in the folder. For a catalogue sheet, the default applies only if there is something to answer in the
// worksheet. Save creates missing folders, and records the paths in the report.
//
// Save never overwrites a file. If a path already holds different content, Save writes nothing and returns an error. As
// an exception, if the worksheet's path holds the very file that was imported, Save leaves that file alone and carries
// on. If a write fails, the files that were already written remain.
func (r *Report) Save(folder, worksheet string, lang i18n.Lang) error {
	var files []outputFile
	if !r.IsList || worksheet != "" || r.Worksheet.hasQuestions() {
		r.WorksheetFile = cmp.Or(worksheet, filepath.Join(folder, "worksheet.xlsx"))
		sheet, err := r.Worksheet.File(r.WorksheetFile, lang)
		if err != nil {
			return err
		}

		// The user may correct the worksheet in place and import it again. Skip that file, because writeAll would
		// reject it as different content.
		isInput := r.content != nil && outputFile{r.WorksheetFile, r.content}.isWritten()
		if !isInput {
			files = append(files, outputFile{r.WorksheetFile, sheet})
		}
	}

	for i := range r.Procedures {
		p := &r.Procedures[i]
		// p.Text is nil if the import changes nothing, and the published version cites a different legal decision.
		if p.Text != nil && !p.IsWithheld {
			p.File = new(filepath.Join(folder, p.Name+".yaml"))
			files = append(files, outputFile{*p.File, p.Text})
		}
	}
	return writeAll(files)
}

// outputFile is a file that [Report.Save] is about to write.
type outputFile struct {
	path    string
	content []byte
}

// writeAll creates the files without overwriting anything. It skips a file that already exists with the same content,
// so an import can be repeated. If any file exists with different content, writeAll writes nothing and returns an
// error. If a write fails, the files that were already written remain.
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

// isWritten reports whether the file at f.path can be read and contains exactly f.content.
func (f outputFile) isWritten() bool {
	existing, err := os.ReadFile(f.path)
	if err != nil {
		return false
	}
	return bytes.Equal(existing, f.content)
}

// create writes the file, creating its folder if necessary. It fails if the file already exists.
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

// Text formats the report of an import for display in a terminal. Call [Report.Save] first, so that the output can name
// the saved files.
//
// Any questions for the user come just before the closing summary, so that they do not scroll out of view. The output
// lists at most 100 questions, and at most 100 parts of the input that were not imported.
func (r *Report) Text(lang i18n.Lang) string {
	out := &reportPrinter{lang: lang}
	for _, p := range r.Procedures {
		out.procedure(&p)
	}
	for i, left := range r.LeftOut[:min(len(r.LeftOut), maxListed)] {
		if r.IsList && i > 0 && left.Why == r.LeftOut[i-1].Why {
			left.Why = i18n.T("for the same reason").In(lang)
		}
		if left.Title != "" {
			left.Why = "“" + left.Title + "”: " + left.Why
		}
		out.tr("line %d: left out: %s", left.Line, left.Why)
	}
	out.unlisted(len(r.LeftOut))
	if len(r.IgnoredColumns) > 0 {
		out.tr("%s “%s”.", i18n.T("Columns that were not read:"), strings.Join(r.IgnoredColumns, "”, “"))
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

// reportPrinter accumulates the translated output lines of [Report.Text].
type reportPrinter struct {
	lang  i18n.Lang
	lines []string
}

// tr translates and formats a message, and appends it as a line.
func (out *reportPrinter) tr(msg i18n.Msg, args ...any) {
	out.lines = append(out.lines, i18n.T(msg, args...).In(out.lang))
}

// paragraph appends an empty line and then the translated message.
func (out *reportPrinter) paragraph(msg i18n.Msg, args ...any) {
	out.lines = append(out.lines, "")
	out.tr(msg, args...)
}

// unlisted appends the line "and N more" after a list that was truncated to maxListed items. total is the full length
// of the list.
func (out *reportPrinter) unlisted(total int) {
	if total > maxListed {
		out.tr("items::and %d more", total-maxListed)
	}
}

// procedure appends the lines that describe one imported procedure: its status or file name, followed by any warnings.
func (out *reportPrinter) procedure(p *Procedure) {
	total := i18n.T("not given")
	if p.Total != nil {
		total = i18n.Verbatim(*p.Total)
	}

	switch {
	case p.IsWithheld:
		name := cmp.Or(p.Name, "“"+shorten(p.Title, 120)+"”")
		out.tr("line %d: the procedure %s is held back until you answer the questions about it", p.Line, name)
		return // omit the details, because the user's answers may still change them
	case p.IsUnchanged:
		out.tr("line %d: %s is unchanged", p.Line, p.Name)
	// The published procedure is written as a full state machine, not as a list of steps. The importer does not read
	// the steps or total of such a file.
	case p.Amends > 0 && len(p.Steps) == 0:
		out.tr("line %d: %s (its steps and time limits are unchanged)", p.Line, *cmp.Or(p.File, &p.Name))
	default:
		// File is nil if Save has not been called.
		out.tr("line %d: %s (steps: %d, total: %s)", p.Line, *cmp.Or(p.File, &p.Name), len(p.Steps), total)
	}

	if p.Amends > 0 && !p.IsUnchanged { // an unchanged procedure gets no new version, although Amends is set
		out.tr("  amends %s, version %d", p.Name, p.Amends)
	}
	// Most procedures belong to communes, so mention only the provincial level.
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
	if question.Code == QuestionTime && question.Answer != "" {
		out.tr("    Proposed limit: %s", shorten(question.Answer, 120))
	}
}

// summary appends the closing lines of the report: the number of procedures with each outcome, and instructions for
// correcting the import.
func (out *reportPrinter) summary(r *Report) {
	var written, unchanged int
	for _, p := range r.Procedures {
		switch {
		case p.IsWithheld: // counted by r.Withheld below
		case p.IsUnchanged: // not counted as written, even if Save has copied its published file
			unchanged++
		default:
			written++
		}
	}

	out.paragraph("Written: %d. Unchanged: %d. Held back: %d. Left out: %d.", written, unchanged, r.Withheld(), len(r.LeftOut))
	lacksLevel := slices.ContainsFunc(r.Questions, func(q Question) bool { return q.Code == QuestionLevel })
	if r.IsList && lacksLevel {
		out.tr("To give the level, import again with --level commune or --level province.")
	}
	switch {
	case r.IsList && !r.Worksheet.hasQuestions():
		out.tr("Line numbers refer to rows of the sheet. To correct a row, change it in the sheet and import the sheet again.")
		return
	case r.IsList:
		out.tr("Answer the questions in %s: fill in any missing code, correct the column “Proposed limit”, and put x in the column “checked” of each row that you have answered. Then import that file.", r.WorksheetFile)
	case r.Withheld() > 0:
		out.tr("Answer the questions in %s: correct each row that has a question, or put x in its column “checked”. Then import that file.", r.WorksheetFile)
	default:
		out.tr("The worksheet is %s. To correct something, change it there and import that file.", r.WorksheetFile)
	}
	if len(r.flags) > 0 {
		out.tr("The worksheet does not store command-line flags, so repeat %s when you import it.", strings.Join(r.flags, ", "))
	}
}
