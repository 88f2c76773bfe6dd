package subscription

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// maxErrorText is how many bytes of a handler's error are kept.
const maxErrorText = 300

// Reason is the stored text of a delivery's error.
type Reason struct {
	// Error is the text in English. ErrorVI is the same in Vietnamese, if the error has such a text.
	Error   string
	ErrorVI string `json:",omitempty"`
}

// ReasonOf returns the text of an error, cut to 300 bytes. It returns the zero Reason for nil.
func ReasonOf(err error) Reason {
	if err == nil {
		return Reason{}
	}
	cut := func(text string) string { return strings.ToValidUTF8(text[:min(len(text), maxErrorText)], "") }
	reason := Reason{Error: cut(err.Error())}

	// A wrapper may have added words, which the translation would lack.
	if translated, ok := errors.AsType[i18n.Error](err); ok && translated.Error() == err.Error() {
		reason.ErrorVI = cut(translated.Text().VI)
	}
	return reason
}

// Text returns the reason in both languages.
func (r Reason) Text() i18n.Text {
	if r.ErrorVI == "" {
		return i18n.Verbatim(r.Error)
	}
	return i18n.Text{VI: r.ErrorVI, EN: r.Error}
}

// PostponedError is the error of a [Subscription]'s handler that cannot deliver before a certain time. The case is
// parked until then.
type PostponedError struct {
	Until time.Time
	// Reason says why the destination is paused. It is zero if nothing has failed, and the message is just not due yet.
	Reason Reason
	// Err is the failure of this attempt. It is nil if no attempt was made.
	Err error
}

// Error returns the reason in English.
func (e *PostponedError) Error() string { return e.Reason.Error }

// Unwrap returns the failure of the attempt, or nil.
func (e *PostponedError) Unwrap() error { return e.Err }

// WasTried reports whether the result of a handler stands for an attempt, whether or not that succeeded.
func WasTried(err error) bool {
	postponed, ok := errors.AsType[*PostponedError](err)
	return !ok || postponed.Err != nil
}

// ErrRejected is in the chain of a handler's error if the entry becomes a [DeadLetter].
var ErrRejected = errors.New("rejected")

// DeadLetter says that a destination has rejected messages about a case, or to an officer, for good. The table
// kv.DeadLetter holds it. It holds up no later message.
type DeadLetter struct {
	District string `json:"-"`
	// Subscription and Case identify the dead letter, unless it has an Officer instead.
	Subscription string    `json:",omitempty"`
	Case         uuid.UUID `json:",omitzero"`
	Officer      string    `json:",omitempty"`

	// Seq is the earliest entry that was rejected, as in [Parked].
	Seq int64 `json:",omitempty"`
	// Number is the number of the case whose applicant was not reached.
	Number string `json:",omitempty"`
	// Address is where an officer was not reached.
	Address string `json:",omitempty"`
	Since   time.Time
	Reason
}

// DeadLetterAge is how long a dead letter raises an alert, and how long a case shows a rejected event. A receiver may
// mean its rejection, and nobody could then end the alert.
const DeadLetterAge = 7 * 24 * time.Hour

// Name returns the name of the dead letter's item.
func (d *DeadLetter) Name() string {
	if d.Officer != "" {
		return d.Officer
	}
	return d.Subscription + " " + d.Case.String()
}

// DecodeDeadLetters returns the dead letters that items of kv.DeadLetter hold.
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

// putDeadLetter stores the dead letter of a rejected entry, unless the case has one that begins no later.
func (s *session) putDeadLetter(ctx context.Context, rec store.Record, failure error) error {
	now, err := s.dispatcher.clock.Trusted(ctx)
	if err != nil {
		return err
	}
	letter := DeadLetter{Subscription: s.sub.Name, Case: rec.Case, Seq: rec.Seq, Since: now, Reason: ReasonOf(failure)}

	old, found, err := kv.Get[DeadLetter](ctx, s.dispatcher.store, kv.DeadLetter, s.district, letter.Name())
	if err != nil {
		return err
	}
	if found && old.Seq <= letter.Seq {
		return nil
	}

	letterItem := kv.DeadLetter.JSON(letter.Name(), letter)
	rejecterItem := kv.Rejecter.JSON(s.sub.Name, true)
	return kv.Write(ctx, s.dispatcher.store, s.district, letterItem, rejecterItem)
}

// DropDeadLetter deletes a dead letter. It writes nothing if there is none.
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

// Requeue returns an item that parks a case without a failure, so that a subscription handles its entries again from
// seq on. Anybody may write it, because no session has an item of that name. now is the node's time.
// [Dispatcher.RequestRetry] makes a running session notice the item.
func Requeue(subscription string, id uuid.UUID, seq int64, now time.Time) store.Item {
	return kv.Parked.JSON(parkedName(subscription, id, record.RandomID()), Parked{Seq: seq, Since: now, Next: now})
}
