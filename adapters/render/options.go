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
func optionsText(o view.Options, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if o.IsEnded || len(o.Options) == 0 {
		p.Line("%s", p.Say("The case has ended."))
	}
	p.writeDoubt("", o.Doubt)
	var refused [][]string
	for i := range o.Options {
		n := &o.Options[i]
		if !n.Possible {
			refused = append(refused, []string{n.Event, n.Title + ": " + n.Refusal.Reason})
			continue
		}
		p.Line("%s — %s", n.Event, n.Title)
		p.Table("  ", 3, mapSlice(n.Fields, func(f view.FormField) []string { return p.formFieldRow(&f, o.Zone) })...)
		if n.Preview != nil {
			for _, e := range n.Preview.Effects {
				p.Line("  → %s: %s", e.Title, e.Text)
			}
		}
	}
	if len(refused) > 0 {
		p.Line("%s", p.Say("Not possible:"))
		p.Table("  ", 2, refused...)
	}
	return p.String()
}

func (p *Printer) formFieldRow(f *view.FormField, zone calendar.Zone) []string {
	need := map[casefile.FieldNeed]string{
		casefile.Required:    p.Say("required"),
		casefile.Optional:    p.Say("optional"),
		casefile.Conditional: p.Say("depends on other fields"),
	}[f.Need]
	if f.Given {
		need = p.Say("provided")
	}
	about := f.Title
	var choices []string
	for _, c := range f.Choices {
		if c.Title != c.Value {
			c.Value += " (" + c.Title + ")"
		}
		choices = append(choices, c.Value)
	}
	if written := procedure.Type(deref(f.Type)).TypedText(); !written.IsZero() {
		choices = []string{written.In(p.Lang)}
	}
	if len(choices) > 0 {
		about += ": " + strings.Join(choices, ", ")
	}
	bound := func(text string) string {
		if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
			return view.FormatTime(at, zone)
		}
		return text
	}
	if f.Min != nil {
		about += p.Say(", from ") + bound(*f.Min)
	}
	if f.Max != nil {
		most := bound(*f.Max)
		if limit, err := calendar.ParseLimit(most); err == nil && f.Kind == casefile.AmountField && p.Lang.Known() != i18n.EN {
			most = limit.Text().In(p.Lang) + " (" + most + ")" // followed by the form to type
		}
		about += p.Say(", at most ") + most
	}
	return []string{f.Name, need, about}
}
