// Package auditui serves the Audit page, its samples of cases and its downloads.
package auditui
