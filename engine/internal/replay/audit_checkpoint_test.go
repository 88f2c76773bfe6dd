package replay

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestEachDistrictIsJudgedAsOfTheStoresTimeOrItsOwnNewestCheckpoint(t *testing.T) {
	a, _ := handmadeAudit(t)
	a.dated = clockAt(10, 0)
	for _, x := range []struct{ received, want int }{{12, 12}, {9, 10}, {11, 11}} {
		a.catchUpWithCheckpoints([]checkpoint.Kept{keptAt(clockAt(x.received, 0), 0, 0)})
		if !a.now.Equal(clockAt(x.want, 0)) {
			t.Errorf("with a checkpoint of %d:00, cases are judged as of %v, want %d:00", x.received, a.now, x.want)
		}
	}
}

// The first restore is record 2 of the configuration log. It is made at 10:00, and keeps 100 entries.
func TestRestoreExplainsOnlyWhatItLostOfACheckpointThatMayPrecedeIt(t *testing.T) {
	restore := epochAt(10, configlog.Restored, 100)
	once := []logChange{restore}
	ofNewEpoch := keptAt(clockAt(10, 1), 120, 2)
	ofNewEpoch.Epoch = "epoch 10"

	for name, x := range map[string]struct {
		changes                          []logChange
		isVirtual                        bool
		kept                             checkpoint.Kept
		lostLog, lostConfigLog, survived int64
	}{
		"all that it covers survived":   {once, false, keptAt(clockAt(9, 0), 100, 1), 0, 0, 100},
		"an entry was lost":             {once, false, keptAt(clockAt(9, 0), 101, 1), 2, 0, 100},
		"a record was lost":             {once, false, keptAt(clockAt(9, 0), 90, 2), 0, 2, 90},
		"later, within the tolerance":   {once, false, keptAt(clockAt(10, 5), 120, 2), 2, 2, 100},
		"later, beyond the tolerance":   {once, false, keptAt(clockAt(10, 6), 120, 2), 0, 0, 120},
		"later, on a virtual clock":     {once, true, keptAt(clockAt(11, 0), 120, 2), 2, 2, 100},
		"made in the restored database": {once, false, ofNewEpoch, 0, 0, 120},
		"a relocation loses nothing": {
			[]logChange{epochAt(10, configlog.Joined, 100)}, false, keptAt(clockAt(9, 0), 120, 2), 0, 0, 120,
		},
		"a second restore loses more": {
			[]logChange{restore, epochAt(11, configlog.Restored, 90)}, false, keptAt(clockAt(9, 0), 120, 3), 2, 2, 90,
		},
	} {
		a, _ := handmadeAudit(t, x.changes...)
		a.state.Virtual = x.isVirtual
		want := heldCheckpoint{Kept: x.kept, lostLog: x.lostLog, lostConfigLog: x.lostConfigLog, survived: x.survived}
		if got := a.newHeldCheckpoint(x.kept); got != want {
			t.Errorf("%s: records %d and %d lost entries and records, and %d entries survived; want %d, %d and %d",
				name, got.lostLog, got.lostConfigLog, got.survived, x.lostLog, x.lostConfigLog, x.survived)
		}
	}
}

func TestCheckpointsAreComparedWithTheLogInWhateverOrderTheyWereReceived(t *testing.T) {
	var tree merkle.Stream
	var leaves []record.Leaf
	var held []heldCheckpoint
	for position := range int64(3) {
		leaves = append(leaves, record.Leaf{Record: store.Record{Position: position + 1, Seq: 1}})
		tree.Append(leaves[position].TreeHash())
		kept := keptAt(clockAt(9, 0), tree.Size(), 0)
		kept.Log.Hash = tree.Root()
		held = slices.Insert(held, 0, heldCheckpoint{Kept: kept})
	}
	held[1].Log.Hash[0]++

	checker := newRootChecker(held)
	for i := range leaves {
		checker.add(&leaves[i])
	}
	for i, want := range []bool{true, false, true} {
		if held[i].logMatches != want {
			t.Errorf("the checkpoint of %d entries matches: %v, want %v", held[i].Log.N, held[i].logMatches, want)
		}
	}
}

