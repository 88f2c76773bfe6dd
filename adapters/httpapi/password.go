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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// showPassword handles GET /password. If the URL carries an invitation, it shows the form for setting that password.
// Otherwise it shows the form with which the signed-in officer changes their password.
func (s *server) showPassword(w http.ResponseWriter, r *http.Request) {
	if invitation := r.URL.Query().Get("invitation"); invitation != "" {
		s.showInvitation(w, r, invitation, nil)
		return
	}
	s.showPasswordChange(w, r, nil)
}

// showPasswordChange shows the form with which the signed-in officer changes their password. A non-nil formErr is the
// error from the previous attempt. A visitor who is not signed in is redirected to the sign-in page.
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

// passwordPage returns the template data for the form with which an officer changes their password. The form shows when
// the current password was set. If it was set through an invitation link, the form also shows who issued the link. On
// an error, the returned data may be partly filled in.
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
	if info.By.Officer == "" { // the officer changed the password, or was invited from the command line
		return page, nil
	}

	rosters, err := signin.ReadOfficers(r.Context(), s.engine, info.By.District)
	page.InvitedBy, _ = displayNames(rosters, info.By, web.PageLanguage(r))
	return page, err
}

// An officer who opens an invitation link is shown a QR code for setting up an authenticator app. The key in the QR
// code is derived from a random seed. A cookie keeps the seed, so that a reload or a failed attempt shows the same QR
// code, whichever server responds.
//
// The cookie expires seedLifetime seconds after the page was last shown, so that the next person at that browser is not
// offered the same key.
const (
	seedCookieSuffix = "-factor"
	seedLifetime     = 15 * 60
)

// factorSeed returns the random seed for an invited officer's second factor, or "" if there is none. The key for the
// officer's authenticator app is derived from the seed. [server.showInvitation] keeps the seed in a cookie, so that
// reloading the page shows the same key.
func (s *server) factorSeed(r *http.Request) string {
	c, err := r.Cookie(web.CookieName(r, seedCookieSuffix))
	if err != nil {
		return ""
	}
	return c.Value
}

// showInvitation shows the page on which an invited officer sets a password and scans a QR code for a second factor.
// Pass the secret from the invitation link. A non-nil formErr is the error from the previous attempt.
//
// showInvitation also sets a cookie, so that a reload shows the same QR code. If the link is invalid, it shows the
// sign-in page with an error instead.
func (s *server) showInvitation(w http.ResponseWriter, r *http.Request, secret string, formErr error) {
	invitation, err := s.Access.Invitation(r.Context(), secret, s.factorSeed(r))
	// Replace the error, because its hint to sign in again does not help a visitor who has no password yet.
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

	// The link is valid, so any later failure is a server error. Report it without the sign-in form.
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
	// An officer who has no configured login signs in with their ID, so show the ID instead.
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

// setPassword handles POST /password. If the form carries the secret of an invitation link, it sets the invited
// officer's password and signs the officer in. Otherwise it changes the password of the officer who is already signed
// in.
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

// submitPasswordChange handles the form with which a signed-in officer changes their password. It redirects on success,
// and otherwise shows a form with the error. The caller must already have parsed the form.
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

// acceptInvitation sets an invited officer's password from the posted form, and signs the officer in. The invitation
// parameter is the secret from the single-use link that the officer was given.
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

// changePassword checks an officer's current password and one-time code, and then sets newPassword. A password change
// ends all of the officer's sessions, so a caller who used a session gets a new session cookie. The password stays
// changed even if the new session cannot be started.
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
