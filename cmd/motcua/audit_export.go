package main

import (
	"context"
	"errors"
	"io"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// auditExport holds the flags of `motcua audit export`.
type auditExport struct {
	*app
	format, out   string
	district, ref string // optional filters: --district and --case
}

func auditExportCmd(app *app) *cobra.Command {
	export := &auditExport{app: app, format: "xes", out: "-"}
	cmd := &cobra.Command{
		Use:   "export",
		Short: app.Tr("Export the journals as XES or OCEL 2.0 for process mining"),
		Long: app.Tr("Export the journals of all cases as an event log for process mining, in XES (IEEE 1849) or OCEL 2.0\n" +
			"(JSON). The log shows the cases as they were when the export started. It omits field values, " +
			"attachments\nand applicants. If the file name ends in .gz, the file is compressed.\n\nThe actor and the " +
			"assignee are separate attributes. org:resource is the officer who acted. org:group,\norg:role and " +
			"motcua:assignee are the unit, role and officer that hold the case after the entry; an ended\ncase " +
			"keeps its last assignee. The ids of units and officers are prefixed with their district.\nWhile a " +
			"case is at another office, org:group is that office, and org:role and motcua:assignee say who\nin the " +
			"district follows the case up.\n\nActivities are named in the language of --lang. motcua:event is the " +
			"event's name in the procedure file."),
		Example: "  motcua audit export --out city.xes.gz\n  motcua audit export --format ocel --district phuong-hoan-kiem --out ward.json",
		Args:    cobra.NoArgs,
		PreRunE: export.check,
		RunE:    cli.Interruptible(app.withStore(cli.ReadOnly, export.run)),
	}

	flags := app.Flags(cmd)
	flags.Choice(&export.format, "--format xes|ocel", "Write the log in this format")
	flags.Add(&export.out, "--out FILE", "Write to FILE; - is standard output")
	flags.Add(&export.district, "--district DISTRICT", "Export only this district")
	flags.Add(&export.ref, "--case CASE", "Export only this case")
	return cmd
}

func (x *auditExport) check(*cobra.Command, []string) error {
	switch {
	case x.out == "":
		return cli.BadInput("--out must be a file name or -")
	case x.JSON && x.out == "-" && x.format == "xes":
		return cli.BadInput("--json requires --out FILE, because XES is not JSON")
	}
	return nil
}

func (x *auditExport) run(ctx context.Context, s *session, _ []string) error {
	bar := x.Progress(-1, x.Tr("Exporting"))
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
	return x.Print(render.Export{Cases: export.Cases, Events: export.Entries, File: x.out, Format: x.format})
}

// selectCases prepares an export of the journals as an event log, limited to the cases that --district and --case
// select. Without those flags, the export covers every case.
func (x *auditExport) selectCases(ctx context.Context, s *session) (*eventlog.Export, error) {
	if err := s.within(ctx, &x.district); err != nil {
		return nil, err
	}
	export, err := newExport(ctx, s.engine, s.store, x.Lang, x.district)
	if err != nil {
		return nil, err
	}
	if x.ref == "" {
		return export, nil
	}

	district, id, err := s.locate(ctx, x.ref, "")
	if err != nil {
		return nil, err
	}
	export.Districts = []string{district}
	if export.Case, err = uuid.Parse(id); err != nil {
		return nil, err
	}
	return export, nil
}

func (x *auditExport) write(ctx context.Context, export *eventlog.Export, to io.Writer) error {
	write := export.XES
	if x.format == "ocel" {
		write = export.OCEL
	}

	err := write(ctx, to)
	if unreadable, ok := errors.AsType[*eventlog.ReadError](err); ok {
		return cli.Failed(cli.RedactError(x.DB, unreadable.Err), "cannot read database %q", cli.Redact(x.DB))
	}
	return cli.WriteError(x.out, err)
}

// newExport prepares an export of a district's journals as an event log for process mining. The export includes any
// districts that were merged into that district. If district is "", the export covers all districts.
func newExport(
	ctx context.Context, eng *engine.Engine, st store.Store, lang i18n.Lang, district string,
) (*eventlog.Export, error) {
	operator := eng.Operator()
	findMachine := func(ctx context.Context, name string, version int) (*procedure.Machine, error) {
		published, err := operator.Procedure(ctx, name, version)
		return published.Machine, err
	}
	export := &eventlog.Export{Store: st, Lang: lang, Machine: findMachine}
	if district == "" {
		return export, nil
	}

	doc, err := operator.InDistrict(district).District(ctx)
	if err != nil {
		return nil, err
	}
	export.Districts = append([]string{district}, doc.Continues...)
	return export, nil
}
