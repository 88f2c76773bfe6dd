// Package admin loads districts, and publishes, tries and adopts procedures.
package admin
