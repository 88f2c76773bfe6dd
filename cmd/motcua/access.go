package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
)

// accessAction is the body of a command that manages API tokens or passwords.
type accessAction func(ctx context.Context, s *session, access *signin.Client, args []string) error

// withAccess returns the cobra RunE function for a command that manages API tokens or passwords. That function opens
// the database, and calls run with a sign-in client that has the operator's full rights.
func (a *app) withAccess(mode cli.OpenMode, run accessAction) cli.RunFunc {
	return a.withStore(mode, func(ctx context.Context, s *session, args []string) error {
		access, err := signin.New(s.engine, signin.Config{})
		if err != nil {
			return err
		}
		return run(ctx, s, access.Operator(a.Lang), args)
	})
}

// officerFlags holds the flags --as and --district, which together select an officer.
type officerFlags struct{ as, district string }

func (f *officerFlags) add(app *app, cmd *cobra.Command) {
	app.Flags(cmd).Require(&f.as, "--as OFFICER", "Select the officer by id or name")
	addDistrictFlag(app.Flags(cmd), &f.district)
}

// resolve replaces the district and officer names that the user typed with their IDs.
func (f *officerFlags) resolve(ctx context.Context, s *session) (err error) {
	if f.district, err = s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, f.district); err != nil {
		return err
	}
	f.as, err = s.InDistrict(f.district).Resolve(ctx, errs.NounOfficer, engine.Scope{}, f.as)
	return err
}
