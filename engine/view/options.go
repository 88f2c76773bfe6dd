package view

import "time"

// Option describes one command that a user interface can offer for a case: its title, its form, and whether the caller
// may send it now.
type Option struct {
	// Event is the event name to put in the command.
	Event string `json:"event"`
	// Title is the label of the action, in the reader's language.
	Title string `json:"title"`
	// Builtin reports whether the command is one that every case has, such as "claim", and not a transition that the
	// procedure declares.
	Builtin bool `json:"builtin"`
	// By lists who may send the command. Each element is a role of the procedure, or one of these:
	//
	//   - "holder": the assignee.
	//   - "applicant": the applicant.
	//   - "parent": the parent case.
	//   - "program": an external program.
	//   - "head": the head of the assigned unit.
	//   - "officer": any officer of the procedure.
	//   - "maker": whoever made the last transition.
	//   - "receiver": the unit that received the case.
	//   - "leader": the head of a unit that has had the case, or of a unit above it.
	//   - "reader": a person with access to a confidential case. If all of them have left or are on leave, it is an
	//     auditor.
	//   - "auditor": an auditor who neither reads a confidential case nor is excluded from it.
	//   - "respondent": a person who is named in a finding or was asked for an explanation.
	By []string `json:"by"`
	// ByTitles describes each element of By in words.
	ByTitles []string `json:"by_titles"`
	// For is the person on whose behalf the caller would act: an officer's id, or "applicant". It is null if the caller
	// would act for themselves.
	For *string `json:"for"`
	// Form describes the command's inputs, given the values that are filled in so far.
	Form Form `json:"form"`
	// Possible reports whether the caller can send the command, provided that all required fields are filled in.
	Possible bool `json:"possible"`
	// Refusal says why the command is not possible. It is null if Possible is true.
	Refusal *RefusalDetail `json:"refusal"`
	// Preview shows what the command would change, once enough of the form is filled in. It is included for these
	// commands:
	//
	//   - A correction, once every input except the reason is filled in.
	//   - A ruling, once the form is complete.
	//   - Confirming a pending correction.
	//   - Declining a request to backdate the time of receipt.
	Preview *Preview `json:"preview,omitempty"`
	// Computed lists the new values that the transition would give to computed fields, such as the fee, with the input
	// that is filled in so far.
	Computed []Value `json:"computed,omitempty"`
	// Access says who could read a confidential case after the command. It is included only for an officer's
	// transition, forward, request or exclusion, and for a command that names an officer.
	Access *AccessChange `json:"access,omitempty"`

	// Onward reports whether the transition leads towards the result. The first such option is the usual next action.
	//
	// It is false for a transition that sends the case back, asks for missing documents, or leads towards an ending
	// without a result. However, once an officer has proposed to refuse the application, it is true for the transitions
	// that lead to the refusal.
	Onward bool `json:"onward"`
	// Ends lists the titles of the final states to which the transition leads, if the transition is certain to end the
	// case without a result. Otherwise it is omitted. Use it to warn the user first.
	Ends []string `json:"ends,omitempty"`
	// Reason is the reason that an officer gave when proposing to refuse the application. It is set only for a
	// transition that issues that refusal, and only if the response includes the text of reasons. Once the refusal has
	// been signed, this reason is printed for the applicant, even if the command gives another.
	Reason string `json:"proposed_reason,omitempty"`
	// AskedBefore is the sequence number of the entry that first asked the applicant for missing documents. It is
	// omitted unless this transition would ask again. Viet Nam's national portal counts a case with a second such
	// request as late.
	AskedBefore int64 `json:"asked_before,omitempty"`
	// IsSpent reports whether the command is no longer available to anyone, as when a transition has been made as often
	// as the procedure allows. The option is listed only so that the user can see why.
	IsSpent bool `json:"spent,omitempty"`
	// IsApology reports whether the transition issues an apology for a delay, which promises the applicant a new date.
	IsApology bool `json:"apology,omitempty"`
	// Signs is the kind of slip that the transition issues over a signature, and of which a draft can be printed, or "".
	Signs SlipKind `json:"-"`
	// IsOpinion reports whether the transition agrees or objects in a request for an opinion.
	IsOpinion bool `json:"opinion,omitempty"`
	// AsksAgain reports whether the transition can send a request again to an office whose objection stands. Use it to
	// warn the user first.
	AsksAgain bool `json:"asks_again,omitempty"`
	// Refuses reports whether the transition can refuse the application, or leads only towards that. It is set only
	// while another office's objection stands.
	Refuses bool `json:"refuses,omitempty"`
	// Findings is set for the command that gives an explanation, and lists the findings that the explanation would
	// answer. Show them beside the form, and send their ids with the command.
	Findings []Finding `json:"findings,omitempty"`
	// PendingWarning is set if the transition would sign, stamp or hand over the decision while the correction of a
	// value or a document awaits confirmation, or if a transfer would end a refund that has not been paid out. It
	// describes that correction or refund. Use it to warn the user first.
	PendingWarning string `json:"-"`

	// # For motcua's own pages; these fields may change in any release
	//
	// Named repeats the named officers of Options.Concerned, for an existing case.
	Named []Choice `json:"-"`
	// Stays reports that the transition never leaves the case's state.
	Stays bool `json:"-"`
	// IsUnanswered reports that none of the requested documents has come yet, and the request can still be taken back.
	IsUnanswered bool `json:"-"`
}

// Options lists the commands that can be offered for an existing case, or for opening a new case.
type Options struct {
	Options []Option `json:"options"` // transitions that advance the case come first, and built-in commands last
	// ETag identifies the revision of the case for which the options were computed. It is omitted for a case that is
	// not opened yet.
	ETag string `json:"etag,omitempty"`
	// Caveat repeats the warning that the case itself carries, for example that its district has relocated to another
	// database and the data may be out of date. It is omitted if there is no warning.
	Caveat string `json:"caveat,omitempty"`
	// Concerned is included if an officer is opening a confidential case, or enters an officer's name in one.
	Concerned *Concerned `json:"concerned,omitempty"`
	AsOf      AsOf       `json:"as_of"` // the time and the log positions that the response reflects

	// Version is the version of the procedure that the case has, or would get if it were opened now.
	Version int `json:"-"`
	// ResultDue lets the front desk quote a due date before opening a case. It is the date that the receipt would show
	// if the case were opened and accepted now. It is nil for an existing case, for a backdated application, and if the
	// date does not exist or depends on a value that is not filled in yet.
	ResultDue *time.Time `json:"-"`

	// # For motcua's own pages; these fields may change in any release
	//
	// DueTitle names ResultDue if it is not the date of the result; see [Slip.DueTitle].
	DueTitle string `json:"-"`
	// FeeDue is the computed fee that the case would owe once it is opened, in decimal digits. It is "" for an existing
	// case, and if nothing is known to be owed.
	FeeDue string `json:"-"`
	// TakesPayment reports whether the caller may take a payment once the case is opened. It is false for an existing case.
	TakesPayment bool `json:"-"`
	// IsEnded reports whether the case has ended, so that only built-in commands such as corrections and explanations
	// are still possible.
	IsEnded bool `json:"-"`
}
