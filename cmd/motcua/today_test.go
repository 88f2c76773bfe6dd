package main

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// Fifteen mornings of two wards match their expected results. The lists are given in three ways: all by name in random
// order, only the latest (which finds the others in its folder), and as the folder with --at.
func TestDailyReportsTellTheTruth(t *testing.T) {
	shared := testenv.Shared(t, "lists")
	truths, _ := filepath.Glob(shared + "/*/truth/*.json")
	if len(truths) == 0 {
		t.Fatalf("no lists at %s", shared)
	}
	if !testenv.Full {
		truths = truths[len(truths)-1:]
	}
	random := rand.New(rand.NewPCG(1, 2))
	for _, truth := range truths {
		folder, day := filepath.Dir(filepath.Dir(truth)), strings.TrimSuffix(filepath.Base(truth), ".json")
		b, err := os.ReadFile(truth)
		must(t, err)
		files, _ := filepath.Glob(folder + "/*.*")
		files = slices.DeleteFunc(files, func(name string) bool {
			return regexp.MustCompile(`\d{4}-\d\d-\d\d`).FindString(name) > day
		})
		latest := files[len(files)-1]
		random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
		for _, names := range [][]string{files, {latest}, {folder, "--at", day + "T08:00"}} {
			status, out, errw := run("", append([]string{"today", "--json"}, names...)...)
			if status != 0 || errw != "" {
				t.Errorf("%v: exit %d, %s", names, status, errw)
				continue
			}
			if diff := cmp.Diff(document(t, string(b)), document(t, out)); diff != "" {
				t.Errorf("%s, asked by %d names (-truth +told):\n%s", truth, len(names), diff)
			}
		}
	}
}

// File names are accepted in every form in which terminals type a dragged file.
func TestDraggedIntoTheWindow(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "Danh sách (1)")
	must(t, os.Mkdir(dir, 0o777))
	list := "Mã hồ sơ;Trạng thái;Hẹn trả\nA-261201-0001;Đang xử lý;16/12/2026\n"
	must(t, os.WriteFile(filepath.Join(dir, "2026-12-17.csv"), []byte(list), 0o666))
	t.Setenv("HOME", t.TempDir()) // the page is written below it
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("BROWSER", "cat")
	escaped := regexp.MustCompile(`[ ()]`).ReplaceAllString(dir, `\$0`)
	for _, line := range []string{dir, `"` + dir + `"`, "'" + dir + "' ", escaped, ""} {
		var out, errs strings.Builder
		a := &app{&cli.App{In: strings.NewReader(line + "\n"), Out: &out, Err: &errs}}
		if err := a.promptForFiles(); err != nil || errs.Len() > 0 {
			t.Errorf("promptForFiles with %q = %v, stderr %q; want no error", line, err, errs.String())
		}
		if want := map[bool]string{true: "A-261201-0001", false: "H88.07-"}[line != ""]; !strings.Contains(out.String(), want) {
			t.Errorf("%s: no page with %s", line, want)
		}
	}
}

func document(t *testing.T, text string) (v any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("decoding JSON: %v: %.200s", err, text)
	}
	return v
}
