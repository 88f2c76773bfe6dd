package main

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

func caseShowCmd(app *app) *cobra.Command {
	var query caseQuery
	var person string
	cmd := &cobra.Command{
		Use:   "show CASE",
		Short: app.Tr("Show a case: its assignee, duty, deadline, next transitions and history"),
		Example: `  motcua case show 0001
  motcua case show 0001 --entry 1`,
		Args: cobra.ExactArgs(1),
		RunE: app.query(&query.at, func(ctx context.Context, s *session, args []string) error {
			// Only an officer can be a viewer. For the applicant, read the case with the operator's rights, and filter
			// it below.
			isApplicant := person == engine.ActorApplicant
			if !isApplicant {
				query.viewer = person
			}
			ref, err := query.resolve(ctx, s, args[0])
			if err != nil {
				return err
			}

			doc, err := s.Case(ctx, ref)
			if err != nil {
				return err
			}

			// Reduce the case to what the applicant sees.
			if isApplicant {
				theirs, err := s.Options(ctx, ref, engine.Command{Actor: engine.ActorApplicant})
				if err != nil {
					return err
				}
				doc = doc.ForApplicant(theirs.Options)
			}
			if isApplicant && app.JSON {
				return s.printAsOf(withoutLoops{CaseDetail: doc}, doc.AsOf)
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	query.add(app, cmd)
	app.Flags(cmd).Add(&person, "--as OFFICER", "Show only what this officer, or \"applicant\", may read and do (default: everything)")
	return cmd
}

// withoutLoops omits a case's loops from its JSON, where zero values would claim that the case has made none.
type withoutLoops struct {
	view.CaseDetail
	Loops   struct{} `json:"loops,omitzero"`
	Looping struct{} `json:"looping,omitzero"`
}

func caseDueCmd(app *app) *cobra.Command {
	var query caseQuery
	var timer string
	cmd := &cobra.Command{
		Use:     "due CASE",
		Short:   app.Tr("Explain a case's deadlines: days counted, closures, pauses, extensions and legal basis"),
		Example: "  motcua case due 0001 --timer legal",
		Args:    cobra.ExactArgs(1),
		RunE: app.query(&query.at, func(ctx context.Context, s *session, args []string) error {
			ref, err := query.resolve(ctx, s, args[0])
			if err != nil {
				return err
			}
			doc, err := s.Deadlines(ctx, ref, timer)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	query.add(app, cmd)
	app.Flags(cmd).Add(&timer, "--timer TIMER", `Explain only the case timer with this name; write "visit" for the timer of the current step`)
	return cmd
}

func caseDocumentCmd(app *app) *cobra.Command {
	var query caseQuery
	var out string
	cmd := &cobra.Command{
		Use:     "document CASE DOCUMENT [--out FILE]",
		Short:   app.Tr("Download the attachment of a document"),
		Example: "  motcua case document 0001 declaration --out declaration.pdf\n  motcua case document 0001 card.2 --out back.jpg",
		Args:    cobra.ExactArgs(2),
		RunE: app.query(&query.at, func(ctx context.Context, s *session, args []string) error {
			ref, err := query.resolve(ctx, s, args[0])
			if err != nil {
				return err
			}
			attachment, err := s.Attachment(ctx, ref, args[1])
			if err != nil {
				return err
			}
			defer attachment.Close()

			if out == "" || out == "-" {
				_, err := io.Copy(app.Out, attachment)
				return err
			}
			return cli.WriteFile(out, func(w io.Writer) error {
				_, err := io.Copy(w, attachment)
				return cli.WriteError(out, err)
			})
		}),
	}

	query.add(app, cmd)
	app.Flags(cmd).Add(&out, "--out FILE", "Write to FILE instead of standard output")
	return cmd
}

// caseQuery holds the flags that are shared by the commands that read one case.
type caseQuery struct {
	district, at string
	viewer       string // --as: the officer whose access rights apply; "" shows everything
	entry        int    // --entry: show the case as of this journal entry; 0 if not given
}

func (q *caseQuery) add(app *app, cmd *cobra.Command) {
	flags := app.Flags(cmd)
	addAsOfFlag(flags, &q.at)
	flags.Range(&q.entry, 1, cli.Unlimited, "--entry N", "Show the case as it was just after entry N of its journal")
	flags.Add(&q.district, "--district DISTRICT", "Look for the case in this district")
	cmd.MarkFlagsMutuallyExclusive("at", "entry")
}

// resolve applies the flags --district, --as and --entry to the session. It returns the case reference to use in
// queries, which is either the CASE argument as typed or the case's ID.
func (q *caseQuery) resolve(ctx context.Context, s *session, typed string) (ref string, err error) {
	if err := s.within(ctx, &q.district); err != nil {
		return "", err
	}

	ref = typed
	if q.viewer != "" {
		if ref, err = q.switchToViewer(ctx, s, typed); err != nil {
			return "", err
		}
	}

	if q.entry > 0 {
		s.Client = s.AtEntry(ref, int64(q.entry))
		s.isPast = true
		s.entry = q.entry
	}
	return ref, nil
}

// switchToViewer implements --as for a query about one case: the session then shows only what the named officer may
// see. It takes the CASE argument, and returns the reference to use for that case in later queries. That reference is
// either the argument itself or the case's ID.
func (q *caseQuery) switchToViewer(ctx context.Context, s *session, typed string) (ref string, err error) {
	district, id, err := s.locate(ctx, typed, q.viewer)
	if errors.Is(err, errs.ErrNotFound) {
		// The case may exist but be confidential. The lookup above assumed that the viewer works in the case's
		// district, but the viewer may be an auditor from elsewhere who is allowed to see it. So switch to the viewer's
		// rights, and let the caller search again. If the switch fails, report the case as not found.
		if err := s.viewAs(ctx, q.district, q.viewer); err == nil {
			return typed, nil
		}
	}
	if err != nil {
		return "", err
	}

	if err := s.viewAs(ctx, district, q.viewer); err != nil {
		return "", err
	}
	// An officer from another district, written as "district:officer", may be unable to find the case by the last
	// digits of its number. So return the ID. For other viewers, keep the typed text, so that an error about a hidden
	// case does not quote the ID.
	if strings.Contains(q.viewer, ":") {
		return id, nil
	}
	return typed, nil
}
