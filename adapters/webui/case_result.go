package webui

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// resultFields are the values that the page of a case shows with its result, in this order.
var resultFields = []string{procedure.ResultNumber, procedure.CollectedBy, procedure.PostalCode, procedure.FeePaid}

// addResult moves what belongs to the result, or to its draft, into a section of its own, and adds the dates.
func (req *request) addResult(p *casePage, c *view.CaseDetail) {
	p.Documents = slices.DeleteFunc(p.Documents, func(d documentRow) bool {
		belongs := d.name == procedure.Signed || d.name == procedure.Draft && c.Ending.Draft != nil
		if belongs {
			p.ResultDocuments = append(p.ResultDocuments, d)
		}
		return belongs
	})
	if c.Decided != nil {
		title := req.say("at_time::Decided")
		if c.Ending.IsRefusal {
			title = req.say("at_time::Refused")
		}
		p.ResultValues = append(p.ResultValues, valueRow{Title: title, Value: view.FormatTime(*c.Decided, c.Zone)})
	}
	for _, name := range resultFields {
		if name == procedure.CollectedBy && c.HandedOver != nil {
			p.ResultValues = append(p.ResultValues, valueRow{Title: req.say("at_time::Handed over"), Value: view.FormatTime(*c.HandedOver, c.Zone)})
		}
		if i := slices.IndexFunc(p.Values, func(v valueRow) bool { return v.name == name }); i >= 0 {
			p.ResultValues = append(p.ResultValues, p.Values[i])
		}
	}
	p.Values = slices.DeleteFunc(p.Values, func(v valueRow) bool { return v.name == procedure.IsPart || slices.Contains(resultFields, v.name) })
}

// undoHandOver returns the button that asks to reopen a case whose result was handed over, or nil.
func (req *request) undoHandOver(c *view.CaseDetail) *moveButton {
	if c.HandedOver == nil || !isPossible(c.Next, engine.Reopen) {
		return nil
	}
	return &moveButton{Title: req.say("Undo the hand-over"), FormURL: correctURL(c.Number, "") + "?do=" + engine.Reopen}
}

// lastReason says with which reason a case that is not decided yet came to its current step, or returns "".
func lastReason(c *view.CaseDetail) string {
	for _, e := range slices.Backward(c.Journal) {
		if e.To != "" && c.Settled == nil {
			return quoteReason(&e)
		}
	}
	return ""
}

// quoteReason returns who made an entry, what they did and why, or "" if it has no reason that the user may read.
func quoteReason(e *view.Entry) string {
	if e.ReasonText == "" {
		return ""
	}
	return e.By + ": " + view.Uncapitalise(shortTitle(e.Brief.Action)) + ". “" + e.ReasonText + "”"
}
