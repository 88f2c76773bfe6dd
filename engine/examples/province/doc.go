// Package province shows a province whose catalogue is in Config.Files. Its example deploys a new version to all
// wards, and rolls it back.
//
// The API of this package may change in any release.
package province
