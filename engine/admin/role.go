package admin

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// checkRoles returns ErrInvalid if Roles names a role that the version does not have.
func (r *rollout) checkRoles(context.Context) error {
	for _, role := range slices.Sorted(maps.Keys(r.Roles)) {
		if r.Calendar != nil || r.subject.Role(role) == nil {
			return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Textf("%v không có vai trò «%s»", "%v has no role «%s»", r.subjectText(), role)}
		}
	}
	return nil
}

// findObstacles finds what would keep a district from running its new version after Roles has been applied.
func (r *rollout) findObstacles(t *target) error {
	timeline, m := t.state.Timeline, t.machine
	t.obstacles = source.CheckAdoption(timeline.Latest(), m.Machine, m.Definition)
	t.toFill = slices.DeleteFunc(slices.Concat(t.obstacles.Unbound, t.obstacles.Vacant), func(role string) bool { return r.Roles[role] == "" })
	if len(t.toFill) == 0 {
		return nil
	}
	after, err := timeline.Preview(r.filled(timeline.Latest(), t))
	if err == nil {
		t.obstacles = source.CheckAdoption(after, m.Machine, m.Definition)
	}
	return tenant.Wrap(err)
}

// filled returns the file of a district in which each role of t.toFill is given to the officers that Roles selects.
func (r *rollout) filled(org *organisation.View, t *target) *organisation.File {
	f := org.File(t.district, nil)
	for _, role := range t.toFill {
		for _, u := range org.Units() {
			for _, officer := range u.OfficersInRole(r.Roles[role]) {
				officers := f.Unit(u.ID).Officers
				o := &officers[slices.IndexFunc(officers, func(o organisation.Officer) bool { return o.ID == officer })]
				if !slices.Contains(o.Roles, role) {
					o.Roles = append(o.Roles, role)
				}
				f.Bind(role, u.ID)
			}
		}
	}
	return f
}

// fillRoles records the newly filled roles in the registers of a district and its predecessors.
func (r *rollout) fillRoles(ctx context.Context, t *target) error {
	if len(t.toFill) == 0 {
		return nil
	}
	for _, log := range append(t.state.Timeline.Latest().Continues(), t.district) {
		_, err := r.AppendToRegister(ctx, log, func(s *register.State, now time.Time) ([]register.Record, error) {
			org := s.Timeline.Latest()
			return s.RecordsForFacts(organisation.Diff(org.File(t.district, nil).Facts(), r.filled(org, t).Facts()), t.by, now)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// describeRoles returns a line for each role of Roles. It says who will have the role in a district, and whether they
// had it before.
func (r *rollout) describeRoles(ctx context.Context, t *target) (lines []string, err error) {
	if len(r.Roles) == 0 || t.To == 0 || t.status == view.RolloutCancelled {
		return nil, nil
	}
	names, err := r.DisplayNames(ctx, t.district)
	if err != nil {
		return nil, err
	}
	org := t.state.Timeline.Latest()
	for _, role := range slices.Sorted(maps.Keys(r.Roles)) {
		isGiven := slices.Contains(t.toFill, role)
		var people []string
		for _, u := range org.Units() {
			if isGiven {
				people = append(people, u.OfficersInRole(r.Roles[role])...)
			} else if slices.Contains(org.BoundUnits(r.Procedure, role), u.ID) {
				people = append(people, u.OfficersInRole(role)...)
			}
		}
		if people = slices.Compact(slices.Sorted(slices.Values(people))); len(people) == 0 {
			continue
		}
		for i, id := range people {
			people[i] = names.Officer(id)
		}
		title, list := r.subject.Role(role).Title, strings.Join(people, ", ")
		line := i18n.Textf("«%v» đã có người làm nên không đổi: %s", "«%v» is filled already, and stays with %s", title, list)
		if isGiven {
			line = i18n.Textf("«%v» được giao ngay cho %s", "«%v» goes at once to %s", title, list)
		}
		lines = append(lines, line.In(r.Lang))
	}
	return lines, nil
}
