package signin_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

func TestOnlyInvitationHasShortSecretThatCanBeTypedFromPaper(t *testing.T) {
	o := newOffice(t)
	invitation := strings.TrimPrefix(o.invite(o.operator(), "ward", "binh"), "ward.")
	const group = `[2-9a-km-np-z]{4}` // without the look-alikes 0, 1, l and o
	if !regexp.MustCompile(`^` + group + `(-` + group + `){4,}$`).MatchString(invitation) {
		t.Errorf("the invitation's secret is %s, want at least five groups of four clear characters", invitation)
	}

	const least = 43 // 256 bits in base64
	if token := strings.TrimPrefix(o.token("ward", "binh", day).Secret, "ward."); len(token) < least {
		t.Errorf("the token's secret is %s, want at least %d characters", token, least)
	}
}

func TestRestoreEndsSessionsAndInvitationsButOnlySuspendsTokens(t *testing.T) {
	o := newOffice(t)
	ctx := t.Context()
	before, _, err := o.StartSession(ctx, "ward", "binh")
	must(t, err)
	invitation, token := o.invite(o.operator(), "ward", "binh"), o.token("ward", "binh", day)
	_, err = backup.BeginEpoch(ctx, o.engine, "ward")
	must(t, err)

	if _, err := o.AuthenticateSession(ctx, before); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("a session from before the restore: %v, want ErrUnauthenticated", err)
	}
	if _, err := o.Invitation(ctx, invitation, ""); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("an invitation from before the restore: %v, want ErrUnauthenticated", err)
	}
	if _, err := o.AuthenticateToken(ctx, token.Secret); !errors.Is(err, signin.ErrUnapproved) {
		t.Errorf("a token from before the restore: %v, want ErrUnapproved", err)
	}
	after, _, err := o.StartSession(ctx, "ward", "binh")
	must(t, err)
	if _, err := o.AuthenticateSession(ctx, after); err != nil {
		t.Error("a session from after the restore:", err)
	}
}

func TestServiceTokenEndsWhenItsDistrictIsMerged(t *testing.T) {
	o := newOffice(t)
	kiosk := view.Service{Name: "kiosk", ForApplicants: true}
	token, err := o.operator().NewServiceToken(t.Context(), "ward", kiosk, day)
	must(t, err)
	_, err = o.AuthenticateToken(t.Context(), token.Secret)
	must(t, err)

	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	o.unknown("its district was merged", token.Secret)
}

// unwritableItems is a store that refuses to write items while err is set.
type unwritableItems struct {
	store.Store
	err error
}

func (s *unwritableItems) PutItems(ctx context.Context, district string, items []store.Item) error {
	if s.err != nil {
		return s.err
	}
	return s.Store.PutItems(ctx, district, items)
}

// A request after half an hour tries to store a later end for the session. That write fails.
func TestOfficerStaysSignedInWhileStoreCannotBeWritten(t *testing.T) {
	st := &unwritableItems{Store: memory.New(memory.Config{Virtual: true})}
	o := officeOver(t, engine.Config{Store: st})
	must(t, o.engine.Advance(t.Context(), monday))
	o.load(province)
	secret, _, err := o.StartSession(t.Context(), "province", "huong")
	must(t, err)
	must(t, o.engine.Advance(t.Context(), monday.Add(30*time.Minute)))

	st.err = store.ErrUnavailable
	if who, err := o.AuthenticateSession(t.Context(), secret); err != nil || who.Officer != "huong" {
		t.Errorf("AuthenticateSession = %+v, %v; want Huong", who, err)
	}
}
