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

// Logs returns the districts in whose logs the cases of a district lie: its own
// first, then those that it continues; of "" all there are. A case never changes
// its log, for its opening names the district. As of an instant before a district began,
// its logs are those that it has continued since.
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
			since, err := e.present.Logs(ctx, district)
			if since = e.existingDistricts(ctx, since); err != nil || len(since) > 0 {
				return since, err
			}
		}
		return []string{district}, nil
	}
	if err != nil {
		return nil, wrap(err)
	}
	return append([]string{district}, state.Timeline.Latest().Continues()...), nil
}

// existingDistricts leaves out the districts that began after the instant that is asked about.
func (e *Engine) existingDistricts(ctx context.Context, districts []string) []string {
	if e.present == nil {
		return districts
	}
	return slices.DeleteFunc(districts, func(name string) bool {
		_, err := e.node.Districts.Get(ctx, name)
		return errors.Is(err, node.ErrNoDistrict)
	})
}

// isContinued reports whether another district goes on with this one's cases.
func (e *Engine) isContinued(ctx context.Context, district string) bool {
	state, err := e.node.Districts.Get(ctx, district)
	return err == nil && state.Timeline.Latest().ContinuedBy() != ""
}

// wardLogs are the logs in which a case of a district may be followed: those of the
// district that it is part of now.
func (e *Engine) wardLogs(ctx context.Context, district string) ([]string, error) {
	state, err := e.node.Districts.Recent(ctx, district)
	if err == nil && state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
	}
	return e.Logs(ctx, district)
}

// locate finds a case that somebody names: its id, and the district in whose log it lies.
func (e *Engine) locate(ctx context.Context, district, id string) (k store.Key, err error) {
	if k.Case, err = parseCaseID(id); err == nil {
		k.District, err = e.home(ctx, district, k.Case)
	}
	return k, err
}

// home is the district in whose log a case lies: the one asked, or one that it
// continues.
func (e *Engine) home(ctx context.Context, district string, id uuid.UUID) (string, error) {
	state, err := e.node.Districts.Get(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		return district, nil
	}
	if err != nil {
		return "", wrap(err)
	}
	others := state.Timeline.Latest().Continues()
	if len(others) == 0 {
		return district, nil
	}
	keys := []store.Key{{District: district, Case: id}}
	for _, name := range others {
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

// locateOwn locates a case that is to be moved, or read with its journal. A watched dossier
// is refused: its own system moves it.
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
