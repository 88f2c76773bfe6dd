package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// UploadedAttachment is an uploaded file that no command has submitted yet.
type UploadedAttachment struct {
	ID   string `json:"id"`   // the id to put in a command; anyone who has the id can submit the file
	Type string `json:"type"` // the media type, judged by the content
	Size int64  `json:"size"` // the length of the file in bytes
}

// answerText confirms the command and summarises the case.
func answerText(a view.Answer, lang i18n.Lang) string {
	p := NewPrinter(lang)
	head := p.Say("Recorded")
	if a.Replayed {
		head = p.Say("Already recorded")
	}
	if a.External != nil { // it has no journal
		p.Line("%s: %s %s. %s.", head, p.Say("case"), a.Number, deref(a.Warning))
		return p.String()
	}
	p.Line("%s: %s %s, %s %d", head, p.Say("case"), a.Number, p.Say("entry"), a.Entry.Seq)
	p.Table("", 2, p.summaryRows(&a.Case)...)
	p.writeDoubt("", a.Doubt)
	if a.Warning != nil {
		p.Line("%s.", *a.Warning)
	}
	return p.String()
}

// receivedAttachmentText returns only the id.
func receivedAttachmentText(r UploadedAttachment, _ i18n.Lang) string { return r.ID + "\n" }
