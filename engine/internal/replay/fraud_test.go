package replay_test

import (
	"context"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// acceptingAll returns a verdict as it is once the auditor has accepted every restore.
func acceptingAll(v auditview.Audit) auditview.Audit {
	for _, loss := range v.Losses {
		v, _ = v.Accept(loss.Code)
	}
	return v
}

// weekFigures is the line of figures that an audit recomputes for the history of week.
const weekFigures = "the period: 3 cases, 1 pending or awaiting collection; 1 of 3 on time. " +
	"Including requests and internal tasks: 1 overdue or step late and 0 in a loop"

// publish publishes a procedure file.
func publish(at time.Time, file string) step {
	return step{"publish", at, func(w *ward) error {
		_, err := admin.For(w.engine.Operator()).Publish(w.Context(), source.File{Name: "permit.yaml", Text: []byte(file)})
		return err
	}}
}

// reword stores file as a second text of the only procedure version, as releases before 0.9.0 could.
func (s *scene) reword(file string) {
	m, _, diags := source.Procedure("", []byte(file), nil)
	must(s, diags.Err())
	textsHash, err := hex.DecodeString(m.TextsHash)
	must(s, err)

	s.db.exec(s, `insert into @definition (number, procedure, version, rules_hash, texts_hash, source)
		select 2, procedure, version, rules_hash, $1, $2 from @definition`, textsHash, []byte(file))
	if s.db.schema != "" {
		s.db.exec(s, "update @catalogue set size = 2")
	}
	s.start(s.store)
}

// show returns the text of a case, from an engine that has nothing cached.
func (s *scene) show(name string) string {
	s.start(s.store)
	shown, err := s.engine.Operator().Case(s.Context(), id(name))
	must(s, err)
	return render.Text(shown, i18n.EN)
}

// wantOnTime fails unless the overview shows that many cases as on time.
func (w *ward) wantOnTime(n int) {
	w.Helper()
	w.start(w.store)
	doc, err := report.For(w.engine.Operator()).Overview(w.Context(), report.OverviewQuery{})
	if must(w, err); doc.Districts[0].Counts.OnTime != n {
		w.Errorf("the overview shows %+v, want %d on time", doc.Districts[0].Counts, n)
	}
}

// frauds lists the attacks that leave the checkpointed history alone, and change what people read of it.
var frauds = []attack{
	{"a timer is switched off", func(s *scene) {
		s.play(open(thursday, "new"), fireTimers(thursday))
		s.db.exec(s, "update @cases set sweep_at = at where sweep_at is not null") // too early only costs a sweep
		s.onBoth("")
		s.db.exec(s, "update @cases set sweep_at = null")
		s.onBoth(auditview.CheckSummary, "next deadline check (“cases.sweep_at”) is wrong")
	}},
	{"an entry is deleted, and a report meets the gap", func(s *scene) {
		s.wantOnTime(1)
		s.db.exec(s, "delete from @journal where seq = 2")
		s.start(s.store)
		doc, err := report.For(s.engine.Operator()).Report(s.Context(), report.ReportQuery{})
		must(s, err)
		if !errors.Is(doc.AsOf.Unsettled, errs.ErrCorrupt) {
			s.Errorf("the report is unsettled by %v, want ErrCorrupt", doc.AsOf.Unsettled)
		}
		const named = "Incomplete: the data of ward-260302-0001, ward-260302-0002, ward-260302-0003 is damaged"
		if text := render.Text(doc, i18n.EN); len(doc.AsOf.Damaged) != 3 || !strings.Contains(text, named) {
			s.Errorf("the report names %+v as damaged, want all three cases:\n%s", doc.AsOf.Damaged, text)
		}
	}},
	{"the totals are improved", func(s *scene) {
		s.onBoth("", weekFigures)
		s.db.exec(s, "update @tally set late = 0")
		s.wantOnTime(1) // a ward counts from its journals
		s.onBoth(auditview.CheckSummary, "the report totals stored in the database differ")
	}},
	{"a unit's excess is removed from the totals", func(s *scene) {
		s.db.exec(s, "update @total set excess = 0, over = 0")
		s.isCaught(s.checkpoints, auditview.CheckSummary, "the report totals stored in the database differ")
	}},
	{"a month is hidden from overviews", func(s *scene) {
		s.db.exec(s, "delete from @revision")
		s.isCaught(s.checkpoints, auditview.CheckSummary, "the report totals stored in the database differ")
	}},
	{"the figures of a late case are replaced by those of a punctual one", func(s *scene) {
		late := s.summaryOf("late")
		late.Figures = s.summaryOf("good").Figures
		s.forge(late)
		s.onBoth(auditview.CheckSummary, "the case's stored statistics do not match the time breakdown that its journal gives")
	}},
	{"the figures of a late case are moved to another month", func(s *scene) {
		late := s.summaryOf("late")
		late.CountsIn = "2026-02"
		s.forge(late)
		s.onBoth(auditview.CheckSummary, "the case's stored statistics do not match the time breakdown that its journal gives")
	}},
	{"the excess of an open case is kept from growing", func(s *scene) {
		early := s.summaryOf("idle")
		s.play(fireTimers(thursday.Add(day)))
		s.onBoth("")

		forged := s.summaryOf("idle")
		forged.Figures = early.Figures
		s.forge(forged)
		s.onBoth(auditview.CheckSummary, "the case's stored statistics do not match the time breakdown that its journal gives")

		forged.CountedAt = early.CountedAt
		s.forge(forged)
		s.onBoth(auditview.CheckSummary, "are not scheduled for their daily update")

		s.forge(early) // a server renews it in its next round
		s.onBoth("")
	}},
	{"findings are removed from lists and totals", func(s *scene) {
		s.configure = func(c *engine.Config) { c.Indicators = nil } // the standard ones
		s.start(s.store)
		s.play(load(thursday, "an", wardFile), open(thursday.Add(time.Minute), "new"), fireTimers(thursday.Add(7*day)))
		s.onBoth("")
		for _, column := range []string{"asked", "found"} {
			if s.db.exec(s, "update @summary set "+column+" = '' where "+column+" <> ''") == 0 {
				s.Fatal("no case has a finding")
			}
		}
		s.recount()
		s.onBoth(auditview.CheckSummary, "the list of findings is empty")
	}},
	{"a punctual case is invented for the totals", func(s *scene) {
		s.onBoth("")
		invented := "'019aaaaa00007000800000000000abcd'"
		if s.db.schema == "" {
			invented = "x" + invented
		}
		s.db.exec(s, `insert into @summary select district_id, `+invented+`, seq, edition, again_at, procedure, state, outcome, unit, officer, month,
			opened_at, changed_at, due_at, late_at, settled_at, late, found, asked, received_at, '', '', counted_at, outline
			from @summary where outcome <> '' and not late`)
		s.recount()
		s.wantOnTime(1) // a ward counts from its journals
		s.onBoth(auditview.CheckSummary, "the case appears in case lists, but has no journal")
	}},
	{"an entry stays in the sealed log, but is hidden from its case", func(s *scene) {
		if s.db.schema != "" {
			return // its ids have only one form
		}
		tables := []string{"cases", "summary"}
		for _, table := range tables {
			s.db.exec(s, "create table earlier_"+table+" as select * from "+table)
		}
		s.play(transition(thursday.Add(time.Hour), "idle", "pass", "binh"), open(thursday.Add(2*time.Hour), "new"), witness(thursday.Add(3*time.Hour)))
		s.passes()
		for _, table := range tables {
			s.db.exec(s, "insert or replace into "+table+" select * from earlier_"+table)
			s.db.exec(s, "drop table earlier_"+table)
		}
		s.db.exec(s, "update journal set case_id = cast($1 as blob) where case_id = unhex($1, '-') and seq > 3", id("idle"))
		s.isCaught(s.checkpoints, auditview.CheckRules, "the entries in the cases' journals do not match the entries in the district's log")
	}},
	{"a summary is passed off as not yet renewed", func(s *scene) {
		s.db.exec(s, "delete from @reader where reader = 'summary'") // the summaries lag behind
		s.onBoth("", weekFigures)
		s.db.exec(s, "update @summary set seq = seq - 1, late = false")
		s.recount()
		s.onBoth(auditview.CheckSummary, "in case lists")
	}},
	{"summaries are removed that the cursor has passed", func(s *scene) {
		s.play(open(thursday, "new"), fireTimers(thursday), transition(thursday, "new", "pass", "an"))
		s.db.exec(s, "update @reader set position = (select max(position) - 1 from @journal) where reader = 'summary'")
		s.onBoth("")
		s.db.exec(s, "delete from @summary where opened_at = (select max(opened_at) from @summary)")
		s.recount()
		s.onBoth(auditview.CheckSummary, "the case is missing")
	}},
	{"the cursor is set back, to excuse the removal of late cases", func(s *scene) {
		s.play(open(thursday.Add(2*day), "new"))
		s.db.exec(s, "delete from @reader where reader = 'summary'")
		s.hasNoFindings()
		late := s.summaryOf("late")
		late.Figures, late.CountsIn = "", ""
		s.forge(late)
		s.db.exec(s, "delete from @summary where late")
		s.recount()
		s.passes("Late cases that have been missing from the stored totals for more than a day: 1.", "ward-260302-0002")
	}},
	{"a summary is passed off as newer than the audit", func(s *scene) {
		s.db.exec(s, "update @summary set seq = seq + 1, late = false")
		s.recount()
		s.onBoth(auditview.CheckSummary, "in case lists")
	}},
	{"a summary that lags is moved to another date of receipt", func(s *scene) {
		s.db.exec(s, "delete from @reader where reader = 'summary'")
		s.db.exec(s, "update @summary set opened_at = changed_at, late = false where late")
		s.recount()
		s.onBoth(auditview.CheckSummary, "a different date of receipt")
	}},
	{"a summary is kept from being renewed", func(s *scene) {
		o := newOffice(s)
		o.play(load(march(9, 8), "an", wardFile)) // records the standard indicators
		o.adopt(march(9, 8).Add(time.Second), "licence", 2,
			"      supplied: {", "      bring: {title: Nộp | Bring, needs: [plan]}\n      supplied: {")
		o.open(march(9, 8).Add(time.Minute), "other")
		o.do(o.now, "other", "an", "request")
		o.open(march(9, 9), "new")
		o.do(o.now, "new", "an", "request")
		o.do(march(9, 10), "new", "an", "bring", "plan", engine.OnPaper)
		o.play(fireTimers(march(9, 11)))
		o.finds("idle")
		const ofNew = " where opened_at = (select max(opened_at) from @summary)"
		s.db.exec(s, "create table @early as select found, asked, again_at from @summary"+ofNew)
		o.moveAll(march(12, 9), "supplied", "other") // time passes, but no scheduler flags the stall
		o.finds("idle", "new")                       // two working days after the supplement, and without a new entry
		s.db.exec(s, "update @summary set (found, asked, again_at) = (select * from @early)"+ofNew)
		s.db.exec(s, "drop table @early")
		s.recount()
		s.onBoth("") // a server renews it in its next round
		s.db.exec(s, "update @summary set edition = edition + 1000"+ofNew)
		s.onBoth(auditview.CheckSummary, "the list of findings is")
	}},
	{"a database is passed off as an audit copy, to excuse a missing value", func(s *scene) {
		if s.db.schema != "" {
			return // a copy is always a file
		}
		s.db.exec(s, "insert into copy select 1, max(last_at), 1 from district")
		defer s.db.exec(s, "delete from copy")
		s.db.exec(s, "delete from private where case_id = (select min(case_id) from cases)")
		s.isCaught(nil, auditview.CheckRules, "an audit copy must contain no personal data")
	}},
	{"a summary is passed off as that of an older release", func(s *scene) {
		s.db.exec(s, "update @summary set edition = 0, late = false")
		s.recount()
		s.onBoth(auditview.CheckSummary, "computed by an older release")

		s.db.exec(s, "delete from @reader where reader = 'renewal-edition'") // as after an upgrade
		s.onBoth("", weekFigures)
		s.wantOnTime(1)
	}},
	{"a version has other texts from an earlier release", func(s *scene) {
		before := s.show("good")
		s.reword(strings.NewReplacer("| Sign", "| Refuse", "| Permit", "| Licence").Replace(permit))
		s.play(open(thursday, "new"))
		if after := s.show("good"); after != before || !strings.Contains(s.show("new"), "Licence") {
			s.Errorf("only a new case may have the new texts:\n%s\n%s", after, s.show("new"))
		}
		s.onBoth("")

		s.db.exec(s, "delete from @definition where number = 1")
		s.db.exec(s, "update @definition set number = 1")
		if s.db.schema != "" {
			s.db.exec(s, "update @catalogue set size = 1")
		}
		s.onBoth(auditview.CheckTexts, "is no longer stored")
	}},
	{"the first backup is put back", func(s *scene) {
		s.play(recordRestore(thursday.Add(time.Hour), "chi")) // it has lost nothing
		s.onBoth("", "Unchanged since")

		s.rewrite(week()[:1])
		s.play(recordRestore(thursday.Add(time.Hour), "chi"))
		verdicts := s.onBoth(auditview.CheckLost, "LOST: the restore at 05/03/2026 11:00 lost history that checkpoints had covered in the districts ward (journal entries lost: 11;")
		code := verdicts[0].Losses[0].Code
		accepted, unknown := verdicts[len(verdicts)-1].Accept(code, "other")
		if expect(s, accepted, "", "lost entries that a checkpoint covered: 11"); !slices.Equal(unknown, []string{"other"}) {
			s.Errorf("unknown codes: %v", unknown)
		}

		s.rewrite(week()[:2]) // another restore, to which the operator gives the same id
		s.play(recordRestore(thursday.Add(time.Hour), "chi"))
		accepted, _ = auditOf(s, s.store, s.checkpoints).Accept(code)
		expect(s, accepted, auditview.CheckLost)
	}},
	{"sealed records of the register are lost", func(s *scene) {
		s.play(load(thursday.Add(time.Hour), "an", strings.Replace(wardFile, "Trần Bình", "Trần Thị Bình", 1)), witness(thursday.Add(2*time.Hour)))
		s.onBoth("")
		s.rewrite(week())
		s.play(recordRestore(thursday.Add(3*time.Hour), "chi"))
		s.onBoth(auditview.CheckLost, "journal entries lost: 0; configuration log records lost: ")
	}},
	{"two witnesses get different histories", func(s *scene) {
		s.play(witness(thursday.Add(time.Hour))) // a second witness of the same history
		s.onBoth("", "according to 4 checkpoints")

		first := s.checkpoints["ward"]
		s.checkpoints = archive{}
		s.rewrite(without(week(), "idle"))
		s.play(witness(thursday.Add(2 * time.Hour)))
		s.onBoth("", "according to 1 checkpoint") // the second witness alone sees nothing
		s.checkpoints["ward"] = append(first, s.checkpoints["ward"]...)
		s.onBoth(auditview.CheckCheckpointLog)
	}},
	{"a personal value is changed, or hidden from searches", func(s *scene) {
		s.play(erase(thursday, "idle", "an"))
		s.onBoth("")
		s.db.exec(s, "delete from @private where name = $1", store.HandleName)
		s.isCaught(nil, auditview.CheckRules, `the search key "@handle" is missing`)
		s.db.exec(s, "update @private set value = salt where name = 'name'")
		s.isCaught(nil, auditview.CheckRules, `the personal data stored as "name" does not match`)
		expect(s, s.auditCopy(), "", "left out of this copy") // only an audit of the full database can detect this
	}},
	{"a file is swapped, and then deleted", func(s *scene) {
		dir := s.TempDir()
		attachments := folder.NewAttachments(dir)
		s.configure = func(c *engine.Config) { c.Attachments = attachments }
		s.start(s.store)
		withScan := strings.NewReplacer(
			"version: 1", "version: 2",
			"needs: [name]", "needs: [name, scan]",
			"timers:", "documents: {scan: Bản chụp | Scan}\ntimers:",
		)
		s.play(publish(thursday, withScan.Replace(permit)), load(thursday, "an", strings.Replace(wardFile, "version: 1", "version: 2", 1)))
		s.play(step{"scan", thursday.Add(time.Hour), func(w *ward) error {
			an := w.as("an", auth.SignedIn)
			scan, err := an.Upload(w.Context(), strings.NewReader("the true paper"))
			must(w, err)
			_, err = an.OpenCase(w.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
				Input: map[string]any{"name": "Lê Văn Giấy", "scan": scan.ID},
			}})
			return err
		}})
		withFiles := func(change func(path string) error) auditview.Audit {
			must(s, filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
				if err != nil || d.IsDir() {
					return err
				}
				return change(path)
			}))
			v, err := audit.Replay(s.Context(), s.store, audit.Options{Attachments: attachments})
			must(s, err)
			return v
		}
		if v := expect(s, withFiles(func(path string) error { return os.Chmod(path, 0o600) }), ""); len(v.Findings) > 0 || v.Attachments != 1 {
			s.Errorf("an honest ward: %+v", v)
		}
		overwrite := func(path string) error { return os.WriteFile(path, []byte("another"), 0o600) }
		expect(s, withFiles(overwrite), auditview.CheckRules, "is not the one that was submitted")
		gone := withFiles(os.Remove)
		text := render.Text(gone, i18n.EN)
		isIncomplete := strings.HasPrefix(text, "INCOMPLETE: 1 document whose file is not stored here.")
		isListed := strings.Contains(text, "Needs an explanation") &&
			strings.Contains(text, "although no entry records an erasure: 1.") && strings.Contains(text, "ward-260305-0001")
		if gone.OK || !isIncomplete || !isListed {
			s.Errorf("without the file, OK is %v:\n%s", gone.OK, text)
		}
		expect(s, s.auditCopy(), "", "left out of this copy") // only an audit of the full database can detect this
	}},
}

