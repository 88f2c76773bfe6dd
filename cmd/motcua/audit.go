package main

import (
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

// auditCmd groups the checks that do not rely on trusting the operator of the server.
func auditCmd(a *app) *cobra.Command {
	return cli.Group("audit", a.Say("Kiểm tra lại toàn bộ từ nhật ký, hoặc giao nhật ký cho người khác xem",
		"Verify or export the journals"),
		auditReplayCmd(a), auditExportCmd(a))
}

func auditReplayCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "replay",
		Short: a.Say("Quyết định lại từng mục nhật ký; nêu hồ sơ và mục đầu tiên không khớp", "Replay all journals and report the first entry that does not match"),
		Example: `  motcua audit replay
  motcua audit replay --db backup.db`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			papers, err := a.Papers(a.DB)
			if err != nil {
				return err
			}
			st, err := a.OpenStore(c.Context(), a.DB, cli.ReadOnly, false)
			if err != nil {
				return err
			}
			defer st.Close()
			v, err := engine.AuditStore(c.Context(), st, papers)
			if err != nil {
				return err
			}
			if err := a.Print(v); err != nil || v.OK {
				return err
			}
			return cli.ErrRejected
		},
	}
}
