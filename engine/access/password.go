package access

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"errors"
	"strconv"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/organisation"
)

// account is how an officer proves who they are, as it is kept.
type account struct {
	Salt   []byte `json:"salt"`
	Key    []byte `json:"key"` // what argon2id makes of the password
	Passes uint32 `json:"passes"`
	Memory uint32 `json:"memory"`           // KiB
	Factor []byte `json:"factor,omitempty"` // the secret shared with their telephone
	PasswordInfo
}

// PasswordInfo is what officers may know of theirs: when it was set, and who gave the link by
// which it was. By is nobody where they changed it themselves, or the link came from the
// command line.
type PasswordInfo struct {
	Since time.Time `json:"since"`
	By    Identity  `json:"by,omitzero"`
}

// PasswordInfo tells an officer of their password; ErrUnauthenticated for who has none.
func (a *Access) PasswordInfo(ctx context.Context, who Identity) (PasswordInfo, error) {
	var kept account
	err := a.readNote(ctx, accountKind, who.District, who.Officer, &kept)
	return kept.PasswordInfo, err
}

// cost is what OWASP recommends for argon2id, in its form with the least memory: 19 MiB.
var cost = account{Passes: 2, Memory: 19 * 1024}

// deriveKey derives what is kept of a password. Letters are composed first: keyboards differ.
func (a *Access) deriveKey(ctx context.Context, c *account, password string) ([]byte, error) {
	select {
	case a.hashSlots <- struct{}{}: // so that a crowd at the door takes time, not memory
		defer func() { <-a.hashSlots }()
		return argon2.IDKey([]byte(norm.NFC.String(password)), c.Salt, c.Passes, c.Memory, 1, 32), nil
	case <-ctx.Done():
		return nil, &engine.Error{Kind: engine.ErrUnavailable, Message: text("đang có quá nhiều người đăng nhập", "too many sign in at once"), Hint: text("thử lại", "try again"), Err: ctx.Err()}
	}
}

// Credentials is what somebody types to sign in.
type Credentials struct {
	District string // "" where the login is known in one district only
	Login    string // that of the district's file, or the officer's id
	Password string
	Code     string // of the second factor; "" for who has none
	Address  string // the address that they come from, by which guessing is slowed down
}

// Credentials signs somebody in and returns the secret for their cookie. An unknown person, a
// wrong password and a wrong code get one answer, ErrUnauthenticated, after the same time. Who has
// the right password, but lacks the second factor that their post asks for, is ErrDenied.
func (a *Access) SignIn(ctx context.Context, in Credentials) (secret string, who Identity, err error) {
	who, _, err = a.verify(ctx, in)
	if err != nil {
		return "", Identity{}, err
	}
	return a.StartPasswordSession(ctx, who)
}

// StartPasswordSession is [Access.Admit] for an officer who has just set or proven their
// password. Without a second factor, the session ends once their post asks for one.
func (a *Access) StartPasswordSession(ctx context.Context, who Identity) (secret string, _ Identity, err error) {
	var kept account
	if err := a.readNote(ctx, accountKind, who.District, who.Officer, &kept); err != nil {
		return "", Identity{}, err
	}
	return a.startSession(ctx, who.District, who.Officer, kept.Factor == nil)
}

// verify returns who it is and how they proved it, unless too many attempts failed.
func (a *Access) verify(ctx context.Context, in Credentials) (who Identity, by account, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return who, by, err
	}
	called, from := in.District+"/"+in.Login, addressKey(in.Address)
	tries := map[string]rate{from + " " + called: perLoginAndAddress, from: perAddress, called: perLogin}
	if len(in.Login) > 200 || len(in.Password) > maxPasswordBytes {
		return who, by, errBadCredentials()
	}
	if !a.limiter.take(now, tries) {
		return who, by, errTooManyAttempts()
	}
	who, by, err = a.checkCredentials(ctx, in, now)
	if errors.Is(err, ErrUnauthenticated) {
		return Identity{}, account{}, errBadCredentials()
	}
	a.limiter.refund(now, tries)
	return who, by, err
}

