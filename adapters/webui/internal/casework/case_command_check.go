package casework

import (
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// This file holds back a form that the engine would accept, but that may not record what the user meant.

// checkMeant returns an error if the user must look at the posted form again before cmd is executed. If the form lacks
// requested documents, checkMeant applies the user's answer about them; see [settleRest].
//
// It returns no error if the engine is going to refuse cmd, for example because the ETag is outdated. The user then sees
// that refusal instead.
func checkMeant(req *ui.Request, ref string, cmd *engine.Command) (needless string, err error) {
	doc, err := req.Client.Options(req.Ctx(), ref, *cmd)
	if err != nil {
		return "", nil // executing the command will report any real problem
	}
	option := ui.Deref(forms.FindOption(doc.Options, cmd.Event))
	if !option.Possible {
		return "", nil
	}
	// Settle this even if input is lacking or the ETag is outdated, so that a double click sends the same command.
	needless, err = settleRest(req, &option, cmd)
	if cmd.Event != option.Event || doc.ETag != cmd.IfMatch || forms.LacksInput(&option) {
		return needless, nil
	}
	if err != nil {
		return "", err
	}

	form := &forms.TransitionForm{TransitionButton: ui.TransitionButton{Event: cmd.Event, ETag: cmd.IfMatch}}
	forms.AddFields(req, form, &option, req.R.PostForm)
	if form.MarkUnanswered(req) {
		return "", forms.ErrUnanswered
	}
	return needless, nil
}

// settleRest handles the requested documents that option was not given. If they will come later, it turns cmd into a
// note that hands in the others, so that the wait goes on. If they are no longer needed, it returns their titles. If
// the form does not say, it returns an error that lists them.
func settleRest(req *ui.Request, option *view.Option, cmd *engine.Command) (needless string, err error) {
	var missing []string
	for _, field := range option.Form {
		if field.IsAwaited && !field.IsGiven {
			missing = append(missing, field.Title)
		}
	}
	part := engine.Command{Event: engine.Note, For: cmd.For, IfMatch: cmd.IfMatch, Input: map[string]any{}}
	hasBrought := len(forms.ReadDocuments(&part, req.R.PostForm)) > 0

	titles := strings.Join(missing, "; ")
	switch answer := req.R.PostFormValue(forms.RestInput); {
	case missing == nil, option.Stays && answer != "": // such a transition takes a part by itself
	case !hasBrought && option.IsUnanswered: // going on would count a needless wait as the applicant's
		return "", ui.BadRequest(nil, "nothing was recorded yet, because these documents are neither ticked nor attached: %s; if none of them is needed, the officer who asked for them must take back the request", titles)
	case answer == forms.RestIsNeedless:
		return titles, nil
	case answer != forms.RestComesLater || !hasBrought:
		return "", ui.BadRequest(nil, "nothing was recorded yet, because these documents are neither ticked nor attached: %s", titles)
	default:
		*cmd = part
	}
	return "", nil
}

// noteNeedless notes in the journal that the supplement which supplied records went on without the documents titled
// needless. It does nothing if there are none, or if the user may not write notes, as at another district's desk.
func noteNeedless(req *ui.Request, supplied *engine.Result, onBehalfOf, needless string) error {
	if needless == "" || supplied.Replayed || req.IsElsewhere(supplied.District) {
		return nil
	}
	note := engine.Command{Event: engine.Note, For: onBehalfOf}
	note.Input = map[string]any{engine.KeyReason: req.Tr("No longer needed: %s", needless)}
	_, err := req.Client.Do(req.Ctx(), supplied.Case, note)
	return err
}

// checkOpeningMeant returns [forms.ErrUnanswered] if the posted application form has an open question about a date. It
// leaves other problems for the opening itself to report.
func checkOpeningMeant(req *ui.Request, procedure string, posted url.Values) error {
	form, err := openingForm(req, procedure, posted)
	if err == nil && form.MarkUnanswered(req) {
		return forms.ErrUnanswered
	}
	return nil
}
