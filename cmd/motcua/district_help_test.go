package main

import (
	"os"
	"strings"
	"testing"
)

// runOK runs the program in English, and returns its output. It fails the test unless the exit status is 0.
func runOK(t *testing.T, command string) string {
	t.Helper()
	status, out, errs := runEnglish("", strings.Fields(command)...)
	if status != 0 {
		t.Fatalf("motcua %s: exit %d: %s%s", command, status, out, errs)
	}
	return out + errs
}

// setUpProvinceFromHelp creates the province that `district load --help` shows, in a new current folder.
func setUpProvinceFromHelp(t *testing.T) {
	t.Chdir(t.TempDir())
	for block := range strings.SplitSeq(runOK(t, "district load --help"), "\n\n") {
		if file, isFile := strings.CutPrefix(block, "# "); isFile {
			name, text, _ := strings.Cut(file, "\n")
			must(t, os.WriteFile(name, []byte(text), 0o600))
		}
	}
	runOK(t, "migrate --virtual-clock")
	runOK(t, "district load . --at 2027-03-01T08:00")
}

func TestHelpIsEnoughToSetUpProvinceAndAddHolidays(t *testing.T) {
	setUpProvinceFromHelp(t)
	if out := runOK(t, "catalogue coverage"); !strings.Contains(out, "All 2 wards follow the standard exactly") {
		t.Errorf("the coverage is:\n%s", out)
	}

	_, holidays, _ := strings.Cut(runOK(t, "catalogue adopt --help"), "# tinh.yaml\n")
	holidays, _, _ = strings.Cut(holidays, "\n\n")
	file := runOK(t, "district export tinh") + holidays
	must(t, os.WriteFile("tinh.yaml", []byte(file), 0o600))
	runOK(t, "district load tinh.yaml")

	for year, holiday := range map[string]string{"2027": "National Day", "2028": "Tết Nguyên đán"} {
		if out := runOK(t, "calendar show --calendar binh-an "+year); !strings.Contains(out, holiday) {
			t.Errorf("the ward's calendar of %s lacks %s:\n%s", year, holiday, out)
		}
	}
}
