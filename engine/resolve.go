package engine

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
)

// Scope limits where a name is looked up, besides the client's district. An empty field does not
// limit it.
type Scope struct {
	// Procedure is the procedure of a state.
	Procedure string
	// Case is the ref of the case of a move or finding. Units and officers are those of its district.
	Case string
	// Officer is someone whose district is asked for.
	Officer string
	// Actor is the officer for whom [Engine.Operator] acts, by id or name, or "district:id".
	// Confidential cases that this officer may not read are not found. Other clients ignore Actor.
	Actor string
}

// Resolve returns the id of the thing that someone typed: its id, title or name, with or without
// diacritics, in upper or lower case. Things that exist now take precedence over former ones. A
// case is typed as a ref, or as the end of its number. An unknown name gives an ErrNotFound that suggests the nearest names;
// an ambiguous one gives an ErrInvalid that lists the matches.
//
// If no district is typed, Resolve returns the one that is implied: that of in.Case, that of
// in.Officer, or the one that a method of the client would take.
func (c *Client) Resolve(ctx context.Context, noun errs.Noun, in Scope, typed string) (string, error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return "", err
	}
	q.Find.IsResolving = true
	q.Rights.ActAs(in.Actor)
	switch typed = strings.TrimSpace(typed); {
	case noun == errs.NounDistrict:
		if err := q.Rights.Check(ctx, auth.OpDistrictList, "", ""); err != nil {
			return "", err
		}
		if typed == "" {
			return q.impliedDistrict(ctx, in)
		}
		return q.Find.ResolveDistrict(ctx, typed)
	case noun == errs.NounCase:
		found, err := q.Find.Case(ctx, typed, auth.OpCaseShow)
		if err != nil {
			return "", err
		}
		return found.ID(), nil
	case noun == errs.NounMove || noun == errs.NounFinding:
		return q.resolveInCase(ctx, noun, in.Case, typed)
	case !slices.Contains([]errs.Noun{errs.NounUnit, errs.NounOfficer, errs.NounProcedure, errs.NounState}, noun):
		return "", errs.New(ErrInvalid, "cannot resolve a «%s»", string(noun))
	}
	district := cmp.Or(q.Within, q.Who.District)
	if in.Case != "" {
		district, err = q.impliedDistrict(ctx, in)
	}
	if err != nil {
		return "", err
	}
	if err := q.Rights.Check(ctx, auth.OpDistrictShow, district, ""); err != nil {
		return "", err
	}
	return q.Find.Resolve(ctx, noun, district, in.Procedure, typed)
}

func (c call) impliedDistrict(ctx context.Context, in Scope) (district string, err error) {
	switch {
	case in.Case != "":
		var found lookup.Found
		found, err = c.Find.Case(ctx, in.Case, auth.OpCaseShow)
		district = found.District
	case in.Officer != "":
		district, _, err = c.Find.ResolveOfficer(ctx, in.Officer)
	default:
		district, err = c.Rights.OneDistrict(ctx)
	}
	return district, err
}

// resolveInCase resolves a move or a finding.
func (c call) resolveInCase(ctx context.Context, noun errs.Noun, ref, typed string) (_ string, err error) {
	if c.At, err = c.Now(ctx); err != nil {
		return "", err
	}
	d, err := c.FindAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return "", err
	}
	if noun == errs.NounMove {
		return moveCandidates(d).Find(noun, typed)
	}
	return findingCandidates(d).Find(noun, typed)
}

// moveCandidates returns the built-in events and all events of a case's procedure. Those
// that its state does not offer count as gone; naming one leads to a refusal that says why.
func moveCandidates(d *presenter.Case) (all match.Candidates) {
	m := d.Machine
	offered := map[string]bool{}
	if s := m.State(d.File.State); s != nil {
		for _, mv := range s.Moves {
			offered[mv.Event] = true
		}
	}
	for _, ev := range m.Events {
		all.Add(ev.Name, !offered[ev.Name], ev.Title)
	}
	for _, event := range casefile.BuiltinEvents() {
		if event != procedure.OpenEvent {
			all.Add(event, false, casefile.BuiltinTitle(event))
		}
	}
	return all
}

// findingCandidates returns the findings of a case, named by title, indicator, and the
// entries that prove them.
func findingCandidates(d *presenter.Case) (all match.Candidates) {
	found := d.Found()
	for i := range found {
		f := &found[i]
		names := []string{f.Indicator}
		for _, seq := range f.Cites {
			names = append(names, strconv.FormatInt(seq, 10))
		}
		all.Add(finding.ID(found, i), false, d.Register.FrameworkVersion(f.Framework).Indicator(f.Indicator).Title, names...)
	}
	return all
}
