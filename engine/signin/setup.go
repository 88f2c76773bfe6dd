package signin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
)

// setupDistrict is a placeholder district ID. It holds the records that a new installation needs before it has a real
// district, such as the link for creating the first one.
const setupDistrict = "setup"

// Time limits for [Access.SetUp], which creates the first district. A set-up must finish within setupTimeout. Meanwhile
// it holds a lease, which is a lock in the store that excludes other set-ups. If its process is killed, the lease
// expires after setupLeaseLifetime.
const (
	setupTimeout       = time.Minute
	setupLeaseLifetime = 2 * setupTimeout
)

// NewSetupLink returns the secret for a set-up link, with which somebody can create the first district of a new
// installation. The server calls it at start-up. It returns "" if the store already has a district.
//
// The link is valid for three days, on any node. All earlier links are cancelled, because they may have been written to
// a log.
func (a *Access) NewSetupLink(ctx context.Context) (secret string, err error) {
	isEmpty, err := a.host.Districts.IsEmpty(ctx)
	if err != nil {
		return "", err
	}
	if !isEmpty {
		return "", nil
	}

	// Delete the old links before saving the new one, so that at least one link survives if two nodes start together.
	if err := a.deleteSetupLinks(ctx); err != nil {
		return "", err
	}

	secret = rand.Text()
	link := grant{district: setupDistrict, name: hash(secret)}
	if _, err := a.saveGrant(ctx, kv.Setup, link, setupLifetime); err != nil {
		return "", err
	}
	return secret, nil
}

func (a *Access) deleteSetupLinks(ctx context.Context) error {
	return a.deleteGrants(ctx, kv.Setup, setupDistrict, func(*grant) bool { return true })
}

// AuthenticateSetup checks the secret of a set-up link from [Access.NewSetupLink], and returns a client with the
// operator's rights. The page that creates the first district uses the client to read the catalogue and to validate the
// district's configuration.
//
// It returns ErrUnauthenticated if the link is unknown or has expired, or if a district already exists.
func (a *Access) AuthenticateSetup(ctx context.Context, link string) (*engine.Client, error) {
	_, err := a.loadGrant(ctx, kv.Setup, setupDistrict, hash(link))
	if errors.Is(err, errs.ErrUnauthenticated) {
		return nil, errSetupLinkSpent()
	}
	if err != nil {
		return nil, err
	}

	isEmpty, err := a.host.Districts.IsEmpty(ctx)
	if err != nil {
		return nil, err
	}
	if !isEmpty {
		return nil, errSetupLinkSpent()
	}
	return a.engine.Operator(), nil
}

func errSetupLinkSpent() error {
	return &errs.Error{
		Kind:    errs.ErrUnauthenticated,
		Message: i18n.T("this set-up link has been used or has expired; only the link from the server's latest start is valid"),
		Hint:    i18n.T("if nobody has a password yet, restart the server, which then prints a new link"),
	}
}

// Setup holds the input of [Access.SetUp], which creates the first district of a new installation.
type Setup struct {
	// Link is the secret that [Access.NewSetupLink] returned.
	Link string
	// Attempt is an idempotency key: a random string of at least 16 bytes, chosen by the caller. SetUp returns an
	// invitation for the administrator to set a password. A repeated request with the same key, as after a double
	// click, gets the same invitation until it is used or expires.
	Attempt string
	// File is the configuration of the new district. Administrator is the district's first administrator, who is
	// recorded as the file's author.
	File          source.File
	Administrator view.Identity
}

// SetUp creates the first district of a new installation. The caller must have a set-up link from
// [Access.NewSetupLink], and all such links are cancelled afterwards. SetUp returns the secret of an invitation, which
// is a link for the district's administrator to set a password.
//
// If several people try to set up at once, on any servers, at most one succeeds. The others get ErrConflict or
// ErrUnauthenticated. If setup.File is invalid, SetUp returns ErrInvalid and the set-up link remains valid.
func (a *Access) SetUp(ctx context.Context, setup Setup) (invitation string, err error) {
	// The invitation's secret is derived from the set-up link and from Attempt, a random key that the caller chose. The
	// link may have been logged, so Attempt must be too long to guess.
	if len(setup.Attempt) < 16 {
		return "", &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("the id of the set-up attempt is missing or too short")}
	}

	// Run one set-up at a time in this process. After a double click, the second request then waits, and returns the
	// invitation that the first request created.
	a.settingUp.Lock()
	defer a.settingUp.Unlock()

	// Continue even if the caller cancels, because nobody could sign in to a district that was created without an
	// invitation.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), setupTimeout)
	defer cancel()

	// Detect a repeated attempt before checking the link, because the first attempt has cancelled the link.
	if earlier := a.SetupInvitation(ctx, setup.Link, setup.Attempt); earlier != "" {
		return earlier, nil
	}

	// The lease is a lock in the store that excludes set-ups on other nodes. Check the link before taking it, so that
	// strangers cannot block a set-up. Check again afterwards, because another node may have just finished a set-up.
	if _, err := a.AuthenticateSetup(ctx, setup.Link); err != nil {
		return "", err
	}
	release, err := a.leaseSetup(ctx)
	defer release()
	if err != nil {
		return "", err
	}
	operator, err := a.AuthenticateSetup(ctx, setup.Link)
	if err != nil {
		return "", err
	}

	who := setup.Administrator
	options := admin.LoadOptions{By: who.Officer}
	files := []source.File{setup.File}
	if _, err := admin.For(operator.InDistrict(who.District)).LoadDistricts(ctx, files, options); err != nil {
		return "", err
	}

	invited := grant{district: who.District, Officer: who.Officer, By: who, IsSetup: true}
	invitation, _, err = a.issueWith(ctx, kv.Invitation, invited, setupLifetime, setupRandom(setup.Link, setup.Attempt))
	if err != nil {
		return "", err
	}

	_ = a.deleteSetupLinks(ctx) // the links no longer work anyway, now that a district exists
	return invitation, nil
}

