package main

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

const moduleRoot = "../.."

// published is the module version under which the tests publish the checkout.
var published = module.Version{Path: "github.com/motcua/motcua", Version: "v0.12.3"}

// These are the conditions of `go install …@VERSION` that can be checked without a build.
func TestGoModuleHasNoReplaceOrExcludeAndFormsValidModuleZip(t *testing.T) {
	mod, err := modfile.Parse("go.mod", readGoMod(t), nil)
	must(t, err)
	if len(mod.Exclude)+len(mod.Replace) > 0 {
		t.Error("go install refuses a module whose go.mod has exclude or replace; require another version instead")
	}
	must(t, zip.Create(io.Discard, published, checkoutFiles(t)))
}

func TestGoInstallBuildsWorkingProgram(t *testing.T) {
	install := "go install " + published.Path + "/cmd/motcua@latest"
	get := goGetSection.commands(t, 1)[0]
	if os.Getenv("MOTCUA_TEST_INSTALL") == "" {
		t.Skip("compiles every dependency again; run ./test.sh install")
	}
	t.Run("the checkout", func(t *testing.T) {
		folder, out, err := runWithProxy(t, readGoMod(t), install)
		if err != nil {
			t.Fatalf("installing from the checkout: %v\n%s", err, out)
		}
		got, err := exec.CommandContext(t.Context(), filepath.Join(folder, "motcua"), "version").CombinedOutput()
		if want := "motcua " + published.Version + " " + runtime.Version() + "\n"; err != nil || string(got) != want {
			t.Errorf("got %q, want %q: %v", got, want, err)
		}
	})
	t.Run("as a library", func(t *testing.T) {
		clone, err := filepath.Abs(moduleRoot)
		must(t, err)
		_, out, err := runWithProxy(t, readGoMod(t), strings.Replace(get, "~/motcua", "'"+clone+"'", 1))
		if err != nil || !regexp.MustCompile(`Highways \d{4}-.* \d{4}-.* \[\]`).MatchString(out) {
			t.Errorf("the first program did not run: %v\n%s", err, out)
		}
	})
	t.Run("with an exclude line", func(t *testing.T) {
		_, out, err := runWithProxy(t, append(readGoMod(t), "\nexclude rsc.io/qr v0.1.0\n"...), install)
		if err == nil || !strings.Contains(out, "exclude directives") {
			t.Errorf("not refused for that line: %v\n%s", err, out)
		}
	})
}

// runWithProxy publishes the checkout, with this go.mod, on a module proxy in a folder. It then runs a guide's commands
// with an empty module cache, in a new folder that is also GOBIN. The downloads in this machine's
// module cache serve as the proxy of the dependencies, so no network is needed.
func runWithProxy(t *testing.T, goMod []byte, commands string) (folder, output string, err error) {
	proxy, bin := t.TempDir(), t.TempDir()
	must(t, os.WriteFile(filepath.Join(proxy, "go.mod"), goMod, 0o600))
	files := checkoutFiles(t)
	for i, f := range files {
		if f.Path() == "go.mod" {
			files[i] = moduleFile{proxy, "go.mod"}
		}
	}
	var archive bytes.Buffer
	must(t, zip.Create(&archive, published, files))
	versions := filepath.Join(proxy, published.Path, "@v")
	must(t, os.MkdirAll(versions, 0o700))
	for name, content := range map[string][]byte{
		"list":                      []byte(published.Version + "\n"),
		published.Version + ".info": []byte(`{"Version": "` + published.Version + `"}`),
		published.Version + ".mod":  goMod,
		published.Version + ".zip":  archive.Bytes(),
	} {
		must(t, os.WriteFile(filepath.Join(versions, name), content, 0o600))
	}
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	must(t, err)
	downloads := filepath.Join(strings.TrimSpace(string(cache)), "cache", "download")

	cmd := exec.CommandContext(t.Context(), "bash", "-ec", commands)
	cmd.Dir = bin
	cmd.Env = append(os.Environ(),
		"GOPROXY=file://"+proxy+",file://"+downloads, "GONOPROXY=none", "GOSUMDB=off",
		"GOMODCACHE="+t.TempDir(), "GOBIN="+bin, "CGO_ENABLED=0",
		// The first flag lets the test remove its module cache; with the second, the next run
		// finds the dependencies in the build cache although their folder has changed.
		"GOFLAGS=-modcacherw -trimpath",
	)
	out, err := cmd.CombinedOutput()
	return bin, string(out), err
}

func readGoMod(t *testing.T) []byte {
	b, err := os.ReadFile(filepath.Join(moduleRoot, "go.mod"))
	must(t, err)
	return b
}

// checkoutFiles returns the files that a commit of all changes would hold.
func checkoutFiles(t *testing.T) (files []zip.File) {
	if _, err := os.Stat(filepath.Join(moduleRoot, ".git")); err != nil {
		t.Skip("not a git checkout")
	}
	names, err := exec.Command(testenv.Program(t, "git"), "-C", moduleRoot, "ls-files", "-z", "--cached", "--others", "--exclude-standard").Output()
	must(t, err)
	for name := range strings.SplitSeq(strings.TrimSuffix(string(names), "\x00"), "\x00") {
		f := moduleFile{moduleRoot, name}
		if _, err := f.Lstat(); !os.IsNotExist(err) { // git still lists a deleted file
			files = append(files, f)
		}
	}
	return files
}

// moduleFile is a [zip.File] on disk.
type moduleFile struct{ folder, name string }

func (f moduleFile) Path() string                 { return f.name }
func (f moduleFile) Lstat() (fs.FileInfo, error)  { return os.Lstat(filepath.Join(f.folder, f.name)) }
func (f moduleFile) Open() (io.ReadCloser, error) { return os.Open(filepath.Join(f.folder, f.name)) }
