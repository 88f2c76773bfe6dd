package signin_test

import (
	"bytes"
	"encoding/base32"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

const password = "ngựa đúng pin ghim"

var gam = view.Identity{District: "ward", Officer: "gam"}

// accept has an officer redeem an invitation, and returns the secret of their second factor.
func (o *office) accept(officer, code string) []byte {
	o.Helper()
	secret := o.invite(o.As(gam, i18n.EN), "ward", officer)
	in, err := o.Invitation(o.Context(), secret, "")
	must(o, err)
	u, err := url.Parse(in.FactorURL)
	must(o, err)
	factor, err := base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString(u.Query().Get("secret"))
	must(o, err)
	if code != "" {
		// Use the previous code, which is still valid, so that the caller can sign in with the current one.
		code = signin.Code(factor, o.now().Add(-30*time.Second))
	}
	_, err = o.SetPassword(o.Context(), secret, in.Seed, password, code)
	must(o, err)
	if _, err := o.SetPassword(o.Context(), secret, in.Seed, password, code); !errors.Is(err, errs.ErrUnauthenticated) {
		o.Error("an invitation was good twice:", err)
	}
	return factor
}

func (o *office) now() time.Time {
	now, err := o.engine.Now(o.Context())
	must(o, err)
	return now
}

// refused asserts that a sign-in fails with an error of that kind.
func (o *office) refused(kind error, in signin.Credentials) {
	o.Helper()
	if secret, who, err := o.SignIn(o.Context(), in); !errors.Is(err, kind) || secret != "" || who.Officer != "" {
		o.Errorf("%+v: %+v, %v; want %v", in, who, err, kind)
	}
}

func TestOfficerCanSignInWithPassword(t *testing.T) {
	o := newOffice(t)
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh"})
	o.accept("binh", "")
	secret, who, err := o.SignIn(t.Context(), signin.Credentials{Login: "binh", Password: password})
	if want := (view.Identity{District: "ward", Officer: "binh", Channel: auth.SignedIn}); err != nil || who != want {
		t.Fatalf("SignIn = %+v, %v; want %+v", who, err, want)
	}
	if again, err := o.AuthenticateSession(t.Context(), secret); err != nil || again != who {
		t.Fatalf("AuthenticateSession = %+v, %v; want %+v", again, err, who)
	}
	if _, err := o.AuthenticateToken(t.Context(), secret); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Error("a cookie is taken for a token:", err)
	}
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh", Password: password + "."})
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "nobody", Password: password})
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh", Password: password, District: "province"})

	must(t, o.SignOut(t.Context(), secret))
	must(t, o.SignOut(t.Context(), secret))
	if _, err := o.AuthenticateSession(t.Context(), secret); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Error("signed out, and still there:", err)
	}
}

func TestIdleSessionExpiresWhileActiveSessionStaysValid(t *testing.T) {
	o := newOffice(t)
	in := func() string {
		secret, _, err := o.StartSession(t.Context(), "ward", "binh")
		must(t, err)
		return secret
	}
	after := func(pause time.Duration, secret string, want error) {
		t.Helper()
		must(t, o.engine.Advance(t.Context(), o.now().Add(pause)))
		if _, err := o.AuthenticateSession(t.Context(), secret); !errors.Is(err, want) {
			t.Errorf("after %s: %v, want %v", pause, err, want)
		}
	}
	idle, busy := in(), in()
	after(30*time.Minute, busy, nil)
	after(30*time.Minute, idle, errs.ErrUnauthenticated)
	after(0, busy, nil)
	feed := in()
	for range 3 { // a page left open
		if _, err := o.PeekSession(t.Context(), feed); err != nil {
			t.Error(err)
		}
		after(20*time.Minute, busy, nil)
	}
	if _, err := o.PeekSession(t.Context(), feed); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Error("a feed keeps a session from ending:", err)
	}
	for range 19 {
		after(30*time.Minute, busy, nil)
	}
	after(30*time.Minute, busy, errs.ErrUnauthenticated) // a working day
	old := in()
	o.accept("binh", "")
	after(0, old, errs.ErrUnauthenticated) // the password was changed
}

