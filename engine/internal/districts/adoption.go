package districts

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Adoption is the decision that one district uses a version of a procedure, or a base calendar. It is recorded at
// once, or stored in a [Plan].
type Adoption struct {
	organisation.Adoption
	// Procedure is the name of the procedure, or [organisation.BaseCalendar] for a calendar.
	Procedure string `json:"procedure,omitempty"`
	// From is the version that the district ran when the adoption was decided, and To is the version that it gets.
	// 0 means that the district does not run the procedure.
	From int `json:"from,omitempty"`
	To   int `json:"to,omitempty"`
	// FromEdition is the edition of the calendar that the district had when the adoption was decided. Later
	// editions sort after earlier ones.
	FromEdition string `json:"from_edition,omitempty"`
	// Withdraws is the version that is withdrawn, if one was named.
	Withdraws int `json:"withdraws,omitempty"`
	// Act is the same text for all adoptions of one decision or list, which wait for one another. Otherwise it is empty.
	Act string `json:"act,omitempty"`
}

// PlanID returns the id under which the adoption is stored for a date.
func (a *Adoption) PlanID(on calendar.Date) string {
	if a.Calendar != nil {
		return on.String() + " adopt"
	}
	return on.String() + " adopt " + a.Procedure + "@" + strconv.Itoa(a.To)
}

// UndoesCommon reports whether the adoption would undo what was decided for all districts. Moving to a later
// version undoes nothing, unless that version or the whole procedure was withdrawn.
func (a *Adoption) UndoesCommon(s *register.State) bool {
	last := s.Timeline.Adoption(a.Procedure)
	running := s.Timeline.Latest().Version(a.Procedure)
	switch {
	case a.IsCommon || last == nil || !last.IsCommon:
		return false
	case a.Calendar != nil:
		return jsonOf(a.Calendar) != jsonOf(last.Calendar)
	}
	return a.To < running || a.To > running && (running == 0 || slices.Contains(s.Timeline.Withdrawn(a.Procedure), a.To))
}

// IsOvertaken reports whether a scheduled adoption would undo what the district has adopted since it was scheduled.
func (a *Adoption) IsOvertaken(s *register.State) bool {
	return a.UndoesCommon(s) || a.IsBehind(s.LatestCalendar().Data().Edition, s.Timeline.Latest().Version(a.Procedure))
}

// IsBehind reports whether a district has already gone past the adoption. edition is the edition of the district's
// calendar, and running is its version of the procedure.
func (a *Adoption) IsBehind(edition string, running int) bool {
	if a.Calendar != nil {
		return edition != a.FromEdition && edition > a.Calendar.Edition
	}
	return running != a.From && (running == 0 || a.To != 0 && running > a.To || a.Withdraws != 0 && running > a.Withdraws)
}

// RecordAdoptions appends the adoptions of different procedures, or that of a calendar, to each register of a lineage in
// one transaction, and returns the open cases whose due dates have moved.
// It writes the register of district last, because that register shows whether the work is complete. It
// returns ErrInvalid if the district can no longer run a version, and ErrConflict if the district's calendar
// changes during the adoption of a calendar.
func (svc *Service) RecordAdoptions(ctx context.Context, district string, list []*Adoption, by string) (_ []scheduler.Adjustment, err error) {
	state, err := svc.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	var (
		l    Loaded
		cal  *calendar.Calendar
		kept keptOverrides
	)
	if a := list[0]; a.Calendar != nil {
		if cal, kept, err = RebasedCalendar(state, a.Calendar); err != nil {
			return nil, err
		}
	}
	for _, log := range append(state.Timeline.Latest().Continues(), district) {
		l.registerUpdate, err = svc.AppendToRegister(ctx, log, func(s *register.State, now time.Time) ([]register.Record, error) {
			if cal != nil {
				if log == district && s.LatestCalendar().Version() != state.LatestCalendar().Version() {
					return nil, errs.New(errs.ErrConflict, "the district's calendar has just been changed")
				}
				records, err := s.RecordsForCalendar(cal, list[0].facts(s), by, now)
				if err != nil {
					return nil, err
				}
				return s.WithOverrides(records, jsonOf(kept), by, now)
			}
			var facts []organisation.Fact
			for _, a := range list {
				if err := svc.checkStillFits(ctx, s, a); err != nil {
					return nil, err
				}
				facts = append(facts, a.facts(s)...)
			}
			return s.RecordsForFacts(facts, by, now)
		})
		if err != nil {
			return nil, err
		}
		if log != district {
			l.Continued = append(l.Continued, l.registerUpdate)
		}
	}
	err = svc.correctCases(ctx, &l)
	return l.Adjusted, err
}

