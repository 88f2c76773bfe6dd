package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/view"
)

func caseListCmd(a *app) *cobra.Command {
	var f listFlags
	var sample sampleFlags
	c := &cobra.Command{
		Use:   "list",
		Short: a.Say("Danh sách hồ sơ: ai đang xử lý, thời hạn", "List cases with their holders and deadlines"),
		Example: `  motcua case list --overdue
  motcua case list --open --unit ho-tich --order due --limit 20
  motcua case list --sample 20 --seed ` + a.Say(`"xổ số 03/12: 48213"`, `"lottery 03/12: 48213"`) + ` --seal seal.txt`,
		Args: cobra.NoArgs,
		PreRunE: func(c *cobra.Command, _ []string) (err error) {
			f.Sample, err = sample.parse(c)
			return err
		},
		RunE: a.query(&f.at, f.list),
	}
	f.add(a, c)
	sample.add(a, c)
	return c
}

func caseMineCmd(a *app) *cobra.Command {
	var f listFlags
	c := &cobra.Command{
		Use: "mine",
		Short: a.Say("Việc của tôi: đang xử lý, chưa phân công, làm thay, đang chờ; hạn gần nhất trước",
			"List an officer's work: held, unclaimed, covered for others and waiting"),
		Example: "  motcua case mine --as nga",
		Args:    cobra.NoArgs,
		RunE:    a.query(&f.at, f.list),
	}
	a.Flags(c).Require(&f.Mine, "--as OFFICER", "công chức nào", "List the work of this officer")
	f.add(a, c)
	return c
}

func caseFindCmd(a *app) *cobra.Command {
	f := listFlags{Query: engine.Query{Limit: 20}}
	c := &cobra.Command{
		Use: "find QUERY",
		Short: a.Say("Tìm theo mã hồ sơ (phần cuối là đủ), tên người nộp không dấu, số định danh, điện thoại",
			"Find cases by number, or by the applicant's name, identity number or telephone"),
		Example: `  motcua case find 0001
  motcua case find nguyen van a`,
		Args: cobra.MinimumNArgs(1),
		RunE: a.query(&f.at, f.list),
	}
	a.Flags(c).Add(&f.viewer, "--as OFFICER", "chỉ hiện hồ sơ và tên người nộp mà người này được xem (bỏ trống: tất cả)",
		"Show only the cases and names that this officer may see (default: all)")
	f.add(a, c)
	return c
}

// listFlags are the flags of every verb that lists cases.
type listFlags struct {
	engine.Query
	district, at string
	viewer       string // the officer who searches; "" is the database's operator, who sees everything
	dates        engine.DateFilters
}

// list is the action of all three verbs. Its arguments, if any, are the text to search for.
func (f *listFlags) list(ctx context.Context, s *session, args []string) error {
	f.Text = strings.Join(args, " ")
	err := s.within(ctx, &f.district)
	if err == nil && f.dates != (engine.DateFilters{}) {
		var zone calendar.Zone
		if zone, err = s.engine.Zone(ctx, f.district); err == nil {
			err = f.dates.Apply(&f.Query, zone)
		}
	}
	if err == nil && f.viewer != "" {
		err = s.viewAs(ctx, f.district, f.viewer)
	}
	if err != nil {
		return err
	}
	doc, err := s.Cases(ctx, f.Query)
	if err != nil {
		return err
	}
	next := doc.Next
	if next == nil || s.app.JSON {
		return s.printAsOf(doc, doc.AsOf)
	}
	doc.Next = nil // the cursor is printed with its flag instead
	if err := s.printAsOf(doc, doc.AsOf); err != nil {
		return err
	}
	_, err = fmt.Fprintf(s.app.Out, "%s: --after %q\n", s.app.Say("Còn nữa", "More results"), *next)
	return err
}

