package configlog

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Kinds of "evidence" records. These record who did what, but do not change the staff, calendar or rules in force, so
// existing cases need not be re-examined for them.
const (
	TokenKind      = "token"      // an access token was issued; the key is its id
	InvitationKind = "invitation" // a link to set a password was issued
	WebhookKind    = "webhook"    // a webhook was added, changed or removed; the key is its id
	// ApprovalKind records that an administrator confirmed the database for use after a break such as a restore. The
	// key is the id of that break; see [State.LastSignOut].
	ApprovalKind = "approval"
	OmissionKind = "omission" // a scheduled district file was dropped, wholly or partly; the key is its id
	ScheduleKind = "schedule" // changes were scheduled for a date, or removed from the schedule
	// the district edited its local exceptions to the calendar, but the resulting calendar is unchanged
	OverridesKind  = "overlay"
	TitleKind      = "title"      // the district's title changed; the body is the new title
	WithdrawalKind = "withdrawal" // a version of a procedure was withdrawn as faulty, or reinstated
	// the schedule of a procedure's versions was replaced; the key is the procedure's name
	AdoptionsKind = "adoptions"
	// the district copied shared configuration, such as its province's; the key names the source
	CopyKind = "copy"
)

func isEvidence(kind string) bool {
	switch kind {
	case TokenKind, InvitationKind, WebhookKind, ApprovalKind, OmissionKind, ScheduleKind, OverridesKind, TitleKind,
		WithdrawalKind, AdoptionsKind, CopyKind:
		return true
	}
	return false
}

// Credential describes an access token or an invitation that was issued, without its secret. It is the body of a record
// of TokenKind or InvitationKind.
type Credential struct {
	Officer string    `json:"officer"`
	Until   time.Time `json:"until"`
	// Service is set instead of Officer if the token belongs to a program. It holds the program's name and permissions.
	Service json.RawMessage `json:"service,omitempty"`
}

// Webhook describes a webhook that was added, changed or removed. It is the body of a record of WebhookKind, and omits
// the webhook's secret and the path of its URL.
type Webhook struct {
	Host      string `json:"host"`
	IsRemoved bool   `json:"removed,omitempty"`
	IsChanged bool   `json:"changed,omitempty"`
}

// Omission records that a district's configuration file was scheduled to take effect, but was skipped wholly or in
// part. The On field holds the scheduled date. Omission is the body of a record of OmissionKind.
type Omission struct {
	On calendar.Date `json:"on"`
	// Conflicts describes the parts of the file that were skipped because they conflicted with other changes. If it is
	// empty, the whole file was discarded.
	Conflicts []i18n.Text `json:"conflicts,omitempty"`
}

// Evidence returns a record of an administrative act, such as issuing a token, with body encoded as JSON. Pass the
// record to [State.RecordsForEvidence] to prepare it for the configuration log.
//
// The body must suit the kind: a Credential, Webhook, Omission, Schedule, Withdrawal, Copy or Names, a slice of
// Adoption, a title, or an empty struct for an approval.
func Evidence(kind, key string, body any) Record {
	text, _ := json.Marshal(body) // marshalling these types cannot fail
	return Record{Kind: kind, Key: key, Body: string(text)}
}

// RecordsForEvidence takes records from [Evidence] and makes them ready to append to the configuration log. It fills in
// their author, time, positions and hashes, in place. It does not modify s.
func (s *State) RecordsForEvidence(records []Record, by string, at time.Time) ([]Record, error) {
	return s.chain(records, by, at)
}

// addEvidence applies a record of an administrative act, such as issuing a token or scheduling a change. For kinds that
// do not affect the state, it only checks that the body can be decoded. It returns why the record is invalid, or the
// zero Text.
func (s *State) addEvidence(rec *Record) (reason i18n.Text) {
	switch rec.Kind {
	case WebhookKind:
		return s.addWebhook(rec)
	case ScheduleKind:
		return s.addSchedule(rec)
	case OverridesKind:
		// Keep the JSON unparsed. It is only handed back by [State.LatestOverrides].
		s.overrides = rec.Body
		return i18n.Text{}
	case OmissionKind:
		return rec.readBody(new(Omission))
	default: // TokenKind or InvitationKind
		return rec.readBody(new(Credential))
	}
}

// addWebhook applies a record of WebhookKind, and remembers its author for [State.WebhookAuthor]. It returns why the
// record is invalid, or the zero Text.
func (s *State) addWebhook(r *Record) (reason i18n.Text) {
	var webhook Webhook
	if reason := r.readBody(&webhook); !reason.IsZero() {
		return reason
	}

	// A webhook delivers only while its author, the officer who last configured it, has the necessary rights. Do not
	// count a removal as authorship. A removal can fail after being recorded, and the webhook would then run with the
	// rights of the officer who tried to remove it.
	if !webhook.IsRemoved {
		s.webhooks = append(slices.Clip(s.webhooks), Record{Key: r.Key, By: r.By, At: r.At})
	}
	return i18n.Text{}
}

// WebhookAuthor returns who last added or changed the webhook with the given id, and when. It returns zero values if
// the configuration log has no such record.
func (s *State) WebhookAuthor(id string) (by string, at time.Time) {
	for _, r := range slices.Backward(s.webhooks) {
		if r.Key == id {
			return r.By, r.At
		}
	}
	return "", time.Time{}
}
