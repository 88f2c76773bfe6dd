package render

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
)

// webhookText returns the terminal output for a webhook that has just been given a signing secret. The output is only
// the secret, so that a script can capture it directly.
func webhookText(w webhook.Webhook, _ i18n.Lang) string { return w.Secret + "\n" }

// webhooksText formats a list of webhooks for a terminal. It returns a table with one row per webhook, followed by a
// line for each delivery problem. The column "Parked cases" counts the cases whose events are waiting for a retry after
// a failed post.
func webhooksText(list webhook.Webhooks, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if len(list.Webhooks) == 0 {
		p.Line("%s", p.Tr("There are no webhooks."))
		return p.String()
	}

	rows := Table{{
		p.Tr("ID"), p.Tr("Address"), p.Tr("District"), p.Tr("Procedures"), p.Tr("Added"),
		p.Tr("Entries queued"), p.Tr("Parked cases"), p.Tr("Rejected"),
	}}
	for _, hook := range list.Webhooks {
		procedures := strings.Join(hook.Procedures, ", ") + textIf(len(hook.Procedures) == 0, p.Tr("all"))
		rows.Row(
			hook.ID, hook.URL, hook.DistrictTitle, procedures, view.FormatTime(hook.Added, hook.Zone),
			strconv.FormatInt(hook.Behind, 10), strconv.Itoa(hook.Parked), strconv.Itoa(hook.Rejected),
		)
	}
	p.Table("", len(rows[0]), rows...)

	for i := range list.Webhooks {
		p.writeWebhookProblems(&list.Webhooks[i])
	}
	return p.String()
}

// writeWebhookProblems writes a line for each problem that keeps a webhook from getting all its events. It writes
// nothing for a healthy webhook.
func (p *Printer) writeWebhookProblems(hook *webhook.Webhook) {
	if rejection := hook.Rejection; rejection != nil {
		p.Line("%s", p.Tr("the receiver of webhook %s has been rejecting events since %s; rejected events are sent again only if you retry them; error: %s",
			hook.ID, view.FormatTime(rejection.Since, hook.Zone), rejection.Error))
	}

	if hook.IsSuspended {
		p.Line("%s", p.Tr("webhook %s is suspended, because it was not reinstated after a restore, or the person who added or changed it is no longer an administrator; to resume it under your own name, change the webhook and create a new secret", hook.ID))
	} else if hook.IsStopped {
		p.Line("%s", p.Tr("webhook %s has stopped, because its receiver answered 410 Gone; its events are kept until you retry, change or remove the webhook", hook.ID))
	} else if failure := hook.Failure; failure != nil {
		p.Line("%s", p.Tr("webhook %s has been unable to deliver a case's events since %s; next attempt at %s; last error: %s",
			hook.ID, view.FormatTime(failure.Since, hook.Zone), view.FormatTime(failure.NextTry, hook.Zone), failure.Error))
	}

	if hook.IsPartial {
		p.Line("%s", p.Tr("webhook %s was added before districts merged, and receives only some of the cases; add a new webhook for the whole district", hook.ID))
	}
}
