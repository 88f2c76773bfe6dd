package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// form describes the inputs of an option, in the order of needs. Those that needs does not list come last.
func (c *Case) form(option *decider.Option, needs []procedure.Need) view.Form {
	position := func(field decider.Field) int {
		return indexOrLen(needs, func(need procedure.Need) bool { return need.Name == field.Key() })
	}
	fields := slices.Clone(option.Fields)
	slices.SortStableFunc(fields, func(a, b decider.Field) int { return cmp.Compare(position(a), position(b)) })

	form := view.Form{}
	for i := range fields {
		field := c.formField(&fields[i])
		// Move is nil for a built-in command, whose reason is no part of a refusal.
		if field.Name == procedure.NeedReason && option.Transition != nil {
			field.Help = cmp.Or(c.refusalReasonHelp(option.Transition), c.noticeReasonHelp(option.Transition))
		}
		if field.Name == procedure.NeedReason {
			field.Help = strings.TrimSpace(field.Help + " " + c.questionHelp(option))
		}
		if field.Name == casefile.RequestDue && option.Event == journal.EventRequestAsk {
			field.Help = c.tr("The office gets at least five working days.")
		}
		if fields[i].IsDocument() {
			field.Help = strings.TrimSpace(field.Help + " " + c.earlierFilesHelp(option, field.Name))
		}

		if field.Name == procedure.NeedLacks && option.IsRepeat {
			field.Help = c.tr("You can ask once more, but only for documents that the applicant has just sent online.")
		}

		// EventHandBack and a repeated request are about documents that the case already has, so they cannot name new
		// ones.
		if field.Name == procedure.NeedLacks && option.Event != journal.EventHandBack && !option.IsRepeat {
			form = append(form, c.requestFields(field)...)
		} else {
			form = append(form, field)
		}
	}
	c.requireAddressForPost(form)
	return form
}

// requireAddressForPost marks the optional address of a form that can choose the post, if the case surely lacks one.
func (c *Case) requireAddressForPost(form view.Form) {
	address := form.Field(procedure.Address)
	isOptional := address != nil && !address.Required && !address.IsConditional
	if isOptional && form.Field(procedure.ResultBy) != nil {
		address.IsRequiredForPost = !c.File.Started() || (c.Recipient != nil && !c.Recipient.HasAddress)
	}
}

// requestFields returns the fields in which documents are requested: lacks for the known ones, and a list that names
// others in free text. If there is no known document to choose, that list takes the place of lacks.
func (c *Case) requestFields(lacks view.FormField) []view.FormField {
	// An officer's opening may name what the application lacks, but only among the declared documents.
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

// formField describes one input of an option's form.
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

	// asked.Type is set only for a value. A field that is not listed here, such as the next unit, stays a string.
	switch {
	case asked.Type != "":
		c.describeValue(&field, asked.Declared)
	case asked.IsDocument():
		c.describeDocument(&field, asked.HasFileLimits)
		field.NeedsFile = asked.NeedsFile
	case strings.HasPrefix(field.Name, casefile.ExtendPrefix):
		c.describeExtension(&field, asked.Granted)
	case field.Name == procedure.NeedReason:
		field.IsLong = true
		field.MaxLength = procedure.MaxLength
	case field.Name == procedure.NeedLacks:
		field.Type = view.TypeArray
	case field.Name == casefile.AnswerName:
		field.Type = view.TypeInteger
	}

	// Whoever records a payment must see what is owed. The form of an opening has no state yet, and so no fee to pay.
	if field.Name == procedure.FeePaid && c.File.Started() {
		if fee, written := c.FeeToPay(); fee != nil {
			field.Help = strings.TrimSpace(c.tr("The fee due is %s.", written) + " " + field.Help)
		} else if stated := c.Fee(); stated != "" {
			field.Help = strings.TrimSpace(c.tr("Fee:") + " " + stated + ". " + field.Help)
		}
	}

	// An empty text counts as absent, so a validator must refuse it too. A list of choices excludes it already.
	isFreeText := field.IsLong || (asked.Type == procedure.String && len(field.Choices) == 0)
	if isFreeText && field.Required {
		field.MinLength = max(field.MinLength, 1)
	}
	return field
}

