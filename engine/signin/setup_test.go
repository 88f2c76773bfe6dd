package signin_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// setupOf returns the set-up of a ward with one administrator.
func setupOf(link, district string) signin.Setup {
	text := fmt.Sprintf("{language: 1, district: %s, calendar: vietnam, roles: {}, units: {ubnd: {title: UBND, officers: {an: [administrator]}}}}", district)
	return signin.Setup{
		Link: link, Attempt: "the attempt of " + district, File: source.File{Name: "setup", Text: []byte(text)},
		Administrator: view.Identity{District: district, Officer: "an"},
	}
}

func (o *office) newSetupLink() string {
	o.Helper()
	link, err := o.NewSetupLink(o.Context())
	must(o, err)
	return link
}

func (o *office) wantSetup(s signin.Setup, want error) (invitation string) {
	o.Helper()
	invitation, err := o.SetUp(o.Context(), s)
	if !errors.Is(err, want) {
		o.Fatalf("the set-up of %s: %v, want %v", s.Administrator.District, err, want)
	}
	return invitation
}

func TestASetupLinkWorksOnce(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	o, otherNode := officeOver(t, engine.Config{Store: st}), officeOver(t, engine.Config{Store: st})
	must(t, o.engine.Advance(t.Context(), monday))
	expired := o.newSetupLink()
	must(t, o.engine.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	o.wantSetup(setupOf(expired, "xa-a"), errs.ErrUnauthenticated)
	replaced, link := otherNode.newSetupLink(), o.newSetupLink()
	o.wantSetup(setupOf(replaced, "xa-a"), errs.ErrUnauthenticated)
	o.wantSetup(setupOf("", "xa-a"), errs.ErrUnauthenticated)
	o.wantSetup(setupOf(link+"A", "xa-a"), errs.ErrUnauthenticated)
	faulty := setupOf(link, "xa-a")
	faulty.File.Text = []byte("district: xa-a")
	o.wantSetup(faulty, errs.ErrInvalid)

	invitation := otherNode.wantSetup(setupOf(link, "xa-a"), nil)
	if again := otherNode.wantSetup(setupOf(link, "xa-a"), nil); again != invitation {
		t.Error("a double click loses the invitation")
	}
	otherTab := setupOf(link, "xa-a")
	otherTab.Attempt = "the attempt of another tab"
	for _, s := range []signin.Setup{otherTab, setupOf(link, "xa-b")} {
		o.wantSetup(s, errs.ErrUnauthenticated)
	}
	if link := o.newSetupLink(); link != "" {
		t.Error("a database with a district has a set-up link")
	}
	if got, err := o.Invitation(t.Context(), invitation, ""); err != nil || got.Officer != "an" || !got.NeedsFactor {
		t.Errorf("the invitation: %+v, %v", got, err)
	}
}

func TestLoadingDistrictInvalidatesSetupLink(t *testing.T) {
	o := officeOver(t, engine.Config{Store: memory.New(memory.Config{})})
	link := o.newSetupLink()
	o.load(province)
	o.wantSetup(setupOf(link, "xa-a"), errs.ErrUnauthenticated)
}

// pausingStore calls a function before the first record of a district is written.
type pausingStore struct {
	store.Store
	pause func()
}

func (s pausingStore) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	s.pause()
	return s.Store.Append(ctx, district, expect, records, items...)
}

// One node has found the database empty and is about to write, when another is asked to finish.
func TestOnlyOneOfTwoConcurrentInitialSetupsCreatesDistrict(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	otherNode := officeOver(t, engine.Config{Store: st})
	must(t, otherNode.engine.Advance(t.Context(), monday.Add(time.Hour)))
	link := otherNode.newSetupLink()
	pause := sync.OnceFunc(func() { otherNode.wantSetup(setupOf(link, "xa-b"), errs.ErrConflict) })
	officeOver(t, engine.Config{Store: pausingStore{st, pause}}).wantSetup(setupOf(link, "xa-a"), nil)
	otherNode.wantSetup(setupOf(link, "xa-b"), errs.ErrUnauthenticated)
	if all, err := st.Districts(t.Context()); err != nil || len(all) != 1 {
		t.Errorf("the districts are %v, %v", all, err)
	}
}

