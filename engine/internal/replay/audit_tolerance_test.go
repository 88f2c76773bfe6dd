package replay

import (
	"iter"
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// changedCalendar is the configuration log of a district whose calendar changed once.
type changedCalendar struct {
	history.ConfigLog
	at            time.Time
	before, after calendar.Calendar
}

func (c *changedCalendar) CalendarAt(at time.Time) *calendar.Calendar {
	if c.at.Before(at) {
		return &c.after
	}
	return &c.before
}

// The summary was written at minute 60. With a margin of five minutes, it must reflect everything up to minute 55.
func TestRelativeInAnotherDistrictExcusesASummaryOnlyIfItChangedTooLateToBeSeen(t *testing.T) {
	minute := func(n int) time.Time { return time.Date(2026, 3, 2, 9, n, 0, 0, time.UTC) }
	open, answered := &casefile.Child{}, &casefile.Child{EndedSeq: 3, EndedAt: minute(58)}

	for name, c := range map[string]struct {
		asked           *casefile.Child // nil for a replaced case
		hasEnded        bool
		kind            journal.Kind // of the relative's last entry
		entry, calendar int          // the minutes of that entry, and of the change of calendar
		want            bool
	}{
		"an entry before the margin":    {asked: open, kind: journal.Moved, entry: 55},
		"an entry within the margin":    {asked: open, kind: journal.Moved, entry: 56, want: true},
		"a calendar within the margin":  {asked: open, kind: journal.Moved, calendar: 56, want: true},
		"a ruling in a child":           {asked: open, kind: journal.Ruled, entry: 70},
		"a ruling in a replaced case":   {kind: journal.Ruled, entry: 70, want: true},
		"an answer that the parent has": {asked: answered, hasEnded: true, kind: journal.Moved, entry: 58},
		"an entry after that answer":    {asked: answered, hasEnded: true, kind: journal.Moved, entry: 59, want: true},
		"an answer that the child lost": {asked: answered, kind: journal.Moved, want: true},
	} {
		h := &history.History{
			ConfigLog: &changedCalendar{at: minute(c.calendar)},
			Case:      &casefile.Case{},
			Entries:   []history.Entry{{Entry: &journal.Entry{Kind: c.kind, At: minute(c.entry)}}},
		}
		if c.hasEnded {
			h.Case.Outcome = "done"
		}
		r := relative{history: h, asked: c.asked, isReplaced: c.asked == nil}
		if got := r.hasChangedSince(minute(60), minute(120), 5*time.Minute); got != c.want {
			t.Errorf("%s excuses a different summary: %v, want %v", name, got, c.want)
		}
	}
}

// sketchRelative describes a relative of a sketchCase, whose summary was written on 20 March at log position 10.
type sketchRelative struct {
	district                          string
	isReplaced, hasChanged, isMissing bool
	isPending                         bool // its last entry is older than the summary, but follows position 10
	relatives                         []sketchRelative
}

// relativesSource links a case to the relatives that it describes.
type relativesSource struct {
	handmadeSource
	relatives []sketchRelative
	isLate    bool
	positions map[store.Key]int64 // of each relative's last entry
}

func (s *relativesSource) Link(h *history.History) error {
	h.Case.ID, h.Case.District = "audited", "ward"
	if s.isLate {
		missLegalLimit(h.Case)
	}
	s.positions = map[store.Key]int64{}
	s.attach(h, s.relatives)
	return nil
}

func (s *relativesSource) attach(h *history.History, relatives []sketchRelative) {
	h.Relatives = map[string]history.Relative{}
	for i, r := range relatives {
		id := record.ParseID(h.Case.ID + "/" + strconv.Itoa(i)).String()
		if r.isReplaced {
			h.Case.Follows = id
			h.Case.Predecessor = journal.Predecessor{District: r.district, ReceivedAt: marchHour(2, 9)}
		} else {
			h.Case.Children = append(h.Case.Children, casefile.Child{ID: id, District: r.district})
		}
		if r.isMissing {
			continue
		}

		at, position := marchHour(19, 9), int64(10)
		if r.hasChanged {
			at = marchHour(23, 9)
		}
		if r.hasChanged || r.isPending {
			position = 11
		}
		s.positions[record.CaseKey(r.district, id)] = position
		own := &history.History{
			ConfigLog: h.ConfigLog, Case: &casefile.Case{ID: id, District: r.district},
			Entries: []history.Entry{{Entry: &journal.Entry{At: at}}},
		}
		s.attach(own, r.relatives)
		h.Relatives[id] = history.Relative{History: own}
	}
}

func (s *relativesSource) Journal(key store.Key) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		if position, isStored := s.positions[key]; isStored {
			yield(store.Record{Position: position}, nil)
		}
	}
}