// justUpgraded is a store whose summaries have not been renewed since an upgrade.
type justUpgraded struct{ store.Store }

func (s justUpgraded) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	heads, err := s.Store.Districts(ctx, names...)
	for i := range heads {
		heads[i].Renewed = 0
	}
	return heads, err
}

// An audit cannot check the summaries of an older release, so even the overview of a long log does not show them.
func TestOverviewIgnoresCaseSummariesWrittenByOlderRelease(t *testing.T) {
	w := newWard(t, justUpgraded{inMemory()})
	w.play(week()...)
	for i := range 340 { // each has three entries in the end
		w.play(open(thursday, strconv.Itoa(i)))
	}
	w.play(fireTimers(thursday.Add(7 * day)))
	rows, err := w.store.Summaries(t.Context(), store.SummaryQuery{District: "ward", Status: store.Ended, Limit: 2})
	must(t, err)
	for _, row := range rows {
		row.Edition, row.ResolvedLate = 0, false
		must(t, w.store.Summarise(t.Context(), "ward", "", 0, 0, []store.Summary{row}))
	}
	if v := expect(t, auditOf(t, w.store, nil), ""); v.Entries <= 1000 {
		t.Fatalf("the overview recounts a log of %d entries anyway", v.Entries)
	}
	w.wantOnTime(1)
}

// recount makes the totals agree with the summaries, as a careful cheat would.
func (s *scene) recount() {
	s.db.exec(s, "delete from @tally")
	for id, columns := range []string{"'', '', '', outcome, found", "procedure, '', '', outcome, ''", "procedure, month, unit, outcome, found"} {
		s.db.exec(s, "insert into @tally select district_id, "+strconv.Itoa(id)+", "+columns+
			", count(*), count(settled_at), count(case when late then 1 end) from @summary group by 1, 3, 4, 5, 6, 7")
	}
}

// summaryOf returns the stored summary of a case.
func (s *scene) summaryOf(name string) store.Summary {
	stored, err := s.store.Dependents(s.Context(), "ward", []uuid.UUID{uuid.MustParse(id(name))})
	must(s, err)
	return stored[0].Summary
}

// forge stores a summary as a node would, so that the totals agree with it.
func (s *scene) forge(summary store.Summary) {
	must(s, s.store.Summarise(s.Context(), "ward", "", 0, 0, []store.Summary{summary}))
}
