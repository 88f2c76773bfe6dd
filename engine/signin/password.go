package signin

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
)

// credentials is the stored form of an officer's password and second factor (TOTP). Salt, Passes (the number of
// iterations) and Memory are the parameters with which the password was hashed.
type credentials struct {
	Salt   []byte `json:"salt"`
	Key    []byte `json:"key"` // the argon2id hash of the password
	Passes uint32 `json:"passes"`
	Memory uint32 `json:"memory"`           // in KiB
	Factor []byte `json:"factor,omitempty"` // the TOTP secret, or nil if the officer has no second factor
	PasswordInfo
	// Invited is when an invitation last set the password, if the officer has changed the password since.
	Invited time.Time `json:"invited,omitzero"`
	// If InheritedPassword is set, no other field is; see [Access.loadInherited].
	districtconfig.InheritedPassword
}

// invited returns when an invitation last set the password.
func (c *credentials) invited() time.Time { return cmp.Or(c.Invited, c.Since) }

// PasswordInfo records when and how an officer's password was set. If the officer set it through an invitation link, By
// is the person who issued that link. By is zero if the link came from the command line, or if the officer has changed
// the password since.
type PasswordInfo struct {
	Since time.Time     `json:"since"`
	By    view.Identity `json:"by,omitzero"`
	// HasFactor reports whether the officer has also set up a second factor.
	HasFactor bool `json:"-"`
}

// PasswordInfo returns when and how an officer's password was set. It returns ErrUnauthenticated if the officer has no
// valid password.
func (a *Access) PasswordInfo(ctx context.Context, who view.Identity) (PasswordInfo, error) {
	stored, err := a.loadCredentials(ctx, who)
	stored.HasFactor = stored.Factor != nil
	return stored.PasswordInfo, err
}

// loadCredentials returns an officer's stored password hash and second factor, or ErrUnauthenticated if there are none.
//
// It also returns ErrUnauthenticated if the officer has left the district's staff at any time since the password was
// set. The officer's ID may have been given to somebody else since then.
func (a *Access) loadCredentials(ctx context.Context, who view.Identity) (credentials, error) {
	stored, err := load[credentials](ctx, a, kv.Credentials, who.District, who.Officer)
	if err != nil {
		return credentials{}, err
	}

	if stored.From != "" {
		return a.loadInherited(ctx, who, stored.InheritedPassword)
	}
	if stored.Key == nil { // see Client.Reset
		return credentials{}, errUnauthenticated()
	}

	hasServed, err := a.hasServedSince(ctx, who.District, who.Officer, stored.Since)
	if err != nil {
		return credentials{}, err
	}
	if !hasServed {
		return credentials{}, errUnauthenticated()
	}
	return stored, nil
}

// loadInherited is loadCredentials for an officer who has kept the password of a former district in a merger.
func (a *Access) loadInherited(
	ctx context.Context, who view.Identity, inherited districtconfig.InheritedPassword,
) (credentials, error) {
	roster, err := a.roster(ctx, who.District)
	if err != nil {
		return credentials{}, err
	}
	if !roster.HasServedSince(who.Officer, inherited.Merged) {
		return credentials{}, errUnauthenticated()
	}
	if !slices.Contains(roster.Organisation.Continues(), inherited.From) { // only altered data could say so
		return credentials{}, errUnauthenticated()
	}

	stored, err := a.loadCredentials(ctx, view.Identity{District: inherited.From, Officer: who.Officer})
	if err != nil {
		return credentials{}, err
	}
	if stored.invited().After(inherited.Scheduled) {
		return credentials{}, errUnauthenticated()
	}
	return stored, nil
}

// The argon2id parameters for new passwords are OWASP's recommendation, in the variant with 19 MiB of memory.
const hashPasses, hashMemory = 2, 19 * 1024

