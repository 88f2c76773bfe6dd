package decider

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// checkInput copies the command's input into the draft and checks it against the move. Values must be well typed, dates
// must not be past where the move demands it, and extensions must be allowed. Unless needs are waived, the needs of the
// move itself must pass checkRequired, and the command may carry nothing that the move does not accept.
func (d *env) checkInput(e *journal.Entry, trans *procedure.Transition) error {
	needs := needsOfCommand(d.m, d.c, d.cmd, trans, currentNeeds(d.m, d.c, trans, trans.Needs))

	// WaiveNeeds, which forms use, also lets through input that the move does not list.
	accepts := func(name string) bool {
		return d.waive&WaiveNeeds != 0 || procedure.HasNeed(needs, name) || acceptsInputOrExtra(d.m, d.c, trans, name)
	}
	unwanted := d.checkAccepted(accepts, textNotNeeded)
	invalid := d.copyInput(e)

	return joinRefusals(
		unwanted, invalid, d.checkLackedAtOpening(), d.checkRequired(needs), d.checkFutureDates(e, trans), d.checkAmounts(trans),
	)
}

// checkAccepted refuses the fields, documents, reason and lacks of the command for which accepts is false. why words
// that for a title. Names that the procedure does not know are left to copyInput, which can suggest another.
func (d *env) checkAccepted(accepts func(name string) bool, why func(title i18n.Text) i18n.Text) (refused error) {
	check := func(key, name string) {
		isBuiltIn := name == procedure.NeedReason || name == procedure.NeedLacks
		isKnown := isBuiltIn || d.m.Field(name) != nil || d.isKnownDocument(name)
		if isKnown && !accepts(name) {
			refused = joinRefusals(refused, d.refuseUnwanted(why(d.titleOf(name)), key))
		}
	}

	for i := range d.cmd.Inputs {
		check(d.cmd.Inputs[i].Name, d.cmd.Inputs[i].Name)
	}
	for i := range d.cmd.Documents {
		check(d.cmd.Documents[i].Name, d.cmd.Documents[i].Name)
	}
	// Mending a faulty input would be in vain if it has to be left out.
	for _, fieldErr := range d.cmd.FieldErrors {
		check(fieldErr.Key, fieldErr.Key)
	}

	// Lacks includes the extra documents, which the caller gives under a key of their own. So the key "lacks" was given
	// only if Lacks has other names too.
	if len(d.cmd.Lacks) > len(d.cmd.ExtraDocuments) {
		check(procedure.NeedLacks, procedure.NeedLacks)
	}
	if len(d.cmd.ExtraDocuments) > 0 {
		check(casefile.ItemsName, procedure.NeedLacks)
	}
	return refused
}

// refuseNotNeeded refuses input that the command should not have carried.
func (d *env) refuseNotNeeded(name string) error {
	return d.refuseUnwanted(textNotNeeded(d.titleOf(name)), name)
}

// refuseUnknown refuses a name that the procedure does not declare. hinted says so and suggests declared names. Those
// include the office's own, so an applicant is suggested only a key of their form.
func (d *env) refuseUnknown(hinted i18n.Text, name string) error {
	if d.cmd.Actor == journal.Applicant {
		return d.refuseUnwanted(withNearest(textNotNeeded(i18n.Verbatim(name)), name, d.applicantsKeys()), name)
	}
	return d.refuseUnwanted(hinted, name)
}

// applicantsKeys returns the keys that an applicant may give to the opening, or to the move that the command names.
func (d *env) applicantsKeys() (keys []string) {
	trans := d.m.Open
	if d.c.Started() {
		trans = d.m.State(d.c.State).Transition(d.cmd.Event)
	}
	if trans == nil {
		return nil
	}

	for _, need := range slices.Concat(trans.Needs, trans.Contact) {
		field := d.m.Field(need.Name)
		if field == nil || field.MayFill(procedure.ByApplicant) {
			keys = append(keys, need.Name)
		}
	}
	return keys
}

