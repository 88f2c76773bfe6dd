package webui

import (
	"errors"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/view"
)

// approvalForm asks an administrator to approve a restored database, in all districts that they administer.
type approvalForm struct {
	Losses                []adminRow
	Precautions           []string // one sentence each
	Effects, Base, Action string
	TokensURL             string
}

// maxLossRows is how many epochs the form names.
const maxLossRows = 10

// newApprovalForm returns nil if nothing awaits approval.
func (a *administration) newApprovalForm() (*approvalForm, error) {
	doc, err := admin.For(a.client.Within("")).Approval(a.ctx())
	if err != nil || len(doc.Epochs) == 0 {
		return nil, err
	}
	form := &approvalForm{
		Effects: doc.Effects().In(a.lang), Base: doc.Base,
		Action: a.url("/admin/approval"), TokensURL: a.url("/admin/tokens"),
	}
	for _, precaution := range doc.Precautions() {
		form.Precautions = append(form.Precautions, precaution.In(a.lang))
	}
	for _, e := range firstN(doc.Epochs, maxLossRows) {
		d, err := a.client.Within(e.District).District(a.ctx())
		if err != nil {
			return nil, err
		}
		form.Losses = append(form.Losses, adminRow{Title: d.Title, Detail: view.Capitalise(e.Message().In(a.lang))})
	}
	if more := len(doc.Epochs) - maxLossRows; more > 0 {
		form.Losses = append(form.Losses, adminRow{Detail: a.say("items::and %d more", more)})
	}
	return form, nil
}

// approve records the approval. If something else awaits it by now, the page asks again.
func (a *administration) approve() error {
	if err := a.parseForm(); err != nil {
		return err
	}
	base := a.r.PostForm.Get("base")
	if base == "" { // it would approve what nobody has seen
		return a.redirect(a.url("/admin"))
	}
	switch _, err := admin.For(a.client.Within("")).Approve(a.ctx(), base); {
	case errors.Is(err, engine.ErrConflict):
		return a.redirect(a.url("/admin"))
	case err != nil:
		return err
	}
	return a.redirect(a.url("/admin", "recorded", ""))
}
