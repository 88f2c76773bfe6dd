package engine

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// ReceiptCode returns the number and the code of the applicant's receipt, for a program that tells the applicant
// itself. For a child case they are those of the applicant's own case. A request to another office has none, which is
// ErrNotFound.
//
// The code opens the applicant's papers. So it needs the right to read personal values both in the case that ref names
// and in the applicant's own.
func (c *Client) ReceiptCode(ctx context.Context, ref string) (doc view.ReceiptCode, err error) {
	// Of the services that act for no officer, only one that acts for an applicant is admitted. With the code, a
	// service that only works on tasks could act as the applicant.
	if c.request().Who.IsApplicant() {
		c = c.admitOutsiders()
	}
	// A desk that took the case in for another district may get the code too, although it has no post there.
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
	if code == "" {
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

// Receipt returns, in a language, the public status of a case, given the number and the code on its
// receipt. An unknown number and a wrong code both give ErrUnauthenticated. A front end that is
// open to the public must limit the attempts for each [ReceiptKey], as package signin does.
//
// The number may be written as the receipt prints it ("Số: H29-261201-0001/TNHS"), in any case, with
// any spaces and dashes, and without the office's code if only one office has such a number. The
// case's key will do as well, if only one office has it.
//
// The status includes what a current descendant of the case needs from the applicant; see [view.Progress].
func (e *Engine) Receipt(ctx context.Context, number, code string, lang i18n.Lang) (view.Progress, error) {
	ctx, call, err := e.Operator().In(lang).begin(ctx, core.Query)
	if err != nil {
		return view.Progress{}, err
	}
	subject, err := call.readReceipt(ctx, number, code)
	if err != nil {
		return view.Progress{}, err
	}
	return subject.Progress(), nil
}

// readReceipt reads the case of [Engine.Receipt], with its parts: the descendants that need something from the
// applicant. The caller must be the operator.
func (c call) readReceipt(ctx context.Context, number, code string) (*presenter.Case, error) {
	key, err := c.ByReceipt(ctx, number, code)
	if err != nil {
		return nil, err
	}

	subject, err := c.Read.Case(ctx, key)
	if err != nil {
		return nil, err
	}
	if err := c.addPartsWithWords(ctx, subject); err != nil {
		return nil, err
	}

	// The status may quote what an officer wrote in the case or in a part. The names in the case's personal values
	// are blanked in both, so a part needs those values too. Those of a confidential case are only for its readers, so
	// nothing is quoted from it or its parts, and HasWordsForApplicant is false for it as well.
	mayQuotePart := len(subject.Parts) > 0 && !subject.Machine.Confidential
	if subject.HasWordsForApplicant() || mayQuotePart {
		if err := c.Read.AddPrivate(ctx, subject); err != nil {
			return nil, err
		}
	}
	return subject, nil
}

// ReceiptKey returns a short text that is the same for every way to write a whole number that [Engine.Receipt] accepts,
// so that another spelling cannot bypass the limit on attempts. The number without the office's code has a key of its
// own. Guesses at one office's number therefore lock out no applicant of another.
func ReceiptKey(number string) string { return lookup.ReceiptKey(number) }
