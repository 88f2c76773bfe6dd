package feature

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Mode says what a call is going to do.
type Mode = plugin.Mode

// The modes of [Begin].
const (
	// Present reads the store as it is now, whatever the client's time.
	Present = plugin.Present
	// Change writes. [Begin] returns ErrInvalid for a client that asks about another time, and ErrUnavailable while
	// the system clock is not trusted.
	Change = plugin.Change
	// UnheldChange is Change for a call that may write while the system clock is not trusted.
	UnheldChange = plugin.UnheldChange
	// Query reads cases as of the client's time, with everything that has fallen due by then.
	Query = plugin.Query
	// CaseQuery is Query for a call about one case. It reads the row of each case at most once.
	CaseQuery = plugin.CaseQuery
	// RegisterQuery is Query for a call that reads no case, and so need not compute what has fallen due.
	RegisterQuery = plugin.RegisterQuery
)

// Call is one call of a feature on behalf of a client. It remembers what it has read, so it must not be
// used after the feature's method has returned. It is not safe for concurrent use.
type Call struct {
	Caller
	Request
	// Host sees the store as of the call's time. Today sees the store as it is now.
	*Host
	Today *Host
	// Client is the client that asks.
	Client *engine.Client
}

// Request says who asks, in which language, about which district and as of when. It is an alias, because
// package engine declares the identical type and cannot import this package.
type Request = struct {
	// Who is the caller. IsOperator is set instead for the client of [engine.Engine.Operator].
	Who        engine.Identity
	IsOperator bool
	Lang       i18n.Lang
	// Within is the district that the client asks about, or "" for all that the caller may see.
	Within string
	// IsConfined reports that [engine.Client.Within] has named that district. IsRewound reports that the
	// client asks about another time.
	IsConfined, IsRewound bool
	// RewoundTo is the argument of [engine.Client.At], or zero. At is the time as of which a query is answered. At
	// is zero in a call that is not a query, and in a RegisterQuery that is not rewound.
	RewoundTo, At time.Time
}

// Begin starts a call. It returns ErrUnauthenticated if the caller is not known, but checks no right.
//
// The returned context caches the districts' registers. Use it for checks and reads. Use the original
// context to change a register, because a change must see every new record.
func Begin(ctx context.Context, client *engine.Client, mode Mode) (context.Context, *Call, error) {
	ctx, begun, err := plugin.Begin(ctx, client, mode)
	if err != nil {
		return ctx, nil, err
	}
	caller := begun.(engineCall)
	request, then, today := caller.Facts()
	return ctx, &Call{Caller: caller, Request: request, Host: HostOf(then), Today: HostOf(today), Client: client}, nil
}

// engineCall is what [plugin.Begin] returns.
type engineCall interface {
	Caller
	// Facts returns what the client asks, the engine as of the call's time, and the engine of today.
	Facts() (request Request, then, today *engine.Engine)
}

// Caller is what a feature may ask of the core on behalf of a client. Rights are always those of today.
// The operator has every right.
type Caller interface {
	Rights
	Reader
}

// Rights has the methods that check what the caller may do and see. A missing right is an ErrDenied.
type Rights interface {
	// Check returns nil if the caller may perform op in a district, or in every district for "". officer is the id
	// of the officer whose work, token or name op concerns, or "" for the caller.
	Check(ctx context.Context, op auth.Operation, district, officer string) error
	// Reach returns how far the caller's right to perform op goes in a district.
	Reach(ctx context.Context, op auth.Operation, district string) (auth.Reach, error)
	// Denied returns the error for a caller who may not perform op.
	Denied(op auth.Operation) error
	// OneDistrict returns the district of a call that needs exactly one: the client's, or else the
	// caller's own, or else the only one in the store. It checks no right.
	OneDistrict(ctx context.Context) (string, error)
	// DistrictFor is OneDistrict followed by Check.
	DistrictFor(ctx context.Context, op auth.Operation) (string, error)
	// DistrictsFor returns the client's district if the caller may perform op there or, if the client has
	// none, all current districts in which they may.
	DistrictsFor(ctx context.Context, op auth.Operation) ([]string, error)
	// DistrictsToReport is DistrictsFor with the right to see reports. As of a time before the client's district
	// existed, it returns the districts that it has continued since.
	DistrictsToReport(ctx context.Context) ([]string, error)
	// OfficerFor finds an officer by id or by name, if the caller may perform op on that officer's data.
	OfficerFor(ctx context.Context, op auth.Operation, typed string) (district, officer string, err error)
	// AuthorIn returns the caller as the register of a district records them.
	AuthorIn(ctx context.Context, district string) (string, error)
	// MayRead reports whether the caller may read the personal values of a case.
	MayRead(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error)
	// ActAs hides from the operator the confidential cases that are closed to an officer. For "" it hides none.
	ActAs(officer string)
	// WithoutHiddenMoves removes the adjustments of the confidential cases that the caller may not see.
	WithoutHiddenMoves(ctx context.Context, moved []scheduler.Adjustment) ([]scheduler.Adjustment, error)
}

