package view

import "time"

// Parked describes a failed delivery: a journal entry that a subscription, a task worker or a webhook could not handle.
// The entry is retried, and the later entries of the same case are held back until it succeeds. An entry that was
// permanently rejected is a dead letter, which is not retried automatically and does not hold back later entries.
type Parked struct {
	// Subscription is the name of the subscription. It is "task:NAME" for a worker, and "webhook:ID" for a webhook.
	Subscription string `json:"subscription"`
	District     string `json:"district"` // the id of the district that stores the case
	// Case is the id of the case. It is all zeros if the undelivered event is not about a case, but announces that the
	// database was rolled back.
	Case     string    `json:"case"`
	Seq      int64     `json:"seq"`      // the sequence number of the entry
	Attempts int       `json:"attempts"` // how many deliveries have failed
	Since    time.Time `json:"since"`    // when the first delivery failed
	// NextTry is when the entry will be retried. It is in the past if the retry is already due, and omitted for a dead
	// letter and for a webhook that is stopped or suspended.
	NextTry time.Time `json:"next_try,omitzero"`
	Error   string    `json:"error"` // the last error message, truncated to 300 bytes
}
