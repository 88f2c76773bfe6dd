package casework

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file lets one form both open and end a case whose result was signed on paper while the applicant waited, such as
// a certified copy. The form sends two commands, so the case has a timer, and its ending can be undone.

// signaturePrefix distinguishes the HTML inputs of the second command from those of the opening.
const signaturePrefix = "signature."

// readyAtReceiptBox names the check box with which a clerk says that the result was signed, paid for and handed over at
// the stated time of receipt, as during a power cut. The form then also asks a head to confirm that time for the result.
const readyAtReceiptBox = "ready_at_receipt"

// signatureTransition returns the transition with which the desk records who signed the result of a new case, or nil if
// the procedure's first step has none.
func signatureTransition(m *procedure.Machine) *procedure.Transition {
	first := m.NextOpenState(m.Open)
	if first == nil || !slices.Contains(m.Open.By, first.Owner) {
		return nil
	}
	for _, transition := range first.Transitions {
		if transition.MayIssue(procedure.Result) && procedure.HasNeed(transition.Needs, procedure.SignedBy) {
			return transition
		}
	}
	return nil
}

// signatureFields returns the inputs that an application form offers for [signatureTransition], with the values that
// the user has posted. The transition's other inputs are rarely needed, and are left to the case's page.
//
// They include the fee only if takesPayment is false, because the form otherwise has [feeFields].
func signatureFields(req *ui.Request, m *procedure.Machine, takesPayment bool) (fields []forms.Field) {
	transition := signatureTransition(m)
	if transition == nil {
		return nil
	}

	for _, name := range []string{procedure.SignedBy, procedure.FeePaid, procedure.ResultNumber} {
		declared := m.Field(name)
		if declared == nil || !procedure.HasNeed(transition.Needs, name) || (name == procedure.FeePaid && takesPayment) {
			continue
		}

		field := forms.Field{Title: declared.Title.In(req.Lang), Input: "text", Optional: true}
		field.Name = signaturePrefix + forms.ValuePrefix + name
		if name == procedure.SignedBy {
			field.Offered = forms.Signers(req.Lang, &req.Home)
		}
		if declared.Type == procedure.Money {
			field.Name = signaturePrefix + forms.NumberPrefix + name
			field.Input = "number"
		}
		field.Given = req.R.PostForm[field.Name]
		if problem := signatureProblem(declared, req.R.PostForm.Get(field.Name), req.Lang); !problem.IsZero() {
			field.Problem = ui.Sentence(problem.In(req.Lang))
		}
		fields = append(fields, field)
	}

	// The form is shown again if the result's number is taken, which a reason can allow.
	if signatureOf(req.R.PostForm).Has(forms.ValuePrefix + procedure.ResultNumber) {
		reason := forms.Field{Title: req.Tr("Reason, if another case has the same number"), Input: "text", Optional: true}
		reason.Name = signaturePrefix + forms.ValuePrefix + engine.KeyReason
		reason.Given = req.R.PostForm[reason.Name]
		fields = append(fields, reason)
	}
	return fields
}

// signatureProblem returns why the engine would refuse typed as the value of declared, or the zero Text. The engine
// itself can check the value only once the case is open.
func signatureProblem(declared *procedure.Field, typed string, lang i18n.Lang) i18n.Text {
	value := strings.TrimSpace(typed)
	if value == "" {
		return i18n.Text{}
	}
	if declared.Type == procedure.Money {
		amount, isAmount := i18n.ParseAmount(value, lang)
		if _, isValid := declared.Parse(amount); !isAmount || !isValid {
			return i18n.T("“%s” must be %s", declared.Title, declared.Type.TypedText())
		}
		value = amount
	}
	if problem := declared.CheckLimits(value); !problem.IsZero() {
		return i18n.T("“%s” %s", declared.Title, problem)
	}
	return i18n.Text{}
}

// signatureOf returns the inputs of [signatureFields] that were filled in, named as in the transition's own form.
func signatureOf(posted url.Values) url.Values {
	signature := url.Values{}
	for key := range posted {
		name, isOfSignature := strings.CutPrefix(key, signaturePrefix)
		if value := strings.TrimSpace(posted.Get(key)); isOfSignature && value != "" {
			signature.Set(name, value)
		}
	}
	return signature
}

// errSignature means that an application form cannot end its case as the clerk asked; see checkSignature.
var errSignature = errors.New("the signature cannot be recorded")

