package behaviour

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// door is one of several servers on a store. It answers a command as the HTTP API does.
type door struct {
	*City
	access *signin.Access
}

func doorOf(c *City) door {
	access, err := signin.New(c.Engine, signin.Config{})
	Must(c.T, err)
	return door{c, access}
}

func (d door) post(token, ref, event string) error {
	ctx := signin.BeginRequest(d.T.Context())
	who, err := d.access.AuthenticateToken(ctx, token)
	if err != nil {
		return err
	}
	client := d.Engine.As(who)
	result, err := client.Do(ctx, ref, engine.Command{Event: event})
	if err != nil {
		return err
	}
	return ErrOf(client.Describe(ctx, result))
}

// Two servers share a store, and the first has cached the token, the case's number and the case. Whatever the second
// does costs the first at most a retry.
func TestServedCommandByNumberOnlyCommitsYetObeysOtherServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		ctx, s := t.Context(), serverStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		first, second := doorOf(NewCity(t, s, nil)), doorOf(AnotherNode(t, s, nil))
		time.Sleep(time.Second)
		token, err := second.access.Operator(i18n.EN).NewToken(ctx, "ward", "an", time.Hour)
		Must(t, err)
		id := first.OpenNow()
		number := first.CaseOf("ward", id).Number
		Must(t, first.post(token.Secret, number, engine.Claim))

		s.Inject(storetest.Fault{})
		Must(t, first.post(token.Secret, number, engine.Release))
		if calls := s.Calls(); !slices.Equal(calls, []string{"Commit"}) {
			t.Errorf("the command calls %q, want only Commit", calls)
		}

		// The first server's copy of the case would allow a claim, and refuse a release.
		Must(t, second.post(token.Secret, number, engine.Claim))
		Must(t, first.post(token.Secret, number, engine.Release))
		Must(t, second.post(token.Secret, number, "pass"))
		if err := first.post(token.Secret, number, "pass"); !errors.Is(err, errs.ErrRefused) {
			t.Errorf("passing the case on twice = %v, want ErrRefused", err)
		}

		entries := len(first.Entries("ward", id))
		Must(t, second.access.Operator(i18n.EN).RevokeToken(ctx, "ward", token.ID))
		if err := first.post(token.Secret, number, engine.Note); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("a command with the revoked token = %v, want ErrUnauthenticated", err)
		}
		if got := len(first.Entries("ward", id)); got != entries {
			t.Errorf("the case has %d entries, want %d", got, entries)
		}
		first.CheckAudit()
	})
}

func TestCommandByNumberLoadsUncachedCaseOnce(t *testing.T) {
	c := VirtualCity(t)
	number := c.Open("").Number
	seen := storetest.NewFaulty(c.Store)
	an := AnotherNode(t, seen, nil).AsOfficer("ward", "an")

	seen.Inject(storetest.Fault{})
	Must(t, ErrOf(an.Do(t.Context(), number, engine.Command{Event: engine.Claim})))
	calls := slices.DeleteFunc(seen.Calls(), func(op string) bool { return op != "CaseByNumber" && op != "Load" && op != "Rows" })
	if want := []string{"CaseByNumber", "Load"}; !slices.Equal(calls, want) {
		t.Errorf("the case is read with %q, want %q", calls, want)
	}
}

// misnumbered is a store whose first lookup of a number gives the case wrong, as an outdated cache would.
type misnumbered struct {
	store.Store
	wrong uuid.UUID
}

func (s *misnumbered) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	if id := s.wrong; id != uuid.Nil {
		s.wrong = uuid.Nil
		return id, nil
	}
	return s.Store.CaseByNumber(ctx, district, n)
}

func TestWrongGuessOfNumberStillReachesTheNamedCase(t *testing.T) {
	for _, guess := range []string{"a stored case", "a cached case", "no case"} {
		c := VirtualCity(t)
		s := &misnumbered{Store: c.Store}
		node := AnotherNode(t, s, nil)
		named, stored, cached := c.Open("named"), c.Open("stored"), node.Open("cached")
		s.wrong = map[string]uuid.UUID{
			"a stored case": uuid.MustParse(stored.Case), "a cached case": uuid.MustParse(cached.Case), "no case": {1},
		}[guess]

		result, err := node.AsOfficer("ward", "an").Do(t.Context(), named.Number, engine.Command{Event: engine.Claim})
		if err != nil || result.Case != named.Case {
			t.Errorf("after guessing %s, the command went to %s (%v), want %s", guess, result.Number, err, named.Number)
		}
	}
}

func TestErasureByNumberThatMeetsDamagedChildIsNotSentAgain(t *testing.T) {
	c := newDamageCity(t, "")
	parent, child := c.Consult(Monday.Add(time.Hour))
	number, entries := c.CaseOf("ward", parent).Number, len(c.Entries("ward", parent))
	c.damage("flipped", child, 1)

	_, err := c.Do(t.Context(), number, Erasure("name"))
	if added := len(c.Entries("ward", parent)) - entries; added != 1 || !errors.Is(err, errs.ErrCorrupt) {
		t.Errorf("the erasure added %d entries and returned %v; want one entry and ErrCorrupt", added, err)
	}
}

func TestCachedNumberGivesNoAccessFromAnotherDistrict(t *testing.T) {
	c := StaffedCity(t)
	c.Load(OtherWard)
	number := c.Open("").Number
	stranger := c.AsOfficer("other", "an").InLanguage(i18n.EN)

	for _, client := range []*engine.Client{stranger, stranger.InDistrict("ward")} {
		_, err := client.Do(t.Context(), number, engine.Command{Event: engine.Claim})
		missing := strings.TrimSuffix(number, "1") + "2"
		_, want := client.Do(t.Context(), missing, engine.Command{Event: engine.Claim})
		if err == nil || strings.ReplaceAll(err.Error(), number, missing) != want.Error() {
			t.Errorf("Do = %v, want the same as for a missing case: %v", err, want)
		}
	}
}