func TestSummaryMayDifferOnlyInWhatAChangedOrUnreadableRelativeExplains(t *testing.T) {
	type relatives = []sketchRelative
	child, changedChild := sketchRelative{district: "ward"}, sketchRelative{district: "ward", hasChanged: true}
	changedReplaced := sketchRelative{district: "ward", isReplaced: true, hasChanged: true}
	town, village := sketchRelative{district: "town"}, sketchRelative{district: "village"}
	with := func(parent, r sketchRelative) relatives {
		parent.relatives = relatives{r}
		return relatives{parent}
	}

	delays := []string{"idle", "missing-apology", "overdue"}
	request, foreignRequest := tolerance{forRequest: true}, tolerance{forRequest: true, isForeign: true}
	absent := func(allowed tolerance, districts ...string) tolerance {
		allowed.blind, allowed.isForeign = blindSpot{districts: districts, areAbsent: true}, true
		return allowed
	}
	inTown := []tolerance{foreignRequest, absent(request, "town")}
	var none tolerance

	ca := sketchCase(t)
	sketchConfigLog(t, ca, calendarByChi(marchHour(2, 8), ca.history.Calendar), standardIndicatorsRecord(t))
	ca.summarised.Log = 10

	for name, c := range map[string]struct {
		relatives             relatives
		isLate, isRenewedSoon bool
		want                  []tolerance
	}{
		"an unchanged child": {relatives: relatives{child}, isLate: true},
		"a changed child":    {relatives: relatives{changedChild}, want: []tolerance{request}},
		"a child that is not open": {
			relatives: relatives{{district: "ward", isMissing: true}}, want: []tolerance{request},
		},
		"an old entry of a child that the summaries have not reached": {
			relatives: relatives{{district: "ward", isPending: true}}, want: []tolerance{request},
		},
		"a changed child of a late case": {
			relatives: relatives{changedChild}, isLate: true, want: []tolerance{{forRequest: true, indicators: delays}},
		},
		"a changed replaced case": {
			relatives: relatives{changedReplaced}, want: []tolerance{{forReplaced: true, indicators: delays}},
		},
		"a changed replaced case and child": {
			relatives: relatives{changedReplaced, changedChild},
			want:      []tolerance{{forRequest: true, forReplaced: true, indicators: delays}},
		},
		"a changed child of a replaced case": {
			relatives: with(sketchRelative{district: "ward", isReplaced: true}, changedChild),
			want:      []tolerance{request},
		},
		"a changed case that a child replaces": {relatives: with(child, changedReplaced), want: []tolerance{request}},

		"an unchanged child elsewhere": {relatives: relatives{town}, want: []tolerance{absent(none, "town")}},
		"a missing child elsewhere":    {relatives: relatives{{district: "town", isMissing: true}}, want: inTown},
		"changed children elsewhere and here": {
			relatives: relatives{{district: "town", hasChanged: true}, changedChild}, want: inTown,
		},
		"a changed grandchild elsewhere": {
			relatives: with(child, sketchRelative{district: "town", hasChanged: true}), want: inTown,
		},
		"a changed child of a child elsewhere": {
			relatives: with(town, sketchRelative{district: "town", hasChanged: true}), want: inTown,
		},
		"a failure to read, which the server will soon retry": {
			relatives: relatives{town}, isRenewedSoon: true,
			want: []tolerance{absent(none, "town"), {blind: blindSpot{districts: []string{"town"}}, isForeign: true}},
		},
		"three children in two other districts": {
			relatives: relatives{town, village, town},
			want:      []tolerance{absent(none, "town"), absent(none, "village"), absent(none, "town", "village")},
		},
	} {
		ca.Source = &relativesSource{relatives: c.relatives, isLate: c.isLate}
		stored := store.Summary{Changed: marchHour(20, 9)}
		if c.isRenewedSoon {
			stored.RefreshAt = ca.now
		}
		if got, err := ca.tolerances(&stored, ca.now); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: the tolerances are\n%+v (%v), want\n%+v", name, got, err, c.want)
		}
	}
}

