package main

import (
	"context"
	"errors"
	"io"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// auditExport is `motcua audit export`.
type auditExport struct {
	*app
	format, out string
	only        caseRef // both parts may be empty
}

func auditExportCmd(a *app) *cobra.Command {
	x := &auditExport{app: a, format: "xes", out: "-"}
	c := &cobra.Command{
		Use:   "export",
		Short: a.Say("Ghi nhật ký thành XES hoặc OCEL 2.0 cho công cụ khai phá quy trình", "Write the journal as XES or OCEL 2.0, for tools of process mining"),
		Long: a.Say(`Ghi mọi mục nhật ký của mọi hồ sơ, như lúc lệnh bắt đầu, thành XES (IEEE 1849) hoặc OCEL 2.0 (JSON); tên tệp có .gz thì nén.
Người làm không phải người giữ: org:resource là công chức đã làm; org:group và org:role là đơn vị và vai trò giữ hồ sơ sau mục ấy,
motcua:holder là công chức giữ. Hồ sơ đã kết thúc thuộc đơn vị giữ cuối cùng. Dữ liệu, giấy tờ và người nộp hồ sơ không có trong tệp.
Đơn vị và công chức mang tên địa phương đứng trước. Tên việc theo --lang; motcua:event là tên trong thủ tục.`,
			`Writes every entry of every case, as they stood when it began, as XES (IEEE 1849) or OCEL 2.0 (JSON); compressed if the name ends in .gz.
Who acts is not who holds: org:resource is the officer who acted; org:group and org:role are the unit and role that hold the case after
the entry, motcua:holder the officer who does. An ended case belongs to whoever held it last. Data, documents and the applicant stay out.
Names of units and officers begin with their district. Activities are named after --lang; motcua:event is the name in the procedure.`),
		Example: "  motcua audit export --out city.xes.gz\n  motcua audit export --format ocel --district phuong-hoan-kiem --out ward.json",
		Args:    cobra.NoArgs,
		PreRunE: x.check,
		RunE:    cli.Interruptible(a.withStore(cli.ReadOnly, x.run)),
	}
	f := a.Flags(c)
	f.Choice(&x.format, "--format xes|ocel", "xes hoặc ocel", "xes or ocel")
	f.Add(&x.out, "--out FILE", "ghi vào TỆP; - là đầu ra chuẩn", "write to FILE; - is standard output")
	f.Add(&x.only.district, "--district DISTRICT", "chỉ của địa phương này", "of this district only")
	f.Add(&x.only.id, "--case CASE", "chỉ hồ sơ này", "this case only")
	return c
}

func (x *auditExport) check(*cobra.Command, []string) error {
	switch {
	case x.out == "":
		return cli.BadInput("--out cần tên tệp, hoặc -", "--out needs the name of a file, or -")
	case x.JSON && x.out == "-" && x.format == "xes":
		return cli.BadInput("XES không phải JSON: --json cần --out TỆP", "XES is no JSON: --json needs --out FILE")
	}
	return nil
}

func (x *auditExport) run(ctx context.Context, s *session, _ []string) error {
	bar := x.Progress(-1, x.Say("Ghi nhật ký", "Writing the journal"))
	defer bar.Done()
	export, err := x.selectCases(ctx, s)
	if err != nil {
		return err
	}
	export.Progress = bar.Update
	if x.out == "-" {
		return x.write(ctx, export, x.Out)
	}
	if err := cli.WriteFile(x.out, func(w io.Writer) error { return x.write(ctx, export, w) }); err != nil {
		return err
	}
	return x.Print(view.Export{Cases: export.Cases, Events: export.Entries, File: x.out, Format: x.format})
}

// selectCases returns an export of the cases that --district and --case select.
func (x *auditExport) selectCases(ctx context.Context, s *session) (*eventlog.Export, error) {
	if err := s.resolveCase(ctx, &x.only); err != nil {
		return nil, err
	}
	export, err := newExport(ctx, s.Engine, s.store, x.Lang, x.only.district)
	if err != nil || x.only.id == "" {
		return export, err
	}
	if err := s.locate(ctx, &x.only); err != nil {
		return nil, err
	}
	c, err := s.Case(ctx, x.only.district, x.only.id)
	if err != nil {
		return nil, err
	}
	export.Districts = []string{c.District}
	export.Case, err = uuid.Parse(c.ID)
	return export, err
}

func (x *auditExport) write(ctx context.Context, export *eventlog.Export, to io.Writer) error {
	write := export.XES
	if x.format == "ocel" {
		write = export.OCEL
	}
	err := write(ctx, to)
	if e, ok := errors.AsType[*eventlog.ReadError](err); ok {
		return cli.Failed(cli.RedactError(x.DB, e.Err), "không đọc được cơ sở dữ liệu %q", "cannot read database %q", cli.Redact(x.DB))
	}
	return cli.WriteError(x.out, err)
}

// newExport returns an export of a district and the districts it continues, or of all districts if district is "".
func newExport(ctx context.Context, eng *engine.Engine, st store.Store, lang i18n.Lang, district string) (*eventlog.Export, error) {
	logs, err := eng.Logs(ctx, district)
	return &eventlog.Export{Store: st, Districts: logs, Lang: lang, Titles: func(ctx context.Context, identity string) (map[string]i18n.Text, error) {
		words, err := eng.Labels(ctx, identity)
		return words.Events, err
	}}, err
}
