package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// casePaperCmd is `motcua case paper`: gives a document of a case back, as it was handed
// in.
func casePaperCmd(a *app) *cobra.Command {
	var q asOfFlags
	var district, out string
	c := &cobra.Command{
		Use:     a.Say("paper HỒ-SƠ GIẤY-TỜ --out TỆP", "paper CASE NAME --out FILE"),
		Short:   a.Say("Lấy một giấy tờ của hồ sơ ra tệp", "Write a document of a case to a file"),
		Example: "  motcua case paper 0001 application --out application.pdf",
		Args:    cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			q.district, q.caseID = district, args[0]
			return a.openAsOf(c.Context(), &q, func(s *session) error {
				if err := s.resolveCase(c.Context(), &district, &args[0]); err != nil {
					return err
				}
				if district == "" {
					var err error
					if district, err = s.DistrictOf(c.Context(), "", args[0]); err != nil {
						return err
					}
				}
				paper, err := s.OpenPaper(c.Context(), district, args[0], args[1])
				if err != nil {
					return err
				}
				defer paper.Close()
				if out == "" {
					_, err := io.Copy(a.Out, paper)
					return err
				}
				return cli.WriteFile(out, func(w io.Writer) error {
					_, err := io.Copy(w, paper)
					return cli.WriteError(out, err)
				})
			})
		},
	}
	c.Flags().StringVar(&district, "district", "", a.Say("địa phương của hồ sơ", "the case's district"))
	c.Flags().StringVar(&out, "out", "", a.Say("tệp; bỏ trống: in ra", "the file; standard output when left out"))
	q.addAt(a, c)
	q.addEntry(a, c)
	return c
}
