package configlog

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/i18n"
)

// EpochKind is the kind of a record that begins an [Epoch].
const EpochKind = "epoch"

// Epoch marks a break in a district's history, such as a restore from backup, a failover or a relocation to another
// database. The period until the next break is also called an epoch. Data may have been lost at the break, so the
// outside world may know of entries, case numbers and revoked credentials that the database no longer has.
type Epoch struct {
	// ID is random, so that restoring the same backup twice gives two different epochs.
	ID    string `json:"id"`
	Cause Cause  `json:"cause"`
	// Position is the position of the last surviving entry in the district's log of journal entries.
	Position int64 `json:"position"`
	// Since is the time up to which all data is known to have survived.
	Since time.Time `json:"since"`
	// LastNumber is the number of the last surviving case that is not confidential. It is "" if no such case was found
	// among the recent entries.
	LastNumber string `json:"last_number,omitempty"`
	// NeedsApproval means that the district sends no messages until an administrator approves the epoch, with a record
	// of [ApprovalKind].
	NeedsApproval bool `json:"needs_approval,omitempty"`
	// Occasion identifies the incident, so that several servers that detect it begin only one epoch.
	Occasion string `json:"occasion,omitempty"`

	// By, At and Record are the author, time and position of the configuration log record that began the epoch.
	By     string    `json:"-"`
	At     time.Time `json:"-"`
	Record int64     `json:"-"`
}

// Cause says what caused an [Epoch], a break in a district's history.
type Cause string

// The causes of an [Epoch], a break in a district's history. With every cause except Left and Joined, data may have
// been lost.
const (
	Restored   Cause = "restore"   // the database is a copy, such as a restored backup
	Copied     Cause = "copied"    // the database file was copied beside its original
	Promoted   Cause = "promotion" // a standby database took over, and no server has noticed missing data
	FailedOver Cause = "failover"  // a standby database took over, and lacks data that a server has seen
	Shrunk     Cause = "shrunk"    // a server found that a log had become shorter
	Declared   Cause = "declared"  // the operator declared a possible loss of data
	Left       Cause = "left"      // the district was relocated to another database, and is closed here
	Joined     Cause = "joined"    // the district was relocated to this database
	Reopened   Cause = "reopened"  // the relocation was called off, and the district is open again in its old database
)

// IsLoss reports whether this kind of break in a district's history may have lost work, as a restore from backup can.
// The work at risk was done between Epoch.Since and Epoch.At. IsLoss is false only for [Left] and [Joined], which
// record a relocation to another database.
func (c Cause) IsLoss() bool { return c != Left && c != Joined }

// mark returns a tag derived from the epoch's id, such as "R482913". The tag is added to case numbers after a break
// such as a restore, so that they cannot repeat the numbers of lost cases. It uses digits so that it is easy to read
// out over the telephone.
func (e Epoch) mark() string {
	return fmt.Sprintf("R%06d", crc32.ChecksumIEEE([]byte(e.ID))%1_000_000)
}

// ErrLeft is returned for an attempt to change a district that has been relocated to another database.
var ErrLeft = errors.New("the district has left this database")

// Epochs returns the breaks in the district's history, such as restores and failovers, oldest first. The caller must
// not modify the result.
func (s *State) Epochs() []Epoch { return s.epochs }

// Epoch returns the latest break in the district's history, such as a restore or a failover. It returns the zero Epoch
// if there has been none.
func (s *State) Epoch() Epoch {
	if len(s.epochs) == 0 {
		return Epoch{}
	}
	return s.epochs[len(s.epochs)-1]
}

// LastSignOut returns the latest epoch that signed out all users, or the zero Epoch if there is none. Every epoch signs
// users out unless its cause is [Promoted], a failover with no known loss of data.
func (s *State) LastSignOut() Epoch {
	return s.lastEpoch(func(e Epoch) bool { return e.Cause != Promoted })
}

// LastRestore returns the district's latest restore from backup, or similar event that may have lost data. Only events
// that needed an administrator's approval count. It returns the zero Epoch if there is none.
//
// Notifications need this, because the database may have no record of messages that were sent shortly before such an
// event.
func (s *State) LastRestore() Epoch {
	return s.lastEpoch(func(e Epoch) bool { return e.NeedsApproval && e.Cause.IsLoss() })
}

func (s *State) lastEpoch(matches func(Epoch) bool) Epoch {
	for _, e := range slices.Backward(s.epochs) {
		if matches(e) {
			return e
		}
	}
	return Epoch{}
}

// IsApproved reports whether the epoch e has been approved by an administrator, or needs no approval. One approval
// covers all earlier epochs.
func (s *State) IsApproved(e Epoch) bool { return !e.NeedsApproval || e.Record < s.approval }

// AwaitsApproval reports whether the district is waiting for an administrator to confirm, for example after a restore,
// that this database is the one in use. Until then, the district must not send messages or accept tokens. It returns
// false for a district that has been relocated to another database.
func (s *State) AwaitsApproval() bool { return !s.IsApproved(s.LastSignOut()) }

// KeepsTokens reports whether this database still accepts the access tokens that were issued in the given epoch. An
// epoch is the period since a break such as a restore, and each token carries the id of its epoch. The id is "" before
// the first break.
//
// It returns false for an unknown epoch, because the log then has no record of the token. It also returns false if the
// district has been relocated to another database. The caller must also check [State.AwaitsApproval].
func (s *State) KeepsTokens(epoch string) bool {
	isKnown := epoch == "" || slices.ContainsFunc(s.epochs, func(e Epoch) bool { return e.ID == epoch })
	return isKnown && !s.HasLeft()
}

