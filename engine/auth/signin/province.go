package signin

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/authview"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// newProvinceToken is [Client.NewServiceToken] for a service that has a Province. keeper is the district that is to
// keep the token, or "".
func (c *Client) newProvinceToken(
	ctx context.Context, keeper string, service view.Service, lifetime time.Duration,
) (authview.Token, error) {
	// isOperator would also be true for a service that acts for no officer. No service has this right, so this check
	// turns them away first.
	if err := c.engine.Can(ctx, auth.OpTokenNew, ""); err != nil {
		return authview.Token{}, err
	}
	if !c.isOperator() {
		return authview.Token{}, errs.New(errs.ErrDenied, "an administrator cannot issue a token for a whole province").
			WithHint("ask the server's operator")
	}
	if !isOnlyForApplicants(&service) {
		return authview.Token{}, errs.New(errs.ErrInvalid, "a token for a whole province can act only for applicants")
	}

	members, err := c.access.districtsOfProvince(ctx, service.Province)
	if err != nil {
		return authview.Token{}, err
	}
	switch {
	case len(members) == 0:
		return authview.Token{}, errs.New(errs.ErrInvalid, "no district belongs to the province «%s»", service.Province)
	case keeper == "":
		keeper = members[0]
	case !slices.Contains(members, keeper):
		return authview.Token{}, errs.New(errs.ErrInvalid, "that district is not in the province «%s»", service.Province)
	}

	// The name gives access to the cases of the service's applicants, so no administrator's token in the province may
	// have it.
	for _, district := range members {
		if err := c.checkNameForOperator(ctx, district, service.Name); err != nil {
			return authview.Token{}, err
		}
	}

	// The name is reserved last, so that a refused request reserves nothing. If that fails, the secret is withheld.
	token, err := c.newServiceToken(ctx, keeper, service, lifetime)
	if err != nil {
		return authview.Token{}, err
	}
	reservation := reservationName(service.Province, service.Name)
	if err := kv.ReservedService.Put(ctx, c.access.items, kv.WholeStore, reservation, true); err != nil {
		return authview.Token{}, err
	}
	return token, nil
}

// districtsOfProvince returns the lineages of a province that this database runs, sorted. It fails if any district
// cannot be read, because that may be one of them.
func (a *Access) districtsOfProvince(ctx context.Context, province string) ([]string, error) {
	all, err := a.host.Districts.AllMetadata(ctx)
	if err != nil {
		return nil, err
	}

	var members []string
	for _, meta := range all {
		if meta.Province == province && !meta.HasLeft {
			members = append(members, meta.District)
		}
	}
	return members, nil
}

// isReservedInProvince reports whether the operator has ever issued a token for a district's province under a name.
func (a *Access) isReservedInProvince(ctx context.Context, district, name string) (bool, error) {
	_, org, err := a.host.Districts.LineageOf(ctx, district)
	if err != nil {
		return false, err
	}
	if org.Province() == "" {
		return false, nil
	}
	return kv.ReservedService.Has(ctx, a.items, kv.WholeStore, reservationName(org.Province(), name))
}

// reservationName returns the name of the item that reserves the name of a service in a province.
func reservationName(province, service string) string { return service + "@" + province }

// provinceTokens returns the tokens that cover a district, but that another district of its province keeps.
func (a *Access) provinceTokens(ctx context.Context, district string) ([]grant, error) {
	lineage, org, err := a.host.Districts.LineageOf(ctx, district)
	if err != nil {
		return nil, err
	}
	if org.Province() == "" {
		return nil, nil
	}
	members, err := a.districtsOfProvince(ctx, org.Province())
	if err != nil {
		return nil, err
	}

	var covering []grant
	for _, member := range members {
		if member == lineage { // the caller lists these tokens itself
			continue
		}
		tokens, err := a.listGrants(ctx, kv.Token, member)
		if err != nil {
			return nil, err
		}
		for _, token := range tokens {
			// A district may have joined this province while it keeps a token of its former one.
			if token.isOfProvince() && token.Service.Province == org.Province() {
				covering = append(covering, token)
			}
		}
	}
	return covering, nil
}
