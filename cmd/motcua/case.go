package main

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// caseCmd is `motcua case`: what officers and applicants do with cases.
func caseCmd(a *app) *cobra.Command {
	return cli.Noun("case", a.Say("Tiếp nhận, xử lý, xem hồ sơ", "Open, move and show cases"),
		caseOpenCmd(a), caseDoCmd(a), caseClaimCmd(a), caseReleaseCmd(a), caseForwardCmd(a), caseExtendCmd(a),
		caseShowCmd(a), caseOptionsCmd(a), caseListCmd(a), caseMineCmd(a), caseFindCmd(a), caseDueCmd(a), casePaperCmd(a), caseAnswerCmd(a), caseEraseCmd(a), caseWatchCmd(a))
}

func caseOpenCmd(a *app) *cobra.Command {
	var f commandFlags
	var follows, applicant string
	c := &cobra.Command{
		Use:   a.Say("open THỦ-TỤC", "open PROCEDURE"),
		Short: a.Say("Tiếp nhận hồ sơ của một thủ tục (tên trong danh mục, hoặc tệp)", "Open a case of a procedure (a name of the catalogue, or a file)"),
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return a.session(c.Context(), cli.Existing, func(s *session) error {
				cmd, err := f.command(c.Context(), s, "")
				if err != nil {
					return err
				}
				name, err := s.procedure(c.Context(), cmd.District, args[0])
				if err != nil {
					return err
				}
				if err := s.resolve(c.Context(), engine.ACase, engine.Place{District: cmd.District}, &follows); err != nil {
					return err
				}
				answer, err := s.OpenCase(c.Context(), engine.Opening{Command: cmd, Procedure: name, Follows: follows, Applicant: applicant})
				return s.answer(c.Context(), answer, err)
			})
		},
	}
	f.add(a, c)
	c.Flags().StringVar(&follows, "follows", "", a.Say("hồ sơ mà hồ sơ này tiếp nối", "the case that this one follows"))
	c.Flags().StringVar(&applicant, "applicant", "", a.Say("người nộp hồ sơ, nên kèm số định danh (dữ liệu cá nhân)", "who applies, best with an identity number (personal)"))
	return c
}

// procedure finds which procedure is meant. A file is published first.
func (s *session) procedure(ctx context.Context, district, arg string) (string, error) {
	if _, err := procedures.Load(arg); err == nil {
		return arg, nil
	}
	if !isPath(arg) {
		return s.Meant(ctx, engine.AProcedure, engine.Place{District: district}, arg)
	}
	b, err := os.ReadFile(arg)
	if err != nil {
		return "", cli.NoFile(arg, err)
	}
	p, err := s.Publish(ctx, beside(filepath.Dir(arg)), engine.File{Name: arg, Text: b})
	if err != nil {
		return "", err
	}
	return p[0].Name, nil
}

func caseDoCmd(a *app) *cobra.Command {
	return a.move(a.Say("do HỒ-SƠ SỰ-KIỆN", "do CASE EVENT"), 2,
		a.Say("Thực hiện một bước (kể cả assign, note, resume, take_back)", "Make a move (assign, note, resume and take_back too)"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			cmd.Event = args[1]
			if err := s.attempt(ctx, engine.AMove, engine.Place{District: cmd.District, Case: cmd.Case}, &cmd.Event); err != nil {
				return engine.Answer{}, err
			}
			if officer, set := cmd.Values["officer"]; set && cmd.Event == engine.Assign && cmd.Officer == "" {
				cmd.Officer = officer
				delete(cmd.Values, "officer")
			}
			if err := s.sort(ctx, &cmd); err != nil {
				return engine.Answer{}, err
			}
			return s.Do(ctx, cmd)
		})
}

