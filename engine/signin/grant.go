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
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// grant is the stored form of an expiring credential: an API token, a browser session or an invitation. The type is
// also reused for other expiring records, such as a session's last activity.
type grant struct {
	Officer string        `json:"officer"`
	Created time.Time     `json:"made"`
	Expires time.Time     `json:"until"`
	By      view.Identity `json:"by,omitzero"` // who issued the token or invitation; zero for the command line
	// PasswordOnly is true for a session that was started with a password alone, or a token created by an officer who
	// needed no second factor. The session or token is rejected for as long as its officer holds a post that requires
	// two-factor authentication.
	PasswordOnly bool `json:"password_only,omitempty"`
	// IsSetup is true for the invitation of an installation's first administrator. The server may have written it to a
	// log, so it works only until anybody has a password.
	IsSetup bool `json:"setup,omitempty"`
	// Epoch identifies the generation of the database in which the credential was issued. Each restore begins a new
	// epoch, which invalidates sessions and invitations, but not API tokens.
	Epoch string `json:"epoch,omitempty"`
	// LoginRecord and IssuerLoginRecord are the positions of the configuration records that had last changed the logins
	// of Officer and By, or 0; see [Access.checkLogins].
	LoginRecord       int64 `json:"login_record,omitempty"`
	IssuerLoginRecord int64 `json:"issuer_login_record,omitempty"`
	// Service is set instead of Officer if the token belongs to an external program, such as a portal.
	Service *view.Service `json:"service,omitempty"`

	// district and name form the storage key. For a token, session or invitation, name is the hash of the secret.
	district, name string
}

// id returns the short public ID that identifies the token or invitation in lists and in the configuration log. The ID
// is a prefix of the secret's hash.
func (g *grant) id() string { return g.name[:apicall.CredentialIDLength] }

// identity returns the officer or the service that the credential authenticates.
func (g *grant) identity() view.Identity {
	who := view.Identity{District: g.district, Officer: g.Officer}
	if g.Service == nil {
		return who
	}

	who.Service = new(*g.Service)
	// Restrict the service to the token's district, unless the token is for a whole province. A service with neither
	// restriction could act for applicants everywhere.
	if !g.isOfProvince() {
		who.Service.District = g.district
	}
	return who
}

// isOfProvince reports whether g is a service's API token that is valid throughout a province. For such a token,
// g.district only says where the token is stored.
func (g *grant) isOfProvince() bool { return g.Service != nil && g.Service.Province != "" }

// hasHolder reports whether the owner of a credential is still entitled to use it. The roster must be the staff list of
// g.district.
//
// An officer must have been on the staff without a break since the credential was issued. The token of a service stops
// working if its district is merged into another. A token for a whole province survives such a merger.
func (g *grant) hasHolder(roster Roster) bool {
	if g.Service != nil {
		return roster.Organisation != nil && (roster.Organisation.ContinuedBy() == "" || g.isOfProvince())
	}
	return roster.HasServedSince(g.Officer, g.Created)
}

// listGrants returns all of a district's credentials of one kind, including expired credentials. The table parameter
// selects the kind, such as kv.Token. Districts that were merged with this district are included, because a credential
// stays stored under the district that issued it.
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

// issue creates an API token, a session or an invitation, as selected by table. It generates a random secret, stores g
// under the secret's hash, and returns the secret and the stored value. If g.district has been merged into another
// district, the credential is issued in that other district.
//
// Tokens and invitations are also recorded in the district's configuration log. As a side effect, issue deletes the
// district's expired credentials of the same kind.
func (a *Access) issue(ctx context.Context, table kv.Table, g grant, lifetime time.Duration) (string, grant, error) {
	var random [32]byte
	rand.Read(random[:]) // never fails
	return a.issueWith(ctx, table, g, lifetime, random)
}

