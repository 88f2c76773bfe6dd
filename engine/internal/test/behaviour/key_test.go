package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

func keyed(key string) engine.Opening {
	o := PermitOpening("")
	o.Key, o.At = key, o.At.Add(1000)
	return o
}

func TestExternalKeyOpensOneCaseAndIdentifiesIt(t *testing.T) {
	c := VirtualCity(t)
	c.Open("") // its number ends with 0001
	an := c.As(view.Identity{District: "ward", Officer: "an"})
	for _, key := range []string{
		"PP-1234567", "26/00123/FUL", "0001", "7", "ORD-260302-0001", "hồ sơ 12", "a//b/..", strings.Repeat("k", 128),
		"0199a0f0-0000-7000-8000-000000000001",
	} {
		first, err := an.OpenCase(t.Context(), keyed(key))
		Must(t, err)
		if again, err := an.OpenCase(t.Context(), keyed(key)); err != nil || !again.Replayed || again.Number != first.Number {
			t.Errorf("%s again: %+v, %v", key, again, err)
		}
		other := keyed(key)
		other.Input["size"] = "4"
		if _, err := an.OpenCase(t.Context(), other); !errors.Is(err, errs.ErrConflict) || !strings.Contains(err.Error(), key) {
			t.Errorf("%s with other content: %v", key, err)
		}
		for _, client := range []*engine.Client{an, c.Operator()} {
			if v, err := client.Case(t.Context(), key); err != nil || v.ID != first.Case || v.Application.Key != key {
				t.Errorf("%s leads to %s with key %q: %v", key, v.Number, v.Application.Key, err)
			}
		}
		if r, err := an.Do(t.Context(), key, engine.Command{Event: engine.Claim}); err != nil || r.Case != first.Case {
			t.Errorf("%s moves %s: %v", key, r.Number, err)
		}
		found, err := an.Cases(t.Context(), view.Query{Text: key})
		if Must(t, err); !slices.ContainsFunc(found.Cases, func(v view.ListedCase) bool { return v.ID == first.Case }) {
			t.Errorf("a search for %s finds %d others", key, len(found.Cases))
		}
		slip, err := an.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: key})
		Must(t, err)
		holder, err := applicant.WithReceipt(t.Context(), c.Engine, first.Number, slip.Code)
		if err != nil || seenBy(t, holder, key).Key != c.Row("ward", first.Case).Key {
			t.Errorf("the public looks up %s: %v", key, err)
		}
		if _, err := c.As(view.Identity{District: "police", Officer: "dung"}).Case(t.Context(), key); !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("another district asks for %s: %v", key, err)
		}
	}
	events, err := c.Feed(t.Context(), view.FeedID{Position: 1}, 1)
	if Must(t, err); events[0].Application.Key != "PP-1234567" {
		t.Errorf("event: %+v", events[0])
	}
	c.CheckAudit()
}

func TestOpeningRejectsExternalKeyThatIsMalformedOrLooksLikeCaseNumberOrID(t *testing.T) {
	c := VirtualCity(t)
	other := c.Open("")
	for _, key := range []string{
		other.Case, other.Number, "WARD-270101-0007", "ward-270101-0007.1", " x", "..", "a\nb", "a\u202eb", "\xff1", strings.Repeat("k", 129),
	} {
		if _, err := c.OpenCase(t.Context(), keyed(key)); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("OpenCase with the key %q = %v, want ErrInvalid", key, err)
		}
	}
	both := keyed("PP-1")
	both.ID = "1"
	if _, err := c.OpenCase(t.Context(), both); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("with an id: %v", err)
	}
}

