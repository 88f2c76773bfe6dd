package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// form builds the input form for one of a user's options on the case, with titles and help texts. needs only sets the
// order of the fields. Fields that it does not list come last.
func (c *Case) form(option *decider.Option, needs []procedure.Need) view.Form {
	position := func(field decider.Field) int {
		return IndexOrLen(needs, func(need procedure.Need) bool { return need.Name == field.Key() })
	}
	fields := slices.Clone(option.Fields)
	slices.SortStableFunc(fields, func(a, b decider.Field) int { return cmp.Compare(position(a), position(b)) })

	form := view.Form{}
	for i := range fields {
		field := c.formField(&fields[i])
		switch {
		case field.IsList():
			c.addItems(&field)
		case fields[i].IsRemovable:
			field.Current, _ = c.textOfFieldValue(journal.FindFieldValue(c.File.Data, field.Name))
		case option.Transition != nil:
			field.Current = c.reusableValue(&fields[i], option.Transition)
		}
		field.IsDeadline = field.Format != "" && (journal.ManagesRequest(option.Event) || c.Machine.IsDeadline(field.Name))
		if field.Name == procedure.NeedReason {
			field.Help = c.helpForReason(option, field.Help)
		}
		c.explainMoney(&field, &fields[i], option)
		if field.Name == casefile.RequestDue && option.Event == journal.EventRequestAsk {
			field.Help = c.tr("The office that you ask gets at least five working days to answer.")
		}
		if fields[i].IsDocument() {
			field.IsReturned = c.isReturned(option.Transition, &fields[i])
			field.Help = strings.TrimSpace(field.Help + " " + c.earlierFilesHelp(option, &field))
		}

		if field.Name == procedure.NeedLacks && option.IsRepeat {
			field.Help = c.tr("You can request a supplement once more, but only about the documents that the applicant has just sent online.")
		}

		// When an officer chooses which documents to request from the applicant, also offer a free-text field for other
		// documents. Omit it when rejecting a wrong document or repeating a request, because both concern documents
		// that the case already has.
		if field.Name == procedure.NeedLacks && option.Event != journal.EventHandBack && !option.IsRepeat {
			form = append(form, c.requestFields(field)...)
		} else {
			form = append(form, field)
		}
	}
	c.requireAddressForPost(form)
	return form
}

// explainMoney adds help to field if it records or corrects money. asked is the decider's description of it.
func (c *Case) explainMoney(field *view.FormField, asked *decider.Field, option *decider.Option) {
	switch {
	case !c.File.Started(): // the case has no state yet, and so no fee to pay
	case field.Name == casefile.AmountName && asked.Declared == nil:
		field.Help, field.Limits = c.amountHelp(option.Event), ""
		if option.Event == journal.EventPay && c.current().Value(procedure.FeeDue).Type == procedure.Money {
			field.FeeDue = strconv.FormatInt(c.current().Owed(), 10)
		}
	case field.Name != procedure.FeePaid:
	case journal.HasEffect(option.Event, journal.ReplacesValues):
		field.Help = c.tr("Only for an amount that was mistyped: enter the case's total as it should be. If more was paid later, take a payment instead. If money is given back, refund it.")
	default:
		field.Help = strings.TrimSpace(c.feeHelp() + " " + field.Help)
		field.FeeDue = c.feeToCheck(c.current())
		if paid := c.File.TotalPaid(); paid > 0 {
			field.Min = strconv.FormatInt(paid, 10)
		}
	}
}

// helpForReason returns the help for the reason in an option's form, which says who will read it. help is the field's
// own.
func (c *Case) helpForReason(option *decider.Option, help string) string {
	isPrompt := option.Event == journal.EventRemind || option.Event == journal.EventAsk
	switch {
	case isPrompt && c.Machine.Confidential:
		return c.tr("No e-mail is sent about a confidential case. The officer sees this in their work list.")
	case option.Event == journal.EventRefer:
		return c.tr("Name the office that gets the case. The notice prints this, word for word.")
	case option.Transition != nil: // a built-in command has none
		help = cmp.Or(c.refusalReasonHelp(option.Transition), c.noticeReasonHelp(option.Transition))
	}
	return strings.TrimSpace(help + " " + c.questionHelp(option))
}

// fieldsOfOneAction describe a single action, such as one handover of a result, so a later action must not reuse them.
var fieldsOfOneAction = []string{
	procedure.SignedBy, procedure.ResultNumber, procedure.CollectedBy, procedure.PostalCode, procedure.FeePaid,
	procedure.Competent,
}

