// Package caselist implements the pages of the web interface that search and list cases, download a list as a
// spreadsheet, and reassign all cases of an officer.
//
// Package webui routes requests to its handlers. Other pages use [URL] to link to a filtered list, and [Row] to show a
// case in their own lists.
package caselist
