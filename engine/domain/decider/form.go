package decider

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Field describes one input on the form for an [Option], an action that can be taken on a case. [Forms] creates the
// fields.
type Field struct {
	// Name identifies what the field asks about: a data value, a document, a timer to extend, or a child case that
	// needs a unit. See also [Field.Key].
	Name string
	// Title is the label shown to the user.
	Title i18n.Text
	// kind says which part of a Command holds the input.
	kind fieldKind
	// Type is the type of a data value. It is zero for other fields, such as documents.
	Type procedure.Type
	// Declared is the procedure's declaration of a data value. It is nil for other fields, and for values that the
	// engine itself asks for.
	Declared *procedure.Field
	// Need says whether the field must be filled in.
	Need FieldNeed
	// Filled reports whether the command passed to Forms has a value for the field. If the field asks for a unit, the
	// value must also be among Choices.
	Filled bool

	// Columns describes the cells of a list that the actor is asked for. The Name of each is that of its column.
	Columns []Field
	// Choices lists the allowed values. It is nil if the value is not chosen from a list.
	Choices []Choice
	// Min and Max are the inclusive bounds of a number, date, time or extension, in the same format as the value. An
	// empty string means no bound.
	Min, Max string
	// HasFileLimits reports whether the file types and size that the procedure declares for this document apply. They
	// apply only to applicants.
	HasFileLimits bool
	// NeedsFile reports whether the document must be uploaded as a file rather than received on paper, because the
	// transition issues it or the applicant will download it.
	NeedsFile bool
	// Stands reports whether the field is a document that the transition requires, but that may be left out because the
	// office submitted it before the case was sent back.
	Stands bool
	// IsRemovable is set on the form of a correction, and reports whether it may remove the field's value.
	IsRemovable bool
	// Granted is set on a form that corrects a timer's extension, and is the extension that would be replaced. It is
	// zero for any other field.
	Granted calendar.Limit
	// Extensions is set on a transition's field for extending a timer. It lists amounts to choose from, shortest first.
	Extensions []Extension
}

// Key returns the key that identifies the field in a command's input and in a refusal. It is Name, with the prefix
// "extend-" for the extension of a timer, or "unit-" for the unit of a child case.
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

// Choice is one of the allowed values of a [Field].
type Choice struct {
	// Value is the value to send in the command.
	Value string
	// Title is the label to show instead of Value. It may be zero.
	Title i18n.Text
}

// fieldKind tells which part of a Command holds the field's value.
type fieldKind string

const (
	valueField    fieldKind = "value"    // a data value; in Command.Inputs
	reasonField   fieldKind = "reason"   // a free-text reason or note; in Command.Inputs
	documentField fieldKind = "document" // a document to hand in; in Command.Documents
	// the documents to request from the applicant; in Command.Lacks and ExtraDocuments
	lacksField fieldKind = "lacks"
	// how much to extend a timer, by default the most allowed; in Command.Amounts
	amountField    fieldKind = "amount"
	unitField      fieldKind = "unit"       // the unit that gets the case; in Command.Unit
	childUnitField fieldKind = "child_unit" // the unit that gets a child case; in Command.Units
	officerField   fieldKind = "officer"    // the officer whom the command concerns; in Command.Officer
	answerField    fieldKind = "answer"     // the explanation to accept or return; in Command.Answer
)

// FieldNeed says whether a [Field] must be filled in.
type FieldNeed string

// The values of FieldNeed.
const (
	Required FieldNeed = "required" // the command is refused without the field
	Optional FieldNeed = "optional" // the field may be left out
	// Conditional means that the field may be required or not accepted, depending on fields that are not filled in yet.
	// Call [Forms] again once they are.
	Conditional FieldNeed = "depends"
)

// isMissing reports whether the field is required and not filled in.
func (f *Field) isMissing() bool { return f.Need == Required && !f.Filled }