// choiceTitle returns the title of a choice, or "". Package casefile knows neither the names of officers nor private
// values, so some titles are completed here.
func (c *Case) choiceTitle(asked *decider.Field, choice decider.Choice) string {
	title := choice.Title.In(c.Lang)

	switch asked.Key() {
	case casefile.OfficerName:
		return cmp.Or(c.NameAt(choice.Value, c.present()), title)
	case casefile.AnswerName:
		// The choice is the number of an answer's entry, as package casefile has formatted it, so it parses. Its
		// author cannot be named if the case was read without that entry.
		if seq, _ := strconv.Atoi(choice.Value); seq <= len(c.Entries) {
			return c.actor(&c.Entries[seq-1]) + ", " + title
		}
	case procedure.NeedLacks:
		if _, isExtra := journal.ExtraDocumentTitle(choice.Value); isExtra {
			return c.DocumentTitle(choice.Value)
		}
	}
	return title
}

// describeValue gives the field of a value its type, help and limits. declared is nil for a value of the engine's own.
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
		field.Choices = []view.Choice{{Value: "true", Title: c.tr("Yes")}, {Value: "false", Title: c.tr("No")}}
	case procedure.Date:
		field.Format = view.DateFormat
	case procedure.Instant:
		field.Format = view.DateTimeFormat
	case procedure.PersonalNumber:
		field.Pattern = "^[0-9]{12}$"
	}

	// The limits of a declared text are its length and its pattern. Those of any other value are Min and Max, if set.
	if field.ValueType == procedure.String && declared != nil {
		field.MinLength, field.MaxLength = declared.Length()
		field.Pattern = declared.AnchoredPattern()
		field.Limits = c.lengthSentence(field)
	} else {
		field.Limits = c.rangeSentence(field)
	}
}

// currency returns the unit of an amount of money. Money has no currency of its own, so there is one only in Viet Nam,
// and not if the title already names it.
func (c *Case) currency(title string) string {
	unit := c.tr("VND")
	if !c.Calendar().Zone().IsVietnam() || strings.Contains(title, "("+unit+")") {
		return ""
	}
	return unit
}

// lengthSentence states the declared bounds of a text. The bound that all texts have is not worth a sentence.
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

// rangeSentence states the bounds of a number, a date or a time.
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

// bound writes the bound of a field as people read it. It returns "" if there is none.
func (c *Case) bound(text, format string) string {
	if text == "" {
		return ""
	}

	// The engine has written the bound, so it parses.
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

// describeDocument makes a field take the files of a document. hasFileLimits is as in [decider.Field].
func (c *Case) describeDocument(field *view.FormField, hasFileLimits bool) {
	declared := c.Machine.Document(field.Name)
	if declared != nil {
		field.Help = declared.Help.In(c.Lang)
	} else {
		// An extra document is called by the words that asked for it. They are private, so package casefile lacks them.
		field.Title = c.DocumentTitle(field.Name)
	}

	// Signed is the document of the result or the refusal. The officer is told why it needs a file.
	isOnline := c.Recipient != nil && c.Recipient.MayDownload && c.Recipient.ResultBy == procedure.ResultOnline
	if field.Name == procedure.Signed && isOnline {
		expected := c.tr("The applicant wants the result online, so attach its file.")
		field.Help = strings.TrimSpace(expected + " " + field.Help)
	}

	field.Type = view.TypeArray
	field.MaxItems = record.MaxFiles
	field.Accept = mapSlice(declared.FileTypes(), procedure.FileType.MediaType)
	field.MaxBytes = int64(declared.MaxFileSize())
	field.IsAwaited = slices.Contains(c.File.Lacks, field.Name)
	if hasFileLimits { // the limits bind only an applicant, so only their form states them in words
		field.Limits = c.tr("%s, up to %s each.", FileTypeNames(declared).In(c.Lang), declared.MaxFileSize().String())
	}
}

// FileTypeNames lists the types of file that a document accepts, as in "PDF, JPEG or PNG". The document is nil for an
// extra one.
func FileTypeNames(document *procedure.Document) i18n.Text {
	names := mapSlice(document.FileTypes(), func(t procedure.FileType) string { return strings.ToUpper(string(t)) })
	last := len(names) - 1
	if last == 0 {
		return i18n.Verbatim(names[0])
	}
	return i18n.T("%s or %s", strings.Join(names[:last], ", "), names[last])
}

// describeExtension states the most by which a field extends a time limit. granted is as in [decider.Field].
func (c *Case) describeExtension(field *view.FormField, granted calendar.Limit) {
	if granted != (calendar.Limit{}) {
		field.Granted = granted.Text().In(c.Lang)
	}

	// Not every language can be typed, so a translation is followed by the form that is always understood.
	most := field.Max
	if c.Lang.Known() != i18n.EN {
		limit, _ := calendar.ParseLimit(most) // package casefile has written it, so it parses
		most = limit.Text().In(c.Lang) + " (" + most + ")"
	}
	field.Limits = c.tr("At most %s.", most)
}
