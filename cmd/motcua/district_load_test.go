package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// permutations returns every order of a list.
func permutations(list []string) (all [][]string) {
	if len(list) == 0 {
		return [][]string{nil}
	}
	for i, last := range list {
		for _, rest := range permutations(slices.Concat(list[:i], list[i+1:])) {
			all = append(all, append(rest, last))
		}
	}
	return all
}

// hallFile returns the file of a district that has one unit and no procedure, with further keys.
func hallFile(district, keys string) string {
	return "language: 1\ndistrict: " + district + "\ncalendar: vietnam\nprocedures: {}\n" +
		"units: {hall: {title: Hall, level: commune, officers: {an: [auditor]}}}\n" + keys + "\n"
}

// letterDistrict runs letterProcedure, and so publishes the role clerk.
const letterDistrict = `language: 1
district: c
calendar: vietnam
units: {hall: {title: Hall, level: commune, officers: {an: [clerk]}}}
roles: {clerk: hall}
procedures: [letter]
`

const letterProcedure = `language: 1
procedure: letter
version: 1
title: Letter
legal: {basis: [Sample]}
roles: {clerk: Clerk}
open: {title: File, by: clerk, to: work}
states:
  work: {owner: clerk, duty: Write, within: 1 working day, transitions: {finish: {title: Finish, to: done}}}
  done: {title: Done, outcome: done}
`

// loadInOrder loads files into a new database. It returns the exit status, the output and the districts' histories.
func loadInOrder(t *testing.T, files []string) string {
	t.Helper()
	db := filepath.Join(t.TempDir(), "motcua.db")
	mustRun(t, db, "migrate", "--virtual-clock")

	load := []string{"district", "load", "--db", db, "--at", "2026-03-02T07:00"}
	status, out, warnings := runEnglish("", append(load, files...)...)
	outcome := fmt.Sprintf("exit %d\n%s%s", status, warnings, out)
	for _, district := range []string{"a", "b", "c"} {
		_, history, _ := runEnglish("", "district", "history", district, "--db", db) // empty if it was not loaded
		outcome += history
	}
	return outcome
}

func TestDistrictLoadCommandGivesSameResultForAnyOrderOfFiles(t *testing.T) {
	tests := map[string]struct {
		files map[string]string
		want  []string
	}{
		"a misspelt unit of another district": {
			files: map[string]string{
				"a.yaml": hallFile("a", `roles: {auditor: ["b:hal"]}`),
				"b.yaml": hallFile("b", "answers: [a]\n"+`roles: {auditor: ["c:hll"]}`),
				"c.yaml": hallFile("c", "answers: [b]"),
			},
			want: []string{"exit 0", "“b” has no unit “hal”", "“c” has no unit “hll”"},
		},
		"districts of a province that audit each other": {
			files: map[string]string{
				"a.yaml": hallFile("a", "province: p\n"+`roles: {auditor: ["b:hall"]}`),
				"b.yaml": hallFile("b", "province: p\n"+`roles: {auditor: ["a:hall"]}`),
			},
			want: []string{"exit 0"},
		},
		"a chain of mergers, against the direction of a binding": {
			files: map[string]string{
				"a.yaml": hallFile("a", "continues: [b]"),
				"b.yaml": hallFile("b", "continues: [c]"),
				"c.yaml": hallFile("c", `roles: {auditor: ["a:hall"]}`),
			},
			want: []string{"exit 0"},
		},
		"a role of a procedure that a later district publishes, and a merger that must wait for it": {
			files: map[string]string{
				"a.yaml": hallFile("a", "roles: {clerk: hall}"),
				"b.yaml": hallFile("b", "continues: [a]"),
				"c.yaml": letterDistrict,
			},
			want: []string{"exit 0"},
		},
		"a role of no procedure": {
			files: map[string]string{"a.yaml": hallFile("a", "roles: {cook: hall}"), "c.yaml": letterDistrict},
			want:  []string{"exit 2", "C03 there is no “cook”"},
		},
		"a faulty file": {
			files: map[string]string{"a.yaml": hallFile("a", ""), "b.yaml": hallFile("b", "colour: red")},
			want:  []string{"exit 2", "colour"},
		},
		"two files for one district": {
			files: map[string]string{"a.yaml": hallFile("a", ""), "old.yaml": hallFile("a", "province: p")},
			want:  []string{"exit 2", "a.yaml and old.yaml both describe the district “a”"},
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			must(t, os.WriteFile("letter.yaml", []byte(letterProcedure), 0o600))
			var files []string
			for file, text := range test.files {
				must(t, os.WriteFile(file, []byte(text), 0o600))
				files = append(files, file)
			}

			orders := permutations(files)
			if !testenv.Full() {
				orders = [][]string{orders[0], orders[len(orders)-1]} // one order and its reverse
			}
			first := loadInOrder(t, orders[0])
			for _, want := range test.want {
				if !strings.Contains(first, want) {
					t.Errorf("%v: want %q in:\n%s", orders[0], want, first)
				}
			}
			for _, order := range orders[1:] {
				if got := loadInOrder(t, order); got != first {
					t.Errorf("%v gives:\n%s\nbut %v gives:\n%s", order, got, orders[0], first)
				}
			}
		})
	}
}

func TestDistrictLoadPrefersReferencedFilesInSameFolderAsDistrictFile(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, district := range []string{"a", "b"} {
		must(t, os.Mkdir(district, 0o700))
		must(t, os.WriteFile(district+"/ward.yaml", []byte(hallFile(district, "")), 0o600))
		must(t, os.WriteFile(district+"/local.yaml", []byte("beside "+district+"/ward.yaml"), 0o600))
	}

	for _, order := range permutations([]string{"a/ward.yaml", "b/ward.yaml"}) {
		var load districtLoad
		must(t, load.readFiles(order))
		for i, want := range []string{"beside a/ward.yaml", "beside b/ward.yaml"} {
			got, err := load.files[i].Beside("local")
			must(t, err)
			if string(got) != want {
				t.Errorf("%v: got %q, want %q", order, got, want)
			}
		}
	}
}
