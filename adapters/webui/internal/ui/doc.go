// Package ui provides what all pages of the web interface share: the [Request] that every handler receives, the page
// layout, error pages, and helpers for URLs and formatting. Package webui and the packages that implement its pages,
// such as casework and editor, call it.
package ui
