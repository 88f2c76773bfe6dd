package command

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/upload"
	"github.com/motcua/motcua/engine/store"
)

// inputConverter converts the untyped values of Command.Input into the typed fields of a [decider.Command].
//
// An invalid value does not cause an error here, but is recorded in that command as a field error. The decider can then
// check the actor's rights first, and report all invalid values together. The methods fail only if they cannot generate
// the random salt for hashing a personal value.
type inputConverter struct {
	*submission
	file    *casefile.Case
	machine *procedure.Machine
	zone    calendar.Zone
	out     *decider.Command
}

// add converts one input value and stores it in c.out. The key determines whether the value is a built-in parameter, a
// field of the procedure, or a document.
func (c *inputConverter) add(key string, value input.Value) error {
	// In three kinds of command, a built-in parameter takes precedence over a field or document of the same name:
	//
	//   - a ruling, in which a unit head decides who is responsible for a delay
	//   - a command that makes, extends or recalls a request to another office
	//   - a payment, or a request for a refund
	isOfRuling := c.out.Ruling != nil && isRulingValue(key)
	isOfRequest := journal.ManagesRequest(c.cmd.Event) && (key == casefile.RequestName || key == casefile.RequestDue)

	takesSum := c.cmd.Event == journal.EventPay || journal.HasEffect(c.cmd.Event, journal.ApprovesRefund)

	switch {
	case isOfRuling || isOfRequest:
		c.addBuiltin(key, value)
	case key == casefile.AmountName && takesSum:
		c.addSum(value)
	case key == casefile.ReferenceName && c.cmd.Event == journal.EventPay:
		return c.addValue(procedure.NeedReason, value)
	case key == journal.DistrictName && c.cmd.Event == journal.EventTransfer:
		c.out.District = strings.TrimSpace(value.Text())
		c.addFieldErrorOf(key, cmp.Or(value.FieldError(false), c.districtFieldErrors[key]))
	case !c.takes(key):
		c.out.FieldErrors = append(c.out.FieldErrors, casefile.FieldError{Key: key, Problem: casefile.NotAccepted})
	case c.listOf(key) != nil: // see addLists
	case key == procedure.NeedLacks:
		c.addFieldErrorOf(key, value.FieldError(true))
		c.out.Lacks = append(c.out.Lacks, value.Texts...)
	case key == casefile.ItemsName:
		return c.addExtraDocuments(value)
	case key == procedure.NeedReason || c.machine.Field(key) != nil:
		return c.addValue(key, value)
	case isBuiltinKey(key):
		c.addBuiltin(key, value)
	case c.isDocument(key, value):
		return c.addDocument(key, value)
	default: // an unknown name, which the decider refuses, perhaps with a suggestion
		c.out.Inputs = append(c.out.Inputs, journal.Input{Name: key})
	}
	return nil
}

// addFieldErrorOf records that the input value with the given key is invalid. It does nothing if fieldErr is zero.
func (c *inputConverter) addFieldErrorOf(key string, fieldErr i18n.Text) {
	if !fieldErr.IsZero() {
		c.out.FieldErrors = append(c.out.FieldErrors, casefile.FieldError{
			Key: key, Problem: casefile.Invalid, Reason: fieldErr,
		})
	}
}

// isBuiltinKey reports whether an input key is reserved by the engine, and so means the same in every procedure.
func isBuiltinKey(key string) bool {
	return procedure.IsReservedKey(key) || key == casefile.NotPaidName ||
		key == casefile.PaymentName || key == casefile.PaidThenName ||
		strings.HasPrefix(key, casefile.ExtendPrefix) || strings.HasPrefix(key, casefile.UnitPrefix)
}