// Forms returns the options that can be taken on case c, each with the fields of its form, so that a user interface can
// display and validate them. cmd holds the actor and whatever they have entered so far. If cmd.Event is set, only the
// option for that event is returned. The other arguments are as for [DecideIn].
//
// An option has a Refusal if the actor may not choose it, or if its input is invalid. Once all required fields are
// filled in, Forms also makes a dry run of the command, and reports any refusal in the same way. A refusal is never
// returned as the error. If a form cannot be built, Forms returns the other options and [FormErrors].
//
// cmd may hold input for several forms at once. Each form ignores the values and documents meant for the others, but
// the command that is finally submitted must leave them out. A transition's form uses cmd.Officer only if cmd.Event
// names that transition.
//
// To get forms for nobody in particular, use the actor [journal.Engine], which skips authorisation and the dry run.
// Commands that supervise the case or manage its child cases are listed only for an officer who may send them, unless
// cmd.Event names them.
func Forms(
	m *procedure.Machine, calendars casefile.Calendars, org *organisation.Timeline,
	c *casefile.Case, cmd *Command, now time.Time,
) ([]Option, error) {
	// Fire the due timers first, so that the forms are for the case as a command would find it.
	builder := formBuilder{m: m, calendars: calendars, org: org, c: c}
	if c.Started() {
		if err := DecideIn(m, calendars, org, c, nil, now, &builder.buf); err != nil {
			return nil, err
		}
		builder.c = builder.buf.After().Clone() // building each form overwrites the buffer
	}
	builder.now = calendar.Later(calendar.Truncate(now), builder.c.At)

	all := builder.options(cmd)
	options := all[:0]
	var failed FormErrors
	for i := range all {
		if err := builder.fill(&all[i], cmd); err != nil {
			failed = append(failed, FormError{Title: all[i].Title, Err: err})
			continue
		}
		options = append(options, all[i])
	}

	if failed != nil {
		return options, failed
	}
	return options, nil
}

// FormError says why [Forms] could not build the form of the option with the given Title.
type FormError struct {
	Title i18n.Text
	Err   error
}

// FormErrors lists the options that [Forms] has left out. It is never empty.
type FormErrors []FormError

func (all FormErrors) Error() string { return all[0].Err.Error() }

func (all FormErrors) Unwrap() error { return all[0].Err }

// formBuilder holds the arguments of one call to [Forms], and a Decision that is reused for each form.
type formBuilder struct {
	m         *procedure.Machine
	calendars casefile.Calendars
	org       *organisation.Timeline
	c         *casefile.Case
	now       time.Time
	buf       Decision
}

