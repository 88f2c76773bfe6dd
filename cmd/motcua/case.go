package main

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func caseCmd(a *app) *cobra.Command {
	return cli.Group("case", a.Say("Open, move and inspect cases"),
		caseOpenCmd(a), caseDoCmd(a), caseOptionsCmd(a), caseShowCmd(a), caseDueCmd(a), caseListCmd(a), caseDocumentCmd(a), caseSlipCmd(a),
		caseExtendCmd(a), caseCorrectCmd(a), caseVoidCmd(a), caseReopenCmd(a), caseConfirmCmd(a), caseAnswerCmd(a), caseEraseCmd(a),
		caseReassignCmd(a), caseMigrateCmd(a))
}

func caseOpenCmd(a *app) *cobra.Command {
	f := newCommandFlags("")
	var key, follows, applicant, received string
	c := &cobra.Command{
		Use:     "open PROCEDURE",
		Short:   a.Say("Open a case; PROCEDURE is a name or a file"),
		Example: `  motcua case open birth-registration --as diep --set requester=` + a.Say("\"Ann Lee\"") + ` --set child_name=` + a.Say("\"Nina Lee\"") + ` --doc declaration=scan.pdf`,
		Args:    cobra.ExactArgs(1),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			if err := f.complete(ctx, s, ""); err != nil {
				return err
			}
			name, err := s.resolveProcedure(ctx, args[0])
			if err != nil {
				return err
			}
			o := engine.Opening{Command: f.Command, Procedure: name, Key: key, Follows: follows, Applicant: applicant, Received: received}
			if received != "" {
				s.printReceiptPreview(ctx, o)
			}
			result, err := s.OpenCase(ctx, o)
			return s.printAnswer(ctx, result, err)
		}),
	}
	f.add(a, c)
	f.addReason(a, c)
	f.addValues(a, c)
	f.addUnit(a, c)
	addReceivedFlag(a, c, &received)
	a.Flags(c).Add(&key, "--key KEY", "Give the case a unique business key, which you can use in place of its number")
	a.Flags(c).Add(&follows, "--follows CASE", "Link the new case to an earlier case that it follows")
	a.Flags(c).Add(&applicant, "--applicant TEXT", "Identify the applicant, ideally with an identity number (stored as personal data)")
	return c
}

// resolveProcedure returns the name of the procedure that arg refers to. If arg is a file, it publishes the file first,
// and refuses a version other than the one in force.
func (s *session) resolveProcedure(ctx context.Context, arg string) (string, error) {
	if _, err := procedures.Load(arg); err == nil {
		return arg, nil
	}
	if !isPath(arg) {
		return s.Resolve(ctx, errs.NounProcedure, engine.Scope{}, arg)
	}
	b, err := cli.ReadFile(arg)
	if err != nil {
		return "", err
	}
	if _, err := admin.For(s.Client).Publish(ctx, engine.File{Name: arg, Text: b, Beside: lookupInFolder(filepath.Dir(arg))}); err != nil {
		return "", err
	}
	file := source.Read(b).Definition
	district, err := s.District(ctx)
	for _, p := range district.Procedures {
		if p.Procedure == file.Name && p.Version != file.Version {
			return "", cli.BadInput("%s is version %d, but the district runs version %d; put the file's version in force first, or name the procedure: %s", arg, file.Version, p.Version, file.Name)
		}
	}
	return file.Name, err
}

// printRefusal returns an error. With --json, it first prints the document of a refusal.
func (s *session) printRefusal(err error) error {
	switch refused, ok := errors.AsType[*engine.RefusedError](err); {
	case ok && s.app.JSON:
		return errors.Join(s.app.PrintJSON(refusedCommand{Error: refused.Detail}), err)
	case ok && s.isActorUnknown && refused.Refusal.Code == casefile.CodeNotYours:
		return cli.ErrRejected
	}
	return err
}

// printAnswer prints the result of a command, after running the timers and child cases that it set off.
func (s *session) printAnswer(ctx context.Context, result engine.Result, err error) error {
	if err != nil {
		return s.printRefusal(err)
	}
	if zone, err := s.engine.Zone(ctx, result.District); err == nil && !result.Replayed {
		s.warnIfPast(s.commandAt, result.Entry.At, zone)
	}
	s.warnUnsettled(s.engine.RunOnce(ctx))
	return s.app.PrintResult(s.Describe(ctx, result))
}

// refusedCommand is the result of a command that was refused.
type refusedCommand struct {
	Error view.RefusalDetail `json:"error"`
}
