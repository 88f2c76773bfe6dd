package bench

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
)

// readArguments lists, by command, the arguments with which it is measured. {out} is an empty temporary folder.
//
// Unlike a GET route, a command does not say whether it only reads. So a command that is neither here nor in
// otherCommands is reported as not measured, and is not run.
var readArguments = map[string][]string{
	"audit checkpoint":   {""},
	"audit export":       {"--out {out}/log.xes.gz"},
	"audit prove":        {"{case} --out {out}/proof.json"},
	"audit replay":       {"", "--case {case}"},
	"audit witness":      {"--once --checkpoints {out}"},
	"backup":             {"{out}/backup.db"},
	"case document":      {"{case} application --out {out}/application"},
	"case due":           {"{case}"},
	"case list":          {"", "--any-overdue", "--search nguyen", "--mine --as anh", "--open --at {earlier}"},
	"case options":       {"{case} --as anh"},
	"case show":          {"{case}", "{case} --entry {entry}"},
	"case slip":          {"{case} receipt"},
	"catalogue coverage": {""},
	"catalogue diff":     {"{procedure}"},
	"catalogue list":     {""},
	"catalogue verify":   {"{db}"},
	"district export":    {"{district}"},
	"district history":   {"{district}"},
	"district list":      {""},
	"district show":      {"{district}"},
	"procedure graph":    {"{procedure}"},
	"procedure show":     {"{procedure}"},
	"report findings":    {"", "--from {month}-01"},
	"report officer":     {"--district {district} --as {officer} --period {month}"},
	"report overview":    {"", "--district {district} --period {year}"},
	"report procedure":   {"{name} --district {district}"},
	"token list":         {"--district {district}"},
	"version":            {""}, // the cost of starting the program
	"webhook list":       {"--district {district}"},

	"officer notifications": {"--district {district} --as {officer}"},
}

// otherCommands lists the commands that are not measured. The name of a group stands for all its commands.
var otherCommands = []string{
	// These write to the database.
	"case answer", "case confirm", "case correct", "case do", "case erase", "case extend", "case migrate", "case open",
	"case reassign", "case reopen", "case request", "case rule", "case void", "catalogue adopt", "catalogue publish",
	"catalogue repeal", "catalogue withdraw", "demo", "district cancel", "district close", "district erase",
	"district join", "district load", "migrate", "officer invite", "recover", "restore", "serve", "token new",
	"token revoke", "webhook add", "webhook change", "webhook remove", "webhook retry", "case pay", "case refund", "clock",
	// These read no cases and no districts.
	"audit verify", "calendar", "completion", "district new", "eventlog analyse", "help", "procedure import",
	"procedure lint", "procedure new", "procedure schema", "procedure test", "token rights",
}

// readCommands returns the command lines to measure, such as "motcua case show {case}", for the command that words name
// and all those below it. It takes the command tree from the program's shell completion.
func readCommands(ctx context.Context, program string, words ...string) (lines []string, err error) {
	name := strings.Join(words, " ")
	if slices.Contains(otherCommands, name) {
		return nil, nil
	}
	for _, arguments := range readArguments[name] {
		lines = append(lines, strings.TrimSpace("motcua "+name+" "+arguments))
	}
	if lines != nil {
		return lines, nil
	}

	args := slices.Concat([]string{"__completeNoDesc", "help"}, words, []string{""})
	out, err := exec.CommandContext(ctx, program, args...).Output()
	if err != nil {
		return nil, err
	}
	list, _, _ := strings.Cut(string(out), ":") // the last line is a directive for the shell, such as ":4"
	if list == "" {
		return []string{"motcua " + name + " " + unknownArguments}, nil
	}
	for word := range strings.FieldsSeq(list) {
		below, err := readCommands(ctx, program, slices.Concat(words, []string{word})...)
		if err != nil {
			return nil, err
		}
		lines = append(lines, below...)
	}
	return lines, nil
}

// unknownArguments ends the line of a command that is neither in readArguments nor in otherCommands.
const unknownArguments = "?"

// measureCommand runs one of the lines from readCommands, and discards its output.
func (c *sampleCity) measureCommand(ctx context.Context, line string) (ReadCost, error) {
	if strings.HasSuffix(line, unknownArguments) {
		return ReadCost{}, errors.New("add the command to readArguments or otherCommands")
	}
	out, err := os.MkdirTemp("", "motcua-bench-")
	if err != nil {
		return ReadCost{}, err
	}
	defer os.RemoveAll(out)

	args := strings.Fields(line)[1:]
	for i, arg := range args {
		args[i] = strings.ReplaceAll(c.fill(arg), "{out}", out)
	}
	cmd := c.command(ctx, args)
	err = runCommand(cmd)
	// One ward of the sample city has a procedure of its own, which catalogue verify reports with status 1.
	findsDifference := strings.HasPrefix(line, "motcua catalogue verify") && cmd.ProcessState.ExitCode() == 1
	if err != nil && !findsDifference {
		return ReadCost{}, err
	}

	state := cmd.ProcessState
	cpu := (state.UserTime() + state.SystemTime()).Seconds() * 1000
	return ReadCost{CPU: cpu, First: cpu, Peak: state.SysUsage().(*syscall.Rusage).Maxrss * 1024}, nil
}
