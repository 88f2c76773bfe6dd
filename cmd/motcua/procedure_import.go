package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
)

// procedureImport is `motcua procedure import`.
type procedureImport struct {
	*app
	options annex.Options
	from    string // options.From, as it was typed
	folder  string
}

// procedureImportCmd builds the command that turns the tables of an annex into procedure files. The command exits with
// status 2 if no table became a procedure.
func procedureImportCmd(app *app) *cobra.Command {
	importer := &procedureImport{app: app}
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: app.Say("Convert the annex of a decision into procedure files"),
		Long: app.Say(`Convert the annex of a decision (.docx, .xlsx, .csv or text) into procedure files, one for each table.

If there is a database, a table with the same code and level as a published procedure becomes that
procedure's next version. Wordings that were confirmed earlier keep their roles.`),
		//i18n:keep sample
		Example: `  motcua procedure import phu-luc.docx --out imported --decision "15/QĐ-UBND ngày 05/01/2027" --from 2027-02-01`,
		Args:    cobra.ExactArgs(1),
		RunE:    importer.run,
	}

	flags := app.Flags(cmd)
	flags.Add(&importer.options.Decision, "--decision NUMBER", "Give the number and date of the decision (default: read from the annex)")
	flags.Add(&importer.from, "--from DATE", "Give the date on which the decision takes effect")
	flags.Add(&importer.options.Level, "--level LEVEL", "Use this level, commune or province, for tables that state none")
	//i18n:keep sample
	flags.Add(&importer.options.Body, "--body NAME", "Use this responsible body for tables that name none, such as «Sở Y tế»")
	flags.Require(&importer.folder, "--out FOLDER", "Write the files to this folder; existing files are not overwritten")
	return cmd
}

func (p *procedureImport) run(cmd *cobra.Command, args []string) (err error) {
	options := p.options
	options.Lang = p.Lang
	// An annex belongs to a Vietnamese decision, so --from is read in the date format of Viet Nam.
	if options.From, err = parseOptionalDate(p.from, calendar.Vietnam.Zone()); err != nil {
		return err
	}
	if options.Level != "" && options.Level != "commune" && options.Level != "province" {
		return cli.BadInput("invalid level %q; write commune or province", options.Level)
	}

	file := args[0]
	content, err := p.readAtMost(file, annex.MaxFile+1) // one byte more shows that the file is too large
	if err != nil {
		return err
	}
	if options.Catalogue, err = p.annexCatalogue(cmd.Context()); err != nil {
		return err
	}

	report, err := annex.Read(content, options)
	if err != nil {
		return cli.ReadError(file, err)
	}
	if err := report.Save(p.folder); err != nil {
		return cli.WriteError(p.folder, err)
	}

	if err := p.Print(report); err != nil {
		return err
	}
	// No table became a procedure. The report has been printed, so the error only sets the exit status.
	if len(report.Procedures) == 0 {
		return cli.ErrBadInput
	}
	// The rest is advice for a person, which is left out with --json.
	if p.JSON {
		return nil
	}

	if report.Decision == "" {
		fmt.Fprintln(p.Err, p.Say("The annex does not name its decision; give it with --decision."))
	}
	if slices.ContainsFunc(report.Procedures, func(imported annex.Procedure) bool { return imported.NeedsBody }) {
		fmt.Fprintln(p.Err, p.Say("Some tables do not say which division or department acts; give it with --body."))
	}
	return nil
}

// annexCatalogue reads the catalogue of --db. Without a database, the catalogue is empty.
func (a *app) annexCatalogue(ctx context.Context) (annex.Catalogue, error) {
	if a.IsStoreMissing(ctx) {
		return annex.Catalogue{}, nil
	}

	s, err := a.open(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		return annex.Catalogue{}, err
	}
	defer s.close()

	coverage, err := admin.For(s.Client).Coverage(ctx)
	if err != nil {
		return annex.Catalogue{}, err
	}
	return annex.LoadCatalogue(ctx, coverage, s.Procedure)
}
