package main

import (
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func caseShowCmd(a *app) *cobra.Command {
	var q asOfFlags
	var district, person string
	c := &cobra.Command{
		Use:   a.Say("show HỒ-SƠ", "show CASE"),
		Short: a.Say("Ai đang xử lý, việc phải làm, thời hạn, làm gì tiếp, đã qua những đâu", "Who holds it, what they owe, by when, what is next, where it has been"),
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			q.district, q.caseID = district, args[0]
			return a.openAsOf(c.Context(), &q, func(s *session) error {
				if err := s.resolveCase(c.Context(), &district, &args[0]); err != nil {
					return err
				}
				if person != engine.Applicant {
					if err := s.resolve(c.Context(), engine.NounOfficer, engine.Scope{District: district}, &person); err != nil {
						return err
					}
				}
				doc, err := view.ShowCase(c.Context(), s.Engine, a.Lang, district, args[0], person)
				if err != nil {
					return err
				}
				return s.printAsOf(doc, doc.AsOf)
			})
		},
	}
	c.Flags().StringVar(&person, "as", "", a.Say("ai xem: lý do và ghi chú chỉ hiện với người được xem (bỏ trống: người giữ cơ sở dữ liệu)", "who looks: reasons and notes show to whom may read them (default: who keeps the database)"))
	q.addAt(a, c)
	q.addEntry(a, c)
	c.Flags().StringVar(&district, "district", "", a.Say("địa phương của hồ sơ", "the case's district"))
	return c
}

func caseOptionsCmd(a *app) *cobra.Command {
	var when asOfFlags
	var f commandFlags
	var o engine.Opening
	c := &cobra.Command{
		Use:   a.Say("options HỒ-SƠ [SỰ-KIỆN] | options --open THỦ-TỤC", "options CASE [EVENT] | options --open PROCEDURE"),
		Short: a.Say("Làm được gì bây giờ, cần điền gì; nếu không được thì vì sao", "What can be done now, what it needs, and if not, why not"),
		Args: func(c *cobra.Command, args []string) error {
			if o.Procedure != "" {
				return cobra.NoArgs(c, args)
			}
			return cobra.RangeArgs(1, 2)(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			return a.openAsOf(c.Context(), &when, func(s *session) (err error) {
				args = append(args, "", "")
				if o.Command, err = f.command(c.Context(), s, args[0]); err != nil {
					return err
				}
				in := engine.Scope{District: o.District, Case: o.Case}
				if err := s.resolve(c.Context(), engine.NounProcedure, in, &o.Procedure); err != nil {
					return err
				}
				if o.Event = args[1]; o.Event != "" {
					if err := s.resolveLeniently(c.Context(), engine.NounMove, in, &o.Event); err != nil {
						return err
					}
				}
				doc, err := view.ShowOptions(c.Context(), s.Engine, a.Lang, o)
				if err != nil {
					return err
				}
				return s.printAsOf(doc, doc.AsOf)
			})
		},
	}
	f.addContent(a, c)
	c.Flags().StringVar(&o.Procedure, "open", "", a.Say("để tiếp nhận hồ sơ mới của thủ tục này", "to open a case of this procedure"))
	when.addAt(a, c)
	return c
}

func caseDueCmd(a *app) *cobra.Command {
	var q asOfFlags
	var district, clock string
	c := &cobra.Command{
		Use:   a.Say("due HỒ-SƠ", "due CASE"),
		Short: a.Say("Vì sao đến hạn ngày này: từng ngày được tính, ngày nghỉ, tạm dừng, gia hạn, căn cứ", "Why this date: every day counted, closures, pauses, extensions, the law"),
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			q.district, q.caseID = district, args[0]
			return a.openAsOf(c.Context(), &q, func(s *session) error {
				if err := s.resolveCase(c.Context(), &district, &args[0]); err != nil {
					return err
				}
				doc, err := view.ShowCaseDues(c.Context(), s.Engine, a.Lang, district, args[0], clock)
				if err != nil {
					return err
				}
				return s.printAsOf(doc, doc.AsOf)
			})
		},
	}
	c.Flags().StringVar(&district, "district", "", a.Say("địa phương của hồ sơ", "the case's district"))
	c.Flags().StringVar(&clock, "clock", "", a.Say("chỉ thời hạn này (visit: hạn của bước)", "this clock only (visit: the limit of the step)"))
	q.addAt(a, c)
	q.addEntry(a, c)
	return c
}