func TestSetupNeedsAttemptIDOfSixteenBytes(t *testing.T) {
	o := officeOver(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})})
	must(t, o.engine.Advance(t.Context(), monday))
	setup := setupOf(o.newSetupLink(), "xa-a")
	setup.Attempt = "123456789012345"
	o.wantSetup(setup, errs.ErrInvalid)
	setup.Attempt += "6"
	o.wantSetup(setup, nil)
}

func TestSetupLeavesNoLinkBehind(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	o := officeOver(t, engine.Config{Store: st})
	must(t, o.engine.Advance(t.Context(), monday))
	o.wantSetup(setupOf(o.newSetupLink(), "xa-a"), nil)
	if links, err := kv.Setup.Items(t.Context(), st, "setup"); err != nil || len(links) > 0 {
		t.Errorf("%d links are still stored: %v", len(links), err)
	}
}

// dyingStore is the store of a node that is killed just before it creates a district, and so cannot clean up.
type dyingStore struct {
	store.Store
	isDead bool
}

func (s *dyingStore) Append(context.Context, string, int64, []store.ConfigLogRecord, ...store.Item) error {
	s.isDead = true
	return store.ErrUnavailable
}

func (s *dyingStore) PutItems(ctx context.Context, district string, items []store.Item) error {
	if s.isDead {
		return store.ErrUnavailable
	}
	return s.Store.PutItems(ctx, district, items)
}

// The conflict's message tells the user to wait two minutes.
func TestKilledSetupBlocksOthersForOnlyTwoMinutes(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	o := officeOver(t, engine.Config{Store: st})
	must(t, o.engine.Advance(t.Context(), monday))
	setup := setupOf(o.newSetupLink(), "xa-a")
	officeOver(t, engine.Config{Store: &dyingStore{Store: st}}).wantSetup(setup, errs.ErrUnavailable)

	must(t, o.engine.Advance(t.Context(), monday.Add(2*time.Minute-time.Second)))
	o.wantSetup(setup, errs.ErrConflict)
	must(t, o.engine.Advance(t.Context(), monday.Add(2*time.Minute)))
	o.wantSetup(setup, nil)
}

func TestEachStartRenewsTheFirstInvitationUntilSomebodyHasAPassword(t *testing.T) {
	o := officeOver(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})})
	must(t, o.engine.Advance(t.Context(), monday))
	start := func() (secret string) {
		path, err := o.RenewSetupInvitation(t.Context())
		must(t, err)
		link, err := url.Parse(path)
		must(t, err)
		return link.Query().Get("invitation")
	}
	if start() != "" {
		t.Error("an empty store has an invitation")
	}

	setup := setupOf(o.newSetupLink(), "xa-a")
	setup.File.Text = []byte(replaced(string(setup.File.Text), "an: [administrator]", "an: [administrator], binh: [list_reader]"))
	o.wantSetup(setup, nil)
	must(t, o.engine.Advance(t.Context(), monday.AddDate(0, 1, 0))) // the first invitation has expired
	earlier, latest := start(), start()
	if _, err := o.Invitation(t.Context(), earlier, ""); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("the link of an earlier start: %v, want ErrUnauthenticated", err)
	}
	if got, err := o.Invitation(t.Context(), latest, ""); err != nil || got.Officer != "an" {
		t.Errorf("the link of the latest start: %+v, %v", got, err)
	}

	_, err := o.SetPassword(t.Context(), o.invite(o.operator(), "xa-a", "binh"), "", password, "")
	if must(t, err); start() != "" {
		t.Error("there is a new link although somebody has a password")
	}
	if _, err := o.Invitation(t.Context(), latest, ""); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("the printed link, once somebody has a password: %v, want ErrUnauthenticated", err)
	}
}

// A district that was loaded from a file may use only tokens or single sign-on.
func TestStartInvitesNobodyWithoutASetup(t *testing.T) {
	o := officeOver(t, engine.Config{Store: memory.New(memory.Config{})})
	o.load(string(setupOf("", "xa-a").File.Text))
	o.invite(o.As(view.Identity{District: "xa-a", Officer: "an"}, i18n.EN), "xa-a", "an")
	if path, err := o.RenewSetupInvitation(t.Context()); path != "" || err != nil {
		t.Errorf("RenewSetupInvitation = %q, %v; want nothing", path, err)
	}
}
