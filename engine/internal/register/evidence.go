package register

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
)

// The kinds of records that are only evidence of who did what. They put nothing in force, so no
// case has to look at them.
const (
	ListKind         = "list"          // a list of an official system was loaded; it replaces an earlier one with its key
	ListErasureKind  = "list-erasure"  // the applicant of the external case whose code is the key was erased
	ListReminderKind = "list-reminder" // a leader reminded the holder of the external case whose code is the key
	TokenKind        = "token"         // a token was issued; the key is its id
	InvitationKind   = "invitation"    // a link to set a password was issued
	WebhookKind      = "webhook"       // a webhook was added, changed or removed; the key is its id
	ApprovalKind     = "approval"      // the epochs so far were approved; the key is the id of [State.LastSignOut]
	OmissionKind     = "omission"      // a scheduled file was not recorded, or not all of it; the key is its id
	ScheduleKind     = "schedule"      // changes were scheduled for a date, or are no longer scheduled
	OverridesKind    = "overlay"       // a file describes the calendar in force in another way
	TitleKind        = "title"         // the district got the title in the body
	WithdrawalKind   = "withdrawal"    // a version of a procedure was withdrawn from all districts, or that was lifted
)

func isEvidence(kind string) bool {
	switch kind {
	case ListKind, ListErasureKind, ListReminderKind, TokenKind, InvitationKind, WebhookKind, ApprovalKind,
		OmissionKind, ScheduleKind, OverridesKind, TitleKind, WithdrawalKind:
		return true
	}
	return false
}

// List identifies a list of an official system. The list itself is an item of the table kv.List, named by its digest.
type List struct {
	System string        `json:"system"`
	Day    calendar.Date `json:"day"`
	File   string        `json:"file"`
	Cases  int           `json:"cases"`
	Digest string        `json:"digest"` // see [StoredList.Digest]
}

// Key returns what a list shares with the one that it replaces.
func (l List) Key() string { return l.System + "/" + l.Day.String() + "/" + l.File }

// Erasure is the body of a record of ListErasureKind.
type Erasure struct {
	Reason string `json:"reason,omitempty"`
}

// Reminder is the body of a record of ListReminderKind. It has no words, because a register cannot be erased.
type Reminder struct {
	Leader string        `json:"leader"`
	Listed calendar.Date `json:"listed"` // the day of the list that the leader saw

	// Position and At are those of the record.
	Position int64     `json:"-"`
	At       time.Time `json:"-"`
}

// Credential is a token or an invitation, without its secret.
type Credential struct {
	Officer string    `json:"officer"`
	Until   time.Time `json:"until"`
	// Service is set in place of Officer for the token of a service: its name, and what it may do.
	Service json.RawMessage `json:"service,omitempty"`
}

// Webhook is a webhook, without its secret and the path of its address.
type Webhook struct {
	Host      string `json:"host"`
	IsRemoved bool   `json:"removed,omitempty"`
	IsChanged bool   `json:"changed,omitempty"`
}

// Omission is what was left out of a scheduled file.
type Omission struct {
	On calendar.Date `json:"on"`
	// Conflicts names the things in which the file yielded to other changes. Without any, the whole file was discarded.
	Conflicts []i18n.Text `json:"conflicts,omitempty"`
}

// Evidence returns a record of one of these kinds for [State.RecordsForEvidence]. body must be its List, Erasure,
// Reminder, Credential, Webhook, Omission, Schedule, Withdrawal or title, or an empty struct for an approval.
func Evidence(kind, key string, body any) Record {
	text, _ := json.Marshal(body) // these types cannot fail
	return Record{Kind: kind, Key: key, Body: string(text)}
}

// RecordsForEvidence is like RecordsForFile for records that [Evidence] made.
func (s *State) RecordsForEvidence(records []Record, by string, at time.Time) ([]Record, error) {
	return s.chain(records, by, at)
}

// evidence is what a register says of lists, as a chain from the latest record back. So adding to it
// copies nothing.
type evidence struct {
	list     List
	code     string    // of an external case that was erased or reminded of, in place of a list
	reminder *Reminder // nil for an erasure
	earlier  *evidence
}

