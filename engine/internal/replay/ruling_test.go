package replay_test

import (
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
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
		cmd := &decider.Command{
			ID: uuid.NewString(), Event: journal.EventRule, Actor: head, Channel: journal.ChannelSignIn,
			Inputs: []journal.Input{{Name: engine.KeyReason, Text: "a storm", Commitment: journal.Commitment{1}}},
			Ruling: &decider.RulingInput{Ruling: journal.Ruling{From: from, To: to}},
		}
		forger := node.New(node.Config{Store: w.store, LocalNow: func() time.Time { return at }, Skew: -1})
		result, err := forger.Cases.Execute(w.Context(), txn.Target{Key: record.CaseKey("ward", id(name)), At: at}, cmd, nil)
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
