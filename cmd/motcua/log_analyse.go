package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/adapters/eventlog/figures"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/view/thread"
)

// logAnalyse is `motcua log analyse`. Flags that need no parsing are bound to the request directly.
type logAnalyse struct {
	*app
	request                                      figures.Request
	missing, order, timeColumn, timeFormat       string
	calendar, oneCase                            string
	mapFile, casesFile, findingsFile, indicators string
	drawThread                                   bool
}

func logAnalyseCmd(a *app) *cobra.Command {
	l := &logAnalyse{app: a, request: figures.Request{Top: 10}, missing: "skip", order: "time", indicators: "logs"}
	l.request.MinEdge = 1
	cmd := &cobra.Command{
		Use: "analyse FILE",
		Short: a.Say("Đo hồ sơ chuyền qua chuyền lại và nằm chờ trong nhật ký của hệ thống khác",
			"Measure how cases of a foreign log go round between units, and wait"),
		Long: a.Say(`Đọc nhật ký XES, CSV hoặc OCEL 2.0 (JSON), nén gzip hay không; - là đầu vào chuẩn.
Sự kiện xếp theo thời điểm, bằng nhau thì theo tệp. Các sự kiện liền nhau của một đơn vị là một lượt; bàn giao là sang đơn vị khác;
quay lại là lượt của đơn vị đã từng giữ; chuyền qua chuyền lại là A-B-A. Đó là số đo, không phải lời buộc tội: thủ tục có thể đòi như vậy.
Không nêu --unit thì dùng org:group nếu nhật ký có. --top chỉ rút gọn bản chữ; JSON luôn đủ. --findings kể từng chỗ với sự kiện
chứng minh, mỗi dòng một đối tượng JSON, như trong nhật ký của chính motcua: ping-pong, cycle, hot-potato, idle.`,
			`Reads a log in XES, CSV or OCEL 2.0 (JSON), compressed with gzip or not; - is standard input.
Events are taken in order of time, ties as in the file. Events of one unit in a row are one visit; a handover is a step to another unit;
a return is a visit of a unit that held the case before; ping-pong is A-B-A. These are measures, not charges: the procedure may ask for it.
Without --unit it is org:group, if the log has that. --top shortens the text only; JSON is complete. --findings tells each place with the
events that prove it, a JSON object a line, as it is found in motcua's own journals: ping-pong, cycle, hot-potato, idle.`),
		Example: "  motcua log analyse receipt.xes.gz --unit org:group --unit org:resource --missing own\n" +
			"  motcua log analyse cases.csv --case-column id --activity step --time-column at --unit office --cases out.csv",
		Args: cobra.ExactArgs(1),
	}
	fl := a.Flags(cmd)
	fl.Add(&l.request.UnitNames, "--unit KEY", "KHOÁ của đơn vị, hoặc tên trong bảng ánh xạ; lặp lại được",
		"KEY of the unit, or a name of the mapping file; repeatable")
	fl.Add(&l.request.ActorKey, "--actor KEY", "KHOÁ của người làm: đo thêm theo người, ở mục actors", "KEY of the person: measured, too, under actors")
	fl.Add(&l.request.ActivityKey, "--activity KEY", "KHOÁ của việc làm (mặc định concept:name)", "KEY of the activity (default concept:name)")
	fl.Add(&l.request.Repeats, "--lifecycle VALUE", "chỉ đếm việc lặp lại trên chuyển tiếp này", "count repetition on this transition only")
	fl.Choice(&l.missing, "--missing skip|break|own", "sự kiện không có đơn vị: skip, break hoặc own", "events without a unit: skip, break or own")
	fl.Choice(&l.order, "--order file|time", "thứ tự sự kiện: file hoặc time", "order of events: file or time")
	fl.Range(&l.request.MinEdge, 1, cli.Unlimited, "--min-edge N", "nhóm quay vòng: chỉ kể cặp có ít nhất N bàn giao", "circles: count pairs with at least N handovers")
	fl.Add(&l.calendar, "--calendar NAME|FILE", "lịch để tính giờ làm việc (mặc định: của bảng ánh xạ, hoặc weekdays)",
		"calendar by which working time counts (default: the mapping's, or weekdays)")
	fl.Add(&l.oneCase, "--case CASE", "chỉ hồ sơ này, kể từng lượt", "this case only, told visit by visit")
	fl.Add(&l.oneCase, "--thread CASE", "vẽ đường đi của HỒ SƠ này qua các đơn vị, dạng SVG", "draw the way of this CASE through the units, as SVG")
	cmd.MarkFlagsMutuallyExclusive("thread", "case")
	fl.Range(&l.request.Top, 0, cli.Unlimited, "--top N", "bản chữ: số dòng của mỗi danh sách", "text: lines of each list")
	fl.Add(&l.request.CaseColumn, "--case-column COLUMN", "CSV: cột của hồ sơ (mặc định case:concept:name); OCEL: loại đối tượng (mặc định case, hoặc loại duy nhất)",
		"CSV: column of the case (default case:concept:name); OCEL: type of object (default case, or the only one)")
	fl.Add(&l.timeColumn, "--time-column COLUMN", "CSV: cột thời điểm (mặc định time:timestamp); không ghi múi giờ là UTC",
		"CSV: column of the time (default time:timestamp); without an offset it is UTC")
	fl.Add(&l.timeFormat, "--time-format FORMAT", "CSV: cách ghi ngày, như dd/mm/yyyy hay mm/dd/yyyy (mặc định: xét cả cột, ngày trước tháng)",
		"CSV: how dates are written, as dd/mm/yyyy or mm/dd/yyyy (default: by the whole column, day before month)")
	fl.Add(&l.mapFile, "--map FILE", "TỆP ánh xạ nói điều các cờ không nói được", "mapping FILE that says what flags cannot")
	fl.Add(&l.casesFile, "--cases FILE", "ghi TỆP CSV, mỗi hồ sơ và cách đọc đơn vị một dòng", "write a CSV FILE, a row for each case and unit reading")
	fl.Add(&l.findingsFile, "--findings FILE", "ghi TỆP, mỗi chỗ đáng xem một dòng JSON", "write a FILE, a line of JSON for each place worth a look")
	fl.Add(&l.indicators, "--indicators NAME|FILE", "bộ chỉ số, hay TỆP, theo đó --findings tìm", "framework, or FILE, by which --findings looks")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if err := l.parseFlags(args[0], cmd.Flags().Changed); err != nil {
			return err
		}
		return l.run()
	}
	return cmd
}

