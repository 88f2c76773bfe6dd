package annex

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// This file is the entry point of the import's second stage, which builds procedures from a worksheet. This stage uses
// the rows as they are classified, and never reclassifies them.

// builder converts the tables of a worksheet into procedures, and collects the results in a [Report].
type builder struct {
	report *Report
	opts   *Options
	// names assigns procedure names that no published procedure or earlier table uses.
	names *namer
	// open and answered collect the questions that ask the user to confirm the importer's uncertain guesses. They
	// become Report.Questions and Report.Answered.
	open, answered *questions
}

func newBuilder(report *Report, opts *Options) builder {
	return builder{
		report:   report,
		opts:     opts,
		names:    newNamer("-", opts.Catalogue.names()),
		open:     newQuestions(),
		answered: newQuestions(),
	}
}

// build converts each table in the worksheet into a procedure, and returns the import report. hidden lists the source
// file's hidden sheets and rows, which the report shows as left out.
//
// Where the importer is unsure of a guess, it asks the user a question. build writes each unanswered question into the
// worksheet rows that it concerns. It also sets opts.Decision to the legal decision that the procedures cite.
func (w *Worksheet) build(ctx context.Context, hidden []omission, opts *Options) *Report {
	structure := w.structure(opts.Level)

	// Shorten "Quyết định số 15/QĐ-UBND" to "15/QĐ-UBND", the form that findDecision returns. Otherwise a later import
	// would treat the two spellings as different decisions.
	given := decisionLead().ReplaceAllString(officefile.Clean(opts.Decision), "")
	opts.Decision = cmp.Or(given, findDecision(structure.entries))

	report := &Report{Decision: opts.Decision, Worksheet: w, Procedures: []Procedure{}, LeftOut: []LeftOut{}}
	report.Actors = structure.listActors()
	report.Readings = structure.readings(len(w.Rows))

	b := newBuilder(report, opts)
	for _, part := range hidden {
		b.leaveOut(part.line, part.why)
	}
	b.addTables(ctx, structure)

	slices.SortStableFunc(report.LeftOut, func(a, b LeftOut) int { return a.Line - b.Line })
	report.Questions = b.open.sorted(w)
	report.Answered = b.answered.sorted(w)
	w.showQuestions(report.Questions)
	return report
}

func (b *builder) leaveOut(line int, why i18n.Text) {
	reason := shorten(why.In(b.opts.Lang), maxReason)
	b.report.LeftOut = append(b.report.LeftOut, LeftOut{Line: line, Why: reason})
}

// addTables converts each table in s into a procedure and adds it to the report. A table that cannot be converted is
// listed in Report.LeftOut. It stops early if ctx is cancelled.
func (b *builder) addTables(ctx context.Context, s *structure) {
	// Without a header row the columns have no meanings, so even rows that are marked as steps cannot be read.
	firstHeading := slices.IndexFunc(s.entries, func(e *entry) bool { return e.Kind == KindHeading })
	if firstHeading < 0 {
		b.leaveOut(1, i18n.T("no table of steps was found; copy the steps into a table or, if they are in one already, open the import worksheet and mark the table's first row as “heading”"))
		return
	}
	b.leaveOutStrayRows(s, firstHeading)

	b.opts.Catalogue.match(s.tables)
	for _, t := range s.tables {
		if ctx.Err() != nil {
			return
		}
		if err := b.add(t); err != nil {
			b.leaveOut(t.line(), i18n.T("“%s”: %v", t.title.excerpt(), err))
		}
	}
}

// leaveOutStrayRows tells the user, through Report.LeftOut, about rows that look like part of a procedure but belong to
// no table. Examples are steps above the first header row, and a title without steps. firstHeading is the index of the
// first header row in s.entries.
func (b *builder) leaveOutStrayRows(s *structure, firstHeading int) {
	isHeadlessStep := func(e *entry) bool { return e.Kind == KindNote && e.hasLabel && len(e.filled()) > 2 }
	if i := slices.IndexFunc(s.entries[:firstHeading], isHeadlessStep); i >= 0 {
		b.leaveOut(s.entries[i].Line, i18n.T("these steps have no heading row above them; in the worksheet's column “kind”, write “heading” for the row of headings, and empty the cells of the steps"))
	}
	for _, title := range s.emptyTitles {
		b.leaveOut(title.Line, i18n.T("“%s”: no steps or variants were found under this title", title.excerpt()))
	}
	if len(s.tables) == 0 && len(s.emptyTitles) == 0 {
		b.leaveOut(s.entries[firstHeading].Line, i18n.T("no step was found under this row of headings"))
	}
}

