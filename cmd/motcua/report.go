package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/view"
)

func reportCmd(a *app) *cobra.Command {
	var when asOfFlags
	var indicators, failOn string
	q, format := view.ReportQuery{MinCases: 20, Top: 3}, "text"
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
	}
	f := a.Flags(c)
	f.Add(&q.District, "--district DISTRICT", "chỉ địa phương này", "this district only")
	f.Add(&q.Unit, "--unit UNIT", "chỉ hồ sơ và dấu hiệu của đơn vị này", "cases and findings of this unit only")
	f.Add(&q.Procedure, "--procedure PROCEDURE", "chỉ thủ tục này", "this procedure only")
	f.Add(&q.From, "--from TIME", "từ ngày hoặc thời điểm này (mặc định: từ đầu)", "from this date or instant on (default: the beginning)")
	f.Add(&q.To, "--to TIME", "đến ngày hoặc thời điểm này (mặc định: bây giờ)", "until this date or instant (default: now)")
	f.Add(&indicators, "--indicators NAME|FILE", "TỆP bộ chỉ số dùng thay bộ của địa phương", "FILE of indicators in place of the district's own")
	f.Choice(&format, "--format text|csv|json", "text, csv hoặc json", "text, csv or json")
	f.Choice(&failOn, "--fail-on serious|warning|note", "thoát với 1 nếu có dấu hiệu từ mức này: serious, warning, note",
		"exit 1 when something this grave is found: serious, warning, note")
	f.Range(&q.MinCases, 1, cli.Unlimited, "--min-cases N", "chỉ xếp hạng đơn vị có ít nhất N hồ sơ", "rank units with at least N cases only")
	f.Range(&q.Top, 0, cli.Unlimited, "--top N", "bản chữ: số dòng của mỗi danh sách", "text: lines of each list")
	f.Add(&q.All, "--all", "bản chữ: mọi dấu hiệu, kể cả đang chờ đơn vị trả lời", "text: every finding, also one that waits for the unit's answer")
	f.Add(&q.Owner, "--not-mine UNIT|OFFICER", "ĐƠN VỊ hoặc NGƯỜI: từng hồ sơ, giờ họ xử lý và giờ người khác xử lý",
		"UNIT or OFFICER: of each case, the time they had it and the time they did not")
	f.Add(&q.Network, "--network", "hồ sơ luân chuyển giữa các đơn vị thế nào", "how work goes between units")
	f.Add(&q.Designed, "--include-designed", "kể cả vòng đi lại mà thủ tục đã thiết kế sẵn", "show rounds, too, that the procedure designs in")
	when.addAt(a, c)
	c.MarkFlagsMutuallyExclusive("not-mine", "network")
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		switch {
		case a.JSON && c.Flags().Changed("format") && format != "json":
			return cli.BadInput("--json và --format %s không đi cùng nhau", "--json and --format %s do not go together", format)
		case indicators != "":
			if q.Indicators, err = loadIndicators(indicators); err != nil {
				return err
			}
		}
		a.JSON = a.JSON || format == "json"
		q.Progress = func(district string) func(int) {
			bar := a.Progress(-1, a.Say("đọc nhật ký ", "reading the log of ")+district)
			return func(n int) {
				if n == 0 {
					bar.Done()
				}
				bar.Set(n)
			}
		}
		return a.openAsOf(c.Context(), &when, func(s *session) error {
			none := ""
			if err := s.resolveFilters(c.Context(), &q.District, &q.Procedure, &none, &q.Unit, &none); err != nil {
				return err
			}
			if err := s.resolveOwner(c.Context(), &q.District, &q.Owner); err != nil {
				return err
			}
			doc, err := view.ShowReport(c.Context(), s.Engine, a.Lang, q)
			if err != nil {
				return err
			}
			if format == "csv" {
				err = doc.WriteCSV(a.Out)
			} else {
				err = a.Print(doc)
			}
			if err == nil && failOn != "" && doc.HasFindings(indicator.Severity(failOn)) {
				return cli.ErrRejected
			}
			return err
		})
	}
	return c
}

// resolveOwner resolves the value of --not-mine as a unit, or else as an officer.
func (s *session) resolveOwner(ctx context.Context, district, typed *string) error {
	unit := *typed
	if s.resolve(ctx, engine.NounUnit, engine.Scope{District: *district}, &unit) == nil {
		*typed = unit
		return nil
	}
	return s.ResolveOfficer(ctx, district, typed)
}