// sort puts what --set names where a command bears it: time limits, which are extended.
// A paper comes as a file.
func (s *session) sort(ctx context.Context, cmd *engine.Command) error {
	c, err := s.Case(ctx, cmd.District, cmd.Case)
	if len(cmd.Values) == 0 || err != nil {
		return nil // the command itself is told what is wrong
	}
	m, _, err := s.Procedure(ctx, c.Procedure, c.Version)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(cmd.Values)) {
		switch {
		case m.Field(name) != nil:
		case m.Document(name) != nil:
			return cli.Bad(cli.Quote(name)+" là giấy tờ: nộp bằng --doc "+name+"=TỆP", cli.Quote(name)+" is a paper: hand it in with --doc "+name+"=FILE")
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
	return a.move(a.Say("claim HỒ-SƠ", "claim CASE"), 1, a.Say("Nhận xử lý hồ sơ của đơn vị mình", "Take a case of one's unit on"),
		func(ctx context.Context, s *session, cmd engine.Command, _ []string) (engine.Answer, error) {
			cmd.Event = engine.Claim
			return s.Do(ctx, cmd)
		})
}

func caseReleaseCmd(a *app) *cobra.Command {
	return a.move(a.Say("release HỒ-SƠ", "release CASE"), 1, a.Say("Trả hồ sơ đã nhận về đơn vị", "Put a claimed case back into its unit"),
		func(ctx context.Context, s *session, cmd engine.Command, _ []string) (engine.Answer, error) {
			cmd.Event = engine.Release
			return s.Do(ctx, cmd)
		})
}

func caseForwardCmd(a *app) *cobra.Command {
	return a.move(a.Say("forward HỒ-SƠ --unit ĐƠN-VỊ", "forward CASE --unit UNIT"), 1,
		a.Say("Chuyển cho đơn vị khác trong cùng bước (--set reason=…)", "Hand over inside the step (--set reason=…)"),
		func(ctx context.Context, s *session, cmd engine.Command, _ []string) (engine.Answer, error) {
			if cmd.Unit == "" {
				return engine.Answer{}, cli.Bad("thiếu --unit", "--unit is missing")
			}
			cmd.Event = engine.Forward
			return s.Do(ctx, cmd)
		})
}

func caseExtendCmd(a *app) *cobra.Command {
	var add string
	c := a.move(a.Say("extend HỒ-SƠ THỜI-HẠN", "extend CASE CLOCK"), 2,
		a.Say("Gia hạn một thời hạn (visit: hạn của bước)", "Extend a clock (visit: the limit of the step)"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			return s.Extend(ctx, cmd, args[1], add)
		})
	c.Flags().StringVar(&add, "add", "", a.Say(`thêm bao nhiêu ("5 working days"); bỏ trống: mức cho phép`, `how much ("5 working days"); as much as allowed when left out`))
	return c
}

func caseEraseCmd(a *app) *cobra.Command {
	var why string
	c := a.move(a.Say("erase HỒ-SƠ TRƯỜNG --reason …", "erase CASE FIELD --reason …"), 2,
		a.Say("Xóa một dữ liệu cá nhân (applicant: người nộp; reason: mọi lý do, ghi chú)", "Erase a personal value (applicant: who applied; reason: all reasons and notes)"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			if why != "" {
				cmd.Values[engine.Reason] = why
			}
			return s.Erase(ctx, cmd, args[1])
		})
	c.Flags().StringVar(&why, "reason", "", a.Say("vì sao xóa; lời này giữ lại mãi, nên đừng nêu tên ai", "why it is erased; this is kept for good, so name nobody"))
	return c
}

func caseAnswerCmd(a *app) *cobra.Command {
	var text string
	c := a.move(a.Say("answer HỒ-SƠ DẤU-HIỆU --text …", "answer CASE FINDING --text …"), 2,
		a.Say("Trả lời một dấu hiệu cần kiểm tra: việc gì đã xảy ra", "Answer a finding: say what happened"),
		func(ctx context.Context, s *session, cmd engine.Command, args []string) (engine.Answer, error) {
			if strings.TrimSpace(text) == "" {
				return engine.Answer{}, cli.Bad("thiếu --text", "--text is missing")
			}
			cmd.Event, cmd.Finding, cmd.Values[engine.Reason] = engine.AnswerFinding, args[1], text
			if err := s.attempt(ctx, engine.AFinding, engine.Place{District: cmd.District, Case: cmd.Case}, &cmd.Finding); err != nil {
				return engine.Answer{}, err
			}
			return s.Do(ctx, cmd)
		})
	c.Long = a.Say(`Một dấu hiệu là một câu hỏi, không phải kết luận. Công chức liên quan, hoặc người đứng đầu đơn vị liên quan, cho biết việc gì đã xảy ra;
câu trả lời đi cùng dấu hiệu ở mọi nơi. DẤU-HIỆU là tên, chỉ số, hoặc số của một mục nhật ký chứng minh nó; xem case show.`,
		`A finding is a question, not a verdict. An officer whom it concerns, or the head of a unit that it concerns, says what happened; the
answer stands beside the finding wherever that is shown. FINDING is its title, its indicator, or the number of an entry that proves it; see
case show.`)
	c.Flags().StringVar(&text, "text", "", a.Say("việc gì đã xảy ra (lưu ngoài nhật ký, xóa được)", "what happened (kept beside the journal, and erasable)"))
	return c
}

// move builds a verb that puts one command to one case.
func (a *app) move(use string, args int, short string, do func(context.Context, *session, engine.Command, []string) (engine.Answer, error)) *cobra.Command {
	var f commandFlags
	c := &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(args),
		RunE: func(c *cobra.Command, args []string) error {
			return a.session(c.Context(), cli.Existing, func(s *session) error {
				cmd, err := f.command(c.Context(), s, args[0])
				if err != nil {
					return err
				}
				answer, err := do(c.Context(), s, cmd, args)
				return s.answer(c.Context(), answer, err)
			})
		},
	}
	f.add(a, c)
	return c
}