// deriveKey returns the argon2id hash of a password, using the salt and cost parameters of the given credentials. The
// password is first normalised to Unicode NFC, because keyboards encode accented letters differently.
//
// Only a few hashes run at once. deriveKey returns ErrUnavailable if ctx ends while it waits for its turn.
func (a *Access) deriveKey(ctx context.Context, stored *credentials, password string) ([]byte, error) {
	const threads, keyLength = 1, 32

	select {
	case a.hashSlots <- struct{}{}: // limits the memory that simultaneous sign-ins can use
		defer func() { <-a.hashSlots }()
		normalised := []byte(norm.NFC.String(password))
		return argon2.IDKey(normalised, stored.Salt, stored.Passes, stored.Memory, threads, keyLength), nil
	case <-ctx.Done():
		return nil, &errs.Error{
			Kind:    errs.ErrUnavailable,
			Message: i18n.T("too many people are signing in at once"),
			Hint:    i18n.T("try again"),
			Err:     ctx.Err(),
		}
	}
}

// Credentials holds what an officer submits to sign in, and where the attempt comes from.
type Credentials struct {
	District string // may be "" if the login is unique across districts
	Login    string // the officer's login, or their ID if they have no login, in any letter case
	Password string
	Code     string // the one-time code (TOTP), or "" if the officer has no second factor
	Address  string // the client's IP address, for rate limiting and logging
	Device   string // the value from [Access.RememberDevice] that the browser has kept, or ""
}

// SignIn checks an officer's password and one-time code, and starts a session. It returns the secret for the session
// cookie, and the officer's identity.
//
// An unknown login, a wrong password and a wrong code all return ErrUnauthenticated after about the same time. Repeated
// failures lead to [ErrTooManyAttempts]. SignIn returns ErrDenied if the password is right, but the officer's post
// requires a second factor that has not been set up.
func (a *Access) SignIn(ctx context.Context, in Credentials) (secret string, who view.Identity, err error) {
	who, _, err = a.verify(ctx, in)
	if err != nil {
		return "", view.Identity{}, err
	}
	return a.StartPasswordSession(ctx, who)
}

// StartPasswordSession starts a session for an officer who has just set or entered their password, and returns the
// secret for the session cookie. It does not check the password.
//
// Some posts, such as head of a unit, require a second factor. If the officer has not set one up, the session is marked
// as PasswordOnly, and stops working as soon as the officer gets such a post. That is the only difference from
// [Access.StartSession].
func (a *Access) StartPasswordSession(
	ctx context.Context, who view.Identity,
) (secret string, _ view.Identity, err error) {
	stored, err := a.loadCredentials(ctx, who)
	if err != nil {
		return "", view.Identity{}, err
	}
	return a.startSession(ctx, grant{district: who.District, Officer: who.Officer, PasswordOnly: stored.Factor == nil})
}

// maxLoginBytes is the maximum length of a login. A longer login is treated as unknown.
const maxLoginBytes = 200

// verify checks the login, password and one-time code of a sign-in attempt, and returns the officer and their stored
// credentials. It applies the rate limits, and logs attempts that are wrong or over a limit.
//
// An unknown login goes through the same hashing and rate limiting as a known login, so that an attacker cannot tell
// which logins exist.
func (a *Access) verify(ctx context.Context, in Credentials) (view.Identity, credentials, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return view.Identity{}, credentials{}, err
	}

	// Bound the input, because the login becomes a key in the limiter and the password is hashed. With empty values,
	// the attempt fails in the same way as for any unknown login.
	if len(in.Login) > maxLoginBytes || len(in.Password) > maxPasswordBytes {
		in.Login = ""
		in.Password = ""
	}
	who, stored, err := a.findCredentials(ctx, in)
	if err != nil {
		return view.Identity{}, credentials{}, err
	}

	// Keep in.Device only if it proves that this officer has used their password in this browser before (see
	// RememberDevice). Such a browser has its own rate limit, so a stranger's guesses cannot lock it out.
	in.Device = stored.markIn(in.Device)
	sources := sourcesOf(in)
	if !a.limiter.take(now, sources) {
		a.logFailedSignIn(ctx, "too many attempts", in.Address, who)
		return view.Identity{}, credentials{}, errTooManyAttempts()
	}

	failure, err := a.checkCredentials(ctx, who, &stored, in, now)
	if failure != "" {
		a.logFailedSignIn(ctx, failure, in.Address, who)
		return view.Identity{}, credentials{}, errBadCredentials()
	}

	// The attempt was not a wrong guess, so it does not count against the limits, even if err is not nil.
	a.limiter.refund(now, sources)
	if err != nil {
		return view.Identity{}, credentials{}, err
	}
	return who, stored, nil
}

