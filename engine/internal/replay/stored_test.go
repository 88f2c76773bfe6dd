package replay_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// readStored returns the classes that stored.txt declares for each TABLE.COLUMN and kind.KIND, and the sentences
// about what is not proved.
func readStored(t *testing.T) (classes map[string][]string, unproved []string) {
	text, err := os.ReadFile("stored.txt")
	must(t, err)
	classes, section := map[string][]string{}, ""
	for line := range strings.Lines(string(text)) {
		switch line = strings.TrimSpace(line); {
		case line == "" || line[0] == '#':
		case line[0] == '[':
			section = strings.Trim(line, "[]")
		case section == "register":
		case section == "unproved":
			_, sentence, _ := strings.Cut(line, "| ")
			unproved = append(unproved, sentence)
		default:
			table, names, _ := strings.Cut(line, ":")
			for name := range strings.FieldsSeq(names) {
				classes[table+"."+name] = append(classes[table+"."+name], section)
			}
		}
	}
	return classes, unproved
}

// wantDeclared fails unless stored.txt gives each name exactly one class.
func wantDeclared(t *testing.T, names []string) {
	classes, _ := readStored(t)
	if len(names) < 30 {
		t.Fatalf("found only %v", names)
	}
	for _, name := range names {
		if c := classes[name]; len(c) != 1 || !slices.Contains([]string{"sealed", "derived", "operational"}, c[0]) {
			t.Errorf("%s has the classes %v; declare it once in stored.txt, and have the audit check it unless it is operational", name, c)
		}
	}
}

func TestEveryDatabaseColumnAndStoredItemKindIsDeclaredSealedDerivedOrOperational(t *testing.T) {
	t.Run("items", func(t *testing.T) {
		source, err := os.ReadFile("../storage/kv/tables.go")
		must(t, err)
		var kinds []string
		for _, m := range regexp.MustCompile(`declare\("([^"]+)"`).FindAllSubmatch(source, -1) {
			kinds = append(kinds, "kind."+string(m[1]))
		}
		wantDeclared(t, kinds)
	})
	columns := func(t *testing.T, db *database, query string) {
		db.open(t)
		rows, err := db.Query(query)
		must(t, err)
		var names []string
		for rows.Next() {
			names = append(names, "")
			must(t, rows.Scan(&names[len(names)-1]))
		}
		must(t, rows.Err())
		wantDeclared(t, names)
	}
	t.Run("SQLite", func(t *testing.T) {
		columns(t, newSQLite(t),
			`select t.name || '.' || c.name from sqlite_schema t, pragma_table_info(t.name) c where t.type = 'table' and t.name not like 'sqlite%'`)
	})
	t.Run("PostgreSQL", func(t *testing.T) {
		columns(t, newPostgres(t), `select table_name || '.' || column_name from information_schema.columns where table_schema = 'motcua'`)
	})
}

func TestEveryItemKindDocumentsItsEffectOnConfigLog(t *testing.T) {
	search := func(pattern, glob string) (matches [][]string) {
		files, err := filepath.Glob(glob)
		must(t, err)
		for _, file := range files {
			text, err := os.ReadFile(file)
			must(t, err)
			matches = append(matches, regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)...)
		}
		if len(matches) == 0 {
			t.Fatalf("%s has no %s", glob, pattern)
		}
		return matches
	}
	effects := map[string][]string{}
	for _, m := range search(`(?m)^- ([a-z -]+): (.+)`, "stored.txt") {
		for kind := range strings.FieldsSeq(m[1]) {
			effects[kind] = append(effects[kind], m[2])
		}
	}
	isUsed := map[string]bool{}
	for _, m := range search(`\bkv\.(\w+)`, "../service/districtconfig/*.go") {
		isUsed[m[1]] = true
	}
	for _, m := range search(`(\w+) = declare\("([^"]+)"`, "../storage/kv/tables.go") {
		table, kind := m[1], m[2]
		switch {
		case len(effects[kind]) != 1:
			t.Errorf("the section [register] of stored.txt must list %s once", kind)
		case isUsed[table] && effects[kind][0] == "No effect.":
			t.Errorf("package districtconfig uses kv.%s; check it against the register before it feeds a record, and say so in stored.txt", table)
		}
	}
}

func TestGuideListsWhatAuditDoesNotProve(t *testing.T) {
	guide, err := os.ReadFile("../../../cmd/motcua/docs/reference/audit-checks.md")
	must(t, err)
	_, unproved := readStored(t)
	list := "- " + strings.Join(unproved, " - ") + " #" // the next heading follows
	if !strings.Contains(strings.Join(strings.Fields(string(guide)), " "), list) {
		t.Errorf("a section of audit-checks.md must end with this list:\n- %s", strings.Join(unproved, "\n- "))
	}
}
