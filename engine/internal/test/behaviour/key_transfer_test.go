package behaviour

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

func TestKeyFindsTransferredApplicationInEveryDistrictThatHeldIt(t *testing.T) {
	stores := map[string]func(*testing.T) (store.Store, error){
		"memory": func(*testing.T) (store.Store, error) { return memory.New(memory.Config{Virtual: true}), nil },
		"sqlite": func(t *testing.T) (store.Store, error) {
			path := filepath.Join(t.TempDir(), "county.db")
			return sqlite.Open(t.Context(), sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true})
		},
		"postgres": func(t *testing.T) (store.Store, error) {
			testenv.NeedFull(t)
			return postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create, Virtual: true})
		},
	}
	for name, open := range stores {
		t.Run(name, func(t *testing.T) {
			s, err := open(t)
			Must(t, err)
			t.Cleanup(func() { _ = s.Close() })
			c := openCouncils(t, engine.Config{Store: s}, "ash", "birch", "cedar")
			keys := transferKeys(c)
			t.Run("after the transfers", func(t *testing.T) { keys.check(t, c, "ash", "birch") })

			c.advanceTo(time.June, 2)
			c.Load(councilFile("oak") + "continues: [ash]\n")
			c.Load(councilFile("elm") + "continues: [birch]\n")
			t.Run("after mergers", func(t *testing.T) { keys.check(t, c, "oak", "elm") })
			c.CheckAudit()
		})
	}
}

// transferredKeys has the numbers of the cases with these keys:
//
//   - "sent" went from ash to birch.
//   - "back" went from ash to birch, to cedar, and back to birch.
//   - "shared" went from ash to birch, which had a case of its own with that key.
type transferredKeys struct {
	sentFirst, sentSuccessor string
	backLatest               string
	sharedOwn, sharedArrived string
}

func transferKeys(c councils) (keys transferredKeys) {
	keys.sentFirst = c.receive("ash", "sent").Number
	keys.sentSuccessor = c.transfer("ash", "sent", "birch")

	c.receive("ash", "back")
	c.transfer("ash", "back", "birch")
	c.transfer("birch", "back", "cedar")
	keys.backLatest = c.transfer("cedar", "back", "birch")

	keys.sharedOwn = c.receive("birch", "shared").Number
	c.receive("ash", "shared")
	keys.sharedArrived = c.transfer("ash", "shared", "birch")
	return keys
}

func noteCommand() engine.Command {
	return engine.Command{Event: engine.Note, Actor: "gus", Input: map[string]any{engine.KeyReason: "Seen"}}
}

// wantCaseOfKey reads the case with the given external key, checks its number, and returns the case.
func wantCaseOfKey(t *testing.T, client *engine.Client, key, number string) view.CaseDetail {
	t.Helper()
	got, err := client.Case(t.Context(), key)
	if err != nil || got.Number != number {
		t.Errorf("Case(%q) = %q, %v; want %s", key, got.Number, err, number)
	}
	return got
}

// check uses the keys in the districts that now have the cases of ash and of birch.
func (keys transferredKeys) check(t *testing.T, c councils, senderID, receiverID string) {
	ctx := t.Context()
	sender, receiver := c.clerk(senderID), c.clerk(receiverID)

	t.Run("the receiver gets its latest case", func(t *testing.T) {
		for key, number := range map[string]string{"sent": keys.sentSuccessor, "back": keys.backLatest} {
			wantCaseOfKey(t, receiver, key, number)
			if noted, err := receiver.Do(ctx, key, noteCommand()); err != nil || noted.Number != number {
				t.Errorf("Do(%q) went to %q, %v; want %s", key, noted.Number, err, number)
			}
		}
	})
	t.Run("the sender gets its ended case", func(t *testing.T) {
		got := wantCaseOfKey(t, sender, "sent", keys.sentFirst)
		if got.Outcome == "" || Deref(got.TransferredTo).Number != keys.sentSuccessor {
			t.Errorf("the case has the outcome %v and was transferred to %+v", got.Outcome, got.TransferredTo)
		}
	})
	t.Run("a key of two applications is ambiguous", func(t *testing.T) {
		for _, err := range []error{ErrOf(receiver.Case(ctx, "shared")), ErrOf(receiver.Do(ctx, "shared", noteCommand()))} {
			if !errors.Is(err, errs.ErrInvalid) {
				t.Fatalf("the error is %v, want ErrInvalid", err)
			}
			if !strings.Contains(err.Error(), keys.sharedOwn) || !strings.Contains(err.Error(), keys.sharedArrived) {
				t.Errorf("%q does not list %s and %s", err, keys.sharedOwn, keys.sharedArrived)
			}
		}
	})
	t.Run("the receiver cannot open another case with the key", func(t *testing.T) {
		if _, err := receiver.OpenCase(ctx, requestFor("sent", "Potholes")); !errors.Is(err, errs.ErrConflict) {
			t.Errorf("a new opening gives %v, want ErrConflict", err)
		}
		again, err := receiver.OpenCase(ctx, requestFor("shared", "Potholes"))
		if err != nil || !again.Replayed || again.Number != keys.sharedOwn {
			t.Errorf("the retry of an earlier opening gives %+v, %v; want a replay of %s", again, err, keys.sharedOwn)
		}
	})
	t.Run("a client without a district reads the latest case that it may see", func(t *testing.T) {
		wantCaseOfKey(t, c.Operator(), "sent", keys.sentSuccessor)
		wantCaseOfKey(t, c.Operator(), "back", keys.backLatest)
		wantCaseOfKey(t, sender.InDistrict(""), "sent", keys.sentFirst)
		wantCaseOfKey(t, receiver.InDistrict(""), "sent", keys.sentSuccessor)
		if _, err := c.clerk("cedar").InDistrict("").Case(ctx, "sent"); !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("a district that never held the application gets %v, want ErrNotFound", err)
		}
	})
	t.Run("a client without a district sends commands to the first case", func(t *testing.T) {
		if _, err := c.Operator().Do(ctx, "sent", engine.Command{Event: "disclose", Actor: "gus"}); RefusalCode(err) != "closed" {
			t.Errorf("the command gives %v, want the refusal closed", err)
		}
		noted, err := c.Operator().InDistrict(receiverID).Do(ctx, "sent", noteCommand())
		if err != nil || noted.Number != keys.sentSuccessor {
			t.Errorf("with InDistrict the command went to %q, %v; want %s", noted.Number, err, keys.sentSuccessor)
		}
	})
}

