package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

// These commands change what is known about a case, and never move it.

func caseEraseCmd(a *app) *cobra.Command {
	f := newCommandFlags(engine.Erase)
	c := &cobra.Command{
		Use: "erase CASE FIELD --reason TEXT",
		Short: a.Say("Xóa một dữ liệu cá nhân (applicant: người nộp; reason: mọi lý do, ghi chú)",
			`Erase a personal value: a field, "applicant", or "reason" for all reasons and notes`),
		Example: `  motcua case erase 0001 requester --as minh --reason ` + a.Say(`"Theo yêu cầu của người nộp"`, `"At the applicant's request"`),
		Args:    cobra.ExactArgs(2),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			f.Field = args[1]
			return f.do(ctx, s, args)
		}),
	}
	f.addForCase(a, c)
	a.Flags(c).Add(f.setter(engine.Reason), "--reason TEXT", "vì sao xóa; lời này giữ lại mãi, nên đừng nêu tên ai", "Give the reason; it is stored permanently, so do not name anyone")
	return c
}

func caseAnswerCmd(a *app) *cobra.Command {
	var text string
	f := newCommandFlags(engine.AnswerFinding)
	c := &cobra.Command{
		Use:   "answer CASE [FINDING] --text TEXT",
		Short: a.Say("Trả lời một dấu hiệu cần kiểm tra: việc gì đã xảy ra", "Answer a finding with an explanation"),
		Long: a.Say(`Một dấu hiệu là một câu hỏi, không phải kết luận. Công chức liên quan, hoặc người đứng đầu đơn vị liên quan, cho biết việc gì đã xảy ra;
một câu trả lời tính cho mọi dấu hiệu của hồ sơ đang hỏi người ấy, và đi cùng chúng ở mọi nơi. Chỉ cần nêu DẤU-HIỆU khi muốn nói thêm
về một dấu hiệu đã trả lời: tên, chỉ số, hoặc số của một mục nhật ký chứng minh nó; xem case show.`,
			`Record an explanation for a case's findings. An officer whom a finding concerns can answer it, and so
can the head of a unit that it concerns. One answer covers all findings of the case that concern that
person, and appears wherever those findings are shown.

Give FINDING only to add to an earlier answer. It is the finding's title, its indicator, or the number
of a journal entry that it cites. motcua case show lists the findings.`),
		Example: `  motcua case answer 0001 --as minh --text ` + a.Say(`"Cơ sở dữ liệu hộ tịch tạm ngừng"`, `"The civil register was down"`),
		Args:    cobra.RangeArgs(1, 2),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			if strings.TrimSpace(text) == "" {
				return cli.MissingFlag("--text")
			}
			if f.Values[engine.Reason] = text; len(args) > 1 {
				f.Finding = args[1]
			}
			return f.do(ctx, s, args)
		}),
	}
	f.addForCase(a, c)
	a.Flags(c).Add(&text, "--text TEXT", "việc gì đã xảy ra (lưu ngoài nhật ký, xóa được)", "Explain what happened (stored outside the journal, so it can be erased)")
	return c
}
