package replay

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestChildMayInheritBarredOfficersButOnlyTheReplacementOfAVoidedCaseAnOrigin(t *testing.T) {
	const wrong = "what this entry records about the earlier case that it continues does not match that case"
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
			journal.Opening{Origin: origin, Predecessor: journal.Predecessor{Outcome: procedure.Cancelled}}, wrong,
		},
		"an origin, and no account of the case that it follows": {
			journal.Opening{Origin: origin, Follows: handmadeID("earlier")}, wrong,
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
