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
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// An invitation has five groups of four characters, without the look-alikes 0, 1, l and o. A token has 32 bytes in
// base64, which is 43 characters.
func TestOnlyInvitationHasShortSecretThatCanBeTypedFromPaper(t *testing.T) {
	o := newOffice(t)
	for pattern, secret := range map[string]string{
		`^ward\.[2-9a-km-np-z]{4}(-[2-9a-km-np-z]{4}){4}$`: o.invite(o.operator(), "ward", "binh"),
		`^ward\.[\w-]{43}$`: o.token("ward", "binh", day).Secret,
	} {
		if !regexp.MustCompile(pattern).MatchString(secret) {
			t.Errorf("the secret %s does not match %s", secret, pattern)
		}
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
	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	o.unknown("its district was merged", token.Secret)
}

func TestUnreadablePasswordIsReportedAsDamageInItsDistrict(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	o := newOfficeIn(t, st)
	must(t, kv.Credentials.PutBytes(t.Context(), st, "ward", "gam", []byte("{")))
	_, err := o.PasswordInfo(t.Context(), gam)
	if !errors.Is(err, errs.ErrCorrupt) || !strings.Contains(err.Error(), "the sign-in data of “ward” cannot be read") {
		t.Errorf("PasswordInfo = %v, want ErrCorrupt for the ward", err)
	}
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
