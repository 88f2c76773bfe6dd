package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// maxLeaveDays is how far ahead a leave that a head records may end. A later date is probably mistyped.
const maxLeaveDays = 366

// LeaveChange tells [Client.RecordLeave] which leave to add, change or cancel.
type LeaveChange struct {
	// Leave is the leave as it is to be. If Cancel is set, only its Officer matters.
	engine.Leave
	// Replaces is the first day of the officer's recorded leave that is changed or cancelled. It is zero for a new one.
	Replaces calendar.Date
	// Cancel removes the leave that Replaces names.
	Cancel bool
	// DryRun reports the change and the affected cases without writing anything.
	DryRun bool
}

// RecordLeave adds, changes or cancels one leave in the client's district. The configuration log names the caller, and
// so does an audit if the leave takes a delay off the officer. If the engine sends notifications, the officer and the
// substitute are told.
//
// The caller needs [auth.OpLeaveRecord] for the officer. An administrator may record any leave. A head may record that
// of the officers below them, from today until a year ahead, and name another of those officers as the substitute. A
// head with several officers must keep somebody at work in each role of the head's own unit.
//
// RecordLeave returns [errs.ErrNotFound] if no leave begins on change.Replaces, and [errs.ErrInvalid] if the leave is
// invalid.
func (c Client) RecordLeave(ctx context.Context, change LeaveChange) (effect Effect, err error) {
	// A conflict means that the district has changed since it was read, so each attempt reads and checks it again.
	err = districtconfig.RetryConflicts(func() error {
		effect, err = c.recordLeave(ctx, change)
		return err
	})
	return effect, err
}

func (c Client) recordLeave(ctx context.Context, change LeaveChange) (Effect, error) {
	checkCtx, call, err := c.begin(ctx, apicall.Change)
	if err != nil {
		return Effect{}, err
	}
	district, err := call.Rights.DistrictFor(checkCtx, auth.OpLeaveRecord)
	if err != nil {
		return Effect{}, err
	}
	if err := call.Rights.Check(checkCtx, auth.OpLeaveRecord, district, change.Officer); err != nil {
		return Effect{}, err
	}
	author, err := call.Rights.AuthorIn(checkCtx, district)
	if err != nil {
		return Effect{}, err
	}

	exported, err := export(ctx, call.Districts, district)
	if err != nil {
		return Effect{}, err
	}
	parsed := source.District(district, []byte(exported.File))
	file := parsed.File
	known := file.Check()
	old, err := change.applyTo(file)
	if err != nil {
		return Effect{}, err
	}
	if err := call.checkHeadsLeave(checkCtx, district, old, change, file.Leave); err != nil {
		return Effect{}, err
	}

	// Load the edited file without the usual right to do so. Nothing else may change, so keep the district's rules.
	load := call.newLoader(districtconfig.LoadOptions{
		IsAlone:    true,
		KeepsRules: true,
		Amend:      func(f *source.DistrictFile) { f.AllowsVacancies = true },
	}, change.DryRun, nil)
	load.files = append(load.files, districtconfig.ParseFile(source.File{Name: district, Text: source.FormatDistrict(file)}))
	load.authors[district] = author
	load.authorised[district] = true
	effect, err := load.runAdmitted(ctx)
	if err != nil {
		return Effect{}, err
	}

	// Report only the warnings that this change causes. The others are for administrators, and may name logins.
	var warnings source.Diagnostics
	for _, diag := range file.Check() {
		if !slices.ContainsFunc(known, func(old organisation.Diagnostic) bool { return old.Text.Equal(diag.Text) }) {
			warnings = append(warnings, parsed.Warning(diag.Path, diag.Text))
		}
	}
	effect.Districts[0].setWarnings(warnings, call.Lang)
	return effect, nil
}

// applyTo makes the change in file, and returns the leave that it replaces, or the zero Leave. A new leave replaces one
// that begins on the same day, so that repeating a change does no harm.
func (change *LeaveChange) applyTo(file *organisation.File) (old organisation.Leave, err error) {
	begins := cmp.Or(change.Replaces, change.From)
	i := slices.IndexFunc(file.Leave, func(l organisation.Leave) bool {
		return l.Officer == change.Officer && l.From == begins
	})
	if i >= 0 {
		old = file.Leave[i]
		file.Leave = slices.Delete(file.Leave, i, i+1)
	} else if change.Replaces != 0 || change.Cancel {
		return old, errs.New(errs.ErrNotFound, "this leave is no longer recorded; somebody may have just changed it")
	}

	if change.Cancel {
		return old, nil
	}
	if change.Officer == "" || change.From == 0 || change.To < change.From {
		return old, errs.New(errs.ErrInvalid, "a leave needs an officer, a first day, and a last day that is not before the first")
	}
	file.Leave = append(file.Leave, organisation.Leave(change.Leave))
	return old, nil
}

