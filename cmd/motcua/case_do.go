package main

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

func caseDoCmd(a *app) *cobra.Command {
	return a.commandVerb("do CASE EVENT", 2,
		a.Say("Thực hiện một bước (kể cả assign, note, resume, take_back)", "Make a move (assign, note, resume and take_back too)"), doMove)
}

// doMove sends the event in args[1], which the user may give by its title.
func doMove(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
	cmd.Event = args[1]
	if err := s.resolveLeniently(ctx, engine.NounMove, engine.Scope{District: cmd.District, Case: cmd.Case}, &cmd.Event); err != nil {
		return engine.Answer{}, err
	}
	if officer, set := cmd.Values["officer"]; set && cmd.Event == engine.Assign && cmd.Officer == "" {
		cmd.Officer = officer
		delete(cmd.Values, "officer")
		if err := s.resolveLeniently(ctx, engine.NounOfficer, engine.Scope{District: cmd.District}, &cmd.Officer); err != nil {
			return engine.Answer{}, err
		}
	}
	if err := s.splitAmounts(ctx, &cmd); err != nil {
		return engine.Answer{}, err
	}
	return s.Do(ctx, cmd)
}

// splitAmounts moves the values of --set that name a clock to Amounts, because the flag takes both fields and
// extensions. It refuses the name of a document, which belongs to --doc.
func (s *session) splitAmounts(ctx context.Context, cmd *engine.Command) error {
	if len(cmd.Values) == 0 {
		return nil
	}
	c, err := s.Case(ctx, cmd.District, cmd.Case)
	if err != nil {
		return nil // Do reports the problem
	}
	m, _, err := s.Procedure(ctx, c.Procedure, c.Version)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(cmd.Values)) {
		switch {
		case m.Field(name) != nil:
		case m.Document(name) != nil:
			return cli.BadInput("%q là giấy tờ: nộp bằng --doc %s=TỆP", "%q is a paper: hand it in with --doc %s=FILE", name, name)
		case name == procedure.VisitClock || m.Clock(name) != nil:
			if cmd.Amounts == nil {
				cmd.Amounts = map[string]string{}
			}
			cmd.Amounts[name] = cmd.Values[name]
			delete(cmd.Values, name)
		}
	}
	return nil
}

func caseClaimCmd(a *app) *cobra.Command {
	return a.commandVerb("claim CASE", 1, a.Say("Nhận xử lý hồ sơ của đơn vị mình", "Take a case of one's unit on"),
		func(ctx context.Context, s *session, cmd engine.Command, _ []string) (engine.Answer, error) {
			cmd.Event = engine.Claim
			return s.Do(ctx, cmd)
		})
}

func caseReleaseCmd(a *app) *cobra.Command {
	return a.commandVerb("release CASE", 1, a.Say("Trả hồ sơ đã nhận về đơn vị", "Put a claimed case back into its unit"),
		func(ctx context.Context, s *session, cmd engine.Command, _ []string) (engine.Answer, error) {
			cmd.Event = engine.Release
			return s.Do(ctx, cmd)
		})
}

func caseForwardCmd(a *app) *cobra.Command {
	return a.commandVerb("forward CASE --unit UNIT", 1,
		a.Say("Chuyển cho đơn vị khác trong cùng bước (--set reason=…)", "Hand over inside the step (--set reason=…)"),
		func(ctx context.Context, s *session, cmd engine.Command, _ []string) (engine.Answer, error) {
			if cmd.Unit == "" {
				return engine.Answer{}, cli.MissingFlag("--unit")
			}
			cmd.Event = engine.Forward
			return s.Do(ctx, cmd)
		})
}

func caseExtendCmd(a *app) *cobra.Command {
	var add string
	c := a.commandVerb("extend CASE CLOCK", 2,
		a.Say("Gia hạn một thời hạn (visit: hạn của bước)", "Extend a clock (visit: the limit of the step)"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			return s.Extend(ctx, cmd, args[1], add)
		})
	a.Flags(c).Add(&add, "--add DURATION", `thêm bao nhiêu ("5 working days"); bỏ trống: mức cho phép`, `how much ("5 working days"); as much as allowed when left out`)
	return c
}

func caseEraseCmd(a *app) *cobra.Command {
	var why string
	c := a.commandVerb("erase CASE FIELD --reason TEXT", 2,
		a.Say("Xóa một dữ liệu cá nhân (applicant: người nộp; reason: mọi lý do, ghi chú)",
			"Erase a personal value (applicant: who applied; reason: all reasons and notes)"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			if why != "" {
				cmd.Values[engine.Reason] = why
			}
			return s.Erase(ctx, cmd, args[1])
		})
	a.Flags(c).Add(&why, "--reason TEXT", "vì sao xóa; lời này giữ lại mãi, nên đừng nêu tên ai", "why it is erased; this is kept for good, so name nobody")
	return c
}

func caseAnswerCmd(a *app) *cobra.Command {
	var text string
	c := a.commandVerb("answer CASE FINDING --text TEXT", 2,
		a.Say("Trả lời một dấu hiệu cần kiểm tra: việc gì đã xảy ra", "Answer a finding: say what happened"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			if strings.TrimSpace(text) == "" {
				return engine.Answer{}, cli.MissingFlag("--text")
			}
			cmd.Event, cmd.Finding, cmd.Values[engine.Reason] = engine.AnswerFinding, args[1], text
			if err := s.resolveLeniently(ctx, engine.NounFinding, engine.Scope{District: cmd.District, Case: cmd.Case}, &cmd.Finding); err != nil {
				return engine.Answer{}, err
			}
			return s.Do(ctx, cmd)
		})
	c.Long = a.Say(`Một dấu hiệu là một câu hỏi, không phải kết luận. Công chức liên quan, hoặc người đứng đầu đơn vị liên quan, cho biết việc gì đã xảy ra;
câu trả lời đi cùng dấu hiệu ở mọi nơi. DẤU-HIỆU là tên, chỉ số, hoặc số của một mục nhật ký chứng minh nó; xem case show.`,
		`A finding is a question, not a verdict. An officer whom it concerns, or the head of a unit that it concerns, says what happened; the
answer stands beside the finding wherever that is shown. FINDING is its title, its indicator, or the number of an entry that proves it; see
case show.`)
	a.Flags(c).Add(&text, "--text TEXT", "việc gì đã xảy ra (lưu ngoài nhật ký, xóa được)", "what happened (kept beside the journal, and erasable)")
	return c
}

// commandFunc completes a command from the arguments of its verb and sends it to the engine.
type commandFunc func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error)

// commandVerb builds a verb that sends one command to the case in its first argument.
func (a *app) commandVerb(use string, args int, short string, do commandFunc) *cobra.Command {
	var f commandFlags
	c := &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(args),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			cmd, err := f.command(ctx, s, args[0])
			if err != nil {
				return err
			}
			answer, err := do(ctx, s, cmd, args)
			return s.printAnswer(ctx, answer, err)
		}),
	}
	f.add(a, c)
	return c
}
