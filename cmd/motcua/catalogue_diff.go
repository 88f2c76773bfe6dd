package main

import (
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func catalogueDiffCmd(a *app) *cobra.Command {
	var district, first, last string
	c := &cobra.Command{
		Use:   "diff FILE|NAME[@VERSION] [FILE|NAME[@VERSION]]",
		Short: a.Say("Describe the differences between two versions of a procedure"),
		Long: a.Say(`Compare two versions of a procedure. A NAME without a version means the latest published version.
With a single FILE, the command shows what publishing the file would change. With a single NAME, it
shows what the latest version changed.

If the rules differ, the command also applies the time limits of the second version to the recorded
cases. It reports how many cases would have been late, and at which step.`),
		Example: "  motcua catalogue diff birth-registration\n  motcua catalogue diff birth-registration@1 new.yaml",
		Args:    cobra.RangeArgs(1, 2),
		RunE: withSession(a.openCatalogue, func(ctx context.Context, s *session, args []string) error {
			to, err := s.findVersion(ctx, args[len(args)-1])
			if err != nil {
				return err
			}
			var from view.Procedure
			if len(args) == 1 {
				from, err = s.earlierVersion(ctx, to.VersionRef, isPath(args[0]))
			} else {
				from, err = s.findVersion(ctx, args[0])
			}
			if err != nil {
				return err
			}
			doc := render.NewProcedureDiff(from, to, a.Lang)
			var o admin.LookBackOptions
			local := s.zoneOf(ctx, nil)
			if o.From, err = parseOptionalDate(first, local); err != nil {
				return a.PrintResult(doc, err)
			}
			if o.To, err = parseOptionalDate(last, local); err != nil {
				return a.PrintResult(doc, err)
			}
			if district != "" {
				if err := s.within(ctx, &district); err != nil {
					return a.PrintResult(doc, err)
				}
			}
			if doc.From != nil && !doc.SameRules {
				doc.LookBack, err = s.lookBack(ctx, args[len(args)-1], to.File, o)
			}
			return a.PrintResult(doc, err)
		}),
	}
	f := a.Flags(c)
	f.Add(&district, "--district DISTRICT", "Count only the cases of this district")
	f.Add(&first, "--from DATE", "Count the cases opened on or after this date (default: the last 90 days)")
	f.Add(&last, "--to DATE", "Count the cases opened on or before this date (default: today)")
	return c
}

// parseOptionalDate parses a date in the order of a zone. It returns 0 for "".
func parseOptionalDate(typed string, local calendar.Zone) (calendar.Date, error) {
	date, ok := local.ParseDate(typed)
	if !ok && typed != "" {
		return 0, cli.BadInput("invalid date %q; write it like 2026-12-01", typed)
	}
	return date, nil
}

// lookBack counts the limits of a version over the recorded cases. text is its file, and arg what the user called it.
// The result is nil if there is no district.
func (s *session) lookBack(ctx context.Context, arg string, text []byte, o admin.LookBackOptions) (*admin.LookBack, error) {
	bar := s.app.Progress(-1, s.app.Say("counting cases"))
	defer bar.Done()
	o.Progress = bar.Set
	doc, err := admin.For(s.Client).LookBack(ctx, engine.File{Name: arg, Text: text, Beside: lookupInFolder(filepath.Dir(arg))}, o)
	if err != nil || doc.Districts+len(doc.Missing) == 0 {
		return nil, err
	}
	return &doc, nil
}

// earlierVersion returns the published version before another, or the zero value if there is none. A draft comes
// after all of them.
func (s *session) earlierVersion(ctx context.Context, of view.VersionRef, isDraft bool) (view.Procedure, error) {
	all, err := s.Procedures(ctx)
	if err != nil {
		return view.Procedure{}, err
	}
	for _, v := range slices.Backward(all.Procedures) {
		if v.Procedure == of.Procedure && (isDraft || v.Version < of.Version) {
			return s.Procedure(ctx, v.Procedure, v.Version)
		}
	}
	return view.Procedure{}, nil
}

// findVersion finds a version of a procedure: in a file, or else among the published ones, or else among the shipped
// ones.
func (s *session) findVersion(ctx context.Context, arg string) (view.Procedure, error) {
	name, number, _ := strings.Cut(arg, "@")
	version, err := parseVersion(number)
	if number != "" && err != nil {
		return view.Procedure{}, err
	}
	if !isPath(arg) {
		p, err := s.publishedVersion(ctx, name, version)
		if err == nil {
			return p, nil
		}
		if !slices.Contains(procedures.Names(), name) {
			return view.Procedure{}, err
		}
	}
	r, err := readProcedure(name)
	if err != nil {
		return view.Procedure{}, err
	}
	if version > 0 && r.machine.Version != version {
		return view.Procedure{}, cli.BadInput("%[1]s has no version %[2]s", name, number)
	}
	p := view.NewProcedure(r.machine, r.definition)
	p.File = r.text
	return p, nil
}

func (s *session) publishedVersion(ctx context.Context, name string, version int) (view.Procedure, error) {
	id, err := s.Resolve(ctx, errs.NounProcedure, engine.Scope{}, name)
	if err != nil {
		return view.Procedure{}, err
	}
	return s.Procedure(ctx, id, version)
}

// parseVersion parses the number of a version. It returns 0 with an error.
func parseVersion(number string) (int, error) {
	version, err := strconv.Atoi(number)
	if err != nil || version < 1 {
		return 0, cli.BadInput("invalid version %q; expected a number from 1", number)
	}
	return version, nil
}