// options returns the actions for which to build a form, leaving out those in cmd.Disabled. If cmd.Event is set, it
// returns only the option for that event, even if the event is not currently possible.
func (f *formBuilder) options(cmd *Command) []Option {
	options := slices.Concat(
		Options(f.m, f.org.At(f.now), f.c, f.now),
		exhaustedOptions(f.m, f.c, cmd.Actor, f.now),
		supervisionOptions(f.m, f.org, f.c, cmd, f.now),
		requestOptions(f.m, calendarOf(f.calendars, f.c, f.now), f.org, f.c, cmd, f.now),
		paymentOptions(f.m, f.c),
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

	// Return an option for an unlisted event too, so that its refusal can say why it is impossible. The command that
	// erases personal data is never listed, and also gets its form this way.
	impossible := builtinOption(cmd.Event)
	impossible.By = nil
	// builtinOption has no title for an event that the procedure declares, such as a transition of another state.
	if event := f.m.Event(cmd.Event); event != nil {
		impossible.Title = event.Title
	}
	return []Option{impossible}
}

// fill builds the form for option from the input in cmd, and sets option.Fields and option.Refusal. If the form is
// complete and valid so far, fill also tries it as a command with DecideIn, so that the form reports the refusal that
// the real command would get. A refusal is never returned as the error.
func (f *formBuilder) fill(option *Option, cmd *Command) error {
	d, err := f.deciderFor(option, cmd)
	if err != nil {
		return err
	}

	option.Access = d.newAccessChange(option)
	if err := d.previewExclusions(option, f.now); err != nil {
		return err
	}
	err = d.buildForm(option, f.now)
	err = joinRefusals(err, d.checkFieldErrors()) // report unusable input even if the form is incomplete
	if errors.As(err, &option.Refusal) {
		d.listAllowed(option.Refusal, f.now) // as DecideIn does for the refusal of the trial below
		return nil
	}
	if err != nil {
		return err
	}

	// Skip the trial if it would only be refused for missing fields. Also skip it if the actor is journal.Engine, which
	// means that the form is for nobody in particular.
	isIncomplete := slices.ContainsFunc(option.Fields, func(field Field) bool { return field.isMissing() })
	if cmd.Actor == journal.Engine || isIncomplete {
		return nil
	}

	trial := trimToForm(option, d.cmd)
	if option.Event == journal.EventErase {
		trial.Documents = cmd.Documents // they name what to erase, and trimToForm has dropped them
	}
	err = DecideIn(f.m, f.calendars, f.org, f.c, trial, f.now, &f.buf)
	if errors.As(err, &option.Refusal) {
		return nil
	}
	if err == nil && option.Access != nil {
		option.Access.readTrial(f.buf.Entries, Readers(f.m, f.org, f.c, f.now))
	}
	return err
}

// deciderFor returns a decider for building the form of option o. The decider works on a fresh copy of the case, held
// in f.buf. Any input in cmd that is not meant for o is left out.
func (f *formBuilder) deciderFor(o *Option, cmd *Command) (*decider, error) {
	d := f.buf.begin(env{m: f.m, calendars: f.calendars, org: f.org, c: f.c})
	d.waive = WaiveNeeds // missing input is a field to fill in, not a reason to refuse
	d.cal = calendarOf(f.calendars, f.c, f.now)
	if d.cal == nil {
		return nil, errCalendar
	}

	d.cmd = f.commandFor(o, cmd)
	d.setView(f.now)
	return d, nil
}

// buildForm adds to option.Fields the inputs that the action asks for. It returns any refusal that it can find without
// running the command, such as an unauthorised actor or an invalid value. After a refusal, the form may lack the fields
// that depend on which branch the transition takes.
func (d *decider) buildForm(option *Option, now time.Time) error {
	trans := option.Transition
	if trans == nil {
		return d.buildBuiltinForm(option, now)
	}

	_, refused := d.resolveEvent(now)
	if refused == nil {
		refused = d.checkActorMayChoose(option, now)
	}
	if refused == nil {
		refused = d.excludeAtOpening()
	}

	option.IsRepeat = mayOnlyRepeat(d.c, trans)
	option.Needs = d.withCondition(trans, d.needsOfForm(trans, option.Needs))
	d.addNeedFields(option, now)
	// An opening may also accept the applicant's contact details, which are not listed in Needs.
	for _, need := range trans.Contact {
		option.Fields = append(option.Fields, d.needField(trans, need, now))
	}
	for _, name := range d.c.Lacks {
		// The applicant still owes this document. If it was requested in free text (an "extra" document), no transition
		// declares it. Add it as an optional field, unless the form already has it.
		if d.c.HasExtraDocument(name) && takesExtraDocuments(d.m, d.c, trans) &&
			!procedure.HasNeed(option.Needs, name) {
			option.Fields = append(option.Fields, d.needField(trans, procedure.Need{Name: name, Optional: true}, now))
		}
	}

	tooEarly := d.checkWaitBeforeInput(trans, now)
	badInput := d.addTransitionFields(option, d.draft(now, journal.Moved))
	d.addReasonForNumber(option, now)
	// If the transition can end a wait for the applicant, let an officer state when the applicant responded. The
	// office's time then counts from that moment, even if the officer records it later.
	if d.takesStatedSupply(trans) {
		option.Fields = append(option.Fields, d.supplyField(now))
	}

	// Report the refusals in the order in which the real command checks for them.
	return cmp.Or(refused, tooEarly, badInput)
}

// buildBuiltinForm adds to o.Fields the inputs of a built-in command, such as a claim or a correction. It returns any
// refusal that it can find without running the command.
func (d *decider) buildBuiltinForm(o *Option, now time.Time) error {
	trans, err := d.resolveEvent(now)
	if err != nil {
		return err
	}
	if trans != nil { // the event is a transition that only the parent case can make, so it has no form
		return nil
	}

	refused := d.checkActorMayChoose(o, now)
	d.addNeedFields(o, now)
	if form := d.builtin().form; form != nil {
		return form(d, o, refused, now)
	}
	return refused
}

// checkActorMayChoose returns a refusal if the command's actor may not take the action o.
//
// A case's actions can also be listed without naming a user, and the actor is then journal.Engine. For that actor, the
// only check is whether the transition has already been made as often as the procedure allows.
func (d *env) checkActorMayChoose(o *Option, now time.Time) error {
	if d.cmd.Actor != journal.Engine {
		return d.authoriseOption(o, now)
	}
	if o.Transition != nil && isUsedUp(d.c, o.Transition) {
		return d.refuseAtMost(o.Transition, textAtMost(o.Transition))
	}
	return nil
}

// addNeedFields adds to o.Fields a form field for each input in o.Needs, except those that the actor may not fill in.
func (d *env) addNeedFields(o *Option, now time.Time) {
	for _, need := range o.Needs {
		if d.mayFill(need.Name) && !d.hidesComputed(need.Name) {
			o.Fields = append(o.Fields, d.needField(o.Transition, need, now))
		}
	}
}

// officerField returns a required form field that offers the given officers as choices. Its value goes into
// Command.Officer.
func (d *env) officerField(title i18n.Text, officers []string) Field {
	f := Field{
		Name: casefile.OfficerName, Title: title, kind: officerField, Need: Required, Filled: d.cmd.Officer != "",
	}
	for _, officer := range officers {
		f.Choices = append(f.Choices, Choice{Value: officer})
	}
	return f
}

// addTransitionFields adds the remaining fields to a transition's form, which already has the inputs that the
// transition declares. The new fields ask for:
//
//   - the amounts by which to extend timers;
//   - the inputs of the branch that will be taken;
//   - who gets the case next.
//
// The given journal entry is scratch space for validating the input. After a refusal, the form may be incomplete.
func (d *decider) addTransitionFields(option *Option, draft *journal.Entry) error {
	trans := option.Transition
	for i := range trans.Extends {
		field := d.amountField(&trans.Extends[i])
		field.Extensions = d.extensionsOf(trans, &trans.Extends[i])
		option.Fields = append(option.Fields, field)
	}

	// The branch cannot be determined while the input is invalid, or lacks a field that a guard reads.
	if err := d.previewInput(option, draft); err != nil {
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

// addBranchFields completes a transition's input form once it is known which branch the transition will take. It adds
// the inputs of way.branch to option.Fields, and marks the documents that must be uploaded as files. buildForm has
// already added the inputs of the transition itself.
func (d *env) addBranchFields(option *Option, now time.Time, way route) {
	for _, need := range currentNeeds(d.m, d.c, option.Transition, way.branch.Needs) {
		if !d.mayFill(need.Name) || d.hidesComputed(need.Name) {
			continue
		}

		field := d.needField(option.Transition, need, now)
		if !procedure.HasNeed(option.Needs, need.Name) {
			option.Fields = append(option.Fields, field)
		} else if field.Need == Required || field.Stands { // a branch may require what is optional for its transition
			listed := slices.IndexFunc(option.Fields, func(f Field) bool { return f.Name == need.Name })
			option.Fields[listed] = field
		}
	}

	// Two kinds of document must be files rather than paper: attachments that the transition issues to the applicant,
	// and the office's decision if the applicant chose online delivery. The IsAttachment test stops a declared document
	// from being mistaken for a standard one of the same name, such as "receipt".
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

// amountField returns the optional form field that says by how much a transition extends a timer. Its Max is the amount
// that the procedure declares, extension.Limit.
func (d *env) amountField(extension *procedure.Extension) Field {
	most := extension.Limit
	most.CutOff = 0 // the user gives only a length of time; see checkAmount

	title := d.timerTitle(extension.Timer)
	field := Field{Name: extension.Timer, Title: title, kind: amountField, Need: Optional, Max: LimitText(most)}
	field.Filled = slices.ContainsFunc(d.cmd.Amounts, func(a Amount) bool { return a.Timer == extension.Timer })
	return field
}

// addConditionalFields adds the inputs of all the transition's branches to the form o.Fields, marked as Conditional. It
// is used while it is still unknown which branch will be taken. It skips fields that the form already has, or that the
// actor may not fill in.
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

// addUnitFields extends a transition's form with fields for choosing who gets the work in the next state. They select a
// unit for the case, a unit for each child case, and possibly an officer. A unit field is added only if there are
// several units to choose from.
//
// Once the next unit is known, addUnitFields returns a refusal if the case cannot go to that unit, for example because
// it has been sent back too often.
func (d *decider) addUnitFields(option *Option, now time.Time, way route) (err error) {
	to := way.to
	next := transitionPlan{route: way}
	mayChoose := d.cmd.Actor != journal.Applicant // applicants do not know the units, so pickUnit chooses for them
	if mayChoose {
		next.choice = d.addChildUnitFields(option, to)
	}

	named := ""
	bound := d.nextUnits(to.Owner)
	usual := d.defaultUnit(to.Owner, bound)
	hasDefault := slices.Contains(bound, usual)
	// A head gives work to the head's own units. Moving it to somebody else's unit takes a forward, with its reason.
	if own := d.c.Assignee.Unit; d.c.HandsDownTo(to.Owner) && slices.Contains(bound, own) {
		bound = slices.DeleteFunc(slices.Clone(bound), func(unit string) bool {
			return unit != own && unit != usual && !d.view.Oversees(cmp.Or(option.For, d.cmd.Actor), unit)
		})
	}
	// If the role has at most one unit, there is nothing to choose. nextAssignee refuses below if no unit can get the
	// case.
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
	d.previewArrival(option, next)
	d.addOfficerField(option, now, next)
	return d.checkLoopPolicy(next)
}

// addChildUnitFields extends a transition's form when the next state opens child cases. For each child that several
// units could handle, it adds a field for choosing the unit. It returns the units that the command already specifies,
// or the zero unitChoice if it added no field.
//
// Some child cases delegate steps of their parent to another office. A confidential case does not delegate its steps,
// so it gets no field for such a child.
func (d *decider) addChildUnitFields(option *Option, to *procedure.State) (choice unitChoice) {
	asked := map[string]int{} // counts the fields for each office, so that their titles differ
	for child := range d.facts.Opens(to) {
		units := d.unitsToAsk(child)
		isRequested, err := d.asks(child, choice)
		if err != nil {
			continue // Forms reports this error later, when it tries the completed form
		}
		staysAtDesk := child.IsSteps() && d.m.Confidential
		if !isRequested || staysAtDesk || child.At == "" || len(units) <= 1 {
			continue
		}

		choice.children = d.cmd.Units
		title := d.officeTitle(child)
		asked[title.EN]++
		if n := asked[title.EN]; n > 1 {
			title = i18n.T("%s, no. %d", title, n)
		}
		field := d.unitField(child.Name, title, childUnitField, units, choice.unitOf(child.Name))
		option.Fields = append(option.Fields, field)
	}
	return choice
}

// guardsRead reports whether the named field is used in a guard of the transition or of any of its branches.
func guardsRead(trans *procedure.Transition, field string) bool {
	branchReads := func(b procedure.Branch) bool { return b.When.Reads(field) }
	return trans.When.Reads(field) || slices.ContainsFunc(trans.Branches, branchReads)
}

// unitField returns a required form field for choosing one of the listed units. named is the user's choice so far, or
// "". The field counts as filled in only if that choice is still on the list, because editing another field can change
// the list.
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

// needField returns the form field for one input of the transition trans. The input may be a data value, a document,
// the reason, or a list of documents to request from the applicant. trans is nil for a built-in command.
//
// A procedure can limit how often documents are requested. Once the limit is reached, the officer can only ask again
// for files that the applicant has just uploaded, in case one is unreadable.
func (d *env) needField(trans *procedure.Transition, need procedure.Need, now time.Time) Field {
	field := Field{Name: need.Name, Need: Required, Filled: d.hasInput(need.Name)}
	// A required document can become optional if the case already has it; see mayOmitDocument.
	field.Stands = !need.Optional && d.stands(need.Name)
	if need.Optional || field.Stands || d.mayOmitDocument(need.Name) {
		field.Need = Optional
		field.Filled = field.Filled || d.removes(need.Name)
	}

	declared := d.m.Field(need.Name)
	switch {
	case need.Name == procedure.NeedReason:
		field.kind = reasonField
		field.Title = labelReason
		if trans != nil && d.m.IsAgreement(trans) {
			field.Title = labelCondition
		}
	case need.Name == procedure.NeedLacks:
		field.kind = lacksField
		field.Title = labelLacks
		field.Choices = d.requestableDocuments()
		if len(d.cmd.ExtraDocuments) > 0 { // requesting documents in free text is enough
			field.Need = Optional
		}
		if trans != nil && mayOnlyRepeat(d.c, trans) {
			isOther := func(choice Choice) bool { return !slices.Contains(d.c.Fold.Uploaded, choice.Value) }
			field.Choices = slices.DeleteFunc(field.Choices, isOther)
			field.Need = Required
		}
	case declared == nil: // any other input that is not a declared field is a document
		field.kind = documentField
		field.Title = d.titleOf(need.Name)
		// The declared file types and size apply only to applicants. An officer may enter any file.
		field.HasFileLimits = d.cmd.Actor == journal.Applicant
	default:
		// If the transition refuses past dates, show that as the field's minimum. Personal data is exempt, as in
		// checkInput. A date promised in an apology for a delay must also be after the current due date.
		onlyFuture := trans != nil && needsFutureDates(trans) && !declared.Personal
		// A task's date that has passed gets no minimum, because the form may send it back unchanged.
		movesTask := trans != nil && d.c.Started() && d.isTaskDate(need.Name) && declared.Type == procedure.Date &&
			!d.isPastDate(d.c.Value(need.Name), now)
		d.describeValue(&field, declared, onlyFuture || movesTask, now)
		field.IsRemovable = d.cmd.Event == journal.EventCorrect && d.isRemovable(declared)
		if onlyFuture && isOnlyForApology(trans, need.Name) {
			d.boundPromise(&field, now)
		}
	}
	return field
}

// requestableDocuments returns the documents that an officer can request from the applicant:
//
//   - the documents that the procedure declares, except the office's own, such as a draft decision;
//   - undeclared documents that were requested earlier in free text, and that the case has received.
//
// When an officer opens a case with documents missing, only documents that can be submitted with the application are
// listed.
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

// describeValue sets up the form field for a data value, by copying the title, type, choices and bounds from the
// procedure's declaration. If onlyFuture is set, a date must also be today or later, and a time must be after now.
func (d *env) describeValue(field *Field, declared *procedure.Field, onlyFuture bool, now time.Time) {
	field.kind = valueField
	field.Title = declared.Title
	field.Type = declared.Type
	field.Declared = declared
	for _, value := range declared.Values {
		field.Choices = append(field.Choices, Choice{value, declared.Titles[value]})
	}

	switch {
	case declared.Type == procedure.String: // the declared Min and Max limit the length, not the value
	case declared.Type == procedure.List:
		field.Columns = d.columnFields(declared, now)
	case declared.Type == procedure.Date:
		field.Min = d.dateBound(declared.Min, now)
		field.Max = d.dateBound(declared.Max, now)
		if onlyFuture {
			field.Min = max(field.Min, d.cal.DateOf(now).String()) // ISO dates sort as text
		}
	case declared.Type == procedure.Instant && onlyFuture:
		field.Min = now.Add(calendar.Tick).Format(time.RFC3339Nano)
	default:
		field.Min = declared.Min
		field.Max = declared.Max
	}
	// parseValue refuses a negative fee payment whatever the field declares, so raise the lower bound to 0.
	if isFeePaid(declared) && (field.Min == "" || strings.HasPrefix(field.Min, "-")) {
		field.Min = "0"
	}
	if d.mayWaive(declared) {
		field.Min = "0"
	}
}
