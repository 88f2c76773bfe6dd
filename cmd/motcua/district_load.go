package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func districtLoadCmd(a *app) *cobra.Command {
	var as, at, on string
	c := &cobra.Command{
		Use:   "load FILE|NAME...",
		Short: a.Say("Nạp tệp địa phương (hoặc mẫu: ", "Load district files (or samples: ") + strings.Join(procedures.Districts(), ", ") + ")",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			begins, ok := calendar.ParseDate(on)
			if on != "" && !ok {
				return cli.BadInput("ngày %q không đọc được; viết như 2026-07-01", "date %q is not understood; write as in 2026-07-01", on)
			}
			files, err := readDistricts(args)
			if err != nil {
				return err
			}
			return a.createOrUpdate(c.Context(), func(ctx context.Context, s *session) error {
				return s.loadDistricts(ctx, files, cmp.Or(as, register.CommandLine), at, begins)
			})
		},
	}
	a.Flags(c).Add(&as, "--as OFFICER", "ai thay đổi: mã công chức; bỏ trống thì sổ ghi: dòng lệnh",
		"who changes it: an officer's id; without it the register says: command line")
	a.Flags(c).Add(&on, "--on DATE", "ngày tệp có hiệu lực, như 2026-07-01; đến ngày đó mới ghi",
		"the date on which it begins, as in 2026-07-01; it is recorded then")
	a.Flags(c).Add(&at, "--at TIME", "thời điểm ghi (chỉ với đồng hồ ảo)", "the instant of recording (with a virtual clock only)")
	return c
}

// districtFiles are the arguments of `district load`: districts, and procedures that they run.
type districtFiles struct {
	districts, procedures []engine.File
	lookup                engine.Lookup
}

// readDistricts reads all files up front, so that a missing file changes nothing.
func readDistricts(args []string) (f districtFiles, err error) {
	var known []string // folders
	var folders []engine.Lookup
	for _, arg := range args {
		b, err := procedures.District(arg)
		if isPath(arg) {
			if dir := filepath.Dir(arg); !slices.Contains(known, dir) {
				known, folders = append(known, dir), append(folders, lookupInFolder(dir))
			}
			if b, err = cli.ReadFile(arg); err != nil {
				return f, err
			}
		}
		if err != nil {
			return f, err
		}
		to := &f.districts
		if source.KindOf(b) == source.KindProcedure {
			if d, _, _ := source.Parse(arg, b); d.Name != "" && len(d.States) > 0 {
				to = &f.procedures
			}
		}
		*to = append(*to, engine.File{Name: arg, Text: b})
	}
	f.lookup = firstOf(folders...)
	return f, nil
}

func (s *session) loadDistricts(ctx context.Context, f districtFiles, by, at string, on calendar.Date) error {
	if err := s.advanceTo(ctx, at); err != nil {
		return err
	}
	doc := view.LoadResult{Districts: []view.LoadedDistrict{}}
	if _, err := s.Publish(ctx, f.lookup, f.procedures...); err != nil {
		return err
	}
	loading := map[string]bool{}
	for _, d := range f.districts {
		loading[source.District(d.Name, d.Text).District] = true
	}
	for _, d := range f.districts {
		var l engine.LoadResult
		var err error
		if on != 0 {
			l, err = s.Plan(ctx, on, by, d.Name, d.Text, f.lookup)
		} else {
			l, err = s.LoadAs(ctx, by, d.Name, d.Text, f.lookup)
		}
		if err != nil {
			return err
		}
		l.Warnings = slices.DeleteFunc(l.Warnings, func(w source.Fault) bool { return loading[w.MissingDistrict()] })
		for _, w := range l.Warnings {
			fmt.Fprintln(s.app.Err, w.In(s.app.Lang))
		}
		if err := doc.Add(ctx, s.Engine, s.app.Lang, &l); err != nil {
			return err
		}
	}
	return s.app.Print(doc)
}

// advanceTo moves a virtual clock to the value of --at, if there is one.
func (s *session) advanceTo(ctx context.Context, at string) error {
	if at == "" {
		return nil
	}
	t, err := view.ParseInstant(at, calendar.Vietnam)
	if err != nil {
		return err
	}
	if err := s.ApplyPlans(ctx, t); err != nil {
		return err
	}
	return s.Advance(ctx, t)
}