func TestExternalKeyFindsTransferredCaseAfterSendingAndReceivingDistrictsMerge(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash", "birch")
	c.receive("ash", "A")
	successor := c.transfer("ash", "A", "birch")
	c.advanceTo(time.June, 2)
	c.Load(strings.NewReplacer("fay", "hal", "gus", "ida").Replace(councilFile("birch"))) // a merger needs distinct ids
	c.Load(councilFile("oak") + "continues: [ash, birch]\n")

	wantCaseOfKey(t, c.clerk("oak"), "A", successor)
}

func TestCommandRetriedByExternalKeyIsNotExecutedAgainAfterTransfer(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash", "birch")
	first := c.receive("ash", "A")
	note := noteCommand()
	note.ID = "note 1"
	Must(t, ErrOf(c.Operator().Do(t.Context(), "A", note)))
	c.transfer("ash", "A", "birch")

	if again, err := c.Operator().Do(t.Context(), "A", note); err != nil || !again.Replayed || again.Case != first.Case {
		t.Errorf("the retry gives %+v, %v; want a replay in the first case", again, err)
	}
}

func TestExternalKeyFindsTransferredCaseWhileOtherDistrictsAreUnreachable(t *testing.T) {
	c, faulty := openFaultyCouncils(t)
	keys := transferKeys(c)

	faulty.Inject(storetest.Fault{District: "ash"})
	wantCaseOfKey(t, c.clerk("birch"), "sent", keys.sentSuccessor)
	faulty.Inject(storetest.Fault{District: "cedar"})
	wantCaseOfKey(t, c.clerk("birch"), "back", keys.backLatest)
}

func TestKeyFindsFirstCaseAsOfTimeBeforeTransfer(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash", "birch")
	first := c.receive("ash", "A")
	c.advanceTo(time.June, 3)
	c.transfer("ash", "A", "birch")

	before := summerTime(time.June, 2, 10)
	wantCaseOfKey(t, c.Operator().At(before), "A", first.Number)
	if _, err := c.clerk("birch").At(before).Case(t.Context(), "A"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("before the transfer the receiver gets %v, want ErrNotFound", err)
	}
}

func TestReplacementOfTransferredCaseInheritsItsExternalKey(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash", "birch")
	c.receive("ash", "A")
	c.transfer("ash", "A", "birch")
	gus := c.clerk("birch")
	void := engine.Command{Event: engine.Void, Input: map[string]any{engine.KeyReason: "Mistyped"}}
	Must(t, ErrOf(gus.Do(t.Context(), "A", void)))
	Must(t, ErrOf(c.AsOfficer("birch", "fay").Do(t.Context(), "A", engine.Command{Event: engine.Confirm})))

	opening := requestFor("", "Street lights")
	opening.Follows = "A"
	replacement, err := gus.OpenCase(t.Context(), opening)
	Must(t, err)
	wantCaseOfKey(t, gus, "A", replacement.Number)
	if again, err := gus.OpenCase(t.Context(), opening); err != nil || !again.Replayed {
		t.Errorf("the retry of the replacement gives %+v, %v; want a replay", again, err)
	}
	c.CheckAudit()
}
