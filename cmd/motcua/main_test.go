package main

import (
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// run runs the program in this process, with no terminal and an empty environment.
func run(stdin string, args ...string) (status int, out, errs string) {
	var o, e strings.Builder
	status = program.Run(args, strings.NewReader(stdin), &o, &e, func(string) string { return "" })
	return status, o.String(), e.String()
}

// runEnglish is run with --lang en, which args may override.
func runEnglish(stdin string, args ...string) (status int, out, errs string) {
	return run(stdin, append([]string{"--lang", "en"}, args...)...)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"motcua": main})
}
