//go:build unix

package sqlite

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// Each story begins with the database a/live, and is a list of these steps:
//
//	cp, mv, ln, rm  as in the shell; ln makes a symbolic link
//	new FILE        creates another database
//	older FILE      removes what an earlier release did not record
//	rescue FILE TO  moves the open file to TO, and renames the file that Rescue writes to a/rescued
//	original FILE   opens the file, which must not be a copy
//	copy FILE       opens the file, which must be a copy
//	separate FILE   opens the file, which must be a copy, and separates it
func TestOnlyAFileBesideItsOriginalIsACopy(t *testing.T) {
	for name, story := range map[string]string{
		"copied":                 "cp a/live a/x; copy a/x; copy a/x; original a/live; separate a/x; original a/x",
		"copied again":           "cp a/live a/x; separate a/x; cp a/live a/x; original a/live; copy a/x",
		"copy of a copy":         "cp a/live a/x; separate a/x; cp a/x a/y; copy a/y; original a/x",
		"original renamed later": "cp a/live a/x; mv a/live a/y; copy a/x; original a/y; copy a/x",
		"original deleted":       "cp a/live a/x; rm a/live; original a/x",
		"renamed":                "mv a/live a/x; original a/x; cp a/x a/live; copy a/live; original a/x",
		"kept aside":             "mv a/live a/x; cp a/x a/live; copy a/x; original a/live; copy a/x",
		"replaced by its copy":   "cp a/live a/x; separate a/x; mv a/live a/y; mv a/x a/live; original a/live; copy a/y",
		"another at its name":    "cp a/live a/x; rm a/live; new a/live; original a/x",
		"put in its place":       "mv a/live a/x; cp a/x a/live; original a/live",
		"rescued by the store":   "rescue a/live a/x; original a/rescued",
		"linked":                 "ln a/live a/x; original a/x; ln a/live b/y; original b/y; original a/live",
		"link at the old name":   "cp a/live a/x; rm a/live; ln a/x a/live; original a/x; original a/live",
		"copied beside a link":   "ln a/live b/link; cp b/link b/x; copy b/x",
		"folder copied":          "cp a/live b/live; original b/live; original a/live; cp b/live b/x; copy b/x",
		"folder with a copy":     "cp a/live a/x; cp a/x b/x; cp a/live b/live; copy b/x; original b/live",
		"upgraded":               "older a/live; original a/live; cp a/live a/x; copy a/x",
		"copy upgraded first":    "older a/live; cp a/live a/x; original a/x; original a/live",
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			must(t, os.Mkdir(filepath.Join(root, "a"), 0o700))
			must(t, os.Mkdir(filepath.Join(root, "b"), 0o700))
			for step := range strings.SplitSeq("new a/live; "+story, "; ") {
				words := strings.Fields(step)
				playStep(t, words[0], filepath.Join(root, words[1]), filepath.Join(root, words[len(words)-1]))
			}
		})
	}
}

func playStep(t *testing.T, verb, file, to string) {
	switch verb {
	case "cp":
		content, err := os.ReadFile(file)
		must(t, err)
		must(t, os.WriteFile(to, content, 0o600))
		return
	case "mv":
		must(t, os.Rename(file, to))
		return
	case "ln":
		must(t, os.Symlink(file, to))
		return
	case "rm":
		must(t, os.Remove(file))
		return
	}

	s, err := Open(ctx, Config{Path: file, Mode: Create})
	must(t, err)
	defer s.Close()
	if want := verb == "copy" || verb == "separate"; s.IsCopy() != want {
		t.Fatalf("%s %s: IsCopy() = %t", verb, filepath.Base(file), s.IsCopy())
	}
	switch verb {
	case "separate":
		must(t, s.Separate(ctx))
	case "older":
		must(t, s.PutItems(ctx, store.WholeStore, []store.Item{{Kind: store.FileKind}}))
	case "rescue":
		must(t, s.emptyWAL(ctx))
		must(t, os.Rename(file, to))
		rescued, _ := s.Rescue(ctx)
		must(t, os.Rename(rescued, filepath.Join(filepath.Dir(file), "rescued")))
	}
}
