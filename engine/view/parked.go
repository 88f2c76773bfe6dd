package view

import "time"

// Parked is a case whose entry a subscription, a worker or a webhook has failed to handle. The case's later entries
// wait for that entry, unless it was permanently rejected and is a dead letter.
type Parked struct {
	// Subscription is the name of the subscription; "task:NAME" for a worker, "webhook:ID" for a webhook.
	Subscription string    `json:"subscription"`
	District     string    `json:"district"` // the id of the district whose log has the case
	Case         string    `json:"case"`     // the id of the case; all zeros if the event is of an epoch
	Seq          int64     `json:"seq"`      // the sequence number of the entry
	Attempts     int       `json:"attempts"` // how often it has failed
	Since        time.Time `json:"since"`    // when it first failed
	// NextTry is when the entry is retried; in the past if the retry is due, and omitted for a dead letter.
	NextTry time.Time `json:"next_try,omitzero"`
	Error   string    `json:"error"` // the last failure, cut to 300 bytes
}
