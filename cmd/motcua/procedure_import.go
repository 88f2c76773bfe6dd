package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
)

// procedureImportCmd writes a short file for each table of an annex. It exits with 2 if no table became a procedure.
func procedureImportCmd(a *app) *cobra.Command {
	folder := ""
	from := ""
	o := annex.Options{}
	c := &cobra.Command{
		Use:   "import FILE",
		Short: a.Say("Convert the annex of a decision into procedure files"),
		Long: a.Say(`Convert the annex of a decision (.docx, .xlsx, .csv or text) into procedure files, one for each table.

If there is a database, a table with the same code and level as a published procedure becomes that
procedure's next version. Wordings that were confirmed earlier keep their roles.`),
		//i18n:keep sample
		Example: `  motcua procedure import phu-luc.docx --out imported --decision "15/QĐ-UBND ngày 05/01/2027" --from 2027-02-01`,
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) (err error) {
			if o.From, err = parseOptionalDate(from, calendar.Vietnam.Zone()); err != nil { // as the decision writes it
				return err
			}
			if o.Level != "" && o.Level != "commune" && o.Level != "province" {
				return cli.BadInput("invalid level %q; write commune or province", o.Level)
			}
			in, _, err := a.OpenInput(args[0])
			if err != nil {
				return err
			}
			defer in.Close()
			content, err := io.ReadAll(io.LimitReader(in, annex.MaxFile+1))
			if err != nil {
				return cli.ReadError(args[0], err)
			}
			if o.Catalogue, err = a.annexCatalogue(c.Context()); err != nil {
				return err
			}
			o.Lang = a.Lang
			report, err := annex.Read(content, o)
			if err != nil {
				return cli.ReadError(args[0], err)
			}
			if err := report.Save(folder); err != nil {
				return cli.WriteError(folder, err)
			}
			if err := a.Print(report); err != nil {
				return err
			}
			if len(report.Procedures) == 0 {
				return cli.ErrBadInput
			}
			if report.Decision == "" && !a.JSON {
				fmt.Fprintln(a.Err, a.Say("The annex does not name its decision; give it with --decision."))
			}
			if slices.ContainsFunc(report.Procedures, func(p annex.Procedure) bool { return p.NeedsBody }) && !a.JSON {
				fmt.Fprintln(a.Err, a.Say("Some tables do not say which division or department acts; give it with --body."))
			}
			return nil
		},
	}
	f := a.Flags(c)
	f.Add(&o.Decision, "--decision NUMBER", "Give the number and date of the decision (default: read from the annex)")
	f.Add(&from, "--from DATE", "Give the date on which the decision takes effect")
	f.Add(&o.Level, "--level LEVEL", "Use this level, commune or province, for tables that state none")
	//i18n:keep sample
	f.Add(&o.Body, "--body NAME", "Use this responsible body for tables that name none, such as «Sở Y tế»")
	f.Require(&folder, "--out FOLDER", "Write the files to this folder; existing files are not overwritten")
	return c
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
