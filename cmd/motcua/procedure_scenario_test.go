package main

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestProcedureTestPassesShippedScenarios(t *testing.T) {
	testenv.NeedFull(t)
	if status, out, errs := run("", "procedure", "test", repository+"/procedures", repository+"/engine"); status != 0 {
		t.Errorf("exit %d: %s%s", status, out, errs)
	}
}

// wantScenarios runs `procedure test` in the current folder, and checks its status and a part of its output.
func wantScenarios(t *testing.T, status int, text string, flags ...string) {
	t.Helper()
	got, out, errs := runEnglish("", append([]string{"procedure", "test", "."}, flags...)...)
	if got != status || !strings.Contains(out+errs, text) {
		t.Errorf("exit %d, want %d and %q in:\n%s%s", got, status, text, out, errs)
	}
}

func TestProcedureTestFailsAfterChangeOfLimitUntilUpdated(t *testing.T) {
	permit := readGuide(t, readmePermit)
	scenario := readGuide(t, strings.TrimSuffix(readmePermit, "yaml")+scenarioSuffix)
	scenario = strings.ReplaceAll(scenario, "\n", "\r\n")
	t.Chdir(t.TempDir())
	wantScenarios(t, 2, "has no scenario")

	must(t, os.WriteFile("permit.scenario.txt", []byte(scenario), 0o600))
	must(t, os.WriteFile("permit.yaml", []byte(strings.Replace(permit, "2 working days", "3 working days", 1)), 0o600))
	wantScenarios(t, 1, `permit.scenario.txt:5: show
  - check, held by clerk, owes "Check the application", due 04/03/2026 17:00
  + check, held by clerk, owes "Check the application", due 05/03/2026 17:00
FAIL`)
	wantScenarios(t, 1, `"line": 5`, "--json")

	wantScenarios(t, 0, "updated permit.scenario.txt", "--update")
	if got := readGuide(t, "permit.scenario.txt"); got != strings.Replace(scenario, "due 04/03", "due 05/03", 1) {
		t.Errorf("want only the due date changed, got:\n%s", got)
	}
	wantScenarios(t, 0, "ok permit.scenario.txt")
}

func TestProcedureTestReadsScenariosAndNeverUpdatesMistakes(t *testing.T) {
	const (
		opened = "calendar england\n02/03/2026 09:00 clerk open permit site=A\n"
		later  = opened + "02/03/2026 10:00 "
		bounce = "02/03/2026 10:00 inspector send_back reason=No\n02/03/2026 10:00 clerk validate\n"
	)
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(opened)
	must(t, err)
	permit := readGuide(t, readmePermit)

	for name, test := range map[string]struct {
		scenario string
		status   int
		output   string
	}{
		"byte order mark": {"\ufeff" + opened, 0, "ok"},
		"UTF-16":          {utf16, 0, "ok"},
		"indentation":     {opened + " 2/3/2026\t9:30 inspector validate\n  # why\n\t\trefused  not_yours: any words \n", 0, "ok"},
		"dated show": {opened + `2026-03-12T09:00 show
	check, held by clerk, owes "Check the application", due 2026-03-04 17:00
	timer decision: overdue first 2026-03-11 17:00 due 2026-03-11 17:00`, 0, "ok"},
		"finding": {later + "clerk validate\n" + bounce + bounce + bounce + "findings\n ping-pong", 0, "ok"},

		"mistyped event":  {later + "clerk validat", 1, "events possible now: assign, claim, note, validate"},
		"mistyped actor":  {later + "clark validate", 1, "clerk, clerk-2"},
		"missing input":   {"02/03/2026 09:00 clerk open permit\nshow", 1, "site=…"},
		"not refused":     {later + "clerk validate\n refused not_yours", 1, "the command was accepted"},
		"another refusal": {later + "inspector validat\n refused not_yours", 1, "- refused not_yours"},

		"empty":             {"# later\ncalendar england\n", 2, "tests nothing"},
		"back in time":      {opened + "01/03/2026 09:00 show", 2, "scenario.txt:3: time cannot go back"},
		"month first":       {opened + "03/31/2026 09:00 show", 2, "scenario.txt:3: “03/31/2026 09:00” is not a date"},
		"no date":           {opened + "clerk validate", 2, "scenario.txt:3: cannot read"},
		"no actor":          {later + "validate", 2, "scenario.txt:3: after the time, write who acts"},
		"no quotes":         {later + "clerk open permit site=1 High St", 2, "scenario.txt:3: unexpected word “High”"},
		"unknown procedure": {later + "clerk open permits", 2, "scenario.txt:3: no file"},
		"unknown case":      {opened + "show @other", 2, "scenario.txt:3: no case is called @other"},
		"unknown calendar":  {strings.Replace(opened, "england", "mars", 1), 2, "scenario.txt:1: no calendar"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			must(t, os.WriteFile("draft.yaml", []byte(permit), 0o600))
			must(t, os.WriteFile("scenario.txt", []byte(test.scenario), 0o600))

			wantScenarios(t, test.status, test.output, "--update")
			if got := readGuide(t, "scenario.txt"); got != test.scenario {
				t.Errorf("the scenario was changed to:\n%s", got)
			}
		})
	}
}

func TestScenarioSetsFieldsThatAreNamedLikeItsOptions(t *testing.T) {
	permit := strings.NewReplacer(
		"data: {site:", "data: {district: {type: string, title: Area}, applicant:",
		"needs: [site,", "needs: [applicant,",
		"title: Validate,", "title: Validate, needs: [district],",
	).Replace(readGuide(t, readmePermit))
	const scenario = "02/03/2026 09:00 clerk open permit applicant=Ann\n02/03/2026 10:00 clerk validate district=Soho\n"

	t.Chdir(t.TempDir())
	must(t, os.WriteFile("permit.yaml", []byte(permit), 0o600))
	must(t, os.WriteFile("scenario.txt", []byte(scenario), 0o600))
	wantScenarios(t, 0, "ok scenario.txt")
}

