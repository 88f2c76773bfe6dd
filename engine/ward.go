package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// register returns the current register of a district for a query.
func (e *Engine) register(ctx context.Context, district string) (*register.State, error) {
	state, err := e.node.Districts.Recent(ctx, district)
	if err != nil {
		return nil, notFound(err, errs.NoDistrict(district))
	}
	return state, nil
}

// wards returns the sorted names of the districts that no other district continues. It fails if any
// district does.
func (e *Engine) wards(ctx context.Context) ([]string, error) {
	all, err := e.allWards(ctx)
	return districtsOf(all), err
}

// wardsAmong removes the districts that another continues. It reads their registers.
func (e *Engine) wardsAmong(ctx context.Context, districts []string) (_ []string, err error) {
	return slices.DeleteFunc(districts, func(name string) bool {
		state, readErr := e.node.Districts.Get(ctx, name)
		if readErr != nil && !errors.Is(readErr, node.ErrNoDistrict) {
			err = errors.Join(err, wrap(readErr))
		}
		return readErr == nil && state.Timeline.Latest().ContinuedBy() != ""
	}), err
}

// wardsInScope returns the wards of [call.scope].
func (c *call) wardsInScope(ctx context.Context) ([]string, error) {
	all, err := c.logsInScope(ctx, c.Engine, "")
	if err != nil {
		return nil, err
	}
	return c.wardsAmong(ctx, all)
}

// logs returns the districts whose logs hold the cases of a ward: the district itself,
// then those that it continues. For "" it returns all districts. A case never changes its
// log, because its opening names the district. As of an instant before a district existed,
// its logs are those of the districts that it has continued since.
func (e *Engine) logs(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		all, err := e.node.Logs(ctx)
		return e.existingDistricts(ctx, namesOf(all)), wrap(err)
	}
	state, err := e.node.Districts.Recent(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		if e.present != nil {
			continued, err := e.present.logs(ctx, district)
			if continued = e.existingDistricts(ctx, continued); err != nil || len(continued) > 0 {
				return continued, err
			}
		}
		return []string{district}, nil
	}
	if err != nil {
		return nil, wrap(err)
	}
	return append([]string{district}, state.Timeline.Latest().Continues()...), nil
}

// existingDistricts removes the districts that did not exist yet at the engine's instant.
func (e *Engine) existingDistricts(ctx context.Context, districts []string) []string {
	if e.present == nil {
		return districts
	}
	return slices.DeleteFunc(districts, func(name string) bool {
		_, err := e.node.Districts.Get(ctx, name)
		return errors.Is(err, node.ErrNoDistrict)
	})
}

// continuedBy returns the district that has taken over a district's cases, or "".
func (e *Engine) continuedBy(ctx context.Context, district string) string {
	state, err := e.node.Districts.Get(ctx, district)
	if err != nil {
		return ""
	}
	return state.Timeline.Latest().ContinuedBy()
}

// wardLogs returns the logs of the ward that a district is part of now.
func (e *Engine) wardLogs(ctx context.Context, district string) ([]string, error) {
	state, err := e.node.Districts.Recent(ctx, district)
	if err == nil && state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
	}
	return e.logs(ctx, district)
}

// home returns the district of the ward whose log holds a case. If none does, it returns district.
func (e *Engine) home(ctx context.Context, district string, id uuid.UUID) (string, error) {
	state, err := e.node.Districts.Get(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		return district, nil
	}
	if err != nil {
		return "", wrap(err)
	}
	continued := state.Timeline.Latest().Continues()
	if len(continued) == 0 {
		return district, nil
	}
	keys := []store.Key{{District: district, Case: id}}
	for _, name := range continued {
		keys = append(keys, store.Key{District: name, Case: id})
	}
	rows, err := e.node.Rows(ctx, keys)
	if err != nil {
		return "", wrap(err)
	}
	if i := slices.IndexFunc(rows, func(r store.Row) bool { return r.Seq > 0 }); i >= 0 {
		return keys[i].District, nil
	}
	return district, nil
}

// wardOf returns the district that continues a district, or else the district itself, with its
// organisation. Officers have the same id in both.
func (e *Engine) wardOf(ctx context.Context, district string) (string, *organisation.View, error) {
	state, err := e.register(ctx, district)
	if err == nil && state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
		state, err = e.register(ctx, district)
	}
	if err != nil {
		return "", nil, err
	}
	return district, state.Timeline.Latest(), nil
}

// oneDistrict returns the district of a call that needs exactly one: the client's, or else the
// caller's own, or else the only one of the store.
func (c *call) oneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.client.district, c.client.who.District); district != "" {
		return district, nil
	}
	all, err := c.wards(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", errs.New(ErrNotFound, "chưa nạp địa phương nào", "no district is loaded").About(NounDistrict)
	}
	var titles []i18n.Text
	for _, name := range all[:min(len(all), match.MaxSuggestions)] {
		title := c.districtTitle(ctx, name)
		if title.VI != name {
			title = i18n.Textf("%s: %v", "%s: %v", name, title)
		}
		titles = append(titles, title)
	}
	if len(all) > match.MaxSuggestions {
		titles = append(titles, i18n.Verbatim("…"))
	}
	return "", &Error{
		Kind: ErrInvalid, Message: i18n.Textf("có nhiều địa phương (%v)", "there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint: i18n.T("nêu địa phương", "name the district"), Noun: NounDistrict,
	}
}

// IsEmpty reports whether the store has no district. It uses no cache, and never takes a district
// that does not answer for absent.
func (e *Engine) IsEmpty(ctx context.Context) (bool, error) {
	listed, err := e.store.Directory(ctx)
	if err != nil || len(listed) == 0 {
		return err == nil, wrap(err)
	}
	names := make([]string, len(listed))
	for i, l := range listed {
		names[i] = l.Name
	}
	found, err := e.node.Logs(ctx, names...) // a listed district may have no record
	if len(found) > 0 {
		return false, nil
	}
	return err == nil, wrap(err)
}