// logFailedSignIn logs a failed sign-in, and names the officer if one is given. It never logs the login as typed,
// because the user may have typed their password into the wrong field.
func (a *Access) logFailedSignIn(ctx context.Context, reason, address string, who view.Identity) {
	attrs := []any{"reason", reason, "address", address}
	if who.Officer != "" {
		attrs = append(attrs, "who", who.District+"/"+who.Officer)
	}
	a.config.Log.WarnContext(ctx, "a sign-in failed", attrs...)
}

// findCredentials looks up the officer who has the login in.Login, and returns the officer's identity and stored
// credentials. The identity is zero if the login is unknown or ambiguous.
//
// If there is no such officer, or the officer has no valid password, it returns dummy credentials that match no
// password. Checking the dummy takes as long as a real check, so timing does not reveal which logins exist.
func (a *Access) findCredentials(ctx context.Context, in Credentials) (view.Identity, credentials, error) {
	dummy := a.cost // the usual hashing parameters, but no Key, so no password matches

	who, err := a.findInAnyCase(ctx, in.District, in.Login, true)
	if errors.Is(err, errs.ErrUnauthenticated) { // the login is unknown or ambiguous
		return view.Identity{}, dummy, nil
	}
	if err != nil {
		return view.Identity{}, credentials{}, err
	}

	stored, err := a.loadCredentials(ctx, who)
	// The officer has no valid password. Return their identity anyway, so that the log can name them.
	if errors.Is(err, errs.ErrUnauthenticated) {
		return who, dummy, nil
	}
	if err != nil {
		return view.Identity{}, credentials{}, err
	}
	return who, stored, nil
}

// checkCredentials checks the password and one-time code of a sign-in attempt against the officer's stored credentials.
// It returns "" if they are accepted. If either is rejected, it returns a reason for the log and a nil error.
//
// An error means that the check could not be made, or that the password is right but the officer has not set up a
// required second factor (ErrDenied).
func (a *Access) checkCredentials(
	ctx context.Context, who view.Identity, stored *credentials, in Credentials, now time.Time,
) (failure string, err error) {
	key, err := a.deriveKey(ctx, stored, in.Password)
	if err != nil {
		return "", err
	}
	if !hmac.Equal(key, stored.Key) {
		return "wrong login or password", nil
	}

	// Check the second factor even if the officer's post does not require one, because an officer who has set it up
	// relies on it.
	if stored.Factor != nil {
		return a.checkCode(ctx, who, stored, in, now)
	}

	needsFactor, err := a.needsFactor(ctx, who)
	if err != nil {
		return "", err
	}
	if needsFactor {
		return "", &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("your post requires a code from an authenticator app, but you have not set one up"),
			Hint:    i18n.T("ask an administrator for a new link to set a password"),
		}
	}
	return "", nil
}

// checkCode checks the one-time code (TOTP) of a sign-in attempt whose password was right. It returns "" if the code is
// accepted, and records the code so that it cannot be used again.
//
// If the code is wrong, was already used, or comes too soon after wrong codes, checkCode returns a reason for the log
// and a nil error.
func (a *Access) checkCode(
	ctx context.Context, who view.Identity, stored *credentials, in Credentials, now time.Time,
) (failure string, err error) {
	// After a jump of the system clock, the engine's time stands still until the clock is corrected or confirmed.
	// Meanwhile, measure the delay after wrong codes by the system clock, because otherwise the delay would not end.
	untrusted, err := a.host.Districts.UntrustedClock(ctx)
	if err != nil {
		return "", err
	}
	systemTime := now
	if untrusted != nil {
		systemTime = untrusted.Seen
	}

	// Back off after wrong codes, because otherwise somebody who knows the password could try every code. The count is
	// keyed by the salt, so a new password starts a new count.
	source := codeSource{salt: string(stored.Salt), device: in.Device}
	if !a.limiter.takeCode(systemTime, source) {
		return "right password, too soon after wrong codes", nil
	}

	step := a.matchCode(stored.Factor, in.Code, now)
	if step == 0 { // the code is not valid at the engine's time
		// Try the system time too, so that an administrator can sign in to confirm that a clock is right after a jump.
		step = matchStep(stored.Factor, in.Code, systemTime)
	}
	if step == 0 {
		return "right password, wrong code", nil
	}

	usedCode := usedCodeOf(who, step)

	// Let only one sign-in at a time use a code, because the store cannot read and write an item atomically. This lock
	// is in memory, so it does not stop a simultaneous sign-in on another node.
	key := itemKey{kv.Seen.Kind(), who.District, usedCode.name}
	if _, isTaken := a.usedNow.LoadOrStore(key, true); isTaken {
		return "right password, used code", nil
	}
	defer a.usedNow.Delete(key)

	// loadGrant returns ErrUnauthenticated if it finds no unexpired record, which here means that the code is unused.
	switch _, err := a.loadGrant(ctx, kv.Seen, who.District, usedCode.name); {
	case err == nil:
		return "right password, used code", nil
	case !errors.Is(err, errs.ErrUnauthenticated):
		return "", err
	}

	// Reset the backoff only now that the code is known to be unused. Otherwise somebody who saw a code being typed
	// could send it again to clear their own count of wrong guesses.
	a.limiter.resetCodes(source)
	_, err = a.saveGrant(ctx, kv.Seen, usedCode, usedCodeLifetime)
	return "", err
}

