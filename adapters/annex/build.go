package annex

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// This file begins the second half of the import, which follows the marks of the worksheet and changes none.

// builder makes the report of a worksheet.
type builder struct {
	report *Report
	opts   *Options
	// names knows those of the published procedures and of the tables so far.
	names *namer
	// open and answered collect Report.Doubts and Report.Answered.
	open, answered *questions
}

// build checks the worksheet and builds its procedures. It writes the open doubts into the worksheet's rows, and sets
// opts.Decision to that of the report. hidden has the parts of the annex that were not read.
func (w *Worksheet) build(ctx context.Context, hidden []omission, opts *Options) *Report {
	structure := w.structure(opts.Level)

	// "Quyết định số 15/QĐ-UBND" is cut to begin with its number, as the result of findDecision does. Otherwise an
	// amendment would take the two spellings for different decisions.
	given := decisionLead().ReplaceAllString(officefile.Clean(opts.Decision), "")
	opts.Decision = cmp.Or(given, findDecision(structure.entries))

	report := &Report{Decision: opts.Decision, Worksheet: w, Procedures: []Procedure{}, LeftOut: []LeftOut{}}
	report.Actors = structure.listActors()
	report.Readings = structure.readings(len(w.Rows))

	b := &builder{
		report:   report,
		opts:     opts,
		names:    newNamer("-", opts.Catalogue.names()),
		open:     newQuestions(),
		answered: newQuestions(),
	}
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

// addTables adds each table to the report, as a procedure or as left out, until ctx ends.
func (b *builder) addTables(ctx context.Context, s *structure) {
	// Without a heading no column has a meaning, so even rows that are marked as steps make no procedure.
	firstHeading := slices.IndexFunc(s.entries, func(e *entry) bool { return e.Kind == KindHeading })
	if firstHeading < 0 {
		b.leaveOut(1, i18n.T("no table of steps was found, and only tables are read; if the steps are in prose, copy them into a table; if there is a table, give its first row the kind «heading» in the worksheet"))
		return
	}
	b.leaveOutStrayRows(s, firstHeading)

	b.opts.Catalogue.match(s.tables)
	for _, t := range s.tables {
		if ctx.Err() != nil {
			return
		}
		if err := b.add(t); err != nil {
			b.leaveOut(t.line(), i18n.T("«%s»: %v", t.title.excerpt(), err))
		}
	}
}

// leaveOutStrayRows reports what looks like part of a procedure, but belongs to no table. firstHeading is a position in
// s.entries.
func (b *builder) leaveOutStrayRows(s *structure, firstHeading int) {
	isHeadlessStep := func(e *entry) bool { return e.Kind == KindNote && e.hasLabel && len(e.filled()) > 2 }
	if i := slices.IndexFunc(s.entries[:firstHeading], isHeadlessStep); i >= 0 {
		b.leaveOut(s.entries[i].Line, i18n.T("these steps have no heading row above them; in the worksheet, give the heading row the kind «heading» and clear the kind of each step"))
	}
	for _, title := range s.emptyTitles {
		b.leaveOut(title.Line, i18n.T("«%s»: no steps or variants were found under this title", title.excerpt()))
	}
	if len(s.tables) == 0 && len(s.emptyTitles) == 0 {
		b.leaveOut(s.entries[firstHeading].Line, i18n.T("no step was found under this row of headings"))
	}
}

// add adds the procedure of a table to the report, with its doubts. The error says why it cannot become one.
func (b *builder) add(t *table) error {
	// A table that is left out takes its name too, so that the names of the others stay when it is corrected.
	name := b.names.take(procedureName(t.fullTitle(), t.codes()))
	// The work of planning grows faster than the number of rows, so that is bounded first. checkFits limits the steps.
	if t.isTooLong() {
		return errTooLong
	}

	if t.amendsImport() { // a part of an annex may lack the heading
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
	b.report.Procedures = append(b.report.Procedures, result)
	return nil
}

// lint returns the first error of a procedure's file, or nil if it compiles. Its children (C34) are left to
// publishing, which can look them up.
func lint(file []byte) error {
	_, _, diags := source.Procedure("", file, nil)
	for _, diag := range diags {
		if !diag.Warning && diag.Code != "C34" {
			return i18n.NewError("%s %s", diag.Code, diag.Text())
		}
	}
	return nil
}

// procedure returns the plan as a new procedure.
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
		case total == "": // the report gives only a published total, although the file falls back on the sum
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

// listActors returns the actors in the order of their rows.
func (s *structure) listActors() []Actor {
	actors := []Actor{}
	for _, e := range s.actors {
		actors = append(actors, Actor{Written: e.actor, At: e.At, Owner: e.Owner, Row: e.index})
	}
	slices.SortFunc(actors, func(a, b Actor) int { return a.Row - b.Row })
	return actors
}

// readings returns what the cells of each row say, for a worksheet with so many rows.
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

		if e.heading != nil { // the rows above the first heading keep -1
			reading.Heading = e.heading.index
		}
		// The row of KindColumns is not among the entries, so its heading fills in its reading.
		if e.Kind == KindHeading {
			readings[e.columns.index].Heading = e.index
		}
	}
	// The rows of KindActor are not among the entries either.
	for _, actor := range s.actors {
		readings[actor.index].Actor = actor.actor
	}
	return readings
}

// completeReadings adds the roles of the states to the readings of their rows.
func (p *outline) completeReadings(readings []Reading) {
	for _, s := range p.states {
		for _, e := range s.rows {
			reading := &readings[e.index]
			reading.At = s.at
			reading.Owner = cmp.Or(s.owner, s.waitsFor())
		}
	}
}

// showQuestions writes the questions into their rows, as long as the cell has room. A parent that states the total has a
// question for each of its cases.
func (w *Worksheet) showQuestions(questions []Question) {
	for _, question := range questions {
		for _, i := range question.Rows {
			if shown := &w.Rows[i].Question; len(*shown) < maxCell {
				*shown = strings.TrimSpace(*shown + " " + question.Text)
			}
		}
	}
}
