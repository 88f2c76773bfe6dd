package auth

import "github.com/motcua/motcua/engine/domain/journal"

// PublicPages is the service name of the server's built-in pages for applicants. A service name identifies a calling
// program, such as an external portal. No API token can claim this name, because a token's service name cannot contain
// a dot. The built-in pages can open cases only in districts that set apply_online.
const PublicPages = "motcua.public"

// Values of view.Identity.Channel, which records how a command reached the engine.
const (
	SignedIn    = journal.ChannelSignIn      // from a person who is signed in to the server's web pages
	WithToken   = journal.ChannelToken       // from a program that uses an API token
	CommandLine = journal.ChannelCommandLine // from the command line, by anybody who can open the database
)
