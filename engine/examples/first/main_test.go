package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

func TestExampleRunsTwiceWithSameOutput(t *testing.T) {
	t.Chdir(t.TempDir())
	out, err := os.Create("out")
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
	os.Stdout = out
	synctest.Test(t, func(*testing.T) {
		time.Sleep(time.Until(time.Date(2026, time.November, 10, 10, 0, 0, 0, time.UTC))) // a Tuesday
		main()
		time.Sleep(time.Minute)
		main()
	})
	lines := strings.Split(string(must(os.ReadFile("out"))), "\n")
	const want = "Highways 2026-11-17 2026-11-19 " // five and seven working days later
	if len(lines) != 3 || lines[0] != lines[1] || !strings.HasPrefix(lines[0], want) {
		t.Errorf("it printed %q", lines)
	}
}

func TestExampleHasAtMost40LinesAndImportsAtMostThreeProjectPackages(t *testing.T) {
	text := must(os.ReadFile("main.go"))
	if lines, ours := bytes.Count(text, []byte("\n")), bytes.Count(text, []byte("github.com/motcua/")); lines > 40 || ours > 3 {
		t.Errorf("it has %d lines and imports %d of our packages", lines, ours)
	}
}

func TestExampleCalendarMatchesShippedCalendar(t *testing.T) {
	own := must(source.Calendar("england.yaml", must(files.ReadFile("england.yaml"))))
	if own.Version() != must(procedures.Calendar("england")).Version() {
		t.Error("copy procedures/calendars/england.yaml into this folder")
	}
}
