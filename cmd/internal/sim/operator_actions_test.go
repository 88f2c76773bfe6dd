package sim

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
)

func drawWait(_ *world, d dice, s step) (step, bool) {
	return s.with("for", pick(d, "1m", "11m", "11m", "40m", "3h", "24h", "24h", "49h", "96h")), true
}

// wait lets time pass. With until=open, it waits until every district is open and stays open for an hour. With
// quarters=yes, it checks the summaries at every quarter of an hour on the way.
func (w *world) wait(s step) {
	left := s.duration("for")
	for ; left > quarter && (s.has("quarters") || isQuartered); left -= quarter {
		w.pass(quarter)
		w.renewSummaries()
	}
	// A jump of the virtual clock skips the retries that a real server would make, and on which its alerts depend.
	for ; left > time.Hour+quarter && w.mail.isDown(); left -= time.Hour {
		w.pass(time.Hour)
	}
	if w.pass(left); left >= quarter {
		w.renewSummaries()
	}
	for s.has("until") && w.untilOpen() > 0 { // a scheduled file may close the day that the wait has reached
		w.pass(w.untilOpen())
	}
}

// untilOpen returns how long it takes until all districts are open for an hour, by the calendars that are in force.
func (w *world) untilOpen() time.Duration {
	calendars, until := w.calendars(), w.now
	for slices.ContainsFunc(calendars, func(cal *calendar.Calendar) bool { return cal.Between(until, until.Add(time.Hour)) < time.Hour }) {
		until = until.Add(30 * time.Minute)
	}
	return until.Sub(w.now)
}

func (w *world) calendars() (all []*calendar.Calendar) {
	for district := range w.districts {
		cal, err := w.engine.Operator().InDistrict(district).Calendar(w.ctx, "")
		w.check(err)
		all = append(all, cal)
	}
	return all
}

func drawRestart(_ *world, d dice, s step) (step, bool) {
	return s.with("after", d.maybe(2, pick(d, "40m", "24h", "96h"))), true
}

// restart stops the server, and starts it again at once or after an outage.
func (w *world) restart(s step) {
	w.stop()
	w.now = w.now.Add(s.duration("after"))
	w.check(w.start())
}

// copyFile is a backup or a disk snapshot of the database. Its index is that of the step in which it was made.
type copyFile struct {
	path  string
	index int
	// surviving is the value that world.surviving had when the copy was made.
	surviving []int
}

func (w *world) newCopyFile(path string) *copyFile {
	return &copyFile{path, w.index, slices.Clone(w.surviving)}
}

func drawBackup(_ *world, d dice, s step) (step, bool) {
	return s.with("nights", d.maybe(40, "15")), true
}

// backUp makes the nightly backup if it is due. With nights=N, it does so N times, a day apart.
func (w *world) backUp(s step) {
	for night := range max(1, s.number("nights")) {
		if night > 0 {
			w.pass(24 * time.Hour)
		}
		w.check(w.nightly.Ensure(w.ctx, w.now))
		files, err := filepath.Glob(filepath.Join(w.nightly.Folder, "*.db"))
		w.check(err)
		w.backups = filter(w.backups, func(b *copyFile) bool { return slices.Contains(files, b.path) })
		for _, file := range files {
			if !slices.ContainsFunc(w.backups, func(b *copyFile) bool { return b.path == file }) {
				w.backups = append(w.backups, w.newCopyFile(file))
			}
		}
	}
}

func drawRestore(w *world, d dice, s step) (step, bool) {
	return s.with("older", d.maybe(4, "1")), len(w.backups) > 0
}

// chosenBackup returns the newest backup or, with older=N, the one that was made N backups earlier. It returns nil if
// there are no backups.
func (w *world) chosenBackup(s step) *copyFile {
	if len(w.backups) == 0 {
		return nil
	}
	return w.backups[max(0, len(w.backups)-1-s.number("older"))]
}

// removeDatabase stops the server and removes its database.
func (w *world) removeDatabase() {
	w.stop()
	files, err := filepath.Glob(w.database() + "*")
	w.check(err)
	for _, file := range files {
		w.check(os.Remove(file))
	}
}

