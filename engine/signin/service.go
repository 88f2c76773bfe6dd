package signin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
	"github.com/motcua/motcua/engine/view/authview"
)

// NewServiceToken creates an API token for a service: an external program, such as a portal, that acts under its own
// name and not as one officer. The token is valid in the given district, and covers the districts that were merged into
// it. It is listed and revoked like a token from [Client.NewToken]. To replace a token, issue another under the same
// service name.
//
// The server's operator or a signed-in administrator may issue the token. An administrator's token stops working when
// they no longer administer the district. Tokens with the same service name have access to the same applicants' cases,
// so the operator and an administrator may not use the same name.
//
// Set service.Province to get one token for all districts of a province, including those that join later. Such a token
// can act only for applicants, and only the operator can issue, list or revoke it. The province's administrators can
// never use its service name. The token is stored under the given district, or by default under the province's first
// district by ID.
//
// The errors include
//
//   - ErrDenied if anybody but the operator sets service.ForHeads, which lets the service act for heads of units;
//   - ErrConflict if an administrator chooses a name that the operator has used;
//   - ErrConflict if the operator chooses the name of an administrator's token that is still stored;
//   - ErrInvalid for a malformed name, an unknown or confidential procedure, an unknown task, a service that could do
//     nothing, or a lifetime that is out of range.
func (c *Client) NewServiceToken(
	ctx context.Context, district string, service view.Service, lifetime time.Duration,
) (authview.Token, error) {
	district = cmp.Or(district, c.who.District)
	service.District = "" // the district is taken from the token when the token is used
	if service.Province != "" {
		return c.newProvinceToken(ctx, district, service, lifetime)
	}
	return c.newServiceToken(ctx, district, service, lifetime)
}

// newServiceToken creates an API token for a service, and stores it under the given district. It first checks the
// caller's rights, the service's description and its name. It implements [Client.NewServiceToken] for both district and
// province-wide tokens.
func (c *Client) newServiceToken(
	ctx context.Context, district string, service view.Service, lifetime time.Duration,
) (authview.Token, error) {
	client := c.engine.InDistrict(district)
	if err := client.Can(ctx, auth.OpTokenService, ""); err != nil {
		return authview.Token{}, err
	}
	// Also require the right to create personal tokens (OpTokenNew), which a caller who uses a token never has. That
	// keeps a stolen token from issuing more tokens. Check it in the caller's home district, because an administrator
	// may come from another district and have the right only there.
	if err := c.engine.Can(ctx, auth.OpTokenNew, ""); err != nil {
		return authview.Token{}, err
	}

	service.Procedures = slices.Compact(slices.Sorted(slices.Values(service.Procedures)))
	service.Tasks = slices.Compact(slices.Sorted(slices.Values(service.Tasks)))
	// A service that may act for the heads of units may act for ordinary officers too.
	service.ForOfficers = service.ForOfficers || service.ForHeads
	if err := checkService(ctx, client, &service); err != nil {
		return authview.Token{}, err
	}

	// Only the server's operator may let a service act for heads of units. Such a token bypasses the heads' second
	// factor, so an administrator must not get one.
	if service.ForHeads && !c.isOperator() {
		return authview.Token{}, &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("an administrator cannot issue a token that lets a service act for heads of units"),
			Hint:    i18n.T("ask the server's operator"),
		}
	}
	if err := c.checkName(ctx, district, service.Name); err != nil {
		return authview.Token{}, err
	}

	token := grant{district: district, Service: &service, By: c.who}
	return c.issueToken(ctx, token, lifetime)
}

var serviceName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)

// isOnlyForApplicants reports whether a service may act for applicants and do nothing else.
func isOnlyForApplicants(service *view.Service) bool {
	actsForStaff := service.ForOfficers || service.ForHeads
	return service.ForApplicants && !actsForStaff && len(service.Tasks) == 0
}

// checkService validates the description of a service before an API token is issued for it. It returns ErrInvalid if
// the name is malformed, if the service would have nothing to do, or if a procedure or task is unknown. It also rejects
// confidential procedures, which no service may access.
func checkService(ctx context.Context, client *engine.Client, service *view.Service) error {
	invalid := func(msg i18n.Msg, args ...any) error {
		return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T(msg, args...)}
	}

	switch {
	case !serviceName.MatchString(service.Name):
		return invalid("a service's name has up to 40 lower-case letters, digits and hyphens, such as planning-portal")
	case len(service.Procedures) == 0 && !isOnlyForApplicants(service):
		return invalid("name the procedures whose cases the service may access")
	case !service.ForOfficers && !service.ForApplicants && len(service.Tasks) == 0:
		return invalid("specify whether the service acts for officers or for applicants, or name the tasks that it does")
	}
	// Read the calendar only to detect an unknown district. Looking up the procedures would not detect that, because
	// all districts share one catalogue.
	if _, err := client.Calendar(ctx, ""); err != nil {
		return err
	}

	// Each task must belong to a state of at least one of the procedures.
	unknownTasks := slices.Clone(service.Tasks)
	for _, name := range service.Procedures {
		proc, err := client.Procedure(ctx, name, 0)
		switch {
		case errors.Is(err, errs.ErrNotFound):
			return invalid("there is no procedure “%s”", name)
		case err != nil:
			return err
		case proc.Machine.Confidential:
			return invalid("the procedure “%s” is confidential, so it is closed to all services", name)
		}

		for _, state := range proc.Machine.States {
			// A state without a task must not make an empty task name count as known.
			if state.Task != "" {
				unknownTasks = slices.DeleteFunc(unknownTasks, func(task string) bool { return task == state.Task })
			}
		}
	}
	if len(unknownTasks) > 0 {
		return invalid("none of the service's procedures has the task “%s”", unknownTasks[0])
	}
	return nil
}

