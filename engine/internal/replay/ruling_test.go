package replay_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/decider"
	past "github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// excuse has a head excuse a period of a case.
func excuse(at time.Time, name, head string, from, to time.Time) step {
	values := map[string]any{"from": from.Format(time.RFC3339), "to": to.Format(time.RFC3339), engine.KeyReason: "a storm"}
	return command(at, name, head, auth.SignedIn, engine.Command{Event: engine.Rule, Input: values})
}

// forgeRuling is like excuse, but bypasses the check that the period belongs to the head's unit, as a modified program
// could. The entry is the one that Decide gives, and has a valid hash.
func forgeRuling(at time.Time, name, head string, from, to time.Time) step {
	return step{"forge", at, func(w *ward) error {
		salt := secret[:len(record.Salt(nil))]
		reason := store.PrivateValue{Name: engine.KeyReason, Salt: salt, Value: []byte("a storm")}
		commitment := record.Commitment(reason.Salt, reason.Value)
		cmd := &decider.Command{
			ID: uuid.NewString(), Event: journal.EventRule, Actor: head, Channel: journal.ChannelSignIn,
			Inputs: []journal.Input{{Name: engine.KeyReason, Text: "a storm", Commitment: commitment}},
			Ruling: &decider.RulingInput{Ruling: journal.Ruling{From: from, To: to}},
		}
		forger := node.New(node.Config{Store: w.store, LocalNow: func() time.Time { return at }, Skew: -1})
		target := txn.Target{Key: record.CaseKey("ward", id(name)), At: at}
		result, err := forger.Cases.Execute(w.Context(), target, cmd, []store.PrivateValue{reason})
		if result.Refusal != nil {
			return result.Refusal
		}
		return err
	}}
}

// rulingActs lists the attacks that use rulings. In the history of week, the case "late" was at the desk until Monday
// at 11:00, and then with Chi. Neither unit has a parent.
var rulingActs = []attack{
	{"a head excuses the time of a unit that is not theirs", func(s *scene) {
		s.play(excuse(thursday.Add(time.Hour), "late", "chi", monday.Add(day), monday.Add(2*day)))
		s.onBoth("", "by “chi”: excused the time from 03/03/2026 09:00 to 04/03/2026 09:00", "was judging their own time",
			"working time added, or charged to another party: 8 h") // one day, which is less than the overrun of the step

		s.play(forgeRuling(thursday.Add(2*time.Hour), "late", "chi", monday, monday.Add(time.Hour)))
		s.isCaught(nil, auditview.CheckRules, "this period is part of the time used by “Desk”, so only that unit's head may decide who is charged for it")
	}},
	{"a head had the right at another time than that of the ruling", func(s *scene) {
		deskUnderChi := strings.Replace(wardFile, "    head: an\n", "    head: an\n    parent: office\n", 1)
		s.play(load(thursday.Add(time.Hour), "an", deskUnderChi),
			excuse(thursday.Add(2*time.Hour), "late", "chi", monday, monday.Add(time.Hour)),
			load(thursday.Add(3*time.Hour), "an", wardFile))
		if listed := s.passes().Findings; len(listed) != 1 || strings.Contains(listed[0].Message.EN, "own time") {
			s.Errorf("the audit lists %+v", listed)
		}

		s.play(forgeRuling(thursday.Add(4*time.Hour), "good", "chi", monday, monday.Add(time.Hour)),
			load(thursday.Add(5*time.Hour), "an", deskUnderChi))
		s.isCaught(nil, auditview.CheckRules, "this period is part of the time used by “Desk”")
	}},
}

// Chi has the case from Monday at 10:00. Bình, of the desk, asks at 11:00 to void it, which Chi confirms on Thursday.
// Releases up to 0.7.0 left that wait with Chi, and later ones charge it to the desk.
// Edition 7 covers both.
func TestAuditAcceptsRulingOnTheWaitForAVoidOnlyFromAHeadWhomItsEditionAllowed(t *testing.T) {
	void := engine.Command{Event: engine.Void, Input: map[string]any{engine.KeyReason: "entered by mistake"}}
	for _, test := range []struct {
		edition  journal.Edition
		head     string
		failedAt auditview.Check
	}{
		{journal.Edition7, "an", ""},
		{journal.Edition7, "chi", ""},
		{journal.Edition7, "dao", auditview.CheckRules},
		{journal.Edition8, "an", ""},
		{journal.Edition8, "chi", auditview.CheckRules},
		{journal.RulesEdition, "an", ""},
		{journal.RulesEdition, "chi", auditview.CheckRules},
	} {
		w := newWard(t, inMemory())
		w.play(
			load(monday.Add(-time.Hour), "an", withAdvisers("office")),
			open(monday, "slip"), transition(monday.Add(time.Hour), "slip", "pass", "binh"),
			command(monday.Add(2*time.Hour), "slip", "binh", auth.SignedIn, void),
			transition(thursday, "slip", engine.Confirm, "chi"),
			forgeRuling(thursday, "slip", test.head, monday.Add(day), monday.Add(2*day)),
		)
		t.Run(fmt.Sprint(test.head, test.edition), func(t *testing.T) {
			districts, err := w.store.Districts(t.Context(), "ward")
			must(t, err)
			row, err := store.Case(t.Context(), w.store, "ward", uuid.MustParse(id("slip")))
			must(t, err)
			live := storeaudit.LiveSource(t.Context(), w.store, node.New(node.Config{Store: w.store}), nil, storeaudit.Options{})
			v, err := replay.AuditCase(underEdition{live, test.edition}, districts[0], &row)
			must(t, err)
			expect(t, v, test.failedAt)
		})
	}
}

