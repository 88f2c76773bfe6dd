package casefile

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Field is one field of an option's form.
type Field struct {
	// Name is the name of the value, document or clock, or of the child for a
	// ChildUnitField.
	Name  string
	Title i18n.Text
	Kind  FieldKind
	// Type is set for a ValueField.
	Type procedure.Type
	Need FieldNeed
	// Filled means that the command has a value for the field. A unit must also be one of
	// the choices.
	Filled bool
	// Choices are the only possible values. They are nil if any value will do.
	Choices []Choice
	// Min and Max are inclusive bounds of a date, an instant or an amount, written like the value
	// itself. Whole numbers are bounded only by 64 bits.
	Min, Max string
	// MaxBytes bounds the UTF-8 length of a text. Zero means no bound.
	MaxBytes int
}

// Choice is a possible value of a field. Title may be zero.
type Choice struct {
	Value string
	Title i18n.Text
}

// FieldKind tells which part of a Command holds the field's value.
type FieldKind string

// The kinds of fields.
const (
	ValueField     FieldKind = "value"      // the value of a data field; in Command.Given
	ReasonField    FieldKind = "reason"     // a reason or note, as any text; in Command.Given
	DocumentField  FieldKind = "document"   // a document to hand in; in Command.Documents
	LacksField     FieldKind = "lacks"      // the documents to ask for, among the choices or in free text; in Command.Lacks and ExtraDocuments
	AmountField    FieldKind = "amount"     // how much to extend a limit, by default the most allowed; in Command.Amounts
	UnitField      FieldKind = "unit"       // the unit that gets the case; in Command.Unit
	ChildUnitField FieldKind = "child_unit" // the unit that gets a child case; in Command.Units
	OfficerField   FieldKind = "officer"    // the officer whom the command concerns; in Command.Officer
	AnswerField    FieldKind = "answer"     // the answer to accept or return; in Command.Answer
)

// FieldNeed tells whether a field must be filled in.
type FieldNeed string

// The values of FieldNeed.
const (
	Required FieldNeed = "required" // the command is refused without it
	Optional FieldNeed = "optional" // it may be left out
	// Conditional means that other fields determine whether this one is required or refused.
	// Call Forms again once they are filled in.
	Conditional FieldNeed = "depends"
)

// isMissing reports whether the field is required and not filled in.
func (f *Field) isMissing() bool { return f.Need == Required && !f.Filled }

