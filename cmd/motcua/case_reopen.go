package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
)

func caseReopenCmd(app *app) *cobra.Command {
	flags := newCorrectionFlags(engine.Reopen)
	cmd := flags.verb(app, &cobra.Command{
		Use:   "reopen CASE --reason TEXT",
		Short: app.Tr("Reopen a case that was ended by mistake; it keeps its number and deadlines"),
		Example: `  motcua case reopen 0001 --as diep --reason ` + app.Tr("\"Withdrawn by mistake\"") + `
  motcua case reopen 0002 --as diep --supplied 2026-03-10T09:00 --doc drawings=scan.pdf --reason ` + app.Tr("\"Supplied, but not entered\""),
	})
	flags.addValues(app, cmd)
	app.Flags(cmd).Add(flags.setter(engine.KeyStated), "--supplied TIME", "Record when the applicant supplied the documents, if the case lapsed by mistake")
	flags.addNotPaid(app, cmd)
	return cmd
}

// addReceivedFlag adds the flag --received, which backdates a new case to the time when its application arrived on
// paper.
func addReceivedFlag(app *app, cmd *cobra.Command, received *string) {
	app.Flags(cmd).Add(received, "--received TIME", "Record that the case was received on paper at this earlier time (needs a reason)")
}

// printReceiptPreview is called just before a case is opened with --received, which says that the papers arrived at an
// earlier time. It shows the effect of that backdating on standard error. It ignores errors, because opening the case
// will report them.
func (s *session) printReceiptPreview(ctx context.Context, opening engine.Opening) {
	if s.isInFuture(ctx, opening.At) {
		_ = s.engine.Advance(ctx, opening.At) // fails on a real clock, which OpenCase then reports
	}

	doc, err := s.OpeningOptions(ctx, opening)
	if err != nil {
		return
	}
	if preview := doc.Options[0].Preview; preview != nil {
		fmt.Fprint(s.app.Err, preview)
	}
}
