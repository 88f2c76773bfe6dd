package console

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// formView is what a move asks for before it is made.
type formView struct {
	moveView
	Fields  []fieldView
	Warning string // what somebody should know before
	Refusal string // why it is impossible, whatever is filled in
}

// fieldView is one thing that a form asks for. Name says where a command bears it.
type fieldView struct {
	Name, Title string
	Input       string // text, long, number, date, instant, file, one, many
	Optional    bool
	Given       []string
	Choices     []view.Choice
	Min, Max    string
}

// Has reports whether a choice is the one that was made.
func (f *fieldView) Has(value string) bool { return slices.Contains(f.Given, value) }

// The names of fields begin with where a command bears them.
const (
	inValue    = "value."
	inNumber   = "number." // a value that people write with dots: 1.000.000
	inAmount   = "amount."
	inChild    = "child."
	inDocument = "document."
)

// fill asks the engine for the form of a move, given what is filled in so far.
func (v *visit) fill(f *formView, c *engine.Case, given url.Values) error {
	o := engine.Opening{Procedure: c.Procedure, Command: engine.Command{District: c.District, Case: c.ID, Event: f.Event, Actor: v.who.Officer, For: f.For}}
	if given == nil {
		var err error
		if given, err = v.kept(c, f.Event); err != nil {
			return err
		}
	}
	read(&o.Command, given)
	options, err := view.ShowOptions(v.ctx(), v.Engine, v.lang, o)
	if err != nil || len(options.Options) == 0 {
		return err
	}
	v.form(f, &options.Options[0], given)
	return v.warn(f, c)
}

// offer is what a case offers now under the name of an event, the zero Next for nothing.
func offer(c *engine.Case, event string) engine.Option {
	if i := slices.IndexFunc(c.Next, func(n engine.Option) bool { return n.Event == event }); i >= 0 {
		return c.Next[i]
	}
	return engine.Option{}
}

// warn tells who is about to end a case, or to ask the applicant for papers again, what
// that means.
func (v *visit) warn(f *formView, c *engine.Case) error {
	var ends []string
	for _, t := range offer(c, f.Event).Ends {
		ends = append(ends, lower(t.In(v.lang)))
	}
	if len(ends) > 0 {
		f.Warning = v.say("Hồ sơ sẽ kết thúc (%s), không mở lại được.", "This ends the case (%s). It cannot be opened again.", strings.Join(ends, v.say(" hoặc ", " or ")))
		return nil
	}
	if !slices.ContainsFunc(f.Fields, func(x fieldView) bool { return x.Name == "lacks" }) {
		return nil
	}
	for e, err := range v.Journal(v.ctx(), c.District, c.ID, 0) {
		if err != nil {
			return err
		}
		if len(e.Lacks) > 0 && e.Event != casefile.EventErase {
			f.Warning = v.say("Hồ sơ đã yêu cầu bổ sung một lần (mục %d). Yêu cầu lần thứ hai bị Cổng Dịch vụ công quốc gia tính là trễ.", "Papers were asked for before (entry %d). The national portal counts a second request as late.", e.Seq)
			return nil
		}
	}
	return nil
}

// form shows the form of something that can be done.
func (v *visit) form(f *formView, n *view.Option, given url.Values) {
	f.Title = n.Title
	if n.Refusal != nil {
		f.Refusal = sentence(n.Refusal.Reason)
	}
	for i := range n.Fields {
		x := v.field(&n.Fields[i])
		x.Given = given[x.Name]
		f.Fields = append(f.Fields, x)
	}
}

func (v *visit) field(f *view.FormField) fieldView {
	x := fieldView{Name: inValue + f.Name, Title: f.Title, Input: "text", Optional: f.Need != casefile.Required, Choices: f.Choices}
	if f.Min != nil {
		x.Min = *f.Min
	}
	if f.Max != nil {
		x.Max = *f.Max
	}
	switch f.Kind {
	case casefile.ReasonField:
		x.Input = "long"
	case casefile.DocumentField:
		x.Name, x.Input = inDocument+f.Name, "file"
	case casefile.LacksField:
		x.Name, x.Input = "lacks", "many"
	case casefile.AmountField:
		x.Name = inAmount + f.Name
	case casefile.UnitField:
		x.Name = "unit"
	case casefile.ChildUnitField:
		x.Name = inChild + f.Name
	case casefile.OfficerField:
		x.Name = "officer"
	case casefile.FindingField:
		x.Name = "finding"
	case casefile.ValueField:
		switch procedure.Type(*f.Type) {
		case procedure.Integer, procedure.Money:
			x.Name, x.Input = inNumber+f.Name, "number"
		case procedure.Date:
			x.Input = "date"
		case procedure.Instant:
			x.Input = "instant"
		case procedure.Boolean:
			x.Choices = []view.Choice{{Value: "true", Title: v.say("Có", "Yes")}, {Value: "false", Title: v.say("Không", "No")}}
		}
	}
	if len(x.Choices) > 0 && x.Input != "many" {
		x.Input = "one"
	}
	return x
}

// read puts the fields of a form into a command.
func read(cmd *engine.Command, form url.Values) {
	cmd.Values, cmd.Amounts, cmd.ChildUnits = map[string]string{}, map[string]string{}, map[string]string{}
	for name, all := range form {
		value := norm.NFC.String(strings.TrimSpace(all[0])) // the same words are the same letters
		if value == "" {
			continue
		}
		for _, in := range []struct {
			prefix string
			values map[string]string
		}{{inValue, cmd.Values}, {inNumber, cmd.Values}, {inAmount, cmd.Amounts}, {inChild, cmd.ChildUnits}} {
			if field, ok := strings.CutPrefix(name, in.prefix); ok {
				if in.prefix == inNumber {
					value = strings.NewReplacer(".", "", ",", "", " ", "", "\u00a0", "").Replace(value)
				}
				in.values[field] = value
			}
		}
	}
	cmd.Unit, cmd.Officer, cmd.Finding, cmd.Lacks = form.Get("unit"), form.Get("officer"), form.Get("finding"), form["lacks"]
}

// papers adds the files of a form to a command.
func (v *visit) papers(cmd *engine.Command) error {
	cmd.Documents = map[string]string{}
	if v.r.MultipartForm == nil {
		return nil
	}
	for name, files := range v.r.MultipartForm.File {
		field, ok := strings.CutPrefix(name, inDocument)
		if !ok || files[0].Size == 0 {
			continue
		}
		file, err := files[0].Open()
		if err != nil {
			return fmt.Errorf("console: a paper: %w", err)
		}
		paper, err := v.Receive(v.ctx(), file)
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
		cmd.Documents[field] = paper.ID
	}
	return nil
}

func text(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }
