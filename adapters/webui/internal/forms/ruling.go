package forms

import (
	"net/url"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/view"
)

// RulingLine is a line of a case's page that shows one ruling. A ruling is a unit head's decision to excuse a delay, or
// to blame a particular unit for it.
type RulingLine struct {
	Seq              int64
	Action, By, When string
	Reason           string // "" if the user may not read the reason
	IsErased         bool   // whether the reason was erased; the ruling still applies
	RevokeURL        string // "" unless the user may revoke the ruling
}

// RulingLines lists the rulings in case c that have not been revoked, in the order in which they apply. A ruling is a
// unit head's decision to excuse a delay or to blame a unit for it. The caller sets RevokeURL.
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

// RulingURL returns the URL that opens the ruling form on a case's page. A ruling is a unit head's decision to excuse a
// delay or to blame a unit for it. The given values prefill the form.
func RulingURL(number string, given url.Values) string {
	return ui.CaseURL(number) + "?do=" + engine.Rule + "&" + given.Encode() + "#do"
}

// IsRuling reports whether option is the built-in command for a ruling. It is false for a procedure's own transition
// with the same name.
func IsRuling(option *view.Option) bool { return option.Event == engine.Rule && option.Builtin }

// completeRulingForm adjusts the form for a ruling, in which a unit head decides which unit, if any, is to blame for a
// delay. It makes these changes:
//
//   - The optional fields for an officer and a unit each get a choice that means "none".
//   - The field for the reason gets a note about privacy.
//   - The "Save draft" button is hidden.
func completeRulingForm(req *ui.Request, form *TransitionForm) {
	// The link that opens this form can prefill it. Disable drafts, because a saved draft would override those values.
	form.HasNoDraft = true

	for i := range form.Fields {
		switch field := &form.Fields[i]; field.Name {
		case ValuePrefix + casefile.RulingHeldBy:
			field.offerDefault(req.Tr("No particular officer: the ruling covers the whole period"))
		case ValuePrefix + casefile.RulingCharge:
			field.offerDefault(req.Tr("No unit: the time is excused, because its cause was outside the office's control"))
		case ValuePrefix + engine.KeyReason:
			field.Advice = req.Tr("Colleagues can read the reason. Cite a sick note by its number, and do not name the illness.")
		}
	}
}
