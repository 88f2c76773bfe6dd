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
	var q caseQuery
	var person string
	c := &cobra.Command{
		Use: "show CASE",
		Short: a.Say("Ai đang xử lý, việc phải làm, thời hạn, làm gì tiếp, đã qua những đâu",
			"Show a case: its holder, duty, deadline, next moves and history"),
		Example: `  motcua case show 0001
  motcua case show 0001 --entry 1`,
		Args: cobra.ExactArgs(1),
		RunE: a.query(&q.at, func(ctx context.Context, s *session, args []string) error {
			if err := q.resolve(ctx, s, args[0]); err != nil {
				return err
			}
			if person != engine.Applicant {
				if err := s.resolve(ctx, engine.NounOfficer, engine.Scope{District: q.district}, &person); err != nil {
					return err
				}
			}
			doc, err := view.ShowCase(ctx, s.Engine, a.Lang, q.district, q.id, person)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	q.add(a, c)
	a.Flags(c).Add(&person, "--as OFFICER", "ai xem: lý do và ghi chú chỉ hiện với người được xem (bỏ trống: người giữ cơ sở dữ liệu)",
		"Show only the reasons and notes that this officer may read (default: all)")
	return c
}

func caseDueCmd(a *app) *cobra.Command {
	var q caseQuery
	var clock string
	c := &cobra.Command{
		Use: "due CASE",
		Short: a.Say("Vì sao đến hạn ngày này: từng ngày được tính, ngày nghỉ, tạm dừng, gia hạn, căn cứ",
			"Explain a case's deadlines: days counted, closures, pauses, extensions and legal basis"),
		Example: "  motcua case due 0001 --clock legal",
		Args:    cobra.ExactArgs(1),
		RunE: a.query(&q.at, func(ctx context.Context, s *session, args []string) error {
			if err := q.resolve(ctx, s, args[0]); err != nil {
				return err
			}
			doc, err := view.ShowCaseDues(ctx, s.Engine, a.Lang, q.district, q.id, clock)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	q.add(a, c)
	a.Flags(c).Add(&clock, "--clock CLOCK", "chỉ thời hạn này (visit: hạn của bước)", `Explain only this clock; "visit" is that of the current step`)
	return c
}

func casePaperCmd(a *app) *cobra.Command {
	var q caseQuery
	var out string
	c := &cobra.Command{
		Use:     "paper CASE DOCUMENT [--out FILE]",
		Short:   a.Say("Lấy một giấy tờ của hồ sơ ra tệp", "Save the uploaded file of a document"),
		Example: "  motcua case paper 0001 declaration --out declaration.pdf",
		Args:    cobra.ExactArgs(2),
		RunE: a.query(&q.at, func(ctx context.Context, s *session, args []string) error {
			if err := q.resolve(ctx, s, args[0]); err != nil {
				return err
			}
			if err := s.locate(ctx, &q.caseRef); err != nil {
				return err
			}
			paper, err := s.OpenPaper(ctx, q.district, q.id, args[1])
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
		}),
	}
	q.add(a, c)
	a.Flags(c).Add(&out, "--out FILE", "tệp; bỏ trống: in ra", "Write to FILE instead of standard output")
	return c
}

// caseQuery holds the flags of a query about one case.
type caseQuery struct {
	caseRef
	at    string
	entry int // a sequence number in the case's journal; 0 means none
}

func (q *caseQuery) add(a *app, c *cobra.Command) {
	f := a.Flags(c)
	addAsOfFlag(f, &q.at)
	f.Range(&q.entry, 1, cli.Unlimited, "--entry N", "như ngay sau mục nhật ký này", "Answer as of entry N of the case's journal")
	f.Add(&q.district, "--district DISTRICT", "địa phương của hồ sơ", "Look for the case in this district")
	c.MarkFlagsMutuallyExclusive("at", "entry")
}

// resolve finds the case that the user typed. With --entry it rewinds the session to that entry.
func (q *caseQuery) resolve(ctx context.Context, s *session, typed string) error {
	q.id = typed
	if err := s.resolveCase(ctx, &q.caseRef); err != nil || q.entry == 0 {
		return err
	}
	found := q.caseRef
	if err := s.locate(ctx, &found); err != nil {
		return err
	}
	past, err := s.present.AsOfEntry(ctx, found.district, found.id, int64(q.entry))
	if err == nil {
		s.Engine, s.isPast = past, true
	}
	return err
}
