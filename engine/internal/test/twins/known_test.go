package twins

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/view"
)

// The laws show that two roads agree. The stories in this file show that they agree on the right answer.

// story is one case, which was opened in the ward east at 09:00 on Monday 2 March 2026.
type story struct {
	*world
	number string
}

// tell plays a story on a procedure that goes from the check to the opinions and then to the signer, unless choices say
// otherwise. The application is for a house of 4 floors, with a notice of 2 March and a hearing on 26 March.
func tell(t *testing.T, choices generate.Choices, play func(s *story)) {
	fixed := generate.Choices{
		"name of the check": "check", "limit of the consultation": "5 working days", "limit of the check": "2 weeks",
		"formula of the size": "2", "formula of the price": "1000", "formula of a day": "9", "silence": "yes",
		"condition": "outcomes.all(o, o == 'done')",
	}
	for _, part := range []string{
		"rooms", "short form", "confidential", "internal", "short cut", "fire brigade", "survey", "other office", "posting", "task",
		"payment", "floors are sent", "only large cases", "limit of the consultation depends", "limit of the check depends",
	} {
		fixed[part] = "no"
	}
	maps.Copy(fixed, choices)

	rapid.Custom(func(r *rapid.T) bool {
		defer func() {
			if failure := recover(); failure != nil { // Example would try another seed
				t.Errorf("%v", failure)
			}
		}()
		w := newWorld(r, fixed, west)
		application := w.application()
		maps.Copy(application.Input, input{
			"kind": "house", "floors": "4", "noticed": "2026-03-02", "hearing": "2026-03-26", "born": "2008-03-10",
		})
		play(&story{w, w.open(east, application)})
		w.audit()
		return true
	}).Example(0)
}

// does sends a command to the case or, if request is not "", to its open request of that name.
func (s *story) does(request, event string, given input) {
	c := s.show(s.number)
	if request != "" {
		c = s.show(openRequests(c)[request])
	}
	if !s.do(&c.Case, event, given) {
		panic("nobody may " + event)
	}
}

func (s *story) transfer() {
	s.does("", engine.Transfer, input{engine.KeyDistrict: west, engine.KeyReason: "Yours"})
	s.number = s.show(s.number).TransferredTo.Number
}

func (s *story) waitDays(days int) { s.advance(s.now.AddDate(0, 0, days)) }

// has checks the facts of the case that want lists.
func (s *story) has(want facts) {
	got := s.factsOf(s.number)
	maps.DeleteFunc(got, func(key, _ string) bool { _, isWanted := want[key]; return !isWanted })
	if difference := differences(want, got); difference != "" {
		panic(difference)
	}
}

func because(reason string) input { return input{engine.KeyReason: reason} }

func TestObjectionBarsTheResultAfterATransferUntilItsOfficeAgrees(t *testing.T) {
	tell(t, nil, func(s *story) {
		s.does("", "submit", nil)
		s.does("police", "object", because("No fire escape"))
		s.transfer()
		s.does("", "submit", nil)
		s.waitDays(10)
		s.has(facts{"state": "sign", "request police": "done", "word police": "objects: No fire escape", "next sign": ""})
		if s.correct(s.number, engine.Void, input{}) {
			panic("a void got rid of the objection")
		}

		s.does("", engine.AskRequest, input{engine.KeyRequest: "police", engine.KeyReason: "It has one now"})
		s.does("police", "agree", nil)
		s.has(facts{"word police": "", "next sign": "possible"})
	})
}

func TestFireBrigadeOfTheNewWardCanLiftTheOldOnesObjection(t *testing.T) {
	tell(t, generate.Choices{"fire brigade": "yes"}, func(s *story) {
		s.does("", "submit", nil)
		s.does("fire", "object", because("No fire escape"))
		s.transfer()
		s.does("", "submit", nil)
		s.does("police", "agree", nil)
		s.does("fire", "agree", nil)
		s.has(facts{"word fire": "", "next sign": "possible"})
	})
}

func TestConditionStandsUntilItsOfficeAnswersAgain(t *testing.T) {
	tell(t, nil, func(s *story) {
		mustBeRead := func(want bool) {
			query := view.Query{IDs: []string{s.show(s.number).ID}, Details: true}
			list, err := s.As(view.Identity{District: west, Officer: "chi"}).Cases(s.r.Context(), query)
			s.must(err)
			if row := list.Cases[0]; row.ConditionStands != want || row.MustBeRead() != want {
				panic(fmt.Sprint("the list says that a condition stands: ", row.ConditionStands))
			}
		}

		s.does("", "submit", nil)
		s.does("police", "agree", because("Only three floors"))
		s.transfer()
		s.does("", "submit", nil)
		if reminders := s.show(openRequests(s.show(s.number))["police"]).EarlierConditions; len(reminders) != 1 {
			panic("the police are not reminded of their condition")
		}
		s.waitDays(10)
		s.has(facts{"state": "sign", "word police": "agrees if: Only three floors"})
		mustBeRead(true)

		s.does("", engine.AskRequest, input{engine.KeyRequest: "police", engine.KeyReason: "Please confirm"})
		s.does("police", "agree", nil)
		s.has(facts{"word police": ""})
		mustBeRead(false)
	})
}

