package signin

import (
	"context"
	"sync"

	"github.com/motcua/motcua/engine/view"
)

// A credential ends when the login of its officer or its issuer changes, because somebody else may have signed in with
// the old login. The credential stores which record of the configuration log had last changed each login, and is valid
// only while that is still so. Nothing has to be deleted, so the change and its effect are one write.

// pinnedLoginsKey is the context key of a request's *sync.Map from an officerKey to the result of pinLogin.
type pinnedLoginsKey struct{}

type officerKey struct{ district, officer string }

// withPinnedLogins returns a context in which pinLogin remembers its results.
func withPinnedLogins(ctx context.Context) context.Context {
	if ctx.Value(pinnedLoginsKey{}) != nil {
		return ctx
	}
	return context.WithValue(ctx, pinnedLoginsKey{}, new(sync.Map))
}

// pinLogin returns the position of the record that last changed an officer's login, or 0 if there is none. Within one
// request it always returns its first result. A request that was authenticated before the change therefore cannot get a
// working credential after it, however slowly it is sent.
func (r Roster) pinLogin(ctx context.Context, officer string) int64 {
	if r.configLog == nil {
		return 0
	}

	position, _ := r.configLog.LoginChange(officer)
	if pinned, ok := ctx.Value(pinnedLoginsKey{}).(*sync.Map); ok {
		first, _ := pinned.LoadOrStore(officerKey{r.configLog.District, officer}, position)
		return first.(int64)
	}
	return position
}

// checkLogins returns ErrUnauthenticated if the login of g's officer or issuer has changed since g was issued.
func (a *Access) checkLogins(ctx context.Context, g *grant) error {
	if err := a.checkLogin(ctx, g, g.identity(), g.LoginRecord); err != nil {
		return err
	}
	return a.checkLogin(ctx, g, g.By, g.IssuerLoginRecord)
}

// checkLogin is the part of checkLogins for one person. record is what pinLogin returned for who when g was issued.
func (a *Access) checkLogin(ctx context.Context, g *grant, who view.Identity, record int64) error {
	if who.Officer == "" { // a service or the operator
		return nil
	}
	roster, err := a.roster(ctx, who.District)
	if err != nil {
		return err
	}
	if roster.configLog == nil {
		return errUnauthenticated()
	}

	roster.pinLogin(ctx, who.Officer)
	if last, _ := roster.configLog.LoginChange(who.Officer); last != record {
		return errUnauthenticated()
	}

	// After a merger, a change is recorded in the successor's log first. A crash can keep it from reaching this one.
	successor, err := a.roster(ctx, roster.Organisation.ContinuedBy())
	if err != nil {
		return err
	}
	if successor.configLog == nil {
		return nil
	}
	if _, at := successor.configLog.LoginChange(who.Officer); !at.Before(g.Created) {
		return errUnauthenticated()
	}
	return nil
}
