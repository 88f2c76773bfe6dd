package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// procedureCmd is `motcua procedure`: what can be done with a definition
// before any case runs by it.
func procedureCmd(a *app) *cobra.Command {
	return cli.Group("procedure", a.Say("Kiểm tra, xem, vẽ, tạo thủ tục", "Check, show, draw and begin procedures"),
		procedureLintCmd(a), procedureShowCmd(a), procedureGraphCmd(a), procedureNewCmd(a))
}

// procedureShowCmd is `motcua procedure show`: a page a jurist reads, or the
// same as JSON.
func procedureShowCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   a.Say("show TỆP|TÊN", "show FILE|NAME"),
		Short: a.Say("Xem một thủ tục", "Show a procedure"),
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			r, err := readProcedure(args[0])
			if err != nil {
				return err
			}
			return a.Print(view.NewProcedure(r.machine, r.definition))
		},
	}
}

// procedureGraphCmd is `motcua procedure graph`: the states and moves as a
// picture's source.
func procedureGraphCmd(a *app) *cobra.Command {
	format := "mermaid"
	c := &cobra.Command{
		Use:   a.Say("graph TỆP|TÊN", "graph FILE|NAME"),
		Short: a.Say("Vẽ sơ đồ thủ tục", "Draw a procedure"),
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			draw := (*procedure.Machine).Mermaid
			switch format {
			case "mermaid":
			case "dot":
				draw = (*procedure.Machine).DOT
			default:
				return cli.BadInput("dạng sơ đồ %q không có; dùng mermaid hoặc dot", "no graph format %q; use mermaid or dot", format)
			}
			r, err := readProcedure(args[0])
			if err != nil {
				return err
			}
			picture := draw(r.machine, a.Lang)
			if a.JSON {
				return a.PrintJSON(map[string]string{"procedure": r.machine.Name, "format": format, "graph": picture})
			}
			_, err = fmt.Fprint(a.Out, picture)
			return err
		},
	}
	c.Flags().StringVar(&format, "format", format, "mermaid | dot")
	return c
}
