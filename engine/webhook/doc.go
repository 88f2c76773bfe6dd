// Package webhook posts the entries of a district's cases to other systems.
package webhook