func TestUnitHeadNeedsValidTOTPCodeToSetPasswordAndSignIn(t *testing.T) {
	o := newOffice(t)
	secret := o.invite(o.As(gam, i18n.EN), "ward", "an")
	for _, code := range []string{"", "000000"} {
		if _, err := o.SetPassword(t.Context(), secret, "", password, code); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("code %q was taken: %v", code, err)
		}
	}
	factor := o.accept("an", "its code")
	in := signin.Credentials{Login: "an", Password: password}
	o.refused(errs.ErrUnauthenticated, in)
	must(t, o.engine.Advance(t.Context(), o.now().Add(time.Minute)))
	in.Code = signin.Code(factor, o.now().Add(-2*time.Minute))
	o.refused(errs.ErrUnauthenticated, in)
	in.Code = signin.Code(factor, o.now())
	if _, _, err := o.SignIn(t.Context(), in); err != nil {
		t.Error(err)
	}
	o.refused(errs.ErrUnauthenticated, in) // a code is valid only once
}

func TestCodeThatSetsPasswordCannotAlsoSignIn(t *testing.T) {
	o := newOffice(t)
	factor := o.accept("an", "its code")
	in := signin.Credentials{Login: "an", Password: password, Code: signin.Code(factor, o.now().Add(-30*time.Second))}
	o.refused(errs.ErrUnauthenticated, in)

	in.Code = signin.Code(factor, o.now())
	if _, _, err := o.SignIn(t.Context(), in); err != nil {
		t.Error("the next code was refused:", err)
	}
}

// An officer who becomes a head can no longer sign in with a password alone.
func TestPromotionToHeadRequiresSecondFactor(t *testing.T) {
	o := newOffice(t)
	o.accept("chi", "")
	session, _, err := o.SignIn(t.Context(), signin.Credentials{Login: "chi", Password: password})
	must(t, err)
	o.load(replaced(ward, "head: dung", "head: chi"))
	if _, err := o.AuthenticateSession(t.Context(), session); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Error("the session from before goes on:", err)
	}
	o.refused(errs.ErrDenied, signin.Credentials{Login: "chi", Password: password})
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "chi", Password: "another password"})
}

// Changing a password keeps the second factor and the tokens. An administrator's invitation
// ends the tokens too, and the officer can see who issued it.
func TestPasswordChangeKeepsTokensButInvitationRevokesThem(t *testing.T) {
	o := newOffice(t)
	an := view.Identity{District: "ward", Officer: "an"}
	if _, err := o.PasswordInfo(t.Context(), an); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Error("a password that nobody set:", err)
	}
	factor := o.accept("an", "its code")
	if has, err := o.PasswordInfo(t.Context(), an); err != nil || has.By != gam || !has.Since.Equal(o.now()) {
		t.Errorf("set by %+v, %v", has, err)
	}
	session, _, err := o.StartSession(t.Context(), "ward", "an")
	must(t, err)
	token := o.token("ward", "an", day).Secret
	const another = "chín con trâu vàng"
	for why, in := range map[string]signin.Credentials{"no code": {Password: password}, "wrong": {Password: another, Code: signin.Code(factor, o.now())}} {
		if err := o.ChangePassword(t.Context(), an, in, another); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%s: ChangePassword = %v, want ErrInvalid", why, err)
		}
	}
	err = o.ChangePassword(t.Context(), an, signin.Credentials{Password: password}, norm.NFD.String(password))
	if err == nil || !strings.Contains(err.Error(), "must differ") {
		t.Errorf("the same password from another keyboard: %v", err)
	}
	must(t, o.ChangePassword(t.Context(), an, signin.Credentials{Password: password, Code: signin.Code(factor, o.now())}, another))
	if _, err := o.AuthenticateSession(t.Context(), session); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Error("signed in with the password before:", err)
	}
	must(t, o.engine.Advance(t.Context(), o.now().Add(time.Minute)))
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "an", Password: password, Code: signin.Code(factor, o.now())})
	if _, _, err := o.SignIn(t.Context(), signin.Credentials{Login: "an", Password: another, Code: signin.Code(factor, o.now())}); err != nil {
		t.Error(err)
	}
	if has, err := o.PasswordInfo(t.Context(), an); err != nil || has.By.Officer != "" {
		t.Errorf("changed by %+v, %v", has, err)
	}
	if _, err := o.AuthenticateToken(t.Context(), token); err != nil {
		t.Error("a program stands still:", err)
	}
	o.accept("an", "its code")
	o.unknown("made by who had the password before", token)
}