// takes reports whether the command may have an input with the given key. It rejects keys that do not suit the event or
// the sender. For example, only a command that voids a case may name the case that it duplicates. Whether the
// procedure's own fields and documents suit a transition is left to the decider.
//
// The event is empty when the caller lists all available actions. The keys of every event are then accepted.
func (c *inputConverter) takes(key string) bool {
	event := c.cmd.Event
	isAnyOf := func(events ...string) bool { return event == "" || slices.Contains(events, event) }
	// A procedure may declare a transition with the name of a built-in event.
	isTransition := journal.BuiltinTitle(event).IsZero() || c.machine.Event(event) != nil

	switch {
	case c.erase != nil: // an erasure accepts only what to erase and why
		return key == casefile.FieldName || key == procedure.NeedReason
	case c.isFromOutside && isBuiltinKey(key): // an applicant may not choose the next unit, for example
		return key == procedure.NeedReason
	case key == casefile.FieldName:
		return isAnyOf(journal.EventErase, eventExtend)
	case key == casefile.AnswerName:
		return isAnyOf(journal.EventAcceptAnswer, journal.EventReturnAnswer)
	case key == casefile.DuplicateOfName:
		return event == "" || journal.HasEffect(event, journal.CancelsCase)
	case key == casefile.NotPaidName:
		return event == "" || journal.HasEffect(event, journal.MayUndoPayment)
	case key == casefile.PaymentName:
		return event == "" || journal.HasEffect(event, journal.ReplacesValues)
	case key == casefile.PaidThenName:
		return event == "" || journal.HasEffect(event, journal.MovesReceipt|journal.MovesResult)
	case key == casefile.OfficerName:
		return isTransition ||
			isAnyOf(journal.EventAssign, journal.EventAsk, journal.EventAdmit, journal.EventExclude, journal.EventLift)
	case key == casefile.UnitName:
		return isTransition || isAnyOf(journal.EventForward) || journal.ManagesRequest(event)
	case key == casefile.StatedName:
		return isTransition || journal.IsCorrection(event)
	case strings.HasPrefix(key, casefile.UnitPrefix):
		return isTransition
	}
	return true
}

// addBuiltin parses the value of an input key that the engine defines, such as the officer or unit to assign, and
// stores it in c.out. It records a field error if the value is malformed or is a list.
//
// The switch omits the keys that other functions have already read, such as the name of a value to erase.
func (c *inputConverter) addBuiltin(key string, value input.Value) {
	if fieldErr := value.FieldError(false); !fieldErr.IsZero() {
		c.addFieldErrorOf(key, fieldErr)
		return
	}

	text := value.Text()
	timer, isAmount := strings.CutPrefix(key, casefile.ExtendPrefix)
	child, isChildUnit := strings.CutPrefix(key, casefile.UnitPrefix)
	switch {
	case isAmount:
		c.addFieldErrorOf(key, c.addAmount(timer, value))
	case isChildUnit:
		c.out.Units = append(c.out.Units, decider.ChildUnit{Child: child, Unit: text})
	case key == casefile.UnitName:
		c.out.Unit = text
		if journal.ManagesRequest(c.cmd.Event) { // the decider reads the unit to ask from Request
			c.out.Request.Unit = text
		}
	case key == casefile.OfficerName:
		c.out.Officer = text
	case key == casefile.AnswerName:
		c.out.Answer = c.entryNumberOf(key, value)
	case key == casefile.PaymentName:
		c.out.Payment = c.entryNumberOf(key, value)
	case key == casefile.StatedName:
		c.addFieldErrorOf(key, c.addStated(text))
	case key == casefile.NotPaidName:
		c.out.NotPaid = c.replyOf(key, value) == journal.Yes
	case key == casefile.PaidThenName:
		c.out.PaidThen = c.replyOf(key, value)
	case key == casefile.RequestName:
		c.out.Request.Name = strings.TrimSpace(text)
	case key == casefile.RequestDue:
		due, ok := c.dateOf(value)
		if !ok {
			c.addFieldErrorOf(key, i18n.T("enter a date such as 2026-04-30"))
			return
		}
		c.out.Request.Due = due
	}
}

// entryNumberOf parses value as the sequence number of an entry. It records a field error for key if that fails.
func (c *inputConverter) entryNumberOf(key string, value input.Value) int64 {
	seq, err := strconv.ParseInt(value.TextAs(procedure.Integer), 10, 64)
	if err != nil {
		c.addFieldErrorOf(key, i18n.T("enter the number of an entry in the case's history"))
		return 0
	}
	return seq
}

// replyOf parses value as true or false. It records a field error for key if that fails.
func (c *inputConverter) replyOf(key string, value input.Value) journal.Reply {
	switch value.TextAs(procedure.Boolean) {
	case "true":
		return journal.Yes
	case "false":
		return journal.No
	}
	c.addFieldErrorOf(key, i18n.T("enter true or false"))
	return ""
}

