package signin_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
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

// Five wrong passwords use up the limit for a login at one address. Only a browser with a limit of its own can go on.
func TestBrowserHasItsOwnRateLimitOnlyWithUnalteredCookieForCurrentPassword(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	beforeReset := o.deviceOf("binh")
	o.accept("binh", "")
	current := o.deviceOf("binh")
	for range 5 {
		o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh"})
		o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "nobody"})
	}

	for _, device := range []string{beforeReset, "X" + current} {
		o.refused(signin.ErrTooManyAttempts, signin.Credentials{Login: "binh", Password: password, Device: device})
	}
	o.signsIn("with the current cookie", signin.Credentials{Login: "binh", Password: password, Device: current})

	// A cookie is signed with the password's salt. An unknown login has none, so an attacker tries the empty key.
	mac := hmac.New(sha256.New, nil)
	mac.Write([]byte("A"))
	forged := "A~" + base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
	o.refused(signin.ErrTooManyAttempts, signin.Credentials{Login: "nobody", Device: forged})
}

// Five wrong passwords come from the first address, and then one from the second.
func TestOnlyIPv6AddressesOfOneNetworkShareRateLimit(t *testing.T) {
	for _, c := range []struct {
		first, second string
		want          error
	}{
		{"2001:db8:0:1::7", "2001:db8:0:1:ffff::8", signin.ErrTooManyAttempts},
		{"2001:db8:0:1::7", "2001:db8:0:2::7", errs.ErrUnauthenticated},
		{"192.0.2.1", "192.0.2.2", errs.ErrUnauthenticated},
		{"::ffff:192.0.2.1", "::ffff:192.0.2.2", errs.ErrUnauthenticated}, // IPv4 in the notation of IPv6
	} {
		o := newOffice(t)
		for range 5 {
			o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh", Address: c.first})
		}
		o.refused(c.want, signin.Credentials{Login: "binh", Address: c.second})
	}
}

func TestWaitDoublesFromFourthWrongCode(t *testing.T) {
	const pause = 2 * time.Minute // outlasts every earlier wait, so that each wrong code counts
	for wrongCodes, wait := range map[int]time.Duration{3: 0, 4: 30 * time.Second, 5: time.Minute, 6: 2 * time.Minute} {
		o := newOffice(t)
		factor := o.accept("an", "its code")
		withCode := func(code string) signin.Credentials {
			return signin.Credentials{Login: "an", Password: password, Code: code}
		}
		for range wrongCodes {
			must(t, o.engine.Advance(t.Context(), o.now().Add(pause)))
			o.refused(errs.ErrUnauthenticated, withCode("wrong"))
		}

		if wait > 0 {
			must(t, o.engine.Advance(t.Context(), o.now().Add(wait-time.Second)))
			o.refused(errs.ErrUnauthenticated, withCode(signin.Code(factor, o.now())))
			must(t, o.engine.Advance(t.Context(), o.now().Add(time.Second)))
		}
		o.signsIn(fmt.Sprint(wait, " after ", wrongCodes, " wrong codes"), withCode(signin.Code(factor, o.now())))
	}
}
