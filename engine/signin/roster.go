package signin

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// Officers maps district IDs to their staff. It is for sign-in code, which cannot use the engine's usual queries
// because nobody is authenticated yet.
type Officers map[string]Roster

// Roster describes the staff of one district. The data that it refers to is shared and must not be modified.
type Roster struct {
	// Title is the district's display name, or its ID if it has no name.
	Title i18n.Text
	// Organisation holds the current units, and the officers' posts in them.
	Organisation *organisation.View
	// People maps officer IDs to names and logins. It includes officers who have left.
	People map[string]organisation.Person
	// Timeline holds the history of the units and posts.
	Timeline *organisation.Timeline
	// Epoch identifies the latest event that ended all sessions, such as a restore from backup. It is "" if there has
	// been none. A session or token from before that event is suspect, because the record of its revocation may have
	// been lost; see package backup.
	Epoch string
	// Zone is the district's time zone.
	Zone calendar.Zone

	configLog *configlog.State
}

// HasServedSince reports whether an officer has been on the district's staff continuously from the given time until
// now. It returns false for the zero Roster.
func (r Roster) HasServedSince(officer string, since time.Time) bool {
	return r.Timeline != nil && r.Timeline.HasServedSince(officer, since)
}

// ReadOfficers returns the staff of a district, keyed by the district's ID. The map is empty if the district is
// unknown. ReadOfficers checks no rights, because sign-in code needs it before anybody is authenticated.
//
// If district is "", it returns the staff of all districts, except those that are unreachable or were merged into
// another. That reads every district's configuration log, so use [engine.Engine.DistrictTitles] if you need only the
// districts' names.
func ReadOfficers(ctx context.Context, e *engine.Engine, district string) (Officers, error) {
	host := apicall.Unwrap(e)
	ids := []string{district}
	if district == "" {
		lineages, err := host.Districts.ReachableMetadata(ctx)
		if err != nil {
			return nil, err
		}
		ids = districtconfig.DistrictsOf(lineages)
	}

	all := Officers{}
	for _, id := range ids {
		state, err := host.Districts.ConfigLog(ctx, id)
		// Skip an unknown district, because the ID may come from a sign-in form or a token. The attempt then fails like
		// any other wrong credential.
		if errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		names, err := host.Districts.DisplayNames(ctx, id)
		if err != nil {
			return nil, err
		}

		// A restore from backup ends all sessions, and could happen just after the caller has authenticated somebody
		// with this roster. PinEpoch makes the commands of the current request fail in that event.
		host.Node.ConfigLogs.PinEpoch(ctx, state)

		all[id] = Roster{
			Title:        names.District,
			Organisation: state.Timeline.Latest(),
			People:       names.Officers,
			Timeline:     state.Timeline,
			Epoch:        state.LastSignOut().ID,
			Zone:         state.Zone(),
			configLog:    state,
		}
	}
	return all, nil
}
