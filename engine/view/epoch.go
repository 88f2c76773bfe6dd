package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
)

// Epoch is a break in the history of a district, such as a restore from a backup.
type Epoch struct {
	ID       string    `json:"id"`       // a random id, which is the prefix of feed ids
	District string    `json:"district"` // the id of the district
	Cause    string    `json:"cause"`    // why it began; a district that has left or joined has lost nothing
	Since    time.Time `json:"since"`    // what was done after this time may be lost
	At       time.Time `json:"at"`       // when the epoch began, which is the end of the period of lost work
	Position int64     `json:"position"` // the last position in the district's log that survived
	// LastNumber is the last case number that survived. It is empty if the district had issued none lately.
	LastNumber string `json:"last_number,omitempty"`
	// AwaitsApproval reports that the district sends nothing and accepts no token until an administrator approves.
	AwaitsApproval bool `json:"awaits_approval,omitempty"`

	Zone calendar.Zone `json:"-"`
}

// NewEpoch is the event that tells a subscriber or a webhook that a district's history was rolled back.
type NewEpoch struct {
	ID       string `json:"id"`       // identifies the event; it is the same at every delivery
	District string `json:"district"` // the id of the district whose log was rolled back
	Epoch    string `json:"epoch"`    // the id of the epoch, as later events name it
	// PreviousEpoch is the epoch that this one continues; omitted if there is none. If the receiver's latest epoch is
	// another, then the two histories may have diverged before Position.
	PreviousEpoch string    `json:"previous_epoch,omitempty"`
	Cause         string    `json:"cause"`    // why it began, such as restore
	Position      int64     `json:"position"` // the last position in the district's log that has survived
	At            time.Time `json:"at"`       // when the epoch began
}

// IsLoss reports whether work may have been lost.
func (e Epoch) IsLoss() bool { return configlog.Cause(e.Cause).IsLoss() }

// IsDeclared reports whether the operator began the epoch.
func (e Epoch) IsDeclared() bool {
	return configlog.Cause(e.Cause) == configlog.Declared || e.IsReopened()
}

// IsReopened reports whether a transfer was cancelled, so that the district is open again in its original
// database.
func (e Epoch) IsReopened() bool { return configlog.Cause(e.Cause) == configlog.Reopened }

// HasLeft reports whether the district was closed here, because it moved to another database.
func (e Epoch) HasLeft() bool { return configlog.Cause(e.Cause) == configlog.Left }

// epochCauses say what happened to the database.
var epochCauses = map[configlog.Cause]i18n.Text{
	configlog.Restored:   i18n.T("the database was restored from a backup"),
	configlog.Promoted:   i18n.T("a standby has replaced the database server"),
	configlog.FailedOver: i18n.T("a standby that lacked the latest data has replaced the database server"),
	configlog.Shrunk:     i18n.T("the database was rolled back"),
	configlog.Declared:   i18n.T("the operator has declared a possible loss of data"),
}

// Message says, as a clause, what happened and which hours may be lost, if any.
func (e Epoch) Message() i18n.Text {
	since := FormatTime(e.Since, e.Zone)
	at := FormatTime(e.At, e.Zone)
	switch {
	case e.HasLeft():
		return i18n.T("the district was relocated to another database at %s, and is read-only here", at)
	case e.IsReopened():
		return i18n.T("the relocation was cancelled, and the district is open here again; any work done in the other database from %s to %s is lost", since, at)
	case !e.IsLoss(): // besides leaving, the only cause that loses nothing is joining
		return i18n.T("the district was relocated here from another database at %s", at)
	}

	// The period that a failover loses may last only seconds, so these times include the seconds.
	const layout = "{date} 15:04:05"
	lostFrom := e.Zone.Format(e.Since, layout)
	lostUntil := e.Zone.Format(e.At, layout)
	cause := epochCauses[configlog.Cause(e.Cause)]

	text := i18n.T("%s; what was done from %s to %s may be lost", cause, lostFrom, lostUntil)
	// The number tells the office after which case to look for lost ones. It is empty if none was issued lately.
	if e.LastNumber == "" {
		return text
	}
	return i18n.T("%v; the last case number that survived is %s", text, e.LastNumber)
}

// FeedID is a position in a district's log, with the epoch in which it was read. The zero FeedID is
// the beginning of the log.
type FeedID struct {
	// Epoch is the id of the district's latest epoch, or "" before the first.
	Epoch    string
	Position int64
}

// String returns the position, after the epoch and a hyphen if there is one.
func (id FeedID) String() string {
	return textIf(id.Epoch != "", id.Epoch+"-") + strconv.FormatInt(id.Position, 10)
}

// ParseFeedID is the inverse of [FeedID.String].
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