// addSum parses value as the amount of a payment or a refund, and stores it in c.out.Sum.
func (c *inputConverter) addSum(value input.Value) {
	field := &procedure.Field{Name: casefile.AmountName, Type: procedure.Money}
	in := c.valueOfField(field, value)
	sum, isValid := field.Parse(in.Text)
	if !isValid || in.IsUnreadable || !value.FieldError(false).IsZero() || sum.Int <= 0 {
		c.addFieldErrorOf(field.Name, i18n.T("enter a whole amount above zero, such as 150000"))
		return
	}
	c.out.Sum = sum.Int
}

// addRemovals adds an input to c.out for each field that Command.Clear names.
func (c *inputConverter) addRemovals() {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(c.cmd.Clear))) {
		_, isGiven := c.input[name]
		switch {
		case c.listOf(name) != nil: // see addLists
		case isGiven:
			c.addFieldErrorOf(name, i18n.T("either give a new value or remove the old one, not both"))
		case name == procedure.NeedReason || c.machine.Document(name) != nil:
			c.addFieldErrorOf(name, i18n.T("only the value of a field can be removed"))
		default: // the decider refuses an unknown name
			c.out.Inputs = append(c.out.Inputs, journal.Input{Name: name, IsRemoval: true})
		}
	}
}

// staleDueDays is how long ago a due date must have passed for checkDueDates to take it for a mistyped year.
const staleDueDays = 90

// checkDueDates rejects a new due date that passed long ago, because the case would be late at once. A case that is
// entered late, with its time of receipt, may have such a date. Call checkDueDates after adding all the input.
func (c *inputConverter) checkDueDates(cal *calendar.Calendar) {
	if journal.HasEffect(c.cmd.Event, journal.ReplacesValues) || (c.opening != nil && c.opening.Received != "") {
		return
	}
	for _, in := range c.out.Inputs {
		date, isDate := calendar.ParseDate(in.Text)
		isStale := isDate && date < cal.DateOf(c.now)-staleDueDays
		if isStale && c.machine.IsDueDate(in.Name) && c.file.Value(in.Name).Text != in.Text {
			c.addFieldErrorOf(in.Name, i18n.T("%s passed long ago; check the year", c.zone.FormatDate(date)))
		}
	}
}

// checkAnswerDate rejects a date that gives a unit too little time for its opinion. Call it after adding all the input.
func (c *inputConverter) checkAnswerDate(cal *calendar.Calendar) {
	request := c.out.Request
	if c.cmd.Event != journal.EventRequestAsk || request.Due == 0 {
		return
	}
	if first := decider.EarliestAnswerDate(c.machine, cal, request.Name, c.now); request.Due < first {
		c.addFieldErrorOf(casefile.RequestDue,
			i18n.T("the office has five working days to answer, so enter %s or a later date", c.zone.FormatDate(first)))
	}
}

// dateOf parses value as a date such as 2026-04-30, and reports whether it succeeded. If the command is Localised
// (typed by a person), it also accepts the district's local date format.
func (c *inputConverter) dateOf(value input.Value) (calendar.Date, bool) {
	text := strings.TrimSpace(value.TextAs(procedure.Date))
	if date, ok := c.readTyped(procedure.Date, text, c.zone); ok && c.cmd.Localised {
		text = date
	}
	return calendar.ParseDate(text)
}

// addStated parses text as the time to which a command backdates something, such as the arrival of papers, and stores
// it in c.out.Stated. It returns an error message if text is malformed, or is a local time that is skipped when the
// clocks go forward. Otherwise it returns the zero Text.
func (c *inputConverter) addStated(text string) (fieldErr i18n.Text) {
	if err := calendar.CheckSkipped(text, c.zone); err != nil {
		return i18n.ErrorText(err)
	}
	stated, ok := calendar.ParseInstant(text, c.zone)
	if !ok {
		return i18n.T("enter a date and time such as 2026-03-02T09:00")
	}

	c.out.Stated = stated
	return i18n.Text{}
}

