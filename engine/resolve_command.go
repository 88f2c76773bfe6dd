package engine

import (
	"context"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// ResolveCommand turns a command as someone typed it into one that can be executed. It
// replaces names with ids, as [Engine.Resolve] does, and fills in an empty district. Values
// that name a clock become Amounts, and the value "officer" of Assign becomes Officer.
//
// An unknown officer, move or finding stays as it is, because the refusal of the command
// explains more. The hints then name the nearest matches, even if there is an error.
func (e *Engine) ResolveCommand(ctx context.Context, cmd *Command) (hints []i18n.Text, err error) {
	if cmd.District != "" || cmd.Case == "" {
		if cmd.District, err = e.ResolveDistrict(ctx, cmd.District); err != nil {
			return nil, err
		}
	}
	r := resolver{engine: e, cmd: cmd}
	r.resolve(ctx, NounCase, &cmd.Case)
	if r.err == nil && cmd.District == "" {
		cmd.District, r.err = e.DistrictOf(ctx, "", cmd.Case)
	}
	for _, who := range []*string{&cmd.Actor, &cmd.For, &cmd.Officer} {
		if *who != Applicant {
			r.resolve(ctx, NounOfficer, who)
		}
	}
	for child, unit := range cmd.ChildUnits {
		if !strings.Contains(unit, ":") { // otherwise a unit of another district
			r.resolve(ctx, NounUnit, &unit)
			cmd.ChildUnits[child] = unit
		}
	}
	r.resolve(ctx, NounUnit, &cmd.Unit)
	r.resolve(ctx, NounMove, &cmd.Event)
	r.resolve(ctx, NounFinding, &cmd.Finding)
	if officer, ok := cmd.Values["officer"]; ok && cmd.Event == Assign && cmd.Officer == "" {
		cmd.Officer = officer
		delete(cmd.Values, "officer")
		r.resolve(ctx, NounOfficer, &cmd.Officer)
	}
	if r.err != nil || cmd.Event == "" {
		return r.hints, r.err
	}
	return r.hints, e.separateAmounts(ctx, cmd)
}

// resolver resolves the names of a command until the first error.
type resolver struct {
	engine *Engine
	cmd    *Command
	hints  []i18n.Text
	err    error
}

func (r *resolver) resolve(ctx context.Context, noun Noun, typed *string) {
	if r.err != nil || *typed == "" {
		return
	}
	id, err := r.engine.Resolve(ctx, noun, Scope{District: r.cmd.District, Case: r.cmd.Case}, *typed)
	unknown, ok := errors.AsType[*Error](err)
	switch {
	case err == nil:
		*typed = id
	case !ok || unknown.Kind != ErrNotFound || noun == NounCase || noun == NounUnit:
		r.err = err
	case noun != NounMove:
		r.hints = append(r.hints, unknown.Text())
	case !unknown.Hint.IsZero(): // the refusal names the move
		r.hints = append(r.hints, unknown.Hint)
	}
}

// separateAmounts moves the values that name a clock to Amounts. It refuses a value that
// names a document.
func (e *Engine) separateAmounts(ctx context.Context, cmd *Command) error {
	if len(cmd.Values) == 0 {
		return nil
	}
	_, m, err := e.loadCase(ctx, cmd.District, cmd.Case)
	if err != nil {
		return nil // executing the command reports the problem
	}
	for _, name := range sortedKeys(cmd.Values) {
		switch {
		case m.Field(name) != nil:
		case m.Document(name) != nil:
			return &Error{Kind: ErrInvalid, Message: i18n.Textf(
				"%q là giấy tờ: nộp bằng --doc %s=TỆP", "%q is a paper: hand it in with --doc %s=FILE", name, name)}
		case name == procedure.VisitClock || m.Clock(name) != nil:
			if cmd.Amounts == nil {
				cmd.Amounts = map[string]string{}
			}
			cmd.Amounts[name] = cmd.Values[name]
			delete(cmd.Values, name)
		}
	}
	return nil
}