// reusableValue returns the value that the case already has for a field of a transition's form. It returns "" if there
// is none, if the value is personal and not loaded, or if the transition needs a new value, such as a later due date.
func (c *Case) reusableValue(asked *decider.Field, transition *procedure.Transition) string {
	isTime := asked.Type == procedure.Date || asked.Type == procedure.Instant
	setsNewDate := isTime && (c.Machine.Reads(asked.Name) || transition.MayIssue(procedure.Apology))
	if asked.Declared == nil || setsNewDate || asked.Declared.Computed != "" || slices.Contains(fieldsOfOneAction, asked.Name) {
		return ""
	}

	value := journal.FindFieldValue(c.File.Data, asked.Name)
	if value == nil {
		return ""
	}
	text, _ := c.textOfFieldValue(value)
	return text
}

// requireAddressForPost marks a form's optional address field as required for delivery by post, so that the result can
// be sent. It does so only if the form offers a choice of delivery, and the case is known to have no address yet.
func (c *Case) requireAddressForPost(form view.Form) {
	address := form.Field(procedure.Address)
	isOptional := address != nil && !address.Required && !address.IsConditional
	if isOptional && form.Field(procedure.ResultBy) != nil {
		address.IsRequiredForPost = !c.File.Started() || (c.Recipient != nil && !c.Recipient.HasAddress)
	}
}

// requestFields returns the form fields that an officer uses to ask the applicant for missing documents.
//
// lacks is a field for choosing among the documents that the procedure declares. The result normally holds that field,
// and a free-text field for other documents. If there is nothing to choose from, it holds only the free-text field. The
// form for opening an incomplete case gets no free-text field.
func (c *Case) requestFields(lacks view.FormField) []view.FormField {
	// When opening a case, an officer may mark only declared documents as missing.
	if !c.File.Started() && decider.MayOpenIncomplete(c.Machine) {
		return []view.FormField{lacks}
	}

	items := view.FormField{
		Name:      casefile.ItemsName,
		Title:     c.tr("Other documents"),
		Type:      view.TypeArray,
		MaxItems:  casefile.MaxItems,
		MaxLength: casefile.MaxItemLength,
	}
	if len(lacks.Choices) > 0 {
		return []view.FormField{lacks, items}
	}

	items.Required = lacks.Required
	items.IsConditional = lacks.IsConditional
	items.IsGiven = lacks.IsGiven
	return []view.FormField{items}
}

// formField converts one input that an action asks for into a form field for display, with its type, choices, limits
// and help text.
func (c *Case) formField(asked *decider.Field) view.FormField {
	field := view.FormField{
		Name:          asked.Key(),
		Title:         asked.Title.In(c.Lang),
		Type:          view.TypeString,
		Required:      asked.Need == decider.Required,
		Min:           asked.Min,
		Max:           asked.Max,
		ValueType:     asked.Type,
		IsConditional: asked.Need == decider.Conditional,
		IsGiven:       asked.Filled,
	}
	for _, choice := range asked.Choices {
		title := cmp.Or(c.choiceTitle(asked, choice), choice.Value)
		field.Choices = append(field.Choices, view.Choice{Value: choice.Value, Title: title})
	}

	// Only the case's data fields and similar values have a Type, so recognise the other inputs by name or kind. Any
	// input that is not listed here stays a string.
	switch {
	case asked.Type == procedure.List:
		c.describeList(&field, asked)
	case asked.Type != "":
		c.describeValue(&field, asked.Declared)
	case asked.IsDocument():
		c.describeDocument(&field, asked.HasFileLimits)
		field.NeedsFile = asked.NeedsFile
	case strings.HasPrefix(field.Name, casefile.ExtendPrefix):
		c.describeExtension(&field, asked)
	case field.Name == procedure.NeedReason:
		field.IsLong = true
		field.MaxLength = procedure.MaxLength
	case field.Name == procedure.NeedLacks:
		field.Type = view.TypeArray
	case field.Name == casefile.AnswerName:
		field.Type = view.TypeInteger
	}

	// The engine treats an empty text as missing, so make validators reject it too. A list of choices already excludes
	// it.
	isFreeText := field.IsLong || (asked.Type == procedure.String && len(field.Choices) == 0)
	if isFreeText && field.Required {
		field.MinLength = max(field.MinLength, 1)
	}
	return field
}

