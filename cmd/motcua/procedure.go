package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/bpmn"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func procedureCmd(app *app) *cobra.Command {
	return cli.Group("procedure", app.Tr("Check, show, draw and create procedure files"),
		procedureLintCmd(app), procedureShowCmd(app), procedureGraphCmd(app),
		procedureNewCmd(app), procedureImportCmd(app), procedureSchemaCmd(app))
}

// languageTopic is `motcua help language`.
func languageTopic(app *app) *cobra.Command {
	withoutFences := strings.NewReplacer("```yaml\n", "", "```\n", "")
	return &cobra.Command{
		Use:   "language",
		Short: app.Tr("Reference for procedure files: every key, condition and check"),
		Long:  app.Tr("english_reference::%s", withoutFences.Replace(procedures.Reference())),
	}
}

func procedureSchemaCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:     "schema",
		Short:   app.Tr("Print the JSON Schema of procedure files, for editors"),
		Example: "  motcua procedure schema > procedure.schema.json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			schema := procedures.Schema()
			return app.PrintEither(json.RawMessage(schema), string(schema))
		},
	}
}

// findProcedure is [session.findVersion] for a command that needs no database, so one that cannot be opened counts as
// none. The note is that of [session.versionNote].
func (a *app) findProcedure(ctx context.Context, arg string) (found view.Procedure, note string, err error) {
	if !isPath(arg) {
		if s, err := a.tryOpen(ctx, a.DB, cli.ReadOnly); err == nil {
			defer s.close()
			if found, err = s.findVersion(ctx, arg); err != nil {
				return view.Procedure{}, "", err
			}
			return found, s.versionNote(ctx, found), nil
		}
	}

	parsed, err := readProcedure(arg)
	if err != nil {
		return view.Procedure{}, "", err
	}
	return view.NewProcedure(parsed.machine, parsed.definition), "", nil
}

// versionNote returns lines for standard error about a published version that no district runs: that it is withdrawn,
// and which version is in force instead, as far as either applies. They keep a person from taking the version shown for
// the one that new cases follow. Like other advice for a person, they are left out with --json.
func (s *session) versionNote(ctx context.Context, shown view.Procedure) (note string) {
	if s.app.JSON {
		return ""
	}

	all, _ := s.Procedures(ctx) // the procedure is shown even without its note
	i := slices.IndexFunc(all.Procedures, func(listed view.CatalogueVersion) bool {
		return listed.Procedure == shown.Procedure && listed.Version == shown.Version
	})
	if i < 0 {
		return "" // it is shipped but not published, or the catalogue could not be read
	}
	listed := all.Procedures[i]
	if isInForce := len(listed.Districts) > 0; isInForce {
		return "" // new cases follow this version in at least one district
	}

	if listed.IsWithdrawn {
		note = s.app.Tr("Version %d is withdrawn.\n", shown.Version)
	}
	// Usual is the version that most districts run. It has no districts if the procedure is in force nowhere.
	if usual := all.Usual()[shown.Procedure]; len(usual.Districts) > 0 {
		note += s.app.Tr("This is version %d; the version in force is %s@%d.\n",
			shown.Version, shown.Procedure, usual.Version)
	}
	return note
}

func procedureShowCmd(app *app) *cobra.Command {
	expanded := false
	cmd := &cobra.Command{
		Use:     "show FILE|PROCEDURE",
		Short:   app.Tr("Show a procedure"),
		Example: "  motcua procedure show birth-registration",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			found, note, err := app.findProcedure(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			defer fmt.Fprint(app.Err, note)

			if expanded {
				text := string(source.Format(found.Definition))
				return app.PrintEither(map[string]string{"procedure": found.Machine.Name, "expanded": text}, text)
			}
			return app.Print(found)
		},
	}

	app.Flags(cmd).Add(&expanded, "--expanded", "Print the full definition, including everything that its template adds")
	return cmd
}

func procedureGraphCmd(app *app) *cobra.Command {
	format := "mermaid"
	cmd := &cobra.Command{
		Use:     "graph FILE|PROCEDURE",
		Short:   app.Tr("Draw a procedure as a diagram"),
		Example: "  motcua procedure graph birth-registration --format svg > birth.svg",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			found, note, err := app.findProcedure(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			defer fmt.Fprint(app.Err, note)

			var picture string
			switch format {
			case "svg":
				picture = render.Map(&found, render.MapOptions{Lang: app.Lang}).Standalone()
			case "dot":
				picture = found.Machine.DOT(app.Lang)
			case "bpmn":
				picture = bpmn.Draw(found.Machine, found.Definition, app.Lang)
			default:
				picture = found.Machine.Mermaid(app.Lang)
			}
			doc := map[string]string{"procedure": found.Machine.Name, "format": format, "graph": picture}
			return app.PrintEither(doc, picture)
		},
	}

	app.Flags(cmd).Choice(&format, "--format mermaid|dot|bpmn|svg", "Write the diagram in this format")
	return cmd
}

// procedureLintCmd prints all faults of each file. It exits with 2 for an error, and with 1 for a warning under
// --strict.
func procedureLintCmd(app *app) *cobra.Command {
	strict := false
	cmd := &cobra.Command{
		Use:     "lint FILE|FOLDER...",
		Short:   app.Tr("Check procedure files and report all errors and warnings"),
		Example: "  motcua procedure lint permit.yaml --strict",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(_ *cobra.Command, args []string) error { return app.lintProcedures(args, strict) },
	}

	app.Flags(cmd).Add(&strict, "--strict", "Exit with status 1 if there are warnings")
	return cmd
}

// lintProcedures checks the procedures in some files and folders. An unreadable file that is named in args does not
// stop the others. One inside a folder does, because a folder's files are read beforehand to pick out the procedures.
func (a *app) lintProcedures(args []string, strict bool) error {
	files, err := procedurePaths(args)
	if err != nil {
		return err
	}

	lint := admin.Lint{}
	others := lookupInFiles(files...) // the files may refer to each other
	for _, file := range files {
		parsed, err := readProcedureFile(file, others)
		// The error can only be that of reading the file. Faults in its content are in parsed.faults.
		if unreadable, ok := errors.AsType[*cli.ExitError](err); ok {
			a.PrintError(err)
			lint.AddUnreadable(file, unreadable.Message)
			continue
		}
		lint.Add(file, parsed.machine, parsed.definition, parsed.diagnostics)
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
}
