package auth

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Operation names an action that requires permission, such as listing cases.
type Operation string

// The operations that require permission. [Rights] describes each operation, and says who may perform it.
const (
	OpProcedureShow      Operation = "procedure.show"
	OpProcedureLint      Operation = "procedure.lint"
	OpProcedurePublish   Operation = "procedure.publish"
	OpProcedureAdopt     Operation = "procedure.adopt"
	OpDistrictList       Operation = "district.list"
	OpDistrictShow       Operation = "district.show"
	OpDistrictHistory    Operation = "district.history"
	OpDistrictLoad       Operation = "district.load"
	OpDistrictErase      Operation = "district.erase"
	OpLeaveRecord        Operation = "leave.record"
	OpClockConfirm       Operation = "clock.confirm"
	OpEpochApprove       Operation = "epoch.approve"
	OpCaseList           Operation = "case.list"
	OpCaseShow           Operation = "case.show"
	OpCasePersonal       Operation = "case.personal"
	OpCaseOpen           Operation = "case.open"
	OpCaseDo             Operation = "case.do"
	OpCaseMigrate        Operation = "case.migrate"
	OpFeed               Operation = "feed"
	OpReport             Operation = "report"
	OpAudit              Operation = "audit"
	OpAuditExport        Operation = "audit.export"
	OpWorkList           Operation = "work.list"
	OpWorkLog            Operation = "work.log"
	OpTokenNew           Operation = "token.new"
	OpTokenService       Operation = "token.service"
	OpTokenList          Operation = "token.list"
	OpTokenRevoke        Operation = "token.revoke"
	OpPasswordChange     Operation = "password.change"
	OpPasswordReset      Operation = "password.reset"
	OpWebhookList        Operation = "webhook.list"
	OpWebhookChange      Operation = "webhook.change"
	OpNotificationChoose Operation = "notification.choose"
)

// opsForServices lists every operation that a service can ever be allowed. A service gets all of them only when it acts
// for an officer.
var opsForServices = []Operation{
	OpProcedureShow, OpCaseList, OpCaseShow, OpCasePersonal, OpCaseOpen, OpCaseDo,
	OpDistrictList, OpDistrictShow, OpWorkList,
}

// IsOpenToServices reports whether an external program with its own API token can ever be allowed to perform op.
func IsOpenToServices(op Operation) bool { return slices.Contains(opsForServices, op) }

// Reach is the scope of a permission, such as the officer's own work or the whole district. The values are ordered from
// the narrowest to the widest.
type Reach uint8

// The values of Reach.
const (
	ReachNothing Reach = iota
	ReachOwn           // the officer's own work and tokens
	// ReachUnits covers the cases that are or were assigned to the officer's units. For a head, it also covers the
	// cases and the officers of the units below.
	ReachUnits
	ReachDistrict     // the whole district in which the officer has the post
	ReachAllDistricts // the operation affects all districts, so the officer needs the post in every district
	ReachAsProcedure  // the officer's district, as far as the case's procedure allows
	ReachEverywhere   // any district, even one in which the officer has no post
)

// String returns the name that API responses use for r, such as "own" or "district".
func (r Reach) String() string {
	return [...]string{"none", "own", "units", "district", "districts", "procedure", "everywhere"}[r]
}

// Right is one row of the permission table, [Rights]. It says whose data an operation may be applied to. There is one
// [Reach] for each kind of post: ordinary officer, head of a unit, auditor and administrator. Somebody with several
// posts gets the widest of their reaches.
type Right struct {
	Operation Operation
	Title     i18n.Text
	Officer   Reach
	Head      Reach
	Auditor   Reach
	// Administrator is for the people who maintain a district's configuration and manage access. They cannot see cases.
	// If a district shares its province's configuration, the province chooses the procedure versions. The district's
	// own administrators can then neither adopt procedures nor migrate cases.
	Administrator Reach
}

// Rights returns a copy of the complete table of permissions. Each row gives an operation, its title, and how far the
// permission extends for an officer, a head of a unit, an auditor and an administrator, in that order.
//
// In a district where an officer has no post, the officer may perform only the operations marked ReachEverywhere. The
// exception is a front desk that receives applications for another district; see Client.OpenCase in package engine. An
// external program with its own token has only some of these rights; see [IsOpenToServices].
func Rights() []Right { return slices.Clone(rights) }

