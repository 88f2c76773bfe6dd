// Package adminui serves the Admin pages, whose handlers are methods of [Administration], and the other settings: the
// first set-up, the system clock, the server's certificate and a user's notifications.
package adminui
