package casefile

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Option is something that can be done to a case now. Guards are asked only when
// the command comes, as they may read what it brings.
type Option struct {
	Event string
	Title i18n.Text
	// By are those who may: roles, or holder, applicant, parent; of built-in events
	// also ByHead and ByOfficer.
	By []string
	// Needs are what it must carry.
	Needs []procedure.Need
	// Move is that of the procedure, nil for a built-in event.
	Move *procedure.Move
	// For is whom the person who asked acts for, "" themselves.
	For string
	// Fields are those of its form, and Refusal says why it is impossible, nil if it is
	// not. Only Forms tells them.
	Fields  []Field
	Refusal *Refusal
}

// Who may give built-in commands, beside those whom procedures know.
const (
	ByHead    = "head"    // of the holding unit
	ByOfficer = "officer" // any that has a role of the procedure
	ByMaker   = "maker"   // whoever made the last move
)

// BuiltinTitles are the titles of the events that every case knows.
var BuiltinTitles = map[string]i18n.Text{
	EventClaim:    text("Nhận xử lý", "Claim"),
	EventHandBack: text("Trả lại giấy tờ chưa đúng", "Hand back a paper"),
	EventRelease:  text("Trả lại đơn vị", "Release"),
	EventAssign:   text("Phân công", "Assign"),
	EventForward:  text("Chuyển xử lý", "Forward"),
	EventNote:     text("Ghi chú", "Note"),
	EventErase:    text("Xóa dữ liệu cá nhân", "Erase personal data"),
	EventAnswer:   text("Trả lời dấu hiệu cần kiểm tra", "Answer a finding"),
	EventResume:   text("Tiếp tục giải quyết", "Resume"),
	EventTakeBack: text("Lấy lại bước vừa làm", "Take back the last move"),
}

// Options lists what somebody can do to a case as the organisation is now: the
// moves of its state, then the built-in events. A nil view knows no units: there
// may be one to forward to.
func Options(m *procedure.Machine, org *organisation.View, c *Case, now time.Time) (list []Option) {
	builtin := func(event string, by ...string) {
		list = append(list, Option{Event: event, Title: BuiltinTitles[event], By: by, Needs: builtinNeeds(event)})
	}
	switch {
	case !c.Started():
		return []Option{optionOf(m.Open)}
	case c.Ended():
		return nil
	case c.Suspended():
		if c.mayTakeBack(now) {
			builtin(EventTakeBack, ByMaker)
		}
		builtin(EventNote, ByOfficer, procedure.ByApplicant)
		builtin(EventResume, m.State(c.State).Move(c.Suspension.Event).By...)
		return list
	}
	state := m.State(c.State)
	for _, mv := range state.Moves {
		if forPeople(mv) && !isUsedUp(c, mv) {
			list = append(list, optionOf(mv))
		}
	}
	if c.mayTakeBack(now) {
		builtin(EventTakeBack, ByMaker)
	}
	if c.Holder.Officer == "" {
		builtin(EventClaim, procedure.ByHolder)
	} else {
		builtin(EventRelease, procedure.ByHolder)
	}
	builtin(EventAssign, ByHead)
	if c.Supplied {
		builtin(EventHandBack, procedure.ByHolder)
	}
	if org == nil || len(receivers(m, org, state, c)) > 0 {
		builtin(EventForward, procedure.ByHolder)
	}
	builtin(EventNote, ByOfficer, procedure.ByApplicant)
	return list
}

func optionOf(mv *procedure.Move) Option {
	return Option{Event: mv.Event, Title: mv.Title, By: mv.By, Needs: mv.Needs, Move: mv}
}

// forPeople reports whether the move is one that somebody makes.
func forPeople(mv *procedure.Move) bool {
	return !mv.Automatic() && !slices.Equal(mv.By, []string{procedure.ByParent})
}

