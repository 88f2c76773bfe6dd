// Package councils is an example for developers who embed the engine: an application that handles requests for
// information in two councils. It sets up the staff, transfers requests between the councils, lists an officer's work
// and counts the late requests. It needs only the packages engine, view and errs, and a store.
//
// The API of this package may change in any release.
package councils
