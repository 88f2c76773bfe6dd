package replay

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

const notThatCase = "what this entry records about the earlier case that it continues does not match that case"

func TestChildMayInheritBarredOfficersButAnOriginNeedsTheRecordOfAnEarlierCase(t *testing.T) {
	origin := journal.Origin{Number: "W-0007"}
	for name, x := range map[string]struct {
		opening journal.Opening
		want    string
	}{
		"a child with barred officers": {journal.Opening{
			Parent:      journal.CaseRef{Case: handmadeID("parent")},
			Predecessor: journal.Predecessor{Excluded: []string{"an"}},
		}, ""},
		"an origin, and a voided case that it does not follow": {
			journal.Opening{Origin: origin, Predecessor: journal.Predecessor{Outcome: procedure.Cancelled}},
			notThatCase,
		},
		"an origin, and no account of the case that it follows": {
			journal.Opening{Origin: origin, Follows: handmadeID("earlier")}, notThatCase,
		},
	} {
		a, _ := handmadeAudit(t)
		err := handmadeCase(a, 1).auditPredecessor(&journal.Entry{Seq: 1, Actor: "an", Opening: &x.opening})
		wantDiscrepancy(t, name, err, auditview.CheckRules, x.want)
	}
}

func TestWrongNumberOfAChildIsReportedInTheChildsDistrict(t *testing.T) {
	a, source := handmadeAudit(t)
	source.journals[handmadeID("child")] = []journal.Entry{{Kind: journal.Opened}}
	ca := handmadeCase(a, 1)
	ca.c.Children = []casefile.Child{{ID: handmadeID("child"), District: "town"}}

	d, _ := errors.AsType[*auditview.Discrepancy](ca.auditChildNumbers())
	if d == nil || d.District != "town" || d.Case != handmadeID("child") {
		t.Errorf("the discrepancy is %+v, want one in the child, in town", d)
	}
}

// The parent records that the child agreed at 10:00 in silence. The child's own entry records no silence.
func TestSilenceIsComparedOnlyWithTheEntryThatEndedTheChild(t *testing.T) {
	const disagree = "this entry and the child case disagree on whether the child case ended because no answer " +
		"came in time"
	for name, x := range map[string]struct {
		child journal.Entry
		want  string
	}{
		"the reported ending": {
			journal.Entry{Kind: journal.Moved, To: "agreed", At: clockAt(10, 0)}, disagree,
		},
		"another ending, after a restore": {journal.Entry{Kind: journal.Moved, To: "objected", At: clockAt(10, 0)}, ""},
		"a later ending, after a restore": {journal.Entry{Kind: journal.Moved, To: "agreed", At: clockAt(11, 0)}, ""},
	} {
		a, source := handmadeAudit(t)
		child := handmadeID("child")
		source.journals[child] = []journal.Entry{x.child}
		ca := handmadeCase(a, 1)
		ca.c.Children = []casefile.Child{{ID: child}}
		reported := journal.RelativeEvent{ID: child, Seq: 1, State: "agreed", EndedAt: clockAt(10, 0)}
		ca.entries = []journal.Entry{{Seq: 1, Kind: journal.ChildEnded, Child: reported, IsSilence: true}}
		wantDiscrepancy(t, name, ca.auditSilence(), auditview.CheckRules, x.want)
	}
}

// calendarAtOne has Chi set a calendar at 01:00.
func calendarAtOne(t *testing.T) logChange {
	return func(s *configlog.State) ([]configlog.Record, error) {
		return s.RecordsForCalendar(marchCalendar(t, nil), nil, "chi", clockAt(1, 0))
	}
}