// isUsedUp reports whether the move was made as often as allowed.
func isUsedUp(c *Case, mv *procedure.Move) bool {
	return mv.AtMost > 0 && tally(c.EventCounts, mv.Event) >= int64(mv.AtMost)
}

// closed are what Options leaves out though somebody may look for it: moves that were made as
// often as allowed, and the taking back of a move that is final at once.
func closed(m *procedure.Machine, c *Case, actor string, now time.Time) (list []Option) {
	if !c.Started() || c.Ended() || c.Suspended() {
		return nil
	}
	for _, mv := range m.State(c.State).Moves {
		if forPeople(mv) && isUsedUp(c, mv) {
			list = append(list, optionOf(mv))
		}
	}
	if l := &c.memory.done; l.seq > 0 && l.by == actor && l.final && !now.After(l.at.Add(TakeBackWithin)) {
		list = append(list, Option{Event: EventTakeBack, Title: BuiltinTitles[EventTakeBack], By: []string{ByMaker}})
	}
	return list
}

// builtinNeeds are what a built-in event must carry.
func builtinNeeds(event string) []procedure.Need {
	switch event {
	case EventForward, EventNote, EventAnswer, EventErase:
		return []procedure.Need{{Name: procedure.NeedReason}}
	case EventHandBack:
		return []procedure.Need{{Name: procedure.NeedReason}, {Name: procedure.NeedLacks}}
	}
	return nil
}

// OptionsFor lists the Options that a person has at now, sorted by event: what roles
// and separation of duties leave. whom is as in Command.For.
func OptionsFor(m *procedure.Machine, org *organisation.Timeline, c *Case, actor, whom string, now time.Time) []Option {
	d := decider{m: m, org: org, c: c, cmd: &Command{Actor: actor, For: whom}}
	d.look(now)
	var allowed []Option
	for _, o := range Options(m, d.view, c, now) {
		d.cmd.Event = o.Event
		if d.may(&o, now) == nil {
			allowed = append(allowed, o)
		}
	}
	slices.SortFunc(allowed, func(a, b Option) int { return strings.Compare(a.Event, b.Event) })
	return allowed
}

// may checks roles, separation of duties and bounds, and notes for whom the actor acts.
func (d *decider) may(o *Option, now time.Time) (err error) {
	if o.Move == nil {
		o.For, err = d.mayBuiltin(now)
		return err
	}
	if o.For, err = d.entitled(o.By, now); err != nil {
		return err
	}
	return d.unhindered(o.Move, o.For)
}

// Field is one thing that the form of an option asks for.
type Field struct {
	// Name is that of the value, the document or the clock; of a ChildUnitField
	// the child's.
	Name  string
	Title i18n.Text
	Kind  FieldKind
	// Type is that of a ValueField.
	Type procedure.Type
	Need FieldNeed
	// Filled: the command has it, and of units one that is possible.
	Filled bool
	// Choices are the only values possible, where there are such.
	Choices []Choice
	// Min and Max bound a date, an instant and an amount, both included, and are
	// written as these are. Whole numbers have 64 bits.
	Min, Max string
	// MaxBytes bounds a text, in UTF-8; 0: no bound.
	MaxBytes int
}

// Choice is a possible value. One of an enumeration has a title if its file gives any.
type Choice struct {
	Value string
	Title i18n.Text
}

// FieldKind says where a command bears the field.
type FieldKind string

// The kinds of fields.
const (
	ValueField     FieldKind = "value"      // Command.Given
	ReasonField    FieldKind = "reason"     // Command.Given, any text
	DocumentField  FieldKind = "document"   // Command.Documents
	LacksField     FieldKind = "lacks"      // Command.Lacks: one or more of the choices
	AmountField    FieldKind = "amount"     // Command.Amounts; left out: Max
	UnitField      FieldKind = "unit"       // Command.Unit
	ChildUnitField FieldKind = "child_unit" // Command.Units
	OfficerField   FieldKind = "officer"    // Command.Officer
	FindingField   FieldKind = "finding"    // Command.Question; only the door knows the choices
)