// commandFlags are those of every verb that puts a command to a case.
type commandFlags struct {
	district, as, whom, officer, id, at string
	units, sets, docs                   []string
	expect                              int64
}

func (f *commandFlags) add(a *app, c *cobra.Command) {
	f.addContent(a, c)
	p := c.Flags()
	p.StringVar(&f.id, "id", "", a.Say("mã lệnh; gửi lại cùng mã thì được cùng câu trả lời", "id of the command; the same id again gets the same answer"))
	p.Int64Var(&f.expect, "expect", 0, a.Say("số thứ tự đã thấy; bị từ chối nếu hồ sơ đã đổi", "the sequence seen; refused if the case has changed since"))
	p.StringVar(&f.at, "at", "", a.Say("thời điểm (chỉ với đồng hồ ảo)", "the instant (with a virtual clock only)"))
}

// addContent adds the flags that say who does what, not how it is sent.
func (f *commandFlags) addContent(a *app, c *cobra.Command) {
	p := c.Flags()
	p.StringVar(&f.district, "district", "", a.Say("địa phương; bỏ trống nếu chỉ có một", "the district; may be left out if there is one"))
	p.StringVar(&f.as, "as", "", a.Say("ai làm: mã công chức, hoặc applicant", "who acts: an officer's id, or applicant"))
	p.StringVar(&f.whom, "for", "", a.Say("làm thay ai: công chức vắng mặt, hoặc applicant", "for whom: an officer on leave, or applicant"))
	p.StringArrayVar(&f.units, "unit", nil, a.Say("đơn vị giữ tiếp theo; THÀNH-PHẦN=ĐƠN-VỊ cho hồ sơ thành phần", "the unit that holds next; CHILD=UNIT for a child"))
	p.StringArrayVar(&f.sets, "set", nil, a.Say("TRƯỜNG=GIÁ-TRỊ; reason=…, lacks=a,b", "FIELD=VALUE; reason=…, lacks=a,b"))
	p.StringArrayVar(&f.docs, "doc", nil, a.Say("GIẤY-TỜ=TỆP", "NAME=FILE"))
	p.StringVar(&f.officer, "officer", "", a.Say("giao cho ai (assign)", "to whom (assign)"))
	if err := c.MarkFlagRequired("as"); err != nil {
		panic(err) // the flag stands above
	}
}

// command makes the command that the flags say, for a case or, without one,
// for an opening.
func (f *commandFlags) command(ctx context.Context, s *session, id string) (engine.Command, error) {
	cmd := engine.Command{
		ID: f.id, Case: id, Door: engine.CommandLine, Actor: f.as, For: f.whom, Officer: f.officer, Expect: f.expect,
		ChildUnits: map[string]string{}, Values: map[string]string{}, Documents: map[string]string{},
	}
	if f.expect < 0 {
		return cmd, cli.Bad("--expect không được âm", "--expect cannot be negative")
	}
	for _, u := range f.units {
		if child, unit, both := strings.Cut(u, "="); both {
			cmd.ChildUnits[child] = unit
		} else {
			cmd.Unit = u
		}
	}
	if err := f.values(&cmd); err != nil {
		return cmd, err
	}
	if err := f.papers(ctx, s, &cmd); err != nil {
		return cmd, err
	}
	if f.at != "" {
		at, err := view.Instant(f.at, view.Home)
		if err != nil {
			return cmd, err
		}
		cmd.At = at
		if err := s.Begin(ctx, at); err != nil {
			return cmd, err
		}
	}
	return cmd, f.mean(ctx, s, &cmd)
}

