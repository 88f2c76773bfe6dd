package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
)

func main() {
	os.Exit(program.Run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Getenv))
}

var program = cli.Program{
	Name:  "motcua",
	Short: i18n.T("A workflow engine for public administration"),
	Setup: func(base *cli.App, root *cobra.Command) {
		a := &app{base}
		a.IsAbroad = func() bool { return !a.storeZone(root.Context()).IsVietnam() }
		var showsVersion bool
		root.Args = existingPaths
		root.RunE = func(c *cobra.Command, names []string) error {
			if showsVersion {
				return a.printVersion(c, nil)
			}
			return a.runWithoutVerb(c, names)
		}
		root.Long = a.Say(`motcua is a workflow engine for public administration, with SLA deadlines in working time and a
tamper-evident audit trail.

Commands work directly on the database, so they show all data. Use --as to act as an officer, or to see
only what that officer may see. The language comes from --lang, MOTCUA_LANG or the locale; the default
is Vietnamese.

The exit status is 0 on success, 1 if a command is refused or an audit or comparison fails, 2 for invalid
usage or input (including errors that procedure lint finds), and 3 if the database or the machine fails.`)
		root.Example = "  motcua serve\n  motcua serve --demo\n  motcua today\n  motcua case list --overdue"
		a.Flags(root).Add(&showsVersion, "--version", "flag::Print the version of motcua")
		cli.AddSection(root, a.Say("Start"), serveCmd(a), demoCmd(a), todayCmd(a))
		cli.AddSection(root, a.Say("Work"), caseCmd(a), externalCmd(a))
		cli.AddSection(root, a.Say("Define"), procedureCmd(a), catalogueCmd(a), districtCmd(a), calendarCmd(a))
		cli.AddSection(root, a.Say("Review"), reportCmd(a), auditCmd(a), eventLogCmd(a))
		cli.AddSection(root, a.Say("Operate"),
			migrateCmd(a), backupCmd(a), restoreCmd(a), recoverCmd(a), officerCmd(a), tokenCmd(a), webhookCmd(a), versionCmd(a))
		root.AddCommand(languageTopic(a))
		a.addCompletions(root)
	},
}

// app adds the helpers of this program to those that it shares with motcua-lab.
type app struct{ *cli.App }
