package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/view"
)

// today is `motcua today`, which shows the lists that a ward exports from official systems as one page.
type today struct {
	listReader
	now, format string
}

func todayCmd(a *app) *cobra.Command {
	t := &today{listReader: listReader{app: a}, format: "text"}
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
		RunE: t.run,
	}
	f := a.Flags(c)
	f.Add(&t.now, "--now TIME", "THỜI ĐIỂM xem (mặc định: 08:00 ngày của danh sách mới nhất)",
		"INSTANT to look at (default: 08:00 on the day of the latest list)")
	f.Choice(&t.format, "--format text|html|message", "text, html hoặc message (tin nhắn cho nhóm)", "text, html or message (to paste into a group)")
	t.addFlags(f)
	return c
}

func (t *today) run(c *cobra.Command, names []string) error {
	if t.JSON && c.Flags().Changed("format") {
		return cli.BadInput("--json và --format không đi cùng nhau", "--json and --format do not go together")
	}
	t.isOutputReserved = t.format != "text"
	m, err := t.readMorning(names, t.now)
	switch {
	case err != nil:
		return err
	case t.format == "html":
		return console.RenderMorning(t.Out, m, t.Lang)
	case t.format == "message":
		_, err = io.WriteString(t.Out, view.NewMorning(m).Message(t.Lang))
		return err
	}
	return t.Print(view.NewMorning(m))
}