// SetupInvitation returns the result of an earlier call of [Access.SetUp]: the secret with which the first
// administrator sets a password. It lets a repeated request, as after a double click, get the same response. link and
// attempt are the Link and Attempt fields of that call's [Setup].
//
// It returns "" if there was no such call, or if the invitation has been used, has expired or cannot be read.
func (a *Access) SetupInvitation(ctx context.Context, link, attempt string) string {
	// A finished set-up leaves exactly one district. On error, titles is empty.
	titles, _ := a.engine.DistrictTitles(ctx)
	if len(titles) != 1 {
		return ""
	}
	district := slices.Collect(maps.Keys(titles))[0]

	secret := secretOf(kv.Invitation, district, setupRandom(link, attempt))
	if _, err := a.authenticate(ctx, kv.Invitation, secret); err != nil {
		return ""
	}
	return secret
}

// RenewSetupInvitation returns a new link with which the first administrator sets a password, if [Access.SetUp] has
// created a district but nobody has set a password since. The server calls it at start-up. The link is a path, to be
// appended to the server's URL, and it cancels the earlier one. It stops working once anybody has a password. In any
// other store the result is "".
func (a *Access) RenewSetupInvitation(ctx context.Context) (path string, err error) {
	districts, err := a.host.Districts.Lineages(ctx)
	if err != nil || len(districts) != 1 {
		return "", err
	}
	isOver, err := a.hasAnyPassword(ctx, districts[0])
	if err != nil || isOver {
		return "", err
	}

	invitations, err := a.listGrants(ctx, kv.Invitation, districts[0]) // includes those that have expired
	i := slices.IndexFunc(invitations, func(g grant) bool { return g.IsSetup })
	if err != nil || i < 0 {
		return "", err
	}
	secret, renewed, err := a.issue(ctx, kv.Invitation, invitations[i], setupLifetime)
	if err != nil {
		return "", err
	}
	isEarlier := func(g *grant) bool { return g.IsSetup && g.name != renewed.name }
	if err := a.deleteGrants(ctx, kv.Invitation, districts[0], isEarlier); err != nil {
		return "", err
	}
	return invitationPath(secret) + "&next=/admin", nil
}

// hasAnyPassword reports whether any officer of district has ever set a password.
func (a *Access) hasAnyPassword(ctx context.Context, district string) (bool, error) {
	passwords, err := kv.Credentials.Items(ctx, a.items, district)
	return len(passwords) > 0, err
}

// setupRandom returns the secret bytes for the invitation with which an installation's first administrator sets a
// password. link and attempt are the Link and Attempt fields of [Setup].
//
// The bytes are deterministic, so that a retried set-up can return the same invitation. The secret cannot be read back,
// because the store keeps only its hash.
func setupRandom(link, attempt string) [32]byte { return sha256.Sum256([]byte(link + " " + attempt)) }

// leaseSetup takes a lease that keeps other nodes from creating the first district at the same time. The lease lasts
// until release is called or setupLeaseLifetime has passed. It returns ErrConflict if another node has a lease. Each
// node writes its own lease before reading the others, so at least one of two competing nodes sees the conflict.
//
// The caller must call release even after an error, because the lease may already be stored and would block the next
// attempt.
func (a *Access) leaseSetup(ctx context.Context) (release func(), err error) {
	own := grant{district: setupDistrict, name: rand.Text()}
	release = func() {
		_ = kv.SetupLease.Delete(ctx, a.items, setupDistrict, own.name) // if this fails, the lease expires by itself
	}
	saved, err := a.saveGrant(ctx, kv.SetupLease, own, setupLeaseLifetime)
	if err != nil {
		return release, err
	}

	leases, err := a.listGrants(ctx, kv.SetupLease, setupDistrict)
	if err != nil {
		return release, err
	}
	// Ignore expired leases, which are left by set-ups that were killed or failed to release them.
	isRival := func(lease grant) bool { return lease.name != own.name && saved.Created.Before(lease.Expires) }
	if slices.ContainsFunc(leases, isRival) {
		return release, &errs.Error{
			Kind:    errs.ErrConflict,
			Message: i18n.T("another request is already finishing the set-up; wait two minutes, then try again"),
		}
	}
	return release, nil
}