// checkCredentials returns who it is, if password and code are theirs.
func (a *Access) checkCredentials(ctx context.Context, in Credentials, now time.Time) (who Identity, kept account, err error) {
	who, err = a.FindByLogin(ctx, in.District, in.Login)
	if errors.Is(err, ErrUnauthenticated) {
		who, err = a.findOfficer(ctx, in.District, func(id string, p organisation.Person) bool { return p.Login == "" && id == in.Login })
	}
	if err != nil && !errors.Is(err, ErrUnauthenticated) {
		return who, kept, err
	}
	kept = cost
	if err == nil {
		if err := a.readNote(ctx, accountKind, who.District, who.Officer, &kept); err != nil && !errors.Is(err, ErrUnauthenticated) {
			return who, kept, err
		}
	}
	key, err := a.deriveKey(ctx, &kept, in.Password)
	if err != nil || !hmac.Equal(key, kept.Key) {
		return who, kept, cmp.Or(err, errUnauthenticated())
	}
	if kept.Factor == nil {
		needs, err := a.needsFactor(ctx, who)
		if err == nil && needs {
			err = &engine.Error{Kind: ErrDenied, Message: text("vị trí này cần mã xác thực trên điện thoại, và chưa cài đặt", "this post asks for a code from a telephone, and none was set up"), Hint: text("xin quản trị viên liên kết đặt mật khẩu mới", "ask an administrator for a new link to set a password")}
		}
		return who, kept, err
	}
	step := matchStep(kept.Factor, in.Code, now)
	if step == 0 {
		return who, kept, errUnauthenticated()
	}
	used := grant{Officer: who.Officer, district: who.District, name: hash(who.Officer + " " + strconv.FormatInt(step, 10))}
	if _, err := a.loadGrant(ctx, seenKind, who.District, used.name); !errors.Is(err, ErrUnauthenticated) {
		return who, kept, errors.Join(err, errUnauthenticated()) // a code is good once
	}
	_, err = a.saveGrant(ctx, seenKind, used, 4*factorStep)
	return who, kept, err
}

func errTooManyAttempts() error {
	return &engine.Error{Kind: ErrTooManyAttempts, Message: text("đã nhập sai quá nhiều lần", "too many attempts failed"), Hint: text("chờ một phút rồi thử lại", "wait a minute, then try again")}
}

func errBadCredentials() error {
	return &engine.Error{Kind: ErrUnauthenticated, Message: text("tên đăng nhập, mật khẩu hoặc mã xác thực không đúng", "login, password or code is wrong")}
}

// invitationLife is for how long a password can be set by an invitation.
const invitationLife = 3 * 24 * time.Hour

// Invite lets an officer set a password, by a secret that is good once, for three days.
// Until they do, their old password holds; an invitation given before does not. by is who
// gives it, nobody for whoever keeps the store.
func (a *Access) Invite(ctx context.Context, district, officer string, by Identity) (secret string, until time.Time, err error) {
	secret, g, err := a.issue(ctx, invitationKind, grant{district: district, Officer: officer, By: by}, invitationLife)
	if err == nil {
		err = a.deleteGrants(ctx, invitationKind, district, func(old *grant) bool { return old.Officer == officer && old.name != g.name })
	}
	if err != nil {
		return "", until, err
	}
	return secret, g.Expires, nil
}

// Invitation is what an officer is shown who sets a password.
type Invitation struct {
	Identity
	// FactorURL tells an application on their telephone the secret of the second factor, as
	// an otpauth address. Needed: their post asks for it.
	FactorURL   string
	NeedsFactor bool

	by Identity
}

// Invitation tells whom an invitation is for; ErrUnauthenticated for nobody.
func (a *Access) Invitation(ctx context.Context, secret string) (Invitation, error) {
	g, err := a.authenticate(ctx, invitationKind, secret)
	if err != nil {
		return Invitation{}, err
	}
	who := Identity{District: g.district, Officer: g.Officer}
	needed, err := a.needsFactor(ctx, who)
	return Invitation{Identity: who, FactorURL: factorURL(deriveFactor(secret), who), NeedsFactor: needed, by: g.By}, err
}