// addAmount parses how far to extend the named timer, and appends the result to c.out.Amounts. The value is a duration,
// a number of days, or a new due date. In a correction it can also be "none" (or the Vietnamese "không"), which removes
// an extension. addAmount returns an error message if the value is invalid, and otherwise the zero Text.
//
//i18n:keep vocabulary
func (c *inputConverter) addAmount(timer string, value input.Value) (fieldErr i18n.Text) {
	isNone := slices.Contains([]string{"none", "không"}, strings.ToLower(strings.TrimSpace(value.Text())))
	until, isDate := c.dateOf(value)
	days, isDays := c.daysOf(timer, value)

	amount := decider.Amount{Timer: timer}
	switch {
	case isNone && journal.HasEffect(c.cmd.Event, journal.ChangesExtension):
		// An amount with neither a date nor a limit removes the extension.
	case isDays:
		amount.Limit = days
	case isDate:
		amount.Until = until
	default:
		limit, err := calendar.ParseLimit(value.Text())
		if err != nil {
			return i18n.T("%v; or give the new due date, like 2026-04-30", err)
		}
		amount.Limit = limit
	}

	c.out.Amounts = append(c.out.Amounts, amount)
	return i18n.Text{}
}

// addValue converts the value of a procedure's field, or the command's reason, and appends it to c.out.Inputs. A
// personal value also gets a salted hash for the journal, and is added to c.private to be stored separately.
func (c *inputConverter) addValue(name string, value input.Value) (err error) {
	converted := journal.Input{Name: name, Text: value.Text(), FieldError: value.FieldError(false)}
	field := c.machine.Field(name) // nil if the value is the reason
	switch {
	case !converted.FieldError.IsZero(): // the value is not a single text, so there is nothing more to check
	case field != nil:
		converted = c.valueOfField(field, value)
	default: // check the reason against the default limits for text
		converted.FieldError = (&procedure.Field{Type: procedure.String}).CheckLimits(converted.Text)
	}

	// Journals cannot be erased, so they hold only a salted hash of a personal value. A reason counts as personal,
	// because free text may name anybody.
	if isPersonal := field == nil || field.Personal; isPersonal {
		// Store the reason for an erasure under a separate name, so that it survives when the case's other reasons are
		// erased.
		storedAs := name
		if c.erase != nil {
			storedAs = record.ErasureName
		}
		converted.Commitment, err = c.conceal(storedAs, []byte(converted.Text))
		if err != nil {
			return err
		}
	}

	c.out.Inputs = append(c.out.Inputs, converted)
	return nil
}

// valueOfField converts value to the standard text form that the decider parses for field's type. For example, a local
// time becomes an RFC 3339 timestamp. Any problem is reported in the result's FieldError or IsUnreadable.
func (c *inputConverter) valueOfField(field *procedure.Field, value input.Value) journal.Input {
	converted := journal.Input{Name: field.Name, Text: value.TextAs(field.Type)}

	// Check for a mistyped telephone number, or a local time that does not exist because the clocks went forward. Do
	// this first, because conversion would turn such a time into a valid one.
	converted.FieldError = fieldErrorOf(field, converted.Text, c.zone)
	// A field can name a district. readDistricts has already checked such names, so report any error that it found.
	if fieldErr, isFaulty := c.districtFieldErrors[districtconfig.DiagnosticKey(field.Name, converted.Text)]; isFaulty {
		converted.FieldError = fieldErr
	}
	// If a person typed the input (Localised), an upload id here means that they mistook the field for a document. A
	// program may send any text.
	if _, isDocument := filesOf(value); isDocument && c.cmd.Localised {
		converted.FieldError = i18n.T("this is a field, not a document; enter a value instead of a file")
	}

	switch {
	case c.cmd.Localised && value.WasText(): // typed by a person, in the notation of their language and district
		if c.isOnPage && field.Type == procedure.Decimal {
			converted.FieldError = cmp.Or(converted.FieldError, i18n.AmbiguousNumber(converted.Text, c.lang))
		}
		if text, ok := c.readTyped(field.Type, converted.Text, c.zone); ok {
			converted.Text = text
		} else {
			converted.IsUnreadable = true
		}
	case field.Type == procedure.Instant: // a time without an offset is in the district's time zone
		// Leave an unparsable time unchanged, for the decider to check.
		if at, ok := calendar.ParseInstant(converted.Text, c.zone); ok {
			converted.Text = at.Format(time.RFC3339Nano)
		}
	}
	return converted
}

// isDocument reports whether an input that is not a field should be treated as a document. That is so if key names a
// document, or if value looks like a document, such as a list of upload ids.
func (c *inputConverter) isDocument(key string, value input.Value) bool {
	_, isExtraDocument := journal.ExtraDocumentTitle(key)
	_, hasFiles := filesOf(value)
	return c.machine.Document(key) != nil || isExtraDocument || hasFiles
}