// underEdition is a source whose journals claim another rules edition, with valid hashes.
type underEdition struct {
	replay.Source
	edition journal.Edition
}

func (s underEdition) Read(rows []store.Row) ([]replay.StoredCase, error) {
	cases, err := s.Source.Read(rows)
	for i := range cases {
		cases[i].Journal = slices.Clone(cases[i].Journal)
		var prev [32]byte
		for j := range cases[i].Journal {
			rec := &cases[i].Journal[j]
			e, err := record.DecodeEntry(*rec)
			if err != nil {
				return nil, err
			}
			e.Rules = s.edition
			rec.Bytes = journal.EncodeEntry(nil, prev, &e)
			rec.Hash = canonical.Hash(rec.Bytes)
			prev = rec.Hash
		}
	}
	return cases, err
}

// newOfficeThatAsksTown returns an office whose case "house" has asked the district town for an opinion on 9 March at
// 09:00. The request has not arrived yet.
func newOfficeThatAsksTown(t *testing.T) *office {
	text := strings.ReplaceAll(strings.NewReplacer(consultation...).Replace(licence), "boss", "adviser")
	ward := strings.NewReplacer("[office]}", `[office], adviser: ["town:office"]}`, "permit: {version: 1}",
		"permit: {version: 1}, licence: {version: 1}")
	o := &office{&scene{ward: newWard(t, inMemory())}, map[string]string{}}
	o.play(
		publishText(march(6, 9), text),
		load(march(6, 10), "an", townFile),
		load(march(6, 11), "an", ward.Replace(wardFile)),
	)
	o.open(march(9, 9), "house")
	consult := engine.Command{Event: "consult", Input: map[string]any{"unit-planning": "town:office"}}
	o.play(command(march(9, 9), "house", "an", auth.SignedIn, consult))
	return o
}

// answerInTown has the town's Chi answer the request of the case "house".
func (o *office) answerInTown(at time.Time, event string) {
	o.Helper()
	o.now = at
	house, err := o.engine.Operator().Case(o.Context(), id("house"))
	must(o, err)
	chi := o.engine.As(view.Identity{District: "town", Officer: "chi", Channel: auth.SignedIn})
	_, err = chi.Do(o.Context(), house.Children[0].ID, engine.Command{Event: event})
	must(o, err)
	o.play(fireTimers(at))
}

// liveSource returns the source from which an audit reads the office's store.
func (o *office) liveSource() replay.Source {
	return storeaudit.LiveSource(o.Context(), o.store, node.New(node.Config{Store: o.store}), nil, storeaudit.Options{})
}

// unreadableRelatives is a source whose related cases are in the database, but cannot be read.
type unreadableRelatives struct{ replay.Source }

func (unreadableRelatives) Link(h *past.History) error {
	return past.Link(func(refs []journal.CaseRef) ([]past.Journal, error) {
		return make([]past.Journal, len(refs)), nil
	}, h)
}

// An rules on time that the case spent waiting for the town, which is forbidden if the town's journal is at hand. An
// audit that cannot read that journal cannot know what the engine saw then, and must not accuse her.
func TestAuditAcceptsRulingOnTheWaitForADistrictThatMayHaveBeenInAnotherDatabase(t *testing.T) {
	o := newOfficeThatAsksTown(t)
	o.play(fireTimers(march(9, 9))) // delivers the request
	o.play(forgeRuling(march(11, 9), "house", "an", march(9, 9), march(10, 9)))
	expect(t, auditOf(t, o.store, nil), auditview.CheckRules, "this period has no time to excuse or charge")

	v, err := replay.Audit(unreadableRelatives{o.liveSource()}, nil, replay.Config{})
	must(t, err)
	expect(t, v, "")
}
