package webui

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// postCommand executes the form of a move, or saves it as a draft, and then redirects,
// so that reloading repeats nothing. If the command is refused, the form is shown again
// with the reason.
func (req *request) postCommand() error {
	if err := req.parseForm(); err != nil {
		return err
	}

	ref := req.r.PathValue("case")
	form := req.r.PostForm
	// A form is withheld if one of its files could not be stored, or if its session had ended.
	if req.withheld != nil {
		return req.renderRefusal(ref, req.withheld)
	}
	if form.Get("draft") != "" {
		return req.postDraft(ref, form.Get("do"))
	}

	cmd := engine.Command{Event: form.Get("do"), For: form.Get("for"), Base: form.Get("base")}
	readFields(&cmd, form)
	readDocuments(&cmd, form)

	// "despite" means that the user accepts a supplement although it is incomplete.
	if !form.Has("despite") {
		if err := req.checkSupplement(ref, cmd); err != nil {
			return req.renderRefusal(ref, err)
		}
	}
	// The form of a holder's move has "claim" if no officer held the case. The claim adds an entry, so the move needs
	// the base after it.
	if form.Has("claim") {
		cmd.Base = req.claimFor(ref, cmd)
	}

	result, err := req.doOnce(ref, cmd)
	if isRefusal(err) {
		return req.renderRefusal(ref, err)
	}
	if err != nil {
		return err
	}
	if err := req.discardMoveDraft(result.Case, cmd.Event); err != nil {
		return err
	}

	// The user returns to the list from which they came, or else to the case. The query is for doneBanner.
	list, params := parseListURL(form.Get("from"))
	params.Set("done", result.Number)
	params.Set("seq", strconv.FormatInt(result.Seq, 10))
	return req.redirect(cmp.Or(list, caseURL(result.Number)) + "?" + params.Encode())
}

// discardMoveDraft deletes the user's draft of a move that they have made.
func (req *request) discardMoveDraft(caseID, event string) error {
	err := req.client.SaveDraft(req.ctx(), caseID, event, nil)
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrDenied) {
		// The user has excluded themselves from the case, or is an auditor, who keeps no drafts.
		return nil
	}
	return err
}

// claimFor claims a case for the user if their move seems complete, and returns the base from which to make the move.
// The engine accepts a move without a claim, so after any error it returns the move's own base and the move reports
// the cause.
func (req *request) claimFor(ref string, move engine.Command) (base string) {
	if req.isMoveKnownToFail(ref, move) {
		return move.Base
	}

	claim, err := req.doOnce(ref, engine.Command{Event: engine.Claim, For: move.For, Base: move.Base})
	if err != nil {
		return move.Base
	}
	claimed, _ := req.client.AtEntry(claim.Case, claim.Seq).Case(req.ctx(), ref)
	return cmp.Or(claimed.Base, move.Base)
}

// isMoveKnownToFail reports whether the engine says that a move is not possible or lacks an input.
func (req *request) isMoveKnownToFail(ref string, move engine.Command) bool {
	doc, err := req.client.Options(req.ctx(), ref, move)
	if err != nil {
		return false
	}
	if doc.Base != move.Base {
		// This may be the second half of a double click, which must repeat the first, including its claim.
		return false
	}

	option := deref(findOption(doc.Options, move.Event))
	return !option.Possible || lacksInput(&option)
}

// renderRefusal shows the form again, with the reason for the refusal or the entries that were added to the case since
// the form was shown.
func (req *request) renderRefusal(ref string, cause error) error {
	detail, err := req.client.Case(req.ctx(), ref)
	if err != nil {
		return err
	}
	form, err := req.refusedMoveForm(ref, &detail, cause)
	if err != nil {
		return err
	}

	refused, ok := errors.AsType[*errs.RefusedError](cause)
	if !ok { // another cause, such as a failed upload, has only a message
		refused = &errs.RefusedError{Detail: view.RefusalDetail{Reason: view.Capitalise(req.reasonOf(cause))}}
	}
	form.markBadFields(refused.Fields)
	notice := newCaseBanner(&detail, req.explainRefusal(refused, form))
	notice.Since = refused.Detail.Since
	notice.badFields = refused.Fields
	// If the case has changed since the form was shown, the user made no mistake, so the banner lists the new entries
	// and is no error.
	if len(notice.Since) > 0 {
		notice.Text = req.say("The case changed in the meantime, so nothing was recorded:")
	} else {
		notice.IsError = true
	}

	// Without a title, the engine gave no form to show again, as for an unknown event.
	if form.Title == "" {
		form = nil
	}

	// A form of the counter, the desk or the corrections returns to that page, and any other to the case's page.
	_, status := web.Classify(cause)
	page, _, _ := strings.Cut(req.r.PostForm.Get("from"), "?")
	switch page {
	case "/reception":
		return req.renderCounterRefusal(status, notice, ref, form)
	case "/":
		return req.renderMyWork(status, notice, form)
	case "correct":
		return req.renderCorrect(status, &detail, notice, req.r.PostForm)
	}
	return req.renderCase(status, &detail, notice, form)
}

