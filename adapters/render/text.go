package render

import (
	"reflect"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/webhook"
)

// Response lists the types that have a text.
type Response interface {
	view.Answer | view.AsOf | view.Audit | view.CaseDetail | view.CaseDues | view.Cases | view.Catalogue |
		view.UntrustedClock | view.DailyReport | view.Districts | view.Due | view.Epoch | view.Event | view.Invitation |
		view.Migration | view.Missing | view.Options | view.PersonalValues | view.Procedure | view.ProofCheck |
		view.Reassignment | view.ReceiptCode | view.RegisterHistory | view.Rights | view.Slip | view.Token |
		view.Tokens |
		admin.Approval | admin.ClockConfirmed | admin.Coverage | admin.DistrictFile | admin.Lint | admin.LoadResult |
		admin.LookBack | admin.Rollout |
		audit.CaseAudit | audit.Seal | audit.SealedLogs |
		backup.Epochs |
		external.ExternalLists | external.StoredList |
		notification.NotificationSettings |
		report.City | report.Inspection | report.Report | report.WorkLog |
		webhook.Webhook | webhook.Webhooks |
		Backup | Database | Demo | Export | ProcedureDiff | ProofFile | Seals | UploadedAttachment | Verification |
		Witnessed | WorkingTime | Year
}

// Text returns a response as the command line prints it. The text is meant for people, so its
// layout may change; programs should read the JSON. Titles and sentences that the response holds in
// only one language stay in that language. Passing a type that has no text is a compile error.
func Text[R Response](response R, lang i18n.Lang) string {
	text, _ := TextOf(response, lang) // a test checks that TextOf has a case for every Response
	return text
}

// TextOf is [Text] for a value whose type is known only at run time. It accepts a [Response], a
// non-nil pointer to one, and any value that has a method Text(i18n.Lang) string. For every other
// value, ok is false.
func TextOf(value any, lang i18n.Lang) (text string, ok bool) {
	switch v := value.(type) {
	case view.Answer:
		return answerText(v, lang), true
	case view.AsOf:
		return asOfText(v, lang), true
	case view.Audit:
		return auditText(v, lang), true
	case view.CaseDetail:
		return caseDetailText(v, lang), true
	case view.CaseDues:
		return caseDuesText(v, lang), true
	case view.Cases:
		return casesText(v, lang), true
	case view.Catalogue:
		return catalogueText(v, lang), true
	case view.UntrustedClock:
		return untrustedClockText(v, lang), true
	case view.DailyReport:
		return dailyReportText(v, lang), true
	case view.Districts:
		return districtsText(v, lang), true
	case view.Due:
		return dueText(v, lang), true
	case view.Epoch:
		return epochText(v, lang), true
	case view.Event:
		return eventText(v, lang), true
	case view.Invitation:
		return invitationText(v, lang), true
	case view.Migration:
		return migrationText(v, lang), true
	case view.Missing:
		return missingText(v, lang), true
	case view.Options:
		return optionsText(v, lang), true
	case view.PersonalValues:
		return personalValuesText(v, lang), true
	case view.Procedure:
		return procedureText(v, lang), true
	case view.ProofCheck:
		return proofCheckText(v, lang), true
	case view.Reassignment:
		return reassignmentText(v, lang), true
	case view.ReceiptCode:
		return receiptCodeText(v, lang), true
	case view.RegisterHistory:
		return registerHistoryText(v, lang), true
	case view.Rights:
		return rightsText(v, lang), true
	case view.Slip:
		return slipText(v, lang), true
	case view.Token:
		return tokenText(v, lang), true
	case view.Tokens:
		return tokensText(v, lang), true
	case admin.Approval:
		return approvalText(v, lang), true
	case admin.ClockConfirmed:
		return clockConfirmedText(v, lang), true
	case admin.Coverage:
		return coverageText(v, lang), true
	case admin.DistrictFile:
		return districtFileText(v, lang), true
	case admin.Lint:
		return lintText(v, lang), true
	case admin.LoadResult:
		return loadResultText(v, lang), true
	case admin.LookBack:
		return lookBackText(v, lang), true
	case admin.Rollout:
		return rolloutText(v, lang), true
	case audit.CaseAudit:
		return auditText(v.Audit, lang), true
	case audit.Seal:
		return sealText(v, lang), true
	case audit.SealedLogs:
		return sealedLogsText(v, lang), true
	case backup.Epochs:
		return epochsText(v, lang), true
	case external.ExternalLists:
		return externalListsText(v, lang), true
	case external.StoredList:
		return storedListText(v, lang), true
	case notification.NotificationSettings:
		return notificationSettingsText(v, lang), true
	case report.City:
		return cityText(v, lang), true
	case report.Inspection:
		return inspectionText(v, lang), true
	case report.Report:
		return reportText(v, lang), true
	case report.WorkLog:
		return workLogText(v, lang), true
	case webhook.Webhook:
		return webhookText(v, lang), true
	case webhook.Webhooks:
		return webhooksText(v, lang), true
	case Backup:
		return backupText(v, lang), true
	case Database:
		return databaseText(v, lang), true
	case Demo:
		return demoText(v, lang), true
	case Export:
		return exportText(v, lang), true
	case ProcedureDiff:
		return procedureDiffText(v, lang), true
	case ProofFile:
		return proofFileText(v, lang), true
	case Seals:
		return sealsText(v, lang), true
	case UploadedAttachment:
		return receivedAttachmentText(v, lang), true
	case Verification:
		return verificationText(v, lang), true
	case Witnessed:
		return witnessedText(v, lang), true
	case WorkingTime:
		return workingTimeText(v, lang), true
	case Year:
		return yearText(v, lang), true
	case interface{ Text(i18n.Lang) string }:
		return v.Text(lang), true
	}
	if pointer := reflect.ValueOf(value); pointer.Kind() == reflect.Pointer && !pointer.IsNil() {
		return TextOf(pointer.Elem().Interface(), lang)
	}
	return "", false
}
