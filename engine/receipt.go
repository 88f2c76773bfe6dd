package engine

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// ReceiptCode returns the number and the code of the applicant's receipt, for a program that tells the applicant
// itself. For a child case they are those of the applicant's own case, but a confidential child of an ordinary case
// has a receipt of its own. A request to another office has none, which is ErrNotFound.
//
// The code opens the applicant's papers. So it needs the right to read personal values both in the case that ref names
// and in the applicant's own.
func (c *Client) ReceiptCode(ctx context.Context, ref string) (doc view.ReceiptCode, err error) {
	// A desk that took the case in for another district may get the code too, although it has no post there. A service
	// that only works on tasks is not admitted, because with the code it could act as the applicant.
	ctx, call, err := c.admitDesks().begin(ctx, core.Query)
	if err != nil {
		return doc, err
	}

	subject, err := call.FindAndRead(ctx, ref, auth.OpCasePersonal)
	if err != nil {
		return doc, err
	}
	// The values themselves are not used. This checks that the caller may read those of this very case.
	if err := call.Read.RequirePrivate(ctx, subject); err != nil {
		return doc, err
	}

	key, exists, err := call.CaseOnReceipt(ctx, record.CaseKey(subject.File.District, subject.File.ID))
	if err != nil {
		return doc, err
	}
	if !exists {
		return doc, errs.New(ErrNotFound, "a request to another office has no receipt")
	}
	onReceipt, err := call.Read.Case(ctx, key)
	if err != nil {
		return doc, err
	}

	code, err := call.codeForCaller(ctx, onReceipt)
	if err != nil {
		return doc, err
	}
	if code == "" { // the caller may read the values of the child, but not those of the case on the receipt
		return doc, call.Rights.Denied(auth.OpCasePersonal)
	}
	return view.ReceiptCode{Number: onReceipt.Number, Code: code}, nil
}

// codeForCaller returns the code of the case on an applicant's receipt, or "" if the caller may not read the personal
// values of that case. With the code they could open its papers, and act as the applicant.
func (c call) codeForCaller(ctx context.Context, onReceipt *presenter.Case) (string, error) {
	mayRead, err := c.Rights.MayRead(ctx, onReceipt.Machine, onReceipt.File)
	if err != nil {
		return "", err
	}
	if !mayRead {
		return "", nil
	}
	return c.ReceiptCode(ctx, record.CaseKey(onReceipt.File.District, onReceipt.File.ID))
}
