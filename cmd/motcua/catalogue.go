package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func catalogueCmd(a *app) *cobra.Command {
	return cli.Group("catalogue", a.Say("Danh mục thủ tục chung: xem, so sánh, công bố", "The common catalogue: see, compare and publish it"),
		catalogueListCmd(a), catalogueDiffCmd(a), catalogueCoverageCmd(a), cataloguePublishCmd(a), catalogueVerifyCmd(a))
}

func catalogueListCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: a.Say("Các phiên bản đã công bố, và địa phương đang dùng", "The versions that are published, and who runs them"),
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.openCatalogue(c.Context(), func(s *session) error {
				all, err := s.Catalogue(c.Context())
				if err != nil {
					return err
				}
				return a.Print(view.NewCatalogue(all, a.Lang))
			})
		},
	}
}

// openCatalogue opens --db for reading. If there is no database, it uses one in memory with the shipped procedures.
func (a *app) openCatalogue(ctx context.Context, do func(*session) error) error {
	if !a.IsStoreMissing(ctx) {
		return a.open(ctx, a.DB, cli.ReadOnly, do)
	}
	return a.dryRun(ctx, func(eng *engine.Engine) error {
		var files []engine.File
		for _, name := range procedures.Names() {
			b, err := procedures.Load(name)
			if err != nil {
				return err
			}
			files = append(files, engine.File{Name: name, Text: b})
		}
		if _, err := eng.Publish(ctx, nil, files...); err != nil {
			return err
		}
		return do(&session{Engine: eng, app: a})
	})
}

func catalogueCoverageCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "coverage",
		Short: a.Say("Địa phương nào có thủ tục nào, phiên bản nào, làm ra sao", "Which district runs what, in which version, and how well"),
		Args:  cobra.NoArgs,
		RunE: a.query(&asOfFlags{}, func(ctx context.Context, s *session, _ []string) error {
			return a.PrintResult(view.ShowCoverage(ctx, s.Engine, a.Lang))
		}),
	}
}

func cataloguePublishCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "publish FOLDER",
		Short: a.Say("Công bố mọi thủ tục trong thư mục: tất cả, hoặc không gì cả", "Publish all procedures of a folder: all of them, or none"),
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			files, err := catalogueFiles(args[0])
			if err != nil {
				return err
			}
			if err := a.dryRun(c.Context(), func(e *engine.Engine) error {
				_, err := e.PublishCatalogue(c.Context(), files...)
				return err
			}); err != nil {
				return err
			}
			return a.openForUpdate(c.Context(), cli.Create, func(s *session) error {
				published, err := s.PublishCatalogue(c.Context(), files...)
				if err != nil {
					return err
				}
				for _, p := range published {
					for _, w := range p.Warnings {
						fmt.Fprintln(a.Err, w.In(a.Lang))
					}
				}
				return a.PrintResult(view.ShowPublished(c.Context(), s.Engine, a.Lang, published))
			})
		},
	}
}

func catalogueVerifyCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "verify DATABASE...",
		Short: a.Say("Các cơ sở dữ liệu, bản sao lưu có cùng một danh mục không; thoát với 1 nếu khác",
			"Whether databases or backups run the same catalogue; exit 1 if not"),
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, names []string) error {
			doc := view.Verification{Divergences: []view.Divergence{}}
			for _, name := range names {
				err := a.open(c.Context(), name, cli.ReadOnly, func(s *session) error {
					all, err := s.Catalogue(c.Context())
					return doc.Add(cli.Redact(name), all, err)
				})
				if err != nil {
					return err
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
