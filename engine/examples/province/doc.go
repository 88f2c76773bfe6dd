// Package province is an example for developers who run the same procedures in many districts. A province supplies its
// procedures through Config.Files, deploys a new version to all of its wards, and then rolls that version back.
//
// The API of this package may change in any release.
package province
