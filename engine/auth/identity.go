package auth

import "github.com/motcua/motcua/engine/journal"

// PublicPages is the name of the service as which the server's own public pages act. No token can take it, because the
// name of a token's service has no dot. This service opens cases only in the districts that set apply_online.
const PublicPages = "motcua.public"

// The values of view.Identity.Channel, the entry point through which a command came.
const (
	SignedIn    = journal.ChannelSignIn      // a person, at a page of the server
	WithToken   = journal.ChannelToken       // a program, on behalf of a person
	CommandLine = journal.ChannelCommandLine // anybody who can open the database
)
