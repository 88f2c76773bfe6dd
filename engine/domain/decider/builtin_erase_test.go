package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// The case is now with north, whose head is Han. Each row is an earlier entry with a reason. If it is protected, the
// result names the unit that gave it, or "" if that unit is unknown.
func TestOnlyReasonsOfOtherUnitsAreProtectedFromTheHeadWhoHoldsTheCase(t *testing.T) {
	org := timeline(t, district)
	reason := committed("reason")
	c := &casefile.Case{District: "d1", Assignee: journal.Assignee{Unit: "north"}, Children: []casefile.Child{
		{ID: "near", District: "d1", Unit: "fire"},
		{ID: "far", District: "d2", Unit: "north"},
	}}
	const erasable = "erasable"

	for _, tt := range []struct {
		name   string
		holder string // the unit that had the case when the reason was given
		entry  journal.Entry
		want   string // the unit whose reason is protected
	}{
		{"an officer of another unit", "leaders", journal.Entry{Actor: "le"}, "leaders"},
		{"an officer whose unit did not have the case", "north", journal.Entry{Actor: "sinh"}, "south"},
		{"a substitute", "leaders", journal.Entry{Actor: "duc", For: "le"}, "leaders"},
		{"an officer of both units, for the other one", "leaders", journal.Entry{Actor: "hoa"}, "leaders"},
		{"an officer of both units, for the head's", "north", journal.Entry{Actor: "hoa"}, erasable},
		{"an unknown officer", "north", journal.Entry{Actor: "stranger"}, ""},
		{"an office that was asked", "north", journal.Entry{Child: journal.RelativeEvent{ID: "near"}}, "fire"},
		{"an office of another district", "north", journal.Entry{Child: journal.RelativeEvent{ID: "far"}}, ""},
		{"the head", "leaders", journal.Entry{Actor: "han"}, erasable},
		{"the applicant", "leaders", journal.Entry{Actor: journal.Applicant}, erasable},
		{"a program", "leaders", journal.Entry{Actor: journal.Program}, erasable},
		{"a note", "leaders", journal.Entry{Actor: "le", Kind: journal.Noted}, erasable},
		{"an erasure", "leaders", journal.Entry{Actor: "le", Kind: journal.Erased}, erasable},
	} {
		e := tt.entry
		e.Seq, e.At, e.Reason = 2, inMarch("02 09:00"), reason
		entries := []journal.Entry{
			{Seq: 1, At: e.At, Actor: "duc", Assignee: journal.Assignee{Unit: tt.holder}},
			e,
			{Seq: 3, At: e.At, Actor: "le", Reason: reason}, // a repeated reason belongs to its first author
		}

		var want []ProtectedReason
		if tt.want != erasable {
			want = []ProtectedReason{{Seq: 2, Text: reason, Unit: tt.want}}
		}
		if got := ProtectedReasons(org, c, entries); !slices.Equal(got, want) {
			t.Errorf("the reason of %s: ProtectedReasons() = %v, want %v", tt.name, got, want)
		}
	}
}

// The units north and south each give a reason. The case is back with north when it ends.
func TestEndedCaseProtectsOnlyReasonsOfUnitsThatDidNotHoldItLast(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa forward unit=south reason=own")
	bySouth := w.do(t, "2026-03-02 11:00", "sinh forward unit=north reason=other").Seq
	w.do(t, "2026-03-02 12:00", "dao withdraw")

	want := []ProtectedReason{{Seq: bySouth, Text: committed("other"), Unit: "south"}}
	if got := ProtectedReasons(w.org, w.c, w.journal); !slices.Equal(got, want) {
		t.Errorf("ProtectedReasons() = %v, want only the other unit's reason, %v", got, want)
	}
}

// The journal cannot be edited, so an erasable text is stored elsewhere, and the command gives its commitment.
func TestErasureNeedsAReasonThatCanItselfBeErased(t *testing.T) {
	w := opened(t, "floors=3")
	for name, input := range map[string]journal.Input{
		"a reason in plain text": {Name: procedure.NeedReason, Text: "x"},
		"another input":          {Name: "owner_name", Commitment: committed("An")},
	} {
		cmd := w.cmd("han " + journal.EventErase + " application")
		cmd.Inputs = []journal.Input{input}
		if err := w.send(t, cmd, inMarch("02 10:00")); codeOfRefusal(t, err) != casefile.CodeNeeds {
			t.Errorf("%s: got %v, want %s", name, err, casefile.CodeNeeds)
		}
	}
	w.do(t, "2026-03-02 10:00", "han "+journal.EventErase+" application reason=x")
}
