package render

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// optionsText lists the possible commands with their forms, then the others with the reasons.
func optionsText(options view.Options, lang i18n.Lang) string {
	p := NewPrinter(lang)
	// An ended case may still have options, such as corrections, so the list goes on after this line.
	if options.IsEnded {
		p.Line("%s", p.Say("The case has ended."))
	} else if len(options.Options) == 0 { // an applicant is shown only their own moves, and may have none
		p.WriteString(p.Say("There is nothing to do.\n"))
	}
	p.writeDoubt("", options.Doubt)

	var refused Table
	for i := range options.Options {
		option := &options.Options[i]
		if option.Possible {
			p.writeOption(option, options.Zone)
		} else {
			refused.Row(option.Event, option.Title+": "+option.Refusal.Reason)
		}
	}

	if len(refused) > 0 {
		p.Line("%s", p.Say("Not possible:"))
		p.Table("  ", 2, refused...)
	}
	return p.String()
}

// writeOption writes a possible command with its form, and the effects that it would have.
func (p *Printer) writeOption(option *view.Option, zone calendar.Zone) {
	p.Line("%s — %s", option.Event, option.Title)
	p.Table("  ", 3, mapSlice(option.Fields, func(f view.FormField) []string { return p.formFieldRow(&f, zone) })...)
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

// formFieldRow returns the name of a field, whether it must be given, and which values it takes.
func (p *Printer) formFieldRow(field *view.FormField, zone calendar.Zone) []string {
	var need string
	// A field that the draft command fills in keeps its Need, but the user has nothing left to supply for it.
	switch {
	case field.Given:
		need = p.Say("provided")
	case field.Need == casefile.Required:
		need = p.Say("required")
	case field.Need == casefile.Optional:
		need = p.Say("optional")
	case field.Need == casefile.Conditional:
		need = p.Say("depends on other fields")
	}

	about := field.Title
	if choices := p.fieldChoices(field); len(choices) > 0 {
		about += ": " + strings.Join(choices, ", ")
	}
	if field.Min != nil {
		about += p.Say(", from ") + formatBound(*field.Min, zone)
	}
	if field.Max != nil {
		about += p.Say(", at most ") + p.fieldMaximum(field, zone)
	}
	return []string{field.Name, need, about}
}

// fieldChoices says how a value of the field's type is typed or, if the type has no such text, lists the choices.
func (p *Printer) fieldChoices(field *view.FormField) []string {
	if howToType := procedure.Type(deref(field.Type)).TypedText(); !howToType.IsZero() {
		return []string{howToType.In(p.Lang)}
	}

	var choices []string
	for _, choice := range field.Choices {
		choices = append(choices, choice.Value+textIf(choice.Title != choice.Value, " ("+choice.Title+")"))
	}
	return choices
}

// fieldMaximum formats field.Max, which must not be nil. For a reader who does not use English, an amount of time is
// translated, and followed by the form to type.
func (p *Printer) fieldMaximum(field *view.FormField, zone calendar.Zone) string {
	maximum := formatBound(*field.Max, zone)
	if field.Kind != casefile.AmountField || p.Lang.Known() == i18n.EN {
		return maximum
	}

	limit, err := calendar.ParseLimit(maximum)
	if err != nil {
		return maximum
	}
	return limit.Text().In(p.Lang) + " (" + maximum + ")"
}

// formatBound shows a bound that is a time in the given zone, and leaves any other bound as it is.
func formatBound(bound string, zone calendar.Zone) string {
	at, err := time.Parse(time.RFC3339Nano, bound)
	if err != nil {
		return bound
	}
	return view.FormatTime(at, zone)
}
