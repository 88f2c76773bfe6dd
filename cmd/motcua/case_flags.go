package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

// commandFlags are the flags of every verb that sends a command.
type commandFlags struct {
	engine.Command
	at    string
	files map[string]string // of --doc, by document
}

// newCommandFlags returns the flags of a command with an event, which may be "".
func newCommandFlags(event string) *commandFlags {
	return &commandFlags{files: map[string]string{}, Command: engine.Command{
		Event: event, Channel: engine.CommandLine,
		ChildUnits: map[string]string{}, Values: map[string]string{}, Documents: map[string]string{},
	}}
}

func (f *commandFlags) add(a *app, c *cobra.Command) {
	f.addContent(a, c)
	p := a.Flags(c)
	p.Add(&f.ID, "--id ID", "mã lệnh; gửi lại cùng mã thì được cùng câu trả lời", "Set the command's id; a retry with the same id returns the first answer")
	p.Add(&f.Expect, "--expect N", "số thứ tự đã thấy; bị từ chối nếu hồ sơ đã đổi", "Refuse the command if the case has changed since entry N")
	p.Add(&f.at, "--at TIME", "thời điểm (chỉ với đồng hồ ảo)", "Run the command at this time (virtual clock only)")
}

// addContent adds the flags that describe a command, without those that control how it is sent.
func (f *commandFlags) addContent(a *app, c *cobra.Command) {
	p := a.Flags(c)
	p.Add(&f.District, "--district DISTRICT", "địa phương; bỏ trống nếu chỉ có một", "Select the district; optional if there is only one")
	p.Require(&f.Actor, "--as OFFICER", "ai làm: mã công chức, hoặc applicant", `Act as this officer, or as "applicant"`)
	p.Add(&f.For, "--for OFFICER", "làm thay ai: công chức vắng mặt, hoặc applicant", `Act on behalf of an officer on leave, or of "applicant"`)
	p.Add(f.parseUnit, "--unit UNIT", "đơn vị giữ tiếp theo; THÀNH-PHẦN=ĐƠN-VỊ cho hồ sơ thành phần",
		"Send the case to this unit; use CHILD=UNIT for a child case (repeatable)")
	p.Add(f.parseValue, "--set FIELD=VALUE", "điền một trường; reason=…, lacks=a,b", "Set a field, a reason (reason=…) or the missing documents (lacks=a,b) (repeatable)")
	p.Add(f.parseDocument, "--doc DOCUMENT=FILE", "nộp tệp làm giấy tờ của hồ sơ; lặp lại được", "Attach FILE as a document of the case (repeatable)")
	p.Add(&f.Officer, "--officer OFFICER", "giao cho ai (assign)", "Name who receives an assigned case (event assign)")
}

func (f *commandFlags) parseUnit(typed string) error {
	if child, unit, ok := strings.Cut(typed, "="); ok {
		f.ChildUnits[child] = unit
	} else {
		f.Unit = typed
	}
	return nil
}

func (f *commandFlags) parseValue(typed string) error {
	name, value, ok := strings.Cut(typed, "=")
	switch _, isRepeated := f.Values[name]; {
	case !ok || name == "" || isRepeated:
		return cli.BadInput("--set %q: viết TRƯỜNG=GIÁ-TRỊ, mỗi trường một lần", "invalid --set %q; expected FIELD=VALUE, once for each field", typed)
	case name == "lacks":
		f.Lacks = append(f.Lacks, strings.Split(value, ",")...)
	default:
		f.Values[name] = value
	}
	return nil
}

func (f *commandFlags) parseDocument(typed string) error {
	name, file, ok := strings.Cut(typed, "=")
	if _, isRepeated := f.files[name]; !ok || name == "" || isRepeated {
		return cli.BadInput("--doc %q: viết GIẤY-TỜ=TỆP, mỗi giấy tờ một lần", "invalid --doc %q; expected DOCUMENT=FILE, once for each document", typed)
	}
	f.files[name] = file
	return nil
}

// complete finishes the command for a case, or for an opening if typedCase is "". It uploads the files of --doc and
// replaces names with ids.
func (f *commandFlags) complete(ctx context.Context, s *session, typedCase string) (err error) {
	f.Case = typedCase
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		paper, err := s.receiveFile(ctx, f.files[name])
		if err != nil {
			return err
		}
		f.Documents[name] = paper.ID
	}
	if f.At, err = s.applyPlans(ctx, f.at); err != nil {
		return err
	}
	hints, err := s.ResolveCommand(ctx, &f.Command)
	for _, hint := range hints {
		fmt.Fprintln(s.app.Err, hint.In(s.app.Lang))
	}
	return err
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
