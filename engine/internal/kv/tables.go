package kv

import "github.com/motcua/motcua/engine/store"

// The first argument of each declaration is stored with every item, so it must never change.

// The tables that describe a district.
var (
	// Name holds each officer's display name and login under the officer's id. The register commits to each
	// name, so the engine erases a name only after the register has recorded the erasure.
	Name = declare("name", ToBackup, ErasedByOwner)
	// Metadata holds a summary of a district's register, with a checksum of each login, under the empty
	// name. An audit compares it with the register, so a new or changed value for an old register needs a new table.
	Metadata = declare("metadata", ToBackup, DerivedFromNames)
	// Plan holds the district files and adoptions that are scheduled for a date. Each name begins with that date.
	// The register has the digest of each.
	Plan = declare("plan", ToBackup, OfficerInValue)
	// Revision holds the digest of each district file that an engine was opened with, under the file's
	// revision number. A "?" follows the digest until the file has been loaded completely.
	Revision = declare("revision", ToBackup, Nobody)
	// List held the external cases of 0.4.0. Its items remain only in the backups of that release.
	List = declare(store.ExternalListKind, Never, Nobody)
)

// The tables about the cases and the log of a district.
var (
	// Draft holds the forms that officers have filled in but not sent, under CASE/OFFICER/EVENT.
	Draft = declare("draft", ToBackup, CaseByPrefix)
	// Child holds the requests for child cases whose procedure the district does not run yet, under
	// the id of the child.
	Child = declare(store.DeferredChildKind, ToAudit, Nobody)
	// Successor holds the key of the case that continues a case in another district, under the id of the earlier one.
	Successor = declare("successor", ToBackup, Nobody)
	// Keys has one item, under the empty name, which is written before the district opens a case with a key.
	Keys = declare("keys", ToBackup, Nobody)
	// Tree holds the hashes of each complete block of the district log, under the index of the block.
	// Its items are a cache: they can be deleted at any time, and an audit reads none of them.
	Tree = declare("tree", ToBackup, Nobody)
	// Checkpoint holds the seal of an audit copy, under the empty name, because such a copy lacks the secret
	// to sign one. The backup writes it.
	Checkpoint = declare("seal", ToBackup, Nobody)
	// Damage holds, under the empty name in an audit copy, what the original's store had derived wrongly. The copy's
	// store derives it anew, which would otherwise remove the evidence.
	Damage = declare("damage", Never, Nobody)
)

// The tables by which releases up to 0.6.0 inferred links between cases. Nothing reads them, and the upgrade deletes
// their items. They stay declared so that a restore from an old backup or database does not bring the items back.
var (
	_ = declare("voided", Never, Nobody)
	_ = declare("pointer", Never, Nobody)
	_ = declare("pointer-key", Never, Nobody)
)

// The tables of subscriptions and webhooks.
var (
	// Parked holds the cases that a subscription has failed to handle, under "SUBSCRIPTION CASE SESSION".
	// The name of the subscription alone holds its latest request to retry.
	Parked = declare("parked", ToBackup, Nobody)
	// DeadLetter holds what a destination has rejected for good: under "SUBSCRIPTION CASE" the earliest such entry of a
	// case, and under an officer's id the address at which that officer's notifications were rejected.
	DeadLetter = declare("dead-letter", ToBackup, OfficerByID)
	// Rejecter has an item under the name of each subscription that has had a dead letter in the district, so that
	// those of one case can be read by name.
	Rejecter = declare("rejecter", ToBackup, Nobody)
	// Webhook holds each webhook with its secret, under the id of the webhook.
	Webhook = declare("webhook", ToBackup, Nobody)
)

// The tables of notifications.
var (
	// Choice holds an officer's notification settings and telephone number, under the officer's id.
	Choice = declare("notification-choice", ToBackup, OfficerByID)
	// PendingNotification holds references to the journal entries that an officer may have to be told about.
	PendingNotification = declare("pending-notification", ToBackup, Nobody)
	// Notified holds which cases an officer has been told about, under the officer's id.
	Notified = declare("told", ToBackup, Nobody)
	// Sent holds what an applicant was last told, under the id of the case. It has a commitment to the address.
	Sent = declare("sent", ToBackup, Nobody)
	// Alert holds the security alerts that wait to be sent, each with the officer's former address and
	// login, but no name. An alert is deleted once it is sent or has expired.
	Alert = declare("alert", ToBackup, OfficerInValue)
)

// The tables of package signin. Their values refer to officers only by id.
var (
	// Credentials holds an officer's password hash and second factor, under the officer's id. It stays
	// when the officer's name is erased, because the officer may still have a post.
	Credentials = declare("password", ToBackup, Nobody)
	// Token holds the bearer tokens, each under the hash of its secret.
	Token = declare("token", ToBackup, Nobody)
	// Invitation holds the invitations to set a password, each under the hash of its secret.
	Invitation = declare("invitation", ToBackup, Nobody)
	// Session holds the sessions of browsers, each under the hash of its secret.
	Session = declare("session", ToBackup, Nobody)
	// Seen holds the last activity of each session under the same hash, and the TOTP codes that were used.
	Seen = declare("seen", ToBackup, Nobody)
	// Setup holds the links that can create the first district, each under the hash of its secret.
	Setup = declare("setup", ToBackup, Nobody)
	// SetupLease holds the leases of the nodes that are creating the first district.
	SetupLease = declare("setup-lease", ToBackup, Nobody)
)

// The tables that concern the whole store. Their items are kept under [WholeStore], so a backup
// of single districts contains none of them.
var (
	// Clock holds the last trusted time, under the empty name.
	Clock = declare("clock", ToBackup, Nobody)
	// Restore marks a store as a backup, and holds the epoch that each district must begin, under the
	// empty name. Every backup writes its own. Other items say that epochs have begun lately, and which districts a
	// partial backup was made of.
	Restore = declare("restore", Never, Nobody)
	// AttachmentMark names the files by which engines recognise that they share one storage for attachments. A
	// backup has attachments of its own.
	AttachmentMark = declare("attachment-mark", Never, Nobody)
	// Probe briefly holds an item, under the empty name, by which a node finds out whether the database takes writes.
	// To test the machine of one district, the item is kept under that district.
	Probe = declare("probe", Never, Nobody)
	// Withdrawal is the index of withdrawn versions that 0.4.0 kept. Nothing reads it.
	Withdrawal = declare("withdrawal", ToBackup, Nobody)
	// ReservedService has an item NAME@PROVINCE for each service that the operator has authorised for a province.
	ReservedService = declare("reserved-service", ToBackup, Nobody)
	// Pause holds until when an unreachable destination gets no message, under the name of the destination.
	Pause = declare("pause", Never, Nobody)
	// AuditQueue holds the audits that are queued or running, under DISTRICT or DISTRICT/auditors.
	AuditQueue = declare("audit-queue", Never, Nobody)
	// AuditResult holds the last audit that has ended, under the same name. It refers to officers only by id.
	AuditResult = declare("audit-result", Never, Nobody)
	// ApplicantSession holds each applicant's latest session on the public pages, under the hash of their login.
	ApplicantSession = declare("applicant-session", Never, Nobody)
	// Subscribed has an item, under the name of a subscription, once that subscription has its cursors.
	Subscribed = declare("subscribed", ToBackup, Nobody)
	// SubscriptionsChanged gets a new random value, under the empty name, whenever running engines
	// should read the webhooks and the parked cases again.
	SubscriptionsChanged = declare("subscriptions-changed", ToBackup, Nobody)
)