func TestBlindSpotHidesOnlyTheRelativesInItsDistricts(t *testing.T) {
	load := func(refs []journal.CaseRef) (journals []history.Journal, _ error) {
		for _, ref := range refs {
			journals = append(journals, history.Journal{Number: ref.Case})
		}
		return journals, nil
	}
	for _, areAbsent := range []bool{false, true} {
		h := sketchCase(t).history
		h.Case.Children = []casefile.Child{{ID: "hidden", District: "town"}, {ID: "seen", District: "village"}}
		if err := history.Link(load, h); err != nil {
			t.Fatal(err)
		}
		if err := (blindSpot{districts: []string{"town"}, areAbsent: areAbsent}).hide(h); err != nil {
			t.Fatal(err)
		}
		hidden, seen := h.Relatives["hidden"], h.Relatives["seen"]
		if hidden.Number != "" || hidden.IsElsewhere != areAbsent || seen.Number != "seen" {
			t.Errorf("the relatives are %+v, want only the town's hidden, as absent: %t", h.Relatives, areAbsent)
		}
	}
}

// The recomputed summary awaits an answer from An.
func TestToleratedFindingIsIgnoredTogetherWithTheAnswersThatOnlyItAwaits(t *testing.T) {
	summary := func(found, awaited string) store.Summary {
		return store.Summary{Found: found, AwaitsAnswerFrom: awaited}
	}
	allowed, recomputed := tolerance{indicators: []string{"overdue"}}, summary("ping-pong", "an")

	for name, c := range map[string]struct{ stored, want store.Summary }{
		"a tolerated finding":  {summary("overdue ping-pong", "an binh"), recomputed},
		"no tolerated finding": {summary("ping-pong", "an binh"), summary("ping-pong", "an binh")},
		"An has been left out": {summary("overdue ping-pong", "binh"), summary("ping-pong", "binh")},
	} {
		if got := allowed.withoutFindings(c.stored, &recomputed); got != c.want {
			t.Errorf("%s: the summary has %q and awaits %q, want %q and %q",
				name, got.Found, got.AwaitsAnswerFrom, c.want.Found, c.want.AwaitsAnswerFrom)
		}
	}
}

func TestChangedReplacedCaseExcusesAnyStatistics(t *testing.T) {
	stored, recomputed := store.Summary{Figures: store.FiguresOf([]store.Figure{{Step: "check"}})}, store.Summary{}
	for _, forReplaced := range []bool{false, true} {
		allowed := tolerance{forReplaced: forReplaced}
		if got := allowed.admitsFigures(stored, recomputed, nil); got != forReplaced {
			t.Errorf("with forReplaced = %t, other statistics are admitted: %t", forReplaced, got)
		}
	}
}

func TestChangedRequestExcusesOnlyTheStepThatAwaitedItAndTheBlameForALateCase(t *testing.T) {
	wait := &attribution.Span{
		From: marchHour(9, 9), To: marchHour(10, 9), Wait: string(procedure.WaitsForChild),
		Unruled: attribution.Cause{Reason: attribution.Asked},
	}
	breakdown := attribution.Breakdown{
		Rows:     []*attribution.Row{{Step: "check"}, {Step: "consult", Spans: []*attribution.Span{wait}}},
		Requests: []*attribution.Request{{ChildRequest: &journal.ChildRequest{}, From: wait.From}},
	}
	summary := func(figures ...store.Figure) store.Summary {
		return store.Summary{Figures: store.FiguresOf(figures), CountsIn: "2026-03", CountedAt: marchHour(20, 9)}
	}
	blamed := func(step, party string) store.Figure {
		return store.Figure{Step: step, Party: party, Amounts: store.Amounts{Count: 1, Over: 2, Excused: 3}}
	}
	whole, check, consult, desk := blamed("", ""), blamed("check", ""), blamed("consult", ""), blamed("", "desk")
	unblamed := store.Figure{Amounts: store.Amounts{Count: 1}}

	for name, c := range map[string]struct {
		missed       []sla.Miss
		stored, want store.Summary
	}{
		"a punctual case": {nil, summary(whole, check, consult), summary(whole, check)},
		"a late case":     {make([]sla.Miss, 1), summary(whole, desk, check, consult), summary(unblamed, desk, check)},
		"only that step":  {nil, summary(consult), store.Summary{}},
	} {
		breakdown.Missed = c.missed
		if got := withoutRequests(c.stored, &breakdown); got != c.want {
			t.Errorf("%s: what remains to compare is\n%+v, want\n%+v", name, got, c.want)
		}
	}
}