func TestOnlyAnOfficeThatCouldReadAChangedValueIsAskedAgain(t *testing.T) {
	tell(t, generate.Choices{"fire brigade": "yes"}, func(s *story) {
		again := func(amendment input) {
			s.does("", "send_back", because("Check it"))
			s.does("", "amend", amendment)
			s.does("", "submit", nil)
		}

		s.does("", "submit", nil)
		s.does("police", "agree", nil)
		s.does("fire", "agree", nil)
		again(input{"tax": 5, "floors": 4}) // a later value, and so another fee
		s.has(facts{"state": "sign"})
		again(input{"floors": 5})
		s.has(facts{"request fire": "open", "request police": "done"})
	})
}

func TestNewAnswerWithoutAValueRestoresTheValueBeforeTheFirst(t *testing.T) {
	tell(t, generate.Choices{"survey": "yes"}, func(s *story) {
		s.does("", "amend", input{"tax": 5})
		for _, round := range []struct {
			answer input
			want   string
		}{{input{"amount": 60}, "60"}, {input{"amount": 70}, "70"}, {nil, "5"}} {
			s.does("", "submit", nil)
			s.does("survey", "report", round.answer)
			s.has(facts{"value tax": round.want})
			s.waitDays(10)
			s.does("", "send_back", because("The wrong street"))
		}
	})
}

func TestOpinionIsDueAsItsWordsSayAlsoAfterACorrection(t *testing.T) {
	for limit, c := range map[string]struct{ due, field, value, then string }{
		"15 days from noticed":  {"2026-03-18 00:00:00", "noticed", "2026-02-24", "2026-03-12 00:00:00"},
		"5 days before hearing": {"2026-03-22 00:00:00", "hearing", "2026-03-16", "2026-03-12 00:00:00"},
		"until hearing":         {"2026-03-26 17:00:00", "hearing", "2026-02-27", "2026-03-03 17:00:00"}, // one working day
	} {
		tell(t, generate.Choices{"limit of the consultation": limit}, func(s *story) {
			s.does("", "submit", nil)
			s.has(facts{"due request police": c.due})
			s.correct(s.number, engine.Correct, input{c.field: c.value})
			s.has(facts{"due request police": c.then})

			then, _ := time.ParseInLocation(time.DateTime, c.then, vietnam)
			s.advance(then)
			s.has(facts{"request police": "open"})
			s.advance(then.Add(time.Second))
			s.has(facts{"request police": "done"})
		})
	}
}

// The case is extended by 5 working days while it is taken for a house, and is then found to be a shop.
func TestCorrectedLimitOfAStepIsExtendedAsIfTheStepHadAlwaysHadIt(t *testing.T) {
	for _, c := range []struct{ house, shop, dueAsHouse, dueAsShop, dueWithOneDay string }{
		{"until hearing", "3 working days", "2026-03-26 17:00:00", "2026-03-12 17:00:00", "2026-03-06 17:00:00"},
		{"30 days from noticed", "10 days", "2026-04-02 00:00:00", "2026-03-19 17:00:00", "2026-03-13 17:00:00"},
		{"3 working days", "10 days", "2026-03-12 17:00:00", "2026-03-19 17:00:00", "2026-03-13 17:00:00"},
		{"3 working days", "30 days from noticed", "2026-03-12 17:00:00", "2026-04-02 00:00:00", "2026-04-02 00:00:00"},
	} {
		choices := generate.Choices{
			"limit of the check depends": "yes", "limit of the check": c.house, "limit of the check of a shop": c.shop,
			"dated case": "no",
		}
		tell(t, choices, func(s *story) {
			s.does("", "verify", because("A doubtful plan"))
			for range 2 {
				s.correct(s.number, engine.Correct, input{"kind": "house"})
				s.has(facts{"due step": c.dueAsHouse})
				s.correct(s.number, engine.Correct, input{"kind": "shop"})
				s.has(facts{"due step": c.dueAsShop})
			}
			s.correct(s.number, engine.Correct, input{"extend-legal": "1 working day"})
			s.has(facts{"due step": c.dueWithOneDay})
		})
	}
}

func TestCorrectedReceiptMovesALimitThatCountsFromAComputedDate(t *testing.T) {
	tell(t, generate.Choices{"limit of the check": "5 days from heard_by"}, func(s *story) {
		s.has(facts{"value heard_by": "2026-03-11", "due step": "2026-03-17 00:00:00"})
		s.correct(s.number, engine.ReceivedEarlier, input{engine.KeyStated: s.now.AddDate(0, 0, -4)})
		s.has(facts{"value heard_by": "2026-03-07", "due step": "2026-03-13 00:00:00"})
	})
}

// The applicant turns 18 on 10 March.
func TestTransferKeepsTheDayOfReceiptAndRefilingDoesNot(t *testing.T) {
	tell(t, nil, func(s *story) {
		s.waitDays(9)
		s.transfer()
		s.has(facts{"value is_minor": "true", "value heard_by": "2026-03-11"})

		s.does("", "withdraw", nil)
		again := with(s.application(), "born", "2008-03-10")
		again.Follows = s.number
		s.number = s.open(west, again)
		s.has(facts{"value is_minor": "false", "value heard_by": "2026-03-20"})
	})
}

