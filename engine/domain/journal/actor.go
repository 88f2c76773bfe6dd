package journal

// Values of [Entry.Actor] for actors that are not officers. No officer can act under one of these ids.
const (
	// Engine is the actor of the entries that the engine writes by itself, such as expiries and automatic transitions.
	Engine = ""
	// Applicant is the applicant of the case, or the applicant's representative.
	Applicant = "applicant"
	// Parent is the parent case, in the journal of a child case.
	Parent = "parent"
	// Program is a program that does the current step in place of a person.
	Program = "program"
)

// IsPerson reports whether actor is somebody outside the engine who sends commands: an officer, the applicant or,
// despite the name, a program.
func IsPerson(actor string) bool { return actor != Engine && actor != Parent }

// IsOfficer reports whether actor, a value of [Entry.Actor], is the id of an officer.
func IsOfficer(actor string) bool { return IsPerson(actor) && actor != Applicant && actor != Program }

// Channel says how a command arrived and how its sender was authenticated. It is empty for the engine's own commands,
// and for the commands of a program that embeds the engine.
type Channel string

// The values of Channel.
const (
	ChannelSignIn      Channel = "sign-in"      // a person who has signed in to the server's web pages
	ChannelToken       Channel = "token"        // a program that uses a person's token
	ChannelService     Channel = "service"      // a program that names the person for whom it acts
	ChannelReceipt     Channel = "receipt"      // somebody who has the code printed on the applicant's receipt
	ChannelCommandLine Channel = "command line" // somebody at the command line, who needs only access to the database
)
