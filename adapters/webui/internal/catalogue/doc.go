// Package catalogue implements the web pages for browsing published procedures and putting them in force. Package webui
// routes requests to its handlers, and other page packages reuse its previews and lists.
//
// The pages are the list of procedures, a single procedure with its process map, and a comparison of districts.
// Administrators also have pages to adopt or withdraw a version, and to migrate open cases to another version.
package catalogue
