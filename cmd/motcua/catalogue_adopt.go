package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures"
)

// catalogueAdopt is `motcua catalogue adopt`.
type catalogueAdopt struct {
	admin.Adoption
	at, on string
}

func catalogueAdoptCmd(a *app) *cobra.Command {
	o := &catalogueAdopt{}
	c := &cobra.Command{
		Use:   "adopt [NAME@VERSION|FILE...|FOLDER]",
		Short: a.Say("Put a decision, a procedure or a calendar in force"),
		Long: a.Say(`Put a version of a procedure in force for new cases. Open cases keep their version. The change applies
to every district that runs the procedure, or to all districts if none runs it yet. If any district is
not ready, nothing is recorded. If the command is interrupted, run it again.

A FILE is a calendar, or a procedure that the command publishes first. The procedures of a folder or
of a decision are adopted together. A new provincial procedure is adopted only by the districts that
--district names.`),
		Example: `  motcua catalogue adopt birth-registration@3 --on 2027-01-01
  motcua catalogue adopt imported/
  motcua catalogue adopt --decision 15/QĐ-UBND --withdraw
  motcua catalogue adopt vietnam-2027.yaml`,
		RunE: cli.Interruptible(a.update(o.run)),
	}
	f := a.Flags(c)
	f.Add(&o.on, "--on DATE", "Schedule the change for this date (default: the date in the procedure, or now)")
	f.Add(&o.Districts, "--district DISTRICT", "Change only this district (repeatable)")
	f.Add(&o.Decision, "--decision NUMBER", "Adopt all published procedures of this decision")
	f.Add(&o.IsVariant, "--variant", "Allow a second procedure with the same code and level")
	f.Add(&o.Cancel, "--cancel", "Cancel the scheduled change")
	f.Add(&o.Withdraw, "--withdraw", "Withdraw the version and return to the previous one; without a version, withdraw the whole procedure")
	f.Add(&o.DryRun, "--dry-run", "Check the change without recording it")
	f.Add(&o.at, "--at TIME", "Record the change at this time (virtual clock only)")
	return c
}

func (o *catalogueAdopt) run(ctx context.Context, s *session, args []string) (err error) {
	for i, typed := range o.Districts {
		if o.Districts[i], err = s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, typed); err != nil {
			return err
		}
	}
	local, _ := s.engine.Zone(ctx, append(o.Districts, s.home)[0]) // the adoption reports a failure
	if o.On, err = parseOptionalDate(o.on, local); err != nil {
		return err
	}
	if err := s.advanceTo(ctx, o.at); err != nil {
		return err
	}
	switch {
	case len(args) == 0: // Adopt asks for a subject
	case len(args) == 1 && !isPath(args[0]) && len(yamlFiles(args[0])) == 0:
		err = o.readName(ctx, s, args[0])
	default:
		err = o.readFiles(args)
	}
	if err != nil {
		return err
	}
	bar := s.app.Progress(-1, s.app.Say("districts"))
	o.Progress = bar.Update
	doc, err := admin.For(s.Client).Adopt(ctx, o.Adoption)
	bar.Done()
	s.warn(doc.Warnings)
	if err == nil || s.app.JSON && doc.Districts != nil { // a script also gets the details of a failure
		if err := s.app.Print(doc); err != nil {
			return err
		}
	}
	if err != nil { // printed here, since after Ctrl-C it names the districts that are left
		err = &cli.ExitError{Status: s.app.PrintError(err)}
	}
	o.advise(s, &doc)
	return err
}

// readFiles reads a calendar, or the procedures in some files and folders.
func (o *catalogueAdopt) readFiles(args []string) error {
	paths, err := procedurePaths(args)
	if err != nil {
		return err
	}
	for _, path := range paths {
		b, err := cli.ReadFile(path)
		if err != nil {
			return err
		}
		if len(paths) == 1 && source.KindOf(b) == source.KindCalendar {
			o.Calendar, err = source.Calendar(path, b)
			return err
		}
		o.Files = append(o.Files, engine.File{Name: path, Text: b, Beside: lookupInFolder(filepath.Dir(path))})
	}
	return nil
}

// readName reads NAME@VERSION of a procedure, or NAME@EDITION of a shipped calendar.
func (o *catalogueAdopt) readName(ctx context.Context, s *session, arg string) (err error) {
	name, version, _ := strings.Cut(arg, "@")
	if o.Procedure, err = s.Resolve(ctx, errs.NounProcedure, engine.Scope{}, name); errors.Is(err, engine.ErrNotFound) {
		if cal, _ := procedures.Calendar(name); cal != nil {
			if o.Calendar = cal; version == "" || version == cal.Data().Edition {
				return nil
			}
			return cli.BadInput("this program has calendar %s in edition %s; for edition %s, give its file", name, cal.Data().Edition, version)
		}
		if slices.Contains(procedures.Names(), name) {
			o.Procedure, err = name, nil
		}
	}
	if err != nil {
		return err
	}
	if !strings.Contains(arg, "@") && !o.Cancel && !o.Withdraw {
		return cli.BadInput("name the version, as in %s@2; see motcua catalogue list", name)
	}
	if strings.Contains(arg, "@") {
		o.Version, err = parseVersion(version)
	}
	return err
}

// advise names the commands for what is left to do.
func (o *catalogueAdopt) advise(s *session, doc *admin.Rollout) {
	if slices.ContainsFunc(doc.Districts, func(d admin.RolloutDistrict) bool { return d.Status == admin.RolloutRefused }) {
		s.advise("Fix the files of these districts and load them with motcua district load, or name the districts that are ready with --district.")
	}
	if slices.ContainsFunc(doc.Districts, func(d admin.RolloutDistrict) bool { return d.IsDuplicate }) {
		s.advise("If they are variants of one procedure, add --variant.")
	}
	if i := slices.IndexFunc(doc.Districts, func(d admin.RolloutDistrict) bool { return d.OpenCases > 0 && 0 < d.To && d.To < d.From }); i >= 0 {
		command := fmt.Sprintf("motcua case migrate %s --from %d --to %d", doc.Procedure, doc.Districts[i].From, doc.Districts[i].To)
		s.advise("To move them off a faulty version: %s", command)
	}
}
