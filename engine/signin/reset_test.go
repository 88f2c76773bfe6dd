package signin_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

func (o *office) startSession(officer string) string {
	o.Helper()
	secret, _, err := o.StartSession(o.Context(), "ward", officer)
	must(o, err)
	return secret
}

func (o *office) expectSession(whose, secret string, want error) {
	o.Helper()
	if _, err := o.AuthenticateSession(o.Context(), secret); !errors.Is(err, want) {
		o.Errorf("the session of %s: got %v, want %v", whose, err, want)
	}
}

func TestResetEndsSessionsPasswordAuthenticatorAndTokensAtOnce(t *testing.T) {
	o := newOffice(t)
	factor := o.accept("binh", "with a code")
	phone, desk, colleague := o.startSession("binh"), o.startSession("binh"), o.startSession("chi")
	token := o.token("ward", "binh", time.Hour)

	_, err := o.As(view.Identity{District: "ward", Officer: "chi"}, i18n.EN).Reset(t.Context(), "", "binh", "")
	if !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a colleague's reset: got %v, want ErrDenied", err)
	}
	o.expectSession("the phone, after a denied reset", phone, nil)

	_, err = o.As(gam, i18n.EN).Reset(t.Context(), "", "binh", "")
	must(t, err)
	o.expectSession("the phone", phone, errs.ErrUnauthenticated)
	o.expectSession("the desk", desk, errs.ErrUnauthenticated)
	o.expectSession("a colleague", colleague, nil)
	o.unknown("after a reset", token.Secret)
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh", Password: password, Code: signin.Code(factor, o.now())})

	o.accept("binh", "")
	o.signsIn("with the new password", signin.Credentials{Login: "binh", Password: password})
}

func TestResetEndsSessionsOfOfficerWithoutPassword(t *testing.T) {
	o := newOffice(t)
	phone := o.startSession("binh")
	o.invite(o.operator(), "ward", "binh")
	o.expectSession("a newcomer who is invited", phone, nil)

	_, err := o.operator().Reset(t.Context(), "ward", "binh", "")
	must(t, err)
	o.expectSession("the phone", phone, errs.ErrUnauthenticated)
}

func TestSecondInvitationSignsOfficerOutButKeepsPassword(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	phone := o.startSession("binh")

	o.invite(o.operator(), "ward", "binh")
	o.expectSession("the phone", phone, errs.ErrUnauthenticated)
	o.signsIn("before the link is used", signin.Credentials{Login: "binh", Password: password})
}

func TestInvitationForNewPostEndsNoSession(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	desk := o.startSession("binh")

	o.load(replaced(ward, "head: an", "head: binh"))
	o.invite(o.operator(), "ward", "binh")
	o.expectSession("the new head", desk, nil)
}