var rights = []Right{
	{OpProcedureShow, i18n.T("See procedures, their versions, and where they run"), ReachEverywhere, ReachEverywhere, ReachEverywhere, ReachEverywhere},
	{OpProcedureLint, i18n.T("Check a procedure file"), ReachEverywhere, ReachEverywhere, ReachEverywhere, ReachEverywhere},
	{OpProcedurePublish, i18n.T("Publish a procedure for all districts"), ReachNothing, ReachNothing, ReachNothing, ReachAllDistricts},
	{OpProcedureAdopt, i18n.T("Adopt or withdraw a procedure's version or a calendar"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpDistrictList, i18n.T("See the names of districts"), ReachEverywhere, ReachEverywhere, ReachEverywhere, ReachEverywhere},
	{OpDistrictShow, i18n.T("See units, officers, roles and working time"), ReachDistrict, ReachDistrict, ReachDistrict, ReachDistrict},
	{OpDistrictHistory, i18n.T("See changes to the organisation"), ReachDistrict, ReachDistrict, ReachDistrict, ReachDistrict},
	{OpDistrictLoad, i18n.T("Load a district file"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpDistrictErase, i18n.T("Erase a person's name"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpLeaveRecord, i18n.T("Record another officer's leave and substitute"), ReachNothing, ReachUnits, ReachNothing, ReachDistrict},
	{OpClockConfirm, i18n.T("Confirm the server's clock"), ReachNothing, ReachNothing, ReachNothing, ReachAllDistricts},
	{OpEpochApprove, i18n.T("Approve a restored database"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpCaseList, i18n.T("List and find cases"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpCaseShow, i18n.T("See a case's history and time limits"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpCasePersonal, i18n.T("See a case's personal data, reasons and documents"), ReachUnits, ReachUnits, ReachDistrict, ReachNothing},
	{OpCaseOpen, i18n.T("Open a case"), ReachAsProcedure, ReachAsProcedure, ReachNothing, ReachNothing},
	{OpCaseDo, i18n.T("Take an action on a case"), ReachAsProcedure, ReachAsProcedure, ReachNothing, ReachNothing},
	{OpCaseMigrate, i18n.T("Migrate cases to another version of their procedure"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpFeed, i18n.T("Follow a district's log"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpReport, i18n.T("See reports"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpAudit, i18n.T("Audit the journal"), ReachNothing, ReachDistrict, ReachDistrict, ReachNothing},
	{OpAuditExport, i18n.T("See and download all journals, confidential ones included"), ReachNothing, ReachNothing, ReachDistrict, ReachNothing},
	{OpWorkList, i18n.T("See a person's pending work"), ReachOwn, ReachUnits, ReachDistrict, ReachNothing},
	{OpWorkLog, i18n.T("See a person's work log"), ReachOwn, ReachUnits, ReachDistrict, ReachNothing},
	{OpTokenNew, i18n.T("Create a token for a program"), ReachOwn, ReachOwn, ReachOwn, ReachOwn},
	{OpTokenService, i18n.T("Issue, list and revoke the tokens of services"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpTokenList, i18n.T("List tokens"), ReachOwn, ReachOwn, ReachOwn, ReachDistrict},
	{OpTokenRevoke, i18n.T("Revoke a token"), ReachOwn, ReachOwn, ReachOwn, ReachDistrict},
	{OpPasswordChange, i18n.T("Change your own password"), ReachOwn, ReachOwn, ReachOwn, ReachOwn},
	{OpPasswordReset, i18n.T("Issue a link to set a password"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpNotificationChoose, i18n.T("See and choose which notifications to get"), ReachOwn, ReachOwn, ReachOwn, ReachOwn},
	{OpWebhookList, i18n.T("List webhooks"), ReachNothing, ReachNothing, ReachDistrict, ReachDistrict},
	{OpWebhookChange, i18n.T("Add, change, remove and retry webhooks"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
}
