package wire

import "net/url"

// DistrictParam is the {district} path parameter. Handlers embed it in their input types.
type DistrictParam struct {
	District string `path:"district" maxLength:"64" doc:"The id of a district" example:"phuong-hoan-kiem"`
}

// CaseParam is the {case} path parameter. Handlers embed it in their input types.
type CaseParam struct {
	Case string `path:"case" maxLength:"128" doc:"The case's number, id or key (with a slash as %2F). An officer may give only the end of the number, unless a case in the district has a key" example:"000.00.16.H29-261116-0001"`
}

// AsOfParam is the "at" query parameter, which asks for data as of another time. Handlers embed it in their input
// types.
type AsOfParam struct {
	At string `query:"at" doc:"As of this time, or the end of this date; defaults to now. A later time or date is refused" example:"2026-12-01"`
}

// AsOf returns p.At. The server uses this method to find the parameter in any input type that embeds AsOfParam.
func (p *AsOfParam) AsOf() string { return p.At }

// IdempotencyParam is the Idempotency-Key header, which makes a command safe to retry. Handlers embed it in their input
// types.
type IdempotencyParam struct {
	Key string `header:"Idempotency-Key" maxLength:"255" doc:"A command repeated with the same key and content returns its first response"`
}

// RowParams holds the query parameters that add to a list of cases, or to each of its rows.
type RowParams struct {
	Total      bool `query:"total" doc:"Add total, the number of matching cases on all pages. For a count alone, also send limit=1"`
	Applicants bool `query:"applicants" doc:"Add the applicant's name to each case whose personal values the caller may read. Each such read is recorded in the access log"`
	Data       bool `query:"data" doc:"Add the values of each case's fields. Personal values are included only if the caller may read them, and each such read is recorded in the access log"`
	Details    bool `query:"details" doc:"Add what an inbox shows of each case: the caller's next actions with their forms, the latest entry, and the documents that are missing"`
}

