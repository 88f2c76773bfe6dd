package main

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func caseShowCmd(a *app) *cobra.Command {
	var person string
	c := &cobra.Command{
		Use: "show CASE",
		Short: a.Say("Ai đang xử lý, việc phải làm, thời hạn, làm gì tiếp, đã qua những đâu",
			"Who holds it, what they owe, by when, what is next, where it has been"),
		Args: cobra.ExactArgs(1),
	}
	a.setCaseQuery(c, func(ctx context.Context, s *session, ref caseRef, _ []string) error {
		if person != engine.Applicant {
			if err := s.resolve(ctx, engine.NounOfficer, engine.Scope{District: ref.district}, &person); err != nil {
				return err
			}
		}
		doc, err := view.ShowCase(ctx, s.Engine, a.Lang, ref.district, ref.id, person)
		if err != nil {
			return err
		}
		return s.printAsOf(doc, doc.AsOf)
	})
	a.Flags(c).Add(&person, "--as OFFICER", "ai xem: lý do và ghi chú chỉ hiện với người được xem (bỏ trống: người giữ cơ sở dữ liệu)",
		"who looks: reasons and notes show to whom may read them (default: who keeps the database)")
	return c
}

func caseOptionsCmd(a *app) *cobra.Command {
	var when asOfFlags
	var f commandFlags
	var o engine.Opening
	c := &cobra.Command{
		Use:   "options CASE [EVENT] | options --open PROCEDURE",
		Short: a.Say("Làm được gì bây giờ, cần điền gì; nếu không được thì vì sao", "What can be done now, what it needs, and if not, why not"),
		Args: func(c *cobra.Command, args []string) error {
			if o.Procedure != "" {
				return cobra.NoArgs(c, args)
			}
			return cobra.RangeArgs(1, 2)(c, args)
		},
		RunE: a.query(&when, func(ctx context.Context, s *session, args []string) (err error) {
			args = append(args, "", "")
			if o.Command, err = f.command(ctx, s, args[0]); err != nil {
				return err
			}
			in := engine.Scope{District: o.District, Case: o.Case}
			if err := s.resolve(ctx, engine.NounProcedure, in, &o.Procedure); err != nil {
				return err
			}
			o.Event = args[1]
			if err := s.resolveLeniently(ctx, engine.NounMove, in, &o.Event); err != nil {
				return err
			}
			doc, err := view.ShowOptions(ctx, s.Engine, a.Lang, o)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	f.addContent(a, c)
	a.Flags(c).Add(&o.Procedure, "--open PROCEDURE", "để tiếp nhận hồ sơ mới của thủ tục này", "to open a case of this procedure")
	when.addAt(a, c)
	return c
}

func caseDueCmd(a *app) *cobra.Command {
	var clock string
	c := &cobra.Command{
		Use: "due CASE",
		Short: a.Say("Vì sao đến hạn ngày này: từng ngày được tính, ngày nghỉ, tạm dừng, gia hạn, căn cứ",
			"Why this date: every day counted, closures, pauses, extensions, the law"),
		Args: cobra.ExactArgs(1),
	}
	a.setCaseQuery(c, func(ctx context.Context, s *session, ref caseRef, _ []string) error {
		doc, err := view.ShowCaseDues(ctx, s.Engine, a.Lang, ref.district, ref.id, clock)
		if err != nil {
			return err
		}
		return s.printAsOf(doc, doc.AsOf)
	})
	a.Flags(c).Add(&clock, "--clock CLOCK", "chỉ thời hạn này (visit: hạn của bước)", "this clock only (visit: the limit of the step)")
	return c
}

func casePaperCmd(a *app) *cobra.Command {
	var out string
	c := &cobra.Command{
		Use:     "paper CASE DOCUMENT --out FILE",
		Short:   a.Say("Lấy một giấy tờ của hồ sơ ra tệp", "Write a document of a case to a file"),
		Example: "  motcua case paper 0001 application --out application.pdf",
		Args:    cobra.ExactArgs(2),
	}
	a.setCaseQuery(c, func(ctx context.Context, s *session, ref caseRef, args []string) error {
		if err := s.locate(ctx, &ref); err != nil {
			return err
		}
		paper, err := s.OpenPaper(ctx, ref.district, ref.id, args[1])
		if err != nil {
			return err
		}
		defer paper.Close()
		if out == "" {
			_, err := io.Copy(a.Out, paper)
			return err
		}
		return cli.WriteFile(out, func(w io.Writer) error {
			_, err := io.Copy(w, paper)
			return cli.WriteError(out, err)
		})
	})
	a.Flags(c).Add(&out, "--out FILE", "tệp; bỏ trống: in ra", "the file; standard output when left out")
	return c
}

// setCaseQuery makes c a query about the case in its first argument, with the flags --district, --at and --entry.
func (a *app) setCaseQuery(c *cobra.Command, run func(ctx context.Context, s *session, ref caseRef, args []string) error) {
	var when asOfFlags
	when.addAt(a, c)
	a.Flags(c).Add(&when.entry, "--entry N", "như ngay sau mục nhật ký này", "as it stood after this entry of its journal")
	a.Flags(c).Add(&when.entryOf.district, "--district DISTRICT", "địa phương của hồ sơ", "the case's district")
	c.MarkFlagsMutuallyExclusive("at", "entry")
	c.RunE = func(c *cobra.Command, args []string) error {
		when.entryOf.id = args[0]
		return a.openAsOf(c.Context(), &when, func(s *session) error {
			ref := when.entryOf
			if err := s.resolveCase(c.Context(), &ref); err != nil {
				return err
			}
			return run(c.Context(), s, ref, args)
		})
	}
}
