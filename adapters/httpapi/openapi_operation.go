package httpapi

// operationDescriptions holds the OpenAPI description of each operation, keyed by operation ID. A description adds
// details to the one-line summary in the operations table.
var operationDescriptions = map[string]string{
	"district-list": "Returns each district with its units, officers and procedures.",
	"district-show": "Returns a list that contains only this district. With `at`, it shows the organisation as it was at that time.",
	"district-history": "Lists every record of the district's configuration log, oldest first, with the value before and after. " +
		"Records are never changed or removed.",
	"district-calendar": "Returns the calendar that is used to count time limits. To check an old due date, request the version that its journal entry names.",
	"district-load": "The body is the whole district file, in YAML. Only differences from the current configuration are recorded. A file with a `base` line is refused with 409 if the district has changed since its export, even by an earlier load of the same file. A file without that line cannot reopen a closed day. " +
		"Open cases whose unit or officer was removed get a new assignee. With `on`, the changes that the file would make today are scheduled for that date.",
	"district-export": "The file contains a `base` line. Keep that line when you load the edited file, so that the load is refused if somebody has changed the district in between. " +
		"Load the file with `dry_run` first to see what it changes and which open cases it affects.",
	"district-cancel": "The district's history lists scheduled changes with their ids. The response is the updated history.",
	"district-erase":  "The officer's id stays in the configuration log and in the journals, and is shown in place of the name.",

	"procedure-list": "Lists every published version, including those that no district uses any more.",
	"procedure-show": "Shows the rules of one version, with its texts in both languages.",
	"procedure-lint": "The body is a procedure file, in YAML. Nothing is stored. A file with errors also gets status 200: read `ok`.",
	"procedure-publish": "The body is a procedure file, in YAML. The rules of a published version never change. " +
		"A district uses the version only after adopting it.",
	"procedure-adopt": "A standard is the configuration that the wards of a province share. Each standard is changed in one transaction, and its member districts then copy the change. An unreachable district catches up automatically. " +
		"Open cases keep their version. The caller must administer the standard.",

	"case-list": "Returns one page of the district's cases that match all the filters. " +
		"While `next` is not null, pass it as `after` to get the following page.",
	"case-open": "The case is stored durably before the response is sent. Send an `Idempotency-Key` so that a retry cannot open a second case.",
	"case-form": "Returns the form for opening a case, and changes nothing. The body is a draft of the request, because the form can depend on the values entered so far.",
	"case-show": "Personal values and reasons are included only if the caller may read them. " +
		"Use the `ETag` header of the current case as `If-Match` in a command.",
	"case-options": "The body is a draft of a command; nothing is changed. A transition that is listed as possible will be accepted once its form is filled in, " +
		"unless the case changes first.",
	"case-do": "The entry is stored durably before the response is sent. Use `If-Match` to avoid acting on a case that has changed, " +
		"and `Idempotency-Key` to make retries safe. If the command is refused, the error lists the events that are allowed.",
	"case-reassign": "The caller must head the unit that holds each case, or a unit above it. Each case is reassigned separately, and the status is 200 even if some are refused: " +
		"check `refused`. The request is safe to retry. Confidential cases that the caller may not see are neither reassigned nor listed.",
	"case-migrate": "Without `apply`, this is a dry run. Each case is migrated separately, and cases that cannot migrate are counted under `reasons`. " +
		"The request is safe to retry. `cases` lists only the cases that the caller may see, so it is empty for an administrator who has no other role.",
	"case-due":     "Explains each time limit day by day: which time was counted, which was not and why, and the legal basis.",
	"case-values":  "Only auditors, the units that hold or have held the case, and the heads above those units may read its personal values. Erased values are omitted.",
	"case-receipt": "Anyone who has the case number and the code can follow the case without signing in, so give them only to the applicant.",

	"task-lease": "Needs the token of a service that has the task, without `Acting-For`. No other worker gets a case until its lease ends. " +
		"Complete the task with a command, and send the case's `etag` as `If-Match`. A lease that runs out uses an attempt. " +
		"The response comes at once, and may have fewer cases than are waiting. Payments, suspended cases and confidential cases are never leased.",
	"task-extend": "The status is 409 if the lease has run out, or the case has left the step. The worker should then stop working on the case.",
	"task-fail": "Ends the lease. The task is offered again after a delay that doubles from 5 seconds to an hour. " +
		"When its attempts are used up, the case takes the step's transition with `after: failure`. The status is 409 if the lease has ended.",

	"applicant-districts": "The `Acting-For` header is not required. A district that cannot be reached is named under `missing`.",
	"applicant-offers":    "The `Acting-For` header is not required. An offer that is not `online` can be applied for only at the desk.",
	"applicant-offer":     "The `Acting-For` header is not required. The `form` is a JSON Schema of the `input` of an application.",
	"applicant-upload": "The body is the file itself, not a form. The file's type is detected from its content, and an unsupported type gets status 422. " +
		"Only the same applicant can use the `id`. A caller who uses a receipt can upload only while one of the case's actions accepts a file.",
	"applicant-apply": "The `Acting-For` header is required. Send a `key` or an `Idempotency-Key`, so that a retry cannot open a second case. " +
		"If the input is refused, `errors` names every bad field.",
	"applicant-cases": "Lists the cases that the calling service, identified by its name, has opened for this applicant. The newest case comes first, and actions and papers are omitted. " +
		"A district that cannot be reached is named under `missing`. A caller who uses a receipt gets only the case of that receipt.",
	"applicant-case": "Another person's case gets status 404. With a receipt, an unknown number and a wrong code both get 401. " +
		"Failed attempts are limited by case number and by client address. Further attempts get 429.",
	"applicant-do": "The action's id is also its idempotency key. Sending the same input again is a safe retry, even if the action is no longer offered. " +
		"The status is 409 if the input differs from the first attempt, or if the office's request has changed. If the input is refused, `errors` names every bad field.",
	"applicant-paper": "A paper of the kind `file` is returned as a download. Any other paper is a slip, which is returned as JSON or, " +
		"with `Accept: text/html`, as a self-contained page for printing. Nothing is recorded.",

	"attachment-upload": "The body is the file itself, not a form. To submit the file, put the `id` from the response into the `input` of a command, under the name of its document.",
	"document-get":      "Returns the document's latest attachment exactly as it was uploaded. The caller must be allowed to read the case's personal values.",

	"mine": "Takes the same filters and paging parameters as the list of cases. The `why` field gives the reason that each case is in the officer's work list.",
	"find": "Takes the same filters and paging parameters as the list of cases. Applicants' names are included if the caller may read them.",
	"overview": "Reads precomputed summaries, so it is fast even for many districts. To get the cases behind a figure, list cases " +
		"with the filters `pending`, `result_overdue`, `missed_in`, `overrun_in`, `on_time_in` or `looping`. " +
		"The page `/city/excel` has the same figures as a workbook.",
	"report-procedure": "Returns the figures of the process map. The queues always show the current situation, regardless of the period. " +
		"If the period includes today, the times and transitions also cover every open case, as if its step ended now.",
	"work-log": "Each item is a case received, or a step that the officer held or ended, with its times from the case's time breakdown.",
	"feed": "The stream stays open, and contains no personal values. Positions count from 1 in commit order, " +
		"so a client that reconnects with the id of the last event that it handled gets every later event. " +
		"Positions may have gaps: the entries of confidential cases that are hidden from the caller are omitted, and so are those of damaged journals.",

	"notifications-show": "The e-mail address comes from the district file. Notifications are sent only if the server's operator has configured a mail server or a gateway.",
	"notifications-set":  "Replaces all of the caller's settings. With no topics, the caller gets no notifications.",
	"webhook-add": "From now on, each journal entry of the district's cases is posted as an `EntryPost`, whose `data` is an event as in the feed. " +
		"Requests are signed according to Standard Webhooks. Delivery is at least once, and in order within each case. Confidential cases are omitted. " +
		"After a restore, an event of type `district.epoch` gives the last position that was recovered; it is an `EpochPost`.",
	"webhook-list": "While a receiver is failing, the cases that have events for it are parked, and their events are retried until it recovers. " +
		"If the receiver responds with 400, 409, 413 or 422, the event is rejected and is retried only on request. " +
		"The exception is `district.epoch`, which cannot be rejected: the webhook is paused until the receiver accepts it.",
	"webhook-change": "The webhook keeps its position, and undelivered events are posted at once. The caller becomes the webhook's author, which ends any suspension. " +
		"After a change of secret, posts are signed with the old secret too for 24 hours.",
	"webhook-remove": "The response lists the remaining webhooks, and says how many undelivered events were discarded. To keep those events, change the webhook instead.",
	"webhook-retry":  "Parked and rejected events are retried within about a second. The response lists the webhooks as they were before the retry.",

	"token-list": "Lists valid and suspended tokens, without their secrets. An officer sees their own tokens. An administrator also sees those of other officers and of services.",
	"token-new": "A program that sends the secret as a bearer token acts as the caller, with the caller's rights. " +
		"A service uses the `Acting-For` header to say whom it acts for. The caller must be signed in, because a token cannot create another token.",
	"token-revoke":    "The response lists the tokens that remain.",
	"approval-show":   "After a restore, a district sends no messages and rejects every token with `awaiting_approval`, so the caller must be signed in.",
	"approval-give":   "The configuration log records who approved. Tokens that were revoked after the backup was taken become valid again, so revoke them first.",
	"password-change": "Needs the current password, and the second factor if the login has one. Tokens are not revoked.",
	"invitation-new":  "The link works once, until it expires. It replaces any earlier link for the same officer.",

	"report": "Analyses the district's journals over a period. A finding needs review and is not an accusation. Officers are never ranked.",
	"audit-request": "Recomputes every journal entry from the configuration log and the procedure, and compares the result and its hash with the stored entry. " +
		"The audit runs in the background. If an audit is already queued or running, the response describes that audit.",
	"audit-latest": "The status is 404 if no audit has been requested since the district was last restored or merged. " +
		"Auditors share one latest audit. All other callers share another, which does not count confidential cases. " +
		"The state is `done` even if there is a discrepancy: check `audit.ok`. The server does not have the witnesses' checkpoints, so this audit cannot rule out a rewritten history.",
	"checkpoint-list": "Requires no sign-in. A witness requests the checkpoint of each listed district. A district that was merged into another still has its own checkpoint.",
	"district-checkpoint": "Requires no sign-in, so the operator cannot lock a witness out by disabling its login. A checkpoint reveals only how many " +
		"journal entries and configuration records there are. Store `checkpoint` together with the time at which you received it.",
	"case-audit": "Replays one case as a district audit does, and also returns the hash of each entry.",
	"coverage":   "Compares each district's configuration with the standard of its province. The response contains no case statistics.",
}