func TestUnknownExternalKeyIsNotMatchedAsAbbreviatedCaseNumberOrID(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
	first := c.Open("")
	by := func(channel journal.Channel) *engine.Client {
		return c.As(view.Identity{District: "ward", Officer: "an", Channel: channel})
	}
	expect := func(who string, client *engine.Client, ref string, want error) {
		t.Helper()
		_, readErr := client.Case(ctx, ref)
		_, transitionErr := client.Do(ctx, ref, engine.Command{Event: engine.Note, Input: map[string]any{engine.KeyReason: "x"}})
		if !errors.Is(readErr, want) || !errors.Is(transitionErr, want) {
			t.Errorf("%s, for %s: %v, %v; want %v", who, ref, readErr, transitionErr, want)
		}
	}
	service := view.Identity{District: "ward", Officer: "binh", Service: &portal, Channel: auth.WithToken}
	for _, ref := range []string{"0001", "02-0001", first.Case[:8]} {
		expect("a program", by(""), ref, errs.ErrNotFound)
		expect("the operator", c.Operator(), ref, errs.ErrNotFound)
		expect("a service", c.As(service), ref, errs.ErrNotFound)
	}
	expect("a token", by(auth.WithToken), "0001", nil)
	if id, err := by("").Resolve(ctx, errs.NounCase, engine.Scope{}, "0001"); err != nil || id != first.Case {
		t.Errorf("typed: %s, %v", id, err)
	}

	o := keyed("0007")
	o.At = time.Time{}
	_, err := c.OpenCase(ctx, o)
	Must(t, err)
	expect("a token among keys", by(auth.WithToken), "0001", errs.ErrNotFound)
	expect("a person", by(auth.SignedIn), "0001", nil)
	o.Key = "0001"
	_, err = c.OpenCase(ctx, o)
	Must(t, err)
	expect("a person who may mean either", by(auth.SignedIn), "0001", errs.ErrInvalid)
	expect("a token with its key", by(auth.WithToken), "0001", nil)
	expect("a mistyped officer", c.AsOfficer("ward", "ann"), "0001", errs.ErrDenied)

	rival := portal
	rival.Name = "rival"
	pat := login(c, portal, "pat")
	application := permitApplication(t, pat)
	application.Key = "PP-1"
	Must(t, ErrOf(pat.Apply(ctx, application)))
	if r, err := login(c, rival, "pat").Apply(ctx, application); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("another service got %s: %v", r.Number, err)
	}
	application.Key = first.Case
	if _, err := pat.Apply(ctx, application); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("the id of a case that they cannot see, as a key: %v", err)
	}
}

func TestCaseKeyStaysTakenAfterErasure(t *testing.T) {
	c := VirtualCity(t)
	_, err := c.OpenCase(t.Context(), keyed("PP-1"))
	Must(t, err)
	_, err = c.Do(t.Context(), "PP-1", engine.Command{
		Event: engine.Erase, Actor: "an",
		Input: map[string]any{"field": "name", engine.KeyReason: "asked"},
	})
	Must(t, err)
	other := keyed("PP-1")
	other.Actor, other.Input["name"] = "binh", "Somebody Else"
	if r, err := c.OpenCase(t.Context(), other); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("another application was taken for a retry: %+v, %v", r, err)
	}
}

func TestCaseKeysSurviveDistrictMerger(t *testing.T) {
	c := VirtualCity(t)
	c.Load(strings.NewReplacer("district: ward", "district: hamlet", "head: an", "head: ba", "{an:", "{ba:", "binh", "bon", "chi", "nam").Replace(Ward))
	first, err := c.OpenCase(t.Context(), keyed("PP-1"))
	Must(t, err)
	for district, actor := range map[string]string{"ward": "an", "hamlet": "ba"} {
		o := keyed("PP-2")
		o.Actor = actor
		_, err := c.InDistrict(district).OpenCase(t.Context(), o)
		Must(t, err)
	}
	c.Load(strings.Replace(MergedWard, "continues: ward", "continues: [ward, hamlet]", 1))
	city, later := c.InDistrict("city-ward"), keyed("PP-1")
	later.At = Monday.AddDate(0, 0, 1)
	if again, err := city.OpenCase(t.Context(), later); err != nil || !again.Replayed || again.Case != first.Case {
		t.Errorf("opened again: %+v, %v", again, err)
	}
	if r, err := city.Do(t.Context(), "PP-1", engine.Command{Event: "pass", Actor: "an", At: later.At}); err != nil || r.Case != first.Case {
		t.Errorf("moved: %+v, %v", r, err)
	}
	if _, err := city.Case(t.Context(), "PP-2"); !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "hamlet-260302-0001") {
		t.Errorf("a key that both had: %v", err)
	}
	later.Key = "PP-2"
	if _, err := city.OpenCase(t.Context(), later); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("a third case with that key: %v", err)
	}
	c.CheckAudit()
}

