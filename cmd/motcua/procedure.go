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
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func procedureCmd(app *app) *cobra.Command {
	return cli.Group("procedure", app.Tr("Check, test, show, draw and create procedure files"),
		procedureLintCmd(app), procedureTestCmd(app), procedureShowCmd(app), procedureGraphCmd(app),
		procedureNewCmd(app), procedureImportCmd(app), procedureSchemaCmd(app))
}

// languageTopic builds the help topic `motcua help language`, which prints the reference for the syntax of procedure
// files.
func languageTopic(app *app) *cobra.Command {
	withoutFences := strings.NewReplacer("```yaml\n", "", "```text\n", "", "```\n", "")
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

// findProcedure loads the procedure that a command-line argument refers to, for commands that also work without a
// database. The argument is a file or a name. A name is looked up in the database if the database can be opened, and
// then among the built-in procedures.
//
// The second result is a warning to print if the version is published but not in force; see [session.versionNote].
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

// versionNote returns a note for the user if the procedure version being shown is published, but no district uses it
// for new cases. The note says whether the version has been withdrawn, and which version is in force instead. It
// returns "" if there is nothing to say, and always with --json.
func (s *session) versionNote(ctx context.Context, shown view.Procedure) (note string) {
	if s.app.JSON {
		return ""
	}

	all, _ := s.Procedures(ctx) // on an error, the procedure is shown without a note
	i := slices.IndexFunc(all.Procedures, func(listed view.CatalogueVersion) bool {
		return listed.Procedure == shown.Procedure && listed.Version == shown.Version
	})
	if i < 0 {
		return "" // built in but not published, or the catalogue could not be read
	}
	listed := all.Procedures[i]
	if isInForce := len(listed.Districts) > 0; isInForce {
		return "" // at least one district uses this version for new cases
	}

	if listed.IsRepealed {
		note = s.app.Tr("Version %d is repealed.\n", shown.Version)
	} else if listed.IsWithdrawn {
		note = s.app.Tr("Version %d is withdrawn.\n", shown.Version)
	}
	// Usual gives the version that most districts run. Its Districts is empty if the procedure is not in force
	// anywhere.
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

// procedureLintCmd builds `motcua procedure lint`, which prints the errors and warnings in procedure files. The exit
// status is 2 if there are errors. With --strict, it is 1 if there are only warnings.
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

// lintProcedures implements `motcua procedure lint`. It checks the procedure files and folders in args, and prints
// their errors and warnings. If strict is true, warnings also make the command fail.
//
// If a file in args cannot be read, the other files are still checked. Folders are expanded first, however, and an
// unreadable file in a folder stops the command at that point.
func (a *app) lintProcedures(args []string, strict bool) error {
	files, err := procedurePaths(args)
	if err != nil {
		return err
	}

	lint := admin.Lint{}
	others := lookupInFiles(cli.ReadFile, files...) // the files may refer to each other
	for _, file := range files {
		parsed, err := readProcedureFile(file, source.Lint, others)
		// An error means that the file could not be read. Problems in its content are in parsed.diagnostics.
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
