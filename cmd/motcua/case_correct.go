package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
)

// These commands put a mistake right with a new entry.

func caseCorrectCmd(a *app) *cobra.Command {
	f := newCorrectionFlags(engine.Correct)
	c := f.verb(a, &cobra.Command{
		Use:   "correct CASE --reason TEXT",
		Short: a.Say("Correct a field, a document or the time of receipt"),
		Example: `  motcua case correct 0001 --as diep --set requester=` + a.Say("\"Mary Hall\"") + ` --reason ` + a.Say("\"The name was mistyped\"") + `
  motcua case correct 0001 --as diep --doc declaration=scan.pdf --reason ` + a.Say("\"The wrong file\"") + `
  motcua case correct 0001 --as diep --received 2026-03-02T09:00 --reason ` + a.Say("\"Taken on paper in a power cut\""),
	})
	f.addValues(a, c)
	a.Flags(c).Add(f.parseReceived, "--received TIME", "Record that the case was received on paper at this earlier time, and count its time limits from then")
	c.MarkFlagsMutuallyExclusive("received", "doc")
	c.MarkFlagsMutuallyExclusive("received", "on-paper")
	return c
}

func caseVoidCmd(a *app) *cobra.Command {
	f := newCorrectionFlags(engine.Void)
	c := f.verb(a, &cobra.Command{
		Use:     "void CASE --reason TEXT",
		Short:   a.Say("Ask to void a case that was entered by mistake or twice"),
		Example: `  motcua case void 0002 --as diep --duplicate-of 0001 --reason ` + a.Say("\"Entered twice\""),
	})
	a.Flags(c).Add(f.setter(engine.DuplicateOf), "--duplicate-of CASE", "Name the earlier case that CASE duplicates")
	return c
}

func caseConfirmCmd(a *app) *cobra.Command {
	f := newCorrectionFlags(engine.Confirm)
	c := f.verb(a, &cobra.Command{
		Use:   "confirm CASE [--decline]",
		Short: a.Say("Confirm or decline a pending correction, as a head"),
		Example: `  motcua case confirm 0002 --as minh
  motcua case confirm 0002 --as minh --decline --reason ` + a.Say("\"These are two cases\""),
	})
	a.Flags(c).Add(&f.declines, "--decline", "Decline the correction, or withdraw your own request (needs a reason)")
	return c
}

// correctionFlags are the flags of a command that asks for a correction or answers such a request.
type correctionFlags struct {
	*commandFlags
	declines bool
}

func newCorrectionFlags(event string) *correctionFlags {
	return &correctionFlags{commandFlags: newCommandFlags(event)}
}

// verb completes c, which takes one case, and returns it.
func (f *correctionFlags) verb(a *app, c *cobra.Command) *cobra.Command {
	c.Args, c.RunE = cobra.ExactArgs(1), a.update(f.correct)
	f.addForCase(a, c)
	f.addReason(a, c)
	a.Flags(c).Add(&f.isDraft, "--dry-run", "Show what the correction would change, without recording it")
	return c
}

// parseReceived turns a correction of values into the statement of an earlier receipt.
func (f *correctionFlags) parseReceived(typed string) error {
	f.Event = engine.ReceivedEarlier
	return f.setter(engine.Stated)(typed)
}

// correct says what the command would do to the case in args[0], and then sends it.
func (f *correctionFlags) correct(ctx context.Context, s *session, args []string) error {
	if f.declines {
		f.Event = engine.Decline
	}
	if err := f.complete(ctx, s, args[0]); err != nil {
		return s.printRefusal(err)
	}
	if now, err := s.engine.Now(ctx); err == nil && f.At.After(now) && !f.isDraft {
		_ = s.engine.Advance(ctx, f.At) // the preview must see what falls due until then; Do reports a real clock
	}
	doc, err := s.Options(ctx, f.ref, engine.Opening{Command: f.Command})
	if f.isDraft {
		return s.printRefusal(s.app.PrintResult(doc, err))
	}
	if err == nil && doc.Options[0].Possible && doc.Options[0].Preview != nil { // else Do says what is wrong
		fmt.Fprint(s.app.Err, doc.Options[0].Preview)
	}
	result, err := s.Do(ctx, f.ref, f.Command)
	return s.printAnswer(ctx, result, err)
}
