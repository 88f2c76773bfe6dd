package main

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// districtLoad is `motcua district load`.
type districtLoad struct {
	as, at                string
	on                    calendar.Date // 0 means now
	districts, procedures []engine.File
	isLoading             map[string]bool // the districts of the files, which may refer to each other
	lookup                engine.Lookup   // in the folders of the files
}

func districtLoadCmd(a *app) *cobra.Command {
	l := &districtLoad{isLoading: map[string]bool{}}
	c := &cobra.Command{
		Use:   "load FILE|NAME...",
		Short: a.Say("Nạp tệp địa phương (hoặc mẫu: ", "Load district files, or a sample (") + strings.Join(procedures.Districts(), ", ") + ")",
		Example: `  motcua district load phuong-hoan-kiem
  motcua district load ward.yaml --on 2027-07-01`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := l.readFiles(args); err != nil {
				return err
			}
			return a.createOrUpdate(c.Context(), l.run)
		},
	}
	f := a.Flags(c)
	f.Add(&l.as, "--as OFFICER", "ai thay đổi: mã công chức; bỏ trống thì sổ ghi: dòng lệnh",
		"Record this officer as the author (default: the command line)")
	f.Add(l.parseDate, "--on DATE", "ngày tệp có hiệu lực, như 2026-07-01; đến ngày đó mới ghi",
		"Schedule the file to take effect on this date, such as 2026-07-01")
	f.Add(&l.at, "--at TIME", "thời điểm ghi (chỉ với đồng hồ ảo)", "Record the change at this time (virtual clock only)")
	return c
}

func (l *districtLoad) parseDate(typed string) error {
	var ok bool
	if l.on, ok = calendar.ParseDate(typed); !ok && typed != "" {
		return cli.BadInput("ngày %q không đọc được; viết như 2026-07-01", "invalid date %q; expected one like 2026-07-01", typed)
	}
	return nil
}

// readFiles reads all districts, and the procedures given with them, so that a missing file changes nothing.
func (l *districtLoad) readFiles(args []string) error {
	var known []string // folders
	var folders []engine.Lookup
	for _, arg := range args {
		b, err := procedures.District(arg)
		if isPath(arg) {
			if dir := filepath.Dir(arg); !slices.Contains(known, dir) {
				known, folders = append(known, dir), append(folders, lookupInFolder(dir))
			}
			b, err = cli.ReadFile(arg)
		}
		if err != nil {
			return err
		}
		if file := (engine.File{Name: arg, Text: b}); source.DeclaresProcedure(b) {
			l.procedures = append(l.procedures, file)
		} else {
			l.districts = append(l.districts, file)
			l.isLoading[source.District(arg, b).District] = true
		}
	}
	l.lookup = firstOf(folders...)
	return nil
}

func (l *districtLoad) run(ctx context.Context, s *session) error {
	at, err := s.applyPlans(ctx, l.at)
	if err == nil && l.at != "" {
		err = s.Advance(ctx, at)
	}
	if err != nil {
		return err
	}
	if _, err := s.Publish(ctx, l.lookup, l.procedures...); err != nil {
		return err
	}
	doc, by := view.LoadResult{Districts: []view.LoadedDistrict{}}, cmp.Or(l.as, engine.CommandLineAuthor)
	for _, d := range l.districts {
		var result engine.LoadResult
		if l.on != 0 {
			result, err = s.Plan(ctx, l.on, by, d.Name, d.Text, l.lookup)
		} else {
			result, err = s.LoadAs(ctx, by, d.Name, d.Text, l.lookup)
		}
		if err != nil {
			return err
		}
		result.Warnings = slices.DeleteFunc(result.Warnings, func(w source.Fault) bool {
			missing := w.MissingDistrict() // a shipped sample names other samples, and is meant to be tried alone
			return l.isLoading[missing] || missing != "" && !isPath(d.Name)
		})
		s.warnOfFaults(result.Warnings)
		if err := doc.Add(ctx, s.Engine, s.app.Lang, &result); err != nil {
			return err
		}
	}
	return s.app.Print(doc)
}
