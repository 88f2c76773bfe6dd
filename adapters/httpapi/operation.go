package httpapi

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
)

// operation defines one route of the API, as a row of the operations table. The mount function registers the route's
// handler with the huma framework.
type operation struct {
	id      string
	method  string
	path    string         // relative to apiPrefix
	right   auth.Operation // the required permission, which the engine enforces
	mount   func(*server, huma.Operation)
	summary i18n.Text
}

// Values of operation.right for operations that need none of the permissions in auth.Rights.
const (
	// anybody is the value for an operation that needs no authentication.
	anybody auth.Operation = "anybody"
	// portals marks an operation for external programs, such as a citizens' portal, that act for applicants.
	portals auth.Operation = "portals"
	// applicants marks an operation that an applicant can call through such a program, or directly with the case number
	// and code from their receipt.
	applicants auth.Operation = "applicants"
)

// operations lists all operations of the API. The routes, the OpenAPI description and the reference page are generated
// from it. The reference page shows the operations in this order. The comment above each group names the file that
// holds its handlers.
var operations = []operation{
	// district.go
	{
		"district-list", http.MethodGet, "/districts", auth.OpDistrictList, handle((*call).listDistricts),
		i18n.T("List the districts that the caller may see"),
	},
	{
		"district-show", http.MethodGet, "/districts/{district}", auth.OpDistrictShow, handle((*call).showDistrict),
		i18n.T("Show a district: units, officers, roles, working time and procedures"),
	},
	{
		"district-history", http.MethodGet, "/districts/{district}/history", auth.OpDistrictHistory,
		handle((*call).showDistrictHistory),
		i18n.T("List the changes to a district's organisation"),
	},
	{
		"district-calendar", http.MethodGet, "/districts/{district}/calendar", auth.OpDistrictShow,
		handle((*call).showCalendar),
		i18n.T("Show a year's calendar: opening hours, closures and their sources"),
	},
	{
		"district-load", http.MethodPut, "/districts/{district}", auth.OpDistrictLoad, handle((*call).loadDistrict),
		i18n.T("Load a district file"),
	},
	{
		"district-export", http.MethodGet, "/districts/{district}/file", auth.OpDistrictLoad,
		handle((*call).showDistrictFile),
		i18n.T("Export the district's configuration as a file that can be edited and loaded again"),
	},
	{
		"district-cancel", http.MethodDelete, "/districts/{district}/plans/{plan}", auth.OpDistrictLoad,
		handle((*call).cancelPlan),
		i18n.T("Cancel a scheduled change"),
	},
	{
		"district-erase", http.MethodDelete, "/districts/{district}/names/{officer}", auth.OpDistrictErase,
		handle((*call).eraseOfficer),
		i18n.T("Erase a person's name and login"),
	},

	// procedure.go
	{
		"procedure-list", http.MethodGet, "/procedures", auth.OpProcedureShow, handle((*call).listProcedures),
		i18n.T("List published procedures and the districts that use them"),
	},
	{
		"procedure-show", http.MethodGet, "/procedures/{procedure}", auth.OpProcedureShow, handle((*call).showProcedure),
		i18n.T("Show a procedure: documents, time limits, steps"),
	},
	{
		"procedure-lint", http.MethodPost, "/procedures/lint", auth.OpProcedureLint, handle((*call).lintProcedure),
		i18n.T("Check a procedure file and report all errors at once"),
	},
	{
		"procedure-publish", http.MethodPost, "/procedures", auth.OpProcedurePublish, handle((*call).publishProcedure),
		i18n.T("Publish a procedure for all districts; the procedures of its child cases must be published first"),
	},
	{
		"procedure-adopt", http.MethodPost, "/adoptions", auth.OpProcedureAdopt, handle((*call).adopt),
		i18n.T("Adopt a procedure version or a calendar in many districts at once"),
	},

	// case.go (reads) and command.go (commands and their options)
	{
		"case-list", http.MethodGet, "/cases", auth.OpCaseList, handle((*call).listCases),
		i18n.T("List cases"),
	},
	{
		"case-open", http.MethodPost, "/cases", auth.OpCaseOpen, handle((*call).openCase),
		i18n.T("Open a case"),
	},
	{
		"case-form", http.MethodPost, "/cases/options", auth.OpCaseOpen, handle((*call).showOpeningOptions),
		i18n.T("Show the inputs needed to open a case"),
	},
	{
		"case-show", http.MethodGet, "/cases/{case}", auth.OpCaseShow, handle((*call).showCase),
		i18n.T("Show a case: its assignee, what they must do, by when, and its history"),
	},
	{
		"case-options", http.MethodPost, "/cases/{case}/options", auth.OpCaseShow, handle((*call).showOptions),
		i18n.T("List the transitions that are possible now, their inputs, and why the others are not possible"),
	},
	{
		"case-do", http.MethodPost, "/cases/{case}/commands", auth.OpCaseDo, handle((*call).doCommand),
		i18n.T("Make a transition"),
	},
	{
		"case-reassign", http.MethodPost, "/cases/reassign", auth.OpCaseDo, handle((*call).reassign),
		i18n.T("Reassign all of an officer's open cases"),
	},
	{
		"case-migrate", http.MethodPost, "/cases/migrate", auth.OpCaseMigrate, handle((*call).migrate),
		i18n.T("Migrate open cases to another version of their procedure"),
	},
	{
		"case-due", http.MethodGet, "/cases/{case}/due", auth.OpCaseShow, handle((*call).showDues),
		i18n.T("Explain how the due dates were calculated"),
	},
	{
		"case-values", http.MethodGet, "/cases/{case}/values", auth.OpCasePersonal, handle((*call).showValues),
		i18n.T("Show the personal values of a case"),
	},
	{
		"case-receipt", http.MethodGet, "/cases/{case}/receipt", auth.OpCasePersonal, handle((*call).showReceiptCode),
		i18n.T("Show the code with which the applicant can look up the case"),
	},

	// task.go
	{
		"task-lease", http.MethodPost, "/tasks/{task}/lease", auth.OpCaseDo, handle((*call).leaseTasks),
		i18n.T("Lease cases that wait for a program to do a task"),
	},
	{
		"task-extend", http.MethodPost, "/tasks/{task}/leases/{lease}/extend", auth.OpCaseDo, handle((*call).extendLease),
		i18n.T("Extend a lease"),
	},
	{
		"task-fail", http.MethodPost, "/tasks/{task}/leases/{lease}/fail", auth.OpCaseDo, handle((*call).failTask),
		i18n.T("Report that a leased task has failed"),
	},

	// applicant.go
	{
		"applicant-districts", http.MethodGet, "/applicant/districts", portals, handle((*call).listServedDistricts),
		i18n.T("List the districts that a portal serves"),
	},
	{
		"applicant-offers", http.MethodGet, "/applicant/districts/{district}/offers", portals, handle((*call).listOffers),
		i18n.T("List the procedures that a district offers to applicants, with their documents, fees and time limits"),
	},
	{
		"applicant-offer", http.MethodGet, "/applicant/districts/{district}/offers/{procedure}", portals,
		handle((*call).showOffer),
		i18n.T("Show a procedure offered to applicants, with its application form"),
	},
	{
		"applicant-upload", http.MethodPost, "/applicant/uploads", applicants, handleUpload((*call).uploadAsApplicant),
		i18n.T("Upload a file, for an application or an action"),
	},
	{
		"applicant-apply", http.MethodPost, "/applicant/cases", portals, handle((*call).apply),
		i18n.T("File an application"),
	},
	{
		"applicant-cases", http.MethodGet, "/applicant/cases", applicants, handle((*call).listOwnCases),
		i18n.T("List an applicant's cases"),
	},
	{
		"applicant-case", http.MethodGet, "/applicant/cases/{case}", applicants, handle((*call).showOwnCase),
		i18n.T("Show an applicant's case: what is requested of them, their possible actions, and the documents issued"),
	},
	{
		"applicant-do", http.MethodPost, "/applicant/cases/{case}/actions/{id}", applicants, handle((*call).takeAction),
		i18n.T("Take an action as the applicant"),
	},
	{
		"applicant-paper", http.MethodGet, "/applicant/cases/{case}/papers/{id}", applicants, mountPaper,
		i18n.T("Get a slip or a file that was issued to the applicant"),
	},

	// attachment.go
	{
		"attachment-upload", http.MethodPost, "/attachments", auth.OpCaseOpen, handleUpload((*call).uploadAttachment),
		i18n.T("Upload an attachment, for a command to submit as a document"),
	},
	{
		"document-get", http.MethodGet, "/cases/{case}/documents/{name}", auth.OpCasePersonal, mountDownload,
		i18n.T("Download the attachment of a document"),
	},

	// case.go
	{
		"mine", http.MethodGet, "/mine", auth.OpWorkList, handle((*call).listWork),
		i18n.T("List an officer's cases: assigned to them, unclaimed, handled for an absent colleague, or waiting on others"),
	},
	{
		"find", http.MethodGet, "/find", auth.OpCaseList, handle((*call).searchCases),
		i18n.T("Search by case number, applicant's name, ID number or phone number"),
	},

	// report.go
	{
		"work-log", http.MethodGet, "/work-log", auth.OpWorkLog, handle((*call).showWorkLog),
		i18n.T("Show an officer's work log for a month"),
	},

	// feed.go
	{
		"feed", http.MethodGet, "/feed", auth.OpFeed, mountFeed,
		i18n.T("Stream a district's log as entries are written"),
	},

	// notification.go
	{
		"notifications-show", http.MethodGet, "/notifications", auth.OpNotificationChoose,
		handle((*call).showNotificationSettings),
		i18n.T("Show which notifications the caller gets"),
	},
	{
		"notifications-set", http.MethodPut, "/notifications", auth.OpNotificationChoose,
		handle((*call).setNotificationSettings),
		i18n.T("Choose which notifications the caller gets"),
	},

	// webhook.go
	{
		"webhook-list", http.MethodGet, "/webhooks", auth.OpWebhookList, handle((*call).listWebhooks),
		i18n.T("List webhooks and their failures"),
	},
	{
		"webhook-add", http.MethodPost, "/webhooks", auth.OpWebhookChange, handle((*call).addWebhook),
		i18n.T("Add a webhook; its secret is shown only once"),
	},
	{
		"webhook-change", http.MethodPost, "/webhooks/{webhook}/change", auth.OpWebhookChange, handle((*call).changeWebhook),
		i18n.T("Change a webhook's address or secret, or take over a webhook from another administrator"),
	},
	{
		"webhook-remove", http.MethodDelete, "/webhooks/{webhook}", auth.OpWebhookChange, handle((*call).removeWebhook),
		i18n.T("Remove a webhook immediately"),
	},
	{
		"webhook-retry", http.MethodPost, "/webhooks/{webhook}/retry", auth.OpWebhookChange, handle((*call).retryWebhook),
		i18n.T("Retry a webhook's undelivered events now"),
	},

	// access.go
	{
		"token-list", http.MethodGet, "/tokens", auth.OpTokenList, handle((*call).listTokens),
		i18n.T("List API tokens"),
	},
	{
		"token-new", http.MethodPost, "/tokens", auth.OpTokenNew, handle((*call).createToken),
		i18n.T("Create a token for the caller or for a service; it is shown only once"),
	},
	{
		"token-revoke", http.MethodDelete, "/tokens/{token}", auth.OpTokenRevoke, handle((*call).revokeToken),
		i18n.T("Revoke a token immediately"),
	},
	{
		"approval-show", http.MethodGet, "/approval", auth.OpEpochApprove, handle((*call).showApproval),
		i18n.T("Show whether a restored database awaits approval, and what will be sent once it is approved"),
	},
	{
		"approval-give", http.MethodPost, "/approval", auth.OpEpochApprove, handle((*call).approve),
		i18n.T("Approve a restored database"),
	},
	{
		"password-change", http.MethodPut, "/password", auth.OpPasswordChange, handle((*call).updatePassword),
		i18n.T("Change the caller's password; returns the tokens that remain valid"),
	},
	{
		"invitation-new", http.MethodPost, "/invitations", auth.OpPasswordReset, handle((*call).createInvitation),
		i18n.T("Create a link that lets an officer set a password"),
	},

	// report.go
	{
		"overview", http.MethodGet, "/overview", auth.OpReport, handle((*call).showOverview),
		i18n.T("Show the results of a period, and which units need follow-up or did well"),
	},
	{
		"report", http.MethodGet, "/reports/{district}", auth.OpReport, handle((*call).showReport),
		i18n.T("Report findings, late cases, loops and on-time rates"),
	},
	{
		"report-procedure", http.MethodGet, "/reports/{district}/procedures/{name}", auth.OpReport,
		handle((*call).showProcedureMap),
		i18n.T("Show where a procedure's cases queue, and how long each step takes"),
	},
	{
		"audit-request", http.MethodPost, "/districts/{district}/audits", auth.OpAudit, handle((*call).requestAudit),
		i18n.T("Audit a district: replay every entry of its journals"),
	},
	{
		"audit-latest", http.MethodGet, "/districts/{district}/audits/latest", auth.OpAudit, handle((*call).showLatestAudit),
		i18n.T("Show the progress or the result of a district's latest audit"),
	},
	{
		"case-audit", http.MethodGet, "/cases/{case}/audit", auth.OpAudit, handle((*call).auditCase),
		i18n.T("Audit a case"),
	},
	{
		"checkpoint-list", http.MethodGet, "/checkpoints", anybody, handle((*call).listCheckpointedLogs),
		i18n.T("List the districts that have a checkpoint"),
	},
	{
		"district-checkpoint", http.MethodGet, "/districts/{district}/checkpoint", anybody, handle((*call).showCheckpoint),
		i18n.T("Get a checkpoint of a district's current log, for a witness to keep"),
	},
	{
		"coverage", http.MethodGet, "/coverage", auth.OpProcedureShow, handle((*call).showCoverage),
		i18n.T("Check that all wards follow their province's standard, and list the exceptions"),
	},
}
