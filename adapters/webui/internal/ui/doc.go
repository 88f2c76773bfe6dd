// Package ui has what all pages of package webui share: the [Request] that a handler gets, the layout, the error page,
// links and formats.
package ui
