// Package councils shows an application that answers requests for information in two councils. Its example sets the
// staff, transfers requests, lists an officer's work and counts the late requests. It imports only the packages
// engine, view and errs, and a store.
//
// The API of this package may change in any release.
package councils
