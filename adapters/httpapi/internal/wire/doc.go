// Package wire declares the parameters and bodies of the HTTP API's requests, and its error response. The other
// responses are the types of package view and of the features.
//
// The OpenAPI document takes the names of its schemas from these types, and their descriptions from the comments and
// tags. Renaming a type therefore changes every generated client.
package wire