// Forms returns the options of cmd's actor, each with its form filled in from cmd. If cmd names an
// event, only that option is returned. An option without a Refusal will be accepted once all its
// required fields are filled in, if a correction then changes something and triggers no automatic move.
// Input that a form does not ask for is ignored here and must be left out of the real command. Only
// the officer of a named move is always checked. The
// actor Engine means anybody, and skips the checks of who may act.
//
// The other arguments and the error are as for DecideIn.
func Forms(m *procedure.Machine, calendars Calendars, org *organisation.Timeline, c *Case, cmd *Command, now time.Time) ([]Option, error) {
	f := formBuilder{m: m, calendars: calendars, org: org, c: c, now: calendar.Truncate(now)}
	if c.Started() {
		if err := DecideIn(m, calendars, org, c, nil, now, &f.buf); err != nil {
			return nil, err
		}
		f.c = f.buf.After().Clone()
	}
	f.now = calendar.Later(f.now, f.c.At)
	list := slices.Concat(Options(m, org.At(f.now), f.c, f.now), exhaustedOptions(m, f.c, cmd.Actor, f.now),
		supervisionOptions(m, org, f.c, cmd, f.now), correctionOptions(m, f.c))
	list = slices.DeleteFunc(list, cmd.disables)
	if cmd.Event != "" {
		list = slices.DeleteFunc(list, func(o Option) bool { return o.Event != cmd.Event })
		if len(list) == 0 {
			list = []Option{builtinOption(cmd.Event)}
			list[0].By = nil // nobody can do it now
			if e := m.Event(cmd.Event); e != nil {
				list[0].Title = e.Title
			}
		}
	}
	for i := range list {
		if err := f.fill(&list[i], cmd); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// formBuilder builds the forms of one case.
type formBuilder struct {
	m         *procedure.Machine
	calendars Calendars
	org       *organisation.Timeline
	c         *Case
	now       time.Time
	buf       Decision
}

// fill sets the option's Fields and Refusal. If the form is complete, DecideIn has the
// last word.
func (f *formBuilder) fill(o *Option, cmd *Command) error {
	d := f.buf.begin(f.c)
	d.m = f.m
	d.calendars = f.calendars
	d.org = f.org
	d.waive = WaiveNeeds
	d.plan = plan{}
	if d.cal = calendarOf(f.calendars, f.c, f.now); d.cal == nil {
		return errCalendar
	}
	d.cmd = f.commandFor(o, cmd)
	d.setView(f.now)
	err := d.buildForm(o, f.now)
	if errors.As(err, &o.Refusal) {
		d.listAllowed(o.Refusal, f.now)
		return nil
	}
	if err != nil {
		return err
	}
	if cmd.Actor == Engine || slices.ContainsFunc(o.Fields, func(x Field) bool { return x.isMissing() }) {
		return nil
	}
	trial := trimToForm(o, d.cmd)
	if o.Event == EventErase {
		trial.Documents = cmd.Documents // the values to erase, which are not form fields
	}
	err = DecideIn(f.m, f.calendars, f.org, f.c, trial, f.now, &f.buf)
	if errors.As(err, &o.Refusal) {
		return nil
	}
	return err
}

// commandFor returns a copy of cmd for one option, without the input meant for other
// options. Names that the procedure does not declare are kept, so that they are refused.
func (f *formBuilder) commandFor(o *Option, cmd *Command) *Command {
	out := *cmd
	out.Event = o.Event
	mv := o.Move
	if mv == nil {
		mv = &procedure.Move{Needs: o.Needs}
	}
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), func(in Input) bool {
		return !acceptsInput(mv, in.Name) && (in.Name == procedure.NeedReason || f.m.Field(in.Name) != nil)
	})
	out.Documents = slices.DeleteFunc(slices.Clone(cmd.Documents), func(x Document) bool {
		return !acceptsInput(mv, x.Name) && f.m.Document(x.Name) != nil || f.c.hasExtraDocument(x.Name) && o.Move != nil && !takesExtraDocuments(f.m, f.c, mv)
	})
	out.Amounts = slices.DeleteFunc(slices.Clone(cmd.Amounts), func(a Amount) bool { return findExtension(mv, a.Clock) == nil })
	if o.Move != nil && cmd.Event == "" { // the officer is meant for an assignment or a question
		out.Officer = ""
	}
	if !acceptsInput(mv, procedure.NeedLacks) {
		out.Lacks, out.ExtraDocuments = nil, nil
	}
	return &out
}

// trimToForm returns a copy of cmd with only the input that the option's form asks for.
func trimToForm(o *Option, cmd *Command) *Command {
	has := func(name string, kinds ...FieldKind) bool {
		return slices.ContainsFunc(o.Fields, func(f Field) bool { return f.Filled && f.Name == name && slices.Contains(kinds, f.Kind) })
	}
	out := *cmd
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), func(in Input) bool { return !has(in.Name, ValueField, ReasonField) })
	out.Documents = slices.DeleteFunc(slices.Clone(cmd.Documents), func(x Document) bool { return !has(x.Name, DocumentField) })
	out.Units = slices.DeleteFunc(slices.Clone(cmd.Units), func(u ChildUnit) bool { return !has(u.Child, ChildUnitField) })
	if !has(procedure.NeedLacks, LacksField) {
		out.Lacks, out.ExtraDocuments = nil, nil
	}
	if !has(unitName, UnitField) {
		out.Unit = ""
	}
	if o.Move != nil && !has(StatedName, ValueField) {
		out.Stated = time.Time{}
	}
	return &out
}