// FieldNeed says whether a field has to be filled in.
type FieldNeed string

// The needs of fields.
const (
	Required FieldNeed = "required"
	Optional FieldNeed = "optional"
	// Conditional: other fields decide whether it is asked for or refused. Ask again
	// once they are filled in.
	Conditional FieldNeed = "depends"
)

// IsMissing reports whether the field still has to be filled in.
func (f *Field) IsMissing() bool { return f.Need == Required && !f.Filled }

// Forms is Options for the person who acts in cmd, with the form of each, as far as
// cmd fills it in. Where cmd names an event, only that is answered. An Option without a
// Refusal is accepted once nothing in its form is Lacking; what the form does not ask
// for is passed over, and must be left out of the command. The actor Engine stands for
// anybody: then persons are not checked.
//
// The other arguments, and the error, are as in DecideIn.
func Forms(m *procedure.Machine, calendars Calendars, org *organisation.Timeline, c *Case, cmd *Command, now time.Time) ([]Option, error) {
	f := former{m: m, calendars: calendars, org: org, c: c, now: calendar.Truncate(now)}
	if c.Started() {
		if err := DecideIn(m, calendars, org, c, nil, now, &f.buf); err != nil {
			return nil, err
		}
		f.c = f.buf.After().Clone()
	}
	if f.now.Before(f.c.At) {
		f.now = f.c.At
	}
	list := append(Options(m, org.At(f.now), f.c, f.now), closed(m, f.c, cmd.Actor, f.now)...)
	if cmd.Event != "" {
		list = slices.DeleteFunc(list, func(o Option) bool { return o.Event != cmd.Event })
		if len(list) == 0 {
			list = []Option{{Event: cmd.Event, Title: BuiltinTitles[cmd.Event], Needs: builtinNeeds(cmd.Event)}}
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

// former fills in the forms of one case.
type former struct {
	m         *procedure.Machine
	calendars Calendars
	org       *organisation.Timeline
	c         *Case
	now       time.Time
	buf       Decision
}

// fill says what the form of an option asks for, and whether the option is possible. Once the
// form is complete, Decide itself is asked.
func (f *former) fill(o *Option, cmd *Command) error {
	d := f.buf.begin(f.c)
	d.m, d.calendars, d.org, d.waive, d.plan = f.m, f.calendars, f.org, WaiveNeeds, plan{}
	if d.cal = f.calendars.CalendarAt(f.now); f.c.Started() {
		d.cal = f.calendars.Calendar(f.c.Calendar)
	}
	if d.cal == nil {
		return ErrCalendar
	}
	d.cmd = f.concerning(o, cmd)
	d.look(f.now)
	err := d.form(o, f.now)
	if errors.As(err, &o.Refusal) {
		d.advise(o.Refusal, f.now)
		return nil
	}
	if err == nil && cmd.Actor != Engine && !slices.ContainsFunc(o.Fields, func(x Field) bool { return x.IsMissing() }) {
		trial := asked(o, d.cmd)
		if o.Event == EventErase {
			trial.Documents = cmd.Documents // what is erased, which no form hands in
		}
		err = DecideIn(f.m, f.calendars, f.org, f.c, trial, f.now, &f.buf)
	}
	if errors.As(err, &o.Refusal) {
		return nil
	}
	return err
}

// concerning is the command for one option, without what is meant for others. Names that the
// procedure does not know stay, to be refused.
func (f *former) concerning(o *Option, cmd *Command) *Command {
	out := *cmd
	out.Event = o.Event
	mv := o.Move
	if mv == nil {
		mv = &procedure.Move{Needs: o.Needs}
	}
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), func(g Input) bool {
		return !listedAnywhere(mv, g.Name) && (g.Name == procedure.NeedReason || f.m.Field(g.Name) != nil)
	})
	out.Documents = slices.DeleteFunc(slices.Clone(cmd.Documents), func(x Document) bool {
		return !listedAnywhere(mv, x.Name) && f.m.Document(x.Name) != nil
	})
	out.Amounts = slices.DeleteFunc(slices.Clone(cmd.Amounts), func(a Amount) bool { return extension(mv, a.Clock) == nil })
	if !listedAnywhere(mv, procedure.NeedLacks) {
		out.Lacks = nil
	}
	return &out
}

// asked leaves of a command what the form of the option asks for.
func asked(o *Option, cmd *Command) *Command {
	has := func(name string, kinds ...FieldKind) bool {
		return slices.ContainsFunc(o.Fields, func(f Field) bool { return f.Filled && f.Name == name && slices.Contains(kinds, f.Kind) })
	}
	out := *cmd
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), func(g Input) bool { return !has(g.Name, ValueField, ReasonField) })
	out.Documents = slices.DeleteFunc(slices.Clone(cmd.Documents), func(x Document) bool { return !has(x.Name, DocumentField) })
	out.Units = slices.DeleteFunc(slices.Clone(cmd.Units), func(u ChildUnit) bool { return !has(u.Child, ChildUnitField) })
	if !has(procedure.NeedLacks, LacksField) {
		out.Lacks = nil
	}
	if !has(unitName, UnitField) {
		out.Unit = ""
	}
	return &out
}

