package main

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// A mistyped address, in any argument, is refused as bad input or as an unreachable server, and its password is not
// printed.
func TestErrorsAboutMistypedOrUnreachableDatabaseURLNeverPrintPassword(t *testing.T) {
	const address = "postgres://an:secret@127.0.0.1:1/d"
	for _, tt := range []struct {
		status int
		args   []string
	}{
		{cli.StatusFailed, []string{"case", "list", "--db", address}},
		{cli.StatusFailed, []string{"migrate", "--db", address}},
		{cli.StatusFailed, []string{"migrate", "--json", "--db", "postgres://an@127.0.0.1:1/d?password=secret"}},
		{cli.StatusFailed, []string{"demo", "--db", address}},
		{cli.StatusFailed, []string{"audit", "replay", "--db", strings.ToUpper("postgres") + "://an:secret@127.0.0.1:1/d"}},
		{cli.StatusFailed, []string{"case", "list", "--db", "postgres://an:secret@127.0.0.1:1/d?sslmode=require"}},
		{cli.StatusBadInput, []string{"case", "list", "--db", "postgres://an:secret@127.0.0.1:port/d"}},
		{cli.StatusBadInput, []string{"case", "list", "--db", "postgres://an:secret%zz@127.0.0.1:1/d"}},
		{cli.StatusBadInput, []string{"case", "list", "--db", address + "?sslmode=nonsense&sslpassword=secret"}},
		{cli.StatusBadInput, []string{"migrate", "--db", "postgres:/an:secret@127.0.0.1:1/d"}},
		{cli.StatusBadInput, []string{"migrate", "--db", "host=127.0.0.1 password=secret"}},
		{cli.StatusBadInput, []string{address}},
		{cli.StatusBadInput, []string{"case", address}},
		{cli.StatusBadInput, []string{"migrate", address}},
		{cli.StatusBadInput, []string{"case", "list", "--json=" + address}},
		{cli.StatusBadInput, []string{"case", "list", "--json=password=secret"}},
	} {
		for _, lang := range []string{"vi", "en"} {
			status, out, errs := run("", append(tt.args, "--lang", lang)...)
			if status != tt.status || errs == "" || strings.Contains(out+errs, "secret") {
				t.Errorf("%v: exit %d, want %d: %s%s", tt.args, status, tt.status, out, errs)
			}
		}
	}
	var o, e strings.Builder
	status := program.Run([]string{"--help"}, strings.NewReader(""), &o, &e, func(name string) string { return map[string]string{"MOTCUA_DB": address}[name] }, shiftedNow)
	if status != 0 || strings.Contains(o.String()+e.String(), "secret") || !strings.Contains(o.String(), "MOTCUA_DB") {
		t.Errorf("help: exit %d\n%s%s", status, o.String(), e.String())
	}
}
