package main

import (
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// eventLogCmd builds `motcua eventlog`, the group of commands that analyse event logs from other systems.
func eventLogCmd(app *app) *cobra.Command {
	return cli.Group("eventlog", app.Tr("Analyse event logs of other systems"), logAnalyseCmd(app))
}
