package render

import (
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// optionsText formats the commands that a user could send for a case. It first lists the commands that are possible
// now, each with its inputs. It then lists the other commands, each with the reason why it would be refused.
func optionsText(options view.Options, lang i18n.Lang) string {
	p := NewPrinter(lang)
	// Do not return early for an ended case, because it may still accept commands such as corrections.
	if options.IsEnded {
		p.Line("%s", p.Tr("The case has ended."))
	} else if len(options.Options) == 0 { // applicants see only their own commands, and may have none
		p.WriteString(p.Tr("There is nothing to do.\n"))
	}
	p.writeCaveat("", options.Caveat)
	if concerned := options.Concerned; concerned != nil && len(concerned.Named) > 0 {
		names := joinMapped(concerned.Named, ", ", func(named view.Choice) string { return named.Title })
		p.Line("%s", p.Tr("The case contains the names of these officers: %s.", names))
	}

	var refused Table
	for i := range options.Options {
		option := &options.Options[i]
		if option.Possible {
			p.writeOption(option)
		} else {
			refused.Row(option.Event, option.Title+": "+option.Refusal.Reason)
		}
	}

	if len(refused) > 0 {
		p.Line("%s", p.Tr("Not possible:"))
		p.Table("  ", 2, refused...)
	}
	return p.String()
}

// writeOption writes a command that the user can send for a case: its name, its title and a table of its inputs. If the
// option has a preview, it also writes what the command would change.
func (p *Printer) writeOption(option *view.Option) {
	p.Line("%s — %s", option.Event, option.Title)
	p.Table("  ", 3, mapSlice(option.Form, p.formFieldRow)...)
	for i := range option.Findings {
		p.Line("  → %s", p.Tr("answers the finding: %s", option.Findings[i].Message))
	}
	for _, value := range option.Computed {
		p.Line("  → %s: %s", value.Title, value.Value)
	}
	if option.Preview != nil {
		p.writeEffects(option.Preview.Effects)
	}
	if access := option.Access; access != nil && access.Notice != "" {
		p.Line("  → %s", access.Notice)
	}
	if access := option.Access; access != nil && access.Blocked != nil {
		p.Line("  → %s", access.Blocked.Message)
	}
}

// writeEffects writes a line for each change that a command makes, or would make, to a case.
func (p *Printer) writeEffects(effects []view.Effect) {
	for _, effect := range effects {
		p.Line("  → %s: %s", effect.Title, effect.Text)
	}
}

// formFieldRow returns the table row that describes one input of a command. The three cells are the input's name,
// whether it is required, and a description with the accepted values.
func (p *Printer) formFieldRow(field view.FormField) []string {
	var need string
	switch {
	case field.IsGiven: // checked first, because even a required input then needs nothing more
		need = p.Tr("provided")
	case field.Required:
		need = p.Tr("required")
	case field.IsConditional:
		need = p.Tr("depends on other fields")
	default:
		need = p.Tr("optional")
	}

	about := field.Title
	if choices := p.fieldChoices(&field); len(choices) > 0 {
		about += ": " + strings.Join(choices, ", ")
	}
	if advice := strings.TrimSpace(field.Limits + " " + field.Help); advice != "" {
		about += ". " + advice
	}
	return []string{field.Name, need, about}
}

// fieldChoices describes the values that an input of a command accepts. If the input's type has a format hint, such as
// "a date, such as 2026-12-24", the hint is the only element. Otherwise the result lists the input's allowed values, if
// any.
func (p *Printer) fieldChoices(field *view.FormField) []string {
	if single := field.Columns.Field(""); single != nil && len(single.Choices) > 0 {
		return p.fieldChoices(single)
	}
	if field.IsList() { // the cells of a new item
		return mapSlice(field.Columns, func(column view.FormField) string {
			cell := procedure.Cell{List: field.Name, Item: field.NextItem, Column: column.Name}
			return cell.String() + textIf(!column.Required, "?") + " (" + column.Title + ")"
		})
	}
	if howToType := field.ValueType.TypedText(); !howToType.IsZero() {
		return []string{howToType.In(p.Lang)}
	}

	var choices []string
	for _, choice := range field.Choices {
		title := strings.TrimSuffix(choice.Title, " ("+choice.Value+")") // a namesake's title repeats the value
		choices = append(choices, choice.Value+textIf(title != choice.Value, " ("+title+")"))
	}
	return choices
}

// formKeys lists the names of a command's inputs, as in " [reason, note?]". A question mark follows each input that is
// not required. It returns "" if there are no inputs.
func formKeys(form view.Form) string {
	keys := mapSlice(form, func(field view.FormField) string { return field.Name + textIf(!field.Required, "?") })
	return textIf(len(keys) > 0, " ["+strings.Join(keys, ", ")+"]")
}
