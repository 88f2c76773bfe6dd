package signin_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

func (o *office) signsIn(why string, in signin.Credentials) {
	o.Helper()
	if _, _, err := o.SignIn(o.Context(), in); err != nil {
		o.Errorf("%s: SignIn = %v, want no error", why, err)
	}
}

// deviceOf returns what a browser keeps after officers have signed in with it.
func (o *office) deviceOf(officers ...string) (device string) {
	for _, officer := range officers {
		var err error
		device, err = o.RememberDevice(o.Context(), view.Identity{District: "ward", Officer: officer}, device)
		must(o, err)
	}
	return device
}

func TestOfficerCanSignInFromKnownDeviceDespiteStrangersPasswordGuesses(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	o.accept("chi", "")
	const office = "192.0.2.1"
	right := signin.Credentials{District: "ward", Login: "binh", Password: password, Address: office}
	for range 5 {
		o.refused(errs.ErrUnauthenticated, signin.Credentials{District: office + " ward", Login: "binh", Address: "198.51.100.1"})
	}
	o.signsIn("after guesses that name her address as the district", right)

	guess := func(login, address string) {
		_, _, _ = o.SignIn(t.Context(), signin.Credentials{Login: login, Address: address, Device: o.deviceOf("chi")})
	}
	for i := range 120 {
		guess("binh", fmt.Sprint("203.0.113.", i))
		guess(fmt.Sprint("nobody", i), office)
	}
	for _, right.Device = range []string{"", o.deviceOf("chi"), "A~forged"} {
		o.refused(signin.ErrTooManyAttempts, right)
	}
	right.Device = o.deviceOf("binh", "chi")
	o.signsIn("in her own browser, after guesses from everywhere and from her office", right)
}

func TestFailedSignInsShareOneRateLimitWhetherOrNotDistrictIsGiven(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	for _, device := range []string{"", o.deviceOf("binh")} {
		for range 5 {
			o.refused(errs.ErrUnauthenticated, signin.Credentials{District: "ward", Login: "binh", Device: device})
		}
		o.refused(signin.ErrTooManyAttempts, signin.Credentials{Login: "binh", Device: device})
	}
}

// Someone who knows the password tries a code every ten minutes for a month.
func TestWrongTOTPCodesAreThrottledExceptOnOfficersKnownDevice(t *testing.T) {
	o := newOffice(t)
	var log bytes.Buffer
	var err error
	o.Access, err = signin.New(o.engine, signin.Config{Log: slog.New(slog.NewTextHandler(&log, nil))})
	must(t, err)
	o.HashCheaply()
	factor := o.accept("an", "code")
	in := signin.Credentials{Login: "an", Password: password, Code: "wrong", Address: "198.51.100.1"}
	for range 30 * 24 * 6 {
		o.refused(errs.ErrUnauthenticated, in)
		must(t, o.engine.Advance(t.Context(), o.now().Add(10*time.Minute)))
	}
	if tried := strings.Count(log.String(), `reason="right password, wrong code" address=198.51.100.1 who=ward/an`); tried < 30 || tried > 50 {
		t.Errorf("%d codes were looked at", tried)
	}
	in.Code = signin.Code(factor, o.now())
	o.refused(errs.ErrUnauthenticated, in)
	in.Device = o.deviceOf("an")
	o.signsIn("in his own browser", in)

	log.Reset()
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: password, Address: "192.0.2.9"})
	if !strings.Contains(log.String(), "address=192.0.2.9") || strings.Contains(log.String(), "pin") {
		t.Errorf("a password typed as the login is logged as %s", &log)
	}
}

func TestTokenCannotBypassSecondFactor(t *testing.T) {
	o := newOffice(t)
	binh := o.As(view.Identity{District: "ward", Officer: "binh", Channel: auth.SignedIn}, i18n.EN)
	if _, err := binh.NewToken(t.Context(), "", "", 3650*24*time.Hour); !errors.Is(err, errs.ErrInvalid) {
		t.Error("a token for ten years:", err)
	}
	token, err := binh.NewToken(t.Context(), "", "", signin.MaxTokenLifetime)
	must(t, err)
	_, err = o.AuthenticateToken(t.Context(), token.Secret)
	must(t, err)
	o.load(replaced(ward, "gam: [administrator]", "gam: [administrator], binh: [administrator]"))
	o.unknown("its officer has become an administrator", token.Secret)
	if listed := o.tokens("ward"); len(listed) > 0 {
		t.Errorf("it is listed: %+v", listed)
	}
}

func TestConfigLogRecordsTokensAndInvitations(t *testing.T) {
	o := newOffice(t)
	secret := o.invite(o.As(gam, i18n.EN), "ward", "binh")
	token := o.token("ward", "an", time.Hour)
	history, err := admin.For(o.engine.Operator().InLanguage(i18n.EN).InDistrict("ward")).DistrictHistory(t.Context())
	must(t, err)
	last := history.Changes[len(history.Changes)-2:]
	if last[0].By != "gam" || !strings.HasPrefix(last[0].Message, "link to set a password issued for binh") ||
		last[1].By != "command line" || !strings.HasPrefix(last[1].Message, "token "+token.ID+" issued for an") {
		t.Errorf("the register ends with %+v", last)
	}
	if text := fmt.Sprintf("%s %s", last[0].After, last[1].After); strings.Contains(text, secret) || strings.Contains(text, token.Secret) {
		t.Error("a secret is in the register")
	}
}
