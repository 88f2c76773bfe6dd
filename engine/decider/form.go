package decider

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Field is one field of an option's form.
type Field struct {
	// Name is the name of the value, the document, the timer to extend, or the child whose unit is chosen.
	Name string
	// Title is the label that people read.
	Title i18n.Text
	// kind says which part of a Command takes the value.
	kind fieldKind
	// Type is set for a value, and for no other field.
	Type procedure.Type
	// Declared is the declaration of a value. It is nil for a value that the engine asks for by itself.
	Declared *procedure.Field
	// Need says whether the field must be filled in.
	Need FieldNeed
	// Filled means that the command has a value for the field. A unit must also be one of
	// the choices.
	Filled bool

	// Choices are the only possible values. They are nil if any value will do.
	Choices []Choice
	// Min and Max are inclusive bounds of a number, a date, an instant or an amount, written like the value itself.
	Min, Max string
	// HasFileLimits reports that the types and the size that a document declares bind the actor.
	HasFileLimits bool
	// NeedsFile reports that the move issues this document, which therefore cannot be received on paper.
	NeedsFile bool
	// Granted is the extension that the amount in a correction would replace. It is zero for any other field.
	Granted calendar.Limit
}

// Key returns the key under which a command's input has the field.
func (f *Field) Key() string {
	switch f.kind {
	case amountField:
		return casefile.ExtendPrefix + f.Name
	case childUnitField:
		return casefile.UnitPrefix + f.Name
	}
	return f.Name
}

// IsDocument reports whether the field asks for a document.
func (f *Field) IsDocument() bool { return f.kind == documentField }

// Choice is a possible value of a field.
type Choice struct {
	// Value is what the command must carry.
	Value string
	// Title is what people read instead of Value. It may be zero.
	Title i18n.Text
}

// fieldKind tells which part of a Command holds the field's value.
type fieldKind string

