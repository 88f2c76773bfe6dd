package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// commandFlags are the flags of every verb that sends a command.
type commandFlags struct {
	district, as, onBehalfOf, officer, id, at string
	units, sets, docs                         []string
	expect                                    int64
}

func (f *commandFlags) add(a *app, c *cobra.Command) {
	f.addContent(a, c)
	p := a.Flags(c)
	p.Add(&f.id, "--id ID", "mã lệnh; gửi lại cùng mã thì được cùng câu trả lời", "id of the command; the same id again gets the same answer")
	p.Add(&f.expect, "--expect N", "số thứ tự đã thấy; bị từ chối nếu hồ sơ đã đổi", "the sequence seen; refused if the case has changed since")
	p.Add(&f.at, "--at TIME", "thời điểm (chỉ với đồng hồ ảo)", "the instant (with a virtual clock only)")
}

// addContent adds the flags that describe a command, without those that control how it is sent.
func (f *commandFlags) addContent(a *app, c *cobra.Command) {
	p := a.Flags(c)
	p.Add(&f.district, "--district DISTRICT", "địa phương; bỏ trống nếu chỉ có một", "the district; may be left out if there is one")
	p.Require(&f.as, "--as OFFICER", "ai làm: mã công chức, hoặc applicant", "who acts: an officer's id, or applicant")
	p.Add(&f.onBehalfOf, "--for OFFICER", "làm thay ai: công chức vắng mặt, hoặc applicant", "for whom: an officer on leave, or applicant")
	p.Add(&f.units, "--unit UNIT", "đơn vị giữ tiếp theo; THÀNH-PHẦN=ĐƠN-VỊ cho hồ sơ thành phần",
		"the unit that holds next; CHILD=UNIT for a child")
	p.Add(&f.sets, "--set FIELD=VALUE", "TRƯỜNG=GIÁ-TRỊ; reason=…, lacks=a,b", "FIELD=VALUE; reason=…, lacks=a,b")
	p.Add(&f.docs, "--doc DOCUMENT=FILE", "GIẤY-TỜ=TỆP", "NAME=FILE")
	p.Add(&f.officer, "--officer OFFICER", "giao cho ai (assign)", "to whom (assign)")
}

// command builds the command for a case, or for an opening if id is "".
func (f *commandFlags) command(ctx context.Context, s *session, id string) (engine.Command, error) {
	cmd := engine.Command{
		ID: f.id, Case: id, Channel: engine.CommandLine, Actor: f.as, For: f.onBehalfOf, Officer: f.officer, Expect: f.expect,
		ChildUnits: map[string]string{}, Values: map[string]string{}, Documents: map[string]string{},
	}
	if f.expect < 0 {
		return cmd, cli.BadInput("--expect không được âm", "--expect cannot be negative")
	}
	for _, u := range f.units {
		if child, unit, both := strings.Cut(u, "="); both {
			cmd.ChildUnits[child] = unit
		} else {
			cmd.Unit = u
		}
	}
	if err := f.parseValues(&cmd); err != nil {
		return cmd, err
	}
	if err := f.receiveDocuments(ctx, s, &cmd); err != nil {
		return cmd, err
	}
	if f.at != "" {
		at, err := view.ParseInstant(f.at, calendar.Vietnam)
		if err != nil {
			return cmd, err
		}
		cmd.At = at
		if err := s.ApplyPlans(ctx, at); err != nil {
			return cmd, err
		}
	}
	return cmd, f.resolveNames(ctx, s, &cmd)
}

// resolveNames replaces the names in a command with ids.
func (f *commandFlags) resolveNames(ctx context.Context, s *session, cmd *engine.Command) (err error) {
	if f.district != "" || cmd.Case == "" {
		if cmd.District, err = s.districtOrOnly(ctx, f.district); err != nil {
			return err
		}
	}
	if err := s.resolve(ctx, engine.NounCase, engine.Scope{District: cmd.District}, &cmd.Case); err != nil {
		return err
	}
	if cmd.District == "" {
		if cmd.District, err = s.DistrictOf(ctx, "", cmd.Case); err != nil {
			return err
		}
	}
	in := engine.Scope{District: cmd.District}
	for _, who := range []*string{&cmd.Actor, &cmd.For, &cmd.Officer} {
		if *who == engine.Applicant {
			continue
		}
		if err := s.resolveLeniently(ctx, engine.NounOfficer, in, who); err != nil {
			return err
		}
	}
	for child, unit := range cmd.ChildUnits {
		if strings.Contains(unit, ":") {
			continue // a unit of another district
		}
		if cmd.ChildUnits[child], err = s.Resolve(ctx, engine.NounUnit, in, unit); err != nil {
			return err
		}
	}
	return s.resolve(ctx, engine.NounUnit, in, &cmd.Unit)
}

func (f *commandFlags) parseValues(cmd *engine.Command) error {
	for _, set := range f.sets {
		name, value, ok := strings.Cut(set, "=")
		_, twice := cmd.Values[name]
		switch {
		case !ok || name == "" || twice:
			return cli.BadInput("--set %q: viết TRƯỜNG=GIÁ-TRỊ, mỗi trường một lần", "--set %q: write FIELD=VALUE, each field once", set)
		case name == "lacks":
			cmd.Lacks = append(cmd.Lacks, strings.Split(value, ",")...)
		default:
			cmd.Values[name] = value
		}
	}
	return nil
}

// receiveDocuments uploads the files of --doc.
func (f *commandFlags) receiveDocuments(ctx context.Context, s *session, cmd *engine.Command) error {
	for _, doc := range f.docs {
		name, file, ok := strings.Cut(doc, "=")
		if _, twice := cmd.Documents[name]; !ok || name == "" || twice {
			return cli.BadInput("--doc %q: viết GIẤY-TỜ=TỆP, mỗi giấy tờ một lần", "--doc %q: write NAME=FILE, each paper once", doc)
		}
		paper, err := s.receiveFile(ctx, file)
		if err != nil {
			return err
		}
		cmd.Documents[name] = paper.ID
	}
	return nil
}

func (s *session) receiveFile(ctx context.Context, name string) (engine.Paper, error) {
	file, size, err := cli.OpenFile(name)
	if err != nil {
		return engine.Paper{}, err
	}
	defer file.Close()
	bar := s.app.ByteProgress(size, name)
	defer bar.Done()
	return s.Receive(ctx, bar.Reader(file))
}
