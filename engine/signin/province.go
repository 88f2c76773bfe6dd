package signin

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

// newProvinceToken creates an API token that is valid in every district of service.Province. With it, a service can act
// for applicants. Only the server's operator may create such a token. The service's name is then reserved in the
// province, so that district administrators cannot use it.
//
// Every token is stored under one district. keeper selects that district; "" means the province's first district by ID.
func (c *Client) newProvinceToken(
	ctx context.Context, keeper string, service view.Service, lifetime time.Duration,
) (authview.Token, error) {
	// Reject callers that are themselves services, which never have the right to issue tokens. The isOperator test
	// below is not enough, because it can mistake a service for the operator.
	if err := c.engine.Can(ctx, auth.OpTokenNew, ""); err != nil {
		return authview.Token{}, err
	}
	if !c.isOperator() {
		return authview.Token{}, errs.New(errs.ErrDenied, "an administrator cannot issue a token for a whole province").
			WithHint("ask the server's operator")
	}
	if !isOnlyForApplicants(&service) {
		return authview.Token{}, errs.New(errs.ErrInvalid, "a token for a whole province can only let a service act on behalf of applicants")
	}

	members, err := c.access.districtsOfProvince(ctx, service.Province)
	if err != nil {
		return authview.Token{}, err
	}
	switch {
	case len(members) == 0:
		return authview.Token{}, errs.New(errs.ErrInvalid, "no district belongs to the province “%s”", service.Province)
	case keeper == "":
		keeper = members[0]
	case !slices.Contains(members, keeper):
		return authview.Token{}, errs.New(errs.ErrInvalid, "the selected district is not in the province “%s”", service.Province)
	}

	// Check that no administrator in the province has issued a token under this service name. Tokens with the same name
	// have access to the same applicants' cases.
	for _, district := range members {
		if err := c.checkNameForOperator(ctx, district, service.Name); err != nil {
			return authview.Token{}, err
		}
	}

	// Reserve the name last, so that a refused request reserves nothing. If the reservation fails, do not return the
	// token's secret.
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

// districtsOfProvince returns the sorted IDs of the districts in a province. It omits districts that were merged into
// another district or relocated to another database. It fails if any district in the database cannot be read, because
// that district might belong to the province.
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

// isReservedInProvince reports whether a service name is reserved in the province to which a district belongs. A name
// is reserved permanently once the operator has issued a province-wide API token under that name. The result is false
// for a district without a province.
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

// reservationName returns the store key that marks a service name as reserved in a province.
func reservationName(province, service string) string { return service + "@" + province }

// provinceTokens returns the province-wide API tokens that are valid in the given district but stored under another.
// Such a token covers all districts of a province, but only one district stores it. The operator needs these tokens in
// order to list or revoke all access to a district. Expired tokens are included.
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
		// Skip the given district, or its successor after a merger, because the caller already has those tokens.
		if member == lineage {
			continue
		}
		tokens, err := a.listGrants(ctx, kv.Token, member)
		if err != nil {
			return nil, err
		}
		for _, token := range tokens {
			// Compare the provinces, because a district that has changed province may still store a token for its
			// former province.
			if token.isOfProvince() && token.Service.Province == org.Province() {
				covering = append(covering, token)
			}
		}
	}
	return covering, nil
}