// copyInput parses the command's values and copies them, its documents and its Lacks into the draft. It refuses all
// that cannot be copied, and those in which the caller has found a fault.
func (d *env) copyInput(e *journal.Entry) error {
	refused := d.checkFieldErrors()
	for i := range d.cmd.Inputs {
		refused = joinRefusals(refused, d.copyValue(e, &d.cmd.Inputs[i]))
	}
	d.markOnline(e)

	for _, doc := range d.cmd.Documents {
		refused = joinRefusals(refused, d.copyDocument(e, doc))
	}

	// The new extra documents come first, because Lacks names them.
	refused = joinRefusals(refused, d.copyExtraDocuments(e))
	return joinRefusals(refused, d.copyLacks(e))
}

// copyValue parses one input, which is the reason or the value of a field, and adds it to the draft.
func (d *env) copyValue(draft *journal.Entry, in *journal.Input) error {
	if in.Name == procedure.NeedReason {
		// An entry has one Reason and holds only its commitment, so neither a second reason nor one without a
		// commitment can be stored. Both are refused as input that the entry has no place for.
		isRepeated := !draft.Reason.IsZero()
		if isRepeated || in.Commitment.IsZero() {
			return d.refuseNotNeeded(in.Name)
		}
		if !in.FieldError.IsZero() {
			return d.refuse(casefile.CodeNeeds, textFieldError(labelReason, in.FieldError), in.Name)
		}
		draft.Reason = in.Commitment
		return nil
	}

	field := d.m.Field(in.Name)
	switch {
	case field == nil:
		return d.refuseUnknown(textNoField(d.m, in.Name), in.Name)
	case journal.FindFieldValue(draft.Data, in.Name) != nil:
		return d.refuse(casefile.CodeNeeds, textGivenTwice(field.Title), in.Name)
	case d.waive&WaiveNeeds == 0 && !d.mayFill(in.Name):
		// Some fields are not the actor's to fill, as the fee that is due is not the applicant's. WaiveNeeds, as used
		// for a form, skips this check.
		return d.refuseNotNeeded(in.Name)
	}

	// What the caller has found wrong with the text says more than that it has the wrong type.
	if !in.FieldError.IsZero() {
		return d.refuse(casefile.CodeNeeds, textFieldError(field.Title, in.FieldError), in.Name)
	}
	if in.IsUnreadable {
		return d.refuse(casefile.CodeNeeds, textUnreadable(field), in.Name)
	}

	fieldValue, ok := parseInput(field, in)
	if !ok {
		return d.refuse(casefile.CodeNeeds, textIllTyped(field), in.Name)
	}
	if fieldErr := d.brokenLimit(field, in); !fieldErr.IsZero() {
		return d.refuse(casefile.CodeNeeds, textOutOfLimits(field, fieldErr), in.Name)
	}

	draft.Data = casefile.Upsert(draft.Data, fieldValue.Name, fieldValue, casefile.NameOfFieldValue)
	return nil
}

// brokenLimit says which limit of its field a well-typed input breaks, or returns the zero Text.
func (d *env) brokenLimit(field *procedure.Field, in *journal.Input) i18n.Text {
	// A replay lacks the text of a personal value. What a parent passes on was accepted there, and a refusal would
	// leave it waiting for a child that nobody can open.
	if in.Text == "" || d.cmd.Actor == journal.Parent {
		return i18n.Text{}
	}
	return field.CheckLimits(in.Text)
}

// copyDocument adds to the draft a document that the command hands in.
func (d *env) copyDocument(e *journal.Entry, doc journal.Document) error {
	switch {
	case !d.isKnownDocument(doc.Name):
		return d.refuseUnknown(textNoDocument(d.m, doc.Name), doc.Name)
	case journal.FindDocument(e.Documents, doc.Name) != nil:
		return d.refuse(casefile.CodeNeeds, textGivenTwice(d.titleOf(doc.Name)), doc.Name)
	case doc.Commitment.IsZero():
		return d.refuseNotNeeded(doc.Name)
	}

	e.Documents = casefile.Upsert(e.Documents, doc.Name, doc, casefile.NameOfDocument)
	d.markUnchanged(e, d.cmd.Unchanged)
	return nil
}