// choiceTitle returns the label for one choice in a form's selection field, or "" if it has none. Package decider,
// which lists the choices, has neither officers' names nor personal data, so choiceTitle fills those in.
func (c *Case) choiceTitle(asked *decider.Field, choice decider.Choice) string {
	title := choice.Title.In(c.Lang)

	switch asked.Key() {
	case casefile.OfficerName:
		return cmp.Or(c.NameAt(choice.Value, c.present()), title)
	case casefile.AnswerName:
		// The choice is an explanation that an officer gave, identified by its entry's sequence number. Add the
		// officer's name if that entry is loaded. The number always parses, because package decider formatted it.
		if seq, _ := strconv.Atoi(choice.Value); seq <= len(c.History.Written()) {
			return c.actor(c.History.Entries[seq-1].Recorded) + ", " + title
		}
	case procedure.NeedLacks:
		if _, isExtra := journal.ExtraDocumentTitle(choice.Value); isExtra {
			return c.DocumentTitle(choice.Value)
		}
	}
	return title
}

// longText is the smallest declared maximum length for which a text gets an input of several lines.
const longText = 1000

// describeValue sets the JSON type, help text and limits of a form field, based on field.ValueType. declared is the
// procedure's declaration of the field, or nil for a value that the engine itself asks for.
func (c *Case) describeValue(field *view.FormField, declared *procedure.Field) {
	if declared != nil {
		field.Help = declared.Help.In(c.Lang)
	}

	switch field.ValueType {
	case procedure.Integer:
		field.Type = view.TypeInteger
	case procedure.Money:
		field.Type = view.TypeInteger
		field.Unit = c.currency(field.Title)
	case procedure.Decimal:
		field.Type = view.TypeNumber
	case procedure.Boolean:
		field.Type = view.TypeBoolean
		if len(field.Choices) == 0 {
			field.Choices = []view.Choice{{Value: "true", Title: c.tr("Yes")}, {Value: "false", Title: c.tr("No")}}
		}
	case procedure.Date:
		field.Format = view.DateFormat
	case procedure.Instant:
		field.Format = view.DateTimeFormat
	case procedure.PersonalNumber:
		field.Pattern = "^[0-9]{12}$"
	}

	// A declared text is limited by length and pattern. Any other value is limited by Min and Max, if they are set.
	if field.ValueType == procedure.String && declared != nil {
		field.MinLength, field.MaxLength = declared.Length()
		field.IsLong = declared.Max != "" && field.MaxLength >= longText
		field.Pattern = declared.AnchoredPattern()
		field.Limits = c.lengthSentence(field)
	} else {
		field.Limits = c.rangeSentence(field)
	}
}

// currency returns the unit to show beside a form field for money, given the field's title. Amounts are stored without
// a currency, so the unit is "VND" in Viet Nam and "" elsewhere. It is also "" if the title already contains "(VND)".
func (c *Case) currency(title string) string {
	unit := c.tr("VND")
	if !c.Calendar().Zone().IsVietnam() || strings.Contains(title, "("+unit+")") {
		return ""
	}
	return unit
}

// lengthSentence returns a hint about the allowed length of a text field, such as "At most 50 characters." It returns
// "" if the field has only the default limits that apply to every text.
func (c *Case) lengthSentence(field *view.FormField) string {
	hasMin := field.MinLength > 1
	hasMax := field.MaxLength < procedure.MaxLength

	switch {
	case hasMin && field.MinLength == field.MaxLength:
		return c.tr("Exactly %d characters.", field.MinLength)
	case hasMin && hasMax:
		return c.tr("From %d to %d characters.", field.MinLength, field.MaxLength)
	case hasMin:
		return c.tr("At least %d characters.", field.MinLength)
	case hasMax:
		return c.tr("At most %d characters.", field.MaxLength)
	}
	return ""
}

// rangeSentence returns a hint about the allowed range of a number, date or time field, such as "From 1 to 10." It
// returns "" if there is no bound worth stating.
func (c *Case) rangeSentence(field *view.FormField) string {
	least := c.bound(field.Min, field.Format)
	most := c.bound(field.Max, field.Format)
	isTime := field.Format != ""

	switch {
	case least != "" && most != "":
		return c.tr("From %s to %s.", least, most)
	case least != "" && isTime:
		return c.tr("Not before %s.", least)
	case most != "" && isTime:
		return c.tr("Not after %s.", most)
	case least != "" && least != "0": // nobody needs to be told that a count or a fee is not negative
		return c.tr("At least %s.", least)
	case most != "":
		return c.tr("At most %s.", most)
	}
	return ""
}

