package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

func TestVersionReportsReleaseCommitAndModifiedState(t *testing.T) {
	checkout := t.TempDir()
	testenv.Program(t, "git")
	git := func(args ...string) string {
		cmd := exec.Command("git", append([]string{"-C", checkout, "-c", "user.name=An", "-c", "user.email=an@example.org"}, args...)...)
		cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
		out, err := cmd.Output()
		must(t, err)
		return strings.TrimSpace(string(out))
	}
	git("init")
	git("commit", "--allow-empty", "--message", "first")
	nowAt := "0.13.0 (development), built from " + checkout + " (now at commit " + git("rev-parse", "HEAD")[:12]
	inside := filepath.Join(checkout, "copy")
	must(t, os.Mkdir(inside, 0o700))

	check := func(want, source, version string, settings ...debug.BuildSetting) {
		t.Helper()
		b := describeBuild(&debug.BuildInfo{Main: debug.Module{Version: version}, Settings: settings}, source)
		if got := b.line(func(m i18n.Msg, args ...any) string { return m.In(i18n.EN, args...) }); got != "motcua "+want+" "+runtime.Version()+"\n" {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
	revision := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}
	check("v0.5.1", checkout, "v0.5.1")
	check("v0.5.1 (commit 0123456789ab)", checkout, "v0.5.1", revision, debug.BuildSetting{Key: "vcs.modified", Value: "false"})
	check("0.13.0 (development) (commit 0123456789ab, modified)", checkout, "(devel)",
		revision, debug.BuildSetting{Key: "vcs.modified", Value: "true"})
	check(nowAt+")", checkout, "(devel)")
	check("0.13.0 (development)", inside, "(devel)") // the commit would be another project's
	must(t, os.WriteFile(filepath.Join(checkout, "new.go"), nil, 0o600))
	check(nowAt+", modified)", checkout, "(devel)")

	if _, err := os.Stat(filepath.Join(sourceFolder(), "go.mod")); err != nil && filepath.IsAbs(sourceFolder()) {
		t.Errorf("the source folder is not the module's: %v", err)
	}
}
