package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/adapters/eventlog/figures"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view/thread"
)

// logAnalyse is `motcua log analyse` with its flags.
type logAnalyse struct {
	a                                            *app
	file                                         string
	units                                        []string
	actor, activity, lifecycle, missing, order   string
	calendar, oneCase, caseColumn, timeColumn    string
	timeFormat                                   string
	offset, office                               calendar.Offset // of times that bear none, of the calendar
	mapFile, casesFile, findingsFile, indicators string
	minEdge, top                                 int
	draw                                         bool
	givenUnits, givenCase, givenAt               bool
}

func logAnalyseCmd(a *app) *cobra.Command {
	l := &logAnalyse{a: a}
	cmd := &cobra.Command{
		Use: a.Say("analyse TỆP", "analyse FILE"),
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
	fl := cmd.Flags()
	fl.StringArrayVar(&l.units, "unit", nil, a.Say("KHOÁ của đơn vị, hoặc tên trong bảng ánh xạ; lặp lại được", "KEY of the unit, or a name of the mapping file; repeatable"))
	fl.StringVar(&l.actor, "actor", "", a.Say("KHOÁ của người làm: đo thêm theo người, ở mục actors", "KEY of the person: measured, too, under actors"))
	fl.StringVar(&l.activity, "activity", "", a.Say("KHOÁ của việc làm (mặc định concept:name)", "KEY of the activity (default concept:name)"))
	fl.StringVar(&l.lifecycle, "lifecycle", "", a.Say("chỉ đếm việc lặp lại trên chuyển tiếp này", "count repetition on this transition only"))
	fl.StringVar(&l.missing, "missing", "skip", a.Say("sự kiện không có đơn vị: skip, break hoặc own", "events without a unit: skip, break or own"))
	fl.StringVar(&l.order, "order", "time", a.Say("thứ tự sự kiện: file hoặc time", "order of events: file or time"))
	fl.IntVar(&l.minEdge, "min-edge", 1, a.Say("nhóm quay vòng: chỉ kể cặp có ít nhất N bàn giao", "circles: count pairs with at least N handovers"))
	fl.StringVar(&l.calendar, "calendar", "", a.Say("lịch để tính giờ làm việc (mặc định: của bảng ánh xạ, hoặc weekdays)", "calendar by which working time counts (default: the mapping's, or weekdays)"))
	fl.StringVar(&l.oneCase, "case", "", a.Say("chỉ hồ sơ này, kể từng lượt", "this case only, told visit by visit"))
	fl.StringVar(&l.oneCase, "thread", "", a.Say("vẽ đường đi của HỒ SƠ này qua các đơn vị, dạng SVG", "draw the way of this CASE through the units, as SVG"))
	cmd.MarkFlagsMutuallyExclusive("thread", "case")
	fl.IntVar(&l.top, "top", 10, a.Say("bản chữ: số dòng của mỗi danh sách", "text: lines of each list"))
	fl.StringVar(&l.caseColumn, "case-column", "", a.Say("CSV: cột của hồ sơ (mặc định case:concept:name); OCEL: loại đối tượng (mặc định case, hoặc loại duy nhất)", "CSV: column of the case (default case:concept:name); OCEL: type of object (default case, or the only one)"))
	fl.StringVar(&l.timeColumn, "time-column", "", a.Say("CSV: cột thời điểm (mặc định time:timestamp); không ghi múi giờ là UTC", "CSV: column of the time (default time:timestamp); without an offset it is UTC"))
	fl.StringVar(&l.timeFormat, "time-format", "", a.Say("CSV: cách ghi ngày, như dd/mm/yyyy hay mm/dd/yyyy (mặc định: xét cả cột, ngày trước tháng)", "CSV: how dates are written, as dd/mm/yyyy or mm/dd/yyyy (default: by the whole column, day before month)"))
	fl.StringVar(&l.mapFile, "map", "", a.Say("TỆP ánh xạ nói điều các cờ không nói được", "mapping FILE that says what flags cannot"))
	fl.StringVar(&l.casesFile, "cases", "", a.Say("ghi TỆP CSV, mỗi hồ sơ và cách đọc đơn vị một dòng", "write a CSV FILE, a row for each case and unit reading"))
	fl.StringVar(&l.findingsFile, "findings", "", a.Say("ghi TỆP, mỗi chỗ đáng xem một dòng JSON", "write a FILE, a line of JSON for each place worth a look"))
	fl.StringVar(&l.indicators, "indicators", "logs", a.Say("bộ chỉ số, hay TỆP, theo đó --findings tìm", "framework, or FILE, by which --findings looks"))
	cmd.RunE = func(c *cobra.Command, args []string) error {
		l.file = args[0]
		l.givenUnits = fl.Changed("unit")
		l.draw = fl.Changed("thread")
		l.givenCase, l.givenAt = l.draw || fl.Changed("case"), fl.Changed("time-column")
		if l.draw && a.JSON {
			return cli.BadInput("--thread vẽ hình, không dùng cùng --json; --case --json kể cùng đường đi đó", "--thread draws a picture and does not go with --json; --case --json tells the same way")
		}
		return l.run()
	}
	return cmd
}

// run reads the log once, case by case, and prints what was counted.
func (l *logAnalyse) run() error {
	o, r, err := l.options()
	if err != nil {
		return err
	}
	rows, err := newCaseRows(l.casesFile, o.Units)
	if err != nil {
		return err
	}
	defer rows.discard()
	if rows != nil {
		o.Row = rows.add
	}
	findings, err := newFindingLines(l.findingsFile)
	if err != nil {
		return err
	}
	defer findings.discard()
	if findings != nil {
		o.Finding = findings.add
		if o.Indicators, err = loadIndicators(l.indicators); err != nil {
			return err
		}
	}
	analysis := figures.New(o)
	log, err := l.read(r, analysis, &o)
	if err != nil {
		return err
	}
	var dropped []string
	if !l.givenUnits && len(o.Units) == 1 && o.Units[0].Name == usual && !log.Has(usual) {
		dropped = append(dropped, usual)
	}
	f := analysis.Figures(l.file, dropped...)
	f.Orphans = log.Orphans()
	f.Dates = log.Dates()
	if f.Times.Unreadable > f.Times.Read {
		says := f.Times.First.Text()
		return cli.BadInput(l.file+": "+says.VI+"; với CSV, --time-format nêu cách ghi ngày, như dd/mm/yyyy",
			l.file+": "+says.EN+"; for CSV, --time-format says how dates are written, as in dd/mm/yyyy")
	}
	if l.givenCase && f.Cases == 0 {
		return cli.BadInput("nhật ký không có hồ sơ "+cli.Quote(l.oneCase), "the log has no case "+cli.Quote(l.oneCase))
	}
	if err := rows.finish(len(dropped) == 0); err != nil {
		return err
	}
	if err := findings.finish(); err != nil {
		return err
	}
	if f.Times.First != nil {
		fmt.Fprintln(l.a.Err, l.file+": "+f.Times.First.Text().In(l.a.Lang))
	}
	if l.draw {
		way := f.Details[0].Thread(o.Units[0].Name, l.a.Lang)
		if len(way.Segments) == 0 {
			return cli.BadInput("hồ sơ "+cli.Quote(l.oneCase)+" không có sự kiện nào có cả thời điểm và đơn vị", "case "+cli.Quote(l.oneCase)+" has no event with both a time and a unit")
		}
		_, err := fmt.Fprint(l.a.Out, thread.Standalone(thread.Draw(&way, o.Calendar, thread.Wide, l.a.Lang), console.Fonts()))
		return err
	}
	return l.a.Print(figures.Page{Figures: f, Top: l.top, Missing: policies[l.missing], FileOrder: l.order == "file", Offset: l.offset, Office: l.office})
}

// read streams the log through the analysis, and refuses keys that it does
// not have.
func (l *logAnalyse) read(r eventlog.Options, analysis *figures.Analysis, o *figures.Options) (eventlog.Log, error) {
	in, size, err := l.a.OpenInput(l.file)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	bar := l.a.ByteProgress(size, l.a.Say("đọc nhật ký", "reading the log"))
	defer bar.Done()
	log, format, err := eventlog.Open(bar.Reader(in), l.file, r)
	if err != nil {
		return nil, inFile(l.file, err)
	}
	if format == eventlog.XES && l.caseColumn != "" {
		return nil, cli.BadInput("--case-column chỉ dùng cho CSV và OCEL", "--case-column is for CSV and OCEL")
	}
	for trace, err := range log.Traces() {
		if err != nil {
			return nil, inFile(l.file, err)
		}
		if err := analysis.Add(trace); err != nil {
			return nil, err
		}
	}
	return log, l.known(log, format, o)
}

// known refuses keys that were asked for and that no event has.
func (l *logAnalyse) known(log eventlog.Log, format eventlog.Format, o *figures.Options) error {
	has := func(key string) bool {
		return log.Has(key) || l.mapFile != "" && strings.HasPrefix(key, "case:")
	}
	var unknown []string
	for _, r := range o.Units {
		if (l.givenUnits || r.Name != usual) && !slices.ContainsFunc(r.From, has) {
			unknown = append(unknown, r.From...)
		}
	}
	for _, key := range []string{l.activity, l.actor, l.timeColumn, o.Deadline} {
		if key != "" && !has(key) {
			unknown = append(unknown, key)
		}
	}
	if format == eventlog.CSV && l.timeColumn == "" && !o.FileOrder && !has(o.Instant) {
		unknown = append(unknown, o.Instant) // every order would be made up
	}
	if len(unknown) == 0 {
		return nil
	}
	for i, key := range unknown {
		unknown[i] = cli.Quote(key)
	}
	asked, there := strings.Join(unknown, ", "), strings.Join(log.Keys(), ", ")
	return cli.BadInput(l.file+": sự kiện không có khóa "+asked+"; nhật ký có: "+there, l.file+": events have no key "+asked+"; the log has: "+there)
}

// policies are the values of --missing.
var policies = map[string]figures.MissingPolicy{"skip": figures.Skip, "break": figures.Break, "own": figures.Own}

// options turns flags and mapping file into what figures and readers take.
func (l *logAnalyse) options() (figures.Options, eventlog.Options, error) {
	o, r := figures.Options{MinEdge: l.minEdge, Repeats: l.lifecycle, FileOrder: l.order == "file"}, eventlog.Options{SkipTimes: true}
	policy, ok := policies[l.missing]
	switch {
	case !ok:
		return o, r, cli.BadInput("--missing phải là skip, break hoặc own", "--missing must be skip, break or own")
	case l.order != "time" && l.order != "file":
		return o, r, cli.BadInput("--order phải là file hoặc time", "--order must be file or time")
	case l.minEdge < 1:
		return o, r, cli.BadInput("--min-edge phải từ 1 trở lên", "--min-edge must be at least 1")
	case l.top < 0:
		return o, r, cli.BadInput("--top phải từ 0 trở lên", "--top must be at least 0")
	}
	o.Missing = policy
	m, err := l.mapping()
	if err != nil {
		return o, r, err
	}
	if o.Calendar, err = logCalendar(l.calendar, m); err != nil {
		return o, r, err
	}
	l.office = o.Calendar.Offset()
	if m != nil {
		o.Activity, o.Instant, o.Lifecycle, o.Transitions, o.Deadline = m.Activity, m.Instant, m.Lifecycle, m.Transitions, m.Deadline
		r.Case = m.Case
		r.Dates = m.Dates
		if m.Offset != nil {
			l.offset, o.Local = *m.Offset, *m.Offset
		}
	}
	if l.timeFormat != "" {
		order, ok := eventlog.ParseDateOrder(l.timeFormat)
		if !ok {
			return o, r, cli.BadInput("--time-format phải nêu ngày, tháng và năm, như dd/mm/yyyy", "--time-format must have day, month and year, as in dd/mm/yyyy")
		}
		r.Dates = &order
	}
	if l.activity != "" {
		o.Activity = []string{l.activity}
	}
	if l.givenAt {
		o.Instant = l.timeColumn
	}
	if l.caseColumn != "" {
		r.Case = l.caseColumn
	}
	if l.givenCase {
		o.Only = &l.oneCase
	}
	o.Units = l.readings(m)
	if l.actor != "" {
		o.Actors = []eventlog.UnitRule{figures.AttributeRule(l.actor)}
	}
	r.Only, r.Deadline = o.Attributes(), o.Deadline
	r.Instant = l.timeColumn
	if m != nil && !l.givenAt && m.Instant != "time:timestamp" {
		r.Instant = m.Instant
	}
	return o, r, nil
}

// usual is the key of the unit when none is given.
const usual = "org:group"

// readings are those asked for, each once: a name of the mapping file before a
// key of the log. Without --unit they are those of the mapping file, and
// without that the usual key.
func (l *logAnalyse) readings(m *eventlog.Mapping) []eventlog.UnitRule {
	if !l.givenUnits && m != nil && len(m.Units) > 0 {
		return m.Units
	}
	if !l.givenUnits {
		return []eventlog.UnitRule{figures.AttributeRule(usual)}
	}
	var rules []eventlog.UnitRule
	for _, name := range l.units {
		if slices.ContainsFunc(rules, func(r eventlog.UnitRule) bool { return r.Name == name }) {
			continue
		}
		rule := figures.AttributeRule(name)
		if m != nil {
			if i := slices.IndexFunc(m.Units, func(r eventlog.UnitRule) bool { return r.Name == name }); i >= 0 {
				rule = m.Units[i]
			}
		}
		rules = append(rules, rule)
	}
	return rules
}

// mapping reads the mapping file; nil when there is none.
func (l *logAnalyse) mapping() (*eventlog.Mapping, error) {
	if l.mapFile == "" {
		return nil, nil
	}
	b, err := os.ReadFile(l.mapFile)
	if err != nil {
		return nil, cli.ReadError(l.mapFile, err)
	}
	return eventlog.ParseAnalysisMapping(l.mapFile, b)
}