// addEvidence applies a record of evidence, or returns why it is invalid. Of some kinds the state keeps nothing, and
// their bodies are only checked.
func (s *State) addEvidence(rec *Record) (reason i18n.Text) {
	switch rec.Kind {
	case ListKind:
		return s.addList(rec)
	case ListErasureKind:
		// The key says all that the state needs. The body has only the reason for the erasure, and is not checked.
		s.evidence = &evidence{code: rec.Key, earlier: s.evidence}
		return i18n.Text{}
	case ListReminderKind:
		reminder := &Reminder{Position: rec.Position, At: rec.At}
		if reason := rec.readBody(reminder); !reason.IsZero() {
			return reason
		}
		s.evidence = &evidence{code: rec.Key, reminder: reminder, earlier: s.evidence}
		return i18n.Text{}
	case WebhookKind:
		return s.addWebhook(rec)
	case ScheduleKind:
		return s.addSchedule(rec)
	case OverridesKind:
		// The description is kept as text, to be handed back by [State.LatestOverrides], and is not parsed here.
		s.overrides = rec.Body
		return i18n.Text{}
	case OmissionKind:
		return rec.readBody(new(Omission))
	default: // TokenKind or InvitationKind
		return rec.readBody(new(Credential))
	}
}

// addList applies a record of ListKind, or returns why it is invalid.
func (s *State) addList(r *Record) (reason i18n.Text) {
	var list List
	if reason := r.readBody(&list); !reason.IsZero() {
		return reason
	}
	if list.Key() != r.Key {
		return journal.Differs("key", r.Key, list.Key())
	}

	s.evidence = &evidence{list: list, earlier: s.evidence}
	return i18n.Text{}
}

// addWebhook applies a record of WebhookKind, or returns why it is invalid.
func (s *State) addWebhook(r *Record) (reason i18n.Text) {
	var webhook Webhook
	if reason := r.readBody(&webhook); !reason.IsZero() {
		return reason
	}

	// A webhook is suspended when its last author loses the right to change it. Whoever removes it does not become
	// its author, because a removal that then fails must not end a suspension.
	if !webhook.IsRemoved {
		s.webhooks = append(slices.Clip(s.webhooks), Record{Key: r.Key, By: r.By, At: r.At})
	}
	return i18n.Text{}
}

// WebhookAuthor returns the author and the instant of a webhook's addition or last change, or zeros if there is none.
func (s *State) WebhookAuthor(id string) (by string, at time.Time) {
	for _, r := range slices.Backward(s.webhooks) {
		if r.Key == id {
			return r.By, r.At
		}
	}
	return "", time.Time{}
}

// Lists returns the digests of the lists in force by their keys, and the codes of the external cases whose
// applicants were erased.
func (s *State) Lists() (digests map[string]string, erased map[string]bool) {
	digests = map[string]string{}
	erased = map[string]bool{}
	for e := s.evidence; e != nil; e = e.earlier {
		if e.reminder != nil {
			continue
		}
		if e.code != "" {
			erased[e.code] = true
			continue
		}

		// The chain runs backwards, so the first list with a key is the one in force.
		if key := e.list.Key(); digests[key] == "" {
			digests[key] = e.list.Digest
		}
	}
	return digests, erased
}

// Reminders returns the latest reminder of each external case, by its code. They must not be changed.
func (s *State) Reminders() map[string]*Reminder {
	latest := map[string]*Reminder{}
	for e := s.evidence; e != nil; e = e.earlier {
		if e.reminder != nil && latest[e.code] == nil {
			latest[e.code] = e.reminder
		}
	}
	return latest
}

// StoredList is the item that holds a list: two lines of JSON, compressed together.
type StoredList struct {
	// Public is the list without applicants, and ends in its only newline.
	Public []byte
	// Personal has the applicants, or is empty. No digest covers it, so that it can be erased.
	Personal []byte
}

// Digest returns the SHA-256 of Public, in hex.
func (l StoredList) Digest() string {
	sum := sha256.Sum256(l.Public)
	return hex.EncodeToString(sum[:])
}

// Pack returns the value of the item.
func (l StoredList) Pack() []byte {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(l.Public) // a buffer cannot fail
	_, _ = z.Write(l.Personal)
	_ = z.Close()
	return packed.Bytes()
}

// maxListBytes bounds an unpacked list, because an auditor reads copies that others have made.
const maxListBytes = 1 << 30

// UnpackList reads the value of an item. If the value is damaged, it returns what it could read beside the error.
func UnpackList(value []byte) (StoredList, error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(value))
	if err != nil {
		return StoredList{}, err
	}

	text, err := io.ReadAll(io.LimitReader(unzipped, maxListBytes))
	publicEnd := bytes.IndexByte(text, '\n') + 1
	list := StoredList{Public: text[:publicEnd], Personal: text[publicEnd:]}
	if err != nil {
		return list, err
	}
	if publicEnd == 0 {
		return list, errors.New("the list has no line")
	}
	return list, nil
}
