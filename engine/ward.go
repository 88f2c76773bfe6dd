package engine

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/match"
)

// wardsInScope returns the wards of [call.scope].
func (c *call) wardsInScope(ctx context.Context) ([]string, error) {
	all, err := c.logsInScope(ctx, c.Engine, "")
	if err != nil {
		return nil, err
	}
	return c.registry.WardsAmong(ctx, all)
}

// oneDistrict returns the district of a call that needs exactly one: the client's, or else the
// caller's own, or else the only one of the store.
func (c *call) oneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.client.district, c.client.who.District); district != "" {
		return district, nil
	}
	all, err := c.registry.WardIDs(ctx)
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
		title := c.registry.DistrictTitle(ctx, name)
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
func (e *Engine) IsEmpty(ctx context.Context) (bool, error) { return e.registry.IsEmpty(ctx) }

// WardsByLogin narrows the search for somebody who signs in without naming their ward. asLogin has every
// ward that answers in which a serving officer has that login, and asID those in which one has it as their
// id and has no login. Both are sorted, and may have a few wards too many; [Engine.Officers] tells.
func (e *Engine) WardsByLogin(ctx context.Context, login string) (asLogin, asID []string, err error) {
	return e.registry.WardsByLogin(ctx, login)
}
