package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/bpmn"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func procedureCmd(a *app) *cobra.Command {
	return cli.Group("procedure", a.Say("Check, show, draw and create procedure files"),
		procedureLintCmd(a), procedureShowCmd(a), procedureGraphCmd(a), procedureNewCmd(a), procedureImportCmd(a), procedureSchemaCmd(a))
}

// languageTopic is `motcua help language`.
func languageTopic(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "language",
		Short: a.Say("Reference for procedure files: every key, condition and check"),
		Long:  a.Say("english_reference::%s", strings.NewReplacer("```yaml\n", "", "```\n", "").Replace(procedures.Reference())),
	}
}

func procedureSchemaCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "schema",
		Short:   a.Say("Print the JSON Schema of procedure files, for editors"),
		Example: "  motcua procedure schema > procedure.schema.json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			schema := procedures.Schema()
			return a.PrintEither(json.RawMessage(schema), string(schema))
		},
	}
}

// findProcedure is [session.findVersion] for a command that needs no database, so one that cannot be read counts as none.
// The note is that of [session.versionNote].
func (a *app) findProcedure(ctx context.Context, arg string) (p view.Procedure, note string, err error) {
	if !isPath(arg) {
		if s, err := a.tryOpen(ctx, a.DB, cli.ReadOnly); err == nil {
			defer s.close()
			if p, err = s.findVersion(ctx, arg); err != nil {
				return p, "", err
			}
			return p, s.versionNote(ctx, p), nil
		}
	}
	r, err := readProcedure(arg)
	if err != nil {
		return p, "", err
	}
	return view.NewProcedure(r.machine, r.definition), "", nil
}

// versionNote returns lines for standard error if a published version is withdrawn, or if only other versions are in force.
func (s *session) versionNote(ctx context.Context, p view.Procedure) (note string) {
	if s.app.JSON {
		return ""
	}
	all, _ := s.Procedures(ctx) // the procedure is shown even without its note
	i := slices.IndexFunc(all.Procedures, func(v view.CatalogueVersion) bool { return v.Procedure == p.Procedure && v.Version == p.Version })
	if i < 0 || len(all.Procedures[i].Districts) > 0 {
		return ""
	}
	if all.Procedures[i].IsWithdrawn {
		note = s.app.Say("Version %d is withdrawn.\n", p.Version)
	}
	if usual := all.Usual()[p.Procedure]; len(usual.Districts) > 0 {
		note += s.app.Say("This is version %d; the version in force is %s@%d.\n",
			p.Version, p.Procedure, usual.Version)
	}
	return note
}

func procedureShowCmd(a *app) *cobra.Command {
	expanded := false
	c := &cobra.Command{
		Use:     "show FILE|PROCEDURE",
		Short:   a.Say("Show a procedure"),
		Example: "  motcua procedure show birth-registration",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			p, note, err := a.findProcedure(c.Context(), args[0])
			if err != nil {
				return err
			}
			defer fmt.Fprint(a.Err, note)
			if expanded {
				text := string(source.Format(p.Definition))
				return a.PrintEither(map[string]string{"procedure": p.Machine.Name, "expanded": text}, text)
			}
			return a.Print(p)
		},
	}
	a.Flags(c).Add(&expanded, "--expanded", "Print the full definition, including everything that its template adds")
	return c
}

func procedureGraphCmd(a *app) *cobra.Command {
	format := "mermaid"
	c := &cobra.Command{
		Use:     "graph FILE|PROCEDURE",
		Short:   a.Say("Draw a procedure as a diagram"),
		Example: "  motcua procedure graph birth-registration --format dot | dot -Tsvg > birth.svg",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			p, note, err := a.findProcedure(c.Context(), args[0])
			if err != nil {
				return err
			}
			defer fmt.Fprint(a.Err, note)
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
	a.Flags(c).Choice(&format, "--format mermaid|dot|bpmn", "Write the diagram in this format")
	return c
}

// procedureLintCmd prints all faults of each file. It exits with 2 for an error, and with 1 for a warning under
// --strict.
func procedureLintCmd(a *app) *cobra.Command {
	strict := false
	c := &cobra.Command{
		Use:     "lint FILE|FOLDER...",
		Short:   a.Say("Check procedure files and report all errors and warnings"),
		Example: "  motcua procedure lint permit.yaml --strict",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			files, err := procedurePaths(args)
			if err != nil {
				return err
			}
			lint := admin.Lint{}
			others := lookupInFiles(files...)
			for _, file := range files {
				r, err := readProcedureFile(file, others)
				if unreadable, ok := errors.AsType[*cli.ExitError](err); ok {
					a.PrintError(err)
					lint.AddUnreadable(file, unreadable.Message)
					continue
				}
				lint.Add(file, r.machine, r.definition, r.faults)
			}
			if err := a.Print(lint); err != nil {
				return err
			}
			switch {
			case lint.Errors > 0:
				return cli.ErrBadInput
			case strict && lint.Warnings > 0:
				return cli.ErrRejected
			}
			return nil
		},
	}
	a.Flags(c).Add(&strict, "--strict", "Exit with status 1 if there are warnings")
	return c
}
