package console

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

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

func newMoveButton(c *view.Case, option *view.Option) moveButton {
	return moveButton{Case: c.Number, Seq: c.Seq, Event: option.Event, Title: shortTitle(option.Title), For: deref(option.For)}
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

// loadForm fills f with the fields of its move, which can depend on the given values. For an
// empty ref it is the form that opens a case of a procedure.
func (req *request) loadForm(f *moveForm, ref, procedure string, given url.Values) error {
	o := engine.Opening{Procedure: procedure, Command: engine.Command{Event: f.Event, Actor: req.user.Officer, For: f.For}}
	readFields(&o.Command, given)
	doc, err := req.client.Options(req.ctx(), ref, o)
	if option := findOption(doc.Options, f.Event); option != nil {
		req.addFields(f, option, given)
	}
	return err
}

// findOption returns the option for an event, or nil.
func findOption(options []view.Option, event string) *view.Option {
	if i := slices.IndexFunc(options, func(o view.Option) bool { return o.Event == event }); i >= 0 {
		return &options[i]
	}
	return nil
}

// warning returns the warning for a move that ends the case, or asks the applicant for
// papers a second time, or else "".
func (req *request) warning(option *view.Option) string {
	var ends []string
	for _, title := range option.Ends {
		ends = append(ends, uncapitalise(title))
	}
	switch {
	case len(ends) > 0:
		return req.say(
			"Hồ sơ sẽ kết thúc (%s), không mở lại được.",
			"This ends the case (%s). It cannot be reopened.", strings.Join(ends, req.say(" hoặc ", " or ")))
	case option.AskedBefore > 0:
		return req.say(
			"Hồ sơ đã yêu cầu bổ sung một lần (mục %d). Yêu cầu lần thứ hai bị Cổng Dịch vụ công quốc gia tính là trễ.",
			"Documents were already requested once (entry %d). The national portal counts a second request as late.", option.AskedBefore)
	}
	return ""
}

// addFields fills f from an option and the values given so far.
func (req *request) addFields(f *moveForm, option *view.Option, given url.Values) {
	f.Title, f.Warning = option.Title, req.warning(option)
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
	field.Min, field.Max = deref(f.Min), deref(f.Max)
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
		value := strings.TrimSpace(form.Get(name))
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
		paper, err := req.client.Receive(req.ctx(), file)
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
