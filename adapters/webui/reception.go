package webui

import (
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// openingPart is the part of the counter that opens a case: the choice of a procedure, and then its form.
type openingPart struct {
	Districts    []view.Choice // the user's own, then the others for which they receive; nil if there are none
	Elsewhere    view.Choice   // the competent district, unless that is the user's own
	Procedures   []catalogueRow
	Matches      []catalogueRow // the procedures that match what the user typed
	IsPartial    bool           // none of Matches has all the words
	Pages        web.Pages      // of Matches
	Chosen       view.Choice
	IsNotInForce bool // the district does not run the chosen procedure now, so the time of receipt comes first

	// Follows is the number of the voided case that the new one replaces, or "".
	Follows string

	Form *moveForm
	// These are the fields of Form in the order of the page: what is typed, what is chosen, what is handed in, and the
	// optional questions that are folded away.
	Inputs, Questions, Documents, Circumstances []formField

	// ApplicantInput is the name of the input for the applicant's name, or "". The script fills it in from the form of
	// another procedure.
	ApplicantInput string

	Due              string // the date that the receipt will show, or "" if it is not known
	IssuesReceipt    bool   // the receipt follows immediately if nothing is missing
	MayCheckLater    bool   // the receipt is issued by a move of its own, which may wait
	Fee              string
	Received, Reason string // when the case was received on paper, and why it is entered only now
	HasReason        bool   // the opening asks for a reason itself
	// MissingReason is what the request for the missing documents would say, or "" if the opening cannot make one.
	MissingReason string
	CommandID     string // makes a double submission open only one case
}

// followsParam names the voided case that an opening replaces.
const followsParam = "follows"

// ProcedureURL returns the address of the form of a procedure or, for "", of the list of procedures.
func (p *openingPart) ProcedureURL(name string) string {
	params := url.Values{"procedure": {name}}
	if p.Elsewhere.Value != "" {
		params.Set("district", p.Elsewhere.Value)
	}
	if p.Follows != "" { // a case is often voided because its procedure was wrong
		params.Set(followsParam, p.Follows)
	}
	return buildURL("/reception", params)
}

// IsUnusual reports whether the user has filled in, or must mend, something that is folded away at first.
func (p *openingPart) IsUnusual() bool {
	mustShow := func(f formField) bool { return f.Has("true") || f.Problem != "" }
	return p.Received != "" || slices.ContainsFunc(p.Circumstances, mustShow)
}

// procedureCookie remembers the last procedure used.
const procedureCookie = "procedure"

// competent returns the request as it concerns the district that will decide the new case.
func (req *request) competent() *request {
	district := req.r.FormValue("district")
	if !req.isElsewhere(district) {
		return req
	}
	elsewhere := *req
	elsewhere.client = req.client.InDistrict(district)
	return &elsewhere
}

// addDistricts adds the districts among which the user chooses the competent one.
func (req *request) addDistricts(p *openingPart) error {
	// Desks receive for each other only within a province. The choice is for desk officers, so a user who may
	// open no case in their own district does not get it. A replacement stays in the district of the voided case.
	if req.home.Province != "" && req.canReceive() && p.Follows == "" {
		own, err := req.client.InDistrict(req.home.District).Districts(req.ctx())
		if err != nil {
			return err
		}
		p.Districts = own.Districts[0].ReceivesFor
	}

	chosen := req.r.FormValue("district")
	if i := slices.IndexFunc(p.Districts, func(d view.Choice) bool { return d.Value == chosen }); i >= 0 {
		p.Elsewhere = p.Districts[i]
	} else if req.isElsewhere(chosen) { // the request names a district that the page does not offer
		return &errs.Error{Kind: engine.ErrDenied, Message: i18n.T("you cannot receive cases for that district")}
	}

	if len(p.Districts) > 0 {
		slices.SortFunc(p.Districts, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
		// The user's own district comes first. Its value is empty, like that of p.Elsewhere when no other is chosen.
		p.Districts = slices.Insert(p.Districts, 0, view.Choice{Title: req.home.Title})
	}
	return nil
}

// addProcedures adds the procedures that the user can receive or, for another district, those that it runs.
func (req *request) addProcedures(p *openingPart) error {
	if p.Elsewhere.Value == "" {
		for _, own := range req.home.Procedures {
			if own.MayOpen {
				p.Procedures = append(p.Procedures, rowOfRun(own))
			}
		}
	} else {
		all, err := req.competent().client.Procedures(req.ctx())
		if err != nil {
			return err
		}
		for _, version := range all.Procedures {
			// The client is confined to the other district, so Districts is empty unless that one runs the version.
			if len(version.Districts) > 0 {
				p.Procedures = append(p.Procedures, rowOfVersion(version))
			}
		}
	}

	sortRows(p.Procedures)
	return nil
}

// renderOpening shows the counter with the form of an opening that was posted. open may be nil.
func (req *request) renderOpening(status int, notice *banner, open *moveForm) error {
	p, err := req.newCounterPage(notice)
	if err != nil {
		return err
	}
	if err := req.chooseProcedure(p, req.r.FormValue("procedure")); err != nil {
		return err
	}
	if err := req.addOpening(p, open); err != nil {
		return err
	}
	return req.renderCounter(status, p)
}

// chooseProcedure finds what the user typed among the procedures that they receive or else, for their own district,
// among those not in force.
func (req *request) chooseProcedure(p *counterPage, input string) error {
	p.choose(input, p.Procedures)
	isFound := len(p.Matches) > 0 && !p.IsPartial
	if isFound || input == "" || p.Elsewhere.Value != "" {
		return nil
	}
	others, err := req.proceduresNotInForce()
	if err != nil {
		return err
	}

	p.choose(input, others)
	if len(p.Matches) == 0 || p.IsPartial { // partial matches are offered only among the procedures in force
		p.choose(input, p.Procedures)
	}
	p.IsNotInForce = p.Chosen.Value != ""
	return nil
}

// addOpening adds the form of the chosen procedure, if there is one. If form is nil, it adds an empty one, unless the
// procedure is not in force or the engine refuses it.
func (req *request) addOpening(page *counterPage, form *moveForm) (err error) {
	if page.Chosen.Value == "" {
		return nil
	}

	if form == nil {
		if page.IsNotInForce { // the time of receipt is asked first, because it chooses the version
			return nil
		}
		form, err = req.emptyOpeningForm(page.Chosen.Value)
		// The engine refuses, for example, a confidential procedure of another district. The list of procedures is then
		// shown with the reason.
		if errors.Is(err, engine.ErrRefused) {
			_, page.Notice = req.rejection(err)
			page.choose("", page.Procedures)
			return nil
		}
		if err != nil {
			return err
		}
	}

	doc, err := req.competent().client.Procedure(req.ctx(), page.Chosen.Value, form.version)
	if err != nil {
		return err
	}
	// There is a warning if the version is past its last legal date. The page has one banner, and the result of the
	// user's action goes first.
	warning := view.ExpiryWarning(doc.Machine, req.now, req.cal.Zone())
	if page.Notice == nil && !warning.IsZero() {
		page.Notice = &banner{Text: warning.In(req.lang) + ".", IsError: true}
	}
	// A confidential procedure or an internal task, for example, cannot be received for another district, so there is
	// no district to choose.
	if !doc.Machine.IsReceivedAnywhere() {
		page.Districts = nil
	}

	// resultDue is nil if there is no due date, if that depends on a missing answer, or if the receipt is earlier.
	if form.resultDue != nil {
		page.Due = view.LongDue(req.cal, *form.resultDue, req.now).In(req.lang)
	}
	page.Fee = deref(doc.Fee).In(req.lang)
	page.IssuesReceipt = doc.ReceiptEvent() != ""
	page.MayCheckLater = page.IssuesReceipt && doc.ReceiptEvent() != casefile.EventOpen

	// If the procedure can ask for missing documents right after the opening, the page offers to do both at once.
	if casefile.MayOpenIncomplete(doc.Machine) {
		page.MissingReason = req.missingReason()
	}

	page.Received = req.r.PostFormValue("received")
	page.Reason = req.r.PostFormValue(valuePrefix + engine.KeyReason)
	req.competent().explainContact(form)
	askForName(form, doc.Machine)
	page.arrange(form)
	page.ApplicantInput = applicantInput(doc.Machine)
	// IsReady means that the user has begun nothing, and the form is only a suggestion. It does not take the focus.
	// Otherwise the focus goes to the first typed input that was refused, or else to the first of them.
	if !page.IsReady && len(page.Inputs) > 0 {
		firstBad := slices.IndexFunc(page.Inputs, func(field formField) bool { return field.Problem != "" })
		page.Inputs[max(firstBad, 0)].HasFocus = true
	}

	page.CommandID, err = req.engine.NewID(req.ctx())
	return err
}

// applicantInput returns the name of the input whose value lists show as the applicant: the first personal text that
// the opening needs. It returns "" if there is none.
func applicantInput(m *procedure.Machine) string {
	for _, need := range m.Open.Needs {
		if field := deref(m.Field(need.Name)); field.Personal && field.Type == procedure.String {
			return valuePrefix + field.Name
		}
	}
	return ""
}

// askForName makes the browser insist on the name that the one-stop templates leave optional, since a clerk always has
// it, and would otherwise open a case with one stray click. A confidential matter may be brought anonymously.
func askForName(form *moveForm, m *procedure.Machine) {
	if name := form.field("applicant_name"); name != nil && !m.Confidential {
		name.Optional = false
	}
}

// arrange sorts the fields of a form into the parts of the page. In each, the required fields come first.
func (p *openingPart) arrange(form *moveForm) {
	p.Form = form
	slices.SortStableFunc(form.Fields, func(a, b formField) int { return btoi(a.Optional) - btoi(b.Optional) })

	for _, field := range form.Fields {
		switch {
		case field.Input == "file":
			p.Documents = append(p.Documents, field)
		// Most cases need neither an optional yes-or-no answer nor a named officer, so these are folded away.
		case field.Optional && (field.IsYesOrNo || field.Name == "officer"):
			p.Circumstances = append(p.Circumstances, field)
		case len(field.Choices) > 0:
			for i := range field.Choices {
				field.Choices[i].Title = view.Capitalise(field.Choices[i].Title)
			}
			p.Questions = append(p.Questions, field)
		default:
			p.Inputs = append(p.Inputs, field)
		}

		// The part for an earlier time of receipt asks for a reason too, and must not add a second input of that name.
		if field.Name == valuePrefix+engine.KeyReason {
			p.HasReason = true
		}
	}
}

// emptyOpeningForm returns the form that opens a case, with its defaults: the result is collected at the counter, if
// that is offered, and a required yes-or-no question is answered with no. The due date may depend on them.
func (req *request) emptyOpeningForm(name string) (*moveForm, error) {
	defaults := url.Values{followsParam: {req.r.FormValue(followsParam)}}
	form, err := req.openingForm(name, defaults)
	if err != nil {
		return nil, err
	}

	const atDesk = "desk"
	for _, field := range form.Fields {
		switch {
		case field.IsYesOrNo && !field.Optional:
			defaults.Set(field.Name, "false")
		case field.Name == valuePrefix+procedure.ResultBy && hasChoice(field.Choices, atDesk):
			defaults.Set(field.Name, atDesk)
		}
	}

	// Take only the due date from the filled form. It lacks the fields that another answer would need.
	filled, err := req.openingForm(name, defaults)
	if err != nil {
		return nil, err
	}
	form.resultDue = filled.resultDue
	for i := range form.Fields {
		form.Fields[i].Given = defaults[form.Fields[i].Name]
	}
	return form, nil
}

// proceduresNotInForce returns the published procedures that the user's district does not run now.
func (req *request) proceduresNotInForce() (list []catalogueRow, err error) {
	all, err := req.client.InDistrict(req.home.District).Procedures(req.ctx())
	if err != nil {
		return nil, err
	}
	for _, v := range slices.Backward(all.Procedures) {
		if req.home.Runs(v.Procedure).Version == 0 && (len(list) == 0 || list[len(list)-1].Name != v.Procedure) {
			list = append(list, rowOfVersion(v))
		}
	}
	return list, nil
}

// explainContact says in the form of an opening what the applicant's address is for, if they will be told.
func (req *request) explainContact(form *moveForm) {
	settings, _ := notification.For(req.client).Settings(req.ctx(), "") // after an error the form has no hint
	i := slices.IndexFunc(form.Fields, func(f formField) bool { return f.Name == valuePrefix+procedure.Phone })
	if i < 0 {
		return
	}

	switch {
	case settings.HasGateway:
		form.Fields[i].Hint = req.say("to be told of missing documents, a new date and the result")
	case settings.HasMail:
		form.Fields[i].Hint = req.say("with an e-mail address they are told of missing documents, a new date and the result")
	}
}

// openingForm returns the form that opens a case of a procedure, with the values given so far. The time
// of receipt may have chosen another version than the one for which they were typed, so those that the
// form lacks are dropped.
func (req *request) openingForm(name string, given url.Values) (*moveForm, error) {
	form := &moveForm{moveButton: moveButton{Event: procedure.OpenEvent}}
	err := req.competent().loadForm(form, "", name, given)
	// The counter asks for the documents that are left unticked, so it needs no list from which to choose them.
	isOptionalLacks := func(f formField) bool { return f.key == engine.KeyLacks && f.Optional }
	form.Fields = slices.DeleteFunc(form.Fields, isOptionalLacks)

	// Load the form again without the input that it cannot use, even if there was no error. If there was one, that
	// input may have caused it. Each round drops something, so this ends.
	usable := maps.Clone(given)
	// The engine gives no form for the replacement of another applicant's case, and what was typed must not be lost.
	if errors.Is(err, engine.ErrInvalid) && given.Has(followsParam) {
		delete(usable, followsParam)
		return req.openingForm(name, usable)
	}
	// The invalid input may be the time of receipt, which is not among the form's fields and so is not dropped below.
	// The page still shows what was typed there, because addOpening takes it from the request.
	if errors.Is(err, engine.ErrInvalid) {
		delete(usable, "received")
	}
	maps.DeleteFunc(usable, func(key string, _ []string) bool {
		isValue := strings.HasPrefix(key, valuePrefix) || strings.HasPrefix(key, numberPrefix)
		return isValue && !slices.ContainsFunc(form.Fields, func(f formField) bool { return f.Name == key })
	})
	if len(usable) < len(given) {
		return req.openingForm(name, usable)
	}
	if err != nil {
		return nil, err
	}
	return form, nil
}

// choose finds procedures by their name, or else with [web.Search]. It selects a single match, unless that is partial.
func (p *openingPart) choose(input string, among []catalogueRow) {
	folded := i18n.Fold(input)
	p.Chosen = view.Choice{}
	p.Matches = nil
	p.IsPartial = false

	for _, row := range among {
		if row.Name == input {
			p.Matches = []catalogueRow{row}
			break
		}
		if i18n.Fold(row.Title) == folded { // a whole title wins, even if longer titles contain it
			p.Matches = append(p.Matches, row)
		}
	}
	if p.Matches == nil {
		p.Matches, p.IsPartial = web.Search(among, input, catalogueRow.texts)
	}

	if len(p.Matches) == 1 && !p.IsPartial && folded != "" { // an empty input matches every title, but chooses none
		p.Chosen = view.Choice{Value: p.Matches[0].Name, Title: p.Matches[0].Title}
	}
}

// postOpening opens a case, and leads to the slip that the applicant takes away, or else to the case's page.
func (req *request) postOpening() error {
	if err := req.parseForm(); err != nil {
		return err
	}
	form := req.r.PostForm
	competent := req.competent()

	opening := engine.Opening{
		Procedure: form.Get("procedure"),
		Received:  form.Get("received"),
		Follows:   form.Get(followsParam),
		Command:   engine.Command{ID: form.Get("id")},
	}
	readFields(&opening.Command, form)
	readDocuments(&opening.Command, form)

	// A form is withheld if one of its files could not be stored, or if it was sent after its session had ended.
	if req.withheld != nil {
		return req.renderRefusedOpening(opening.Procedure, req.withheld)
	}
	// "reload" asks for the form of another time of receipt, or for a new due date.
	if form.Has("reload") {
		return req.renderReloadedOpening(opening.Procedure)
	}

	// With this button, the case is opened without some of its required documents, and the applicant gets a request
	// for them instead of a receipt.
	asksForMissing := form.Has(askForMissingButton)
	if asksForMissing {
		lacks, err := req.missingDocuments(opening.Procedure)
		if err != nil {
			return err
		}
		if err := askForMissing(&opening, lacks, form); err != nil {
			return req.renderRefusedOpening(opening.Procedure, err)
		}
	}

	// "despite" is the box with which the user says that this is not the case that it seems to repeat.
	if form.Get("despite") == "" {
		if numbers := competent.knownDuplicates(opening); len(numbers) > 0 {
			return req.renderDuplicate(opening.Procedure, numbers)
		}
	}

	opened, err := competent.client.OpenCase(req.ctx(), opening)
	if err != nil {
		// Another district may not run the procedure, or not let this desk open it. The input is then kept in the form
		// of the user's own district. That one offers only what the user may open, so there these errors are no ordinary
		// outcome, and no other form could take the input.
		isForOtherDistrict := competent != req
		isNotOffered := errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrDenied)
		if isRefusal(err) || (isForOtherDistrict && isNotOffered) {
			return req.renderRefusedOpening(opening.Procedure, err)
		}
		return err
	}
	web.SetCookie(req.w, procedureCookie, opening.Procedure, "/reception", aboutTwelveDays)

	if asksForMissing {
		return req.redirect(caseURL(opened.Number) + "/" + string(view.SlipSupplement) + "?" + atCounterParam)
	}
	return req.redirectToReceipt(opened)
}

// redirectToReceipt leads from a posted opening to its receipt, or to the case if there is none to print yet. Unless
// the opening issued the receipt or the user chose to check the case later, it first tries the move that issues it. At
// the counter these are one act, so the case need not be claimed first.
func (req *request) redirectToReceipt(result engine.Result) error {
	competent := req.competent()
	opened, err := competent.client.Describe(req.ctx(), result)
	if err != nil {
		return err
	}

	form := req.r.PostForm
	hasReceipt := slices.Contains(opened.Entry.Slips, procedure.Receipt)
	if !hasReceipt && form.Get("later") == "" {
		if hasReceipt, err = competent.issueReceipt(&opened.Case); err != nil {
			return err
		}
	}

	// An earlier time of receipt changes the dates on the receipt, and usually waits for the head's confirmation, so
	// the user gets the page of the case instead of a receipt to print.
	if hasReceipt && form.Get("received") == "" {
		return req.redirect(caseURL(opened.Number) + "/" + string(view.SlipReceipt))
	}
	return req.redirect(caseURL(opened.Number))
}

// renderReloadedOpening shows the form again for the posted time of receipt and answers. It records nothing.
func (req *request) renderReloadedOpening(name string) error {
	form, err := req.openingForm(name, req.r.PostForm)
	if errors.Is(err, engine.ErrNotFound) {
		_, status := web.Classify(err)
		notice := &banner{IsError: true, Text: req.say("This procedure was not in force here at that time.")}
		return req.renderOpening(status, notice, nil)
	}
	if err != nil {
		return err
	}
	return req.renderOpening(http.StatusOK, nil, form)
}

// knownDuplicates returns the numbers of the open cases that an opening seems to repeat.
func (req *request) knownDuplicates(opening engine.Opening) []string {
	numbers, err := req.client.Duplicates(req.ctx(), opening)
	if err != nil {
		return nil // the check is only a hint, and OpenCase reports whatever is wrong with the opening itself
	}
	return numbers
}

// renderDuplicate shows the form again with the open cases that it seems to repeat, and asks first.
func (req *request) renderDuplicate(name string, numbers []string) error {
	form, err := req.openingForm(name, req.r.PostForm)
	if err != nil {
		return err
	}
	form.MayRepeat = true

	last := len(numbers) - 1
	notice := &banner{
		IsError: true,
		Text:    req.say("Nothing was recorded: an open case of this procedure has an applicant of the same name, or the same file:"),
		Number:  numbers[last],
		URL:     caseURL(numbers[last]),
		Lines:   numbers[:last],
	}
	return req.renderOpening(web.Status(web.CodeConflict), notice, form)
}

// renderRefusedOpening shows the form again, with a fresh id and the reason why it opened no case.
func (req *request) renderRefusedOpening(name string, cause error) error {
	form, err := req.openingForm(name, req.r.PostForm)
	if err != nil {
		if !req.isElsewhere(req.r.FormValue("district")) { // our own form has failed, so there is none to fall back on
			return err
		}
		// The other district's form cannot be had, so keep the input in ours.
		req.r.Form.Del("district")
		if form, err = req.openingForm(name, req.r.PostForm); err != nil {
			return err
		}
	}

	notice := &banner{IsError: true}
	refused, isRefused := errors.AsType[*errs.RefusedError](cause)
	switch {
	case isRefused:
		form.markBadFields(refused.Fields)
		notice.Text = req.explainRefusal(refused, form)
	case errors.Is(cause, engine.ErrConflict): // the form's command id was used with other content
		notice.Text = req.say("Nothing was recorded: this page was already used to receive a different case. If this is a new case, click the button again.")
	default:
		notice.Text = req.explain(cause)
	}

	_, status := web.Classify(cause)
	return req.renderOpening(status, notice, form)
}

// issueReceipt makes the move that issues the receipt of a new case, and reports whether it
// succeeded. If the move is refused, for example because it needs input, it is left for the
// case page.
func (req *request) issueReceipt(opened *view.Case) (bool, error) {
	doc, err := req.client.Procedure(req.ctx(), opened.Procedure, opened.Version)
	if err != nil {
		return false, err
	}
	event := doc.ReceiptEvent()
	// There is nothing to do if no move of the first state issues the receipt, or if that is up to the opening itself.
	if event == "" || event == procedure.OpenEvent {
		return false, nil
	}

	// The id depends only on the case, so a form that is sent twice makes the move once.
	cmd := engine.Command{ID: opened.ID + "/" + event, Event: event}
	_, err = req.client.Do(req.ctx(), opened.ID, cmd)
	if errors.Is(err, engine.ErrRefused) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, nil
}
