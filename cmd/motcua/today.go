package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/dossierlist"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// today is `motcua today`, which shows the lists that a ward exports from official systems as one page.
type today struct {
	*app
	now     string
	format  string
	explain bool
	columns []string
}

func todayCmd(a *app) *cobra.Command {
	t := &today{app: a, format: "text"}
	c := &cobra.Command{
		Use:   "today [FILE|FOLDER...]",
		Short: a.Say("Danh sách hồ sơ sáng nay: gì trễ, gì đến hạn, ai giữ", "This morning's lists of dossiers: what is late, what is due, who has it"),
		Long: a.Say(`Đọc danh sách hồ sơ đã xuất từ các hệ thống chính thức (.xlsx, .xls, .csv) và cho biết gì trễ, gì đến hạn, ai giữ.
Để danh sách các ngày trong cùng một thư mục thì biết thêm gì mới, gì đã chuyển, gì chưa thay đổi.
Không có tệp nào: xem thử trên danh sách mẫu. Không dữ liệu nào rời máy này.`,
			`Reads lists of dossiers exported from official systems (.xlsx, .xls, .csv) and says what is late, what is due and who has it.
Keep the lists of all days in one folder to see what is new, what moved and what lies still.
Without a file it shows itself on a sample. Nothing leaves this machine.`),
		Example: `  motcua today danh-sach-2026-12-17.xlsx
  motcua today "Danh sách" --format html > today.html
  motcua today "Danh sách" --column "Hạn xử lý=due"`,
		RunE: func(c *cobra.Command, names []string) error {
			if a.JSON && c.Flags().Changed("format") {
				return cli.BadInput("--json và --format không đi cùng nhau", "--json and --format do not go together")
			}
			return t.run(names)
		},
	}
	f := a.Flags(c)
	f.Add(&t.now, "--now TIME", "THỜI ĐIỂM xem (mặc định: 08:00 ngày của danh sách mới nhất)",
		"INSTANT to look at (default: 08:00 on the day of the latest list)")
	f.Choice(&t.format, "--format text|html|message", "text, html hoặc message (tin nhắn cho nhóm)", "text, html or message (to paste into a group)")
	t.addListFlags(c)
	return c
}

// addListFlags adds the flags that control how lists are read.
func (t *today) addListFlags(c *cobra.Command) {
	f := t.Flags(c)
	f.Add(&t.explain, "--explain", "cho biết mỗi cột được hiểu là gì", "say what each column was taken for")
	f.Add(&t.columns, "--column HEADING=MEANING", `"TIÊU ĐỀ=nghĩa" của một cột, ghi nhớ cạnh danh sách`, `"HEADING=meaning" of a column, kept beside the lists`)
}

func (t *today) run(names []string) error {
	m, err := t.readMorning(names)
	if err != nil {
		return err
	}
	a := t.app
	switch {
	case a.JSON:
		return a.PrintJSON(m)
	case t.format == "html":
		return console.RenderMorning(a.Out, m, a.Lang)
	case t.format == "message":
		_, err = io.WriteString(a.Out, view.Sanitise(view.NewMorning(m).Message(a.Lang)))
		return err
	}
	_, err = io.WriteString(a.Out, view.Sanitise(view.NewMorning(m).Text(a.Lang)))
	return err
}

func (t *today) readMorning(names []string) (*watch.Morning, error) {
	cal, err := loadCalendar("vietnam")
	if err != nil {
		return nil, err
	}
	now, day := time.Time{}, calendar.Date(0)
	if t.now != "" {
		at := t.now
		if _, ok := calendar.ParseDate(at); ok {
			at += "T08:00" // the usual time of export
		}
		if now, err = view.ParseInstant(at, cal.Offset()); err != nil {
			return nil, err
		}
		day = cal.DateOf(now)
	}
	folder, notes, err := t.openLists(names, day)
	if err != nil {
		return nil, err
	}
	m, err := watch.Read(folder.WatchLists(), cal, now)
	if errors.Is(err, watch.ErrNoList) { // only the sample gets here; Open checks real lists
		return nil, cli.BadInput("danh sách mẫu có từ %s", "the sample begins on %s", folder.Lists[0].Day.String())
	}
	if err != nil {
		return nil, err
	}
	m.Notes = notes
	return m, nil
}

// openLists reads the lists up to a day, or all of them if day is 0, and prints notes about unreadable parts on
// standard error. Without names it reads the sample.
func (t *today) openLists(names []string, day calendar.Date) (*dossierlist.Folder, []i18n.Text, error) {
	corrections := dossierlist.Corrections{}
	for _, c := range t.columns {
		if err := corrections.Add(c); err != nil {
			return nil, nil, err
		}
	}
	var folder *dossierlist.Folder
	var err error
	if len(names) == 0 {
		folder, err = dossierlist.Sample()
	} else {
		folder, err = dossierlist.Open(names, day, corrections)
	}
	if folder == nil {
		return nil, nil, err
	}
	if t.explain {
		out := t.Out
		if t.JSON || t.format != "text" {
			out = t.Err // keeps the page or JSON document intact
		}
		fmt.Fprintln(out, folder.Explain(t.Lang))
	}
	notes := folder.Notes(err)
	for _, n := range notes {
		fmt.Fprintf(t.Err, "motcua: %s\n", n.In(t.Lang))
	}
	if err == nil && len(corrections) > 0 {
		t.saveCorrections(corrections, names)
	}
	return folder, notes, err
}

// saveCorrections saves column corrections next to the lists. A failure is only a warning.
func (t *today) saveCorrections(corrections dossierlist.Corrections, names []string) {
	for _, name := range names {
		file, err := corrections.Save(name)
		if err != nil {
			fmt.Fprintf(t.Err, "motcua: %s: %v\n", t.Say("không ghi nhớ được cột", "the column cannot be kept"), err)
			continue
		}
		fmt.Fprintf(t.Err, "motcua: %s %s\n", t.Say("đã ghi nhớ cột trong", "the column is kept in"), file)
	}
}
