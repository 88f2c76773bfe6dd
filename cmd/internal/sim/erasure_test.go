package sim

import (
	"bytes"
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// erasure is the invariant that an erased personal value is in no live file and in no later backup. No personal value
// is ever in the log. The simulation uses unique markers as personal values, so that it can search for them.
type erasure struct{}

// isName reports whether a marker is the name of an officer.
func isName(marker string) bool { return strings.HasSuffix(marker, "namex") }

// isObjection reports whether a write answers a request with an objection.
func isObjection(wr *write) bool {
	return wr.seen != nil && wr.seen.Parent != nil && wr.step.get("event") == "object"
}

// isOpinion reports whether a write answers a request with an objection or an agreement. The asking case keeps a copy
// of its reason, which that case's own head erases.
func isOpinion(wr *write) bool {
	return isObjection(wr) || wr.seen != nil && wr.seen.Parent != nil && wr.step.get("event") == "agree"
}

// mayBeProtected reports whether the reason of a write may be another unit's, which a case keeps until it can no
// longer be reopened.
func mayBeProtected(wr, erasing *write) bool {
	isOwn := wr.step.get("by") == erasing.step.get("by")
	return !isOwn && wr.step.get("event") != engine.Note
}

// erasedBy returns the markers that an accepted write has erased.
func erasedBy(w *world, erasing *write) (markers []string) {
	s := erasing.step
	for _, wr := range w.sent[:slices.Index(w.sent, erasing)] {
		switch {
		case !wr.isAccepted || !w.survives(wr.index):
		case s.action() == "forget" && wr.step.get("officer") == s.get("officer"):
			markers = append(markers, wr.markers["name"])
		case s.get("field") == engine.KeyReason && isOpinion(wr):
		case s.get("field") == engine.KeyReason && mayBeProtected(wr, erasing):
		case s.action() == "erase" && wr.step.get("case") == s.get("case") && cmp.Or(wr.caseID, erasing.caseID) == erasing.caseID:
			markers = append(markers, wr.markers[strings.Replace(s.get("field"), engine.ActorApplicant, procedure.Phone, 1)])
		}
	}
	return filter(markers, func(marker string) bool { return marker != "" && !w.refiled[marker] })
}

// erased returns the markers that were erased by some steps.
func erased(w *world, indexes []int) (markers []string) {
	for _, wr := range w.sent {
		if wr.isAccepted && wr.first == nil && slices.Contains(indexes, wr.index) {
			markers = append(markers, erasedBy(w, wr)...)
		}
	}
	return markers
}

func (*erasure) afterStep(w *world) {
	if markers := erased(w, []int{w.index}); len(markers) > 0 {
		checkLiveFiles(w, markers)
	}
	for _, b := range w.backups {
		if b.index == w.index {
			checkFile(w, b.path, erased(w, b.surviving), "a later backup")
		}
	}
}

func (*erasure) atEnd(w *world) {
	checkLiveFiles(w, erased(w, w.surviving))
	if marker := markerPattern.FindString(w.log.String()); marker != "" {
		w.fail("the log has the personal value %s", marker)
	}
}

func checkLiveFiles(w *world, markers []string) {
	w.check(filepath.WalkDir(filepath.Dir(w.database()), func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == w.nightly.Folder:
			return fs.SkipDir
		case !entry.IsDir() && !strings.HasSuffix(name, "-shm"):
			checkFile(w, name, markers, "a live file")
		}
		return nil
	}))
}

func checkFile(w *world, name string, markers []string, what string) {
	if len(markers) == 0 {
		return
	}
	content, err := os.ReadFile(name)
	w.check(err)
	for _, marker := range markers {
		if i := bytes.Index(content, []byte(marker)); i >= 0 {
			w.fail("the erased value %s is in "+what+", %s: %q", marker, filepath.Base(name), content[max(0, i-100):min(len(content), i+60)])
		}
	}
}
