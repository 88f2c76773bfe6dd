package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// catalogueAdopt is `motcua catalogue adopt`.
type catalogueAdopt struct {
	admin.Adoption
	at string
}

func catalogueAdoptCmd(a *app) *cobra.Command {
	o := &catalogueAdopt{}
	c := &cobra.Command{
		Use:   "adopt NAME@VERSION|FILE",
		Short: a.Say("Áp dụng một phiên bản của thủ tục, hoặc một lịch, ở mọi địa phương", "Put a version of a procedure, or a calendar, in force in every district"),
		Long: a.Say(`Hồ sơ mới sẽ theo phiên bản này ở mọi địa phương đang có thủ tục; thủ tục chưa nơi nào có thì
đến mọi địa phương. Hồ sơ đang giải quyết giữ phiên bản của mình. Có một nơi chưa sẵn sàng thì
không ghi gì. Nếu bị ngắt giữa chừng, hãy chạy lại.

TỆP là một thủ tục (sẽ được công bố trước) hoặc một lịch làm việc.`,
			`New cases get the version in every district that runs the procedure; a procedure that none runs
yet goes to all. Open cases keep their version. If one district is not ready, nothing is recorded.
If it is broken off, run it again.

A FILE is a procedure, which is published first, or a calendar.`),
		Example: `  motcua catalogue adopt birth-registration@3 --on 2027-01-01
  motcua catalogue adopt birth-registration@3 --withdraw
  motcua catalogue adopt vietnam-2027.yaml`,
		Args: cobra.ExactArgs(1),
		RunE: cli.Interruptible(a.update(o.run)),
	}
	f := a.Flags(c)
	f.Add(dateFlag(&o.On), "--on DATE", "ngày có hiệu lực; bỏ trống: ngày ghi trong thủ tục, hoặc ngay bây giờ",
		"Schedule it for this date (default: the date in the procedure, or now)")
	f.Add(&o.Districts, "--district DISTRICT", "chỉ ở địa phương này; ghi được nhiều lần", "Only in this district; may be repeated")
	f.Add(&o.Roles, "--role ROLE=OTHER", "nơi nào chưa có ai làm ROLE thì giao thêm cho người đang làm OTHER; ghi được nhiều lần",
		"Where nobody has ROLE, give it to those who have OTHER; may be repeated")
	f.Add(&o.Cancel, "--cancel", "hủy lịch áp dụng chưa đến ngày", "Cancel what is scheduled")
	f.Add(&o.Withdraw, "--withdraw", "thu hồi: trở lại phiên bản trước; không nêu phiên bản thì thôi hẳn thủ tục",
		"Withdraw it and go back to the version before; without a version, stop the procedure")
	f.Add(&o.DryRun, "--dry-run", "chỉ kiểm tra, không ghi gì", "Only check; record nothing")
	f.Add(&o.at, "--at TIME", "thời điểm ghi (chỉ với đồng hồ ảo)", "Record the change at this time (virtual clock only)")
	return c
}

func (o *catalogueAdopt) run(ctx context.Context, s *session, args []string) (err error) {
	for i := 0; err == nil && i < len(o.Districts); i++ {
		o.Districts[i], err = s.Resolve(ctx, engine.NounDistrict, engine.Scope{}, o.Districts[i])
	}
	if err == nil {
		err = s.advanceTo(ctx, o.at)
	}
	if err == nil && isPath(args[0]) {
		err = o.readFile(ctx, s, args[0])
	} else if err == nil {
		err = o.readName(ctx, s, args[0])
	}
	if err != nil {
		return err
	}
	bar := s.app.Progress(-1, s.app.Say("địa phương", "districts"))
	o.Progress = bar.Update
	doc, err := admin.For(s.Client).Adopt(ctx, o.Adoption)
	bar.Done()
	if err == nil || s.app.JSON && doc.Districts != nil { // a script also gets the details of a failure
		if err := s.app.Print(doc); err != nil {
			return err
		}
	}
	if err != nil { // printed here, since after Ctrl-C it names the districts that are left
		err = &cli.ExitError{Status: s.app.PrintError(err)}
	}
	o.advise(s, &doc)
	return err
}

// readFile reads a calendar, or publishes a procedure.
func (o *catalogueAdopt) readFile(ctx context.Context, s *session, path string) error {
	b, err := cli.ReadFile(path)
	if err != nil {
		return err
	}
	if source.KindOf(b) == source.KindCalendar {
		o.Calendar, err = source.Calendar(path, b)
		return err
	}
	r, err := readProcedure(path)
	if err != nil {
		return err
	}
	if o.Procedure, o.Version = r.machine.Name, r.machine.Version; o.Cancel || o.Withdraw {
		return nil
	}
	if o.Draft = (engine.File{Name: path, Text: b, Beside: lookupInFolder(filepath.Dir(path))}); o.DryRun {
		return nil
	}
	doc, err := admin.For(s.Client).Publish(ctx, o.Draft)
	s.warn(doc.Warnings)
	return err
}

// readName reads NAME@VERSION of a procedure, or NAME@EDITION of a shipped calendar.
func (o *catalogueAdopt) readName(ctx context.Context, s *session, arg string) (err error) {
	name, version, _ := strings.Cut(arg, "@")
	if o.Procedure, err = s.Resolve(ctx, engine.NounProcedure, engine.Scope{}, name); errors.Is(err, engine.ErrNotFound) {
		if cal, _ := procedures.Calendar(name); cal != nil {
			if o.Calendar = cal; version == "" || version == cal.Data().Edition {
				return nil
			}
			return cli.BadInput("chương trình này có lịch %s bản %s; với bản %s, hãy đưa tệp của nó",
				"this program has calendar %s in edition %s; for edition %s, give its file", name, cal.Data().Edition, version)
		}
		if slices.Contains(procedures.Names(), name) {
			o.Procedure, err = name, nil
		}
	}
	if err != nil {
		return err
	}
	if !strings.Contains(arg, "@") && !o.Cancel && !o.Withdraw {
		return cli.BadInput("nêu phiên bản, như %s@2; xem motcua catalogue list", "name the version, as in %s@2; see motcua catalogue list", name)
	}
	if strings.Contains(arg, "@") {
		o.Version, err = parseVersion(version)
	}
	return err
}

// advise names the verbs for what is left to do.
func (o *catalogueAdopt) advise(s *session, doc *view.Rollout) {
	if slices.ContainsFunc(doc.Districts, func(d view.RolloutDistrict) bool { return d.Status == view.RolloutRefused }) {
		s.advise("Sửa tệp của các nơi đó và nạp bằng motcua district load, giao vai trò còn thiếu bằng --role, hoặc nêu những nơi đã sẵn sàng bằng --district.",
			"Mend their files and load them with motcua district load, fill missing roles with --role, or name those that are ready with --district.")
	}
	if i := slices.IndexFunc(doc.Districts, func(d view.RolloutDistrict) bool { return d.OpenCases > 0 && 0 < d.To && d.To < d.From }); i >= 0 {
		command := fmt.Sprintf("motcua case migrate %s --from %d --to %d", doc.Procedure, doc.Districts[i].From, doc.Districts[i].To)
		s.advise("Để đưa các hồ sơ đó khỏi phiên bản có lỗi: "+command, "To move them off a faulty version: "+command)
	}
}
