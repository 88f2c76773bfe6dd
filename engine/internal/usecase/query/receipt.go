package query

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// ReceiptCode returns the case number and the secret code that are printed on the applicant's receipt. The applicant
// uses them to follow the case online. Anybody who has the code can act as the applicant, so ReceiptCode returns
// ErrDenied unless the caller is responsible for handing out this receipt.
func ReceiptCode(ctx context.Context, scope snapshot.Scope, ref string) (doc view.ReceiptCode, err error) {
	// Allow a front desk that received the case on behalf of another district. Do not allow an external program that
	// acts for no officer, because the code would let it act as the applicant.
	ctx, call, err := begin(ctx, scope.WithDesks(), apicall.Query)
	if err != nil {
		return doc, err
	}

	subject, err := call.FindAndRead(ctx, ref, auth.OpCasePersonal)
	if err != nil {
		return doc, err
	}
	// The personal values are not used. This only checks that the caller may read them for this particular case.
	if err := call.Read.RequirePrivate(ctx, subject); err != nil {
		return doc, err
	}

	key, exists, err := call.CaseOnReceipt(ctx, record.CaseKey(subject.File.District, subject.File.ID))
	if err != nil {
		return doc, err
	}
	if !exists {
		return doc, errs.New(errs.ErrNotFound, "a request to another office has no receipt")
	}
	onReceipt, err := call.Read.Case(ctx, key)
	if err != nil {
		return doc, err
	}

	receipt, err := call.receiptForCaller(ctx, onReceipt)
	if err != nil {
		return doc, err
	}
	if receipt.Code == "" {
		return doc, errs.New(errs.ErrDenied, "only officers who may issue this case's receipt can see its look-up code").
			WithHint("ask the desk that has the application now")
	}
	return receipt, nil
}

// receiptForCaller returns the case number and the secret code with which the applicant follows a case online. The code
// is "" if the caller is not responsible for handing out the receipt. It is also "" if the case has been transferred or
// replaced, because the code would give access to the later case.
func (c reader) receiptForCaller(ctx context.Context, subject *presenter.Case) (doc view.ReceiptCode, err error) {
	// The code gives access to the application as it is today. So check its present state, even if the query is about
	// the past.
	today := &c.Snapshot
	if c.IsPast {
		today = new(snapshot.New(c.Scope))
	}
	application, err := today.ApplicationAt(ctx, record.CaseKey(subject.File.District, subject.File.ID))
	if err != nil {
		return doc, err
	}
	doc.Number = application.First().Number

	// Withhold the code if the application continues in a later case, which the code would also unlock. Withhold it
	// even from the server's operator, whose rights a desk may use to print receipts from the command line.
	current := application.Current()
	hasMovedOn := current.ID != subject.File.ID || current.IsTransferred()
	if hasMovedOn {
		return doc, nil
	}

	handsOut, err := c.Rights.HandsOutReceipt(ctx, subject.Machine, subject.File)
	if err != nil {
		return doc, err
	}
	if handsOut {
		doc.Code, err = c.ReceiptCode(ctx, application)
	}
	return doc, err
}
