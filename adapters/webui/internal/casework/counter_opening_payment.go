package casework

import (
	"errors"
	"maps"
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// This file lets the form for a new case take the fee. The payment is a command of its own, which follows the opening.

// The names of the HTML inputs of the payment.
const (
	paymentInput  = "payment." + procedure.FeePaid
	paidThenInput = "payment.then" // whether the fee was paid at the stated time of receipt
)

// postedPayment returns the amount that the application form says was paid, as it was typed. It is "" for none.
func postedPayment(req *ui.Request) string {
	typed := strings.TrimSpace(req.R.PostForm.Get(paymentInput))
	if amount, _ := i18n.ParseAmount(typed, req.Lang); amount == "0" {
		return ""
	}
	return typed
}

// feeFields returns the inputs with which form, an application form of m, takes a payment. They have the values
// that the user has posted. There are none if the user takes no fees, or if the opening itself asks for the fee.
func feeFields(req *ui.Request, m *procedure.Machine, form *forms.TransitionForm) []forms.Field {
	if !form.TakesPayment || m.Open.AcceptsInput(procedure.FeePaid) {
		return nil
	}

	posted := req.R.PostForm
	amount := forms.Field{
		Name: paymentInput, Title: req.Tr("Fee taken now"), Input: "number", Optional: true, Given: posted[paymentInput],
	}
	if req.Cal.Zone().IsVietnam() {
		amount.Unit = req.Tr("VND")
	}
	if problem := signatureProblem(m.Field(procedure.FeePaid), postedPayment(req), req.Lang); !problem.IsZero() {
		amount.Problem = ui.Sentence(problem.In(req.Lang))
	}
	// An empty field is in doubt only if the case ends at once, because the fee may be paid at the hand-over.
	signature := signatureOf(posted)
	if postedPayment(req) != "" || (len(signature) > 0 && !signature.Has(forms.NumberPrefix+procedure.FeePaid)) {
		given := url.Values{forms.NumberPrefix + procedure.FeePaid: {posted.Get(paymentInput)}}
		maps.Copy(given, posted)
		amount.Question = forms.AskAboutFee(req, &view.FormField{Name: procedure.FeePaid, FeeDue: form.FeeDue}, given)
	}

	if postedPayment(req) == "" || posted.Get("received") == "" || posted.Has(readyAtReceiptBox) {
		return []forms.Field{amount}
	}
	when := forms.Field{
		Name: paidThenInput, Title: req.Tr("When was the fee paid?"), Input: "one", Given: posted[paidThenInput],
		Choices: []view.Choice{
			{Value: "true", Title: req.Tr("When the case was received on paper")}, {Value: "false", Title: req.Tr("fee::Just now")},
		},
	}
	if posted.Get(paidThenInput) == "" {
		when.Problem = req.Tr("Choose one, so that the fee counts on the right day.")
	}
	return []forms.Field{amount, when}
}

// errPayment means that an application form cannot record the payment that the clerk has entered; see checkPayment.
var errPayment = errors.New("the payment cannot be recorded")

// checkPayment returns an error if the posted payment is invalid or in doubt, so that no case is opened without it.
// Otherwise it adds to opening whether the fee was paid at the stated time of receipt.
func checkPayment(req *ui.Request, opening *engine.Opening) error {
	posted := req.R.PostForm
	if postedPayment(req) == "" && len(signatureOf(posted)) == 0 {
		return nil
	}
	doc, err := req.Client.Procedure(req.Ctx(), opening.Procedure, 0)
	if err != nil {
		return err
	}
	form, err := openingForm(req, opening.Procedure, posted)
	if err != nil {
		return nil // opening the case will report the error
	}

	fields := feeFields(req, doc.Machine, form)
	switch {
	case postedPayment(req) != "" && len(fields) == 0:
		return ui.BadRequest(errPayment, "no case was opened, because you cannot take the fee for it")
	case postedPayment(req) != "" && posted.Has(declineButton):
		return ui.BadRequest(errPayment, "an application that is declined takes no fee; empty the fee")
	}
	for _, field := range fields {
		switch {
		case field.Name == paidThenInput && field.Problem != "":
			return forms.ErrUnanswered
		case field.Problem != "":
			return ui.BadRequest(errPayment, "no case was opened: %s", strings.TrimSuffix(field.Problem, "."))
		case field.Question != nil && !field.Question.IsAnswered:
			return forms.ErrUnanswered
		case field.Name == paidThenInput:
			opening.Input[engine.KeyPaidThen] = posted.Get(paidThenInput)
		}
	}
	return nil
}

// recordPayment records the posted payment, if there is one, in the case that the clerk has just opened.
func recordPayment(req *ui.Request, opened engine.Result) error {
	if postedPayment(req) == "" {
		return nil
	}

	// Derive the command ID from the case, so that a form that is sent twice takes the fee only once.
	_, err := req.Client.Do(req.Ctx(), opened.Case, engine.Command{
		ID: opened.Case + "/" + engine.Pay, Event: engine.Pay, Localised: true,
		Input: map[string]any{engine.KeyAmount: postedPayment(req)},
	})
	return err
}

// renderRefusedPayment shows the form for a payment, with the reason why the posted one was refused although the case
// was opened.
func renderRefusedPayment(req *ui.Request, opened engine.Result, cause error) error {
	req.R.PostForm = url.Values{"do": {engine.Pay}, forms.NumberPrefix + engine.KeyAmount: {postedPayment(req)}}
	return renderRefusal(req, opened.Case, cause)
}
