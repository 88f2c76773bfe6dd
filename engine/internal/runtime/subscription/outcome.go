package subscription

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// maxErrorText is the maximum length, in bytes, of a handler's stored error message.
const maxErrorText = 300

// Reason is the error message of a failed delivery, in the form in which it is stored.
type Reason struct {
	// Error is the message in English. ErrorVI is the Vietnamese translation, or empty if there is none.
	Error   string
	ErrorVI string `json:",omitempty"`
}

// ReasonOf converts the error of a failed delivery to a [Reason] for storage. It truncates the message to 300 bytes,
// and includes the Vietnamese translation if the error has one. It returns the zero Reason for a nil error.
func ReasonOf(err error) Reason {
	if err == nil {
		return Reason{}
	}
	cut := func(text string) string { return strings.ToValidUTF8(text[:min(len(text), maxErrorText)], "") }
	reason := Reason{Error: cut(err.Error())}

	// Use the translation only if it covers the whole message, because a wrapping error may have added words.
	if translated, ok := errors.AsType[i18n.Error](err); ok && translated.Error() == err.Error() {
		reason.ErrorVI = cut(translated.Text().VI)
	}
	return reason
}

// Text returns the error message in English and Vietnamese. If there is no translation, the English message is used for
// both.
func (r Reason) Text() i18n.Text {
	if r.ErrorVI == "" {
		return i18n.Verbatim(r.Error)
	}
	return i18n.Text{VI: r.ErrorVI, EN: r.Error}
}

// PostponedError is returned by a [Subscription]'s handler to say that an entry cannot be delivered before the time
// Until. The case's entries are then set aside for a later retry; see [Parked].
type PostponedError struct {
	Until time.Time
	// Reason says why the destination, such as a mail server, is unavailable. It is zero if nothing has failed and the
	// message is simply not due yet.
	Reason Reason
	// Err is the error from this attempt, or nil if the handler did not try to deliver.
	Err error
}

// Error returns the reason in English.
func (e *PostponedError) Error() string { return e.Reason.Error }

// Unwrap returns e.Err.
func (e *PostponedError) Unwrap() error { return e.Err }

// WasTried reports whether a handler actually tried to deliver, given the error that the handler returned. It is false
// only for a [PostponedError] whose Err is nil.
func WasTried(err error) bool {
	postponed, ok := errors.AsType[*PostponedError](err)
	return !ok || postponed.Err != nil
}

// ErrRejected marks a permanent failure. If a handler's error wraps ErrRejected, the entry is recorded as a
// [DeadLetter] and is not retried.
var ErrRejected = errors.New("rejected")

// DeadLetter records that a destination, such as a webhook or a mail server, has permanently rejected a message. The
// message is either about a case or addressed to an officer. A dead letter does not block later messages. Dead letters
// are stored in the table [kv.DeadLetter].
type DeadLetter struct {
	District string `json:"-"`
	// Subscription and Case identify a dead letter about a case. For a message to an officer, Officer is set instead.
	Subscription string    `json:",omitempty"`
	Case         uuid.UUID `json:",omitzero"`
	Officer      string    `json:",omitempty"`

	// Seq is the sequence number of the case's earliest rejected entry.
	Seq int64 `json:",omitempty"`
	// Number is the case number, if the message was for the case's applicant.
	Number string `json:",omitempty"`
	// Address is the address that was rejected, if the message was for an officer.
	Address string `json:",omitempty"`
	Since   time.Time
	Reason
}

// DeadLetterAge is how long a [DeadLetter] raises an alert and is shown on its case. The time is limited because a
// receiver may reject a message on purpose, and the alert would then never end.
const DeadLetterAge = 7 * 24 * time.Hour

// Name returns the key under which the dead letter is stored in the table [kv.DeadLetter].
func (d *DeadLetter) Name() string {
	if d.Officer != "" {
		return d.Officer
	}
	return d.Subscription + " " + d.Case.String()
}

// DecodeDeadLetters decodes items that were read from the table [kv.DeadLetter], which records permanently rejected
// messages.
func DecodeDeadLetters(items []store.Item) (all []DeadLetter, err error) {
	for _, item := range items {
		letter, err := kv.Decode[DeadLetter](item)
		if err != nil {
			return nil, err
		}
		letter.District = item.District
		all = append(all, letter)
	}
	return all, nil
}

// PutDeadLetter records that the named subscription's receiver has permanently rejected a journal entry. The failure
// parameter is the handler's error. A subscription keeps only one such record for each case, which describes the
// earliest rejected entry.
func (dp *Dispatcher) PutDeadLetter(ctx context.Context, name string, d Delivery, failure error) error {
	now, err := dp.Clock.Trusted(ctx)
	if err != nil {
		return err
	}
	letter := DeadLetter{Subscription: name, Case: d.Case, Seq: d.Seq, Since: now, Reason: ReasonOf(failure)}

	old, found, err := kv.Get[DeadLetter](ctx, dp.Store, kv.DeadLetter, d.District, letter.Name())
	if err != nil {
		return err
	}
	if found && old.Seq <= letter.Seq {
		return nil
	}
	return kv.Write(ctx, dp.Store, d.District, kv.DeadLetter.JSON(letter.Name(), letter), kv.Rejecter.JSON(name, true))
}

// DropDeadLetter deletes the stored record of a permanently rejected message, for example after a later message has got
// through. Only the fields that [DeadLetter.Name] uses need to be set in letter. If there is no such record, nothing is
// written.
func DropDeadLetter(ctx context.Context, s store.Store, district string, letter DeadLetter) error {
	found, err := kv.DeadLetter.Has(ctx, s, district, letter.Name())
	if err != nil {
		return err
	}
	if !found {
		return nil
	}
	return kv.DeadLetter.Delete(ctx, s, district, letter.Name())
}

// Requeue returns a key-value item that makes a subscription handle a case's entries again, starting at sequence number
// seq. Pass the engine's current time. The caller must write the item to the store, and then call
// [Dispatcher.RequestRetry] so that a running subscription notices it.
//
// Any node may write the item, even without the lease to run the subscription. Its name is unique, so it cannot
// overwrite other retry records.
func Requeue(subscription string, id uuid.UUID, seq int64, now time.Time) store.Item {
	return kv.Parked.JSON(parkedName(subscription, id, record.RandomID()), Parked{Seq: seq, Since: now, Next: now})
}
