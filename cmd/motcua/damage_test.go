package main

import (
	"strings"
	"testing"
)

func TestADamagedCaseIsNamedOnceAndByItsNumber(t *testing.T) {
	d := newDesk(t)
	broken := d.copy()
	number := d.get("case", "show", broken)["number"].(string)
	sound := d.copy()
	d.query("update journal set bytes = x'ff' where position = 1")

	for _, command := range []string{"case list", "report findings", "report findings --format csv", "report overview"} {
		status, out, errs := d.run(strings.Fields(command)...)
		isNamedOnce := strings.Count(out+errs, "the data of "+number+" is damaged") == 1
		if status != 0 || !isNamedOnce || strings.Contains(errs, "motcua:") || strings.Contains(out, broken) {
			t.Errorf("%s: exit %d\n%s%s", command, status, out, errs)
		}
	}

	status, out, errs := d.run("case", "do", sound, "claim", "--as", "em", "--at", "2026-11-17T09:10")
	if status != 0 || strings.Contains(out+errs, broken) {
		t.Errorf("a move of another case: exit %d\n%s%s", status, out, errs)
	}
}
