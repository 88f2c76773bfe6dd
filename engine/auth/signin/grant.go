package signin

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// grant is the stored form of a token, a session or an invitation.
type grant struct {
	Officer string        `json:"officer"`
	Created time.Time     `json:"made"`
	Expires time.Time     `json:"until"`
	By      view.Identity `json:"by,omitzero"` // who issued a token or an invitation; zero for the command line
	// PasswordOnly marks a session that started without a second factor, or a token whose officer
	// made it when their post required none.
	PasswordOnly bool `json:"password_only,omitempty"`
	// Epoch is the district's epoch when the grant was issued. Only a token is valid in a later one.
	Epoch string `json:"epoch,omitempty"`
	// Service is set, in place of Officer, for the token of a service.
	Service *view.Service `json:"service,omitempty"`

	// district and name are the key of the stored item. The name of a token, a session or an
	// invitation is the hash of its secret.
	district, name string
}

// id returns the start of the grant's name, by which lists and the register refer to it.
func (g *grant) id() string { return g.name[:idLength] }

// identity returns as whom a grant lets somebody in.
func (g *grant) identity() view.Identity {
	who := view.Identity{District: g.district, Officer: g.Officer}
	if g.Service == nil {
		return who
	}

	who.Service = new(*g.Service)
	// A service that names no place at all would act for applicants everywhere.
	if !g.isOfProvince() {
		who.Service.District = g.district
	}
	return who
}

// isOfProvince reports whether a grant is the token of a service that covers a province. Its district only keeps it.
func (g *grant) isOfProvince() bool { return g.Service != nil && g.Service.Province != "" }

// hasHolder reports whether the officer of a grant has served since it was issued or, for a service,
// whether its district still stands alone. The token of a province outlasts a merger of the district that keeps it.
func (g *grant) hasHolder(roster Roster) bool {
	if g.Service != nil {
		return roster.Organisation != nil && (roster.Organisation.ContinuedBy() == "" || g.isOfProvince())
	}
	return roster.HasServedSince(g.Officer, g.Created)
}

// listGrants returns the grants of a table in the lineage of a district, including expired ones. A grant stays under
// the district that issued it after a merger, so the merged districts are read too.
func (a *Access) listGrants(ctx context.Context, table kv.Table, district string) ([]grant, error) {
	lineage, err := a.lineageDistricts(ctx, district)
	if err != nil {
		return nil, err
	}

	var all []grant
	for _, member := range lineage {
		stored, err := kv.All[grant](ctx, a.items, table, member)
		if err != nil {
			return nil, explainUnreadable(err)
		}
		for _, item := range stored {
			g := item.Value
			g.district = item.District
			g.name = item.Name
			all = append(all, g)
		}
	}
	return all, nil
}

// issue stores g under the hash of a new secret, and returns the secret and the grant as it was stored. A grant for a
// district that was continued goes to the continuing one. issue also deletes the lineage's expired grants in that
// table. The register records a token or an invitation first.
func (a *Access) issue(ctx context.Context, table kv.Table, g grant, lifetime time.Duration) (string, grant, error) {
	var random [32]byte
	rand.Read(random[:]) // never fails
	return a.issueWith(ctx, table, g, lifetime, random)
}

// issueWith is issue for a caller that chooses the random part of the secret. The first set-up derives that part from
// its link, instead of drawing it.
func (a *Access) issueWith(
	ctx context.Context, table kv.Table, issued grant, lifetime time.Duration, random [32]byte,
) (secret string, _ grant, err error) {
	lineage, err := a.lineageDistricts(ctx, issued.district)
	if err != nil {
		return "", grant{}, err
	}
	district := lineage[0]
	issued.district = district

	now, err := a.engine.Now(ctx)
	if err != nil {
		return "", grant{}, err
	}
	roster, err := a.roster(ctx, district)
	if err != nil {
		return "", grant{}, err
	}
	// A service holds no post. For an officer, "since now" asks only whether they have a post at present.
	if issued.Service == nil && !roster.HasServedSince(issued.Officer, now) {
		// An unknown district has the zero roster, and so no title.
		title := cmp.Or(roster.Title, i18n.Verbatim(district))
		return "", grant{}, &errs.Error{
			Kind:    errs.ErrNotFound,
			Message: i18n.T("«%s» has no post in %s", issued.Officer, title),
			Noun:    errs.NounOfficer,
		}
	}

	secret = secretOf(table, district, random)
	issued.name = hash(secret)
	issued.Epoch = roster.Epoch

	// A token or an invitation can be handed to somebody else, so the register shows who issued it. The record comes
	// first, so that none works that the register does not show. A session starts with every sign-in, and recording it
	// would add each sign-in to the register for good.
	if table != kv.Session {
		if err := a.recordGrant(ctx, table, &issued, now.Add(lifetime)); err != nil {
			return "", grant{}, err
		}
	}
	issued, err = a.saveGrant(ctx, table, issued, lifetime)
	if err != nil {
		return "", grant{}, err
	}

	// Expired grants stay stored, so each issue clears out those of its table. If that fails, the error is returned
	// although the new grant is stored.
	isExpired := func(old *grant) bool { return !issued.Created.Before(old.Expires) }
	if err := a.deleteGrants(ctx, table, district, isExpired); err != nil {
		return "", grant{}, err
	}
	return secret, issued, nil
}