func (f *listFlags) add(a *app, c *cobra.Command) {
	p := a.Flags(c)
	p.Add(&f.district, "--district DISTRICT", "chỉ của địa phương này", "Filter by district")
	p.Add(&f.Procedure, "--procedure PROCEDURE", "chỉ của thủ tục này", "Filter by procedure")
	p.Add(&f.State, "--state STATE", "chỉ ở trạng thái này", "Filter by state")
	p.Add(&f.Outcome, "--outcome OUTCOME", "chỉ hồ sơ có kết quả này", "Filter by outcome")
	p.Add(&f.Unit, "--unit UNIT", "chỉ đơn vị này đang xử lý", "Filter by the unit that holds the case")
	p.Add(&f.Officer, "--officer OFFICER", "chỉ người này đang xử lý", "Filter by the officer who holds the case")
	p.Add((*string)(&f.WaitsFor), "--waits-for KIND", "chỉ hồ sơ đang chờ: applicant, agency, child, date, program",
		"Filter by what the case waits for: applicant, agency, child, date or program")
	p.Add(&f.Task, "--task TASK", "chỉ hồ sơ đang chờ chương trình làm tác vụ này", "Filter by the task that a program owes the case")
	p.Add(&f.Open, "--open", "chỉ hồ sơ đang giải quyết", "Show only open cases")
	p.Add(&f.Ended, "--ended", "chỉ hồ sơ đã kết thúc", "Show only ended cases")
	p.Add(&f.Overdue, "--overdue", "chỉ hồ sơ quá hạn", "Show only overdue cases")
	p.Add(&f.Suspended, "--suspended", "chỉ hồ sơ tạm đình chỉ", "Show only suspended cases")
	p.Add(&f.Circulating, "--circulating", "chỉ hồ sơ đang luân chuyển lòng vòng", "Show only open cases in which work came back")
	p.Add((*string)(&f.Settled), "--settled PERIOD", "chỉ hồ sơ giải quyết trong kỳ này, như 2026-11, 2026-Q4 hoặc 2026",
		"Show only cases settled in this period, such as 2026-11, 2026-Q4 or 2026")
	p.Add(&f.SettledBy, "--settled-by UNIT", "với --settled: chỉ kết quả tính cho đơn vị có mã này", "With --settled, show only the results that count for the unit with this id")
	p.Add(&f.OnTime, "--on-time", "với --settled: chỉ hồ sơ giải quyết đúng hạn", "With --settled, show only cases settled on time")
	p.Add(&f.Late, "--late", "với --settled: chỉ hồ sơ giải quyết quá hạn", "With --settled, show only cases settled late")
	p.Add(&f.External, "--watched", "chỉ hồ sơ của hệ thống chính thức, theo dõi qua danh sách",
		"Show only dossiers watched in official systems")
	for _, of := range []struct {
		from, until  *string
		name, vi, en string
	}{
		{&f.dates.DueFrom, &f.dates.DueUntil, "due", "hạn", "due"},
		{&f.dates.OpenedFrom, &f.dates.OpenedUntil, "opened", "tiếp nhận", "opened"},
		{&f.dates.ChangedFrom, &f.dates.ChangedUntil, "changed", "có thay đổi gần nhất", "last changed"},
	} {
		p.Add(of.from, "--"+of.name+"-from TIME", of.vi+" từ ngày hoặc thời điểm này", "Show only cases "+of.en+" at or after this date or time")
		p.Add(of.until, "--"+of.name+"-until TIME", of.vi+" đến hết ngày hoặc thời điểm này", "Show only cases "+of.en+" at or before this date or time")
	}
	p.Add((*string)(&f.Order), "--order ORDER", "thứ tự: opened (tiếp nhận), due (hạn), changed (thay đổi); thêm - để đảo ngược",
		"Sort by opened, due or changed; prefix with - for the latest first")
	p.Add(&f.Limit, "--limit N", "nhiều nhất bao nhiêu hồ sơ; 0: tất cả", "Show at most N cases; 0 shows all")
	p.Add(&f.After, "--after CURSOR", "tiếp theo trang trước (next)", `Continue after the previous page, given its "next" value`)
	cli.Complete(c, "order", engine.Orders...)
	cli.Complete(c, "waits-for", "applicant", "agency", "child", "date", "program")
	c.MarkFlagsMutuallyExclusive("open", "ended")
	addAsOfFlag(p, &f.at)
}

// sampleFlags are the flags with which case list draws a sample.
type sampleFlags struct {
	engine.Sample
	sealFile, upTo string
}

func (f *sampleFlags) add(a *app, c *cobra.Command) {
	p := a.Flags(c)
	p.Add(&f.Size, "--sample N", "chọn N hồ sơ có SHA-256 của chuỗi gieo, dấu xuống dòng và mã hồ sơ nhỏ nhất",
		"Draw the N cases with the lowest SHA-256 of the seed, a newline and the case number")
	p.Add(&f.Seed, "--seed TEXT", "chuỗi gieo của mẫu; chọn sau khi đã nhận niêm phong", "Draw the sample with this text, chosen after the seal was taken")
	p.Add(&f.sealFile, "--seal FILE", "chỉ chọn trong các hồ sơ mà niêm phong này bao gồm", "Draw only from the cases that the seals in this file cover")
	p.Add(&f.upTo, "--up-to DISTRICT:N,...", "chỉ chọn trong các hồ sơ đã mở trong N mục đầu của nhật ký", "Draw only from the cases opened in the first N entries of these logs")
	c.MarkFlagsMutuallyExclusive("seal", "up-to")
	c.MarkFlagsMutuallyExclusive("sample", "limit")
}

// parse returns the sample, or nil if no flag asks for one.
func (f *sampleFlags) parse(c *cobra.Command) (_ *engine.Sample, err error) {
	if !slices.ContainsFunc([]string{"sample", "seed", "seal", "up-to"}, c.Flags().Changed) {
		return nil, nil
	}
	if f.UpTo, err = view.ParsePositions(f.upTo); err != nil || f.sealFile == "" {
		return &f.Sample, err
	}
	text, err := os.ReadFile(f.sealFile)
	if err != nil {
		return nil, cli.ReadError(f.sealFile, err)
	}
	seals, err := seal.ParseAll(string(text))
	if err != nil || len(seals) == 0 {
		return nil, cli.BadInput("%q không phải tệp niêm phong", "%q is not a file of seals", f.sealFile)
	}
	for _, s := range seals {
		f.Seals = append(f.Seals, s.Checkpoint)
	}
	return &f.Sample, nil
}
