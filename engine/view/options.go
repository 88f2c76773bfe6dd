package view

import (
	"cmp"
	"context"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Option is a command that can be tried now. By holds roles, or holder, applicant, head or
// officer. Needs that end in "?" are optional.
type Option struct {
	Event    string         `json:"event"`
	Title    string         `json:"title"`
	By       []string       `json:"by"`
	ByTitles []string       `json:"by_titles"`
	Needs    []string       `json:"needs"`
	For      *string        `json:"for"`      // whom the user would act for
	Fields   []FormField    `json:"fields"`   // its form, given the values filled in so far
	Possible bool           `json:"possible"` // once all required fields are given
	Refusal  *RefusalDetail `json:"refusal"`  // null if it is possible
}

// FormField is one input of a form. Kind is the part of the command that carries it. Need is
// required, optional, or dependent on other fields; in the last case, query again once they
// are filled in.
type FormField struct {
	Name     string             `json:"name"`
	Title    string             `json:"title"`
	Kind     casefile.FieldKind `json:"kind"`
	Type     *string            `json:"type"` // of a value
	Need     casefile.FieldNeed `json:"need"`
	Given    bool               `json:"given"`
	Choices  []Choice           `json:"choices"` // null: any value of the type
	Min      *string            `json:"min"`
	Max      *string            `json:"max"`
	MaxBytes int                `json:"max_bytes,omitempty"`
}

// Choice is a possible value of a field.
type Choice struct {
	Value string `json:"value"`
	Title string `json:"title"`
}

func newOption(n *engine.Option, lang i18n.Lang) Option {
	v := Option{
		Event: n.Event, Title: n.Title.In(lang), By: nonNil(n.By), ByTitles: textsIn(n.ByTitles, lang), Needs: nonNil(n.Needs),
		For: orNull(n.For), Fields: []FormField{}, Possible: n.Refusal == nil,
	}
	if n.Refusal != nil {
		v.Refusal = new(newRefusalDetail(n.Refusal, lang))
	}
	for i := range n.Fields {
		f := &n.Fields[i]
		out := FormField{
			Name: f.Name, Title: f.Title.In(lang), Kind: f.Kind, Type: orNull(string(f.Type)), Need: f.Need, Given: f.Filled,
			Min: orNull(f.Min), Max: orNull(f.Max), MaxBytes: f.MaxBytes,
		}
		for _, c := range f.Choices {
			out.Choices = append(out.Choices, Choice{c.Value, cmp.Or(c.Title.In(lang), c.Value)})
		}
		v.Fields = append(v.Fields, out)
	}
	return v
}

// Options lists the commands for a case, or for opening one.
type Options struct {
	Options []Option `json:"options"`
	AsOf    AsOf     `json:"as_of"`
}

// ShowOptions returns the options, given the values filled in so far.
func ShowOptions(ctx context.Context, eng *engine.Engine, lang i18n.Lang, o engine.Opening) (v Options, err error) {
	found, err := eng.Options(ctx, o)
	if err != nil {
		return v, err
	}
	v.Options = mapSlice(found, func(o engine.Option) Option { return newOption(&o, lang) })
	v.AsOf, err = fetchAsOf(ctx, eng, o.District)
	return v, err
}

// Text lists the possible commands with their forms, then the others with the reasons.
func (o Options) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	var refused [][]string
	for i := range o.Options {
		n := &o.Options[i]
		if !n.Possible {
			refused = append(refused, []string{n.Event, n.Title + ": " + n.Refusal.Reason})
			continue
		}
		p.Line("%s — %s", n.Event, n.Title)
		p.Table("  ", 3, mapSlice(n.Fields, func(f FormField) []string { return f.row(&p) })...)
	}
	if len(refused) > 0 {
		p.Line("%s", p.Say("Không thực hiện được:", "Not possible:"))
		p.Table("  ", 2, refused...)
	}
	if len(o.Options) == 0 {
		p.Line("%s", p.Say("Hồ sơ đã kết thúc.", "The case has ended."))
	}
	return p.String()
}

func (f *FormField) row(p *Printer) []string {
	need := map[casefile.FieldNeed]string{
		casefile.Required:    p.Say("bắt buộc", "required"),
		casefile.Optional:    p.Say("không bắt buộc", "optional"),
		casefile.Conditional: p.Say("tùy nội dung khác", "depends on other fields"),
	}[f.Need]
	if f.Given {
		need = p.Say("đã có", "provided")
	}
	about := f.Title
	var choices []string
	for _, c := range f.Choices {
		if c.Title != c.Value {
			c.Value += " (" + c.Title + ")"
		}
		choices = append(choices, c.Value)
	}
	if written := procedure.Type(deref(f.Type)).Text(); !written.IsZero() {
		choices = []string{written.In(p.Lang)}
	}
	if len(choices) > 0 {
		about += ": " + strings.Join(choices, ", ")
	}
	if f.Min != nil {
		about += p.Say(", từ ", ", from ") + *f.Min
	}
	if f.Max != nil {
		most := *f.Max
		if limit, err := calendar.ParseLimit(most); err == nil && f.Kind == casefile.AmountField && p.Lang == i18n.VI {
			most = limit.Text().VI + " (" + most + ")" // followed by the form to type
		}
		about += p.Say(", nhiều nhất ", ", at most ") + most
	}
	return []string{f.Name, need, about}
}
