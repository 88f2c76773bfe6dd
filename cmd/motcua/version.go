package main

import (
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine/i18n"
)

func versionCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: app.Tr("Print the version of motcua"),
		Args:  cobra.NoArgs,
		RunE:  app.printVersion,
	}
}

func (a *app) printVersion(*cobra.Command, []string) error {
	b := thisBuild()
	return a.PrintEither(b, b.line(a.Tr))
}

// release is the version number that release/build.sh sets at link time. If it is not "", it overrides the module
// version that Go recorded in the binary.
var release string

// thisBuild returns the version and the git commit of the running program.
func thisBuild() buildInfo { return describeBuild(readBuildInfo(), sourceFolder()) }

// thisRelease returns the version of the running program. Unlike thisBuild, it never runs git.
func thisRelease() string { return describeBuild(readBuildInfo(), "").Version }

func readBuildInfo() *debug.BuildInfo {
	info, ok := debug.ReadBuildInfo()
	if ok && release != "" {
		info.Main.Version = release
	}
	return info
}

// buildInfo identifies the binary. `motcua version` prints it for use in bug reports.
type buildInfo struct {
	Version  string `json:"version"`            // the module's version, or developmentVersion if none was recorded
	Revision string `json:"revision,omitempty"` // the git commit
	Modified bool   `json:"modified,omitempty"` // whether the source had uncommitted changes
	// Checkout is the folder in which the binary was built. It is set only if the binary records neither a version nor
	// a commit. Revision and Modified then describe the folder as it is now, which may differ from what was built.
	Checkout string `json:"checkout,omitempty"`
	Go       string `json:"go"`
}

// developmentVersion is the version that is reported if the binary records no version.
const developmentVersion = "0.13.0 (development)"

// describeBuild extracts the version and the git commit from info, which may be nil. If info has neither, as after a
// build with -buildvcs=false, describeBuild asks git for the current commit of the source folder.
func describeBuild(info *debug.BuildInfo, source string) buildInfo {
	build := buildInfo{Version: developmentVersion, Go: runtime.Version()}
	if info != nil {
		// When Go does not know the module's version, it leaves the field empty or writes "(devel)".
		if version := info.Main.Version; version != "" && version != "(devel)" {
			build.Version = version
		}
		for _, setting := range info.Settings {
			switch setting.Key {
			case "vcs.revision":
				build.Revision = setting.Value
			case "vcs.modified":
				build.Modified = setting.Value == "true"
			}
		}
	}

	// Ask git only as a last resort, because the folder may have changed since the build. A version without a commit,
	// as from `go install …@v0.5.1`, identifies the build well enough.
	if build.Version == developmentVersion && build.Revision == "" {
		if revision, modified, ok := readCheckout(source); ok {
			build.Revision = revision
			build.Modified = modified
			build.Checkout = source
		}
	}
	return build
}

// sourceFolder returns the module's root folder on the machine that built the binary. The path is not absolute if the
// binary was built with -trimpath.
func sourceFolder() string {
	_, file, _, _ := runtime.Caller(0)
	return filepath.Join(file, "..", "..", "..")
}

// readCheckout returns the commit that is checked out in folder, and whether there are uncommitted changes. ok is false
// if folder is not the absolute path of the root of a git checkout, or if git fails.
func readCheckout(folder string) (revision string, modified, ok bool) {
	if !filepath.IsAbs(folder) || !pathExists(filepath.Join(folder, ".git")) {
		return "", false, false
	}

	head, err := exec.Command("git", "-C", folder, "rev-parse", "HEAD").Output()
	if err != nil {
		return "", false, false
	}
	changes, err := exec.Command("git", "-C", folder, "--no-optional-locks", "status", "--porcelain").Output()
	if err != nil {
		return "", false, false
	}
	return strings.TrimSpace(string(head)), len(changes) > 0, true
}

// line formats b as the one-line output of `motcua version`. The tr function translates messages into the user's
// language.
func (b buildInfo) line(tr func(msg i18n.Msg, args ...any) string) string {
	commit := "commit " + b.Revision[:min(12, len(b.Revision))]
	if b.Modified {
		commit += tr(", modified")
	}

	what := b.Version
	switch {
	case b.Checkout != "":
		what += tr(", built from ") + b.Checkout + tr(" (now at ") + commit + ")"
	case b.Revision != "":
		what += " (" + commit + ")"
	}
	return "motcua " + what + " " + b.Go + "\n"
}
