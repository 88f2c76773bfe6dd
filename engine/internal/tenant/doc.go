// Package tenant reads and changes districts, which are the engine's tenants: their registers, the names of
// their officers, their scheduled changes, the versions that they adopt and their official lists.
//
// It stands below the core, and knows neither callers nor cases. It checks no right, so whoever calls it
// must have done that. Everything starts from a [Registry].
package tenant