func TestCheckpointMatchesTheConfigLogOnlyWithTheHashAndTheLastEpochOfItsRecords(t *testing.T) {
	a, _ := handmadeAudit(t, epochAt(10, configlog.Restored, 0))
	var tree merkle.Tree
	for _, rec := range a.records {
		tree.Append(merkle.RecordLeaf(rec.Hash))
	}

	for name, x := range map[string]struct {
		size, hashed int64
		epoch        string
		want         bool
	}{
		"before the restore":             {1, 1, "", true},
		"after the restore":              {2, 2, "epoch 10", true},
		"without the restore's epoch":    {2, 2, "", false},
		"with the hash of other records": {2, 1, "epoch 10", false},
	} {
		held := heldCheckpoint{Kept: keptAt(clockAt(11, 0), 0, x.size)}
		held.ConfigLog.Hash, held.Epoch = tree.Root(x.hashed), x.epoch
		if _, got, _ := a.checkpointedConfigLog().read(&held); got != x.want {
			t.Errorf("a checkpoint %s matches: %v, want %v", name, got, x.want)
		}
	}
}

// The checkpoints are received every hour from 01:00, and cover 10, 20, 30, 40 and 50 entries.
func TestRewriteIsPlacedAfterTheLastGoodCheckpointAndDatedAfterTheLastBadOne(t *testing.T) {
	a, _ := handmadeAudit(t)
	a.district.Log, a.isAuditCopy = 50, true
	for i, matches := range []bool{true, false, true, false, true} {
		kept := keptAt(clockAt(i+1, 0), 10*int64(i+1), 0)
		a.checkpoints = append(a.checkpoints, heldCheckpoint{Kept: kept, logMatches: matches})
	}

	err := a.auditTree(a.checkpointedLog())
	wantDiscrepancy(t, "a rewrite", err, auditview.CheckCheckpointLog, "the district log was changed somewhere from "+
		"position 11 to 20, according to the checkpoint received at 02:00; this happened between 04:00 and 05:00")
	d, isDiscrepancy := errors.AsType[*auditview.Discrepancy](err)
	if !isDiscrepancy {
		t.FailNow()
	}
	got := []*time.Time{d.Checkpoint, d.After, d.Before}
	if want := []*time.Time{new(clockAt(2, 0)), new(clockAt(4, 0)), new(clockAt(5, 0))}; !reflect.DeepEqual(got, want) {
		t.Errorf("the discrepancy's Checkpoint, After and Before are %v, want %v", got, want)
	}
}

// The checkpoint is received at 10:00, and covers 20 entries.
func TestShortLogIsSaidToBeExpectedOnlyOfACopyThatMayBeOlderThanTheCheckpoint(t *testing.T) {
	const (
		when     = ", according to the checkpoint received at 10:00; this happened after 10:00"
		changed  = "the district log was changed somewhere from position 1 to 20" + when
		shrunk   = "the district log had 20 entries, and now has 19" + when
		expected = shrunk + "; this is expected if this copy of the database is older than the checkpoint, " +
			"in which case audit it without the newer checkpoints"
	)
	for name, x := range map[string]struct {
		isCopy, isVirtual bool
		dated             int
		entries           int64
		want              string
	}{
		"an older copy":                 {true, false, 9, 19, expected},
		"a copy of the same time":       {true, false, 10, 19, shrunk},
		"a copy on a virtual clock":     {true, true, 11, 19, expected},
		"the database itself":           {false, false, 9, 19, shrunk},
		"an older copy of equal length": {true, false, 9, 20, changed},
	} {
		a, _ := handmadeAudit(t)
		a.isCopy, a.isVirtual, a.dated, a.district.Log = x.isCopy, x.isVirtual, clockAt(x.dated, 0), x.entries
		a.secret = []byte("the district's secret")
		kept := keptAt(clockAt(10, 0), 20, 0)
		var err error
		if kept.Signed, err = kept.Sign(a.secret); err != nil {
			t.Fatal(err)
		}
		a.checkpoints = []heldCheckpoint{{Kept: kept}}
		wantDiscrepancy(t, name, a.auditTree(a.checkpointedLog()), auditview.CheckCheckpointLog, x.want)
	}
}