// Names of the fields that no procedure declares.
const (
	unitName    = "unit"
	officerName = "officer"
	answerName  = "answer"
)

// buildForm lists the option's fields. It returns a refusal if one is certain before the
// form is complete.
func (d *decider) buildForm(o *Option, now time.Time) error {
	mv, err := d.resolveEvent(now)
	if o.Move == nil && (err != nil || mv != nil) { // a move without an option is one that only the parent makes
		return err
	}
	switch {
	case err != nil:
	case d.cmd.Actor != Engine:
		err = d.authoriseOption(o, now)
	case o.Move != nil && isUsedUp(d.c, o.Move):
		err = d.refuseAtMost(o.Move)
	}
	for _, n := range o.Needs {
		if !d.isForParent(n.Name) {
			o.Fields = append(o.Fields, d.needField(o.Move, n, now))
		}
	}
	if o.Move != nil {
		for _, n := range o.Move.Contact {
			o.Fields = append(o.Fields, d.needField(o.Move, n, now))
		}
		for _, name := range d.c.Lacks {
			if d.c.hasExtraDocument(name) && takesExtraDocuments(d.m, d.c, o.Move) {
				o.Fields = append(o.Fields, d.needField(o.Move, procedure.Need{Name: name, Optional: true}, now))
			}
		}
		err = cmp.Or(err, d.checkWaitBeforeInput(o.Move, now), d.addMoveFields(o, d.draft(now, Moved)))
		if d.takesStatedSupply(o.Move) {
			o.Fields = append(o.Fields, d.supplyField(now))
		}
		return err
	}
	if form := d.builtin().form; form != nil {
		return form(d, o, err, now)
	}
	return err
}

// officerField returns the required choice of Command.Officer.
func (d *decider) officerField(title i18n.Text, officers []string) Field {
	f := Field{Name: officerName, Title: title, Kind: OfficerField, Need: Required, Filled: d.cmd.Officer != ""}
	for _, officer := range officers {
		f.Choices = append(f.Choices, Choice{Value: officer})
	}
	return f
}

// addMoveFields adds the fields of the move's extensions and of the branch it will take.
// If a guard reads a field that is still missing, the fields of every branch are added
// as Conditional.
func (d *decider) addMoveFields(o *Option, e *Entry) error {
	mv := o.Move
	for i := range mv.Extends {
		x := &mv.Extends[i]
		most := x.Limit
		most.CutOff = 0
		f := Field{Name: x.Clock, Title: labelVisit, Kind: AmountField, Need: Optional, Max: LimitText(most)}
		if clock := d.m.Clock(x.Clock); clock != nil {
			f.Title = clock.Title
		}
		f.Filled = slices.ContainsFunc(d.cmd.Amounts, func(a Amount) bool { return a.Clock == x.Clock })
		o.Fields = append(o.Fields, f)
	}
	err := d.checkInput(e, mv)
	if err != nil || slices.ContainsFunc(o.Fields, func(f Field) bool { return f.isMissing() && guardsRead(mv, f.Name) }) {
		for i := range mv.Branches {
			for _, n := range mv.Branches[i].Needs {
				if !d.isForParent(n.Name) && !slices.ContainsFunc(o.Fields, func(f Field) bool { return f.Name == n.Name }) {
					f := d.needField(mv, n, e.At)
					f.Need = Conditional
					o.Fields = append(o.Fields, f)
				}
			}
		}
		return err
	}
	if err := d.chooseBranch(mv, e, e.At); err != nil {
		return err
	}
	for _, n := range d.plan.branch.Needs {
		if !hasNeed(mv.Needs, n.Name) && !d.isForParent(n.Name) {
			o.Fields = append(o.Fields, d.needField(mv, n, e.At))
		}
	}
	if err := d.checkWait(e); err != nil || d.plan.to == nil || d.plan.to.Final() {
		return err
	}
	return d.addUnitFields(o, e.At)
}