// recordGrant records a token or an invitation in the register of its district. An invitation for an officer who has
// a password is recorded as a reset.
func (a *Access) recordGrant(ctx context.Context, table kv.Table, g *grant, until time.Time) error {
	credential := core.Credential{
		IsInvitation: table == kv.Invitation,
		ID:           g.id(),
		For:          g.identity(),
		By:           g.By,
		Until:        until,
	}

	if credential.IsInvitation {
		switch _, err := a.loadCredentials(ctx, g.identity()); {
		case err == nil:
			credential.IsReset = true
		case !errors.Is(err, errs.ErrUnauthenticated):
			return err
		}
	}
	return a.host.RecordCredential(ctx, credential)
}

// saveGrant stores g, valid for life from now.
func (a *Access) saveGrant(ctx context.Context, table kv.Table, g grant, lifetime time.Duration) (grant, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return grant{}, err
	}

	g.Created = now
	g.Expires = now.Add(lifetime)
	if err := table.Put(ctx, a.items, g.district, g.name, g); err != nil {
		return grant{}, err
	}
	return g, nil
}

// deleteGrants deletes the matching grants of a table in the lineage of a district.
func (a *Access) deleteGrants(ctx context.Context, table kv.Table, district string, match func(*grant) bool) error {
	all, err := a.listGrants(ctx, table, district)
	if err != nil {
		return err
	}

	namesByDistrict := map[string][]string{}
	for _, g := range all {
		if match(&g) {
			namesByDistrict[g.district] = append(namesByDistrict[g.district], g.name)
		}
	}

	for district, names := range namesByDistrict {
		if err := table.Delete(ctx, a.items, district, names...); err != nil {
			return err
		}
	}
	return nil
}

// secretOf returns the district, a dot and 256 random bits. An invitation is typed from paper and lasts three
// days, so it has 100 bits, in five groups of letters and digits that do not look alike.
func secretOf(table kv.Table, district string, random [32]byte) string {
	if table != kv.Invitation {
		return district + "." + base64.RawURLEncoding.EncodeToString(random[:])
	}

	typed := base32.NewEncoding("23456789abcdefghijkmnpqrstuvwxyz").EncodeToString(random[:])
	groups := []string{typed[:4], typed[4:8], typed[8:12], typed[12:16], typed[16:20]}
	return district + "." + strings.Join(groups, "-")
}

// secretPattern matches the results of secretOf.
var secretPattern = regexp.MustCompile(`^[a-z0-9]+([-_][a-z0-9]+)*\.([A-Za-z0-9_-]{43}|[a-z2-9-]{24})$`)

