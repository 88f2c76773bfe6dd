package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// catalogueCmd is `motcua catalogue`: what every district runs.
func catalogueCmd(a *app) *cobra.Command {
	return cli.Noun("catalogue", a.Say("Danh mục thủ tục chung: xem, so sánh, công bố", "The common catalogue: see, compare and publish it"),
		catalogueListCmd(a), catalogueDiffCmd(a), catalogueCoverageCmd(a), cataloguePublishCmd(a), catalogueVerifyCmd(a))
}

func catalogueListCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: a.Say("Các phiên bản đã công bố, và địa phương đang dùng", "The versions that are published, and who runs them"),
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.published(c.Context(), func(s *session) error {
				all, err := s.Catalogue(c.Context())
				if err != nil {
					return err
				}
				return a.Print(view.NewCatalogue(all, a.Lang))
			})
		},
	}
}

// published has do use --db or, when there is none yet, an empty one in which the
// procedures that ship are published.
func (a *app) published(ctx context.Context, do func(*session) error) error {
	if !a.IsMissing(ctx) {
		return a.open(ctx, a.DB, cli.ReadOnly, do)
	}
	return a.rehearse(ctx, func(eng *engine.Engine) error {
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

func catalogueDiffCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   a.Say("diff TỆP|TÊN[@PHIÊN-BẢN] [TỆP|TÊN[@PHIÊN-BẢN]]", "diff FILE|NAME[@VERSION] [FILE|NAME[@VERSION]]"),
		Short: a.Say("Hai phiên bản khác nhau ở đâu, bằng lời", "How two versions differ, in words"),
		Long: a.Say(`So phiên bản thứ nhất với phiên bản thứ hai. TÊN là phiên bản mới nhất đã công bố.
Chỉ có một TỆP: công bố tệp ấy sẽ thay đổi gì. Chỉ có một TÊN: lần công bố gần nhất đã thay đổi gì.`,
			`Compares the first version with the second. A NAME is its latest published version.
One FILE alone: what publishing it would change. One NAME alone: what its last version changed.`),
		Example: "  motcua catalogue diff birth-registration\n  motcua catalogue diff birth-registration@1 new.yaml",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			return a.published(c.Context(), func(s *session) error {
				to, err := s.version(c.Context(), args[len(args)-1])
				if err != nil {
					return err
				}
				var from view.Procedure
				if len(args) == 2 {
					from, err = s.version(c.Context(), args[0])
				} else {
					from, err = s.before(c.Context(), to, isPath(args[0]))
				}
				if err != nil {
					return err
				}
				return a.Print(view.NewProcedureDiff(from, to, a.Lang))
			})
		},
	}
}

// version finds a version of a procedure: a file, or one that is published, or, of
// those that are not, one that ships.
func (s *session) version(ctx context.Context, arg string) (view.Procedure, error) {
	name, number, _ := strings.Cut(arg, "@")
	version, err := strconv.Atoi(number)
	if number != "" && (err != nil || version < 1) {
		return view.Procedure{}, cli.Bad("phiên bản "+cli.Quote(number)+" không phải số từ 1 trở lên", "the version "+cli.Quote(number)+" is no number of at least 1")
	}
	if !isPath(arg) {
		id, err := s.Meant(ctx, engine.AProcedure, engine.Place{}, name)
		if err == nil {
			var m *procedure.Machine
			var d *procedure.Definition
			if m, d, err = s.Procedure(ctx, id, version); err == nil {
				return view.NewProcedure(m, d), nil
			}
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
		return view.Procedure{}, cli.Bad("không có "+name+", phiên bản "+number, "there is no version "+number+" of "+name)
	}
	return view.NewProcedure(r.machine, r.definition), nil
}

// before finds what a version is compared with when none is named: the latest one that
// is published or, if it is published itself, the one before it. The result is empty
// where there is none.
func (s *session) before(ctx context.Context, to view.Procedure, draft bool) (view.Procedure, error) {
	versions, err := s.Versions(ctx, to.Procedure)
	if !draft {
		versions = slices.DeleteFunc(versions, func(v int) bool { return v >= to.Version })
	}
	if err != nil || len(versions) == 0 {
		return view.Procedure{}, err
	}
	m, d, err := s.Procedure(ctx, to.Procedure, versions[len(versions)-1])
	if err != nil {
		return view.Procedure{}, err
	}
	return view.NewProcedure(m, d), nil
}

func catalogueCoverageCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "coverage",
		Short: a.Say("Địa phương nào có thủ tục nào, phiên bản nào, làm ra sao", "Which district runs what, in which version, and how well"),
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.ask(c.Context(), &question{}, func(s *session) error {
				return a.Show(view.ShowCoverage(c.Context(), s.Engine, a.Lang))
			})
		},
	}
}

func cataloguePublishCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   a.Say("publish THƯ-MỤC", "publish FOLDER"),
		Short: a.Say("Công bố mọi thủ tục trong thư mục: tất cả, hoặc không gì cả", "Publish all procedures of a folder: all of them, or none"),
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			files, err := catalogueFiles(args[0])
			if err != nil {
				return err
			}
			if err := a.rehearse(c.Context(), func(e *engine.Engine) error {
				_, err := e.PublishCatalogue(c.Context(), files...)
				return err
			}); err != nil {
				return err
			}
			return a.session(c.Context(), cli.Create, func(s *session) error {
				published, err := s.PublishCatalogue(c.Context(), files...)
				if err != nil {
					return err
				}
				for _, p := range published {
					for _, w := range p.Warnings {
						fmt.Fprintln(a.Err, w.In(a.Lang))
					}
				}
				return a.Show(view.ShowPublished(c.Context(), s.Engine, a.Lang, published))
			})
		},
	}
}

func catalogueVerifyCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   a.Say("verify CƠ-SỞ-DỮ-LIỆU...", "verify DATABASE..."),
		Short: a.Say("Các cơ sở dữ liệu, bản sao lưu có cùng một danh mục không; thoát với 1 nếu khác", "Whether databases or backups run the same catalogue; exit 1 if not"),
		Args:  cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, names []string) error {
			doc := view.Verification{Divergences: []view.Divergence{}}
			for _, name := range names {
				err := a.open(c.Context(), name, cli.ReadOnly, func(s *session) error {
					all, err := s.Catalogue(c.Context())
					return doc.Add(cli.Shown(name), all, err)
				})
				if err != nil {
					return err
				}
			}
			doc.Compare(a.Lang)
			if err := a.Print(doc); err != nil || len(doc.Divergences) == 0 {
				return err
			}
			return cli.Wrong("", "")
		},
	}
}
