package adminview

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Alert is something that can expire or stall, with the time that is left until somebody must act.
type Alert struct {
	// What names the kind of alert in lower-case words with underscores, such as "certificate". It is a label for
	// monitoring, so it comes from a small fixed set, and never contains an id.
	What string
	// District is the id of the district that it concerns. It is "" if it concerns the whole server or database, and
	// is then shown to the administrators of every district.
	District string
	// Left is the time until somebody must act. It is negative once that time has passed.
	Left time.Duration
	// Cause says what is wrong, and Remedy what to do; each is a complete sentence or several. They name no other
	// district, no address of a machine and no confidential case, and hold no personal data. Cause gives dates and
	// not durations, because the server logs an alert again whenever its cause changes.
	Cause, Remedy i18n.Text
	// Err has technical details for the server log, and is never shown on a page. It may be nil.
	Err error
}

// AtOnce is the [Alert.Left] of something that cannot wait, and whose start is not known.
const AtOnce = -time.Second

// IsDue reports whether somebody must act now.
func (a Alert) IsDue() bool { return a.Left < 0 }

// LockAlert returns the alert about a district that cannot be written to, because somebody else holds a lock on it in
// the database. Both the engine and a store may find that out.
func LockAlert(district string, left time.Duration, err error) Alert {
	return Alert{
		What: "write_lock", District: district, Left: left, Err: err,
		Cause:  i18n.T("Nothing can be saved, because another program holds a lock on the district's data."),
		Remedy: i18n.T("Ask the server's operator to end the session or program that holds the lock in the database."),
	}
}