func TestExternalKeyStillFindsReplacementCaseAfterSecondDistrictMerger(t *testing.T) {
	c := licenceCity(t)
	merge := func(heading string) {
		c.Load(strings.Replace(licenceWard("office", ", em: [boss]", nil), "district: ward", heading, 1))
	}
	o := openLicence(3, time.Time{})
	o.Key, o.Input["form"] = "HS-77", engine.OnPaper
	Must(t, c.Advance(t.Context(), Monday))
	mustOpen(c, o)
	mustVoid(c, "HS-77", march(2, 10))

	merge("district: town\ncontinues: ward")
	o.Follows, o.At = "HS-77", march(3, 10)
	replacement, err := c.InDistrict("town").OpenCase(t.Context(), o)
	Must(t, err)

	merge("district: city\ncontinues: town")
	found, err := c.InDistrict("city").Case(t.Context(), "HS-77")
	if Must(t, err); found.ID != replacement.Case {
		t.Errorf("the key leads to %s, not to %s", found.Number, replacement.Number)
	}
}

func TestCaseLookupFindsNothingForTooShortIDPrefixPaddedWithHyphens(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	for ref, want := range map[string]error{id[:8]: nil, "----": errs.ErrNotFound, id[:1] + "---": errs.ErrNotFound} {
		if _, err := c.Operator().Resolve(t.Context(), errs.NounCase, engine.Scope{}, ref); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", ref, err, want)
		}
	}
}

func TestCommandByKeyReadsNoCaseThatTheEngineHasWritten(t *testing.T) {
	c := VirtualCity(t)
	seen := storetest.NewFaulty(c.Store)
	an := AnotherNode(t, seen, nil).As(view.Identity{District: "ward", Officer: "an"})
	opened, err := an.OpenCase(t.Context(), keyed("PP-1234567"))
	Must(t, err)

	seen.Inject(storetest.Fault{})
	claimed, err := an.Do(t.Context(), "PP-1234567", engine.Command{Event: "pass"})
	if err != nil || claimed.Case != opened.Case {
		t.Fatalf("the command went to %q, %v; want %s", claimed.Number, err, opened.Number)
	}
	reads := []string{"CaseByNumber", "Load", "Rows", "Journal", "Private"}
	if calls := seen.Calls(); slices.ContainsFunc(calls, func(op string) bool { return slices.Contains(reads, op) }) {
		t.Errorf("the command calls %q, want none of %q", calls, reads)
	}
}

func TestCommandByKeyReachesReplacementThatAnotherEngineOpened(t *testing.T) {
	c := VirtualCity(t)
	other := AnotherNode(t, c.Store, nil)
	an := view.Identity{District: "ward", Officer: "an"}
	Must(t, ErrOf(c.As(an).OpenCase(t.Context(), keyed("HS-77"))))

	expect(other, "", "HS-77", because(engine.Void, "binh", time.Time{}))
	other.MustDo("HS-77", engine.Confirm, "an", time.Time{})
	opening := keyed("HS-77")
	opening.Follows, opening.At = "HS-77", time.Time{}
	replacement, err := other.As(an).OpenCase(t.Context(), opening)
	Must(t, err)

	passed, err := c.As(an).Do(t.Context(), "HS-77", engine.Command{Event: "pass"})
	if err != nil || passed.Case != replacement.Case {
		t.Errorf("the command went to %q, %v; want %s", passed.Number, err, replacement.Number)
	}
}