// checkName returns ErrConflict if the caller may not issue an API token under the given service name. A service is an
// external program, such as a portal.
//
// All tokens with the same service name have access to the same applicants' cases. A district administrator and the
// server's operator therefore may not use each other's service names.
func (c *Client) checkName(ctx context.Context, district, name string) error {
	if c.isOperator() {
		return c.checkNameForOperator(ctx, district, name)
	}
	return c.checkNameForAdministrator(ctx, district, name)
}

// checkNameForOperator checks that the server's operator may issue an API token under the given service name. Tokens
// with the same name have access to the same applicants' cases, so the operator must not share a name with a district
// administrator. It returns ErrConflict if the district still stores an administrator's token with that name, even an
// expired one.
func (c *Client) checkNameForOperator(ctx context.Context, district, name string) error {
	tokens, err := c.access.listGrants(ctx, kv.Token, district)
	if err != nil {
		return err
	}

	for _, token := range tokens {
		isByAdministrator := token.By.Officer != ""
		if isByAdministrator && token.Service != nil && token.Service.Name == name {
			message := i18n.T("this service name is in use: an administrator has issued a token under it, and that token has not been revoked")
			return errServiceNameTaken(message)
		}
	}
	return nil
}

// checkNameForAdministrator checks that a district administrator may issue an API token under the given service name.
// It returns ErrConflict if the server's operator has ever used the name in the district, in a district that was merged
// into it, or for its whole province.
//
// It searches the configuration logs, which record every token issued. The stored tokens are not enough, because an
// administrator could revoke the operator's token to free the name.
func (c *Client) checkNameForAdministrator(ctx context.Context, district, name string) error {
	isReserved, err := c.access.isReservedInProvince(ctx, district, name)
	if err != nil {
		return err
	}
	if isReserved {
		return errServiceNameTaken(nameIsOperators)
	}

	lineage, err := c.access.lineageDistricts(ctx, district)
	if err != nil {
		return err
	}

	isOperatorsToken := func(change adminview.ConfigLogChange) bool {
		// The configuration log records the operator as CommandLine.
		if change.Kind != configlog.TokenKind || change.By != configlog.CommandLine {
			return false
		}
		var token struct{ Service view.Service }
		// Records that the engine wrote always decode. A record that does not decode names no service, and so reserves
		// no name.
		if err := json.Unmarshal(change.After, &token); err != nil {
			return false
		}
		return token.Service.Name == name
	}

	for _, member := range lineage {
		history, err := admin.For(c.engine.InDistrict(member)).DistrictHistory(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(history.Changes, isOperatorsToken) {
			return errServiceNameTaken(nameIsOperators)
		}
	}
	return nil
}

var nameIsOperators = i18n.T("that name belongs to a service that the server's operator has authorised")

func errServiceNameTaken(message i18n.Text) error {
	return &errs.Error{Kind: errs.ErrConflict, Message: message, Hint: i18n.T("choose another name")}
}

// checkIssuer checks that a service's API token can still be trusted, given who issued it. A token from the server's
// operator always passes. For a token from an administrator, it returns ErrUnauthenticated in two situations:
//
//   - The issuer has since left, or no longer administers the district. That person still knows the token's secret.
//   - The service's name is now reserved for a province-wide token. This can happen when the district joins a province.
func (a *Access) checkIssuer(ctx context.Context, token *grant) error {
	issuer := token.By
	if issuer.Officer == "" { // the operator
		return nil
	}

	// With a reserved name, this token would have access to the cases of applicants who use the province's own service.
	isReserved, err := a.isReservedInProvince(ctx, token.district, token.Service.Name)
	if err != nil {
		return err
	}
	if isReserved {
		return &errs.Error{Kind: errs.ErrUnauthenticated, Message: nameIsOperators, Hint: i18n.T("ask for a new token")}
	}

	// Keep the token invalid if its issuer has left and come back. The permission check below would miss that, because
	// it looks only at current rights.
	hasServed, err := a.hasServedSince(ctx, issuer.District, issuer.Officer, token.Created)
	if err != nil {
		return err
	}
	if !hasServed {
		return errIssuerGone()
	}

	err = a.engine.As(issuer).InDistrict(token.district).Can(ctx, auth.OpTokenService, "")
	if errors.Is(err, errs.ErrDenied) {
		return errIssuerGone()
	}
	return err
}

func errIssuerGone() error {
	return &errs.Error{
		Kind:    errs.ErrUnauthenticated,
		Message: i18n.T("the person who issued this token no longer administers the district"),
		Hint:    i18n.T("ask for a new token"),
	}
}
