package httpapi

// operationDescriptions says of each operation, by its id, what its summary leaves out.
var operationDescriptions = map[string]string{
	"district-list": "Each district comes in full, with its units, officers and procedures.",
	"district-show": "The response is a list that has this one district. With `at`, it shows the organisation as it was then.",
	"district-history": "Lists every record of the district's register, the oldest first, with the value before and after. " +
		"Records are never changed or removed.",
	"district-calendar": "This is the calendar by which time limits are counted. To check an old due date, ask for the version that its entry names.",
	"district-load": "The body is the whole district file, in YAML. Only what differs from the register is recorded, so loading a file again changes nothing. " +
		"Open cases whose unit or officer is gone get a new holder. With `on`, only what the file changes today is changed on that date.",
	"district-export": "The file names its `base`. Send the edited file back with that line, so that it overwrites no change made in between. " +
		"With `dry_run` you first see what it changes, and which open cases it touches.",
	"district-cancel": "The district's history lists the plans with their ids. The response is that history.",
	"district-erase":  "The officer's id stays in the register and in the journals, which then show it in place of the name.",

	"procedure-list": "Lists every published version, including those that no district uses any more.",
	"procedure-show": "Shows the rules of one version, with its texts in both languages.",
	"procedure-lint": "The body is a procedure file, in YAML. Nothing is stored. A file with errors also gets status 200: read `ok`.",
	"procedure-look-back": "The body is a procedure file, in YAML. Nothing is stored. Steps and time limits are matched by name, " +
		"and every recorded instant stays as it is. Confidential cases are not counted.",
	"procedure-publish": "The body is a procedure file, in YAML. The rules of a published version never change. " +
		"No district uses the version before it is adopted.",
	"procedure-adopt": "Checks every district first, and records nothing if one is not ready. If some cannot be written, the error names them: " +
		"send the same request again. Open cases keep their version. The caller must administer each district. " +
		"What someone who administers all districts has adopted, only such a person can cancel or undo.",

	"case-list": "Returns one page of the district's cases that match all the filters, watched dossiers included. " +
		"While `next` is not null, pass it as `after` to get the following page.",
	"case-open": "The case is stored durably before the response is sent. With an `Idempotency-Key`, a request that is sent again opens no second case.",
	"case-form": "Takes a draft of the opening and changes nothing. The form can depend on the values that the draft already has.",
	"case-show": "Personal values and reasons are included only if the caller may read them. " +
		"The `ETag` header of the present case is for `If-Match` in a command.",
	"case-options": "Takes a draft of a command and changes nothing. A move that is called possible will be accepted once its form is filled in, " +
		"unless the case changes first.",
	"case-do": "The entry is stored durably before the response is sent. Use `If-Match` so as not to act on a case that has changed, " +
		"and `Idempotency-Key` so that the request can be sent again. A refusal is a problem that lists the events that are allowed.",
	"case-reassign": "The caller must head the unit that holds each case, or a unit above it. Each case is decided by itself, and a refusal also gets status 200: " +
		"read `refused`. The request can be sent again. Cases that are confidential to the caller are neither moved nor listed.",
	"case-migrate": "Without `apply` it only says what would happen. Each case is decided by itself, and those that stay are counted under `reasons`. " +
		"The request can be sent again. `cases` names only those that the caller may see; for a mere administrator it is empty.",
	"case-due":     "Proves each time limit day by day: what was counted, what was not and why, and the law that says so.",
	"case-values":  "Only auditors and the units that hold the case or once held it may read them. Erased values are left out.",
	"case-receipt": "Whoever has the number and the code can follow the case without signing in, so give them only to the applicant.",
	"lookup": "Needs no sign-in, and names no person. An unknown number and a wrong code both get status 401. " +
		"Failed attempts are limited for each number and each address.",
	"external-load": "The dossiers then appear in lists, searches and reports. No command can move them: only their own system does.",
	"external-show": "The list has no applicants. The district's history says who loaded it, and which list it replaced.",

	"attachment-upload": "The body is the file itself, not a form. Put the id from the response into `documents` of the command that hands it in.",
	"document-get":      "Returns the latest file of the document, byte for byte as it was uploaded, to those who may read the case's personal values.",

	"mine": "Takes the same filters and pages as the list of cases. `why` says of each case why it is the officer's.",
	"find": "Takes the same filters and pages as the list of cases. The applicant is named where the caller may read the name.",
	"overview": "It reads summaries, so it is quick for a whole city. The list of cases has the cases behind each figure: " +
		"see its filters `settled`, `overdue` and `circulating`. For Excel, the same figures are at `/city/excel` among the pages.",
	"report-cases": "It reads the journals, as a report does. For Excel, the same table is at `/audit/cases?format=csv` among the pages.",
	"work-log":     "A piece of work is a case received or a step completed. Each is judged against the due of its step.",
	"feed": "The stream does not end, and has no personal values. Positions count from 1 without gaps, " +
		"so a client that comes back with the id of the last event it has handled misses nothing.",

	"notifications-show": "The e-mail address is that of the district file. Notices are sent only if the server's operator has set a mail server or a gateway.",
	"notifications-set":  "It replaces the caller's whole choice. With no topics they get no notices.",
	"webhook-add": "From now on each entry of the ward's cases is posted as `{type, timestamp, data}`, where `data` is an event as in the feed. " +
		"It is signed as Standard Webhooks describes, and comes at least once, in order within its case. Confidential cases are left out. " +
		"After a restore, a post of the type `district.epoch` names the last position that has survived; its `data` has the schema `NewEpoch`.",
	"webhook-list": "While a receiver fails, the cases that have events for it are parked, and are posted when it answers again. " +
		"An event that it answers with 400, 409, 413 or 422 is rejected, and is posted again only on request. " +
		"But `district.epoch` cannot be rejected: the webhook is paused until it is accepted.",
	"webhook-change": "The webhook keeps its position, and what it has not accepted is posted at once. The caller becomes its author, which ends a suspension.",
	"webhook-remove": "The response lists the webhooks that remain, and says how many events were dropped. To keep those, change the webhook instead.",
	"webhook-retry":  "The parked and rejected events are posted within a second or so. The response lists the webhooks as they are before that.",

	"token-list": "Lists the tokens that are still valid or suspended, without their secrets. An officer sees their own, an administrator everyone's and those of services.",
	"token-new": "A program that sends the secret as a bearer token acts as the caller, with the caller's rights. " +
		"A service says in the header `Acting-For` for whom it acts. The caller must be signed in, because no token makes another.",
	"token-revoke":    "The response lists the tokens that remain.",
	"approval-show":   "After a restore, a district sends nothing and answers every token with `awaiting_approval`. So the caller must be signed in.",
	"approval-give":   "The register records who approved. Tokens that were revoked in the lost hours work again, so revoke them first.",
	"password-change": "Needs the current password, and the second factor if the account has one. Tokens are not revoked.",
	"invitation-new":  "The link works once, until it expires. It replaces any earlier link for the same officer.",

	"report": "Analyses the district's journals over a period. A finding is something to check, not an accusation, and officers are never ranked.",
	"district-audit": "Decides every entry again from the register and the procedure, and compares the result and its hash with what is stored. " +
		"A discrepancy also gets status 200: read `ok`. A server has no witness's seals, so this cannot rule out a rewritten history.",
	"seal-list": "Needs no sign-in. A witness asks for the seal of each. A district that another has taken over still has its own.",
	"district-seal": "Needs no sign-in, so that the operator cannot shut a witness out by withdrawing its account. A seal reveals only how many " +
		"entries and register records there are. Keep `seal` together with your own time of receipt.",
	"case-audit": "Checks one case as the audit of a district does, and adds the hash of each entry.",
	"coverage":   "Compares all districts. A district's figures are given only if the caller may see its report.",
}
