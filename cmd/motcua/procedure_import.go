package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/cmd/internal/cli"
)

// procedureImportCmd writes a short file for each table of an annex. It exits with 2 if it wrote nothing.
func procedureImportCmd(a *app) *cobra.Command {
	folder := ""
	c := &cobra.Command{
		Use:     "import FILE",
		Short:   a.Say("Tạo tệp thủ tục từ phụ lục của quyết định (.docx, .xlsx, .csv, văn bản)", "Write procedure files from a decision's annex (.docx, .xlsx, .csv or text)"),
		Example: "  motcua procedure import phu-luc.docx --out procedures",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			in, _, err := a.OpenInput(args[0])
			if err != nil {
				return err
			}
			defer in.Close()
			content, err := io.ReadAll(io.LimitReader(in, annex.MaxFile+1))
			if err != nil {
				return cli.ReadError(args[0], err)
			}
			report, err := annex.Read(args[0], content, a.Lang)
			if err != nil {
				return cli.ReadError(args[0], err)
			}
			if err := report.Save(folder); err != nil {
				return cli.WriteError(folder, err)
			}
			if err := a.Print(report); err != nil || len(report.Procedures) > 0 {
				return err
			}
			return cli.ErrBadInput
		},
	}
	a.Flags(c).Require(&folder, "--out FOLDER", "thư mục để ghi các tệp; không ghi đè tệp nào", "Write the files into this folder; none is overwritten")
	return c
}
