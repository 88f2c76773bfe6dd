package signin

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/organisation"
)

// Officers holds the roster of each district, by district id. It is for code that signs people
// in, which has no [view.Identity] yet.
type Officers map[string]Roster

// Roster is the staff of one district. Its values are shared and must not be changed.
type Roster struct {
	// Title is the district's title, or its id if it has none.
	Title i18n.Text
	// Organisation has the units and posts of today.
	Organisation *organisation.View
	// People are the names and logins, by officer. Those who have left keep theirs.
	People map[string]organisation.Person
	// Timeline has the units and posts at any time.
	Timeline *organisation.Timeline
	// Epoch is the id of the district's latest epoch that has signed everybody out, or "". A credential
	// from another epoch may have been revoked in the history that was lost; see package backup.
	Epoch string
	// Zone is the district's local time.
	Zone calendar.Zone
}

// HasServedSince reports whether an officer has had a post without a break from the time since
// until now. It is false for the zero Roster.
func (r Roster) HasServedSince(officer string, since time.Time) bool {
	return r.Timeline != nil && r.Timeline.HasServedSince(officer, since)
}

// ReadOfficers returns the roster of a district. An unknown district has none. For "" it returns those of all reachable
// districts that no other continues, and reads the register of each; [engine.Engine.DistrictTitles] is cheaper.
func ReadOfficers(ctx context.Context, e *engine.Engine, district string) (Officers, error) {
	host := core.Unwrap(e)
	ids := []string{district}
	if district == "" {
		lineages, err := host.Districts.ReachableMetadata(ctx)
		if err != nil {
			return nil, err
		}
		ids = districts.DistrictsOf(lineages)
	}

	all := Officers{}
	for _, id := range ids {
		state, err := host.Districts.ConfigLog(ctx, id)
		// The id may come from a sign-in form or a secret. An empty roster makes it fail like any wrong credential.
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

		// The caller may let somebody in by this roster. If a restore ends their session later
		// in the same request, their command must fail.
		host.Node.ConfigLogs.PinEpoch(ctx, state)

		all[id] = Roster{
			Title:        names.District,
			Organisation: state.Timeline.Latest(),
			People:       names.Officers,
			Timeline:     state.Timeline,
			Epoch:        state.LastSignOut().ID,
			Zone:         state.Zone(),
		}
	}
	return all, nil
}
