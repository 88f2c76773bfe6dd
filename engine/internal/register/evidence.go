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
	case ListKind, ListErasureKind, ListReminderKind, TokenKind, InvitationKind, WebhookKind, ApprovalKind, OmissionKind, ScheduleKind, OverridesKind, TitleKind, WithdrawalKind:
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

// Evidence returns a record of one of these kinds for [State.RecordsForEvidence]. body must be its
// List, Erasure, Reminder, Credential, Webhook, Omission, Schedule, Withdrawal or title, or an empty struct for an approval.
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

// addEvidence takes in a record of evidence, or returns why it is invalid.
func (s *State) addEvidence(r *Record) (reason i18n.Text) {
	var err error
	switch r.Kind {
	case ListKind:
		s.evidence = &evidence{earlier: s.evidence}
		if err = json.Unmarshal([]byte(r.Body), &s.evidence.list); err == nil && s.evidence.list.Key() != r.Key {
			return journal.Differs("key", r.Key, s.evidence.list.Key())
		}
	case ListErasureKind:
		s.evidence = &evidence{code: r.Key, earlier: s.evidence}
	case ListReminderKind:
		s.evidence = &evidence{code: r.Key, reminder: &Reminder{Position: r.Position, At: r.At}, earlier: s.evidence}
		err = json.Unmarshal([]byte(r.Body), s.evidence.reminder)
	case WebhookKind:
		var body Webhook
		if err = json.Unmarshal([]byte(r.Body), &body); !body.IsRemoved { // a removal that then fails must not end a suspension
			s.webhooks = append(slices.Clip(s.webhooks), Record{Key: r.Key, By: r.By, At: r.At})
		}
	case ScheduleKind:
		err = s.addSchedule(r)
	case OverridesKind:
		s.overrides = r.Body
	case OmissionKind:
		err = json.Unmarshal([]byte(r.Body), new(Omission))
	default:
		err = json.Unmarshal([]byte(r.Body), new(Credential))
	}
	if err != nil {
		return journal.Unreadable(err)
	}
	return reason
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
	digests, erased = map[string]string{}, map[string]bool{}
	for e := s.evidence; e != nil; e = e.earlier {
		switch key := e.list.Key(); {
		case e.reminder != nil:
		case e.code != "":
			erased[e.code] = true
		case digests[key] == "":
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

// UnpackList reads the value of an item.
func UnpackList(value []byte) (StoredList, error) {
	z, err := gzip.NewReader(bytes.NewReader(value))
	if err != nil {
		return StoredList{}, err
	}
	text, err := io.ReadAll(io.LimitReader(z, maxListBytes))
	end := bytes.IndexByte(text, '\n') + 1
	if err == nil && end == 0 {
		err = errors.New("the list has no line")
	}
	return StoredList{text[:end], text[end:]}, err
}
