package casework

import (
	"net/http"
	"net/url"
	"strconv"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// slipPage is the template data for printing a slip or the district's logbook of cases. The law prescribes the layout
// and wording of both.
type slipPage struct {
	ui.Layout
	slip.Sheet
	CaseURL string
	FormURL string // the form from which a draft was printed, or ""
	// IsAtCounter reports that the applicant is waiting for the slip. The page then opens the print dialogue at once,
	// and has a link for serving the next person.
	IsAtCounter bool
	// Next is the button for the case's next transition. It is set only on a receipt, and only if the transition needs
	// no input.
	Next *ui.TransitionButton
	// CorrectURL links to the form for correcting the case, if the user may do so. It is set only on a receipt, where
	// mistakes are often noticed first.
	CorrectURL string
}

// slipTitles gives the page title for each kind of slip.
var slipTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    i18n.T("Receipt"),
	view.SlipSupplement: i18n.T("Supplement request"),
	view.SlipNotice:     i18n.T("slip::Notice"),
	view.SlipRefusal:    i18n.T("Refusal"),
	view.SlipApology:    i18n.T("Apology"),
	view.SlipStop:       i18n.T("Termination notice"),
	view.SlipTransfer:   i18n.T("Notice of transfer"),
	view.SlipControl:    i18n.T("slip::Control sheet"),
	view.SlipLogbook:    i18n.T("Case logbook"),
}

// atCounterParam is the URL parameter that opens the print dialogue for a slip at once, because the applicant is
// waiting at the counter. For a receipt, the dialogue opens even without this parameter.
const atCounterParam = "at-counter"

// draftQuery asks for the draft of the slip that event would issue with the values in form.
func draftQuery(kind view.SlipKind, ref, event string, form url.Values) engine.SlipQuery {
	var typed engine.Command
	forms.ReadFields(&typed, form)
	return engine.SlipQuery{Kind: kind, Case: ref, Event: event, Input: typed.Input}
}

// ShowSlip serves a printable slip for a case. The URL path names the case and the kind of slip. The optional parameter
// "entry" selects the journal entry that issued the slip; the default is the latest slip of that kind. The parameter
// "draft" names a transition instead, and selects the draft of its slip, with what the user has saved in its form.
func ShowSlip(req *ui.Request) error {
	ref := req.R.PathValue("case")
	kind := view.SlipKind(req.R.PathValue("slip"))
	title, known := slipTitles[kind]
	if !known || kind == view.SlipLogbook { // the logbook does not belong to a case; see ShowLogbook
		return ui.ErrNoPage
	}

	seq, _ := strconv.ParseInt(req.R.URL.Query().Get("entry"), 10, 64)
	query := engine.SlipQuery{Kind: kind, Case: ref, Entry: seq}
	var saved url.Values
	if event := req.R.URL.Query().Get("draft"); event != "" {
		saved, _ = forms.SavedDraft(req, ref, event) // a reader who may not act on the case has no form
		query = draftQuery(kind, ref, event, saved)
	}
	filled, err := req.Client.Slip(req.Ctx(), query)
	if err != nil {
		return err
	}

	site := req.SiteURL()
	if req.IsInternal { // applicants cannot reach this server, so do not print its address
		site = ""
	}
	sheet, err := slip.New(&filled, site)
	if err != nil {
		return err
	}
	page := slipPage{Layout: req.NewLayout(title.In(req.Lang), ""), Sheet: sheet}
	page.CaseURL = ui.CaseURL(ref) // use ref, because a child case's slip may show the number of the applicant's case
	// For a receipt, assume that the applicant is waiting at the counter. For any other slip, a URL parameter says
	// whether they are.
	page.IsAtCounter = kind == view.SlipReceipt || req.R.URL.Query().Has(atCounterParam)

	if saved != nil {
		page.FormURL = ui.FormURL(ref, query.Event)
	}
	if kind == view.SlipReceipt {
		if err := addReceiptActions(req, &page, ref); err != nil {
			return err
		}
	}
	return req.Render(http.StatusOK, "casework/slip.html", page)
}

// addReceiptActions adds two shortcuts to the page that prints a case's receipt, if the user may use them. One is a
// link for correcting the case. The other is a button for the case's next transition, provided that the transition
// needs no input and the case is not waiting.
func addReceiptActions(req *ui.Request, page *slipPage, ref string) error {
	c, err := req.Client.Case(req.Ctx(), ref)
	if err != nil {
		return err
	}

	if forms.IsPossible(c.Next, engine.Correct) {
		page.CorrectURL = correctURL(c.Number, "") + "?do=" + engine.Correct
	}
	option := onwardTransition(&c.Case, c.Next)
	if option != nil && option.Access != nil { // the form says who will read the confidential case
		page.Next = new(forms.NewTransitionButton(&c.Case, option))
		page.Next.FormURL = ui.FormURL(c.Number, option.Event)
	} else if option != nil && c.WaitsFor == "" && !forms.NeedsInput(option) {
		page.Next = new(forms.NewTransitionButton(&c.Case, option))
		page.Next.From = "/reception"
	}
	return nil
}
