package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
)

// Epoch is a break in the history of a district, such as a restore from a backup.
type Epoch struct {
	ID       string    `json:"id"`       // random; feed ids begin with it
	District string    `json:"district"` // the id of the district
	Cause    string    `json:"cause"`    // why it began; a district that has left or joined has lost nothing
	Since    time.Time `json:"since"`    // what was done after this instant may be lost
	At       time.Time `json:"at"`       // when the epoch began, which is the end of the lost hours
	Position int64     `json:"position"` // the last position in the district's log that survived

	Zone calendar.Zone `json:"-"`
}

// IsLoss reports whether work may have been lost.
func (e Epoch) IsLoss() bool { return register.Cause(e.Cause).IsLoss() }

// IsDeclared reports whether the operator began the epoch.
func (e Epoch) IsDeclared() bool {
	return register.Cause(e.Cause) == register.Declared || e.IsReopened()
}

// IsReopened reports whether a move was called off, so that the district is open again where it had left.
func (e Epoch) IsReopened() bool { return register.Cause(e.Cause) == register.Reopened }

// HasLeft reports whether the district was closed here, because it moved to another database.
func (e Epoch) HasLeft() bool { return register.Cause(e.Cause) == register.Left }

// epochCauses say what happened to the database.
var epochCauses = map[register.Cause]i18n.Text{
	register.Restored:   {VI: "dữ liệu được khôi phục từ bản sao lưu", EN: "the database was restored from a backup"},
	register.FailedOver: {VI: "máy dự phòng đã thay máy chính", EN: "a standby has replaced the database server"},
	register.Shrunk:     {VI: "dữ liệu đã quay về một thời điểm trước", EN: "the database has gone back in time"},
	register.Declared:   {VI: "người vận hành báo dữ liệu có thể bị mất", EN: "the operator has declared a possible loss of data"},
}

// Message says what happened and which hours are lost, as a clause.
func (e Epoch) Message() i18n.Text {
	since, at := FormatTime(e.Since, e.Zone), FormatTime(e.At, e.Zone)
	switch {
	case e.HasLeft():
		return i18n.Textf("địa phương đã chuyển sang cơ sở dữ liệu khác lúc %s, ở đây chỉ xem được",
			"the district moved to another database at %s, and can only be read here", at)
	case e.IsReopened():
		return i18n.Textf("việc chuyển đi đã bị hủy và địa phương mở lại ở đây; việc đã làm ở cơ sở dữ liệu khác từ %s đến %s, nếu có, không còn",
			"the move was called off, and the district is open here again; whatever was done in another database from %s to %s is lost", since, at)
	case !e.IsLoss():
		return i18n.Textf("địa phương đã chuyển đến từ cơ sở dữ liệu khác lúc %s", "the district arrived from another database at %s", at)
	}
	return i18n.Textf("%s; việc đã làm từ %s đến %s có thể không còn", "%s; what was done from %s to %s may be lost",
		epochCauses[register.Cause(e.Cause)], since, at)
}

// Epochs lists the epochs that were just begun.
type Epochs struct {
	Epochs []Epoch `json:"epochs"` // one for each district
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
	if epoch, position, found := strings.Cut(text, "-"); found {
		id.Epoch, text = epoch, position
	}
	position, err := strconv.ParseUint(text, 10, 63)
	id.Position = int64(position)
	return id, err == nil
}