// bound formats a form field's minimum or maximum for display, or returns "" if text is empty. The format parameter is
// [view.DateFormat], [view.DateTimeFormat], or "" for a number.
func (c *Case) bound(text, format string) string {
	if text == "" {
		return ""
	}

	// Parse errors are ignored, because the engine itself formatted the bound.
	zone := c.Calendar().Zone()
	switch format {
	case view.DateFormat:
		date, _ := calendar.ParseDate(text)
		return zone.FormatDate(date)
	case view.DateTimeFormat:
		at, _ := time.Parse(time.RFC3339Nano, text)
		return view.FormatTime(at, zone)
	}
	return i18n.Number(text).In(c.Lang)
}

// describeDocument sets up a form field for uploading a document, with the accepted file types and sizes. The field's
// Name must be the document's name. Set hasFileLimits if the types and sizes are enforced for this user, so that the
// field also states them in words.
func (c *Case) describeDocument(field *view.FormField, hasFileLimits bool) {
	declared := c.Machine.Document(field.Name)
	if declared != nil {
		field.Help = declared.Help.In(c.Lang)
	} else {
		// An officer can request a document that the procedure does not declare, by describing it in free text. That
		// text is the title. It is stored as personal data, so it must be looked up here.
		field.Title = c.DocumentTitle(field.Name)
	}

	// If the applicant wants to download the signed decision, tell the officer to attach its file.
	isOnline := c.Recipient != nil && c.Recipient.MayDownload && c.Recipient.ResultBy == procedure.ResultOnline
	if field.Name == procedure.Signed && isOnline {
		expected := c.tr("The applicant wants the result online, so attach its file.")
		field.Help = strings.TrimSpace(expected + " " + field.Help)
	}

	field.Type = view.TypeArray
	field.MaxItems = record.MaxFiles
	field.Accept = MapSlice(declared.FileTypes(), procedure.FileType.MediaType)
	field.MaxBytes = int64(declared.MaxFileSize())
	field.IsAwaited = slices.Contains(c.File.Lacks, field.Name)
	if hasFileLimits { // the limits apply only to applicants
		field.Limits = c.tr("%s, up to %s each.", FileTypeNames(declared).In(c.Lang), declared.MaxFileSize().String())
	}
}

// FileTypeNames lists the file types that a document accepts, as in "PDF, JPEG or PNG". Pass nil for a document that
// the procedure does not declare, to get the default types.
func FileTypeNames(document *procedure.Document) i18n.Text {
	names := MapSlice(document.FileTypes(), func(t procedure.FileType) string { return strings.ToUpper(string(t)) })
	last := len(names) - 1
	if last == 0 {
		return i18n.Verbatim(names[0])
	}
	return i18n.T("%s or %s", strings.Join(names[:last], ", "), names[last])
}

// describeExtension completes a form field in which an officer says how much to extend a time limit. It states the
// longest extension allowed (field.Max), the amounts to choose from, and any earlier extension that the form corrects.
func (c *Case) describeExtension(field *view.FormField, asked *decider.Field) {
	if asked.Granted != (calendar.Limit{}) {
		field.Granted = asked.Granted.Text().In(c.Lang)
	}
	most, _ := calendar.ParseLimit(field.Max) // the engine formatted it, so it always parses
	field.Limits = c.tr("At most %s.", most.Text())

	for _, extension := range asked.Extensions {
		choice := view.ExtensionChoice{Step: decider.LimitText(sla.Limit{Limit: extension.Step})}
		choice.Value = decider.LimitText(sla.Limit{Limit: extension.Amount})
		choice.Title = extension.Amount.Text().In(c.Lang)
		if !extension.Due.IsZero() {
			due := c.Calendar().Zone().FormatDate(c.Calendar().DueDate(extension.Due))
			if most.Unit == calendar.WorkingMinute || most.Unit == calendar.Minute { // several amounts end on one day
				due = c.FormatDue(extension.Due)
			}
			choice.Title = c.tr("extension::%s, until %s", choice.Title, due)
		}
		field.Extensions = append(field.Extensions, choice)
	}
}
