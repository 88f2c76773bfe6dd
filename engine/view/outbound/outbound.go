// Package outbound defines the notifications that are sent to officers and applicants. Package notification composes
// them, and passes them to a sender, such as an adapter for e-mail or SMS.
//
// The types are in a separate package so that a sender can import them without linking the engine. The Go API may
// change in any release.
package outbound

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Notification is a message to one officer or applicant. The engine passes it to a sender, which delivers it, for
// example by e-mail. Its Subject and Text contain no personal data of any applicant.
type Notification struct {
	// ID identifies the message, and is the same in every attempt to send it, so it can be used to detect duplicates.
	// It contains no dot.
	ID       string    `json:"id"`
	District string    `json:"district"` // the ID of the district that sends the message
	Sender   string    `json:"sender"`   // the name of that district
	To       Recipient `json:"to"`       // the recipient
	// ReplyTo is the e-mail address of the front desk that deals with the applicant. It is omitted if the recipient is
	// an officer, or if the desk has no address.
	ReplyTo  string       `json:"reply_to,omitempty"`
	Topics   []view.Topic `json:"topics"`   // what the message is about, such as "reminder" or "result"
	Language i18n.Lang    `json:"language"` // the language of Subject and Text
	Subject  string       `json:"subject"`  // one line, which can be sent alone as an SMS
	Text     string       `json:"text"`     // the whole message, as plain text
}

// Recipient is the officer or applicant to whom a notification is sent. Email and Phone are personal data.
type Recipient struct {
	Officer string `json:"officer,omitempty"` // the ID of the officer; omitted for an applicant
	Email   string `json:"email,omitempty"`   // omitted if unknown
	Phone   string `json:"phone,omitempty"`   // digits with an optional leading plus sign; omitted if unknown
}