// revised returns the next version of the story's procedure, with one other choice.
func (s *story) revised(choice, value string) *generate.Procedure {
	old := *s.procedure
	old.Choices = maps.Clone(old.Choices)
	old.Choices[choice] = value
	return old.Next(s.r, func(string) bool { return false })
}

// The house has the size 8, and the condition before the payment reads the fee.
func TestMigrationAppliesANewPriceWithoutAWaiver(t *testing.T) {
	tell(t, generate.Choices{"payment": "yes"}, func(s *story) {
		row := s.migrate(east, s.procedure, s.revised("formula of the price", "100"))
		if row.FeeBefore != "8000" || row.FeeAfter != "800" || !strings.Contains(row.Fee, "8,000") {
			panic(fmt.Sprintf("the preview has %+v", row))
		}
		s.has(facts{"value fee_due": "800"})
	})
	tell(t, nil, func(s *story) {
		s.correct(s.number, engine.Correct, input{"fee_due": 7})
		if row := s.migrate(east, s.procedure, s.revised("formula of the price", "100")); !strings.Contains(row.Fee, "an officer") {
			panic("the preview says " + row.Fee)
		}
		s.has(facts{"value fee_due": "7"})
	})
}

func TestRefusedMigrationGivesItsTrueReason(t *testing.T) {
	refuses := func(s *story, choice, value, want string) {
		if row := s.migrate(east, s.procedure, s.revised(choice, value)); row.Migrated || !strings.Contains(*row.Reason, want) {
			panic(fmt.Sprintf("got %+v, want the reason %q", row, want))
		}
	}

	tell(t, generate.Choices{"condition": "data.size < 40"}, func(s *story) {
		refuses(s, "formula of the size", "3", "changes the formula of “Size”")
	})
	for _, days := range []int{0, 10} { // in the step that asks, and after it
		tell(t, nil, func(s *story) {
			s.does("", "submit", nil)
			s.waitDays(days)
			refuses(s, "fire brigade", "yes", "adds the request “fire”")
		})
	}
}

func TestSilenceOnAWrongDateIsNoConsent(t *testing.T) {
	tell(t, generate.Choices{"limit of the consultation": "5 days before hearing"}, func(s *story) {
		s.does("", "amend", input{"hearing": "2026-03-04"})
		s.does("", "submit", nil)
		s.waitDays(2)
		s.has(facts{"state": "sign"})
		s.correct(s.number, engine.Correct, input{"hearing": "2026-03-26"})
		s.has(facts{"state": "consult", "request police": "open", "due request police": "2026-03-22 00:00:00"})
	})
}

// Ten days from Friday 20 February end on Monday 2 March, on which only the first ward turns out to have been closed.
func TestApplicationThatCameInTimeStaysSoAfterATransfer(t *testing.T) {
	tell(t, generate.Choices{"formula of lateness": "10 days"}, func(s *story) {
		s.waitDays(1)
		s.number = s.open(east, with(s.application(), "noticed", "2026-02-20"))
		s.has(facts{"value is_late": "true"})
		s.closeOn(calendar.DateOf(2026, time.March, 2), east)
		s.transfer()
		s.does("", "submit", nil)
		s.has(facts{"value is_late": "false"})
	})
}

// The same day off takes a shop from the 22 working days of a late application to the usual 15, which end on 24 March.
func TestDayOffThatMakesAnApplicationPunctualChoosesItsLimitAgain(t *testing.T) {
	choices := generate.Choices{
		"formula of lateness": "10 days", "dated case": "no", "odd counting": "no", "limit of the case": "15 working days",
	}
	tell(t, choices, func(s *story) {
		s.waitDays(1)
		application := s.application()
		maps.Copy(application.Input, input{"noticed": "2026-02-20", "kind": "shop", "floors": "1"})
		s.number = s.open(east, application)
		s.has(facts{"value is_late": "true", "due legal": "2026-04-02 17:00:00"})
		s.closeOn(calendar.DateOf(2026, time.March, 2), east)
		s.has(facts{"value is_late": "false", "due legal": "2026-03-24 17:00:00"})
	})
}

// The day off moves the opinion from Monday 30 March to Tuesday, so it is not overdue when its date is corrected.
func TestOpinionThatADayOffHasKeptInTimeFollowsACorrection(t *testing.T) {
	tell(t, generate.Choices{"limit of the consultation": "20 working days from noticed"}, func(s *story) {
		s.does("", "submit", nil)
		s.closeOn(calendar.DateOf(2026, time.March, 10), east, city)
		s.advance(time.Date(2026, time.March, 31, 9, 0, 0, 0, vietnam))
		s.has(facts{"due request police": "2026-03-31 17:00:00"})
		s.correct(s.number, engine.Correct, input{"noticed": "2026-03-04"})
		s.has(facts{"due request police": "2026-04-02 17:00:00"})
	})
}