// authenticate returns the grant of a secret. It returns ErrUnauthenticated if the secret is malformed, if the grant is
// missing or expired, if it is no token and its Epoch is not the roster's, or if it has lost its holder: see hasHolder.
// So a grant does not revive when the id of an officer who has left is given to someone else.
func (a *Access) authenticate(ctx context.Context, table kv.Table, secret string) (grant, error) {
	// Anybody can send a secret, and its first part is used as the name of a district, so its form is checked before
	// the store is asked.
	if !secretPattern.MatchString(secret) {
		return grant{}, errUnauthenticated()
	}
	district, _, _ := strings.Cut(secret, ".")

	// Fail at once if the district's machine is down, instead of waiting for the store's timeouts.
	if err := a.host.Node.Health.CheckAnswering(district); err != nil {
		return grant{}, errmap.Wrap(err)
	}

	g, err := a.loadGrant(ctx, table, district, hash(secret))
	if err != nil {
		return grant{}, err
	}
	roster, err := a.roster(ctx, district)
	if err != nil {
		return grant{}, err
	}

	// A restore may bring back grants that had been ended, so it changes the roster's epoch, which ends sessions and
	// invitations. A token is kept, so that its program works again once the database is approved; checkToken tests its
	// epoch.
	isEndedByEpoch := g.Epoch != roster.Epoch && table != kv.Token
	if !g.hasHolder(roster) || isEndedByEpoch {
		return grant{}, errUnauthenticated()
	}
	return g, nil
}

// loadGrant returns a grant by name, or ErrUnauthenticated if it is missing or expired.
func (a *Access) loadGrant(ctx context.Context, table kv.Table, district, name string) (grant, error) {
	g, err := load[grant](ctx, a, table, district, name)
	if err != nil {
		return grant{}, err
	}
	g.district = district
	g.name = name

	now, err := a.engine.Now(ctx)
	if err != nil {
		return grant{}, err
	}
	if !now.Before(g.Expires) {
		return grant{}, errUnauthenticated()
	}
	return g, nil
}

// load returns the value of an item, or ErrUnauthenticated if it is missing.
func load[T any](ctx context.Context, a *Access, table kv.Table, district, name string) (T, error) {
	var zero T
	stored, err := table.Bytes(ctx, a.items, district, name)
	if err != nil {
		return zero, err
	}
	if stored == nil {
		return zero, errUnauthenticated()
	}

	item := table.Item("", stored) // without the name, which an error must not reveal
	item.District = district
	value, err := kv.Decode[T](item)
	return value, explainUnreadable(err)
}

func hash(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// explainUnreadable turns the error for an item that cannot be decoded into an error of the engine.
// It returns any other error as it is.
func explainUnreadable(err error) error {
	corrupt, ok := err.(*store.CorruptError) //nolint:errorlint // the engine has already wrapped those of the store
	if !ok {
		return err
	}
	return &errs.Error{
		Kind:    errs.ErrCorrupt,
		Message: i18n.T("the sign-in data of «%s» cannot be read", corrupt.District),
		Err:     err,
	}
}

// AuthenticateSession returns the officer of a session cookie, or ErrUnauthenticated. It postpones the idle timeout
// once more than an eighth of that has passed.
func (a *Access) AuthenticateSession(ctx context.Context, secret string) (view.Identity, error) {
	who, activity, err := a.loadSession(ctx, secret)
	if err != nil {
		return view.Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return view.Identity{}, err
	}

	// Recent activity is not recorded again, which avoids a write on every request.
	if now.Sub(activity.Created) > a.config.Idle/8 {
		if err := a.recordActivity(ctx, activity); err != nil {
			return view.Identity{}, err
		}
	}
	return who, nil
}

// recordActivity postpones the idle timeout of a session. Its activity is an item of its own, so that a write racing
// with a sign-out cannot revive the session.
func (a *Access) recordActivity(ctx context.Context, activity grant) error {
	ctx, cancel := context.WithTimeout(ctx, activityTimeout)
	defer cancel()

	_, err := a.saveGrant(ctx, kv.Seen, activity, a.config.Idle)
	if errors.Is(err, errs.ErrUnavailable) {
		return nil // pages can be read while nothing can be written; the next request tries again
	}
	return err
}

// activityTimeout is how long a request waits for the record of its session's activity.
const activityTimeout = time.Second

// PeekSession is AuthenticateSession for requests that a page sends by itself. It does not
// postpone the idle timeout.
func (a *Access) PeekSession(ctx context.Context, secret string) (view.Identity, error) {
	who, _, err := a.loadSession(ctx, secret)
	return who, err
}

// loadSession returns the officer of a live session, and its last activity.
func (a *Access) loadSession(ctx context.Context, secret string) (who view.Identity, activity grant, err error) {
	session, err := a.authenticate(ctx, kv.Session, secret)
	if err != nil {
		return view.Identity{}, grant{}, err
	}

	// The activity is stored under the session's name, and expires with the idle timeout.
	activity, err = a.loadGrant(ctx, kv.Seen, session.district, session.name)
	if err != nil {
		return view.Identity{}, grant{}, err
	}
	if err := a.checkFactor(ctx, &session); err != nil {
		return view.Identity{}, grant{}, err
	}

	who = view.Identity{District: session.district, Officer: session.Officer, Channel: auth.SignedIn}
	return who, activity, nil
}

// checkFactor returns ErrUnauthenticated for a grant that a password alone has earned, if its
// officer now has a post that requires a second factor.
func (a *Access) checkFactor(ctx context.Context, g *grant) error {
	if !g.PasswordOnly {
		return nil
	}

	needsFactor, err := a.needsFactor(ctx, view.Identity{District: g.district, Officer: g.Officer})
	if err != nil {
		return err
	}
	if needsFactor {
		return errUnauthenticated()
	}
	return nil
}

// StartSession starts a session without checking credentials, and returns the secret for its
// cookie. It is for officers whom an identity provider has authenticated, and for the demo.
func (a *Access) StartSession(
	ctx context.Context, district, officer string,
) (secret string, who view.Identity, err error) {
	return a.startSession(ctx, grant{district: district, Officer: officer})
}

// startSession stores a session and its first activity, and returns the secret for its cookie.
func (a *Access) startSession(ctx context.Context, session grant) (secret string, who view.Identity, err error) {
	secret, issued, err := a.issue(ctx, kv.Session, session, a.config.Session)
	if err != nil {
		return "", view.Identity{}, err
	}
	if _, err := a.saveGrant(ctx, kv.Seen, issued, a.config.Idle); err != nil {
		return "", view.Identity{}, err
	}

	// issue has deleted the expired sessions, but not the expired activity and used codes.
	isExpired := func(old *grant) bool { return issued.Created.After(old.Expires) }
	if err := a.deleteGrants(ctx, kv.Seen, session.district, isExpired); err != nil {
		return "", view.Identity{}, err
	}
	return secret, view.Identity{District: issued.district, Officer: issued.Officer, Channel: auth.SignedIn}, nil
}

// SignOut ends a session. It is not an error if the session has already ended.
func (a *Access) SignOut(ctx context.Context, secret string) error {
	session, err := a.authenticate(ctx, kv.Session, secret)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}
	return a.deleteGrants(ctx, kv.Session, session.district, func(g *grant) bool { return g.name == session.name })
}

