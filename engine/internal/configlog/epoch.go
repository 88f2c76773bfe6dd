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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
)

// EpochKind is the kind of a record that begins an [Epoch].
const EpochKind = "epoch"

// Epoch is a break in a district's history. The world outside may remember entries, numbers and
// revocations that the database no longer has, so nothing from before is taken on trust.
type Epoch struct {
	// ID is random, so that it differs even if one backup is restored twice.
	ID    string `json:"id"`
	Cause Cause  `json:"cause"`
	// Position is the last position of the district's log that survived.
	Position int64 `json:"position"`
	// Since is the last instant of which everything is known to have survived.
	Since time.Time `json:"since"`
	// LastNumber is the last case number that survived, or "" if none was issued lately. It is never that of a
	// confidential case.
	LastNumber string `json:"last_number,omitempty"`
	// NeedsApproval pauses the district's outbound messages until a record of [ApprovalKind] follows.
	NeedsApproval bool `json:"needs_approval,omitempty"`
	// Occasion identifies what caused the epoch, so that several nodes that detect it begin only one.
	Occasion string `json:"occasion,omitempty"`

	// By, At and Record are the author, the instant and the position of the epoch's record.
	By     string    `json:"-"`
	At     time.Time `json:"-"`
	Record int64     `json:"-"`
}

// Cause says why an epoch began.
type Cause string

// The causes of an epoch. Only Left and Joined lose nothing.
const (
	Restored   Cause = "restore"   // the database is a copy of another
	Promoted   Cause = "promotion" // a standby took over, and no node has seen that anything is missing
	FailedOver Cause = "failover"  // a standby took over that lacks something which a node has seen
	Shrunk     Cause = "shrunk"    // a node found a log or a register shorter than it had seen it
	Declared   Cause = "declared"  // the operator has declared it
	Left       Cause = "left"      // the district was handed to another database, and is closed here
	Joined     Cause = "joined"    // the district has arrived from the database that it left
	Reopened   Cause = "reopened"  // the move was called off, and the district is open again where it had left
)

// IsLoss reports whether what was done between an epoch's Since and its At may be lost.
func (c Cause) IsLoss() bool { return c != Left && c != Joined }

// mark returns what the epoch adds to a case number. It has digits only, so that it can be read
// out over the telephone.
func (e Epoch) mark() string {
	return fmt.Sprintf("R%06d", crc32.ChecksumIEEE([]byte(e.ID))%1_000_000)
}

// ErrLeft means that a district cannot change, because it has left for another database.
var ErrLeft = errors.New("the district has left this database")

// Epochs returns the epochs in the order of their records. The caller must not modify them.
func (s *State) Epochs() []Epoch { return s.epochs }

// Epoch returns the latest epoch, or the zero Epoch if the history is unbroken.
func (s *State) Epoch() Epoch {
	if len(s.epochs) == 0 {
		return Epoch{}
	}
	return s.epochs[len(s.epochs)-1]
}

// LastSignOut returns the latest epoch that has ended all sessions, or the zero Epoch. Every epoch does so, unless its
// cause is Promoted.
func (s *State) LastSignOut() Epoch {
	return s.lastEpoch(func(e Epoch) bool { return e.Cause != Promoted })
}

// LastRestore returns the latest epoch that needed approval and may have lost work, or the zero Epoch. The record of
// what was sent before it is incomplete.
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

// IsApproved reports whether an epoch needs no approval, or has one. An approval covers all earlier epochs.
func (s *State) IsApproved(e Epoch) bool { return !e.NeedsApproval || e.Record < s.approval }

// AwaitsApproval reports whether the district must send nothing and accept no token, because nobody has confirmed yet
// that this database is the one in use. A district that has left waits for nothing.
func (s *State) AwaitsApproval() bool { return !s.IsApproved(s.LastSignOut()) }

// KeepsTokens reports whether the tokens that were issued in an epoch, or before the first for "", are valid once the
// district is approved.
func (s *State) KeepsTokens(epoch string) bool {
	isKnown := epoch == "" || slices.ContainsFunc(s.epochs, func(e Epoch) bool { return e.ID == epoch })
	return isKnown && !s.HasLeft()
}

// EndOfLog is a position after every entry.
const EndOfLog = math.MaxInt64

// LossBefore returns the latest epoch that may have lost work and began before the entry at a position of the log was
// written. It returns the zero Epoch if there is none.
func (s *State) LossBefore(position int64) Epoch {
	return s.lastEpoch(func(e Epoch) bool { return e.Cause.IsLoss() && e.Position < position })
}

// HasLeft reports whether the district is closed, because it is kept in another database now.
func (s *State) HasLeft() bool { return s.Epoch().Cause == Left }

// KnownUntil returns now, or the earlier time at which the district left. Its cases go on in another database, so no
// later time may count against them here.
func (s *State) KnownUntil(now time.Time) time.Time {
	if s.HasLeft() && s.Epoch().At.Before(now) {
		return s.Epoch().At
	}
	return now
}

// HeadBeforeEpochs returns the hash of the last record that is neither an epoch nor an approval. A restore
// or a move does not change it.
func (s *State) HeadBeforeEpochs() [32]byte { return s.headBeforeEpochs }

// SharedUpTo returns the last position up to which a log that was read in an epoch, or before the
// first for "", is known to agree with this district's, which ends at end.
func (s *State) SharedUpTo(epoch string, end int64) int64 {
	index := slices.IndexFunc(s.epochs, func(e Epoch) bool { return e.ID == epoch }) // -1 for "" too
	if index < 0 && epoch != "" {
		return 0 // the epoch itself is lost, and with it where it branched off
	}

	// The two logs may differ from where the next epoch began.
	if next := index + 1; next < len(s.epochs) {
		return s.epochs[next].Position
	}
	return end
}

// RecordsForEpoch is like RecordsForFile for the beginning of an epoch. It is dated after the
// previous one, because a commit names its epoch by that instant.
func (s *State) RecordsForEpoch(e Epoch, by string, at time.Time) ([]Record, error) {
	body, err := json.Marshal(e)
	if err != nil {
		return nil, err
	}
	at = calendar.Later(at, s.Epoch().At.Add(calendar.Tick))
	return s.chain([]Record{{Kind: EpochKind, Key: e.ID, Body: string(body)}}, by, at)
}

// addEpoch begins a recorded epoch, or returns why it is invalid.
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

// addApproval applies a recorded approval, or returns why it is invalid.
func (s *State) addApproval(r *Record) (reason i18n.Text) {
	if id := s.LastSignOut().ID; id != r.Key {
		return canonical.Differs("key", r.Key, id)
	}
	s.approval = r.Position
	return i18n.Text{}
}

// epochMark returns the mark in the number of a case opened at an instant, or "". Numbers count
// by the day, so only those of the day on which an epoch began may have been issued already.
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

// ChildMark returns the mark in the number of a child that is opened in the epoch, such as "R482913.", or "". A parent
// that is older than a loss may have had other children, so the mark is needed on any later day too.
func (e Epoch) ChildMark(parentOpened time.Time) string {
	if e.ID != "" && e.Cause.IsLoss() && !parentOpened.After(e.At) {
		return e.mark() + "."
	}
	return ""
}