// Names of the fields that no procedure declares.
const (
	unitName    = "unit"
	officerName = "officer"
)

// form lists the fields of an option and returns why it is refused, as far as
// that is certain before the form is complete.
func (d *decider) form(o *Option, now time.Time) error {
	_, err := d.admit(now)
	if err != nil && o.Move == nil {
		return err
	}
	if err == nil && d.cmd.Actor != Engine {
		err = d.may(o, now)
	}
	for _, n := range o.Needs {
		o.Fields = append(o.Fields, d.field(o.Move, n, now))
	}
	if o.Move != nil {
		for _, n := range o.Move.Contact {
			o.Fields = append(o.Fields, d.field(o.Move, n, now))
		}
		return cmp.Or(err, d.foresee(o, d.draft(now, Moved)))
	}
	switch o.Event {
	case EventAssign:
		f := Field{Name: officerName, Title: wordsOfficer, Kind: OfficerField, Need: Required, Filled: d.cmd.Officer != ""}
		for _, officer := range d.present(now) {
			f.Choices = append(f.Choices, Choice{Value: officer})
		}
		o.Fields = append(o.Fields, f)
	case EventForward:
		f := d.units(unitName, wordsUnit, UnitField, receivers(d.m, d.view, d.m.State(d.c.State), d.c), d.cmd.Unit)
		o.Fields = append(o.Fields, f)
		if err == nil && (d.cmd.Unit != "" || len(f.Choices) == 0) {
			err = d.receiver(now)
		}
	}
	return err
}

// foresee adds to the form of a move what the branch that it will take asks for. Where a guard
// reads what is still to be filled in, each branch may be the one.
func (d *decider) foresee(o *Option, e *Entry) error {
	mv := o.Move
	for i := range mv.Extends {
		x := &mv.Extends[i]
		most := x.Limit
		most.CutOff = 0
		f := Field{Name: x.Clock, Title: wordsVisit, Kind: AmountField, Need: Optional, Max: LimitText(most)}
		if k := d.m.Clock(x.Clock); k != nil {
			f.Title = k.Title
		}
		f.Filled = slices.ContainsFunc(d.cmd.Amounts, func(a Amount) bool { return a.Clock == x.Clock })
		o.Fields = append(o.Fields, f)
	}
	err := d.checkInput(e, mv)
	if err != nil || slices.ContainsFunc(o.Fields, func(f Field) bool { return f.IsMissing() && reads(mv, f.Name) }) {
		for i := range mv.Branches {
			for _, n := range mv.Branches[i].Needs {
				if !slices.ContainsFunc(o.Fields, func(f Field) bool { return f.Name == n.Name }) {
					f := d.field(mv, n, e.At)
					f.Need = Conditional
					o.Fields = append(o.Fields, f)
				}
			}
		}
		return err
	}
	if err := d.choose(mv, e, e.At); err != nil {
		return err
	}
	for _, n := range d.plan.branch.Needs {
		if listed(mv.Needs, n.Name) == nil {
			o.Fields = append(o.Fields, d.field(mv, n, e.At))
		}
	}
	if d.plan.to == nil || d.plan.to.Final() {
		return nil
	}
	return d.destination(o)
}