// Reader has the methods that read districts and cases as of the call's time, in the client's language.
// Unless a method says otherwise, the feature must check the right first.
type Reader interface {
	// Scope returns the logs in which the caller may have a post, sorted. It omits districts that do not answer.
	Scope(ctx context.Context) ([]store.District, error)
	// TitledDistricts returns all current districts that answer, sorted by id.
	TitledDistricts(ctx context.Context) ([]districts.TitledDistrict, error)
	// MissingDistricts returns the districts that the call has left out so far, because they did not answer.
	MissingDistricts() view.Missing
	// AsOf returns the time and the log positions on which a response about a district rests, or a response about
	// all districts for "".
	AsOf(ctx context.Context, district string) (view.AsOf, error)
	// District returns what responses need to know of a district. An unknown one is an ErrNotFound.
	District(ctx context.Context, name string) (*presenter.District, error)
	// Assume makes District return d instead of reading that district. The preview of a change needs this.
	Assume(d *presenter.District)
	// History describes the changes of a register. runs are the procedures whose titles it may need.
	History(ctx context.Context, d *presenter.District, changes []register.Change, runs []*procedure.Machine) (view.RegisterHistory, error)
	// Catalogue returns every published version, with the districts that run it.
	Catalogue(ctx context.Context) (view.Catalogue, error)
	// ResolveFilters replaces the names that somebody has typed with ids, and leaves empty strings unchanged. An
	// unknown name is an ErrInvalid.
	ResolveFilters(ctx context.Context, district string, procedure, state, unit, officer *string) error

	// FindOwnCase finds the case that a reference names, and checks that the caller may perform op on it.
	// It does not accept an external case.
	FindOwnCase(ctx context.Context, ref string, op auth.Operation) (store.Key, error)
	// ReadCase reads a case with its journal and history, but without personal values.
	ReadCase(ctx context.Context, k store.Key) (*presenter.Case, error)
	// AddParts adds the current, open descendants of a case that need something from the applicant.
	AddParts(ctx context.Context, d *presenter.Case) error
	// RootOf returns the case whose receipt the applicant of a case holds. That may be the case itself.
	RootOf(ctx context.Context, k store.Key) (store.Key, error)
	// AddEntries adds the journal to a case that Each has visited.
	AddEntries(ctx context.Context, d *presenter.Case) error
	// AddJournal is AddEntries that also adds the history.
	AddJournal(ctx context.Context, d *presenter.Case) error
	// AddPrivate adds the personal values of a case if the caller may read them, and logs that they did.
	AddPrivate(ctx context.Context, d *presenter.Case) error
	// Each visits the cases of a district and its predecessors that match a query, until the query's limit or
	// until visit returns false. It is for figures, so it visits no confidential case, whoever the caller is.
	// Exactly one argument of visit is not nil.
	Each(ctx context.Context, district string, q engine.Query, visit func(*presenter.Case, *presenter.ExternalCase) bool) error
	// CountLogs counts the cases in each group of logs from their summaries, except confidential ones.
	// recounted replaces the counts of some logs, and may be nil.
	CountLogs(ctx context.Context, logs [][]string, by store.Grouping, recounted map[string][]store.Count) ([][]store.Count, error)
	// ExternalCasesAt returns the external cases of one district, sorted by code, as of the time at. at must not be
	// later than the call's time, and zero means the call's time.
	ExternalCasesAt(ctx context.Context, district string, at time.Time) ([]presenter.ExternalCase, error)
}