// issueWith creates a credential as [Access.issue] does, but the caller supplies the random bytes of the secret.
// [Access.SetUp] needs this so that a retried request can compute the same secret again.
//
// If issued.district has been merged into another district, the credential is issued in that successor, which
// lineageDistricts lists first.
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
	// An officer must be on the staff now. A service is not on the staff, so skip the check for it.
	if issued.Service == nil && !roster.HasServedSince(issued.Officer, now) {
		// An unknown district has an empty roster, so fall back to its ID.
		title := cmp.Or(roster.Title, i18n.Verbatim(district))
		return "", grant{}, &errs.Error{
			Kind:    errs.ErrNotFound,
			Message: i18n.T("the officer “%s” has no post in %s", issued.Officer, title),
			Noun:    errs.NounOfficer,
		}
	}

	issuerRoster, err := a.roster(ctx, issued.By.District)
	if err != nil {
		return "", grant{}, err
	}
	issued.LoginRecord = roster.pinLogin(ctx, issued.Officer)
	issued.IssuerLoginRecord = issuerRoster.pinLogin(ctx, issued.By.Officer)

	secret = secretOf(table, district, random)
	issued.name = hash(secret)
	issued.Epoch = roster.Epoch

	// A token or an invitation can be handed to somebody else, so record who issued it in the configuration log. Do
	// that first, so that no unrecorded credential ever works. Sessions are not recorded, because every sign-in would
	// then stay in the log for ever.
	if table != kv.Session {
		if err := a.recordGrant(ctx, table, &issued, now.Add(lifetime)); err != nil {
			return "", grant{}, err
		}
	}
	issued, err = a.saveGrant(ctx, table, issued, lifetime)
	if err != nil {
		return "", grant{}, err
	}

	// Take the opportunity to delete expired credentials. If that fails, the error is returned although the new
	// credential has been stored.
	isExpired := func(old *grant) bool { return !issued.Created.Before(old.Expires) }
	if err := a.deleteGrants(ctx, table, district, isExpired); err != nil {
		return "", grant{}, err
	}
	return secret, issued, nil
}

