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
	// From is the version that the district ran when the adoption was decided, or 0 if it ran none.
	From int `json:"from,omitempty"`
	// To is the version that the district gets, or 0 if it stops running the procedure.
	To int `json:"to,omitempty"`
	// FromEdition is the edition of the calendar that the district had when the adoption was decided. Later
	// editions sort after earlier ones.
	FromEdition string `json:"from_edition,omitempty"`
	// Withdraws is the version that is withdrawn, if one was named.
	Withdraws int `json:"withdraws,omitempty"`
	// Act is the same text for all adoptions of one decision or list, which wait for one another. Otherwise it is
	// empty.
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
func (a *Adoption) UndoesCommon(state *register.State) bool {
	last := state.Timeline.Adoption(a.Procedure)
	lastIsCommon := last != nil && last.IsCommon
	if a.IsCommon || !lastIsCommon { // one decision for all districts may replace another
		return false
	}
	if a.Calendar != nil {
		return jsonOf(a.Calendar) != jsonOf(last.Calendar)
	}

	running := state.Timeline.Latest().Version(a.Procedure)
	if a.To <= running {
		return a.To < running
	}
	isProcedureWithdrawn := running == 0
	return isProcedureWithdrawn || slices.Contains(state.Timeline.Withdrawn(a.Procedure), a.To)
}

// IsOvertaken reports whether a scheduled adoption would undo what the district has adopted since it was scheduled.
func (a *Adoption) IsOvertaken(state *register.State) bool {
	if a.UndoesCommon(state) {
		return true
	}
	edition := state.LatestCalendar().Data().Edition
	running := state.Timeline.Latest().Version(a.Procedure)
	return a.IsBehind(edition, running)
}

// IsBehind reports whether a district has already gone past the adoption. edition is the edition of the district's
// calendar, and running is its version of the procedure.
func (a *Adoption) IsBehind(edition string, running int) bool {
	if a.Calendar != nil {
		return edition != a.FromEdition && edition > a.Calendar.Edition
	}
	if running == a.From { // nothing has changed since the adoption was decided
		return false
	}

	hasStopped := running == 0
	isPastTarget := a.To != 0 && running > a.To
	isPastWithdrawn := a.Withdraws != 0 && running > a.Withdraws
	return hasStopped || isPastTarget || isPastWithdrawn
}

// RecordAdoptions appends the adoptions of different procedures, or that of a calendar, to the registers of a lineage,
// with one transaction for each register. It returns the cases that were adjusted, as in [Loaded]. on is the date for
// which the adoptions were scheduled, or 0.
//
// It writes the register of district last, because that register shows whether the work is complete. It returns
// ErrInvalid if the district can no longer run a version, or if its own hours and closures do not fit the calendar, and
// ErrConflict if the district's calendar changes during the adoption of a calendar. What was recorded before an error
// stays. list must not be empty.
func (svc *Service) RecordAdoptions(
	ctx context.Context, district string, list []*Adoption, on calendar.Date, by string,
) ([]scheduler.Adjustment, error) {
	initial, err := svc.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	var (
		cal  *calendar.Calendar // nil if procedures are adopted
		kept keptOverrides
	)
	// A calendar is adopted alone. It replaces only the base, so the district's own hours and closures are laid over
	// it.
	if base := list[0].Calendar; base != nil {
		kept, err = overridesOf(initial)
		if err != nil {
			return nil, err
		}
		cal, kept, err = withOverrides(base, kept.Overrides)
		if err != nil {
			return nil, err
		}
	}

	var loaded Loaded
	for _, log := range append(initial.Timeline.Latest().Continues(), district) {
		changes := func(state *register.State, now time.Time) ([]register.Record, error) {
			if cal == nil {
				return svc.recordsForVersions(ctx, state, list, by, now)
			}

			// cal has the hours and closures that were read above, and would undo a change made since. They came from
			// the register of district, so the other registers have nothing to be compared with.
			if log == district && state.LatestCalendar().Version() != initial.LatestCalendar().Version() {
				return nil, errs.New(errs.ErrConflict, "the district's calendar has just been changed")
			}
			dated, err := keepEarlierHours(state, cal, hoursChange(cal, on, now))
			if err != nil {
				return nil, err
			}
			records, err := state.RecordsForCalendar(dated, list[0].facts(state), by, now)
			if err != nil {
				return nil, err
			}
			return state.WithOverrides(records, jsonOf(kept), by, now)
		}

		update, err := svc.AppendToRegister(ctx, log, changes)
		if err != nil {
			return nil, err
		}
		if log == district {
			loaded.registerUpdate = update
		} else {
			loaded.Continued = append(loaded.Continued, update)
		}
	}

	if err := svc.correctCases(ctx, &loaded); err != nil {
		return nil, err
	}
	return loaded.Adjusted, nil
}