func errTooManyAttempts() error {
	return &errs.Error{
		Kind:    ErrTooManyAttempts,
		Message: i18n.T("too many failed attempts"),
		Hint:    i18n.T("wait a minute, then try again"),
	}
}

func errBadCredentials() error {
	return &errs.Error{
		Kind:    errs.ErrUnauthenticated,
		Message: i18n.T("the login, password or code is wrong"),
		Hint:    i18n.T("after a few wrong authenticator codes, you must wait before you try again, and each further wrong code makes the wait longer"),
	}
}

const (
	// firstInvitationLifetime is how long an invitation is valid if the officer has no password yet. It is long enough
	// to outlast a long weekend.
	firstInvitationLifetime = 7 * 24 * time.Hour
	// resetLifetime is how long an invitation is valid if the officer already has a password. It is shorter, because
	// the link can take over a login that is in use.
	resetLifetime = 3 * 24 * time.Hour
	// setupLifetime is how long the link for creating the first district is valid. It also applies to the resulting
	// invitation for the first administrator.
	setupLifetime = 3 * 24 * time.Hour
)

// invitationLifetime returns how long a new invitation should be valid. The time is shorter if the officer already has
// a password, because the link could then take over a login that is in use.
func (a *Access) invitationLifetime(ctx context.Context, who view.Identity) (time.Duration, error) {
	_, err := a.loadCredentials(ctx, who)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return firstInvitationLifetime, nil
	}
	if err != nil {
		return 0, err
	}
	return resetLifetime, nil
}

// Invitation holds what is needed to show the page on which an officer sets a password. The officer reaches that page
// through a single-use link from [Client.Invite].
//
// The unexported fields give [Access.SetPassword] the secret from FactorURL and the identity of the link's issuer.
type Invitation struct {
	view.Identity
	// FactorURL is the otpauth URL, usually shown as a QR code, that sets up the second factor in an authenticator app.
	// NeedsFactor reports whether the officer's post, or one that is scheduled, requires a second factor.
	FactorURL   string
	NeedsFactor bool
	// Seed is the random value from which the secret in FactorURL is derived. The server does not store it, so the
	// browser must keep it for the call to [Access.SetPassword]. It must never be part of a link.
	Seed string

	factor []byte
	by     view.Identity
}