// SetPassword uses an invitation up. With a code, the second factor is set up, too; it
// must be where the post asks for it. Whoever was signed in as this officer is signed in
// no more. If there was a password before, the officer's tokens end as well: whoever had
// it may have made them. What is wrong with the password or the code is an ErrInvalid, and
// can be tried again.
func (a *Access) SetPassword(ctx context.Context, secret, password, code string) (Identity, error) {
	in, err := a.Invitation(ctx, secret)
	if err != nil {
		return Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return Identity{}, err
	}
	if err := checkStrength(password); err != nil {
		return Identity{}, err
	}
	var factor []byte
	if code != "" || in.NeedsFactor {
		factor = deriveFactor(secret)
		if matchStep(factor, code, now) == 0 {
			return Identity{}, &engine.Error{Kind: engine.ErrInvalid, Message: text("mã xác thực không đúng", "the code is wrong"), Hint: text("quét lại hình bằng ứng dụng xác thực; kiểm tra giờ trên điện thoại", "scan the picture with an authenticator application; look at the telephone's clock")}
		}
	}
	err = a.readNote(ctx, accountKind, in.District, in.Officer, new(account))
	if err == nil {
		err = a.deleteGrants(ctx, tokenKind, in.District, func(g *grant) bool { return g.Officer == in.Officer })
	}
	if err != nil && !errors.Is(err, ErrUnauthenticated) {
		return Identity{}, err
	}
	return in.Identity, a.saveAccount(ctx, in.Identity, password, account{Factor: factor, PasswordInfo: PasswordInfo{now, in.by}})
}

// ChangePassword gives an officer another password, who proves with the present one and the
// code of their second factor that they could sign in now; in.Login is not regarded. The
// second factor stays, and so do their tokens. Whoever was signed in as them is signed in no
// more. What is wrong with a password or the code is an ErrInvalid, and so is the present
// password as the new one.
func (a *Access) ChangePassword(ctx context.Context, who Identity, in Credentials, password string) error {
	if err := checkStrength(password); err != nil {
		return err
	}
	if password == in.Password {
		return &engine.Error{Kind: engine.ErrInvalid, Message: text("mật khẩu mới phải khác mật khẩu hiện tại", "the new password must differ from the present one")}
	}
	names, err := a.engine.Names(ctx, who.District)
	if err != nil {
		return err
	}
	in.District, in.Login = who.District, cmp.Or(names.Officers[who.Officer].Login, who.Officer)
	_, by, err := a.verify(ctx, in)
	if errors.Is(err, ErrUnauthenticated) {
		return &engine.Error{Kind: engine.ErrInvalid, Message: text("mật khẩu hiện tại hoặc mã xác thực không đúng", "the present password or the code is wrong")}
	}
	if err != nil {
		return err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return err
	}
	return a.saveAccount(ctx, who, password, account{Factor: by.Factor, PasswordInfo: PasswordInfo{Since: now}})
}

// saveAccount completes and keeps an account, and ends what its officer was let in by.
func (a *Access) saveAccount(ctx context.Context, who Identity, password string, kept account) (err error) {
	kept.Passes, kept.Memory, kept.Salt = cost.Passes, cost.Memory, make([]byte, 16)
	rand.Read(kept.Salt) // never fails
	if kept.Key, err = a.deriveKey(ctx, &kept, password); err != nil {
		return err
	}
	theirs := func(g *grant) bool { return g.Officer == who.Officer }
	if err := a.deleteGrants(ctx, invitationKind, who.District, theirs); err != nil {
		return err
	}
	if err := a.writeNote(ctx, accountKind, who.District, who.Officer, kept); err != nil {
		return err
	}
	return a.deleteGrants(ctx, sessionKind, who.District, theirs)
}

// A password has at least so many characters, and at most so many bytes.
const (
	minPasswordRunes = 12
	maxPasswordBytes = 1000
)

// checkStrength says what is wrong with a password: length counts, not what kinds of letters it is
// made of.
func checkStrength(password string) error {
	different := map[rune]bool{}
	for _, r := range password {
		different[r] = true
	}
	if utf8.RuneCountInString(password) >= minPasswordRunes && len(password) <= maxPasswordBytes && len(different) > 4 {
		return nil
	}
	return &engine.Error{Kind: engine.ErrInvalid, Message: text("mật khẩu cần ít nhất 12 ký tự, không chỉ lặp lại", "a password has at least 12 characters, and not the same few again and again"), Hint: text("dùng vài từ không liên quan với nhau", "take a few words that have nothing to do with each other")}
}
