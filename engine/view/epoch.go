package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
)

// Epoch describes one generation of a district's data. A new epoch begins when the database is restored from a backup,
// fails over or is rolled back, and when the district is relocated to another database. The fields tell an
// administrator which work may have been lost.
type Epoch struct {
	ID       string `json:"id"`       // a random id, which is also the prefix of the ids in the event feed
	District string `json:"district"` // the id of the district
	// Cause is why the epoch began:
	//
	//   - "restore": the database was restored from a backup.
	//   - "copied": the database file was copied beside its original.
	//   - "promotion": a standby server took over, and nothing is known to be missing.
	//   - "failover": a standby server took over, and lacks some data.
	//   - "shrunk": a log was found to be shorter than before.
	//   - "declared": the operator declared a possible loss of data.
	//   - "left": the district was relocated to another database. No work is lost.
	//   - "joined": the district arrived from another database. No work is lost.
	//   - "reopened": the relocation was called off.
	Cause    string    `json:"cause"`
	Since    time.Time `json:"since"`    // work that was done after this time may be lost
	At       time.Time `json:"at"`       // when the epoch began, which ends the period of possible loss
	Position int64     `json:"position"` // the last position in the district's log that survived
	// LastNumber is the last case number that survived. It is omitted if the district had not issued a number recently.
	LastNumber string `json:"last_number,omitempty"`
	// AwaitsApproval reports whether an administrator has yet to confirm that this database is the one in use. Until
	// then, the district sends no messages and accepts no API tokens. If work may have been lost, the district also
	// holds back its older confidential cases.
	AwaitsApproval bool `json:"awaits_approval,omitempty"`

	Zone calendar.Zone `json:"-"`
}

// NewEpoch is the event that tells a subscriber or a webhook that a district's history was rolled back, as happens when
// the database is restored from a backup. Each such rollback begins a new epoch. Events that the receiver got earlier
// for positions after Position may describe work that no longer exists.
type NewEpoch struct {
	ID       string `json:"id"`       // the id of the event, which is the same if it is delivered again
	District string `json:"district"` // the id of the district whose log was rolled back
	Epoch    string `json:"epoch"`    // the id of the new epoch, which later events also carry
	// PreviousEpoch is the id of the epoch that came before the new one. It is omitted if this is the district's first
	// rollback. If it is not the last epoch that the subscriber saw, even events before Position may be invalid.
	PreviousEpoch string    `json:"previous_epoch,omitempty"`
	Cause         string    `json:"cause"`    // why the epoch began, such as "restore"
	Position      int64     `json:"position"` // the last position in the district's log that has survived
	At            time.Time `json:"at"`       // when the epoch began
}

// IsLoss reports whether work that was done between e.Since and e.At may have been lost. It is false only for the
// epochs that record a district's relocation from one database to another.
//
// IsLoss serves motcua's own pages, and may change in any release.
func (e Epoch) IsLoss() bool { return configlog.Cause(e.Cause).IsLoss() }

// IsDeclared reports whether the server's operator recorded this break in the district's history by hand. The operator
// does so by declaring a possible loss of data, or by cancelling the district's relocation to another database.
//
// IsDeclared serves motcua's own pages, and may change in any release.
func (e Epoch) IsDeclared() bool {
	return configlog.Cause(e.Cause) == configlog.Declared || e.IsReopened()
}

// IsReopened reports whether the epoch began because the district's relocation to another database was cancelled, so
// that the district is open again in its original database.
//
// IsReopened serves motcua's own pages, and may change in any release.
func (e Epoch) IsReopened() bool { return configlog.Cause(e.Cause) == configlog.Reopened }

// HasLeft reports whether the epoch began because the district was relocated to another database. The district is then
// read-only in this database.
//
// HasLeft serves motcua's own pages, and may change in any release.
func (e Epoch) HasLeft() bool { return configlog.Cause(e.Cause) == configlog.Left }