// add converts t into a procedure, and adds it to the report. It returns an error if t cannot be converted.
//
// It also adds a question for the user about each guess that the importer is unsure of. An unanswered question
// withholds the procedure from being saved, unless Options.Accept is set.
func (b *builder) add(t *table) error {
	// Reserve the name even if the table is rejected, so that correcting this table does not rename later tables.
	name := b.names.take(procedureName(t.fullTitle(), t.codes()))
	// Check the number of rows first, because the cost of t.plan grows faster than linearly.
	if t.isTooLong() {
		return errTooLong
	}

	// The table amends an earlier import. Fall back on that import's sector (such as land), because an excerpt of a
	// document may lack the heading that names the sector.
	if t.amendsImport() {
		t.sector = cmp.Or(t.sector, t.amends.table.sector)
	}

	plan := t.plan()
	plan.completeReadings(b.report.Readings)
	if err := plan.checkFits(); err != nil {
		return err
	}

	result := plan.procedure(name, b.opts)
	t.amend(&result, b.opts)
	if !result.IsUnchanged { // an unchanged procedure has no new file to check
		if err := lint(result.Text); err != nil {
			return err
		}
	}

	index := len(b.report.Procedures)
	for _, found := range plan.questions() {
		if found.isAnswered {
			b.answered.add(found, index, b.opts.Lang)
			continue
		}
		b.open.add(found, index, b.opts.Lang)
		result.IsWithheld = !b.opts.Accept
	}
	for _, found := range t.unreadQuestions() {
		b.open.add(found, index, b.opts.Lang)
		result.IsWithheld = true
	}
	b.report.Procedures = append(b.report.Procedures, result)
	return nil
}

// lint compiles a procedure file and returns the first error, or nil. It ignores errors about references to child
// procedures (code C34). Those references are checked on publishing, when the child procedures can be looked up.
func lint(file []byte) error {
	_, _, diags := source.Procedure("", file, nil)
	for _, diag := range diags {
		if !diag.Warning && diag.Code != "C34" {
			return i18n.NewError("%s %s", diag.Code, diag.Text())
		}
	}
	return nil
}

// procedure generates the YAML file for p, as a new procedure with the given name. The result also describes the steps
// and total time for the import report.
func (p *outline) procedure(name string, opts *Options) Procedure {
	result := Procedure{
		Line:    p.line(),
		Title:   p.fullTitle(),
		Name:    name,
		Level:   p.level,
		TotalIn: map[string]string{},
		Text:    p.file(name, opts),
		Offices: p.offices(),
	}
	for _, e := range p.ownRows() {
		result.Rows = append(result.Rows, e.index)
	}

	for _, b := range p.balances {
		total := b.stated.String()
		result.Sums = append(result.Sums, Sum{Class: b.class, Steps: b.steps.String(), Total: total, IsRight: b.isRight()})

		switch {
		case total == "": // the table states no total, so report none, although the YAML file uses the sum of the steps
		case b.class == ordinary:
			result.Total = &total
		default:
			result.TotalIn[b.class] = total
		}
	}

	for _, s := range p.states {
		result.Steps = append(result.Steps, Step{
			Line:     s.row().Line,
			Name:     s.name,
			Time:     s.longest(ordinary).time(),
			Written:  s.written(),
			Owner:    s.owner,
			At:       s.at,
			WaitsFor: s.waitsFor(),
			Within:   s.within,
			Decides:  s.row().Decides,
			Issues:   s.document,
			Row:      s.row().index,
		})
	}
	return result
}

// listActors returns the distinct descriptions of who does a step, each with its office and role, in worksheet order.
func (s *structure) listActors() []Actor {
	actors := []Actor{}
	for _, e := range s.actors {
		actors = append(actors, Actor{Written: e.actor, At: e.At, Owner: e.Owner, Row: e.index})
	}
	slices.SortFunc(actors, func(a, b Actor) int { return a.Row - b.Row })
	return actors
}

// readings returns a [Reading] for each worksheet row, which shows the user how the row's cells were interpreted. The
// count parameter is the number of rows in the worksheet. The offices and roles are added later, by
// [outline.completeReadings].
func (s *structure) readings(count int) []Reading {
	readings := slices.Repeat([]Reading{{Heading: -1}}, count)
	for _, e := range s.entries {
		reading := &readings[e.index]
		reading.Number = e.number
		reading.Duty = e.duty
		reading.Actor = e.actor
		reading.Time = e.time()
		reading.TimeIn = maps.Clone(e.times)
		delete(reading.TimeIn, ordinary)

		if e.heading != nil { // rows above the first header row keep -1
			reading.Heading = e.heading.index
		}
		// s.entries omits rows of KindColumns, so fill in such a row together with its header row.
		if e.Kind == KindHeading {
			readings[e.columns.index].Heading = e.index
		}
	}
	// s.entries also omits rows of KindActor.
	for _, actor := range s.actors {
		readings[actor.index].Actor = actor.actor
	}
	return readings
}

// completeReadings fills in the office and role of each step in the given slice, which is indexed by worksheet row. A
// [Reading] shows the user how one row was interpreted. A waiting period has no role, so its Owner says what ends the
// wait: "applicant" or "date".
func (p *outline) completeReadings(readings []Reading) {
	for _, s := range p.states {
		for _, e := range s.rows {
			reading := &readings[e.index]
			reading.At = s.at
			reading.Owner = cmp.Or(s.owner, s.waitsFor())
		}
	}
}

// showQuestions copies the importer's questions for the user into the worksheet, so that each question appears beside
// the rows that it concerns. It appends the text to the Question field of those rows.
//
// It stops adding to a row once the field has maxCell bytes, because a title shared by many tables can get a question
// from each table.
func (w *Worksheet) showQuestions(questions []Question) {
	for _, question := range questions {
		for _, i := range question.Rows {
			if shown := &w.Rows[i].Question; len(*shown) < maxCell {
				*shown = strings.TrimSpace(*shown + " " + question.Text)
			}
		}
	}
}