// checkSignature returns an error if opening the case would lose what the clerk entered about its signature, or
// would leave the case open because a value is invalid. name is the case's procedure.
func checkSignature(req *ui.Request, name string, signature url.Values) error {
	form := req.R.PostForm
	isReadyAtReceipt := form.Has(readyAtReceiptBox)
	switch {
	case isReadyAtReceipt && (form.Get("received") == "" || len(signature) == 0):
		return ui.BadRequest(errSignature, "for a paper that was signed and handed over earlier, enter both when it was received and who signed it")
	case len(signature) == 0:
		return nil
	case form.Has(declineButton):
		return ui.BadRequest(errSignature, "an application that is declined cannot also be signed; empty the part about the signature")
	case form.Has(askForMissingButton), form.Has(askForOtherButton):
		return ui.BadRequest(errSignature, "a case that lacks documents cannot be ended; empty the part about the signature")
	case !signature.Has(forms.ValuePrefix + procedure.SignedBy):
		return ui.BadRequest(errSignature, "enter who signed the paper, or empty the part about the signature")
	}

	doc, err := req.Client.Procedure(req.Ctx(), name, 0)
	if err != nil {
		return err
	}
	opening, _ := openingForm(req, name, form) // opening the case will report any error
	for _, field := range signatureFields(req, doc.Machine, ui.Deref(opening).TakesPayment) {
		if field.Problem != "" {
			return ui.BadRequest(errSignature, "no case was opened: %s", strings.TrimSuffix(field.Problem, "."))
		}
	}
	return nil
}

// recordSignature ends the case that the clerk has just opened, and returns to the counter for the next applicant. If
// the engine refuses, as when a colleague has just taken the result's number, the case stays open, and the counter shows the
// transition's own form with the reason.
func recordSignature(req *ui.Request, opened engine.Result, signature url.Values) error {
	described, err := req.Client.Describe(req.Ctx(), opened)
	if err != nil {
		return err
	}
	doc, err := req.Client.Procedure(req.Ctx(), described.Case.Procedure, described.Case.Version)
	if err != nil {
		return err
	}
	transition := signatureTransition(doc.Machine)
	if transition == nil { // a backdated application got an older version, so let the case's page say what is next
		return req.Redirect(ui.CaseURL(opened.Number))
	}

	// Derive the command ID from the case, so that a form that is sent twice makes the transition only once.
	cmd := engine.Command{ID: opened.Case + "/" + transition.Event, Event: transition.Event}
	forms.ReadFields(&cmd, signature)
	if cmd.Input[procedure.FeePaid] == nil && slices.Contains(transition.Needs, procedure.Need{Name: procedure.FeePaid}) {
		detail, err := req.Client.Case(req.Ctx(), opened.Case) // the form's payment is recorded already
		if err != nil {
			return err
		}
		cmd.Input[procedure.FeePaid] = cmp.Or(detail.Values.Text(procedure.FeePaid), "0")
	}
	ended, err := req.Client.Do(req.Ctx(), opened.Case, cmd)
	if forms.IsRefusal(err) {
		req.R.PostForm = url.Values{
			"do": {transition.Event}, "from": {"/reception"}, readyAtReceiptBox: req.R.PostForm[readyAtReceiptBox],
		}
		maps.Copy(req.R.PostForm, signature)
		return renderRefusal(req, opened.Case, err)
	}
	if err != nil {
		return err
	}

	done := url.Values{"done": {ended.Number}, "seq": {strconv.FormatInt(ended.Seq, 10)}, atCounterParam: {"1"}}
	if req.R.PostForm.Has(readyAtReceiptBox) {
		err := requestReadyAtReceipt(req, ended.Case)
		if forms.IsRefusal(err) {
			return renderRefusedReady(req, ended.Case, err)
		}
		if err != nil {
			return err
		}
	}
	return req.Redirect(ui.BuildURL("/reception", done))
}

// requestReadyAtReceipt asks a head to confirm that the result of the case with the given ID was ready, paid for and
// handed over at the posted time of receipt.
func requestReadyAtReceipt(req *ui.Request, id string) error {
	_, err := req.Client.Do(req.Ctx(), id, engine.Command{
		ID:    id + "/" + engine.ReadyEarlier,
		Event: engine.ReadyEarlier,
		Input: map[string]any{
			engine.KeyPaidThen: true,
			engine.KeyStated:   req.R.PostForm.Get("received"),
			engine.KeyReason:   strings.TrimSpace(req.R.PostForm.Get(forms.ValuePrefix + engine.KeyReason)),
		},
	})
	return err
}

// renderRefusedReady tells the clerk that the case with the given ID was recorded, but why the time of its result was
// not. It does not show the form again, because the clerk would then enter the case twice.
func renderRefusedReady(req *ui.Request, id string, cause error) error {
	detail, err := req.Client.Case(req.Ctx(), id)
	if err != nil {
		return err
	}

	notice := newCaseBanner(&detail, req.Tr("The case was recorded, but its result counts from now, and not from the time of receipt:"))
	notice.IsError = true
	notice.Lines = []string{ui.Sentence(req.ReasonOf(cause))}
	_, status := web.Classify(cause)
	return renderCounterRefusal(req, status, notice, id, nil)
}
