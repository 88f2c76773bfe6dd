package behaviour

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// note writes text in the case id of ward.
func (k kiosks) note(ward, id, text string) {
	k.T.Helper()
	Must(k.T, k.do(ward, id, engine.Note, map[string]any{engine.KeyReason: text}))
}

// wantEarlierReasons checks the texts in the histories of doc.EarlierCases. An erased text is written "(erased)".
func wantEarlierReasons(t *testing.T, doc view.CaseDetail, want ...string) {
	t.Helper()
	var got []string
	for _, earlier := range doc.EarlierCases {
		for _, e := range earlier.History {
			if e.Erased {
				got = append(got, "(erased)")
			} else if e.ReasonText != "" {
				got = append(got, e.ReasonText)
			}
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the earlier reasons are %q, want %q", got, want)
	}
}

func TestEarlierHistoryIsReadThroughSeveralTransfersWithoutPersonalValues(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", k.upload("plan"))
		k.note("east", first, "The ditch is ours")
		second := k.transfer("east", first, "west")
		k.note("west", second, "The ditch is public")
		third := k.transfer("west", second, "east")

		doc, err := k.AsOfficer("east", "mai").Case(t.Context(), third)
		Must(t, err)
		wantEarlierReasons(t, doc, "The ditch is ours", "Not ours", "The ditch is public")
		wantEarlierReasons(t, doc.ForApplicant(nil))
		wantEarlierReasons(t, k.CaseOf("west", second), "The ditch is ours")
		wantEarlierReasons(t, k.CaseOf("east", first))

		text, err := json.Marshal(doc.EarlierCases)
		Must(t, err)
		if strings.Contains(string(text), `"Lan"`) || !strings.Contains(string(text), `"area":9`) {
			t.Errorf("want the area and not the owner in %s", text)
		}
		for _, document := range doc.EarlierCases[0].History[0].Brief.Documents {
			if document.Document != "" || document.Slip != "" {
				t.Errorf("the earlier history links to %+v", document)
			}
		}
	})
}

func TestEarlierReasonsAreHiddenFromUninvolvedOfficerAndGoneAfterErasure(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", nil)
		k.note("east", first, "The ditch is ours")
		second := k.transfer("east", first, "west")

		doc, err := k.AsOfficer("west", "tam").Case(t.Context(), second)
		Must(t, err)
		wantEarlierReasons(t, doc)
		if entries := len(doc.EarlierCases[0].History); entries != 3 {
			t.Errorf("the earlier history has %d entries, want the opening, the note and the transfer", entries)
		}

		erasure := engine.Command{Event: engine.Erase, Input: map[string]any{"field": engine.KeyReason, engine.KeyReason: "Asked"}}
		erasure.Actor = "mai"
		time.Sleep(30 * 24 * time.Hour)
		Must(t, ErrOf(k.InDistrict("east").Do(t.Context(), first, erasure)))
		wantEarlierReasons(t, k.CaseOf("west", second), "(erased)", "Asked")
	})
}

func TestRefilingHasNoEarlierHistoryButReplacementOfTransferredCaseHas(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", nil)
		k.note("east", first, "The ditch is ours")
		second := k.transfer("east", first, "west")

		Must(t, k.do("west", second, engine.Void, map[string]any{engine.KeyReason: "Mistyped"}))
		Must(t, ErrOf(k.AsOfficer("west", "son").Do(t.Context(), second, engine.Command{Event: engine.Confirm})))
		replacement := k.refile("west", second, nil)
		wantEarlierReasons(t, k.CaseOf("west", replacement), "The ditch is ours")

		Must(t, k.do("west", replacement, "refuse", map[string]any{engine.KeyReason: "Too large"}))
		refiled := k.refile("west", replacement, nil)
		wantEarlierReasons(t, k.CaseOf("west", refiled))

		k.note("west", refiled, "It is smaller now")
		wantEarlierReasons(t, k.CaseOf("east", k.transfer("west", refiled, "east")), "It is smaller now")
	})
}

func TestEarlierHistoryInUnreachableDistrictIsReportedAsMissing(t *testing.T) {
	s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))}
	k := kiosks{City: OpenCity(t, engine.Config{Store: s, Calendars: procedures.Calendar, Language: i18n.EN})}
	Must(t, k.Advance(t.Context(), Monday.Add(-time.Hour)))
	for _, ward := range []string{"east", "west"} {
		k.Load(officeFile(ward, "commune"))
		adoptIn(k.City, ward, kioskProcedure)
	}
	Must(t, k.Advance(t.Context(), Monday))
	second := k.transfer("east", k.open("east", nil), "west")

	s.Inject(storetest.Fault{District: "east"})
	doc, err := k.AsOfficer("west", "mai").Case(t.Context(), second)
	Must(t, err)
	if len(doc.Missing) != 1 || !strings.Contains(doc.Missing[0].Message, doc.EarlierCases[0].Number) || len(doc.Next) == 0 {
		t.Errorf("the case lacks %+v, and has %d actions", doc.Missing, len(doc.Next))
	}
}
