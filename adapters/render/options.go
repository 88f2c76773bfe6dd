package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// optionsText lists the possible commands with their forms, then the others with the reasons.
func optionsText(options view.Options, lang i18n.Lang) string {
	p := NewPrinter(lang)
	// An ended case may still have options, such as corrections, so the list goes on after this line.
	if options.IsEnded {
		p.Line("%s", p.Tr("The case has ended."))
	} else if len(options.Options) == 0 { // an applicant is shown only their own moves, and may have none
		p.WriteString(p.Tr("There is nothing to do.\n"))
	}
	p.writeCaveat("", options.Caveat)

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

// writeOption writes a possible command with its form, and the effects that it would have.
func (p *Printer) writeOption(option *view.Option) {
	p.Line("%s — %s", option.Event, option.Title)
	p.Table("  ", 3, mapSlice(option.Form, p.formFieldRow)...)
	if option.Preview != nil {
		p.writeEffects(option.Preview.Effects)
	}
}

// writeEffects writes a line for each effect of a command.
func (p *Printer) writeEffects(effects []view.Effect) {
	for _, effect := range effects {
		p.Line("  → %s: %s", effect.Title, effect.Text)
	}
}

// formFieldRow returns the key of a field, whether it must be given, and which values it takes.
func (p *Printer) formFieldRow(field view.FormField) []string {
	var need string
	switch {
	case field.IsGiven: // it may be required, but the user has nothing left to supply for it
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

// fieldChoices says how a value of the field's type is typed or, if the type has no such text, lists the choices.
func (p *Printer) fieldChoices(field *view.FormField) []string {
	if howToType := field.ValueType.TypedText(); !howToType.IsZero() {
		return []string{howToType.In(p.Lang)}
	}

	var choices []string
	for _, choice := range field.Choices {
		choices = append(choices, choice.Value+textIf(choice.Title != choice.Value, " ("+choice.Title+")"))
	}
	return choices
}

// formKeys lists the keys of a form in brackets, with "?" after those that are not required. It returns "" for an
// empty form.
func formKeys(form view.Form) string {
	keys := mapSlice(form, func(field view.FormField) string { return field.Name + textIf(!field.Required, "?") })
	return textIf(len(keys) > 0, " ["+strings.Join(keys, ", ")+"]")
}
