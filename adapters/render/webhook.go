package render

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/webhook"
)

// webhookText returns only the secret, so that a script can use the output as it is.
func webhookText(w webhook.Webhook, _ i18n.Lang) string { return w.Secret + "\n" }

// webhooksText returns a table with one row per webhook, and below it what is wrong with any.
func webhooksText(v webhook.Webhooks, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if len(v.Webhooks) == 0 {
		p.Line("%s", p.Say("There are no webhooks."))
		return p.String()
	}
	rows := Table{{
		p.Say("ID"), p.Say("Address"), p.Say("District"), p.Say("Procedures"),
		p.Say("Added"), p.Say("Entries queued"), p.Say("Parked cases"),
		p.Say("Rejected"),
	}}
	for _, w := range v.Webhooks {
		procedures := strings.Join(w.Procedures, ", ") + textIf(len(w.Procedures) == 0, p.Say("all"))
		rows.Row(w.ID, w.URL, w.DistrictTitle, procedures, view.FormatTime(w.Added, w.Zone), strconv.FormatInt(w.Behind, 10), strconv.Itoa(w.Parked),
			strconv.Itoa(w.Rejected))
	}
	p.Table("", len(rows[0]), rows...)
	for _, w := range v.Webhooks {
		if f := w.Rejection; f != nil {
			p.Line("%s", p.Say("%s has rejected events since %s, which are posted again only on request: %s",
				w.ID, view.FormatTime(f.Since, w.Zone), f.Error))
		}
		if w.IsSuspended {
			p.Line("%s", p.Say("%s is suspended, because the person who added or changed it is no longer an administrator; change it to take it over, and make a new secret", w.ID))
		} else if f := w.Failure; f != nil {
			p.Line("%s", p.Say("%s has a case parked since %s, to be tried again at %s; last time: %s",
				w.ID, view.FormatTime(f.Since, w.Zone), view.FormatTime(f.NextTry, w.Zone), f.Error))
		}
		if w.IsPartial {
			p.Line("%s", p.Say("%s is from before a merger and gets only some of the cases; add a new one for the whole district", w.ID))
		}
	}
	return p.String()
}