// AdoptionObstacle returns the reason why a district cannot take a scheduled adoption. It returns the zero text if there is
// no obstacle, or if the adoption is nil or has been overtaken.
func (svc *Service) AdoptionObstacle(ctx context.Context, s *register.State, a *Adoption) (i18n.Text, error) {
	if a == nil || a.IsOvertaken(s) {
		return i18n.Text{}, nil
	}
	err := svc.checkStillFits(ctx, s, a)
	if errors.Is(err, errs.ErrInvalid) {
		return i18n.ErrorText(err), nil
	}
	return i18n.Text{}, err
}

// ObstaclesText says in one line what keeps a district from running the version p.
func ObstaclesText(o source.Obstacles, p catalogue.Published) i18n.Text {
	var parts []i18n.Text
	add := func(roles []string, msg i18n.Msg) {
		var all match.Candidates
		for _, role := range roles {
			all.Add(role, false, p.Role(role).Title)
		}
		if len(all) > 0 {
			parts = append(parts, i18n.T(msg, all.List(len(all))))
		}
	}
	add(o.Unbound, "bind to a unit where someone has the role: %v")
	add(o.Vacant, "give to an officer: %v")
	return i18n.Join(append(parts, o.Others...), "; ")
}

// facts returns the changes that the adoption makes to a register.
func (a *Adoption) facts(s *register.State) (facts []organisation.Fact) {
	running := s.Timeline.Latest().Version(a.Procedure)
	mark := a.Adoption
	last := s.Timeline.Adoption(a.Procedure)
	if last != nil {
		mark.IsCommon = mark.IsCommon || last.IsCommon
		mark.IsEverywhere = mark.IsEverywhere || last.IsEverywhere && running == a.To
	}
	if last == nil || jsonOf(last) != jsonOf(mark) {
		facts = append(facts, organisation.Fact{Kind: organisation.AdoptionFact, Key: a.Procedure, Body: jsonOf(mark)})
	}
	if running != a.To {
		version := organisation.Fact{Kind: organisation.ProcedureFact, Key: a.Procedure}
		if a.To != 0 {
			version.Body = jsonOf(a.To)
		}
		facts = append(facts, version)
	}
	return facts
}

// jsonOf encodes a value that consists of strings and numbers, which cannot fail.
func jsonOf(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

// checkStillFits returns ErrInvalid if a district can no longer run the version for which it was checked. A role
// that has fallen vacant is no obstacle, just as it is none under the version in force.
func (svc *Service) checkStillFits(ctx context.Context, s *register.State, a *Adoption) error {
	org := s.Timeline.Latest()
	if a.To == 0 || a.To == org.Version(a.Procedure) {
		return nil
	}
	p, err := svc.Procedure(ctx, a.Procedure, a.To)
	if errors.Is(err, errs.ErrNotFound) { // the district has come from another database, with only the versions that it has run
		return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("version %d of «%s» has to wait until it is published here", a.To, a.Procedure)}
	}
	if err != nil {
		return err
	}
	o := source.CheckAdoption(org, p.Machine, p.Definition)
	if len(o.Unbound)+len(o.Others) == 0 {
		return nil
	}
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("version %d of «%v» has to wait; %v", a.To, p.Title, ObstaclesText(o, p))}
}

