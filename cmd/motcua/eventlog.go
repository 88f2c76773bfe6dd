package main

import (
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// eventLogCmd groups the commands for event logs of other systems.
func eventLogCmd(app *app) *cobra.Command {
	return cli.Group("eventlog", app.Tr("Analyse event logs of other systems"), logAnalyseCmd(app))
}