func TestSignInIsThrottledAfterFiveWrongPasswordsFromOneAddress(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	wrong := signin.Credentials{Login: "binh", Password: "wrong", Address: "192.0.2.1"}
	for range 5 {
		o.refused(errs.ErrUnauthenticated, wrong)
	}
	o.refused(signin.ErrTooManyAttempts, wrong)
	right := wrong
	right.Password = password
	o.refused(signin.ErrTooManyAttempts, right)
	right.Address = "192.0.2.2"
	if _, _, err := o.SignIn(t.Context(), right); err != nil {
		t.Error("a stranger keeps an officer out:", err)
	}
	nobody := signin.Credentials{Login: "nobody", Password: "wrong", Address: "192.0.2.3"}
	for range 5 {
		o.refused(errs.ErrUnauthenticated, nobody)
	}
	o.refused(signin.ErrTooManyAttempts, nobody) // the same as for a real login
	for i := range 6 {                           // from different addresses of one network
		nobody.Login, nobody.Address = "nobody else", fmt.Sprintf("2001:db8::%d", i)
		if i < 5 {
			o.refused(errs.ErrUnauthenticated, nobody)
		}
	}
	o.refused(signin.ErrTooManyAttempts, nobody)
	must(t, o.engine.Advance(t.Context(), o.now().Add(time.Minute)))
	right.Address = wrong.Address
	if _, _, err := o.SignIn(t.Context(), right); err != nil {
		t.Error("after a minute:", err)
	}
}

func TestWeakPasswordsAreRefused(t *testing.T) {
	o := newOffice(t)
	secret := o.invite(o.As(gam, i18n.EN), "ward", "binh")
	for _, weak := range []string{
		"", "short", "aaaaaaaaaaaaaaaa", "121212121212", "123456789012", "password1234", "P@ssw0rd2026!", "qwertyuiop123", "1qaz2wsx3edc",
		"1q2w3e4r5t6y", "passwordpassword", "Mật khẩu 123456", "iloveyou12345", "001095012345",
	} {
		if _, err := o.SetPassword(t.Context(), secret, "", weak, ""); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%q is taken: %v", weak, err)
		}
	}
}

// The administrator of a merged district could have set a password for any officer ID, even one that belongs to
// somebody else in the new ward.
func TestDistrictMergerKeepsPasswordsAndSessions(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	in := signin.Credentials{Login: "binh", Password: password}
	session, _, err := o.SignIn(t.Context(), in)
	must(t, err)
	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	in.District = "ward"
	o.refused(errs.ErrUnauthenticated, in)
	for _, in.District = range []string{"", "merged"} {
		o.signsIn("after the merger", in)
	}
	who, err := o.AuthenticateSession(t.Context(), session)
	must(t, err)
	must(t, o.engine.As(who).InDistrict("merged").Can(t.Context(), auth.OpCaseList, ""))

	invitation := o.invite(o.operator(), "merged", "binh")
	_, err = o.SetPassword(t.Context(), invitation, "", password, "")
	must(t, err)
	_, _, err = o.SignIn(t.Context(), in)
	must(t, err)
}

// Sessions and tokens from before a merger end for the same reasons as those of the new ward.
func TestSessionsAndTokensFromBeforeMergerCanBeRevoked(t *testing.T) {
	merged := replaced(ward, "district: ward", "district: merged\ncontinues: [ward]")
	again := replaced(ward, "district: ward", "district: again\ncontinues: [merged]")
	setPassword := func(o *office, district string) {
		invitation := o.invite(o.operator(), district, "binh")
		_, err := o.SetPassword(o.Context(), invitation, "", password, "")
		must(o, err)
		_, _, err = o.SignIn(o.Context(), signin.Credentials{Login: "binh", Password: password})
		must(o, err)
	}
	for name, end := range map[string]func(o *office, session string){
		"a new password":                   func(o *office, _ string) { setPassword(o, "merged") },
		"an invitation under the old name": func(o *office, _ string) { setPassword(o, "ward") },
		"a password after a second merger": func(o *office, _ string) { o.load(again); setPassword(o, "again") },
		"the end of the post":              func(o *office, _ string) { o.load(replaced(merged, ", binh: [clerk]", "")) },
		"revocation and sign-out": func(o *office, session string) {
			tokens := o.tokens("merged")
			if len(tokens) != 1 {
				o.Fatalf("the new ward lists %v", tokens)
			}
			must(o, o.operator().RevokeToken(o.Context(), "merged", tokens[0].ID))
			must(o, o.SignOut(o.Context(), session))
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			o.accept("binh", "")
			session, _, err := o.StartSession(t.Context(), "ward", "binh")
			must(t, err)
			token := o.token("ward", "binh", time.Hour).Secret
			expect := func(want error) {
				t.Helper()
				_, sessionErr := o.AuthenticateSession(t.Context(), session)
				_, tokenErr := o.AuthenticateToken(t.Context(), token)
				if !errors.Is(sessionErr, want) || !errors.Is(tokenErr, want) {
					t.Errorf("session: %v; token: %v; want %v", sessionErr, tokenErr, want)
				}
			}
			o.load(merged)
			expect(nil)
			end(o, session)
			expect(errs.ErrUnauthenticated)
		})
	}
}

