package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// A country has thousands of wards. Whatever asks something of all of them reads their outlines, and then
// the registers of the few that matter.

// outlines returns the outlines of those districts that exist at the engine's instant, in their order.
// For the past it reads the registers that have changed since.
func (e *Engine) outlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	if e.present == nil {
		all, err := e.node.Outlines(ctx, districts)
		return all, wrap(err)
	}
	all, err := e.present.outlines(ctx, districts)
	if err != nil {
		return nil, err
	}
	then, _, err := e.store.Now(ctx)
	past := all[:0]
	for _, o := range all {
		if !o.Began.Before(then) {
			continue
		}
		if !o.ChangedAt.Before(then) {
			state, err := e.node.Districts.Peek(ctx, o.District)
			if err != nil {
				return nil, wrap(err)
			}
			o = state.Outline()
		}
		past = append(past, o)
	}
	return past, wrap(err)
}

// wardOutlines is outlines without the districts that another continues.
func (e *Engine) wardOutlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	all, err := e.outlines(ctx, districts)
	return slices.DeleteFunc(all, func(o *register.Outline) bool { return o.ContinuedBy != "" }), err
}

// allWards returns the outlines of all wards, sorted. It fails if any district does.
func (e *Engine) allWards(ctx context.Context) ([]*register.Outline, error) {
	logs, err := e.node.Logs(ctx)
	if err != nil {
		return nil, wrap(err)
	}
	return e.wardOutlines(ctx, logs)
}

// answeringWards is allWards without those that do not answer.
func (e *Engine) answeringWards(ctx context.Context) ([]*register.Outline, error) {
	logs, err := e.node.Logs(ctx)
	if _, err := node.Missing(err); err != nil {
		return nil, wrap(err)
	}
	return e.wardOutlines(ctx, logs)
}

// WardsByLogin narrows the search for somebody who signs in without naming their ward. asLogin has every
// ward that answers in which a serving officer has that login, and asID those in which one has it as their
// id and has no login. Both are sorted, and may have a few wards too many; [Engine.Officers] tells.
func (e *Engine) WardsByLogin(ctx context.Context, login string) (asLogin, asID []string, err error) {
	wards, err := e.answeringWards(ctx)
	for _, o := range wards {
		if o.MayHaveLogin(login, false) {
			asLogin = append(asLogin, o.District)
		}
		if o.MayHaveLogin(login, true) {
			asID = append(asID, o.District)
		}
	}
	return asLogin, asID, err
}

// withCode narrows many logs to those that have ever numbered cases under a code that fits.
func (e *Engine) withCode(ctx context.Context, logs func() ([]string, error), fits func(code string) bool) func() ([]string, error) {
	return func() ([]string, error) {
		names, err := logs()
		if err != nil || len(names) <= node.FewDistricts {
			return names, err
		}
		districts, err := e.node.Logs(ctx, names...)
		if err != nil {
			return nil, wrap(err)
		}
		all, err := e.outlines(ctx, districts)
		return districtsOf(slices.DeleteFunc(all, func(o *register.Outline) bool { return !slices.ContainsFunc(o.Codes, fits) })), err
	}
}

func districtsOf(outlines []*register.Outline) []string {
	names := make([]string, len(outlines))
	for i, o := range outlines {
		names[i] = o.District
	}
	return names
}
