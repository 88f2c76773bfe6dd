package httpapi

import (
	"cmp"
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// showPassword shows the form for setting a password by invitation or, without an
// invitation, for changing one's own.
func (s *server) showPassword(w http.ResponseWriter, r *http.Request) {
	if invitation := r.URL.Query().Get("invitation"); invitation != "" {
		s.showInvitation(w, r, invitation, nil)
		return
	}
	s.showPasswordChange(w, r, nil)
}

func (s *server) showPasswordChange(w http.ResponseWriter, r *http.Request, formErr error) {
	who, signedIn := Caller(r.Context())
	if !signedIn {
		http.Redirect(w, r, "/sign-in?next=/password", http.StatusSeeOther)
		return
	}

	page, err := s.passwordPage(r, who)
	if errors.Is(err, errs.ErrUnauthenticated) {
		err = &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("this login has no password; ask an administrator for a link to set one"),
		}
	}
	s.renderSignIn(w, r, http.StatusOK, page, cmp.Or(formErr, err))
}

// passwordPage tells when the officer's password was set, and who invited them. After an error, the page holds what
// was read until then.
func (s *server) passwordPage(r *http.Request, who view.Identity) (page signInPage, err error) {
	info, err := s.Access.PasswordInfo(r.Context(), who)
	if err != nil {
		return page, err
	}

	zone, err := s.engine.Zone(r.Context(), who.District)
	page.PasswordSetAt = view.FormatTime(info.Since, zone)
	if err != nil {
		return page, err
	}
	if info.By.Officer == "" { // they changed it themselves, or were invited from the command line
		return page, nil
	}

	rosters, err := signin.ReadOfficers(r.Context(), s.engine, info.By.District)
	page.InvitedBy, _ = displayNames(rosters, info.By, web.PageLanguage(r))
	return page, err
}

// The seed of the second factor that an invitation offers is kept in a cookie, so that a reload
// or a wrong code shows the same QR code on any node. It lasts seedLifetime seconds after the page was
// last shown, because the next person at that browser would be offered the same factor.
const (
	seedCookieSuffix = "-factor"
	seedLifetime     = 15 * 60
)

// factorSeed returns the seed that the browser holds, or "".
func (s *server) factorSeed(r *http.Request) string {
	c, err := r.Cookie(web.CookieName(r, seedCookieSuffix))
	if err != nil {
		return ""
	}
	return c.Value
}

// showInvitation shows the form of an invitation, with formErr if an attempt has failed. With the form it sets or
// renews the cookie that has the seed of the second factor. An invalid link gets the sign-in page with an error.
func (s *server) showInvitation(w http.ResponseWriter, r *http.Request, secret string, formErr error) {
	invitation, err := s.Access.Invitation(r.Context(), secret, s.factorSeed(r))
	// The error's own hint is to sign in again, which does not help a visitor who needs a link to set a password.
	if errors.Is(err, errs.ErrUnauthenticated) {
		err = &errs.Error{
			Kind:    errs.ErrUnauthenticated,
			Message: i18n.T("this link has been used or has expired; ask an administrator for a new one"),
		}
	}
	if err != nil {
		s.renderSignIn(w, r, 0, signInPage{}, err)
		return
	}

	// The link is valid. A failure from here on is the server's, so it gets a plain error and no sign-in form.
	factorURL, err := url.Parse(invitation.FactorURL)
	if err != nil {
		s.writeError(w, r, err)
		return
	}
	qr, err := render.QRCode(invitation.FactorURL)
	if err != nil {
		s.writeError(w, r, err)
		return
	}

	rosters, err := signin.ReadOfficers(r.Context(), s.engine, invitation.District)
	if err != nil {
		s.writeError(w, r, err)
		return
	}
	person := rosters[invitation.District].People[invitation.Officer]
	// An officer to whom the district file gives no login signs in with their id, so the page shows that instead.
	page := signInPage{
		Invitation:  secret,
		Login:       cmp.Or(person.Login, invitation.Officer),
		Next:        localURL(r.FormValue("next")),
		NeedsFactor: invitation.NeedsFactor,
		FactorQR:    template.HTML(qr),
		FactorKey:   factorURL.Query().Get("secret"),
	}
	page.Name, page.District = displayNames(rosters, invitation.Identity, web.PageLanguage(r))

	seed := web.NewCookie(r, web.CookieName(r, seedCookieSuffix), invitation.Seed)
	seed.MaxAge = seedLifetime
	http.SetCookie(w, seed)
	s.renderSignIn(w, r, http.StatusOK, page, formErr)
}

// setPassword handles both forms of showPassword.
func (s *server) setPassword(w http.ResponseWriter, r *http.Request) {
	if !s.parseForm(w, r) {
		return
	}

	invitation := r.PostForm.Get("invitation")
	if invitation == "" {
		s.submitPasswordChange(w, r)
		return
	}

	if err := s.acceptInvitation(w, r, invitation); err != nil {
		s.showInvitation(w, r, invitation, err)
		return
	}
	web.ClearCookie(w, r, web.CookieName(r, seedCookieSuffix))
	http.Redirect(w, r, s.landingURL(localURL(r.PostForm.Get("next"))), http.StatusSeeOther)
}

// submitPasswordChange handles the form with which officers change their own password. The form is parsed already.
func (s *server) submitPasswordChange(w http.ResponseWriter, r *http.Request) {
	who, signedIn := Caller(r.Context())
	if !signedIn {
		s.renderSignIn(w, r, 0, signInPage{Next: "/password"}, &errs.Error{
			Kind:    errs.ErrUnauthenticated,
			Message: i18n.T("you are no longer signed in, and the password was not changed; sign in again"),
		})
		return
	}

	form := r.PostForm
	if err := s.changePassword(w, r, who, form.Get("current"), form.Get("code"), form.Get("password")); err != nil {
		s.showPasswordChange(w, r, err)
		return
	}
	http.Redirect(w, r, s.landingURL(""), http.StatusSeeOther)
}

// acceptInvitation sets the posted password, and signs the invited officer in.
func (s *server) acceptInvitation(w http.ResponseWriter, r *http.Request, invitation string) error {
	password := r.PostForm.Get("password")
	code := stripSpaces(r.PostForm.Get("code"))
	who, err := s.Access.SetPassword(r.Context(), invitation, s.factorSeed(r), password, code)
	if err != nil {
		return err
	}

	secret, who, err := s.Access.StartPasswordSession(r.Context(), who)
	if err != nil {
		return err
	}
	return s.replaceSession(w, r, secret, who)
}

// changePassword changes an officer's password. That ends their sessions, so a caller
// who used a session gets a new one. The password stays changed even if that session cannot be started.
func (s *server) changePassword(
	w http.ResponseWriter, r *http.Request, who view.Identity, password, code, newPassword string,
) error {
	current := signin.Credentials{
		Password: password,
		Code:     stripSpaces(code),
		Address:  r.RemoteAddr,
		Device:   s.device(r),
	}
	if err := s.Access.ChangePassword(r.Context(), who, current, newPassword); err != nil {
		return err
	}
	if who.Channel != auth.SignedIn { // the caller used a token, and has no session to replace
		return nil
	}

	secret, who, err := s.Access.StartPasswordSession(r.Context(), who)
	if err != nil {
		return err
	}
	return s.replaceSession(w, r, secret, who)
}

// stripSpaces removes the spaces from a one-time code, which phones show as "123 456".
func stripSpaces(code string) string { return strings.ReplaceAll(code, " ", "") }