// Invitation returns the data for the page on which an officer sets a password. The officer reaches that page through a
// single-use link, called an invitation. Pass the secret that the link contains.
//
// The page also offers a key for an authenticator app (the second factor). That key is derived from a random seed,
// which only the browser keeps. On a browser's first visit, pass an empty seed to get a new one. On later visits, pass
// the returned Seed to get the same key again.
//
// Invitation returns ErrUnauthenticated if the link is unknown, used or expired. It does the same if the person who
// issued the link has lost the right to invite, because that person could use the link too.
func (a *Access) Invitation(ctx context.Context, secret, seed string) (Invitation, error) {
	stored, err := a.authenticate(ctx, kv.Invitation, secret)
	if err != nil {
		return Invitation{}, err
	}

	// Reject the invitation if its district has since been merged into another, because nobody signs in to the old
	// district any more.
	lineage, err := a.lineageDistricts(ctx, stored.district)
	if err != nil {
		return Invitation{}, err
	}
	if lineage[0] != stored.district {
		return Invitation{}, errUnauthenticated()
	}

	if stored.By.Officer != "" { // empty if the operator issued the invitation; the operator needs no right
		err := a.engine.As(stored.By).InDistrict(stored.district).Can(ctx, auth.OpPasswordReset, stored.Officer)
		if errors.Is(err, errs.ErrDenied) {
			return Invitation{}, errUnauthenticated()
		}
		if err != nil {
			return Invitation{}, err
		}
	}

	if stored.IsSetup {
		isOver, err := a.hasAnyPassword(ctx, stored.district)
		if err != nil {
			return Invitation{}, err
		}
		if isOver {
			return Invitation{}, errUnauthenticated()
		}
	}

	who := view.Identity{District: stored.district, Officer: stored.Officer}
	needsFactor, err := a.mustEnrol(ctx, who)
	if err != nil {
		return Invitation{}, err
	}

	// Replace a seed that is missing, as on a first visit, or that has the wrong length. With an empty or short seed,
	// anyone who knows the link, such as its issuer, could work out the second factor.
	if len(seed) != hex.EncodedLen(factorLength) {
		seed = newSeed()
	}
	factor := deriveFactor(seed, secret)
	return Invitation{
		Identity:    who,
		FactorURL:   factorURL(factor, who),
		NeedsFactor: needsFactor,
		Seed:        seed,
		factor:      factor,
		by:          stored.By,
	}, nil
}

// SetPassword sets an officer's password by redeeming an invitation link, and returns the officer. The secret parameter
// comes from the link. The seed parameter is the Seed that [Access.Invitation] returned, from which the key for the
// officer's authenticator app is derived.
//
// To set up that app as a second factor, pass its current code. The code is mandatory if the officer's post requires a
// second factor. A weak password or a wrong code returns ErrInvalid and leaves the invitation valid.
//
// SetPassword ends the officer's sessions. If the officer had a password before, it also revokes all their API tokens,
// because whoever knew the old password may have created them. Even for a first password, it revokes the officer's
// tokens from any district that was merged into theirs.
func (a *Access) SetPassword(ctx context.Context, secret, seed, password, code string) (view.Identity, error) {
	invitation, err := a.Invitation(ctx, secret, seed)
	if err != nil {
		return view.Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return view.Identity{}, err
	}
	if err := checkStrength(password); err != nil {
		return view.Identity{}, err
	}

	// The code proves that the officer's app has the secret of the second factor.
	stored := credentials{PasswordInfo: PasswordInfo{Since: now, By: invitation.by}}
	if code != "" || invitation.NeedsFactor {
		step := a.matchCode(invitation.factor, code, now)
		if step == 0 {
			return view.Identity{}, &errs.Error{
				Kind:    errs.ErrInvalid,
				Message: i18n.T("the authenticator code is wrong"),
				Hint:    i18n.T("scan the QR code with an authenticator app, and check the time on your phone"),
			}
		}
		stored.Factor = invitation.factor

		// Use the code up before the password exists, so that somebody who watched cannot sign in with both.
		if _, err := a.saveGrant(ctx, kv.Seen, usedCodeOf(invitation.Identity, step), usedCodeLifetime); err != nil {
			return view.Identity{}, err
		}
	}

	who := invitation.Identity
	hadPassword, err := a.hadPassword(ctx, who)
	if err != nil {
		return view.Identity{}, err
	}
	// Always revoke the officer's tokens from a district that was merged into this one, because its administrator could
	// have obtained a token for any officer ID. Revoke this district's tokens only if there was an earlier password,
	// which a thief could have used to create them.
	mustEnd := func(token *grant) bool {
		isFromBeforeMerger := token.district != who.District
		return token.Officer == who.Officer && (hadPassword || isFromBeforeMerger)
	}
	// Revoke the tokens before saveCredentials uses up the invitation, so that the officer can try again if this fails.
	if err := a.deleteGrants(ctx, kv.Token, who.District, mustEnd); err != nil {
		return view.Identity{}, err
	}

	if err := a.saveCredentials(ctx, who, password, stored); err != nil {
		return view.Identity{}, err
	}
	return who, nil
}