// filesOf parses value as a list of upload ids, and returns the files that they identify. For "on_paper", which marks a
// document that was handed in on paper, it returns no files and true. For any other value, ok is false.
func filesOf(value input.Value) (files []record.File, ok bool) {
	return upload.Parse(strings.Join(value.Texts, ","))
}

// files yields each uploaded file in the command's input, with its input key. It skips any list longer than
// [record.MaxFiles], which will be refused anyway, so that a caller cannot make the engine open thousands of files.
func (s *submission) files() iter.Seq2[string, record.File] {
	return func(yield func(string, record.File) bool) {
		for _, key := range s.input.Keys() {
			files, _ := filesOf(s.input[key]) // nil if the value is not a document
			if len(files) > record.MaxFiles {
				continue
			}
			for _, file := range files {
				if !yield(key, file) {
					return
				}
			}
		}
	}
}

// addDocument appends the named document to c.out.Documents, or records a field error if the document is invalid. The
// value lists the uploaded files, or says that the document was handed in on paper.
//
// The list of files is personal data. It is stored separately, through c.private, and the journal records a salted hash
// of it.
func (c *inputConverter) addDocument(name string, value input.Value) (err error) {
	// A document without files was handed in on paper, which only an officer can confirm.
	given, ok := filesOf(value)
	isOnPaper := len(given) == 0
	files := c.withFiled(name, given)
	fieldErr := c.fieldErrors[name] // set if checkAttachments or checkFileLimits rejected a file
	switch {
	case !ok:
		fieldErr = i18n.T("this is a document, so it needs a file")
	case len(given) > record.MaxFiles:
		fieldErr = i18n.T("a document can have at most %d files; join its pages into one PDF", record.MaxFiles)
	case len(files) > record.MaxFiles:
		fieldErr = i18n.T("a document can have at most %d files, and this one has %d already; join the new pages into one PDF, or hand them in on paper",
			record.MaxFiles, len(c.filed[name]))
	case isOnPaper && c.cmd.Actor == journal.Applicant:
		fieldErr = i18n.T("only an officer can mark a document as received on paper; upload a file, or bring the document to the desk")
	}
	if !fieldErr.IsZero() {
		c.addFieldErrorOf(name, fieldErr)
		return nil
	}

	list, public := record.EncodeFiles(files)
	document := journal.Document{Name: name, Files: public}
	if isOnPaper {
		document.Commitment, err = c.conceal(name, list)
		if err != nil {
			return err
		}
	} else {
		// Reuse the first file's salt instead of generating a new one. That salt is already secret, and is erased with
		// the list.
		salt := files[0].Salt
		document.Commitment = record.Commitment(salt, list)
		c.private = append(c.private, store.PrivateValue{Name: name, Salt: salt, Value: list})
	}

	c.out.Documents = append(c.out.Documents, document)
	return nil
}

// addExtraDocuments handles a command that asks the applicant for documents which the procedure does not declare. The
// value holds a free-text description of each. For each document, addExtraDocuments:
//
//   - generates a numbered name that is unique within the case
//   - stores the description as personal data
//   - adds the name to c.out.Lacks, the list of documents that the applicant must supply
func (c *inputConverter) addExtraDocuments(value input.Value) error {
	// A description is shown as the document's title, so it must be short and valid UTF-8.
	isUnfit := func(description string) bool {
		isTooLong := utf8.RuneCountInString(strings.TrimSpace(description)) > casefile.MaxItemLength
		return isTooLong || !utf8.ValidString(description)
	}
	fieldErr := value.FieldError(true)
	if len(value.Texts) > casefile.MaxItems || slices.ContainsFunc(value.Texts, isUnfit) {
		fieldErr = i18n.T("you can ask for at most 20 other documents, and describe each in at most 300 characters")
	}
	if !fieldErr.IsZero() {
		c.addFieldErrorOf(casefile.ItemsName, fieldErr)
		return nil
	}

	for i, description := range value.Texts {
		name := journal.ExtraDocumentName(c.file.ExtraDocuments + i + 1)
		commitment, err := c.conceal(record.ExtraDocumentWords(name), []byte(strings.TrimSpace(description)))
		if err != nil {
			return err
		}
		c.out.ExtraDocuments = append(c.out.ExtraDocuments, journal.Document{Name: name, Commitment: commitment})
		c.out.Lacks = append(c.out.Lacks, name)
	}
	return nil
}
