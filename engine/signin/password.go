package signin

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
)

// account is the stored form of an officer's credentials.
type account struct {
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
	Since time.Time       `json:"since"`
	By    engine.Identity `json:"by,omitzero"`
}

// PasswordInfo describes the officer's password, or returns ErrUnauthenticated if they have
// none.
func (a *Access) PasswordInfo(ctx context.Context, who engine.Identity) (PasswordInfo, error) {
	acc, err := a.loadAccount(ctx, who)
	return acc.PasswordInfo, err
}

// loadAccount returns an officer's account. It returns ErrUnauthenticated if they have none, or
// have been without a post since they set the password: their id may now be someone else's.
func (a *Access) loadAccount(ctx context.Context, who engine.Identity) (acc account, err error) {
	if acc, err = load[account](ctx, a, kv.Account, who.District, who.Officer); err != nil {
		return account{}, err
	}
	if serving, err := a.hasServedSince(ctx, who.District, who.Officer, acc.Since); !serving {
		return account{}, cmp.Or(err, errUnauthenticated())
	}
	return acc, nil
}

// cost is OWASP's recommendation for argon2id, in the variant with 19 MiB of memory.
var cost = account{Passes: 2, Memory: 19 * 1024}

// deriveKey hashes a password with the salt and cost of c. It normalises the password to NFC
// first, because keyboards differ.
func (a *Access) deriveKey(ctx context.Context, c *account, password string) ([]byte, error) {
	select {
	case a.hashSlots <- struct{}{}: // many sign-ins at once cost time, not memory
		defer func() { <-a.hashSlots }()
		return argon2.IDKey([]byte(norm.NFC.String(password)), c.Salt, c.Passes, c.Memory, 1, 32), nil
	case <-ctx.Done():
		return nil, &engine.Error{
			Kind:    engine.ErrUnavailable,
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
// password and a wrong code all return ErrUnauthenticated after the same time. It returns
// ErrDenied if the password is right but the officer has not set up the second factor that
// their post requires.
func (a *Access) SignIn(ctx context.Context, in Credentials) (secret string, who engine.Identity, err error) {
	who, _, err = a.verify(ctx, in)
	if err != nil {
		return "", engine.Identity{}, err
	}
	return a.StartPasswordSession(ctx, who)
}

// StartPasswordSession is [Access.StartSession] for an officer who has just set or proven
// their password. Without a second factor, the session ends as soon as their post requires
// one.
func (a *Access) StartPasswordSession(ctx context.Context, who engine.Identity) (secret string, _ engine.Identity, err error) {
	acc, err := a.loadAccount(ctx, who)
	if err != nil {
		return "", engine.Identity{}, err
	}
	return a.startSession(ctx, who.District, who.Officer, acc.Factor == nil)
}

// verify is checkCredentials with rate limiting. It logs each failure, but never the login that was
// typed, which may be a password in the wrong field.
func (a *Access) verify(ctx context.Context, in Credentials) (who engine.Identity, acc account, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return who, acc, err
	}
	if len(in.Login) > 200 || len(in.Password) > maxPasswordBytes {
		in.Login, in.Password = "", "" // nobody has them
	}
	if who, acc, err = a.findAccount(ctx, in); err != nil {
		return engine.Identity{}, account{}, err
	}
	in.Device = acc.markIn(in.Device)
	sources, failure := sourcesOf(in), "too many attempts"
	if !a.limiter.take(now, sources) {
		err = errTooManyAttempts()
	} else if failure, err = a.checkCredentials(ctx, who, &acc, in, now); failure == "" {
		a.limiter.refund(now, sources)
		return who, acc, err
	} else {
		err = errBadCredentials()
	}
	attrs := []any{"reason", failure, "address", in.Address}
	if who.Officer != "" {
		attrs = append(attrs, "who", who.District+"/"+who.Officer)
	}
	a.config.Log.WarnContext(ctx, "a sign-in failed", attrs...)
	return engine.Identity{}, account{}, err
}

// findAccount returns the officer with a login, or the zero Identity, and their account. Without an
// account it returns one that no password fits, but that takes as long to try.
func (a *Access) findAccount(ctx context.Context, in Credentials) (who engine.Identity, acc account, err error) {
	who, err = a.findByLogin(ctx, in.District, in.Login, true)
	if errors.Is(err, engine.ErrUnauthenticated) {
		return who, cost, nil
	}
	if err != nil {
		return who, account{}, err
	}
	acc, err = a.loadAccount(ctx, who)
	if errors.Is(err, engine.ErrUnauthenticated) {
		return who, cost, nil
	}
	return who, acc, err
}

// checkCredentials returns what is wrong with a password and a code, for the log, or "".
func (a *Access) checkCredentials(ctx context.Context, who engine.Identity, acc *account, in Credentials, now time.Time) (failure string, err error) {
	key, err := a.deriveKey(ctx, acc, in.Password)
	switch {
	case err != nil:
		return "", err
	case !hmac.Equal(key, acc.Key):
		return "wrong login or password", nil
	case acc.Factor != nil:
		return a.checkCode(ctx, who, acc, in, now)
	}
	needs, err := a.needsFactor(ctx, who)
	if err != nil {
		return "", err
	}
	if needs {
		err = &engine.Error{
			Kind:    engine.ErrDenied,
			Message: i18n.T("this post requires an authenticator code, but no authenticator has been set up"),
			Hint:    i18n.T("ask an administrator for a new link to set a password"),
		}
	}
	return "", err
}

// checkCode is checkCredentials once the password is right.
func (a *Access) checkCode(ctx context.Context, who engine.Identity, acc *account, in Credentials, now time.Time) (failure string, err error) {
	untrusted, err := a.host.Districts.UntrustedClock(ctx)
	if err != nil {
		return "", err
	}
	source := codeSource{string(acc.Salt), in.Device}
	clock := now
	if untrusted != nil { // the trusted time stands still, so no delay would end
		clock = untrusted.Seen
	}
	if !a.limiter.takeCode(clock, source) {
		return "right password, too soon after wrong codes", nil
	}
	step := a.matchCode(acc.Factor, in.Code, now)
	if step == 0 { // if a doubted clock is right, an administrator must sign in to say so
		step = matchStep(acc.Factor, in.Code, clock)
	}
	if step == 0 {
		return "right password, wrong code", nil
	}
	used := grant{Officer: who.Officer, district: who.District, name: hash(who.Officer + " " + strconv.FormatInt(step, 10))}
	if _, err := a.loadGrant(ctx, kv.Seen, who.District, used.name); err == nil {
		return "right password, used code", nil
	} else if !errors.Is(err, engine.ErrUnauthenticated) {
		return "", err
	}
	a.limiter.resetCodes(source)
	_, err = a.saveGrant(ctx, kv.Seen, used, 4*factorStep)
	return "", err
}

func errTooManyAttempts() error {
	return &engine.Error{
		Kind:    ErrTooManyAttempts,
		Message: i18n.T("too many failed attempts"),
		Hint:    i18n.T("wait a minute, then try again"),
	}
}

func errBadCredentials() error {
	return &engine.Error{
		Kind:    engine.ErrUnauthenticated,
		Message: i18n.T("the login, password or code is wrong"),
		Hint:    i18n.T("after a few wrong codes, the wait before the next attempt grows longer each time"),
	}
}

// invitationLife is how long an invitation is valid.
const invitationLife = 3 * 24 * time.Hour

// Invitation holds the details for the page on which an officer sets a password.
type Invitation struct {
	engine.Identity
	// FactorURL is the otpauth URL that sets up the second factor. NeedsFactor reports that
	// the officer's post requires one.
	FactorURL   string
	NeedsFactor bool
	// Seed is the random value that the secret in FactorURL comes from. It is stored nowhere:
	// the visitor keeps it until they call [Access.SetPassword]. It must never be part of a link.
	Seed string

	factor []byte
	by     engine.Identity
}

// Invitation returns the invitation with this secret, or ErrUnauthenticated. An invitation is
// void while its issuer lacks the right to invite, because they know the secret.
//
// Each visitor is offered a second factor of their own. seed is the Seed that this visitor got
// before, or "" for a new one.
func (a *Access) Invitation(ctx context.Context, secret, seed string) (Invitation, error) {
	g, err := a.authenticate(ctx, kv.Invitation, secret)
	if err != nil {
		return Invitation{}, err
	}
	if districts, err := a.lineageDistricts(ctx, g.district); err != nil || districts[0] != g.district {
		return Invitation{}, cmp.Or(err, errUnauthenticated()) // its password would not sign in
	}
	if g.By.Officer != "" {
		err := a.engine.As(g.By).Within(g.district).Can(ctx, auth.OpPasswordReset, g.Officer)
		if errors.Is(err, engine.ErrDenied) {
			err = errUnauthenticated()
		}
		if err != nil {
			return Invitation{}, err
		}
	}
	who := engine.Identity{District: g.district, Officer: g.Officer}
	needed, err := a.needsFactor(ctx, who)
	if len(seed) != hex.EncodedLen(factorLength) {
		seed = newSeed()
	}
	factor := deriveFactor(seed, secret)
	return Invitation{Identity: who, FactorURL: factorURL(factor, who), NeedsFactor: needed, Seed: seed, factor: factor, by: g.By}, err
}

// SetPassword redeems an invitation. A code also sets up the second factor that
// [Access.Invitation] offered with seed, and is mandatory if the post requires one. The officer's
// sessions end, and so do their tokens from before a merger. If they had a password before, all
// their tokens end, because whoever knew it may have created them. A weak password or a wrong
// code returns ErrInvalid and leaves the invitation valid.
func (a *Access) SetPassword(ctx context.Context, secret, seed, password, code string) (engine.Identity, error) {
	in, err := a.Invitation(ctx, secret, seed)
	if err != nil {
		return engine.Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return engine.Identity{}, err
	}
	if err := checkStrength(password); err != nil {
		return engine.Identity{}, err
	}
	var factor []byte
	if code != "" || in.NeedsFactor {
		factor = in.factor
		if a.matchCode(factor, code, now) == 0 {
			return engine.Identity{}, &engine.Error{
				Kind:    engine.ErrInvalid,
				Message: i18n.T("the code is wrong"),
				Hint:    i18n.T("scan the QR code with an authenticator app, and check the time on your phone"),
			}
		}
	}
	had, err := a.hadPassword(ctx, in.Identity)
	if err != nil {
		return engine.Identity{}, err
	}
	err = a.deleteGrants(ctx, kv.Token, in.District, func(g *grant) bool {
		return g.Officer == in.Officer && (had || g.district != in.District)
	})
	if err != nil {
		return engine.Identity{}, err
	}
	return in.Identity, a.saveAccount(ctx, in.Identity, password, account{Factor: factor, PasswordInfo: PasswordInfo{now, in.by}})
}

// hadPassword reports whether an officer has set a password in any district of their lineage.
func (a *Access) hadPassword(ctx context.Context, who engine.Identity) (bool, error) {
	districts, err := a.lineageDistricts(ctx, who.District)
	for _, d := range districts {
		if _, err := load[account](ctx, a, kv.Account, d, who.Officer); !errors.Is(err, engine.ErrUnauthenticated) {
			return err == nil, err
		}
	}
	return false, err
}

// ChangePassword sets a new password for an officer who proves the current one, and their
// second factor, as for a sign-in. in.District and in.Login are ignored. Their sessions end;
// their second factor and tokens remain. It returns ErrInvalid if the credentials are wrong,
// or if the new password is weak or unchanged.
func (a *Access) ChangePassword(ctx context.Context, who engine.Identity, in Credentials, password string) error {
	if err := a.engine.As(who).Can(ctx, auth.OpPasswordChange, ""); err != nil {
		return err
	}
	if err := checkStrength(password); err != nil {
		return err
	}
	if password == in.Password {
		return &engine.Error{
			Kind:    engine.ErrInvalid,
			Message: i18n.T("the new password must differ from the current one"),
		}
	}
	districts, err := a.lineageDistricts(ctx, who.District)
	if err != nil {
		return err
	}
	who.District = districts[0]
	if _, err := a.loadAccount(ctx, who); errors.Is(err, engine.ErrUnauthenticated) {
		return &engine.Error{
			Kind:    engine.ErrInvalid,
			Message: i18n.T("you have no password in this district yet"),
			Hint:    i18n.T("ask an administrator for a link to set one"),
		}
	}
	roster, err := a.roster(ctx, who.District)
	if err != nil {
		return err
	}
	in.District = who.District
	in.Login = cmp.Or(roster.People[who.Officer].Login, who.Officer)
	_, acc, err := a.verify(ctx, in)
	if errors.Is(err, engine.ErrUnauthenticated) {
		return &engine.Error{
			Kind:    engine.ErrInvalid,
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
	return a.saveAccount(ctx, who, password, account{Factor: acc.Factor, PasswordInfo: PasswordInfo{Since: now}})
}

// saveAccount hashes the password into acc and stores it. It ends the officer's invitations
// and sessions.
func (a *Access) saveAccount(ctx context.Context, who engine.Identity, password string, acc account) (err error) {
	acc.Passes = cost.Passes
	acc.Memory = cost.Memory
	acc.Salt = make([]byte, 16)
	rand.Read(acc.Salt) // never fails
	if acc.Key, err = a.deriveKey(ctx, &acc, password); err != nil {
		return err
	}
	theirs := func(g *grant) bool { return g.Officer == who.Officer }
	if err := a.deleteGrants(ctx, kv.Invitation, who.District, theirs); err != nil {
		return err
	}
	if err := kv.Account.Put(ctx, a.items, who.District, who.Officer, acc); err != nil {
		return err
	}
	return a.deleteGrants(ctx, kv.Session, who.District, theirs)
}

// The second factor is a TOTP code (RFC 6238), which an authenticator app computes from a
// secret shared with the server. The parameters are those that every such app supports: SHA-1,
// six digits, 30 seconds.
const (
	factorStep   = 30 * time.Second
	factorDigits = 6
	factorLength = 20 // bytes of the shared secret, as RFC 4226 section 4 recommends
)

// codeAt returns the code of a time step (RFC 4226 section 5.3).
func codeAt(secret []byte, step int64) string {
	mac := hmac.New(sha1.New, secret)
	_ = binary.Write(mac, binary.BigEndian, step) // a hash never fails
	sum := mac.Sum(nil)
	at := sum[len(sum)-1] & 0xf
	n := binary.BigEndian.Uint32(sum[at:]) & 0x7fffffff
	return fmt.Sprintf("%0*d", factorDigits, n%1_000_000)
}

// matchCode is matchStep for the engine's time. A phone knows nothing of a virtual clock, so there the real time counts too.
func (a *Access) matchCode(secret []byte, code string, now time.Time) int64 {
	step := matchStep(secret, code, now)
	if step == 0 && a.host.Districts.IsVirtual {
		return matchStep(secret, code, time.Now())
	}
	return step
}

// matchStep returns the time step whose code is code, or 0 if there is none. It accepts one
// step before and after now, to allow for clock drift and typing.
func matchStep(secret []byte, code string, now time.Time) int64 {
	var found int64
	present := now.Unix() / int64(factorStep/time.Second)
	for step := present - 1; step <= present+1; step++ {
		if hmac.Equal([]byte(codeAt(secret, step)), []byte(code)) {
			found = step
		}
	}
	return found
}

// factorURL returns the otpauth URL that passes the secret to an app, usually as a QR code.
func factorURL(secret []byte, who engine.Identity) string {
	u := url.URL{Scheme: "otpauth", Host: "totp", Path: "/motcua:" + who.Officer + "@" + who.District}
	u.RawQuery = url.Values{"secret": {base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)}, "issuer": {"motcua"}}.Encode()
	return u.String()
}

// newSeed returns a random seed for deriveFactor.
func newSeed() string {
	var random [factorLength]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

// deriveFactor returns the TOTP secret that an invitation offers to the visitor with a seed. The
// seed makes it random. The invitation's secret keeps officers who share a browser from getting
// the same one.
func deriveFactor(seed, invitation string) []byte {
	mac := hmac.New(sha256.New, []byte(seed))
	mac.Write([]byte(invitation))
	return mac.Sum(nil)[:factorLength]
}

// needsFactor reports whether the officer's post requires a second factor. Those of heads,
// auditors and administrators do: the posts that may audit or load a district.
func (a *Access) needsFactor(ctx context.Context, who engine.Identity) (bool, error) {
	for _, op := range []auth.Operation{auth.OpAudit, auth.OpDistrictLoad} {
		if err := a.engine.As(who).Can(ctx, op, ""); !errors.Is(err, engine.ErrDenied) {
			return true, err
		}
	}
	return false, nil
}
