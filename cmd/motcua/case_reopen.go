package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
)

func caseReopenCmd(a *app) *cobra.Command {
	f := newCorrectionFlags(engine.Reopen)
	c := f.verb(a, &cobra.Command{
		Use:   "reopen CASE --reason TEXT",
		Short: a.Say("Reopen a case that was ended by mistake; it keeps its number and deadlines"),
		Example: `  motcua case reopen 0001 --as diep --reason ` + a.Say("\"Withdrawn by mistake\"") + `
  motcua case reopen 0002 --as diep --supplied 2026-03-10T09:00 --doc drawings=scan.pdf --reason ` + a.Say("\"Supplied, but not entered\""),
	})
	f.addValues(a, c)
	a.Flags(c).Add(f.setter(engine.Stated), "--supplied TIME", "Record when the applicant supplied the documents, if the case lapsed by mistake")
	return c
}

// addReceivedFlag adds the flag that states the earlier receipt of a case to open.
func addReceivedFlag(a *app, c *cobra.Command, received *string) {
	a.Flags(c).Add(received, "--received TIME", "Record that the case was received on paper at this earlier time (needs a reason)")
}

// printReceiptPreview says what the earlier receipt of a case to open would do. If it would be refused, OpenCase says why.
func (s *session) printReceiptPreview(ctx context.Context, o engine.Opening) {
	if now, err := s.engine.Now(ctx); err == nil && o.At.After(now) {
		_ = s.engine.Advance(ctx, o.At) // OpenCase reports a real clock
	}
	if doc, err := s.Options(ctx, "", o); err == nil && doc.Options[0].Preview != nil {
		fmt.Fprint(s.app.Err, doc.Options[0].Preview)
	}
}