// recordsForVersions returns the records with which a register adopts versions of procedures. It returns ErrInvalid
// if the district cannot run one of them.
func (svc *Service) recordsForVersions(
	ctx context.Context, state *register.State, adoptions []*Adoption, by string, now time.Time,
) ([]register.Record, error) {
	var facts []organisation.Fact
	for _, adoption := range adoptions {
		if err := svc.checkStillFits(ctx, state, adoption); err != nil {
			return nil, err
		}
		facts = append(facts, adoption.facts(state)...)
	}
	return state.RecordsForFacts(facts, by, now)
}

// AdoptionObstacle returns the reason why a district cannot take a scheduled adoption. It returns the zero text if
// there is no obstacle, or if the adoption is nil or has been overtaken.
func (svc *Service) AdoptionObstacle(ctx context.Context, state *register.State, a *Adoption) (i18n.Text, error) {
	if a == nil || a.IsOvertaken(state) {
		return i18n.Text{}, nil
	}

	err := svc.checkStillFits(ctx, state, a)
	if errors.Is(err, errs.ErrInvalid) {
		return i18n.ErrorText(err), nil
	}
	return i18n.Text{}, err
}

// ObstaclesText says in one line what keeps a district from running a version of a procedure.
func ObstaclesText(obstacles source.Obstacles, version catalogue.Published) i18n.Text {
	var parts []i18n.Text
	addRoles := func(roles []string, msg i18n.Msg) {
		var titled match.Candidates
		for _, role := range roles {
			titled.Add(role, false, version.Role(role).Title)
		}
		if len(titled) > 0 {
			parts = append(parts, i18n.T(msg, titled.List(len(titled))))
		}
	}

	addRoles(obstacles.Unbound, "bind to a unit where someone has the role: %v")
	addRoles(obstacles.Vacant, "give to an officer: %v")
	return i18n.Join(append(parts, obstacles.Others...), "; ")
}

// facts returns the changes that the adoption makes to a register.
func (a *Adoption) facts(state *register.State) (facts []organisation.Fact) {
	changesVersion := state.Timeline.Latest().Version(a.Procedure) != a.To

	// A procedure that was once decided for all districts stays so. Otherwise a district could move to a later version
	// alone, and then drop the procedure unhindered by UndoesCommon. IsEverywhere is about the version in force, so it
	// lasts only as long as that version.
	adopted := a.Adoption
	last := state.Timeline.Adoption(a.Procedure)
	if last != nil {
		isStillEverywhere := last.IsEverywhere && !changesVersion
		adopted.IsCommon = adopted.IsCommon || last.IsCommon
		adopted.IsEverywhere = adopted.IsEverywhere || isStillEverywhere
	}
	// A register must not be given a fact that is already in force, so an adoption that is repeated adds nothing.
	if last == nil || jsonOf(last) != jsonOf(adopted) {
		facts = append(facts, organisation.Fact{Kind: organisation.AdoptionFact, Key: a.Procedure, Body: jsonOf(adopted)})
	}

	if changesVersion {
		version := organisation.Fact{Kind: organisation.ProcedureFact, Key: a.Procedure}
		if a.To != 0 { // a fact without a body removes the procedure
			version.Body = jsonOf(a.To)
		}
		facts = append(facts, version)
	}
	return facts
}