// AuthenticateToken returns the officer or the service of a bearer token, or ErrUnauthenticated or
// [ErrUnapproved]. For a service, the caller adds whom it acts for; the engine checks whether it may.
func (a *Access) AuthenticateToken(ctx context.Context, secret string) (view.Identity, error) {
	token, err := a.authenticate(ctx, kv.Token, secret)
	if err != nil {
		return view.Identity{}, err
	}
	if err := a.checkToken(ctx, &token); err != nil {
		return view.Identity{}, err
	}

	who := token.identity()
	who.Channel = auth.WithToken
	return who, nil
}

// checkToken returns ErrUnauthenticated if the issuer of a service's token has lost the right, if a token was earned by
// a password alone and its officer now needs a second factor, if its epoch is unknown here, or if its district has
// left. Otherwise it returns ErrUnapproved while the district awaits approval. It does not check the expiry or the
// holder's post.
func (a *Access) checkToken(ctx context.Context, token *grant) error {
	state, err := a.host.Districts.ConfigLog(ctx, token.district)
	if err != nil {
		return err
	}
	// This fails once the district has moved to another database. It also fails for an epoch that its register does not
	// have: such a token was issued in a history that this database lacks, so the register does not show it.
	if !state.KeepsTokens(token.Epoch) {
		return errUnauthenticated()
	}

	// A service has no second factor. Its token depends instead on the administrator who issued it and saw its secret.
	if token.Service != nil {
		err = a.checkIssuer(ctx, token)
	} else {
		err = a.checkFactor(ctx, token)
	}
	if err != nil {
		return err
	}

	// This comes last, because it tells the program to keep its token.
	if state.AwaitsApproval() {
		return &errs.Error{
			Kind:    ErrUnapproved,
			Message: i18n.T("the database was restored or relocated, and no administrator has approved it yet"),
			Hint:    i18n.T("keep the token, and try again later"),
		}
	}
	return nil
}
