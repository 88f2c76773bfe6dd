package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

func tokenCmd(a *app) *cobra.Command {
	return cli.Group("token", a.Say("Manage API tokens and show access rights"),
		tokenNewCmd(a), tokenListCmd(a), tokenRevokeCmd(a), tokenRightsCmd(a))
}

func tokenNewCmd(a *app) *cobra.Command {
	var officer officerFlags
	var service serviceFlags
	lifetime := "90d"
	c := &cobra.Command{
		Use:   "new",
		Short: a.Say("Create an API token and print it once"),
		Long: a.Say(`Create a token with which a program uses the API with an officer's permissions. The program sends it in
the header "Authorization: Bearer TOKEN". The token stops working when it expires, when you revoke it,
or when the officer no longer holds a post.

With --service, the token is for a program that has its own users, such as a portal. Each request names
the user in the header "Acting-For: OFFICER" or "Acting-For: applicant:ID", and the journal records both
the service and the user. motcua trusts that header. A service with --acts-for heads can therefore sign
as a head, and act as both people in a move that needs two.`),
		Example: "  motcua token new --as an --for 90d\n  motcua token new --service portal --procedure certified-copy --acts-for applicants",
		Args:    cobra.NoArgs,
		RunE: a.withAccess(cli.Existing, func(ctx context.Context, s *session, access *signin.Client, _ []string) error {
			duration, err := parseLifetime(lifetime)
			if err != nil {
				return err
			}
			var doc view.Token
			if (officer.as == "") == (service.name == "") || service.name == "" && len(service.procedures)+len(service.tasks)+len(service.actsFor) > 0 {
				return cli.BadInput("give either --as for an officer, or --service and its flags for a service")
			}
			if service.name != "" {
				doc, err = service.issue(ctx, s, access, officer.district, duration)
			} else if err = officer.resolve(ctx, s); err == nil {
				doc, err = access.NewToken(ctx, officer.district, officer.as, duration)
			}
			if err != nil {
				return err
			}
			holder := doc.Name
			if doc.Service != nil {
				holder += " (" + doc.Service.Describe(a.Lang) + ")"
			}
			fmt.Fprintln(a.Err, a.Say("Save this token now; it is never shown again. Anyone who has it can act as ")+holder)
			return a.Print(doc)
		}),
	}
	f := a.Flags(c)
	f.Add(&officer.as, "--as OFFICER", "Select the officer by id or name")
	addDistrictFlag(f, &officer.district)
	f.Add(&service.name, "--service NAME", "Issue the token to a service of this name, not to an officer")
	f.Add(&service.procedures, "--procedure NAME,...", "Let the service access the cases of these procedures")
	f.Add(&service.actsFor, "--acts-for applicants,officers,heads", "Let the service act for applicants, officers, or heads (officers and their heads)")
	f.Add(&service.tasks, "--task NAME,...", "Let the service do these tasks")
	f.Add(&lifetime, "--for DURATION", "Make the token expire after this long, such as 90d or 12h")
	return c
}

// serviceFlags describe a service.
type serviceFlags struct {
	name                       string
	procedures, tasks, actsFor []string
}

func (f *serviceFlags) issue(ctx context.Context, s *session, access *signin.Client, district string, life time.Duration) (doc view.Token, err error) {
	service := auth.Service{Name: f.name, Procedures: f.procedures, Tasks: f.tasks}
	grants := map[string]*bool{"applicants": &service.ForApplicants, "officers": &service.ForOfficers, "heads": &service.ForHeads}
	for _, whom := range f.actsFor {
		if grants[whom] == nil {
			return doc, cli.BadInput("--acts-for must be applicants, officers or heads")
		}
		*grants[whom] = true
	}
	if district, err = s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, district); err != nil {
		return doc, err
	}
	return access.NewServiceToken(ctx, district, service, life)
}

// parseLifetime parses a number of days, such as 90d, or a Go duration.
func parseLifetime(typed string) (time.Duration, error) {
	if days, ok := strings.CutSuffix(typed, "d"); ok {
		if n, err := strconv.Atoi(days); err == nil && n > 0 && n <= 366 {
			return time.Duration(n) * 24 * time.Hour, nil
		}
	} else if d, err := time.ParseDuration(typed); err == nil && d > 0 {
		return d, nil
	}
	return 0, cli.BadInput("--for must be a duration like 90d or 12h, at most 366d")
}

func tokenListCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "list",
		Short: a.Say("List the tokens that are still valid"),
		Args:  cobra.NoArgs,
		RunE: a.withAccess(cli.ReadOnly, func(ctx context.Context, s *session, access *signin.Client, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			return a.PrintResult(access.Tokens(ctx, district))
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "Filter by district")
	return c
}

func tokenRevokeCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "revoke ID",
		Short: a.Say("Revoke a token at once on all servers"),
		Args:  cobra.ExactArgs(1),
		RunE: a.withAccess(cli.Existing, func(ctx context.Context, _ *session, access *signin.Client, ids []string) error {
			if err := access.RevokeToken(ctx, "", ids[0]); err != nil {
				return err
			}
			left, err := access.Tokens(ctx, "")
			if err != nil {
				return err
			}
			text := a.Say("Token %s is revoked.\n", ids[0])
			if len(left.Tokens) > 0 {
				text += render.Text(left, a.Lang)
			}
			return a.PrintEither(left, text)
		}),
	}
}

func tokenRightsCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "rights",
		Short: a.Say("Show the permissions of each kind of user"),
		Args:  cobra.NoArgs,
		RunE:  func(*cobra.Command, []string) error { return a.Print(engine.DescribeRights(a.Lang)) },
	}
}
