// Package auditui implements the Audit page of the web interface. There, users start an audit of a district's journals
// and read its result, and auditors draw random samples of cases and download data for offline checks.
//
// Package webui routes requests to its handlers. Package casework uses [NewResult] to show the audit of a single case.
package auditui