// addUnitFields adds a field for each unit that must be chosen, checks the unit that
// would hold the case, and offers its officers.
func (d *decider) addUnitFields(o *Option, now time.Time) error {
	to := d.plan.to
	for i := range to.Opens {
		ch := &to.Opens[i]
		bound := d.unitsToAsk(ch)
		if ok, err := d.asks(ch); ch.At != "" && len(bound) > 1 && ok && err == nil {
			d.plan.units = d.cmd.Units
			title := i18n.T("Unit for «%s»", ch.Name)
			o.Fields = append(o.Fields, d.unitField(ch.Name, title, ChildUnitField, bound, d.namedChildUnit(ch.Name)))
		}
	}
	named, bound := "", d.view.BoundUnits(d.m.Name, to.Owner)
	if len(bound) > 1 {
		f := d.unitField(unitName, labelUnit, UnitField, bound, d.cmd.Unit)
		if slices.Contains(bound, d.view.CurrentUnit(d.c.fold.lastUnit(to.Owner))) {
			f.Need = Optional
		}
		o.Fields = append(o.Fields, f)
		if f.isMissing() {
			return nil
		}
		if f.Filled {
			named = d.cmd.Unit
		}
	}
	d.planDeparture(d.cmd.Actor, o.For, o.By)
	if err := d.assignHolder(named); err != nil {
		return err
	}
	d.addOfficerField(o, now)
	return d.checkLoopPolicy()
}

// guardsRead reports whether a guard of the move reads the field.
func guardsRead(mv *procedure.Move, field string) bool {
	return mv.When.Reads(field) || slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.When.Reads(field) })
}

// unitField returns a field that chooses among the bound units. Another field may have
// changed the choices, so a named unit counts as filled in only while it is among them.
func (d *decider) unitField(name string, title i18n.Text, kind FieldKind, bound []string, named string) Field {
	f := Field{Name: name, Title: title, Kind: kind, Need: Required, Filled: slices.Contains(bound, d.view.CurrentUnit(named))}
	for _, id := range bound {
		c := Choice{Value: id}
		if u := d.view.Unit(id); u != nil {
			c.Title = u.Title
		}
		f.Choices = append(f.Choices, c)
	}
	return f
}

// needField returns the field for one need. mv is nil for a built-in event.
func (d *decider) needField(mv *procedure.Move, n procedure.Need, now time.Time) Field {
	f := Field{Name: n.Name, Need: Required, Filled: d.hasInput(n.Name)}
	if n.Optional || d.isSpared(n.Name) {
		f.Need = Optional
	}
	def := d.m.Field(n.Name)
	switch {
	case n.Name == procedure.NeedReason:
		f.Kind, f.Title = ReasonField, labelReason
		return f
	case n.Name == procedure.NeedLacks:
		f.Kind, f.Title = LacksField, labelLacks
		for _, doc := range d.m.Documents {
			if !isOfficesOwn(d.m, doc.Name) {
				f.Choices = append(f.Choices, Choice{doc.Name, doc.Title})
			}
		}
		for _, doc := range d.c.Documents {
			if d.c.hasExtraDocument(doc.Name) {
				f.Choices = append(f.Choices, Choice{doc.Name, d.titleOf(doc.Name)})
			}
		}
		return f
	case def == nil:
		f.Kind, f.Title = DocumentField, d.titleOf(n.Name)
		return f
	}
	f.Kind = ValueField
	f.Title = def.Title
	f.Type = def.Type
	for _, v := range def.Values {
		f.Choices = append(f.Choices, Choice{v, def.Titles[v]})
	}
	ahead := mv != nil && needsFutureDates(mv)
	switch {
	case def.Type == procedure.String:
		f.MaxBytes = maxTextBytes
	case def.Type == procedure.Date && ahead:
		f.Min = d.cal.DateOf(now).String()
	case def.Type == procedure.Instant && ahead:
		f.Min = now.Add(calendar.Tick).Format(time.RFC3339Nano)
	}
	return f
}
