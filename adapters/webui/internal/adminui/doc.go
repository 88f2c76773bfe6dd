// Package adminui serves the pages on which administrators manage a district's staff, units, calendar, API tokens and
// webhooks. Package webui routes requests to these handlers, most of which are methods of [Administration].
//
// The package also serves the other settings pages: the first-time set-up, confirming the system clock, trusting the
// server's certificate, and a user's notifications.
package adminui
