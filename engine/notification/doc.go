// Package notification tells officers and applicants what they need to know.
package notification
