package engine

import (
	"context"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/usecase/query"
	"github.com/motcua/motcua/engine/view"
)

// Districts describes the client's district or, if the client has none, every district that the caller may see. The
// maps and slices in the result are shared, and must not be modified.
func (c *Client) Districts(ctx context.Context) (view.Districts, error) {
	return query.Districts(ctx, c.scope())
}

// District describes the client's district: its units, its officers and their leave, and the procedures that it runs.
// The maps and slices in the result are shared, and must not be modified.
func (c *Client) District(ctx context.Context) (view.District, error) {
	return query.District(ctx, c.scope())
}

// Calendar returns a calendar of office hours and holidays. The calendar is shared, and safe for concurrent use.
//
// Pass an empty version to get the calendar that the client's district uses now. To get an earlier calendar, pass its
// version; each journal entry records the version that was used to compute its dates. Calendar returns ErrNotFound if
// none of the client's districts has ever used that version.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	return query.Calendar(ctx, c.scope(), version)
}

// DistrictTitles returns the title of each district, keyed by district ID. It needs no signed-in user, and is fast even
// with many districts, so a sign-in page can use it. The map is shared, and must not be modified.
//
// Districts that are unreachable, or have been merged into another, are omitted. A district that was added through
// another engine on the same store appears within ten seconds.
//
// DistrictTitles serves motcua's own pages, and may change in any release.
func (e *Engine) DistrictTitles(ctx context.Context) (map[string]i18n.Text, error) {
	return e.impl.Districts.Titles(ctx)
}

// Procedures lists every published version of every procedure, sorted by procedure and version. Each item lists the
// districts that use the version for new cases. With [Client.InDistrict], no other district is listed.
//
// Any officer may call Procedures. A [view.Service] gets ErrDenied unless it acts for an officer.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	return query.Procedures(ctx, c.scope())
}

// Procedure returns one published version of the named procedure, with its source file. If version is 0, it returns the
// highest version. It returns ErrNotFound if there is no such version.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	return query.Procedure(ctx, c.scope(), name, version)
}
