package adminview

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Alert tells administrators about a problem that needs attention now or soon, such as a certificate that is about to
// expire or a database that cannot be written to.
type Alert struct {
	// What is the kind of alert, in lower-case words joined by underscores, such as "certificate". It is used as a
	// label for monitoring, so it comes from a small fixed set and never contains an ID.
	What string
	// District is the ID of the affected district. It is "" if the alert concerns the whole server or database; such an
	// alert is shown to the administrators of every district.
	District string
	// Left is the time remaining until somebody must act. It is negative once that time has passed.
	Left time.Duration
	// Cause says what is wrong, and Remedy says what to do, each in complete sentences. They must not reveal another
	// district, a machine's address, a confidential case or personal data. Cause gives dates rather than durations,
	// because the server logs an alert again whenever its Cause changes.
	Cause, Remedy i18n.Text
	// Err has technical details for the server log, and is never shown on a page. It may be nil.
	Err error
}

// AtOnce is the value of [Alert.Left] for a problem that needs action immediately, when it is not known how long the
// problem has existed.
const AtOnce = -time.Second

// IsDue reports whether the time to act on the alert has come, that is, whether a.Left is negative.
func (a Alert) IsDue() bool { return a.Left < 0 }

// LockAlert returns an alert for a district whose writes are blocked because another program holds a database lock. The
// engine and a store can each detect such a lock, and both use LockAlert to report it in the same words.
//
// The duration is the time remaining until somebody must act. The error gives technical details for the server log, and
// may be nil.
func LockAlert(district string, left time.Duration, err error) Alert {
	return Alert{
		What: "write_lock", District: district, Left: left, Err: err,
		Cause:  i18n.T("Nothing can be saved, because another program holds a lock on the district's data."),
		Remedy: i18n.T("Ask the server's operator to end the session or program that holds the lock in the database."),
	}
}
