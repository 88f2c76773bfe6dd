package casework

import (
	"errors"
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// This file holds back a form that the engine would accept, but that may not record what the user meant.

// checkMeant returns an error if the user must look at the posted form again before cmd is executed: it wraps
// errIncomplete, or is [forms.ErrUnanswered].
//
// It returns nil if the engine is going to refuse cmd, for example because the ETag is outdated. The user then sees
// that refusal instead.
func checkMeant(req *ui.Request, ref string, cmd engine.Command) error {
	doc, err := req.Client.Options(req.Ctx(), ref, cmd)
	if err != nil {
		return nil // executing the command will report any real problem
	}
	option := ui.Deref(forms.FindOption(doc.Options, cmd.Event))
	if doc.ETag != cmd.IfMatch || !option.Possible || forms.LacksInput(&option) {
		return nil
	}

	// The form sends "despite" once the user has chosen to continue without a requested document.
	if err := checkSupplement(&option); err != nil && !req.R.PostForm.Has("despite") {
		return err
	}

	form := &forms.TransitionForm{TransitionButton: ui.TransitionButton{Event: cmd.Event, ETag: cmd.IfMatch}}
	forms.AddFields(req, form, &option, req.R.PostForm)
	if form.MarkUnanswered(req) {
		return forms.ErrUnanswered
	}
	return nil
}

// checkSupplement checks that the applicant has brought all the requested documents. If option has not been given some
// of them, it returns an error that lists them and wraps errIncomplete.
func checkSupplement(option *view.Option) error {
	var missing []string
	for _, field := range option.Form {
		if field.IsAwaited && !field.IsGiven {
			missing = append(missing, field.Title)
		}
	}
	if missing == nil {
		return nil
	}
	titles := strings.Join(missing, "; ")
	return ui.BadRequest(errIncomplete, "nothing was recorded yet, because these documents are neither ticked nor attached: %s", titles)
}

// errIncomplete means that a transition omits documents that the applicant was asked to bring; see checkSupplement.
var errIncomplete = errors.New("the supplement is incomplete")

// checkOpeningMeant returns [forms.ErrUnanswered] if the posted application form has an open question about a date. It
// leaves other problems for the opening itself to report.
func checkOpeningMeant(req *ui.Request, procedure string, posted url.Values) error {
	form, err := openingForm(req, procedure, posted)
	if err == nil && form.MarkUnanswered(req) {
		return forms.ErrUnanswered
	}
	return nil
}
