package engine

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
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// adoption is what [Client.Adopt] records in one ward, at once or as a plan.
type adoption struct {
	organisation.Adoption
	// Procedure is organisation.BaseCalendar for a calendar.
	Procedure string `json:"procedure,omitempty"`
	// From is the version that the ward ran when it was decided, and To the one that it gets. 0 is none.
	From int `json:"from,omitempty"`
	To   int `json:"to,omitempty"`
	// FromEdition is to a calendar what From is to a procedure. Later editions sort after earlier ones.
	FromEdition string `json:"from_edition,omitempty"`
	// Withdraws is the version that is withdrawn, if one was named.
	Withdraws int `json:"withdraws,omitempty"`
}

// planName returns the name of the note that keeps the adoption for a date.
func (a *adoption) planName(on calendar.Date) string {
	if a.Calendar != nil {
		return on.String() + " adopt"
	}
	return on.String() + " adopt " + a.Procedure + "@" + strconv.Itoa(a.To)
}

// undoesCommon reports whether it would undo what was decided for all wards. Taking up a later
// version does not, unless that was withdrawn.
func (a *adoption) undoesCommon(s *register.State) bool {
	last, running := s.Timeline.Adoption(a.Procedure), s.Timeline.Latest().Version(a.Procedure)
	switch {
	case a.IsCommon || last == nil || !last.IsCommon:
		return false
	case a.Calendar != nil:
		return jsonOf(a.Calendar) != jsonOf(last.Calendar)
	}
	return a.To < running || a.To > running && (running == 0 || slices.Contains(s.Timeline.Withdrawn(a.Procedure), a.To))
}

// isOvertaken reports whether a scheduled adoption would undo what the ward has got since.
func (a *adoption) isOvertaken(s *register.State) bool {
	return a.undoesCommon(s) || a.isBehind(s.LatestCalendar().Data().Edition, s.Timeline.Latest().Version(a.Procedure))
}

// isBehind reports whether a ward with that edition of the calendar and that version has gone past the adoption.
func (a *adoption) isBehind(edition string, running int) bool {
	if a.Calendar != nil {
		return edition != a.FromEdition && edition > a.Calendar.Edition
	}
	return running != a.From && (running == 0 || a.To != 0 && running > a.To)
}