// The kinds of fields.
const (
	valueField     fieldKind = "value"      // the value of a data field; in Command.Inputs
	reasonField    fieldKind = "reason"     // a reason or note, as any text; in Command.Inputs
	documentField  fieldKind = "document"   // a document to hand in; in Command.Documents
	lacksField     fieldKind = "lacks"      // the documents to ask for; in Command.Lacks and ExtraDocuments
	amountField    fieldKind = "amount"     // how much to extend a limit, by default the most allowed; in Command.Amounts
	unitField      fieldKind = "unit"       // the unit that gets the case; in Command.Unit
	childUnitField fieldKind = "child_unit" // the unit that gets a child case; in Command.Units
	officerField   fieldKind = "officer"    // the officer whom the command concerns; in Command.Officer
	answerField    fieldKind = "answer"     // the answer to accept or return; in Command.Answer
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

// Forms returns the options of the case for cmd's actor, each with its form filled in from cmd. If cmd names an event,
// only that option is returned. An option that the actor may not choose has a Refusal. One that is not refused while
// its form is built, and has all required fields filled in, is tried as a command and gets the Refusal of that trial,
// if any. Declared values and documents that an option does not take are ignored here, and must be left out of the real
// command. The officer of a move is checked only if cmd names that move. Unless cmd names it, a supervising command, or
// one that manages requests, is listed only for an officer who can give it.
// Apart from that, the actor Engine means anybody, and skips the trial and
// the checks of who may act.
//
// The other arguments and the error are as for DecideIn.
func Forms(
	m *procedure.Machine, calendars casefile.Calendars, org *organisation.Timeline, c *casefile.Case, cmd *Command, now time.Time,
) ([]Option, error) {
	// The forms are for the case as a command would find it, after its due timers have fired. A case that is not opened
	// has no timers.
	builder := formBuilder{m: m, calendars: calendars, org: org, c: c}
	if c.Started() {
		if err := DecideIn(m, calendars, org, c, nil, now, &builder.buf); err != nil {
			return nil, err
		}
		builder.c = builder.buf.After().Clone() // each option's form and trial overwrite the buffer
	}
	builder.now = calendar.Later(calendar.Truncate(now), builder.c.At)

	options := builder.options(cmd)
	for i := range options {
		if err := builder.fill(&options[i], cmd); err != nil {
			return nil, err
		}
	}
	return options, nil
}

// formBuilder builds the forms of one case.
type formBuilder struct {
	m         *procedure.Machine
	calendars casefile.Calendars
	org       *organisation.Timeline
	c         *casefile.Case
	now       time.Time
	buf       Decision
}

// options returns the options that get a form: all that are not disabled, or the one whose event cmd names.
func (f *formBuilder) options(cmd *Command) []Option {
	options := slices.Concat(
		Options(f.m, f.org.At(f.now), f.c, f.now),
		exhaustedOptions(f.m, f.c, cmd.Actor, f.now),
		supervisionOptions(f.m, f.org, f.c, cmd, f.now),
		requestOptions(f.m, f.org, f.c, cmd, f.now),
		correctionOptions(f.m, f.c),
	)
	options = slices.DeleteFunc(options, cmd.disables)
	if cmd.Event == "" {
		return options
	}

	options = slices.DeleteFunc(options, func(o Option) bool { return o.Event != cmd.Event })
	if len(options) > 0 {
		return options
	}

	// The event is not listed, but still gets an option, so that a refusal can say why it is impossible. An erasure is
	// never listed, and gets its form in this way too.
	impossible := builtinOption(cmd.Event)
	impossible.By = nil
	// builtinOption has no title for an event that the procedure declares, such as a move of another state.
	if event := f.m.Event(cmd.Event); event != nil {
		impossible.Title = event.Title
	}
	return []Option{impossible}
}

// fill sets the option's Fields and Refusal. If buildForm refuses nothing, the form is complete and the actor is not
// Engine, DecideIn has the last word, so that the form agrees with the command.
func (f *formBuilder) fill(option *Option, cmd *Command) error {
	d, err := f.deciderFor(option, cmd)
	if err != nil {
		return err
	}

	err = d.buildForm(option, f.now)
	err = joinRefusals(err, d.checkFieldErrors()) // even an incomplete form says what cannot be used
	if errors.As(err, &option.Refusal) {
		d.listAllowed(option.Refusal, f.now) // as DecideIn does for the refusal of the trial below
		return nil
	}
	if err != nil {
		return err
	}

	// A trial would be refused for the fields that have yet to be filled in. The actor Engine stands for anybody, so
	// there is no person whose command could be tried.
	isIncomplete := slices.ContainsFunc(option.Fields, func(field Field) bool { return field.isMissing() })
	if cmd.Actor == journal.Engine || isIncomplete {
		return nil
	}

	trial := trimToForm(option, d.cmd)
	if option.Event == journal.EventErase {
		trial.Documents = cmd.Documents // they name what to erase, and were dropped because no field has their names
	}
	err = DecideIn(f.m, f.calendars, f.org, f.c, trial, f.now, &f.buf)
	if errors.As(err, &option.Refusal) {
		return nil
	}
	return err
}

// deciderFor returns a decider that builds the form of one option. It works in f.buf, on a fresh copy of the case.
func (f *formBuilder) deciderFor(o *Option, cmd *Command) (*decider, error) {
	d := f.buf.begin(env{m: f.m, calendars: f.calendars, org: f.org, c: f.c})
	d.waive = WaiveNeeds // missing input is a field to fill in, and no refusal
	d.cal = calendarOf(f.calendars, f.c, f.now)
	if d.cal == nil {
		return nil, errCalendar
	}

	d.cmd = f.commandFor(o, cmd)
	d.setView(f.now)
	return d, nil
}

// buildForm lists the option's fields. It returns the refusal, if any, that it finds without a trial of the command.
// The fields of a declared move are listed even then, although those of its branch may be missing.
func (d *decider) buildForm(option *Option, now time.Time) error {
	trans := option.Transition
	if trans == nil {
		return d.buildBuiltinForm(option, now)
	}

	_, refused := d.resolveEvent(now)
	if refused == nil {
		refused = d.checkActorMayChoose(option, now)
	}

	option.IsRepeat = mayOnlyRepeat(d.c, trans)
	option.Needs = d.needsOfForm(trans, option.Needs)
	d.addNeedFields(option, now)
	// An opening may also accept the applicant's contact details for the receipt, which are not among its needs.
	for _, need := range trans.Contact {
		option.Fields = append(option.Fields, d.needField(trans, need, now))
	}
	for _, name := range d.c.Lacks {
		// Extra documents are requested in free words, so they are not among the declared needs of any move. They
		// are optional, unless needsOfForm has added them.
		if d.c.HasExtraDocument(name) && takesExtraDocuments(d.m, d.c, trans) && !procedure.HasNeed(option.Needs, name) {
			option.Fields = append(option.Fields, d.needField(trans, procedure.Need{Name: name, Optional: true}, now))
		}
	}

	tooEarly := d.checkWaitBeforeInput(trans, now)
	badInput := d.addTransitionFields(option, d.draft(now, journal.Moved))
	d.addReasonForNumber(option, now)
	// If the move can end a wait for the applicant, an officer may state when they came, so that the office's time
	// counts from then and not from when the move is entered.
	if d.takesStatedSupply(trans) {
		option.Fields = append(option.Fields, d.supplyField(now))
	}

	// The command would meet these refusals in this order.
	return cmp.Or(refused, tooEarly, badInput)
}

// buildBuiltinForm is buildForm for an option that has no declared move.
func (d *decider) buildBuiltinForm(o *Option, now time.Time) error {
	trans, err := d.resolveEvent(now)
	if err != nil {
		return err
	}
	if trans != nil { // a move without an option is one that only the parent makes
		return nil
	}

	refused := d.checkActorMayChoose(o, now)
	d.addNeedFields(o, now)
	if form := d.builtin().form; form != nil {
		return form(d, o, refused, now)
	}
	return refused
}

// checkActorMayChoose refuses an option that the actor may not choose. The actor Engine stands for anybody, and
// is refused only a move that is used up.
func (d *env) checkActorMayChoose(o *Option, now time.Time) error {
	if d.cmd.Actor != journal.Engine {
		return d.authoriseOption(o, now)
	}
	if o.Transition != nil && isUsedUp(d.c, o.Transition) {
		return d.refuseAtMost(o.Transition, textAtMost(o.Transition))
	}
	return nil
}

// addNeedFields adds a field for each need of the option, except those that the actor may not fill.
func (d *env) addNeedFields(o *Option, now time.Time) {
	for _, need := range o.Needs {
		if d.mayFill(need.Name) {
			o.Fields = append(o.Fields, d.needField(o.Transition, need, now))
		}
	}
}

// officerField returns the required choice of Command.Officer.
func (d *env) officerField(title i18n.Text, officers []string) Field {
	f := Field{Name: casefile.OfficerName, Title: title, kind: officerField, Need: Required, Filled: d.cmd.Officer != ""}
	for _, officer := range officers {
		f.Choices = append(f.Choices, Choice{Value: officer})
	}
	return f
}

// addTransitionFields adds the fields of the move's extensions, of the branch that it will take, and of the state to
// which that leads. It returns the first refusal, and the fields may then be incomplete.
func (d *decider) addTransitionFields(option *Option, draft *journal.Entry) error {
	trans := option.Transition
	for i := range trans.Extends {
		option.Fields = append(option.Fields, d.amountField(&trans.Extends[i]))
	}

	// The branch is unknown while the input is faulty, or lacks a field that a guard reads.
	if err := d.checkInput(draft, trans); err != nil {
		d.addConditionalFields(option, draft.At)
		return err
	}
	isMissedByGuard := func(f Field) bool { return f.isMissing() && guardsRead(trans, f.Name) }
	if slices.ContainsFunc(option.Fields, isMissedByGuard) {
		d.addConditionalFields(option, draft.At)
		return nil
	}

	way, err := d.chooseRoute(trans, draft, draft.At)
	if err != nil {
		return err
	}
	d.addBranchFields(option, draft.At, way)
	if err := d.checkWait(draft, way); err != nil {
		return err
	}

	if !way.hasNextStep() {
		return nil
	}
	return d.addUnitFields(option, draft.At, way)
}

// addBranchFields completes the form with what the chosen branch needs and issues. buildForm has added the needs of
// the move itself.
func (d *env) addBranchFields(option *Option, now time.Time, way route) {
	for _, need := range currentNeeds(d.m, d.c, option.Transition, way.branch.Needs) {
		if !d.mayFill(need.Name) { // it would be refused, so the form does not ask for it
			continue
		}

		field := d.needField(option.Transition, need, now)
		if !procedure.HasNeed(option.Needs, need.Name) {
			option.Fields = append(option.Fields, field)
		} else if field.Need == Required { // a branch may require what is optional for its move
			listed := slices.IndexFunc(option.Fields, func(f Field) bool { return f.Name == need.Name })
			option.Fields[listed].Need = Required
		}
	}

	// A document that the move issues needs a file, and cannot be received on paper. IsAttachment excludes the names of
	// the standard papers, such as "receipt": a move that issues one does not issue a document of that name.
	for i := range option.Fields {
		field := &option.Fields[i]
		document := procedure.IssuedDocument(field.Name)
		field.NeedsFile = field.IsDocument() && document.IsAttachment() && way.issues(document)
		if field.IsDocument() && field.Name == d.onlineDocument(way) {
			field.Need = Required
			field.NeedsFile = true
		}
	}
}

// amountField returns the field that says by how much a move extends a timer.
func (d *env) amountField(extension *procedure.Extension) Field {
	most := extension.Limit
	most.CutOff = 0 // checkAmount refuses an amount that has one

	title := d.timerTitle(extension.Timer)
	field := Field{Name: extension.Timer, Title: title, kind: amountField, Need: Optional, Max: LimitText(most)}
	field.Filled = slices.ContainsFunc(d.cmd.Amounts, func(a Amount) bool { return a.Timer == extension.Timer })
	return field
}

// addConditionalFields adds, as Conditional, the needs of every branch that the form does not have yet.
func (d *env) addConditionalFields(o *Option, now time.Time) {
	for i := range o.Transition.Branches {
		for _, need := range o.Transition.Branches[i].Needs {
			isListed := slices.ContainsFunc(o.Fields, func(f Field) bool { return f.Name == need.Name })
			if isListed || !d.mayFill(need.Name) {
				continue
			}

			field := d.needField(o.Transition, need, now)
			field.Need = Conditional
			o.Fields = append(o.Fields, field)
		}
	}
}

// addUnitFields adds the fields in which units are chosen. Unless the next holder's unit has yet to be chosen, it then
// checks that unit, may offer a choice of its officers, and checks the loop policy.
func (d *decider) addUnitFields(option *Option, now time.Time, way route) (err error) {
	to := way.to
	next := transitionPlan{route: way}
	mayChoose := d.cmd.Actor != journal.Applicant // an applicant does not know the office, so pickUnit chooses for them
	if mayChoose {
		next.choice = d.addChildUnitFields(option, to)
	}

	named := ""
	bound := d.c.UnitsFor(d.m, d.view, to.Owner)
	hasDefault := slices.Contains(bound, d.defaultUnit(to.Owner, bound))
	// With one bound unit or none, there is nothing to choose. nextAssignee refuses below if no unit can get the case.
	if mayChoose && len(bound) > 1 {
		field := d.unitField(casefile.UnitName, labelUnit, unitField, bound, d.cmd.Unit)
		if hasDefault {
			field.Need = Optional
		}
		option.Fields = append(option.Fields, field)

		if field.isMissing() { // everything below depends on the unit
			return nil
		}
		if field.Filled { // a unit that is not among the choices is ignored; see unitField
			named = d.cmd.Unit
		}
	}

	next.departure = d.departureBy(d.cmd.Actor, option.For, option.By)
	next.assignee, err = d.nextAssignee(next, named)
	if err != nil {
		return err
	}
	d.addOfficerField(option, now, next)
	return d.checkLoopPolicy(next)
}

// addChildUnitFields adds the choice of a unit for each child case that a state requests, if several units can be
// asked. It returns the command's choice, which counts only once the form has such a field.
func (d *decider) addChildUnitFields(option *Option, to *procedure.State) (choice unitChoice) {
	for i := range to.Opens {
		child := &to.Opens[i]
		units := d.unitsToAsk(child)
		isRequested, err := d.asks(child, choice)
		if err != nil {
			continue // the trial of the completed form reports a guard that fails
		}
		staysAtDesk := child.IsSteps() && d.m.Confidential
		if !isRequested || staysAtDesk || child.At == "" || len(units) <= 1 {
			continue
		}

		choice.children = d.cmd.Units
		title := i18n.T("Unit for «%s»", child.Name)
		field := d.unitField(child.Name, title, childUnitField, units, choice.unitOf(child.Name))
		option.Fields = append(option.Fields, field)
	}
	return choice
}

// guardsRead reports whether a guard of the move reads the field.
func guardsRead(trans *procedure.Transition, field string) bool {
	branchReads := func(b procedure.Branch) bool { return b.When.Reads(field) }
	return trans.When.Reads(field) || slices.ContainsFunc(trans.Branches, branchReads)
}

// unitField returns a field that chooses among the bound units. Another field may have
// changed the choices, so a named unit counts as filled in only while it is among them.
func (d *env) unitField(name string, title i18n.Text, kind fieldKind, bound []string, named string) Field {
	field := Field{Name: name, Title: title, kind: kind, Need: Required}
	field.Filled = slices.Contains(bound, d.view.CurrentUnit(named))

	for _, id := range bound {
		choice := Choice{Value: id}
		if unit := d.view.Unit(id); unit != nil {
			choice.Title = unit.Title
		}
		field.Choices = append(field.Choices, choice)
	}
	return field
}

// needField returns the field for one need. mv is nil for a built-in event.
func (d *env) needField(trans *procedure.Transition, need procedure.Need, now time.Time) Field {
	field := Field{Name: need.Name, Need: Required, Filled: d.hasInput(need.Name)}
	// While the case waits for extra documents, a required document is spared if the case has it and it was not
	// requested. The applicant need not bring it again.
	if need.Optional || d.isSpared(need.Name) {
		field.Need = Optional
	}

	declared := d.m.Field(need.Name)
	switch {
	case need.Name == procedure.NeedReason:
		field.kind = reasonField
		field.Title = labelReason
	case need.Name == procedure.NeedLacks:
		field.kind = lacksField
		field.Title = labelLacks
		field.Choices = d.requestableDocuments()
		if len(d.cmd.ExtraDocuments) > 0 { // the request names documents in free text, which is enough
			field.Need = Optional
		}
		if trans != nil && mayOnlyRepeat(d.c, trans) {
			isOther := func(choice Choice) bool { return !slices.Contains(d.c.Fold.Uploaded, choice.Value) }
			field.Choices = slices.DeleteFunc(field.Choices, isOther)
			field.Need = Required
		}
	case declared == nil: // any other need that is not a field is a document
		field.kind = documentField
		field.Title = d.titleOf(need.Name)
		// The types and the size that a document declares bind applicants. An officer may enter any file.
		field.HasFileLimits = d.cmd.Actor == journal.Applicant
	default:
		// checkInput refuses past dates in a move that suspends the case or apologises for a delay, so the form says so.
		// It cannot check a personal one, which the audit has to decide again without its value.
		onlyFuture := trans != nil && needsFutureDates(trans) && !declared.Personal
		d.describeValue(&field, declared, onlyFuture, now)
		if onlyFuture && isOnlyForApology(trans, need.Name) {
			d.boundPromise(&field, now)
		}
	}
	return field
}

// requestableDocuments returns the documents that the applicant can be asked for: the declared ones that are not
// the office's own, and the extra documents that the case has received. An application can lack only what it takes.
func (d *env) requestableDocuments() (choices []Choice) {
	isApplication := mayNameLacks(d.m, d.c, d.cmd)
	for _, doc := range d.m.Documents {
		comesLater := isApplication && !d.m.Open.AcceptsInput(doc.Name)
		if !comesLater && !d.m.IsOfficesOwn(doc.Name) {
			choices = append(choices, Choice{doc.Name, doc.Title})
		}
	}
	for _, doc := range d.c.Documents {
		if d.c.HasExtraDocument(doc.Name) {
			choices = append(choices, Choice{doc.Name, d.titleOf(doc.Name)})
		}
	}
	return choices
}

// describeValue makes field ask for a value, with the type, choices and bounds of a declared field. With onlyFuture,
// a date or an instant has the lower bound that checkFutureDates enforces.
func (d *env) describeValue(field *Field, declared *procedure.Field, onlyFuture bool, now time.Time) {
	field.kind = valueField
	field.Title = declared.Title
	field.Type = declared.Type
	field.Declared = declared
	for _, value := range declared.Values {
		field.Choices = append(field.Choices, Choice{value, declared.Titles[value]})
	}

	switch {
	case declared.Type == procedure.String: // its Min and Max count characters, and so are no bounds of the value
	case declared.Type == procedure.Date && onlyFuture:
		field.Min = d.cal.DateOf(now).String()
	case declared.Type == procedure.Instant && onlyFuture:
		field.Min = now.Add(calendar.Tick).Format(time.RFC3339Nano)
	default:
		field.Min = declared.Min
		field.Max = declared.Max
	}
	// parseValue refuses a negative payment of the fee, whatever the field declares, so the bound is at least 0.
	if isFeePaid(declared) && (field.Min == "" || strings.HasPrefix(field.Min, "-")) {
		field.Min = "0"
	}
}