func TestDistrictMergerInvalidatesPendingInvitation(t *testing.T) {
	o := newOffice(t)
	invitation := o.invite(o.As(gam, i18n.EN), "ward", "binh")
	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	if _, err := o.SetPassword(t.Context(), invitation, "", password, ""); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("got %v", err)
	}
}

// Khoa of the province must not inherit the token of another Khoa, who has left the ward.
func TestReusedOfficerIDDoesNotInheritToken(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(ward, "binh: [clerk]", "binh: [clerk], khoa: [clerk]"))
	token := o.token("ward", "khoa", 24*time.Hour).Secret
	must(t, o.engine.Advance(t.Context(), monday.Add(time.Hour)))
	o.load(ward)
	units := province[strings.Index(province, "  inspectors:"):strings.Index(province, "roles:")]
	merged := replaced(ward, "district: ward", "district: merged\ncontinues: [ward, province]")
	o.load(replaced(replaced(merged, "roles:\n", units+"roles:\n"), "province:inspectors", "inspectors"))
	if who, err := o.AuthenticateToken(t.Context(), token); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("AuthenticateToken after the merger = %+v, %v; want ErrUnauthenticated", who, err)
	}
}

// The id of someone who has left may be given to someone else.
func TestPasswordIsRevokedWhenOfficerLeaves(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	o.token("ward", "binh", 24*time.Hour)
	must(t, o.engine.Advance(t.Context(), monday.Add(time.Hour)))
	o.load(replaced(ward, ", binh: [clerk]", ""))
	must(t, o.engine.Advance(t.Context(), monday.Add(2*time.Hour)))
	o.load(ward)
	in := signin.Credentials{Login: "binh", Password: password}
	o.refused(errs.ErrUnauthenticated, in)
	if tokens := o.tokens("ward"); len(tokens) > 0 {
		t.Errorf("still listed: %v", tokens)
	}
	o.accept("binh", "")
	_, _, err := o.SignIn(t.Context(), in)
	must(t, err)
}

func TestInvitationExpiresAfterSevenDaysAndPasswordResetLinkAfterThree(t *testing.T) {
	for hasPassword, days := range map[bool]int{false: 7, true: 3} {
		o := newOffice(t)
		if hasPassword {
			o.accept("binh", "")
		}
		invitation := o.invite(o.As(gam, i18n.EN), "ward", "binh")
		now, err := o.engine.Now(t.Context())
		must(t, err)
		end := now.AddDate(0, 0, days)

		must(t, o.engine.Advance(t.Context(), end.Add(-time.Minute)))
		_, err = o.Invitation(t.Context(), invitation, "")
		must(t, err)

		must(t, o.engine.Advance(t.Context(), end))
		if _, err := o.Invitation(t.Context(), invitation, ""); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("after %d days, the invitation gives %v, want ErrUnauthenticated", days, err)
		}
	}
}

func TestInvitationIsRevokedWhenIssuerLosesPermission(t *testing.T) {
	o := newOffice(t)
	invitation := o.invite(o.As(gam, i18n.EN), "ward", "binh")
	o.load(replaced(ward, "gam: [administrator]", "gam: [auditor]"))
	if _, err := o.SetPassword(t.Context(), invitation, "", password, ""); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("got %v", err)
	}
}