// IsCopy reports whether the epoch began because the database file was copied beside its original.
//
// IsCopy serves motcua's own pages, and may change in any release.
func (e Epoch) IsCopy() bool { return configlog.Cause(e.Cause) == configlog.Copied }

// HeldBackNotice says why confidential cases are missing while a restored database awaits approval. Everybody gets the
// same words, so that they reveal no case. The text has no initial capital or full stop.
//
// HeldBackNotice serves motcua's own pages, and may change in any release.
func HeldBackNotice() i18n.Text {
	return i18n.T("after a restore, earlier confidential cases are not available until an administrator approves the database")
}

// epochCauses holds the clause with which [Epoch.Message] begins for each kind of data loss.
var epochCauses = map[configlog.Cause]i18n.Text{
	configlog.Restored:   i18n.T("the database was restored from a backup"),
	configlog.Promoted:   i18n.T("a standby has replaced the database server"),
	configlog.FailedOver: i18n.T("a standby that lacked the latest data has replaced the database server"),
	configlog.Shrunk:     i18n.T("the database was rolled back"),
	configlog.Declared:   i18n.T("the operator has declared a possible loss of data"),
}

// Message tells an administrator why the epoch began (a restore, a failover or a relocation of the district's data),
// and which period of work may be lost, if any. The text has no initial capital or full stop, so that it can be part of
// a sentence.
//
// Message serves motcua's own pages, and may change in any release.
func (e Epoch) Message() i18n.Text {
	since := FormatTime(e.Since, e.Zone)
	at := FormatTime(e.At, e.Zone)
	switch {
	case e.HasLeft():
		return i18n.T("the district was relocated to another database at %s, and is read-only here", at)
	case e.IsReopened():
		return i18n.T("the relocation was cancelled, and the district is open here again; any work done in the other database from %s to %s is lost", since, at)
	case e.IsCopy():
		return i18n.T("this database is a copy of another file in its folder, and lacks what was done there after %s", since)
	case !e.IsLoss(): // the district has arrived; the only other lossless cause, leaving, is handled above
		return i18n.T("the district was relocated here from another database at %s", at)
	}

	// Show seconds, because a failover may lose only a few seconds of work.
	const layout = "{date} 15:04:05"
	lostFrom := e.Zone.Format(e.Since, layout)
	lostUntil := e.Zone.Format(e.At, layout)
	cause := epochCauses[configlog.Cause(e.Cause)]

	text := i18n.T("%s; what was done from %s to %s may be lost", cause, lostFrom, lostUntil)
	// The last surviving number tells the office where to start looking for lost cases.
	if e.LastNumber == "" {
		return text
	}
	return i18n.T("%v; the last case number that survived is %s", text, e.LastNumber)
}

// FeedID is a cursor in a district's event feed. A position in the district's log is not enough, because positions are
// reused after the database is restored from a backup. Each restore starts a new [Epoch], so a FeedID holds both the
// position and the epoch. The zero FeedID is the beginning of the log.
type FeedID struct {
	// Epoch is the id of the district's latest epoch at the time of reading, or "" if there was no epoch yet.
	Epoch    string
	Position int64
}

// String formats id as "EPOCH-POSITION", such as "3f9a-120", or as "120" if id.Epoch is empty.
func (id FeedID) String() string {
	return textIf(id.Epoch != "", id.Epoch+"-") + strconv.FormatInt(id.Position, 10)
}

// ParseFeedID parses a cursor of the event feed in the format of [FeedID.String], such as "3f9a-120" or "120". ok is
// false if text is malformed.
func ParseFeedID(text string) (id FeedID, ok bool) {
	digits := text
	if epoch, rest, found := strings.Cut(text, "-"); found {
		id.Epoch = epoch
		digits = rest
	}

	position, err := strconv.ParseUint(digits, 10, 63)
	if err != nil {
		return FeedID{}, false
	}
	id.Position = int64(position)
	return id, true
}
