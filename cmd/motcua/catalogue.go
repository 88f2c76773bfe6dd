package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/procedures"
)

func catalogueCmd(a *app) *cobra.Command {
	return cli.Group("catalogue", a.Say("List, compare, publish and adopt the procedures that all districts share"),
		catalogueListCmd(a), catalogueDiffCmd(a), catalogueCoverageCmd(a), cataloguePublishCmd(a), catalogueAdoptCmd(a), catalogueVerifyCmd(a))
}

func catalogueListCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: a.Say("List the published versions and the districts that run them"),
		Args:  cobra.NoArgs,
		RunE: withSession(a.openCatalogue, func(ctx context.Context, s *session, _ []string) error {
			return a.PrintResult(s.Procedures(ctx))
		}),
	}
}

// openCatalogue opens --db for reading. If there is no database, it uses one in memory with the shipped procedures.
func (a *app) openCatalogue(ctx context.Context) (*session, error) {
	if !a.IsStoreMissing(ctx) {
		return a.open(ctx, a.DB, cli.ReadOnly)
	}
	var files []engine.File
	for _, name := range procedures.Names() {
		b, _ := procedures.Load(name) // a shipped name is known
		files = append(files, engine.File{Name: name, Text: b})
	}
	s, err := a.openInMemory(ctx)
	if err != nil {
		return s, err
	}
	_, err = admin.For(s.Client).Publish(ctx, files...)
	return s, err
}

func catalogueCoverageCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "coverage",
		Short: a.Say("Show each district's versions, on-time rates and scheduled changes"),
		Args:  cobra.NoArgs,
		RunE: a.query(new(""), func(ctx context.Context, s *session, _ []string) error {
			doc, err := admin.For(s.Client).Coverage(ctx)
			if err != nil {
				return a.PrintResult(doc, err)
			}
			if len(doc.Districts) == 0 {
				defer s.advise("Load one with motcua district load.")
			}
			return a.PrintResult(doc, err)
		}),
	}
}

func catalogueVerifyCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "verify DATABASE...",
		Short:   a.Say("Check that databases or backups have the same catalogue; exit 1 if not"),
		Example: "  motcua catalogue verify motcua.db backup.db",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, names []string) error {
			doc := render.Verification{Divergences: []render.Divergence{}}
			for _, name := range names {
				s, err := a.open(c.Context(), name, cli.ReadOnly)
				if err != nil {
					return err
				}
				all, err := s.Procedures(c.Context())
				for i := 0; err == nil && i < len(all.Procedures); i++ { // only compiling a version shows that it is intact
					_, err = s.Procedure(c.Context(), all.Procedures[i].Procedure, all.Procedures[i].Version)
				}
				s.close()
				switch {
				case errors.Is(err, engine.ErrCorrupt):
					doc.AddUnreadable(cli.Redact(name), err)
				case err != nil:
					return err
				default:
					doc.Add(cli.Redact(name), all)
				}
			}
			doc.Compare(a.Lang)
			if err := a.Print(doc); err != nil || len(doc.Divergences) == 0 {
				return err
			}
			return cli.ErrRejected
		},
	}
}
