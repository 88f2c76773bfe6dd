package main

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/bpmn"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func procedureCmd(a *app) *cobra.Command {
	return cli.Group("procedure", a.Say("Kiểm tra, xem, vẽ, tạo thủ tục", "Check, show, draw and create procedure files"),
		procedureLintCmd(a), procedureShowCmd(a), procedureGraphCmd(a), procedureNewCmd(a), procedureImportCmd(a), procedureSchemaCmd(a))
}

// languageTopic is `motcua help language`.
func languageTopic(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "language",
		Short: a.Say("Cách viết tệp thủ tục: mọi khóa, điều kiện và phép kiểm tra", "Reference for procedure files: every key, condition and check"),
		Long: a.Say("Tài liệu này viết bằng tiếng Anh. «motcua procedure schema» giải thích từng khóa bằng tiếng Việt.\n\n", "") +
			strings.NewReplacer("```yaml\n", "", "```\n", "").Replace(procedures.Reference()),
	}
}

func procedureSchemaCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "schema",
		Short:   a.Say("In lược đồ JSON của tệp thủ tục, cho trình soạn thảo", "Print the JSON Schema of procedure files, for editors"),
		Example: "  motcua procedure schema > procedure.schema.json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			schema := procedures.Schema()
			return a.PrintEither(json.RawMessage(schema), string(schema))
		},
	}
}

// findProcedure is [session.findVersion] for a command that needs no database, so one that cannot be read counts as none.
func (a *app) findProcedure(ctx context.Context, arg string) (view.Procedure, error) {
	if !isPath(arg) {
		if s, err := a.open(ctx, a.DB, cli.ReadOnly); err == nil {
			defer s.close()
			return s.findVersion(ctx, arg)
		}
	}
	r, err := readProcedure(arg)
	if err != nil {
		return view.Procedure{}, err
	}
	return view.NewProcedure(r.machine, r.definition), nil
}

func procedureShowCmd(a *app) *cobra.Command {
	expanded := false
	c := &cobra.Command{
		Use:     "show FILE|PROCEDURE",
		Short:   a.Say("Xem một thủ tục", "Show a procedure"),
		Example: "  motcua procedure show birth-registration",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			p, err := a.findProcedure(c.Context(), args[0])
			if err != nil {
				return err
			}
			if expanded {
				text := string(source.Format(p.Definition))
				return a.PrintEither(map[string]string{"procedure": p.Machine.Name, "expanded": text}, text)
			}
			return a.Print(p)
		},
	}
	a.Flags(c).Add(&expanded, "--expanded", "in tệp ở dạng đầy đủ, với mọi điều mà mẫu thêm vào", "Print the full definition, including everything that its template adds")
	return c
}

func procedureGraphCmd(a *app) *cobra.Command {
	format := "mermaid"
	c := &cobra.Command{
		Use:     "graph FILE|PROCEDURE",
		Short:   a.Say("Vẽ sơ đồ thủ tục", "Draw a procedure as a diagram"),
		Example: "  motcua procedure graph birth-registration --format dot | dot -Tsvg > birth.svg",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			p, err := a.findProcedure(c.Context(), args[0])
			if err != nil {
				return err
			}
			var picture string
			switch format {
			case "dot":
				picture = p.Machine.DOT(a.Lang)
			case "bpmn":
				picture = bpmn.Draw(p.Machine, p.Definition, a.Lang)
			default:
				picture = p.Machine.Mermaid(a.Lang)
			}
			return a.PrintEither(map[string]string{"procedure": p.Machine.Name, "format": format, "graph": picture}, picture)
		},
	}
	a.Flags(c).Choice(&format, "--format mermaid|dot|bpmn", "dạng sơ đồ", "Write the diagram in this format")
	return c
}

// procedureLintCmd prints all faults of each file. It exits with 2 for an error, and with 1 for a warning under
// --strict.
func procedureLintCmd(a *app) *cobra.Command {
	strict := false
	c := &cobra.Command{
		Use:     "lint FILE|FOLDER...",
		Short:   a.Say("Kiểm tra tệp thủ tục, nói mọi lỗi một lần", "Check procedure files and report all errors and warnings"),
		Example: "  motcua procedure lint permit.yaml --strict",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			files, err := procedurePaths(args)
			if err != nil {
				return err
			}
			report := view.Lint{}
			others := lookupInFiles(files...)
			for _, file := range files {
				r, err := readProcedureFile(file, others)
				if unreadable, ok := errors.AsType[*cli.ExitError](err); ok {
					a.PrintError(err)
					report.AddUnreadable(file, unreadable.Message)
					continue
				}
				report.Add(file, r.machine, r.definition, r.faults)
			}
			if err := a.Print(report); err != nil {
				return err
			}
			switch {
			case report.Errors > 0:
				return cli.ErrBadInput
			case strict && report.Warnings > 0:
				return cli.ErrRejected
			}
			return nil
		},
	}
	a.Flags(c).Add(&strict, "--strict", "cảnh báo cũng làm mã thoát là 1", "Exit with status 1 if there are warnings")
	return c
}
