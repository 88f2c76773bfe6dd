package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
)

// withAccess returns the RunE of a command that works on the access control of --db.
func (a *app) withAccess(mode cli.OpenMode, run func(context.Context, *session, *signin.Client, []string) error) cli.RunFunc {
	return a.withStore(mode, func(ctx context.Context, s *session, args []string) error {
		access, err := signin.New(s.engine, signin.Config{})
		if err != nil {
			return err
		}
		return run(ctx, s, access.Operator(a.Lang), args)
	})
}

// officerFlags name an officer of a district.
type officerFlags struct{ as, district string }

func (f *officerFlags) add(a *app, c *cobra.Command) {
	a.Flags(c).Require(&f.as, "--as OFFICER", "Select the officer by id or name")
	addDistrictFlag(a.Flags(c), &f.district)
}

func (f *officerFlags) resolve(ctx context.Context, s *session) (err error) {
	if f.district, err = s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, f.district); err != nil {
		return err
	}
	f.as, err = s.Within(f.district).Resolve(ctx, errs.NounOfficer, engine.Scope{}, f.as)
	return err
}