// ListParams holds the query parameters that filter, sort and paginate a list of cases. Each bool field that it
// declares directly is a filter, and accepts only true.
type ListParams struct {
	AsOfParam
	RowParams
	District      string   `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
	Procedure     string   `query:"procedure" maxLength:"256" doc:"Only cases of this procedure"`
	State         string   `query:"state" maxLength:"64" doc:"Only cases in this state"`
	Outcome       string   `query:"outcome" enum:"done,refused,withdrawn,lapsed,transferred,cancelled" doc:"Only cases with this outcome"`
	Unit          string   `query:"unit" maxLength:"64" doc:"Only cases held by this unit or a unit under it"`
	Officer       string   `query:"officer" maxLength:"128" doc:"Only cases claimed by this officer"`
	WaitsFor      string   `query:"waits_for" enum:"applicant,agency,child,date,program" doc:"Only cases waiting for this party or event"`
	Task          string   `query:"task" maxLength:"64" doc:"Only cases that wait for a program to do this task"`
	TakenInBy     string   `query:"taken_in_by" maxLength:"64" doc:"Only cases that the desk of this district received for another; name your own district for all that your desk took in"`
	Values        []string `query:"value,explode" maxItems:"8" doc:"Only cases in which a searchable field has exactly this value, as name=value; may be repeated. For a list, write list.column=value, which matches any item"`
	Open          bool     `query:"open" doc:"Only open cases"`
	Ended         bool     `query:"ended" doc:"Only ended cases"`
	Pending       bool     `query:"pending" doc:"Only cases that have no result yet and have not ended"`
	ResultOverdue bool     `query:"result_overdue" doc:"Only cases that are past the applicant's due date"`
	AnyOverdue    bool     `query:"any_overdue" doc:"Only cases that are overdue, or past the time limit of their current step"`
	Suspended     bool     `query:"suspended" doc:"Only suspended cases"`
	Looping       bool     `query:"looping" doc:"Only cases that are in a loop: they have no result yet, and have made two loops or have a ping-pong finding"`
	OriginalDue   string   `query:"original_due" enum:"kept,confirmed,unconfirmed,late,pending" doc:"Only cases whose original due date has this status"`
	MissedIn      string   `query:"missed_in" maxLength:"18" doc:"Only cases that first missed their due date in this period, such as 2026-W50 or 2026-W38..2026-W50"`
	OnTimeIn      string   `query:"on_time_in" maxLength:"18" doc:"Only applications that got their result, or ended, on time in this period"`
	ReadyEarlier  bool     `query:"ready_earlier" doc:"With on_time_in: only the applications that were finished on paper and entered late"`
	PassedIn      string   `query:"passed_in" maxLength:"18" doc:"Only cases received in this period that were passed around between offices"`
	Explained     bool     `query:"explained" doc:"With passed_in: list instead the cases whose explanations were accepted"`
	OverrunIn     string   `query:"overrun_in" maxLength:"18" doc:"Only cases that contribute to the overview's overrun for this period"`
	Charged       string   `query:"charged" maxLength:"128" doc:"Narrows a figure of the overview to this unit or, with overrun_in, to this officer. Naming an officer requires permission to read that officer's work log"`
	Step          string   `query:"step" maxLength:"64" doc:"With overrun_in or worked_in: count only this step"`
	States        []string `query:"states" maxItems:"200" doc:"Only cases in one of these states"`
	Unassigned    bool     `query:"unassigned" doc:"Only cases that no officer holds; with charged, only the overrun of the unit itself"`
	OtherWaits    bool     `query:"other_waits" doc:"Only cases that wait for anything but an outside body"`
	Agency        string   `query:"agency" maxLength:"256" doc:"Only cases that wait for this outside body; with overrun_in, only that body's overrun"`
	StepLate      bool     `query:"step_late" doc:"Only cases that are past the time limit of their current step, but not overdue"`
	ReceivedIn    string   `query:"received_in" maxLength:"18" doc:"Only applications received in this period"`
	PendingAfter  string   `query:"pending_after" maxLength:"18" doc:"Only applications that were pending at the end of this period"`
	PostponedIn   string   `query:"postponed_in" maxLength:"18" doc:"Only applications that were on time in this period, but missed their original due date after a postponement"`
	AcceptedLate  bool     `query:"accepted_late" doc:"With postponed_in: only the applications that the office accepted late"`
	MeasuredIn    string   `query:"measured_in" maxLength:"18" doc:"Only cases that the process map measures for this period"`
	From          string   `query:"moved_from" maxLength:"128" doc:"With measured_in: only cases that made a transition from this state"`
	To            string   `query:"moved_to" maxLength:"128" doc:"With measured_in: only cases that made a transition to this state"`
	WorkedIn      string   `query:"worked_in" maxLength:"18" doc:"Only cases with a step in a work log for this period. Use the step parameter to select one step"`
	Worker        string   `query:"worker" maxLength:"128" doc:"With worked_in: only cases in the work log of this officer"`
	SentBack      bool     `query:"sent_back" doc:"Only cases in which the transition selected by measured_in, or the step selected by worked_in, sent the case back"`
	FoundIn       string   `query:"found_in" maxLength:"18" doc:"Only cases that contribute to the overview's findings for this period"`
	Family        string   `query:"family" maxLength:"128" doc:"With found_in: only cases of this family of findings, such as delay"`
	Unanswered    bool     `query:"unanswered" doc:"With found_in: only cases with a finding that nobody has answered"`
	DueFrom       string   `query:"due_from" maxLength:"40" doc:"Due on or after this date or time" example:"2026-11-16"`
	DueUntil      string   `query:"due_until" maxLength:"40" doc:"Due on or before this date or time" example:"2026-12-31"`
	OpenedFrom    string   `query:"opened_from" maxLength:"40" doc:"Opened on or after this date or time"`
	OpenedUntil   string   `query:"opened_until" maxLength:"40" doc:"Opened on or before this date or time"`
	ChangedFrom   string   `query:"changed_from" maxLength:"40" doc:"Last changed on or after this date or time"`
	ChangedUntil  string   `query:"changed_until" maxLength:"40" doc:"Last changed on or before this date or time"`
	Order         string   `query:"order" enum:"opened,due,changed,-opened,-due,-changed,urgency" doc:"The time to sort by; a leading - puts the latest first. With urgency, overdue cases come first, and the others follow by their earliest deadline"`
	Limit         int      `query:"limit" minimum:"1" maximum:"500" default:"100" doc:"The maximum number of cases per page"`
	After         string   `query:"after" maxLength:"256" doc:"The value of next from the previous page; use the same order"`
}

// FileNameParam is the File-Name header of an upload. The name is sent in a header because the request body is the file
// itself.
type FileNameParam struct {
	Name string `header:"File-Name" maxLength:"2000" doc:"The name of the file, percent-encoded if it is not ASCII" example:"to-khai.docx"`
}

// FileName returns the percent-decoded name of the uploaded file. A name that is not validly encoded, such as
// "100%.pdf", is returned unchanged.
func (p *FileNameParam) FileName() string {
	decoded, err := url.PathUnescape(p.Name)
	if err != nil {
		return p.Name
	}
	return decoded
}