// markUnchanged sets Entry.Unchanged to those of the draft's documents that have one of the names.
func (d *env) markUnchanged(e *journal.Entry, names []string) {
	if d.isEdition4() {
		return
	}

	e.Unchanged = nil
	for _, document := range e.Documents {
		if slices.Contains(names, document.Name) {
			e.Unchanged = append(e.Unchanged, document.Name)
		}
	}
}

// copyLacks adds to the draft the names of the documents that the command requests, sorted and each once.
func (d *env) copyLacks(e *journal.Entry) error {
	for _, name := range d.cmd.Lacks {
		if !d.isKnownDocument(name) && journal.FindDocument(e.ExtraDocuments, name) == nil {
			return d.refuse(casefile.CodeNeeds, textNoDocument(d.m, name), procedure.NeedLacks)
		}
	}

	e.Lacks = append(e.Lacks, d.cmd.Lacks...)
	slices.Sort(e.Lacks)
	e.Lacks = slices.Compact(e.Lacks)
	return nil
}

// isKnownDocument reports whether the procedure declares a document, or an earlier request added it to the case.
func (d *env) isKnownDocument(name string) bool {
	return d.m.Document(name) != nil || d.c.HasExtraDocument(name)
}

// mayFill reports whether the actor may give the input with a name. Only a field can be closed to them.
func (d *env) mayFill(name string) bool {
	field := d.m.Field(name)
	if field == nil {
		return true
	}

	switch d.cmd.Actor {
	case journal.Applicant:
		return field.MayFill(procedure.ByApplicant)
	case journal.Parent:
		return field.MayFill(procedure.ByParent)
	}
	return field.MayFill(procedure.ByOffice)
}

// isAnsweredForApplicant reports whether the actor is the applicant, and name is the field that markOnline sets.
func (d *env) isAnsweredForApplicant(name string) bool {
	field := d.m.Field(name)
	return d.cmd.Actor == journal.Applicant && field != nil && field.IsOnline()
}

// markOnline sets the boolean [procedure.Online], if there is one, in the draft of an opening that the applicant makes
// themselves. A personal field would need a commitment, which a decision cannot make.
func (d *env) markOnline(draft *journal.Entry) {
	if d.c.Started() || !d.isAnsweredForApplicant(procedure.Online) {
		return
	}

	if !d.m.Field(procedure.Online).Personal {
		online := journal.FieldValue{Name: procedure.Online, Value: procedure.Value{Type: procedure.Boolean, Int: 1}}
		draft.Data = casefile.Upsert(draft.Data, online.Name, online, casefile.NameOfFieldValue)
	}
}

// checkRequired refuses the command if it lacks a need that is not optional.
func (d *env) checkRequired(needs []procedure.Need) error {
	if d.waive&WaiveNeeds != 0 {
		return nil
	}

	var missing []string
	for _, need := range needs {
		isExcused := need.Optional || d.isSpared(need.Name) || d.isAnsweredForApplicant(need.Name)
		if !isExcused && !d.hasInput(need.Name) {
			missing = append(missing, need.Name)
		}
	}
	if len(missing) > 0 {
		return d.refuseMissing(missing...)
	}
	return nil
}

// hasInput reports whether the command carries anything under the name, even something faulty.
func (d *env) hasInput(name string) bool {
	if casefile.HasKey(d.cmd.FieldErrors, name) {
		return true
	}
	if name == procedure.NeedLacks {
		return len(d.cmd.Lacks) > 0 || casefile.HasKey(d.cmd.FieldErrors, casefile.ItemsName)
	}
	return slices.ContainsFunc(d.cmd.Inputs, func(in journal.Input) bool { return in.Name == name }) ||
		journal.FindDocument(d.cmd.Documents, name) != nil
}