// recordGrant records in the district's configuration log that an API token or an invitation was issued, and when it
// expires. An invitation is a link for setting a password. If the officer already has a password, the invitation is
// recorded as a password reset.
func (a *Access) recordGrant(ctx context.Context, table kv.Table, g *grant, until time.Time) error {
	credential := apicall.Credential{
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

// saveGrant sets g.Created to the current time and g.Expires to the end of the given lifetime, stores g in table, and
// returns the stored value.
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

// deleteGrants deletes the stored credentials in table for which match returns true. It covers the given district and
// the districts that were merged with it.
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

// secretOf formats the secret of a new credential as the district ID, a dot and the encoded random bytes. The secret of
// an API token or a session has all 256 bits.
//
// An invitation may be typed from paper, and lasts only days. Its secret therefore has only 100 bits, and avoids
// characters that look alike, as in "borough.7kqm-x3fa-9hwc-2ntd-p5ze".
func secretOf(table kv.Table, district string, random [32]byte) string {
	if table != kv.Invitation {
		return district + "." + base64.RawURLEncoding.EncodeToString(random[:])
	}

	typed := base32.NewEncoding("23456789abcdefghijkmnpqrstuvwxyz").EncodeToString(random[:])
	groups := []string{typed[:4], typed[4:8], typed[8:12], typed[12:16], typed[16:20]}
	return district + "." + strings.Join(groups, "-")
}

// secretPattern matches the secrets that secretOf returns.
var secretPattern = regexp.MustCompile(`^[a-z0-9]+([-_][a-z0-9]+)*\.([A-Za-z0-9_-]{43}|[a-z2-9-]{24})$`)

// authenticate returns the stored credential that matches secret. The table parameter selects API tokens, sessions or
// invitations. It returns ErrUnauthenticated if:
//
//   - the secret is malformed, unknown or expired;
//   - the credential's owner has left since it was issued, even if the same officer ID is now in use again (see
//     hasHolder);
//   - the credential is a session or an invitation, and since it was issued, the database has been restored or the
//     login of its owner or issuer has changed.
//
// For a token, the caller must also call checkToken.
func (a *Access) authenticate(ctx context.Context, table kv.Table, secret string) (grant, error) {
	// Validate the format before querying the store, because the secret is untrusted input and its first part is used
	// as a district ID.
	if !secretPattern.MatchString(secret) {
		return grant{}, errUnauthenticated()
	}
	district, _, _ := strings.Cut(secret, ".")

	// Fail at once if the district's database server is down, instead of waiting for a timeout.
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

	// A restore may bring back credentials that had been revoked. So each restore starts a new epoch of the database,
	// and sessions and invitations from other epochs are invalid. Tokens are exempt, because the approval of the restore
	// revokes those that it does not name; checkToken checks their epoch.
	isEndedByEpoch := g.Epoch != roster.Epoch && table != kv.Token
	if !g.hasHolder(roster) || isEndedByEpoch {
		return grant{}, errUnauthenticated()
	}
	if table == kv.Token { // checkToken checks the logins
		return g, nil
	}
	return g, a.checkLogins(ctx, &g)
}

// loadGrant reads the credential that is stored under the given district and name. It returns ErrUnauthenticated if the
// credential does not exist or has expired.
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

// load reads and decodes one stored sign-in record, such as a session or a password hash. It returns ErrUnauthenticated
// if the record does not exist.
func load[T any](ctx context.Context, a *Access, table kv.Table, district, name string) (T, error) {
	var zero T
	stored, err := table.Bytes(ctx, a.items, district, name)
	if err != nil {
		return zero, err
	}
	if stored == nil {
		return zero, errUnauthenticated()
	}

	item := table.Item("", stored) // omit the name, so that a decoding error does not reveal it
	item.District = district
	value, err := kv.Decode[T](item)
	return value, explainUnreadable(err)
}

func hash(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// explainUnreadable converts an error from decoding a stored sign-in record into an errs.ErrCorrupt with a message for
// users. Any other error, or nil, is returned unchanged.
func explainUnreadable(err error) error {
	corrupt, ok := err.(*store.CorruptError) //nolint:errorlint // the engine has already wrapped those of the store
	if !ok {
		return err
	}
	return &errs.Error{
		Kind:    errs.ErrCorrupt,
		Message: i18n.T("the sign-in data of “%s” cannot be read", corrupt.District),
		Err:     err,
	}
}

// AuthenticateSession checks the secret from a session cookie, and returns the signed-in officer. It returns
// ErrUnauthenticated if the session is unknown or has ended.
//
// The call counts as activity, and so postpones the session's idle timeout. To save writes, activity is recorded only
// if the previous record is older than an eighth of [Config.Idle].
func (a *Access) AuthenticateSession(ctx context.Context, secret string) (view.Identity, error) {
	who, activity, err := a.loadSession(ctx, secret)
	if err != nil {
		return view.Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return view.Identity{}, err
	}

	if now.Sub(activity.Created) > a.config.Idle/8 {
		if err := a.recordActivity(ctx, activity); err != nil {
			return view.Identity{}, err
		}
	}
	return who, nil
}

// recordActivity restarts a session's idle timeout. The last activity is stored separately from the session, so that a
// write that races with a sign-out cannot bring the session back.
func (a *Access) recordActivity(ctx context.Context, activity grant) error {
	ctx, cancel := context.WithTimeout(ctx, activityTimeout)
	defer cancel()

	_, err := a.saveGrant(ctx, kv.Seen, activity, a.config.Idle)
	if errors.Is(err, errs.ErrUnavailable) {
		return nil // let the officer keep reading pages while writes fail; the next request tries again
	}
	return err
}

// activityTimeout limits how long a request waits while its session's last activity is written to the store.
const activityTimeout = time.Second

// PeekSession is like [Access.AuthenticateSession], but does not postpone the idle timeout. Use it for requests that a
// page sends automatically, such as periodic refreshes, so that an unattended page does not keep the session alive.
func (a *Access) PeekSession(ctx context.Context, secret string) (view.Identity, error) {
	who, _, err := a.loadSession(ctx, secret)
	return who, err
}

// loadSession checks the secret from a session cookie. It returns the signed-in officer and the record of the session's
// last activity, without updating that record. It returns ErrUnauthenticated if the session is invalid or has been idle
// for too long.
func (a *Access) loadSession(ctx context.Context, secret string) (who view.Identity, activity grant, err error) {
	session, err := a.authenticate(ctx, kv.Session, secret)
	if err != nil {
		return view.Identity{}, grant{}, err
	}

	// The activity record has the same name as the session, and expires at the idle timeout.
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

// checkFactor returns ErrUnauthenticated if the session or API token g was obtained with only a password, but its
// officer now needs two-factor authentication. This happens, for example, when the officer becomes the head of a unit.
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

// StartSession signs an officer in without checking any credentials, and returns the secret to put in the session
// cookie. Use it when an external identity provider has already authenticated the officer, or in the demo.
func (a *Access) StartSession(
	ctx context.Context, district, officer string,
) (secret string, who view.Identity, err error) {
	return a.startSession(ctx, grant{district: district, Officer: officer})
}

// startSession stores a new session and starts its idle timeout. It returns the secret to put in the session cookie,
// and the signed-in officer's identity.
func (a *Access) startSession(ctx context.Context, session grant) (secret string, who view.Identity, err error) {
	secret, issued, err := a.issue(ctx, kv.Session, session, a.config.Session)
	if err != nil {
		return "", view.Identity{}, err
	}
	if _, err := a.saveGrant(ctx, kv.Seen, issued, a.config.Idle); err != nil {
		return "", view.Identity{}, err
	}

	// Expired sessions were deleted when the new one was issued. Also delete the expired records in kv.Seen, which
	// holds the sessions' last activity and the second-factor codes that were already used.
	isExpired := func(old *grant) bool { return issued.Created.After(old.Expires) }
	if err := a.deleteGrants(ctx, kv.Seen, session.district, isExpired); err != nil {
		return "", view.Identity{}, err
	}
	return secret, view.Identity{District: issued.district, Officer: issued.Officer, Channel: auth.SignedIn}, nil
}

// SignOut ends the officer's session that has the given cookie secret. It is not an error if the session has already
// ended.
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

// AuthenticateToken checks a bearer token, and returns the officer or the service that owns it. It returns
// ErrUnauthenticated if the token is invalid. It returns [ErrUnapproved] if the database was restored or relocated, and
// an administrator has not approved it yet.
//
// A service may act on behalf of a person. The caller must then add that person to the returned identity, and the
// engine checks whether the service may act for them.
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

// checkToken checks that a stored API token may still be used. The caller must separately check that the token has not
// expired and that its owner has not left.
//
// It returns ErrUnauthenticated if the token is invalid, for example because its issuer is no longer an administrator
// or its officer now needs two-factor authentication. It returns ErrUnapproved if the token is valid, but the database
// was restored or relocated and no administrator has approved it yet.
func (a *Access) checkToken(ctx context.Context, token *grant) error {
	state, err := a.host.Districts.ConfigLog(ctx, token.district)
	if err != nil {
		return err
	}
	// Events such as a restore from backup divide a district's history into epochs. Reject a token from an epoch that
	// the configuration log does not list, because the log then has no record of the token. Also reject it if its
	// district was relocated to another database.
	if !state.KeepsTokens(token.Epoch) {
		return errUnauthenticated()
	}
	if err := a.checkLogins(ctx, token); err != nil {
		return err
	}

	// An officer's token depends on whether the officer now needs a second factor. A service has no second factor. Its
	// token depends instead on the administrator who issued it, because that person has seen its secret.
	if token.Service != nil {
		err = a.checkIssuer(ctx, token)
	} else {
		err = a.checkFactor(ctx, token)
	}
	if err != nil {
		return err
	}

	// Check this last. The error tells the program to keep its token and retry, which would be wrong advice for an
	// invalid token.
	if !state.AwaitsApproval() {
		return nil
	}
	message := i18n.T("the database was restored or relocated, and no administrator has approved it yet")
	if !state.IsApproved(state.LastRestore()) {
		message = i18n.Join([]i18n.Text{message, view.HeldBackNotice()}, "; ")
	}
	return &errs.Error{Kind: ErrUnapproved, Message: message, Hint: i18n.T("keep the token, and try again later")}
}