var missingPolicies = map[string]figures.MissingPolicy{"skip": figures.Skip, "break": figures.Break, "own": figures.Own}

// parseFlags checks the flags and completes the request.
func (l *logAnalyse) parseFlags(file string, changed func(flag string) bool) (err error) {
	r := &l.request
	l.drawThread = changed("thread")
	if l.drawThread && l.JSON {
		return cli.BadInput("--thread vẽ hình, không dùng cùng --json; --case --json kể cùng đường đi đó",
			"--thread draws a picture and does not go with --json; --case --json tells the same way")
	}
	r.File, r.Missing, r.FileOrder = file, missingPolicies[l.missing], l.order == "file"
	if l.drawThread || changed("case") {
		r.Only = &l.oneCase
	}
	if changed("time-column") {
		r.TimeColumn = &l.timeColumn
	}
	if l.mapFile != "" {
		b, err := cli.ReadFile(l.mapFile)
		if err != nil {
			return err
		}
		if r.Mapping, err = eventlog.ParseAnalysisMapping(l.mapFile, b); err != nil {
			return err
		}
	}
	if r.Calendar, err = logCalendar(l.calendar, r.Mapping); err != nil || l.timeFormat == "" {
		return err
	}
	order, ok := eventlog.ParseDateOrder(l.timeFormat)
	if !ok {
		return cli.BadInput("--time-format phải nêu ngày, tháng và năm, như dd/mm/yyyy",
			"--time-format must have day, month and year, as in dd/mm/yyyy")
	}
	r.Dates = &order
	return nil
}

func (l *logAnalyse) run() error {
	page, err := l.analyseWithFindings()
	if err != nil {
		return err
	}
	if unreadable := page.Times.First; unreadable != nil {
		fmt.Fprintln(l.Err, l.request.File+": "+unreadable.Text().In(l.Lang))
	}
	if !l.drawThread {
		return l.Print(page)
	}
	path := page.Details[0].Thread(l.request.UnitRules()[0].Name, l.Lang)
	if len(path.Segments) == 0 {
		return cli.BadInput("hồ sơ %q không có sự kiện nào có cả thời điểm và đơn vị",
			"case %q has no event with both a time and a unit", l.oneCase)
	}
	_, err = fmt.Fprint(l.Out, thread.Standalone(thread.Draw(&path, l.request.Calendar, thread.Wide, l.Lang), console.Fonts()))
	return err
}

// analyseWithFindings streams findings to the file of --findings, if there is one, while the log is analysed.
func (l *logAnalyse) analyseWithFindings() (page figures.Page, err error) {
	if l.findingsFile == "" {
		return l.analyseWithCases()
	}
	err = cli.WriteFile(l.findingsFile, func(w io.Writer) (err error) {
		lines := cli.NewJSONEncoder(w)
		l.request.Finding = func(f figures.Finding) error { return cli.WriteError(l.findingsFile, lines.Encode(f)) }
		if l.request.Indicators, err = loadIndicators(l.indicators); err != nil {
			return err
		}
		page, err = l.analyseWithCases()
		return err
	})
	return page, err
}

// analyseWithCases analyses the log and writes the file of --cases, if there is one.
func (l *logAnalyse) analyseWithCases() (figures.Page, error) {
	if l.casesFile == "" {
		return l.analyse()
	}
	var table figures.CaseTable
	for _, rule := range l.request.UnitRules() {
		spool, err := cli.NewSpool()
		if err != nil {
			return figures.Page{}, err
		}
		defer spool.Discard()
		table.AddRule(rule.Name, spool)
	}
	l.request.Row = func(rule int, row figures.Row) error { return cli.WriteError(l.casesFile, table.AddRow(rule, row)) }
	page, err := l.analyse()
	if err != nil {
		return page, err
	}
	return page, cli.WriteFile(l.casesFile, func(w io.Writer) error { return cli.WriteError(l.casesFile, table.Write(w, page.Figures)) })
}

func (l *logAnalyse) analyse() (page figures.Page, err error) {
	r := &l.request
	in, size, err := l.OpenInput(r.File)
	if err != nil {
		return page, err
	}
	defer in.Close()
	bar := l.ByteProgress(size, l.Say("đọc nhật ký", "reading the log"))
	defer bar.Done()
	log, format, err := eventlog.Open(bar.Reader(in), r.File, r.ReadOptions())
	if err != nil {
		return page, logError(r.File, err)
	}
	if format == eventlog.XES && r.CaseColumn != "" {
		return page, cli.BadInput("--case-column chỉ dùng cho CSV và OCEL", "--case-column is for CSV and OCEL")
	}
	if page, err = r.Analyse(log, format); err != nil {
		return page, logError(r.File, err)
	}
	if r.Only != nil && page.Cases == 0 {
		return page, cli.BadInput("nhật ký không có hồ sơ %q", "the log has no case %q", l.oneCase)
	}
	return page, nil
}
