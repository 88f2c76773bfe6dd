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

// checkRoles returns an ErrInvalid if Roles names a role that the version does not have.
func (r *rollout) checkRoles(context.Context) error {
	for _, role := range slices.Sorted(maps.Keys(r.Roles)) {
		if r.Calendar != nil || r.subject.Role(role) == nil {
			return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Textf("%v không có vai trò «%s»", "%v has no role «%s»", r.subjectText(), role)}
		}
	}
	return nil
}

// findObstacles finds what keeps a ward from running its version, once Roles has filled what it can.
func (r *rollout) findObstacles(w *target) error {
	t, m := w.state.Timeline, w.machine
	w.obstacles = source.CheckAdoption(t.Latest(), m.Machine, m.Definition)
	w.toFill = slices.DeleteFunc(slices.Concat(w.obstacles.Unbound, w.obstacles.Vacant), func(role string) bool { return r.Roles[role] == "" })
	if len(w.toFill) == 0 {
		return nil
	}
	after, err := t.Preview(r.filled(t.Latest(), w))
	if err == nil {
		w.obstacles = source.CheckAdoption(after, m.Machine, m.Definition)
	}
	return tenant.Wrap(err)
}

// filled returns the file of a ward in which each role to fill has gone to the officers of its like.
func (r *rollout) filled(org *organisation.View, w *target) *organisation.File {
	f := org.File(w.district, nil)
	for _, role := range w.toFill {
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

// fillRoles records the roles that a ward gets, in each of its registers.
func (r *rollout) fillRoles(ctx context.Context, w *target) error {
	if len(w.toFill) == 0 {
		return nil
	}
	for _, log := range append(w.state.Timeline.Latest().Continues(), w.district) {
		_, err := r.AppendToRegister(ctx, log, func(s *register.State, now time.Time) ([]register.Record, error) {
			org := s.Timeline.Latest()
			return s.RecordsForFacts(organisation.Diff(org.File(w.district, nil).Facts(), r.filled(org, w).Facts()), w.by, now)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// describeRoles says who has each role of Roles in a ward afterwards, and whether they had it before.
func (r *rollout) describeRoles(ctx context.Context, w *target) (lines []string, err error) {
	if len(r.Roles) == 0 || w.To == 0 || w.status == view.RolloutCancelled {
		return nil, nil
	}
	names, err := r.DisplayNames(ctx, w.district)
	if err != nil {
		return nil, err
	}
	org := w.state.Timeline.Latest()
	for _, role := range slices.Sorted(maps.Keys(r.Roles)) {
		isGiven := slices.Contains(w.toFill, role)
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
