package engine

import (
	"context"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// addStaff adds the current and former units or officers of a district.
func (e *Engine) addStaff(ctx context.Context, all *match.Candidates, noun errs.Noun, district string) error {
	reg, err := e.districts.Register(ctx, district)
	if err != nil {
		return err
	}
	people, err := e.districts.DisplayNames(ctx, district)
	if err != nil {
		return err
	}
	add := func(u *organisation.Unit, gone bool) {
		if noun == errs.NounUnit {
			all.Add(u.ID, gone, u.Title)
			return
		}
		for _, o := range append([]organisation.Officer{{ID: u.Head}}, u.Officers...) {
			if o.ID != "" {
				p := people.Officers[o.ID]
				all.Add(o.ID, gone, i18n.Verbatim(p.Name), p.Login)
			}
		}
	}
	for _, u := range reg.Timeline.Latest().Units() {
		add(&u, false)
	}
	changes, err := e.districts.RegisterChanges(ctx, district)
	for _, ch := range changes {
		if ch.Kind != string(organisation.UnitFact) || ch.Before == "" {
			continue
		}
		u, err := organisation.ParseBody[organisation.Unit](ch.Before)
		if err != nil {
			return errmap.Wrap(err)
		}
		u.ID = ch.Key
		add(&u, true)
	}
	return err
}

// addInForce adds the procedures that a district runs, or their states.
func (e *Engine) addInForce(ctx context.Context, all *match.Candidates, noun errs.Noun, district, procedureName string) error {
	state, err := e.node.Registers.Refresh(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}
	org := state.Timeline.Latest()
	for _, name := range org.Procedures() {
		if procedureName != "" && procedureName != name {
			continue
		}
		m, err := e.node.Machines.Find(ctx, name, org.Version(name))
		if err != nil {
			return errmap.Wrap(err)
		}
		all.AddProcedure(noun, m.Machine, false)
	}
	return nil
}

// addPublished adds all published procedures or their states, in all versions, because
// cases may still run under them.
func (e *Engine) addPublished(ctx context.Context, all *match.Candidates, noun errs.Noun, procedureName string) error {
	published, err := e.node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	for i, p := range published {
		if procedureName != "" && procedureName != p.Name {
			continue
		}
		gone := i+1 < len(published) && published[i+1].Name == p.Name
		if noun == errs.NounProcedure {
			all.Add(p.Name, gone, p.Title)
			continue
		}
		m, err := e.node.Machines.Get(ctx, p.Identity)
		if err != nil {
			return errmap.Wrap(err)
		}
		all.AddProcedure(noun, m, gone)
	}
	return nil
}

// addListed adds the units or officers that the lists of official systems name.
func (c *call) addListed(ctx context.Context, all *match.Candidates, noun errs.Noun, logs []string) error {
	externalCases, err := c.visibleExternalCases(ctx, func() ([]string, error) { return logs, nil })
	for i := range externalCases {
		holder := deref(externalCases[i].Summary().Holder)
		switch {
		case noun == errs.NounUnit && holder.Unit != "":
			all.Add(holder.Unit, false, i18n.Text{})
		case noun == errs.NounOfficer && holder.Officer != nil:
			all.Add(*holder.Officer, false, i18n.Text{})
		}
	}
	return err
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