// applyAdoptions records scheduled adoptions that [leadingBatch] has grouped, in the lineage to which their district
// belongs by now, and removes their plans. An adoption that is held up stays scheduled, with the others of its act.
func (svc *Service) applyAdoptions(ctx context.Context, plans []Plan) (applied bool, err error) {
	state, err := svc.lineageRegister(ctx, plans[0].District)
	if err != nil {
		return false, err
	}
	var (
		list   []*Adoption
		done   []Plan
		heldUp error
		waits  = map[string]bool{} // by act, or by plan for an adoption that stands alone
	)
	for _, p := range plans {
		if !p.Adoption.IsOvertaken(state) {
			if err := svc.checkStillFits(ctx, state, p.Adoption); err != nil {
				heldUp = cmp.Or(heldUp, err)
				waits[cmp.Or(p.Adoption.Act, p.ID)] = true
			}
		}
	}
	for _, p := range plans {
		if waits[cmp.Or(p.Adoption.Act, p.ID)] {
			continue
		}
		if done = append(done, p); !p.Adoption.IsOvertaken(state) {
			list = append(list, p.Adoption)
		}
	}
	if len(list) > 0 {
		_, err = svc.RecordAdoptions(ctx, state.District, list, plans[0].By)
	}
	if err != nil {
		return err == nil && len(done) > 0, cmp.Or(err, heldUp)
	}
	err = svc.ReplacePlans(ctx, done, nil, plans[0].By)
	return err == nil && len(done) > 0, cmp.Or(err, heldUp)
}

// leadingBatch returns the plans at the start of a list that are recorded together: one file, one calendar, or the
// adoptions of different procedures that one author has scheduled for one district and time.
func leadingBatch(plans []Plan) []Plan {
	first, seen := &plans[0], map[string]bool{}
	for i, p := range plans {
		a := p.Adoption
		if a == nil || a.Calendar != nil || seen[a.Procedure] || p.District != first.District || p.By != first.By || !p.At.Equal(first.At) {
			return plans[:max(i, 1)]
		}
		seen[a.Procedure] = true
	}
	return plans
}

// checkKeepsSchedule returns ErrInvalid if a file would hold up a scheduled adoption. An adoption that is already
// held up does not count, so that the district can still make other changes.
func (o *organisations) checkKeepsSchedule(f *checkedFile) error {
	for _, log := range append([]string{f.District}, f.Continues...) {
		if o.find(log) == nil {
			continue
		}
		plans, err := o.service.Plans(o.ctx, log)
		if err != nil {
			return errmap.Wrap(err)
		}
		for i := range plans {
			if a := plans[i].Adoption; a == nil || a.To == 0 {
				continue
			}
			if err := o.service.checkKeepsPlan(o.ctx, f, &plans[i]); err != nil {
				return errmap.Wrap(err)
			}
		}
	}
	return errmap.Wrap(o.err)
}

// checkKeepsPlan is checkKeepsSchedule for one plan.
func (svc *Service) checkKeepsPlan(ctx context.Context, f *checkedFile, p *Plan) error {
	before, err := svc.lineageRegister(ctx, p.District)
	if err != nil {
		return err
	}
	if why, err := svc.AdoptionObstacle(ctx, before, p.Adoption); err != nil || !why.IsZero() {
		return err
	}
	_, after, _, err := svc.tryFile(ctx, f, f.District)
	if err != nil {
		return err
	}
	why, err := svc.AdoptionObstacle(ctx, after, p.Adoption)
	if err != nil || why.IsZero() {
		return err
	}
	return &errs.Error{
		Kind: errs.ErrInvalid, Message: i18n.T("this change would hold up what is scheduled for %s: %v", before.Zone().FormatDate(p.Date()), why),
		Hint: i18n.T("begin with the district's current file; a role may be vacant, but must stay bound to a unit"),
	}
}

// scheduleWarnings warns of each scheduled adoption that the lineage of a recorded file cannot take.
func (svc *Service) scheduleWarnings(ctx context.Context, file source.DistrictFile) (warnings source.Faults, err error) {
	state, err := svc.Register(ctx, file.District)
	if err != nil {
		return nil, err
	}
	for _, log := range append([]string{file.District}, file.Continues...) {
		plans, err := svc.Plans(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, p := range plans {
			why, err := svc.AdoptionObstacle(ctx, state, p.Adoption)
			if err != nil {
				return nil, err
			}
			if !why.IsZero() {
				warnings = append(warnings, file.Warning("roles", i18n.T("scheduled for %s, but %v", state.Zone().FormatDate(state.LatestCalendar().DateOf(p.At)), why)))
			}
		}
	}
	return warnings, nil
}
