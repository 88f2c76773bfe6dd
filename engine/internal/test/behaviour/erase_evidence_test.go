package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// storedReasons returns the notes and reasons that are stored for a case, oldest first.
func storedReasons(c *City, district, id string) (reasons []string) {
	private, err := store.PrivateOf(c.T.Context(), c.Store, district, uuid.MustParse(id))
	Must(c.T, err)
	for _, value := range private {
		if value.Name == engine.KeyReason {
			reasons = append(reasons, string(value.Value))
		}
	}
	return reasons
}

func wantReasons(c *City, district, id string, want ...string) {
	c.T.Helper()
	if got := storedReasons(c, district, id); !slices.Equal(got, want) {
		c.T.Errorf("the case in %s has the reasons %q, want %q", district, got, want)
	}
}

// say sends an event with a reason, delivers its messages, and returns the number of its entry.
func say(c *City, district, officer, id, event, reason string) int64 {
	c.T.Helper()
	cmd := engine.Command{Event: event, Input: map[string]any{engine.KeyReason: reason}}
	result, err := c.AsOfficer(district, officer).Do(c.T.Context(), id, cmd)
	Must(c.T, err)
	Must(c.T, c.RunOnce(c.T.Context()))
	return result.Seq
}

// eraseAs erases what field names, delivers the erasure, and returns its warning.
func eraseAs(c *City, district, head, id string, field any) (string, error) {
	c.T.Helper()
	client := c.AsOfficer(district, head).InLanguage("en")
	cmd := engine.Command{Event: engine.Erase, Input: map[string]any{engine.KeyField: field, engine.KeyReason: "Tidying"}}
	result, err := client.Do(c.T.Context(), id, cmd)
	if err != nil {
		return "", err
	}
	Must(c.T, c.RunOnce(c.T.Context()))
	return warningOf(c.T, client, result), nil
}

func wantProtected(c *City, district, head, id string, field any, want string) {
	c.T.Helper()
	_, err := eraseAs(c, district, head, id, field)
	refused, isRefused := errors.AsType[*errs.RefusedError](err)
	if !isRefused || refused.Detail.Code != errs.CodeNotYours || !strings.Contains(refused.Detail.Reason, want) {
		c.T.Errorf("erasing %v: got %v, want a refusal with %q", field, err, want)
	}
}

// outlastReopening moves the clock past the period for reopening a case that ended in the week of [Monday].
func outlastReopening(c *City) { Must(c.T, c.Advance(c.T.Context(), Monday.AddDate(0, 2, 0))) }

func TestHeadCannotEraseReasonsOfAnotherUnitWhileCaseCanBeReopened(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.Act(id, "pass", "an")
	sentBack := say(c, "ward", "chi", id, "back", "Wrong date of birth")
	c.Act(id, "withdraw", "binh")

	// Ten working days after Monday 2 March end on Monday 16 March.
	const kept = "until 16/03/2026"
	wantProtected(c, "ward", "an", id, sentBack, kept)
	wantProtected(c, "ward", "an", id, engine.KeyReason, kept)
	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.ActorApplicant)))

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 14)))
	wantProtected(c, "ward", "an", id, engine.KeyReason, kept)
	wantReasons(c, "ward", id, "Wrong date of birth")

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 15)))
	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason)))
	wantReasons(c, "ward", id)
	c.CheckAudit()
}

func TestVoidKeepsReasonsOfAnotherUnitForTenWorkingDays(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.Act(id, "pass", "an")
	say(c, "ward", "chi", id, "back", "Wrong date of birth")
	say(c, "ward", "binh", id, engine.Void, "By mistake")
	c.Act(id, engine.Confirm, "an")

	// The head's own unit gave the reason for the void, which can go at once.
	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason)))
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 14)))
	wantProtected(c, "ward", "an", id, engine.KeyReason, "until 16/03/2026")
	wantReasons(c, "ward", id, "Wrong date of birth")

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 15)))
	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason)))
	c.CheckAudit()
}

