package main

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

func caseShowCmd(a *app) *cobra.Command {
	var q caseQuery
	var person string
	c := &cobra.Command{
		Use:   "show CASE",
		Short: a.Say("Show a case: its holder, duty, deadline, next moves and history"),
		Example: `  motcua case show 0001
  motcua case show 0001 --entry 1`,
		Args: cobra.ExactArgs(1),
		RunE: a.query(&q.at, func(ctx context.Context, s *session, args []string) error {
			isApplicant := person == engine.Applicant
			if !isApplicant {
				q.viewer = person
			}
			ref, err := q.resolve(ctx, s, args[0])
			if err != nil {
				return err
			}
			doc, err := s.Case(ctx, ref)
			if err != nil {
				return err
			}
			if isApplicant && doc.External == nil {
				theirs, err := s.Options(ctx, ref, engine.Opening{Command: engine.Command{Actor: engine.Applicant}})
				if err != nil {
					return err
				}
				doc = doc.ForApplicant(theirs.Options)
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	q.add(a, c)
	a.Flags(c).Add(&person, "--as OFFICER", "Show only what this officer, or \"applicant\", may read and do (default: everything)")
	return c
}

func caseDueCmd(a *app) *cobra.Command {
	var q caseQuery
	var clock string
	c := &cobra.Command{
		Use:     "due CASE",
		Short:   a.Say("Explain a case's deadlines: days counted, closures, pauses, extensions and legal basis"),
		Example: "  motcua case due 0001 --clock legal",
		Args:    cobra.ExactArgs(1),
		RunE: a.query(&q.at, func(ctx context.Context, s *session, args []string) error {
			ref, err := q.resolve(ctx, s, args[0])
			if err != nil {
				return err
			}
			doc, err := s.Deadlines(ctx, ref, clock)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	q.add(a, c)
	a.Flags(c).Add(&clock, "--clock CLOCK", "Explain only this case clock; \"visit\" is the limit of the current step")
	return c
}

func caseDocumentCmd(a *app) *cobra.Command {
	var q caseQuery
	var out string
	c := &cobra.Command{
		Use:     "document CASE DOCUMENT [--out FILE]",
		Short:   a.Say("Download the attachment of a document"),
		Example: "  motcua case document 0001 declaration --out declaration.pdf\n  motcua case document 0001 card.2 --out back.jpg",
		Args:    cobra.ExactArgs(2),
		RunE: a.query(&q.at, func(ctx context.Context, s *session, args []string) error {
			ref, err := q.resolve(ctx, s, args[0])
			if err != nil {
				return err
			}
			attachment, err := s.Attachment(ctx, ref, args[1])
			if err != nil {
				return err
			}
			defer attachment.Close()
			if out == "" || out == "-" {
				_, err := io.Copy(a.Out, attachment)
				return err
			}
			return cli.WriteFile(out, func(w io.Writer) error {
				_, err := io.Copy(w, attachment)
				return cli.WriteError(out, err)
			})
		}),
	}
	q.add(a, c)
	a.Flags(c).Add(&out, "--out FILE", "Write to FILE instead of standard output")
	return c
}

// caseQuery holds the flags of a query about one case.
type caseQuery struct {
	district, at string
	viewer       string // the officer who asks; "" is the database's operator
	entry        int    // a sequence number in the case's journal; 0 means none
}

func (q *caseQuery) add(a *app, c *cobra.Command) {
	f := a.Flags(c)
	addAsOfFlag(f, &q.at)
	f.Range(&q.entry, 1, cli.Unlimited, "--entry N", "Answer as of entry N of the case's journal")
	f.Add(&q.district, "--district DISTRICT", "Look for the case in this district")
	c.MarkFlagsMutuallyExclusive("at", "entry")
}

// resolve makes the session ask as the flags say, and returns the ref of the case that the user typed.
func (q *caseQuery) resolve(ctx context.Context, s *session, typed string) (ref string, err error) {
	if err := s.within(ctx, &q.district); err != nil {
		return "", err
	}
	if ref = typed; q.viewer != "" {
		var district, id string
		if district, id, err = s.locate(ctx, typed, q.viewer); err == nil {
			if strings.Contains(q.viewer, ":") { // another district's desk cannot look up the end of a number
				ref = id
			}
			err = s.viewAs(ctx, district, q.viewer)
		} else if errors.Is(err, engine.ErrNotFound) && s.viewAs(ctx, q.district, q.viewer) == nil {
			err = nil // an auditor of another district may still find it
		}
	}
	if q.entry > 0 {
		s.Client, s.isPast = s.AtEntry(ref, int64(q.entry)), true
	}
	return ref, err
}