func TestChangeOfSigningKeyNamesTheFirstCheckpointWithTheNewKey(t *testing.T) {
	a, _ := handmadeAudit(t)
	holdCheckpoints(a, keptAt(clockAt(9, 0), 0, 0), keptAt(clockAt(10, 0), 0, 0), keptAt(clockAt(11, 0), 0, 0))
	a.checkpoints[1].Key, a.checkpoints[2].Key = "new", "new"

	d, _ := errors.AsType[*auditview.Discrepancy](a.auditKeys())
	if d == nil || d.Checkpoint == nil || !d.Checkpoint.Equal(clockAt(10, 0)) {
		t.Errorf("the discrepancy is %+v, want one that names the checkpoint of 10:00", d)
	}
}

func TestCoverAddsUpWhatTheIntactCheckpointsOfAllDistrictsProve(t *testing.T) {
	intact := func(hour int, entries int64) heldCheckpoint {
		return heldCheckpoint{Kept: keptAt(clockAt(hour, 0), entries, 0)}
	}
	lostEntries, lostRecords := intact(1, 99), intact(20, 99)
	lostEntries.lostLog, lostRecords.lostConfigLog = 2, 2

	a, _ := handmadeAudit(t)
	a.zone = calendar.Offset(7 * 60).Zone()
	for _, x := range []struct {
		district    store.District
		isVirtual   bool
		checkpoints []heldCheckpoint
	}{
		{store.District{Name: "town", Log: 30}, true, []heldCheckpoint{intact(5, 10), intact(8, 28), intact(9, 25)}},
		{store.District{Name: "ward", Log: 15}, false, []heldCheckpoint{lostEntries, intact(3, 10), lostRecords}},
		{store.District{Name: "yard", Log: 40}, false, nil},
	} {
		a.district, a.state.Virtual, a.checkpoints = x.district, x.isVirtual, x.checkpoints
		a.addCover()
	}

	want := auditview.CheckpointCover{
		Count: 4, Since: clockAt(5, 0), LongestGapSeconds: 3 * 3600, Newer: 2 + 5, Undated: true,
		Absent: []string{}, Uncheckpointed: []string{"yard"}, First: clockAt(3, 0), Last: clockAt(9, 0), Zone: a.zone,
	}
	if !reflect.DeepEqual(a.cover, want) {
		t.Errorf("the cover is\n%+v, want\n%+v", a.cover, want)
	}
}

func TestDistrictWithCheckpointsMayBeAbsentOnlyFromAnAuditCopy(t *testing.T) {
	const absent = "the district has checkpoints, but is not in this database"
	audited := []store.District{{Name: "ward"}}

	a, _ := handmadeAudit(t)
	a.archive = handmadeArchive{"town": nil, "ward": nil}
	err := a.auditCheckpointedDistricts(audited)
	wantDiscrepancy(t, "a database", err, auditview.CheckCheckpointOrigin, absent)
	if d, _ := errors.AsType[*auditview.Discrepancy](err); d == nil || d.District != "town" {
		t.Errorf("the discrepancy is %+v, want one in town", d)
	}

	a.isAuditCopy = true
	wantDiscrepancy(t, "an audit copy", a.auditCheckpointedDistricts(audited), "", "")
	want := []auditview.AuditFinding{
		{Check: auditview.CheckCheckpointOrigin, District: "town", Cases: []string{}, Message: textDistrictAbsent},
	}
	if !reflect.DeepEqual(a.verdict.Findings, want) {
		t.Errorf("the findings of an audit copy are %+v, want %+v", a.verdict.Findings, want)
	}
	if d := a.discrepancy("", 0, textDistrictAbsent); d.District != "" {
		t.Errorf("a later discrepancy of the whole store would name the district %q", d.District)
	}
}
