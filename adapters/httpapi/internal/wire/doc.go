// Package wire declares the request parameters, request bodies and error response of the HTTP API. Package httpapi uses
// these types in its handlers. Successful responses use the types of package view and of feature packages such as admin
// and report.
//
// The OpenAPI description takes its schema names from these types, and its descriptions from their comments and tags.
// Renaming a type therefore changes every generated client.
package wire