// destination asks for the units that are to be named, and checks the one that will hold
// the case.
func (d *decider) destination(o *Option) error {
	to := d.plan.to
	for i := range to.Opens {
		ch := &to.Opens[i]
		bound := d.view.BoundUnits(d.m.Name, ch.At)
		if ok, err := d.holds(ch.When); ch.At != "" && len(bound) > 1 && ok && err == nil {
			d.plan.units = d.cmd.Units
			title := i18n.Textf("Đơn vị thực hiện «%s»", "Unit for «%s»", ch.Name)
			o.Fields = append(o.Fields, d.units(ch.Name, title, ChildUnitField, bound, d.unitOf(ch.Name)))
		}
	}
	named, bound := "", d.view.BoundUnits(d.m.Name, to.Owner)
	if len(bound) > 1 {
		f := d.units(unitName, wordsUnit, UnitField, bound, d.cmd.Unit)
		if slices.Contains(bound, d.view.CurrentUnit(d.c.memory.desk(to.Owner))) {
			f.Need = Optional
		}
		o.Fields = append(o.Fields, f)
		if f.IsMissing() {
			return nil
		}
		if f.Filled {
			named = d.cmd.Unit
		}
	}
	if err := d.assignHolder(named); err != nil {
		return err
	}
	return d.police()
}

// reads reports whether a guard of the move reads a field.
func reads(mv *procedure.Move, field string) bool {
	return mv.When.Reads(field) || slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.When.Reads(field) })
}

// units is a field for one of several units. Another field may have changed which they
// are, so a unit that is no longer among them has to be named anew.
func (d *decider) units(name string, title i18n.Text, kind FieldKind, bound []string, named string) Field {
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

// field is what a need of a move, nil for a built-in event, asks for.
func (d *decider) field(mv *procedure.Move, n procedure.Need, now time.Time) Field {
	f := Field{Name: n.Name, Need: Required, Filled: d.carries(n.Name)}
	if n.Optional {
		f.Need = Optional
	}
	def := d.m.Field(n.Name)
	switch {
	case n.Name == procedure.NeedReason:
		f.Kind, f.Title = ReasonField, wordsReason
		return f
	case n.Name == procedure.NeedLacks:
		f.Kind, f.Title = LacksField, wordsLacks
		for i := range d.m.Documents {
			f.Choices = append(f.Choices, Choice{d.m.Documents[i].Name, d.m.Documents[i].Title})
		}
		return f
	case def == nil:
		f.Kind = DocumentField
		if doc := d.m.Document(n.Name); doc != nil {
			f.Title = doc.Title
		}
		return f
	}
	f.Kind, f.Title, f.Type = ValueField, def.Title, def.Type
	for _, v := range def.Values {
		f.Choices = append(f.Choices, Choice{v, def.Titles[v]})
	}
	ahead := mv != nil && mustLieAhead(mv)
	switch {
	case def.Type == procedure.String:
		f.MaxBytes = maxText
	case def.Type == procedure.Date && ahead:
		f.Min = d.cal.DateOf(now).String()
	case def.Type == procedure.Instant && ahead:
		f.Min = now.Add(calendar.Tick).Format(time.RFC3339Nano)
	}
	return f
}