// hadPassword reports whether an officer has had a password, even one that is no longer valid. If so, somebody who
// stole that password may have created API tokens, which SetPassword must revoke. It searches the officer's current
// district and the districts that were merged into it.
func (a *Access) hadPassword(ctx context.Context, who view.Identity) (bool, error) {
	lineage, err := a.lineageDistricts(ctx, who.District)
	if err != nil {
		return false, err
	}

	for _, district := range lineage {
		_, err := load[credentials](ctx, a, kv.Credentials, district, who.Officer)
		if errors.Is(err, errs.ErrUnauthenticated) {
			continue
		}
		if err != nil {
			return false, err
		}
		return true, nil
	}
	return false, nil
}

// ChangePassword replaces the password of a signed-in officer, and ends all their sessions. Their second factor and API
// tokens remain valid.
//
// The password parameter is the new password. The credentials must hold the current password and one-time code, which
// are checked and rate-limited as for [Access.SignIn]. Their District and Login fields are ignored.
//
// ChangePassword returns ErrInvalid if the current password or code is wrong, or if the new password is weak or
// unchanged.
func (a *Access) ChangePassword(ctx context.Context, who view.Identity, in Credentials, password string) error {
	if err := a.engine.As(who).Can(ctx, auth.OpPasswordChange, ""); err != nil {
		return err
	}
	if err := checkStrength(password); err != nil {
		return err
	}
	// Reject an unchanged password, because reporting success would suggest that the old password no longer works.
	// Compare in NFC, the form that deriveKey hashes.
	if norm.NFC.String(password) == norm.NFC.String(in.Password) {
		return &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("the new password must differ from the current one"),
		}
	}

	// The session may date from before the officer's district was merged into another. The new password belongs to
	// the current district.
	lineage, err := a.lineageDistricts(ctx, who.District)
	if err != nil {
		return err
	}
	who.District = lineage[0]
	// Report a missing password here, because a.verify would report it as a wrong password. Ignore other errors,
	// because a.verify loads the credentials again.
	if _, err := a.loadCredentials(ctx, who); errors.Is(err, errs.ErrUnauthenticated) {
		return &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("you have no password in this district yet"),
			Hint:    i18n.T("ask an administrator for a link to set one"),
		}
	}

	// The current password is verified as in a sign-in, so that guesses count against the same limits.
	roster, err := a.roster(ctx, who.District)
	if err != nil {
		return err
	}
	in.District = who.District
	in.Login = cmp.Or(roster.People[who.Officer].Login, who.Officer)
	_, current, err := a.verify(ctx, in)
	// Do not return ErrUnauthenticated, which would tell the caller that their session has ended.
	if errors.Is(err, errs.ErrUnauthenticated) {
		return &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("the current password or the verification code is wrong"),
		}
	}
	if err != nil {
		return err
	}

	now, err := a.engine.Now(ctx)
	if err != nil {
		return err
	}
	renewed := credentials{Factor: current.Factor, Invited: current.invited(), PasswordInfo: PasswordInfo{Since: now}}
	return a.saveCredentials(ctx, who, password, renewed)
}

// saveCredentials hashes an officer's new password with a fresh salt, and saves the hash together with the rest of the
// given credentials, such as the second factor. It also cancels the officer's invitations and ends their sessions.
func (a *Access) saveCredentials(ctx context.Context, who view.Identity, password string, stored credentials) error {
	stored.Passes = a.cost.Passes
	stored.Memory = a.cost.Memory
	stored.Salt = make([]byte, 16)
	rand.Read(stored.Salt) // never fails

	key, err := a.deriveKey(ctx, &stored, password)
	if err != nil {
		return err
	}
	stored.Key = key

	// Delete the invitations first, so that a failure cannot leave the new password stored while its link is still
	// usable.
	if err := a.deleteGrantsOf(ctx, kv.Invitation, who); err != nil {
		return err
	}
	if err := kv.Credentials.Put(ctx, a.items, who.District, who.Officer, stored); err != nil {
		return err
	}
	// Delete the sessions last, to include any session that was started with the old password during the steps above.
	return a.deleteGrantsOf(ctx, kv.Session, who)
}
