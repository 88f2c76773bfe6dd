package applicant

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
)

// withSuccessor returns the summary of a transferred case with the status of the case that continues it now. The first
// desk knows the receipt's code, so it gets none of the other district's reasons, papers or actions.
func withSuccessor(ctx context.Context, call *core.Call, first Case, to casefile.CaseRef) (Case, error) {
	latest, err := readSuccessor(ctx, call, to)
	if err != nil {
		return Case{}, err
	}
	if latest == nil {
		first.Incomplete = true
		return first, nil
	}

	doc, err := summarise(ctx, call, latest)
	if err != nil {
		return Case{}, err
	}
	where := i18n.T("Your application has been transferred to %s, where its number is %s.", doc.DistrictTitle, doc.Number)
	doc.Message = where.In(latest.Lang) + " " + doc.Message

	doc.Number = first.Number
	doc.Key = first.Key
	doc.Code = first.Code
	doc.Received = first.Received
	doc.Reason = ""
	for i := range doc.Asks {
		doc.Asks[i].Reason = ""
	}
	return doc, nil
}

// readSuccessor follows transfers to their last case. It returns nil if that has not arrived, or cannot be read.
func readSuccessor(ctx context.Context, call *core.Call, to casefile.CaseRef) (*presenter.Case, error) {
	for call.Answers(ctx, to.District) {
		read, err := call.Read.Case(ctx, record.CaseKey(to.District, to.Case))
		if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) {
			break
		}
		if err != nil {
			return nil, err
		}
		if read.File.IsTransferred() {
			to = read.File.TransferredTo
			continue
		}

		if err := call.Read.AddPrivate(ctx, read); err != nil {
			return nil, err
		}
		return read, addParts(ctx, call, []*presenter.Case{read})
	}
	return nil, nil
}
