package command

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// findFormulaInputsForForm sets sub.personal and sub.cells, so that a form can evaluate the formulas that read personal
// data, and tell which items change. It does nothing if the caller may not read that data, who could otherwise work it out by trying different inputs.
func (x executor) findFormulaInputsForForm(ctx context.Context, sub *submission, subject *presenter.Case) error {
	hasInput := len(sub.input) > 0 || subject.File.Pending != nil
	isPersonal := slices.ContainsFunc(subject.Machine.Formulas, (*procedure.Formula).IsPersonal)
	hasList := slices.ContainsFunc(subject.Machine.Fields, func(f procedure.Field) bool { return f.Type == procedure.List })
	if !hasInput || (!isPersonal && !hasList) || !subject.File.Started() {
		return nil
	}

	mayRead, err := x.Rights.MayRead(ctx, subject.Machine, subject.File)
	if err != nil || !mayRead {
		return err
	}
	if err := x.findPersonalCells(ctx, sub, subject.Machine, subject.File); err != nil {
		return err
	}
	sub.personal, err = x.Node.Cases.FormulaInputs(ctx, subject.Machine, subject.File, nil)
	return errmap.Wrap(err)
}