// checkBranchNeeds checks that the command carries what the chosen branch needs, and
// nothing that only another branch lists.
func (d *env) checkBranchNeeds(way route) error {
	if d.waive&WaiveNeeds != 0 {
		return nil
	}

	transition := way.transition
	needs := needsOfCommand(d.m, d.c, d.cmd, transition, currentNeeds(d.m, d.c, transition, way.branch.Needs))
	refused := d.checkRequired(needs)

	for i := range transition.Branches {
		for _, need := range transition.Branches[i].Needs {
			isAccepted := way.needs(need.Name) || procedure.HasNeed(needs, need.Name) || transition.IsReasonForNumber(need.Name)
			if d.hasInput(need.Name) && !isAccepted {
				refused = joinRefusals(refused, d.refuseNotNeeded(need.Name))
			}
		}
	}
	return refused
}

// needsFutureDates reports whether the dates given with the move must be in the future.
func needsFutureDates(trans *procedure.Transition) bool {
	return trans.Suspends != nil || trans.MayIssue(procedure.Apology)
}

// checkFutureDates checks that the draft's dates and instants are not in the past, if the move demands that. A date
// lasts until its 24:00. A personal value is not checked, because the draft has only its commitment.
func (d *env) checkFutureDates(e *journal.Entry, trans *procedure.Transition) (refused error) {
	// The date of an apology is the new one promised to the applicant, and that of a suspension may say when the case
	// resumes, so neither may be in the past. Other moves may record dates that have passed.
	if !needsFutureDates(trans) {
		return nil
	}

	for i := range e.Data {
		fieldValue := &e.Data[i]
		isPast := false
		switch fieldValue.Value.Type {
		case procedure.Date:
			date, _ := calendar.ParseDate(fieldValue.Value.Text) // parseValue has checked the text
			isPast = date < d.cal.DateOf(e.At)
		case procedure.Instant:
			isPast = !fieldValue.Value.Time.After(e.At)
		}

		if isPast {
			refused = joinRefusals(refused, d.refuse(casefile.CodePastDate, textPastDate(d.titleOf(fieldValue.Name)), fieldValue.Name))
		}
	}
	return refused
}

// checkAmount refuses an amount that an extension does not allow.
func (d *env) checkAmount(amount calendar.Limit, extension *procedure.Extension) error {
	// The amount is compared with the declared one by its N, so it must count in the same kind of unit. It may have no
	// cut-off, because the extended limit keeps its own.
	allowed := extension.Limit
	isWellFormed := amount.Check() == nil && amount.CutOff == 0
	if isWellFormed && amount.Unit.Kind() == allowed.Unit.Kind() && amount.N <= allowed.N {
		return nil
	}

	refusal := d.refuse(casefile.CodeTimer, textBadAmount(d.titleOf(extension.Timer), extension), extension.Timer)
	return blame(withArg(refusal, "limit", allowed.String()), casefile.ExtendPrefix+extension.Timer, casefile.Invalid)
}

// checkAmounts checks the command's extensions. Each must name a timer that the move extends and, unless it gives a
// date, be of the declared kind and not exceed the declared amount. All extended timers must be active.
func (d *env) checkAmounts(trans *procedure.Transition) (refused error) {
	for _, amount := range d.cmd.Amounts {
		switch extension := trans.Extension(amount.Timer); {
		case extension == nil:
			refused = joinRefusals(refused, d.refuseAmount(textBadAmount(d.titleOf(amount.Timer), nil), amount.Timer))
		case amount.Until == 0: // amountUntil checks a date
			refused = joinRefusals(refused, d.checkAmount(amount.Limit, extension))
		}
	}
	if refused != nil {
		return refused
	}

	// The move extends a timer even if the command gives no amount for it. A timer that has not started, and so has no
	// timer, or one that has stopped, has no running limit to extend.
	for i := range trans.Extends {
		timer := trans.Extends[i].Timer
		if t := d.c.Timer(timer); t == nil || !t.Active {
			return d.refuse(casefile.CodeTimer, textTimerInactive(d.titleOf(timer)), timer)
		}
	}
	return nil
}

