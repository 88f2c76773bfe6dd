package wire

import (
	"bytes"
	"encoding/json"

	"github.com/motcua/motcua/engine/calendar"
)

// Input holds the form values of a command, keyed by name.
type Input map[string]any

// UnmarshalJSON decodes numbers as [json.Number], because a float64 would round a long number.
func (in *Input) UnmarshalJSON(data []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode((*map[string]any)(in))
}

// Form holds the fields that are shared by the requests to open a case and to act on one. To learn which input an
// action needs, a client first requests the case's options, which list the possible actions.
type Form struct {
	For     string `json:"for,omitempty" maxLength:"128" doc:"Who the caller acts for: an officer on leave, or applicant"`
	Input   Input  `json:"input,omitempty" maxProperties:"200" doc:"The values that the transition's form asks for. A key is the name of a field or document, or reason, lacks, items, unit, officer, answer, field, stated, duplicate_of, not-paid, extend-TIMER, unit-CHILD or item-N. A value may be sent as its JSON type or as a string. A document is a list of upload ids, or on_paper. A field of type list takes an array that says which items there are: single values, or objects whose keys are its columns and, for an existing item, its number n. A cell that is not sent stays, and an empty array removes all items. A key such as premises.2.area sets one cell. For any other key, an array with one element is treated as that element, and an empty value is treated as absent and changes nothing. The event rule takes from, to, held_by and charge, or else revoke. The events request.ask, request.extend and request.recall take the key request. The events request.ask and request.extend also take the key due" example:"{\"copies\": 2}"`
	Finding string `json:"finding,omitempty" maxLength:"2000" doc:"For answer_finding and give_explanation, optional: the ids of the findings that the explanation answers, separated by spaces, or none. By default it answers all the unanswered findings that concern its author"`

	Clear     []string `json:"clear,omitempty" maxItems:"200" doc:"The fields whose values are removed. A transition can remove its own optional fields, and a correction any field that no earlier action required. Only a correction that a head confirms can remove fee_paid. For a list, name a cell such as premises.2.area, an item such as premises.2, or the list to remove all its items"`
	Exclude   []string `json:"exclude,omitempty" maxItems:"1000" doc:"The ids of the officers whom a confidential case concerns. They are barred from it in the same commit. After the opening, only officers whom the input names can be listed"`
	Namesakes []string `json:"namesakes,omitempty" maxItems:"1000" doc:"The ids of officers who only share their name with somebody in a confidential case. Every officer whose name occurs in the request must be listed here or in exclude"`
}

// Opening is the request body that opens a case.
type Opening struct {
	Procedure string `json:"procedure" minLength:"1" maxLength:"64" doc:"The name of the procedure" example:"certified-copy"`
	Event     string `json:"event,omitempty" enum:"open" doc:"Optional: the event named in the option for opening a case"`
	District  string `json:"district,omitempty" maxLength:"64" doc:"The district; defaults to the caller's"`
	Key       string `json:"key,omitempty" maxLength:"128" doc:"Your own key for the case, accepted wherever a case number is. It must not contain personal data. Repeating the request with the same key returns the first response, so Idempotency-Key is not used"`
	Follows   string `json:"follows,omitempty" maxLength:"128" doc:"The earlier case that the new case corrects, repeats or appeals against. If the earlier case was voided, the new case takes over its key. Cases are linked only by this field, which cannot be added later"`
	Applicant string `json:"applicant,omitempty" maxLength:"1000" doc:"The applicant, preferably with an ID number"`
	Received  string `json:"received,omitempty" maxLength:"64" doc:"When the case was received on paper, if that was earlier. This time selects the version of the procedure. It requires the input reason, and a head must confirm it"`
	Form
}

// Command is the request body that performs an action on a case, such as a transition.
type Command struct {
	Event string `json:"event" minLength:"1" maxLength:"64" doc:"The action to take: an event from the case's options" example:"claim"`
	Form
}

// Draft is a command that may be incomplete. A client sends it to ask which actions are possible on a case, and what
// input they need. It does not change the case.
type Draft struct {
	Event string `json:"event,omitempty" maxLength:"64" doc:"Only this event"`
	Form
}

// Takeover is the request body that reassigns all of an officer's open cases.
type Takeover struct {
	From     string `json:"from" minLength:"1" maxLength:"128" doc:"The officer who holds the cases"`
	To       string `json:"to" minLength:"1" maxLength:"128" doc:"The officer who receives the cases"`
	District string `json:"district,omitempty" maxLength:"64" doc:"The district; defaults to the caller's"`
	DryRun   bool   `json:"dry_run,omitempty" doc:"Only report what would be reassigned"`
}

// VersionMove is the request body that migrates a procedure's open cases from one version of the procedure to another.
type VersionMove struct {
	Procedure string            `json:"procedure" minLength:"1" maxLength:"64" doc:"The name of the procedure"`
	From      int               `json:"from" minimum:"1" doc:"The version to migrate from"`
	To        int               `json:"to" minimum:"1" doc:"The version to migrate to, which must be in force"`
	Reason    string            `json:"reason,omitempty" maxLength:"2000" doc:"The reason, which is recorded in each case; a preview needs none"`
	States    map[string]string `json:"states,omitempty" maxProperties:"64" doc:"Maps states of the old version to their new names. An empty name waives a step that a case has not reached yet, which gives the case a finding"`
	District  string            `json:"district,omitempty" maxLength:"64" doc:"Only this district; defaults to all that the caller administers"`
	Apply     bool              `json:"apply,omitempty" doc:"Record the migration; without it nothing changes"`

	WaivedConditions []string      `json:"waived_conditions,omitempty" maxItems:"64" doc:"Steps of the old version in which the new version may change a condition. The audit lists each case that needs this"`
	ReceivedFrom     calendar.Date `json:"received_from,omitzero" doc:"Only the applications that were received on this date or later"`
}
