package render

import (
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// epochText describes an epoch in one line. An epoch is one generation of a district's data, which begins after an
// event such as a database restore or failover.
func epochText(e view.Epoch, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s: %s.", e.District, e.Message().In(lang))
	return p.String()
}

func epochsText(v backup.Epochs, lang i18n.Lang) string {
	var b strings.Builder
	for _, e := range v.Epochs {
		b.WriteString(epochText(e, lang))
	}
	return b.String()
}

// approvalText says whether an administrator has approved a database that was restored from a backup. Until then, the
// engine sends no messages and accepts no tokens.
//
// The text shows where each district may have lost work, and what approval does. If approval is still pending, it also
// lists what the administrator should check first.
func approvalText(v admin.Approval, lang i18n.Lang) string {
	p := NewPrinter(lang)
	switch {
	case len(v.Epochs) == 0:
		p.Line("%s", p.Tr("Nothing awaits approval."))
	case v.IsDone:
		p.Line("%s %s", p.Tr("Approved."), v.Effects().In(lang))
	default:
		p.Line("%s", i18n.Join(v.Precautions(), " ").In(lang))
		p.Line("%s", v.Effects().In(lang))
	}
	restoredAccessText(p, v)
	lostFilesText(p, v.LostFiles)
	return epochsText(backup.Epochs{Epochs: v.Epochs}, lang) + p.String()
}

// restoredAccessText lists the tokens and webhooks that a restore has brought back, and what the approval does to each.
func restoredAccessText(p *Printer, v admin.Approval) {
	outcome := func(isReinstated bool, otherwise string) string {
		if isReinstated {
			return p.Tr("reinstated")
		}
		return textIf(v.IsDone, otherwise)
	}

	var rows Table
	for _, token := range v.Tokens {
		holder := p.Tr("token of %s, issued %s", token.Name, view.FormatTime(token.Made, token.Zone))
		rows.Row(token.ID, token.District, holder, outcome(token.IsReinstated, p.Tr("token::revoked")))
	}
	for _, hook := range v.Webhooks {
		address := p.Tr("webhook to %s", hook.URL)
		rows.Row(hook.ID, hook.District, address, outcome(hook.IsReinstated, p.Tr("webhook::suspended")))
	}
	if len(rows) == 0 {
		return
	}

	if v.IsDone {
		p.Line("%s", p.Tr("Tokens and webhooks from before the restore:"))
	} else {
		p.Line("%s", p.Tr("The approval revokes these tokens and suspends these webhooks, except those that you reinstate:"))
	}
	p.Table("  ", len(rows[0]), rows...)
}

// lostFilesText names the attachments of the cases that a restore has lost, and says what the approval does to them.
func lostFilesText(p *Printer, lost *admin.LostFiles) {
	switch {
	case lost == nil:
		return
	case lost.MayBeNeeded:
		p.Line("%s", p.Tr("No case here refers to these files. They stay among the attachments, because another database, a backup or a damaged case may need them:"))
	case lost.MovedTo == "":
		p.Line("%s", p.Tr("The approval sets aside these files of lost cases:"))
	default:
		p.Line("%s", p.Tr("These files of lost cases were moved to %s. No erasure reaches them there, so delete them once the cases have been entered again:", lost.MovedTo))
	}
	for _, name := range lost.Names {
		p.Line("  %s", name)
	}
}
