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
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// moveButton is the button for a move.
type moveButton struct {
	Case         string
	Seq          int64 // the sequence of the case when the page was rendered
	Event, Title string
	For          string
	From         string // the page to return to: "desk", or "" for the case page
	FormURL      string // opens the move's form; "" if the move needs no input or confirmation
	Primary      bool   // the first move that leads towards the result
}

// moveForm collects the input for a move.
type moveForm struct {
	moveButton
	Fields  []formField
	Warning string // a consequence to consider before confirming
	Refusal string // why the move is impossible, whatever the input
}

// formField is one input of a form. Name determines the part of the command that it
// fills.
type formField struct {
	Name, Title string
	Input       string // text, long, number, date, instant, file, one, many
	Optional    bool
	Given       []string
	Choices     []view.Choice
	Min, Max    string
}

// Has reports whether a choice is selected.
func (f *formField) Has(value string) bool { return slices.Contains(f.Given, value) }

// Prefixes of field names, which say where in the command a value goes.
const (
	valuePrefix    = "value."
	numberPrefix   = "number." // a value with thousands separators, such as 1.000.000
	amountPrefix   = "amount."
	childPrefix    = "child."
	documentPrefix = "document."
)

// loadForm fills f with the fields of its move, which can depend on the given values. If
// given is nil, the user's draft is used.
func (req *request) loadForm(f *moveForm, c *engine.Case, given url.Values) error {
	o := engine.Opening{
		Procedure: c.Procedure,
		Command:   engine.Command{District: c.District, Case: c.ID, Event: f.Event, Actor: req.user.Officer, For: f.For},
	}
	if given == nil {
		var err error
		if given, err = req.loadDraft(c, f.Event); err != nil {
			return err
		}
	}
	readFields(&o.Command, given)
	options, err := view.ShowOptions(req.ctx(), req.Engine, req.lang, o)
	if err != nil || len(options.Options) == 0 {
		return err
	}
	req.addFields(f, &options.Options[0], given)
	return req.addWarning(f, c)
}

// nextMove returns the option that a case offers for an event, or the zero Option.
func nextMove(c *engine.Case, event string) engine.Option {
	if i := slices.IndexFunc(c.Next, func(n engine.Option) bool { return n.Event == event }); i >= 0 {
		return c.Next[i]
	}
	return engine.Option{}
}

// addWarning warns if the move ends the case, or asks the applicant for papers a second
// time.
func (req *request) addWarning(f *moveForm, c *engine.Case) error {
	var ends []string
	for _, t := range nextMove(c, f.Event).Ends {
		ends = append(ends, uncapitalise(t.In(req.lang)))
	}
	if len(ends) > 0 {
		f.Warning = req.say(
			"Hồ sơ sẽ kết thúc (%s), không mở lại được.",
			"This ends the case (%s). It cannot be reopened.", strings.Join(ends, req.say(" hoặc ", " or ")))
		return nil
	}
	if !slices.ContainsFunc(f.Fields, func(x formField) bool { return x.Name == "lacks" }) {
		return nil
	}
	for e, err := range req.Journal(req.ctx(), c.District, c.ID, 0) {
		if err != nil {
			return err
		}
		if len(e.Lacks) > 0 && e.Event != casefile.EventErase {
			f.Warning = req.say(
				"Hồ sơ đã yêu cầu bổ sung một lần (mục %d). Yêu cầu lần thứ hai bị Cổng Dịch vụ công quốc gia tính là trễ.",
				"Documents were already requested once (entry %d). The national portal counts a second request as late.", e.Seq)
			return nil
		}
	}
	return nil
}

// addFields fills f from an option and the values given so far.
func (req *request) addFields(f *moveForm, option *view.Option, given url.Values) {
	f.Title = option.Title
	if option.Refusal != nil {
		f.Refusal = sentence(option.Refusal.Reason)
	}
	for i := range option.Fields {
		field := req.newField(&option.Fields[i])
		field.Given = given[field.Name]
		f.Fields = append(f.Fields, field)
	}
}

func (req *request) newField(f *view.FormField) formField {
	field := formField{Name: valuePrefix + f.Name, Title: f.Title, Input: "text", Optional: f.Need != casefile.Required, Choices: f.Choices}
	if f.Min != nil {
		field.Min = *f.Min
	}
	if f.Max != nil {
		field.Max = *f.Max
	}
	switch f.Kind {
	case casefile.ReasonField:
		field.Input = "long"
	case casefile.DocumentField:
		field.Name, field.Input = documentPrefix+f.Name, "file"
	case casefile.LacksField:
		field.Name, field.Input = "lacks", "many"
	case casefile.AmountField:
		field.Name = amountPrefix + f.Name
	case casefile.UnitField:
		field.Name = "unit"
	case casefile.ChildUnitField:
		field.Name = childPrefix + f.Name
	case casefile.OfficerField:
		field.Name = "officer"
	case casefile.FindingField:
		field.Name = "finding"
	case casefile.ValueField:
		switch procedure.Type(*f.Type) {
		case procedure.Integer, procedure.Money:
			field.Name, field.Input = numberPrefix+f.Name, "number"
		case procedure.Date:
			field.Input = "date"
		case procedure.Instant:
			field.Input = "instant"
		case procedure.Boolean:
			field.Choices = []view.Choice{{Value: "true", Title: req.say("Có", "Yes")}, {Value: "false", Title: req.say("Không", "No")}}
		}
	}
	if len(field.Choices) > 0 && field.Input != "many" {
		field.Input = "one"
	}
	return field
}

// readFields copies the fields of a form into a command. It omits empty values, as the
// engine expects.
func readFields(cmd *engine.Command, form url.Values) {
	cmd.Values, cmd.Amounts, cmd.ChildUnits = map[string]string{}, map[string]string{}, map[string]string{}
	for name := range form {
		value := norm.NFC.String(strings.TrimSpace(form.Get(name))) // so that equal text compares equal
		if value == "" {
			continue
		}
		for _, in := range []struct {
			prefix string
			values map[string]string
		}{{valuePrefix, cmd.Values}, {numberPrefix, cmd.Values}, {amountPrefix, cmd.Amounts}, {childPrefix, cmd.ChildUnits}} {
			if field, ok := strings.CutPrefix(name, in.prefix); ok {
				if in.prefix == numberPrefix {
					value = strings.NewReplacer(".", "", ",", "", " ", "", "\u00a0", "").Replace(value)
				}
				in.values[field] = value
			}
		}
	}
	cmd.Unit, cmd.Officer, cmd.Finding, cmd.Lacks = form.Get("unit"), form.Get("officer"), form.Get("finding"), form["lacks"]
}

// receivePapers stores the uploaded files of a form and adds them to a command.
func (req *request) receivePapers(cmd *engine.Command) error {
	cmd.Documents = map[string]string{}
	if req.r.MultipartForm == nil {
		return nil
	}
	for name, files := range req.r.MultipartForm.File {
		field, ok := strings.CutPrefix(name, documentPrefix)
		if !ok || files[0].Size == 0 {
			continue
		}
		file, err := files[0].Open()
		if err != nil {
			return fmt.Errorf("console: receive paper: %w", err)
		}
		paper, err := req.Receive(req.ctx(), file)
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
		cmd.Documents[field] = paper.ID
	}
	return nil
}

// commandFields returns the fields of a form that belong to the command itself.
func commandFields(form url.Values) url.Values {
	fields := url.Values{}
	for name, values := range form {
		if strings.Contains(name, ".") || name == "unit" || name == "officer" || name == "lacks" || name == "finding" {
			fields[name] = values
		}
	}
	return fields
}
