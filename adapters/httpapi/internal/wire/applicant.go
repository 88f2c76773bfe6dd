package wire

// Application is the request body with which an applicant submits an application and so opens a case.
type Application struct {
	District  string `json:"district" minLength:"1" maxLength:"64" doc:"The district that makes the offer" example:"phuong-hoan-kiem"`
	Procedure string `json:"procedure" minLength:"1" maxLength:"64" doc:"The procedure of the offer" example:"birth-registration"`
	Key       string `json:"key,omitempty" maxLength:"128" doc:"Your own key for the case, accepted wherever a case number is. It must not contain personal data. Repeating the request with the same key opens no second case, so Idempotency-Key is not used"`
	Reply
}

// Reply is the request body with which an applicant takes an action on their case, such as supplying missing documents.
type Reply struct {
	Input Input `json:"input,omitempty" doc:"The answers to the form, by the names of its properties. A document is a list of ids from POST /applicant/uploads"`
}

// OwnCaseParam is the {case} path parameter in the API for applicants. Handlers embed it in their input types.
type OwnCaseParam struct {
	Case string `path:"case" maxLength:"128" doc:"The case's number, or its key (with a slash as %2F)" example:"000.00.16.H29-261116-0001"`
}