// refusedMoveForm returns the posted form with what the user has entered, based on the case as it is now.
func (req *request) refusedMoveForm(ref string, c *view.CaseDetail, cause error) (*moveForm, error) {
	posted := req.r.PostForm
	form := &moveForm{moveButton: moveButton{
		Case:  c.Number,
		Base:  c.Base,
		Event: posted.Get("do"),
		For:   posted.Get("for"),
		From:  posted.Get("from"),
	}}
	form.IsIncomplete = errors.Is(cause, errIncomplete)
	form.receivedFor = receivedFor(&c.Case)
	// The case may no longer offer the move, if it has changed in the meantime.
	if option := findOption(c.Next, form.Event); option != nil {
		button := newMoveButton(&c.Case, option)
		form.Reason = button.Reason
		form.IsSigned = button.IsSigned
		form.Claims = button.Claims
	}

	// The engine refuses to give a form for an unknown event, among others. The form then stays without fields, and the
	// page must still be shown to report the cause.
	if err := req.loadForm(form, ref, "", posted); err != nil && !errors.Is(err, engine.ErrRefused) {
		return nil, err
	}
	return form, nil
}

// newCaseBanner returns a banner whose text is followed by a link to a case.
func newCaseBanner(c *view.CaseDetail, text string) *banner {
	return &banner{Text: text, Number: shortNumber(c.Number), URL: caseURL(c.Number), Applicant: c.Applicant}
}

// explainRefusal returns the reason for a refusal as a sentence. If it is about fields of the form, which are marked
// with the details, it only names them by their labels. A single wrong value is short enough to be explained here too.
func (req *request) explainRefusal(refused *errs.RefusedError, form *moveForm) string {
	var labels []string
	for _, bad := range refused.Fields {
		if field := form.field(bad.Field); field != nil {
			labels = append(labels, view.Uncapitalise(field.Title))
		}
	}

	allHaveLabels := len(labels) > 0 && len(labels) == len(refused.Fields) // a partial list would mislead
	isOneWrongValue := len(refused.Fields) == 1 && refused.Fields[0].Code != casefile.Missing
	if !allHaveLabels || isOneWrongValue {
		return sentence(refused.Detail.Reason)
	}
	return req.say("Please check: %s.", strings.Join(labels, ", "))
}

// doneBanner confirms the user's entry in a case that the query of a redirect names (?done and
// ?seq). It returns nil unless the query names an entry that the user has made in c.
func (req *request) doneBanner(c *view.CaseDetail) *banner {
	query := req.r.URL.Query()
	seq, _ := strconv.Atoi(query.Get("seq")) // an outdated URL just shows no banner
	if query.Get("done") != c.Number || seq < 1 || seq > len(c.Journal) {
		return nil
	}
	entry := &c.Journal[seq-1]
	if entry.Actor != req.actorIn(&c.Case) { // a colleague who is sent the link has recorded nothing
		return nil
	}

	text := req.say("Recorded “%s”", shortTitle(entry.Brief.Action))
	// A move that passes the case to another unit records its new holder, so the test of Holder is a precaution.
	if entry.Handover != nil && entry.Holder != nil {
		text += req.say(", handed to %s", placeOf(entry.Holder.Office, entry.Holder))
	}
	notice := newCaseBanner(c, text+":")
	if entry.Kind == casefile.Erased && len(c.CopiesAt) > 0 {
		districts := strings.Join(c.CopiesAt, ", ")
		notice.Lines = []string{req.say("The case was transferred, so a copy remains at %s; have it erased there too. ", districts)}
	}

	// A correction may change what the receipt says, so the receipt is offered again.
	issuesReceipt := func(e view.Entry) bool { return slices.Contains(e.Slips, procedure.Receipt) }
	correctsReceipt := entry.Kind == casefile.Corrected && slices.ContainsFunc(c.Journal, issuesReceipt)
	if issuesReceipt(*entry) || correctsReceipt {
		notice.ReceiptURL = notice.URL + "/" + string(view.SlipReceipt)
	}

	isPromise := func(change view.TimerChange) bool { return change.Kind == string(sla.Promise) }
	if slices.Contains(entry.Slips, procedure.Apology) || slices.ContainsFunc(entry.TimerChanges, isPromise) {
		notice.ApologyURL = notice.URL + "/" + string(view.SlipApology)
	}
	return notice
}

