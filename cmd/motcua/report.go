package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/view"
)

// report is `motcua report`.
type report struct {
	view.ReportQuery
	at, format, indicators, failOn string
}

func reportCmd(a *app) *cobra.Command {
	r := &report{ReportQuery: view.ReportQuery{MinCases: 20, Top: 3}, format: "text"}
	c := &cobra.Command{
		Use: "report",
		Short: a.Say("Báo cáo tiến độ: quá hạn, chậm luân chuyển, đơn vị làm tốt, tỷ lệ đúng hạn",
			"Where cases are passed round, lie or run late; who does well; the rates on time"),
		Long: a.Say(`Đọc nhật ký của từng địa phương một lần và cho biết: dấu hiệu cần kiểm tra (đơn vị nào, từ bao giờ, bao nhiêu giờ làm việc, mục nào
trong nhật ký), việc đáng biểu dương, tình hình giải quyết hồ sơ, tỷ lệ đúng hạn kèm mẫu số, và những gì nhật ký không đo được.
Một dấu hiệu không phải là kết luận. Ngày trong --from và --to được tính cả ngày.
--indicators TỆP tìm bằng bộ chỉ số khác trên cùng nhật ký. --not-mine kể từng hồ sơ: giờ họ xử lý và giờ người khác xử lý.`,
			`Reads the log of each district once and tells what is to be explained (which unit, since when, how much working time was lost, by
which entries), what deserves praise, what became of the cases, the rates on time with their denominators, and what no journal shows.
A finding accuses nobody: it is to be explained. A date in --from and --to counts whole.
--indicators FILE looks for something else in the same journals. --not-mine tells of each case the time they had it, and the time they did not.`),
		Example: "  motcua report --db city.db\n" +
			"  motcua report --from 2026-12-01 --to 2026-12-31 --format csv > thang-12.csv\n" +
			"  motcua report --not-mine kinh-te",
		Args: cobra.NoArgs,
		PreRunE: func(c *cobra.Command, _ []string) (err error) {
			if a.JSON && c.Flags().Changed("format") && r.format != "json" {
				return cli.BadInput("--json và --format %s không đi cùng nhau", "--json and --format %s do not go together", r.format)
			}
			a.JSON = a.JSON || r.format == "json"
			if r.indicators != "" {
				r.Indicators, err = loadIndicators(r.indicators)
			}
			return err
		},
		RunE: a.query(&r.at, r.run),
	}
	f := a.Flags(c)
	f.Add(&r.District, "--district DISTRICT", "chỉ địa phương này", "this district only")
	f.Add(&r.Unit, "--unit UNIT", "chỉ hồ sơ và dấu hiệu của đơn vị này", "cases and findings of this unit only")
	f.Add(&r.Procedure, "--procedure PROCEDURE", "chỉ thủ tục này", "this procedure only")
	f.Add(&r.From, "--from TIME", "từ ngày hoặc thời điểm này (mặc định: từ đầu)", "from this date or instant on (default: the beginning)")
	f.Add(&r.To, "--to TIME", "đến ngày hoặc thời điểm này (mặc định: bây giờ)", "until this date or instant (default: now)")
	f.Add(&r.indicators, "--indicators NAME|FILE", "TỆP bộ chỉ số dùng thay bộ của địa phương", "FILE of indicators in place of the district's own")
	f.Choice(&r.format, "--format text|csv|json", "text, csv hoặc json", "text, csv or json")
	f.Choice(&r.failOn, "--fail-on serious|warning|note", "thoát với 1 nếu có dấu hiệu từ mức này: serious, warning, note",
		"exit 1 when something this grave is found: serious, warning, note")
	f.Range(&r.MinCases, 1, cli.Unlimited, "--min-cases N", "chỉ xếp hạng đơn vị có ít nhất N hồ sơ", "rank units with at least N cases only")
	f.Range(&r.Top, 0, cli.Unlimited, "--top N", "bản chữ: số dòng của mỗi danh sách", "text: lines of each list")
	f.Add(&r.All, "--all", "bản chữ: mọi dấu hiệu, kể cả đang chờ đơn vị trả lời", "text: every finding, also one that waits for the unit's answer")
	f.Add(&r.Owner, "--not-mine UNIT|OFFICER", "ĐƠN VỊ hoặc NGƯỜI: từng hồ sơ, giờ họ xử lý và giờ người khác xử lý",
		"UNIT or OFFICER: of each case, the time they had it and the time they did not")
	f.Add(&r.Network, "--network", "hồ sơ luân chuyển giữa các đơn vị thế nào", "how work goes between units")
	f.Add(&r.Designed, "--include-designed", "kể cả vòng đi lại mà thủ tục đã thiết kế sẵn", "show rounds, too, that the procedure designs in")
	addAsOfFlag(f, &r.at)
	c.MarkFlagsMutuallyExclusive("not-mine", "network")
	return c
}

func (r *report) run(ctx context.Context, s *session, _ []string) error {
	a := s.app
	if err := s.resolveFilters(ctx, &r.District, &r.Procedure, new(""), &r.Unit, new("")); err != nil {
		return err
	}
	if s.resolve(ctx, engine.NounUnit, engine.Scope{District: r.District}, &r.Owner) != nil { // --not-mine takes an officer, too
		if err := s.ResolveOfficer(ctx, &r.District, &r.Owner); err != nil {
			return err
		}
	}
	r.Progress = func(district string) func(int) {
		bar := a.Progress(-1, a.Say("đọc nhật ký ", "reading the log of ")+district)
		return func(n int) {
			if n == 0 {
				bar.Done()
			}
			bar.Set(n)
		}
	}
	doc, err := view.ShowReport(ctx, s.Engine, a.Lang, r.ReportQuery)
	if err != nil {
		return err
	}
	if r.format == "csv" {
		err = doc.WriteCSV(a.Out)
	} else {
		err = a.Print(doc)
	}
	if err == nil && r.failOn != "" && doc.HasFindings(indicator.Severity(r.failOn)) {
		return cli.ErrRejected
	}
	return err
}