// jsonOf encodes plain data, for which encoding cannot fail.
func jsonOf(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

// checkStillFits returns ErrInvalid if a district can no longer run the version for which it was checked. A role
// that has fallen vacant is no obstacle, just as it is none under the version in force.
func (svc *Service) checkStillFits(ctx context.Context, state *register.State, a *Adoption) error {
	org := state.Timeline.Latest()
	// Stopping a procedure, or keeping the version in force, needs nothing of the district. To is 0 for a calendar too,
	// and RecordAdoptions checks whether that fits.
	if a.To == 0 || a.To == org.Version(a.Procedure) {
		return nil
	}

	published, err := svc.Procedure(ctx, a.Procedure, a.To)
	if errors.Is(err, errs.ErrNotFound) {
		// The district has come from another database, with only the versions that it has run.
		message := i18n.T("version %d of «%s» has to wait until it is published here", a.To, a.Procedure)
		return &errs.Error{Kind: errs.ErrInvalid, Message: message}
	}
	if err != nil {
		return err
	}

	obstacles := source.CheckAdoption(org, published.Machine, published.Definition)
	if len(obstacles.Unbound) == 0 && len(obstacles.Others) == 0 {
		return nil
	}
	message := i18n.T("version %d of «%v» has to wait; %v", a.To, published.Title, ObstaclesText(obstacles, published))
	return &errs.Error{Kind: errs.ErrInvalid, Message: message}
}

// applyAdoptions records scheduled adoptions that [leadingBatch] has grouped, in the lineage to which their district
// belongs by now, and removes their plans. An adoption that is held up stays scheduled, with the others of its act.
// The error then gives the first obstacle, even if other adoptions were applied.
func (svc *Service) applyAdoptions(ctx context.Context, plans []Plan) (applied bool, err error) {
	state, err := svc.lineageRegister(ctx, plans[0].District)
	if err != nil {
		return false, err
	}

	// An adoption that belongs to no act waits alone, under the id of its plan.
	groupOf := func(p Plan) string { return cmp.Or(p.Adoption.Act, p.ID) }
	waiting := map[string]bool{}
	var firstObstacle error
	for _, plan := range plans {
		if plan.Adoption.IsOvertaken(state) { // it will not be recorded, so it must not hold up the others of its act
			continue
		}
		// A failure of the store counts like an obstacle, so the adoption stays scheduled.
		if err := svc.checkStillFits(ctx, state, plan.Adoption); err != nil {
			firstObstacle = cmp.Or(firstObstacle, err)
			waiting[groupOf(plan)] = true
		}
	}

	// The plan of an overtaken adoption is removed like the others, but the adoption is not recorded.
	var (
		done     []Plan
		toRecord []*Adoption
	)
	for _, plan := range plans {
		if waiting[groupOf(plan)] {
			continue
		}
		done = append(done, plan)
		if !plan.Adoption.IsOvertaken(state) {
			toRecord = append(toRecord, plan.Adoption)
		}
	}

	by := plans[0].By
	if len(toRecord) > 0 { // all may be waiting or overtaken, and RecordAdoptions needs at least one
		if _, err := svc.RecordAdoptions(ctx, state.District, toRecord, plans[0].Date(), by); err != nil {
			return false, err
		}
	}
	if err := svc.ReplacePlans(ctx, done, nil, by); err != nil {
		return false, err
	}
	return len(done) > 0, firstObstacle
}

// leadingBatch returns the plans at the start of a list that are recorded together: one file, one calendar, or the
// adoptions of different procedures that one author has scheduled for one district and time.
func leadingBatch(plans []Plan) []Plan {
	first := &plans[0]
	seen := map[string]bool{} // by procedure
	for i, plan := range plans {
		adoption := plan.Adoption
		standsAlone := adoption == nil || adoption.Calendar != nil
		matchesFirst := plan.District == first.District && plan.By == first.By && plan.At.Equal(first.At)
		if standsAlone || !matchesFirst || seen[adoption.Procedure] {
			return plans[:max(i, 1)] // a file or a calendar at the start is a batch of its own
		}
		seen[adoption.Procedure] = true
	}
	return plans
}

// checkKeepsSchedule returns ErrInvalid if a file would hold up a scheduled adoption. An adoption that is already
// held up does not count, so that the district can still make other changes.
func (o *organisations) checkKeepsSchedule(file *checkedFile) error {
	// An adoption that was scheduled for a continued district is applied to the whole lineage, so its plans count too.
	for _, log := range append([]string{file.District}, file.Continues...) {
		// A district that the file creates has no adoptions yet. After a failed read, o.err is returned below.
		if o.find(log) == nil {
			continue
		}

		plans, err := o.service.Plans(o.ctx, log)
		if err != nil {
			return errmap.Wrap(err)
		}
		for i := range plans {
			plan := &plans[i]
			// A plan without an adoption is a scheduled file. To is 0 for a calendar, and for stopping a procedure.
			adoptsVersion := plan.Adoption != nil && plan.Adoption.To != 0
			if !adoptsVersion { // checkStillFits finds obstacles only to the adoption of a version
				continue
			}
			if err := o.service.checkKeepsPlan(o.ctx, file, plan); err != nil {
				return errmap.Wrap(err)
			}
		}
	}
	return errmap.Wrap(o.err)
}

// checkKeepsPlan is checkKeepsSchedule for one plan.
func (svc *Service) checkKeepsPlan(ctx context.Context, file *checkedFile, plan *Plan) error {
	before, err := svc.lineageRegister(ctx, plan.District)
	if err != nil {
		return err
	}
	obstacle, err := svc.AdoptionObstacle(ctx, before, plan.Adoption)
	if err != nil {
		return err
	}
	if !obstacle.IsZero() { // the adoption is held up already, so the file is not to blame
		return nil
	}

	trial, err := svc.tryFile(ctx, file, file.District)
	if err != nil {
		return err
	}
	obstacle, err = svc.AdoptionObstacle(ctx, trial.after, plan.Adoption)
	if err != nil {
		return err
	}
	if obstacle.IsZero() {
		return nil
	}

	date := before.Zone().FormatDate(plan.Date())
	return &errs.Error{
		Kind:    errs.ErrInvalid,
		Message: i18n.T("this change would hold up what is scheduled for %s: %v", date, obstacle),
		Hint:    i18n.T("begin with the district's current file; a role may be vacant, but must stay bound to a unit"),
	}
}

// scheduleWarnings warns of each scheduled adoption in the lineage of a recorded file for which
// [Service.AdoptionObstacle] finds an obstacle. checkKeepsSchedule lets a file pass if the adoption was held up before
// it, and this tells the author that it still is.
func (svc *Service) scheduleWarnings(ctx context.Context, file source.DistrictFile) (source.Faults, error) {
	state, err := svc.Register(ctx, file.District)
	if err != nil {
		return nil, err
	}

	var warnings source.Faults
	for _, log := range append([]string{file.District}, file.Continues...) {
		plans, err := svc.Plans(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		for _, plan := range plans {
			obstacle, err := svc.AdoptionObstacle(ctx, state, plan.Adoption)
			if err != nil {
				return nil, err
			}
			if !obstacle.IsZero() {
				date := state.Zone().FormatDate(state.LatestCalendar().DateOf(plan.At))
				warnings = append(warnings, file.Warning("roles", i18n.T("scheduled for %s, but %v", date, obstacle)))
			}
		}
	}
	return warnings, nil
}
