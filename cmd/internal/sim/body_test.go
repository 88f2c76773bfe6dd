package sim

// formBody is the part of a request to the API that fills in a form.
type formBody struct {
	For   string         `json:"for,omitempty"`
	Input map[string]any `json:"input,omitempty"`
}

// openingBody is the request that opens a case.
type openingBody struct {
	Procedure string `json:"procedure"`
	District  string `json:"district,omitempty"`
	Key       string `json:"key,omitempty"`
	Follows   string `json:"follows,omitempty"`
	Received  string `json:"received,omitempty"`
	formBody
}

// commandBody is the request that sends a command to a case.
type commandBody struct {
	Event string `json:"event"`
	formBody
}

// takeoverBody is the request that reassigns an officer's cases.
type takeoverBody struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// versionMoveBody is the request that migrates the open cases of a procedure.
type versionMoveBody struct {
	Procedure string            `json:"procedure"`
	From      int               `json:"from"`
	To        int               `json:"to"`
	Reason    string            `json:"reason"`
	States    map[string]string `json:"states,omitempty"`
	Apply     bool              `json:"apply,omitempty"`
}
