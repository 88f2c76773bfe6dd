package forms

import (
	"net/url"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// RulingLine is a ruling that has not been revoked.
type RulingLine struct {
	Seq              int64
	Action, By, When string
	Reason           string // "" if the user may not read it
	IsErased         bool   // the reason was erased, and the ruling stands without it
	RevokeURL        string // "" unless the user may revoke it
}

// RulingLines returns the rulings that stand in a case, in the order in which they apply.
func RulingLines(req *ui.Request, c *view.CaseDetail) (lines []RulingLine) {
	for _, seq := range c.Breakdown.Rulings {
		entry := &c.History[seq-1]
		lines = append(lines, RulingLine{
			Seq:      seq,
			Action:   entry.Brief.Action,
			By:       entry.By,
			When:     req.FormatMoment(c, seq),
			Reason:   entry.ReasonText,
			IsErased: entry.Erased,
		})
	}
	return lines
}

// RulingURL returns the address of a case's page with the form of a ruling open, and some of its fields filled in.
func RulingURL(number string, given url.Values) string {
	return ui.CaseURL(number) + "?do=" + engine.Rule + "&" + given.Encode() + "#do"
}

// IsRuling reports whether an option is the built-in event of a ruling, and not a move with that name.
func IsRuling(option *view.Option) bool { return option.Event == engine.Rule && option.Builtin }

// completeRulingForm adds the defaults to the choices of a ruling's form, and the advice on its reason.
func completeRulingForm(req *ui.Request, form *TransitionForm) {
	// Each link fills the form in for its own row, and a saved draft would take the place of that.
	form.HasNoDraft = true

	for i := range form.Fields {
		switch field := &form.Fields[i]; field.Name {
		case ValuePrefix + casefile.RulingHeldBy:
			field.offerDefault(req.Tr("No particular officer: the whole period"))
		case ValuePrefix + casefile.RulingCharge:
			field.offerDefault(req.Tr("No unit: the time is excused, because its cause was outside the office's control"))
		case ValuePrefix + engine.KeyReason:
			field.Advice = req.Tr("Colleagues can read the reason. Cite a sick note by its number, and do not name the illness.")
		}
	}
}