// EndOfLog is a position after every journal entry. Pass it to [State.LossBefore] to find the most recent event, such
// as a restore, in which data may have been lost.
const EndOfLog = math.MaxInt64

// LossBefore returns the last possible loss of data, such as a restore from backup, that happened before a given
// journal entry was written. position is the entry's place in the district's log, or [EndOfLog] to get the latest loss.
// LossBefore returns the zero Epoch if there is none.
func (s *State) LossBefore(position int64) Epoch {
	return s.lastEpoch(func(e Epoch) bool { return e.Cause.IsLoss() && e.Position < position })
}

// HasLeft reports whether the district has been relocated to another database, and is therefore closed in this one.
func (s *State) HasLeft() bool { return s.Epoch().Cause == Left }

// KnownUntil returns the time up to which this database knows the history of the district's cases. That is the given
// current time, unless the district has been relocated to another database before then. In that case it is the time of
// the relocation. The cases continue elsewhere, so they must not become late here after that time.
func (s *State) KnownUntil(now time.Time) time.Time {
	if s.HasLeft() && s.Epoch().At.Before(now) {
		return s.Epoch().At
	}
	return now
}

// HeadBeforeEpochs returns a hash that identifies the district's configuration, and that survives a restore or a
// relocation to another database. It is the hash of the last record in the configuration log, ignoring the records that
// mark such a break (an [Epoch]) or approve it.
func (s *State) HeadBeforeEpochs() [32]byte { return s.headBeforeEpochs }

// SharedUpTo returns the position up to which a client's copy of the district's log of entries is still valid. For
// example, if the client read 100 entries and the database was then restored to entry 80, the result is 80.
//
// Each restore or similar break begins a new [Epoch]. epoch is the id of the epoch in which the client read the log, or
// "" if none had begun. If the id is unknown, the result is 0. end is the log's current last position, which is
// returned if no epoch has begun since.
func (s *State) SharedUpTo(epoch string, end int64) int64 {
	// An empty id gives -1, so the check below uses the first epoch.
	index := slices.IndexFunc(s.epochs, func(e Epoch) bool { return e.ID == epoch })
	if index < 0 && epoch != "" {
		return 0 // the epoch's own record was lost, so it is unknown where the logs diverged
	}

	// The client's copy may differ from the log after the point at which the next epoch began.
	if next := index + 1; next < len(s.epochs) {
		return s.epochs[next].Position
	}
	return end
}

// RecordsForEpoch returns the configuration log record that marks a break in the district's history, such as a restore
// from backup. Each break begins a new [Epoch]. RecordsForEpoch does not modify s.
//
// Commits identify an epoch by its time, so no two epochs may have the same time. If necessary, the record is dated
// just after the previous epoch.
func (s *State) RecordsForEpoch(e Epoch, by string, at time.Time) ([]Record, error) {
	body, err := json.Marshal(e)
	if err != nil {
		return nil, err
	}
	at = calendar.Later(at, s.Epoch().At.Add(calendar.Tick))
	return s.chain([]Record{{Kind: EpochKind, Key: e.ID, Body: string(body)}}, by, at)
}

// addEpoch applies a record of EpochKind, which marks a break such as a database restore. It returns why the record is
// invalid, or the zero Text.
func (s *State) addEpoch(r *Record) (reason i18n.Text) {
	epoch := Epoch{By: r.By, At: r.At, Record: r.Position}
	if reason := r.readBody(&epoch); !reason.IsZero() {
		return reason
	}
	if epoch.ID == "" || epoch.ID != r.Key {
		return canonical.Differs("key", r.Key, epoch.ID)
	}

	s.epochs = append(slices.Clip(s.epochs), epoch)
	return i18n.Text{}
}

// addApproval applies a record in which an administrator approves the continued use of the database after an incident,
// such as a restore from backup. The record's key identifies the incident, which must be the one that
// [State.LastSignOut] returns. The result says why the record is invalid, or is the zero Text.
func (s *State) addApproval(r *Record) (reason i18n.Text) {
	if id := s.LastSignOut().ID; id != r.Key {
		return canonical.Differs("key", r.Key, id)
	}
	s.approval = r.Position
	return i18n.Text{}
}

// epochMark returns a tag, such as "R482913-", to put in a new case's number after a break such as a restore from
// backup. The tag keeps the case from getting the same number as a case that was lost in the break.
//
// It returns "" unless the case is opened later on the same local day as a break. Later days need no tag, because case
// numbers include the date.
func (s *State) epochMark(opened time.Time, toLocal func(time.Time) time.Time) string {
	for _, epoch := range slices.Backward(s.epochs) {
		if !epoch.At.Before(opened) {
			continue
		}

		beganThatDay := toLocal(epoch.At).Format(time.DateOnly) == toLocal(opened).Format(time.DateOnly)
		if !beganThatDay {
			return ""
		}
		return epoch.mark() + "-"
	}
	return ""
}

// ChildMark returns a tag, such as "R482913.", to put in the number of a new child case after a loss of data. Children
// are numbered by counting them. If a restore has lost some children of a case, a new child would otherwise reuse a
// lost child's number.
//
// ChildMark returns "" unless the epoch began with a possible loss of data, such as a restore. It also returns "" if
// the parent case was opened after the epoch began.
func (e Epoch) ChildMark(parentOpened time.Time) string {
	if e.ID != "" && e.Cause.IsLoss() && !parentOpened.After(e.At) {
		return e.mark() + "."
	}
	return ""
}