func TestDayOffDeclaredAfterErasureOfReasonsDoesNotLetCaseBeReopened(t *testing.T) {
	const sentBack = 3 // the entry in which Chi sends the case back
	for name, test := range map[string]struct {
		erases    any // on the day after the period
		canReopen bool
	}{
		"all reasons":       {engine.KeyReason, false},
		"the reason of one": {sentBack, false},
		"the applicant":     {engine.ActorApplicant, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := VirtualCity(t)
			id := c.Open("").Case
			c.Act(id, "pass", "an")
			say(c, "ward", "chi", id, "back", "Wrong date of birth")
			say(c, "ward", "an", id, engine.Note, "Ask again")
			c.Act(id, "withdraw", "an")
			Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason))) // erases only the note, within the period

			// The period ends on Monday 16 March, and with the storm on Tuesday 17 March.
			Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 15)))
			Must(t, ErrOf(eraseAs(c, "ward", "an", id, test.erases)))
			storm := admin.Closure{
				Districts: []string{"ward"}, From: calendar.DateOf(2026, time.March, 10), Reason: i18n.Verbatim("Storm"),
			}
			Must(t, ErrOf(admin.For(c.Client).CloseDays(t.Context(), storm)))

			reopen := engine.Command{Event: engine.Reopen, Input: map[string]any{engine.KeyReason: "A mistake"}}
			_, err := c.AsOfficer("ward", "an").Do(t.Context(), id, reopen)
			if test.canReopen {
				Must(t, err)
			} else if !isRefusedWith(err, errs.CodeFinal) || !strings.Contains(err.Error(), "reasons were erased") {
				t.Errorf("reopening: got %v, want a refusal because of the erasure", err)
			}
			c.CheckAudit()
		})
	}
}

// An heads the desk. Her erasure removes the desk's own reasons, but not the one that Chi gave in the office.
func TestTransferDoesNotUnlockReasonsOfAnotherUnit(t *testing.T) {
	c := AnotherNode(t, memory.New(memory.Config{Virtual: true}), nil)
	ward := Replaced(Ward, "calendar:", "province: north\ncalendar:")
	c.Load(ward)
	c.Load(Replaced(ward, "district: ward", "district: other"))
	id := c.Open("").Case
	c.Act(id, "pass", "an")
	say(c, "ward", "chi", id, "back", "Wrong date of birth")
	say(c, "ward", "an", id, engine.Note, "Ask again")
	transfer := engine.Command{Event: engine.Transfer, Input: map[string]any{"district": "other", engine.KeyReason: "Moved"}}
	Must(t, ErrOf(c.AsOfficer("ward", "an").Do(t.Context(), id, transfer)))
	Must(t, c.RunOnce(t.Context()))

	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason)))
	wantReasons(c, "ward", id, "Wrong date of birth")
}

// Chi heads the office that is asked. Her superior Dao gives a reason in the request, which is another unit's reason.
func TestRequestThatItsParentClosedKeepsReasonsWhileParentCanBeReopened(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})},
		Replaced(ProcedureTexts["permit"], "within: 5 working days", "within: 30 working days"))
	withBoard := Replaced(Ward, "units:\n", "units:\n  board: {title: Board, head: dao, officers: {dao: []}}\n")
	c.Load(Replaced(withBoard, "head: chi,", "parent: board, head: chi,"))
	id := c.Open("").Case
	question := map[string]any{"request": "office", "due": "2026-03-09", engine.KeyReason: "Is it sound?"}
	Must(t, ErrOf(c.AsOfficer("ward", "an").Do(t.Context(), id, engine.Command{Event: engine.AskRequest, Input: question})))
	Must(t, c.RunOnce(t.Context()))
	child := c.Row("ward", id).Children[0].ID
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
	say(c, "ward", "dao", child, engine.Remind, "Answer today")
	c.Act(id, "withdraw", "an")
	Must(t, c.RunOnce(t.Context()))

	// The request's own period ends on 16 March, and the parent's with its due date in April.
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 21)))
	wantProtected(c, "ward", "chi", child, engine.KeyReason, "(Board)")
	wantReasons(c, "ward", child, "Answer today")

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 60)))
	Must(t, ErrOf(eraseAs(c, "ward", "chi", child, engine.KeyReason)))
	wantReasons(c, "ward", child)
}

