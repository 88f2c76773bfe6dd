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
	return epochsText(backup.Epochs{Epochs: v.Epochs}, lang) + p.String()
}
