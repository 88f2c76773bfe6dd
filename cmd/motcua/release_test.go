package main

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// releasedPaths returns the files and folders that release/build.sh packs, relative to the repository.
func releasedPaths(t *testing.T) (paths []string) {
	for line := range strings.Lines(readGuide(t, "release/files.txt")) {
		name := strings.TrimSpace(line)
		if name == "" || strings.HasPrefix(name, "#") {
			continue
		}
		_, err := os.Stat(filepath.Join(repository, name))
		must(t, err)
		paths = append(paths, name)
	}
	return paths
}

// isPacked reports whether a release with the given paths has a file or the whole of a folder.
func isPacked(paths []string, name string) bool {
	return slices.ContainsFunc(paths, func(packed string) bool { return strings.HasPrefix(name+"/", packed+"/") })
}

// forContributors lists what guides mention only for those who read or build motcua's source, apart from Go files.
var forContributors = []string{
	".github/CONTRIBUTING.md", "adapters", "cmd", "cmd/motcua", "engine", "engine/domain", "engine/domain/README.md",
	"engine/internal/test/stories/testdata/README.md", "procedures",
}

// isSource reports whether name is part of motcua's own source, which a release does not contain.
func isSource(name string) bool {
	isExample := strings.Contains(name, "/examples/") || strings.Contains(name, "/testdata/")
	return slices.Contains(forContributors, name) || path.Ext(name) == ".go" && !isExample
}

var repositoryPath = regexp.MustCompile(`\b(?:adapters|cmd|engine|procedures)/[\w./-]*\w`)

// pathsNeededBy returns the paths in the repository to which the guide with the given path links, and those that its
// blocks of commands name.
func pathsNeededBy(t *testing.T, guide string) (needed []string) {
	page := readGuide(t, filepath.Join(repository, guide))
	for _, link := range markdownLink.FindAllStringSubmatch(prose(page), -1) {
		if link[1] != "" {
			needed = append(needed, path.Join(path.Dir(guide), link[1]))
		}
	}

	for _, block := range fencedBlock.FindAllStringSubmatch(page, -1) {
		kind, text := block[1], block[2]
		if slices.Contains(dataKinds, kind) {
			continue
		}
		for _, name := range repositoryPath.FindAllString(text, -1) {
			if _, err := os.Stat(filepath.Join(repository, name)); err == nil {
				needed = append(needed, name)
			}
		}
	}
	return needed
}

// missingFromRelease returns what the guides in a release with the given paths need, and the release lacks.
func missingFromRelease(t *testing.T, paths []string) (missing []string) {
	for _, file := range guides(t) {
		guide := strings.TrimPrefix(filepath.ToSlash(file), repository+"/")
		describesSource := guide == "cmd/motcua/docs/architecture.md"
		if describesSource || !isPacked(paths, guide) {
			continue
		}
		for _, name := range pathsNeededBy(t, guide) {
			if !isPacked(paths, name) && !isSource(name) {
				missing = append(missing, name+" for "+guide)
			}
		}
	}
	return missing
}

func TestReleaseHasTheFilesThatItsGuidesUse(t *testing.T) {
	paths := releasedPaths(t)
	for _, missing := range missingFromRelease(t, paths) {
		t.Errorf("release/files.txt lacks %s", missing)
	}

	// The Go guide names this folder only in a command.
	const planted = "engine/examples/first for cmd/motcua/docs/go.md"
	withoutExamples := slices.DeleteFunc(paths, func(name string) bool { return name == "engine/examples" })
	if missing := missingFromRelease(t, withoutExamples); !slices.Contains(missing, planted) {
		t.Errorf("a release without the examples lacks %q, want %q among them", missing, planted)
	}
}
