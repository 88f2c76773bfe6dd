package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// Logs returns the districts whose logs hold the cases of a ward: the district itself,
// then those that it continues. For "" it returns all districts. A case never changes its
// log, because its opening names the district. As of an instant before a district existed,
// its logs are those of the districts that it has continued since.
func (e *Engine) Logs(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		all, err := e.node.Districts.All(ctx, e.store)
		names := make([]string, len(all))
		for i := range all {
			names[i] = all[i].Name
		}
		return e.existingDistricts(ctx, names), wrap(err)
	}
	state, err := e.node.Districts.Recent(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		if e.present != nil {
			continued, err := e.present.Logs(ctx, district)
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

// isContinued reports whether another district has taken over a district's cases.
func (e *Engine) isContinued(ctx context.Context, district string) bool {
	state, err := e.node.Districts.Get(ctx, district)
	return err == nil && state.Timeline.Latest().ContinuedBy() != ""
}

// wardLogs returns the logs of the ward that a district is part of now.
func (e *Engine) wardLogs(ctx context.Context, district string) ([]string, error) {
	state, err := e.node.Districts.Recent(ctx, district)
	if err == nil && state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
	}
	return e.Logs(ctx, district)
}

// locate parses the id of a case, and finds the district whose log holds it.
func (e *Engine) locate(ctx context.Context, district, id string) (k store.Key, err error) {
	if k.Case, err = parseCaseID(id); err == nil {
		k.District, err = e.home(ctx, district, k.Case)
	}
	return k, err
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
	rows, err := e.store.Rows(ctx, keys)
	if err != nil {
		return "", wrap(err)
	}
	if i := slices.IndexFunc(rows, func(r store.Row) bool { return r.Seq > 0 }); i >= 0 {
		return keys[i].District, nil
	}
	return district, nil
}

func parseCaseID(text string) (uuid.UUID, error) {
	id, err := uuid.Parse(text)
	if err != nil {
		return id, newError(ErrNotFound, "«"+text+"» không phải mã hồ sơ", "«"+text+"» is no id of a case").
			withHint("xem case list", "see case list")
	}
	return id, nil
}

// locateOwn is locate for a case that is to be changed or read with its journal. It
// refuses a watched dossier, which only its official system can change.
func (e *Engine) locateOwn(ctx context.Context, district, id string) (store.Key, error) {
	if _, err := parseCaseID(id); err == nil {
		return e.locate(ctx, district, id)
	}
	c, err := e.watchedCase(ctx, district, id)
	if err != nil {
		return store.Key{}, err
	}
	system := c.Watched.System
	return store.Key{}, &RefusedError{District: district, Case: c.ID, Refusal: &casefile.Refusal{
		Code: casefile.CodeWatched, Names: []string{system},
		Reason: bilingual("hồ sơ này thuộc hệ thống chính thức "+system+", ở đây chỉ theo dõi; hãy xử lý trên hệ thống đó",
			"this dossier lives in the official system "+system+" and is only watched here; move it there"),
	}}
}