// receive takes in the paper of a file.
func (s *session) receive(ctx context.Context, name string) (engine.Paper, error) {
	file, err := os.Open(name)
	if err != nil {
		return engine.Paper{}, cli.NoFile(name, err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err == nil && info.IsDir() {
		err = syscall.EISDIR
	}
	if err != nil {
		return engine.Paper{}, cli.NoFile(name, err)
	}
	bar := s.app.Bytes(info.Size(), name)
	defer bar.Done()
	return s.Receive(ctx, bar.Reader(file))
}

// mean puts ids in place of what people call things.
func (f *commandFlags) mean(ctx context.Context, s *session, cmd *engine.Command) (err error) {
	if f.district != "" || cmd.Case == "" {
		if cmd.District, err = s.inDistrict(ctx, f.district); err != nil {
			return err
		}
	}
	if err := s.resolve(ctx, engine.ACase, engine.Place{District: cmd.District}, &cmd.Case); err != nil {
		return err
	}
	if cmd.District == "" {
		if cmd.District, err = s.Find(ctx, "", cmd.Case); err != nil {
			return err
		}
	}
	in := engine.Place{District: cmd.District}
	for _, who := range []*string{&cmd.Actor, &cmd.For, &cmd.Officer} {
		if *who == engine.Applicant {
			continue
		}
		if err := s.attempt(ctx, engine.AnOfficer, in, who); err != nil {
			return err
		}
	}
	for child, unit := range cmd.ChildUnits {
		if strings.Contains(unit, ":") {
			continue // of another district
		}
		if cmd.ChildUnits[child], err = s.Meant(ctx, engine.AUnit, in, unit); err != nil {
			return err
		}
	}
	return s.resolve(ctx, engine.AUnit, in, &cmd.Unit)
}

func (f *commandFlags) values(cmd *engine.Command) error {
	for _, set := range f.sets {
		name, value, ok := strings.Cut(set, "=")
		_, twice := cmd.Values[name]
		switch {
		case !ok || name == "" || twice:
			return cli.Bad("--set "+cli.Quote(set)+": viết TRƯỜNG=GIÁ-TRỊ, mỗi trường một lần", "--set "+cli.Quote(set)+": write FIELD=VALUE, each field once")
		case name == "lacks":
			cmd.Lacks = append(cmd.Lacks, strings.Split(value, ",")...)
		default:
			cmd.Values[name] = value
		}
	}
	return nil
}

// papers takes in the files that the command hands in.
func (f *commandFlags) papers(ctx context.Context, s *session, cmd *engine.Command) error {
	for _, doc := range f.docs {
		name, file, ok := strings.Cut(doc, "=")
		if _, twice := cmd.Documents[name]; !ok || name == "" || twice {
			return cli.Bad("--doc "+cli.Quote(doc)+": viết GIẤY-TỜ=TỆP, mỗi giấy tờ một lần", "--doc "+cli.Quote(doc)+": write NAME=FILE, each paper once")
		}
		paper, err := s.receive(ctx, file)
		if err != nil {
			return err
		}
		cmd.Documents[name] = paper.ID
	}
	return nil
}

// inDistrict is the district that somebody means, or the only one there is.
func (s *session) inDistrict(ctx context.Context, typed string) (string, error) {
	if typed != "" {
		return s.Meant(ctx, engine.ADistrict, engine.Place{}, typed)
	}
	all, err := s.Districts(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", cli.Bad("chưa nạp địa phương nào; nạp bằng motcua district load TỆP, hoặc tên một địa phương mẫu",
			"no district is loaded; load one with motcua district load FILE, or the name of a sample")
	}
	vi, en := []string{}, []string{}
	for i, name := range all {
		if i == 5 { // enough to see what is meant
			vi, en = append(vi, "…"), append(en, "…")
			break
		}
		n, err := s.Names(ctx, name)
		if err != nil {
			return "", err
		}
		vi, en = append(vi, n.District.VI), append(en, n.District.EN)
	}
	return "", cli.Bad("có nhiều địa phương ("+strings.Join(vi, ", ")+"); nêu --district", "there are several districts ("+strings.Join(en, ", ")+"); name one with --district")
}

// answer prints what a command did, after what it set off has happened.
func (s *session) answer(ctx context.Context, answer engine.Answer, err error) error {
	var refused *engine.RefusedError
	if s.app.JSON && errors.As(err, &refused) {
		return errors.Join(s.app.PrintJSON(view.ShowRefusal(ctx, s.Engine, s.app.Lang, refused)), err)
	}
	if err != nil {
		return err
	}
	s.settle(ctx)
	return s.app.Show(view.ShowAnswer(ctx, s.Engine, s.app.Lang, &answer))
}