// The town opened a case at 09:00, and transferred it at 10:00. The audited case says that it continues that case.
func TestCaseMayNotClaimTheTransferOfAnotherUnlessARestoreHasReplacedThatEntry(t *testing.T) {
	transfer := func(hour int, to string) []journal.Entry {
		opening := &journal.Opening{Case: handmadeID("earlier"), District: "town", Procedure: "permit"}
		return []journal.Entry{
			{
				Seq: 1, Rules: journal.RulesEdition, Kind: journal.Opened, At: clockAt(9, 0),
				To: "check", Opening: opening,
			},
			{
				Seq: 2, Rules: journal.RulesEdition, Kind: journal.Transferred, At: clockAt(hour, 0),
				Outcome: procedure.Transferred, TransferredTo: journal.CaseRef{Case: handmadeID(to), District: "ward"},
			},
		}
	}
	town := func(changes ...logChange) *configlog.State {
		state, _ := handmadeLog(t, "town", changes...)
		return state
	}
	restoredAt := func(hour int) *configlog.State { return town(epochAt(hour, configlog.Restored, 1)) }

	past := casefile.PredecessorBuilder{Number: store.Number{}.String()}
	for _, entry := range transfer(10, "own") {
		if err := past.Step(&entry); err != nil {
			t.Fatal(err)
		}
	}
	snapshot := past.Predecessor("permit")
	opened := &journal.Entry{Seq: 1, At: clockAt(10, 0), Actor: journal.Engine, Opening: &journal.Opening{
		Procedure: "permit", Predecessor: snapshot.ForOtherDistrict(), Origin: past.Case().Application(past.Number),
	}}

	for name, x := range map[string]struct {
		earlier []journal.Entry
		town    *configlog.State
		want    string
	}{
		"its own transfer":                        {transfer(10, "own"), town(), ""},
		"another case's transfer":                 {transfer(10, "other"), town(), notThatCase},
		"another's, which survived a restore":     {transfer(10, "other"), restoredAt(11), notThatCase},
		"another's, made after a restore":         {transfer(12, "other"), restoredAt(11), ""},
		"a later transfer, and no restore":        {transfer(12, "other"), town(), notThatCase},
		"a later transfer, and no later restore":  {transfer(12, "other"), restoredAt(10), notThatCase},
		"a transfer that a restore has lost":      {transfer(10, "own")[:1], restoredAt(11), ""},
		"the town's configuration is unavailable": {transfer(10, "other"), nil, ""},
	} {
		a, source := handmadeAudit(t, calendarAtOne(t))
		source.journals[handmadeID("earlier")], source.logs["town"] = x.earlier, x.town
		wantDiscrepancy(t, name, handmadeCase(a, 1).auditPredecessor(opened), auditview.CheckRules, x.want)
	}
}

func TestEarlierCaseIsReadWithTheStaffOfItsOwnDistrict(t *testing.T) {
	a, source := handmadeAudit(t)
	earlier := handmadeID("earlier")
	source.logs["town"], _ = handmadeLog(t, "town")
	source.journals[earlier] = []journal.Entry{
		{Kind: journal.Opened, To: "check", Opening: &journal.Opening{Case: earlier, District: "town"}},
	}

	var past casefile.PredecessorBuilder
	err := handmadeCase(a, 1).feedPredecessor(&past, "town", earlier, 1)
	if err != nil || past.Organisation != source.logs["town"].Timeline {
		t.Errorf("the earlier case is read with the staff %v, %v; want the town's", past.Organisation, err)
	}
}

func TestWithdrawnCaseIsKeptForTheLaterChecksOfTheCaseThatFollowsIt(t *testing.T) {
	a, source := handmadeAudit(t, calendarAtOne(t))
	earlier := handmadeID("earlier")
	source.journals[earlier] = []journal.Entry{
		{Kind: journal.Opened, To: "check", Opening: &journal.Opening{Case: earlier, District: "ward"}},
		{Kind: journal.Moved, To: "withdrawn", Outcome: procedure.Withdrawn},
	}
	ca := handmadeCase(a, 1)
	past, err := ca.readPredecessor(earlier, 2)
	if err != nil {
		t.Fatal(err)
	}

	opening := &journal.Opening{Follows: earlier, Predecessor: past.Predecessor("")}
	err = ca.auditPredecessor(&journal.Entry{Seq: 1, At: clockAt(10, 0), Actor: "an", Opening: opening})
	if err != nil || ca.earlier == nil || ca.earlier.Outcome != procedure.Withdrawn {
		t.Errorf("the earlier case is %+v, %v; want the withdrawn one", ca.earlier, err)
	}
}
