package configlog

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// The kinds of records that are only evidence of who did what. They put nothing in force, so no
// case has to look at them.
const (
	TokenKind      = "token"      // a token was issued; the key is its id
	InvitationKind = "invitation" // a link to set a password was issued
	WebhookKind    = "webhook"    // a webhook was added, changed or removed; the key is its id
	ApprovalKind   = "approval"   // the epochs so far were approved; the key is the id of [State.LastSignOut]
	OmissionKind   = "omission"   // a scheduled file was not recorded, or not all of it; the key is its id
	ScheduleKind   = "schedule"   // changes were scheduled for a date, or are no longer scheduled
	OverridesKind  = "overlay"    // a file describes the calendar in force in another way
	TitleKind      = "title"      // the district got the title in the body
	WithdrawalKind = "withdrawal" // a version of a procedure was withdrawn as faulty, or that was lifted
	AdoptionsKind  = "adoptions"  // the body has every adoption of the procedure in the key
	CopyKind       = "copy"       // the register was reconciled with the standard of the district in the key
)

// The kinds of evidence that only 0.4.0 wrote, about the external cases that it stored.
const (
	ListKind         = "list"          // a list of an official system was loaded
	ListErasureKind  = "list-erasure"  // the applicant of the external case whose code is the key was erased
	ListReminderKind = "list-reminder" // a leader reminded the holder of the external case whose code is the key
)

func isEvidence(kind string) bool {
	switch kind {
	case ListKind, ListErasureKind, ListReminderKind, TokenKind, InvitationKind, WebhookKind, ApprovalKind,
		OmissionKind, ScheduleKind, OverridesKind, TitleKind, WithdrawalKind, AdoptionsKind, CopyKind:
		return true
	}
	return false
}

// List is the body of a record of ListKind.
type List struct {
	System string        `json:"system"`
	Day    calendar.Date `json:"day"`
	File   string        `json:"file"`
	Cases  int           `json:"cases"`
	Digest string        `json:"digest"`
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

// Evidence returns a record of one of these kinds for [State.RecordsForEvidence]. body must be its Credential,
// Webhook, Omission, Schedule, Withdrawal, Copy, adoptions or title, or an empty struct for an approval.
func Evidence(kind, key string, body any) Record {
	text, _ := json.Marshal(body) // these types cannot fail
	return Record{Kind: kind, Key: key, Body: string(text)}
}

// RecordsForEvidence is like RecordsForFile for records that [Evidence] made.
func (s *State) RecordsForEvidence(records []Record, by string, at time.Time) ([]Record, error) {
	return s.chain(records, by, at)
}

// addEvidence applies a record of evidence, or returns why it is invalid. Of some kinds the state keeps nothing, and
// their bodies are only checked.
func (s *State) addEvidence(rec *Record) (reason i18n.Text) {
	switch rec.Kind {
	case ListKind, ListErasureKind, ListReminderKind:
		s.hasLists = true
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
