package engine

import (
	"context"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/query"
	"github.com/motcua/motcua/engine/view"
)

// Districts returns the client's district or, if it has none, all districts that the caller may see. As with
// [Client.District], their maps and lists are shared and must not be changed.
func (c *Client) Districts(ctx context.Context) (view.Districts, error) {
	return query.Districts(ctx, c.scope())
}

// District returns the units, officers, leave and procedures of the client's district. The maps and lists of the
// response are shared, and must not be changed.
func (c *Client) District(ctx context.Context) (view.District, error) {
	return query.District(ctx, c.scope())
}

// Calendar returns the calendar in force in the client's district. It is shared, and safe for concurrent use.
//
// A version other than "" selects that calendar instead, if one of the client's districts has recorded it.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	return query.Calendar(ctx, c.scope(), version)
}

// DistrictTitles returns the titles of the districts by id, for a sign-in page. It is fast however many there are. The
// result is shared and must not be changed.
//
// It omits a district that is unreachable, or that another continues. A district that another engine has loaded appears
// within ten seconds.
func (e *Engine) DistrictTitles(ctx context.Context) (map[string]i18n.Text, error) {
	return e.core.Districts.Titles(ctx)
}

// Procedures returns every published version, sorted by procedure and version. Each has its latest texts, and the
// districts that open new cases under it. Every officer may call it, whatever their post.
//
// After [Client.InDistrict] it reads only that district. A service that acts for no officer gets ErrDenied.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	return query.Procedures(ctx, c.scope())
}

// Procedure returns a published version of a procedure, with its file and its latest texts. Version 0 means the
// highest. An unknown version is an ErrNotFound.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	return query.Procedure(ctx, c.scope(), name, version)
}