// checkHeadsLeave applies the limits for a caller who is only a head. old is the leave that change replaces, or the
// zero Leave. after is all the district's leave, with the change.
func (c *call) checkHeadsLeave(
	ctx context.Context, district string, old organisation.Leave, change LeaveChange, after []organisation.Leave,
) error {
	reach, err := c.Rights.Reach(ctx, auth.OpLeaveRecord, district)
	if err != nil || reach >= auth.ReachDistrict {
		return err
	}
	state, err := c.Districts.ConfigLog(ctx, district)
	if err != nil {
		return err
	}
	now, err := c.Districts.Now(ctx)
	if err != nil {
		return err
	}

	leave := organisation.Leave(change.Leave)
	if change.Cancel {
		leave = organisation.Leave{}
	}
	today := state.Zone().DateOf(now)
	isOver := old.From != 0 && old.To < today
	keepsHours := slices.Equal(old.Hours, leave.Hours)
	hasBegun := old.From != 0 && old.From < today
	if isOver || daysBefore(today, old) != daysBefore(today, leave) || (hasBegun && !keepsHours) {
		return errs.New(errs.ErrInvalid, "only an administrator can record or change leave for days that have passed").
			WithHint("begin a new leave today, or end the current one with yesterday")
	}
	if leave.To > max(today+maxLeaveDays, old.To) {
		return errs.New(errs.ErrInvalid, "the leave ends more than a year from now").WithHint("check the year")
	}
	if err := checkCover(state.Timeline.Latest(), c.Who.Officer, after, max(today, leave.From), leave.To); err != nil {
		return err
	}
	isWithinOld := leave.Substitute == old.Substitute && keepsHours && old.From <= leave.From && leave.To <= old.To
	if leave.Substitute == "" || isWithinOld { // nobody gains powers
		return nil
	}
	return checkSubstitute(state.Timeline.Latest(), c.Who.Officer, leave)
}

// daysBefore returns the first and last of leave's days that precede today, or zeros if there are none.
func daysBefore(today calendar.Date, leave organisation.Leave) [2]calendar.Date {
	if leave.From == 0 || leave.From >= today {
		return [2]calendar.Date{}
	}
	return [2]calendar.Date{leave.From, min(leave.To, today-1)}
}

// checkSubstitute returns ErrDenied unless head may name leave's substitute. A substitute acts in all of the absent
// officer's posts, so the substitute must not gain a post in the unit of another head.
func checkSubstitute(org *organisation.View, head string, leave organisation.Leave) error {
	if !org.IsBelow(leave.Substitute, head) {
		return errs.New(errs.ErrDenied, "the substitute must be another officer of the units that you head")
	}
	for _, unit := range org.Units() {
		isGained := unit.HasMember(leave.Officer) && !unit.HasMember(leave.Substitute)
		isLed := unit.Head != "" || unit.Parent != ""
		if isGained && isLed && !org.Oversees(head, unit.ID) {
			return errs.New(errs.ErrDenied, "this officer also works in “%v”, where you cannot name a substitute", unit.Title).
				WithHint("record the leave without a substitute, or ask a higher head or an administrator")
		}
	}
	return nil
}

// checkCover returns ErrDenied if, on a day from first to last, the leave in after takes the last officer of a role out
// of head's own unit. Such time is charged to the unit above, so the head could pass a delay up by sending everybody on
// leave. A head with a single officer has no substitute to name, and is not refused.
func checkCover(org *organisation.View, head string, after []organisation.Leave, first, last calendar.Date) error {
	below := slices.DeleteFunc(slices.Clone(org.People()), func(id string) bool { return !org.IsBelow(id, head) })
	before := org.Leave()
	for _, unit := range org.Units() {
		if len(below) < 2 || unit.Head != head || unit.Parent == "" || org.Oversees(head, unit.Parent) {
			continue
		}

		var roles []string
		for _, officer := range unit.Officers {
			roles = append(roles, officer.Roles...)
		}
		slices.Sort(roles)
		for _, role := range slices.DeleteFunc(slices.Compact(roles), organisation.IsBuiltInRole) {
			officers := unit.OfficersInRole(role)
			for day := first; day <= last; day++ {
				if isAnyCovered(officers, before, day) && !isAnyCovered(officers, after, day) {
					return errs.New(errs.ErrDenied, "with this leave, some work of “%v” would have nobody to do it", unit.Title).
						WithHint("name a substitute who is at work, or ask a higher head or an administrator")
				}
			}
		}
	}
	return nil
}

// isAnyCovered reports whether one of officers is at work throughout day, or has a substitute who is.
func isAnyCovered(officers []string, all []organisation.Leave, day calendar.Date) bool {
	leaveOf := func(id string) int {
		return slices.IndexFunc(all, func(l organisation.Leave) bool { return l.Officer == id && l.From <= day && day <= l.To })
	}
	return slices.ContainsFunc(officers, func(id string) bool {
		i := leaveOf(id)
		return i < 0 || (all[i].Substitute != "" && leaveOf(all[i].Substitute) < 0)
	})
}