// checkExtensionDates refuses the dates until which the move cannot extend its timers. Taking the move finds them too,
// so this is only needed for a command that is refused before that.
func (d *decider) checkExtensionDates(trans *procedure.Transition) (refused error) {
	for _, amount := range d.cmd.Amounts {
		extension := trans.Extension(amount.Timer)
		timer := d.c.Timer(amount.Timer)
		if amount.Until == 0 || extension == nil || timer == nil || !timer.Active {
			continue
		}

		_, err := d.amountUntil(timer, extension, amount.Until)
		refused = joinRefusals(refused, err)
	}
	return refused
}

// maxTextBytes bounds the text of a value. It leaves room for the longest string, whatever its characters.
const maxTextBytes = procedure.MaxLength * utf8.UTFMax

// personalNumberDigits is the length of a personal identification number (Luật Căn cước 2023, art. 12).
const personalNumberDigits = 12

// parseInput converts an input to its field's type. A personal value becomes its commitment.
func parseInput(f *procedure.Field, in *journal.Input) (journal.FieldValue, bool) {
	if !f.Personal {
		value, ok := parseValue(f, in.Text)
		return journal.FieldValue{Name: f.Name, Value: value}, ok
	}

	// The text is not in the journal, so an auditor repeats the decision without it.
	fieldValue := journal.FieldValue{Name: f.Name, Commitment: in.Commitment}
	if in.Text != "" {
		if _, ok := parseValue(f, in.Text); !ok {
			return fieldValue, false
		}
	}
	return fieldValue, !fieldValue.Commitment.IsZero()
}

// isFeePaid reports whether a field is the standard one for what was paid. Unlike other amounts, that cannot be
// negative. A procedure that declares the name with another type means something else by it.
func isFeePaid(field *procedure.Field) bool {
	return field.Name == procedure.FeePaid && field.Type == procedure.Money
}

// parseValue parses text as a value of the field's type.
func parseValue(field *procedure.Field, text string) (procedure.Value, bool) {
	value := procedure.Value{Type: field.Type}
	// No type has an empty value; a field without a value is left out of the command. Text that is not valid UTF-8
	// could not be read back from the journal.
	if text == "" || len(text) > maxTextBytes || !utf8.ValidString(text) {
		return procedure.Value{}, false
	}

	ok := true
	switch field.Type {
	case procedure.Integer, procedure.Money:
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return procedure.Value{}, false
		}
		value.Int = n
		// "+1" and "01" are refused only for strictness. Their value is clear, and a replay does not need the check:
		// as for a decimal or an instant, it parses the normalised text that Datum.Input gives.
		isCanonical := strconv.FormatInt(n, 10) == text
		isNegativeFee := n < 0 && isFeePaid(field)
		ok = isCanonical && !isNegativeFee
	case procedure.Decimal:
		value.Text, ok = procedure.ParseDecimal(text)
	case procedure.PersonalNumber:
		value.Text = text
		ok = len(text) == personalNumberDigits && strings.Trim(text, "0123456789") == ""
	case procedure.Boolean:
		ok = text == "true" || text == "false"
		if text == "true" {
			value.Int = 1
		}
	case procedure.Date:
		value.Text = text
		_, ok = calendar.ParseDate(text)
	case procedure.Instant:
		at, err := time.Parse(time.RFC3339Nano, text)
		if err != nil {
			return procedure.Value{}, false
		}
		value.Time = calendar.Truncate(at)
	case procedure.Enum:
		value.Text = text
		ok = slices.Contains(field.Values, text)
	default:
		value.Text = text
	}
	if !ok {
		return procedure.Value{}, false
	}
	return value, true
}