// An officer who audits another district can use their sign-in there too, so the ward's administrator may not invite
// them.
func TestInvitationIsInvalidatedWhenOfficerGainsRoleInAnotherDistrict(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(ward, "roles:\n", "  control: {title: Kiểm soát | Control, officers: {linh: [auditor]}}\nroles:\n"))
	o.load(replaced(province, "roles: {}", `roles: {auditor: ["ward:control"]}`))
	invitation := o.invite(o.As(gam, i18n.EN), "ward", "em")
	if _, err := o.As(gam, i18n.EN).Invite(t.Context(), "ward", "linh", ""); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a link for a delegate: %v", err)
	}
	o.load(replaced(ward, "roles:\n", "  control: {title: Kiểm soát | Control, officers: {em: [auditor], linh: [auditor]}}\nroles:\n"))
	if _, err := o.Invitation(t.Context(), invitation, ""); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("a link from before she became a delegate: %v", err)
	}
}

func TestSettingFirstPasswordRevokesOnlyTokensIssuedBeforeMerger(t *testing.T) {
	o := newOffice(t)
	o.token("ward", "binh", time.Hour)
	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	kept := o.token("merged", "binh", time.Hour)
	err := o.ChangePassword(t.Context(), view.Identity{District: "ward", Officer: "binh"}, signin.Credentials{}, password)
	if err == nil || !strings.Contains(err.Error(), "no password") {
		t.Errorf("changing a password that was never set: %v", err)
	}
	o.accept("binh", "")
	if tokens := o.tokens("merged"); len(tokens) != 1 || tokens[0].ID != kept.ID {
		t.Errorf("%v; want only %v", tokens, kept)
	}
}

// After a long downtime, the engine does not trust its clock. The code from the administrator's phone must work all the
// same.
func TestAdministratorCanSignInWhileClockIsUntrusted(t *testing.T) {
	now := monday
	clock := func() time.Time { return now }
	st := memory.New(memory.Config{Now: clock})
	o := officeOver(t, engine.Config{Store: st, SystemClock: clock})
	o.load(province)
	o.load(ward)
	now = now.Add(time.Second)
	factor := o.accept("gam", "with a code")
	now = now.AddDate(0, 2, 0)
	o = officeOver(t, engine.Config{Store: st, SystemClock: clock})
	if untrusted, err := admin.UntrustedClock(t.Context(), o.engine); untrusted == nil {
		t.Fatal("the engine does not hold:", err)
	}
	in := signin.Credentials{District: "ward", Login: "gam", Password: password, Code: signin.Code(factor, now)}
	_, _, err := o.SignIn(t.Context(), in)
	must(t, err)
	o.refused(errs.ErrUnauthenticated, in) // a code is still good only once
}

func TestTOTPCodeWorksOnVirtualClock(t *testing.T) {
	o := newOffice(t)
	factor := o.accept("binh", "with a second factor")
	_, _, err := o.SignIn(t.Context(), signin.Credentials{Login: "binh", Password: password, Code: signin.Code(factor, time.Now())})
	must(t, err)
}

func TestFailedSignInIsLoggedWithReasonAddressAndOfficer(t *testing.T) {
	o := newOffice(t)
	var log bytes.Buffer
	var err error
	o.Access, err = signin.New(o.engine, signin.Config{Log: slog.New(slog.NewTextHandler(&log, nil))})
	must(t, err)
	o.HashCheaply()

	const wrong, from = `reason="wrong login or password"`, " address=192.0.2.1"
	for _, c := range []struct {
		name, login string
		attempts    int
		want        string
	}{
		{"an unknown login", "nobody", 1, wrong + from},
		{"a wrong password", "binh", 1, wrong + from + " who=ward/binh"},
		{"a sixth guess", "chi", 6, `reason="too many attempts"` + from + " who=ward/chi"},
	} {
		in := signin.Credentials{Login: c.login, Password: "guess", Address: "192.0.2.1"}
		for range c.attempts {
			log.Reset()
			_, _, _ = o.SignIn(t.Context(), in)
		}
		if want := `level=WARN msg="a sign-in failed" ` + c.want + "\n"; !strings.HasSuffix(log.String(), want) {
			t.Errorf("%s: the log has %q, want %q", c.name, &log, want)
		}
	}
}

