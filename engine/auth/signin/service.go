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
	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/authview"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// NewServiceToken creates a token with which a program acts as a service in the lineage of a district. It is like
// [Client.NewToken], and is listed and revoked alike. A service that works in several districts has a token from
// each, unless it has a Province. To replace a token, issue another under the same name.
//
// The token of a province is only for applicants, and also covers the districts that join the province later. It
// reserves its name there for good, so that no administrator can use it. Only the operator issues, lists and revokes
// such a token. One district of the province records and keeps it: the one given, or else the first by id.
//
// The operator or a signed-in administrator may issue one. An administrator's ends when they no longer administer the
// district. Only the operator may grant ForHeads; for anybody else it is ErrDenied. It is ErrConflict if an
// administrator takes a name that the operator has used, or the operator one under which an administrator's token is
// still stored. The error is ErrInvalid for a malformed name, a procedure that is unknown or confidential, an unknown
// task, a service that could do nothing, or a life that is out of range.
func (c *Client) NewServiceToken(
	ctx context.Context, district string, service view.Service, lifetime time.Duration,
) (authview.Token, error) {
	district = cmp.Or(district, c.who.District)
	service.District = "" // that of the token counts
	if service.Province != "" {
		return c.newProvinceToken(ctx, district, service, lifetime)
	}
	return c.newServiceToken(ctx, district, service, lifetime)
}

// newServiceToken is [Client.NewServiceToken] once the district that keeps the token is known.
func (c *Client) newServiceToken(
	ctx context.Context, district string, service view.Service, lifetime time.Duration,
) (authview.Token, error) {
	client := c.engine.InDistrict(district)
	if err := client.Can(ctx, auth.OpTokenService, ""); err != nil {
		return authview.Token{}, err
	}
	// The right above is open to a caller with a token, but this one is not. Otherwise a stolen token could issue
	// another that outlives its revocation. It is checked in the caller's own district, because an administrator who is
	// delegated from another district does not have it in this one.
	if err := c.engine.Can(ctx, auth.OpTokenNew, ""); err != nil {
		return authview.Token{}, err
	}

	service.Procedures = slices.Compact(slices.Sorted(slices.Values(service.Procedures)))
	service.Tasks = slices.Compact(slices.Sorted(slices.Values(service.Tasks)))
	// The right to act for heads includes that to act for officers.
	service.ForOfficers = service.ForOfficers || service.ForHeads
	if err := checkService(ctx, client, &service); err != nil {
		return authview.Token{}, err
	}

	// With such a token, an administrator could sign as a head without that head's second factor.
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

// isOnlyForApplicants reports whether a service acts for applicants, and does nothing else.
func isOnlyForApplicants(service *view.Service) bool {
	actsForStaff := service.ForOfficers || service.ForHeads
	return service.ForApplicants && !actsForStaff && len(service.Tasks) == 0
}

// checkService returns ErrInvalid for a service that makes no sense in the client's district.
func checkService(ctx context.Context, client *engine.Client, service *view.Service) error {
	invalid := func(msg i18n.Msg, args ...any) error {
		return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T(msg, args...)}
	}

	switch {
	case !serviceName.MatchString(service.Name):
		return invalid("a service's name has up to 40 lower-case letters, digits and hyphens, such as planning-portal")
	case len(service.Procedures) == 0 && !isOnlyForApplicants(service):
		return invalid("name the procedures that the service deals with")
	case !service.ForOfficers && !service.ForApplicants && len(service.Tasks) == 0:
		return invalid("specify whom the service acts for, or which tasks it does")
	}
	// Reading the calendar fails for an unknown district. The procedures cannot show that, as districts share them.
	if _, err := client.Calendar(ctx, ""); err != nil {
		return err
	}

	// Each task must belong to a state of at least one of the procedures.
	unknownTasks := slices.Clone(service.Tasks)
	for _, name := range service.Procedures {
		proc, err := client.Procedure(ctx, name, 0)
		switch {
		case errors.Is(err, errs.ErrNotFound):
			return invalid("there is no procedure «%s»", name)
		case err != nil:
			return err
		case proc.Machine.Confidential:
			return invalid("the procedure «%s» is confidential, so it is closed to all services", name)
		}

		for _, state := range proc.Machine.States {
			// A state without a task must not make an empty task name count as known.
			if state.Task != "" {
				unknownTasks = slices.DeleteFunc(unknownTasks, func(task string) bool { return task == state.Task })
			}
		}
	}
	if len(unknownTasks) > 0 {
		return invalid("none of the service's procedures has the task «%s»", unknownTasks[0])
	}
	return nil
}

// checkName returns ErrConflict unless the caller may use the name of a service. The name gives access to the cases
// of that service's applicants, so the operator and an administrator must not share one.
func (c *Client) checkName(ctx context.Context, district, name string) error {
	if c.isOperator() {
		return c.checkNameForOperator(ctx, district, name)
	}
	return c.checkNameForAdministrator(ctx, district, name)
}

// checkNameForOperator refuses a name under which an administrator's token is still stored, even an expired one.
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

// checkNameForAdministrator refuses a name that the operator has ever used in the lineage. It reads the registers and
// not the stored tokens, because an administrator can revoke the operator's token. It also refuses a name that is
// reserved in the district's province.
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
		// The register names the operator as CommandLine.
		if change.Kind != configlog.TokenKind || change.By != configlog.CommandLine {
			return false
		}
		var token struct{ Service view.Service }
		// The engine writes this field from a view.Service, so its own records decode. A body that does not decode
		// names no service, and so reserves no name.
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

// checkIssuer returns ErrUnauthenticated if the administrator who issued a service's token, and so has seen its secret,
// has left since or no longer administers its district. It also does so if the service's name is reserved in the
// district's province, as when the district has joined it since. A token of the operator always passes.
func (a *Access) checkIssuer(ctx context.Context, token *grant) error {
	issuer := token.By
	if issuer.Officer == "" { // the operator
		return nil
	}

	// The name would give this token access to the cases of the applicants of the province's own service.
	isReserved, err := a.isReservedInProvince(ctx, token.district, token.Service.Name)
	if err != nil {
		return err
	}
	if isReserved {
		return &errs.Error{Kind: errs.ErrUnauthenticated, Message: nameIsOperators, Hint: i18n.T("ask for a new token")}
	}

	// The check of the right below sees only the present. This one keeps the token invalid if its issuer has left and
	// has come back.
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