// facts returns the changes that the adoption makes to a register.
func (a *adoption) facts(s *register.State) (facts []organisation.Fact) {
	running, mark := s.Timeline.Latest().Version(a.Procedure), a.Adoption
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

// recordAdoption appends an adoption to the registers of a ward, and returns the open cases whose dues
// have moved. The ward's own register comes last, since it tells whether anything is left to do.
func (e *Engine) recordAdoption(ctx context.Context, ward string, a *adoption, by string) (_ []node.Adjustment, err error) {
	state, err := e.node.Districts.Refresh(ctx, ward)
	if err != nil {
		return nil, wrap(err)
	}
	var (
		l    loaded
		cal  *calendar.Calendar
		kept keptOverlay
	)
	if a.Calendar != nil {
		if cal, kept, err = e.rebased(ctx, state, a.Calendar); err != nil {
			return nil, err
		}
	}
	for _, log := range append(state.Timeline.Latest().Continues(), ward) {
		l.registerUpdate, err = e.appendToRegister(ctx, log, func(s *register.State, now time.Time) ([]register.Record, error) {
			if cal != nil {
				if log == ward && s.LatestCalendar().Version() != state.LatestCalendar().Version() {
					return nil, errs.New(ErrConflict, "lịch của địa phương vừa được sửa", "the district's calendar has just been changed")
				}
				return s.RecordsForCalendar(cal, a.facts(s), by, now)
			}
			if err := e.checkStillFits(ctx, s, a); err != nil {
				return nil, err
			}
			return s.RecordsForFacts(a.facts(s), by, now)
		})
		if err != nil {
			return nil, err
		}
		if log != ward {
			l.Continued = append(l.Continued, l.registerUpdate)
		}
	}
	if cal != nil {
		err = e.keepOverlay(ctx, ward, kept)
	}
	err = cmp.Or(err, e.correctOpenCases(ctx, &l))
	return l.Adjusted, err
}

// checkStillFits returns an ErrInvalid if a ward can no longer run the version that it was checked
// for. A role that has fallen vacant is no obstacle, just as under the version in force.
func (e *Engine) checkStillFits(ctx context.Context, s *register.State, a *adoption) error {
	org := s.Timeline.Latest()
	if a.To == 0 || a.To == org.Version(a.Procedure) {
		return nil
	}
	p, err := e.published(ctx, a.Procedure, a.To)
	if errors.Is(err, ErrNotFound) { // the ward has come from another database, with only the versions that it has run
		return &Error{Kind: ErrInvalid, Message: i18n.Textf("phiên bản %d của «%s» phải chờ đến khi được công bố ở đây",
			"version %d of «%s» has to wait until it is published here", a.To, a.Procedure)}
	}
	if err != nil {
		return err
	}
	o := source.CheckAdoption(org, p.Machine, p.Definition)
	if len(o.Unbound)+len(o.Others) == 0 {
		return nil
	}
	return &Error{Kind: ErrInvalid, Message: i18n.Textf("phiên bản %d của «%v» phải chờ; %v", "version %d of «%v» has to wait; %v",
		a.To, p.Title, obstaclesText(o, p))}
}

// applyAdoption records a planned adoption, in the ward that its district is part of by now.
func (e *Engine) applyAdoption(ctx context.Context, p *plan) error {
	state, err := e.wardRegister(ctx, p.district)
	if err == nil && !p.Adoption.isOvertaken(state) {
		_, err = e.recordAdoption(ctx, state.District, p.Adoption, p.By)
	}
	if err != nil {
		return err
	}
	return e.dropPlan(ctx, p)
}

// wardRegister returns the current register of the ward that a district is part of.
func (e *Engine) wardRegister(ctx context.Context, district string) (*register.State, error) {
	state, err := e.register(ctx, district)
	if err != nil {
		return nil, err
	}
	return e.register(ctx, cmp.Or(state.Timeline.Latest().ContinuedBy(), district))
}

// holdUp returns why a ward cannot take a scheduled adoption that it awaits, or the zero text.
func (e *Engine) holdUp(ctx context.Context, s *register.State, a *adoption) (i18n.Text, error) {
	if a == nil || a.isOvertaken(s) {
		return i18n.Text{}, nil
	}
	err := e.checkStillFits(ctx, s, a)
	if errors.Is(err, ErrInvalid) {
		return i18n.ErrorText(err), nil
	}
	return i18n.Text{}, err
}

// checkKeepsSchedule returns an ErrInvalid if a file would hold up a scheduled adoption. One that is held
// up already does not count, so that the ward can still change other things.
func (o *organisations) checkKeepsSchedule(f *checkedFile) error {
	for _, log := range append([]string{f.District}, f.Continues...) {
		if o.find(log) == nil {
			continue
		}
		plans, err := o.engine.loadPlans(o.ctx, log)
		for i := 0; err == nil && i < len(plans); i++ {
			if a := plans[i].Adoption; a != nil && a.To != 0 {
				err = o.engine.checkKeepsPlan(o.ctx, f, &plans[i])
			}
		}
		if err != nil {
			return wrap(err)
		}
	}
	return wrap(o.err)
}

func (e *Engine) checkKeepsPlan(ctx context.Context, f *checkedFile, p *plan) error {
	before, err := e.wardRegister(ctx, p.district)
	if err != nil {
		return err
	}
	if why, err := e.holdUp(ctx, before, p.Adoption); err != nil || !why.IsZero() {
		return err
	}
	_, after, _, err := e.tryFile(ctx, f, f.District)
	if err != nil {
		return err
	}
	why, err := e.holdUp(ctx, after, p.Adoption)
	if err != nil || why.IsZero() {
		return err
	}
	return &Error{
		Kind: ErrInvalid, Message: i18n.Textf("thay đổi này cản trở việc áp dụng đã lên lịch cho ngày %s: %v",
			"this change would hold up what is scheduled for %s: %v", view.FormatDate(p.date()), why),
		Hint: i18n.T("sửa từ tệp hiện hành của địa phương; vai trò có thể tạm khuyết người, nhưng phải còn gắn với đơn vị",
			"begin with the district's current file; a role may be vacant, but must stay bound to a unit"),
	}
}

// scheduleWarnings warns of the adoptions that a ward has scheduled and does not fit.
func (e *Engine) scheduleWarnings(ctx context.Context, file source.DistrictFile) (warnings source.Faults, err error) {
	state, err := e.register(ctx, file.District)
	if err != nil {
		return nil, err
	}
	for _, log := range append([]string{file.District}, file.Continues...) {
		plans, err := e.loadPlans(ctx, log)
		if err != nil {
			return nil, wrap(err)
		}
		for _, p := range plans {
			why, err := e.holdUp(ctx, state, p.Adoption)
			if err != nil {
				return nil, err
			}
			if !why.IsZero() {
				warnings = append(warnings, file.Warning("roles", i18n.Textf("đã lên lịch cho ngày %s, nhưng %v", "scheduled for %s, but %v",
					view.FormatDate(state.LatestCalendar().DateOf(p.At)), why)))
			}
		}
	}
	return warnings, nil
}
