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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// NewServiceToken creates a token with which a program acts as a service in the lineage of a district. It is like
// [Client.NewToken], and is listed and revoked alike. A service that works in several districts has a token from
// each. To replace a token, issue another under the same name.
//
// An administrator must be signed in to issue one, and it ends when they no longer administer the district. Only the
// operator may grant ForHeads; for anybody else it is ErrDenied. A name cannot be used by both the operator and an
// administrator; that is ErrConflict. The error is ErrInvalid for a malformed name, a procedure that is unknown or
// confidential, an unknown task, or a service that could do nothing.
func (c *Client) NewServiceToken(ctx context.Context, district string, s auth.Service, life time.Duration) (view.Token, error) {
	district = cmp.Or(district, c.who.District)
	client := c.engine.Within(district)
	if err := client.Can(ctx, auth.OpTokenService, ""); err != nil {
		return view.Token{}, err
	}
	if err := c.engine.Can(ctx, auth.OpTokenNew, ""); err != nil { // no token makes another
		return view.Token{}, err
	}
	s.Procedures = slices.Compact(slices.Sorted(slices.Values(s.Procedures)))
	s.Tasks = slices.Compact(slices.Sorted(slices.Values(s.Tasks)))
	s.ForOfficers = s.ForOfficers || s.ForHeads
	if err := checkService(ctx, client, &s); err != nil {
		return view.Token{}, err
	}
	if s.ForHeads && c.who.Officer != "" { // they would sign as a head, without that head's second factor
		return view.Token{}, &engine.Error{
			Kind:    engine.ErrDenied,
			Message: i18n.T("an administrator cannot let a service act for heads"),
			Hint:    i18n.T("ask the server's operator"),
		}
	}
	if err := c.checkName(ctx, district, s.Name); err != nil {
		return view.Token{}, err
	}
	return c.issueToken(ctx, grant{district: district, Service: (*view.Service)(&s), By: c.who}, life)
}

var serviceName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)

// checkService returns ErrInvalid for a service that makes no sense in the client's district.
func checkService(ctx context.Context, client *engine.Client, s *auth.Service) error {
	invalid := func(msg i18n.Msg, args ...any) error {
		return &engine.Error{Kind: engine.ErrInvalid, Message: i18n.T(msg, args...)}
	}
	switch {
	case !serviceName.MatchString(s.Name):
		return invalid("a service's name has up to 40 lower-case letters, digits and hyphens, such as planning-portal")
	case len(s.Procedures) == 0:
		return invalid("name the procedures that the service deals with")
	case !s.ForOfficers && !s.ForApplicants && len(s.Tasks) == 0:
		return invalid("specify whom the service acts for, or which tasks it does")
	}
	if _, err := client.Calendar(ctx, ""); err != nil { // the district must exist
		return err
	}
	unknown := slices.Clone(s.Tasks)
	for _, name := range s.Procedures {
		p, err := client.Procedure(ctx, name, 0)
		switch {
		case errors.Is(err, engine.ErrNotFound):
			return invalid("there is no procedure «%s»", name)
		case err != nil:
			return err
		case p.Machine.Confidential:
			return invalid("the procedure «%s» is confidential, so it is closed to all services", name)
		}
		for i := range p.Machine.States {
			unknown = slices.DeleteFunc(unknown, func(task string) bool { return task != "" && task == p.Machine.States[i].Task })
		}
	}
	if len(unknown) > 0 {
		return invalid("those procedures have no task «%s»", unknown[0])
	}
	return nil
}

// checkName returns ErrConflict unless the caller may use the name of a service. The name gives the cases
// of that service's applicants. So a name that the operator has ever used is closed to administrators,
// even if they revoke its token, and the operator must first revoke theirs.
func (c *Client) checkName(ctx context.Context, district, name string) error {
	taken := &engine.Error{Kind: engine.ErrConflict, Hint: i18n.T("choose another name")}
	if c.who.Officer == "" {
		all, err := c.access.listGrants(ctx, kv.Token, district)
		if err == nil && slices.ContainsFunc(all, func(g grant) bool { return g.Service != nil && g.Service.Name == name && g.By.Officer != "" }) {
			taken.Message = i18n.T("an administrator has issued a token to a service of that name, and it is not revoked")
			return taken
		}
		return err
	}
	districts, err := c.access.lineageDistricts(ctx, district)
	for _, d := range districts {
		history, err := admin.For(c.engine.Within(d)).DistrictHistory(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(history.Changes, func(ch view.RegisterChange) bool {
			var token struct{ Service view.Service }
			return ch.Kind == register.TokenKind && ch.By == register.CommandLine && json.Unmarshal(ch.After, &token) == nil && token.Service.Name == name
		}) {
			taken.Message = i18n.T("that name belongs to a service that the server's operator has authorised")
			return taken
		}
	}
	return err
}

// checkIssuer returns ErrUnauthenticated if the administrator who issued a service's token has left
// since, or no longer administers its district. They have seen its secret.
func (a *Access) checkIssuer(ctx context.Context, g *grant) error {
	if g.By.Officer == "" {
		return nil
	}
	hasServed, err := a.hasServedSince(ctx, g.By.District, g.By.Officer, g.Created)
	if err != nil {
		return err
	}
	if !hasServed {
		return errIssuerGone()
	}
	err = a.engine.As(g.By).Within(g.district).Can(ctx, auth.OpTokenService, "")
	if errors.Is(err, engine.ErrDenied) {
		return errIssuerGone()
	}
	return err
}

func errIssuerGone() error {
	return &engine.Error{
		Kind:    engine.ErrUnauthenticated,
		Message: i18n.T("the person who issued this token no longer administers the district"),
		Hint:    i18n.T("ask for a new token"),
	}
}