// doOnce executes a command idempotently, so that a double click has one effect. If the
// same form is sent again with other content, or after its move was taken back, it is
// retried as a new command. The engine then refuses it, because the case has changed
// since the form was shown, and reports those changes.
func (req *request) doOnce(ref string, cmd engine.Command) (engine.Result, error) {
	if err := checkBase(cmd.Base); err != nil {
		return engine.Result{}, err
	}
	cmd.ID = ref + "/" + cmd.Base + "/" + cmd.Event
	result, err := req.client.Do(req.ctx(), ref, cmd)
	return req.resendIfStale(ref, cmd, result, err)
}

// checkBase rejects a form without a well-formed base. The engine would apply its command to whatever the case has
// become.
func checkBase(base string) error {
	if strings.Contains(base, "-") {
		return nil
	}
	return &errs.Error{Kind: engine.ErrConflict, Message: i18n.T("the page was out of date, so nothing was recorded; review the case and send the form again")}
}

// resendIfStale takes the result and the error of a command, and returns them unless its id was stale. It then sends
// the command again without an id.
func (req *request) resendIfStale(
	ref string, cmd engine.Command, result engine.Result, cmdErr error,
) (engine.Result, error) {
	stale, err := req.isStaleID(&result, cmdErr)
	if err != nil {
		return engine.Result{}, err
	}
	if !stale {
		return result, nil
	}

	cmd.ID = ""
	return req.client.Do(req.ctx(), ref, cmd)
}

// isStaleID reports whether the id of a command seems to have been used for different content, or was used for a move
// that has been taken back. It passes any other error of the command on.
func (req *request) isStaleID(result *engine.Result, cmdErr error) (bool, error) {
	// A conflict with the state of the case comes as a refusal, and a conflict of ids does not. Other conflicts that
	// are no refusals, such as that of too many writers at once, are taken for a stale id too.
	_, isRefused := errors.AsType[*errs.RefusedError](cmdErr)
	if errors.Is(cmdErr, engine.ErrConflict) && !isRefused {
		return true, nil
	}
	if cmdErr != nil {
		return false, cmdErr
	}
	if !result.Replayed { // the command has just been recorded, so its id was new
		return false, nil
	}

	// The engine has answered with the entry of an earlier command. If that was taken back, the user would be told of a
	// move that no longer holds.
	for entry, err := range audit.For(req.client).Journal(req.ctx(), result.Case, result.Seq) {
		if errors.Is(err, engine.ErrNotFound) {
			// The user cannot see the case, as after receiving it for another district, and can take nothing back.
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if entry.TakesBack == result.Seq {
			return true, nil
		}
	}
	return false, nil
}

// savedDraft returns the form that the user has saved for a move, or nil. An admission has none, because an auditor
// may send it, and auditors keep no drafts.
func (req *request) savedDraft(ref, event string) (url.Values, error) {
	if event == engine.Admit {
		return nil, nil
	}
	return req.client.Draft(req.ctx(), ref, event)
}

// postDraft saves the form of a move, and returns to it. Its files can be handed in for a day only,
// like any upload.
func (req *request) postDraft(ref, event string) error {
	number, err := req.saveDraft(ref, event)
	if isRefusal(err) {
		return req.renderRefusal(ref, err)
	}
	if err != nil {
		return err
	}
	return req.redirect(rowFormURL(req.r.PostFormValue("from"), number, event))
}

// saveDraft saves the posted form as a draft of the event, and returns the case's number.
func (req *request) saveDraft(ref, event string) (number string, err error) {
	c, err := req.client.Case(req.ctx(), ref)
	if err != nil {
		return "", err
	}
	if err := req.client.SaveDraft(req.ctx(), c.ID, event, commandFields(req.r.PostForm)); err != nil {
		return "", err
	}
	return c.Number, nil
}
