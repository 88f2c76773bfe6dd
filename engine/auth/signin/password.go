package signin

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"strconv"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// credentials is the stored form of an officer's password and second factor.
type credentials struct {
	Salt   []byte `json:"salt"`
	Key    []byte `json:"key"` // argon2id of the password
	Passes uint32 `json:"passes"`
	Memory uint32 `json:"memory"`           // KiB
	Factor []byte `json:"factor,omitempty"` // the TOTP secret
	PasswordInfo
}

// PasswordInfo tells an officer when their password was set, and whose invitation set it. By
// is zero if they changed it themselves or the invitation came from the command line.
type PasswordInfo struct {
	Since time.Time     `json:"since"`
	By    view.Identity `json:"by,omitzero"`
}

// PasswordInfo describes the officer's password, or returns ErrUnauthenticated if they have
// none.
func (a *Access) PasswordInfo(ctx context.Context, who view.Identity) (PasswordInfo, error) {
	stored, err := a.loadCredentials(ctx, who)
	return stored.PasswordInfo, err
}

// loadCredentials returns an officer's credentials. It returns ErrUnauthenticated if they have none, or
// have been without a post since they set the password: their id may now be someone else's.
func (a *Access) loadCredentials(ctx context.Context, who view.Identity) (credentials, error) {
	stored, err := load[credentials](ctx, a, kv.Credentials, who.District, who.Officer)
	if err != nil {
		return credentials{}, err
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

// cost is OWASP's recommendation for argon2id, in the variant with 19 MiB of memory.
var cost = credentials{Passes: 2, Memory: 19 * 1024}

// deriveKey hashes a password with the salt and cost of the credentials. It normalises the password to NFC
// first, because keyboards differ.
func (a *Access) deriveKey(ctx context.Context, stored *credentials, password string) ([]byte, error) {
	const threads, keyLength = 1, 32

	select {
	case a.hashSlots <- struct{}{}: // many sign-ins at once cost time, not memory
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

// Credentials is the input of a sign-in.
type Credentials struct {
	District string // may be "" if the login is unique across districts
	Login    string // the login in the district file, or the id of an officer without one
	Password string
	Code     string // the TOTP code; "" without a second factor
	Address  string // the client's address, for rate limiting and the log
	Device   string // what the browser has kept from [Access.RememberDevice], or ""
}

// SignIn starts a session and returns the secret for its cookie. An unknown login, a wrong
// password and a wrong code all return ErrUnauthenticated after about the same time. It returns
// ErrDenied if the password is right but the officer has not set up the second factor that
// their post requires.
func (a *Access) SignIn(ctx context.Context, in Credentials) (secret string, who view.Identity, err error) {
	who, _, err = a.verify(ctx, in)
	if err != nil {
		return "", view.Identity{}, err
	}
	return a.StartPasswordSession(ctx, who)
}

// StartPasswordSession is [Access.StartSession] for an officer who has just set or proven
// their password. Without a second factor, the session ends as soon as their post requires
// one.
func (a *Access) StartPasswordSession(
	ctx context.Context, who view.Identity,
) (secret string, _ view.Identity, err error) {
	stored, err := a.loadCredentials(ctx, who)
	if err != nil {
		return "", view.Identity{}, err
	}
	return a.startSession(ctx, grant{district: who.District, Officer: who.Officer, PasswordOnly: stored.Factor == nil})
}

// maxLoginBytes is the length above which a login is taken to be nobody's.
const maxLoginBytes = 200

// verify finds the credentials of a login, and calls checkCredentials within the rate limits. It logs each attempt that
// is wrong or over the limits. An unknown login is hashed and limited like a known one, so as not to reveal which
// exist.
func (a *Access) verify(ctx context.Context, in Credentials) (view.Identity, credentials, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return view.Identity{}, credentials{}, err
	}

	// The login becomes a key of the limiter, and the password is hashed, so both need a bound. Longer credentials are
	// replaced by empty ones, with which the attempt fails like that of any unknown login.
	if len(in.Login) > maxLoginBytes || len(in.Password) > maxPasswordBytes {
		in.Login = ""
		in.Password = ""
	}
	who, stored, err := a.findCredentials(ctx, in)
	if err != nil {
		return view.Identity{}, credentials{}, err
	}

	// This officer's mark, from RememberDevice, shows that the officer has used their password in this browser before.
	// Such a browser has a limit of its own, so a stranger's guesses cannot lock it out.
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

	// No wrong guess was found, so the attempt does not count, even if it ends in an error.
	a.limiter.refund(now, sources)
	if err != nil {
		return view.Identity{}, credentials{}, err
	}
	return who, stored, nil
}

// logFailedSignIn logs a failure with its officer, if the login has one. It never logs the login that was typed, which
// may be a password in the wrong field.
func (a *Access) logFailedSignIn(ctx context.Context, reason, address string, who view.Identity) {
	attrs := []any{"reason", reason, "address", address}
	if who.Officer != "" {
		attrs = append(attrs, "who", who.District+"/"+who.Officer)
	}
	a.config.Log.WarnContext(ctx, "a sign-in failed", attrs...)
}

// findCredentials returns the officer with a login, or the zero Identity, and their credentials. Without
// credentials it returns a dummy that no password fits, but that takes as long to try.
func (a *Access) findCredentials(ctx context.Context, in Credentials) (view.Identity, credentials, error) {
	dummy := cost // it has no key

	who, err := a.findByLogin(ctx, in.District, in.Login, true)
	if errors.Is(err, errs.ErrUnauthenticated) { // the login is unknown or ambiguous
		return view.Identity{}, dummy, nil
	}
	if err != nil {
		return view.Identity{}, credentials{}, err
	}

	stored, err := a.loadCredentials(ctx, who)
	// The officer has no valid password. They are returned even so, for the log to name them.
	if errors.Is(err, errs.ErrUnauthenticated) {
		return who, dummy, nil
	}
	if err != nil {
		return view.Identity{}, credentials{}, err
	}
	return who, stored, nil
}

// checkCredentials returns what is wrong with a password and a code, for the log, or "". An error never comes with a
// failure: either the check could not be made, or the password is right but a required second factor is not set up.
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

	// An officer who has set up a second factor relies on it, so it is checked even if their post does not require one.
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

// checkCode is checkCredentials once the password is right.
func (a *Access) checkCode(
	ctx context.Context, who view.Identity, stored *credentials, in Credentials, now time.Time,
) (failure string, err error) {
	// While the system clock is not trusted, now stands still, and no delay would end by it.
	untrusted, err := a.host.Districts.UntrustedClock(ctx)
	if err != nil {
		return "", err
	}
	systemTime := now
	if untrusted != nil {
		systemTime = untrusted.Seen
	}

	// After a few wrong codes, each further one must wait longer, or whoever knows the password could try them all. The
	// salt stands for the password, so a new password starts a new count.
	source := codeSource{salt: string(stored.Salt), device: in.Device}
	if !a.limiter.takeCode(systemTime, source) {
		return "right password, too soon after wrong codes", nil
	}

	step := a.matchCode(stored.Factor, in.Code, now)
	if step == 0 { // the code fits no time step near now
		// An untrusted clock may be right, and then an administrator must be able to sign in to confirm it.
		step = matchStep(stored.Factor, in.Code, systemTime)
	}
	if step == 0 {
		return "right password, wrong code", nil
	}

	// A used code is refused. It is remembered for four steps, because matchStep accepts it during three.
	usedCode := grant{
		Officer:  who.Officer,
		district: who.District,
		name:     hash(who.Officer + " " + strconv.FormatInt(step, 10)),
	}

	// The store cannot read and write an item in one step, so only one sign-in at a time may try a code. This guard is
	// in memory, and does not cover a simultaneous sign-in on another node.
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

	// The delay ends only for an unused code. Otherwise somebody who saw a code being typed could send it again to
	// clear the count of their wrong guesses.
	a.limiter.resetCodes(source)
	_, err = a.saveGrant(ctx, kv.Seen, usedCode, 4*factorStep)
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
		Hint:    i18n.T("after a few wrong codes, the wait before the next attempt grows longer each time"),
	}
}

const (
	// firstInvitationLifetime lets the invitation of an officer without a password outlast a long weekend.
	firstInvitationLifetime = 7 * 24 * time.Hour
	// resetLifetime is shorter, because a reset takes over a login that is in use.
	resetLifetime = 3 * 24 * time.Hour
	// setupLifetime is that of a set-up link, and of the invitation to which the same link leads again.
	setupLifetime = 3 * 24 * time.Hour
)

// invitationLifetime returns how long a new invitation of an officer is valid.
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

// Invitation holds the details for the page on which an officer sets a password.
type Invitation struct {
	view.Identity
	// FactorURL is the otpauth URL that sets up the second factor. NeedsFactor reports that
	// the officer's post requires one.
	FactorURL   string
	NeedsFactor bool
	// Seed is the random value that the secret in FactorURL comes from. It is stored nowhere:
	// the visitor keeps it until they call [Access.SetPassword]. It must never be part of a link.
	Seed string

	factor []byte
	by     view.Identity
}

// Invitation returns the invitation with this secret, or ErrUnauthenticated. An invitation is
// void while its issuer lacks the right to invite, because they know the secret.
//
// Each visitor is offered a second factor of their own. seed is the Seed that this visitor got
// before, or "" for a new one.
func (a *Access) Invitation(ctx context.Context, secret, seed string) (Invitation, error) {
	stored, err := a.authenticate(ctx, kv.Invitation, secret)
	if err != nil {
		return Invitation{}, err
	}

	// A password in a district that another has continued since would not sign anybody in.
	lineage, err := a.lineageDistricts(ctx, stored.district)
	if err != nil {
		return Invitation{}, err
	}
	if lineage[0] != stored.district {
		return Invitation{}, errUnauthenticated()
	}

	if stored.By.Officer != "" { // otherwise the operator issued it, who needs no right
		err := a.engine.As(stored.By).InDistrict(stored.district).Can(ctx, auth.OpPasswordReset, stored.Officer)
		if errors.Is(err, errs.ErrDenied) {
			return Invitation{}, errUnauthenticated()
		}
		if err != nil {
			return Invitation{}, err
		}
	}

	who := view.Identity{District: stored.district, Officer: stored.Officer}
	needsFactor, err := a.needsFactor(ctx, who)
	if err != nil {
		return Invitation{}, err
	}

	// A first visit has no seed, and one of the wrong length is not from newSeed. With an empty or short seed, whoever
	// knows the link, such as its issuer, could work out the second factor.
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

// SetPassword redeems an invitation. A code also sets up the second factor that
// [Access.Invitation] offered with seed, and is mandatory if the post requires one. The officer's
// sessions end, and so do their tokens from a district that was merged into theirs. If they had a
// password before, all their tokens end, because whoever knew it may have created them. A weak
// password or a wrong code returns ErrInvalid and leaves the invitation valid.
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
		if a.matchCode(invitation.factor, code, now) == 0 {
			return view.Identity{}, &errs.Error{
				Kind:    errs.ErrInvalid,
				Message: i18n.T("the authenticator code is wrong"),
				Hint:    i18n.T("scan the QR code with an authenticator app, and check the time on your phone"),
			}
		}
		stored.Factor = invitation.factor
	}

	who := invitation.Identity
	hadPassword, err := a.hadPassword(ctx, who)
	if err != nil {
		return view.Identity{}, err
	}
	// The tokens of a district that was merged are honoured only until the officer accepts an invitation to the
	// continuing one, because the old district's administrator could have obtained one for any id. A token of the
	// continuing district survives a first password, as no password can have earned it.
	mustEnd := func(token *grant) bool {
		isFromBeforeMerger := token.district != who.District
		return token.Officer == who.Officer && (hadPassword || isFromBeforeMerger)
	}
	// The tokens end before saveCredentials uses up the invitation, so that the officer can try again if this fails.
	if err := a.deleteGrants(ctx, kv.Token, who.District, mustEnd); err != nil {
		return view.Identity{}, err
	}

	if err := a.saveCredentials(ctx, who, password, stored); err != nil {
		return view.Identity{}, err
	}
	return who, nil
}

// hadPassword reports whether an officer has set a password in any district of their lineage.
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

// ChangePassword sets a new password for an officer who proves the current one, and their
// second factor, as for a sign-in. in.District and in.Login are ignored. Their sessions end;
// their second factor and tokens remain. It returns ErrInvalid if the credentials are wrong,
// or if the new password is weak or equals in.Password.
func (a *Access) ChangePassword(ctx context.Context, who view.Identity, in Credentials, password string) error {
	if err := a.engine.As(who).Can(ctx, auth.OpPasswordChange, ""); err != nil {
		return err
	}
	if err := checkStrength(password); err != nil {
		return err
	}
	// Saving the same password would report a change, although whoever knows the password could still use it.
	// They are compared in NFC, as deriveKey hashes them.
	if norm.NFC.String(password) == norm.NFC.String(in.Password) {
		return &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("the new password must differ from the current one"),
		}
	}

	// A session outlives a merger, but a password does not follow it to the continuing district.
	lineage, err := a.lineageDistricts(ctx, who.District)
	if err != nil {
		return err
	}
	who.District = lineage[0]
	// verify would report missing credentials as a wrong password. Any other error is left to verify, which loads the
	// credentials again.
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
	// The caller is still signed in, whereas ErrUnauthenticated would say that their session has ended.
	if errors.Is(err, errs.ErrUnauthenticated) {
		return &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("the current password or the code is wrong"),
		}
	}
	if err != nil {
		return err
	}

	now, err := a.engine.Now(ctx)
	if err != nil {
		return err
	}
	renewed := credentials{Factor: current.Factor, PasswordInfo: PasswordInfo{Since: now}}
	return a.saveCredentials(ctx, who, password, renewed)
}

// saveCredentials hashes the password into the credentials and stores them. It ends the officer's invitations
// and sessions.
func (a *Access) saveCredentials(ctx context.Context, who view.Identity, password string, stored credentials) error {
	stored.Passes = cost.Passes
	stored.Memory = cost.Memory
	stored.Salt = make([]byte, 16)
	rand.Read(stored.Salt) // never fails

	key, err := a.deriveKey(ctx, &stored, password)
	if err != nil {
		return err
	}
	stored.Key = key

	// Invitations end first, so that a failure cannot leave the new password stored with its link still usable.
	isTheirs := func(g *grant) bool { return g.Officer == who.Officer }
	if err := a.deleteGrants(ctx, kv.Invitation, who.District, isTheirs); err != nil {
		return err
	}
	if err := kv.Credentials.Put(ctx, a.items, who.District, who.Officer, stored); err != nil {
		return err
	}
	// Sessions end last, so that one that was started with the old password during the steps above ends too.
	return a.deleteGrants(ctx, kv.Session, who.District, isTheirs)
}
