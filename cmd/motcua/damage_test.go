package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestListAndReportCommandsWarnOfCorruptedCaseOnceByCaseNumber(t *testing.T) {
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

func TestCommandsSayWhichCaseIsDamaged(t *testing.T) {
	d := newDesk(t)
	broken := d.copy()
	number := d.get("case", "show", broken)["number"].(string)
	sound := d.copy()
	d.query("update journal set hash = zeroblob(32) where position = 1")

	status, _, errs := d.run("case", "show", number)
	isNamed := strings.Contains(errs, "the data of case "+number+" is damaged")
	if status != 3 || !isNamed || strings.Contains(errs, broken) || !strings.Contains(errs, "motcua audit replay") {
		t.Errorf("case show: exit %d\n%s", status, errs)
	}

	file := filepath.Join(t.TempDir(), "copy.db")
	status, out, errs := d.run("backup", file)
	if status != 0 || strings.Contains(out, "verified") || !strings.Contains(out, "the data of "+number+" is damaged") {
		t.Errorf("backup: exit %d\n%s%s", status, out, errs)
	}
	if status, _, errs = d.run("backup", file); status != 2 || !strings.Contains(errs, "was not overwritten") {
		t.Errorf("backup over an earlier one: exit %d\n%s", status, errs)
	}

	status, out, errs = d.run("case", "do", broken, sound, "claim", "--as", "em", "--at", "2026-11-17T09:10")
	if status != 1 || !strings.Contains(out, "is damaged") || !strings.Contains(out, "The command was recorded for 1 of 2 cases") {
		t.Errorf("case do: exit %d\n%s%s", status, out, errs)
	}
}

func TestCheckpointCommandOnDamagedJournalSuggestsAuditReplayAndPrintsNoZeroCaseID(t *testing.T) {
	d := newDesk(t)
	d.copy()
	d.copy()
	d.query("delete from journal where position = 1")

	status, _, errs := d.run("audit", "checkpoint")
	if status != 3 || strings.Contains(errs, "00000000-") || !strings.Contains(errs, "motcua audit replay") {
		t.Errorf("exit %d\n%s", status, errs)
	}
}

// Work goes on after the damage, so the earlier backup alone would lose a case. The backup that is made meanwhile can be
// restored and repaired too.
func TestRepairCommandsInGuideFixCorruptedJournalEntry(t *testing.T) {
	blocks := repairSection.commands(t, 3)
	const script = `export MOTCUA_LANG=en
open() { motcua case open birth-registration --as diep --set requester=$1 --set child_name=$1 --on-paper declaration --key $1; }
motcua migrate --virtual-clock
motcua district load phuong-hoan-kiem --at 2026-11-02T08:00
open a
motcua case do a note --as diep --reason First
motcua case do a note --as diep --reason Second
motcua backup earlier.db
%s
open b
motcua backup later.db | grep 'the data of .*-0001 is damaged'
motcua case show b --db later.db
motcua audit replay && exit 1
%s
motcua audit replay
motcua case show a | grep First

export MOTCUA_DB=restored.db
motcua restore later.db
motcua audit replay && exit 1
%s
motcua audit replay
motcua case show a | grep First
`
	for _, db := range []struct{ program, address, execute, repair string }{
		{"sqlite3", "motcua.db", `sqlite3 motcua.db "%s"`, blocks[1]},
		{"psql", guideDatabase, `psql "$MOTCUA_DB" -c "SET search_path = motcua; %s"`, blocks[2]},
	} {
		for name, damage := range map[string]string{
			"truncated": "UPDATE journal SET bytes = substr(bytes, 1, length(bytes) - 3) WHERE seq = 2",
			"lost":      "DELETE FROM journal WHERE seq = 2",
		} {
			t.Run(db.program+"/"+name, func(t *testing.T) {
				for _, program := range []string{"jq", "sqlite3", db.program} {
					testenv.Program(t, program)
				}
				t.Parallel()

				commands := fmt.Sprintf(script, fmt.Sprintf(db.execute, damage), blocks[0]+db.repair, blocks[0]+blocks[1])
				for _, diag := range followGuide(t, "```sh\nexport MOTCUA_DB='"+db.address+"'\n"+commands+"```\n") {
					t.Error(diag)
				}
			})
		}
	}
}
