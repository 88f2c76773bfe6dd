//go:build pin

package httpapi

// This file is never built. huma requires gofiber/schema v1.9.0 for an adapter that nothing
// here uses, and `go list -m all` fails on a module proxy that does not serve that version.
// go.mod therefore requires a later one, and this import keeps `go mod tidy` from dropping it.
// Delete the file when go.mod has huma v2.41.0 or later, which needs Go 1.26.10.
import _ "github.com/gofiber/schema"