// restore replaces the database by a backup, as `motcua restore` does, and starts the server.
func (w *world) restore(s step) {
	chosen := w.chosenBackup(s)
	if chosen == nil {
		return
	}
	w.removeDatabase()
	_, from := w.openEngine(chosen.path, cli.ReadOnly)
	eng, to := w.openEngine(w.database(), cli.Create)
	attachments, err := newApp(w.database()).Attachments(chosen.path)
	w.check(err)
	_, _, err = backup.Restore(w.ctx, eng, from, backup.Options{Attachments: attachments})
	w.check(errors.Join(err, from.Close(), to.Close()))
	w.resumeFrom(chosen)
}

// resumeFrom starts the server after its database has been replaced by a copy.
func (w *world) resumeFrom(c *copyFile) {
	w.surviving, w.isUnapproved, w.restored = slices.Clone(c.surviving), true, w.index
	if w.cases = nil; !w.survives(w.tokenIssued) {
		w.token = ""
	}
	w.check(w.start())
}

func drawLoss(w *world, d dice, s step) (step, bool) {
	return s.with("leaving", d.maybe(2, "empty-file")), len(w.backups) > 0
}

// loseDatabase deletes the database file, and starts the server again as a process supervisor would. If the server
// refuses to start, the operator restores the newest backup.
func (w *world) loseDatabase(s step) {
	if len(w.backups) == 0 {
		return
	}
	if w.removeDatabase(); s.has("leaving") {
		w.check(os.WriteFile(w.database(), nil, 0o600))
	}
	if in, err := w.install(w.database()); err == nil {
		w.installation = in
		w.fail("the server starts without its database, although %d backups lie beside it", len(w.backups))
	}
	w.restore(s)
}

// takeSnapshot copies the file of the database while the server is stopped.
func (w *world) takeSnapshot(step) {
	w.stop()
	w.snapshot = w.newCopyFile(filepath.Join(w.folder, "snapshot.db"))
	w.copyFile(w.database(), w.snapshot.path)
	w.check(w.start())
}

func (w *world) copyFile(from, to string) {
	content, err := os.ReadFile(from)
	w.check(err)
	w.check(os.WriteFile(to, content, 0o600))
}

func drawRollback(w *world, _ dice, s step) (step, bool) { return s, w.snapshot != nil }

// rollBack puts the snapshot back, declares that as `motcua recover snapshot` does, and starts the server.
func (w *world) rollBack(step) {
	if w.snapshot == nil {
		return
	}
	w.removeDatabase()
	w.copyFile(w.snapshot.path, w.database())
	eng, st := w.openEngine(w.database(), cli.Existing)
	_, err := backup.BeginEpoch(w.ctx, eng, "")
	w.check(errors.Join(err, st.Close()))
	w.resumeFrom(w.snapshot)
}

func drawApproval(w *world, _ dice, s step) (step, bool) { return s, w.isUnapproved }

// approve has the operator confirm that a restored database is the live one.
func (w *world) approve(s step) {
	if !w.isUnapproved {
		return
	}
	preview := decode[admin.Approval](w, w.call(cityAdministrator, http.MethodGet, "/approval", nil))
	reinstate := []string{}
	for _, token := range preview.Tokens {
		reinstate = append(reinstate, token.ID)
	}
	for _, hook := range preview.Webhooks {
		reinstate = append(reinstate, hook.ID)
	}
	body := map[string]any{"base": preview.Base, "reinstate": reinstate}
	if w.isUnapproved = false; !w.change(s, http.MethodPost, "/approval", body).isAccepted {
		w.fail("the restored database cannot be approved")
	}
}

// serveCopy starts a second server on a copy of a backup, with the same settings, as an operator might do to try a new
// release. Two days pass for the second server only.
func (w *world) serveCopy(s step) {
	chosen := w.chosenBackup(s)
	if chosen == nil {
		return
	}
	folder := filepath.Join(w.folder, "copy")
	w.check(os.Mkdir(folder, 0o700))
	defer os.RemoveAll(folder)
	w.copyFile(chosen.path, filepath.Join(folder, "motcua.db"))
	messages, posts := len(w.mail.find(func(message) bool { return true })), len(w.receiver.postsIn(w.index))
	second, err := w.install(filepath.Join(folder, "motcua.db"))
	w.check(err)
	w.checkBackground(second.engine.Advance(w.ctx, w.now.Add(48*time.Hour)))
	w.check(second.store.Close())
	if len(w.mail.find(func(message) bool { return true })) > messages || len(w.receiver.postsIn(w.index)) > posts {
		w.fail("a copy of the database sends messages")
	}
}
