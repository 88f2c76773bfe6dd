// Package outbound defines the messages that package notification gives to a sender, such as a mail server.
//
// A sender imports this package alone, and so does not link the engine. The Go API may change in any release.
package outbound

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Notification is a message to one person. Its subject and text have no personal values of any applicant.
type Notification struct {
	// ID is the same at every attempt to send this message, and has no dot.
	ID       string    `json:"id"`
	District string    `json:"district"` // the id of the district that sends it
	Sender   string    `json:"sender"`   // the name of that district
	To       Recipient `json:"to"`       // whom it is for
	// ReplyTo is the e-mail address of the applicant's desk. It is omitted for an officer, and if the desk has none.
	ReplyTo  string       `json:"reply_to,omitempty"`
	Topics   []view.Topic `json:"topics"`   // what it is about
	Language i18n.Lang    `json:"language"` // of Subject and Text
	Subject  string       `json:"subject"`  // one line, which will do for an SMS
	Text     string       `json:"text"`     // the whole message, as plain text
}

// Recipient is whom a [Notification] is for. Its addresses are personal.
type Recipient struct {
	Officer string `json:"officer,omitempty"` // the id of the officer; omitted for an applicant
	Email   string `json:"email,omitempty"`   // omitted if unknown
	Phone   string `json:"phone,omitempty"`   // digits, perhaps after a plus sign; omitted if unknown
}