func TestHeadCannotEraseReasonsOfAnotherUnitWhileCaseIsOpen(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	say(c, "ward", "binh", id, "more", "The file is long")
	c.Act(id, "pass", "an")
	say(c, "ward", "chi", id, engine.Note, "Meant for another case")
	sentBack := say(c, "ward", "chi", id, "back", "Wrong date of birth")

	const kept = "entry 5 (Office); a unit's head can erase its reasons"
	wantProtected(c, "ward", "an", id, sentBack, kept)
	warning, err := eraseAs(c, "ward", "an", id, engine.KeyReason)
	Must(t, err)
	if !strings.Contains(warning, kept) {
		t.Errorf("the warning is %q, want it to say %q", warning, kept)
	}
	wantProtected(c, "ward", "an", id, engine.KeyReason, kept)
	wantReasons(c, "ward", id, "Wrong date of birth")
	wantReasons(c.MustBackUp(backup.Options{}), "ward", id, "Wrong date of birth") // a backup repeats every erasure

	c.Act(id, "withdraw", "an")
	outlastReopening(c)
	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason)))
	wantReasons(c, "ward", id)
	c.CheckAudit()
}

func TestHeadErasesReasonsOfOwnUnitWhileItHoldsTheCase(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.Act(id, "pass", "an")
	say(c, "ward", "chi", id, "back", "Wrong date of birth")
	say(c, "ward", "binh", id, "more", "The file is long")
	c.Act(id, "pass", "an")

	Must(t, ErrOf(eraseAs(c, "ward", "chi", id, engine.KeyReason)))
	wantReasons(c, "ward", id, "The file is long")
	c.CheckAudit()
}

func TestErasureLeavesObjectionThatAnotherDistrictWrote(t *testing.T) {
	for _, isByEntry := range []bool{false, true} {
		c := newInspection(t)
		request := c.requests["view"]
		say(c.City, "police", "nam", request, "object", "No fire exit")

		var field any = engine.KeyReason
		if isByEntry {
			isAnswer := func(e journal.Entry) bool { return e.Kind == journal.ChildEnded }
			field = slices.IndexFunc(c.Entries("ward", c.id), isAnswer) + 1
			wantProtected(c.City, "ward", "an", c.id, field, "(another office)")
		} else {
			Must(t, ErrOf(eraseAs(c.City, "ward", "an", c.id, field)))
		}
		if !slices.Contains(storedReasons(c.City, "ward", c.id), "No fire exit") {
			t.Errorf("erasing %v took the objection from the open case", field)
		}

		c.Act(c.id, "withdraw", "an")
		outlastReopening(c.City)
		warning, err := eraseAs(c.City, "ward", "an", c.id, field)
		Must(t, err)
		if slices.Contains(storedReasons(c.City, "ward", c.id), "No fire exit") {
			t.Errorf("erasing %v left the copy in the ended case", field)
		}
		if want := "by police is kept; ask the head"; !strings.Contains(warning, want) {
			t.Errorf("the warning is %q, want it to say %q", warning, want)
		}
		wantReasons(c.City, "police", request, "No fire exit")
		c.CheckAudit()
	}
}

func TestReasonsInChildCaseOfSameDistrictAreErasedOnlyOnceParentCannotBeReopened(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	question := map[string]any{"request": "office", engine.KeyReason: "Is it sound?"}
	Must(t, ErrOf(c.AsOfficer("ward", "an").Do(t.Context(), id, engine.Command{Event: engine.AskRequest, Input: question})))
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
	Must(t, c.RunOnce(t.Context()))
	child := c.Row("ward", id).Children[0].ID
	say(c, "ward", "chi", child, "object", "It is not")

	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason))) // erases only her own question
	wantReasons(c, "ward", id, "It is not")
	wantReasons(c, "ward", child, "It is not")

	c.Act(id, "withdraw", "an")
	wantProtected(c, "ward", "an", id, engine.KeyReason, "until 16/03/2026") // ten working days after 2 March
	wantReasons(c, "ward", child, "It is not")

	outlastReopening(c)
	Must(t, ErrOf(eraseAs(c, "ward", "an", id, engine.KeyReason)))
	wantReasons(c, "ward", id)
	wantReasons(c, "ward", child)
	c.CheckAudit()
}
