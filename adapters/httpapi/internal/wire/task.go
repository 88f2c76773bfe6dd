package wire

// TaskParam is the name of a task in a path. Handlers embed it in their input types.
type TaskParam struct {
	Task string `path:"task" maxLength:"64" doc:"The name of the task, as in the procedure" example:"registry"`
}

// LeaseParam identifies a lease in a path. Handlers embed it in their input types.
type LeaseParam struct {
	TaskParam
	Lease string `path:"lease" maxLength:"128" doc:"The id of the lease"`
}

// LeaseTime is the request body that extends a lease.
type LeaseTime struct {
	Seconds int `json:"seconds" minimum:"1" maximum:"86400" doc:"How long the lease lasts from now" example:"60"`
}

// LeaseRequest is the request body that leases tasks.
type LeaseRequest struct {
	Limit int `json:"limit,omitempty" minimum:"1" maximum:"100" doc:"The most cases to lease; defaults to 1"`
	LeaseTime
}

// FailureReport is the request body that ends a lease because the work has failed.
type FailureReport struct {
	Error string `json:"error" minLength:"1" maxLength:"1000" doc:"What went wrong, for the server's operator. It must not contain personal data. It is not written to the journal" example:"the registry answered 500"`
	Kind  string `json:"kind,omitempty" enum:"error,unreachable,rejected" doc:"The default, error, uses an attempt. With unreachable, another system was down, and no attempt is used. With rejected, trying again cannot help, and the task gives up at once"`

	RetryAfter int `json:"retry_after,omitempty" minimum:"1" maximum:"3600" doc:"With the kind unreachable, the least number of seconds before the next try"`
}
