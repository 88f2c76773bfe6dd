package districtconfig

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// The file of a merger lists the staff of the new district, but the former districts go on recording changes of staff
// until its day. This file keeps their departures, lost roles and leave. It keeps none of their appointments, because
// only the merger's author may give posts in the new district.

// merging returns the logs of the districts that file is about to join together: those that it newly continues, and
// its own if that exists. The result is nil if file merges nothing.
func (o *organisations) merging(file *organisation.File) (logs []*configlog.State) {
	for _, district := range file.Continues {
		if state := o.configLog(district); state != nil && state.Timeline.Latest().ContinuedBy() == "" {
			logs = append(logs, state)
		}
	}
	if logs == nil {
		return nil
	}
	if own := o.configLog(file.District); own != nil {
		logs = append(logs, own)
	}
	return logs
}

// keepLeave adds to the file of a merger the leave that the merging districts have recorded, and that the file omits.
func (o *organisations) keepLeave(file *organisation.File) {
	for _, state := range o.merging(file) {
		for _, leave := range state.Timeline.Latest().Leave() {
			file.AddLeave(leave)
		}
	}
}

// mergerText returns the file of a plan, without the posts that were lost in the merging districts since the plan was
// scheduled, and with their changes of leave. It also names the officers whose posts therefore stay vacant. If the
// plan merges nothing, its file is returned as it is.
func (svc *Service) mergerText(ctx context.Context, plan *Plan) (text []byte, vacated []i18n.Text, err error) {
	merged := plan.Merges()
	if len(merged) == 0 {
		return plan.File, nil, nil
	}
	since := plan.Made
	if since.IsZero() {
		if since, err = svc.firstScheduled(ctx, plan); err != nil {
			return nil, nil, err
		}
	}
	if plan.Base != nil {
		merged = append(merged, plan.District)
	}

	// Compare the staff of all the districts at once, because an officer may have moved from one to another.
	orgs := &organisations{service: svc, ctx: ctx}
	var logs []*configlog.State
	var before, after organisation.File
	for _, district := range merged {
		if state := orgs.configLog(district); state != nil {
			logs = append(logs, state)
			addStaff(&before, state.Timeline.At(since.Add(calendar.Tick)))
			addStaff(&after, state.Timeline.Latest())
		}
	}
	if orgs.err != nil {
		return nil, nil, errmap.Wrap(orgs.err)
	}

	// Somebody whom the file hires may have started early, and have left again.
	written := source.District(plan.Name, plan.File).File
	for id := range written.People() {
		if leftAt(logs, id).After(since) {
			before.Units = append(before.Units, organisation.Unit{Officers: []organisation.Officer{{ID: id}}})
		}
	}

	kept := written.WithoutLosses(&before, &after).WithLeaveChanges(&before, &after)
	return source.FormatDistrict(kept), organisation.Holders(written.PostsNotIn(kept)), nil
}

func addStaff(to *organisation.File, org *organisation.View) {
	staff := org.File("", nil)
	to.Units = append(to.Units, staff.Units...)
	to.Leave = append(to.Leave, staff.Leave...)
}

// firstScheduled returns when plan was scheduled, according to the configuration log. Replacing the plan's file does
// not change the result, but cancelling the plan does. The result is zero if no log has the plan.
func (svc *Service) firstScheduled(ctx context.Context, plan *Plan) (first time.Time, err error) {
	holder := plan.District
	if plan.Base == nil { // see recordingDistricts
		holder = plan.Merges()[0]
	}
	records, err := svc.Node.ConfigLogs.Records(ctx, holder, 0)
	if err != nil {
		return time.Time{}, errmap.Wrap(err)
	}

	for _, rec := range records {
		var changes configlog.Schedule
		if rec.Kind != configlog.ScheduleKind || json.Unmarshal([]byte(rec.Body), &changes) != nil {
			continue
		}
		switch recorded, isChanged := changes[plan.key()]; {
		case isChanged && recorded.Digest == "":
			first = time.Time{}
		case isChanged && first.IsZero():
			first = rec.At
		}
	}
	return first, nil
}

// handOverPlan schedules in successor the departures, lost roles and leave that a former district had scheduled in old,
// for the same date and in the same author's name. It reports whether old has any of these.
func (svc *Service) handOverPlan(ctx context.Context, old *Plan, successor string) (bool, error) {
	current, _, err := svc.CurrentFile(ctx, successor)
	if err != nil {
		return false, err
	}
	before, after := source.District("", old.Base).File, source.District("", old.File).File
	edited := current.WithoutLosses(before, after).WithLeaveChanges(before, after)
	if len(organisation.Diff(current.Facts(), edited.Facts())) == 0 {
		return false, nil
	}

	// The plan has no Rights, because a departure must not lapse if the merger ends its author's post.
	plan := Plan{
		District: successor, ID: filePlanID(old.Date(), old.By, old.District+" "+old.ID), At: old.At,
		By: old.By, Author: old.Author, IsAlone: old.IsAlone, Changes: old.Changes,
		Name: old.Name, Base: source.FormatDistrict(current), File: source.FormatDistrict(edited),
	}
	if old.Author.District == old.District {
		plan.Author.District = successor
		if !current.HasOfficer(old.By) {
			plan.By = old.District + ":" + old.By
		}
	}

	// Keep a plan that cannot be applied now all the same, so that an alert reports it on its date.
	if err := svc.describePlan(ctx, &plan); err != nil && !isRefusedFile(err) {
		return false, err
	}
	return true, svc.putFile(ctx, plan, plan.By)
}

// describePlan sets plan.Changes to what plan would change today.
func (svc *Service) describePlan(ctx context.Context, plan *Plan) error {
	rehearsed, err := svc.RehearsePlan(ctx, plan)
	if err != nil {
		return err
	}
	effect, err := rehearsed.EffectIn(ctx, plan.District)
	if err != nil {
		return err
	}
	plan.Changes, err = rehearsed.linesInBothLanguages(ctx, effect)
	return err
}

// warnOfEndingPosts adds a warning for each officer to whom file gives a new post that a scheduled merger will end.
func (svc *Service) warnOfEndingPosts(ctx context.Context, file *checkedFile) error {
	if file.before == nil {
		return nil
	}
	appointed := file.PostsNotIn(file.before.File(file.District, nil))
	if len(appointed) == 0 {
		return nil
	}
	mergers, err := svc.findPlans(ctx, func(p *Plan) bool { return p.mergesAny(file.District) })
	if err != nil {
		return err
	}

	for _, merger := range mergers {
		next := source.District(merger.Name, merger.File).File
		kept := next.Posts()
		var warned []string
		for _, post := range appointed {
			if slices.Contains(kept, post) || slices.Contains(warned, post.Officer) {
				continue
			}
			warned = append(warned, post.Officer)
			message := i18n.Rewordable("the new post of %v will not outlast the merger into “%v” on %s; to keep it, ask whoever scheduled the merger to add the post to its file",
				file.Mention(post.Officer), merger.Title(), merger.Date())
			file.warnings = append(file.warnings, file.Warning("units."+post.Unit, message))
		}
	}
	return nil
}
