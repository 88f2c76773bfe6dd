package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// UploadedAttachment describes a file that has been uploaded, but not yet attached to a case by a command.
type UploadedAttachment struct {
	ID   string `json:"id"`   // the id to put in a command; anyone who has the id can submit the file
	Type string `json:"type"` // the media type, detected from the content
	Size int64  `json:"size"` // the length of the file in bytes
}

// commandResultText formats the result of a successful command on a case. It confirms which journal entry was recorded,
// summarises the case's new state, and adds any warnings.
func commandResultText(answer view.CommandResult, lang i18n.Lang) string {
	p := NewPrinter(lang)
	status := p.Tr("Recorded")
	if answer.Replayed {
		status = p.Tr("Already recorded")
	}

	p.Line("%s: %s %s, %s %d", status, p.Tr("case"), answer.Number, p.Tr("entry"), answer.Entry.Seq)
	if answer.Entry.Amount != 0 { // show the amount, so that a mistyped one is noticed at once
		p.Line("%s", answer.Entry.Message)
	}
	p.Table("", 2, p.summaryRows(&answer.Case)...)
	p.writeEffects(answer.Effects)
	p.writeCaveat("", answer.Caveat)
	if answer.Warning != nil {
		p.Line("%s.", *answer.Warning)
	}
	return p.String()
}

// uploadedAttachmentText formats an uploaded file as just its id, for use in a later command.
func uploadedAttachmentText(r UploadedAttachment, _ i18n.Lang) string { return r.ID + "\n" }
