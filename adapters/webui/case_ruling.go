package webui

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// rulingLine is a ruling that has not been revoked.
type rulingLine struct {
	seq              int64
	Action, By, When string
	Reason           string // "" if the user may not read it
	IsErased         bool   // the reason was erased, and the ruling stands without it
	RevokeURL        string // "" unless the user may revoke it
}

// rulingLines returns the rulings that stand in a case, in the order in which they apply.
func (req *request) rulingLines(c *view.CaseDetail) (lines []rulingLine) {
	for _, seq := range c.Account.Rulings {
		entry := &c.Journal[seq-1]
		lines = append(lines, rulingLine{
			seq:      seq,
			Action:   entry.Brief.Action,
			By:       entry.By,
			When:     req.formatMoment(c, seq),
			Reason:   entry.ReasonText,
			IsErased: entry.Erased,
		})
	}
	return lines
}

// offerRulings links to the form from each row that the user may rule on, and each ruling that they may revoke.
func (t *accountTable) offerRulings(c *view.CaseDetail) {
	for i, step := range c.Account.Steps {
		if step.Ruling == nil {
			continue
		}

		given := url.Values{}
		for name, value := range step.Ruling {
			given.Set(valuePrefix+name, value)
		}
		t.Rows[i].RuleURL = rulingURL(c.Number, given)
	}

	for i := range t.Rulings {
		if line := &t.Rulings[i]; slices.Contains(c.Account.Revocable, line.seq) {
			given := url.Values{numberPrefix + casefile.RulingRevoke: {strconv.FormatInt(line.seq, 10)}}
			line.RevokeURL = rulingURL(c.Number, given)
		}
	}
}

// rulingURL returns the address of a case's page with the form of a ruling open, and some of its fields filled in.
func rulingURL(number string, given url.Values) string {
	return caseURL(number) + "?do=" + engine.Rule + "&" + given.Encode() + "#do"
}

// isRuling reports whether an option is the built-in event of a ruling, and not a move with that name.
func isRuling(option *view.Option) bool { return option.Event == engine.Rule && option.Builtin }

// completeRulingForm adds the defaults to the choices of a ruling's form, and the advice on its reason.
func (req *request) completeRulingForm(form *moveForm) {
	// Each link fills the form in for its own row, and a saved draft would take the place of that.
	form.HasNoDraft = true

	for i := range form.Fields {
		switch field := &form.Fields[i]; field.Name {
		case valuePrefix + casefile.RulingHeldBy:
			field.offerDefault(req.say("No one officer: the whole period"))
		case valuePrefix + casefile.RulingCharge:
			field.offerDefault(req.say("None: the time had an objective cause, and is excused"))
		case valuePrefix + engine.KeyReason:
			field.Advice = req.say("Colleagues can read the reason. Cite a sick note by its number, and do not name the illness.")
		}
	}
}
