package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// completions maps each placeholder in a usage line, such as UNIT in "--unit UNIT", to a function that lists its values
// for shell completion. The function adds one district's values to the given map, from ID to display name.
var completions = map[string]func(d *view.District, titles map[string]string){
	"DISTRICT": func(d *view.District, titles map[string]string) { titles[d.District] = d.Title },
	"PROCEDURE": func(d *view.District, titles map[string]string) {
		for _, p := range d.Procedures {
			titles[p.Procedure] = p.Title
		}
	},
	"UNIT": func(d *view.District, titles map[string]string) {
		for _, u := range d.Units {
			titles[u.ID] = u.Title
		}
	},
	"OFFICER": func(d *view.District, titles map[string]string) {
		for _, u := range d.Units {
			for id := range u.Officers {
				titles[id] = d.OfficerName(id)
			}
		}
	},
}

// anyProcedure is the placeholder, in usage lines, for an argument that is either a file or a procedure's name.
const anyProcedure = "FILE|PROCEDURE"

// addCompletions sets up shell completion for the flags and arguments of cmd and all its subcommands. The candidates
// depend on the placeholder in the usage text, such as UNIT in "--unit UNIT".
func (a *app) addCompletions(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		a.addCompletions(sub)
	}

	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		placeholder := cli.Placeholder(flag)
		// anyProcedure has no entry in completions, because its values do not come from the database.
		if completions[placeholder] == nil && placeholder != anyProcedure {
			return
		}
		complete := func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return a.complete(cmd, placeholder)
		}
		_ = cmd.RegisterFlagCompletionFunc(flag.Name, complete) // fails only if the flag already has a completion
	})

	// The usage line names the arguments after the command, as in "show [DISTRICT]".
	placeholders := strings.Fields(cmd.Use)[1:]
	if len(placeholders) == 0 {
		return
	}
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		// Let the shell offer files for any further arguments, which suits a usage such as "FILE...".
		if len(args) >= len(placeholders) {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return a.complete(cmd, strings.Trim(placeholders[len(args)], "[]"))
	}
}

// complete returns the shell completion candidates for a placeholder in a usage line, such as UNIT or OFFICER. If the
// user has already typed --district, the candidates come only from that district. Errors are ignored, because printing
// them would garble the line that the user is typing.
func (a *app) complete(cmd *cobra.Command, placeholder string) (values []string, _ cobra.ShellCompDirective) {
	if placeholder == anyProcedure { // a file is valid too, so the shell may offer files
		return procedures.Names(), cobra.ShellCompDirectiveDefault
	}
	collect := completions[placeholder]
	if collect == nil { // such as FILE or FOLDER, which the shell completes itself
		return nil, cobra.ShellCompDirectiveDefault
	}

	ctx := cmd.Context()
	s, err := a.tryOpen(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		// There may be no database yet, so fall back to the shell's default of offering files.
		return nil, cobra.ShellCompDirectiveDefault
	}
	defer s.close()

	// "" if the command has no --district, or if that flag takes a list
	district, _ := cmd.Flags().GetString("district")
	_ = s.within(ctx, &district) // an unknown district is ignored
	doc, _ := s.Districts(ctx)   // on failure there are no candidates

	titles := map[string]string{}
	for i := range doc.Districts {
		collect(&doc.Districts[i], titles)
	}
	for _, id := range slices.Sorted(maps.Keys(titles)) {
		values = append(values, cobra.CompletionWithDesc(id, i18n.Sanitise(titles[id])))
	}
	return values, cobra.ShellCompDirectiveNoFileComp
}
