package main

import (
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// overrideMark begins every translation of the catalogue that overrideEverything writes.
const overrideMark = "☆"

// overrideEverything returns a folder with a catalogue that changes every Vietnamese message.
func overrideEverything(t *testing.T) string {
	t.Helper()
	po, err := os.ReadFile("../../engine/i18n/locales/vi.po")
	must(t, err)
	translation := regexp.MustCompile(`(?m)^(msgstr(?:\[0\])? ")([^"])`) // not the header, which begins with ""
	folder := t.TempDir()
	must(t, os.WriteFile(filepath.Join(folder, "vi.po"), translation.ReplaceAll(po, []byte("${1}"+overrideMark+"${2}")), 0o600))
	return folder
}

// runWithLocales runs a command that must succeed. It takes a new process, because catalogues are installed for a whole process.
func runWithLocales(t *testing.T, folder string, args ...string) string {
	t.Helper()
	var errs strings.Builder
	command := exec.Command("motcua", args...)
	command.Env = append(os.Environ(), "MOTCUA_LOCALES="+folder, "MOTCUA_LANG=vi")
	command.Stderr = &errs
	out, err := command.Output()
	if err != nil {
		t.Fatalf("motcua %v: %v\n%s%s", args, err, out, errs.String())
	}
	return string(out)
}

// tableRows returns the rows of a table in a SQLite file, as sorted text.
func tableRows(t *testing.T, file, table string) []string {
	t.Helper()
	db, err := sql.Open("sqlite", file)
	must(t, err)
	defer db.Close()
	rows, err := db.QueryContext(t.Context(), "select * from "+table)
	must(t, err)
	defer rows.Close()
	columns, err := rows.Columns()
	must(t, err)
	cells := make([]sql.NullString, len(columns))
	targets := make([]any, len(columns))
	for i := range cells {
		targets[i] = &cells[i]
	}
	var all []string
	for rows.Next() {
		must(t, rows.Scan(targets...))
		all = append(all, fmt.Sprint(cells))
	}
	must(t, rows.Err())
	slices.Sort(all)
	return all
}

func TestTranslationOverrideChangesNoJournalCheckpointOrAudit(t *testing.T) {
	testenv.NeedFull(t)
	t.Parallel()
	overrides := overrideEverything(t)
	plain := filepath.Join(t.TempDir(), "city.db")
	overridden := filepath.Join(t.TempDir(), "city.db")
	runWithLocales(t, "", "demo", "--weeks", "1", "--districts", "1", "--db", plain)
	summary := runWithLocales(t, overrides, "demo", "--weeks", "1", "--districts", "1", "--db", overridden)
	if !strings.Contains(summary, overrideMark) {
		t.Fatalf("the overrides are not shown:\n%s", summary)
	}
	const items = "item where kind not in ('attachment-mark', 'file')" // these are random, whatever the seed
	for _, table := range []string{"journal", "register", "definition", items, "summary"} {
		want := tableRows(t, plain, table)
		if len(want) == 0 || !slices.Equal(tableRows(t, overridden, table), want) {
			t.Errorf("the table %s is empty or differs", table)
		}
	}

	// Each database has a random signing key, so the checkpoints are compared on one database.
	want := runWithLocales(t, "", "audit", "checkpoint", "--db", overridden)
	if got := runWithLocales(t, overrides, "audit", "checkpoint", "--db", overridden); got != want {
		t.Errorf("the seals differ:\n%s\nwant:\n%s", got, want)
	}

	// An audit reads the same with overrides, which could otherwise word a failure as a pass.
	want = runWithLocales(t, "", "audit", "replay", "--db", overridden)
	if got := runWithLocales(t, overrides, "audit", "replay", "--db", overridden); got != want {
		t.Errorf("the audits differ:\n%s\nwant:\n%s", got, want)
	}
	runWithLocales(t, overrides, "audit", "replay", "--db", plain)
}

func TestLanguageAddedByPOFileIsAcceptedByCommandsAndOfferedOnPages(t *testing.T) {
	folder := t.TempDir()
	po := "msgid \"\"\nmsgstr \"Language: de\\n\"\nmsgid \"Sign in\"\nmsgstr \"Anmelden\"\n"
	must(t, os.WriteFile(filepath.Join(folder, "de.po"), []byte(po), 0o600))
	po = "msgid \"\"\nmsgstr \"Language: fr\\n\"\nmsgctxt \"name_of_this_language\"\nmsgid \"English\"\nmsgstr \"Français\"\n"
	must(t, os.WriteFile(filepath.Join(folder, "fr.po"), []byte(po), 0o600))
	t.Setenv("MOTCUA_LOCALES", folder)
	fixClock(t)
	number := newWard(t)
	db, err := filepath.Abs("ward/motcua.db")
	must(t, err)

	runWithLocales(t, folder, "audit", "checkpoint", "--db", db)
	runWithLocales(t, folder, "audit", "prove", number, "--out", "proof.json", "--db", db)
	if got := runWithLocales(t, folder, "audit", "verify", "proof.json", "--lang", "de"); !strings.Contains(got, "History:") {
		t.Errorf("the proof is shown as:\n%s", got)
	}

	runWithLocales(t, folder, "officer", "notifications", "--as", "diep", "--write-in", "fr", "--db", db)
	if got := runWithLocales(t, folder, "officer", "notifications", "--as", "diep", "--json", "--db", db); !strings.Contains(got, `"fr"`) {
		t.Errorf("the settings are:\n%s", got)
	}

	const switches = `lang="vi">Tiếng Việt</a><a href="/lookup?lang=en" lang="en">English</a><a href="/lookup?lang=fr" lang="fr">Français</a>`
	address := startServer(t, "--db", db)["url"]
	for _, c := range []struct{ path, header, value, want string }{
		{"/sign-in", "Accept-Language", "de", "Anmelden"},
		{"/sign-in", "Cookie", "lang=de", "Anmelden"},
		{"/lookup", "Cookie", "lang=de", switches},
		{"/lookup", "Cookie", "lang=fr", `lang="de">de</a>`},
		{"/guide", "Accept-Language", "de", "<h1"},
		{"/api/v1/docs", "Accept-Language", "de", "<h1"},
		{"/api/v1/openapi.json", "Accept-Language", "de", `"fr"`},
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address+c.path, nil)
		must(t, err)
		request.Header.Set(c.header, c.value)
		response, err := http.DefaultClient.Do(request)
		must(t, err)
		body, err := io.ReadAll(response.Body)
		must(t, err)
		must(t, response.Body.Close())
		if response.StatusCode != http.StatusOK || !strings.Contains(string(body), c.want) {
			t.Errorf("%s: status %d, want 200 and %q", c.path, response.StatusCode, c.want)
		}
	}
}