// Otherwise an attacker could fill the limiter's memory with long logins. The limit is five wrong attempts.
func TestOverlongLoginsShareOneRateLimit(t *testing.T) {
	o := newOffice(t)
	for length, sixth := range map[int]error{20: errs.ErrUnauthenticated, 10_000: signin.ErrTooManyAttempts} {
		for _, letter := range []string{"a", "b", "c", "d", "e"} {
			o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: strings.Repeat(letter, length)})
		}
		o.refused(sixth, signin.Credentials{Login: strings.Repeat("f", length)})
	}
}

// After five wrong passwords, the sixth attempt would be refused.
func TestSuccessfulSignInsDoNotCountAgainstRateLimit(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	for i := range 6 {
		o.signsIn(fmt.Sprint("after ", i, " sign-ins"), signin.Credentials{Login: "binh", Password: password})
	}
}

// A fourth wrong code in a row would make An wait.
func TestRightCodeClearsCountOfWrongCodes(t *testing.T) {
	o := newOffice(t)
	factor := o.accept("an", "its code")
	wrong := signin.Credentials{Login: "an", Password: password, Code: "wrong"}
	for range 3 {
		o.refused(errs.ErrUnauthenticated, wrong)
	}
	right := wrong
	right.Code = signin.Code(factor, o.now())
	o.signsIn("after three wrong codes", right)

	o.refused(errs.ErrUnauthenticated, wrong)
	right.Code = signin.Code(factor, o.now().Add(30*time.Second)) // the next code, because each works only once
	o.signsIn("at once after another wrong code", right)
}

func TestOfficerWhoChoseSecondFactorNeedsItToSignIn(t *testing.T) {
	o := newOffice(t)
	factor := o.accept("binh", "its code")
	in := signin.Credentials{Login: "binh", Password: password}
	o.refused(errs.ErrUnauthenticated, in)
	in.Code = signin.Code(factor, o.now())
	o.signsIn("with the code", in)
}

func TestPasswordResetKeepsTokensOfOtherOfficers(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	own, other := o.token("ward", "binh", day), o.token("ward", "chi", day)
	o.accept("binh", "") // a second invitation resets the password
	o.unknown("Binh's token after her reset", own.Secret)
	if _, err := o.AuthenticateToken(t.Context(), other.Secret); err != nil {
		t.Error("Chi's token after Binh's reset:", err)
	}
}

func TestSessionFromBeforeMergerChangesPasswordInNewDistrict(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	_, err := o.SetPassword(t.Context(), o.invite(o.operator(), "merged", "binh"), "", password, "")
	must(t, err)

	const another = "chín con trâu vàng"
	// ChangePassword ignores the district and login, which here are somebody else's.
	current := signin.Credentials{District: "province", Login: "huong", Password: password}
	must(t, o.ChangePassword(t.Context(), view.Identity{District: "ward", Officer: "binh"}, current, another))
	o.signsIn("with the new password", signin.Credentials{District: "merged", Login: "binh", Password: another})
}

// OWASP recommends at least two passes over 19 MiB for argon2id. The cost is stored with the hash, with memory in KiB.
func TestPasswordHashCostsAtLeastWhatOWASPRecommends(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	o := newOfficeIn(t, st)
	var err error
	o.Access, err = signin.New(o.engine, signin.Config{}) // without the cheap hashing of the other tests
	must(t, err)
	o.accept("binh", "")

	type cost struct{ Passes, Memory int }
	got, _, err := kv.Get[cost](t.Context(), st, kv.Credentials, "ward", "binh")
	least := cost{Passes: 2, Memory: 19 * 1024}
	if err != nil || got.Passes < least.Passes || got.Memory < least.Memory {
		t.Errorf("the password was hashed with %+v, %v; want at least %+v", got, err, least)
	}
}

func TestPasswordNeedsTwelveCharactersHoweverManyBytesTheyTake(t *testing.T) {
	const eleven, twelve = "xoài tím ướ", "xoài tím ướt"
	o := newOffice(t)
	invitation := o.invite(o.operator(), "ward", "binh")
	_, err := o.SetPassword(t.Context(), invitation, "", eleven, "")
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "at least 12 characters") {
		t.Errorf("a password of eleven characters: %v, want a refusal because of its length", err)
	}
	if _, err := o.SetPassword(t.Context(), invitation, "", twelve, ""); err != nil {
		t.Error("a password of twelve characters:", err)
	}
}
