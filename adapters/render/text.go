package render

import (
	"reflect"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Response lists the types that have a text.
type Response interface {
	view.Answer | view.Approval | view.AsOf | view.Audit | Backup | view.CaseAudit | view.CaseDetail | view.CaseDues |
		view.Cases | view.Catalogue | view.City | view.ClockConfirmed | view.ClockHold | view.Coverage |
		Database | Demo | view.DistrictFile | view.Districts | view.Due | view.Epoch | view.Epochs |
		view.Event | Export | view.Inspection | view.Invitation | view.Lint | view.LoadResult | view.LookBack |
		view.Migration | view.Missing | view.DailyReport | view.NotificationSettings | view.Options | view.PersonalValues |
		view.Procedure | ProcedureDiff | view.WorkLog | view.ProofCheck | ProofFile | view.Reassignment |
		view.ReceiptCode | UploadedAttachment | view.RegisterHistory | view.Report | view.Rights | view.Rollout |
		view.Seal | view.SealedLogs | Seals | view.Slip | view.StoredList | view.Token | view.Tokens |
		Verification | view.ExternalLists | view.Webhook | view.Webhooks | Witnessed | WorkingTime |
		Year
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
	case view.Approval:
		return approvalText(v, lang), true
	case view.AsOf:
		return asOfText(v, lang), true
	case view.Audit:
		return auditText(v, lang), true
	case Backup:
		return backupText(v, lang), true
	case view.CaseAudit:
		return auditText(v.Audit, lang), true
	case view.CaseDetail:
		return caseDetailText(v, lang), true
	case view.CaseDues:
		return caseDuesText(v, lang), true
	case view.Cases:
		return casesText(v, lang), true
	case view.Catalogue:
		return catalogueText(v, lang), true
	case view.City:
		return cityText(v, lang), true
	case view.ClockConfirmed:
		return clockConfirmedText(v, lang), true
	case view.ClockHold:
		return clockHoldText(v, lang), true
	case view.Coverage:
		return coverageText(v, lang), true
	case Database:
		return databaseText(v, lang), true
	case Demo:
		return demoText(v, lang), true
	case view.DistrictFile:
		return districtFileText(v, lang), true
	case view.Districts:
		return districtsText(v, lang), true
	case view.Due:
		return dueText(v, lang), true
	case view.Epoch:
		return epochText(v, lang), true
	case view.Epochs:
		return epochsText(v, lang), true
	case view.Event:
		return eventText(v, lang), true
	case Export:
		return exportText(v, lang), true
	case view.Inspection:
		return inspectionText(v, lang), true
	case view.Invitation:
		return invitationText(v, lang), true
	case view.Lint:
		return lintText(v, lang), true
	case view.LoadResult:
		return loadResultText(v, lang), true
	case view.LookBack:
		return lookBackText(v, lang), true
	case view.Migration:
		return migrationText(v, lang), true
	case view.Missing:
		return missingText(v, lang), true
	case view.DailyReport:
		return dailyReportText(v, lang), true
	case view.NotificationSettings:
		return notificationSettingsText(v, lang), true
	case view.Options:
		return optionsText(v, lang), true
	case view.PersonalValues:
		return personalValuesText(v, lang), true
	case view.Procedure:
		return procedureText(v, lang), true
	case ProcedureDiff:
		return procedureDiffText(v, lang), true
	case view.WorkLog:
		return workLogText(v, lang), true
	case view.ProofCheck:
		return proofCheckText(v, lang), true
	case ProofFile:
		return proofFileText(v, lang), true
	case view.Reassignment:
		return reassignmentText(v, lang), true
	case view.ReceiptCode:
		return receiptCodeText(v, lang), true
	case UploadedAttachment:
		return receivedAttachmentText(v, lang), true
	case view.RegisterHistory:
		return registerHistoryText(v, lang), true
	case view.Report:
		return reportText(v, lang), true
	case view.Rights:
		return rightsText(v, lang), true
	case view.Rollout:
		return rolloutText(v, lang), true
	case view.Seal:
		return sealText(v, lang), true
	case view.SealedLogs:
		return sealedLogsText(v, lang), true
	case Seals:
		return sealsText(v, lang), true
	case view.Slip:
		return slipText(v, lang), true
	case view.StoredList:
		return storedListText(v, lang), true
	case view.Token:
		return tokenText(v, lang), true
	case view.Tokens:
		return tokensText(v, lang), true
	case Verification:
		return verificationText(v, lang), true
	case view.ExternalLists:
		return externalListsText(v, lang), true
	case view.Webhook:
		return webhookText(v, lang), true
	case view.Webhooks:
		return webhooksText(v, lang), true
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
