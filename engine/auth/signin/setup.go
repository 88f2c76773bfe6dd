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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// setupDistrict is where the links and leases of the set-up are stored, because no district exists yet.
const setupDistrict = "setup"

// A set-up must finish within setupTimeout. The lease of one that was killed lapses after setupLeaseLifetime.
const (
	setupTimeout       = time.Minute
	setupLeaseLifetime = 2 * setupTimeout
)

// NewSetupLink returns the secret with which somebody can create the first district, on any node and
// within three days. It ends all earlier links, which may have been logged. It returns "" if the store
// has a district.
func (a *Access) NewSetupLink(ctx context.Context) (secret string, err error) {
	isEmpty, err := a.host.Districts.IsEmpty(ctx)
	if err != nil {
		return "", err
	}
	if !isEmpty {
		return "", nil
	}

	// Deleting comes first, so that if two nodes start together, the link of at least one survives.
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

// AuthenticateSetup returns the operator's client for the holder of a set-up link, to read the catalogue and
// try district files. It returns ErrUnauthenticated for an unknown or expired link, and once there is a district.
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
	}
}

// Setup is the creation of the first district.
type Setup struct {
	// Link is from [Access.NewSetupLink].
	Link string
	// Attempt is a random idempotency key of at least 16 bytes. A repeated set-up with the same key, as
	// after a double click, returns the same invitation while that is unused.
	Attempt string
	// File describes the district of Administrator, who is recorded as its author.
	File          source.File
	Administrator view.Identity
}

// SetUp creates the first district, which ends all set-up links. It returns the secret of an invitation for
// the administrator. Of several different attempts at once, on any nodes, at most one succeeds; the others get
// ErrConflict or ErrUnauthenticated. An invalid file is ErrInvalid, and leaves the link valid.
func (a *Access) SetUp(ctx context.Context, setup Setup) (invitation string, err error) {
	// The attempt and the link together determine the invitation's secret. The link may have been logged, so the
	// attempt must be too long to guess.
	if len(setup.Attempt) < 16 {
		return "", &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("the id of the set-up attempt is missing or too short")}
	}

	// The second request of a double click waits here, and then finds the invitation of the first. With the lease alone
	// it would get ErrConflict.
	a.settingUp.Lock()
	defer a.settingUp.Unlock()

	// Go on even if the caller leaves. Nobody could sign in to a district that got no invitation.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), setupTimeout)
	defer cancel()

	// A repeated attempt is answered before its link is checked, because the first attempt has ended that link.
	if earlier := a.SetupInvitation(ctx, setup.Link, setup.Attempt); earlier != "" {
		return earlier, nil
	}

	// The link is checked twice: before the lease, so that a stranger gets none, and under it,
	// because another node may just have finished.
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

	invited := grant{district: who.District, Officer: who.Officer, By: who}
	invitation, _, err = a.issueWith(ctx, kv.Invitation, invited, setupLifetime, setupRandom(setup.Link, setup.Attempt))
	if err != nil {
		return "", err
	}

	_ = a.deleteSetupLinks(ctx) // they no longer work in any case
	return invitation, nil
}

// SetupInvitation returns the invitation that [Access.SetUp] has made for an attempt, or "" if there is none
// or it has been used, has expired or cannot be read.
func (a *Access) SetupInvitation(ctx context.Context, link, attempt string) string {
	titles, _ := a.engine.DistrictTitles(ctx) // none if it fails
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

// setupRandom returns the random part of the first invitation's secret. It is derived from the link and the attempt,
// so that a repeated attempt can compute a secret that is stored only as a hash.
func setupRandom(link, attempt string) [32]byte { return sha256.Sum256([]byte(link + " " + attempt)) }

// leaseSetup keeps other nodes from finishing a set-up until release is called or the lease lapses. Each node writes
// its lease before it reads the others', so of two at least one sees the other and gives way. The caller must call
// release even after an error, because the lease may be stored by then and would block the next attempt.
func (a *Access) leaseSetup(ctx context.Context) (release func(), err error) {
	own := grant{district: setupDistrict, name: rand.Text()}
	release = func() {
		_ = kv.SetupLease.Delete(ctx, a.items, setupDistrict, own.name) // if this fails, the lease lapses
	}
	saved, err := a.saveGrant(ctx, kv.SetupLease, own, setupLeaseLifetime)
	if err != nil {
		return release, err
	}

	leases, err := a.listGrants(ctx, kv.SetupLease, setupDistrict)
	if err != nil {
		return release, err
	}
	// An expired lease was left by a set-up that was killed or failed to release it, and must not block all later ones.
	isRival := func(lease grant) bool { return lease.name != own.name && saved.Created.Before(lease.Expires) }
	if slices.ContainsFunc(leases, isRival) {
		return release, &errs.Error{
			Kind:    errs.ErrConflict,
			Message: i18n.T("another request is already finishing the set-up; wait two minutes, then try again"),
		}
	}
	return release, nil
}
