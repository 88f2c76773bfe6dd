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

// release is the version that release/build.sh gives the program. It overrides the one that Go recorded.
var release string

// thisBuild describes the running program.
func thisBuild() buildInfo {
	info, ok := debug.ReadBuildInfo()
	if ok && release != "" {
		info.Main.Version = release
	}
	return describeBuild(info, sourceFolder())
}

// buildInfo describes the binary, for bug reports.
type buildInfo struct {
	Version  string `json:"version"`            // of the module; developmentVersion if Go recorded none
	Revision string `json:"revision,omitempty"` // the commit
	Modified bool   `json:"modified,omitempty"` // the checkout differs from that commit
	// Checkout is set if the binary records no commit. Revision and Modified then describe
	// this folder, from which it was built, as it is now.
	Checkout string `json:"checkout,omitempty"`
	Go       string `json:"go"`
}

// developmentVersion is the version of a build that records none.
const developmentVersion = "0.7.0 (development)"

// describeBuild reports what Go recorded in info, which is nil if the binary has no build information. If there is
// neither a version nor a commit, as with -buildvcs=false, it asks git about source, the folder of the build.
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

	// A build with a version but no commit, as from `go install …@v0.5.1`, is identified by that version. The folder
	// may have changed since the build, so it is consulted only if nothing else is known.
	if build.Version == developmentVersion && build.Revision == "" {
		if revision, modified, ok := readCheckout(source); ok {
			build.Revision = revision
			build.Modified = modified
			build.Checkout = source
		}
	}
	return build
}

// sourceFolder returns the module's folder on the machine that built the binary. The path is
// not absolute after -trimpath.
func sourceFolder() string {
	_, file, _, _ := runtime.Caller(0)
	return filepath.Join(file, "..", "..", "..")
}

// readCheckout asks git about a folder. ok is false unless it is the top of a checkout.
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

// line returns b as one line, in the language that say chooses.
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
