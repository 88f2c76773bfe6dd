package main

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/view"
)

// procedureLintCmd is `motcua procedure lint`: all faults of each file. Exit 2
// with an error, 1 with a warning under --strict, else 0.
func procedureLintCmd(a *app) *cobra.Command {
	strict := false
	c := &cobra.Command{
		Use:   a.Say("lint TỆP...", "lint FILE..."),
		Short: a.Say("Kiểm tra tệp thủ tục, nói mọi lỗi một lần", "Check procedure files, all faults at once"),
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, files []string) error {
			report := view.Lint{}
			others := lookupInFiles(func() []string { return files })
			for _, file := range files {
				r, err := readProcedureFile(file, others)
				var unread *cli.ExitError
				if errors.As(err, &unread) {
					a.PrintError(err)
					report.AddUnreadable(file, unread.Message)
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
	c.Flags().BoolVar(&strict, "strict", false, a.Say("cảnh báo cũng làm mã thoát là 1", "exit 1 for warnings too"))
	return c
}
