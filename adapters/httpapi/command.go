package httpapi

import (
	"regexp"
	"strconv"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// Form is the payload of a command. The options of a case list the fields that a move
// takes; the kind of a field says which member of Form carries it.
type Form struct {
	For        string            `json:"for,omitempty" maxLength:"64" doc:"Who the caller acts for: an officer on leave, or applicant"`
	Values     map[string]string `json:"values,omitempty" doc:"Inputs of kind value and reason, by name, as strings: 2, true, 2026-12-01" example:"{\"copies\": \"2\"}"`
	Documents  map[string]string `json:"documents,omitempty" doc:"Uploaded files by document name: the id that POST /documents returned for each" example:"{\"original\": \"…\"}"`
	Lacks      []string          `json:"lacks,omitempty" maxItems:"100" doc:"The documents requested from the applicant; for erase, the value to erase"`
	Amounts    map[string]string `json:"amounts,omitempty" doc:"How much to extend each time limit, by name" example:"{\"visit\": \"2 working days\"}"`
	Unit       string            `json:"unit,omitempty" maxLength:"64" doc:"The unit that gets the case next, if several could"`
	ChildUnits map[string]string `json:"child_units,omitempty" doc:"The unit for each child case, by the child's name"`
	Officer    string            `json:"officer,omitempty" maxLength:"64" doc:"For assign: the officer who gets the case"`
	Finding    string            `json:"finding,omitempty" maxLength:"128" doc:"For answer_finding: the finding to answer"`
}

// Opening is the request body that opens a case.
type Opening struct {
	Procedure string `json:"procedure" minLength:"1" maxLength:"64" doc:"The name of the procedure" example:"certified-copy"`
	District  string `json:"district,omitempty" maxLength:"64" doc:"The district; defaults to the caller's"`
	Follows   string `json:"follows,omitempty" maxLength:"64" doc:"The case that this one corrects, repeats or appeals against"`
	Applicant string `json:"applicant,omitempty" maxLength:"1000" doc:"The applicant, preferably with an ID number"`
	Form
}

// Command is the request body that moves a case.
type Command struct {
	Event string `json:"event" minLength:"1" maxLength:"64" doc:"The action to take: an event from the case's options" example:"claim"`
	Form
}

// Draft is a command that may be incomplete. It is sent to ask for options and has no
// effect.
type Draft struct {
	Event string `json:"event,omitempty" maxLength:"64" doc:"Only this event"`
	Form
}

// IdempotencyParam is embedded in the input of operations that are safe to retry.
type IdempotencyParam struct {
	Key string `header:"Idempotency-Key" maxLength:"255" doc:"A command repeated with the same key and content returns its first response"`
}

// newCommand builds the caller's command. Values are normalised to NFC, like the choices
// of a procedure, so that equal text compares equal.
func (c *call) newCommand(district string, f *Form, key string) engine.Command {
	cmd := engine.Command{
		District: district, Actor: c.actor(district), Channel: c.caller.Channel,
		For: f.For, Unit: f.Unit, Officer: f.Officer, Finding: f.Finding, Lacks: f.Lacks,
		Values: normalise(f.Values), Documents: f.Documents, Amounts: f.Amounts, ChildUnits: f.ChildUnits,
	}
	if key != "" { // keys are scoped to the caller
		cmd.ID = c.caller.District + "/" + c.caller.Officer + "/" + key
	}
	return cmd
}

func normalise(values map[string]string) map[string]string {
	out := make(map[string]string, len(values))
	for name, v := range values {
		out[norm.NFC.String(name)] = norm.NFC.String(v)
	}
	return out
}

// newOpening checks the caller's right and builds the command that opens a case.
func (c *call) newOpening(in *Opening, key string) (engine.Opening, error) {
	district, err := c.authoriseDistrict(in.District)
	c.procedure = in.Procedure
	o := engine.Opening{Command: c.newCommand(district, &in.Form, key), Procedure: in.Procedure, Applicant: norm.NFC.String(in.Applicant)}
	if err != nil || in.Follows == "" {
		return o, err
	}
	_, o.Follows, err = c.findCase(in.Follows)
	return o, err
}

func (c *call) openCase(in *struct {
	IdempotencyParam
	Body Opening
}) (doc view.Answer, err error) {
	o, err := c.newOpening(&in.Body, in.Key)
	if err != nil {
		return doc, err
	}
	a, err := c.OpenCase(c.ctx(), o)
	return c.showAnswer(&a, err)
}

// showAnswer turns the result of a command into the response.
func (c *call) showAnswer(a *engine.Answer, err error) (doc view.Answer, _ error) {
	if err != nil {
		return doc, err
	}
	c.createdID = a.Case
	doc, err = view.ShowAnswer(c.ctx(), c.Engine, c.lang, a)
	c.seq = doc.Seq
	return doc, err
}

func (c *call) showOpeningOptions(in *struct{ Body Opening }) (doc view.Options, err error) {
	o, err := c.newOpening(&in.Body, "")
	if err != nil {
		return doc, err
	}
	return c.describeOptions(o)
}

// describeOptions returns the possible moves, with the caller's input redacted from
// refusals. An event that the procedure does not define is an error; one that is defined
// but not possible now is listed with its refusal.
func (c *call) describeOptions(o engine.Opening) (view.Options, error) {
	doc, err := view.ShowOptions(c.ctx(), c.Engine, c.lang, o)
	known := c.declaredNames(o.District, o.Case)
	for i := range doc.Options {
		r := doc.Options[i].Refusal
		if r == nil {
			continue
		}
		place := c.redactRefusal(r, known)
		if doc.Options[i].Title == "" {
			p := newProblem(string(r.Code), c.lang)
			p.Detail, p.Place, p.Allowed = r.Reason, place, r.Allowed
			return doc, p
		}
	}
	return doc, err
}

func (c *call) showOptions(in *struct {
	CaseParam
	AsOfParam
	Body Draft
}) (doc view.Options, err error) {
	cmd := c.newCommand(in.district, &in.Body.Form, "")
	cmd.Case, cmd.Event = in.id, in.Body.Event
	return c.describeOptions(engine.Opening{Command: cmd})
}

// etagPattern matches the ETag of a case, which is its quoted sequence number.
var etagPattern = regexp.MustCompile(`^"([1-9][0-9]{0,17})"$`)

func (c *call) doCommand(in *struct {
	CaseParam
	IdempotencyParam
	Match string `header:"If-Match" maxLength:"64" doc:"The ETag of the case as the caller last saw it; the command fails with 412 if the case has changed since" example:"\"3\""`
	Body  Command
}) (doc view.Answer, err error) {
	cmd := c.newCommand(in.district, &in.Body.Form, in.Key)
	cmd.Case, cmd.Event = in.id, in.Body.Event
	if match := etagPattern.FindStringSubmatch(in.Match); match != nil {
		cmd.Expect, _ = strconv.ParseInt(match[1], 10, 64) // at most 18 digits
	} else if in.Match != "" && in.Match != "*" {
		return doc, c.invalid("header.If-Match", `phải là một ETag của hồ sơ, như "3"`, `must be an ETag of the case, such as "3"`)
	}
	var a engine.Answer
	if cmd.Event == casefile.EventErase && len(cmd.Lacks) == 1 {
		a, err = c.Erase(c.ctx(), cmd, cmd.Lacks[0])
	} else {
		a, err = c.Do(c.ctx(), cmd)
	}
	return c.showAnswer(&a, err)
}