func TestScenarioCitesTheFileOfAnInvalidProcedure(t *testing.T) {
	permit := strings.Replace(readGuide(t, readmePermit), "to: granted", "to: nowhere", 1)
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("cafe.yaml", []byte(permit), 0o600))
	must(t, os.WriteFile("scenario.txt", []byte("02/03/2026 09:00 clerk open permit site=A\n"), 0o600))
	wantScenarios(t, 2, "scenario.txt:1: cafe.yaml:")
}

func TestHandingOverAResultMakesNoLoop(t *testing.T) {
	const scenario = `02/03/2026 08:00 one-stop open licence applicant_name=An doc:application
02/03/2026 09:00 officer submit doc:draft
02/03/2026 10:00 signer sign
loops
  0
02/03/2026 11:00 one-stop give_result
loops
  0
`
	t.Chdir(t.TempDir())
	if status, _, errs := runEnglish("", "procedure", "new", "licence", "--calendar", "vietnam"); status != 0 {
		t.Fatal(errs)
	}
	must(t, os.WriteFile("scenario.txt", []byte(scenario), 0o600))
	wantScenarios(t, 0, "ok scenario.txt")
}

func TestStarterProcedurePassesItsScenarioAndRunsAsDemo(t *testing.T) {
	t.Setenv(envClockShift, shiftToFixedTime())
	for _, commands := range [][]string{
		{"procedure new permit --lang vi"},
		{"procedure new permit --calendar england"},
		{"calendar new paris --zone Europe/Paris", "procedure new permit"},
	} {
		t.Chdir(t.TempDir())
		for _, command := range commands {
			if status, _, errs := runEnglish("", strings.Fields(command)...); status != 0 {
				t.Fatalf("%s: exit %d: %s", command, status, errs)
			}
		}
		wantScenarios(t, 0, "ok permit.scenario.txt")

		status, errs := visitServer(t, func(site string) { openFirstForm(t, site) }, "--demo", "permit.yaml")
		if status != 0 || strings.Contains(errs, "calendar paris") != isFile("paris.yaml") {
			t.Errorf("%v: the demo exits with %d: %s", commands, status, errs)
		}
	}
}

func TestProcedureTestTouchesNothingOutsideTheTestedFolder(t *testing.T) {
	const opened = "02/03/2026 09:00 clerk open permit site=A\n"
	permit := readGuide(t, readmePermit)
	t.Chdir(t.TempDir())
	for _, name := range []string{"own", "inner"} {
		if status, _, errs := runEnglish("", "calendar", "new", name, "--zone", "Europe/London", "--from", "2026"); status != 0 {
			t.Fatal(errs)
		}
	}
	outside := map[string]string{
		"secret.txt": "SECRET\n", "permit.yaml": permit, "own.yaml": readGuide(t, "own.yaml"), "stale.txt": opened + "show\n",
	}

	for name, test := range map[string]struct {
		scenario   string // "" if the scenario is the link
		link, to   string
		wantStatus int
	}{
		"calendar above the scenario": {scenario: "calendar ../inner.yaml\n" + opened},
		"calendar by path":            {scenario: "calendar ../../own.yaml\n" + opened, wantStatus: 2},
		"load by path":                {scenario: opened + "02/03/2026 10:00 load ../../secret.txt\n", wantStatus: 2},
		"linked district":             {scenario: opened, link: "sub/district.yaml", to: "../../secret.txt", wantStatus: 2},
		"linked procedure":            {scenario: opened, link: "permit.yaml", to: "../permit.yaml", wantStatus: 2},
		"linked scenario":             {link: "sub/scenario.txt", to: "../../stale.txt", wantStatus: 2},
	} {
		inner := readGuide(t, "inner.yaml")
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for file, text := range outside {
				must(t, os.WriteFile(file, []byte(text), 0o600))
			}
			must(t, os.MkdirAll("pack/sub", 0o700))
			for file, text := range map[string]string{"permit.yaml": permit, "inner.yaml": inner, "sub/scenario.txt": test.scenario} {
				if file != test.link {
					must(t, os.WriteFile("pack/"+file, []byte(text), 0o600))
				}
			}
			if test.link != "" {
				must(t, os.Symlink(test.to, "pack/"+test.link))
			}

			status, out, errs := runEnglish("", "procedure", "test", "pack", "--update")
			if status != test.wantStatus || strings.Contains(out+errs, "SECRET") {
				t.Errorf("exit %d, want %d and no text from outside:\n%s%s", status, test.wantStatus, out, errs)
			}
			if got := readGuide(t, "stale.txt"); got != outside["stale.txt"] {
				t.Errorf("--update changed a file outside the folder:\n%s", got)
			}
		})
	}
}

func TestStarterScenarioPassesWithCalendarFromAnotherFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	if status, _, errs := runEnglish("", "calendar", "new", "own", "--zone", "Europe/London"); status != 0 {
		t.Fatal(errs)
	}
	must(t, os.Mkdir("pack", 0o700))
	t.Chdir("pack")
	if status, _, errs := runEnglish("", "procedure", "new", "licence", "--calendar", "../own.yaml"); status != 0 {
		t.Fatal(errs)
	}
	wantScenarios(t, 0, "ok licence.scenario.txt")
}
